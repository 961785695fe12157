//! Random acts of people who work independently, as commands: reports that follow each other or not, reports and second
//! entries by headquarters, corrupted bytes, changes of keys, and every other act.

use caucus::{Cell, ColumnId, CountyId, Delegates, GroupId, Unit, UnitId};
use ledger::{Command, Memory, UnitView, UnixMillis, View, apply};
use proptest::prelude::*;
use receipt::Leaf;
use receipt::leaf::{
    Answer, Attest, Channel, ClaimedCell, Close, Decision, Dispute, Earlier, Enrol, FindingName,
    Gate, KeyPurpose, KeyReference, NewCount, Review, Revoke, RosterChange, RosterEdit, Scope,
    StatedReason, Void, YesNo,
};
use tlog::LeafHash;

use super::election::{Election, photograph, voucher};

/// One act. There are few variants of each, so that acts often concern the same unit or sheet.
#[derive(Debug, Clone)]
pub(crate) enum Action {
    /// A report: its unit, one of a few sheets, and how it follows earlier reports of the unit.
    Report {
        unit: usize,
        sheet: u64,
        follows: Follows,
        spare: bool,
        arrives: ArrivalTime,
    },
    DeskReport {
        unit: usize,
        sheet: u64,
        operator_pair: usize,
        voucher: u8,
    },
    Attest {
        unit: usize,
        sheet: u64,
        operator: usize,
    },
    /// Any earlier command, sent again.
    Resend {
        command_index: usize,
    },
    /// A report with one changed byte.
    Corrupted {
        unit: usize,
        byte_index: usize,
    },
    Revoke {
        unit: usize,
        doubt: bool,
    },
    Enrol {
        unit: usize,
        generation: u8,
    },
    /// A review of a unit's head, by one reviewer or two.
    Review {
        unit: usize,
        choice: ReviewChoice,
        by_two: bool,
    },
    Void {
        unit: usize,
    },
    Dispute {
        unit: usize,
    },
    /// The answer to the unit's latest dispute, or to its head if there is none.
    Answer {
        unit: usize,
    },
    CountAgain {
        unit: usize,
        sheet: u64,
        is_recount: bool,
        adopt: bool,
    },
    /// A publish or hold of everything, a county or a unit.
    Gate {
        scope: usize,
        publish: bool,
    },
    /// One of a few amendments, which may come at a wrong time.
    EditRoster {
        edit_index: usize,
    },
    Close,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum ReviewChoice {
    AcceptAll,
    AcceptFirst,
    TakeRival,
    TakeAttest,
    Ask,
    Hold,
}

/// When the state machine receives a signed note.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum ArrivalTime {
    AtOnce,
    AtTheEnd,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum Follows {
    Nothing,
    Last,
    SecondLast,
    Unsent,
}

const UNITS: [&str; 5] = ["P-1", "P-2", "P-4", "S-1", "S-2"];

pub(crate) fn actions() -> impl Strategy<Value = Vec<Action>> {
    let unit = 0..UNITS.len();
    let follows = prop_oneof![
        2 => Just(Follows::Nothing),
        4 => Just(Follows::Last),
        1 => Just(Follows::SecondLast),
        1 => Just(Follows::Unsent),
    ];
    let arrives = prop_oneof![4 => Just(ArrivalTime::AtOnce), 1 => Just(ArrivalTime::AtTheEnd)];
    let action = prop_oneof![
        8 => (unit.clone(), 0_u64..4, follows, prop::bool::weighted(0.2), arrives).prop_map(|(unit, sheet, follows, spare, arrives)| Action::Report { unit, sheet, follows, spare, arrives }
        ),
        2 => (unit.clone(), 0_u64..4, 0_usize..3, 1_u8..4).prop_map(
            |(unit, sheet, operators, voucher)| Action::DeskReport { unit, sheet, operator_pair: operators, voucher }
        ),
        3 => (unit.clone(), 0_u64..4, 1_usize..4).prop_map(|(unit, sheet, operator)| {
            Action::Attest { unit, sheet, operator }
        }),
        2 => (0_usize..64).prop_map(|index| Action::Resend { command_index: index }),
        1 => (unit.clone(), 0_usize..900).prop_map(|(unit, position)| Action::Corrupted { unit, byte_index: position }),
        1 => (unit.clone(), any::<bool>()).prop_map(|(unit, doubt)| Action::Revoke { unit, doubt }),
        1 => (unit.clone(), 0_u8..2).prop_map(|(unit, generation)| Action::Enrol { unit, generation }),
        1 => Just(Action::Close),
        4 => (unit.clone(), review_choice(), any::<bool>())
            .prop_map(|(unit, choice, has_two_signers)| Action::Review { unit, choice, by_two: has_two_signers }),
        2 => unit.clone().prop_map(|unit| Action::Void { unit }),
        1 => unit.clone().prop_map(|unit| Action::Dispute { unit }),
        1 => unit.clone().prop_map(|unit| Action::Answer { unit }),
        2 => (unit, 0_u64..4, any::<bool>(), any::<bool>()).prop_map(
            |(unit, sheet, recounts, adopt)| Action::CountAgain { unit, sheet, is_recount: recounts, adopt }
        ),
        2 => (0_usize..5, any::<bool>()).prop_map(|(scope, publishes)| Action::Gate { scope, publish: publishes }),
        2 => (0_usize..6).prop_map(|index| Action::EditRoster { edit_index: index }),
    ];
    prop::collection::vec(action, 1..24)
}

fn review_choice() -> impl Strategy<Value = ReviewChoice> {
    prop::sample::select(vec![
        ReviewChoice::AcceptAll,
        ReviewChoice::AcceptFirst,
        ReviewChoice::TakeRival,
        ReviewChoice::TakeAttest,
        ReviewChoice::Ask,
        ReviewChoice::Hold,
    ])
}

/// Turns acts into commands, as made by people who work independently.
pub(crate) struct CommandBuilder {
    election: Election,
    reports_by_unit: Vec<Vec<receipt::leaf::Submission>>,
    signers_by_unit: Vec<Vec<String>>,
    commands: Vec<Command>,
    /// The state after the commands so far. Reviewers see it and name its heads.
    state: Memory,
}

impl CommandBuilder {
    pub(crate) fn new() -> Self {
        let election = Election::new("night");
        let mut state = Memory::new();
        let commands = vec![election.first_command()];
        state.absorb(apply(&state, &commands[0]).unwrap().1);
        let sent = vec![Vec::new(); UNITS.len()];
        Self {
            election,
            reports_by_unit: sent,
            signers_by_unit: vec![Vec::new(); UNITS.len()],
            commands,
            state,
        }
    }

