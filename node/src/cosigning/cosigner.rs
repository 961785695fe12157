//! Signs tree heads: the cosigner's key, the last tree that it signed, and whether it may sign. `tlog::witness::gate` makes
//! the decision. This module makes the decision durable before the signature exists. It is public for simulations,
//! which supply their own files.

use std::time::{Duration, Instant};

use ledger::Fault;
use parking_lot::Mutex;
use replica::trace::Event;
use store::DurableFile;
use tlog::witness::LastSigned;
use tlog::witness::gate::{self, Clocks, Decision, OwnRoots, ProposedHead};
use tlog::{
    Checkpoint, CosignerKey, Hash, Origin, SignatureLine, TreeSize, UnixSeconds, VerifierKey,
};

use crate::cosigning::stop::CosigningStop;
use crate::process::node_error::NodeError;

/// A text file that is always replaced as a whole. The cosigner stores its memory in such files.
pub trait ChecksummedFile {
    /// The text, or `None` if there is no such file. When this returns, the result survives a power failure.
    fn read_checksummed(&self) -> Result<Option<String>, store::Error>;

    /// Replaces the text. When this returns, the new text survives a power failure.
    fn replace_checksummed(&self, text: &str) -> Result<(), store::Error>;

    /// Like [`ChecksummedFile::replace_checksummed`], for a text that changes with every signature.
    fn overwrite_checksummed(&self, text: &str) -> Result<(), store::Error> {
        self.replace_checksummed(text)
    }

    /// Removes the text. When this returns, the removal survives a power failure.
    fn remove_checksummed(&self) -> Result<(), store::Error>;
}

impl ChecksummedFile for DurableFile {
    fn read_checksummed(&self) -> Result<Option<String>, store::Error> {
        Self::read_checksummed(self)
    }

    fn replace_checksummed(&self, text: &str) -> Result<(), store::Error> {
        Self::replace_checksummed(self, text)
    }

    fn overwrite_checksummed(&self, text: &str) -> Result<(), store::Error> {
        Self::overwrite_checksummed(self, text)
    }

    fn remove_checksummed(&self) -> Result<(), store::Error> {
        self.remove()
    }
}

/// A node's cosigner key with the record of what it signed.
#[derive(Debug)]
pub struct Cosigner<F = DurableFile> {
    key: CosignerKey,
    origin: Origin,
    /// Locked from a decision to the end of its flush, and always before `memory`.
    files: Mutex<Files<F>>,
    // INVARIANT: never locked during disk work, because threads that serve clients and consensus read it.
    memory: Mutex<CosignerMemory>,
}

#[derive(Debug)]
struct Files<F> {
    state: F,
    stop: F,
}

#[derive(Debug)]
struct CosignerMemory {
    /// The tree head that is on disk as signed last.
    last: Option<LastSigned>,
    /// The newest line that this process has signed, with its content.
    line: Option<(LastSigned, SignatureLine)>,
    flush_start: Option<Instant>,
    /// When this process last signed a new tree.
    signed_at: Option<Instant>,
    stopped: Option<CosigningStop>,
}

#[derive(Debug)]
pub enum SignOutcome {
    /// A cosignature. Its content is on disk.
    Signed(SignatureLine),
    /// The gate decided not to sign.
    Declined(Decision),
    Stopped,
}

