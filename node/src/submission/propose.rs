//! Brings a command into the log. This node proposes it if it leads, or forwards it once to the leader. The result is
//! the ledger's outcome, or an error if it is unknown whether there will be one.
//!
//! Every node judges a command when it applies it. Before that, the first node runs the first steps of this judgement
//! on its own state, so that an invalid note costs one check and never a log entry. An authentic note with another
//! mistake (an id used twice, an outdated act) does go into the log: the ledger counts it, and all nodes give the same
//! answer.

use std::sync::Arc;

use crate::telemetry::ForwardResult;
use crate::telemetry::traces::TARGET;
use caucus::Refusal;
use futures::future::BoxFuture;
use headquarters::Headquarters;
use ledger::{Command, CommandBody, Effect, Fault, Outcome, RuleLevel, Tables};
use receipt::Leaf;
use replica::codec::DecodedEntry;
use tlog::SignedNote;
use tokio::runtime::Handle;
use tracing::{Instrument as _, trace_span};

use super::leader::run_on_leader;
use super::{RecordError, batches};
use crate::consensus::peer_calls::ForwardAnswer;
use crate::{Core, ReadError};

/// How many elections to wait for before the start is given up: about five seconds.
const MAX_LEADER_ELECTIONS: u32 = 8;

/// Brings a note with which a cluster starts to its outcome, before the node accepts any other. The node that founded
/// the cluster may lose the first election, so this waits for several elections, while the normal search for a leader
/// allows for one. Later commands are judged by the rules of `level`.
pub(crate) async fn record_at_founding(
    core: &Arc<Core>,
    command: Command,
    level: RuleLevel,
) -> Result<Outcome, RecordError> {
    for _election in 0..MAX_LEADER_ELECTIONS {
        match screen_and_record(core, command.clone(), level).await {
            Err(RecordError::Unavailable { .. }) => {}
            result => return result,
        }
    }
    screen_and_record(core, command, level).await
}

/// Brings a command to its outcome, on whichever node leads. It also raises the rule level, unless `level` is the
/// first.
pub(super) async fn screen_and_record(
    core: &Arc<Core>,
    command: Command,
    level: RuleLevel,
) -> Result<Outcome, RecordError> {
    let (command, early_outcome) = if matches!(command.body, CommandBody::Manifest { .. }) {
        screen_blocking(core, command).await?
    } else {
        let screening = trace_span!(target: TARGET, "examine");
        let early_outcome = screening
            .in_scope(|| core.read_on_this_thread(|_, tables| ledger::precheck(tables, &command)));
        (command, early_outcome.map_err(RecordError::stopped)?)
    };
    let authentic = early_outcome.is_none();
    if let Some(outcome) = early_outcome.filter(is_conclusive) {
        return Ok(outcome);
    }
    let refused = core.read_on_this_thread(|_, tables| match refuse_lost_card(tables, &command)? {
        None if authentic => refuse_listed_person(tables, &command),
        refused => Ok(refused),
    });
    if let Some(refusal) = refused.map_err(RecordError::stopped)? {
        let head = None;
        return Ok(Outcome::Refused { refusal, head });
    }
    let command = &command;
    let local = || {
        let proposal = async move {
            if authentic {
                batches::propose(core, command.clone(), level).await
            } else {
                // The leader can make sure that it has the newest state.
                recheck_and_propose(core, command.clone(), level).await
            }
        };
        let proposal = proposal.instrument(trace_span!(target: TARGET, "propose"));
        async {
            let outcome = core.replica.await_answer(proposal).await;
            outcome.unwrap_or(Err(replica::Error::NotLeader { hint: None }))
        }
    };
    let remote = |peer| async move {
        let span = trace_span!(target: TARGET, "forward", otel.kind = "client", peer);
        let call = core.peer_calls.forward(peer, command, level, authentic);
        let answer = core.replica.await_answer(call.instrument(span)).await;
        let forward_answer = answer.unwrap_or(ForwardAnswer::NotLeader);
        core.metrics.forwarded.increment(match &forward_answer {
            ForwardAnswer::Answer(_) => ForwardResult::Answered,
            ForwardAnswer::NotLeader => ForwardResult::NotLeader,
            ForwardAnswer::Rejected(_) | ForwardAnswer::NoAnswer(_) => ForwardResult::Failed,
        });
        forward_answer
    };
    let outcome = run_on_leader(core, local, remote).await;
    outcome.inspect_err(|_| core.replica.record_unanswered_report())
}

