//! The outlook in which every unit is open until it is checked against paper, and its sentences.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{
    Decision, OpenReason, Outlook, OutlookArea, Ranking, SheetRules, Standing, UnitId, UnitInput,
    count_with_noun, list_in_words, with_commas,
};
use ledger::{Fault, PaperState, Tables, View};
use serde::{Deserialize, Serialize};

use super::UnitRecords;
use super::counts::PaperCounts;
use crate::decimal::SDE_DECIMALS;
use crate::open_precincts::OpenPrecincts;
use crate::{ContestResult, ElectionResult};

/// Begins the last sentence of an outlook without a bound.
const VOTERS_UNKNOWN: &str = " The number of voters is unknown";

/// Who leads, and whether that can change.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Lead {
    /// Who leads and what could change it, in sentences.
    pub outlook: String,
    /// The name of the leader; several in a tie, and none without figures.
    pub leaders: Vec<String>,
    /// The distance to the second: votes, or state delegate equivalents with four decimals.
    pub margin: Option<String>,
    /// Whether the leader stays ahead with every outcome of the unchecked units and the other open questions. With
    /// several seats or a threshold: whether these stay as they are.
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

/// The precincts of one area.
struct AreaUnits<'u> {
    /// Ascending by id.
    units: Vec<&'u UnitRecords<'u>>,
    open_precincts: &'u OpenPrecincts,
}

/// The outlook of one count.
pub(super) struct AreaOutlooks {
    pub(super) statewide: Lead,
    pub(super) districts: Vec<DistrictOutlook>,
    can_change: bool,
}

