//! Photographs of sheets. An image is reported as safe only after a majority has it on disk, and soon all nodes have
//! it. A leaf names an image by its hash. The log does not contain its bytes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use crate::telemetry::ImageRefusal;
use bytes::Bytes;
use headquarters::{Command, DeskReply, KnownImage};
use store::{HashedFiles, TransferState};
use tlog::{Hash, b64};
use tokio::task::JoinSet;

use super::work::{RemainingWork, read, record, wait_for_check};
use crate::consensus::read_barrier;
use crate::process::node_error::error_chain;
use crate::submission::RecordError;
use crate::{Core, ReadError};

const CHECK_INTERVAL: Duration = Duration::from_secs(5);

#[derive(Debug, thiserror::Error)]
pub(crate) enum ImageError {
    #[error("no request names this image; send the request first")]
    Unknown,
    #[error("the image has another size than was announced")]
    SizeMismatch,
    #[error("the file is not a picture; send a JPEG or PNG file")]
    NotAPicture,
    #[error(
        "this node's disk has no space for photographs, but reports are still accepted. Send it to another node"
    )]
    NoSpace,
    /// The disk failed to write the image. Reports may still be accepted, because that depends on the log's disk.
    #[error("this node's disk could not store the image")]
    NotWritten,
    /// This node or its cluster cannot record the image.
    #[error(transparent)]
    Record(#[from] RecordError),
    #[error(transparent)]
    Read(#[from] ReadError),
}

/// Stores the next part of an image that was announced. It is complete once a majority of the nodes has it.
pub(crate) async fn append_part(
    core: &Arc<Core>,
    hash: Hash,
    offset: u64,
    part: Bytes,
) -> Result<TransferState, ImageError> {
    let announced_image = announcement(core, hash).await?;
    let announced_image = announced_image.ok_or(ImageError::Unknown)?;
    if announced_image.stored {
        return Ok(TransferState::Complete);
    }
    if offset == 0 && !part.is_empty() && !is_picture(&part) {
        return Err(ImageError::NotAPicture);
    }
    check_space(core)?;
    let append = move |images: &HashedFiles| {
        images.append(hash.as_bytes(), announced_image.bytes, offset, &part)
    };
    let state = run_disk_io(core, append).await?;
    if state == TransferState::Complete {
        replicate(core, hash).await?;
    }
    Ok(state)
}

/// What the log has announced about an image.
async fn announcement(core: &Arc<Core>, hash: Hash) -> Result<Option<KnownImage>, ReadError> {
    read(core, move |hq| hq.image(&b64::encode_hash(&hash))).await
}

/// Whether a file begins like one from a camera or a scanner: JPEG, PNG, GIF, BMP, TIFF, PDF, WebP or HEIF.
fn is_picture(start: &[u8]) -> bool {
    const SIGNATURES: [&[u8]; 7] = [
        b"\xff\xd8\xff",
        b"\x89PNG",
        b"GIF8",
        b"BM",
        b"II*\0",
        b"MM\0*",
        b"%PDF",
    ];
    SIGNATURES.iter().any(|it| start.starts_with(it))
        || start.get(8..12) == Some(b"WEBP")
        || start.get(4..8) == Some(b"ftyp")
}

/// Reads or writes an image on a thread that may block. The only effect of a disk error is that the image is missing.
async fn run_disk_io<T: Send + 'static>(
    core: &Arc<Core>,
    work: impl FnOnce(&HashedFiles) -> Result<T, store::Error> + Send + 'static,
) -> Result<T, ImageError> {
    let task_core = Arc::clone(core);
    let disk_work = move || work(&task_core.disk.images);
    match core.image_permits.run(disk_work).await {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(error)) => {
            core.metrics.images_refused.increment(ImageRefusal::Disk);
            tracing::warn!(
                error = error_chain(&error),
                "the disk failed to read or write a photograph"
            );
            Err(ImageError::NotWritten)
        }
        Err(_interrupted) => Err(ReadError::Interrupted.into()),
    }
}

/// Refuses images long before the disk is too full for reports.
fn check_space(core: &Core) -> Result<(), ImageError> {
    if core.admission.has_image_space() {
        return Ok(());
    }
    core.metrics.images_refused.increment(ImageRefusal::NoRoom);
    Err(ImageError::NoSpace)
}

