//! HTTP on the port of the API: the pages, and JSON, files and texts for monitors, mirrors and programs without gRPC.
//! Each route has its description next to its handler below. `/v1/openapi.json` serves these descriptions. The formats
//! of the public log are those of c2sp.org/tlog-tiles, tlog-proof and tlog-witness.

mod election;
mod feed;
mod log;
mod node_status;
mod openapi;
mod packed;
mod pages;
mod receipts;
mod results;
mod submit;
mod unit_search;
mod units;

use std::sync::Arc;

use axum::Router;
use axum::extract::{FromRef, Request};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, get};
use tonic::Status;

use self::openapi::Route;
use self::results::ResultsCache;
use crate::Core;
use crate::figures::issues::Issues;
use crate::figures::timeline_reader::TimelineReader;
use crate::front::policy::{
    DESK, EVENTS, PAGE, PHOTOGRAPH, POSTED_NOTE, PROBE, PUBLIC, PUBLIC_RESULTS, Policies, Policy,
    REPORT, SHEET, WORK,
};
use crate::front::problem::Problem;
use crate::front::speaks_grpc;
use crate::headquarters::http::waiting::Waiting;
use crate::headquarters::http::{
    acts, calls, chairs, desk, images, lookups, preview, room, scans, sheets,
};
use crate::headquarters::security_keys::Challenges;

/// The parts that handlers share. Each handler names the ones that it needs, as `State<Arc<Part>>`.
#[derive(Debug, Clone)]
pub(crate) struct Shared {
    core: Arc<Core>,
    issues: Arc<Issues>,
    cache: Arc<ResultsCache>,
    timeline: Arc<TimelineReader>,
    waiting: Arc<Waiting>,
    challenges: Arc<Challenges>,
}

impl Shared {
    pub(crate) fn new(core: &Arc<Core>, issues: &Arc<Issues>) -> Self {
        Self {
            core: Arc::clone(core),
            issues: Arc::clone(issues),
            cache: Arc::default(),
            timeline: Arc::default(),
            waiting: Arc::default(),
            challenges: Arc::default(),
        }
    }
}

macro_rules! parts {
    ($($field:ident: $part:ty),*) => {$(
        impl FromRef<Shared> for Arc<$part> {
            fn from_ref(shared: &Shared) -> Self {
                Self::clone(&shared.$field)
            }
        }
    )*};
}

parts!(core: Core, issues: Issues, cache: ResultsCache, timeline: TimelineReader, waiting: Waiting, challenges: Challenges);

/// The routes that programs use.
fn routes() -> impl Iterator<Item = Route> {
    let all = [public_log(), results(), units_and_reports(), headquarters()];
    all.into_iter().flatten()
}

/// The pages and health checks, which are not for programs.
fn pages() -> Vec<(&'static str, Policy, MethodRouter<Shared>)> {
    vec![
        ("/", PAGE, get(pages::page)),
        ("/report", PAGE, get(pages::page)),
        ("/check", PAGE, get(pages::page)),
        ("/feeds", PAGE, get(pages::page)),
        ("/desk", PAGE, get(pages::desk)),
        ("/assets/{*path}", PAGE, get(pages::page)),
        ("/worker.js", PAGE, get(pages::page)),
        ("/tally.webmanifest", PAGE, get(pages::page)),
        ("/livez", PROBE, get(async || "ok\n")),
        ("/readyz", PROBE, get(node_status::readyz)),
    ]
}

/// All routes, with the admission rules for each.
pub(crate) fn router(shared: &Shared) -> (Router, Policies) {
    let (mut router, mut policies) = (Router::new(), Policies::new());
    let described = routes().map(|route| (route.path, route.policy, route.handler));
    for (path, policy, handler) in described.chain(pages()) {
        router = router.route(path, handler);
        policies.insert(path, policy);
    }
    (router.with_state(shared.clone()), policies)
}

