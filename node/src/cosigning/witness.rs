//! The leader requests signatures from the outside witnesses (`c2sp.org/tlog-witness`). Each witness gets the newest
//! checkpoint that lacks only a witness for the final level, or else the newest published one. The request proves that
//! the checkpoint extends the one that the witness saw last. Each witness gets one request at a time. If a witness is
//! unreachable, slow or wrong, only the final level is missing.
//!
//! The size that a witness saw last is not kept on disk. After a change of leader, the witness answers the first
//! request with 409 and that size.
//!
//! A witness that has signed another history of this log cannot prove it to the node, and the protocol has no status
//! for it. Such a witness answers 422, or 409 without a useful size. (Earlier versions of the specification require 409
//! if two roots of one size differ.) Operators must learn of this answer immediately.

use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use reqwest::StatusCode;
use tlog::witness::AddCheckpoint;
use tlog::{SignatureLine, SignedCheckpoint, TreeSize, VerifierKey};
use tokio::time::sleep;

use crate::cosigning::{gossip, receipts, tree_heads};
use crate::process::backlog::Backlog;
use crate::process::node_error::NodeError;
use crate::{Core, ReadError, config};

/// The pause after a successful request. Each request covers many leaves.
const SUCCESS_PAUSE: Duration = Duration::from_millis(250);
/// The pause after a failed request, and the longest that it grows to.
const MIN_RETRY_PAUSE: Duration = Duration::from_millis(500);
const MAX_RETRY_PAUSE: Duration = Duration::from_secs(5);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The largest answer that is read, in bytes. An answer is a few signature lines.
const MAX_RESPONSE_BYTES: usize = 16 * 1024;

#[derive(Debug)]
pub(crate) struct WitnessClient {
    id: String,
    url: String,
    client: reqwest::Client,
    /// The size that the witness reported last. The next proof starts there.
    old_size: TreeSize,
    /// The largest size for which this node has verified the witness's signature.
    signed_size: TreeSize,
    /// Published leaves that wait for its signature.
    backlog: Backlog,
    /// Whether the last answers suggest that the witness has signed another history.
    suspects_split_view: bool,
}

#[derive(Debug, thiserror::Error)]
enum WitnessError {
    #[error("the request failed: {0}")]
    Unreachable(#[from] reqwest::Error),
    #[error("answered {0}")]
    Declined(StatusCode),
    #[error("its answer has no line that verifies with the key in the manifest")]
    NoLine,
    #[error("the active manifest names no witness of this id")]
    NotInManifest,
    #[error("the tree cannot be read")]
    Read(#[from] ReadError),
    #[error(
        "answered {0} to a tree that continues the one it reported: it may have signed another \
         history of this log, a split view"
    )]
    OtherHistory(StatusCode),
    #[error("it reports {old_size} leaves, but only {published} are published")]
    Ahead { old_size: u64, published: TreeSize },
    #[error("it repeatedly reports another size")]
    SizeMismatchAgain,
    #[error(
        "it says that it saw {old_size} leaves, but has signed {signed}: its memory is an older copy"
    )]
    RolledBack {
        old_size: TreeSize,
        signed: TreeSize,
    },
    #[error("its answer is too long")]
    TooLong,
}

enum RequestResult {
    /// The witness signed, and the line is kept.
    Signed,
    /// The witness saw another size than expected. The next request uses that size.
    SizeMismatch,
    /// There was nothing to request.
    AlreadySigned,
}

impl WitnessClient {
    /// Prepares the client of a witness. It sends nothing yet.
    pub(crate) fn new(witness: &config::Witness) -> Result<Self, NodeError> {
        let file = witness.ca.clone().unwrap_or_default();
        let ca_error = |error: &dyn Error| NodeError::credential("witness authority", &file, error);
        let mut client = reqwest::Client::builder()
            .timeout(REQUEST_TIMEOUT)
            .redirect(reqwest::redirect::Policy::none());
        if let Some(ca) = &witness.ca {
            let pem = std::fs::read(ca).map_err(|error| ca_error(&error))?;
            let ca_certificate =
                reqwest::Certificate::from_pem(&pem).map_err(|error| ca_error(&error))?;
            client = client.tls_certs_only([ca_certificate]);
        }
        Ok(Self {
            id: witness.id.clone(),
            url: format!("{}/add-checkpoint", witness.url),
            client: client.build().map_err(|error| ca_error(&error))?,
            old_size: TreeSize::ZERO,
            signed_size: TreeSize::ZERO,
            backlog: Backlog::default(),
            suspects_split_view: false,
        })
    }

