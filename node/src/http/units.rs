//! Units: a list to choose from, all records of one unit, and the data that its chair needs to fill in the sheet.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Extension, Path, Query, State};
use caucus::{CountyId, Standing};
use proto::convert::answer::read_head;
use proto::v1::{UnitResult, UnitTrace};
use serde::Serialize;
use tlog::b64;

use super::receipts::HeadJson;
use super::unit_search::UnitSearch;
use crate::figures::contest::ContestOrAll;
use crate::figures::trace;
use crate::figures::unit::{UnitRow, county_name};
use crate::front::access::Access;
use crate::front::path::unit_id;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::headquarters::http::scans::{self, ReleasedScan};
use crate::{Core, ReadPriority};

/// The largest number of units in one response, unless `standing` is given. No county has more units, and no user reads
/// through a longer list.
const MAX_LISTED: usize = 200;

/// `GET /v1/units?contest=&county=&search=&standing=`: the units of a county, those whose name, id or county contains all words
/// (the best matches first), or all with one standing.
pub(super) async fn list(
    State(core): State<Arc<Core>>,
    Query(query): Query<BTreeMap<String, String>>,
    ContestOrAll(contest): ContestOrAll,
) -> Reply {
    let county_id = query.get("county").cloned();
    let search = query.get("search").map(|text| UnitSearch::new(text));
    let standing = query.get("standing").map(|word| {
        let message = || Problem::invalid("`standing` is silent, received, verified or held");
        Standing::parse(word).ok_or_else(message)
    });
    let standing = standing.transpose()?;
    let limit = standing.map_or(MAX_LISTED, |_| usize::MAX);
    let rows = core.read_low_priority(move |_, view| {
        let Some(roster) = view.of_contest(contest).shared_roster()? else {
            return Ok(Vec::new());
        };
        let matches = roster.units().filter_map(|unit| {
            let county = county_name(&roster, unit);
            let is_in_county = county_id.as_ref().is_none_or(|id| {
                CountyId::parse(id).is_ok_and(|id| roster.is_in_county(unit, &id))
            });
            let rank = match &search {
                Some(search) => search.match_rank(&unit.name, &format!("{} {county}", unit.id)),
                None => Some(0),
            };
            rank.filter(|_| is_in_county).map(|rank| (rank, unit))
        });
        let mut matches: Vec<_> = matches.collect();
        matches.sort_by_key(|(rank, _)| *rank);
        let mut rows = Vec::new();
        for (_, unit) in matches.into_iter().take(limit) {
            let unit_standing = view.standing(&unit.id)?;
            if standing.is_none_or(|it| it == unit_standing) {
                rows.push(UnitRow::new(&roster, unit, unit_standing));
            }
        }
        Ok(rows)
    });
    Ok(response::json(&rows.await?))
}

/// A unit's trace with its row of the results.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Unit"))]
pub(super) struct UnitJson {
    #[serde(flatten)]
    #[cfg_attr(test, schemars(skip))]
    trace: UnitTrace,
    /// The current report. The next correction takes its `supersedes` and `seq` from it.
    head: Option<HeadJson>,
    /// Its figures.
    #[cfg_attr(test, schemars(skip))]
    result: UnitResult,
    /// The public copies of its paper sheet.
    scans: Vec<ReleasedScan>,
}

/// `GET /v1/units/{unit}`
pub(super) async fn unit(
    State(core): State<Arc<Core>>,
    Extension(access): Extension<Access>,
    Path(unit): Path<String>,
    ContestOrAll(contest): ContestOrAll,
) -> Reply {
    let id = unit_id(&unit)?;
    let unit_trace = trace::read(&core, id.clone(), contest, access.read_access().clone()).await?;
    access.check_unit(&core, &id)?;
    let mut trace = unit_trace.ok_or_else(|| match contest {
        None => unknown_unit(&unit),
        Some(id) => Problem::not_found(format!("the contest `{id}` has no precinct `{unit}`")),
    })?;
    let head = trace.head.take().and_then(|head| read_head(&head));
    let result = trace.result.take().unwrap_or_default();
    let scans = core.read_tables(ReadPriority::Low, move |_, tables| {
        scans::released_scans(tables, &id)
    });
    let unit = UnitJson {
        trace,
        head: head.map(HeadJson::from),
        result,
        scans: scans.await?,
    };
    Ok(response::json(&unit))
}

