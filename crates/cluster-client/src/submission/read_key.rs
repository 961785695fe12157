//! Signs requests to read under an embargo. A key signs only after a node has refused a call, and takes the time from
//! that refusal. So other elections never see a request, and this machine's clock does not matter.

use caucus::{ElectionId, SubmissionId};
use parking_lot::{Mutex, MutexGuard};
use proto::embargo::EmbargoNotice;
use receipt::Header;
use tlog::{SignerKey, b64};
use tonic::metadata::AsciiMetadataValue;

use crate::random::{Random as _, SystemRandom};

/// A key with its newest signed request.
#[derive(Debug)]
pub(super) struct ReadKey {
    key: SignerKey,
    authorization: Mutex<Option<AsciiMetadataValue>>,
}

impl ReadKey {
    pub(super) fn new(key: &SignerKey) -> Self {
        Self {
            key: SignerKey::from_seed(key.verifier().name().clone(), key.seed()),
            authorization: Mutex::default(),
        }
    }

    /// The value of the header `authorization`, once a node has asked for one.
    pub(super) fn authorization(&self) -> MutexGuard<'_, Option<AsciiMetadataValue>> {
        self.authorization.lock()
    }

    /// Signs a new request. `None` if the call has failed for another reason than an embargo.
    pub(super) fn renew(&self, refusal: &tonic::Status) -> Option<()> {
        let notice = EmbargoNotice::from_headers(refusal.metadata().as_ref())?;
        let header = Header {
            election: ElectionId::parse(&notice.election).ok()?,
            genesis: Some(notice.genesis),
            id: SubmissionId::from_bytes(SystemRandom.id()),
            time: notice.node_time,
        };
        let note = super::chair::sign_read_request(header, &self.key).ok()?;
        let mut value: AsciiMetadataValue =
            format!("Note {}", b64::encode(note.bytes())).parse().ok()?;
        value.set_sensitive(true);
        *self.authorization() = Some(value);
        Some(())
    }
}
