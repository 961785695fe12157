//! The acts of a random night, by the kind of their leaf.

use caucus::{Slot, Unit, Worksheet};
use ledger::UnitView;
use receipt::leaf::{
    Attest, CellCorrection, Channel, ClaimedCell, Dispute, Figures, NewCount, StatedReason,
    Submission, YesNo,
};
use receipt::{Leaf, LeafKind};
use tlog::{LeafHash, LeafIndex, b64, sha256};

use super::night::RandomNight;
use super::rulings;
use crate::common::election::{photograph, voucher};

const PUBLISHERS: &str = "publisher1 publisher2";
const REVIEWERS: &str = "reviewer1 reviewer2";
const REGISTRARS: &str = "registrar1 registrar2";

/// The acts before the drawn ones.
pub(super) const FIRST_ACTS: [NightAct; 5] = [
    NightAct::PublishAll,
    NightAct::FirstReport,
    NightAct::FirstReport,
    NightAct::FirstReport,
    NightAct::FirstReport,
];

/// The acts before those, if the election's date is wrong.
pub(super) const TRIAL_ACTS: [NightAct; 7] = [
    NightAct::OldTrial,
    NightAct::FirstReport,
    NightAct::DifferingEntry,
    NightAct::FirstReport,
    NightAct::Report,
    NightAct::DifferingEntry,
    NightAct::OpenNight,
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NightAct {
    /// A report that was signed the day before.
    OldTrial,
    OpenNight,
    Recover,
    /// Anybody can, because the notes of a lost log are public.
    SendLostNote,
    Activate,
    FirstReport,
    Report,
    /// The chair sends figures that she has sent before, as if for the first time.
    Repeat,
    /// She sends her neighbour's sheet.
    Copy,
    /// Two operators report, by a drawn channel.
    TypedReport,
    CallWithoutCode,
    /// These sign a note, and the next sends it.
    Delay,
    DelayCall,
    SendDelayed,
    CorrectCells,
    UpholdAndCorrect,
    AdoptRecanvass,
    KeepUnderReview,
    AddGroup,
    MoveUnit,
    AgreeingEntry,
    DifferingEntry,
    Accept,
    Take,
    AskChair,
    Void,
    Dispute,
    Uphold,
    Reject,
    Recanvass,
    Recount,
    AdoptRecount,
    PublishAll,
    Publish,
    Hold,
    Enrol,
    RevokeStolen,
    AddUnit,
    CloseUnit,
    Merge,
    Withdraw,
    Vouchers,
    /// It closes the night first if the totals in the log are not current.
    Certify,
    Rename,
    /// The party answers a question, or one that the figures do not raise.
    Ruling,
}

impl NightAct {
    /// A new kind of leaf does not compile until it has an act here. An act that is listed twice is drawn twice as often.
    const fn of_kind(kind: LeafKind) -> &'static [Self] {
        use NightAct::{Accept, Certify, Merge, Recover, Report, SendLostNote, Take, Uphold};
        match kind {
            LeafKind::Manifest => &[Recover, SendLostNote, SendLostNote],
            LeafKind::Activate => &[Self::Activate],
            LeafKind::Submission => &[
                Self::FirstReport,
                Self::FirstReport,
                Report,
                Report,
                Self::Repeat,
                Self::Copy,
                Self::TypedReport,
                Self::CallWithoutCode,
                Self::Delay,
                Self::SendDelayed,
                Self::SendDelayed,
            ],
            LeafKind::Attest => &[
                Self::AgreeingEntry,
                Self::DifferingEntry,
                Self::DifferingEntry,
            ],
            LeafKind::Review => &[
                Accept,
                Accept,
                Accept,
                Take,
                Take,
                Self::AskChair,
                Self::KeepUnderReview,
            ],
            LeafKind::Void => &[Self::Void],
            LeafKind::Dispute => &[Self::Dispute, Self::Dispute, Self::Dispute],
            LeafKind::Answer => &[Uphold, Uphold, Self::Reject],
            LeafKind::Recanvass => &[Self::Recanvass, Self::AdoptRecanvass],
            LeafKind::CellCorrection => &[
                Self::CorrectCells,
                Self::CorrectCells,
                Self::UpholdAndCorrect,
                Self::UpholdAndCorrect,
            ],
            LeafKind::Recount => &[Self::Recount, Self::AdoptRecount],
            LeafKind::Publish => &[Self::Publish, Self::Publish],
            LeafKind::Hold => &[Self::Hold, Self::Hold],
            LeafKind::Enrol => &[Self::Enrol],
            LeafKind::Revoke => &[Self::RevokeStolen],
            LeafKind::Roster => &[Self::AddUnit, Self::CloseUnit, Merge, Merge, Self::Withdraw],
            LeafKind::Vouchers => &[Self::Vouchers],
            LeafKind::Close => &[Certify, Certify, Certify, Certify, Certify],
            LeafKind::Amend => &[Self::Rename, Self::Rename, Self::MoveUnit],
            LeafKind::Ruling => &[Self::Ruling, Self::Ruling],
            // The nodes derive them.
            LeafKind::Totals => &[],
        }
    }

    pub(super) fn all() -> Vec<Self> {
        let kinds = LeafKind::ALL.iter();
        kinds.flat_map(|it| Self::of_kind(*it)).copied().collect()
    }

    /// Whether people would do this about such a precinct.
    fn suits(self, unit: &UnitView) -> bool {
        match self {
            Self::CallWithoutCode => unit.head.is_none() || unit.unit.id.as_str() == "A",
            Self::FirstReport | Self::MoveUnit | Self::CloseUnit | Self::Merge => {
                unit.head.is_none()
            }
            Self::AgreeingEntry
            | Self::Repeat
            | Self::CorrectCells
            | Self::KeepUnderReview
            | Self::AskChair
            | Self::Void
            | Self::Dispute => unit.head.is_some(),
            Self::Accept => !unit.review_codes.is_empty(),
            Self::Take => unit.head.is_some() && !other_records(unit).is_empty(),
            Self::Uphold | Self::UpholdAndCorrect | Self::Reject => {
                unit.disputes.iter().any(|it| it.answer.is_none())
            }
            Self::Copy => ["A", "B"].contains(&unit.unit.id.as_str()),
            Self::Publish => unit.release == ledger::Release::Withheld,
            _ => true,
        }
    }

    /// The leaf and its signers. `None` if the night has no precinct for it.
    pub(super) fn leaf_and_signers(self, night: &mut RandomNight) -> Option<(Leaf, String)> {
        let ids = ["A", "B", "C", "D", "E"].map(|it| it.parse().unwrap());
        let units = ids.iter().filter_map(|id| night.view().unit(id).unwrap());
        let units: Vec<UnitView> = units.filter(|it| self.suits(it)).collect();
        // Calls meet each other, and reports, only if they are about one precinct.
        let takes_first_unit =
            matches!(self, Self::CallWithoutCode | Self::Report) && night.random_below(4) > 0;
        let unit = night.choose(
            &units[..if takes_first_unit {
                units.len().min(1)
            } else {
                units.len()
            }],
        )?;
        if self == Self::OldTrial {
            let (mut leaf, signers) = Self::FirstReport.leaf_with_figures(night, &unit)?;
            if let Leaf::Submission(report) = &mut leaf {
                report.header.time = tlog::UnixSeconds::new(report.header.time.get() - 86_400);
            }
            return Some((leaf, signers));
        }
        if let Some(leaf_and_signers) = self.leaf_with_figures(night, &unit) {
            return Some(leaf_and_signers);
        }
        let (kind, lines, signers) = self.lines_without_figures(night, &unit)?;
        let reason = if lines.contains("reason ") {
            ""
        } else {
            "reason test\n"
        };
        let text = format!(
            "precinct-tally/{kind}/v1\n{}{lines}{reason}",
            night.header()
        );
        Some((Leaf::parse_text(&text).unwrap(), signers.to_owned()))
    }

    #[expect(clippy::too_many_lines, reason = "a table of acts")]
    fn leaf_with_figures(self, night: &mut RandomNight, view: &UnitView) -> Option<(Leaf, String)> {
        let header = night.header();
        let unit = view.unit.id.clone();
        let reason = StatedReason::parse("test").unwrap();
        let worksheet = match (self, &view.worksheet) {
            (Self::AgreeingEntry, Some(current)) => current.clone(),
            (Self::Repeat, _) => night.choose(&own_reports(night, view))?,
            (Self::Copy, _) => {
                let neighbour = if unit.as_str() == "A" { "B" } else { "A" };
                let copied = night.view().unit(&neighbour.parse().unwrap()).unwrap()?;
                copied.worksheet?
            }
            (Self::UpholdAndCorrect, Some(current)) => {
                let dispute = view.disputes.iter().find(|it| it.answer.is_none())?;
                let Leaf::Dispute(dispute) = leaf_at(night, dispute.leaf.index) else {
                    return None;
                };
                current
                    .clone()
                    .with(dispute.cells.into_iter().map(|it| (it.cell, it.claimed)))
            }
            (Self::CorrectCells, Some(current)) => {
                let other_figures = night
                    .choose(&other_records(view))
                    .and_then(|it| leaf_at(night, it).worksheet());
                let other_figures = other_figures.unwrap_or_else(|| night.random_sheet(&view.unit));
                let mut cells = other_figures.cells().to_vec();
                cells.retain(|(cell, number)| current.get(cell) != Some(number));
                current.clone().with(night.choose(&cells))
            }
            (Self::Recanvass, _) => recanvass_sheet(night, view)?,
            _ => other_sheet(night, view),
        };
        let figures = Figures {
            worksheet,
            evidence: Vec::new(),
        };
        Some(match self {
            Self::FirstReport
            | Self::Report
            | Self::Repeat
            | Self::Copy
            | Self::TypedReport
            | Self::CallWithoutCode => {
                let channel = match self {
                    Self::CallWithoutCode => Some(Channel::Phone),
                    Self::TypedReport => Some(
                        night
                            .choose(&Channel::ALL)
                            .filter(|it| *it != Channel::Room)?,
                    ),
                    _ => None,
                };
                let signers = match self {
                    Self::CallWithoutCode => REVIEWERS.to_owned(),
                    Self::TypedReport => "operator2 operator3".to_owned(),
                    _ => format!(
                        "{unit}/{}",
                        if night.random_below(8) == 0 {
                            Slot::B
                        } else {
                            Slot::A
                        }
                    ),
                };
                let is_typed = self == Self::TypedReport;
                let has_code = is_typed && channel == Some(Channel::Phone);
                let head = view.head.filter(|_| self != Self::Repeat);
                let report = Submission {
                    seq: head.map_or(1, |it| it.seq + 1),
                    supersedes: head.map(|it| it.hash),
                    channel,
                    voucher: has_code.then(|| voucher(1)),
                    header,
                    unit,
                    figures: Figures {
                        evidence: Vec::from_iter((is_typed && !has_code).then(photograph)),
                        ..figures
                    },
                };
                (report.into(), signers)
            }
            Self::AgreeingEntry | Self::DifferingEntry => {
                let channel = night.choose(
                    &[[Channel::Room, Channel::Paper].as_slice(), &Channel::ALL].concat(),
                )?;
                let signer = match channel {
                    Channel::Room => format!("{unit}/{}", Slot::S),
                    Channel::Paper | Channel::Phone | Channel::Photo => "operator1".to_owned(),
                };
                let figures = figures.to_attested();
                (
                    Leaf::Attest(Box::new(Attest {
                        header,
                        unit,
                        channel,
                        figures,
                    })),
                    signer,
                )
            }
            Self::Dispute => {
                let cells = figures.worksheet.cells().iter().cloned();
                let mut cells: Vec<_> = cells
                    .map(|(cell, claimed)| ClaimedCell { cell, claimed })
                    .collect();
                cells.retain(|it| {
                    view.worksheet.as_ref().unwrap().get(&it.cell) != Some(&it.claimed)
                });
                let report_hash = view.head.filter(|_| !cells.is_empty())?.hash;
                (
                    Leaf::Dispute(Dispute {
                        header,
                        unit,
                        of: report_hash,
                        cells,
                        reason,
                    }),
                    "observer1".to_owned(),
                )
            }
            Self::CorrectCells | Self::UpholdAndCorrect => {
                let mut old_cells = view.worksheet.as_ref()?.cells().to_vec();
                old_cells.retain(|(cell, number)| figures.worksheet.get(cell) != Some(number));
                let report_hash = view.head.filter(|_| !old_cells.is_empty())?.hash;
                let correction = CellCorrection {
                    header,
                    unit,
                    of: report_hash,
                    was: old_cells,
                    figures,
                    reason,
                };
                (
                    Leaf::CellCorrection(Box::new(correction)),
                    REVIEWERS.to_owned(),
                )
            }
            Self::Recanvass | Self::AdoptRecanvass | Self::Recount | Self::AdoptRecount => {
                let adopt = if matches!(self, Self::AdoptRecount | Self::AdoptRecanvass) {
                    YesNo::Yes
                } else {
                    YesNo::No
                };
                let count = Box::new(NewCount {
                    header,
                    unit,
                    figures,
                    adopt,
                    reason,
                });
                let kind = if matches!(self, Self::Recanvass | Self::AdoptRecanvass) {
                    Leaf::Recanvass
                } else {
                    Leaf::Recount
                };
                (kind(count), REVIEWERS.to_owned())
            }
            _ => return None,
        })
    }

    /// The kind, the lines after the header, and the signers of an act without figures.
    #[expect(clippy::too_many_lines, reason = "a table of acts")]
    fn lines_without_figures(
        self,
        night: &mut RandomNight,
        view: &UnitView,
    ) -> Option<(&'static str, String, &'static str)> {
        let Unit { id, .. } = &view.unit;
        let head_lines = || Some(format!("unit {id}\nof {}\n", base64_of(view.head?.hash)));
        let rules = night.rules();
        let some_hash = b64::encode_hash(&sha256(b""));
        let group = night.choose(rules.groups())?;
        Some(match self {
            Self::Activate => (
                "activate",
                format!("manifest {some_hash}\n"),
                "admin1 admin2",
            ),
            Self::Accept => {
                let mut findings: Vec<String> = view
                    .review_codes
                    .iter()
                    .map(|it| format!("finding {it}\n"))
                    .collect();
                findings.sort();
                (
                    "review",
                    head_lines()? + "decision accept\n" + &findings.concat(),
                    REVIEWERS,
                )
            }
            Self::Take => {
                let taken_record = night.choose(&other_records(view))?;
                let taken_record =
                    base64_of(tlog::leaf_hash(&night.view().leaf(taken_record).unwrap()?));
                (
                    "review",
                    format!("{}decision take\ntakes {taken_record}\n", head_lines()?),
                    REVIEWERS,
                )
            }
            Self::AskChair => ("review", head_lines()? + "decision ask\n", REVIEWERS),
            Self::KeepUnderReview => ("review", head_lines()? + "decision hold\n", REVIEWERS),
            Self::Void => ("void", head_lines()?, REGISTRARS),
            Self::Uphold | Self::Reject => {
                let dispute = base64_of(
                    view.disputes
                        .iter()
                        .find(|it| it.answer.is_none())?
                        .leaf
                        .hash,
                );
                let answer = if self == Self::Uphold { "yes" } else { "no" };
                (
                    "answer",
                    format!("to {dispute}\nupheld {answer}\n"),
                    "reviewer1",
                )
            }
            Self::OpenNight => (
                "hold",
                "scope all\nreason the night is open\n".into(),
                PUBLISHERS,
            ),
            Self::PublishAll => ("publish", "scope all\n".into(), PUBLISHERS),
            Self::Publish | Self::Hold => {
                let county = view.unit.section().map(|it| format!("county {it}"));
                let scopes = [
                    Some(format!("unit {id}")),
                    county.clone(),
                    county,
                    Some("all".to_owned()),
                ];
                let kind = if self == Self::Hold {
                    "hold"
                } else {
                    "publish"
                };
                (
                    kind,
                    format!("scope {}\n", night.choose(&scopes)??),
                    PUBLISHERS,
                )
            }
            Self::Enrol => {
                let key = night.election.key("E/a");
                (
                    "enrol",
                    format!("unit E\nslot a\nvkey {}\n", key.verifier()),
                    REGISTRARS,
                )
            }
            Self::RevokeStolen => {
                let names = [
                    &format!("{id}/a"),
                    &format!("{id}/s"),
                    "operator1",
                    "observer1",
                    "reviewer2",
                    "publisher2",
                ];
                let key = night.choose(&names).map(|it| night.election.key(it))?;
                let name = key.verifier().name();
                let id = key.verifier().id();
                (
                    "revoke",
                    format!("key {name} {id}\nearlier doubt\n"),
                    REGISTRARS,
                )
            }
            Self::AddUnit => {
                let unit = Unit {
                    id: "E".parse().unwrap(),
                    name: "Barn".into(),
                    ..view.unit.clone()
                };
                ("roster", format!("add {}\n", unit.to_line()), REGISTRARS)
            }
            Self::CloseUnit => ("roster", format!("close unit {id}\n"), REGISTRARS),
            Self::Merge => {
                let target = ["B", "A", "D", "C", "A"]["ABCDE".find(id.as_str())?];
                let size = rules.award().map_or(80, |_| 7);
                (
                    "roster",
                    format!("merge {id} {target} {size}\n"),
                    REGISTRARS,
                )
            }
            Self::Withdraw => ("roster", format!("withdraw {}\n", group.id), REGISTRARS),
            Self::Vouchers => (
                "vouchers",
                format!("unit E\nvoucher {some_hash}\n"),
                REGISTRARS,
            ),
            Self::Certify => {
                let totals = night.view().newest_totals().unwrap();
                let totals_are_current = matches!(night.newest_note, Some((Leaf::Close(_), _)));
                let totals = totals
                    .filter(|_| totals_are_current)
                    .map(|it| format!("reason {}\n", it.reason()));
                ("close", totals.unwrap_or_default(), PUBLISHERS)
            }
            Self::Rename => {
                let number = night.random_below(1000);
                let edits = [
                    format!("group {} New {number}", group.id),
                    format!("group {} New {number}", group.id),
                    format!("county C2 Birch {number}"),
                    format!("unit {id} Hall {number}"),
                    format!("title Night {number}"),
                    format!("telephone 515-555-0{number:03}"),
                ];
                (
                    "amend",
                    format!("edit {}\n", night.choose(&edits)?),
                    "A1 A2",
                )
            }
            Self::AddGroup => {
                let contest = group
                    .id
                    .as_str()
                    .rsplit_once('.')
                    .map_or_else(String::new, |it| format!("{}.", it.0));
                ("amend", format!("edit add {contest}pine Pine\n"), "A1 A2")
            }
            Self::Ruling => ("ruling", rulings::draw(night)?, "A1 A2"),
            Self::MoveUnit => (
                "amend",
                format!("edit district {id} {}\n", 1 + night.random_below(2)),
                "A1 A2",
            ),
            _ => return None,
        })
    }
}