    pub(crate) fn into_commands(mut self, actions: &[Action]) -> (Election, Vec<Command>) {
        let mut at_the_end = Vec::new();
        for (number, action) in actions.iter().enumerate() {
            let at = UnixMillis::new(u64::try_from(number).unwrap() * 7 % 40);
            let bytes = match action {
                Action::Resend {
                    command_index: index,
                } => {
                    let repeated_command = self.commands[index % self.commands.len()].clone();
                    self.push(repeated_command);
                    continue;
                }
                Action::Corrupted {
                    unit,
                    byte_index: position,
                } => {
                    let id = format!("spoilt {number}");
                    let note = self.election.report(&id, UNITS[*unit], &[9, 9]);
                    let mut bytes = note.bytes().to_vec();
                    let length = bytes.len();
                    bytes[position % length] ^= 1;
                    bytes
                }
                Action::Report { .. }
                | Action::DeskReport { .. }
                | Action::Attest { .. }
                | Action::Revoke { .. }
                | Action::Enrol { .. }
                | Action::Review { .. }
                | Action::Void { .. }
                | Action::Dispute { .. }
                | Action::Answer { .. }
                | Action::CountAgain { .. }
                | Action::Gate { .. }
                | Action::EditRoster { .. }
                | Action::Close => self.note(number, action),
            };
            let command = Command::note(at, bytes);
            let late = ArrivalTime::AtTheEnd;
            if matches!(action, Action::Report { arrives, .. } if *arrives == late) {
                at_the_end.push(command);
            } else {
                self.push(command);
            }
        }
        self.commands.append(&mut at_the_end);
        (self.election, self.commands)
    }

