//! Verifies a folder with nothing but its files and the pinned fingerprint. It checks the checkpoint
//! against the election's policy, every tile against the checkpoint's root, every leaf against its tile,
//! every signature, every rule and every sum. An error names the file that is not valid.
//!
//! Every core reads files, hashes leaves and verifies signatures; one of them applies the rules. A few
//! files of leaves are in memory at a time. What remains of a leaf is its hashes, its position and the
//! record that its signer used its id: less than a KiB.

use std::path::Path;

use caucus::{AppliedEdit, Basis, ResultRow};
use cluster_client::{CliError, Exit, UPDATE_ADVICE};
use ledger::{ExaminedNote, Fault, Replay, ReplayError, View};
use receipt::leaf::UnknownKind;
use receipt::{Bundle, Election, Leaf, LeafKind, ReceiptLevel};
use tlog::{
    Checkpoint, EntryBundle, Hash, LeafIndex, SignedCheckpoint, Tile, TreeSize, UnixSeconds,
    leaf_hash,
};

use super::examine;
use super::folder::{CHECKPOINT_FILE, FileError, Folder, tile_of};
use super::hashes::HashTree;
pub use super::state::State;
use super::state::{History, entry_bundle_of};

#[derive(Debug, Clone)]
pub struct ValidLog {
    /// How many leaves the checkpoint covers.
    pub size: TreeSize,
    pub root: Hash,
    pub cosignatures: CosignedHead,
    /// Precincts with a current report. The test line is no precinct.
    pub reported_units: u64,
    pub units_under_review: u64,
    /// The sums of the contest, as reported.
    pub statewide: Vec<ResultRow>,
    /// The authority's changes of names and candidates, the oldest first.
    pub amendment_edits: Vec<AppliedEdit>,
}

