//! The published sheets, taken from the results that any reader can fetch.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Cell, ColumnId, ContestId, ContestRules, ElectionRules, GroupId, Part, PartyDecisions, Roster,
    Ruling, Unit, UnitId, UnitKind, Worksheet,
};
use proto::v1::{self, GroupResult, ResultsSnapshot, UnitResult};

/// What a campaign's figures are compared with.
#[derive(Debug)]
pub struct PublishedSheets {
    pub rules: ElectionRules,
    /// The units, with those that were added or enlarged on the night.
    pub roster: Roster,
    /// The published figures. Results have no games of chance, so these sheets have none.
    pub sheets: BTreeMap<UnitId, Worksheet>,
    /// The units that have reported and are not published.
    pub withheld: BTreeSet<UnitId>,
    /// The people at the withheld sites of each pool. They lower the worth of its published sites.
    pub(super) withheld_attendance: BTreeMap<String, u64>,
    terms: BTreeMap<Option<ContestId>, Terms>,
}

/// What a node says about one contest besides its sheets.
#[derive(Debug, Clone)]
pub(super) struct Terms {
    pub(super) headline: String,
    pub(super) doubtful_units: BTreeSet<String>,
    pub(super) decisions: PartyDecisions,
}

impl PublishedSheets {
    /// Reads a node's results of all contests. `added_units` has the units that the roster lacks. The error says what
    /// is missing or does not fit.
    pub fn of(
        rules: &ElectionRules,
        roster: &Roster,
        added_units: Vec<Unit>,
        results: &ResultsSnapshot,
    ) -> Result<Self, String> {
        let terms = rules.contests_in_order().map(|it| Terms::of(it, results));
        let terms = terms.collect::<Result<_, _>>()?;
        let units = roster.units().cloned().chain(added_units);
        let mut units: BTreeMap<String, Unit> =
            units.map(|unit| (unit.id.to_string(), unit)).collect();
        let mut sheets = BTreeMap::new();
        let mut withheld = BTreeSet::new();
        let mut withheld_attendance = results.pool_attendees.clone();
        for row in &results.units {
            let mismatch = || format!("the results of `{}` do not fit the election", row.unit);
            let unit = units.get_mut(&row.unit).ok_or_else(mismatch)?;
            if !row.released {
                withheld.insert(unit.id.clone());
                continue;
            }
            if let UnitKind::Satellite { pool } = &unit.kind
                && let Some(people) = withheld_attendance.get_mut(pool.as_str())
            {
                *people = people.saturating_sub(row.attendees);
            }
            // A merge raises the number of delegates or voters.
            if let UnitKind::Precinct { size, .. } = &mut unit.kind {
                *size = rules.award().map_or(row.voters, |_| Some(row.elects));
            }
            let groups = row.groups.iter().rev().map(|it| (it.group.as_str(), it));
            let groups: BTreeMap<&str, &GroupResult> = groups.collect();
            let with_figure =
                |cell: Cell| published_figure(row, &groups, &cell).map(|it| (cell, it));
            let cells: Option<Vec<_>> = rules.of_unit(unit).cells().map(with_figure).collect();
            let cells = cells.ok_or_else(mismatch)?;
            sheets.insert(unit.id.clone(), Worksheet::new(cells, Vec::new()));
        }
        Ok(Self {
            rules: rules.clone(),
            roster: Roster::new(roster.sections().cloned(), units.into_values())?,
            sheets,
            withheld,
            withheld_attendance,
            terms,
        })
    }

    #[must_use]
    pub fn for_contest(&self, contest: &ContestRules) -> Self {
        let roster = self.roster.of_contest(&self.rules, contest);
        let sheets = self.sheets.iter();
        let sheets =
            sheets.filter_map(|(id, sheet)| Some((id.clone(), sheet.of_contest(contest)?)));
        let withheld = self.withheld.iter().filter(|id| roster.unit(id).is_some());
        let heading = contest.contest_heading();
        let contest_rules = heading.and_then(|it| self.rules.with_only_contest(it.id));
        Self {
            rules: contest_rules.unwrap_or_else(|| self.rules.clone()),
            sheets: sheets.collect(),
            withheld: withheld.cloned().collect(),
            withheld_attendance: self.withheld_attendance.clone(),
            terms: self.terms.clone(),
            roster,
        }
    }

    /// `None` for several contests.
    pub(super) fn terms(&self) -> Option<&Terms> {
        let heading = self.rules.contest_heading();
        self.terms.get(&heading.map(|it| it.id))
    }

    pub(super) fn unit_sheets(&self) -> impl Iterator<Item = (&Unit, &Worksheet)> {
        let sheets = self.sheets.iter();
        sheets.filter_map(|(id, sheet)| Some((self.roster.unit(id)?, sheet)))
    }
}

impl Terms {
    /// The id and the terms of a contest.
    fn of(
        contest: &ContestRules,
        results: &ResultsSnapshot,
    ) -> Result<(Option<ContestId>, Self), &'static str> {
        let id = contest.contest_heading().map(|it| it.id);
        let name = id.as_ref().map_or("", ContestId::as_str);
        let terms = results.terms.iter().find(|it| it.contest == name).ok_or(
            "they do not say which figures are in doubt; a node says that once it is upgraded to release 2.0",
        )?;
        let ranking = terms.ranking.as_ref().ok_or("they are under embargo")?;
        let rulings: Option<_> = terms.rulings.iter().map(parse_ruling).collect();
        let withdrawn = results.withdrawn.iter().flat_map(|it| GroupId::parse(it));
        let withdrawn = withdrawn.filter_map(|it| contest.group_in_contest(&it));
        let terms = Self {
            headline: ranking.headline.clone(),
            doubtful_units: terms.doubtful_units.iter().cloned().collect(),
            decisions: PartyDecisions {
                withdrawn: withdrawn.collect(),
                rulings: rulings.ok_or("they have a ruling that cannot be read")?,
            },
        };
        Ok((id, terms))
    }
}

fn parse_ruling(ruling: &v1::Ruling) -> Option<Ruling> {
    let among = ruling.among.iter().map(|id| GroupId::parse(id).ok());
    let shares = ruling.shares.iter();
    let shares = shares.map(|(id, count)| Some((GroupId::parse(id).ok()?, *count)));
    Some(Ruling {
        part: Part::parse(&ruling.part)?,
        among: among.collect::<Option<_>>()?,
        shares: shares.collect::<Option<_>>()?,
    })
}

/// The form of Iowa 2020 has fields of its own; every other form has its numbers by column.
fn published_figure(
    unit: &UnitResult,
    groups: &BTreeMap<&str, &GroupResult>,
    cell: &Cell,
) -> Option<u64> {
    if cell.column == ColumnId::ATTENDEES {
        return Some(unit.attendees);
    }
    let group = cell.group.as_ref().map_or("", GroupId::as_str);
    let row = *groups.get(group)?;
    let field = match cell.column {
        ColumnId::FIRST => Some(row.first_alignment),
        ColumnId::FINAL => Some(row.final_alignment),
        ColumnId::DELEGATES => Some(row.delegates),
        _ => None,
    };
    row.numbers.get(cell.column.as_str()).copied().or(field)
}