fn leaf_at(night: &RandomNight, index: LeafIndex) -> Leaf {
    Leaf::parse_entry(&night.view().leaf(index).unwrap().unwrap())
        .unwrap()
        .0
}

/// The sheets that a precinct's chair has sent.
fn own_reports(night: &RandomNight, unit: &UnitView) -> Vec<Worksheet> {
    let leaves =
        (0..night.view().tree_size().unwrap().get()).map(|it| leaf_at(night, LeafIndex::new(it)));
    let reports = leaves.filter(
        |it| matches!(it, Leaf::Submission(it) if it.channel.is_none() && it.unit == unit.unit.id),
    );
    reports.filter_map(|it| it.worksheet()).collect()
}

fn other_records(unit: &UnitView) -> Vec<LeafIndex> {
    let rivals = unit.other_records.iter().map(|it| it.leaf.index);
    rivals
        .chain(unit.attests.iter().map(|it| it.leaf))
        .collect()
}

/// The current sheet with one or two other numbers, another precinct's sheet, or a new one.
fn other_sheet(night: &mut RandomNight, unit: &UnitView) -> Worksheet {
    let sheet = night.random_sheet(&unit.unit);
    let sheet_of_a = night
        .view()
        .unit(&"A".parse().unwrap())
        .unwrap()
        .unwrap()
        .worksheet;
    match (night.random_below(12), &unit.worksheet) {
        (0, _) => sheet_of_a
            .filter(|it| it.lists_cells_of(night.rules().of_unit(&unit.unit)))
            .unwrap_or(sheet),
        (1..6, Some(current)) => {
            let cells = [(); 2].map(|()| night.choose(sheet.cells()).unwrap());
            current.clone().with(cells)
        }
        _ => sheet,
    }
}

/// The figures of another record, which reviewers refuse, or the current ones, which they find again.
fn recanvass_sheet(night: &mut RandomNight, unit: &UnitView) -> Option<Worksheet> {
    let record = night
        .choose(&other_records(unit))
        .and_then(|it| night.view().leaf(it).unwrap());
    let record = record.and_then(|it| Leaf::parse_entry(&it).unwrap().0.worksheet());
    unit.worksheet.clone().or(record)
}

fn base64_of(hash: LeafHash) -> String {
    b64::encode_hash(hash.as_hash())
}
