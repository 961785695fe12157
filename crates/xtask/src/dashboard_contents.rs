//! The contents of the dashboards. `cargo xtask dashboards` writes them. One test compares the files, and another
//! evaluates every expression on a Prometheus that watches a real cluster.

use crate::panels::{Dashboard, Panel};

pub(crate) fn all() -> [Dashboard; 4] {
    [night(), cluster(), node(), intake()]
}

/// How many more nodes may be lost, as reported by the leader that a majority follows.
const QUORUM_MARGIN: &str = "max(tally_quorum_margin{job=\"tally\"} and on (instance) tally_raft_is_leader{job=\"tally\"} == 1 and on (instance) tally_raft_has_leader{job=\"tally\"} == 1) or max(tally_quorum_margin{job=\"tally\"})";

const RECEIPTS_MEDIAN: &str = "histogram_quantile(0.5, sum by (le) (rate(tally_receipt_latency_seconds_bucket{job=\"tally\"}[$__rate_interval])))";
const RECEIPTS_P99: &str = "histogram_quantile(0.99, sum by (le) (rate(tally_receipt_latency_seconds_bucket{job=\"tally\"}[$__rate_interval])))";

fn alerts_panel() -> Panel {
    let alerts = "max by (alertname, severity, instance) (ALERTS{alertstate=\"firing\", alertname!=\"Watchdog\"})";
    Panel::table([
        "Alerts",
        "What fires now; normally nothing. Each name leads to its runbook.",
    ])
    .query(alerts, "firing")
}

/// The canary's verdict, made worse by an urgent alert that it has not seen. Without a verdict it is red.
fn verdict_panel() -> Panel {
    let verdict = "max by (headline) (tally_canary_verdict)";
    let alert = "label_replace(0.5 * group(ALERTS{severity=\"page\", alertstate=\"firing\"}), \"headline\", \"Chairs get receipts, but an alert fires\", \"\", \"\")";
    let unknown = "label_replace(vector(2), \"headline\", \"It is not known whether chairs get receipts\", \"\", \"\")";
    Panel::headline(
        [
            "Do chairs get receipts?",
            "The headline of the health page. Normally it is green.",
        ],
        &format!(
            "topk(1, {verdict} or ({alert} and on () {verdict}) or ({unknown} unless on () {verdict}))"
        ),
    )
}

/// What the canary and the backup service see from outside the nodes.
fn watcher_panels() -> [Panel; 8] {
    let stat = Panel::stat_without_nodes;
    [
        stat(["Last test receipt", "The age of the canary's last receipt; normally below a minute."], "time() - max(tally_canary_last_success_timestamp_seconds)").unit("s").low_is_good(90.0, 180.0),
        stat(["Cards' machines down", "Machines behind the cards' addresses that serve no page; normally 0."], "sum(1 - tally_canary_machine_up)").low_is_good(1.0, 2.0),
        stat(["Changed scripts or totals", "1 if phones get other scripts, or a node publishes other totals; always 0."], "max({__name__=~\"tally_canary_scripts_changed|tally_canary_totals_differ\"})").low_is_good(1.0, 1.0),
        stat(["Lost log", "1 if the log lacks entries that it had; always 0."], "max({__name__=~\"tally_canary_log_lost|tally_backup_log_lost\"})").low_is_good(1.0, 1.0),
        stat(["Age of readers' results", "Normally some seconds. There is no data if the address gives no results."], "max(tally_canary_results_age_seconds and tally_canary_results_up == 1)").unit("s").low_is_good(15.0, 30.0),
        stat(["Age of the backup", "Normally below a quarter of an hour."], "time() - max(tally_backup_last_success_timestamp_seconds)").unit("s").low_is_good(1_800.0, 3_600.0),
        Panel::time_series(["Test reports and backups", "Normally one test report a minute gets its receipt within a second, and nothing fails."])
            .query("sum by (result) (increase(tally_canary_reports_total[5m])) / 5", "test reports a minute, {{result}}")
            .query("max(tally_canary_roundtrip_seconds)", "seconds for the last receipt")
            .query("max(tally_canary_failed_since_success)", "failed test reports in a row")
            .query("max(tally_backup_failed_since_success)", "failed backups in a row"),
        Panel::time_series(["Entries in the newest backup", "Normally it catches up with the log every quarter of an hour."])
            .query("max(tally_backup_leaves)", "backup")
            .query("max(tally_tree_size{job=\"tally\"})", "log"),
    ]
}

