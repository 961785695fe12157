//! The routes that programs use, each with its description. After a change, write `client/web/openapi.json` again:
//! `UPDATE_GEN=1 cargo nextest run openapi_`.

use headquarters::COPY_MEDIA_TYPES;

use super::results_page::{Document, NEWEST_CORRECTIONS};
use super::route::Schema::{AnyOf, Bytes, Enum, Flag, Named, Number, OpaqueJson, Text};
use super::route::{Route, TEXT};
use super::{
    OPENAPI, checklist, election, events, feed, log, node_status, receipts, results, results_page,
    submit, units,
};
use crate::figures::contest::ContestOrAll;
use crate::front::policy::{
    CHAIR_FORM, CHAIR_READ, DESK, DESK_WRITE, EVENT_STREAM, PHOTOGRAPH, POSTED_NOTE, PUBLIC_LOG,
    PUBLIC_RESULTS, RECEIPT,
};
use crate::front::response::{self, BYTES, JSON, NO_CACHE};
use crate::headquarters::http::{
    acts, calls, desk, images, overview, preview, scans, sheets, statement,
};

const EVENTS_SUMMARY: &str = "Server-sent events: `results` with the statewide figures after each change, and \
    `alive`. The id is the number of leaves";
const PAGE_CONTEST_HELP: &str =
    "The id of a contest, if the election has several; by default the whole election";
const NAMED_HELP: &str = "true: also for the counties and units that earlier acts have named";
const UNRELEASED_HELP: &str = "true: also figures that the publishers have not released";
/// A call without a session gets 401.
const SIGNED_IN: &[Option<&str>] = &[Some("session")];
/// A call without a session counts as that of a person without a role: it sees less, or gets 403.
const ANY_CALLER: &[Option<&str>] = &[Some("session"), None];

pub(super) fn all() -> impl Iterator<Item = Route> {
    let all = [
        public_log(),
        results(),
        results_page(),
        units(),
        reports(),
        headquarters(),
        previews(),
        overviews(),
        calls_and_images(),
    ];
    all.into_iter().flatten()
}

/// The log, and the files that are needed to verify it.
fn public_log() -> Vec<Route> {
    let for_chairs = CHAIR_READ.no_figures();
    vec![
        Route::get("/checkpoint", PUBLIC_LOG.no_figures(), log::checkpoint)
            .summary("The newest cosigned head of the log")
            .returns_text(),
        Route::get("/tile/{*path}", PUBLIC_LOG, log::tile)
            .summary("Hashes of the log, for leaves that are published and applied on this node")
            .returns_bytes(&[BYTES]),
        Route::get("/tile/entries/{*path}", PUBLIC_LOG, log::entries)
            .summary("Leaves of the log, exactly as signed")
            .compressed()
            .returns_bytes(&[BYTES]),
        Route::get("/v1/consistency", PUBLIC_LOG.no_figures(), log::consistency)
            .summary("The proof that one published tree begins with another")
            .query("from", Number, "The number of leaves of the smaller tree")
            .require_last_param()
            .query(
                "to",
                Number,
                "The number of leaves of the larger tree; the newest by default",
            )
            .returns_text(),
        Route::get("/v1/manifests", for_chairs, election::manifests)
            .summary("Every version of the election's manifest")
            .returns_list("ManifestVersion"),
        Route::get("/v1/manifests/{version}", for_chairs, election::manifest)
            .summary("A manifest, exactly as signed")
            .returns_text(),
        Route::get("/v1/files/{hash}", for_chairs, election::file)
            .summary("Rules, roster, roll or a policy, by the hash in a manifest")
            .returns_text(),
    ]
}

