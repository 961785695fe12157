//! Every finding code, once raised and once narrowly not raised.
//!
//! The cases are one match over all codes, so a new code does not compile without both. `codes.txt` lists the raised
//! findings with their severity, their cells, and the texts for the chair and for headquarters.

#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use std::fmt::Write as _;

use caucus::{
    Alignments, Chance, County, Delegates, ElectionRules, Finding, FindingCode, GroupId, People,
    PublishedFigure, PublishedRow, RoundedScore, SheetFingerprints, Tie, TieKind, Unit, UnitId,
    Worksheet, changed_after_publication, differences, explain_precinct, explain_site, findings,
    pool_total_finding, silent_while_neighbours_report,
};

fn group(id: &str) -> GroupId {
    GroupId::parse(id).unwrap()
}

fn people(count: u64) -> People {
    People::new(count).unwrap()
}

/// Rows of a group with its first and final alignment and its delegates. All other groups have zeros.
type Rows<'a> = &'a [(&'a str, u64, u64, u64)];

fn sheet(attendees: u64, rows: Rows<'_>) -> Worksheet {
    let column = |field: fn(&(&str, u64, u64, u64)) -> u64| {
        let rules = ElectionRules::iowa_2020();
        let ids: Vec<GroupId> = rules.groups().iter().map(|one| one.id.clone()).collect();
        ids.into_iter().map(move |id| {
            let row = rows.iter().find(|row| row.0 == id.as_str());
            (id, row.map_or(0, field))
        })
    };
    let size = |(id, count)| (id, people(count));
    let alignments = Alignments {
        attendees: people(attendees),
        first: column(|row| row.1).map(size).collect(),
        last: column(|row| row.2).map(size).collect(),
        reported_delegates: column(|row| row.3)
            .map(|(id, count)| (id, Delegates::new(count).unwrap()))
            .collect(),
        ties: Vec::new(),
    };
    alignments.into()
}

/// The findings of a precinct with this many delegates, or of a satellite if that is 0.
fn findings_of(to_elect: u64, attendees: u64, rows: Rows<'_>) -> Vec<Finding> {
    sheet_findings(to_elect, &sheet(attendees, rows))
}

fn sheet_findings(to_elect: u64, sheet: &Worksheet) -> Vec<Finding> {
    let line = match to_elect {
        0 => "unit P-1 satellite OOS One".to_owned(),
        _ => format!("unit P-1 precinct C {to_elect} One"),
    };
    findings(
        &Unit::parse_line(&line).unwrap(),
        &ElectionRules::iowa_2020(),
        sheet,
    )
}

/// The findings of a count with these ballots, early and rejected ones, votes of two candidates, and people who may
/// vote there.
fn count_findings(room: [u64; 3], votes: [u64; 2], voters: u64) -> Vec<Finding> {
    let rules = "precinct-tally/rules/v1\ntitle Poll\nroom ballots Ballots cast\nroom early Early ballots\n\
        room rejected Rejected\ncolumn votes Votes\nresult votes\nmust votes + rejected = ballots\n\
        should early <= ballots\ngroup romney Mitt Romney\ngroup santorum Rick Santorum\n";
    let rules = ElectionRules::parse(rules).unwrap();
    let sheet = Worksheet::new(rules.cells().zip(room.into_iter().chain(votes)), Vec::new());
    assert!(sheet.lists_cells_of(&rules));
    let unit = Unit::parse_line(&format!("unit P-1 precinct C {voters} One")).unwrap();
    findings(&unit, &rules, &sheet)
}

/// The findings of two sheets with the same counts.
fn duplicate_findings(one: &Worksheet, other: &Worksheet) -> Vec<Finding> {
    let rules = &ElectionRules::iowa_2020();
    let one = SheetFingerprints::of(rules, one);
    let other = SheetFingerprints::of(rules, other);
    let partner = [UnitId::parse("P-2").unwrap()];
    let mut found = Vec::new();
    if one.whole.is_some() && one.whole == other.whole {
        found.push(Finding::duplicate_sheet(rules, &partner));
    }
    for same in one
        .columns
        .iter()
        .filter(|print| other.columns.contains(print))
    {
        found.push(Finding::duplicate_column(rules, same.0, &partner));
    }
    found
}

fn row(cells: &[(&str, u64, u64, &str)]) -> PublishedRow {
    let cell = |(id, first, last, sde): &(&str, u64, u64, &str)| {
        let figure = PublishedFigure {
            first: people(*first),
            last: people(*last),
            sde: RoundedScore::parse(sde).unwrap(),
        };
        (group(id), figure)
    };
    cells.iter().map(cell).collect()
}

/// A site with these figures in a pool of 1,187 people that had 1,100 before.
fn site_findings(cells: &[(&str, u64, u64, &str)]) -> Vec<Finding> {
    let rules = ElectionRules::iowa_2020();
    let pool = rules.pools().last().unwrap();
    let site = explain_site(&rules, pool, people(1187), &[people(1100)], &row(cells));
    site.finding().into_iter().collect()
}

fn to_vec(finding: Option<Finding>) -> Vec<Finding> {
    finding.into_iter().collect()
}

/// A sheet without findings: 16*4/40 = 1.6 and 24*4/40 = 2.4.
const SOUND: Rows<'_> = &[("biden", 16, 16, 2), ("sanders", 24, 24, 2)];

/// The findings of a sheet that should raise the code, and of one that narrowly should not.
#[expect(clippy::too_many_lines, reason = "a table with a row for each code")]
fn cases(code: FindingCode) -> [Vec<Finding>; 2] {
    let rules = &ElectionRules::iowa_2020();
    match code {
        FindingCode::RequiredSumDiffers => {
            [46, 47].map(|santorum| count_findings([182, 0, 0], [135, santorum], 500))
        }
        FindingCode::ExpectedSumDiffers => {
            [183, 182].map(|early_votes| count_findings([182, early_votes, 0], [135, 47], 500))
        }
        FindingCode::MoreVotesThanVoters => {
            [181, 182].map(|voters| count_findings([182, 0, 0], [135, 47], voters))
        }
        FindingCode::NoVotes => [
            count_findings([9, 0, 9], [0, 0], 500),
            count_findings([0; 3], [0, 0], 500),
        ],
        FindingCode::EmptySheet => [findings_of(4, 40, &[]), findings_of(4, 0, &[])],
        FindingCode::FirstMissing => [
            findings_of(4, 40, &[("biden", 0, 40, 4)]),
            findings_of(4, 40, &[("biden", 1, 40, 4)]),
        ],
        FindingCode::FinalMissing => [
            findings_of(4, 40, &[("biden", 40, 0, 4)]),
            findings_of(4, 40, &[("biden", 40, 1, 4)]),
        ],
        FindingCode::DelegatesMissing => [
            findings_of(4, 40, &[("biden", 40, 40, 0)]),
            findings_of(4, 40, &[("biden", 40, 0, 0)]),
        ],
        FindingCode::ColumnSwap => [
            findings_of(
                4,
                40,
                &[
                    ("biden", 16, 0, 0),
                    ("sanders", 24, 24, 2),
                    ("yang", 0, 16, 2),
                ],
            ),
            findings_of(
                4,
                40,
                &[
                    ("biden", 16, 0, 0),
                    ("sanders", 24, 25, 3),
                    ("yang", 0, 15, 1),
                ],
            ),
        ],
        FindingCode::FirstAboveAttendance => [findings_of(4, 39, SOUND), findings_of(4, 40, SOUND)],
        FindingCode::FinalAboveAttendance => [
            findings_of(4, 40, &[("biden", 16, 16, 2), ("sanders", 24, 25, 2)]),
            findings_of(4, 41, &[("biden", 16, 16, 2), ("sanders", 24, 25, 2)]),
        ],
        FindingCode::FirstBelowAttendance => [findings_of(4, 41, SOUND), findings_of(4, 40, SOUND)],
        FindingCode::FinalAboveFirst => [
            findings_of(4, 50, &[("biden", 16, 16, 2), ("sanders", 24, 25, 2)]),
            findings_of(4, 50, SOUND),
        ],
        FindingCode::TotalsDiffer => [
            findings_of(4, 40, &[("biden", 15, 14, 2), ("sanders", 25, 25, 2)]),
            findings_of(4, 40, &[("biden", 15, 14, 0), ("sanders", 25, 25, 0)]),
        ],
        FindingCode::DropOverTenth => [
            findings_of(4, 40, &[("sanders", 40, 35, 4)]),
            findings_of(4, 40, &[("sanders", 40, 36, 4)]),
        ],
        FindingCode::ViableLostVotes => [
            findings_of(4, 40, &[("biden", 16, 15, 2), ("sanders", 24, 25, 2)]),
            // Three viable groups and two delegates, so a group had to realign.
            findings_of(
                2,
                30,
                &[
                    ("biden", 10, 0, 0),
                    ("sanders", 10, 20, 1),
                    ("yang", 10, 10, 1),
                ],
            ),
        ],
        FindingCode::ViableToZero => [
            findings_of(4, 40, &[("biden", 16, 0, 0), ("sanders", 24, 40, 4)]),
            findings_of(4, 40, &[("biden", 16, 1, 0), ("sanders", 24, 39, 4)]),
        ],
        FindingCode::ZeroToViable => [
            findings_of(
                4,
                40,
                &[
                    ("biden", 0, 6, 1),
                    ("sanders", 30, 30, 3),
                    ("yang", 5, 4, 0),
                ],
            ),
            findings_of(
                4,
                40,
                &[
                    ("biden", 1, 6, 1),
                    ("sanders", 30, 30, 3),
                    ("yang", 5, 4, 0),
                ],
            ),
        ],
        FindingCode::NonviableRemainder => [
            findings_of(4, 40, &[("biden", 5, 5, 0), ("sanders", 35, 35, 4)]),
            findings_of(4, 40, &[("biden", 6, 6, 1), ("sanders", 34, 34, 3)]),
        ],
        FindingCode::MoreGroupsThanDelegates => [
            findings_of(
                2,
                40,
                &[
                    ("biden", 20, 20, 1),
                    ("sanders", 10, 10, 1),
                    ("yang", 10, 10, 0),
                ],
            ),
            findings_of(
                2,
                40,
                &[
                    ("biden", 20, 21, 1),
                    ("sanders", 10, 10, 1),
                    ("yang", 10, 9, 0),
                ],
            ),
        ],
        FindingCode::NoViableGroup => [
            findings_of(2, 252, &[("biden", 62, 62, 0), ("sanders", 62, 62, 0)]),
            findings_of(2, 252, &[("biden", 62, 62, 0), ("sanders", 63, 63, 2)]),
        ],
        FindingCode::OverAwarded => [
            findings_of(4, 40, &[("biden", 16, 16, 2), ("sanders", 24, 24, 3)]),
            findings_of(4, 40, SOUND),
        ],
        FindingCode::UnderAwarded => [
            findings_of(4, 40, &[("biden", 16, 16, 1), ("sanders", 24, 24, 2)]),
            findings_of(4, 40, SOUND),
        ],
        FindingCode::NonviableAwarded => [
            findings_of(4, 40, &[("biden", 5, 5, 1), ("sanders", 35, 35, 3)]),
            findings_of(4, 40, &[("biden", 6, 6, 1), ("sanders", 34, 34, 3)]),
        ],
        // 15% of 106 is 15.9. If no group has 16 people, the threshold is not the cause.
        FindingCode::ThresholdRoundedDown => [
            findings_of(4, 106, &[("biden", 15, 15, 1), ("sanders", 91, 91, 3)]),
            findings_of(4, 106, &[("biden", 15, 15, 1), ("sanders", 15, 14, 3)]),
        ],
        FindingCode::AwardWithoutVotes => [
            findings_of(4, 40, &[("biden", 5, 0, 1), ("sanders", 35, 40, 3)]),
            findings_of(4, 40, &[("biden", 5, 1, 1), ("sanders", 35, 39, 3)]),
        ],
        FindingCode::ViableUnrewarded => [
            findings_of(4, 40, &[("biden", 6, 6, 0), ("sanders", 34, 34, 4)]),
            findings_of(4, 40, &[("biden", 5, 5, 0), ("sanders", 35, 35, 4)]),
        ],
        FindingCode::OrderInversion => [
            findings_of(5, 40, &[("biden", 17, 17, 3), ("sanders", 23, 23, 2)]),
            findings_of(5, 40, &[("biden", 20, 20, 3), ("sanders", 20, 20, 2)]),
        ],
        FindingCode::WrongDistribution => [
            findings_of(4, 40, &[("biden", 16, 16, 1), ("sanders", 24, 24, 3)]),
            // The right groups, but the wrong sum.
            findings_of(4, 40, &[("biden", 16, 16, 1), ("sanders", 24, 24, 2)]),
        ],
        FindingCode::InvalidAward => [
            findings_of(4, 40, &[("biden", 16, 16, 1), ("sanders", 24, 24, 3)]),
            // A coin can lead to this: 20*5/40 = 2.5 each.
            findings_of(5, 40, &[("biden", 20, 20, 3), ("sanders", 20, 20, 2)]),
        ],
        FindingCode::InvalidSatelliteAward => [
            findings_of(0, 20, &[("biden", 8, 8, 1), ("sanders", 12, 12, 3)]),
            findings_of(0, 20, &[("biden", 8, 8, 2), ("sanders", 12, 12, 2)]),
        ],
        FindingCode::SingleDelegateNotTop => [
            findings_of(1, 20, &[("biden", 8, 8, 1), ("sanders", 12, 12, 0)]),
            findings_of(1, 20, &[("biden", 10, 10, 1), ("sanders", 10, 10, 0)]),
        ],
        FindingCode::GameOfChance => {
            let mut tied = sheet(40, &[("biden", 20, 20, 3), ("sanders", 20, 20, 2)]);
            let groups = vec![group("biden"), group("sanders")];
            let tie = Tie::new(TieKind::Reduce, groups, group("sanders"), Chance::Coin).unwrap();
            tied.ties.push(tie);
            [
                sheet_findings(5, &tied),
                findings_of(5, 40, &[("biden", 19, 19, 2), ("sanders", 21, 21, 3)]),
            ]
        }
        FindingCode::DuplicateSheet => {
            let eleven = sheet(11, &[("biden", 6, 6, 0), ("sanders", 5, 5, 0)]);
            let ten = sheet(10, &[("biden", 5, 5, 0), ("sanders", 5, 5, 0)]);
            [
                duplicate_findings(&eleven, &eleven),
                duplicate_findings(&ten, &ten),
            ]
        }
        FindingCode::DuplicateColumn => {
            let four_groups = |last| {
                let sizes: Rows<'_> = &[
                    ("biden", 6, last, 0),
                    ("sanders", 5, 0, 0),
                    ("warren", 5, 0, 0),
                    ("yang", 5, 0, 0),
                ];
                sheet(21, sizes)
            };
            let three_groups = |last| {
                let sizes: Rows<'_> = &[
                    ("biden", 6, last, 0),
                    ("sanders", 5, 0, 0),
                    ("warren", 10, 0, 0),
                ];
                sheet(21, sizes)
            };
            [
                duplicate_findings(&four_groups(21), &four_groups(20)),
                duplicate_findings(&three_groups(21), &three_groups(20)),
            ]
        }
        FindingCode::SilentWhileNeighboursReport => [3, 2].map(|reported| {
            let is_silent = silent_while_neighbours_report(reported, 4);
            to_vec(is_silent.then(|| Finding::silent_while_neighbours_report(reported, 4)))
        }),
        FindingCode::WithdrawnGroup => ["biden", "yang"].map(|id| {
            to_vec(Finding::withdrawn_group(
                rules,
                &group(id),
                &sheet(40, SOUND),
            ))
        }),
        FindingCode::RivalDiffers => [41, 40].map(|attendees| {
            let cells = differences(rules, &sheet(40, SOUND), &sheet(attendees, SOUND));
            to_vec((!cells.is_empty()).then(|| Finding::rival_differs(cells)))
        }),
        FindingCode::AttestDiffers => [17, 16].map(|last| {
            let worksheet = sheet(40, &[("biden", 16, last, 2), ("sanders", 24, 24, 2)]);
            let cells = differences(rules, &sheet(40, SOUND), &worksheet);
            to_vec((!cells.is_empty()).then(|| Finding::attest_differs(cells)))
        }),
        // The ledger decides when these findings are raised. Only their texts are tested here.
        FindingCode::MissingGroup => [
            vec![Finding::missing_group(rules, &group("yang"))],
            findings_of(4, 40, SOUND),
        ],
        FindingCode::KeyDoubted => [
            vec![Finding::key_doubted("e/P-1/a")],
            findings_of(4, 40, SOUND),
        ],
        FindingCode::QuestionOpen => [
            vec![Finding::question_open("is row 3 a 7?")],
            findings_of(4, 40, SOUND),
        ],
        FindingCode::HeldByReview => [
            vec![Finding::held_by_review("the sheet is on its way")],
            findings_of(4, 40, SOUND),
        ],
        FindingCode::LateReport => [
            vec![Finding::late_report(2001, 1990)],
            findings_of(4, 40, SOUND),
        ],
        FindingCode::ReportedTwice => {
            [vec![Finding::reported_twice(17)], findings_of(4, 40, SOUND)]
        }
        FindingCode::SatelliteAttendance => [
            site_findings(&[("biden", 12, 12, "0.0455"), ("sanders", 4, 4, "0.0152")]),
            site_findings(&[("biden", 12, 12, "0.0404"), ("sanders", 4, 4, "0.0135")]),
        ],
        FindingCode::StalePoolShare => [
            site_findings(&[("biden", 12, 12, "0.0436"), ("sanders", 4, 4, "0.0145")]),
            site_findings(&[("biden", 12, 12, "0.0404"), ("sanders", 4, 4, "0.0135")]),
        ],
        FindingCode::SdeNotMultiple => ["0.0794", "0.0785"].map(|sde| {
            let county = County::parse_line("county 19001 51 4 3 Adair").unwrap();
            to_vec(explain_precinct(&county, &row(&[("biden", 9, 9, sde)])).err())
        }),
        FindingCode::CountyRowDiffers => [Vec::new(), Vec::new()],
        FindingCode::PoolTotalDiffers => ["4.0002", "4.0001"].map(|sde| {
            let rules = ElectionRules::iowa_2020();
            let pool = rules.pools().last().unwrap();
            to_vec(pool_total_finding(pool, [&row(&[("biden", 9, 9, sde)])]))
        }),
        FindingCode::ChangedAfterPublication => [7, 6].map(|last| {
            let rows = [6, last].map(|last| row(&[("biden", 6, last, "0.0784")]));
            let [earlier, later] = rows;
            to_vec(changed_after_publication(&earlier, &later))
        }),
    }
}

