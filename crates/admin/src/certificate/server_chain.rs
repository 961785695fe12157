//! Checks whether a server can use a certificate for a name: the key must match, and clients must accept
//! it.
//!
//! The project's own programs trust the election's authority. Phones trust the public authorities that
//! they come with.

use std::sync::Arc;
use std::time::Duration;

use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::sign::CertifiedKey;
use rustls::{CertificateError, ClientConfig, RootCertStore};
use rustls_platform_verifier::Verifier;
use tlog::UnixSeconds;

/// A server's certificate, followed by the intermediate certificates up to an authority that clients
/// trust.
#[derive(Debug, Clone)]
pub struct Chain(Vec<CertificateDer<'static>>);

/// Why clients reject a certificate, or a server cannot use it.
#[derive(Debug, thiserror::Error)]
pub enum ChainError {
    #[error("it is not a file in PEM form")]
    NotPem,
    #[error("the key belongs to another certificate")]
    KeyMismatch,
    #[error("this machine has no list of public authorities")]
    NoAuthorities,
    #[error("no authority that this machine trusts has signed it")]
    UnknownAuthority,
    #[error("it is not valid for `{0}`")]
    NameMismatch(String),
    /// Any other reason: for example, it has expired, or servers may not use it.
    #[error(transparent)]
    Refused(rustls::Error),
}

impl Chain {
    pub fn parse(pem: &[u8]) -> Result<Self, ChainError> {
        let parsed: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
        match parsed {
            Ok(certificates) if !certificates.is_empty() => Ok(Self(certificates)),
            Ok(_) | Err(_) => Err(ChainError::NotPem),
        }
    }

    /// Reads a PEM file and checks that its first certificate belongs to this key, which is PEM as well.
    pub fn with_key(pem: &[u8], key: &[u8]) -> Result<Self, ChainError> {
        let chain = Self::parse(pem)?;
        let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| ChainError::NotPem)?;
        match CertifiedKey::from_der(chain.0.clone(), key, &provider()) {
            Ok(_) => Ok(chain),
            Err(rustls::Error::InconsistentKeys(_)) => Err(ChainError::KeyMismatch),
            Err(error) => Err(ChainError::Refused(error)),
        }
    }

    /// Checks whether clients that trust the certificates in this PEM file accept the chain for a name.
    pub fn accepted_by(
        &self,
        ca_pem: &[u8],
        name: &str,
        now: UnixSeconds,
    ) -> Result<(), ChainError> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(Self::parse(ca_pem)?.0);
        let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider());
        let verifier = verifier.build().map_err(|_| ChainError::NotPem)?;
        self.verify(&*verifier, name, now)
    }

    /// Checks whether browsers accept the chain for a name, using the authorities that this machine
    /// trusts.
    pub fn accepted_by_browsers(&self, name: &str, now: UnixSeconds) -> Result<(), ChainError> {
        let verifier = Verifier::new(provider());
        self.verify(&verifier.map_err(|_| ChainError::NoAuthorities)?, name, now)
    }

    /// Checks whether the project's programs or browsers accept the chain for a name.
    pub fn accepted_by_tools_or_browsers(
        &self,
        ca_pem: &[u8],
        name: &str,
        now: UnixSeconds,
    ) -> Result<(), ChainError> {
        match self.accepted_by(ca_pem, name, now) {
            Err(ChainError::UnknownAuthority) => self.accepted_by_browsers(name, now),
            other => other,
        }
    }

    fn verify(
        &self,
        verifier: &dyn ServerCertVerifier,
        name: &str,
        now: UnixSeconds,
    ) -> Result<(), ChainError> {
        let (leaf, intermediates) = self.0.split_first().ok_or(ChainError::NotPem)?;
        let server =
            ServerName::try_from(name).map_err(|_| ChainError::NameMismatch(name.to_owned()))?;
        let now = UnixTime::since_unix_epoch(Duration::from_secs(now.get()));
        let verified = verifier.verify_server_cert(leaf, intermediates, &server, &[], now);
        verified.map(drop).map_err(|it| ChainError::of(it, name))
    }
}

