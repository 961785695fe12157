//! The description of each route that programs use. After a change, write `client/web/openapi.json` again:
//! `UPDATE_GEN=1 cargo nextest run openapi_`.

use std::collections::BTreeSet;

use headquarters::COPY_MEDIA_TYPES;

use super::description::Schema::{AnyOf, Bytes, Enum, Flag, Named, Number, OpaqueJson, Text};
use super::description::{Description, TEXT};
use crate::front::response::{BYTES, JSON};
use crate::headquarters::http::statement;
use crate::http::routes;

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

#[test]
fn openapi_descriptions_cover_every_route() {
    let served: BTreeSet<_> = routes::for_programs().map(|it| it.path).collect();
    let described: BTreeSet<_> = all().map(|it| it.path).collect();
    assert_eq!(served, described);
}

pub(super) fn all() -> impl Iterator<Item = Description> {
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
fn public_log() -> Vec<Description> {
    vec![
        Description::of("/checkpoint")
            .summary("The newest cosigned head of the log")
            .returns_text(),
        Description::of("/tile/{*path}")
            .summary("Hashes of the log, for leaves that are published and applied on this node")
            .returns_bytes(&[BYTES]),
        Description::of("/tile/entries/{*path}")
            .summary("Leaves of the log, exactly as signed")
            .returns_bytes(&[BYTES]),
        Description::of("/v1/consistency")
            .summary("The proof that one published tree begins with another")
            .query("from", Number, "The number of leaves of the smaller tree")
            .require_last_param()
            .query(
                "to",
                Number,
                "The number of leaves of the larger tree; the newest by default",
            )
            .returns_text(),
        Description::of("/v1/manifests")
            .summary("Every version of the election's manifest")
            .returns_list("ManifestVersion"),
        Description::of("/v1/manifests/{version}")
            .summary("A manifest, exactly as signed")
            .returns_text(),
        Description::of("/v1/files/{hash}")
            .summary("Rules, roster, roll or a policy, by the hash in a manifest")
            .returns_text(),
    ]
}

fn results() -> Vec<Description> {
    vec![
        Description::of("/v1/results")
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
        Description::of("/v1/results/events")
            .summary(EVENTS_SUMMARY)
            .contest_query()
            .query("unreleased", Flag, UNRELEASED_HELP)
            .returns(&[200], "text/event-stream", Text),
        Description::of("/v1/outlook")
            .summary("The results that can still change: each margin with the open questions")
            .contest_query()
            .query(
                "question",
                Enum(&["held"]),
                "held: only units under review, released or not, two hundred at most",
            )
            .query("unreleased", Flag, UNRELEASED_HELP)
            .returns_json("Outlook"),
        Description::of("/v1/canvass")
            .summary("The state of every unit's paper, and whether unchecked units could change an outcome")
            .query("unreleased", Flag, UNRELEASED_HELP)
            .returns_json("Canvass"),
        Description::of("/v1/timeline")
            .summary(
                "The course of the night: reported units by time, and changes of recorded figures",
            )
            .contest_query()
            .returns_json("Timeline"),
        Description::of("/v1/feed")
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
        Description::of("/v1/exports/{format}")
            .summary("The results as a file; `nist` has all contests, the others have one")
            .contest_query()
            .returns(&[200], JSON, OpaqueJson)
            .returns(&[200], "text/csv", Text),
    ]
}

fn results_page() -> Vec<Description> {
    let document = |path| Description::of(path).query("contest", Text, PAGE_CONTEST_HELP);
    vec![
        Description::of("/v1/contests")
            .summary("The contests of the election, each with its precincts and its leader by the published figures")
            .returns_json("Contests"),
        document("/v1/page/totals")
            .summary("For the results page: the published totals, and how many precincts are in")
            .returns_json("PageTotals"),
        Description::of("/v1/page/events")
            .summary("For the results page: the totals as server-sent events")
            .query("contest", Text, PAGE_CONTEST_HELP)
            .returns(&[200], "text/event-stream", Text),
        document("/v1/page/counties")
            .summary("For the results page: the published totals of each county")
            .returns_json("PageCounties"),
        document("/v1/page/corrections")
            .summary("For the results page: the newest corrections")
            .returns_json("PageCorrections"),
        document("/v1/page/changes")
            .summary("For the results page: all corrections")
            .returns_json("PageCorrections"),
        document("/v1/page/disputes")
            .summary("For the results page: all disputes with their answers, and all reviews")
            .returns_json("PageDisputes"),
        document("/v1/page/precincts")
            .summary("For the results page: every unit with its state")
            .returns_json("PagePrecincts"),
        Description::of("/v1/page/precinct/{unit}")
        .summary("For the results page: one unit, with its sheet if it is published")
        .returns_json("PagePrecinct"),
    ]
}

/// Units, their records and their cards.
fn units() -> Vec<Description> {
    vec![
        Description::of("/v1/units")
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
        Description::of("/v1/units/{unit}")
            .summary("All records of one unit, with the signed notes behind them")
            .query(
                "contest",
                Text,
                "Only the figures of this contest; by default all, with ids such as `governor.ash`",
            )
            .returns_json("Unit"),
        Description::of("/v1/scans/{image}")
            .summary("A released copy of a paper sheet, on which names are covered")
            .returns_bytes(&COPY_MEDIA_TYPES),
        Description::of("/v1/units/{unit}/head")
            .summary("The current report of a unit, and its other reports")
            .returns_json("Standing"),
        Description::of("/v1/units/{unit}/sheet")
            .summary("The data that a chair needs to fill in the sheet of a unit")
            .returns_json("Sheet"),
        Description::of("/v1/cards/{key}")
            .summary("The owner of the card with a key")
            .returns_json("CardOwner"),
    ]
}

/// Reports, receipts, and the node itself.
fn reports() -> Vec<Description> {
    vec![
        Description::of("/v1/submissions")
            .summary("Submit a signed note and get its receipt")
            .accepts(TEXT, Text)
            .accepts(JSON, Named("NoteJson"))
            .returns_text()
            .returns_json("Receipt")
            .returns(&[202], JSON, Named("Pending"))
            .returns(&[403, 409, 413, 422, 503], JSON, Named("NoteRefusal"))
            .returns(&[403, 413, 503], TEXT, Text),
        Description::of("/v1/receipts/{handle}")
            .summary("A leaf's receipt; JSON for clients that accept only JSON")
            .query(
                "level",
                Enum(&["receipt", "final"]),
                "receipt, or final for one that outside witnesses have cosigned",
            )
            .returns_text()
            .returns_json("Receipt")
            .returns(&[202], JSON, Named("Pending")),
        Description::of("/v1/status")
            .summary("The node that answers, and whether it accepts reports")
            .returns_json("Node"),
        Description::of("/v1/openapi.json")
            .summary("This document")
            .returns(&[200], JSON, OpaqueJson),
    ]
}

fn headquarters() -> Vec<Description> {
    vec![
        Description::of("/v1/headquarters")
            .summary(
                "The data for a desk at headquarters: its queues, and the item that it works on",
            )
            .security(ANY_CALLER)
            .returns_json("Desk"),
        Description::of("/v1/headquarters/units/{unit}")
            .summary("A precinct's items at headquarters tonight, for signed-in people")
            .security(SIGNED_IN)
            .returns_list("ItemOfUnit"),
        Description::of("/v1/headquarters/acts")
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
        Description::of("/v1/headquarters/scans")
            .summary("Photographed sheets and their public copies, for signed-in people")
            .security(SIGNED_IN)
            .returns_json("Scans"),
    ]
}

fn previews() -> Vec<Description> {
    let with_act_query = |route: Description| {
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
        with_act_query(Description::of("/v1/headquarters/preview"))
            .summary("The results as they would be after an act of the publishers")
            .contest_query()
            .returns_json("ResultsSnapshot"),
        with_act_query(Description::of("/v1/headquarters/page"))
            .summary("The totals of the results page as they would be after such an act")
            .returns_json("PageTotals"),
        Description::of("/v1/headquarters/published")
            .summary(
                "The totals of the results page, with the reasons of holds also under an embargo",
            )
            .returns_json("PageTotals"),
        Description::of("/v1/headquarters/effect")
            .summary("What an act would change and what it leaves; once it is recorded, the state")
            .query(
                "text",
                Text,
                "The text of the act, without signatures; by default none",
            )
            .query("named", Flag, NAMED_HELP)
            .query("new", Flag, "true: the act has no signature yet")
            .returns_json("ActEffect"),
        Description::of("/v1/headquarters/totals")
            .summary("The totals in the log that publishers can certify")
            .returns_json("NewestTotals"),
        Description::of("/v1/headquarters/statement")
            .summary("The statement of the certified result, for publishers")
            .security(SIGNED_IN)
            .query("paper", Enum(&["letter", "a4"]), "The size of the paper")
            .returns_bytes(&[statement::MEDIA_TYPE]),
    ]
}

fn overviews() -> Vec<Description> {
    vec![
        Description::of("/v1/headquarters/room")
            .summary("Open items, the forecast and the nodes, for supervisors")
            .security(ANY_CALLER)
            .returns(&[403], TEXT, Text)
            .returns_json("Room"),
        Description::of("/v1/headquarters/readiness")
            .summary(
                "The checklist before the night; for supervisors with the administrators' findings",
            )
            .security(ANY_CALLER)
            .returns(&[403], TEXT, Text)
            .returns_json("Readiness"),
        Description::of("/v1/headquarters/findings")
            .summary("An administrator's signed findings; returns the updated checklist")
            .accepts(TEXT, Text)
            .returns(&[403], TEXT, Text)
            .returns_json("Readiness"),
        Description::of("/v1/headquarters/reviews")
            .summary("The reviews that somebody has begun, for signed-in people")
            .security(SIGNED_IN)
            .returns_list("OpenItem"),
        Description::of("/v1/headquarters/sheets")
            .summary("The sheets of all precincts, for signed-in people")
            .security(ANY_CALLER)
            .returns(&[403], TEXT, Text)
            .returns_list("SheetRow"),
        Description::of("/v1/headquarters/sheets/{unit}")
            .summary("Headquarters' comments on a precinct, and its open items")
            .security(ANY_CALLER)
            .returns(&[403], TEXT, Text)
            .returns_json("SheetNotes"),
        Description::of("/v1/headquarters/chairs")
            .summary("Each chair's progress and contact details, for signed-in people")
            .security(SIGNED_IN)
            .returns_json("Chairs"),
    ]
}

fn calls_and_images() -> Vec<Description> {
    vec![
        Description::of("/v1/units/{unit}/call")
            .summary(
                "Whether the chair of a unit is waiting for a call, and how long she will wait",
            )
            .security(&[Some("chair"), None])
            .returns_json("Call"),
        Description::of("/v1/images/{image}")
            .summary("A photograph of a sheet, for signed-in people and registrars")
            .security(&[Some("session"), Some("registrar")])
            .returns_bytes(&[BYTES]),
        Description::of("/v1/headquarters/photographs")
            .summary("Every stored photograph with its precinct, for registrars")
            .security(&[Some("registrar")])
            .returns_list("Photograph"),
        Description::of("/v1/images/{image}/from/{at}")
            .summary("A part of a photograph that was announced")
            .accepts(BYTES, Bytes)
            .returns_json("Received"),
    ]
}
