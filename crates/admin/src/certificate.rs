//! Certificates for a desk or a rehearsal: one authority per election, one key pair per node.
//!
//! ```text
//! ca.crt   ca.key      the authority; clients pin ca.crt
//! api.crt  api.key     a node's public API: DNS localhost, IP 127.0.0.1 and ::1, and names given
//! peer.crt peer.key    a node towards its peers: DNS <id>.tally.internal and
//!                      URI tally://<election>/node/<ordinal>
//! ```
//!
//! Keys are ECDSA P-256 and not encrypted. These certificates identify machines only; receipts do not
//! depend on them.

mod server_chain;

use caucus::ElectionId;
use cluster_client::{CliError, Exit};
use files::dates::timestamp;
use jiff::ToSpan as _;
use jiff::tz::TimeZone;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, SanType,
};
use tlog::UnixSeconds;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

pub use self::server_chain::{Chain, ChainError, platform_config};

/// A node certificate is valid for this many days: two years and a quarter, so that one made when
/// planning begins is still valid on the night. Apple devices reject certificates that are valid for
/// longer.
const NODE_DAYS: i64 = 825;
/// The authority is valid for this many days, so that it outlasts the certificates that it signs.
const CA_DAYS: i64 = 3_650;

/// A certificate and its key, both as PEM text.
#[derive(Clone, derive_more::Debug)]
#[debug("Pair")]
pub struct CertificateAndKey {
    pub certificate: String,
    pub key: String,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// `rcgen` failed: a name is not valid, or a key does not parse.
    #[error("make the certificate")]
    Make(#[from] rcgen::Error),
    #[error("not a certificate in PEM form")]
    NotACertificate,
}

#[derive(Debug, Clone)]
pub struct NodeName<'a> {
    pub election: &'a ElectionId,
    pub id: &'a str,
    pub ordinal: u64,
}

#[derive(derive_more::Debug)]
#[debug("Authority")]
pub struct CertificateAuthority {
    issuer: Issuer<'static, KeyPair>,
    pair: CertificateAndKey,
}

impl CertificateAuthority {
    pub fn new(election: &ElectionId, now: UnixSeconds) -> Result<CertificateAuthority, Error> {
        let key = KeyPair::generate()?;
        let name = format!("Tally development authority for {election}");
        let mut params = params(&name, now, CA_DAYS);
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let certificate = params.self_signed(&key)?.pem();
        let pair = CertificateAndKey {
            certificate,
            key: key.serialize_pem(),
        };
        let issuer = Issuer::new(params, key);
        Ok(CertificateAuthority { issuer, pair })
    }

    pub fn open(pair: CertificateAndKey) -> Result<CertificateAuthority, Error> {
        let key = KeyPair::from_pem(&pair.key)?;
        let issuer = Issuer::from_ca_cert_pem(&pair.certificate, key)?;
        Ok(CertificateAuthority { issuer, pair })
    }

    pub fn certificate_and_key(&self) -> &CertificateAndKey {
        &self.pair
    }

    /// A certificate for a node's public API, valid for `localhost` and for these host names.
    pub fn issue_api(
        &self,
        node: &NodeName<'_>,
        hosts: &[String],
        now: UnixSeconds,
    ) -> Result<CertificateAndKey, Error> {
        let mut params = params(&format!("{} api", node.id), now, NODE_DAYS);
        let mut names = Vec::from(["localhost", "127.0.0.1", "::1"].map(str::to_owned));
        for host in hosts {
            if !names.contains(host) {
                names.push(host.clone());
            }
        }
        params.subject_alt_names = CertificateParams::new(names)?.subject_alt_names;
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        self.issue(params)
    }

    /// The certificate that a node presents to its peers, as server and as client.
    pub fn issue_peer(
        &self,
        node: &NodeName<'_>,
        now: UnixSeconds,
    ) -> Result<CertificateAndKey, Error> {
        let mut params = params(&format!("{} peer", node.id), now, NODE_DAYS);
        params.subject_alt_names = vec![
            SanType::DnsName(peer_host(node.id).try_into()?),
            SanType::URI(peer_uri(node).try_into()?),
        ];
        params.extended_key_usages = vec![
            ExtendedKeyUsagePurpose::ServerAuth,
            ExtendedKeyUsagePurpose::ClientAuth,
        ];
        self.issue(params)
    }

