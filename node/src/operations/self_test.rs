//! Tests the path of a report without writing a leaf, for callers that want to say "healthy" or "may be restarted".
//!
//! The node sends an entry through the leader into the log, applies it, and writes it to each of its files. The leader
//! also has its tree signed again. Meanwhile the node opens a new connection to every member, because open connections
//! outlive a firewall rule or an expired certificate.
//!
//! A test must not delay receipts. If real reports have just taken the path, it therefore adds no entry and no flush.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{BoxFuture, join_all};
use proto::health::Cause;
use store::DurableFile;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

use crate::consensus::read_barrier;
use crate::cosigning::rounds;
use crate::process::disk_permits::DiskPermits;
use crate::{Core, submission};

/// How long a test may take. With flushes below the limit of the check `store`, it takes less.
const TEST_TIMEOUT: Duration = Duration::from_millis(2_500);

/// The shortest time between the starts of two tests. Any caller may ask for one, and each costs an entry of the log.
const MIN_GAP: Duration = Duration::from_millis(500);

const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// Stands in for the cosigner's record, whose lock every receipt needs.
const TEST_FILE: &str = "cosigner.state.test";

const WRITE_FAILURE: (Cause, &str) = (Cause::TestUnwritten, "its disk does not store a test entry");

/// Real work counts for this many flushes longer, because a report needs as many on its way.
const REPORT_FLUSHES: u32 = 4;

#[derive(Debug, Clone)]
pub(crate) struct SelfTestResult {
    /// The step that did not end in time, with its sentence.
    pub(crate) failed_step: Option<(Cause, &'static str)>,
    /// The members to which no new connection could be opened, with the reason.
    pub(crate) connection_errors: BTreeMap<u64, String>,
    ended_at: Instant,
}

/// Runs one test at a time.
#[derive(Debug)]
pub(crate) struct SelfTester {
    last: Mutex<(Option<Instant>, Option<SelfTestResult>)>,
    /// A disk that hangs keeps only one thread.
    disk: DiskPermits,
}

impl Default for SelfTester {
    fn default() -> Self {
        Self {
            last: Mutex::default(),
            disk: DiskPermits::new(1),
        }
    }
}

/// The result of a test that ends after this call, or that has ended within `max_age`. `None` if this node has no
/// part in receipts.
pub(crate) fn recent_result(
    core: &Arc<Core>,
    max_age: Duration,
) -> BoxFuture<'_, Option<SelfTestResult>> {
    Box::pin(async move {
        let replica = &core.replica;
        let is_voter = replica.read_status(|it| it.members.voters.contains(&it.ordinal));
        if !is_voter || !core.gives_receipts() {
            return None;
        }
        let call_time = Instant::now();
        let mut last = core.self_tester.last.lock().await;
        let (start, result) = &mut *last;
        let is_current = |test: &SelfTestResult| {
            let age = test.ended_at.elapsed();
            let signature_age = core.disk.cosigner.signature_age();
            let is_refuted = test.failed_step.is_some() && signature_age.is_some_and(|it| it < age);
            test.ended_at >= call_time || (age < max_age && !is_refuted)
        };
        if !result.as_ref().is_some_and(is_current) {
            sleep_until(start.map_or(call_time, |start| start + MIN_GAP)).await;
            *start = Some(Instant::now());
            *result = Some(run(core, max_age).await);
        }
        result.clone()
    })
}

async fn run(core: &Arc<Core>, max_age: Duration) -> SelfTestResult {
    let deadline = Instant::now() + TEST_TIMEOUT;
    let connections = core.other_members().into_iter().map(async |(peer, node)| {
        let result = timeout_at(deadline, core.peer_calls.test_connection(peer, &node)).await;
        let result = result.unwrap_or_else(|_| Err("no answer in time".to_owned()));
        Some((peer, result.err()?))
    });
    let steps = async {
        if has_recent_work(core, max_age) {
            // A node writes these files only now and then, so a report proves nothing about them.
            let is_written = retry_until(deadline, || write_files(core, None)).await;
            is_written.then_some(()).ok_or(WRITE_FAILURE)
        } else {
            run_steps(core, deadline).await
        }
    };
    let (steps_result, errors) = tokio::join!(steps, join_all(connections));
    SelfTestResult {
        failed_step: steps_result.err(),
        connection_errors: errors.into_iter().flatten().collect(),
        ended_at: Instant::now(),
    }
}

/// Whether this node has signed a new tree lately, and no report has waited longer for its checkpoint.
fn has_recent_work(core: &Core, max_age: Duration) -> bool {
    let max_age = max_age.saturating_add(core.replica.flush_time() * REPORT_FLUSHES);
    let age = core.disk.cosigner.signature_age();
    age.is_some_and(|age| age.max(core.replica.checkpoint_wait()) < max_age)
}

async fn run_steps(core: &Arc<Core>, deadline: Instant) -> Result<(), (Cause, &'static str)> {
    core.disk.log.request_log_mark_write();
    let is_recorded = || async { submission::record_test_entry(core).await.is_ok() };
    if !retry_until(deadline, is_recorded).await {
        core.replica.record_unanswered_report();
        return Err((Cause::TestUnrecorded, "no leader records a test entry"));
    }
    let is_applied = || async { read_barrier::wait(core).await.is_ok() };
    if !retry_until(deadline, is_applied).await {
        return Err((Cause::TestUnapplied, "it does not apply a test entry"));
    }
    let applied = core.replica.applied_watch().borrow().log_index;
    let is_logged = || async { Some(core.disk.log.flushed_end()) > applied };
    let is_written = || write_files(core, Some(core.disk.directory.file(TEST_FILE)));
    if !retry_until(deadline, is_written).await || !retry_until(deadline, is_logged).await {
        return Err(WRITE_FAILURE);
    }
    // Under load the nodes have signed a larger tree already, and its checkpoint is the proof.
    let size = core.applied_size();
    let checkpoints = &core.disk.checkpoints;
    let old_size = checkpoints.newest_size();
    let is_signed = || async {
        !core.is_leader()
            || checkpoints.newest_size() > old_size
            || (size == old_size && rounds::test_signing(core, size).await)
    };
    if !retry_until(deadline, is_signed).await {
        return Err((Cause::TestUnsigned, "no majority signs its tree in a test"));
    }
    Ok(())
}

/// Writes the state and the checkpoints without a flush, and `test_file` with one. A disk that fails ends the node, as
/// in other work.
async fn write_files(core: &Arc<Core>, test_file: Option<DurableFile>) -> bool {
    let task_core = Arc::clone(core);
    let write_task = core.self_tester.disk.run(move || {
        let write = || {
            task_core.replica.state().write_pending()?;
            task_core.disk.checkpoints.write()?;
            Ok::<_, io::Error>(test_file.map_or(Ok(()), |file| file.replace(b"test\n"))?)
        };
        let written = write().inspect_err(|error| task_core.fail_on_disk_error(error));
        written.is_ok()
    });
    write_task.await.unwrap_or(false)
}

/// Repeats a step until it succeeds. Returns false at the deadline.
async fn retry_until<F: Future<Output = bool>>(deadline: Instant, step: impl Fn() -> F) -> bool {
    let repeat_loop = async {
        while !step().await {
            sleep(RETRY_PAUSE).await;
        }
    };
    timeout_at(deadline, repeat_loop).await.is_ok()
}
