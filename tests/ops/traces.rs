//! The spans that an OpenTelemetry collector receives for a report.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tests::collector::Collector;
use tests::stage::Stage;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_is_one_trace_from_the_door_through_the_leader_to_the_receipt() {
    let collector = Collector::start().unwrap();
    let stage = Stage::prepare(6, 3).unwrap();
    let collector_config = format!("\n[log]\n{}", collector.config_line());
    stage.append_config(&collector_config).unwrap();
    let stage = stage.start().await.unwrap();
    // Each report goes to another node first, so some are forwarded.
    for n in 0..6 {
        stage.send_report(n).await.unwrap();
    }
    let expected_spans = ["call", "examine", "forward", "forwarded", "receipt"];
    let found = async || {
        let mut spans_by_trace = BTreeMap::<_, BTreeSet<_>>::new();
        for span in collector.spans() {
            spans_by_trace
                .entry(span.trace_id)
                .or_default()
                .insert(span.name);
        }
        let mut traces = spans_by_trace.values();
        traces
            .any(|names| expected_spans.iter().all(|name| names.contains(*name)))
            .then_some(())
    };
    let wait_limit = Duration::from_secs(20);
    let found = stage
        .cluster
        .wait("a trace over two nodes", wait_limit, found)
        .await;
    assert!(found.is_ok(), "{:?}", collector.spans());
}
