//! Follows a log whose leaves are under embargo, by checkpoints and consistency proofs. The newest checkpoint stays in
//! the folder. It covers all earlier ones, and the leaves are compared with it when they are released.

use cluster_client::answer::NodeFailure;
use receipt::Election;
use tlog::{Checkpoint, ConsistencyProof, Hash, SignedCheckpoint, TreeSize, node_hash};

use super::archive::{
    Archive, ArchiveError, ArchiveUpdate, Fork, valid_checkpoint, write_evidence,
};
use super::folder::{FileError, Folder};
use super::source::LogLocation;

/// The file with the newest checkpoint whose leaves could not be read.
pub(super) const FILE: &str = "checkpoint-under-embargo";

pub(super) const NO_PROOF_TEXT: &str = "cannot be shown to be one log";

/// The largest checkpoint in the folder, with or without its leaves.
pub(super) fn newest_checkpoint(archive: &Archive) -> Result<Option<SignedCheckpoint>, FileError> {
    let saved = archive.folder().checkpoint_in(FILE)?;
    let checkpoints = saved.into_iter().chain(archive.checkpoint().cloned());
    Ok(checkpoints.max_by_key(|signed| signed.checkpoint().size))
}

/// Compares the checkpoint of `source` with the folder's, and keeps the larger one.
pub(super) async fn follow(
    archive: &Archive,
    source: &LogLocation,
    sources: &[LogLocation],
    election: &Election,
) -> Result<ArchiveUpdate, ArchiveError> {
    let Some((bytes, their_checkpoint)) = valid_checkpoint(source, election).await? else {
        return Ok(ArchiveUpdate::NoCheckpoint);
    };
    let our_checkpoint = newest_checkpoint(archive)?;
    let size = their_checkpoint.checkpoint().size;
    if let Some(our_checkpoint) = &our_checkpoint {
        compare(archive.folder(), our_checkpoint, &their_checkpoint, sources).await?;
    }
    if our_checkpoint.is_none_or(|our_checkpoint| our_checkpoint.checkpoint().size < size) {
        archive.folder().write(FILE, &bytes)?;
    }
    Ok(ArchiveUpdate::NoNewLeaves { size })
}

/// Checks that two checkpoints are of one log. One proof that leads to the larger checkpoint decides. Anybody can
/// make up another, so that is no evidence of a fork.
pub(super) async fn compare(
    folder: &Folder,
    our_checkpoint: &SignedCheckpoint,
    their_checkpoint: &SignedCheckpoint,
    sources: &[LogLocation],
) -> Result<(), ArchiveError> {
    let mut checkpoints = [our_checkpoint.checkpoint(), their_checkpoint.checkpoint()];
    let [ours, theirs] = checkpoints.map(|it| it.origin.clone());
    checkpoints.sort_by_key(|it| it.size);
    let [old, new] = checkpoints;
    if old.origin != new.origin {
        return Err(ArchiveError::Recovered { ours, theirs });
    }
    let fork = |own_root| {
        ArchiveError::Forked(Box::new(Fork {
            ours: our_checkpoint.clone(),
            theirs: their_checkpoint.clone(),
            own_root_at_their_size: own_root,
        }))
    };
    if old.size == new.size {
        return (old.root == new.root)
            .then_some(())
            .ok_or_else(|| fork(Some(our_checkpoint.checkpoint().root)));
    }
    for source in sources {
        if let Some(root) = proven_root(source, old, new).await {
            return (root == old.root).then_some(()).ok_or_else(|| fork(None));
        }
    }
    // There is one file for each checkpoint of the folder, so a source that never sends a proof cannot fill the disk.
    let name = format!("unproven-{}.txt", our_checkpoint.checkpoint().size);
    let heading = format!("Two checkpoints, each with enough signatures, that {NO_PROOF_TEXT}.");
    let file = write_evidence(folder, &name, &heading, [our_checkpoint, their_checkpoint])?;
    Err(ArchiveError::Source(NodeFailure::Unavailable(format!(
        "checkpoints of {} and {} leaves {NO_PROOF_TEXT}: no source sends a valid consistency proof; both are in `{}`",
        old.size,
        new.size,
        file.display()
    ))))
}

/// The root that the tree of `new` had at the size of `old`, if the source proves it.
async fn proven_root(source: &LogLocation, old: &Checkpoint, new: &Checkpoint) -> Option<Hash> {
    let old_root_of =
        |proof: &ConsistencyProof, root| proof.old_root(old.size, new.size, root, &new.root);
    let answer = source.consistency_proof(old.size, new.size).await;
    if let Some(root) = answer.ok().and_then(|it| old_root_of(&it, &old.root).ok()) {
        return Some(root);
    }
    // At a power of two the proof leaves that root out, so the true proof of another log looks like a bad one. The
    // proof for one leaf less begins with the nodes that make up the root: two leaves, then their left siblings.
    let size = Some(old.size.get()).filter(|size| size.is_power_of_two() && *size > 2)?;
    let smaller_size = TreeSize::new(size.saturating_sub(1));
    let answer = source.consistency_proof(smaller_size, new.size).await;
    let proof = answer.ok()?;
    let levels = usize::try_from(size.ilog2()).ok()?;
    let ([left, right, siblings @ ..], upper_hashes) =
        proof.hashes.split_at_checked(levels.checked_add(1)?)?
    else {
        return None;
    };
    let join = |subtree: Hash, sibling: &Hash| node_hash(sibling, &subtree);
    let root = siblings.iter().fold(node_hash(left, right), join);
    let hashes = upper_hashes.to_vec();
    old_root_of(&ConsistencyProof { hashes }, &root).ok()
}