pub(super) fn contest_outlooks<T: Tables>(
    view: &View<'_, T>,
    result: &ElectionResult,
    units: &[UnitRecords<'_>],
) -> Result<(Lead, Vec<CanvassContest>), Fault> {
    let mut contests = Vec::new();
    let mut open_count = 0;
    for contest in result.contests() {
        let Some(heading) = contest.rules.contest_heading() else {
            continue;
        };
        let has_contest = |it: &&UnitRecords<'_>| contest.includes(it.unit);
        let rules = &contest.rules;
        let contest_units = units.iter().filter(has_contest).map(|unit| UnitRecords {
            sheet: unit.sheet.as_ref().and_then(|it| it.of_contest(rules)),
            ..*unit
        });
        let contest_units: Vec<UnitRecords<'_>> = contest_units.collect();
        let areas = area_outlooks(&view.of_contest(contest.id()), contest, &contest_units)?;
        open_count += usize::from(areas.can_change);
        contests.push(CanvassContest {
            contest: heading.id.to_string(),
            contest_name: heading.name.clone(),
            counts: contest_units.iter().map(|unit| unit.paper.state).collect(),
            lead: areas.statewide,
            districts: areas.districts,
        });
    }
    Ok((Lead::from_contests(&contests, open_count), contests))
}

/// The outlook of one count as a whole, and in each district. The sheets of `units` have only this count's cells.
pub(super) fn area_outlooks<T: Tables>(
    view: &View<'_, T>,
    contest: &ContestResult,
    units: &[UnitRecords<'_>],
) -> Result<AreaOutlooks, Fault> {
    let rules = &contest.rules;
    let open_precincts = OpenPrecincts::read(view, contest)?;
    // An unchecked unit has the bound of a disputed one: its figures count, and all of them may change.
    let states = units.iter().map(|unit| UnitInput {
        unit: unit.unit,
        worksheet: unit.sheet.as_ref(),
        open_reason: (!unit.paper.state.is_checked()).then_some(OpenReason::PaperUnchecked),
    });
    let mut areas = AreaOutlooks {
        statewide: Lead::without_leader("No candidate can lead."),
        districts: Vec::new(),
        can_change: false,
    };
    for outlook in &open_precincts.outlooks(contest, states)? {
        let mut area_units = AreaUnits {
            units: units.iter().collect(),
            open_precincts: &open_precincts,
        };
        match &outlook.area {
            OutlookArea::Statewide => {
                let announcement = contest.announcement.as_ref();
                let ranking_and_headline =
                    announcement.map(|it| (it.ranking.clone(), it.text_without_outlook()));
                areas.statewide = Lead::new(rules, ranking_and_headline, outlook, &area_units);
                areas.can_change = outlook.can_change;
            }
            OutlookArea::District(id) => {
                let is_inside =
                    |it: &&UnitRecords<'_>| contest.roster.district_of(rules, it.unit) == Some(id);
                area_units.units.retain(is_inside);
                let ranking = contest.district_ranking(id);
                let headline = ranking.as_ref().map(Ranking::headline_text);
                areas.districts.push(DistrictOutlook {
                    id: id.to_string(),
                    lead: Lead::new(rules, ranking.zip(headline), outlook, &area_units),
                });
            }
        }
    }
    Ok(areas)
}

impl Lead {
    /// The outlook for people who have not seen the canvass. [`Lead::outlook`] calls precincts "open" although they
    /// have reported.
    pub fn in_words(&self) -> String {
        match self.outlook.split_once(VOTERS_UNKNOWN) {
            Some((verdict, _)) => format!(
                "{verdict} The election does not say how many people may vote in {}, so a change there can be of any size.",
                count_with_noun(self.unbounded, "such precinct")
            ),
            None => self.outlook.clone(),
        }
    }

    fn new(
        rules: &SheetRules,
        ranking_and_headline: Option<(Ranking, String)>,
        outlook: &Outlook,
        units: &AreaUnits<'_>,
    ) -> Self {
        let records = units.units.iter();
        let mut reported_records = records.filter(|it| it.standing != Standing::NotReported);
        if reported_records.clone().next().is_none() {
            return Self::without_leader("No precinct has reported.");
        }
        let Some((ranking, headline)) =
            ranking_and_headline.filter(|_| reported_records.any(|it| it.is_shown))
        else {
            return Self::without_leader("No figures are published.");
        };
        let (leaders, margin) = ranking.first_place();
        let decimals = rules.award().map_or(0, |_| SDE_DECIMALS);
        Self {
            outlook: format!("{headline} {}", verdict(outlook, units)),
            leaders: leaders.iter().map(|line| line.name.clone()).collect(),
            margin: (ranking.candidates().len() > 1).then(|| margin.decimal(decimals)),
            decided: outlook.outcome_decision() == Decision::Decided,
            unbounded: outlook.unbounded_count,
        }
    }

    /// Sums up several contests. It names no leader, and is decided if every contest is. `open_count` of them can change.
    fn from_contests(contests: &[CanvassContest], open_count: usize) -> Self {
        let leads = contests.iter().map(|contest| &contest.lead);
        let total = contests.len();
        let outlook = match open_count {
            0 => format!("No open question can change the outcome of any of the {total} contests."),
            _ => format!(
                "Unchecked paper or open questions could change the outcome of {open_count} of {total} contests."
            ),
        };
        Self {
            decided: leads.clone().all(|lead| lead.decided),
            unbounded: leads.map(|lead| lead.unbounded).max().unwrap_or(0),
            ..Self::without_leader(&outlook)
        }
    }

    fn without_leader(why: &str) -> Self {
        Self {
            outlook: why.to_owned(),
            ..Self::default()
        }
    }
}

/// Names the open questions, and says whether they could change the outcome.
fn verdict(outlook: &Outlook, units: &AreaUnits<'_>) -> String {
    let causes = match list_in_words(&causes(outlook, units), "and") {
        list if list.is_empty() && !outlook.can_change => {
            return "No open question can change that.".to_owned();
        }
        list if list.is_empty() => "open precincts".to_owned(),
        causes => causes,
    };
    match (outlook.can_change, outlook.unbounded_count) {
        (false, _) => format!("The {causes} cannot change the outcome."),
        (true, 0) => format!("The {causes} could change the outcome."),
        (true, count) => format!(
            "The {causes} could change the outcome.{VOTERS_UNKNOWN} for {}, so there is no limit.",
            count_with_noun(with_commas(&count), "open precinct")
        ),
    }
}

fn causes(outlook: &Outlook, units: &AreaUnits<'_>) -> Vec<String> {
    let mut counts: BTreeMap<OpenReason, u64> = BTreeMap::new();
    // In the order of the units, so that a large election is read from memory only once.
    let ids: BTreeSet<UnitId> = outlook.questions.iter().map(|it| it.unit.clone()).collect();
    let mut records = units.units.iter().peekable();
    for id in &ids {
        while records.next_if(|it| it.unit.id < *id).is_some() {}
        let paper = records
            .next_if(|it| it.unit.id == *id)
            .map(|it| it.paper.state);
        let cause = match (units.open_precincts.reason(id), paper) {
            (Some(reason @ (OpenReason::Unpublished | OpenReason::Contradicted)), _) => reason,
            (_, Some(PaperState::Missing)) => OpenReason::Missing,
            (_, Some(paper)) if !paper.is_checked() => OpenReason::PaperUnchecked,
            (reason, _) => reason.unwrap_or(OpenReason::UnrecordedChance),
        };
        *counts.entry(cause).or_default() += 1;
    }
    // Precincts without paper are unchecked too, so one word is enough for both.
    if counts.contains_key(&OpenReason::PaperUnchecked) {
        let missing = counts.remove(&OpenReason::Missing).unwrap_or_default();
        *counts.entry(OpenReason::PaperUnchecked).or_default() += missing;
    }
    let phrases = counts.into_iter().map(|cause| match cause {
        (OpenReason::Missing, 1) => "missing paper sheet",
        (OpenReason::Missing, _) => "missing paper sheets",
        (OpenReason::UnderReview, 1) => "open review",
        (OpenReason::UnderReview, _) => "open reviews",
        (cause, count) => cause.noun(count),
    });
    phrases.map(str::to_owned).collect()
}