#[derive(Debug, thiserror::Error)]
pub enum VerifyError {
    /// A file is missing, damaged or not what the checkpoint covers.
    #[error(transparent)]
    File(#[from] FileError),
    /// No checkpoint was published yet, so there is nothing signed to verify the log with.
    #[error("there is no checkpoint to compare with")]
    NoCheckpoint,
    /// A newer bundle is needed. Either the log has a manifest version that the bundle lacks, or too few
    /// known keys cosigned the checkpoint and unknown keys did as well.
    #[error("the log uses a manifest version that this bundle lacks; a newer bundle is needed")]
    NeedsNewerBundle,
    /// The first leaf of a kind that a later release has added. All leaves before it are valid.
    #[error(
        "leaf {index} is of the kind `{kind}`, which this program does not know; the leaves before it are valid"
    )]
    NewerProgram { index: u64, kind: UnknownKind },
    /// The leaves are those that were cosigned, but they break the rules.
    #[error("`{file}` breaks the rules")]
    RulesBroken { file: String, source: ReplayError },
    #[error("the bundle is not valid")]
    Bundle(#[from] receipt::BundleError),
    #[error("the recomputed state cannot be read")]
    Fault(#[from] Fault),
}

impl VerifyError {
    pub(super) fn or_incomplete(self, folder: &Folder) -> Self {
        if let Self::File(error) = self {
            return folder.or_incomplete(error).into();
        }
        self
    }
}

/// The failure of a command that has verified the log from `source`. Only signed content that is wrong is invalid.
pub fn verify_failure(source: &Path, error: &VerifyError) -> CliError {
    let failure = |exit: Exit, verdict: &str| {
        CliError::new(exit, format!("the log in `{}` {verdict}", source.display())).caused_by(error)
    };
    let unverifiable = failure(Exit::CannotVerify, "cannot be verified");
    match error {
        VerifyError::File(FileError::Unreadable { .. } | FileError::Incomplete { .. })
        | VerifyError::NoCheckpoint => {
            unverifiable.advise("give a whole copy of a folder that `tally log archive` wrote")
        }
        VerifyError::NeedsNewerBundle => {
            unverifiable.advise("`tally election bundle DIR` fetches the newest bundle")
        }
        VerifyError::NewerProgram { .. } => unverifiable.advise(UPDATE_ADVICE),
        VerifyError::File(FileError::Wrong { .. })
        | VerifyError::RulesBroken { .. }
        | VerifyError::Bundle(_) => failure(Exit::Invalid, "is not valid")
            .advise("keep this log and your receipts; they prove what was changed"),
        VerifyError::Fault(_) => failure(Exit::Failed, "cannot be verified"),
    }
}

pub fn verify(
    folder: &Folder,
    bundle: &Bundle,
    election: &Election,
) -> Result<ValidLog, VerifyError> {
    let history = if election.latest_version().rules().has_safeguards() {
        History::Kept
    } else {
        History::Dropped
    };
    verify_with(folder, bundle, election, history, |valid_log, _| valid_log)
}

/// Verifies the folder, and lets `read` look at the state that its leaves give. That state has the histories of all
/// units, so it needs more memory than [`verify`].
pub fn verify_and_read<R>(
    folder: &Folder,
    bundle: &Bundle,
    election: &Election,
    read: impl FnOnce(ValidLog, &State<'_>) -> R,
) -> Result<R, VerifyError> {
    verify_with(folder, bundle, election, History::Kept, read)
}

/// As [`verify_and_read`]. `read` also gets the states after the latest certification and after its last ruling, if the
/// log continues after them.
pub fn verify_with_certified<R>(
    folder: &Folder,
    bundle: &Bundle,
    election: &Election,
    read: impl FnOnce(&State<'_>, &[State<'_>]) -> R,
) -> Result<R, VerifyError> {
    let (tree, _) = cosigned_tree(folder, bundle, election)?;
    let mut certified = Vec::new();
    let latest = replay(folder, bundle, election, &tree, History::Kept, |state| {
        let view = View::new(state);
        let size = view.tree_size()?;
        let [before_last, last] = [2, 1].map(|it| LeafIndex::new(size.get().saturating_sub(it)));
        // The totals follow the close that derives them.
        if view.is_certification(before_last)? {
            certified.clear();
        } else if !certified.is_empty() && view.is_ruling(last)? {
            certified.truncate(1);
        } else {
            return Ok(());
        }
        certified.extend((size < tree.size()).then(|| state.clone()));
        Ok(())
    })?;
    certified.iter_mut().for_each(State::finish_replay);
    Ok(read(&latest, &certified))
}

fn verify_with<R>(
    folder: &Folder,
    bundle: &Bundle,
    election: &Election,
    history: History,
    read: impl FnOnce(ValidLog, &State<'_>) -> R,
) -> Result<R, VerifyError> {
    let (tree, cosignatures) = cosigned_tree(folder, bundle, election)?;
    let state = replay(folder, bundle, election, &tree, history, |_| Ok(()))?;
    let view = View::new(&state);
    let counts = view.precinct_counts()?;
    let results = view.results_for_readers(Basis::Reported)?;
    let valid_log = ValidLog {
        size: tree.size(),
        root: view.root()?,
        cosignatures,
        reported_units: counts.reported,
        units_under_review: counts.held,
        amendment_edits: view.edits()?,
        statewide: results.map_or_default(|results| results.statewide),
    };
    Ok(read(valid_log, &state))
}

/// The folder's tree, checked against its checkpoint, and who has cosigned that.
fn cosigned_tree(
    folder: &Folder,
    bundle: &Bundle,
    election: &Election,
) -> Result<(HashTree, CosignedHead), VerifyError> {
    let signed = folder.checkpoint()?.ok_or(VerifyError::NoCheckpoint)?;
    let checkpoint = signed.checkpoint();
    let cosignatures = verify_checkpoint(&signed, election).map_err(|error| {
        // Under a version that the bundle lacks, other nodes may count.
        let files = EntryBundle::all_of(checkpoint.size).into_iter();
        let mut entries = files.flat_map(|file| folder.entries(&file).unwrap_or_default());
        if entries.any(|entry| is_unknown_version(election, &entry)) {
            VerifyError::NeedsNewerBundle
        } else {
            error.or_incomplete(folder)
        }
    })?;
    let tree = read_tree(folder, checkpoint)?;
    check_manifest_positions(bundle, election, &tree)?;
    Ok((tree, cosignatures))
}

/// A checkpoint that enough nodes cosigned.
#[derive(Debug, Clone)]
pub struct CosignedHead {
    pub level: ReceiptLevel,
    /// The nodes and witnesses that cosigned it, by the policy's names, and when.
    pub cosigners: Vec<(String, UnixSeconds)>,
    /// The manifest version whose policy it satisfies.
    pub manifest_version: u64,
}

/// Checks a checkpoint against the policies of the version that is in force at its size.
pub fn verify_checkpoint(
    signed: &SignedCheckpoint,
    election: &Election,
) -> Result<CosignedHead, VerifyError> {
    let checkpoint = signed.checkpoint();
    let invalid = |what: String| VerifyError::from(FileError::invalid(CHECKPOINT_FILE, what));
    let origin = &checkpoint.origin;
    let version = election
        .version_in_force(origin, checkpoint.size)
        .ok_or_else(|| invalid(format!("`{origin}` is not a log of this election")))?;
    let receipt_check = version.receipt_policy().evaluate(signed);
    let final_policy = version.final_policy();
    let final_check = final_policy.map(|policy| policy.evaluate(signed));
    let failing_checks = final_check.iter().flat_map(|it| &it.failing_lines);
    let mut failing_lines = receipt_check.failing_lines.iter().chain(failing_checks);
    if let Some(line) = failing_lines.next() {
        let what = format!("the signature of `{}` does not verify", line.name);
        return Err(invalid(what));
    }
    if !receipt_check.has_log_and_quorum && !receipt_check.unknown_lines.is_empty() {
        return Err(VerifyError::NeedsNewerBundle);
    }
    if !receipt_check.has_log_and_quorum {
        let count = receipt_check.cosigners.len();
        return Err(invalid(format!(
            "only {count} of this election's nodes cosigned it, which is not a majority"
        )));
    }
    let level = match &final_check {
        Some(check) if check.has_log_and_quorum => ReceiptLevel::Final,
        Some(_) | None => ReceiptLevel::Receipt,
    };
    let mut signers = receipt_check.cosigners;
    signers.extend(final_check.into_iter().flat_map(|it| it.cosigners));
    Ok(CosignedHead {
        level,
        cosigners: signers.into_iter().collect(),
        manifest_version: version.manifest().version,
    })
}

/// Reads the tree from the folder's tiles and checks that its root is the one that was cosigned.
pub(super) fn read_tree(folder: &Folder, checkpoint: &Checkpoint) -> Result<HashTree, FileError> {
    let size = checkpoint.size;
    let tree = folder.tree(size)?;
    if tree.root_at(size) != Some(checkpoint.root) {
        return Err(find_damaged_file(folder, checkpoint, &tree)?);
    }
    for tile in Tile::all_of(size).into_iter().filter(|it| it.level > 0) {
        if tree.tile(&tile) != Some(folder.tile(&tile)?.as_slice()) {
            let what = "its hashes do not match the tiles below it";
            return Err(FileError::invalid(tile.path(), what));
        }
    }
    Ok(tree)
}

/// Finds the wrong file if the tiles do not lead to the root, by comparing them with the leaves.
fn find_damaged_file(
    folder: &Folder,
    checkpoint: &Checkpoint,
    tile_tree: &HashTree,
) -> Result<FileError, FileError> {
    let size = checkpoint.size;
    let mut entry_tree = HashTree::new();
    for entry_bundle in EntryBundle::all_of(size) {
        for entry in folder.entries(&entry_bundle)? {
            entry_tree.push(leaf_hash(&entry));
        }
    }
    let bad_leaf =
        (0..size.get()).find(|index| tile_tree.leaf_hash(*index) != entry_tree.leaf_hash(*index));
    let file = bad_leaf.map_or_else(|| CHECKPOINT_FILE.to_owned(), |it| tile_of(it, size).path());
    let what = match (entry_tree.root_at(size) == Some(checkpoint.root), bad_leaf) {
        (true, _) => "its hashes do not match the leaves, which the checkpoint covers".into(),
        (false, Some(leaf)) => format!(
            "its hashes match neither `{}` nor the checkpoint",
            entry_bundle_of(leaf, size).path()
        ),
        (false, None) => "leaves and tiles agree, but it covers another tree: \
                          the log was rewritten, or this is another log's checkpoint"
            .into(),
    };
    Ok(FileError::invalid(file, what))
}

/// Checks that every manifest is the leaf at the position that the bundle gives for it.
fn check_manifest_positions(
    bundle: &Bundle,
    election: &Election,
    tree: &HashTree,
) -> Result<(), VerifyError> {
    for version in election.versions() {
        let index = version.leaf_index();
        let Some(leaf) = index.filter(|leaf| leaf.get() < tree.size().get()) else {
            continue;
        };
        let mut notes = bundle.manifests.iter().map(|bundled| &bundled.note);
        let note = notes.find(|note| note.text_hash() == *version.hash());
        if note.map(|note| *note.leaf_hash().as_hash()) != tree.leaf_hash(leaf.get()) {
            let file = format!("bundle/manifest-{}.note", version.manifest().version);
            let leaf_file = entry_bundle_of(leaf.get(), tree.size()).path();
            let what = format!("it is not leaf {leaf}, which is in `{leaf_file}`");
            return Err(FileError::invalid(file, what).into());
        }
    }
    Ok(())
}

/// Replays the leaves and returns the state that they lead to. Every core reads and examines leaves, and
/// one core applies them. `after_totals` gets the state after each leaf with totals.
fn replay<'f>(
    folder: &'f Folder,
    bundle: &Bundle,
    election: &Election,
    tree: &'f HashTree,
    history: History,
    mut after_totals: impl FnMut(&State<'f>) -> Result<(), Fault> + Send,
) -> Result<State<'f>, VerifyError> {
    let mut replay = Replay::new(&bundle.files, State::new(folder, tree, history));
    let mut push_file = |leaves: Vec<ExaminedNote>| -> Result<(), ReplayError> {
        let lengths: Vec<usize> = leaves.iter().map(|leaf| leaf.bytes().len()).collect();
        replay.state_mut().begin_file(&leaves);
        for leaf in leaves {
            let is_totals = leaf.bytes().starts_with(b"precinct-tally/totals/");
            replay.push_examined(leaf)?;
            if is_totals {
                after_totals(replay.state())?;
            }
        }
        replay.state_mut().finish_file(&lengths);
        Ok(())
    };
    let rule_error = |source: ReplayError| match source {
        ReplayError::Fault(fault) => VerifyError::Fault(fault),
        ReplayError::Leaf { index, .. } => {
            let file = entry_bundle_of(index, tree.size()).path();
            let outdated_program_error = outdated_error(folder, election, tree, index);
            outdated_program_error.unwrap_or(VerifyError::RulesBroken { file, source })
        }
    };
    let keys = examine::known_keys(election);
    examine::examine_in_order(folder, tree, &keys, |leaves| {
        push_file(leaves).map_err(rule_error)
    })?;
    let mut state = replay.finish().map_err(rule_error)?;
    state.finish_replay();
    let view = View::new(&state);
    if view.tree_size()? != tree.size() || Some(view.root()?) != tree.root_at(tree.size()) {
        let what = "the state recomputed from the leaves is not the one that it covers";
        return Err(FileError::invalid(CHECKPOINT_FILE, what).into());
    }
    Ok(state)
}

/// The error if a leaf was refused only because the bundle or this program is out of date. A bundle that lacks a
/// manifest lacks its files too, so no rule could be applied to it.
fn outdated_error(
    folder: &Folder,
    election: &Election,
    tree: &HashTree,
    index: u64,
) -> Option<VerifyError> {
    let file = entry_bundle_of(index, tree.size());
    let entries = folder.entries(&file).unwrap_or_default();
    let (_, entry) = file.leaves().zip(entries).find(|(it, _)| *it == index)?;
    if is_unknown_version(election, &entry) {
        return Some(VerifyError::NeedsNewerBundle);
    }
    let kind = UnknownKind::of(&entry, election.id(), election.genesis())?;
    Some(VerifyError::NewerProgram { index, kind })
}

/// Whether an entry is a version that the election does not know, that follows a known version, and that
/// the authority signed. Without the signature, anyone could make a log look newer than a bundle.
fn is_unknown_version(election: &Election, entry: &[u8]) -> bool {
    if LeafKind::limits(entry) != tlog::Limits::MANIFEST {
        return false;
    }
    let Ok((Leaf::Manifest(manifest), Some(note))) = Leaf::parse_entry(entry) else {
        return false;
    };
    let previous_hash = manifest.previous_hash;
    let previous = previous_hash.and_then(|it| election.version_of(&it));
    election.version_of(&note.text_hash()).is_none()
        && previous.is_some_and(|previous| previous.manifest().check_endorsement(&note).is_ok())
}
