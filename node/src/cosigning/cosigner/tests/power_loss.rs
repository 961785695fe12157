//! A key never signs contradicting trees, whichever step of a write a crash or a power failure interrupts.

use std::cell::RefCell;
use std::rc::Rc;

use super::super::*;

/// The order of writing and signing in a sequence of requests.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WriteOrder {
    WriteFirst,
    /// The negative control: the node signs before the write has reached the disk.
    SignFirst,
}

/// The step of a replacement after which the process ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    TempWritten,
    Renamed,
    FolderSynced,
}

/// A file name in a folder: the content that a reader sees, and the content that remains after a power failure.
struct FileState {
    visible: Option<String>,
    durable: Option<String>,
    dies_after: Option<Step>,
    order: WriteOrder,
}

#[derive(Clone)]
struct SimulatedFile(Rc<RefCell<FileState>>);

impl SimulatedFile {
    fn new(order: WriteOrder) -> Self {
        Self(Rc::new(RefCell::new(FileState {
            visible: None,
            durable: None,
            dies_after: None,
            order,
        })))
    }

    /// The power fails. A rename that was not synced may or may not have reached the disk.
    fn power_cut(&self, keeps_rename: bool) {
        let mut disk = self.0.borrow_mut();
        if keeps_rename {
            disk.durable = disk.visible.clone();
        } else {
            disk.visible = disk.durable.clone();
        }
    }
}

fn crash_error() -> store::Error {
    store::Error::Stopped {
        reason: "the process died".to_owned(),
    }
}

impl ChecksummedFile for SimulatedFile {
    fn read_checksummed(&self) -> Result<Option<String>, store::Error> {
        let mut disk = self.0.borrow_mut();
        if disk.order == WriteOrder::WriteFirst {
            disk.durable = disk.visible.clone();
        }
        Ok(disk.visible.clone())
    }

    fn replace_checksummed(&self, text: &str) -> Result<(), store::Error> {
        let mut disk = self.0.borrow_mut();
        let dies_after = disk.dies_after.take();
        if dies_after == Some(Step::TempWritten) {
            return Err(crash_error());
        }
        disk.visible = Some(text.to_owned());
        if disk.order == WriteOrder::SignFirst && disk.durable.is_some() {
            return Ok(());
        }
        if dies_after == Some(Step::Renamed) {
            return Err(crash_error());
        }
        disk.durable = disk.visible.clone();
        match dies_after {
            Some(_) => Err(crash_error()),
            None => Ok(()),
        }
    }

    fn remove_checksummed(&self) -> Result<(), store::Error> {
        let mut disk = self.0.borrow_mut();
        disk.visible = None;
        disk.durable = None;
        Ok(())
    }
}

/// Random numbers from a seed, so that a failing sequence can be repeated.
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        self.0 % bound
    }
}

fn start(state: &SimulatedFile, is_new_directory: bool) -> Option<Cosigner<SimulatedFile>> {
    let origin = Origin::parse("tally.example/desk").unwrap();
    let key = CosignerKey::from_seed(origin.cosigner_name("n1").unwrap(), [3; 32]);
    let stop = SimulatedFile::new(WriteOrder::WriteFirst);
    Cosigner::open(key, origin, (state.clone(), stop), is_new_directory).ok()
}

/// Runs one sequence. Returns whether two issued signatures contradict each other.
fn contradicts_itself(seed: u64, order: WriteOrder) -> bool {
    let mut rng = Rng(seed);
    let state = SimulatedFile::new(order);
    let mut node = start(&state, true).unwrap();
    let mut last_sent: Option<(TreeSize, Hash)> = None;
    for _ in 0..30 {
        let size = TreeSize::new(1 + rng.below(8));
        let branch = rng.below(2);
        state.0.borrow_mut().dies_after = match rng.below(6) {
            0 => Some(Step::TempWritten),
            1 => Some(Step::Renamed),
            2 => Some(Step::FolderSynced),
            _ => None,
        };
        // The node's own tree follows the requested branch, so only the cosigner's memory prevents a contradiction.
        let root = |size: TreeSize| {
            let branch = if size.get() < 4 { 0 } else { branch };
            tlog::sha256(&[size.get().to_be_bytes(), branch.to_be_bytes()].concat())
        };
        let tree = ProposedHead {
            size,
            root: root(size),
        };
        let now = UnixSeconds::new(1_000);
        let own_root = |size| Ok(Some(root(size)));
        let answer = node.sign_if_allowed(
            tree,
            size.max(TreeSize::new(8)),
            own_root,
            clocks(now, vec![now]),
            |_| {},
        );
        let mut sent = Vec::new();
        let crashed = match answer {
            Ok(SignOutcome::Signed(_)) => {
                sent.push((tree.size, tree.root));
                false
            }
            Ok(_) => false,
            Err(_) => true,
        };
        state.0.borrow_mut().dies_after = None;
        if crashed || rng.below(4) == 0 {
            if rng.below(2) == 0 {
                state.power_cut(rng.below(2) == 0);
            }
            node = start(&state, false).unwrap();
        }
        // Gossip signs the last tree head again.
        if let Some((checkpoint, _)) = node.last_signed() {
            sent.push((checkpoint.size, checkpoint.root));
        }
        for new in sent {
            if last_sent.is_some_and(|old| new.0 < old.0 || (new.0 == old.0 && new.1 != old.1)) {
                return true;
            }
            last_sent = Some(new);
        }
    }
    false
}

#[test]
fn no_crash_makes_a_key_sign_against_itself() {
    for seed in 1..=2_000 {
        assert!(
            !contradicts_itself(seed, WriteOrder::WriteFirst),
            "sequence of seed {seed}"
        );
    }
}

#[test]
fn a_signature_before_the_write_is_seen_to_contradict_itself() {
    assert!((1..=2_000).any(|seed| contradicts_itself(seed, WriteOrder::SignFirst)));
}
