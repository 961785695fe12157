//! A contest's outcome as it was at an earlier leaf, or as it would be with other figures. Only the sheets that differ
//! from the current ones are read. An earlier outcome has the names, the roster and the doubts of its own moment.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{
    Basis, ContestRules, Edit, ElectionRules, GroupId, PartyDecisions, Ranking, Roster, Ruling,
    Scale, SheetRules, Sign, Standing, Totals, Unit, UnitId, UnitKind, Winners, Worksheet,
};
use receipt::Leaf;
use receipt::leaf::RosterEdit;
use tlog::LeafIndex;

use super::{AmendView, Certification, ContraryRecord, View, doubtful_sheets};
use crate::outcome::Head;
use crate::rows;
use crate::tables::{Fault, Table, Tables, corrupt};

/// The sums of one contest with all reports, published or not.
#[derive(Debug, Clone)]
pub struct Scenario {
    rules: Arc<ContestRules>,
    whole_rules: Arc<ElectionRules>,
    amendments: Vec<AmendView>,
    /// That of the whole election, which keeps the counties of closed precincts.
    roster: Arc<Roster>,
    scale: Scale,
    totals: Totals,
    withdrawn: Vec<(GroupId, LeafIndex)>,
    /// All of them, also at an earlier leaf. A ruling completes an outcome, and does not correct it.
    rulings: Vec<Ruling>,
    doubtful_sheets: BTreeMap<UnitId, (Unit, Worksheet)>,
}

impl Scenario {
    pub fn ranking(&self) -> Option<Ranking> {
        let rules = &self.rules;
        let roster = &self.roster;
        let totals = &self.totals;
        let results = totals.results(Basis::Reported, roster.sections(), rules, &self.scale);
        let results = results.ok()?.for_readers(roster);
        let withdrawn = self.withdrawn.iter().map(|(id, _)| id);
        let decisions = PartyDecisions {
            withdrawn: withdrawn
                .filter_map(|id| rules.group_in_contest(id))
                .collect(),
            rulings: self.rulings.clone(),
        };
        let sdes = |(unit, sheet): &(Unit, Worksheet)| {
            caucus::unit_sdes(unit, sheet, totals, roster, rules)
        };
        let sdes: Vec<_> = self.doubtful_sheets.values().map(sdes).collect();
        let sheets = self.doubtful_sheets.values().zip(&sdes);
        let sheets = sheets.map(|((unit, sheet), sdes)| (unit, sdes, sheet));
        let ranking = Ranking::of_contest((rules, roster), &results, &decisions, sheets);
        Some(ranking)
    }

    pub fn winners(&self) -> Winners {
        self.ranking().map_or_default(|it| it.winners())
    }

    /// Replaces a unit's whole sheet `old` by `new`, which is not in doubt. Returns whether that changes this contest.
    pub fn replace_sheet(
        &mut self,
        unit: &Unit,
        old: Option<&Worksheet>,
        new: Option<&Worksheet>,
    ) -> Result<bool, Fault> {
        let rules = &self.rules;
        let roster = &self.roster;
        let context: (&SheetRules, &Roster, &Scale) = (rules, roster, &self.scale);
        let [old, new] = [old, new].map(|sheet| sheet?.of_contest(rules));
        if old == new || roster.is_test_line(unit) {
            return Ok(false);
        }
        let basis_sheet = |sheet: Option<Worksheet>| {
            Basis::Reported.sheet(rules, unit, &sheet?, Standing::ReportedOnce)
        };
        for (sheet, sign) in [(old, Sign::Remove), (new, Sign::Add)] {
            if let Some(sheet) = basis_sheet(sheet) {
                let result = self.totals.add_or_remove(unit, &sheet, context, sign);
                result.map_err(|_| MISSING_SHEET)?;
            }
        }
        self.doubtful_sheets.remove(&unit.id);
        Ok(true)
    }

