//! The published sums of the whole election and of its areas.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;

use caucus::{
    Basis, ColumnId, ContestRules, DelegateRule, Part, Ranking, ResultRow, Roster, SheetRules, Unit,
};
use ledger::{Fault, Tables, View};
use receipt::ElectionKind;
use receipt::leaf::Scope;
use serde::Serialize;
use tlog::LeafIndex;

use super::colours::Colours;
use super::contests::{self, ListedContest};
use super::data_sets::{self, DataSet, GroupOrder};
use super::headline::{CountySupport, Headline};
use crate::canvass::PaperCounts;
use crate::map::CountyMap;
use crate::{ContestResult, DelegatePart, ElectionResult, PrecinctState, Progress, Summary};

/// The first screen of the results page. For a whole election with contests it has `contests` instead of `groups`,
/// `room` and values.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageTotals"))]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the independent fields of a JSON object"
)]
pub struct Totals {
    election: String,
    title: String,
    /// The id of the contest, if these are the totals of one among several.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest: Option<String>,
    /// The name of that contest.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest_name: Option<String>,
    /// For a whole election with contests: these, as in `/v1/contests`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    contests: Vec<ListedContest>,
    /// For publishers of an election with contests: the totals of each.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    each_contest: Vec<Self>,
    rehearsal: bool,
    /// The number of leaves that these figures come from.
    pub tree_size: u64,
    /// The time zone for times on the page, such as `America/Chicago`. The log does not have it.
    pub time_zone: Option<String>,
    /// When the first results are expected: `2020-02-03T20:30-06:00`.
    first_results: Option<String>,
    /// True while an embargo is in force and nothing has been published yet; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    embargoed: bool,
    /// True while the public can read only published figures, and not the log; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    log_closed: bool,
    /// True during an embargo without `level 5`, which allows no files and no publication of a part; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    all_or_nothing: bool,
    certified: Option<Certification>,
    /// The leaf of the latest certification, if it has ended because one of its keys was revoked as stolen.
    #[serde(skip_serializing_if = "Option::is_none")]
    revoked_certification: Option<u64>,
    /// When the log was last recovered from a copy, in Unix seconds; absent if it never was.
    #[serde(skip_serializing_if = "Option::is_none")]
    recovered: Option<u64>,
    /// `unofficial`, `certified`, `corrected` since the certification, or certified but partly `withheld`.
    official: &'static str,
    /// Whether the groups are the answers to a question.
    question: bool,
    /// True if some precincts have voters without this contest, so that `room` has no ballots cast; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    split: bool,
    /// How many units of the whole election were checked against paper; null while no unit has a paper record.
    pub paper: Option<PaperCounts>,
    sets: Vec<DataSet>,
    /// The names of the columns by their ids, if the rule file defines its own form.
    columns: BTreeMap<String, String>,
    /// In the order of the rule file.
    groups: Vec<Group>,
    /// In a count: the numbers that are not of one group.
    #[serde(rename = "room")]
    sheet_wide: Vec<SheetWideTotal>,
    /// The number of national delegates; 0 if the rules allocate none.
    national: u64,
    /// In a count with national delegates: the rule that divides them, in English.
    #[serde(skip_serializing_if = "Option::is_none")]
    national_rule: Option<String>,
    /// The parts of the national delegates; absent if there are none, and while no vote is published.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    delegates: Vec<DelegatePart>,
    /// How many precincts were closed without a report; absent if none was. `progress` leaves them out.
    #[serde(skip_serializing_if = "Option::is_none")]
    not_met: Option<NonZeroUsize>,
    /// The whole election.
    whole: Area,
    /// The holds in force.
    withheld: Vec<Hold>,
}

/// The counties, followed by the pools of satellites.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageCounties"))]
pub struct Counties {
    /// The number of leaves that these figures come from.
    pub tree_size: u64,
    #[serde(rename = "counties")]
    areas: Vec<Area>,
    pools: Vec<Area>,
    /// Always absent, because `counties` has each county as a whole.
    #[serde(rename = "whole_counties", skip_serializing_if = "Vec::is_empty")]
    joined: Vec<Area>,
    /// The districts that have national delegates; absent if there are none, and while nothing is published.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    districts: Vec<District>,
    /// The precincts that were closed without a report, each as `County: name`; absent if none was.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    not_met: Vec<String>,
}

