//! Reports an empty sheet, as a chair would. If no receipt comes, operators know it before the chairs do.

use std::time::{Duration, Instant};

use caucus::{Refusal, SubmissionId, Unit, UnitKind, Worksheet};
use cluster_client::retry::Delivery;
use cluster_client::{CliError, CliResult, Client, Exit, OrFail, chair};
use receipt::leaf::Submission;
use receipt::{Leaf, Receipt};
use serde::Serialize;
use tlog::{LeafHash, SignedNote, SignerKey};

use crate::exposition::{Runs, counters, duration_gauge, gauge};
use crate::health::CanaryState;
use crate::members::poll_until;

/// How long the canary waits for a node that knows its last report. No node answers while there is no leader.
const LEADER_CHANGE_TIMEOUT: Duration = Duration::from_secs(2);

/// How often a report is signed again because another canary was first.
const MAX_COLLISIONS: usize = 8;

/// The canary's chair, connected to the cluster.
#[derive(Debug)]
pub struct Reporter<'k> {
    key: &'k SignerKey,
    pub unit: Unit,
    pub client: Client,
}

/// The report that the next one corrects.
#[derive(Debug)]
pub struct LastReport {
    pub hash: LeafHash,
    pub seq: u64,
    pub worksheet: Worksheet,
}

#[derive(Debug, Serialize)]
pub struct ReceiptedReport {
    pub unit: String,
    pub leaf_index: u64,
    /// The time from the first byte sent to the verified receipt.
    pub milliseconds: u64,
}

impl<'k> Reporter<'k> {
    /// Fails unless the unit's county sends no delegates, so that a sheet of zeros changes no result.
    pub fn new(key: &'k SignerKey, unit: Unit, client: Client) -> CliResult<Self> {
        let roster = client.election().latest_version().roster();
        let is_test_unit = matches!(&unit.kind, UnitKind::Precinct { county, .. }
            if roster.county(county).is_some_and(caucus::County::is_worth_nothing));
        if !is_test_unit {
            return Err(CliError::usage(format!("people may meet at `{}`", unit.id))
                .why("the canary needs a precinct whose county sends no delegates to the state convention")
                .advise("`docs/ceremony.md` has the two lines for the roster"));
        }
        Ok(Self { key, unit, client })
    }

    /// Sends the empty sheet as a correction of the previous one, and waits for the receipt. `find_last` asks the nodes
    /// for that one; its argument says whether a stale answer will do.
    pub async fn send_report(
        &self,
        find_last: impl AsyncFn(bool) -> CliResult<Option<LastReport>>,
    ) -> CliResult<ReceiptedReport> {
        let mut retries_left = 0..MAX_COLLISIONS;
        loop {
            let find = async || find_last(false).await;
            let last = match poll_until(LEADER_CHANGE_TIMEOUT, find).await {
                Ok(last) => last,
                // A slow leader confirms no read in time, but chairs still get receipts.
                Err(failure) => Some(find_last(true).await.ok().flatten().ok_or(failure)?),
            };
            let note = self.sign_next(last)?;
            let started_at = Instant::now();
            let delivery = self.client.submit_signed(&note).await;
            let is_collision = matches!(&delivery, Delivery::Refused { refusal, .. } if refusal.code == Refusal::IdReuse.code());
            if is_collision && retries_left.next().is_some() {
                continue;
            }
            let elapsed = started_at.elapsed();
            return Ok(ReceiptedReport {
                unit: self.unit.id.to_string(),
                leaf_index: receipt_of(delivery)?.index().get(),
                milliseconds: u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX),
            });
        }
    }

    /// A correction's id follows from the report that it corrects. So if two canaries correct the same one, the nodes
    /// refuse the second. With an id of its own, that one would be a rival, which puts the test line under review.
    fn sign_next(&self, current: Option<LastReport>) -> CliResult<SignedNote> {
        let election = self.client.election();
        let rules = election.latest_version().rules().of_unit(&self.unit);
        let unit = &self.unit.id;
        if let Some(current) = &current
            && !current.worksheet.is_zero()
        {
            let what = format!("`{unit}` has a report with people: the canary would replace it");
            let advice = "give the key of a precinct that exists only for the canary";
            return Err(CliError::usage(what).advise(advice));
        }
        let mut header = chair::header_now(election);
        let previous = current
            .as_ref()
            .map_or_else(|| election.genesis().as_bytes(), |it| it.hash.as_bytes());
        header.id = SubmissionId::from_bytes(previous.first_chunk().copied().unwrap_or_default());
        let seq = current.as_ref().map_or(1, |it| it.seq.saturating_add(1));
        let empty_sheet = Worksheet::new(rules.cells().map(|cell| (cell, 0)), Vec::new());
        let report = Submission {
            seq,
            supersedes: current.map(|report| report.hash),
            ..chair::first_report(header, unit, empty_sheet)
        };
        chair::sign(&Leaf::from(report), &[self.key])
            .or_fail(Exit::Failed, "the empty sheet cannot be signed")
    }
}

fn receipt_of(delivery: Delivery<Receipt>) -> CliResult<Receipt> {
    match delivery {
        Delivery::Receipted(delivery_receipt) => Ok(delivery_receipt.receipt),
        Delivery::Refused { refusal, .. } => {
            Err(CliError::new(Exit::Refused, "the report was refused").why(refusal.message))
        }
        Delivery::NoReceiptYet(pending) => {
            let failure = CliError::new(Exit::NoAnswer, "no receipt came in time");
            Err(failure.why_each(pending.failures.values()))
        }
    }
}

/// What the health page shows of a canary that reports at this interval.
pub fn state(runs: &Runs, every_seconds: u64) -> CanaryState {
    let stats = runs.counts();
    CanaryState {
        every_seconds,
        last_receipt_at: stats.last_success.map(|(time, _)| time.get()),
        failure_streak: stats.failure_streak,
    }
}

/// The measure of a run is its milliseconds.
pub fn encode_metrics(runs: &Runs) -> String {
    let stats = runs.counts();
    let reports = counters(
        "tally_canary_reports_total",
        "Reports of the canary, by whether a receipt came that verifies.",
        "result",
        &[("receipted", stats.succeeded), ("failed", stats.failed)],
    );
    let help = "Reports without a receipt since the last that got one.";
    let streak = stats.failure_streak;
    let failures = gauge("tally_canary_failed_since_success", help, streak);
    let last_success = stats.last_success.map(|(time, elapsed)| {
        let help = "When the last receipt came.";
        let name = "tally_canary_last_success_timestamp_seconds";
        let time = gauge(name, help, time.get());
        let help = "How long the last receipt took.";
        let elapsed = Duration::from_millis(elapsed);
        time + &duration_gauge("tally_canary_roundtrip_seconds", help, elapsed)
    });
    reports + &failures + &last_success.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use tlog::UnixSeconds;

    use super::*;

    #[test]
    fn prometheus_sees_how_often_it_failed_since_the_last_receipt() {
        let stats = Runs::default();
        stats.record(None, UnixSeconds::new(10));
        stats.record(Some(1_045), UnixSeconds::new(20));
        stats.record(None, UnixSeconds::new(30));
        stats.record(None, UnixSeconds::new(40));
        let text = encode_metrics(&stats);
        for line in [
            "tally_canary_reports_total{result=\"receipted\"} 1",
            "tally_canary_reports_total{result=\"failed\"} 3",
            "tally_canary_failed_since_success 2",
            "tally_canary_last_success_timestamp_seconds 20",
            "tally_canary_roundtrip_seconds 1.045",
        ] {
            assert!(text.lines().any(|it| it == line), "{line}: {text}");
        }
    }
}
