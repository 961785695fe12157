//! The contents of the dashboards. `cargo xtask dashboards` writes them. One test compares the files, and another
//! evaluates every expression on a Prometheus that watches a real cluster.

use crate::panels::{Board, Panel};

/// All of them.
pub(crate) fn all() -> [Board; 4] {
    [night(), cluster(), node(), intake()]
}

/// How many more nodes may be lost, as reported by the leader that a majority follows.
const MARGIN: &str = "max(tally_quorum_margin{job=\"tally\"} and on (instance) tally_raft_is_leader{job=\"tally\"} == 1 and on (instance) tally_raft_has_leader{job=\"tally\"} == 1) or max(tally_quorum_margin{job=\"tally\"})";

const RECEIPTS_MEDIAN: &str = "histogram_quantile(0.5, sum by (le) (rate(tally_receipt_latency_seconds_bucket{job=\"tally\"}[$__rate_interval])))";
const RECEIPTS_SLOWEST: &str = "histogram_quantile(0.99, sum by (le) (rate(tally_receipt_latency_seconds_bucket{job=\"tally\"}[$__rate_interval])))";

fn firing() -> Panel {
    let alerts = "max by (alertname, severity, instance) (ALERTS{alertstate=\"firing\", alertname!=\"Watchdog\"})";
    Panel::rows("Alerts")
        .says("What fires now. Each name leads to its runbook.")
        .ask(alerts, "firing")
}

/// For the room from which the night is run.
fn night() -> Board {
    let reported = "max(sum by (instance) (tally_units{job=\"tally\", standing!=\"silent\"}))";
    let minute =
        "max(sum by (instance) (delta(tally_units{job=\"tally\", standing!=\"silent\"}[5m]))) / 5";
    let waited = "max(tally_clock_timestamp_seconds{job=\"tally\"} - tally_receipts_pending_since_timestamp_seconds{job=\"tally\"} and tally_receipts_pending{job=\"tally\"} > 0 and tally_raft_has_leader{job=\"tally\"} == 1) or 0 * (max(tally_raft_has_leader{job=\"tally\"}) == 1)";
    Board {
        name: "night",
        title: "the night",
        panels: vec![
            Panel::figure(
                "Reported, of all precincts",
                "max(job:tally_units_reported:ratio)",
            )
            .unit("percentunit")
            .decimals(1),
            Panel::figure("Precincts reported", reported),
            Panel::figure("Precincts a minute", minute)
                .decimals(1)
                .says("Over the last five minutes."),
            Panel::figure(
                "Precincts under review",
                "max(tally_units{job=\"tally\", standing=\"held\"})",
            )
            .says("Precincts that wait for a person.")
            .low_is_good(1.0, 50.0),
            Panel::figure("Longest wait for a receipt", waited)
                .says("Since recorded reports wait and none of them gets a receipt.")
                .unit("s")
                .low_is_good(2.0, 10.0),
            Panel::figure("Nodes that may still fail", MARGIN)
                .says("How many more may stop before reporting stops; -1: it has stopped.")
                .high_is_good(0.0, 1.0),
            firing(),
            Panel::lines("Precincts by standing").ask(
                "max by (standing) (tally_units{job=\"tally\"})",
                "{{standing}}",
            ),
            Panel::lines("From sent to receipted")
                .unit("s")
                .ask(RECEIPTS_MEDIAN, "half")
                .ask(RECEIPTS_SLOWEST, "99 of 100"),
        ],
    }
}

/// For the operators of the nodes.
fn cluster() -> Board {
    let certificate = "min by (instance) (tally_certificate_expiry_timestamp_seconds{job=\"tally\"} - on (instance) group_left () tally_clock_timestamp_seconds{job=\"tally\"})";
    let round = "histogram_quantile(0.99, sum by (le, instance) (rate(tally_cosign_round_seconds_bucket{job=\"tally\"}[$__rate_interval])))";
    let fsync = "histogram_quantile(0.99, sum by (le, instance) (rate(tally_log_fsync_duration_seconds_bucket{job=\"tally\"}[$__rate_interval])))";
    Board {
        name: "cluster",
        title: "the cluster",
        panels: vec![
            Panel::rows("Nodes")
                .says("A row for each node, as it is now.")
                .ask("up{job=\"tally\"}", "up|bool_yes_no")
                .ask("max by (instance) (tally_raft_is_leader{job=\"tally\"})", "leads|bool_yes_no")
                .ask("1 - max by (instance) (tally_cosigning_stopped{job=\"tally\"})", "cosigns|bool_yes_no")
                .ask("max by (instance, version) (tally_build_info{job=\"tally\"})", "runs|bool_yes_no")
                .ask("min by (instance) (tally_store_free_bytes{job=\"tally\"})", "free disk|bytes")
                .ask(certificate, "certificate left|s"),
            firing(),
            Panel::lines("Failed self-checks")
                .says("Checks that do not pass, by node; `/readyz?verbose` says why.")
                .ask("sum by (instance) (tally_check_failed{job=\"tally\"})", "{{instance}}"),
            Panel::lines("Nodes that may still fail").ask(MARGIN, "nodes"),
            Panel::lines("Entries behind the leader")
                .ask("max by (peer) (tally_raft_replication_lag_entries{job=\"tally\"})", "{{peer}}"),
            Panel::lines("Changes of leader in five minutes")
                .ask("max(increase(tally_raft_leader_changes_total{job=\"tally\"}[5m]))", "changes"),
            Panel::lines("Log made durable, 99 of 100").unit("s").ask(fsync, "{{instance}}"),
            Panel::lines("Rounds of cosigning, 99 of 100").unit("s").ask(round, "{{instance}}"),
            Panel::lines("Cosignatures").unit("reqps").ask(
                "sum by (node, result) (rate(tally_cosignatures_total{job=\"tally\"}[$__rate_interval]))",
                "{{node}} {{result}}",
            ),
            Panel::lines("Clocks against each other")
                .unit("s")
                .ask("tally_peer_clock_skew_seconds{job=\"tally\"}", "{{instance}} and {{peer}}"),
        ],
    }
}

