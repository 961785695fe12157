//! The certificates in use. Their files are checked every few seconds, and immediately on SIGHUP, so that certificates
//! can be replaced while the node runs. If a new certificate cannot be used, the old one stays in use, and the error is
//! logged once.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use crate::telemetry;
use crate::telemetry::{CertificateUse, Metrics};
use parking_lot::Mutex;
use replica::grpc::GrpcTransport;
use tlog::{Hash, sha256};

use crate::NodeError;
use crate::config::{Api, Config, Peers};
use crate::identity::tls::{self, PeerCredentials, PeerName, TlsIdentity};
use crate::process::blocking;
use crate::process::clock::Clock;
use crate::process::secrets::SecretFilePolicy;
use crate::process::tasks::every;

const FILE_CHECK_INTERVAL: Duration = Duration::from_secs(3);

/// The files of both listeners, and the certificates that were read from them.
#[derive(derive_more::Debug)]
#[debug("Credentials({name:?})")]
pub(crate) struct Credentials {
    api: Api,
    peers: Peers,
    /// This node's name. A certificate of another node is refused.
    name: PeerName,
    transport: Arc<GrpcTransport>,
    metrics: Arc<Metrics>,
    pub(crate) api_identity: TlsIdentity,
    /// The certificate of the peers' listener, and the authority that callers' certificates need.
    pub(crate) peers_identity: TlsIdentity,
    hashes: Mutex<[FileHashes; 2]>,
}

#[derive(Debug, Clone, Copy)]
struct FileHashes {
    /// The content that was tried last, with or without success.
    last_tried: Hash,
    /// The content at the last check.
    last: Hash,
}

/// Whether to wait until files have not changed between two checks. Otherwise the node might read them while an
/// operator is still writing a certificate and its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ReloadTiming {
    AtOnce,
    WhenStable,
}

impl Credentials {
    /// Reads both certificates. The node does not start if one of them cannot be used.
    pub(crate) fn new(
        config: &Config,
        credentials: &PeerCredentials,
        transport: Arc<GrpcTransport>,
        metrics: Arc<Metrics>,
        secret_policy: SecretFilePolicy,
    ) -> Result<Self, NodeError> {
        let (api_certificate, api_expires) = tls::load_api(&config.api, secret_policy)?;
        let expiry = &metrics.certificate_expiry;
        expiry.set(CertificateUse::Api, api_expires);
        expiry.set(CertificateUse::Peers, credentials.expires_at);
        let hashes = [hash_api_files(&config.api), hash_peer_files(&config.peers)];
        Ok(Self {
            name: credentials.name.clone(),
            api: config.api.clone(),
            peers: config.peers.clone(),
            transport,
            metrics,
            api_identity: TlsIdentity::new(api_certificate),
            peers_identity: TlsIdentity::new(credentials.server.clone()),
            hashes: Mutex::new(hashes.map(|hash| FileHashes {
                last_tried: hash,
                last: hash,
            })),
        })
    }

    pub(crate) async fn watch(self: Arc<Self>) {
        let mut tick = every(FILE_CHECK_INTERVAL);
        loop {
            tick.tick().await;
            let credentials = Arc::clone(&self);
            let reload = move || credentials.reload_if_changed(ReloadTiming::WhenStable);
            let _result = blocking::run(reload).await;
        }
    }

    pub(crate) fn reload(&self) {
        self.reload_if_changed(ReloadTiming::AtOnce);
    }

    fn reload_if_changed(&self, timing: ReloadTiming) {
        let mut hashes = self.hashes.lock();
        let [api, peers] = &mut *hashes;
        if api.should_reload(hash_api_files(&self.api), timing) {
            self.log_reload(CertificateUse::Api, self.reload_api());
        }
        if peers.should_reload(hash_peer_files(&self.peers), timing) {
            self.log_reload(CertificateUse::Peers, self.reload_peers());
        }
    }

    fn reload_api(&self) -> Result<u64, NodeError> {
        let (certificate, expires) = tls::load_api(&self.api, SecretFilePolicy::Warn)?;
        check_not_expired(expires, &self.api.certificate)?;
        self.api_identity.replace(certificate);
        Ok(expires)
    }

    fn reload_peers(&self) -> Result<u64, NodeError> {
        let credentials = PeerCredentials::load(&self.peers, SecretFilePolicy::Warn)?;
        if credentials.name != self.name {
            let PeerName { election, ordinal } = &credentials.name;
            let reason = format!("is that of node {ordinal} of `{election}`, not this one's");
            let file = &self.peers.certificate;
            return Err(NodeError::credential("peer certificate", file, &reason));
        }
        check_not_expired(credentials.expires_at, &self.peers.certificate)?;
        self.peers_identity.replace(credentials.server);
        self.transport.renew(&credentials.client);
        Ok(credentials.expires_at)
    }

    fn log_reload(&self, usage: CertificateUse, result: Result<u64, NodeError>) {
        let failed = &self.metrics.certificate_reload_failed;
        let listener = telemetry::Label::as_str(usage);
        match result {
            Ok(expires) => {
                failed.set(usage, 0);
                self.metrics.certificate_expiry.set(usage, expires);
                tracing::info!(listener, expires, "a new certificate is in use");
            }
            Err(error) => {
                failed.set(usage, 1);
                tracing::error!(listener, %error, "a new certificate cannot be used; the previous one stays in use");
            }
        }
    }
}

impl FileHashes {
    fn should_reload(&mut self, current: Hash, timing: ReloadTiming) -> bool {
        let is_stable = current == self.last || timing == ReloadTiming::AtOnce;
        self.last = current;
        if current == self.last_tried || !is_stable {
            return false;
        }
        self.last_tried = current;
        true
    }
}

fn check_not_expired(expires: u64, file: &std::path::Path) -> Result<(), NodeError> {
    if expires > Clock::SYSTEM.seconds().get() {
        return Ok(());
    }
    let reason = "has expired already";
    Err(NodeError::credential("certificate", file, reason))
}

fn hash_api_files(api: &Api) -> Hash {
    hash_files(&[&api.certificate, &api.key])
}

fn hash_peer_files(peers: &Peers) -> Hash {
    hash_files(&[&peers.certificate, &peers.key, &peers.ca])
}

/// A hash of the files' contents. A file that cannot be read counts as empty.
fn hash_files(files: &[&PathBuf]) -> Hash {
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
        let mut hashes = FileHashes {
            last_tried: hash(0),
            last: hash(0),
        };
        for (current, timing, expected) in [
            (0, ReloadTiming::WhenStable, false),
            (1, ReloadTiming::WhenStable, false),
            (2, ReloadTiming::WhenStable, false),
            (2, ReloadTiming::WhenStable, true),
            (2, ReloadTiming::WhenStable, false),
            (3, ReloadTiming::AtOnce, true),
            (3, ReloadTiming::AtOnce, false),
        ] {
            assert_eq!(
                hashes.should_reload(hash(current), timing),
                expected,
                "{current} {timing:?}"
            );
        }
    }
}