/// The log, and the files that are needed to verify it.
fn public_log() -> Vec<Route> {
    vec![
        Route::get("/checkpoint", PUBLIC, log::checkpoint)
            .says("The newest cosigned head of the log"),
        Route::get("/tile/{*path}", PUBLIC, log::tile)
            .says("Hashes of the log, for leaves that are published and applied on this node")
            .media("application/octet-stream"),
        Route::get("/tile/entries/{*path}", PUBLIC, log::entries)
            .says("Leaves of the log, exactly as signed")
            .compressed()
            .media("application/octet-stream"),
        Route::get("/v1/consistency", PUBLIC, log::consistency)
            .says("The proof that one published tree begins with another")
            .query("from", "The number of leaves of the smaller tree; required")
            .query(
                "to",
                "The number of leaves of the larger tree; the newest by default",
            ),
        Route::get("/v1/manifests", REPORT, election::manifests)
            .says("Every version of the election's manifest")
            .list("ManifestVersion"),
        Route::get("/v1/manifests/{version}", REPORT, election::manifest)
            .says("A manifest, exactly as signed"),
        Route::get("/v1/files/{hash}", REPORT, election::file)
            .says("Rules, roster, roll or a policy, by the hash in a manifest"),
    ]
}

/// The results in every form.
fn results() -> Vec<Route> {
    vec![
        Route::get("/v1/results", PUBLIC_RESULTS, results::results)
            .says("The results of the night on each basis, by district, county and pool")
            .query("areas", "false: only the statewide figures")
            .query("units", "true: also every unit that has reported")
            .query("unreleased", "true: also figures that the publishers have not released")
            .json("ResultsSnapshot"),
        Route::get("/v1/results/events", EVENTS, results::events)
            .says(
                "Server-sent events: `results` with the statewide figures after each change, and `alive`. \
                 The id is the number of leaves",
            )
            .query("unreleased", "true: also figures that the publishers have not released")
            .media("text/event-stream"),
        Route::get("/v1/outlook", PUBLIC_RESULTS, results::outlook)
            .says("The results that can still change: each margin with the open questions")
            .query(
                "question",
                "held: only units under review, released or not, two hundred at most",
            )
            .query("unreleased", "true: also figures that the publishers have not released")
            .json("Outlook"),
        Route::get("/v1/timeline", PUBLIC_RESULTS, results::timeline)
            .says("The course of the night: reported units by time, and changes of recorded figures")
            .json("Timeline"),
        Route::get("/v1/feed", PUBLIC_RESULTS, feed::page)
            .says("The changes since a leaf: `precinct-tally/feed/v1`")
            .query("cursor", "The first leaf: `next` of the previous page")
            .query("limit", "The largest number of leaves on the page")
            .media("application/json"),
        Route::get("/v1/exports/{format}", PUBLIC_RESULTS, feed::file)
            .says("The results as a file")
            .media("application/octet-stream"),
    ]
}

/// Units, their reports and receipts, and the node itself.
fn units_and_reports() -> Vec<Route> {
    vec![
        Route::get("/v1/units", PUBLIC_RESULTS, units::list)
            .says("Units to choose from, two hundred at most unless `standing` is given")
            .query("county", "The id of a county")
            .query(
                "standing",
                "silent, received, verified or held: all of them",
            )
            .query("search", "Words in its name, id or county")
            .list("UnitRow"),
        Route::get("/v1/units/{unit}", PUBLIC_RESULTS, units::unit)
            .says("All records of one unit, with the signed notes behind them")
            .json("Unit"),
        Route::get("/v1/scans/{image}", PUBLIC_RESULTS, scans::scan)
            .says("A released copy of a paper sheet, on which names are covered")
            .media("image/jpeg"),
        Route::get("/v1/units/{unit}/head", REPORT, receipts::head)
            .says("The current report of a unit, and its other reports")
            .json("Standing"),
        Route::get("/v1/units/{unit}/sheet", SHEET, units::sheet)
            .says("The data that a chair needs to fill in the sheet of a unit")
            .json("Sheet"),
        Route::get("/v1/cards/{key}", SHEET, units::card)
            .says("The owner of the card with a key")
            .json("CardOwner"),
        Route::post("/v1/submissions", POSTED_NOTE, submit::submit)
            .says("Submit a signed note and get its receipt"),
        Route::get("/v1/receipts/{handle}", REPORT, receipts::receipt)
            .says("A leaf's receipt; JSON for clients that accept only JSON")
            .query(
                "level",
                "receipt, or final for one that outside witnesses have cosigned",
            ),
        Route::get("/v1/status", REPORT, node_status::status)
            .says("The node that answers, and whether it accepts reports")
            .json("Node"),
        Route::get("/v1/openapi.json", PUBLIC, openapi::openapi)
            .says("This document")
            .media("application/json"),
    ]
}

