//! The acts of a script: turns the words of a line into a leaf, signed by the people who sign such leaves.

use caucus::{Cell, ColumnId, CountyId, Delegates, GroupId, Unit, UnitId, Worksheet};
use ledger::View;
use receipt::leaf::{
    Activate, Answer, Attest, AttestedFigures, ClaimedCell, Close, Decision, Dispute, Earlier,
    Enrol, Figures, FindingName, Gate, KeyPurpose, KeyReference, NewCount, Review, Revoke, Role,
    RosterChange, RosterEdit, Scope, StatedReason, Submission, TotalsRef, Void, YesNo,
};
use receipt::{Header, Leaf};
use tlog::{LeafHash, LeafIndex, SignedNote};

use super::super::election;
use super::{ScriptStage, Words};

impl ScriptStage {
    pub(super) fn note(&self, subject: &str, act: &str, words: &Words<'_>) -> SignedNote {
        let (mut leaf, default_signers) = match act {
            "submit" | "draft" => (
                self.submission(subject, words).into(),
                format!("{subject}/a"),
            ),
            "attest" => (self.attest(subject, words), "operator1".to_string()),
            "enrol" => (
                self.enrol(subject, words),
                "registrar1+registrar2".to_string(),
            ),
            "revoke" => (
                self.revoke(subject, words),
                "registrar1+registrar2".to_string(),
            ),
            act => self.other_act(subject, act, words),
        };
        if self.election.rules.has_safeguards() {
            let view = View::new(&self.night.state);
            let newest = view.tree_size().unwrap().get() - 1;
            let known_leaf = words.option("saw").map_or(newest, |it| it.parse().unwrap());
            let known_leaf = view.leaf(LeafIndex::new(known_leaf)).unwrap().unwrap();
            leaf = leaf.naming_seen_leaf(&tlog::leaf_hash(&known_leaf));
        }
        let signers = words.signers(&default_signers);
        let signers: Vec<&str> = signers.iter().map(String::as_str).collect();
        self.election.sign(&leaf, &signers)
    }

    fn leaf_of(&self, unit: &str, id: &str) -> LeafHash {
        self.notes[&(unit.to_string(), id.to_string())].leaf_hash()
    }

    fn submission(&self, unit: &str, words: &Words<'_>) -> Submission {
        let counts: Vec<u64> = words
            .counts
            .iter()
            .filter(|word| **word != "-")
            .map(|word| word.parse().unwrap())
            .collect();
        let mut submission = match self.election.roster.unit(&UnitId::parse(unit).unwrap()) {
            Some(_) => self.election.submission(words.id, unit, &counts),
            // An unknown unit is not on the roster, so use the sheet of another unit.
            None => Submission {
                unit: UnitId::parse(unit).unwrap(),
                ..self.election.submission(words.id, "P-1", &counts)
            },
        };
        submission.header = self.header(unit, words);
        if let Some(target) = words.option("of") {
            submission.supersedes = Some(self.leaf_of(unit, target));
            submission.seq = 2;
        }
        if let Some(seq) = words.option("seq") {
            submission.seq = seq.parse().unwrap();
        }
        submission.channel = words.option("channel").map(election::channel);
        submission.voucher = words
            .option("voucher")
            .map(|number| election::voucher(number.parse().unwrap()));
        let mut worksheet = submission.figures.worksheet;
        if let Some(attendees) = words.option("attendees") {
            let cell = Cell::total(ColumnId::ATTENDEES);
            worksheet = worksheet.with([(cell, attendees.parse().unwrap())]);
        }
        if words.flags.contains(&"fewer") {
            worksheet = without_one_group(&worksheet);
        }
        submission.figures.worksheet = worksheet;
        if words.flags.contains(&"photo") {
            submission.figures.evidence = vec![election::photograph()];
        }
        submission
    }