#[test]
fn every_code_is_raised_where_it_should_be_and_narrowly_not_elsewhere() {
    let mut output = String::new();
    for code in FindingCode::ALL {
        // No release has rows of counties.
        if code == FindingCode::CountyRowDiffers {
            continue;
        }
        let [positive, negative] = cases(code);
        let raised: Vec<Finding> = positive
            .into_iter()
            .filter(|one| one.code == code)
            .collect();
        let Some(finding) = raised.first() else {
            panic!("{code} is missing in the first case");
        };
        assert!(
            negative.iter().all(|one| one.code != code),
            "{code}: {negative:?}"
        );
        assert!(!finding.detail.is_empty(), "{code} has no figures");
        let cells: Vec<String> = finding.cells.iter().map(ToString::to_string).collect();
        writeln!(output, "{:?}", finding.severity()).unwrap();
        writeln!(output, "  at     {}", cells.join(", ")).unwrap();
        writeln!(output, "  chair  {}", finding.for_chair()).unwrap();
        writeln!(output, "  hq     {}", finding.for_headquarters()).unwrap();
    }
    let written = include_str!("codes.txt").replace("at     \n", "at     -\n");
    let output = output.replace("at     \n", "at     -\n");
    assert!(written == output, "the texts are now:\n{output}");
}