/// Copies a complete image to a majority of the nodes, and then records that it is stored.
async fn replicate(core: &Arc<Core>, hash: Hash) -> Result<(), ImageError> {
    let bytes = read_local(core, hash).await?;
    let bytes = bytes.ok_or(ImageError::NotWritten)?;
    let voters = core.replica.read_status(|it| it.members.voters.clone());
    let majority = voters.len() / 2 + 1;
    let mut sends = JoinSet::new();
    for &peer in voters.iter().filter(|peer| **peer != core.whoami.ordinal) {
        let core = Arc::clone(core);
        let bytes = bytes.clone();
        sends.spawn(async move { core.peer_calls.store_image(peer, hash, bytes).await });
    }
    let mut copies = usize::from(voters.contains(&core.whoami.ordinal));
    while copies < majority {
        match sends.join_next().await {
            Some(Ok(Ok(()))) => copies = copies.saturating_add(1),
            Some(Ok(Err(error))) => tracing::debug!(error, "a node did not store an image"),
            Some(Err(_interrupted)) => {}
            None => return Err(unavailable("too few nodes could store the image")),
        }
    }
    // The remaining transfers continue, so that every node soon has the image.
    sends.detach_all();
    let image = b64::encode_hash(&hash);
    match record(core, &Command::ImageStored { image }).await? {
        DeskReply::Done { .. } => Ok(()),
        DeskReply::Refused(refusal) => Err(unavailable(&refusal.to_string())),
    }
}

fn unavailable(what: &str) -> ImageError {
    let what = what.to_owned();
    let leader = None;
    RecordError::Unavailable { what, leader }.into()
}

pub(crate) async fn read_local(core: &Arc<Core>, hash: Hash) -> Result<Option<Bytes>, ImageError> {
    let bytes = run_disk_io(core, move |images| images.read(hash.as_bytes())).await?;
    Ok(bytes.map(Bytes::from))
}

/// Stores an image from another node if the log has announced it with this size. Returns false if its bytes do not
/// match the hash.
pub(crate) async fn store(core: &Arc<Core>, hash: Hash, bytes: Bytes) -> Result<bool, ImageError> {
    let mut known_image = announcement(core, hash).await?;
    if known_image.is_none() {
        // The other node may have applied more of the log than this one.
        let _ = read_barrier::wait(core).await;
        known_image = announcement(core, hash).await?;
    }
    let known_image = known_image.ok_or(ImageError::Unknown)?;
    if u64::try_from(bytes.len()) != Ok(known_image.bytes) {
        return Err(ImageError::SizeMismatch);
    }
    check_space(core)?;
    run_disk_io(core, move |images| images.put(hash.as_bytes(), &bytes)).await
}

/// The bytes of an image, from this disk or from another node.
pub(crate) async fn find(core: &Arc<Core>, hash: Hash) -> Result<Option<Bytes>, ImageError> {
    if let Some(bytes) = read_local(core, hash).await? {
        return Ok(Some(bytes));
    }
    for (peer, _) in core.other_members() {
        let Ok(Some(bytes)) = core.peer_calls.fetch_image(peer, hash).await else {
            continue;
        };
        match store(core, hash, bytes.clone()).await {
            // An image can be shown even if this disk cannot store it.
            Ok(true) | Err(ImageError::NoSpace | ImageError::NotWritten) => return Ok(Some(bytes)),
            Ok(false) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(None)
}

/// Fetches images that this disk lacks, because the node is new or was stopped when they arrived.
pub(crate) async fn run(core: Arc<Core>) {
    let mut local_hashes = BTreeSet::new();
    let mut applied = core.replica.applied_watch();
    loop {
        let remaining = fetch_missing(&core, &mut local_hashes).await;
        wait_for_check(&mut applied, CHECK_INTERVAL, remaining).await;
    }
}

async fn fetch_missing(core: &Arc<Core>, local_hashes: &mut BTreeSet<String>) -> RemainingWork {
    if !core.admission.has_image_space() {
        return RemainingWork::Pending;
    }
    let Ok(images) = read(core, |hq| hq.images()).await else {
        return RemainingWork::Pending;
    };
    let mut remaining = RemainingWork::Done;
    for image in images {
        let is_unchecked = image.stored && !local_hashes.contains(&image.hash);
        let Some(hash) = b64::decode_hash(&image.hash).filter(|_| is_unchecked) else {
            continue;
        };
        if core.disk.images.has(hash.as_bytes())
            || find(core, hash).await.is_ok_and(|found| found.is_some())
        {
            local_hashes.insert(image.hash);
        } else {
            remaining = RemainingWork::Pending;
        }
    }
    remaining
}