/// The desks of headquarters, and chairs' requests to it.
fn headquarters() -> Vec<Route> {
    vec![
        Route::get("/v1/headquarters", DESK, desk::desk)
            .says("The data for a desk at headquarters: its queues, and the item that it works on")
            .json("Desk"),
        Route::get("/v1/headquarters/units/{unit}", DESK, lookups::history)
            .says("A precinct's items at headquarters tonight, for signed-in people")
            .list("ItemOfUnit"),
        Route::post("/v1/headquarters/acts", WORK, acts::act)
            .says(
                "An action at headquarters or a chair's request; returns the updated desk",
            )
            .json("Desk"),
        Route::get("/v1/headquarters/scans", DESK, scans::list)
            .says("Photographed sheets and the progress of their public copies, for signed-in people")
            .json("Scans"),
        Route::get("/v1/headquarters/preview", DESK, preview::preview)
            .says("The results page as it would be after an act of the publishers")
            .query("act", "publish or hold")
            .query(
                "county",
                "The id of a county; without it and `unit`, the whole election",
            )
            .query("unit", "The id of a precinct or satellite")
            .query("named", "true: also for the counties and units that earlier acts have named")
            .json("ResultsSnapshot"),
        Route::get("/v1/headquarters/effect", DESK, preview::effect)
            .says("What an act would change and what it leaves; once it is recorded, the state")
            .query("text", "The text of the act, without signatures")
            .json("ActEffect"),
        Route::get("/v1/headquarters/totals", DESK, preview::totals)
            .says("The totals in the log that publishers can certify")
            .json("NewestTotals"),
        Route::get("/v1/headquarters/room", DESK, room::room)
            .says("Open items, when the last precinct will have reported, and the nodes, for supervisors")
            .json("Room"),
        Route::get("/v1/headquarters/sheets", DESK, sheets::list)
            .says("The sheets of all precincts, for signed-in people")
            .compressed()
            .list("SheetRow"),
        Route::get("/v1/headquarters/sheets/{unit}", DESK, sheets::sheet)
            .says("Headquarters' comments on a precinct, and its open items")
            .json("SheetNotes"),
        Route::get("/v1/headquarters/chairs", DESK, chairs::chairs)
            .says("Each chair's progress and contact details, for signed-in people")
            .compressed()
            .json("Chairs"),
        Route::get("/v1/units/{unit}/call", DESK, calls::call)
            .says("Whether the chair of a unit is waiting for a call, and how long she will wait")
            .json("Call"),
        Route::get("/v1/images/{image}", DESK, images::image)
            .says("A photograph of a sheet, for signed-in people")
            .media("application/octet-stream"),
        Route::post("/v1/images/{image}/from/{at}", PHOTOGRAPH, images::part)
            .says("A part of a photograph that was announced")
            .json("Received"),
    ]
}

/// The response for an unknown path. Callers of gRPC get a gRPC error.
pub(crate) async fn unknown(request: Request) -> Response {
    if speaks_grpc(request.headers()) {
        return Status::unimplemented("this node has no such service").into_http();
    }
    let path = request.uri().path();
    Problem::not_found(format!(
        "there is nothing at `{path}`; /v1/openapi.json lists what there is"
    ))
    .into_response()
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::{StatusCode, header};

    use super::*;

    async fn asked(content_type: Option<&str>) -> Response {
        let mut request = Request::new(Body::empty());
        *request.uri_mut() = "/tiles/0/000".parse().unwrap();
        if let Some(content_type) = content_type {
            let value = content_type.parse().unwrap();
            request.headers_mut().insert(header::CONTENT_TYPE, value);
        }
        unknown(request).await
    }

    #[tokio::test]
    async fn an_unknown_path_is_said_in_the_callers_own_words() {
        let answer = asked(None).await;
        assert_eq!(answer.status(), StatusCode::NOT_FOUND);
        let body = axum::body::to_bytes(answer.into_body(), 1_000).await;
        let sentence = String::from_utf8(body.unwrap().to_vec()).unwrap();
        assert!(sentence.contains("`/tiles/0/000`"), "{sentence}");

        let answer = asked(Some("application/grpc+proto")).await;
        assert_eq!(answer.status(), StatusCode::OK);
        assert_eq!(answer.headers().get("grpc-status").unwrap(), "12");
    }
}