#[derive(Debug, thiserror::Error)]
pub enum CosignError {
    #[error(transparent)]
    Tree(#[from] Fault),
    /// The decision could not be made durable, so nothing was signed.
    #[error(transparent)]
    Disk(#[from] store::Error),
}

impl<F: ChecksummedFile> Cosigner<F> {
    /// Opens the record of what the key has signed. `is_fresh` means that the data directory has no owner yet. Only then
    /// may the record be missing, because without it the key could sign contradicting trees.
    pub fn open(
        key: CosignerKey,
        origin: Origin,
        files: (F, F),
        is_fresh: bool,
    ) -> Result<Self, NodeError> {
        let (state, stop) = files;
        let text = state.read_checksummed()?;
        let last = match text.as_deref() {
            None if is_fresh => {
                state.replace_checksummed(EMPTY_STATE)?;
                None
            }
            None => {
                return Err(NodeError::Identity {
                    what: "`cosigner.state` is missing, so the last signature of the cosigner key is unknown".to_owned(),
                    advice: "put the file back if it was moved; otherwise replace this node, its cosigner key must not sign again",
                });
            }
            Some(EMPTY_STATE) => None,
            // Reading this text has made it durable, so this tree head can be signed again without another write.
            Some(text) => {
                let last = LastSigned::parse(text).map_err(|error| NodeError::Identity {
                    what: format!("`cosigner.state` cannot be read: {error}"),
                    advice: "replace this node; its cosigner key must not sign again",
                })?;
                Some(last)
            }
        };
        let stop_text = stop.read_checksummed()?;
        Ok(Self {
            key,
            origin,
            files: Mutex::new(Files { state, stop }),
            memory: Mutex::new(CosignerMemory {
                last,
                line: None,
                flush_start: None,
                signed_at: None,
                stopped: stop_text.as_deref().map(CosigningStop::parse),
            }),
        })
    }

    pub fn verifier(&self) -> &VerifierKey {
        self.key.verifier()
    }

    /// Decides whether this node cosigns `tree`, and signs. `durable_size` is the size of the tree that this node's own
    /// disk stores completely. `root_at` gives its own root at a size. `on_sign` is called before each signature, one at
    /// a time. Blocks for an fsync.
    pub fn sign_if_allowed(
        &self,
        tree: ProposedHead,
        durable_size: TreeSize,
        root_at: impl Fn(TreeSize) -> Result<Option<Hash>, Fault>,
        clocks: Clocks,
        on_sign: impl FnOnce(&Event),
    ) -> Result<SignOutcome, CosignError> {
        let files = self.files.lock();
        if self.stop_reason().is_some() {
            return Ok(SignOutcome::Stopped);
        }
        let last = self.memory.lock().last;
        let own_root = |size: TreeSize| {
            if size <= durable_size {
                root_at(size)
            } else {
                Ok(None)
            }
        };
        let at_signed_size = last.map_or(Ok(None), |last| own_root(last.size))?;
        let own_roots = OwnRoots {
            at_requested_size: own_root(tree.size)?,
            at_signed_size,
        };
        match gate::decide_cosigning(last.as_ref(), &tree, &own_roots, &clocks) {
            Decision::Sign { state } => {
                warn_if_clock_went_back(state.time.seconds_since(clocks.own));
                // Without this flush, a power failure could erase the record of this signature. If the log or the
                // directory was then replaced, the node could sign another root for the same size.
                if last != Some(state) {
                    self.memory.lock().flush_start = Some(Instant::now());
                    let write_result = files.state.overwrite_checksummed(&state.to_text());
                    self.memory.lock().flush_start = None;
                    write_result?;
                }
                // From here on, the disk records the signature. If the process crashes before the signature leaves it,
                // one round is lost, but there is never a second root for this size.
                on_sign(&Event::cosigned(tree.size, &tree.root, durable_size));
                let mut memory = self.memory.lock();
                if memory.last.replace(state).map(|last| last.size) != Some(state.size) {
                    memory.signed_at = Some(Instant::now());
                }
                Ok(SignOutcome::Signed(self.sign(&mut memory, &state)))
            }
            decision @ (Decision::NotYet
            | Decision::RequesterBehind { .. }
            | Decision::Mismatch { .. }
            | Decision::OwnTreeRewritten { .. }
            | Decision::ClockAhead { .. }) => Ok(SignOutcome::Declined(decision)),
        }
    }

    /// Stops signing until [`Cosigner::resume`], or until an operator removes `cosigning.stopped` and restarts the
    /// node. The first reason is kept, unless an order could lift it and cannot lift the new one. Returns whether the
    /// reason is new. Blocks for an fsync if it is.
    pub fn stop(&self, stop: CosigningStop) -> Result<bool, store::Error> {
        let mut memory = self.memory.lock();
        let is_weaker =
            |current: &CosigningStop| current.kind.is_resumable() && !stop.kind.is_resumable();
        if !memory.stopped.as_ref().is_none_or(is_weaker) {
            return Ok(false);
        }
        memory.stopped = Some(stop);
        drop(memory);
        let files = self.files.lock();
        // Another reason may have replaced this one meanwhile.
        if let Some(newest) = self.stop_reason() {
            files.stop.replace_checksummed(&newest.to_text())?;
        }
        Ok(true)
    }

    /// Signs again if it has stopped for exactly this reason. Returns whether it resumed.
    pub fn resume(&self, lifted_stop: &CosigningStop) -> Result<bool, store::Error> {
        let files = self.files.lock();
        if self.stop_reason().as_ref() != Some(lifted_stop) {
            return Ok(false);
        }
        // This comes before the next signature. After a crash, the node is either still stopped or has resumed.
        files.stop.remove_checksummed()?;
        // A new reason that came during the removal stays. Its caller waits to write it.
        let mut memory = self.memory.lock();
        Ok(memory.stopped.take_if(|it| it == lifted_stop).is_some())
    }

    pub fn stop_reason(&self) -> Option<CosigningStop> {
        self.memory.lock().stopped.clone()
    }

    /// For how long a signature has been waiting for the disk; zero if none waits.
    pub fn flush_wait(&self) -> Duration {
        let start = self.memory.lock().flush_start;
        start.map_or(Duration::ZERO, |start| start.elapsed())
    }

    pub(crate) fn signature_age(&self) -> Option<Duration> {
        self.memory.lock().signed_at.map(|at| at.elapsed())
    }

    /// The size of the tree that was signed last; zero before the first signature.
    pub fn last_signed_size(&self) -> TreeSize {
        let memory = self.memory.lock();
        memory.last.map_or(TreeSize::ZERO, |last| last.size)
    }

    /// The tree head that was signed last, with this node's line. Other nodes compare it with theirs.
    pub fn last_signed(&self) -> Option<(Checkpoint, SignatureLine)> {
        let mut memory = self.memory.lock();
        let last = memory.last?;
        Some((self.checkpoint(&last), self.sign(&mut memory, &last)))
    }

    /// The signature line for `state`. It is computed only once.
    fn sign(&self, memory: &mut CosignerMemory, state: &LastSigned) -> SignatureLine {
        if let Some((_, line)) = memory.line.as_ref().filter(|(cached, _)| cached == state) {
            return line.clone();
        }
        let line = self.key.cosign(&self.checkpoint(state), state.time);
        memory.line = Some((*state, line.clone()));
        line
    }

    fn checkpoint(&self, state: &LastSigned) -> Checkpoint {
        Checkpoint {
            origin: self.origin.clone(),
            size: state.size,
            root: state.root,
        }
    }
}

/// The file's text while the key has signed nothing.
const EMPTY_STATE: &str = "tally-cosigner/v1 nothing\n";

fn warn_if_clock_went_back(seconds: u64) {
    if seconds > 0 {
        tracing::warn!(
            seconds,
            "this node's clock went back; it repeats the time of its last signature"
        );
    }
}

/// The clocks for the gate: this node's own, and the upper median of all clocks.
pub fn clocks(own_time: UnixSeconds, mut peer_times: Vec<UnixSeconds>) -> Clocks {
    peer_times.push(own_time);
    Clocks {
        own: own_time,
        median: gate::upper_median(&mut peer_times).unwrap_or(own_time),
    }
}

#[cfg(test)]
mod tests {
    mod power_loss;

    use std::path::Path;

    use super::*;
    use crate::cosigning::stop::StopKind;

    const NOW: UnixSeconds = UnixSeconds::new(1_000);

    fn root(size: TreeSize) -> Hash {
        tlog::sha256(&size.get().to_be_bytes())
    }

    fn open(folder: &Path, is_new_directory: bool) -> Result<Cosigner, NodeError> {
        let origin = Origin::parse("tally.example/desk").unwrap();
        let key = CosignerKey::from_seed(origin.cosigner_name("n1").unwrap(), [3; 32]);
        let files =
            ["cosigner.state", "cosigning.stopped"].map(|name| DurableFile::new(folder.join(name)));
        let [state, stop] = files;
        Cosigner::open(key, origin, (state, stop), is_new_directory)
    }

    fn ask(cosigner: &Cosigner, size: u64, requested_root: Hash) -> SignOutcome {
        let tree = ProposedHead {
            size: TreeSize::new(size),
            root: requested_root,
        };
        let own_root = |size| Ok(Some(root(size)));
        cosigner
            .sign_if_allowed(
                tree,
                TreeSize::new(50),
                own_root,
                clocks(NOW, vec![NOW]),
                |_| {},
            )
            .unwrap()
    }

    #[test]
    fn cosigner_stores_a_tree_before_signing_and_keeps_it_over_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let cosigner = open(folder.path(), true).unwrap();
        let size = TreeSize::new(7);
        let SignOutcome::Signed(line) = ask(&cosigner, 7, root(size)) else {
            panic!("not signed")
        };
        let (checkpoint, last) = cosigner.last_signed().unwrap();
        assert_eq!((checkpoint.size, last == line), (size, true));
        assert_eq!(
            cosigner.verifier().verify_cosignature(&checkpoint, &line),
            Some(NOW)
        );

        drop(cosigner);
        let reopened = open(folder.path(), false).unwrap();
        let smaller = ask(&reopened, 6, root(TreeSize::new(6)));
        assert!(
            matches!(smaller, SignOutcome::Declined(Decision::RequesterBehind { signed }) if signed == size)
        );
    }

    #[test]
    fn nothing_beyond_this_nodes_own_disk_is_signed() {
        let folder = tempfile::tempdir().unwrap();
        let cosigner = open(folder.path(), true).unwrap();
        let outcome_beyond_tree = ask(&cosigner, 51, root(TreeSize::new(51)));
        assert!(matches!(
            outcome_beyond_tree,
            SignOutcome::Declined(Decision::NotYet)
        ));
        assert!(matches!(
            ask(&cosigner, 50, root(TreeSize::new(50))),
            SignOutcome::Signed(_)
        ));
    }

    #[test]
    fn a_node_that_stopped_stays_stopped_after_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let cosigner = open(folder.path(), true).unwrap();
        let other = ask(&cosigner, 7, root(TreeSize::new(8)));
        assert!(matches!(
            other,
            SignOutcome::Declined(Decision::Mismatch { .. })
        ));
        let stop = CosigningStop::new(StopKind::OtherTree, "another root at size 7");
        cosigner.stop(stop.clone()).unwrap();
        drop(cosigner);
        let reopened = open(folder.path(), false).unwrap();
        assert!(matches!(
            ask(&reopened, 7, root(TreeSize::new(7))),
            SignOutcome::Stopped
        ));
        assert_eq!(reopened.stop_reason(), Some(stop));
    }

