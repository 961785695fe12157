//! The published sums of the whole election and of its areas.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;

use caucus::{
    ColumnId, ContestRules, DelegateRule, Ranking, ResultRow, Roster, SheetRules, Standing, Unit,
};
use ledger::{Fault, Release, Tables, UnitSummary, View};
use receipt::ElectionKind;
use receipt::leaf::Scope;
use serde::Serialize;
use tlog::LeafIndex;

use super::colours::Colours;
use super::contests::{self, ListedContest};
use super::data_sets::{self, DataSet, GroupOrder};
use super::headline::{CountySupport, Headline};
use super::is_published;
use crate::canvass::PaperCounts;
use crate::map::CountyMap;
use crate::summary::current_sheet;
use crate::{Announcement, District, Progress, Summary, Visibility, precinct_summaries};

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
    /// Its national delegates, by these results.
    national: u64,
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
    /// The totals of the state that `view` shows. `None` before the first manifest. The caller adds `time_zone` and
    /// `paper`.
    pub fn read<T: Tables>(view: &View<'_, T>, colours: &Colours) -> Result<Option<Self>, Fault> {
        let size = view.tree_size()?;
        let (Some(manifest), Some(roster), Some(rules)) = (
            view.manifest_at(size)?,
            view.shared_roster()?,
            view.shared_rules()?,
        ) else {
            return Ok(None);
        };
        let units = precinct_summaries(view, &roster)?;
        let Some(summary) = Summary::from_precincts(view, Visibility::Released, &units)? else {
            return Ok(None);
        };
        let contest = summary.contest_rules();
        let national_rule = contest.and_then(ContestRules::national_rule);
        let results = summary.results();
        let statewide = results.map(|it| &it.statewide).zip(summary.ranking());
        let mut whole_area = Area::new(contest, ("", ""), &units, statewide);
        if !whole_area.values.is_empty() {
            whole_area.headline.announcement = Announcement::read(view, &summary)?;
        }
        let contests = contests::list(view, &rules, &units, colours)?;
        let colours = (!whole_area.values.is_empty()).then_some(colours);
        Ok(Some(Self {
            election: manifest.header.election.to_string(),
            title: rules.title().to_owned(),
            contest: rules.contest_heading().map(|it| it.id.to_string()),
            contest_name: rules.contest_heading().map(|it| it.name.clone()),
            contests,
            each_contest: Vec::new(),
            rehearsal: manifest.kind == ElectionKind::Rehearsal,
            tree_size: size.get(),
            time_zone: None,
            paper: None,
            first_results: rules.first_results_time().map(ToString::to_string),
            embargoed: view.awaits_first_publication()?,
            log_closed: view.is_embargoed()?,
            all_or_nothing: view.is_wholly_embargoed()?,
            certified: view.certification()?.map(|it| Certification {
                leaf: it.leaf.get(),
                time: it.signed_at.get(),
                corrected: it.has_changed_since,
            }),
            revoked_certification: view.revoked_certification()?.map(LeafIndex::get),
            recovered: view.recovery()?.map(|it| it.signed_at.get()),
            official: summary.official_status().as_str(),
            question: contest.is_some_and(ContestRules::is_question),
            split: contest.is_some_and(ContestRules::is_split),
            sets: DataSet::all(&rules),
            columns: column_names(&rules),
            groups: groups(view, &summary, colours)?,
            sheet_wide: sheet_wide_totals(view, &summary, &units)?,
            national: national_rule.map_or(0, |it| it.total().get()),
            not_met: NonZeroUsize::new(view.closed_units()?.len()),
            national_rule: contest
                .and_then(ContestRules::delegate_rule_of_count)
                .map(DelegateRule::in_words),
            whole: whole_area,
            withheld: active_holds(view, &units)?,
        }))
    }

    /// As [`Self::read`], without colours, and with the totals of each contest.
    pub fn for_publishers<T: Tables>(view: &View<'_, T>) -> Result<Option<Self>, Fault> {
        let colours = Colours::default();
        let mut totals = Self::read(view, &colours)?;
        if let Some(whole_area) = totals.as_mut().filter(|it| !it.contests.is_empty()) {
            for contest_view in view.contest_views()? {
                let totals = Self::read(&contest_view, &colours)?;
                whole_area.each_contest.extend(totals);
            }
        }
        Ok(totals)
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
    /// The areas of the state that `view` shows. `None` before the first manifest.
    pub fn read<T: Tables>(view: &View<'_, T>) -> Result<Option<Self>, Fault> {
        let (Some(roster), Some(rules)) = (view.shared_roster()?, view.shared_rules()?) else {
            return Ok(None);
        };
        let mut units: BTreeMap<(&str, &str), Vec<&UnitSummary<'_>>> = BTreeMap::new();
        let unit_summaries = precinct_summaries(view, &roster)?;
        let Some(summary) = Summary::from_precincts(view, Visibility::Released, &unit_summaries)?
        else {
            return Ok(None);
        };
        for unit_summary in &unit_summaries {
            let unit = unit_summary.unit;
            let area = (unit.kind.as_str(), roster.area_of(unit));
            units.entry(area).or_default().push(unit_summary);
        }
        let contest = summary.contest_rules();
        let area = |kind, id: &str, name: &str, rows| {
            let units = units.get(&(kind, id))?;
            let unit_rules = units.iter().map(|it| rules.of_unit(it.unit));
            let with_contests = unit_rules.filter(|it| it.has_contests());
            let ids = with_contests.flat_map(contests::ids);
            Some(Area {
                contests: ids.map(|id| id.to_string()).collect(),
                ..Area::new(contest, (id, name), units.iter().copied(), rows)
            })
        };
        // A contest of a few counties is drawn on the map of the whole election.
        let whole_roster = view.of_contest(None).shared_roster()?;
        let map = whole_roster.as_ref().and_then(|it| CountyMap::of(it).ok());
        let counties = roster.counties().filter_map(|it| {
            let rows = summary.results().and_then(|all| all.counties.get(&it.id));
            let ranked_rows = rows.zip(summary.county_ranking(&it.id));
            Some(Area {
                outline: map.as_ref().and_then(|map| map.fips_code(&it.id)),
                support: rows.and_then(|rows| CountySupport::new(contest?, rows)),
                ..area("precinct", it.id.as_str(), &it.name, ranked_rows)?
            })
        });
        let pools = rules.pools().iter().filter_map(|it| {
            let rows = summary.results().and_then(|all| all.pools.get(&it.id));
            let ranked_rows = rows.zip(summary.pool_ranking(&it.id));
            area("satellite", it.id.as_str(), &it.name, ranked_rows)
        });
        let closed_units = view.closed_units()?;
        let not_met = closed_units.iter().zip(whole_roster.iter().cycle());
        let not_met = not_met.map(|(unit, roster)| name_with_area(roster, &rules, unit));
        let is_shown = summary.progress().included_count() > 0;
        let districts = is_shown.then(|| District::all(&summary));
        Ok(Some(Self {
            districts: districts.unwrap_or_default(),
            not_met: not_met.collect(),
            tree_size: view.tree_size()?.get(),
            areas: counties.collect(),
            joined: Vec::new(),
            pools: pools.collect(),
        }))
    }
}