    /// The ranking if these records were right, all together. Of two claims about one cell the later one counts. `None`
    /// if they change no figure of this contest.
    pub fn ranking_with<'r>(
        &self,
        records: impl IntoIterator<Item = &'r ContraryRecord>,
    ) -> Result<Option<Ranking>, Fault> {
        let mut records_by_unit: BTreeMap<&UnitId, ContraryRecord> = BTreeMap::new();
        for record in records {
            let entry = records_by_unit
                .entry(&record.unit.id)
                .or_insert_with(|| record.clone());
            entry.cells.extend(record.cells.iter().cloned());
        }
        let mut scenario = self.clone();
        let mut has_changed = false;
        for record in records_by_unit.values() {
            let sheet = record.sheet_if_correct(&self.whole_rules);
            let current = record.current_sheet.as_ref();
            has_changed |= scenario.replace_sheet(&record.unit, current, Some(&sheet))?;
        }
        Ok(has_changed.then(|| scenario.ranking()).flatten())
    }

    /// Gives back the names that a leaf has replaced. No candidate can be added after the close.
    fn undo_amendment(&mut self, leaf: LeafIndex) {
        let amendment = self.amendments.pop_if(|it| it.leaf.index == leaf);
        for applied_edit in amendment.iter().flat_map(|it| it.edits.iter().rev()) {
            let subject = applied_edit.edit.subject().clone();
            let before = applied_edit.replaced_text.as_deref();
            if let Some(edit) = before.and_then(|it| Edit::new(subject, it)) {
                // It fails only for the name of a precinct that has left the roster.
                let rules = Arc::make_mut(&mut self.whole_rules);
                let _ = edit.apply(rules, Arc::make_mut(&mut self.roster), &[]);
            }
            let heading = self.rules.contest_heading();
            let part = heading.and_then(|it| self.whole_rules.contest_rules(it.id));
            if let Some(contest) = part.or_else(|| self.whole_rules.only_contest()) {
                self.rules = Arc::clone(contest);
            }
        }
    }

    /// Puts a unit's whole sheet in doubt, or with `None` ends the doubt. Returns whether that is a change.
    fn set_doubt(&mut self, unit: &Unit, sheet: Option<Worksheet>) -> bool {
        let Some(sheet) = sheet.and_then(|it| it.of_contest(&self.rules)) else {
            return self.doubtful_sheets.remove(&unit.id).is_some();
        };
        let entry = (unit.clone(), sheet);
        self.doubtful_sheets
            .insert(unit.id.clone(), entry)
            .is_none()
    }
}

