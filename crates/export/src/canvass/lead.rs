//! The outlook in which every unit is open until it is checked against paper, and its sentences.

use std::collections::BTreeMap;

use caucus::{
    Decision, Dispute, OpenKind, Outlook, OutlookArea, Prospect, Ranking, Roster, Rules, Standing,
    UnitId, UnitState, Worksheet, listed, with_commas,
};
use ledger::{Fault, PaperState, Table};
use serde::{Deserialize, Serialize};

use super::UnitRecords;
use super::counts::{PaperCounts, by_number};
use crate::number::PLACES;
use crate::summary::Summary;

/// Who leads, and whether that can change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Lead {
    /// Who leads and what could change it, in sentences.
    pub outlook: String,
    /// The name of the leader; several in a tie, and none without figures.
    pub leaders: Vec<String>,
    /// The distance to the second: votes, or state delegate equivalents with four decimals.
    pub margin: Option<String>,
    /// Whether the leader stays ahead with every outcome of the unchecked units and the other open questions. With
    /// several seats or a threshold, these must be safe too.
    pub decided: bool,
    /// How many open units have no bound, because the number of people who may vote there is unknown.
    pub unbounded: u64,
}

/// The outlook of a congressional district.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictOutlook {
    /// Its id.
    pub id: String,
    /// Its outlook.
    #[serde(flatten)]
    pub lead: Lead,
}

/// The outlook of one contest. Paper is checked for a whole unit, and counts for each contest on its sheet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CanvassContest {
    /// Its id.
    pub contest: String,
    /// Its name.
    pub contest_name: String,
    /// The counts of the units that have it.
    pub counts: PaperCounts,
    /// Its outlook.
    #[serde(flatten)]
    pub lead: Lead,
    /// Its outlook in each congressional district.
    pub districts: Vec<DistrictOutlook>,
}

/// Why a unit is open, in the order in which a sentence names the causes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    Missing,
    Unchecked,
    Unpublished,
    Review,
    Dispute,
    Chance,
}

/// The units of one area.
type Units<'u> = BTreeMap<&'u UnitId, &'u UnitRecords>;

/// The outlook of each contest.
pub(super) fn of_contests(
    rules: &Rules,
    roster: &Roster,
    summaries: &[Summary],
    units: &[UnitRecords],
) -> Result<Vec<CanvassContest>, Fault> {
    let parts = summaries.iter();
    let parts = parts.filter_map(|part| Some((part, part.rules().contest()?)));
    let contests = parts.map(|(part, contest)| {
        let roster = roster.part(rules, part.rules());
        let own = units
            .iter()
            .filter(|it| roster.unit(&it.recorded.unit.id).is_some());
        let own: Vec<&UnitRecords> = own.collect();
        let (lead, districts) = of_areas(part, &roster, &own)?;
        Ok(CanvassContest {
            contest: contest.id.to_string(),
            contest_name: contest.name.clone(),
            counts: own.iter().map(|unit| unit.paper.state).collect(),
            lead,
            districts,
        })
    });
    contests.collect()
}

/// The outlook of one count as a whole, and in each district.
pub(super) fn of_areas(
    summary: &Summary,
    roster: &Roster,
    units: &[&UnitRecords],
) -> Result<(Lead, Vec<DistrictOutlook>), Fault> {
    let rules = summary.rules();
    let sheets = units
        .iter()
        .copied()
        .map(|unit| unit.recorded.worksheet.as_ref()?.part(rules));
    let sheets: Vec<Option<Worksheet>> = sheets.collect();
    let states = units.iter().copied().zip(&sheets);
    let states = states.map(|(unit, sheet)| state(unit, sheet.as_ref()));
    let outlooks = caucus::prospects(rules, roster, states);
    let outlooks = outlooks.map_err(|_| Fault::Corrupt {
        table: Table::CountyTotal,
        what: "the sums are beyond 64 bits",
    })?;
    let (mut whole, mut districts) = (Lead::none("No candidate can lead."), Vec::new());
    for outlook in &outlooks {
        let mut own: Units<'_> = units
            .iter()
            .copied()
            .map(|it| (&it.recorded.unit.id, it))
            .collect();
        match &outlook.outlook.contest {
            OutlookArea::Statewide => whole = Lead::new(rules, summary.ranking(), outlook, &own),
            OutlookArea::District(id) => {
                own.retain(|_, it| roster.district_of(rules, &it.recorded.unit) == Some(id));
                districts.push(DistrictOutlook {
                    id: id.to_string(),
                    lead: Lead::new(rules, summary.of_district(id), outlook, &own),
                });
            }
        }
    }
    Ok((whole, districts))
}

/// An unchecked unit has the bound of a disputed one: its figures count, and all of them may change.
fn state<'u>(unit: &'u UnitRecords, sheet: Option<&'u Worksheet>) -> UnitState<'u> {
    let recorded = &unit.recorded;
    UnitState {
        unit: &recorded.unit,
        worksheet: sheet.filter(|_| unit.is_shown),
        standing: if unit.is_shown {
            recorded.standing
        } else {
            Standing::Silent
        },
        dispute: if recorded.marks.disputed.is_set() || !unit.paper.state.is_checked() {
            Dispute::Open
        } else {
            Dispute::Settled
        },
    }
}