/// For the room from which the night is run.
fn night() -> Dashboard {
    let reported_query =
        "max(sum by (instance) (tally_units{job=\"tally\", standing!=\"silent\"}))";
    let reports_per_minute =
        "max(sum by (instance) (delta(tally_units{job=\"tally\", standing!=\"silent\"}[5m]))) / 5";
    let longest_wait = "max(tally_clock_timestamp_seconds{job=\"tally\"} - tally_receipts_pending_since_timestamp_seconds{job=\"tally\"} and tally_receipts_pending{job=\"tally\"} > 0 and tally_raft_has_leader{job=\"tally\"} == 1) or 0 * (max(tally_raft_has_leader{job=\"tally\"}) == 1)";
    Dashboard {
        name: "night",
        title: "the night",
        panels: [
            verdict_panel(),
            Panel::stat(
                ["Reported, of all precincts", "The share of precincts with a report. It only rises."],
                "max(job:tally_units_reported:ratio)",
            )
            .unit("percentunit")
            .decimals(1),
            Panel::stat(["Precincts reported", "Precincts with a report. The number only rises."], reported_query),
            Panel::stat(["Precincts a minute", "Over the last five minutes. It is 0 before and after the rush."], reports_per_minute)
                .decimals(1),
            Panel::stat(
                ["Precincts under review", "Precincts that wait for a person. A few are normal."],
                "max(tally_units{job=\"tally\", standing=\"held\"})",
            )
            .low_is_good(1.0, 50.0),
            Panel::stat(["Longest wait for a receipt", "For how long recorded reports have waited without any receipt; normally 0. Reports that no node records are missing here."], longest_wait)
                .unit("s")
                .low_is_good(2.0, 10.0),
            Panel::stat(["Nodes that may still fail", "How many more may stop before reporting stops: normally 1 of three, or 2 of five. At -1 it has stopped."], QUORUM_MARGIN)
                .high_is_good(0.0, 1.0),
        ].into_iter().chain(watcher_panels()).chain([
            alerts_panel(),
            Panel::time_series(["Precincts by standing", "Precincts normally move from silent to received, and then to verified."]).query(
                "max by (standing) (tally_units{job=\"tally\"})",
                "{{standing}}",
            ),
            Panel::time_series(["From sent to receipted", "The time on a node from a report to its receipt; normally below a second."])
                .unit("s")
                .query(RECEIPTS_MEDIAN, "half")
                .query(RECEIPTS_P99, "99 of 100"),
        ]).collect(),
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
            Panel::table(["Nodes", "Each node as it is now. Normally all are up and cosign, one leads, and all run one version."])
                .query("up{job=\"tally\"}", "up|bool_yes_no")
                .query("max by (instance) (tally_raft_is_leader{job=\"tally\"})", "leads|bool_yes_no")
                .query("1 - max by (instance) (tally_cosigning_stopped{job=\"tally\"})", "cosigns|bool_yes_no")
                .query("max by (instance, version) (tally_build_info{job=\"tally\"})", "runs|bool_yes_no")
                .query("min by (instance) (tally_store_free_bytes{job=\"tally\"})", "free disk|bytes")
                .query(certificate_left, "certificate left|s"),
            alerts_panel(),
            Panel::table(["Problems", "The problems of the health page, by their runbooks; normally none."])
                .query("max by (runbook, node) (tally_canary_problem)", "open|bool_yes_no"),
            Panel::table(["Certificates at the public addresses", "Normally each has more than 14 days left."])
                .query("min by (address, machine) (tally_canary_certificate_expiry_timestamp_seconds) - time()", "left|s"),
            Panel::time_series(["Round trips between nodes", "A probe of 9 kB and its answer. Normally steady, and near the round trip that setup has measured."])
                .unit("s")
                .query("tally_peer_round_trip_seconds{job=\"tally\"}", "{{instance}} to {{peer}}"),
            Panel::time_series(["Failed self-checks", "How many of its checks each node fails; normally none. The health page says why."])
                .query("sum by (instance) (tally_check_failed{job=\"tally\"})", "{{instance}}"),
            Panel::time_series(["Nodes that may still fail", "How many more may stop before reporting stops: normally 1 of three, or 2 of five. At -1 it has stopped."]).query(QUORUM_MARGIN, "nodes"),
            Panel::time_series(["Entries behind the leader", "Log entries that a follower lacks; normally near 0."])
                .query("max by (peer) (tally_raft_replication_lag_entries{job=\"tally\"})", "{{peer}}"),
            Panel::time_series(["Changes of leader in five minutes", "Normally 0. A failure or a restart of the leader causes one or two."])
                .query("max(increase(tally_raft_leader_changes_total{job=\"tally\"}[5m]))", "changes"),
            Panel::time_series(["Log made durable, 99 of 100", "How long a disk takes for a flush; normally below 50 ms."]).unit("s").query(fsync_p99, "{{instance}}"),
            Panel::time_series(["Rounds of cosigning, 99 of 100", "How long the leader takes to collect a majority of signatures; normally below 0.2 s."]).unit("s").query(cosign_p99, "{{instance}}"),
            Panel::time_series(["Cosignatures", "The answers to the leader's requests for signatures. Normally every node signs."]).unit("reqps").query(
                "sum by (node, result) (rate(tally_cosignatures_total{job=\"tally\"}[$__rate_interval]))",
                "{{node}} {{result}}",
            ),
            Panel::time_series(["Clocks against each other", "How far another node's clock is ahead; normally within a second or two."])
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
            Panel::time_series(["Checks that do not pass", "1 while a node fails this check; normally all are 0."]).query(
                "max by (instance, check) (tally_check_failed{job=\"tally\", instance=~\"$instance\"})",
                "{{instance}} {{check}}",
            ),
            Panel::time_series(["Processor", "The node's use of one core; normally far below 100 %."]).unit("percentunit").query(
                "rate(process_cpu_seconds_total{job=\"tally\", instance=~\"$instance\"}[$__rate_interval])",
                "{{instance}}",
            ),
            Panel::time_series(["Memory", "The node's memory. It normally grows slowly, and stays far below the machine's."])
                .unit("bytes")
                .query("process_resident_memory_bytes{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::time_series(["Free disk", "Room on the node's disk. Below 1 GiB an alert fires."])
                .unit("bytes")
                .query("tally_store_free_bytes{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::time_series(["Log", "The newest entry and the newest applied one. Normally both lines are the same on all nodes."])
                .query("tally_raft_last_log_index{job=\"tally\", instance=~\"$instance\"}", "{{instance}} last")
                .query("tally_raft_applied_index{job=\"tally\", instance=~\"$instance\"}", "{{instance}} applied"),
            Panel::time_series(["Entries applied, 99 of 100 batches", "How long a node takes to count new entries; normally some milliseconds."]).unit("s").query(apply_p99, "{{instance}}"),
            Panel::time_series(["Connections", "Open connections of phones, readers and programs. They normally follow the number of people."])
                .query("tally_api_connections{job=\"tally\", instance=~\"$instance\"}", "{{instance}}"),
            Panel::time_series(["Open files", "The share of its limit that the node uses; normally below half."]).query(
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
            Panel::stat(["Reports a second", "Calls with a report or another signed act. Before the night these are only test reports."], "sum(rate(tally_submissions_total{job=\"tally\"}[1m]))").decimals(1),
            Panel::stat(["Without an answer", "Calls that found no leader in time, or were turned away unread; normally none."], "max(job:tally_submissions_failed:ratio1m) or vector(0)")
                .unit("percentunit")
                .low_is_good(0.01, 0.1),
            Panel::stat(["Receipts waiting", "Recorded reports that no majority has signed yet; normally a few at most."], "max(tally_receipts_pending{job=\"tally\"})"),
            Panel::time_series(["Submissions by outcome", "What became of each call. Normally none is unavailable or rejected."]).unit("reqps").query(
                "sum by (outcome) (rate(tally_submissions_total{job=\"tally\"}[$__rate_interval]))",
                "{{outcome}}",
            ),
            Panel::time_series(["From sent to receipted", "The time on a node from a report to its receipt; normally below a second."])
                .unit("s")
                .query(RECEIPTS_MEDIAN, "half")
                .query(RECEIPTS_P99, "99 of 100"),
            Panel::time_series(["Refusals by reason", "Reports that the nodes have read and refused. Single ones are normal."]).unit("reqps").query(
                "sum by (code) (rate(tally_refusals_total{job=\"tally\"}[$__rate_interval]))",
                "{{code}}",
            ),
            Panel::time_series(["Refused before processing", "Calls that met a node's limit. In the lane submit there are normally none."]).unit("reqps").query(
                "sum by (lane, reason) (rate(tally_admission_rejected_total{job=\"tally\"}[$__rate_interval]))",
                "{{lane}} {{reason}}",
            ),
            Panel::time_series(["Headquarters: how long the oldest has waited", "Normally below 15 minutes for calls, 10 for photographs and reviews, and 2 for the mailbox."])
                .unit("s")
                .query("max by (queue) (tally_queue_oldest_seconds{job=\"tally\"})", "{{queue}}")
                .query("max(tally_mailbox_silent_seconds{job=\"tally\"})", "the mailbox, unread"),
            Panel::time_series(["Headquarters: waiting items", "The length of each queue. It normally falls again after the rush."]).query(
                "max by (queue) (tally_queue_waiting{job=\"tally\"})",
                "{{queue}}",
            ),
            Panel::time_series(["Passed on to the leader", "Reports that a follower has forwarded. Failures are normal only while the leader changes."]).unit("reqps").query(
                "sum by (result) (rate(tally_forwarded_total{job=\"tally\"}[$__rate_interval]))",
                "{{result}}",
            ),
            Panel::time_series(["Files of results withheld", "Files that failed their check in the last five minutes; normally none."]).query(
                "sum by (format) (increase(tally_exports_failed_total{job=\"tally\"}[5m]))",
                "{{format}}",
            ),
        ],
    }
}
