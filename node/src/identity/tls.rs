//! Reads certificates, with the names in them and their expiry. `membership.rs` decides which certificates may call
//! this node.

use std::net::{Ipv4Addr, Ipv6Addr};
use std::path::Path;
use std::sync::Arc;

use caucus::ElectionId;
use parking_lot::RwLock;
use replica::grpc::PeerTls;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::config::{Api, Peers};
use crate::process::node_error::NodeError;
use crate::process::secrets::SecretFilePolicy;

/// The node that a certificate between nodes names: `tally://<election>/node/<ordinal>`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PeerName {
    pub(crate) election: ElectionId,
    pub(crate) ordinal: u64,
}

/// The certificate of a listener. New connections use the newest one. Open connections keep the one that they started
/// with.
#[derive(Debug, Clone)]
pub(crate) struct TlsIdentity(Arc<RwLock<ActiveCertificate>>);

#[derive(Debug, Clone)]
pub(crate) struct ActiveCertificate {
    pub(crate) config: Arc<ServerConfig>,
    pub(crate) hosts: Arc<[String]>,
}

impl TlsIdentity {
    pub(crate) fn new(certificate: ActiveCertificate) -> Self {
        Self(Arc::new(RwLock::new(certificate)))
    }

    pub(crate) fn current(&self) -> ActiveCertificate {
        self.0.read().clone()
    }

    pub(crate) fn replace(&self, certificate: ActiveCertificate) {
        *self.0.write() = certificate;
    }
}

/// This node's credentials for calls between nodes.
pub(crate) struct PeerCredentials {
    pub(crate) name: PeerName,
    /// When the certificate expires, in Unix seconds.
    pub(crate) expires_at: u64,
    /// For the peers' listener. Callers must have a certificate of the same authority.
    pub(crate) server: ActiveCertificate,
    /// For calls to the other nodes.
    pub(crate) client: PeerTls,
}

/// The public listener's certificate with its key, and when it expires, in Unix seconds.
pub(crate) fn load_api(
    config: &Api,
    secret_policy: SecretFilePolicy,
) -> Result<(ActiveCertificate, u64), NodeError> {
    let unusable = |file, reason: String| NodeError::credential("api certificate", file, &reason);
    let chain = read_chain(&config.certificate, "api certificate")?;
    let expires = expiry(&chain, &config.certificate)?;
    let hosts = chain.first().and_then(hosts).unwrap_or_default().into();
    let key = secret_policy.read("api key", &config.key)?;
    let key = PrivateKeyDer::from_pem_slice(key.bytes())
        .map_err(|error| unusable(&config.key, error.to_string()))?;
    let mut server = ServerConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()
        .and_then(|builder| builder.with_no_client_auth().with_single_cert(chain, key))
        .map_err(|error| unusable(&config.certificate, error.to_string()))?;
    server.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    let config = Arc::new(server);
    Ok((ActiveCertificate { config, hosts }, expires))
}

impl PeerCredentials {
    pub(crate) fn load(config: &Peers, secret_policy: SecretFilePolicy) -> Result<Self, NodeError> {
        let read = |file: &Path| {
            let read = std::fs::read(file);
            read.map_err(|error| NodeError::credential("peer credential", file, &error))
        };
        let certificate = read(&config.certificate)?;
        let key = secret_policy.read("peer key", &config.key)?;
        let chain = read_chain(&config.certificate, "peer certificate")?;
        let name = chain.first().and_then(peer_name).ok_or_else(|| {
            let reason = "has no name of the form `tally://<election>/node/<ordinal>`";
            NodeError::credential("peer certificate", &config.certificate, reason)
        })?;
        Ok(Self {
            name,
            expires_at: expiry(&chain, &config.certificate)?,
            server: ActiveCertificate {
                config: Arc::new(peer_server(config, chain, key.bytes())?),
                hosts: Arc::default(),
            },
            client: PeerTls {
                ca_pem: read(&config.ca)?,
                certificate_pem: certificate,
                key_pem: key.bytes().to_vec(),
            },
        })
    }
}