    fn push(&mut self, command: Command) {
        let (_, changes) = apply(&self.state, &command).unwrap();
        self.state.absorb(changes);
        self.commands.push(command);
    }

    /// The note of an act, signed by the people who do it.
    fn note(&mut self, number: usize, action: &Action) -> Vec<u8> {
        let id = format!("deed {number}");
        let (leaf, signers) = match *action {
            Action::Report {
                unit,
                sheet,
                follows,
                spare,
                ..
            } => {
                let leaf = self.report(&id, unit, sheet, follows);
                let slot = if spare { "b" } else { "a" };
                let key = format!("{}/{slot}", UNITS[unit]);
                self.signers_by_unit[unit].push(key.clone());
                (leaf, vec![key])
            }
            Action::DeskReport {
                unit,
                sheet,
                operator_pair: operators,
                voucher,
            } => {
                let pairs = [["1", "2"], ["2", "3"], ["1", "3"]];
                let signers = pairs[operators].map(|number| format!("operator{number}"));
                (
                    self.desk_report(&id, unit, sheet, voucher),
                    signers.to_vec(),
                )
            }
            Action::Attest {
                unit,
                sheet,
                operator,
            } => (
                self.attest(&id, unit, sheet),
                vec![format!("operator{operator}")],
            ),
            Action::Revoke { unit, doubt } => {
                (self.revoke(&id, unit, doubt), two_signers("registrar"))
            }
            Action::Enrol { unit, generation } => {
                (self.enrol(&id, unit, generation), two_signers("registrar"))
            }
            Action::Close => {
                let close = Close {
                    header: self.election.header(&id),
                    reason: reason(),
                };
                (Leaf::Close(close), two_signers("publisher"))
            }
            Action::Review { .. }
            | Action::Void { .. }
            | Action::Dispute { .. }
            | Action::Answer { .. }
            | Action::CountAgain { .. }
            | Action::Gate { .. }
            | Action::EditRoster { .. } => self.decision(&id, action),
            Action::Resend { .. } | Action::Corrupted { .. } => panic!("no note of its own"),
        };
        let signers: Vec<&str> = signers.iter().map(String::as_str).collect();
        self.election.sign(&leaf, &signers).bytes().to_vec()
    }

    /// Decisions about reports, and their signers.
    fn decision(&self, id: &str, action: &Action) -> (Leaf, Vec<String>) {
        match *action {
            Action::Review {
                unit,
                choice,
                by_two: has_two_signers,
            } => {
                let signers = if has_two_signers {
                    two_signers("reviewer")
                } else {
                    vec!["reviewer1".to_string()]
                };
                (self.review(id, unit, choice), signers)
            }
            Action::Void { unit } => {
                let void = Void {
                    header: self.election.header(id),
                    unit: unit_id(unit),
                    of: self.head(unit),
                    reason: reason(),
                };
                (Leaf::Void(void), two_signers("registrar"))
            }
            Action::Dispute { unit } => (self.dispute(id, unit), vec!["observer1".to_string()]),
            Action::Answer { unit } => (self.answer(id, unit), vec!["reviewer2".to_string()]),
            Action::CountAgain {
                unit,
                sheet,
                is_recount: recounts,
                adopt,
            } => (
                self.count_again(id, unit, sheet, recounts, adopt),
                two_signers("reviewer"),
            ),
            Action::Gate {
                scope,
                publish: publishes,
            } => (self.gate(id, scope, publishes), two_signers("publisher")),
            Action::EditRoster { edit_index: index } => {
                (self.edit_roster(id, index), two_signers("registrar"))
            }
            Action::Report { .. }
            | Action::DeskReport { .. }
            | Action::Attest { .. }
            | Action::Resend { .. }
            | Action::Corrupted { .. }
            | Action::Revoke { .. }
            | Action::Enrol { .. }
            | Action::Close => panic!("no decision"),
        }
    }