impl ChainError {
    /// Why a client rejected a server of this name.
    pub fn of(error: rustls::Error, name: &str) -> Self {
        use CertificateError::{
            BadSignature, NotValidForName, NotValidForNameContext, UnknownIssuer,
        };
        use rustls::Error::InvalidCertificate;
        if let InvalidCertificate(NotValidForName | NotValidForNameContext { .. }) = error {
            Self::NameMismatch(name.to_owned())
        } else if let InvalidCertificate(UnknownIssuer | BadSignature) = error {
            // If the authority has the same name but another key, the signature is bad.
            Self::UnknownAuthority
        } else {
            Self::Refused(error)
        }
    }
}

/// A configuration that trusts the public authorities of this machine, and those in `ca_pem`.
pub fn platform_config(ca_pem: &[u8]) -> Result<ClientConfig, rustls::Error> {
    let ca_pem = CertificateDer::pem_slice_iter(ca_pem).flatten();
    let verifier = Verifier::new_with_extra_roots(ca_pem, provider())?;
    let builder = ClientConfig::builder_with_provider(provider());
    let builder = builder.with_safe_default_protocol_versions()?.dangerous();
    let builder = builder.with_custom_certificate_verifier(Arc::new(verifier));
    Ok(builder.with_no_client_auth())
}

fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::aws_lc_rs::default_provider())
}

#[cfg(test)]
mod tests {
    use caucus::ElectionId;

    use super::*;
    use crate::certificate::{CertificateAndKey, CertificateAuthority, NodeName};

    const NOW: UnixSeconds = UnixSeconds::new(1_700_000_000);

    /// An authority, and the API and peer certificates of its node n1.
    fn issued() -> (CertificateAuthority, CertificateAndKey, CertificateAndKey) {
        let election = ElectionId::parse("caucus").unwrap();
        let authority = CertificateAuthority::new(&election, NOW).unwrap();
        let node = NodeName {
            election: &election,
            id: "n1",
            ordinal: 1,
        };
        let api = authority.issue_api(&node, &["n1.example".to_owned()], NOW);
        let peer = authority.issue_peer(&node, NOW);
        (authority, api.unwrap(), peer.unwrap())
    }

    #[test]
    fn a_certificate_serves_its_names_with_its_key_to_those_who_trust_its_authority() {
        let (authority, api, peer) = issued();
        let certificate = api.certificate.as_bytes();
        let chain = Chain::with_key(certificate, api.key.as_bytes()).unwrap();
        let other = Chain::with_key(certificate, peer.key.as_bytes());
        assert!(matches!(other, Err(ChainError::KeyMismatch)), "{other:?}");

        let ca = authority.certificate_and_key().certificate.as_bytes();
        chain.accepted_by(ca, "n1.example", NOW).unwrap();
        let other = chain.accepted_by(ca, "n2.example", NOW);
        assert!(
            matches!(other, Err(ChainError::NameMismatch(_))),
            "{other:?}"
        );
        let ended = chain.accepted_by(ca, "n1.example", UnixSeconds::new(2_000_000_000));
        assert!(matches!(ended, Err(ChainError::Refused(_))), "{ended:?}");
        let (stranger, _, _) = issued();
        let stranger = stranger.certificate_and_key().certificate.as_bytes();
        let unknown = chain.accepted_by(stranger, "n1.example", NOW);
        assert!(
            matches!(unknown, Err(ChainError::UnknownAuthority)),
            "{unknown:?}"
        );
    }

    #[test]
    fn browsers_refuse_an_election_s_own_authority() {
        let (_, api, _) = issued();
        let chain = Chain::parse(api.certificate.as_bytes()).unwrap();
        assert!(chain.accepted_by_browsers("localhost", NOW).is_err());
    }
}
