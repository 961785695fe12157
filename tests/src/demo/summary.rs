//! The summary of the demo, for people and as one line of JSON.

use std::fmt;
use std::time::Duration;

use hdrhistogram::Histogram;
use serde::Serialize;
use testkit::Night;

use super::check::{CheckResults, PartResults};
use super::feed::ReplayCheck;
use super::headquarters::SignInLinks;
use super::night::{NightTimeline, millis};
use super::observe::AlertTimes;
use super::options::DemoOptions;
use super::recount::Recount;
use crate::audit::alignments;

/// Everything measured and checked.
#[derive(Debug, Serialize)]
pub struct Summary {
    schema: &'static str,
    seed: u64,
    nodes: u64,
    units: usize,
    reports: usize,
    receipts: usize,
    receipts_verified: usize,
    lost: usize,
    duplicates: usize,
    roots_equal: bool,
    totals_equal_recomputed: bool,
    exports_checked: Vec<&'static str>,
    failover_gap_ms: u64,
    reports_per_s: u64,
    latency_ms: Latency,
    leader_killed: u64,
    leader_after: u64,
    tree_size: u64,
    root: String,
    node_memory_mib: Vec<u64>,
    units_held: u64,
    /// With contests, those of the first one.
    results: Vec<GroupRow>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    contests: Vec<ContestTotals>,
    /// The headline of one count that divides national delegates.
    #[serde(skip_serializing_if = "Option::is_none")]
    delegates: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    feed: Option<ReplayCheck>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) recount: Option<Recount>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) observed: Option<AlertTimes>,
    pub(super) elapsed_ms: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) kept: Option<KeptCluster>,
    /// Receipts that did not verify, with the reason.
    receipts_failed: Vec<String>,
}

#[derive(Debug, Clone, Copy, Serialize)]
struct Latency {
    p50: f64,
    p99: f64,
    max: f64,
}

/// The final figures of one contest.
#[derive(Debug, Serialize)]
struct ContestTotals {
    contest: String,
    contest_name: String,
    units: u64,
    headline: String,
    results: Vec<GroupRow>,
}

fn headline(part: &PartResults) -> String {
    let ranking = part
        .shown
        .summary
        .as_ref()
        .and_then(|it| it.ranking.as_ref());
    ranking.map_or_default(|it| it.headline.clone())
}

impl ContestTotals {
    fn of(part: &PartResults) -> Option<Self> {
        let contest = part.rules.contest_heading()?;
        Some(Self {
            headline: headline(part),
            contest: contest.id.to_string(),
            contest_name: contest.name.clone(),
            units: part.shown.units_total,
            results: results(part),
        })
    }
}

/// One group's final figures.
#[derive(Debug, Serialize)]
struct GroupRow {
    group: String,
    #[serde(flatten)]
    figures: GroupFigures,
}

#[derive(Debug, Serialize)]
#[serde(untagged)]
enum GroupFigures {
    Award {
        first_alignment: u64,
        final_alignment: u64,
        sde: String,
    },
    Count {
        votes: u64,
    },
}

/// The addresses of a cluster that is kept, and commands to use it.
#[derive(Debug, Serialize)]
pub(super) struct KeptCluster {
    pub apis: Vec<String>,
    pub operations: Vec<String>,
    pub commands: Vec<String>,
    pub stop: String,
    /// The process of each node, then those that watch them.
    pub processes: Vec<u32>,
    /// Addresses for a browser on this machine: the pages of all nodes, then the first node's results page, a chair's
    /// page with her card, and the verifier.
    pub pages: Vec<String>,
    pub board: String,
    pub chair: String,
    pub verifier: String,
    pub health: String,
    /// Headquarters' desks, with valid cards.
    pub headquarters: Option<SignInLinks>,
    /// The address where Prometheus shows its alerts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alerts: Option<String>,
}

impl Summary {
    pub(super) fn new(
        options: &DemoOptions,
        night: &Night,
        timeline: &NightTimeline,
        check_results: CheckResults,
        feed: Option<ReplayCheck>,
    ) -> Self {
        let status = check_results.statuses.first();
        Self {
            schema: "tally.demo/v1",
            seed: options.seed,
            nodes: options.nodes,
            units: night.reports.len(),
            reports: night.report_batches().map(<[_]>::len).sum(),
            receipts: check_results.receipts.file_count,
            receipts_verified: check_results.receipts.verified.len(),
            lost: check_results.lost,
            duplicates: check_results.duplicates,
            roots_equal: check_results.roots_equal,
            totals_equal_recomputed: check_results.totals_equal_recomputed,
            exports_checked: check_results.matching_formats.clone(),
            failover_gap_ms: millis(timeline.failover_gap()),
            reports_per_s: rate(timeline.receipted.len(), timeline.duration),
            latency_ms: Latency::of(timeline),
            leader_killed: timeline.old_and_new_leader.0,
            leader_after: timeline.old_and_new_leader.1,
            tree_size: status.map_or(0, |status| status.tree_size),
            root: status.map_or_default(|status| hex(&status.root)),
            node_memory_mib: check_results
                .resident_kib
                .iter()
                .map(|kib| kib.div_ceil(1024))
                .collect(),
            units_held: check_results.units_held,
            results: check_results.parts.first().map_or_default(results),
            contests: check_results
                .parts
                .iter()
                .filter_map(ContestTotals::of)
                .collect(),
            delegates: (check_results.parts.first().filter(|it| {
                it.rules.contest_heading().is_none()
                    && it.rules.first_contest().delegate_rule_of_count().is_some()
            }))
            .map(headline),
            feed,
            recount: None,
            observed: None,
            elapsed_ms: 0,
            kept: None,
            receipts_failed: check_results.receipts.failed,
        }
    }