fn results() -> Vec<Route> {
    vec![
        Route::get("/v1/results", PUBLIC_RESULTS.published_only(), results::results)
            .summary("The results of the night on each basis, by district, county and pool")
            .contest_query()
            .query(
                "areas",
                Flag,
                "false: only the statewide figures, unless `units` is true",
            )
            .query("units", Flag, "true: also every unit that has reported")
            .query("unreleased", Flag, UNRELEASED_HELP)
            .returns_json("ResultsSnapshot"),
        Route::get("/v1/results/events", EVENT_STREAM.published_only(), events::results)
            .summary(EVENTS_SUMMARY)
            .contest_query()
            .query("unreleased", Flag, UNRELEASED_HELP)
            .returns(&[200], "text/event-stream", Text),
        Route::get("/v1/outlook", PUBLIC_RESULTS, results::outlook)
            .summary("The results that can still change: each margin with the open questions")
            .contest_query()
            .query(
                "question",
                Enum(&["held"]),
                "held: only units under review, released or not, two hundred at most",
            )
            .query("unreleased", Flag, UNRELEASED_HELP)
            .returns_json("Outlook"),
        Route::get("/v1/canvass", PUBLIC_RESULTS, results::canvass)
            .summary("The state of every unit's paper, and whether unchecked units could change an outcome")
            .query("unreleased", Flag, UNRELEASED_HELP)
            .returns_json("Canvass"),
        Route::get("/v1/timeline", PUBLIC_RESULTS.published_only(), results::timeline)
            .summary(
                "The course of the night: reported units by time, and changes of recorded figures",
            )
            .contest_query()
            .returns_json("Timeline"),
        Route::get("/v1/feed", PUBLIC_RESULTS.published_files(), feed::page)
            .summary("The changes since a leaf: `precinct-tally/feed/v1`")
            .contest_query()
            .query(
                "cursor",
                Number,
                "The first leaf: `next` of the previous page",
            )
            .query(
                "limit",
                Number,
                "The most leaves on the page; 0, the default, is the largest page",
            )
            .returns_json("FeedPage"),
        Route::get("/v1/exports/{format}", PUBLIC_RESULTS.published_files().writing_a_file(), feed::file)
            .summary("The results as a file; `nist` has all contests, the others have one")
            .contest_query()
            .returns(&[200], JSON, OpaqueJson)
            .returns(&[200], "text/csv", Text),
    ]
}

fn results_page() -> Vec<Route> {
    let document = |path, document| {
        let handler =
            move |ContestOrAll(contest), state| results_page::document(document, contest, state);
        let route = Route::get(path, PUBLIC_RESULTS.published_only(), handler);
        route.query("contest", Text, PAGE_CONTEST_HELP)
    };
    vec![
        Route::get("/v1/contests", PUBLIC_RESULTS.published_only(), |state| {
            results_page::document(Document::Contests, None, state)
        })
        .summary("The contests of the election, each with its precincts and its leader by the published figures")
        .returns_json("Contests"),
        document("/v1/page/totals", Document::Totals)
            .summary("For the results page: the published totals, and how many precincts are in")
            .returns_json("PageTotals"),
        Route::get("/v1/page/events", EVENT_STREAM.published_only(), events::page)
            .summary("For the results page: the totals as server-sent events")
            .query("contest", Text, PAGE_CONTEST_HELP)
            .returns(&[200], "text/event-stream", Text),
        document("/v1/page/counties", Document::Counties)
            .summary("For the results page: the published totals of each county")
            .returns_json("PageCounties"),
        document("/v1/page/corrections", Document::Corrections(NEWEST_CORRECTIONS))
            .summary("For the results page: the newest corrections")
            .returns_json("PageCorrections"),
        document("/v1/page/changes", Document::Corrections(usize::MAX))
            .summary("For the results page: all corrections")
            .returns_json("PageCorrections"),
        document("/v1/page/disputes", Document::Disputes)
            .summary("For the results page: all disputes with their answers, and all reviews")
            .returns_json("PageDisputes"),
        document("/v1/page/precincts", Document::Precincts)
            .summary("For the results page: every unit with its state")
            .returns_json("PagePrecincts"),
        Route::get(
            "/v1/page/precinct/{unit}",
            PUBLIC_RESULTS.published_only(),
            results_page::precinct,
        )
        .summary("For the results page: one unit, with its sheet if it is published")
        .compressed()
        .returns_json("PagePrecinct"),
    ]
}

