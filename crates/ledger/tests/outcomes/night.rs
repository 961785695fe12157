//! One random night: its state, the copies from which it can be recovered, and the notes that anybody can send again.

use caucus::{Cell, ColumnId, ContestRules, ElectionRules, Unit, Worksheet};
use ledger::{Command, Memory, RuleLevel, UnixMillis, View, apply, raise_rule_level};
use receipt::{Header, Leaf, Policy, RecoveredPrefix};
use serde_json::{Value, json};
use tlog::{Hash, LeafIndex, Origin, SignedNote, UnixSeconds, sha256};

use super::acts::NightAct;
use super::checks::Check;
use super::settled::Entry;
use super::{one_act, rulings};
use crate::common::election::{Election, node_line};

pub(super) struct RandomNight {
    pub(super) election: Election,
    /// The acts so far, for the message of a failure.
    pub(super) act_descriptions: Vec<String>,
    /// The newest note that was recorded, and the step in which it was signed.
    pub(super) newest_note: Option<(Leaf, u64)>,
    /// The step of the newest recovery.
    pub(super) recovery_step: u64,
    /// The rule level of the nodes.
    pub(super) rule_level: u32,
    state: Memory,
    /// The state before the newest note.
    previous_state: Memory,
    /// The leaves, as far as they were checked.
    log: Vec<Entry>,
    /// A note that was signed, and waits on its way.
    delayed: Option<(SignedNote, u64)>,
    copies: Vec<Memory>,
    /// Every recorded note, also of a lost log, with its step.
    notes: Vec<(SignedNote, u64)>,
    step: u64,
    random_state: Hash,
}

impl RandomNight {
    pub(super) fn new(election: &Election, seed: &str) -> Self {
        let mut state = Memory::new();
        state.absorb(apply(&state, &election.first_command()).unwrap().1);
        let mut night = Self {
            rule_level: RuleLevel::NEWEST.get(),
            previous_state: state.clone(),
            log: Vec::new(),
            delayed: None,
            election: election.clone(),
            act_descriptions: Vec::new(),
            newest_note: None,
            recovery_step: 0,
            copies: Vec::new(),
            notes: Vec::new(),
            step: 0,
            random_state: sha256(seed.as_bytes()),
            state,
        };
        // An older election may still run on nodes of any later release.
        let levels: Vec<_> = (election.rules.rule_level()..=night.rule_level).collect();
        if night.random_below(2) == 0 {
            night.rule_level = night.choose(&levels).unwrap();
        }
        let raised = raise_rule_level(&night.state, RuleLevel::new(night.rule_level));
        night.state.absorb(raised.unwrap());
        night
    }

    /// Some acts are possible only while a precinct has no report.
    pub(super) fn draw_early_acts(&mut self) -> Vec<NightAct> {
        let sequences: [&[NightAct]; 7] = [
            &[],
            &[
                NightAct::CallWithoutCode,
                NightAct::CallWithoutCode,
                NightAct::DelayCall,
                NightAct::CallWithoutCode,
                NightAct::SendDelayed,
                NightAct::CorrectCells,
            ],
            &[
                NightAct::CallWithoutCode,
                NightAct::CorrectCells,
                NightAct::Report,
            ],
            &[
                NightAct::PublishAll,
                NightAct::Hold,
                NightAct::MoveUnit,
                NightAct::Hold,
            ],
            &[NightAct::MoveUnit, NightAct::Publish, NightAct::MoveUnit],
            &[
                NightAct::Report,
                NightAct::Copy,
                NightAct::Copy,
                NightAct::Accept,
                NightAct::CorrectCells,
            ],
            &[NightAct::AddGroup],
        ];
        let mut acts = self.choose(&sequences).unwrap().to_vec();
        // The drawn acts seldom have a withdrawal, and few elections have the clause on it.
        let rule = self.election.rules.first_contest().national_rule();
        if rule.is_some_and(|it| it.passes_on_withdrawn) && self.random_below(2) == 0 {
            acts.push(NightAct::Withdraw);
        }
        acts
    }

    pub(super) fn check_newest_act(&mut self) -> Vec<(Check, String)> {
        let before = View::new(&self.previous_state);
        let after = View::new(&self.state);
        let checked_count = u64::try_from(self.log.len()).unwrap();
        let new_leaves = (checked_count..after.tree_size().unwrap().get()).map(LeafIndex::new);
        self.log
            .extend(new_leaves.map(|index| one_act::entry(&after, index)));
        let (act, _) = self.newest_note.as_ref().unwrap();
        one_act::check(act, &self.log, &before, &after, self.rule_level)
    }