    /// Requests signatures for as long as the node runs.
    pub(crate) async fn run(mut self, core: Arc<Core>) {
        let mut newest = core.disk.checkpoints.watch();
        let mut status = core.replica.status_watch();
        let mut pause = MIN_RETRY_PAUSE;
        let mut had_size_mismatch = false;
        loop {
            let checkpoint = newest.borrow_and_update().clone();
            status.mark_unchanged();
            let wait = match checkpoint {
                Some(newest) if core.is_leader() => {
                    let next = self.next_checkpoint(&core, newest);
                    match self.request_signature(&core, &next).await {
                        Ok(RequestResult::Signed) => {
                            pause = MIN_RETRY_PAUSE;
                            had_size_mismatch = false;
                            self.suspects_split_view = false;
                            Some(SUCCESS_PAUSE)
                        }
                        Ok(RequestResult::AlreadySigned) => {
                            self.suspects_split_view = false;
                            None
                        }
                        // The first such answer tells the witness's size. If it comes again, the request has failed.
                        Ok(RequestResult::SizeMismatch) if !had_size_mismatch => {
                            had_size_mismatch = true;
                            Some(SUCCESS_PAUSE)
                        }
                        result => {
                            let error = result.err().unwrap_or(WitnessError::SizeMismatchAgain);
                            self.log_failure(&error);
                            let delay = pause;
                            pause = pause.saturating_mul(2).min(MAX_RETRY_PAUSE);
                            Some(delay)
                        }
                    }
                }
                Some(_) | None => None,
            };
            self.update_metrics(&core);
            let change = if let Some(wait) = wait {
                sleep(wait).await;
                Ok(())
            } else {
                // A change of leader changes nothing about the newest checkpoint.
                tokio::select! {
                    changed = newest.changed() => changed,
                    changed = status.changed() => changed,
                }
            };
            if change.is_err() {
                return;
            }
        }
    }

    /// Logs why a request failed. A possible split view stays reported until the witness signs: if the witness is
    /// unreachable afterwards, the contradiction remains.
    fn log_failure(&mut self, error: &WitnessError) {
        let contradicts = matches!(error, WitnessError::OtherHistory(_));
        if contradicts && !self.suspects_split_view {
            self.suspects_split_view = true;
            tracing::error!(witness = self.id, trouble = %error, "an outside witness contradicts this log");
        } else {
            tracing::warn!(witness = self.id, trouble = %error, "an outside witness has not signed");
        }
    }

    /// Measures how many published leaves the witness has not signed, and since when it has signed nothing. Both are 0
    /// on a node that does not lead.
    fn update_metrics(&mut self, core: &Core) {
        let published = core.disk.checkpoints.newest_size().get();
        let signed = self.signed_size.get();
        let since = if core.is_leader() {
            self.backlog.update(published, signed, core.uptime())
        } else {
            self.backlog = Backlog::default();
            self.suspects_split_view = false;
            None
        };
        let lag = since.map_or(0, |_| published.saturating_sub(signed));
        let wait_time = since.map(|since| core.uptime().saturating_sub(since));
        let witness = proto::v1::node_activity::Witness {
            name: self.id.clone(),
            waiting_seconds: wait_time.unwrap_or_default().as_secs(),
            conflict: self.suspects_split_view,
        };
        let id = self.id.clone();
        core.observations().witnesses.insert(id, witness);
        let metrics = &core.metrics;
        metrics.witness_lag.set(&self.id, lag);
        let since = core.unix_seconds_at(since);
        metrics.witness_pending_since.set(&self.id, since);
        let conflict = i64::from(self.suspects_split_view);
        metrics.witness_conflict.set(&self.id, conflict);
    }

    /// The checkpoint for the next request. Under load, the newest checkpoint seldom has all the nodes' lines that the
    /// final level needs.
    fn next_checkpoint(&self, core: &Core, newest: Arc<SignedCheckpoint>) -> Arc<SignedCheckpoint> {
        // The witness may have signed a larger tree for the previous leader, and signs no smaller one.
        let floor = TreeSize::new(self.old_size.get().saturating_sub(1));
        let floor = floor.max(self.signed_size);
        let witnessable = core.disk.checkpoints.witnessable_above(floor);
        tree_heads::warn_if_unreadable(witnessable).map_or(newest, Arc::new)
    }

    async fn request_signature(
        &mut self,
        core: &Arc<Core>,
        signed: &SignedCheckpoint,
    ) -> Result<RequestResult, WitnessError> {
        let size = signed.checkpoint().size;
        let active = core.active_manifest(size).await?;
        let active = active.ok_or(WitnessError::NotInManifest)?;
        let key = active.witness_key(&self.id);
        let key = key.ok_or(WitnessError::NotInManifest)?;
        if signed.line_of(key).is_some() {
            self.signed_size = self.signed_size.max(size);
            self.old_size = self.old_size.max(size);
            return Ok(RequestResult::AlreadySigned);
        }
        let Some(request) = self.build_request(core, signed).await? else {
            let old_size = std::mem::replace(&mut self.old_size, TreeSize::ZERO).get();
            let published = size;
            return Err(WitnessError::Ahead {
                old_size,
                published,
            });
        };
        let (status, body) = self.post(&request).await?;
        match status {
            StatusCode::OK => {
                let line = parse_line(key, signed, &body).ok_or(WitnessError::NoLine)?;
                let extended = signed.clone().with_line(line);
                self.old_size = size;
                self.signed_size = size;
                gossip::store_published(core, &active, extended);
                Ok(RequestResult::Signed)
            }
            declined => {
                self.old_size = size_from_refusal(declined, &body, request.old_size)?;
                self.detect_rollback(core, key).await?;
                Ok(RequestResult::SizeMismatch)
            }
        }
    }

