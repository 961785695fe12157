//! The reporting units and their parts. Here a unit is any area: the standard's `GpUnit`, a geopolitical unit.

use std::collections::{BTreeSet, HashMap};

use super::{Problem, ProblemKind};
use crate::nist::input::{File, GpUnit};

pub(super) struct UnitTree<'a> {
    /// Each with its position in `sorted_units`.
    units: HashMap<&'a str, (usize, &'a GpUnit)>,
    /// The same units, ascending by id.
    sorted_units: Vec<&'a GpUnit>,
    /// The units that have parts, ascending by id, each with their ids.
    pub(super) parents: Vec<(&'a GpUnit, Vec<&'a str>)>,
    /// The districts of contests that are neither the scope of an election nor a part of another unit.
    districts: BTreeSet<&'a str>,
}

impl<'a> UnitTree<'a> {
    /// Devices are left out, because they count votes for units but are not units.
    pub(super) fn new(file: &'a File<'a>) -> Self {
        let contests = file.election.iter().flat_map(|it| &it.contest);
        let district_ids = contests.map(|contest| contest.election_district_id.as_str());
        let mut districts: BTreeSet<&str> = district_ids.collect();
        let scopes = file.election.iter().map(|it| &it.election_scope_id);
        let children = file.gp_unit.iter().flat_map(|it| &it.composing_gp_unit_ids);
        for id in scopes.chain(children) {
            districts.remove(id.as_str());
        }
        let is_device = |unit: &GpUnit| unit.class.ends_with("ReportingDevice");
        let units = file.gp_unit.iter().filter(|unit| !is_device(unit));
        let units: HashMap<_, _> = units.map(|unit| (unit.id.as_str(), unit)).collect();
        let mut sorted_units: Vec<&GpUnit> = units.values().copied().collect();
        sorted_units.sort_unstable_by(|one, next| one.id.cmp(&next.id));
        let positions = sorted_units.iter().copied().enumerate();
        let units = positions.map(|(position, unit)| (unit.id.as_str(), (position, unit)));
        let mut tree = Self {
            units: units.collect(),
            sorted_units,
            parents: Vec::new(),
            districts,
        };
        let families = tree
            .units()
            .map(|it| (it, Vec::from_iter(tree.children(it))));
        tree.parents = families.filter(|(_, it)| !it.is_empty()).collect();
        tree
    }

    /// Whether a unit exists only as the district of a contest. It then needs no counts of other contests.
    pub(super) fn exists_only_as_district(&self, id: &str) -> bool {
        self.districts.contains(id)
    }

    /// The units, ascending by id.
    pub(super) fn units(&self) -> impl Iterator<Item = &'a GpUnit> {
        self.sorted_units.iter().copied()
    }

    fn children<'u>(&self, unit: &'u GpUnit) -> impl Iterator<Item = &'u str> {
        let children = unit.composing_gp_unit_ids.iter().map(String::as_str);
        children.filter(|id| self.units.contains_key(*id))
    }

    /// Whether a unit has no parts. An area without any unit has a total of 0 and is not a leaf.
    pub(super) fn is_leaf(&self, unit: &GpUnit) -> bool {
        self.children(unit).next().is_none() && unit.total_sub_units.is_none()
    }

    /// The positions in [`Self::units`] of the units without parts that belong to a unit. Returns an error if a unit
    /// occurs twice.
    pub(super) fn leaf_units(&self, id: &str) -> Result<BTreeSet<usize>, String> {
        let mut leaves = BTreeSet::new();
        let mut visited_areas = BTreeSet::new();
        let mut pending = vec![id];
        while let Some(id) = pending.pop() {
            let Some((position, unit)) = self.units.get(id).copied() else {
                continue;
            };
            let is_new = if self.is_leaf(unit) {
                leaves.insert(position)
            } else {
                visited_areas.insert(position)
            };
            if !is_new {
                return Err(format!("`{id}` is part of it twice, or of itself"));
            }
            pending.extend(unit.composing_gp_unit_ids.iter().map(String::as_str));
        }
        Ok(leaves)
    }

    pub(super) fn check(&self, file: &File<'_>, problems: &mut Vec<Problem>) {
        for unit in self.units() {
            self.check_unit(unit, problems);
        }
        let leaves_of = |id: &str| self.leaf_units(id).unwrap_or_default();
        for election in &file.election {
            let scope = leaves_of(&election.election_scope_id);
            for (position, unit) in self.units().enumerate() {
                if self.is_leaf(unit) && !scope.contains(&position) {
                    let what = "is not part of the election's scope";
                    problems.push(Problem::new(ProblemKind::BadTree, &unit.id, what));
                }
            }
            let mut contest_units = BTreeSet::new();
            for contest in &election.contest {
                let leaves = leaves_of(&contest.election_district_id);
                let stated_counts = (contest.sub_units_reported, contest.total_sub_units);
                self.check_totals(&contest.id, stated_counts, &leaves, problems);
                contest_units.extend(leaves);
            }
            if !election.contest.is_empty() {
                let is_complete = self.completed_count(&contest_units) == contest_units.len();
                check_status(file, is_complete, problems);
            }
        }
    }

    fn completed_count(&self, leaves: &BTreeSet<usize>) -> usize {
        let units = leaves.iter().filter_map(|it| self.sorted_units.get(*it));
        let completed_units = units.filter(|unit| unit.total_status() == Some("completed"));
        completed_units.count()
    }

    fn check_unit(&self, unit: &GpUnit, problems: &mut Vec<Problem>) {
        let stated_counts = (unit.sub_units_reported, unit.total_sub_units);
        if !self.is_leaf(unit) {
            match self.leaf_units(&unit.id) {
                Ok(leaves) => self.check_totals(&unit.id, stated_counts, &leaves, problems),
                Err(what) => problems.push(Problem::new(ProblemKind::BadTree, &unit.id, what)),
            }
        } else if unit.sub_units_reported.is_some() {
            let what = "SubUnitsReported is present without TotalSubUnits";
            problems.push(Problem::new(ProblemKind::SubUnits, &unit.id, what));
        }
    }

    fn check_totals(
        &self,
        place: &str,
        (reported, total): (Option<u64>, Option<u64>),
        leaves: &BTreeSet<usize>,
        problems: &mut Vec<Problem>,
    ) {
        for (field, stated, actual) in [
            ("SubUnitsReported", reported, self.completed_count(leaves)),
            ("TotalSubUnits", total, leaves.len()),
        ] {
            if stated.and_then(|stated| usize::try_from(stated).ok()) != Some(actual) {
                let stated =
                    stated.map_or_else(|| "nothing".to_owned(), |stated| stated.to_string());
                let what = format!("{field} is `{stated}`, but there are {actual}");
                problems.push(Problem::new(ProblemKind::SubUnits, place, what));
            }
        }
    }
}

fn check_status(file: &File<'_>, is_complete: bool, problems: &mut Vec<Problem>) {
    let contradicts = match file.status.as_str() {
        "unofficial-partial" | "pre-election" => is_complete,
        "unofficial-complete" => !is_complete,
        _ => false,
    };
    if contradicts {
        let quantifier = if is_complete { "all" } else { "not all" };
        let what = format!("`{}`, and {quantifier} units are completed", file.status);
        problems.push(Problem::new(ProblemKind::Status, "ElectionReport", what));
    }
}