    fn desk_report(&self, id: &str, unit: usize, sheet: u64, voucher_number: u8) -> Leaf {
        let mut submission = self
            .election
            .submission(id, UNITS[unit], &counts(unit, sheet));
        submission.channel = Some(Channel::Phone);
        submission.voucher = Some(voucher(voucher_number));
        submission.figures.evidence = vec![photograph()];
        submission.into()
    }

    fn attest(&self, id: &str, unit: usize, sheet: u64) -> Leaf {
        let submission = self
            .election
            .submission(id, UNITS[unit], &counts(unit, sheet));
        Leaf::Attest(Box::new(Attest {
            header: submission.header,
            unit: submission.unit,
            channel: Channel::Photo,
            figures: submission.figures.to_attested(),
        }))
    }

    fn view(&self, unit: usize) -> UnitView {
        let view = View::new(&self.state).unit(&unit_id(unit)).unwrap();
        view.unwrap()
    }

    /// The unit's head, or the hash of a leaf that does not exist.
    fn head(&self, unit: usize) -> LeafHash {
        let head = self.view(unit).head;
        head.map_or(LeafHash::from_bytes([1; 32]), |head| head.hash)
    }

    fn review(&self, id: &str, unit: usize, choice: ReviewChoice) -> Leaf {
        let view = self.view(unit);
        let unknown_hash = LeafHash::from_bytes([2; 32]);
        let mut open_findings: Vec<FindingName> = view
            .review_codes
            .iter()
            .filter_map(|code| FindingName::parse(code.as_str()))
            .collect();
        open_findings.sort_unstable();
        let (decision, findings) = match choice {
            ReviewChoice::AcceptAll => (Decision::Accept, open_findings),
            ReviewChoice::AcceptFirst => (
                Decision::Accept,
                open_findings.into_iter().take(1).collect(),
            ),
            ReviewChoice::TakeRival => {
                let rival = view
                    .other_records
                    .last()
                    .map_or(unknown_hash, |rival| rival.leaf.hash);
                (Decision::Take(rival), Vec::new())
            }
            ReviewChoice::TakeAttest => {
                let attest = view.attests.last().map_or(unknown_hash, |attest| {
                    let bytes = View::new(&self.state).leaf(attest.leaf).unwrap().unwrap();
                    tlog::leaf_hash(&bytes)
                });
                (Decision::Take(attest), Vec::new())
            }
            ReviewChoice::Ask => (Decision::Ask, Vec::new()),
            ReviewChoice::Hold => (Decision::Hold, Vec::new()),
        };
        Leaf::Review(Review {
            header: self.election.header(id),
            unit: unit_id(unit),
            of: self.head(unit),
            decision,
            findings,
            reason: reason(),
        })
    }

    fn dispute(&self, id: &str, unit: usize) -> Leaf {
        Leaf::Dispute(Dispute {
            header: self.election.header(id),
            unit: unit_id(unit),
            of: self.head(unit),
            cells: vec![ClaimedCell {
                cell: Cell::total(ColumnId::ATTENDEES),
                claimed: 3,
            }],
            reason: reason(),
        })
    }

    fn answer(&self, id: &str, unit: usize) -> Leaf {
        let disputes = self.view(unit).disputes;
        let to = disputes
            .last()
            .map_or_else(|| self.head(unit), |dispute| dispute.leaf.hash);
        Leaf::Answer(Answer {
            header: self.election.header(id),
            to,
            upheld: YesNo::No,
            reason: reason(),
        })
    }

    fn count_again(
        &self,
        id: &str,
        unit: usize,
        sheet: u64,
        is_recount: bool,
        adopt: bool,
    ) -> Leaf {
        let submission = self
            .election
            .submission(id, UNITS[unit], &counts(unit, sheet));
        let count = Box::new(NewCount {
            header: submission.header,
            unit: submission.unit,
            figures: submission.figures,
            adopt: if adopt { YesNo::Yes } else { YesNo::No },
            reason: reason(),
        });
        if is_recount {
            Leaf::Recount(count)
        } else {
            Leaf::Recanvass(count)
        }
    }