    async fn post(&self, request: &AddCheckpoint) -> Result<(StatusCode, Vec<u8>), WitnessError> {
        let builder = self.client.post(&self.url).body(request.to_bytes());
        let mut response = builder.send().await?;
        let status = response.status();
        let mut body = Vec::new();
        while let Some(chunk) = response.chunk().await? {
            if body.len().saturating_add(chunk.len()) > MAX_RESPONSE_BYTES {
                return Err(WitnessError::TooLong);
            }
            body.extend_from_slice(&chunk);
        }
        Ok((status, body))
    }

    /// Shows the witness its own signature on a larger tree than it reported, if there is one. A witness that was
    /// restored from a backup could sign another history, and stops when it sees this signature. The tree that it
    /// signed last may lack a node's line and never become final. After a change of leader, this node knows only the
    /// final ones.
    async fn detect_rollback(
        &self,
        core: &Arc<Core>,
        key: &VerifierKey,
    ) -> Result<(), WitnessError> {
        let checkpoints = &core.disk.checkpoints;
        let last_signed = checkpoints.at_size(self.signed_size);
        let heads = [last_signed, checkpoints.newest_final()];
        let heads = heads.into_iter().filter_map(Result::ok).flatten();
        let signed_head = heads
            .filter(|head| head.line_of(key).is_some())
            .max_by_key(|head| head.checkpoint().size);
        let Some(signed_head) = signed_head.filter(|head| head.checkpoint().size > self.old_size)
        else {
            return Ok(());
        };
        if let Some(request) = self.build_request(core, &signed_head).await? {
            self.post(&request).await?;
        }
        Err(WitnessError::RolledBack {
            old_size: self.old_size,
            signed: signed_head.checkpoint().size,
        })
    }

    /// The body of the request; `None` if the witness saw a larger tree than this checkpoint.
    async fn build_request(
        &self,
        core: &Arc<Core>,
        signed: &SignedCheckpoint,
    ) -> Result<Option<AddCheckpoint>, ReadError> {
        let old = self.old_size;
        let size = signed.checkpoint().size;
        if old > size {
            return Ok(None);
        }
        let checkpoint = signed.clone();
        core.read(move |_, view| {
            // The size has not changed. The proof is then empty, as it is from the empty tree.
            let from = if old == size { TreeSize::ZERO } else { old };
            let proof = receipts::consistency_proof(view, from, size)?;
            Ok(proof.map(|proof| AddCheckpoint {
                old_size: old,
                proof,
                checkpoint,
            }))
        })
        .await
    }
}

/// The size that a witness saw last, if it refused a tree that continues one of size `old` for that reason.
fn size_from_refusal(
    status: StatusCode,
    body: &[u8],
    old: TreeSize,
) -> Result<TreeSize, WitnessError> {
    match status {
        StatusCode::CONFLICT => {
            let old_size = std::str::from_utf8(body).ok().map(str::trim);
            let old_size = old_size.and_then(tlog::parse_decimal).map(TreeSize::new);
            // The size from the request itself is no valid reason.
            let old_size = old_size.filter(|old_size| *old_size != old || old == TreeSize::ZERO);
            old_size.ok_or(WitnessError::OtherHistory(status))
        }
        StatusCode::UNPROCESSABLE_ENTITY => Err(WitnessError::OtherHistory(status)),
        other => Err(WitnessError::Declined(other)),
    }
}

/// The line of this key in a witness's answer, if the line is valid.
fn parse_line(key: &VerifierKey, signed: &SignedCheckpoint, body: &[u8]) -> Option<SignatureLine> {
    let text = std::str::from_utf8(body).ok()?;
    let mut lines = text.lines().filter_map(|it| SignatureLine::parse(it).ok());
    lines.find(|line| {
        key.is_claimed_by(line) && key.verify_cosignature(signed.checkpoint(), line).is_some()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The answers of common witness programs to a tree that contradicts what they signed, and their other refusals.
    #[test]
    fn a_refusal_that_may_be_a_split_view_is_told_from_the_others() {
        let old = TreeSize::new(12);
        let parse_answer = |status, body: &str| size_from_refusal(status, body.as_bytes(), old);
        let conflict = StatusCode::CONFLICT;
        let unprocessable = StatusCode::UNPROCESSABLE_ENTITY;
        assert!(matches!(parse_answer(conflict, "40\n"), Ok(old_size) if old_size.get() == 40));
        for (status, body) in [
            (conflict, ""),
            (conflict, "checkpoint does not match"),
            (conflict, "12\n"),
            (unprocessable, ""),
        ] {
            let answer = parse_answer(status, body);
            assert!(
                matches!(answer, Err(WitnessError::OtherHistory(_))),
                "{status} `{body}`: {answer:?}"
            );
        }
        let unknown = parse_answer(StatusCode::NOT_FOUND, "");
        assert!(
            matches!(unknown, Err(WitnessError::Declined(_))),
            "{unknown:?}"
        );
    }
}
