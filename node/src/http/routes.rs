//! Every route, with its admission rules and its handler. `tests/descriptions.rs` describes those that programs use, and
//! a test fails if one has no description.

use std::sync::Arc;

use assets::runbooks;
use axum::handler::Handler;
use axum::response::Redirect;
use axum::routing::{self, MethodRouter};
use tower_http::CompressionLevel;
use tower_http::compression::CompressionLayer;

use super::results_page::{Document, NEWEST_CORRECTIONS};
use super::{
    OPENAPI, checklist, election, events, feed, log, node_status, receipts, results, results_page,
    static_files, submit, units,
};
use crate::Core;
use crate::figures::contest::ContestOrAll;
use crate::front::policy::{
    CHAIR_FORM, CHAIR_READ, CallPolicy, DESK, DESK_WRITE, EVENT_STREAM, PAGE, PHOTOGRAPH,
    POSTED_NOTE, PROBE, PUBLIC_LOG, PUBLIC_RESULTS, RECEIPT,
};
use crate::front::response::{self, JSON, NO_CACHE};
use crate::headquarters::http::{
    acts, calls, desk, images, overview, preview, scans, sheets, statement,
};

pub(super) struct Route {
    #[cfg_attr(not(test), expect(dead_code, reason = "for its description"))]
    pub(super) method: &'static str,
    pub(super) path: &'static str,
    pub(super) policy: CallPolicy,
    pub(super) handler: MethodRouter<Arc<Core>>,
}

const FOR_CHAIRS: CallPolicy = CHAIR_READ.no_figures();
const PUBLISHED: CallPolicy = PUBLIC_RESULTS.published_only();
const FILES: CallPolicy = PUBLIC_RESULTS.published_files();

pub(super) fn for_programs() -> impl Iterator<Item = Route> {
    let all = [
        public_log(),
        results(),
        results_page(),
        reports(),
        headquarters(),
    ];
    all.into_iter().flatten()
}

/// The pages and health checks, which are not for programs.
pub(super) fn pages() -> Vec<Route> {
    let page = PAGE.no_figures();
    let probe = PROBE.no_figures();
    vec![
        get("/", page, static_files::page),
        get("/report", page, static_files::page),
        get("/check", page, static_files::page),
        get("/feeds", page, static_files::page),
        get("/disputes", page, async || Redirect::to("/#disputes")),
        get("/desk", page, static_files::desk),
        get("/assets/{*path}", page, static_files::page),
        get("/worker.js", page, static_files::page),
        get("/tally.webmanifest", page, static_files::page),
        get("/runbooks/{name}", page, runbooks::serve),
        get("/livez", probe, async || "ok\n"),
        get("/readyz", probe, node_status::readyz),
    ]
}

/// The log, and the files that are needed to verify it.
fn public_log() -> Vec<Route> {
    vec![
        get("/checkpoint", PUBLIC_LOG.no_figures(), log::checkpoint),
        get("/tile/{*path}", PUBLIC_LOG, log::tile),
        get("/tile/entries/{*path}", PUBLIC_LOG, log::entries).compressed(),
        get("/v1/consistency", PUBLIC_LOG.no_figures(), log::consistency),
        get("/v1/manifests", FOR_CHAIRS, election::manifests),
        get("/v1/manifests/{version}", FOR_CHAIRS, election::manifest),
        get("/v1/files/{hash}", FOR_CHAIRS, election::file),
    ]
}

fn results() -> Vec<Route> {
    vec![
        get("/v1/results", PUBLISHED, results::results),
        get(
            "/v1/results/events",
            EVENT_STREAM.published_only(),
            events::results,
        ),
        get("/v1/outlook", PUBLIC_RESULTS, results::outlook),
        get("/v1/canvass", PUBLIC_RESULTS, results::canvass),
        get("/v1/timeline", PUBLISHED, results::timeline),
        get("/v1/feed", FILES, feed::page),
        get("/v1/exports/{format}", FILES.writing_a_file(), feed::file),
        get("/v1/units", PUBLIC_RESULTS.no_figures(), units::list),
        get("/v1/units/{unit}", PUBLIC_RESULTS.one_unit(), units::unit),
        get("/v1/scans/{image}", FILES, scans::scan),
    ]
}