    fn issue(&self, mut params: CertificateParams) -> Result<CertificateAndKey, Error> {
        let key = KeyPair::generate()?;
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        let certificate = params.signed_by(&key, &self.issuer)?.pem();
        let key = key.serialize_pem();
        Ok(CertificateAndKey { certificate, key })
    }
}

/// The DNS name by which peers know a node.
pub fn peer_host(id: &str) -> String {
    format!("{id}.tally.internal")
}

/// The name that ties a peer certificate to one ordinal of one election.
pub fn peer_uri(node: &NodeName<'_>) -> String {
    format!("tally://{}/node/{}", node.election, node.ordinal)
}

fn params(common_name: &str, now: UnixSeconds, days: i64) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    params
        .distinguished_name
        .push(DnType::CommonName, common_name);
    let today = timestamp(now).to_zoned_datetime(TimeZone::UTC).date();
    let date_after = |days: i64| {
        let date = today.saturating_add(days.days());
        let byte = |value: i8| u8::try_from(value).unwrap_or(1);
        rcgen::date_time_ymd(date.year().into(), byte(date.month()), byte(date.day()))
    };
    // Valid from yesterday, for machines whose clock is a little behind.
    params.not_before = date_after(-1);
    params.not_after = date_after(days - 1);
    params
}

/// The last second for which all certificates of a PEM file are valid.
pub fn pem_expiry(pem: &str) -> Result<UnixSeconds, Error> {
    let blocks = x509_parser::pem::Pem::iter_from_buffer(pem.as_bytes()).map_while(Result::ok);
    chain_expiry(blocks.map(|block| block.contents))
}

/// The same for certificates in DER.
pub fn chain_expiry(chain: impl IntoIterator<Item: AsRef<[u8]>>) -> Result<UnixSeconds, Error> {
    let ends = chain.into_iter().filter_map(|der| {
        let (_, certificate) = X509Certificate::from_der(der.as_ref()).ok()?;
        Some(certificate.validity().not_after.timestamp())
    });
    let seconds = ends.min().ok_or(Error::NotACertificate)?;
    Ok(UnixSeconds::new(u64::try_from(seconds).unwrap_or(0)))
}

/// A certificate's contents, for people.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct Description {
    pub subject: String,
    pub issuer: String,
    pub names: Vec<String>,
    /// The first second of its validity, RFC 3339.
    pub not_before: String,
    /// The last second in which it and the rest of its chain are valid, RFC 3339.
    pub not_after: String,
    /// Whether it may sign other certificates.
    pub authority: bool,
    /// SHA-256 of its DER bytes, hexadecimal.
    pub sha256: String,
}

/// Reads the first certificate of a PEM file.
pub fn describe(pem: &str) -> Result<Description, Error> {
    let (_, block) =
        x509_parser::pem::parse_x509_pem(pem.as_bytes()).map_err(|_| Error::NotACertificate)?;
    let (_, certificate) =
        X509Certificate::from_der(&block.contents).map_err(|_| Error::NotACertificate)?;
    let extension = certificate.subject_alternative_name().ok().flatten();
    let names = extension.iter().flat_map(|it| &it.value.general_names);
    let names = names.map(general_name).collect();
    let time = |seconds: i64| {
        jiff::Timestamp::from_second(seconds)
            .map_or_else(|_| seconds.to_string(), |t| t.to_string())
    };
    Ok(Description {
        subject: certificate.subject().to_string(),
        issuer: certificate.issuer().to_string(),
        names,
        not_before: time(certificate.validity().not_before.timestamp()),
        not_after: time(i64::try_from(pem_expiry(pem)?.get()).unwrap_or(i64::MAX)),
        authority: certificate.is_ca(),
        sha256: tlog::sha256(&block.contents).to_hex(),
    })
}