    pub fn all_passed(&self) -> bool {
        self.receipts == self.reports
            && self.receipts_verified == self.reports
            && self.lost == 0
            && self.duplicates == 0
            && self.roots_equal
            && self.totals_equal_recomputed
            && self.exports_checked.len() == results::Format::ALL.len()
            && self.leader_killed != self.leader_after
            && !matches!(self.recount, Some(Recount::Failed { .. }))
            && self.feed.as_ref().is_none_or(ReplayCheck::all_equal)
    }

    /// Formats the summary as one line of JSON.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_else(|error| format!("{{\"error\":\"{error}\"}}"))
    }
}

/// The rows of the groups, the largest first.
fn results(part: &PartResults) -> Vec<GroupRow> {
    let rules = &part.rules;
    let rows = part.recomputed.statewide.iter().filter_map(|row| {
        let group = rules.group(row.group.as_ref()?)?;
        let result = row.sum_of(rules, rules.form().result_sum());
        let (sort_key, figures) = if rules.award().is_some() {
            let [first_alignment, final_alignment] = alignments(rules, row);
            let figures = GroupFigures::Award {
                first_alignment,
                final_alignment,
                sde: row.sde.decimal(4),
            };
            ((Some(&row.sde), final_alignment), figures)
        } else {
            ((None, result), GroupFigures::Count { votes: result })
        };
        let group = group.name.clone();
        Some((sort_key, GroupRow { group, figures }))
    });
    let mut rows: Vec<_> = rows.collect();
    rows.sort_by(|(one, _), (other, _)| other.cmp(one));
    rows.into_iter().map(|(_, row)| row).collect()
}

impl Latency {
    /// The latencies from the first sending to the verified receipt, in milliseconds.
    fn of(timeline: &NightTimeline) -> Self {
        let mut histogram = Histogram::<u64>::new_with_bounds(1, 60_000_000, 3).ok();
        for receipted in &timeline.receipted {
            let elapsed = receipted.receipted_at.saturating_sub(receipted.sent_at);
            if let Some(histogram) = &mut histogram {
                histogram.saturating_record(u64::try_from(elapsed.as_micros()).unwrap_or(u64::MAX));
            }
        }
        let at = |quantile: f64| {
            let micros = histogram
                .as_ref()
                .map_or(0, |all| all.value_at_quantile(quantile));
            Duration::from_micros(micros).as_secs_f64() * 1000.0
        };
        Self {
            p50: at(0.5),
            p99: at(0.99),
            max: at(1.0),
        }
    }
}

impl Summary {
    /// The course of the night, its checks and its result. They are known before the recount.
    pub(super) fn night_text(&self) -> impl fmt::Display {
        fmt::from_fn(|f| {
            self.write_night(f)?;
            self.write_checks(f)?;
            self.write_results(f)?;
            self.feed.iter().try_for_each(|feed| write!(f, "{feed}"))
        })
    }

    /// The recount and everything else that follows the night's result, with the verdict on all checks.
    pub fn closing_text(&self) -> impl fmt::Display {
        fmt::from_fn(|f| {
            if let Some(recount) = &self.recount {
                writeln!(f, "  {recount}")?;
            }
            if let Some(observed) = &self.observed {
                write!(f, "{observed}")?;
            }
            self.write_kept(f)?;
            let verdict = if self.all_passed() {
                "All checks passed"
            } else {
                "SOME CHECKS FAILED"
            };
            let seconds = Duration::from_millis(self.elapsed_ms).as_secs_f64();
            write!(f, "\n{verdict}, in {seconds:.1} s.")
        })
    }