    pub(super) const fn view(&self) -> View<'_, Memory> {
        View::new(&self.state)
    }

    pub(super) fn rules(&self) -> ElectionRules {
        self.view().rules().unwrap().unwrap()
    }

    pub(super) fn random_below(&mut self, limit: u64) -> u64 {
        self.random_state = sha256(self.random_state.as_bytes());
        u64::from_be_bytes(*self.random_state.as_bytes().first_chunk().unwrap()) % limit
    }

    pub(super) fn choose<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        let index = self.random_below(u64::try_from(items.len().max(1)).unwrap());
        items.get(usize::try_from(index).unwrap()).cloned()
    }

    pub(super) fn header(&self) -> Header {
        let mut header = self.election.header(&format!("step {}", self.step));
        header.time = UnixSeconds::new(header.time.get() + 10 * self.step);
        header
    }

    pub(super) const fn has_just_recovered(&self) -> bool {
        self.recovery_step == self.step
    }

    /// Plays this act or a drawn one. Returns its note, if it was recorded.
    pub(super) fn play(&mut self, act: Option<NightAct>) -> Option<SignedNote> {
        let act = act.unwrap_or_else(|| self.draw_act());
        self.step += 1;
        if self.random_below(4) == 0 || matches!(self.newest_note, Some((Leaf::Close(_), _))) {
            self.copies.push(self.state.clone());
        }
        let (note, signing_step) = match act {
            NightAct::Recover => (self.recovery()?, self.step),
            NightAct::SendLostNote => self.lost_note()?,
            NightAct::SendDelayed => self.delayed.take()?,
            NightAct::Delay | NightAct::DelayCall => {
                let delayed = match act {
                    NightAct::DelayCall => NightAct::CallWithoutCode,
                    _ => self.choose(&[
                        NightAct::Report,
                        NightAct::Repeat,
                        NightAct::CorrectCells,
                        NightAct::Take,
                        NightAct::Reject,
                    ])?,
                };
                self.delayed = self.sign(delayed).map(|note| (note, self.step));
                return None;
            }
            _ => (self.sign(act)?, self.step),
        };
        let leaf = Leaf::parse_text(note.text()).unwrap();
        if act == NightAct::Certify && leaf.reason().is_some_and(|it| it.as_str() == "test") {
            self.send(&note, signing_step)?;
            return self.play(Some(act));
        }
        self.send(&note, signing_step)?;
        let unit = leaf.unit().map_or_default(|it| format!(" {it}"));
        self.act_descriptions.push(format!("{act:?}{unit}"));
        Some(note)
    }

    /// If a close leaves a question to the party, its ruling often follows.
    fn draw_act(&mut self) -> NightAct {
        let may_rule = matches!(self.newest_note, Some((Leaf::Close(_), _)))
            && self.rule_level >= rulings::FIRST_LEVEL;
        if may_rule && self.random_below(3) > 0 && !rulings::questions(self).is_empty() {
            return NightAct::Ruling;
        }
        self.choose(&NightAct::all()).unwrap()
    }

    fn sign(&mut self, act: NightAct) -> Option<SignedNote> {
        let (leaf, signers) = act.leaf_and_signers(self)?;
        let newest_leaf = self.view().leaf_to_name(&leaf, &[]).unwrap();
        let signers: Vec<&str> = signers.split(' ').collect();
        Some(
            self.election
                .sign(&leaf.naming_seen_leaf(&newest_leaf.hash), &signers),
        )
    }

    fn send(&mut self, note: &SignedNote, signing_step: u64) -> Option<()> {
        let leaf = Leaf::parse_text(note.text()).unwrap();
        let now = UnixMillis::new(1_000 * self.header().time.get() + 500);
        let files = self.election.files.values().cloned();
        let command = match leaf.manifest() {
            Some(_) => Command::manifest(now, note.bytes(), files.collect()),
            None => Command::note(now, note.bytes()),
        };
        let size = self.view().tree_size().unwrap();
        let (_, changes) = apply(&self.state, &command).unwrap();
        self.previous_state = self.state.clone();
        self.state.absorb(changes);
        (self.view().tree_size().unwrap() > size).then(|| {
            self.notes.push((note.clone(), signing_step));
            self.newest_note = Some((leaf, signing_step));
        })
    }

    /// Goes back to a copy, and returns the manifest that continues it.
    fn recovery(&mut self) -> Option<SignedNote> {
        let indices: Vec<usize> =
            (self.copies.len().saturating_sub(3)..self.copies.len()).collect();
        let index = self.choose(&indices)?;
        self.state = self.copies.drain(index..).next()?;
        self.recovery_step = self.step;
        self.log.clear();
        let view = View::new(&self.state);
        let size = view.tree_size().unwrap();
        let root = view.root().unwrap();
        let mut manifest = view.manifest_at(size).unwrap().unwrap();
        manifest.previous_hash = Some(sha256(manifest.text().as_bytes()));
        manifest.version += 1;
        manifest.header = self.header();
        let new_origin = Origin::parse_election(&format!("tally.example/random/r{}", self.step));
        let origin = std::mem::replace(&mut manifest.origin, new_origin.unwrap());
        manifest.recovered_prefix = Some(RecoveredPrefix { origin, size, root });
        manifest.nodes = (1..=3).map(|it| node_line(&manifest.origin, it)).collect();
        manifest.spares = Vec::new();
        let policies = [
            Policy::of_receipt_level(&manifest).to_string(),
            Policy::final_policy_file(&manifest),
        ];
        [manifest.receipt_policy_hash, manifest.final_policy_hash] = policies.map(|text| {
            let hash = sha256(text.as_bytes());
            self.election.files.insert(hash, text.into_bytes());
            hash
        });
        Some(
            self.election
                .sign(&Leaf::parse_text(&manifest.text()).unwrap(), &["A1", "A2"]),
        )
    }

    fn lost_note(&mut self) -> Option<(SignedNote, u64)> {
        let mut lost = self.notes.clone();
        lost.retain(|(note, _)| {
            let is_manifest = Leaf::parse_text(note.text()).unwrap().manifest().is_some();
            !is_manifest
                && self
                    .view()
                    .leaf_by_hash(&note.leaf_hash())
                    .unwrap()
                    .is_none()
        });
        lost.truncate(2);
        self.choose(&lost)
    }

    /// A sheet that is mostly right. Now and then it has a typing error, or too many voters.
    pub(super) fn random_sheet(&mut self, unit: &Unit) -> Worksheet {
        let rules = self.rules();
        let rules = rules.of_unit(unit);
        let limit = if self.random_below(8) == 0 { 30 } else { 6 };
        let cells: Vec<Cell> = rules.cells().collect();
        let mut sheet = Worksheet::new(
            cells
                .iter()
                .map(|it| (it.clone(), self.random_below(limit))),
            Vec::new(),
        );
        let room = rules.form().room_columns()[0].id;
        let result = rules.form().result_sum();
        if rules.award().is_some() {
            let people = sheet.column(ColumnId::FINAL).to_vec();
            let first = people.iter().map(|(cell, it)| {
                (
                    Cell {
                        column: ColumnId::FIRST,
                        ..cell.clone()
                    },
                    *it,
                )
            });
            sheet = sheet.with(first.chain([(
                Cell::total(room),
                people.iter().map(|(_, count)| *count).sum(),
            )]));
            if self.random_below(6) > 0 {
                let award = caucus::recompute_award(rules, unit, &sheet);
                let ids = rules.groups().iter().map(|it| &it.id);
                sheet = sheet.with(ids.map(|id| {
                    (
                        Cell::of(ColumnId::DELEGATES, id),
                        award.by_group.get(id).get(),
                    )
                }));
            }
        } else {
            let parts = rules
                .contests_in_order()
                .map(|it| (it, sheet.of_contest(it).unwrap()));
            let votes: Vec<(&ContestRules, u64)> =
                parts.map(|(part, it)| (part, it.total(result))).collect();
            let ballots = votes.iter().map(|(_, total)| *total).max().unwrap()
                + self.random_below(2) * self.random_below(12);
            let blanks = cells
                .iter()
                .filter(|it| it.column.as_str() == "rejected")
                .map(|cell| {
                    let contest_votes = votes
                        .iter()
                        .find(|(part, _)| part.cell_in_contest(cell).is_some());
                    (cell.clone(), ballots - contest_votes.unwrap().1)
                });
            sheet = sheet.with(blanks.chain([(Cell::total(room), ballots)]));
        }
        let typo = self.choose(&cells).filter(|_| self.random_below(8) == 0);
        let typo = typo.map(|cell| (cell, self.random_below(2) * self.random_below(5 * limit)));
        sheet.with(typo)
    }

    /// The log and the results files of its last states, as `nights.mjs` reads them.
    pub(super) fn verifier_input(&mut self, number: usize, mut files: Vec<Vec<Value>>) -> Value {
        let last = files.pop().unwrap();
        let states: Vec<_> = self.choose(&files).into_iter().chain([last]).collect();
        let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).unwrap();
        let view = self.view();
        let leaves = (0..view.tree_size().unwrap().get()).map(LeafIndex::new);
        json!({
            "night": format!("night {number}: {}", self.act_descriptions.join(", ")),
            "entries": leaves.map(|it| text(&view.leaf(it).unwrap().unwrap())).collect::<Vec<_>>(),
            "files": self.election.files.values().map(|it| text(it)).collect::<Vec<_>>(),
            "states": states,
        })
    }
}
