//! Follows a log whose leaves are under embargo, by checkpoints and consistency proofs. The newest checkpoint stays in
//! the folder. It covers all earlier ones, and the leaves are compared with it when they are released.

use client_core::answer::Trouble;
use note::SignedCheckpoint;
use receipt::Election;

use super::archive::{Archive, ArchiveError, Followed, Fork, valid_checkpoint};
use super::folder::FileError;
use super::source::Source;

/// The file with the newest checkpoint whose leaves could not be read.
pub(super) const FILE: &str = "checkpoint-under-embargo";

/// The largest checkpoint in the folder, with or without its leaves.
pub(super) fn newest(archive: &Archive) -> Result<Option<SignedCheckpoint>, FileError> {
    let both = archive
        .folder()
        .checkpoint_in(FILE)?
        .into_iter()
        .chain(archive.checkpoint().cloned());
    Ok(both.max_by_key(|signed| signed.checkpoint().size))
}

/// Compares the checkpoint of `source` with the folder's, and keeps the larger one.
pub(super) async fn follow(
    archive: &Archive,
    source: &Source,
    all: &[Source],
    election: &Election,
) -> Result<Followed, ArchiveError> {
    let Some((bytes, theirs)) = valid_checkpoint(source, election).await? else {
        return Ok(Followed::Nothing);
    };
    let (ours, size) = (newest(archive)?, theirs.checkpoint().size);
    if let Some(ours) = &ours {
        compare(ours, &theirs, all).await?;
    }
    if ours.is_none_or(|ours| ours.checkpoint().size < size) {
        archive.folder().write(FILE, &bytes)?;
    }
    Ok(Followed::Same { size })
}

/// Checks that two checkpoints are of one log. One proof that leads to the larger checkpoint decides. Anybody can
/// make up another, so that is no evidence of a fork.
pub(super) async fn compare(
    ours: &SignedCheckpoint,
    theirs: &SignedCheckpoint,
    sources: &[Source],
) -> Result<(), ArchiveError> {
    let mut both = [ours.checkpoint(), theirs.checkpoint()];
    let origins = both.map(|it| it.origin.clone());
    both.sort_by_key(|it| it.size);
    let [old, new] = both;
    if old.origin != new.origin {
        let [ours, theirs] = origins;
        return Err(ArchiveError::Recovered { ours, theirs });
    }
    let fork = |root| {
        let (ours, theirs) = (ours.clone(), theirs.clone());
        ArchiveError::Forked(Box::new(Fork { ours, theirs, root }))
    };
    if old.size == new.size {
        return (old.root == new.root)
            .then_some(())
            .ok_or_else(|| fork(Some(ours.checkpoint().root)));
    }
    for source in sources {
        if let Ok(proof) = source.consistency(old.size, new.size).await
            && let Ok(root) = proof.old_root(old.size, new.size, &old.root, &new.root)
        {
            return (root == old.root).then_some(()).ok_or_else(|| fork(None));
        }
    }
    Err(ArchiveError::Source(Trouble::Unavailable(
        "no source sends a valid consistency proof".to_owned(),
    )))
}