    fn write_night(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            units,
            nodes,
            leader_killed: killed,
            leader_after: after,
            ..
        } = self;
        let Latency { p50, p99, max } = self.latency_ms;
        let memory: Vec<String> = self.node_memory_mib.iter().map(u64::to_string).collect();
        writeln!(f, "The night")?;
        writeln!(f, "  {units} units reported to {nodes} nodes.")?;
        writeln!(
            f,
            "  n{killed} led and was killed, n{after} took over, n{killed} came back."
        )?;
        let gap = self.failover_gap_ms;
        writeln!(
            f,
            "  Longest time without a receipt around the kill: {gap} ms."
        )?;
        let rate = self.reports_per_s;
        writeln!(
            f,
            "  {rate} receipts a second; half within {p50:.1} ms, 99 of 100 within {p99:.0} ms, \
             all within {max:.0} ms."
        )?;
        writeln!(
            f,
            "  Memory of the nodes at rest: {} MiB.",
            memory.join(", ")
        )
    }

    fn write_checks(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mark = |passed: bool| if passed { "✓" } else { "✗" };
        let Self {
            reports,
            receipts_verified: verified,
            lost,
            duplicates,
            tree_size,
            ..
        } = self;
        let all = mark(verified == reports);
        writeln!(f, "\nAfterwards")?;
        writeln!(
            f,
            "  {all} {verified} of {reports} receipts verify with the bundle alone"
        )?;
        for reason in self.receipts_failed.iter().take(5) {
            writeln!(f, "      {reason}")?;
        }
        let durability_mark = mark(*lost == 0 && *duplicates == 0);
        writeln!(
            f,
            "  {durability_mark} {lost} reports lost, {duplicates} counted twice"
        )?;
        let roots = mark(self.roots_equal);
        writeln!(
            f,
            "  {roots} every node has the root of its {tree_size} leaves"
        )?;
        let totals = mark(self.totals_equal_recomputed);
        writeln!(
            f,
            "  {totals} every node shows the totals computed from the leaves"
        )?;
        let formats = self.exports_checked.join(", ");
        let exports = mark(self.exports_checked.len() == results::Format::ALL.len());
        writeln!(
            f,
            "  {exports} its files ({formats}) match the leaves, cell by cell"
        )?;
        let under_review = self.units_held;
        writeln!(
            f,
            "  – {under_review} units are under review, because their sheets contradict themselves"
        )
    }

    fn write_results(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.contests.is_empty() {
            Self::write_rows(f, "", &self.results)?;
            return self
                .delegates
                .iter()
                .try_for_each(|it| writeln!(f, "  {it}"));
        }
        let mut contests = self.contests.iter();
        contests.try_for_each(|it| {
            Self::write_rows(f, &it.contest_name, &it.results)?;
            writeln!(f, "  {}", it.headline)
        })
    }

    fn write_rows(f: &mut fmt::Formatter<'_>, title: &str, rows: &[GroupRow]) -> fmt::Result {
        // The longest names of contests and their candidates fit.
        let width = if title.is_empty() { 18 } else { 36 };
        let headings = match rows.first().map(|row| &row.figures) {
            Some(GroupFigures::Count { .. }) => format!("{:>16}", "votes"),
            Some(GroupFigures::Award { .. }) | None => format!(
                "{:>16} {:>16} {:>26}",
                "first alignment", "final alignment", "state delegate equivalents"
            ),
        };
        writeln!(f, "\n  {title:<width$} {headings}")?;
        for GroupRow { group, figures } in rows {
            match figures {
                GroupFigures::Award {
                    first_alignment: first,
                    final_alignment: last,
                    sde,
                } => writeln!(f, "  {group:<width$} {first:>16} {last:>16} {sde:>26}")?,
                GroupFigures::Count { votes } => writeln!(f, "  {group:<width$} {votes:>16}")?,
            }
        }
        Ok(())
    }

    fn write_kept(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(kept_cluster) = &self.kept else {
            return Ok(());
        };
        writeln!(f, "\nThe cluster is up: {}", kept_cluster.apis.join(", "))?;
        writeln!(f, "Metrics: {}", kept_cluster.operations.join(", "))?;
        writeln!(f, "Try:")?;
        for command in &kept_cluster.commands {
            writeln!(f, "  {command}")?;
        }
        writeln!(f, "End it:\n  {}", kept_cluster.stop)?;
        writeln!(f, "\nOpen in a browser:")?;
        writeln!(f, "  the results page          {}", kept_cluster.board)?;
        writeln!(f, "  a chair's page, her card  {}", kept_cluster.chair)?;
        writeln!(f, "  check any receipt         {}", kept_cluster.verifier)?;
        writeln!(f, "  the health page           {}", kept_cluster.health)?;
        if let Some(links) = &kept_cluster.headquarters {
            writeln!(
                f,
                "Headquarters, each with a card; the first use chooses a PIN of four digits:"
            )?;
            for (role, addresses) in [
                ("operator", &links.operators),
                ("reviewer", &links.reviewers),
                ("publisher", &links.publishers),
            ] {
                for address in addresses {
                    writeln!(f, "  {role:<25} {address}")?;
                }
            }
            writeln!(f, "  {:<25} {}", "supervisor", links.supervisor)?;
            writeln!(
                f,
                "After sign-in, two registrars admit the signing keys of people without a card:"
            )?;
            writeln!(f, "  {}", links.admit)?;
        }
        match &kept_cluster.alerts {
            Some(alerts) => writeln!(f, "  alerts and their runbooks {alerts}"),
            None => Ok(()),
        }
    }
}

fn rate(count: usize, elapsed: Duration) -> u64 {
    let count = u128::try_from(count).unwrap_or(u128::MAX);
    let millis = elapsed.as_millis().max(1);
    u64::try_from(count * 1000 / millis).unwrap_or(u64::MAX)
}

fn hex(bytes: &[u8]) -> String {
    use fmt::Write as _;
    bytes.iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}