fn results_page() -> Vec<Route> {
    let document = |path, document| {
        let handler =
            move |ContestOrAll(contest), state| results_page::document(document, contest, state);
        get(path, PUBLISHED, handler)
    };
    vec![
        get("/v1/contests", PUBLISHED, |state| {
            results_page::document(Document::Contests, None, state)
        }),
        document("/v1/page/totals", Document::Totals),
        get(
            "/v1/page/events",
            EVENT_STREAM.published_only(),
            events::page,
        ),
        document("/v1/page/counties", Document::Counties),
        document(
            "/v1/page/corrections",
            Document::Corrections(NEWEST_CORRECTIONS),
        ),
        document("/v1/page/changes", Document::Corrections(usize::MAX)),
        document("/v1/page/disputes", Document::Disputes),
        document("/v1/page/precincts", Document::Precincts),
        get(
            "/v1/page/precinct/{unit}",
            PUBLISHED,
            results_page::precinct,
        )
        .compressed(),
    ]
}

/// Sheets, reports, receipts, and the node itself.
fn reports() -> Vec<Route> {
    let form = CHAIR_FORM.no_figures();
    vec![
        get(
            "/v1/units/{unit}/head",
            FOR_CHAIRS,
            receipts::current_report,
        ),
        get("/v1/units/{unit}/sheet", form, units::sheet),
        get("/v1/cards/{key}", form, units::card),
        post("/v1/submissions", POSTED_NOTE.no_figures(), submit::submit),
        get("/v1/receipts/{handle}", RECEIPT, receipts::receipt),
        get("/v1/status", FOR_CHAIRS, node_status::status),
        get("/v1/openapi.json", PUBLIC_LOG.no_figures(), async || {
            response::build(JSON, NO_CACHE, OPENAPI)
        }),
    ]
}

fn headquarters() -> Vec<Route> {
    let no_figures = DESK.no_figures();
    vec![
        get("/v1/headquarters", no_figures, desk::desk),
        get("/v1/headquarters/units/{unit}", DESK, sheets::history),
        post("/v1/headquarters/acts", DESK_WRITE.no_figures(), acts::act),
        get("/v1/headquarters/scans", DESK, scans::list),
        get("/v1/headquarters/preview", DESK, preview::preview),
        get("/v1/headquarters/page", DESK, preview::page),
        get(
            "/v1/headquarters/published",
            DESK,
            preview::published_totals,
        ),
        get("/v1/headquarters/effect", DESK, preview::effect),
        get("/v1/headquarters/totals", DESK, preview::totals),
        get(
            "/v1/headquarters/statement",
            DESK.writing_a_file(),
            statement::certified,
        ),
        get("/v1/headquarters/room", DESK, overview::overview),
        get("/v1/headquarters/readiness", no_figures, checklist::list),
        post(
            "/v1/headquarters/findings",
            no_figures,
            checklist::submit_findings,
        ),
        get("/v1/headquarters/reviews", DESK, overview::reviews),
        get("/v1/headquarters/sheets", DESK, sheets::list).compressed(),
        get("/v1/headquarters/sheets/{unit}", DESK, sheets::sheet),
        get("/v1/headquarters/chairs", DESK, overview::chairs).compressed(),
        get("/v1/units/{unit}/call", no_figures, calls::call_status),
        get("/v1/images/{image}", DESK, images::image),
        get("/v1/headquarters/photographs", DESK, images::list),
        post(
            "/v1/images/{image}/from/{at}",
            PHOTOGRAPH.no_figures(),
            images::upload_part,
        ),
    ]
}

fn get<T: 'static>(
    path: &'static str,
    policy: CallPolicy,
    handler: impl Handler<T, Arc<Core>>,
) -> Route {
    Route {
        method: "get",
        path,
        policy,
        handler: routing::get(handler),
    }
}

fn post<T: 'static>(
    path: &'static str,
    policy: CallPolicy,
    handler: impl Handler<T, Arc<Core>>,
) -> Route {
    Route {
        method: "post",
        path,
        policy,
        handler: routing::post(handler),
    }
}

impl Route {
    /// Compresses responses for callers that accept it. Notes shrink to a third, hashes not at all.
    fn compressed(self) -> Self {
        let layer = CompressionLayer::new().quality(CompressionLevel::Fastest);
        let handler = self.handler.layer(layer);
        Self { handler, ..self }
    }
}