    fn gate(&self, id: &str, scope: usize, publish: bool) -> Leaf {
        let county = |id| Scope::County(CountyId::parse(id).unwrap());
        let gate = Gate {
            header: self.election.header(id),
            scope: match scope {
                0 => Scope::All,
                1 => county("C1"),
                2 => county("C2"),
                unit => Scope::Unit(unit_id(unit)),
            },
            reason: reason(),
        };
        if publish {
            Leaf::Publish(gate)
        } else {
            Leaf::Hold(gate)
        }
    }

    fn edit_roster(&self, id: &str, edit_index: usize) -> Leaf {
        let edit = match edit_index {
            0 => RosterEdit::Add(Unit::parse_line("unit P-7 precinct C1 3 New").unwrap()),
            1 => RosterEdit::Close(unit_id(4)),
            2 => RosterEdit::Close(unit_id(2)),
            3 => RosterEdit::Merge {
                from: unit_id(0),
                into: unit_id(1),
                delegates: Delegates::new(9).unwrap(),
            },
            4 => RosterEdit::Merge {
                from: unit_id(1),
                into: unit_id(0),
                delegates: Delegates::new(8).unwrap(),
            },
            _ => RosterEdit::Withdraw(GroupId::parse("sanders").unwrap()),
        };
        Leaf::Roster(RosterChange {
            header: self.election.header(id),
            edit,
            reason: reason(),
        })
    }

    fn revoke(&self, id: &str, unit: usize, doubt: bool) -> Leaf {
        let key = self.election.key(&format!("{}/a", UNITS[unit]));
        Leaf::Revoke(Revoke {
            header: self.election.header(id),
            key: KeyReference {
                name: key.verifier().name().clone(),
                id: key.verifier().id(),
            },
            earlier: if doubt {
                Earlier::Doubt
            } else {
                Earlier::Stand
            },
            reason: reason(),
        })
    }

    fn enrol(&self, id: &str, unit: usize, generation: u8) -> Leaf {
        let key = self
            .election
            .key(&format!("{}/a/{generation}", UNITS[unit]));
        Leaf::Enrol(Enrol {
            header: self.election.header(id),
            purpose: KeyPurpose::Slot {
                unit: UnitId::parse(UNITS[unit]).unwrap(),
                slot: caucus::Slot::A,
            },
            key: key.verifier().clone(),
            replaces: None,
            reason: reason(),
        })
    }

    fn report(&mut self, id: &str, unit: usize, sheet: u64, follows: Follows) -> Leaf {
        let mut submission = self
            .election
            .submission(id, UNITS[unit], &counts(unit, sheet));
        let sent = &self.reports_by_unit[unit];
        let predecessor = match follows {
            Follows::Nothing => None,
            Follows::Last => sent.len().checked_sub(1),
            Follows::SecondLast => sent.len().checked_sub(2),
            Follows::Unsent => {
                submission.seq = 2;
                submission.supersedes = Some(tlog::leaf_hash(id.as_bytes()));
                None
            }
        };
        if let Some(index) = predecessor {
            let key = &self.signers_by_unit[unit][index];
            let note = self.election.sign(&sent[index].clone().into(), &[key]);
            submission.seq = sent[index].seq + 1;
            submission.supersedes = Some(note.leaf_hash());
        }
        self.reports_by_unit[unit].push(submission.clone());
        submission.into()
    }
}

/// The counts of one of a few sheets. Each pair of units has the same ones.
fn counts(unit: usize, sheet: u64) -> [u64; 3] {
    let pair = u64::try_from(unit / 2).unwrap();
    [20 + sheet, 10 + pair, 30 - sheet]
}

fn unit_id(unit: usize) -> UnitId {
    UnitId::parse(UNITS[unit]).unwrap()
}

fn reason() -> StatedReason {
    StatedReason::parse("as it came").unwrap()
}

fn two_signers(role: &str) -> Vec<String> {
    vec![format!("{role}1"), format!("{role}2")]
}