    #[test]
    fn a_node_that_was_resumed_signs_also_after_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let cosigner = open(folder.path(), true).unwrap();
        let stop = CosigningStop::new(StopKind::OtherState, "another state");
        cosigner.stop(stop.clone()).unwrap();
        assert!(!cosigner.stop(stop.clone()).unwrap());
        assert!(cosigner.resume(&stop).unwrap());
        drop(cosigner);
        let reopened = open(folder.path(), false).unwrap();
        assert_eq!(reopened.stop_reason(), None);
        let answer = ask(&reopened, 7, root(TreeSize::new(7)));
        assert!(matches!(answer, SignOutcome::Signed(_)));
    }

    #[test]
    fn a_reason_that_cannot_be_lifted_takes_the_place_of_one_that_can() {
        let folder = tempfile::tempdir().unwrap();
        let cosigner = open(folder.path(), true).unwrap();
        let state_stop = CosigningStop::new(StopKind::OtherState, "another state");
        let tree_stop = CosigningStop::new(StopKind::OtherTree, "another tree");
        for (stop, is_new) in [
            (&state_stop, true),
            (&tree_stop, true),
            (&state_stop, false),
        ] {
            assert_eq!(cosigner.stop(stop.clone()).unwrap(), is_new);
        }
        assert!(!cosigner.resume(&state_stop).unwrap());
        drop(cosigner);
        let reopened = open(folder.path(), false).unwrap();
        assert_eq!(reopened.stop_reason(), Some(tree_stop));
    }

    #[test]
    fn a_key_that_lost_its_memory_does_not_sign() {
        let folder = tempfile::tempdir().unwrap();
        drop(open(folder.path(), true).unwrap());
        std::fs::remove_file(folder.path().join("cosigner.state")).unwrap();
        let error = open(folder.path(), false).unwrap_err();
        assert_eq!(error.exit_code(), 78);
    }
}
