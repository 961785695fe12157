//! The acts of a random night, by the kind of their leaf.

use caucus::{Unit, Worksheet};
use ledger::UnitView;
use merkle::{LeafHash, LeafIndex, sha256};
use note::b64;
use receipt::leaf::{
    Answered, Attest, Channel, ClaimedCell, CountAgain, Dispute, Figures, StatedReason, Submission,
};
use receipt::{Leaf, LeafKind};

use super::night::RandomNight;

const PUBLISHERS: &str = "publisher1 publisher2";
const REVIEWERS: &str = "reviewer1 reviewer2";
const REGISTRARS: &str = "registrar1 registrar2";

/// The acts before the drawn ones.
pub(super) const OPENING: [Act; 5] = [
    Act::PublishAll,
    Act::FirstReport,
    Act::FirstReport,
    Act::FirstReport,
    Act::FirstReport,
];

/// The acts before those, if the election's date is wrong.
pub(super) const TRIALS: [Act; 7] = [
    Act::OldTrial,
    Act::FirstReport,
    Act::Differ,
    Act::FirstReport,
    Act::Report,
    Act::Differ,
    Act::OpenNight,
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Act {
    /// A report that was signed the day before.
    OldTrial,
    OpenNight,
    Recover,
    /// Anybody can, because the notes of a lost log are public.
    SendLostNote,
    Activate,
    FirstReport,
    Report,
    /// Without a code. It is not drawn: some nights open with it, and only new elections take it.
    Call,
    Agree,
    Differ,
    Accept,
    Take,
    Ask,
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
    Steal,
    Add,
    Close,
    Merge,
    Withdraw,
    Vouchers,
    /// It closes the night first if the totals in the log are not current.
    Certify,
    Rename,
}

impl Act {
    /// A new kind of leaf does not compile until it has an act here. An act that is listed twice is drawn twice as often.
    const fn of_kind(kind: LeafKind) -> &'static [Self] {
        use Act::{Accept, Certify, Merge, Recover, Report, SendLostNote, Take, Uphold};
        match kind {
            LeafKind::Manifest => &[Recover, SendLostNote, SendLostNote],
            LeafKind::Activate => &[Self::Activate],
            LeafKind::Submission => &[Self::FirstReport, Self::FirstReport, Report, Report],
            LeafKind::Attest => &[Self::Agree, Self::Differ, Self::Differ],
            LeafKind::Review => &[Accept, Accept, Accept, Take, Take, Self::Ask],
            LeafKind::Void => &[Self::Void],
            LeafKind::Dispute => &[Self::Dispute, Self::Dispute, Self::Dispute],
            LeafKind::Answer => &[Uphold, Uphold, Self::Reject],
            LeafKind::Recanvass => &[Self::Recanvass],
            LeafKind::Recount => &[Self::Recount, Self::AdoptRecount],
            LeafKind::Publish => &[Self::Publish, Self::Publish],
            LeafKind::Hold => &[Self::Hold],
            LeafKind::Enrol => &[Self::Enrol],
            LeafKind::Revoke => &[Self::Steal],
            LeafKind::Roster => &[Self::Add, Self::Close, Merge, Merge, Self::Withdraw],
            LeafKind::Vouchers => &[Self::Vouchers],
            LeafKind::Close => &[Certify, Certify, Certify, Certify, Certify],
            LeafKind::Amend => &[Self::Rename],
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
            Self::FirstReport | Self::Call | Self::Close | Self::Merge => unit.head.is_none(),
            Self::Agree | Self::Ask | Self::Void | Self::Dispute => unit.head.is_some(),
            Self::Accept => !unit.held_for.is_empty(),
            Self::Take => unit.head.is_some() && !other_records(unit).is_empty(),
            Self::Uphold | Self::Reject => unit.disputes.iter().any(|it| it.answer.is_none()),
            Self::Publish => unit.release == ledger::Release::Withheld,
            _ => true,
        }
    }

    /// The leaf and its signers. `None` if the night has no precinct for it.
    pub(super) fn make(self, night: &mut RandomNight) -> Option<(Leaf, String)> {
        let ids = ["A", "B", "C", "D", "E"].map(|it| it.parse().unwrap());
        let units = ids.iter().filter_map(|id| night.view().unit(id).unwrap());
        let units: Vec<UnitView> = units.filter(|it| self.suits(it)).collect();
        let unit = night.choose(&units)?;
        if self == Self::OldTrial {
            let (mut leaf, signers) = Self::FirstReport.with_figures(night, &unit)?;
            if let Leaf::Submission(report) = &mut leaf {
                report.header.time = note::UnixSeconds::new(report.header.time.get() - 86_400);
            }
            return Some((leaf, signers));
        }
        if let Some(made) = self.with_figures(night, &unit) {
            return Some(made);
        }
        let (kind, lines, signers) = self.text(night, &unit)?;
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
    fn with_figures(self, night: &mut RandomNight, view: &UnitView) -> Option<(Leaf, String)> {
        let (header, unit, reason) = (
            night.header(),
            view.unit.id.clone(),
            StatedReason::parse("test").unwrap(),
        );
        let worksheet = match (self, &view.worksheet) {
            (Self::Agree, Some(current)) => current.clone(),
            (Self::Recanvass, _) => repeated_sheet(night, view)?,
            _ => other_sheet(night, view),
        };
        let figures = Figures {
            worksheet,
            evidence: Vec::new(),
        };
        Some(match self {
            Self::FirstReport | Self::Report | Self::Call => {
                let channel = (self == Self::Call).then_some(Channel::Phone);
                let signers = channel.map_or_else(|| format!("{unit}/a"), |_| REVIEWERS.to_owned());
                let report = Submission {
                    seq: view.head.map_or(1, |it| it.seq + 1),
                    supersedes: view.head.map(|it| it.hash),
                    channel,
                    voucher: None,
                    header,
                    unit,
                    figures,
                };
                (report.into(), signers)
            }
            Self::Agree | Self::Differ => {
                let writers = [
                    (Channel::Room, format!("{unit}/s")),
                    (Channel::Paper, "operator1".to_owned()),
                ];
                let (channel, signer) = night.choose(&writers)?;
                let figures = figures.attested();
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
                let of = view.head.filter(|_| !cells.is_empty())?.hash;
                (
                    Leaf::Dispute(Dispute {
                        header,
                        unit,
                        of,
                        cells,
                        reason,
                    }),
                    "observer1".to_owned(),
                )
            }
            Self::Recanvass | Self::Recount | Self::AdoptRecount => {
                let adopt = if self == Self::AdoptRecount {
                    Answered::Yes
                } else {
                    Answered::No
                };
                let count = Box::new(CountAgain {
                    header,
                    unit,
                    figures,
                    adopt,
                    reason,
                });
                let kind = if self == Self::Recanvass {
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
    fn text(
        self,
        night: &mut RandomNight,
        view: &UnitView,
    ) -> Option<(&'static str, String, &'static str)> {
        let Unit { id, .. } = &view.unit;
        let about = || Some(format!("unit {id}\nof {}\n", written(view.head?.hash)));
        let (rules, some_hash) = (night.rules(), b64::encode_hash(&sha256(b"")));
        let group = night.choose(rules.groups())?;
        Some(match self {
            Self::Activate => (
                "activate",
                format!("manifest {some_hash}\n"),
                "admin1 admin2",
            ),
            Self::Accept => {
                let mut findings: Vec<String> = view
                    .held_for
                    .iter()
                    .map(|it| format!("finding {it}\n"))
                    .collect();
                findings.sort();
                (
                    "review",
                    about()? + "decision accept\n" + &findings.concat(),
                    REVIEWERS,
                )
            }
            Self::Take => {
                let taken = night.choose(&other_records(view))?;
                let taken = written(merkle::leaf_hash(&night.view().leaf(taken).unwrap()?));
                (
                    "review",
                    format!("{}decision take\ntakes {taken}\n", about()?),
                    REVIEWERS,
                )
            }
            Self::Ask => ("review", about()? + "decision ask\n", REVIEWERS),
            Self::Void => ("void", about()?, REGISTRARS),
            Self::Uphold | Self::Reject => {
                let dispute = written(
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
            Self::Publish => ("publish", format!("scope unit {id}\n"), PUBLISHERS),
            Self::Hold if night.below(2) == 0 => ("hold", format!("scope unit {id}\n"), PUBLISHERS),
            Self::Enrol => {
                let key = night.election.key("E/a");
                (
                    "enrol",
                    format!("unit E\nslot a\nvkey {}\n", key.verifier()),
                    REGISTRARS,
                )
            }
            Self::Steal => {
                let names = [
                    &format!("{id}/a"),
                    &format!("{id}/s"),
                    "operator1",
                    "observer1",
                    "reviewer2",
                    "publisher2",
                ];
                let key = night.choose(&names).map(|it| night.election.key(it))?;
                let (name, id) = (key.verifier().name(), key.verifier().id());
                (
                    "revoke",
                    format!("key {name} {id}\nearlier doubt\n"),
                    REGISTRARS,
                )
            }
            Self::Add => {
                let unit = Unit {
                    id: "E".parse().unwrap(),
                    name: "Barn".into(),
                    ..view.unit.clone()
                };
                ("roster", format!("add {}\n", unit.to_line()), REGISTRARS)
            }
            Self::Close => ("roster", format!("close unit {id}\n"), REGISTRARS),
            Self::Merge => {
                let into = ["B", "A", "D", "C", "A"]["ABCDE".find(id.as_str())?];
                let size = rules.award().map_or(80, |_| 7);
                ("roster", format!("merge {id} {into} {size}\n"), REGISTRARS)
            }
            Self::Withdraw => ("roster", format!("withdraw {}\n", group.id), REGISTRARS),
            Self::Vouchers => (
                "vouchers",
                format!("unit E\nvoucher {some_hash}\n"),
                REGISTRARS,
            ),
            Self::Certify => {
                let totals = night.view().newest_totals().unwrap();
                let is_fresh = matches!(night.newest, Some((Leaf::Close(_), _)));
                let totals = totals
                    .filter(|_| is_fresh)
                    .map(|it| format!("reason {}\n", it.reason()));
                ("close", totals.unwrap_or_default(), PUBLISHERS)
            }
            Self::Rename => (
                "amend",
                format!("edit group {} New {}\n", group.id, night.below(1000)),
                "A1 A2",
            ),
            _ => return None,
        })
    }
}

fn other_records(unit: &UnitView) -> Vec<LeafIndex> {
    let rivals = unit.rivals.iter().map(|it| it.leaf.index);
    rivals
        .chain(unit.attests.iter().map(|it| it.leaf))
        .collect()
}

/// The current sheet with one or two other numbers, another precinct's sheet, or a new one.
fn other_sheet(night: &mut RandomNight, unit: &UnitView) -> Worksheet {
    let sheet = night.sheet(&unit.unit);
    let neighbour = night
        .view()
        .unit(&"A".parse().unwrap())
        .unwrap()
        .unwrap()
        .worksheet;
    match (night.below(12), &unit.worksheet) {
        (0, _) => neighbour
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
fn repeated_sheet(night: &mut RandomNight, unit: &UnitView) -> Option<Worksheet> {
    let record = night
        .choose(&other_records(unit))
        .and_then(|it| night.view().leaf(it).unwrap());
    let record = record.and_then(|it| Leaf::parse_entry(&it).unwrap().0.worksheet());
    unit.worksheet.clone().or(record)
}

fn written(hash: LeafHash) -> String {
    b64::encode_hash(hash.as_hash())
}
