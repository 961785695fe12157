//! The contents of the dashboards. `cargo xtask dashboards` writes them. One test compares the files, and another
//! evaluates every expression on a Prometheus that watches a real cluster.

use crate::panels::{Dashboard, Panel};

/// All of them.
pub(crate) fn all() -> [Dashboard; 4] {
    [night(), cluster(), node(), intake()]
}

/// How many more nodes may be lost, as reported by the leader that a majority follows.
const QUORUM_MARGIN: &str = "max(tally_quorum_margin{job=\"tally\"} and on (instance) tally_raft_is_leader{job=\"tally\"} == 1 and on (instance) tally_raft_has_leader{job=\"tally\"} == 1) or max(tally_quorum_margin{job=\"tally\"})";

const RECEIPTS_MEDIAN: &str = "histogram_quantile(0.5, sum by (le) (rate(tally_receipt_latency_seconds_bucket{job=\"tally\"}[$__rate_interval])))";
const RECEIPTS_P99: &str = "histogram_quantile(0.99, sum by (le) (rate(tally_receipt_latency_seconds_bucket{job=\"tally\"}[$__rate_interval])))";

fn alerts_panel() -> Panel {
    let alerts = "max by (alertname, severity, instance) (ALERTS{alertstate=\"firing\", alertname!=\"Watchdog\"})";
    Panel::table("Alerts")
        .description("What fires now. Each name leads to its runbook.")
        .query(alerts, "firing")
}

/// For the room from which the night is run.
fn night() -> Dashboard {
    let reported = "max(sum by (instance) (tally_units{job=\"tally\", standing!=\"silent\"}))";
    let reports_per_minute =
        "max(sum by (instance) (delta(tally_units{job=\"tally\", standing!=\"silent\"}[5m]))) / 5";
    let longest_wait = "max(tally_clock_timestamp_seconds{job=\"tally\"} - tally_receipts_pending_since_timestamp_seconds{job=\"tally\"} and tally_receipts_pending{job=\"tally\"} > 0 and tally_raft_has_leader{job=\"tally\"} == 1) or 0 * (max(tally_raft_has_leader{job=\"tally\"}) == 1)";
    Dashboard {
        name: "night",
        title: "the night",
        panels: vec![
            Panel::stat(
                "Reported, of all precincts",
                "max(job:tally_units_reported:ratio)",
            )
            .unit("percentunit")
            .decimals(1),
            Panel::stat("Precincts reported", reported),
            Panel::stat("Precincts a minute", reports_per_minute)
                .decimals(1)
                .description("Over the last five minutes."),
            Panel::stat(
                "Precincts under review",
                "max(tally_units{job=\"tally\", standing=\"held\"})",
            )
            .description("Precincts that wait for a person.")
            .low_is_good(1.0, 50.0),
            Panel::stat("Longest wait for a receipt", longest_wait)
                .description("Since recorded reports wait and none of them gets a receipt.")
                .unit("s")
                .low_is_good(2.0, 10.0),
            Panel::stat("Nodes that may still fail", QUORUM_MARGIN)
                .description("How many more may stop before reporting stops; -1: it has stopped.")
                .high_is_good(0.0, 1.0),
            alerts_panel(),
            Panel::time_series("Precincts by standing").query(
                "max by (standing) (tally_units{job=\"tally\"})",
                "{{standing}}",
            ),
            Panel::time_series("From sent to receipted")
                .unit("s")
                .query(RECEIPTS_MEDIAN, "half")
                .query(RECEIPTS_P99, "99 of 100"),
        ],
    }
}

/// For the operators of the nodes.
fn cluster() -> Dashboard {
    let certificate_left = "min by (instance) (tally_certificate_expiry_timestamp_seconds{job=\"tally\"} - on (instance) group_left () tally_clock_timestamp_seconds{job=\"tally\"})";
    let cosign_p99 = "histogram_quantile(0.99, sum by (le, instance) (rate(tally_cosign_round_seconds_bucket{job=\"tally\"}[$__rate_interval])))";
    let fsync_p99 = "histogram_quantile(0.99, sum by (le, instance) (rate(tally_log_fsync_duration_seconds_bucket{job=\"tally\"}[$__rate_interval])))";
    Dashboard {
        name: "cluster",
        title: "the cluster",
        panels: vec![
            Panel::table("Nodes")
                .description("A row for each node, as it is now.")
                .query("up{job=\"tally\"}", "up|bool_yes_no")
                .query("max by (instance) (tally_raft_is_leader{job=\"tally\"})", "leads|bool_yes_no")
                .query("1 - max by (instance) (tally_cosigning_stopped{job=\"tally\"})", "cosigns|bool_yes_no")
                .query("max by (instance, version) (tally_build_info{job=\"tally\"})", "runs|bool_yes_no")
                .query("min by (instance) (tally_store_free_bytes{job=\"tally\"})", "free disk|bytes")
                .query(certificate_left, "certificate left|s"),
            alerts_panel(),
            Panel::time_series("Failed self-checks")
                .description("Checks that do not pass, by node; `/readyz?verbose` says why.")
                .query("sum by (instance) (tally_check_failed{job=\"tally\"})", "{{instance}}"),
            Panel::time_series("Nodes that may still fail").query(QUORUM_MARGIN, "nodes"),
            Panel::time_series("Entries behind the leader")
                .query("max by (peer) (tally_raft_replication_lag_entries{job=\"tally\"})", "{{peer}}"),
            Panel::time_series("Changes of leader in five minutes")
                .query("max(increase(tally_raft_leader_changes_total{job=\"tally\"}[5m]))", "changes"),
            Panel::time_series("Log made durable, 99 of 100").unit("s").query(fsync_p99, "{{instance}}"),
            Panel::time_series("Rounds of cosigning, 99 of 100").unit("s").query(cosign_p99, "{{instance}}"),
            Panel::time_series("Cosignatures").unit("reqps").query(
                "sum by (node, result) (rate(tally_cosignatures_total{job=\"tally\"}[$__rate_interval]))",
                "{{node}} {{result}}",
            ),
            Panel::time_series("Clocks against each other")
                .unit("s")
                .query("tally_peer_clock_skew_seconds{job=\"tally\"}", "{{instance}} and {{peer}}"),
        ],
    }
}