/// Refuses a note that was signed with a card that is out of use. The ledger lists a key until two registrars revoke
/// it, but anyone who finds a card can derive its key from the printed code.
fn refuse_lost_card<T: Tables>(tables: &T, command: &Command) -> Result<Option<Refusal>, Fault> {
    let Ok(note) = SignedNote::parse(command.note_bytes()) else {
        return Ok(None);
    };
    // Reading the staff does not depend on the time.
    let hq = Headquarters::new(tables, 0);
    Ok(hq.refuses_signer(&note)?.then_some(Refusal::RevokedKey))
}

/// Refuses an act whose reason names a person on headquarters' private lists, which the ledger does not have, and
/// only if it would otherwise be recorded. So a caller cannot test names without a key, and a campaign leaves a signed
/// dispute in the log for each wrong guess.
fn refuse_listed_person<T: Tables>(
    tables: &T,
    command: &Command,
) -> Result<Option<Refusal>, Fault> {
    let Ok((leaf, _)) = Leaf::parse_entry(command.note_bytes()) else {
        return Ok(None);
    };
    if !Headquarters::new(tables, 0).reason_names_person(&leaf)? {
        return Ok(None);
    }
    let (outcome, _changes) = ledger::apply(tables, command)?;
    Ok(outcome.leaf().map(|_| Refusal::PrivateData))
}

/// Brings the test entry into the log, in the same way as an authentic note.
pub(crate) fn record_test_entry(core: &Arc<Core>) -> BoxFuture<'_, Result<Outcome, RecordError>> {
    Box::pin(async {
        let command = &replica::leader_test_entry();
        let level = RuleLevel::FIRST;
        let local = || batches::propose(core, command.clone(), level);
        let remote = |peer| core.peer_calls.forward(peer, command, level, true);
        run_on_leader(core, local, remote).await
    })
}

/// Handles a command that another node has forwarded. It is proposed here or not at all, and never forwarded again. A
/// command that the other node found authentic goes straight into the log, where every node judges it. A command is
/// checked here if the other node has doubts.
pub(crate) fn record_forwarded(
    core: &Arc<Core>,
    entry: DecodedEntry,
    authentic: bool,
) -> BoxFuture<'_, Result<Outcome, replica::Error>> {
    Box::pin(async move {
        let level = founding_level(core, entry.rule_level)?;
        let mut command = entry.command;
        // Only the leader's clock counts. A test leaves the log's time as it is.
        if !command.note_bytes().is_empty() {
            command.at = core.command_time();
        }
        if !authentic {
            let (screened_command, early_outcome) =
                screen_blocking(core, command).await.map_err(to_fatal)?;
            command = screened_command;
            match early_outcome {
                Some(outcome) if is_conclusive(&outcome) => return Ok(outcome),
                Some(_doubtful) => return recheck_and_propose(core, command, level).await,
                None => {}
            }
        }
        batches::propose(core, command, level).await
    })
}

/// Parses a forwarded note and verifies its signature on `runtime`, while the disks store it. Applying then finds both
/// remembered. A leader with other work does not do this, because it adds a little processor time.
pub(crate) fn verify_in_background(core: &Arc<Core>, runtime: &Handle, command: &Command) {
    if matches!(command.body, CommandBody::Manifest { .. }) || batches::pending_entries(core) > 0 {
        return;
    }
    let core = Arc::clone(core);
    let command = command.clone();
    // If the state cannot be read, the read itself ends the node.
    runtime.spawn(async move {
        core.read_on_this_thread(|_, tables| ledger::precheck(tables, &command))
    });
}

/// The rule level that another node requests. This is only possible while the cluster has no manifest of its own. Later
/// the leader decides ([`crate::orders::rule_level`]).
fn founding_level(
    core: &Arc<Core>,
    requested_level: Option<RuleLevel>,
) -> Result<RuleLevel, replica::Error> {
    let Some(requested_level) = requested_level else {
        return Ok(RuleLevel::FIRST);
    };
    let has_log_begun = core.has_log_begun().map_err(RecordError::stopped);
    Ok(if has_log_begun.map_err(to_fatal)? {
        RuleLevel::FIRST
    } else {
        requested_level.min(RuleLevel::NEWEST)
    })
}

/// Refuses notes while this cluster does not accept them. A log that was replaced accepts no more notes. A log that is
/// being recovered accepts none yet, because notes between the recovered leaves would change the log.
pub(crate) fn check_log_is_open(core: &Core) -> Result<(), RecordError> {
    if core.disk.log_replaced.is_set() {
        return Err(RecordError::LogReplaced);
    }
    if core.is_recovering().map_err(RecordError::stopped)? {
        let what = "the log is being recovered".to_owned();
        return Err(RecordError::Unavailable { what, leader: None });
    }
    Ok(())
}

