//! Makes every call of `decisions.txt` as every kind of caller, and searches the answers for marked figures.

use std::collections::BTreeSet;

use admin::auditor;
use caucus::UnitId;
use futures::StreamExt as _;
use headquarters::Role as DeskRole;
use receipt::leaf::{KeyReference, Role};
use receipt::{ReadRequest, Receipt};
use reqwest::{Method, StatusCode};
use tests::collector::Collector;
use tests::desks::Headquarters;
use tests::metrics::metric;
use tests::nightly::is_nightly;
use tests::spares::{prepare_and_register, wait_until_up};
use tests::stage::Stage;
use tlog::{KeyName, SignedNote, SignerKey, b64};

use super::calls::{Call, Targets};
use super::marked_night::{PRECINCT_MARK, embargoed_stage, record_marked_night};
use super::marks::MarkedFigures;
use super::{header, record_act, run_expecting_exit, signed_request, web_client};
use crate::http_client::HttpClient;
use crate::membership::admin_controls;
use crate::released_node;

async fn revoke(stage: &Stage, key: &SignerKey) {
    let key = KeyReference::from(key.verifier());
    record_act(
        stage,
        Role::Registrar,
        "revoke",
        &format!("key {key}\nearlier stand\nreason lost"),
    )
    .await;
}

