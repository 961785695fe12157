//! The certificates in use. Their files are checked every few seconds, and immediately on SIGHUP, so that certificates
//! can be replaced while the node runs. If a new certificate cannot be used, the old one stays in use, and the error is
//! logged once.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use merkle::{Hash, sha256};
use replica::grpc::GrpcTransport;
use telemetry::{CertificateUse, Metrics};

use crate::StartError;
use crate::config::{Api, Peers};
use crate::identity::tls::{self, PeerCredentials, PeerName, TlsIdentity};
use crate::process::clock::Clock;
use crate::process::secrets::Exposure;
use crate::process::tasks::every;
use crate::process::{blocking, lock};

/// The interval between two checks of the files.
const PERIOD: Duration = Duration::from_secs(3);

/// The files of both listeners, and the certificates that were read from them.
#[derive(derive_more::Debug)]
#[debug("Credentials({name:?})")]
pub(crate) struct Credentials {
    api: Api,
    peers: Peers,
    /// This node's name. A certificate of another node is refused.
    name: PeerName,
    transport: Arc<GrpcTransport>,
    clock: Arc<dyn Clock>,
    metrics: Arc<Metrics>,
    /// The certificate of the API's listener.
    pub(crate) api_identity: TlsIdentity,
    /// The certificate of the peers' listener, and the authority that callers' certificates need.
    pub(crate) peers_identity: TlsIdentity,
    seen: Mutex<[FileHashes; 2]>,
}

/// The hashes of the files of one certificate.
#[derive(Debug, Clone, Copy)]
struct FileHashes {
    /// The content that was tried last, with or without success.
    tried: Hash,
    /// The content at the last check.
    last: Hash,
}

/// Whether to wait until files have not changed between two checks. Otherwise the node might read them while an
/// operator is still writing a certificate and its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ReloadTiming {
    AtOnce,
    WhenSettled,
}

impl Credentials {
    /// Reads both certificates. The node does not start if one of them cannot be used.
    pub(crate) fn new(
        api: Api,
        peers: Peers,
        credentials: &PeerCredentials,
        transport: Arc<GrpcTransport>,
        clock: Arc<dyn Clock>,
        metrics: Arc<Metrics>,
        exposure: Exposure,
    ) -> Result<Self, StartError> {
        let (api_certified, api_expires) = tls::api(&api, exposure)?;
        let expiry = &metrics.certificate_expiry;
        expiry.set(CertificateUse::Api, api_expires);
        expiry.set(CertificateUse::Peers, credentials.expires);
        let seen = [of(&api_files(&api)), of(&peer_files(&peers))];
        Ok(Self {
            name: credentials.name.clone(),
            api,
            peers,
            transport,
            clock,
            metrics,
            api_identity: TlsIdentity::new(api_certified),
            peers_identity: TlsIdentity::new(credentials.server()),
            seen: Mutex::new(seen.map(|hash| FileHashes {
                tried: hash,
                last: hash,
            })),
        })
    }

    /// Checks the files regularly.
    pub(crate) async fn watch(self: Arc<Self>) {
        let mut tick = every(PERIOD);
        loop {
            tick.tick().await;
            let own = Arc::clone(&self);
            let _looked =
                blocking::run(move || own.reload_if_changed(ReloadTiming::WhenSettled)).await;
        }
    }

    /// Checks the files now, and loads new ones immediately.
    pub(crate) fn reload(&self) {
        self.reload_if_changed(ReloadTiming::AtOnce);
    }

    fn reload_if_changed(&self, haste: ReloadTiming) {
        let mut seen = lock(&self.seen);
        let [api, peers] = &mut *seen;
        if api.is_due(of(&api_files(&self.api)), haste) {
            self.log_reload(CertificateUse::Api, self.exchange_api());
        }
        if peers.is_due(of(&peer_files(&self.peers)), haste) {
            self.log_reload(CertificateUse::Peers, self.exchange_peers());
        }
    }

    fn exchange_api(&self) -> Result<u64, StartError> {
        let (certified, expires) = tls::api(&self.api, Exposure::Reported)?;
        self.not_over(expires, &self.api.certificate)?;
        self.api_identity.exchange(certified);
        Ok(expires)
    }

    fn exchange_peers(&self) -> Result<u64, StartError> {
        let credentials = PeerCredentials::load(&self.peers, Exposure::Reported)?;
        if credentials.name != self.name {
            let PeerName { election, ordinal } = &credentials.name;
            let reason = format!("is that of node {ordinal} of `{election}`, not this one's");
            let file = &self.peers.certificate;
            return Err(StartError::credential("peer certificate", file, &reason));
        }
        self.not_over(credentials.expires, &self.peers.certificate)?;
        self.peers_identity.exchange(credentials.server());
        self.transport.renew(&credentials.client());
        Ok(credentials.expires)
    }

    fn not_over(&self, expires: u64, file: &std::path::Path) -> Result<(), StartError> {
        if expires > self.clock.seconds().get() {
            return Ok(());
        }
        Err(StartError::credential(
            "certificate",
            file,
            "has expired already",
        ))
    }

    fn log_reload(&self, of: CertificateUse, exchanged: Result<u64, StartError>) {
        let failed = &self.metrics.certificate_reload_failed;
        let listener = telemetry::Label::as_str(of);
        match exchanged {
            Ok(expires) => {
                failed.set(of, 0);
                self.metrics.certificate_expiry.set(of, expires);
                tracing::info!(listener, expires, "a new certificate is in use");
            }
            Err(error) => {
                failed.set(of, 1);
                tracing::error!(listener, %error, "a new certificate cannot be used; the previous one stays in use");
            }
        }
    }
}

impl FileHashes {
    fn is_due(&mut self, now: Hash, haste: ReloadTiming) -> bool {
        let settled = now == self.last || haste == ReloadTiming::AtOnce;
        self.last = now;
        if now == self.tried || !settled {
            return false;
        }
        self.tried = now;
        true
    }
}

fn api_files(api: &Api) -> [&PathBuf; 2] {
    [&api.certificate, &api.key]
}

fn peer_files(peers: &Peers) -> [&PathBuf; 3] {
    [&peers.certificate, &peers.key, &peers.ca]
}

/// A hash of the files' contents. A file that cannot be read counts as empty.
fn of(files: &[&PathBuf]) -> Hash {
    let mut hashes = Vec::new();
    for file in files {
        let bytes = std::fs::read(file).unwrap_or_default();
        hashes.extend_from_slice(sha256(&bytes).as_bytes());
    }
    sha256(&hashes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_tried_once_and_when_they_have_settled() {
        let hash = |byte: u8| sha256(&[byte]);
        let mut seen = FileHashes {
            tried: hash(0),
            last: hash(0),
        };
        for (now, haste, expected) in [
            (0, ReloadTiming::WhenSettled, false),
            (1, ReloadTiming::WhenSettled, false),
            (2, ReloadTiming::WhenSettled, false),
            (2, ReloadTiming::WhenSettled, true),
            (2, ReloadTiming::WhenSettled, false),
            (3, ReloadTiming::AtOnce, true),
            (3, ReloadTiming::AtOnce, false),
        ] {
            assert_eq!(seen.is_due(hash(now), haste), expected, "{now} {haste:?}");
        }
    }
}