/// Checks a command against this node's state. Returns the command, with an outcome if the state does not accept it.
async fn screen_blocking(
    core: &Arc<Core>,
    command: Command,
) -> Result<(Command, Option<Outcome>), RecordError> {
    let screening = core.run_blocking(move |core| {
        let state = core.replica.state();
        let early_outcome = state.read_snapshot(|tables| ledger::precheck(tables, &command));
        early_outcome.map(|early_outcome| (command, early_outcome))
    });
    let span = trace_span!(target: TARGET, "examine");
    let screen_result = screening.instrument(span).await;
    let screen_result =
        screen_result.map_err(|_interrupted| RecordError::stopped(ReadError::Interrupted))?;
    screen_result.map_err(RecordError::stopped)
}

/// Handles a note that this node's state does not accept. The leader first makes sure that its state is current, then
/// checks the note again, and refuses or proposes it.
async fn recheck_and_propose(
    core: &Arc<Core>,
    command: Command,
    level: RuleLevel,
) -> Result<Outcome, replica::Error> {
    core.replica.linearize_read().await?;
    match screen_blocking(core, command).await.map_err(to_fatal)? {
        (_, Some(outcome)) => Ok(outcome),
        (command, None) => core.replica.propose_with_level(command, level).await,
    }
}

fn to_fatal(error: impl std::fmt::Display) -> replica::Error {
    replica::Error::Fatal {
        what: error.to_string(),
    }
}

/// Whether an outcome of [`ledger::precheck`] is final for every state: the note already is a leaf, or can never be
/// accepted. In other cases a newer state may contain the missing key or unit.
fn is_conclusive(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Recorded { .. } => true,
        Outcome::Refused { refusal, .. } => refusal.class().is_final(),
    }
}

/// Whether a note with this outcome was signed by the right people; `None` if the outcome does not show it. A note that
/// already was a leaf is such a case, because leaves are public and anyone can send one again.
pub(super) fn was_authentic(outcome: &Outcome) -> Option<bool> {
    match outcome {
        Outcome::Recorded {
            effect: Effect::AlreadyRecorded,
            ..
        } => None,
        Outcome::Recorded { .. } => Some(true),
        Outcome::Refused { refusal, .. } => refusal.class().is_final().then_some(false),
    }
}

#[cfg(test)]
mod tests {
    use ledger::{Memory, UnixMillis};
    use testkit::Fixture;

    use super::*;

    const NOW: UnixMillis = UnixMillis::new(1);

    fn ledger_with_manifest(fixture: &Fixture) -> Memory {
        let mut memory = Memory::new();
        let command = Command::manifest(NOW, fixture.manifest_note.bytes(), fixture.files.clone());
        let (_outcome, changes) = ledger::apply(&memory, &command).unwrap();
        memory.absorb(changes);
        memory
    }

    fn screen(memory: &Memory, bytes: &[u8]) -> Option<Outcome> {
        ledger::precheck(memory, &Command::note(NOW, bytes)).unwrap()
    }

    #[test]
    fn an_authentic_report_is_let_through_and_known_once_it_is_a_leaf() {
        let fixture = Fixture::small();
        let mut memory = ledger_with_manifest(&fixture);
        let note = fixture.first_report_note(&fixture.night.reports[0]);
        assert_eq!(screen(&memory, note.bytes()), None);
        let command = Command::note(NOW, note.bytes());
        let (_outcome, changes) = ledger::apply(&memory, &command).unwrap();
        memory.absorb(changes);
        let screened_note = screen(&memory, note.bytes()).unwrap();
        assert!(
            screened_note.leaf().is_some() && is_conclusive(&screened_note),
            "{screened_note:?}"
        );
    }

    /// If any bit is flipped, the note stays out of the log.
    #[test]
    fn no_flipped_bit_is_let_through() {
        let fixture = Fixture::small();
        let memory = ledger_with_manifest(&fixture);
        let note = fixture.first_report_note(&fixture.night.reports[0]);
        for (at, bit) in (0..note.bytes().len()).zip((0..8).cycle()) {
            let mut bytes = note.bytes().to_vec();
            bytes[at] ^= 1 << bit;
            let early_outcome = screen(&memory, &bytes);
            assert!(
                early_outcome
                    .as_ref()
                    .is_some_and(|early_outcome| early_outcome.leaf().is_none()),
                "byte {at}, bit {bit}: {early_outcome:?}"
            );
        }
    }

    /// The manifest may have reached other nodes before this one.
    #[test]
    fn note_of_an_unknown_manifest_is_doubtful_and_not_junk() {
        let fixture = Fixture::small();
        let note = fixture.first_report_note(&fixture.night.reports[0]);
        let screened_note = screen(&Memory::new(), note.bytes()).unwrap();
        assert!(!is_conclusive(&screened_note), "{screened_note:?}");
        let junk = screen(&Memory::new(), b"not a note").unwrap();
        assert!(is_conclusive(&junk), "{junk:?}");
    }
}