impl<T: Tables> View<'_, T> {
    /// This view's contest as it is now. `None` before the first manifest, and for several contests.
    pub fn scenario(&self) -> Result<Option<Scenario>, Fault> {
        let rules = self.contest_rules()?;
        let roster = self.of_contest(None).shared_roster()?;
        let whole_rules = rows::rules(self.tables)?;
        let (Some((rules, whole_rules)), Some(roster), Some(scale)) =
            (rules.zip(whole_rules), roster, self.worth_scale()?)
        else {
            return Ok(None);
        };
        let sums = self.totals(Basis::Reported)?;
        let totals = Totals::of_areas(sums.counties, sums.pools, (&rules, &roster, &scale));
        let mut scenario = Scenario {
            totals: totals.map_err(|_| MISSING_SHEET)?,
            withdrawn: self.withdrawals()?,
            rulings: self.party_decisions()?.rulings,
            amendments: self.amendments()?,
            whole_rules,
            doubtful_sheets: BTreeMap::new(),
            roster: Arc::clone(&roster),
            rules,
            scale,
        };
        for unit in roster.real_units() {
            if self.includes_unit(unit)? && self.is_in_doubt(unit)? {
                let current_report = self.head(&unit.id)?;
                scenario.set_doubt(unit, self.figures_of_optional(current_report)?);
            }
        }
        Ok(Some(scenario))
    }

    /// Takes back a leaf, after all later ones. Returns the precincts that it had changed in the scenario's contest.
    pub fn undo_leaf(&self, scenario: &mut Scenario, leaf: LeafIndex) -> Result<Vec<Unit>, Fault> {
        scenario.withdrawn.retain(|(_, index)| *index != leaf);
        scenario.undo_amendment(leaf);
        let mut changed_units = Vec::new();
        let changes = self.unit_changes(leaf)?.into_iter();
        for change in changes.filter(doubtful_sheets::may_change_doubt) {
            let unit = self.unit_before(&change.unit, leaf)?;
            let Some(unit) = unit.filter(|it| !scenario.roster.is_test_line(it)) else {
                continue;
            };
            let old_head = change.before.head;
            let before = self.figures_of_optional(old_head)?;
            let after = self.figures_of_optional(change.after.head)?;
            let has_changed = scenario.replace_sheet(&unit, after.as_ref(), before.as_ref())?;
            let in_doubt = old_head.map(|head| self.was_in_doubt(&unit, &head, leaf));
            let was_in_doubt = in_doubt.transpose()? == Some(true);
            if scenario.set_doubt(&unit, before.filter(|_| was_in_doubt)) || has_changed {
                changed_units.push(unit);
            }
        }
        Ok(changed_units)
    }

    /// A unit with the size that it had before the leaf `end`. Only a merge changes that.
    fn unit_before(&self, id: &UnitId, end: LeafIndex) -> Result<Option<Unit>, Fault> {
        let mut sizes = Vec::new();
        for index in rows::unit_trail(self.tables, id)? {
            let leaf = rows::parsed_leaf(self.tables, index)?;
            let Leaf::Roster(change) = &*leaf else {
                continue;
            };
            match &change.edit {
                RosterEdit::Add(unit) => sizes.push((index, unit.delegates_or_voters())),
                RosterEdit::Merge { delegates, .. } => {
                    sizes.push((index, Some(delegates.get()).filter(|it| *it > 0)));
                }
                RosterEdit::Close(_) | RosterEdit::Withdraw(_) => {}
            }
        }
        let mut unit = rows::known_unit(self.tables, id)?;
        if let Some(UnitKind::Precinct { size, .. }) = unit.as_mut().map(|it| &mut it.kind)
            && sizes.last().is_some_and(|(index, _)| *index >= end)
        {
            *size = match sizes.iter().rfind(|(index, _)| *index < end) {
                Some((_, earlier_size)) => *earlier_size,
                None => self
                    .first_roster()?
                    .and_then(|it| it.unit(id)?.delegates_or_voters()),
            };
        }
        Ok(unit)
    }

    fn first_roster(&self) -> Result<Option<Roster>, Fault> {
        let manifest = rows::manifest_in_force(self.tables)?;
        let file = manifest.map_or(Ok(None), |it| self.file(&it.roster.hash))?;
        Ok(file.and_then(|it| Roster::parse(core::str::from_utf8(&it).ok()?).ok()))
    }

    /// This view's contest as it was certified, and the precincts that have changed in it since, ascending by id.
    pub fn certified_scenario(
        &self,
        certification: &Certification,
    ) -> Result<Option<(Scenario, Vec<Unit>)>, Fault> {
        let Some(mut scenario) = self.scenario()? else {
            return Ok(None);
        };
        let changed_units =
            self.rewind_to(&mut scenario, certification.totals_leaf, certification.leaf)?;
        Ok(Some((scenario, changed_units)))
    }

    /// A `certification` covers the figures of its `totals`, and the reviews up to itself.
    pub(super) fn rewind_to(
        &self,
        scenario: &mut Scenario,
        totals: LeafIndex,
        certification: LeafIndex,
    ) -> Result<Vec<Unit>, Fault> {
        let mut changed_units = BTreeMap::new();
        let end = self.tree_size()?.get();
        for leaf in (totals.get()..end).rev().map(LeafIndex::new) {
            if leaf > certification || self.changes_figures(leaf)? {
                let units = self.undo_leaf(scenario, leaf)?.into_iter();
                changed_units.extend(units.map(|unit| (unit.id.clone(), unit)));
            }
        }
        Ok(changed_units.into_values().collect())
    }

    fn changes_figures(&self, leaf: LeafIndex) -> Result<bool, Fault> {
        for change in self.unit_changes(leaf)? {
            let before = change.before.head;
            let after = change.after.head;
            if before != after
                && self.figures_of_optional(before)? != self.figures_of_optional(after)?
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub fn figures_of_optional(&self, head: Option<Head>) -> Result<Option<Worksheet>, Fault> {
        head.map_or(Ok(None), |head| self.figures_of(&head))
    }
}

const MISSING_SHEET: Fault = corrupt(
    Table::CountyTotal,
    "the sums do not contain a precinct's sheet",
);
