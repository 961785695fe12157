//! All metrics of a node, in one struct. `metrics.txt`, next to this crate's manifest, lists their names: dashboards
//! and alert rules are checked against it, and renaming one is a breaking change.

use caucus::{Refusal, Standing};
use headquarters::Queue;
use ledger::Effect;
use prometheus::process_collector::ProcessCollector;
use prometheus::{Opts, Registry, TextEncoder};
use receipt::ReceiptLevel;
use results::{Download, Format};

use crate::telemetry::instruments::{
    Builder, Counter, CounterByEnum, CounterByName, DurationGauge, DurationGaugeByName, Gauge,
    GaugeByEnum, GaugeByName, Timer,
};
use crate::telemetry::labels::{
    CertificateUse, CosignResult, DeskAccess, ForwardResult, ImageRefusal, Label, Lane, NodeCheck,
    RejectReason,
};
use crate::telemetry::output;

/// The registry refused a metric or could not be written out.
#[derive(Debug, thiserror::Error)]
#[error("metrics registry: {0}")]
pub struct MetricsError(#[from] prometheus::Error);

/// Declares the metrics and how they are made, from one table: a field, its kind, the name and the labels of its
/// series, and its meaning.
macro_rules! metrics {
    ($($field:ident: $kind:ty = $make:ident $(::<$label:ty>)? ($name:literal $(, $series:expr)*), $help:literal;)+) => {
        /// The metrics of one node. Cheap to share behind an `Arc`; every field is safe to use from any thread.
        #[derive(Debug)]
        pub struct Metrics {
            registry: Registry,
            $(#[doc = $help] pub $field: $kind,)+
        }

        impl Metrics {
            /// Builds and registers every metric; every series of a closed set exists at zero from here on.
            pub fn new() -> Result<Self, MetricsError> {
                let registry = Registry::new();
                registry.register(Box::new(ProcessCollector::for_self()))?;
                let builder = |name: &str, help: &str| Builder { registry: &registry, options: Opts::new(name, help) };
                let metrics = Self {
                    $($field: builder($name, $help).$make $(::<$label>)? ($($series),*)?,)+
                    registry,
                };
                metrics.build_info.set(files::VERSION, 1);
                Ok(metrics)
            }
        }
    };
}

metrics! {
    submissions: CounterByName = named_counter("tally_submissions_total", "outcome", &submission_outcomes()),
        "Calls to submit a note, by what became of them.";
    refusals: CounterByName = named_counter("tally_refusals_total", "code", &Refusal::ALL_CODES),
        "Notes refused, by the code of the refusal.";
    admission_rejected: CounterByName =
        named_counter_by::<RejectReason>("tally_admission_rejected_total", ["lane", "reason"], &Lane::names()),
        "Calls turned away before any work, by lane and reason.";
    forwarded: CounterByEnum<ForwardResult> = counter_by("tally_forwarded_total", "result"),
        "Submissions passed on to the leader, by result.";
    receipt_latency: Timer = timer("tally_receipt_latency_seconds"),
        "From the arrival of a note to its receipt.";
    receipts_issued: Counter = counter("tally_receipts_issued_total"),
        "Receipts handed out as the answer to a submission.";
    receipts_pending: Gauge = gauge("tally_receipts_pending"),
        "Leaves above the newest checkpoint that a majority of nodes cosigned.";
    receipts_pending_since: Gauge = gauge("tally_receipts_pending_since_timestamp_seconds"),
        "By this node's clock, since when reports wait and none gets a receipt; 0 while none waits.";
    check_failed: GaugeByEnum<NodeCheck> = gauge_by("tally_check_failed", "check"),
        "1 while this line of /readyz?verbose is a failure or a warning.";
    ready: Gauge = gauge("tally_ready"),
        "1 while /readyz answers 200: this node can record reports.";
    clock: Gauge = gauge("tally_clock_timestamp_seconds"),
        "This node's clock; its other timestamps are to be compared with it.";
    apply_duration: Timer = timer("tally_apply_duration_seconds"),
        "One batch of log entries applied to the state.";
    log_fsync_duration: Timer = timer("tally_log_fsync_duration_seconds"),
        "One group of log entries made durable.";
    raft_has_leader: Gauge = gauge("tally_raft_has_leader"),
        "1 when a leader is known and a majority confirmed it within the last two seconds.";
    raft_is_leader: Gauge = gauge("tally_raft_is_leader"),
        "1 when this node leads.";
    raft_term: Gauge = gauge("tally_raft_term"),
        "The current term.";
    raft_leader_changes: Counter = counter("tally_raft_leader_changes_total"),
        "Changes of leader seen since this node started.";
    raft_leader_accusations: Counter = counter("tally_raft_leader_accusations_total"),
        "Times that this node has accused the leader, because reports waited too long.";
    raft_last_log_index: Gauge = gauge("tally_raft_last_log_index"),
        "Last entry in this node's log.";
    raft_committed_index: Gauge = gauge("tally_raft_committed_index"),
        "Last entry known to be committed.";
    raft_applied_index: Gauge = gauge("tally_raft_applied_index"),
        "Last entry applied.";
    raft_snapshot_index: Gauge = gauge("tally_raft_snapshot_index"),
        "Last entry covered by this node's snapshot.";
    raft_purged_index: Gauge = gauge("tally_raft_purged_index"),
        "Last entry purged from this node's log.";
    raft_replication_lag: GaugeByName = empty_gauge("tally_raft_replication_lag_entries", &["peer"]),
        "Entries a member lacks, as the leader knows it; 0 on the others.";
    witness_lag: GaugeByName = empty_gauge("tally_witness_lag_entries", &["witness"]),
        "Published leaves that an outside witness has not signed for; 0 where not leading.";
    witness_pending_since: GaugeByName = empty_gauge("tally_witness_pending_since_timestamp_seconds", &["witness"]),
        "By this node's clock, since when leaves wait and a witness signs nothing; 0 while none waits or where not leading.";
    witness_conflict: GaugeByName = empty_gauge("tally_witness_conflict", &["witness"]),
        "1 while an outside witness reports that it has signed another history of this log.";
    raft_quorum_ack_age: DurationGauge = duration_gauge("tally_raft_quorum_ack_age_seconds"),
        "Since a majority last acknowledged this leader; 0 on the others.";
    quorum_margin: Gauge = gauge("tally_quorum_margin"),
        "Voters that answer beyond the majority needed, as this node sees it; negative without a majority.";
    tree_size: Gauge = gauge("tally_tree_size"),
        "Leaves applied.";
    checkpoint_size: GaugeByName = named_gauge("tally_checkpoint_size", "level", &ReceiptLevel::ALL.map(ReceiptLevel::as_str)),
        "Size of the newest published checkpoint, by level.";
    checkpoint_age: DurationGauge = duration_gauge("tally_checkpoint_age_seconds"),
        "Since the newest checkpoint of receipt level was published.";
    cosign_round: Timer = timer("tally_cosign_round_seconds"),
        "One cosigning round, from the first question to publication.";
    cosignatures: CounterByName = named_counter_by::<CosignResult>("tally_cosignatures_total", ["node", "result"], &[]),
        "Answers in cosigning rounds, by node and result.";
    cosigning_stopped: Gauge = gauge("tally_cosigning_stopped"),
        "1 while this node refuses to cosign until an operator acts.";
    states_set_aside: Gauge = gauge("tally_states_set_aside"),
        "State databases that were found damaged at a start, kept under `damaged` in the data directory.";
    root_mismatch: Counter = counter("tally_root_mismatch_total"),
        "Signed tree heads that contradict this node's tree, or another one of the same size.";
    state_mismatch: Counter = counter("tally_state_mismatch_total"),
        "Times that another node's state differed from this node's after the same log entry, found again by a second comparison.";
    split_view_evidence: Counter = counter("tally_split_view_evidence_total"),
        "Evidence files written about two views of one log.";
    peer_round_trip: DurationGaugeByName = named_duration_gauge("tally_peer_round_trip_seconds", "peer"),
        "How long the last probe to a peer and its answer took, with 9 kB each; NaN if it failed.";
    peer_clock_skew: GaugeByName = empty_gauge("tally_peer_clock_skew_seconds", &["peer"]),
        "How far a peer's clock leads this node's.";
    units: GaugeByName = named_gauge("tally_units", "standing", &Standing::ALL.map(Standing::as_str)),
        "Precincts by standing, without the canary's unit.";
    reports_stalled: Gauge = gauge("tally_reports_stalled_seconds"),
        "For how long no further precinct has reported although many are due; 0 outside the election's hours.";
    queue_waiting: GaugeByName = named_gauge("tally_queue_waiting", "queue", &Queue::ALL.map(Queue::name)),
        "Items at headquarters that wait for a person.";
    queue_oldest: GaugeByName = named_gauge("tally_queue_oldest_seconds", "queue", &Queue::ALL.map(Queue::name)),
        "How long the oldest item has waited; for reviews, how long units have been under review with nobody working on any.";
    chairs: GaugeByName = empty_gauge("tally_chairs", &["county", "name"]),
        "Chairs of a county; only in the 14 days before the caucuses begin.";
    chairs_opened: GaugeByName = empty_gauge("tally_chairs_opened", &["county", "name"]),
        "Those of them who have opened their cards.";
    election_opens: Gauge = gauge("tally_election_opens_timestamp_seconds"),
        "When the caucuses begin.";
    embargo_overdue: Gauge = gauge("tally_embargo_overdue_seconds"),
        "For how long an embargo has lasted beyond the time of the first results; otherwise 0.";
    mailbox_silent: Gauge = gauge("tally_mailbox_silent_seconds"),
        "For how long no program has looked into the mailbox of photographs; 0 where none is signed in.";
    desk_access: CounterByEnum<DeskAccess> = counter_by("tally_desk_access_total", "event"),
        "Sign-ins at headquarters through this node, refused ones, admissions, and cards that were unlocked or taken out of use.";
    images_refused: CounterByEnum<ImageRefusal> = counter_by("tally_images_refused_total", "reason"),
        "Photographs that this node's disk did not take: `no_room` below the mark that keeps room for reports, `disk` when writing failed.";
    exports_failed: CounterByName = named_counter("tally_exports_failed_total", "format", &export_formats()),
        "Files of results that failed their check and are not offered, by format.";
    store_free: Gauge = gauge("tally_store_free_bytes"),
        "Bytes free on the file system of the data directory.";
    disk_stall: DurationGauge = duration_gauge("tally_disk_stall_seconds"),
        "How long the disk has finished no write although one waits.";
    certificate_expiry: GaugeByEnum<CertificateUse> = gauge_by("tally_certificate_expiry_timestamp_seconds", "use"),
        "When the certificate of a listener expires.";
    certificate_reload_failed: GaugeByEnum<CertificateUse> = gauge_by("tally_certificate_reload_failed", "use"),
        "1 while the files of a certificate cannot be used and the older one stays in use.";
    output_lines_dropped: Counter = counter("tally_log_lines_dropped_total"),
        "Lines of the node's output that were dropped, because its reader did not keep up.";
    api_connections: Gauge = gauge("tally_api_connections"),
        "Connections open on the API's port.";
    build_info: GaugeByName = named_gauge("tally_build_info", "version", &[files::VERSION]),
        "Constant 1 with the program's version.";
    election_info: GaugeByName = empty_gauge("tally_election_info", &["election", "kind"]),
        "Constant 1 with the election and whether it is live or a rehearsal.";
}

impl Metrics {
    /// Everything in the Prometheus text format, version 0.0.4.
    pub fn encode(&self) -> Result<String, MetricsError> {
        self.output_lines_dropped.add(output::take_dropped_count());
        Ok(TextEncoder::new().encode_to_string(&self.registry.gather())?)
    }
}

/// The ledger's outcomes; `unavailable` if the caller learns none in time, and `rejected` if a limit came first.
fn submission_outcomes() -> Vec<&'static str> {
    let mut outcomes = Effect::ALL.map(Effect::as_str).to_vec();
    outcomes.extend(["refused", "unavailable", "rejected"]);
    outcomes
}

fn export_formats() -> Vec<&'static str> {
    let mut formats = Format::ALL.map(Format::as_str).to_vec();
    formats.push(Download::Press.as_str());
    formats
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use prometheus::proto::{LabelPair, MetricFamily};

    use super::*;

    /// The text above the table.
    const MANUAL: &str = "\
# Metrics

For administrators who write alerts or dashboards. A node serves its metrics at `/metrics` on its operations port. If a
label has a fixed list of values, the series for each value exists from the start, at 0. Times (`…_timestamp_seconds`)
come from the node's own clock: compare them with its `tally_clock_timestamp_seconds`, not with `time()`.

The canary (port 7310) and the backups (port 7320) have their own:

| metric | kind | meaning |
| --- | --- | --- |
| `tally_canary_verdict` | gauge | The health page's verdict, with its `headline`: 0 is good, 1 a warning, 2 a failure. |
| `tally_canary_problem` | gauge | 1 for each of its problems, by `runbook` and `node`. |
| `tally_canary_reports_total` | counter | Reports, by whether a valid receipt came. |
| `tally_canary_failed_since_success` | gauge | Reports without a receipt since the last one with one. |
| `tally_canary_last_success_timestamp_seconds` | gauge | When the last receipt came. |
| `tally_canary_roundtrip_seconds` | gauge | How long it took. |
| `tally_canary_machine_up` | gauge | 1 if the chairs' page loads from this `machine` behind this `address` of the cards. |
| `tally_canary_certificate_expiry_timestamp_seconds` | gauge | When the certificate of that machine expires. |
| `tally_canary_scripts_changed` | gauge | 1 if an address of the cards serves other scripts than the canary's. |
| `tally_canary_totals_differ` | gauge | 1 if a node publishes other totals than most nodes. |
| `tally_canary_log_lost` | gauge | 1 if the log lacks leaves of a checkpoint that the canary has seen. |
| `tally_canary_results_up` | gauge | 1 if the readers' address gives results. |
| `tally_canary_results_age_seconds` | gauge | How old those results are. |
| `tally_backup_confirmed_complete` | gauge | 1 if a majority of the nodes has confirmed that the last backup was complete. |
| `tally_backup_failed_since_success` | gauge | Backups that failed since the last good one. |
| `tally_backup_last_success_timestamp_seconds` | gauge | When the last one was saved. |
| `tally_backup_leaves` | gauge | Entries of the log in it. |
| `tally_backup_log_lost` | gauge | 1 if the log lacks leaves of a checkpoint that the backup service has seen. |

## Of a node

| metric | kind | labels | meaning |
| --- | --- | --- | --- |
";

    fn metrics() -> Metrics {
        let metrics = Metrics::new().unwrap();
        metrics.election_info.set_pair("desk", "rehearsal", 1);
        for gauge in [
            &metrics.raft_replication_lag,
            &metrics.peer_clock_skew,
            &metrics.witness_lag,
            &metrics.witness_pending_since,
            &metrics.witness_conflict,
        ] {
            gauge.set("n2", 0);
        }
        metrics.peer_round_trip.set("n2", None);
        metrics
            .cosignatures
            .increment_with("n2", CosignResult::Signed);
        metrics.chairs.set_pair("polk", "Polk", 2);
        metrics.chairs_opened.set_pair("polk", "Polk", 1);
        metrics
    }

    /// Each metric as `name kind label,label`, sorted: the lines of `metrics.txt`.
    fn catalogue() -> Vec<String> {
        let families = metrics().registry.gather();
        let mut lines: Vec<String> = families.iter().map(catalogue_line).collect();
        lines.sort();
        lines
    }

    fn catalogue_line(family: &MetricFamily) -> String {
        let kind = format!("{:?}", family.get_field_type()).to_lowercase();
        let first_series = family.get_metric().iter().take(1);
        let labels = first_series.flat_map(|series| series.get_label().iter().map(LabelPair::name));
        let labels: Vec<&str> = labels.collect();
        let line = format!("{} {kind} {}", family.name(), labels.join(","));
        line.trim_end().to_owned()
    }

    /// With `UPDATE_GEN=1` a file is written instead of compared.
    fn assert_file_matches(path: &str, expected: &str) {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
        if std::env::var_os("UPDATE_GEN").is_some() {
            std::fs::write(&path, expected).unwrap();
        }
        let stored = std::fs::read_to_string(&path).unwrap_or_default();
        assert!(
            stored == expected,
            "run: UPDATE_GEN=1 cargo nextest run telemetry::"
        );
    }

    #[test]
    fn the_names_are_those_that_rules_and_dashboards_rely_on() {
        assert_file_matches("metrics.txt", &(catalogue().join("\n") + "\n"));
    }

    #[test]
    fn the_manual_has_every_metric_with_its_meaning() {
        let row = |family: &MetricFamily| {
            let line = catalogue_line(family);
            let mut words = line.split(' ');
            let name = words.next().unwrap();
            let kind = words.next().unwrap();
            let labels = words.next().unwrap_or_default().replace(',', ", ");
            let help = family.help().replace('|', "\\|");
            format!("| `{name}` | {kind} | {labels} | {help} |\n")
        };
        let rows: String = metrics().registry.gather().iter().map(row).collect();
        assert_file_matches("../docs/metrics.md", &(MANUAL.to_owned() + &rows));
    }

    #[test]
    fn every_series_of_a_closed_set_exists_before_anything_happened() {
        let text = metrics().encode().unwrap();
        for outcome in submission_outcomes() {
            let series = format!("tally_submissions_total{{outcome=\"{outcome}\"}} 0");
            assert!(text.contains(&series), "{series}");
        }
        assert!(text.contains("tally_admission_rejected_total{lane=\"read\",reason=\"rate\"} 0"));
        assert!(text.contains("tally_refusals_total{code=\"stale\"} 0"));
    }

    #[test]
    fn every_metric_of_ours_has_the_prefix_and_every_counter_its_suffix() {
        for line in catalogue() {
            let mut words = line.split(' ');
            let name = words.next().unwrap();
            let kind = words.next().unwrap();
            assert!(
                name.starts_with("tally_") || name.starts_with("process_"),
                "{name}"
            );
            assert_eq!(kind == "counter", name.ends_with("_total"), "{name}");
        }
    }
}
