//! Checks who calls the peer listener.
//!
//! Every call names its election, its sender and its receiver. A call is refused if it belongs to
//! another election, is meant for another node, or comes from a node without the certificate of the
//! ordinal that it claims. The refusal names both sides. A call is also refused if the data
//! directories of sender and receiver are not those that the members list (`incarnations.rs`).

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tonic::metadata::MetadataMap;
use tonic::transport::server::{TcpConnectInfo, TlsConnectInfo};
use tonic::{Extensions, Request, Response, Status};
use x509_parser::extensions::GeneralName;
use x509_parser::parse_x509_certificate;

use super::incarnations::{self, Incarnations};
use super::{FROM, FROM_INCARNATION, GENESIS, INCARNATION, TO, TO_INCARNATION};

/// Checks that the connection of a call was made with the certificate of node `from`. The error
/// text says why not.
pub type CertificateCheck = Arc<dyn Fn(&Extensions, u64) -> Result<(), String> + Send + Sync>;

/// Checks who is calling. As an interceptor it guards any service on the same listener.
#[derive(Clone, derive_more::Debug)]
#[debug("PeerGuard({genesis:?}, {ordinal}, {incarnations:?})")]
pub struct PeerGuard {
    genesis: Arc<str>,
    ordinal: u64,
    incarnations: Incarnations,
    check_certificate: CertificateCheck,
}

impl PeerGuard {
    /// A guard for node `ordinal` of the election with this genesis.
    pub fn new(
        genesis: impl Into<Arc<str>>,
        ordinal: u64,
        incarnations: Incarnations,
        check_certificate: CertificateCheck,
    ) -> Self {
        Self {
            genesis: genesis.into(),
            ordinal,
            incarnations,
            check_certificate,
        }
    }

    /// The ordinal of the calling node, which its certificate proves.
    pub fn check<T>(&self, request: &Request<T>) -> Result<u64, Status> {
        let metadata = request.metadata();
        let genesis = header(metadata, GENESIS)?;
        if genesis != &*self.genesis {
            return Err(Status::permission_denied(format!(
                "this node belongs to the election of genesis `{}`, the caller to that of `{genesis}`",
                self.genesis
            )));
        }
        let to = read_ordinal(metadata, TO)?;
        if to != self.ordinal {
            return Err(Status::permission_denied(format!(
                "this is node {}, the caller means node {to}",
                self.ordinal
            )));
        }
        let from = read_ordinal(metadata, FROM)?;
        let to_incarnation = header(metadata, TO_INCARNATION)?;
        // Compared first: a node that has lost its directory is not admitted to the cluster yet, so
        // the next line refuses every caller.
        let is_own = self.incarnations.check_is_own(to_incarnation);
        (self.check_certificate)(request.extensions(), from).map_err(Status::unauthenticated)?;
        if !is_own {
            let own_incarnation = self.incarnations.own();
            let message =
                incarnations::mismatch_message(self.ordinal, to_incarnation, own_incarnation);
            let mut status = Status::permission_denied(message);
            let incarnation = incarnations::to_metadata(own_incarnation);
            status.metadata_mut().insert(INCARNATION, incarnation);
            return Err(status);
        }
        self.incarnations
            .check_caller(from, header(metadata, FROM_INCARNATION)?)
            .map_err(Status::permission_denied)?;
        Ok(from)
    }

    /// An answer with the incarnation of this node's data directory. Callers refuse answers without
    /// it.
    pub fn with_incarnation<T>(&self, message: T) -> Response<T> {
        let mut response = Response::new(message);
        let incarnation = incarnations::to_metadata(self.incarnations.own());
        response.metadata_mut().insert(INCARNATION, incarnation);
        response
    }
}

fn header<'a>(metadata: &'a MetadataMap, name: &'static str) -> Result<&'a str, Status> {
    let value = metadata.get(name).and_then(|value| value.to_str().ok());
    value.ok_or_else(|| Status::unauthenticated(format!("no `{name}` in the call's metadata")))
}

fn read_ordinal(metadata: &MetadataMap, name: &'static str) -> Result<u64, Status> {
    let value = header(metadata, name)?;
    let invalid = |_| Status::unauthenticated(format!("`{name}` is no ordinal: `{value}`"));
    value.parse().map_err(invalid)
}

