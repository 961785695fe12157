//! Sends an image's files as frames, and receives frames as a new image.
//!
//! ```text
//! stream = header, *( file, *chunk, file-end ), end
//! ```
//! The header carries the leader's vote (none if the snapshot was fetched), the position and the
//! membership. A file carries its name and length, its end the SHA-256 of its bytes, and the last
//! frame the number of files. If a frame is out of order, a file is too long or too short, or a
//! hash differs, the whole snapshot is refused and nothing of it is kept.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use futures::stream::{self, BoxStream, Stream, StreamExt};
use parking_lot::Mutex;
use sha2::{Digest, Sha256};

use proto::raft::snapshot_frame::Frame;
use proto::raft::{FileEnd, FileStart, SnapshotEnd, SnapshotFrame, SnapshotHeader};

use crate::config::BlockingExecutor;
use crate::error::RefusedMessage::{self, Invalid};
use crate::interfaces::{Image, ImageFile, IncomingImage, State};
use crate::types::{LogId, SnapshotMeta, Vote};
use crate::{membership, wire};

/// Bytes of a file in one frame. Large enough that framing costs nothing, small enough that a
/// frame is a fraction of a millisecond of a gigabit link.
pub(crate) const CHUNK_BYTES: usize = 128 * 1024;

/// Most bytes of a file that a frame may carry.
const MAX_CHUNK_BYTES: usize = 256 * 1024;

/// Most files in an image: far above what a state of 200,000 units compacts to.
const MAX_FILES: usize = 4096;

/// Most bytes in an image, as protection against an endless stream.
const MAX_IMAGE_BYTES: u64 = 64 * 1024 * 1024 * 1024;

/// Where [`frames`] leaves an error of the local disk, because a stream of frames can only end.
pub(crate) type ErrorSlot = Arc<Mutex<Option<io::Error>>>;

/// The header of a snapshot of `meta`, from the leader with this `vote`, or for a fetch if there is
/// none.
pub(crate) fn header(vote: Option<&Vote>, meta: &SnapshotMeta) -> SnapshotHeader {
    SnapshotHeader {
        vote: vote.map(wire::encode_vote),
        last_log_id: meta.last_log_id.map(wire::encode_log_id),
        last_membership: Some(wire::encode_stored_members(&meta.last_membership)),
        snapshot_id: meta
            .last_log_id
            .map_or_else(|| "empty".to_owned(), |log_id| log_id.to_string()),
    }
}

/// The frames of `image`. The stream ends early, and `failure` is set, when the disk fails.
pub(crate) fn frames<I: Image>(
    header: SnapshotHeader,
    image: I,
    executor: BlockingExecutor,
    failure: ErrorSlot,
) -> BoxStream<'static, SnapshotFrame> {
    let sender = SnapshotSender {
        image,
        blocking: executor,
        files: Vec::new().into_iter(),
        files_sent: 0,
        stage: Stage::Header(header),
    };
    stream::unfold((sender, failure), |(mut sender, failure)| async move {
        match sender.next().await {
            Ok(Some(frame)) => Some((SnapshotFrame { frame: Some(frame) }, (sender, failure))),
            Ok(None) => None,
            Err(error) => {
                *failure.lock() = Some(error);
                None
            }
        }
    })
    .boxed()
}

struct SnapshotSender<I> {
    image: I,
    blocking: BlockingExecutor,
    /// The files that have not begun.
    files: std::vec::IntoIter<ImageFile>,
    files_sent: u32,
    stage: Stage,
}

enum Stage {
    Header(SnapshotHeader),
    BetweenFiles,
    /// Within a file, after this many of its bytes, with their hash.
    InFile(ImageFile, u64, Sha256),
    Done,
}

impl<I: Image> SnapshotSender<I> {
    async fn next(&mut self) -> io::Result<Option<Frame>> {
        match std::mem::replace(&mut self.stage, Stage::Done) {
            Stage::Done => Ok(None),
            Stage::Header(header) => {
                let image = self.image.clone();
                let files = self.blocking.run(move || image.files()).await?;
                self.files = files.into_iter();
                self.stage = Stage::BetweenFiles;
                Ok(Some(Frame::Header(header)))
            }
            Stage::BetweenFiles => {
                let Some(file) = self.files.next() else {
                    return Ok(Some(Frame::End(SnapshotEnd {
                        files: self.files_sent,
                    })));
                };
                let frame = Frame::File(FileStart {
                    name: file.name.clone(),
                    size_bytes: file.size_bytes,
                });
                self.stage = Stage::InFile(file, 0, Sha256::new());
                Ok(Some(frame))
            }
            Stage::InFile(file, offset, mut hash) => {
                if offset == file.size_bytes {
                    self.files_sent = self.files_sent.saturating_add(1);
                    self.stage = Stage::BetweenFiles;
                    let sha256 = Bytes::copy_from_slice(&hash.finalize());
                    return Ok(Some(Frame::FileEnd(FileEnd { sha256 })));
                }
                let chunk = self.chunk(&file, offset).await?;
                hash.update(&chunk);
                let offset = offset.saturating_add(length(&chunk));
                self.stage = Stage::InFile(file, offset, hash);
                Ok(Some(Frame::Chunk(chunk)))
            }
        }
    }