/// One machine, or all of them side by side.
fn node() -> Dashboard {
    let apply_p99 = "histogram_quantile(0.99, sum by (le, instance) (rate(tally_apply_duration_seconds_bucket{job=\"tally\", instance=~\"$instance\"}[$__rate_interval])))";
    Dashboard {
        name: "node",
        title: "a node",
        panels: vec![
            Panel::time_series("Checks that do not pass").query(
                "max by (instance, check) (tally_check_failed{job=\"tally\", instance=~\"$instance\"})",
                "{{instance}} {{check}}",
            ),
            Panel::time_series("Processor").unit("percentunit").query(
                "rate(process_cpu_seconds_total{job=\"tally\", instance=~\"$instance\"}[$__rate_interval])",
                "{{instance}}",
            ),
            Panel::time_series("Memory")
                .unit("bytes")
                .query("process_resident_memory_bytes{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::time_series("Free disk")
                .unit("bytes")
                .query("tally_store_free_bytes{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::time_series("Log")
                .query("tally_raft_last_log_index{job=\"tally\", instance=~\"$instance\"}", "{{instance}} last")
                .query("tally_raft_applied_index{job=\"tally\", instance=~\"$instance\"}", "{{instance}} applied"),
            Panel::time_series("Entries applied, 99 of 100 batches").unit("s").query(apply_p99, "{{instance}}"),
            Panel::time_series("Connections")
                .query("tally_api_connections{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::time_series("Open files").query(
                "process_open_fds{job=\"tally\", instance=~\"$instance\"} / process_max_fds{job=\"tally\", instance=~\"$instance\"}",
                "{{instance}}",
            ).unit("percentunit"),
        ],
    }
}

/// What chairs send, and the results.
fn intake() -> Dashboard {
    Dashboard {
        name: "intake",
        title: "the intake",
        panels: vec![
            Panel::stat("Reports a second", "sum(rate(tally_submissions_total{job=\"tally\"}[1m]))").decimals(1),
            Panel::stat("Without an answer", "max(job:tally_submissions_failed:ratio1m) or vector(0)")
                .description("Calls that found no leader in time, or were turned away unread.")
                .unit("percentunit")
                .low_is_good(0.01, 0.1),
            Panel::stat("Receipts waiting", "max(tally_receipts_pending{job=\"tally\"})")
                .description("Recorded, not yet cosigned by a majority."),
            Panel::time_series("Submissions by outcome").unit("reqps").query(
                "sum by (outcome) (rate(tally_submissions_total{job=\"tally\"}[$__rate_interval]))",
                "{{outcome}}",
            ),
            Panel::time_series("From sent to receipted")
                .unit("s")
                .query(RECEIPTS_MEDIAN, "half")
                .query(RECEIPTS_P99, "99 of 100"),
            Panel::time_series("Refusals by reason").unit("reqps").query(
                "sum by (code) (rate(tally_refusals_total{job=\"tally\"}[$__rate_interval]))",
                "{{code}}",
            ),
            Panel::time_series("Refused before processing").unit("reqps").query(
                "sum by (lane, reason) (rate(tally_admission_rejected_total{job=\"tally\"}[$__rate_interval]))",
                "{{lane}} {{reason}}",
            ),
            Panel::time_series("Headquarters: how long the oldest has waited")
                .description("Calls for a quarter of an hour, photographs and precincts under review for ten minutes wake somebody.")
                .unit("s")
                .query("max by (queue) (tally_queue_oldest_seconds{job=\"tally\"})", "{{queue}}")
                .query("max(tally_mailbox_silent_seconds{job=\"tally\"})", "the mailbox, unread"),
            Panel::time_series("Headquarters: waiting items").query(
                "max by (queue) (tally_queue_waiting{job=\"tally\"})",
                "{{queue}}",
            ),
            Panel::time_series("Passed on to the leader").unit("reqps").query(
                "sum by (result) (rate(tally_forwarded_total{job=\"tally\"}[$__rate_interval]))",
                "{{result}}",
            ),
            Panel::time_series("Files of results withheld").query(
                "sum by (format) (increase(tally_exports_failed_total{job=\"tally\"}[5m]))",
                "{{format}}",
            ),
        ],
    }
}