    fn attest(&self, unit: &str, words: &Words<'_>) -> Leaf {
        let id = UnitId::parse(unit).unwrap();
        let parse_count = |word: &&str| {
            if *word == "-" {
                0
            } else {
                word.parse().unwrap()
            }
        };
        let counts: Vec<u64> = words.counts.iter().map(parse_count).collect();
        let worksheet = self.election.sheet(&id, &counts);
        let mut figures: AttestedFigures = Figures {
            worksheet,
            evidence: Vec::new(),
        }
        .to_attested();
        if words.counts.contains(&"-") {
            // Cells that could not be read: those of the group, and the columns that depend on them.
            let groups = ["biden", "buttigieg", "sanders", "warren"];
            let is_legible = |group: &GroupId| {
                let mut counts = groups.iter().zip(&words.counts);
                counts.all(|(id, word)| *id != group.as_str() || *word != "-")
            };
            let dependent_columns = [ColumnId::ATTENDEES, ColumnId::DELEGATES];
            let cells = figures.worksheet.cells().to_vec().into_iter();
            let unread = cells.filter(|(cell, _)| {
                dependent_columns.contains(&cell.column)
                    || !cell.group.as_ref().is_some_and(is_legible)
            });
            let unread = unread.map(|(cell, _)| (cell, None));
            figures.worksheet = figures.worksheet.with(unread);
        }
        if words.flags.contains(&"fewer") {
            figures.worksheet = without_one_group(&figures.worksheet);
        }
        Leaf::Attest(Box::new(Attest {
            header: self.header(unit, words),
            unit: id,
            channel: election::channel(words.option("channel").unwrap_or("photo")),
            figures,
        }))
    }

    fn reference(&self, word: &str) -> KeyReference {
        let key = self.election.key(word);
        KeyReference {
            name: key.verifier().name().clone(),
            id: key.verifier().id(),
        }
    }

    fn enrol(&self, key: &str, words: &Words<'_>) -> Leaf {
        let key_purpose = if let Some(role) = words.option("role") {
            KeyPurpose::Role(Role::parse(role).unwrap())
        } else {
            let mut parts = key.split('/');
            let unit = UnitId::parse(parts.next().unwrap()).unwrap();
            let slot = caucus::Slot::parse(parts.next().unwrap()).unwrap();
            KeyPurpose::Slot { unit, slot }
        };
        Leaf::Enrol(Enrol {
            header: self.header(key, words),
            purpose: key_purpose,
            key: self.election.key(key).verifier().clone(),
            replaces: words.option("replaces").map(|word| self.reference(word)),
            reason: reason(),
        })
    }

    fn revoke(&self, key: &str, words: &Words<'_>) -> Leaf {
        Leaf::Revoke(Revoke {
            header: self.header(key, words),
            key: self.reference(key),
            earlier: Earlier::parse(words.option("earlier").unwrap_or("stand")).unwrap(),
            reason: reason(),
        })
    }

    /// Every other act, and its signers if the line names none.
    fn other_act(&self, subject: &str, act: &str, words: &Words<'_>) -> (Leaf, String) {
        let header = self.header(subject, words);
        let two_signers = |role: &str| format!("{role}1+{role}2");
        let publishers = two_signers("publisher");
        match act {
            "close" => {
                let reason = words.option("certify").map_or_else(reason, |leaf| {
                    let index = LeafIndex::new(leaf.parse().unwrap());
                    let leaf = View::new(&self.night.state).leaf(index).unwrap().unwrap();
                    let hash = tlog::leaf_hash(&leaf);
                    TotalsRef { index, hash }.reason()
                });
                (Leaf::Close(Close { header, reason }), publishers)
            }
            "activate" => {
                let activate = Activate {
                    header,
                    manifest: tlog::sha256(words.id.as_bytes()),
                    reason: reason(),
                };
                (Leaf::Activate(activate), two_signers("admin"))
            }
            "review" => (self.review(subject, header, words), "reviewer1".to_string()),
            "void" => {
                let (unit, target) = self.target(subject, words);
                let reason = reason();
                let void = Void {
                    header,
                    unit,
                    of: target,
                    reason,
                };
                (Leaf::Void(void), two_signers("registrar"))
            }
            "dispute" => (
                self.dispute(subject, header, words),
                "observer1".to_string(),
            ),
            "answer" => (self.answer(subject, header, words), "reviewer1".to_string()),
            "recanvass" => (
                Leaf::Recanvass(self.count_again(subject, header, words)),
                two_signers("reviewer"),
            ),
            "recount" => (
                Leaf::Recount(self.count_again(subject, header, words)),
                two_signers("reviewer"),
            ),
            "publish" => (Leaf::Publish(gate(subject, header)), publishers),
            "hold" => (Leaf::Hold(gate(subject, header)), publishers),
            "roster" => {
                let change = RosterChange {
                    header,
                    edit: roster_edit(words),
                    reason: reason(),
                };
                (Leaf::Roster(change), two_signers("registrar"))
            }
            act => panic!("unknown act `{act}`"),
        }
    }

    /// The unit and the record that an act is about. Without `of` this is a leaf that does not exist.
    fn target(&self, unit: &str, words: &Words<'_>) -> (UnitId, LeafHash) {
        let target = words.option("of").map(|id| self.leaf_of(unit, id));
        (
            UnitId::parse(unit).unwrap(),
            target.unwrap_or(LeafHash::from_bytes([1; 32])),
        )
    }

