//! The closed list of finding codes, each with its name, its severity and its sentence for chairs.

use super::Severity;

macro_rules! codes {
    ($($(#[$doc:meta])* $code:ident $name:literal $severity:ident $message:literal;)*) => {
        crate::words! {
            /// Something that is wrong or worth knowing about a sheet or about the records beside it. Every reason for
            /// which a unit is under review is one of these codes. The names are those of the published analysis of the
            /// 2020 data, or follow its style. The first letter is the severity. The names never change. The order is:
            /// findings about one sheet (missing figures, totals, alignment, delegates, checks), about several sheets,
            /// about the record, and about published figures.
            pub FindingCode {
                $($(#[$doc])* $code $name,)*
            }
        }

        impl FindingCode {
            pub const fn severity(self) -> Severity {
                match self { $(Self::$code => Severity::$severity,)* }
            }

            /// The sentence for a chair, without figures. It must not change: recorded findings are shown with it.
            pub(super) const fn message(self) -> &'static str {
                match self { $(Self::$code => $message,)* }
            }
        }
    };
}

codes! {
    /// People came, and every cell is zero.
    EmptySheet "E_empty_row" Error
        "every count is 0 although people signed in; please fill in the sheet";
    /// No first alignment, but a final one.
    FirstMissing "E_first_missing" Error
        "the first alignment is missing; please fill in its column";
    /// A first alignment, but no final one.
    FinalMissing "E_final_missing" Error
        "the final alignment is missing; please fill in its column";
    /// A final alignment, but no delegates.
    DelegatesMissing "E_sde_missing" Error
        "the delegates are missing; please fill in their column";
    /// A viable group vanishes while another group of at least its size appears from nothing.
    ColumnSwap "E_column_swap" Error
        "one group's people seem to stand in another group's row; please check the rows against the sheet";
    /// More people in the first alignment than signed in (R1).
    FirstAboveAttendance "E_first_gt_attendance" Error
        "more people were counted in the first alignment than signed in; please check the count and the attendance";
    /// More people in the final alignment than signed in (R1).
    FinalAboveAttendance "E_final_gt_attendance" Error
        "more people were counted in the final alignment than signed in; please check the count and the attendance";
    /// Fewer people in the first alignment than signed in (R1).
    FirstBelowAttendance "W_first_lt_attendance" Warning
        "fewer people were counted in the first alignment than signed in; is a group missing?";
    /// More people in the final than in the first alignment (R3).
    FinalAboveFirst "E_final_gt_first" Error
        "more people were counted at the end than at the beginning, and nobody can join after the first count; please check both columns";
    TotalsDiffer "W_totals_differ" Warning
        "some people left between the two counts; that is allowed";
    DropOverTenth "W_drop_over_10pct" Warning
        "more than a tenth of the room left between the two counts; is a group missing at the end?";
    /// A viable group shrank although no merge was due (R3).
    ViableLostVotes "E_viable_lost_votes" Error
        "a group that was viable at first is smaller at the end, and its people may not leave it; please check both counts";
    /// A viable group vanished although no merge was due (R3).
    ViableToZero "E_viable_to_zero" Error
        "a group that was viable at first has nobody at the end; please check the row";
    /// A group without people became viable.
    ZeroToViable "W_zero_to_viable" Warning
        "a group that had nobody at first is viable at the end; that is allowed, and rare";
    NonviableRemainder "W_nonviable_remainder" Warning
        "a group below the threshold still stands at the end; its people may stay, and it gets no delegate";
    /// There are more viable groups than delegates at the end (R4).
    MoreGroupsThanDelegates "W_more_groups_than_dels" Warning
        "more groups are viable than there are delegates; the smallest has to realign";
    NoViableGroup "E_no_viable_group" Error
        "no group reached the threshold; groups have to join until one does";
    OverAwarded "E_over_awarded" Error
        "more delegates were given than the unit elects; please do the award again";
    UnderAwarded "E_under_awarded" Error
        "fewer delegates were given than the unit elects; please do the award again";
    /// A group below the threshold was given a delegate (R2).
    NonviableAwarded "E_nonviable_awarded" Error
        "a group below the threshold was given a delegate; only viable groups get any";
    /// As [`FindingCode::NonviableAwarded`], one person short because the threshold was rounded down (R2).
    ThresholdRoundedDown "E_threshold_rounded_down" Error
        "a group one person short of the threshold was given a delegate; the threshold is always rounded up";
    AwardWithoutVotes "E_award_without_votes" Error
        "a group with nobody at the end was given a delegate; is it written in the wrong row?";
    /// A viable group was given none although there are enough delegates (R5).
    ViableUnrewarded "E_viable_unrewarded" Error
        "a viable group was given no delegate; each is entitled to at least one";
    OrderInversion "E_order_inversion" Error
        "a larger group was given fewer delegates than a smaller one; please do the award again";
    /// The right groups and the right sum, but the wrong split (R5 to R7).
    WrongDistribution "E_distribution" Error
        "the delegates are split differently from what the rules give; please do the award again";
    /// An award that no game of chance permits, in a precinct.
    InvalidAward "E_allocation" Error
        "the rules do not permit this award; please compare it with the worked example";
    /// An award that no game of chance permits, in a satellite.
    InvalidSatelliteAward "E_sat_allocation" Error
        "the rules do not permit this award; please compare it with the worked example";
    /// The only delegate did not go to a largest group (R8).
    SingleDelegateNotTop "W_single_delegate_not_top" Warning
        "the only delegate went to a group that is not the largest; that is allowed, the room decides";
    /// A game of chance decides, and the sheet should record it (R7a).
    GameOfChance "I_game_of_chance" Evidence
        "groups are exactly tied for a delegate; please write down who tied, how it was settled and who won";

    RequiredSumDiffers "E_must" Error
        "two figures that have to agree do not; please check them against the sheet";
    ExpectedSumDiffers "W_should" Warning
        "two figures that ought to agree do not; please check them against the sheet";
    /// There are more votes than people who may vote there.
    MoreVotesThanVoters "E_above_roster" Error
        "more votes were counted than people may vote here; is this sheet typed under the right precinct?";
    /// People came, but no votes were counted.
    NoVotes "W_no_votes" Warning
        "nobody has a vote; is that what the sheet says?";

    /// Another precinct has the same first and the same final alignment.
    DuplicateSheet "E_duplicate_row" Error
        "another precinct reported exactly the same counts; is this sheet typed under the right precinct?";
    /// Another precinct has the same first or the same final alignment.
    DuplicateColumn "W_duplicate_half" Warning
        "another precinct reported exactly the same counts in one column; please check that column against the sheet";
    /// Nearly every other unit of the county has reported.
    SilentWhileNeighboursReport "I_silent_while_neighbours_report" Evidence
        "nearly all other sites of the county have reported and this one has not; does the chair need help?";
    WithdrawnGroup "W_withdrawn_group" Warning
        "a group that has withdrawn has people or delegates on the sheet; they stay as they were counted";

    /// A rival report has other figures than the head.
    RivalDiffers "E_rival_differs" Error
        "another report for this site has other figures; headquarters will compare both with the sheet";
    /// A second entry has a cell that differs from the head's.
    AttestDiffers "E_attest_differs" Error
        "somebody who read the sheet saw other figures than the report has; please compare it with the sheet";
    /// A key that signed the head or a record confirming it was revoked as stolen.
    KeyDoubted "E_key_doubted" Error
        "a key behind this report was reported as stolen; somebody will ask you to confirm the figures";
    /// A reviewer has a question that is still open.
    QuestionOpen "E_asked" Error
        "headquarters has a question about this report; please answer it";
    /// A reviewer keeps the unit under review.
    HeldByReview "E_held_by_review" Error
        "headquarters is looking at this report";
    LateReport "W_late_report" Warning
        "the report arrived after the close; it counts, and is marked as late";
    /// A second report came with the same figures.
    ReportedTwice "I_reported_twice" Evidence
        "the same figures were reported twice; nothing has to be done";

    /// A site's published worth follows from another attendance than its first alignment's total (R9).
    SatelliteAttendance "E_sat_attendance_vs_sde" Error
        "the site's published worth follows from another number of people than were counted; please check the attendance";
    /// A published worth is not that of a whole number of delegates (R10).
    SdeNotMultiple "E_sde_not_multiple" Error
        "what was published for a group is not the worth of any whole number of delegates";
    /// A published county row is not the sum of its precincts (R11).
    CountyRowDiffers "E_county_row_differs" Error
        "the county's published row is not the sum of its precincts";
    /// A site's published worth follows from an earlier attendance of its pool (R9).
    StalePoolShare "E_stale_pool_share" Error
        "the site's published worth was not brought up to date when another site of its pool was";
    /// A pool's published sites add up to more or less than the pool is worth (R9).
    PoolTotalDiffers "E_pool_total_differs" Error
        "the published worths of all satellites of the pool do not add up to what the pool is worth";
    /// A figure differs in a later release.
    ChangedAfterPublication "I_changed_after_publication" Evidence
        "a published figure was changed afterwards; the reason should be on record";
    /// The report has no row for a group that the authority has added.
    MissingGroup "E_missing_group" Error
        "a candidate was added and is missing from this report; please send a correction with that row";
}

impl FindingCode {
    /// Whether the figures cannot all be right, whatever the room decided. Totals that include them are marked.
    pub const fn is_impossible(self) -> bool {
        matches!(
            self,
            Self::FirstAboveAttendance
                | Self::FinalAboveAttendance
                | Self::FinalAboveFirst
                | Self::OverAwarded
                | Self::AwardWithoutVotes
                | Self::RequiredSumDiffers
                | Self::MoreVotesThanVoters
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_s_first_letter_is_its_severity_and_its_name_reads_back() {
        for code in FindingCode::ALL {
            let letter = match code.severity() {
                Severity::Error => "E_",
                Severity::Warning => "W_",
                Severity::Evidence => "I_",
            };
            assert!(code.as_str().starts_with(letter), "{code}");
            assert_eq!(FindingCode::parse(code.as_str()), Some(code));
        }
    }
}