impl Lead {
    /// The outlook for people who have not seen the canvass. [`Lead::outlook`] calls precincts "open" although they
    /// have reported.
    pub fn in_words(&self) -> String {
        match self.outlook.split_once(" The number of voters is unknown") {
            Some((verdict, _)) => format!(
                "{verdict} The election does not say how many people may vote in {}, so a change there can be of any size.",
                caucus::counted(self.unbounded, "such precinct")
            ),
            None => self.outlook.clone(),
        }
    }

    fn new(
        rules: &Rules,
        ranking: Option<Ranking>,
        prospect: &Prospect,
        units: &Units<'_>,
    ) -> Self {
        let outlook = &prospect.outlook;
        let reported = || units.values().filter(|it| it.recorded.head.is_some());
        if reported().next().is_none() {
            return Self::none("No precinct has reported.");
        }
        let Some(ranking) = ranking.filter(|_| reported().any(|unit| unit.is_shown)) else {
            return Self::none("No figures are published.");
        };
        let (leaders, margin) = ranking.first();
        let places = rules.award().map_or(0, |_| PLACES);
        Self {
            outlook: format!("{} {}", ranking.headline_text(), verdict(prospect, units)),
            leaders: leaders.iter().map(|line| line.name.clone()).collect(),
            margin: (ranking.candidates().len() > 1).then(|| margin.decimal(places)),
            decided: [outlook.decision, prospect.decision()] == [Decision::Decided; 2],
            unbounded: outlook.unbounded,
        }
    }

    /// Sums up several contests. It names no leader, and is decided if every contest is.
    pub(super) fn of_all(contests: &[CanvassContest]) -> Self {
        let leads = contests.iter().map(|contest| &contest.lead);
        let open = leads.clone().filter(|lead| !lead.decided).count();
        let outlook = match (open, contests.len()) {
            (0, all) => {
                format!("No open question can change who leads in any of the {all} contests.")
            }
            (open, all) => format!(
                "Unchecked paper or open questions could change who leads in {open} of {all} contests."
            ),
        };
        Self {
            decided: open == 0,
            unbounded: leads.map(|lead| lead.unbounded).max().unwrap_or(0),
            ..Self::none(&outlook)
        }
    }

    fn none(why: &str) -> Self {
        Self {
            outlook: why.to_owned(),
            leaders: Vec::new(),
            margin: None,
            decided: false,
            unbounded: 0,
        }
    }
}

/// Names the open questions, and says whether they could change who leads.
fn verdict(prospect: &Prospect, units: &Units<'_>) -> String {
    let (outlook, what) = (
        &prospect.outlook,
        prospect.outcome.map_or("who leads", |_| "the outcome"),
    );
    let causes = causes(outlook, units);
    if causes.is_empty() {
        return "No open question can change that.".to_owned();
    }
    let causes = listed(&causes, "and");
    match (prospect.decision(), outlook.unbounded) {
        (Decision::Decided, _) => format!("The {causes} cannot change {what}."),
        (Decision::NotDecidableYet, 0) => format!("The {causes} could change {what}."),
        (Decision::NotDecidableYet, count) => format!(
            "The {causes} could change {what}. The number of voters is unknown for {} open {}, so there is no limit.",
            with_commas(&count),
            by_number(count, "precinct", "precincts"),
        ),
    }
}

fn causes(outlook: &Outlook, units: &Units<'_>) -> Vec<String> {
    let mut counts: BTreeMap<Cause, u64> = BTreeMap::new();
    for question in &outlook.questions {
        if let Some(unit) = units.get(&question.unit) {
            *counts.entry(Cause::of(unit, question.kind)).or_default() += 1;
        }
    }
    // Precincts without paper are unchecked too, so one word is enough for both.
    if counts.contains_key(&Cause::Unchecked) {
        let missing = counts.remove(&Cause::Missing).unwrap_or_default();
        *counts.entry(Cause::Unchecked).or_default() += missing;
    }
    let words = counts.into_iter().map(|(cause, count)| cause.words(count));
    words.map(str::to_owned).collect()
}

impl Cause {
    fn of(unit: &UnitRecords, kind: OpenKind) -> Self {
        match kind {
            _ if !unit.is_shown && unit.recorded.head.is_some() => Self::Unpublished,
            _ if unit.paper.state == PaperState::Missing => Self::Missing,
            _ if !unit.paper.state.is_checked() => Self::Unchecked,
            OpenKind::Silent => Self::Missing,
            OpenKind::Held => Self::Review,
            OpenKind::Disputed => Self::Dispute,
            OpenKind::Chance => Self::Chance,
        }
    }

    const fn words(self, count: u64) -> &'static str {
        let (one, many) = match self {
            Self::Missing => ("missing paper sheet", "missing paper sheets"),
            Self::Unchecked => ("unchecked precinct", "unchecked precincts"),
            Self::Unpublished => ("unpublished precinct", "unpublished precincts"),
            Self::Review => ("open review", "open reviews"),
            Self::Dispute => ("disputed precinct", "disputed precincts"),
            Self::Chance => ("unrecorded game of chance", "unrecorded games of chance"),
        };
        by_number(count, one, many)
    }
}