    fn answer(&self, unit: &str, header: Header, words: &Words<'_>) -> Leaf {
        let (_, to) = self.target(unit, words);
        Leaf::Answer(Answer {
            header,
            to,
            upheld: YesNo::parse(words.option("upheld").unwrap_or("no")).unwrap(),
            reason: reason(),
        })
    }

    /// `accept=<code,code>`, `take=<id>`, `ask` or `hold`.
    fn review(&self, unit: &str, header: Header, words: &Words<'_>) -> Leaf {
        let (unit, target) = self.target(unit, words);
        let mut findings = Vec::new();
        let decision = if let Some(taken_id) = words.option("take") {
            Decision::Take(match taken_id {
                "nothing" => LeafHash::from_bytes([2; 32]),
                id => self.leaf_of(unit.as_str(), id),
            })
        } else if words.flags.contains(&"ask") {
            Decision::Ask
        } else if words.flags.contains(&"hold") {
            Decision::Hold
        } else {
            let codes = words.option("accept").unwrap_or_default().split(',');
            findings = codes.filter_map(FindingName::parse).collect();
            findings.sort_unstable();
            Decision::Accept
        };
        Leaf::Review(Review {
            header,
            unit,
            of: target,
            decision,
            findings,
            reason: reason(),
        })
    }

    fn dispute(&self, unit: &str, header: Header, words: &Words<'_>) -> Leaf {
        let (unit, target) = self.target(unit, words);
        let group = words.option("group").map(|id| GroupId::parse(id).unwrap());
        let cells = vec![ClaimedCell {
            cell: group.map_or(Cell::total(ColumnId::ATTENDEES), |group| {
                Cell::of(ColumnId::FINAL, &group)
            }),
            claimed: 7,
        }];
        Leaf::Dispute(Dispute {
            header,
            unit,
            of: target,
            cells,
            reason: reason(),
        })
    }

    fn count_again(&self, unit: &str, header: Header, words: &Words<'_>) -> Box<NewCount> {
        let Submission { unit, figures, .. } = self.submission(unit, words);
        let adopt = if words.flags.contains(&"adopt") {
            YesNo::Yes
        } else {
            YesNo::No
        };
        Box::new(NewCount {
            header,
            unit,
            figures,
            adopt,
            reason: reason(),
        })
    }
}

/// The sheet without one group's final alignment.
fn without_one_group<N: Clone>(sheet: &Worksheet<N>) -> Worksheet<N> {
    let (removed, _) = &sheet.column(ColumnId::FINAL)[0];
    let cells = sheet.cells().iter().filter(|(cell, _)| cell != removed);
    Worksheet::new(cells.cloned(), sheet.ties.clone())
}

/// `all`, `county:<id>` or a unit.
fn gate(subject: &str, header: Header) -> Gate {
    let scope = match (subject, subject.split_once(':')) {
        ("all", _) => Scope::All,
        (_, Some(("county", county))) => Scope::County(CountyId::parse(county).unwrap()),
        (unit, _) => Scope::Unit(UnitId::parse(unit).unwrap()),
    };
    Gate {
        header,
        scope,
        reason: reason(),
    }
}

/// `add=<line with _ for spaces>`, `close=<unit>`, `merge=<from>,<into>,<delegates>`,
/// `withdraw=<group>`.
fn roster_edit(words: &Words<'_>) -> RosterEdit {
    if let Some(line) = words.option("add") {
        let line = line.replace('_', " ");
        return RosterEdit::Add(Unit::parse_line(&format!("unit {line}")).unwrap());
    }
    if let Some(unit) = words.option("close") {
        return RosterEdit::Close(UnitId::parse(unit).unwrap());
    }
    if let Some(merge) = words.option("merge") {
        let parts: Vec<&str> = merge.split(',').collect();
        let [from, into, delegates] = parts.as_slice() else {
            panic!("a merge needs two units and a number of delegates: `{merge}`");
        };
        return RosterEdit::Merge {
            from: UnitId::parse(from).unwrap(),
            into: UnitId::parse(into).unwrap(),
            delegates: Delegates::new(delegates.parse().unwrap()).unwrap(),
        };
    }
    let group = words.option("withdraw").unwrap();
    RosterEdit::Withdraw(GroupId::parse(group).unwrap())
}

fn reason() -> StatedReason {
    StatedReason::parse("as the script says").unwrap()
}