    async fn chunk(&self, file: &ImageFile, offset: u64) -> io::Result<Bytes> {
        let remaining = file.size_bytes.saturating_sub(offset);
        let max_len = usize::try_from(remaining).map_or(CHUNK_BYTES, |it| it.min(CHUNK_BYTES));
        let image = self.image.clone();
        let name = file.name.clone();
        let read = move || image.read(&name, offset, max_len);
        let chunk = self.blocking.run(read).await?;
        if chunk.is_empty() || chunk.len() > max_len {
            let what = format!("file `{}` of the image is not as long as it was", file.name);
            return Err(io::Error::new(io::ErrorKind::UnexpectedEof, what));
        }
        Ok(chunk)
    }
}

fn length(chunk: &Bytes) -> u64 {
    u64::try_from(chunk.len()).unwrap_or(u64::MAX)
}

/// A snapshot that was received completely and checked, but not yet installed.
#[derive(Debug)]
pub(crate) struct ReceivedSnapshot<H, I> {
    /// What the check has read from the header besides the position.
    pub(crate) header: H,
    pub(crate) meta: SnapshotMeta,
    pub(crate) image: I,
}

/// Receives a snapshot from an untrusted stream of frames. `check` checks the header before
/// anything is written.
pub(crate) async fn receive<S: State, H, E>(
    state: Arc<S>,
    executor: BlockingExecutor,
    frames: impl Stream<Item = Result<SnapshotFrame, E>>,
    check: impl FnOnce(SnapshotHeader) -> Result<(H, SnapshotMeta), RefusedMessage>,
) -> Result<ReceivedSnapshot<H, S::Image>, RefusedMessage> {
    let mut frames = std::pin::pin!(frames);
    let mut next = async || match frames.next().await {
        Some(Ok(SnapshotFrame { frame: Some(frame) })) => Ok(frame),
        Some(Ok(SnapshotFrame { frame: None })) => Err(Invalid("an empty frame")),
        Some(Err(_)) | None => Err(Invalid("the stream of frames ended early")),
    };
    let Frame::Header(header) = next().await? else {
        return Err(Invalid("a snapshot that begins without header"));
    };
    let (header, meta) = check(header)?;
    let incoming = executor.run(move || state.receive()).await;
    let mut receiver = SnapshotReceiver {
        incoming: incoming.map_err(not_stored)?,
        names: BTreeSet::new(),
        bytes: 0,
        open_file: None,
    };
    loop {
        let frame = next().await?;
        let is_end = matches!(frame, Frame::End(_));
        let accepting = executor.run(move || Ok(receiver.accept(frame).map(|()| receiver)));
        receiver = accepting.await.map_err(not_stored)??;
        if is_end {
            break;
        }
    }
    let applied_label = wire::applied_to_bytes(&meta);
    let finishing = executor.run(move || receiver.incoming.finish(applied_label));
    let image = finishing.await.map_err(not_stored)?;
    Ok(ReceivedSnapshot {
        header,
        meta,
        image,
    })
}

/// Checks the header of a snapshot that node `from` sends as leader. openraft asserts that it
/// agrees with the vote and with what is committed here, and would panic if it does not, so it is
/// refused here.
pub(crate) fn check_sent_header(
    header: SnapshotHeader,
    from: u64,
    committed: Option<LogId>,
) -> Result<(Vote, SnapshotMeta), RefusedMessage> {
    let vote = wire::decode_vote(header.vote)?;
    if !vote.committed || vote.leader_id.node_id != from {
        return Err(Invalid("a snapshot from a node that does not lead"));
    }
    let (last, meta) = decode_position(header)?;
    if last.leader_id > vote.leader_id {
        return Err(Invalid("a snapshot ahead of its own leader"));
    }
    if let Some(committed) = committed
        && last > committed
        && last.index <= committed.index
    {
        return Err(Invalid(CONTRADICTION));
    }
    Ok((vote, meta))
}