/// A district with its own national delegates.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageDistrict"))]
struct District {
    /// Its id.
    id: String,
    #[serde(flatten)]
    table: DelegatePart,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageCertified"))]
struct Certification {
    /// The index of the leaf that certifies.
    leaf: u64,
    /// When the publishers signed, in Unix seconds.
    time: u64,
    /// Whether a figure, a name, the roster, a withdrawal or an outcome has changed since.
    corrected: bool,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageGroup"))]
struct Group {
    id: String,
    name: String,
    /// The number of its colour, from 0. It never changes. Null for a group that was never among the leaders.
    colour: Option<usize>,
    withdrawn: bool,
    /// False for write-ins, abstentions, and the lines that are marked as no candidates.
    can_lead: bool,
    /// Its national delegates by these results, without those that are being checked.
    national: u64,
    /// Whether it could get one of the delegates that are being checked. Absent if it could not.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    national_can_rise: bool,
    /// Its share in percent, as it is printed; empty if it has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    share: Option<String>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageRoom"))]
struct SheetWideTotal {
    name: String,
    value: u64,
    /// The part of the value that comes from sheets whose figures cannot be right.
    impossible: u64,
}

#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageArea"))]
struct Area {
    id: String,
    name: String,
    progress: Progress,
    /// For each group, its value in each set. Empty if nothing is published.
    values: Vec<Vec<u64>>,
    /// For each set, the order of the groups. Empty if nothing is published.
    rankings: Vec<GroupOrder>,
    #[serde(flatten)]
    headline: Headline,
    /// For a county of a whole election with contests: the ids of those that its precincts have.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    contests: BTreeSet<String>,
    /// For a county, if the election has a map: the Census Bureau's code of its outline.
    #[serde(skip_serializing_if = "Option::is_none")]
    outline: Option<&'static str>,
    /// For a county, in a question with a threshold.
    #[serde(skip_serializing_if = "Option::is_none")]
    support: Option<CountySupport>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageHold"))]
struct Hold {
    /// `all`, `county ID` or `unit ID`, as in a note.
    scope: String,
    /// The name of the county or unit; empty for `all`.
    name: String,
    reason: String,
    /// The number of reported units that it keeps back.
    units: u64,
    /// The index of the hold's leaf. Pages hide cached documents from before it, which may have withheld figures.
    leaf: u64,
}

impl Totals {
    /// The totals of a released result. The caller adds `time_zone` and `paper`.
    pub fn new(result: &ElectionResult, colours: &Colours) -> Self {
        let state = &result.state;
        let rules = &result.rules;
        let contest = result.only_contest();
        let contest_rules = contest.map(|it| &*it.contest_rules);
        let national_rule = contest_rules.and_then(ContestRules::national_rule);
        let ranking = contest.and_then(ContestResult::ranking);
        let rows = contest.map(|it| &it.sums(Basis::Reported).statewide);
        let mut whole = Area::new(
            contest_rules,
            ("", ""),
            result.progress,
            rows.zip(ranking.cloned()),
        );
        let has_values = !whole.values.is_empty();
        if let Some(headline) = contest
            .filter(|_| has_values)
            .and_then(Headline::of_contest)
        {
            whole.headline = headline;
        }
        Self {
            election: state.election.to_string(),
            title: rules.title().to_owned(),
            contest: rules.contest_heading().map(|it| it.id.to_string()),
            contest_name: rules.contest_heading().map(|it| it.name.clone()),
            contests: contests::list(result, colours),
            each_contest: Vec::new(),
            rehearsal: state.kind == ElectionKind::Rehearsal,
            tree_size: state.log_head.size.get(),
            time_zone: None,
            paper: None,
            first_results: rules.first_results_time().map(ToString::to_string),
            embargoed: state.awaits_first_publication,
            log_closed: state.is_embargoed,
            all_or_nothing: state.is_wholly_embargoed,
            certified: state.certification.map(|it| Certification {
                leaf: it.leaf.get(),
                time: it.signed_at.get(),
                corrected: it.has_changed_since,
            }),
            revoked_certification: state.revoked_certification.map(LeafIndex::get),
            recovered: state.recovery.map(|it| it.signed_at.get()),
            official: result.official.as_str(),
            question: contest_rules.is_some_and(ContestRules::is_question),
            split: contest_rules.is_some_and(ContestRules::is_split),
            sets: DataSet::all(rules),
            columns: column_names(rules),
            groups: contest.map_or_default(|it| groups(it, has_values.then_some(colours))),
            sheet_wide: contest.map_or_default(sheet_wide_totals),
            national: national_rule.map_or(0, |it| it.total().get()),
            delegates: contest.map_or_default(|it| it.delegate_parts().to_vec()),
            not_met: NonZeroUsize::new(result.closed_units().count()),
            national_rule: contest_rules
                .and_then(ContestRules::delegate_rule_of_count)
                .map(DelegateRule::in_words),
            whole,
            withheld: active_holds(result),
        }
    }