/// Units, their records and their cards.
fn units() -> Vec<Route> {
    let files = PUBLIC_RESULTS.published_files();
    let form = CHAIR_FORM.no_figures();
    vec![
        Route::get("/v1/units", PUBLIC_RESULTS.no_figures(), units::list)
            .summary("Units to choose from, two hundred at most unless `standing` is given")
            .query(
                "county",
                Text,
                "The id of a county, as in `/v1/results`; not its name",
            )
            .query(
                "standing",
                Enum(&["silent", "received", "verified", "held"]),
                "All units with this standing",
            )
            .query("search", Text, "Words in its name, id or county")
            .query("contest", Text, "Only units that have this contest")
            .returns_list("UnitRow"),
        Route::get("/v1/units/{unit}", PUBLIC_RESULTS.one_unit(), units::unit)
            .summary("All records of one unit, with the signed notes behind them")
            .query(
                "contest",
                Text,
                "Only the figures of this contest; by default all, with ids such as `governor.ash`",
            )
            .returns_json("Unit"),
        Route::get("/v1/scans/{image}", files, scans::scan)
            .summary("A released copy of a paper sheet, on which names are covered")
            .returns_bytes(&COPY_MEDIA_TYPES),
        Route::get(
            "/v1/units/{unit}/head",
            CHAIR_READ.no_figures(),
            receipts::current_report,
        )
        .summary("The current report of a unit, and its other reports")
        .returns_json("Standing"),
        Route::get("/v1/units/{unit}/sheet", form, units::sheet)
            .summary("The data that a chair needs to fill in the sheet of a unit")
            .returns_json("Sheet"),
        Route::get("/v1/cards/{key}", form, units::card)
            .summary("The owner of the card with a key")
            .returns_json("CardOwner"),
    ]
}

/// Reports, receipts, and the node itself.
fn reports() -> Vec<Route> {
    vec![
        Route::post("/v1/submissions", POSTED_NOTE.no_figures(), submit::submit)
            .summary("Submit a signed note and get its receipt")
            .accepts(TEXT, Text)
            .accepts(JSON, Named("NoteJson"))
            .returns_text()
            .returns_json("Receipt")
            .returns(&[202], JSON, Named("Pending"))
            .returns(&[403, 409, 413, 422, 503], JSON, Named("NoteRefusal"))
            .returns(&[403, 413, 503], TEXT, Text),
        Route::get("/v1/receipts/{handle}", RECEIPT, receipts::receipt)
            .summary("A leaf's receipt; JSON for clients that accept only JSON")
            .query(
                "level",
                Enum(&["receipt", "final"]),
                "receipt, or final for one that outside witnesses have cosigned",
            )
            .returns_text()
            .returns_json("Receipt")
            .returns(&[202], JSON, Named("Pending")),
        Route::get("/v1/status", CHAIR_READ.no_figures(), node_status::status)
            .summary("The node that answers, and whether it accepts reports")
            .returns_json("Node"),
        Route::get("/v1/openapi.json", PUBLIC_LOG.no_figures(), async || {
            response::build(JSON, NO_CACHE, OPENAPI)
        })
        .summary("This document")
        .returns(&[200], JSON, OpaqueJson),
    ]
}

fn headquarters() -> Vec<Route> {
    vec![
        Route::get("/v1/headquarters", DESK.no_figures(), desk::desk)
            .summary(
                "The data for a desk at headquarters: its queues, and the item that it works on",
            )
            .security(ANY_CALLER)
            .returns_json("Desk"),
        Route::get("/v1/headquarters/units/{unit}", DESK, sheets::history)
            .summary("A precinct's items at headquarters tonight, for signed-in people")
            .security(SIGNED_IN)
            .returns_list("ItemOfUnit"),
        Route::post("/v1/headquarters/acts", DESK_WRITE.no_figures(), acts::act)
            .summary("An action at headquarters or a chair's request; returns the updated desk")
            .security(ANY_CALLER)
            .accepts(JSON, Named("DeskRequest"))
            .returns(
                &[200],
                JSON,
                AnyOf(&["Desk", "KnownCard", "CodeLookup", "KeyChallenge"]),
            )
            .returns(&[401, 403, 409, 422], JSON, Named("ActRefusal"))
            .returns(&[401, 403], TEXT, Text),
        Route::get("/v1/headquarters/scans", DESK, scans::list)
            .summary("Photographed sheets and their public copies, for signed-in people")
            .security(SIGNED_IN)
            .returns_json("Scans"),
    ]
}