fn general_name(name: &GeneralName<'_>) -> String {
    match name {
        GeneralName::DNSName(host) => format!("DNS {host}"),
        GeneralName::URI(uri) => format!("URI {uri}"),
        GeneralName::IPAddress([a, b, c, d]) => format!("IP {a}.{b}.{c}.{d}"),
        GeneralName::IPAddress(bytes) => <[u8; 16]>::try_from(*bytes).map_or_else(
            |_| "IP ?".to_owned(),
            |ip| format!("IP {}", std::net::Ipv6Addr::from(ip)),
        ),
        GeneralName::OtherName(..)
        | GeneralName::RFC822Name(_)
        | GeneralName::X400Address(_)
        | GeneralName::DirectoryName(_)
        | GeneralName::EDIPartyName(_)
        | GeneralName::RegisteredID(_)
        | GeneralName::Invalid(..) => "another kind of name".to_owned(),
    }
}

impl From<Error> for CliError {
    fn from(error: Error) -> CliError {
        CliError::new(Exit::Failed, "cannot make the certificate").caused_by(&error)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(election: &ElectionId) -> NodeName<'_> {
        NodeName {
            election,
            id: "n2",
            ordinal: 2,
        }
    }

    #[test]
    fn ends_is_the_earliest_date_of_a_chain() {
        let election = ElectionId::parse("caucus-2028").unwrap();
        let now = UnixSeconds::new(1_700_000_000);
        let old = CertificateAuthority::new(&election, UnixSeconds::new(1_000_000_000)).unwrap();
        let own_certificate = old.issue_peer(&node(&election), now).unwrap().certificate;
        let issuer = &old.certificate_and_key().certificate;
        assert!(pem_expiry(issuer).unwrap() < pem_expiry(&own_certificate).unwrap());
        let chain = format!("{own_certificate}{issuer}");
        assert_eq!(pem_expiry(&chain).unwrap(), pem_expiry(issuer).unwrap());
        let date = |pem| describe(pem).unwrap().not_after;
        assert_eq!(date(&chain), date(issuer));
    }

    #[test]
    fn a_peer_certificate_names_the_node_and_its_ordinal() {
        let election = ElectionId::parse("caucus-2028").unwrap();
        let now = UnixSeconds::new(1_700_000_000);
        let authority = CertificateAuthority::new(&election, now).unwrap();
        let peer = authority.issue_peer(&node(&election), now).unwrap();
        let description = describe(&peer.certificate).unwrap();
        assert_eq!(
            description.names,
            ["DNS n2.tally.internal", "URI tally://caucus-2028/node/2"]
        );
        assert_eq!(description.not_before, "2023-11-13T00:00:00Z");
        assert!(!description.authority);
        assert!(
            describe(&authority.certificate_and_key().certificate)
                .unwrap()
                .authority
        );
    }

    #[test]
    fn an_authority_taken_up_again_issues_for_further_hosts() {
        let election = ElectionId::parse("caucus-2028").unwrap();
        let now = UnixSeconds::new(1_700_000_000);
        let original = CertificateAuthority::new(&election, now).unwrap();
        let reopened = CertificateAuthority::open(original.certificate_and_key().clone()).unwrap();
        let api = reopened
            .issue_api(&node(&election), &["tally.example".to_owned()], now)
            .unwrap();
        let description = describe(&api.certificate).unwrap();
        assert_eq!(
            description.names,
            [
                "DNS localhost",
                "IP 127.0.0.1",
                "IP ::1",
                "DNS tally.example"
            ]
        );
        assert_eq!(
            description.issuer,
            "CN=Tally development authority for caucus-2028"
        );
    }

    #[test]
    fn a_key_never_shows_in_debug_output() {
        let election = ElectionId::parse("e").unwrap();
        let authority = CertificateAuthority::new(&election, UnixSeconds::new(0)).unwrap();
        assert!(
            !format!("{authority:?} {:?}", authority.certificate_and_key()).contains("PRIVATE")
        );
    }
}