/// Checks the header of a snapshot that was fetched and has to cover the log up to `needed_log_id`.
pub(crate) fn check_fetched_header(
    header: SnapshotHeader,
    needed_log_id: LogId,
) -> Result<(LogId, SnapshotMeta), RefusedMessage> {
    let (last, meta) = decode_position(header)?;
    if last.index < needed_log_id.index {
        return Err(Invalid("a snapshot that ends before it is needed"));
    }
    // A committed entry has exactly one leader, and the entries after it never have an earlier one.
    if last < needed_log_id || (last.index == needed_log_id.index && last != needed_log_id) {
        return Err(Invalid(CONTRADICTION));
    }
    Ok((last, meta))
}

const CONTRADICTION: &str = "a snapshot that contradicts committed entries";

/// The last entry that a snapshot covers, and the membership there.
fn decode_position(header: SnapshotHeader) -> Result<(LogId, SnapshotMeta), RefusedMessage> {
    let last = header.last_log_id.ok_or(Invalid("a snapshot of nothing"))?;
    let last = wire::decode_log_id(last)?;
    let membership = wire::decode_stored_members(header.last_membership)?;
    if *membership.log_id() > Some(last) {
        return Err(Invalid("a snapshot behind its own membership"));
    }
    if let Some(problem) = membership::find_problem(membership.membership()) {
        return Err(Invalid(problem));
    }
    let meta = SnapshotMeta {
        last_log_id: Some(last),
        last_membership: membership,
    };
    Ok((last, meta))
}

fn not_stored(error: impl Display) -> RefusedMessage {
    RefusedMessage::Storage(error.to_string())
}

struct SnapshotReceiver<I> {
    incoming: I,
    names: BTreeSet<String>,
    bytes: u64,
    open_file: Option<OpenFile>,
}

struct OpenFile {
    remaining: u64,
    hash: Sha256,
}

impl<I: IncomingImage> SnapshotReceiver<I> {
    fn accept(&mut self, frame: Frame) -> Result<(), RefusedMessage> {
        match frame {
            Frame::Header(_) => Err(Invalid("a second header")),
            Frame::File(file) => self.begin(file),
            Frame::Chunk(chunk) => self.write(&chunk),
            Frame::FileEnd(end) => self.close(&end),
            Frame::End(end) => self.end(end),
        }
    }

    fn begin(&mut self, file: FileStart) -> Result<(), RefusedMessage> {
        if self.open_file.is_some() {
            return Err(Invalid("a file within a file"));
        }
        if !is_plain_name(&file.name) {
            return Err(Invalid("a file name that is not plain"));
        }
        if self.names.len() >= MAX_FILES {
            return Err(Invalid("too many files"));
        }
        self.bytes = self.bytes.saturating_add(file.size_bytes);
        if self.bytes > MAX_IMAGE_BYTES {
            return Err(Invalid("too large a snapshot"));
        }
        self.incoming.create(&file.name).map_err(not_stored)?;
        if !self.names.insert(file.name) {
            return Err(Invalid("a file name twice"));
        }
        self.open_file = Some(OpenFile {
            remaining: file.size_bytes,
            hash: Sha256::new(),
        });
        Ok(())
    }

    fn write(&mut self, chunk: &Bytes) -> Result<(), RefusedMessage> {
        let Some(open) = &mut self.open_file else {
            return Err(Invalid("bytes outside a file"));
        };
        if chunk.is_empty() || chunk.len() > MAX_CHUNK_BYTES {
            return Err(Invalid("a chunk of no bytes or of too many"));
        }
        let remaining = open.remaining.checked_sub(length(chunk));
        open.remaining = remaining.ok_or(Invalid("a file longer than announced"))?;
        open.hash.update(chunk);
        self.incoming.write(chunk).map_err(not_stored)
    }

    fn close(&mut self, end: &FileEnd) -> Result<(), RefusedMessage> {
        let Some(open) = self.open_file.take() else {
            return Err(Invalid("the end of no file"));
        };
        if open.remaining != 0 {
            return Err(Invalid("a file shorter than announced"));
        }
        if open.hash.finalize()[..] != end.sha256[..] {
            return Err(Invalid("a file with a wrong hash"));
        }
        Ok(())
    }

    fn end(&mut self, end: SnapshotEnd) -> Result<(), RefusedMessage> {
        if self.open_file.is_some() {
            return Err(Invalid("an end within a file"));
        }
        if usize::try_from(end.files) != Ok(self.names.len()) {
            return Err(Invalid("another number of files than announced"));
        }
        Ok(())
    }
}

/// Whether a name can only mean a file directly in the directory it is created in.
fn is_plain_name(name: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_');
    !name.starts_with('.') && (1..=100).contains(&name.len()) && name.bytes().all(is_plain)
}

#[cfg(test)]
mod tests;