fn previews() -> Vec<Route> {
    let with_act_query = |route: Route| {
        route
            .query(
                "act",
                Enum(&["publish", "hold"]),
                "The act of the publishers",
            )
            .require_last_param()
            .query(
                "county",
                Text,
                "The id of a county; without it and `unit`, the whole election",
            )
            .query("unit", Text, "The id of a precinct or satellite")
            .query("named", Flag, NAMED_HELP)
    };
    vec![
        with_act_query(Route::get(
            "/v1/headquarters/preview",
            DESK,
            preview::preview,
        ))
        .summary("The results as they would be after an act of the publishers")
        .contest_query()
        .returns_json("ResultsSnapshot"),
        with_act_query(Route::get("/v1/headquarters/page", DESK, preview::page))
            .summary("The totals of the results page as they would be after such an act")
            .returns_json("PageTotals"),
        Route::get(
            "/v1/headquarters/published",
            DESK,
            preview::published_totals,
        )
        .summary("The totals of the results page, with the reasons of holds also under an embargo")
        .returns_json("PageTotals"),
        Route::get("/v1/headquarters/effect", DESK, preview::effect)
            .summary("What an act would change and what it leaves; once it is recorded, the state")
            .query(
                "text",
                Text,
                "The text of the act, without signatures; by default none",
            )
            .query("named", Flag, NAMED_HELP)
            .query("new", Flag, "true: nobody has signed the act yet")
            .returns_json("ActEffect"),
        Route::get("/v1/headquarters/totals", DESK, preview::totals)
            .summary("The totals in the log that publishers can certify")
            .returns_json("NewestTotals"),
        Route::get(
            "/v1/headquarters/statement",
            DESK.writing_a_file(),
            statement::certified,
        )
        .summary("The statement of the certified result, for publishers")
        .security(SIGNED_IN)
        .query("paper", Enum(&["letter", "a4"]), "The size of the paper")
        .returns_bytes(&[statement::MEDIA_TYPE]),
    ]
}

fn overviews() -> Vec<Route> {
    vec![
        Route::get("/v1/headquarters/room", DESK, overview::overview)
            .summary("Open items, the forecast and the nodes, for supervisors")
            .security(ANY_CALLER)
            .returns(&[403], TEXT, Text)
            .returns_json("Room"),
        Route::get(
            "/v1/headquarters/readiness",
            DESK.no_figures(),
            checklist::list,
        )
        .summary(
            "The checklist before the night; for supervisors with the administrators' findings",
        )
        .security(ANY_CALLER)
        .returns(&[403], TEXT, Text)
        .returns_json("Readiness"),
        Route::post(
            "/v1/headquarters/findings",
            DESK.no_figures(),
            checklist::submit_findings,
        )
        .summary("An administrator's signed findings; returns the updated checklist")
        .accepts(TEXT, Text)
        .returns(&[403], TEXT, Text)
        .returns_json("Readiness"),
        Route::get("/v1/headquarters/reviews", DESK, overview::reviews)
            .summary("The reviews that somebody has begun, for signed-in people")
            .security(SIGNED_IN)
            .returns_list("OpenItem"),
        Route::get("/v1/headquarters/sheets", DESK, sheets::list)
            .summary("The sheets of all precincts, for signed-in people")
            .security(ANY_CALLER)
            .returns(&[403], TEXT, Text)
            .compressed()
            .returns_list("SheetRow"),
        Route::get("/v1/headquarters/sheets/{unit}", DESK, sheets::sheet)
            .summary("Headquarters' comments on a precinct, and its open items")
            .security(ANY_CALLER)
            .returns(&[403], TEXT, Text)
            .returns_json("SheetNotes"),
        Route::get("/v1/headquarters/chairs", DESK, overview::chairs)
            .summary("Each chair's progress and contact details, for signed-in people")
            .security(SIGNED_IN)
            .compressed()
            .returns_json("Chairs"),
    ]
}

fn calls_and_images() -> Vec<Route> {
    vec![
        Route::get(
            "/v1/units/{unit}/call",
            DESK.no_figures(),
            calls::call_status,
        )
        .summary("Whether the chair of a unit is waiting for a call, and how long she will wait")
        .security(&[Some("chair"), None])
        .returns_json("Call"),
        Route::get("/v1/images/{image}", DESK, images::image)
            .summary("A photograph of a sheet, for signed-in people and registrars")
            .security(&[Some("session"), Some("registrar")])
            .returns_bytes(&[BYTES]),
        Route::get("/v1/headquarters/photographs", DESK, images::list)
            .summary("Every stored photograph with its precinct, for registrars")
            .security(&[Some("registrar")])
            .returns_list("Photograph"),
        Route::post(
            "/v1/images/{image}/from/{at}",
            PHOTOGRAPH.no_figures(),
            images::upload_part,
        )
        .summary("A part of a photograph that was announced")
        .accepts(BYTES, Bytes)
        .returns_json("Received"),
    ]
}