fn peer_server(
    config: &Peers,
    own_chain: Vec<CertificateDer<'static>>,
    key: &[u8],
) -> Result<ServerConfig, NodeError> {
    let unusable = |file, reason: String| NodeError::credential("peer credential", file, &reason);
    let mut ca_store = RootCertStore::empty();
    for ca_certificate in read_chain(&config.ca, "authority of the peers")? {
        let added = ca_store.add(ca_certificate);
        added.map_err(|error| unusable(&config.ca, error.to_string()))?;
    }
    let provider = Arc::new(default_provider());
    let verifier =
        WebPkiClientVerifier::builder_with_provider(Arc::new(ca_store), Arc::clone(&provider))
            .build()
            .map_err(|error| unusable(&config.ca, error.to_string()))?;
    let key = PrivateKeyDer::from_pem_slice(key)
        .map_err(|error| unusable(&config.key, error.to_string()))?;
    let mut server = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map(|builder| builder.with_client_cert_verifier(verifier))
        .and_then(|builder| builder.with_single_cert(own_chain, key))
        .map_err(|error| unusable(&config.certificate, error.to_string()))?;
    server.alpn_protocols = vec![b"h2".to_vec()];
    Ok(server)
}

pub(crate) fn peer_name(certificate: &CertificateDer<'_>) -> Option<PeerName> {
    let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
    let names = parsed.subject_alternative_name().ok()??;
    names.value.general_names.iter().find_map(|name| {
        if let GeneralName::URI(uri) = name {
            PeerName::parse(uri)
        } else {
            None
        }
    })
}

fn hosts(certificate: &CertificateDer<'static>) -> Option<Vec<String>> {
    let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
    let names = parsed.subject_alternative_name().ok()??;
    let hosts = names.value.general_names.iter();
    let hosts = hosts.filter_map(|name| {
        if let GeneralName::DNSName(name) = name {
            Some((*name).to_owned())
        } else if let GeneralName::IPAddress(bytes) = name {
            format_ip(bytes)
        } else {
            None
        }
    });
    Some(hosts.collect())
}

/// An IP address in the form that browsers use.
fn format_ip(bytes: &[u8]) -> Option<String> {
    if let Ok(bytes) = <[u8; 4]>::try_from(bytes) {
        return Some(Ipv4Addr::from(bytes).to_string());
    }
    let bytes = <[u8; 16]>::try_from(bytes).ok()?;
    Some(format!("[{}]", Ipv6Addr::from(bytes)))
}

impl PeerName {
    fn parse(uri: &str) -> Option<Self> {
        let (election, ordinal) = uri.strip_prefix("tally://")?.split_once("/node/")?;
        Some(Self {
            election: ElectionId::parse(election).ok()?,
            ordinal: tlog::parse_decimal(ordinal)?,
        })
    }
}

fn read_chain(file: &Path, what: &'static str) -> Result<Vec<CertificateDer<'static>>, NodeError> {
    let chain: Vec<_> = CertificateDer::pem_file_iter(file)
        .and_then(Iterator::collect)
        .map_err(|error| NodeError::credential(what, file, &error))?;
    if chain.is_empty() {
        let reason = "contains no certificate";
        return Err(NodeError::credential(what, file, reason));
    }
    Ok(chain)
}

/// The earliest expiry in a chain. Callers refuse the whole chain from then on.
fn expiry(chain: &[CertificateDer<'_>], file: &Path) -> Result<u64, NodeError> {
    let expiries = chain.iter().map(|certificate| {
        let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
        u64::try_from(parsed.validity().not_after.timestamp()).ok()
    });
    // A certificate that cannot be read gives `None`, which is the minimum.
    let earliest = expiries.min().flatten();
    earliest
        .ok_or_else(|| NodeError::credential("certificate", file, "is not an X.509 certificate"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_peer_is_named_by_election_and_ordinal() {
        let name = PeerName::parse("tally://caucus-2028-ia/node/2").unwrap();
        assert_eq!(
            (name.election.as_str(), name.ordinal),
            ("caucus-2028-ia", 2)
        );
        for other in [
            "https://caucus-2028-ia/node/2",
            "tally://caucus-2028-ia/node/02",
            "tally://caucus-2028-ia/node/2/",
            "tally://caucus 2028/node/2",
            "tally://caucus-2028-ia/2",
        ] {
            assert_eq!(PeerName::parse(other), None, "{other}");
        }
    }
}
