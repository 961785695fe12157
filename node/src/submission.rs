//! The path of a note through the node:
//!
//! | step | where | purpose |
//! | --- | --- | --- |
//! | enter | `front/middleware.rs` | takes a permit before any signature is checked |
//! | propose | [`propose`] | rejects invalid notes after one check; a majority stores authentic ones, and every node
//! judges them |
//! | route | [`leader`] | finds the leader, so that clients need not know it |
//! | batch | [`batches`] | lets a busy leader propose many notes together |
//! | receipt | [`receipt`] | waits for the first published checkpoint that covers the leaf |
//!
//! The leader proposes a forwarded note without waiting for a second check. `grpc` and `http` define the form of the
//! response.

mod batches;
mod leader;
mod propose;
mod receipt;
mod recovery_gate;

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::telemetry::traces::TARGET;
use bytes::Bytes;
use futures::future::BoxFuture;
use ledger::{Command, Effect, Outcome, RuleLevel};
use proto::convert::answer::SubmitAnswer;
use tracing::{Instrument as _, trace_span};

pub(crate) use self::batches::NextBatch;
pub(crate) use self::leader::{leader_address, run_on_leader, unavailable};
pub(crate) use self::propose::{
    check_log_is_open, record_at_founding, record_forwarded, record_test_entry,
    verify_in_background,
};
pub(crate) use self::receipt::{AwaitedReceipts, deliver_receipts};
pub(crate) use self::recovery_gate::RecoveryGate;
use crate::Core;
use crate::front::Caller;

/// How long a caller waits for its receipt by default.
pub(crate) const DEFAULT_WAIT: Duration = Duration::from_secs(2);

/// The longest wait that a caller can request. It is limited because each call keeps one of a limited number of
/// permits.
pub(crate) const LONGEST_WAIT: Duration = Duration::from_secs(10);

/// There is no outcome. The same bytes may be sent again, to this or another node, and result in the same leaf.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RecordError {
    /// No leader was found in time, or no majority answered. Whether it is recorded is unknown.
    #[error("no leader confirmed the note in time: {what}")]
    Unavailable {
        what: String,
        /// The API address of the leader, if it is known.
        leader: Option<String>,
    },
    /// The log continues under another origin, with other nodes.
    #[error(
        "this log was replaced by a recovery and continues under another origin: fetch the newest bundle"
    )]
    LogReplaced,
    #[error("this node has stopped: {0}")]
    Stopped(String),
}

impl RecordError {
    pub(crate) fn stopped(cause: impl std::fmt::Display) -> Self {
        Self::Stopped(cause.to_string())
    }
}

/// Brings a note to its outcome, and waits for its receipt for at most `max_wait`.
pub(crate) fn submit<'a>(
    core: &'a Arc<Core>,
    caller: &'a Caller,
    note: Bytes,
    max_wait: Duration,
) -> BoxFuture<'a, Result<SubmitAnswer, RecordError>> {
    Box::pin(async move {
        let metrics = &core.metrics;
        let arrived_at = Instant::now();
        let _caller = core.awaited_receipts.register_caller();
        let command = Command::note(core.command_time(), note);
        let outcome = record(core, caller, command).await.inspect_err(|error| {
            metrics.submissions.increment("unavailable");
            core.recent_answers.add_unanswered(core.uptime());
            tracing::debug!(%error, "a note got no outcome");
        })?;
        metrics.submissions.increment(outcome.name());
        tracing::debug!(outcome = outcome.name(), "a note was answered");
        if let Outcome::Refused { refusal, .. } = &outcome {
            metrics.refusals.increment(refusal.code());
            core.recent_answers
                .add_refusal(core.uptime(), refusal.code());
        }
        let receipt = match outcome.leaf() {
            Some(leaf) => {
                let receipt_wait = receipt::wait_for(core, leaf.index, max_wait);
                let span = trace_span!(target: TARGET, "receipt", leaf = leaf.index.get());
                receipt_wait.instrument(span).await
            }
            None => None,
        };
        if receipt.is_some() {
            metrics.receipts_issued.increment();
            let wait_time = arrived_at.elapsed();
            metrics.receipt_latency.observe(wait_time);
            core.recent_answers.add_receipt(core.uptime(), wait_time);
        }
        Ok(SubmitAnswer { outcome, receipt })
    })
}

/// Brings a command from one of this node's own callers to its outcome. Strangers first wait for their turn.
pub(crate) fn record<'a>(
    core: &'a Arc<Core>,
    caller: &'a Caller,
    command: Command,
) -> BoxFuture<'a, Result<Outcome, RecordError>> {
    Box::pin(async move {
        let permit = core.admission.wait_to_verify(caller).await;
        check_log_is_open(core)?;
        if !core.disk.recovery_gate.admits(command.note_bytes()) {
            let what = "the log is being recovered".to_owned();
            return Err(RecordError::Unavailable { what, leader: None });
        }
        let refusal = core.read_on_this_thread(|_, tables| {
            ledger::rule_level_refusal(tables, command.note_bytes())
        });
        if let Some(refusal) = refusal.map_err(RecordError::stopped)? {
            let head = None;
            return Ok(Outcome::Refused { refusal, head });
        }
        let outcome = propose::screen_and_record(core, command, RuleLevel::FIRST).await?;
        drop(permit);
        // A trial that anybody sends again has the same outcome as a new one.
        if outcome.effect() != Some(Effect::Trial)
            && let Some(authentic) = propose::was_authentic(&outcome)
        {
            core.admission.record_authenticity(caller, authentic);
        }
        Ok(outcome)
    })
}