/// Accepts a caller whose certificate, checked against the peers' CA by TLS, names
/// `tally://<election>/node/<ordinal>` as a URI among its alternative names.
pub fn certificate_check(election: &str) -> CertificateCheck {
    let prefix = format!("tally://{election}/node/");
    // The last accepted certificate of each node, so that it is not parsed for every call.
    let accepted_peers = Mutex::new(BTreeMap::new());
    Arc::new(move |extensions, from| {
        let connection = extensions.get::<TlsConnectInfo<TcpConnectInfo>>();
        let chain = connection.and_then(TlsConnectInfo::peer_certs);
        let certificate = chain.as_ref().and_then(|chain| chain.first());
        let certificate = certificate.ok_or("the caller has shown no certificate")?;
        let mut accepted_peers = accepted_peers.lock();
        if accepted_peers.get(&from) == Some(certificate) {
            Ok(())
        } else if has_uri(certificate, &format!("{prefix}{from}")) {
            accepted_peers.insert(from, certificate.clone());
            Ok(())
        } else {
            Err(format!(
                "the caller's certificate is not that of node {from}"
            ))
        }
    })
}

fn has_uri(certificate: &[u8], expected: &str) -> bool {
    let Ok((_, certificate)) = parse_x509_certificate(certificate) else {
        return false;
    };
    let Ok(Some(names)) = certificate.subject_alternative_name() else {
        return false;
    };
    let mut names = names.value.general_names.iter();
    names.any(|name| matches!(name, GeneralName::URI(uri) if *uri == expected))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use rcgen::{CertificateParams, KeyPair, SanType};
    use tonic::{Code, Request};

    use super::{Incarnations, PeerGuard, has_uri};

    fn request(genesis: &str, from: &str, to: &str) -> Request<()> {
        let mut request = Request::new(());
        let fields = [
            ("tally-genesis", genesis),
            ("tally-from", from),
            ("tally-to", to),
            ("tally-from-life", "two"),
            ("tally-to-life", "one"),
        ];
        for (name, value) in fields {
            if !value.is_empty() {
                request.metadata_mut().insert(name, value.parse().unwrap());
            }
        }
        request
    }

    /// A certificate check that accepts only node 2.
    fn guard() -> PeerGuard {
        let check = |_: &tonic::Extensions, from| match from {
            2 => Ok(()),
            _ => Err("not that node".to_owned()),
        };
        let incarnations = Incarnations::new(
            "one",
            Arc::new(|node| (node == 2).then(|| "two".to_owned())),
        );
        PeerGuard::new("genesis", 1, incarnations, Arc::new(check))
    }

    #[test]
    fn a_call_from_or_to_another_data_directory_is_turned_away() {
        for (field, incarnation) in [
            ("tally-from-life", "another"),
            ("tally-to-life", "another"),
            ("tally-from-life", ""),
            ("tally-to-life", ""),
        ] {
            let mut other = request("genesis", "2", "1");
            other
                .metadata_mut()
                .insert(field, incarnation.parse().unwrap());
            let status = guard().check(&other).unwrap_err();
            assert_eq!(
                status.code(),
                Code::PermissionDenied,
                "{field} {incarnation}"
            );
            let has_incarnation = status.metadata().get("tally-life").is_some();
            assert_eq!(
                has_incarnation,
                field == "tally-to-life",
                "a receiver with another directory names its own"
            );
            other.metadata_mut().remove(field);
            let status = guard().check(&other).unwrap_err();
            assert_eq!(status.code(), Code::Unauthenticated, "{field}");
        }
        let answer = guard().with_incarnation(());
        assert_eq!(answer.metadata().get("tally-life").unwrap(), "one");
    }

    #[test]
    fn a_call_from_the_right_node_to_the_right_node_passes() {
        assert_eq!(guard().check(&request("genesis", "2", "1")).unwrap(), 2);
    }

    #[test]
    fn every_other_call_is_turned_away() {
        let cases = [
            ("another", "2", "1", Code::PermissionDenied),
            ("genesis", "2", "3", Code::PermissionDenied),
            ("genesis", "3", "1", Code::Unauthenticated),
            ("genesis", "two", "1", Code::Unauthenticated),
            ("", "2", "1", Code::Unauthenticated),
            ("genesis", "", "1", Code::Unauthenticated),
            ("genesis", "2", "", Code::Unauthenticated),
        ];
        for (genesis, from, to, code) in cases {
            let status = guard().check(&request(genesis, from, to)).unwrap_err();
            assert_eq!(status.code(), code, "{genesis} {from} {to}");
        }
    }

    #[test]
    fn a_certificate_counts_for_the_uri_it_names_and_no_other() {
        let mut params = CertificateParams::new(vec!["n2.tally.internal".to_owned()]).unwrap();
        let uri = "tally://e/node/2".try_into().unwrap();
        params.subject_alt_names.push(SanType::URI(uri));
        let key = KeyPair::generate().unwrap();
        let certificate = params.self_signed(&key).unwrap();
        assert!(has_uri(certificate.der(), "tally://e/node/2"));
        assert!(!has_uri(certificate.der(), "tally://e/node/22"));
        assert!(!has_uri(certificate.der(), "tally://other/node/2"));
        assert!(!has_uri(b"not a certificate", "tally://e/node/2"));
    }
}