    /// As [`Self::new`], without colours, and with the totals of each contest.
    pub fn for_publishers(result: &ElectionResult) -> Self {
        let colours = Colours::default();
        let contests = result.contests().filter(|_| result.rules.has_contests());
        let contests = contests.filter_map(|it| result.of_contest(it.id()));
        Self {
            each_contest: contests.map(|it| Self::new(&it, &colours)).collect(),
            ..Self::new(result, &colours)
        }
    }

    /// Adds the reasons of holds, which the public does not get under an embargo.
    pub fn add_hold_reasons<T: Tables>(&mut self, view: &View<'_, T>) -> Result<(), Fault> {
        for hold in &mut self.withheld {
            if let Some(reason) = view.reason_of(LeafIndex::new(hold.leaf))? {
                hold.reason = reason.to_string();
            }
        }
        Ok(())
    }
}

impl Counties {
    /// The areas of a released result.
    pub fn new(result: &ElectionResult) -> Self {
        let roster = &result.roster;
        let rules = &result.rules;
        let mut units: BTreeMap<(&str, &str), Vec<PrecinctState<'_>>> = BTreeMap::new();
        for precinct in result.precincts() {
            let area = (precinct.unit.kind.as_str(), roster.area_of(precinct.unit));
            units.entry(area).or_default().push(precinct);
        }
        let contest = result.only_contest();
        let contest_rules = contest.map(|it| &*it.contest_rules);
        let sums = contest
            .filter(|it| it.ranking().is_some())
            .map(|it| it.sums(Basis::Reported));
        let area = |kind, id: &str, name: &str, rows| {
            let mut progress = Progress::default();
            let mut sheets = BTreeMap::new();
            for precinct in units.get(&(kind, id))? {
                progress.add(precinct);
                sheets.insert(precinct.unit.sheet_id(), rules.of_unit(precinct.unit));
            }
            let with_contests = sheets.into_values().filter(|it| it.has_contests());
            let ids = with_contests.flat_map(contests::ids);
            Some(Area {
                contests: ids.map(|id| id.to_string()).collect(),
                ..Area::new(contest_rules, (id, name), progress, rows)
            })
        };
        // A contest of a few counties is drawn on the map of the whole election.
        let whole_roster = &result.state.whole_roster;
        let map = CountyMap::of(whole_roster).ok();
        let counties = roster.counties().filter_map(|it| {
            let rows = sums.and_then(|all| all.counties.get(&it.id));
            let ranked_rows = rows.and_then(|rows| Some((rows, contest?.county_ranking(&it.id)?)));
            Some(Area {
                outline: map.as_ref().and_then(|map| map.fips_code(&it.id)),
                support: rows.and_then(|rows| CountySupport::new(contest_rules?, rows)),
                ..area("precinct", it.id.as_str(), &it.name, ranked_rows)?
            })
        });
        let pools = rules.pools().iter().filter_map(|it| {
            let rows = sums.and_then(|all| all.pools.get(&it.id));
            let ranked_rows = rows.and_then(|rows| Some((rows, contest?.pool_ranking(&it.id)?)));
            area("satellite", it.id.as_str(), &it.name, ranked_rows)
        });
        let not_met = result
            .closed_units()
            .map(|unit| name_with_area(whole_roster, rules, unit));
        Self {
            districts: contest.map_or_default(districts),
            not_met: not_met.collect(),
            tree_size: result.state.log_head.size.get(),
            areas: counties.collect(),
            joined: Vec::new(),
            pools: pools.collect(),
        }
    }
}

fn districts(contest: &ContestResult) -> Vec<District> {
    let held_back = contest.ranking().map_or_default(Ranking::held_back_table);
    let held_back = held_back.into_iter().map(DelegatePart::new);
    let parts = contest.delegate_parts().iter().cloned().chain(held_back);
    let districts = parts.filter_map(|table| match &table.part {
        Part::District(id) if !id.is_statewide() => Some(District {
            id: id.to_string(),
            table,
        }),
        Part::District(_) | Part::Seats | Part::AtLarge | Part::PartyLeaders => None,
    });
    districts.collect()
}

fn name_with_area(roster: &Roster, rules: &SheetRules, unit: &Unit) -> String {
    match super::area_name(roster, rules, unit) {
        area if area.is_empty() || area == unit.name => unit.name.clone(),
        area => format!("{area}: {}", unit.name),
    }
}

impl Area {
    /// Until a precinct is published, it has only `progress`.
    fn new(
        contest: Option<&ContestRules>,
        (id, name): (&str, &str),
        progress: Progress,
        ranked_rows: Option<(&Vec<ResultRow>, Ranking)>,
    ) -> Self {
        let mut area = Self {
            id: id.to_owned(),
            name: name.to_owned(),
            progress,
            ..Self::default()
        };
        if area.progress.included_count() > 0
            && let Some((rules, (rows, ranking))) = contest.zip(ranked_rows)
        {
            let group_rows = rows.iter().filter(|row| row.group.is_some());
            let values = group_rows.map(|it| data_sets::data_set_values(rules, it));
            area.values = values.collect();
            area.rankings = GroupOrder::all(rules, &ranking, rows);
            area.headline = Headline::new(rules, &ranking);
        }
        area
    }
}

fn column_names(rules: &SheetRules) -> BTreeMap<String, String> {
    let form = rules.form();
    let total_columns = form.room_columns().iter().chain(form.per_contest_columns());
    let all_columns = total_columns.chain(form.group_columns());
    let custom_columns = all_columns.filter(|_| form.column(ColumnId::ATTENDEES).is_none());
    let names = custom_columns.map(|it| (it.id.to_string(), it.name.clone()));
    names.collect()
}

fn groups(contest: &ContestResult, colours: Option<&Colours>) -> Vec<Group> {
    let rules = &contest.contest_rules;
    let ranking = contest.ranking();
    let national = ranking.and_then(Ranking::delegates);
    let groups = rules.groups().iter().map(|group| Group {
        id: group.id.to_string(),
        name: group.name.clone(),
        colour: colours.and_then(|colours| colours.number_of(&rules.group_in_report(&group.id))),
        withdrawn: contest.withdrawn.contains(&group.id),
        can_lead: rules.can_lead(&group.id),
        national: national.map_or(0, |it| it.seats_of(&group.id).get()),
        national_can_rise: national.is_some_and(|it| it.is_contender(&group.id)),
        share: ranking.map(|it| it.share_of(&group.id).unwrap_or_default()),
    });
    groups.collect()
}

fn sheet_wide_totals(contest: &ContestResult) -> Vec<SheetWideTotal> {
    let rules = &contest.contest_rules;
    let mut rows = contest.sums(Basis::Reported).statewide.iter();
    let sums = rows.find(|row| row.group.is_none()).map(|row| &row.numbers);
    let columns = rules.form().room_columns().iter().enumerate();
    let columns =
        columns.filter(|(_, column)| rules.award().is_none() && rules.has_total_of(column.id));
    let totals = columns.map(|(index, column)| {
        let sheets = contest.impossible_sheets.iter();
        SheetWideTotal {
            name: column.name.clone(),
            value: sums.and_then(|it| it.get(index)).copied().unwrap_or(0),
            impossible: sheets
                .map(|it| it.number(column.id, None))
                .fold(0, u64::saturating_add),
        }
    });
    totals.collect()
}

/// The holds that decide about a precinct, in the order of the log. They count only the summary's precincts. A contest
/// also lists the holds of other precincts, because its page can show cached documents about them.
fn active_holds(summary: &Summary) -> Vec<Hold> {
    let roster = &summary.state.whole_roster;
    let holds = summary.state.holds.iter().map(|hold| {
        let name = match &hold.scope {
            Scope::All => None,
            Scope::County(id) => roster.county(id).map(|county| &county.name),
            Scope::Unit(id) => roster.unit(id).map(|unit| &unit.name),
        };
        Hold {
            scope: hold.scope.to_string(),
            name: name.cloned().unwrap_or_default(),
            reason: hold.reason.as_ref().map_or_default(ToString::to_string),
            units: 0,
            leaf: hold.leaf.get(),
        }
    });
    let mut holds: Vec<Hold> = holds.collect();
    for precinct in summary.precincts().filter(PrecinctState::has_reported) {
        if let Some(hold) = precinct.hold.and_then(|it| holds.get_mut(it)) {
            hold.units += 1;
        }
    }
    holds.sort_by_key(|it| it.leaf);
    holds
}
