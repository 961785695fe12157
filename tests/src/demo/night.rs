//! The course of the night. Chairs report in the order of their arrival. The leader is killed at 40 % of the reports,
//! and its node is started again at 70 %.

use std::collections::BTreeSet;
use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use cluster_client::Client;
use cluster_client::answer::Effect;
use cluster_client::clock::{Clock, SystemClock};
use drill::{Action, Step};
use futures::TryStreamExt;
use indicatif::{ProgressBar, ProgressStyle};
use receipt::leaf::Role;
use rehearsal::{Album, Chairs, Pace, StepReply};
use testkit::Night;
use tokio::sync::watch;

use super::options::DemoOptions;
use crate::chairs::{ChairClient, PATIENT_RETRIES, ReceiptedNote};
use crate::cluster::Cluster;
use crate::desks::Headquarters;

/// The leader is killed when this share of the reports has receipts.
const KILL_AT_PERCENT: usize = 40;
/// Its node is started again at this share.
const RESTART_AT_PERCENT: usize = 70;
/// The pause caused by the kill is looked for within this time before and after it.
const AROUND_THE_KILL: Duration = Duration::from_secs(5);

/// The events of the night. All times are from the demo's clock.
#[derive(Debug)]
pub(super) struct NightTimeline {
    /// Reports, in the order of their receipts.
    pub receipted: Vec<ReceiptedNote>,
    /// The leader at the beginning, and the one after the kill.
    pub old_and_new_leader: (u64, u64),
    /// When the leader was killed.
    pub killed_at: Duration,
    /// Time from the first report to the last receipt.
    pub duration: Duration,
}

impl NightTimeline {
    /// The longest time without a receipt around the kill.
    pub(super) fn failover_gap(&self) -> Duration {
        let from = self.killed_at.saturating_sub(AROUND_THE_KILL);
        let to = self.killed_at + AROUND_THE_KILL;
        let mut last = None;
        let mut longest = Duration::ZERO;
        for receipted in &self.receipted {
            let now = receipted.receipted_at;
            if let Some(last) = last
                && now >= from
                && last <= to
            {
                longest = longest.max(now.saturating_sub(last));
            }
            last = Some(now);
        }
        longest
    }
}

/// Whole milliseconds.
pub(super) fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Runs the night: every unit reports, and every report gets its receipt.
pub(super) async fn play(
    cluster: &mut Cluster,
    night: &Night,
    folder: &Path,
    options: &DemoOptions,
) -> anyhow::Result<NightTimeline> {
    let keyed_election = Arc::clone(&cluster.keyed_election);
    let client = Client::new(cluster.connections.clone(), Arc::clone(&cluster.election));
    let chair_client = ChairClient::open(client, folder)?;
    let clock = chair_client.clock;
    let units = keyed_election.units.iter();
    let keys = units.map(|(unit, keys)| (unit, [&keys.chair, &keys.secretary]));
    let chairs = Chairs {
        client: chair_client.inner,
        headquarters: Headquarters::desks_at(&cluster.connections, cluster)?,
        retry_timeout: PATIENT_RETRIES.time_limit,
        outbox: chair_client.outbox,
        keys: keys.collect(),
        album: Album::default(),
        id_seed: options.seed,
        clock,
    };
    publish(cluster, folder).await?;
    let reports = night.report_batches().map(<[_]>::len).sum();
    let bar = progress(reports, options);
    let (count, receipt_count) = watch::channel(0);

    let started = clock.monotonic();
    let (receipted, fault) = tokio::try_join!(
        report_all(&chairs, night, options, |done| {
            bar.inc(1);
            count.send_replace(done);
        }),
        kill_and_restart(cluster, &clock, reports, receipt_count, &bar),
    )?;
    let elapsed = clock.monotonic().saturating_sub(started);
    bar.finish_and_clear();
    Ok(NightTimeline {
        receipted,
        old_and_new_leader: fault.leaders,
        killed_at: fault.killed_at,
        duration: elapsed,
    })
}

/// Two publishers release all results as they come in. Their note is kept in a folder next to the chairs' outbox.
async fn publish(cluster: &Cluster, folder: &Path) -> anyhow::Result<()> {
    let client = Client::new(cluster.connections.clone(), Arc::clone(&cluster.election));
    let publisher_client = ChairClient::open(client, &folder.with_extension("publishers"))?;
    let publishers = cluster.keyed_election.people.get(&Role::Publisher);
    publisher_client
        .publish_all(publishers.context("there are no publishers")?)
        .await?;
    Ok(())
}

/// Lets every chair report in the order of arrival, a limited number at a time. Afterwards some chairs correct their
/// reports.
async fn report_all(
    chairs: &Chairs<'_>,
    night: &Night,
    options: &DemoOptions,
    on_progress: impl Fn(usize),
) -> anyhow::Result<Vec<ReceiptedNote>> {
    let steps = night
        .report_batches()
        .flatten()
        .enumerate()
        .map(|(number, report)| Step {
            number,
            at: Duration::ZERO,
            unit: &report.unit,
            action: Action::Report(&report.worksheet),
        });
    let pace = Pace {
        elapsed: Duration::MAX,
        finished_steps: BTreeSet::new(),
        max_in_flight: options.chairs.into(),
    };
    let mut reports_stream = pin!(chairs.play(steps.collect(), &pace));
    let mut all = Vec::new();
    while let Some(outcome) = reports_stream
        .try_next()
        .await
        .map_err(anyhow::Error::msg)?
    {
        let StepReply::Receipted(effect, receipt) = outcome.answer else {
            bail!("unit {}: {:?}", outcome.step.unit, outcome.answer);
        };
        ensure!(
            effect != Effect::Rival,
            "a chair's own report was recorded as a rival"
        );
        all.push(ReceiptedNote {
            effect,
            receipt: *receipt,
            head: None,
            sent_at: outcome.sent_at,
            receipted_at: outcome.answered_at,
        });
        on_progress(all.len());
    }
    Ok(all)
}

/// The fault that the cluster had to survive.
struct Failover {
    leaders: (u64, u64),
    killed_at: Duration,
}

/// Kills the leader and starts its node again at the given shares of the reports.
async fn kill_and_restart(
    cluster: &mut Cluster,
    clock: &SystemClock,
    reports: usize,
    mut receipt_count: watch::Receiver<usize>,
    bar: &ProgressBar,
) -> anyhow::Result<Failover> {
    receipt_count
        .wait_for(|done| done * 100 >= reports * KILL_AT_PERCENT)
        .await?;
    let first = cluster.leader().await.context("no node leads")?;
    let killed_at = clock.monotonic();
    cluster.kill(first).await?;
    bar.set_message(format!("n{first}, the leader, was killed"));

    receipt_count
        .wait_for(|done| done * 100 >= reports * RESTART_AT_PERCENT)
        .await?;
    // In a small night, all receipts may have come before the kill.
    let second = cluster
        .wait(
            "a leader after the kill",
            PATIENT_RETRIES.time_limit,
            async || cluster.leader().await,
        )
        .await?;
    cluster.start_node(first)?;
    bar.set_message(format!("n{second} leads, n{first} was started again"));
    Ok(Failover {
        leaders: (first, second),
        killed_at,
    })
}

fn progress(reports: usize, options: &DemoOptions) -> ProgressBar {
    if options.json {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template("{bar:40} {pos}/{len} receipts  {elapsed}  {msg}")
        .unwrap_or_else(|_| ProgressStyle::default_bar());
    ProgressBar::new(u64::try_from(reports).unwrap_or(u64::MAX)).with_style(style)
}