/// The callers who make every call.
async fn outsiders(stage: &Stage) -> [(&'static str, Option<String>); 5] {
    let key_of = |role| &stage.keys_of(role).unwrap()[0];
    revoke(stage, key_of(Role::Operator)).await;
    let chair = stage.chair_key(&UnitId::parse("S-1").unwrap()).unwrap();
    [
        ("no key", None),
        (
            "an observer",
            Some(signed_request(stage, key_of(Role::Observer), 0)),
        ),
        (
            "a revoked key",
            Some(signed_request(stage, key_of(Role::Operator), 0)),
        ),
        (
            "an expired request",
            Some(signed_request(stage, key_of(Role::Reader), 601)),
        ),
        ("another chair", Some(signed_request(stage, chair, 0))),
    ]
}

/// Who makes the calls, with her header `authorization`.
#[derive(Clone, Copy)]
pub(super) enum Caller<'a> {
    Reader(&'a str),
    Outsider(Option<&'a str>),
    /// The log may be open, so no call has to be refused.
    OutsiderOfOpenLog,
}

/// The routes that show a mark to a caller. It also checks that a call is refused as its decision says.
pub(super) async fn marked_routes(
    stage: &Stage,
    calls: &[Call],
    marks: &MarkedFigures,
    caller: Caller<'_>,
) -> BTreeSet<&'static str> {
    let (authorization, reads_all) = match caller {
        Caller::Reader(authorization) => (Some(authorization), true),
        Caller::Outsider(authorization) => (authorization, false),
        Caller::OutsiderOfOpenLog => (None, false),
    };
    let client = &web_client(stage);
    let marked_answers = futures::stream::iter(calls).map(async |call| {
        let answer = call.send(client, authorization, marks).await;
        let is_refused = answer.headers.contains_key("tally-embargo");
        match call.disclosure {
            "NoFigures" => assert!(!is_refused, "{call:?}"),
            _ if matches!(caller, Caller::OutsiderOfOpenLog) => {}
            _ if reads_all => assert_eq!(
                answer.headers["cache-control"], "private, no-store",
                "{call:?}"
            ),
            disclosure => assert!(is_refused || disclosure != "Figures", "{call:?}"),
        }
        if is_refused
            && answer
                .headers
                .get("grpc-status")
                .is_none_or(|code| code != "7")
        {
            assert_eq!(answer.status, StatusCode::FORBIDDEN, "{call:?}");
            assert!(
                answer.headers["cache-control"]
                    .as_bytes()
                    .ends_with(b"no-store")
            );
        }
        assert!(!(reads_all && is_refused), "{call:?}");
        answer.has_marked_figure.then_some(call.route)
    });
    marked_answers
        .buffered(4)
        .filter_map(std::future::ready)
        .collect()
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[expect(clippy::too_many_lines, reason = "one night, step by step")]
async fn every_call_keeps_figures_from_callers_who_may_not_read_them() {
    let collector = Collector::start().unwrap();
    let stage = &stage_with_logs(&collector).await;
    let (receipts, marks) = record_marked_night(stage).await;
    let hidden_unit = &receipts[0].leaf().unit().unwrap().clone();
    let people = [("Rae", DeskRole::Supervisor), ("Mail", DeskRole::Mailbox)];
    let desks = Headquarters::open(&stage.cluster, &people).await.unwrap();
    desks.admit_signing_keys(&stage.cluster).await.unwrap();
    let image = format!("%PDF a sheet with {PRECINCT_MARK} people").into_bytes();
    desks
        .send_photograph(&stage.cluster, hidden_unit, "image/jpeg", &image)
        .await
        .unwrap();
    let outsiders = outsiders(stage).await;
    let size = stage
        .cluster
        .statuses()
        .await
        .into_iter()
        .flatten()
        .map(|it| it.tree_size)
        .max()
        .unwrap();
    stage.cluster.wait_for_same_tree(size).await.unwrap();
    let units = vec![hidden_unit.to_string(), "S-1".to_owned()];
    let image = tlog::sha256(&image).to_hex();
    let targets = Targets {
        stage,
        api: stage.cluster.keyed_election.plan.nodes[0]
            .api_address
            .to_string(),
        units,
        receipts,
        image_hash: image,
        tree_size: size,
    };
    let calls = targets.calls();

    // This shows that the search finds each form of a figure, and it fills the node's caches with figures.
    let session = format!("Bearer {}", desks.sign_in(1, "desk").await.unwrap().token());
    let found = marked_routes(stage, &calls, &marks, Caller::Reader(&session)).await;
    for route in [
        "/tile/entries/{*path}",
        "/v1/results/events",
        "/v1/receipts/{handle}",
        "/v1/images/{image}",
        "/v1/headquarters/page",
        "/v1/headquarters/published",
        "/tally.v1.Results/WatchResults",
    ] {
        assert!(found.contains(route), "{route} is not in {found:?}");
    }
    for (caller, authorization) in outsiders {
        let found = marked_routes(
            stage,
            &calls,
            &marks,
            Caller::Outsider(authorization.as_deref()),
        )
        .await;
        assert_eq!(found, BTreeSet::new(), "with {caller}");
    }
    println!("figures {{\"calls_of_each_caller\":{}}}", calls.len());
    other_callers_are_refused(stage, &desks, hidden_unit).await;
    stream_ends_with_its_key(stage).await;
    operators_see_no_figure(stage, &targets.receipts[0], &marks).await;
    new_node_keeps_the_embargo(stage).await;
    spans_have_no_figure(stage, &collector, hidden_unit, &marks).await;
}

async fn stage_with_logs(collector: &Collector) -> Stage {
    let stage = embargoed_stage();
    // Searching the log of openraft takes longer than all calls.
    let level = if is_nightly() {
        "debug"
    } else {
        "info,node=debug,replica=debug"
    };
    stage
        .append_config(&format!(
            "\n[log]\nlevel = \"{level}\"\ntrace = \"trace.jsonl\"\n{}",
            collector.config_line()
        ))
        .unwrap();
    stage.start().await.unwrap()
}

async fn other_callers_are_refused(stage: &Stage, desks: &Headquarters, unit: &UnitId) {
    let name = KeyName::parse(&format!("{}/person/9", stage.cluster.election.id())).unwrap();
    let browser_key = SignerKey::from_seed(name, [9; 32]);
    let lines = format!(
        "role operator\nvkey {}\nreason desk",
        browser_key.verifier()
    );
    let enrolment = record_act(stage, Role::Registrar, "enrol", &lines).await;
    stage
        .cluster
        .wait_for_same_tree(enrolment.index().get() + 1)
        .await
        .unwrap();
    let keys = &stage.cluster.keyed_election.units[unit];
    let reader = &stage.keys_of(Role::Reader).unwrap()[0];
    let text = ReadRequest::new(header(stage, 0)).to_string();
    let forged = SignedNote::assemble(&text, vec![reader.sign("another text\n")]).unwrap();
    let node = HttpClient::of(stage, 1);
    let path = format!("/v1/units/{unit}");
    for (authorization, status) in [
        (signed_request(stage, reader, 0), 200),
        (signed_request(stage, &keys.chair, 0), 200),
        (signed_request(stage, &keys.secretary, 0), 403),
        (signed_request(stage, &browser_key, 0), 403),
        (format!("Note {}", b64::encode(forged.bytes())), 403),
        (
            format!("Bearer {}", desks.sign_in(2, "mail").await.unwrap().token()),
            403,
        ),
        ("Bearer invented".to_owned(), 403),
    ] {
        let answer = node
            .ask(
                Method::GET,
                &path,
                &[("authorization", &authorization)],
                &[],
            )
            .await;
        assert_eq!(answer.status, status, "{authorization}");
    }
    let public = node
        .get(&format!("/v1/receipts/{}", enrolment.code()))
        .await;
    assert_eq!(public.status, StatusCode::OK);
}

async fn stream_ends_with_its_key(stage: &Stage) {
    let reader = &stage.keys_of(Role::Reader).unwrap()[0];
    let node = HttpClient::of(stage, 1);
    let signed = signed_request(stage, reader, 0);
    let mut stream = node
        .open_event_stream(
            "/v1/results/events?unreleased=true",
            &[("authorization", &signed)],
        )
        .await;
    while !stream.chunk().await.unwrap().unwrap().ends_with(b"\n\n") {}
    revoke(stage, reader).await;
    assert!(!stream.text().await.unwrap().contains("event: results"));
    assert!(run_expecting_exit(stage, "doctor", 5).contains("has no reader"));
}

async fn operators_see_no_figure(stage: &Stage, receipt: &Receipt, marks: &MarkedFigures) {
    let cluster = &stage.cluster;
    let log = cluster
        .with_process(1, tests::process::ChildProcess::printed)
        .unwrap();
    let is_reader =
        |line: &&str| line.contains("reads under the embargo") && line.contains("reader-1");
    assert_eq!(log.lines().filter(is_reader).count(), 1);
    assert!(
        metric(stage, 1, "tally_embargo_overdue_seconds")
            .await
            .unwrap()
            > 600
    );
    for ordinal in cluster.ordinals() {
        let log = cluster
            .with_process(ordinal, tests::process::ChildProcess::printed)
            .unwrap();
        let trace =
            std::fs::read(cluster.node_folder(ordinal).unwrap().join("trace.jsonl")).unwrap();
        assert!(log.contains("DEBUG") && !marks.are_in(log.as_bytes()) && !marks.are_in(&trace));
        // `Debug` writes a note as a list of its bytes.
        assert!(!log.contains(
            format!("{:?}", PRECINCT_MARK.to_string().as_bytes()).trim_matches(['[', ']'])
        ));
    }
    let folder = &cluster.paths.folder;
    let operations = cluster.operations_address(1).unwrap();
    std::fs::write(folder.join("odd.receipt"), receipt.to_bytes()).unwrap();
    run_expecting_exit(
        stage,
        &format!("debug bundle --out debug.tar --operations {operations} --add odd.receipt"),
        0,
    );
    let bundle = std::fs::read_to_string(folder.join("debug.tar")).unwrap();
    assert!(bundle.contains("tally_units") && !marks.are_in(bundle.as_bytes()));
}

async fn spans_have_no_figure(
    stage: &Stage,
    collector: &Collector,
    unit: &UnitId,
    marks: &MarkedFigures,
) {
    let report_spans = async || {
        let mut spans = collector.spans();
        // A duration may equal a mark by chance.
        for span in &mut spans {
            span.attributes.retain(|it| !it.key.ends_with("_ns"));
        }
        Some(format!("{spans:?}")).filter(|spans| spans.contains(unit.as_str()))
    };
    let wait_limit = std::time::Duration::from_secs(30);
    let spans = stage
        .cluster
        .wait("the spans", wait_limit, report_spans)
        .await;
    assert!(!marks.are_in(spans.unwrap().as_bytes()));
}

async fn new_node_keeps_the_embargo(stage: &Stage) {
    let cluster = &stage.cluster;
    let folder = stage.folder().join("spares");
    let (mut spares, connections, _) = prepare_and_register(cluster, &[4], &folder).await.unwrap();
    spares.start(4).unwrap();
    wait_until_up(cluster, &connections, "n4").await.unwrap();
    admin_controls(stage, &connections, 0)
        .add_member("n4")
        .await
        .unwrap();
    let refused = async || match auditor::log::fetch::fetch_log(&connections, 3).await {
        Ok(leaves) => {
            assert_eq!(leaves.len(), 0);
            None
        }
        Err(error) => error.embargo_notice().map(drop),
    };
    cluster
        .wait(
            "the new node's refusal",
            std::time::Duration::from_secs(30),
            refused,
        )
        .await
        .unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn released_and_current_nodes_keep_one_embargo() {
    let stage = embargoed_stage();
    let cluster = &stage.cluster;
    cluster
        .start_program(1, &released_node::newest_binary())
        .unwrap();
    cluster.start_node(2).unwrap();
    cluster.start_node(3).unwrap();
    cluster.open_log().await.unwrap();
    let size = stage.send_report(0).await.unwrap().receipt.index().get() + 1;
    cluster.wait_for_same_tree(size).await.unwrap();
    for node in 0..3 {
        let log = auditor::log::fetch::fetch_log(&cluster.connections, node).await;
        let error = log.unwrap_err();
        assert!(error.embargo_notice().is_some(), "node {node}: {error}");
    }
}
