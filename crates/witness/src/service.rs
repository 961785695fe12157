//! Answers one request after another, and stores each signature before it is sent.

use tlog::witness::{AddCheckpoint, Decline, RequestError};
use tlog::{SignatureLine, SignedCheckpoint, TreeSize, UnixSeconds};

use super::memory::Memory;
use super::pin::FollowedLog;

#[derive(Debug)]
pub(crate) enum WitnessReply {
    /// This witness's line.
    Cosigned(SignatureLine),
    Malformed(RequestError),
    Declined(Decline),
    /// This witness signs nothing more until a person has checked it. The text says why.
    Stopped(&'static str),
}

/// The reason to stop after the memory could not be written.
const WRITE_FAILED: &str = "the witness could not write its memory: check its disk and restart it";
/// The reason to stop after the witness received a signature of its own that it does not remember.
const STALE_MEMORY: &str = "the witness found its own signature on a larger tree: its memory is an \
                         older copy; it needs a new folder and a new key";

/// A witness of one log. It answers one request at a time.
#[derive(Debug)]
pub(crate) struct WitnessService {
    pub(crate) memory: Memory,
    pub(crate) stop_reason: Option<&'static str>,
}

impl WitnessService {
    pub(crate) fn add_checkpoint(
        &mut self,
        followed_log: &FollowedLog,
        body: &[u8],
        now: UnixSeconds,
    ) -> WitnessReply {
        if let Some(why) = self.stop_reason {
            return WitnessReply::Stopped(why);
        }
        let request = match AddCheckpoint::parse(body) {
            Ok(request) => request,
            Err(error) => return WitnessReply::Malformed(error),
        };
        let signed = &request.checkpoint;
        let Some(policy) = followed_log.policy_for(signed.checkpoint()) else {
            return WitnessReply::Declined(Decline::UnknownOrigin);
        };
        if self.is_memory_stale(signed) {
            return self.stop(STALE_MEMORY);
        }
        if self.contradicts(signed)
            && policy.signed_by_log(signed)
            && self.memory.keep_contradiction(signed).is_err()
        {
            return self.stop(WRITE_FAILED);
        }
        let last = self.memory.last_seen();
        if let Err(decline) = policy.witness.decide_cosigning(last.as_ref(), &request) {
            return WitnessReply::Declined(decline);
        }
        let time = now.max(self.memory.last_cosigned_at());
        let line = self.memory.key().cosign(signed.checkpoint(), time);
        if self.memory.remember(with_own_line(signed, &line)).is_err() {
            return self.stop(WRITE_FAILED);
        }
        WitnessReply::Cosigned(line)
    }

    fn stop(&mut self, why: &'static str) -> WitnessReply {
        self.stop_reason = Some(why);
        WitnessReply::Stopped(why)
    }

    /// Whether this checkpoint has the size of the newest one, but another root.
    fn contradicts(&self, signed: &SignedCheckpoint) -> bool {
        let checkpoint = signed.checkpoint();
        let last = self.memory.last_seen();
        last.is_some_and(|last| last.size == checkpoint.size && last.root != checkpoint.root)
    }

    /// Whether the checkpoint has this witness's own signature but is larger than the largest tree that
    /// the witness remembers. Every request is checked for this, because only this witness can make the
    /// signature.
    fn is_memory_stale(&self, signed: &SignedCheckpoint) -> bool {
        let key = self.memory.key().verifier();
        let line = signed.line_of(key);
        let checkpoint = signed.checkpoint();
        let last = self.memory.last_seen();
        line.is_some_and(|line| key.verify_cosignature(checkpoint, line).is_some())
            && checkpoint.size > last.map_or(TreeSize::ZERO, |last| last.size)
    }
}

/// Adds the own line to the checkpoint, in place of a line of the same key. If there is no room, other
/// lines are dropped, because the stored checkpoint must have the own line.
fn with_own_line(signed: &SignedCheckpoint, own_line: &SignatureLine) -> SignedCheckpoint {
    let cosigned = SignedCheckpoint::new(signed.checkpoint().clone(), own_line.clone());
    let lines = signed.lines().iter();
    lines
        .filter(|line| !line.same_key(own_line))
        .take(tlog::MAX_SIGNATURES.saturating_sub(1))
        .cloned()
        .fold(cosigned, SignedCheckpoint::with_line)
}
