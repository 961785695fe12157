//! The warnings that nodes send with the effect of an act. Nodes decide which apply; commands and desks only translate.

use std::fmt;

impl fmt::Display for crate::v1::Exception {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { name, scope, .. } = self;
        write!(f, "{name} ({scope}, {} reported)", self.reported)
    }
}

caucus::words! {
    /// What a client must do about a warning. A person must confirm a warning whose weight is unknown.
    pub Weight {
        /// Show it.
        Note "note",
        /// Show it, and sign only if the person confirms.
        Confirm "confirm",
        /// Show it, and refuse to sign. Neither a confirmation nor `--yes` overrides it.
        Stop "stop",
    }
}

macro_rules! codes {
    ($(#[doc = $doc:literal] $code:ident = $name:literal, $weight:ident;)+) => {
        caucus::words! {
            /// What a warning is about. Its name on the wire never changes. Later nodes may send other codes; a client
            /// then shows their text.
            pub Code { $(#[doc = $doc] $code $name,)+ }
        }

        impl Code {
            /// The weight with which this release sends it.
            pub const fn weight(self) -> Weight {
                match self { $(Self::$code => Weight::$weight,)+ }
            }

            /// Its row in the manual.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$code => $doc.trim_ascii(),)+ }
            }
        }
    };
}

codes! {
    /// A hold, a recovery or a record of the precinct in `names` was recorded at `time`, after the first signature.
    Overtaken = "overtaken", Stop;
    /// A certification names totals that are no longer current.
    TotalsOutdated = "totals_outdated", Stop;
    /// A part of the results cannot be published under an embargo.
    Embargoed = "embargoed", Stop;
    /// The election cannot be amended like this.
    AmendmentRefused = "amendment_refused", Stop;
    /// The totals that a certification names include votes of the test line.
    TestLineVotes = "test_line_votes", Stop;
    /// For desks: only key holders can sign the act, with their files.
    KeyFilesOnly = "key_files_only", Stop;
    /// The reason has a telephone number, a mail address, or a name from headquarters' private lists.
    PrivateData = "private_data", Stop;
    /// The nodes would refuse the act now.
    Refused = "refused", Confirm;
    /// The act would undo one that was recorded at `time`, after its first signature.
    MayUndo = "may_undo", Confirm;
    /// The act names no leaf, and its `time` lies ahead. Until then no hold or record would overtake it.
    SignedAhead = "signed_ahead", Confirm;
    /// The act ends the embargo. `names` are left out of the totals, and become readable too.
    EndsEmbargo = "ends_embargo", Confirm;
    /// The release is planned for the later `time`.
    BeforePlannedTime = "before_planned_time", Confirm;
    /// A certification also closes the night.
    ClosesNight = "closes_night", Confirm;
    /// Without safeguards, the act's public hash may give away the totals.
    TotalsGuessable = "totals_guessable", Confirm;
    /// The new figures break the rules in `names` and `findings`.
    BreaksRule = "breaks_rule", Confirm;
    /// The candidates in `names` lead afterwards, and did not before.
    ChangesLeader = "changes_leader", Confirm;
    /// The figures of a dispute that is answered, or of a count that is not adopted, would change the outcome.
    ClaimDecides = "claim_decides", Confirm;
    /// The results will be marked as corrected since their certification.
    ChangesCertified = "changes_certified", Confirm;
    /// A hold makes certified results unofficial.
    HidesCertified = "hides_certified", Confirm;
    /// The precinct in `names` has reported before another is merged with it.
    MergedAfterReport = "merged_after_report", Confirm;
    /// The certified statement would name no leader, because the figures of `names` cannot be right.
    NoLeader = "no_leader", Confirm;
    /// No paper sheet was typed to check the reports.
    NoPaper = "no_paper", Confirm;
    /// `count` precincts were not checked against their paper.
    PaperUnchecked = "paper_unchecked", Confirm;
    /// `count` precincts have not reported.
    Unreported = "unreported", Confirm;
    /// Missing or open precincts can change the outcome of `count` contests; the first are in `names`.
    OutcomesOpen = "outcomes_open", Confirm;
    /// `count` signed records have other figures than those that count, and are not settled; the first are in `names`.
    ContraryRecords = "contrary_records", Confirm;
    /// A key of the certification is revoked as stolen, so the results become unofficial.
    EndsCertification = "ends_certification", Confirm;
    /// `count` precincts are under review.
    UnderReview = "under_review", Confirm;
    /// `count` precincts are certified without being published.
    Withheld = "withheld", Confirm;
    /// `count` reports came before the election opened; the first are in `names`.
    EarlyReports = "early_reports", Confirm;
    /// `count` precincts have sent trials in the last twelve hours, which do not count; the first are in `names`.
    Trials = "trials", Confirm;
    /// The hold opens the night before its date. The trials of `count` precincts then count; the first are in `names`.
    OpensNight = "opens_night", Confirm;
    /// The figures of `count` precincts came after the night was first closed; the first are in `names`.
    LateReports = "late_reports", Confirm;
    /// `count` precincts have a report that waits for reviewers; the first are in `names`.
    RivalsWaiting = "rivals_waiting", Confirm;
    /// `count` merged precincts had a report voided, and the one that counts for both is older than the merge; the first are in `names`.
    MergesOpen = "merges_open", Confirm;
    /// `count` decisions wait for a second reviewer.
    DecisionsWaiting = "decisions_waiting", Confirm;
    /// `count` precincts have an unanswered dispute.
    DisputesOpen = "disputes_open", Confirm;
    /// `count` calls are open at headquarters.
    CallsOpen = "calls_open", Confirm;
    /// `count` photographs are not typed yet.
    PhotographsOpen = "photographs_open", Confirm;
    /// The roles in `names` keep fewer than two keys.
    FewKeys = "few_keys", Confirm;
    /// No reader is left under the embargo.
    NoReader = "no_reader", Confirm;
    /// The keys with the ids in `names` stay valid beside the new one.
    OtherKeyStays = "other_key_stays", Confirm;
    /// The places in `names` were published by name, and stay public.
    StaysPublic = "stays_public", Note;
    /// The places in `names` were left out by name, and stay left out.
    StaysWithheld = "stays_withheld", Note;
    /// Afterwards the act's precinct is under review for the findings whose codes are in `names`.
    UnderReviewFor = "under_review_for", Note;
    /// For desks: after this close, key holders certify.
    KeyHoldersCertify = "key_holders_certify", Note;
    /// The log stays open, so the hold keeps nothing secret.
    HoldNotSecret = "hold_not_secret", Note;
    /// The act settles open records. `names` has the kind of each.
    Settles = "settles", Note;
    /// Open records still differ afterwards. `names` has the kind of each.
    StaysOpen = "stays_open", Note;
    /// The figures are still those of a call without a code afterwards.
    StaysCall = "stays_call", Note;
    /// A whole sheet sets a corrected figure back to what it was.
    UndoesCorrection = "undoes_correction", Confirm;
    /// A review takes a record with the figures that count already. That settles no finding.
    TakesSameFigures = "takes_same_figures", Confirm;
}

impl crate::v1::Warning {
    pub fn has_code(&self, code: Code) -> bool {
        self.code == code.as_str()
    }

    /// Whether a client must not sign.
    pub fn forbids_signing(&self) -> bool {
        self.weight == Weight::Stop.as_str()
    }
}
