//! Previews for publishers before they sign: the effect of an act, the future results page, and the totals that they
//! certify. Without an embargo the figures are in the public log, so these requests then need no sign-in.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode};
use caucus::{CountyId, UnitId};
use ledger::{Fault, Overlay, Release, Tables, View, as_if_gates_set};
use proto::v1::GetEffectRequest;
use receipt::leaf::Scope;
use results::{ElectionResult, Visibility, page};
use serde::Serialize;
use tlog::b64;

use crate::consensus::read_barrier;
use crate::figures::contest::ContestOrFirst;
use crate::figures::snapshot::cacheable_json;
use crate::figures::{Detail, effect, snapshot};
use crate::front::claim;
use crate::front::problem::Problem;
use crate::front::response::{self, Reply};
use crate::{Core, ReadPriority};

/// `GET /v1/headquarters/preview?act=&county=&unit=&named=&contest=`
pub(crate) async fn preview(
    State(core): State<Arc<Core>>,
    ContestOrFirst(contest): ContestOrFirst,
    Query(query): Query<BTreeMap<String, String>>,
) -> Reply {
    let unsigned_act = ProposedRelease::from_query(&query)?;
    let lookup = core.read_tables(ReadPriority::High, move |core, tables| {
        let overlay = unsigned_act.apply(tables)?;
        let view = View::new(&overlay).of_contest(contest);
        let result = ElectionResult::read(&view, Visibility::Released)?;
        snapshot::of_result(
            core,
            &view,
            result.as_ref(),
            (Detail::Areas, Visibility::Released),
        )
    });
    Ok(response::json(&cacheable_json(&lookup.await?)))
}

/// `GET /v1/headquarters/page?act=&county=&unit=&named=`: the same as the results page would get it.
pub(crate) async fn page(
    State(core): State<Arc<Core>>,
    Query(query): Query<BTreeMap<String, String>>,
) -> Reply {
    let unsigned_act = ProposedRelease::from_query(&query)?;
    let lookup = core.read_tables(ReadPriority::High, move |core, tables| {
        let overlay = unsigned_act.apply(tables)?;
        let result = ElectionResult::read(&View::new(&overlay), Visibility::Released)?;
        let mut totals = result.as_ref().map(page::Totals::for_publishers);
        if let Some(totals) = &mut totals {
            totals.paper = core.api.paper_states(&View::new(tables))?.counts();
        }
        Ok(totals)
    });
    Ok(response::json(&lookup.await?))
}

/// `GET /v1/headquarters/published`: the totals of the results page, with the reasons that an embargo hides there.
pub(crate) async fn published_totals(State(core): State<Arc<Core>>) -> Reply {
    let lookup = core.read_with(ReadPriority::High, |core, view| {
        let result = core.api.result.read(view, Visibility::Released)?;
        let mut totals = result.as_ref().map(page::Totals::for_publishers);
        if let Some(totals) = &mut totals {
            totals.add_hold_reasons(view)?;
        }
        Ok(totals)
    });
    Ok(response::json(&lookup.await?))
}

/// A publish or hold that is not signed yet.
struct ProposedRelease {
    release: Release,
    scope: Scope,
    /// Whether it is also made for the narrower scopes that earlier acts have named.
    with_exceptions: bool,
}

impl ProposedRelease {
    fn from_query(query: &BTreeMap<String, String>) -> Result<Self, Problem> {
        let release = match query.get("act").map(String::as_str) {
            Some("publish") => Release::Released,
            Some("hold") => Release::Withheld,
            Some(_) | None => return Err(Problem::invalid("`act` is publish or hold")),
        };
        let scope = match (query.get("county"), query.get("unit")) {
            (Some(county), _) => CountyId::parse(county).map(Scope::County),
            (None, Some(unit)) => UnitId::parse(unit).map(Scope::Unit),
            (None, None) => Ok(Scope::All),
        };
        let scope =
            scope.map_err(|_| Problem::invalid("this cannot be the id of a county or a unit"))?;
        Ok(Self {
            release,
            scope,
            with_exceptions: parse_flag(query, "named")?,
        })
    }

    fn apply<T: Tables>(self, tables: &T) -> Result<Overlay<'_, T>, Fault> {
        let mut scopes = vec![self.scope.clone()];
        if self.with_exceptions {
            let exceptions = View::new(tables).scope_exceptions(&self.scope, self.release)?;
            scopes.extend(exceptions.into_iter().map(|exception| exception.scope));
        }
        as_if_gates_set(tables, &scopes, self.release)
    }
}

fn parse_flag(query: &BTreeMap<String, String>, name: &str) -> Result<bool, Problem> {
    let flag = query.get(name).map_or(Ok(false), |value| value.parse());
    flag.map_err(|_| Problem::invalid(format!("`{name}` is true or false")))
}

/// `GET /v1/headquarters/effect?text=&named=&new=`
pub(crate) async fn effect(
    State(core): State<Arc<Core>>,
    Query(query): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
) -> Reply {
    let request = GetEffectRequest {
        text: query.get("text").cloned().unwrap_or_default(),
        with_named: parse_flag(&query, "named")?,
        is_new: parse_flag(&query, "new")?,
        ..GetEffectRequest::default()
    };
    let mut effect_query = effect::EffectQuery::parse(&request).map_err(Problem::invalid)?;
    effect_query.is_for_cards = true;
    effect_query.session = claim::session_hash(&headers);
    // Another node may have recorded an act a moment ago. Without a leader, this node's state is the best there is.
    let _ = read_barrier::wait(&core).await;
    let effect = effect::read(&core, ReadPriority::High, effect_query).await?;
    Ok(response::json(&effect))
}

/// The totals that publishers certify.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "NewestTotals"))]
pub(crate) struct Totals {
    index: u64,
    hash: String,
}

/// `GET /v1/headquarters/totals`: the newest totals in the log, if no figure has changed since.
pub(crate) async fn totals(State(core): State<Arc<Core>>) -> Reply {
    let newest = core.read_low_priority(|_, view| {
        Ok(match view.newest_totals()? {
            Some(totals) if view.are_totals_current(&totals)? => Some(Totals {
                index: totals.index.get(),
                hash: b64::encode_hash(totals.hash.as_hash()),
            }),
            Some(_) | None => None,
        })
    });
    let message =
        "results have changed since the last totals in the log; close the night again first";
    let totals = newest.await?.map(|totals| response::json(&totals));
    totals.ok_or_else(|| Problem::new(StatusCode::CONFLICT, message))
}