fn name_with_area(roster: &Roster, rules: &SheetRules, unit: &Unit) -> String {
    match super::area_name(roster, rules, unit) {
        area if area.is_empty() || area == unit.name => unit.name.clone(),
        area => format!("{area}: {}", unit.name),
    }
}

impl Area {
    /// Until a precinct is published, it has only `progress`.
    fn new<'u>(
        contest: Option<&ContestRules>,
        (id, name): (&str, &str),
        units: impl IntoIterator<Item = &'u UnitSummary<'u>>,
        ranked_rows: Option<(&Vec<ResultRow>, Ranking)>,
    ) -> Self {
        let mut area = Self {
            id: id.to_owned(),
            name: name.to_owned(),
            ..Self::default()
        };
        for unit in units {
            let progress = &mut area.progress;
            progress.add_unit(unit.standing, is_published(unit), unit.is_impossible);
        }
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

fn groups<T: Tables>(
    view: &View<'_, T>,
    summary: &Summary,
    colours: Option<&Colours>,
) -> Result<Vec<Group>, Fault> {
    let Some(rules) = summary.contest_rules() else {
        return Ok(Vec::new());
    };
    let withdrawn = view.withdrawn_groups()?;
    let ranking = summary.ranking();
    let national = ranking.as_ref().and_then(Ranking::delegates);
    let groups = rules.groups().iter().map(|group| Group {
        id: group.id.to_string(),
        name: group.name.clone(),
        colour: colours.and_then(|colours| colours.number_of(&rules.group_in_report(&group.id))),
        withdrawn: withdrawn.contains(&group.id),
        can_lead: rules.can_lead(&group.id),
        national: national
            .as_ref()
            .map_or(0, |it| it.seats_of(&group.id).get()),
        share: ranking
            .as_ref()
            .map(|it| it.share_of(&group.id).unwrap_or_default()),
    });
    Ok(groups.collect())
}

fn sheet_wide_totals<T: Tables>(
    view: &View<'_, T>,
    summary: &Summary,
    units: &[UnitSummary<'_>],
) -> Result<Vec<SheetWideTotal>, Fault> {
    let Some(rules) = summary.contest_rules().filter(|it| it.award().is_none()) else {
        return Ok(Vec::new());
    };
    let mut rows = summary.results().into_iter().flat_map(|it| &it.statewide);
    let sums = rows.find(|row| row.group.is_none()).map(|row| &row.numbers);
    let mut sheets = Vec::new();
    for precinct in units {
        if precinct.is_impossible && is_published(precinct) {
            sheets.extend(current_sheet(view, &precinct.unit.id, rules)?);
        }
    }
    let columns = rules.form().room_columns().iter().enumerate();
    let columns = columns.filter(|(_, column)| rules.has_total_of(column.id));
    let totals = columns.map(|(index, column)| {
        let numbers = sheets.iter().map(|sheet| sheet.number(column.id, None));
        SheetWideTotal {
            name: column.name.clone(),
            value: sums.and_then(|it| it.get(index)).copied().unwrap_or(0),
            impossible: numbers.fold(0, u64::saturating_add),
        }
    });
    Ok(totals.collect())
}

/// The holds that decide about a unit, in the order of the log. They count only `contest_units`. A contest also lists the
/// holds of other precincts, because its page can show cached documents about them.
fn active_holds<T: Tables>(
    view: &View<'_, T>,
    contest_units: &[UnitSummary<'_>],
) -> Result<Vec<Hold>, Fault> {
    let Some(roster) = view.of_contest(None).shared_roster()? else {
        return Ok(Vec::new());
    };
    let all_units = match view.contest() {
        Some(_) => precinct_summaries(view, &roster)?,
        None => Vec::new(),
    };
    let other_units = all_units.iter().map(|unit| (unit, false));
    let own_units = contest_units.iter();
    let units =
        other_units.chain(own_units.map(|unit| (unit, unit.standing != Standing::NotReported)));
    let mut scope_holds = BTreeMap::new();
    for (unit, is_counted) in units.filter(|(it, _)| it.release == Release::Withheld) {
        if let Some((scope, leaf)) = &unit.decided_by {
            let scope = scope.of_whole_county(&roster);
            let (_, units) = scope_holds.entry(scope).or_insert((*leaf, 0));
            *units += u64::from(is_counted);
        }
    }
    let mut scope_holds = Vec::from_iter(scope_holds);
    scope_holds.sort_by_key(|(_, (leaf, _))| *leaf);
    let holds = scope_holds.into_iter().map(|(scope, (leaf, units))| {
        let name = match &scope {
            Scope::All => None,
            Scope::County(id) => roster.county(id).map(|county| &county.name),
            Scope::Unit(id) => roster.unit(id).map(|unit| &unit.name),
        };
        let reason = view.public_reason_of(leaf)?;
        Ok(Hold {
            scope: scope.to_string(),
            name: name.cloned().unwrap_or_default(),
            reason: reason.map_or_default(|it| it.to_string()),
            units,
            leaf: leaf.get(),
        })
    });
    holds.collect()
}