/// One machine, or all of them side by side.
fn node() -> Board {
    let apply = "histogram_quantile(0.99, sum by (le, instance) (rate(tally_apply_duration_seconds_bucket{job=\"tally\", instance=~\"$instance\"}[$__rate_interval])))";
    Board {
        name: "node",
        title: "a node",
        panels: vec![
            Panel::lines("Checks that do not pass").ask(
                "max by (instance, check) (tally_check_failed{job=\"tally\", instance=~\"$instance\"})",
                "{{instance}} {{check}}",
            ),
            Panel::lines("Processor").unit("percentunit").ask(
                "rate(process_cpu_seconds_total{job=\"tally\", instance=~\"$instance\"}[$__rate_interval])",
                "{{instance}}",
            ),
            Panel::lines("Memory")
                .unit("bytes")
                .ask("process_resident_memory_bytes{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::lines("Free disk")
                .unit("bytes")
                .ask("tally_store_free_bytes{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::lines("Log")
                .ask("tally_raft_last_log_index{job=\"tally\", instance=~\"$instance\"}", "{{instance}} last")
                .ask("tally_raft_applied_index{job=\"tally\", instance=~\"$instance\"}", "{{instance}} applied"),
            Panel::lines("Entries applied, 99 of 100 batches").unit("s").ask(apply, "{{instance}}"),
            Panel::lines("Connections")
                .ask("tally_api_connections{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::lines("Open files").ask(
                "process_open_fds{job=\"tally\", instance=~\"$instance\"} / process_max_fds{job=\"tally\", instance=~\"$instance\"}",
                "{{instance}}",
            ).unit("percentunit"),
        ],
    }
}

/// What chairs send, and the results.
fn intake() -> Board {
    Board {
        name: "intake",
        title: "the intake",
        panels: vec![
            Panel::figure("Reports a second", "sum(rate(tally_submissions_total{job=\"tally\"}[1m]))").decimals(1),
            Panel::figure("Without an answer", "max(job:tally_submissions_failed:ratio1m) or vector(0)")
                .says("Calls that found no leader in time, or were turned away unread.")
                .unit("percentunit")
                .low_is_good(0.01, 0.1),
            Panel::figure("Receipts waiting", "max(tally_receipts_pending{job=\"tally\"})")
                .says("Recorded, not yet cosigned by a majority."),
            Panel::lines("Submissions by outcome").unit("reqps").ask(
                "sum by (outcome) (rate(tally_submissions_total{job=\"tally\"}[$__rate_interval]))",
                "{{outcome}}",
            ),
            Panel::lines("From sent to receipted")
                .unit("s")
                .ask(RECEIPTS_MEDIAN, "half")
                .ask(RECEIPTS_SLOWEST, "99 of 100"),
            Panel::lines("Refusals by reason").unit("reqps").ask(
                "sum by (code) (rate(tally_refusals_total{job=\"tally\"}[$__rate_interval]))",
                "{{code}}",
            ),
            Panel::lines("Refused before processing").unit("reqps").ask(
                "sum by (lane, reason) (rate(tally_admission_rejected_total{job=\"tally\"}[$__rate_interval]))",
                "{{lane}} {{reason}}",
            ),
            Panel::lines("Headquarters: how long the oldest has waited")
                .says("Calls for a quarter of an hour, photographs and precincts under review for ten minutes wake somebody.")
                .unit("s")
                .ask("max by (queue) (tally_queue_oldest_seconds{job=\"tally\"})", "{{queue}}")
                .ask("max(tally_mailbox_silent_seconds{job=\"tally\"})", "the mailbox, unread"),
            Panel::lines("Headquarters: waiting items").ask(
                "max by (queue) (tally_queue_waiting{job=\"tally\"})",
                "{{queue}}",
            ),
            Panel::lines("Passed on to the leader").unit("reqps").ask(
                "sum by (result) (rate(tally_forwarded_total{job=\"tally\"}[$__rate_interval]))",
                "{{result}}",
            ),
            Panel::lines("Files of results withheld").ask(
                "sum by (format) (increase(tally_exports_failed_total{job=\"tally\"}[5m]))",
                "{{format}}",
            ),
        ],
    }
}