/// A finding does not ask for a coin that is written down, and does not mention people who left if more were counted at
/// the end.
#[test]
fn a_sentence_is_true_of_its_own_sheet() {
    let chair_text = |sheet: &Worksheet, code| {
        let found = sheet_findings(3, sheet);
        let finding = found.iter().find(|finding| finding.code == code);
        finding.unwrap().for_chair()
    };
    let mut tied = sheet(2, &[("biden", 1, 1, 2), ("sanders", 1, 1, 1)]);
    let unsettled = chair_text(&tied, FindingCode::GameOfChance);
    assert!(unsettled.contains("please write down"), "{unsettled}");
    let groups = vec![group("biden"), group("sanders")];
    let coin = Tie::new(TieKind::Reduce, groups, group("sanders"), Chance::Coin).unwrap();
    tied.ties.push(coin);
    let settled = chair_text(&tied, FindingCode::GameOfChance);
    assert!(!settled.contains("please"), "{settled}");

    let shrinking_sheet = sheet(40, &[("biden", 40, 39, 3)]);
    assert!(chair_text(&shrinking_sheet, FindingCode::TotalsDiffer).contains("left"));
    let more = sheet(159, &[("biden", 20, 41, 1), ("sanders", 20, 118, 2)]);
    assert!(!chair_text(&more, FindingCode::TotalsDiffer).contains("left"));
}