/// The data that a chair's page needs before the first figure is entered.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Sheet"))]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the independent fields of a JSON object"
)]
pub(super) struct SheetJson {
    election: String,
    /// The hash of manifest version 1, in base64. Every report contains it.
    genesis: String,
    /// The number of leaves that the node had applied.
    tree_size: u64,
    rehearsal: bool,
    /// When the election opens, in Unix seconds.
    opens: u64,
    /// The seconds until then by the nodes' clocks, in a live election. Otherwise 0.
    early_seconds: u64,
    /// Reports and second entries that are signed before this time are trials, and do not count. In Unix seconds; absent
    /// if the election has no trials.
    #[serde(skip_serializing_if = "Option::is_none")]
    trials_end: Option<u64>,
    unit: String,
    name: String,
    /// `precinct` or `satellite`.
    kind: &'static str,
    /// The name of its county; empty for a satellite.
    county: String,
    /// The number of delegates that a precinct elects. For a satellite it follows from the attendance, by the rules.
    #[serde(skip_serializing_if = "Option::is_none")]
    delegates: Option<u64>,
    /// In a count: the number of people who may vote in the precinct, if it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    voters: Option<u64>,
    /// The text of the rule file.
    rules: String,
    /// The current report, if there is one.
    head: Option<HeadJson>,
    /// Whether a correction counts only once reviewers take it: they have decided the figures, or these are verified
    /// and published.
    settled: bool,
    /// The ids of the chair's keys whose reports count only if reviewers take them, because her spare card has been used.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    suspended: Vec<String>,
    /// True once publishers have closed the night; absent before.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    closed: bool,
    /// Whether publishers have certified the election's results.
    certified: bool,
    /// True while the figures are under embargo; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    embargoed: bool,
}

/// `GET /v1/units/{unit}/sheet`
pub(super) async fn sheet(State(core): State<Arc<Core>>, Path(unit): Path<String>) -> Reply {
    let id = unit_id(&unit)?;
    let read = core.read_with(ReadPriority::High, move |core, view| {
        let (Some(roster), Some(rules)) = (view.shared_roster()?, view.shared_rules()?) else {
            return Ok(None);
        };
        let Some(unit) = roster.unit(&id) else {
            return Ok(None);
        };
        let active = core.manifests.current(view)?;
        let delegates_or_voters = unit.delegates_or_voters();
        let opening = view.opening_time()?;
        let opens = opening.or_else(|| active.as_ref().map(|it| it.manifest.opens_at));
        let opens = opens.unwrap_or_default().get();
        let rehearsal = active.is_some_and(|active| active.is_rehearsal());
        let awards_delegates = rules.award().is_some();
        let head = view.head(&id)?;
        let settled = view.next_report_needs_review(unit)?;
        let suspended = view.suspended_keys(&id)?;
        Ok(Some(SheetJson {
            election: core.whoami.election.clone(),
            genesis: b64::encode_hash(&core.whoami.genesis),
            tree_size: view.tree_size()?.get(),
            rehearsal,
            opens,
            early_seconds: if rehearsal {
                0
            } else {
                opens.saturating_sub(core.now_seconds())
            },
            trials_end: opening.map(|it| receipt::Manifest::end_of_trials(it).get()),
            unit: unit.id.to_string(),
            name: unit.name.clone(),
            kind: unit.kind.as_str(),
            county: county_name(&roster, unit),
            delegates: delegates_or_voters.filter(|_| awards_delegates),
            voters: delegates_or_voters.filter(|_| !awards_delegates),
            rules: rules.of_unit(unit).to_string(),
            head: head.map(HeadJson::from),
            settled,
            suspended: suspended.iter().map(|key| key.id.to_string()).collect(),
            closed: view.first_close()?.is_some(),
            certified: view.has_certification()?,
            embargoed: view.is_embargoed()?,
        }))
    });
    let sheet = read.await?.ok_or_else(|| unknown_unit(&unit))?;
    Ok(response::json(&sheet))
}

/// The owner of a card.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct CardOwner {
    /// The name of its key: `caucus-2028-ia/P-0001/a`.
    name: String,
}

/// `GET /v1/cards/{key}`: the owner's name, so that people who type a card's code need not type the name as well.
pub(super) async fn card(State(core): State<Arc<Core>>, Path(key): Path<String>) -> Reply {
    let public_key = tlog::Hash::from_hex(&key)
        .ok_or_else(|| Problem::invalid("a public key has 64 hexadecimal digits"))?;
    let found = core.read_with(ReadPriority::High, move |_, view| {
        view.key_on_card(public_key.as_bytes())
    });
    let key = found.await?;
    let key = key.ok_or_else(|| Problem::not_found("no unit of this election has this key"))?;
    let name = key.name.to_string();
    Ok(response::json(&CardOwner { name }))
}

fn unknown_unit(unit: &str) -> Problem {
    Problem::not_found(format!("the roster has no precinct `{unit}`"))
}
