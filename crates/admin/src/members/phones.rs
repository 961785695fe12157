//! Checks whether phones can open the pages. A browser refuses a server if it does not know the authority
//! that signed its certificate.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use certificate::{Unfit, as_browsers};
use client_core::connection::NodeAddress;
use futures::future::join_all;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::checkup::{Check, Verdict};

/// How long a server may take to show its certificate.
const HANDSHAKE: Duration = Duration::from_secs(3);

/// Checks the certificates of these servers as browsers do. Leaves out addresses without a public name,
/// which no phone opens, and servers that do not answer. If the servers were `named` as those of the
/// pages, it leaves out none.
pub async fn phones(servers: &[NodeAddress], named: bool) -> Option<Check> {
    let servers: Vec<_> = servers.iter().filter(|it| named || is_public(it)).collect();
    if servers.is_empty() {
        return None;
    }
    let refused = match as_browsers() {
        Ok(trust) => {
            let trust = Arc::new(trust);
            let looks = servers
                .iter()
                .map(|server| check_certificate(server, Arc::clone(&trust)));
            let looked = servers.iter().copied().zip(join_all(looks).await);
            refusals(looked, named)
        }
        Err(error) => vec![format!("cannot check what phones accept: {error}")],
    };
    Some(super::checkup::check(
        "phones",
        "phones accept the certificates of the pages",
        (Verdict::Warning, refused),
        "get a certificate of a public authority for the name that phones open; docs/install.md says how",
    ))
}

/// One sentence for each reason, with the servers that it applies to.
fn refusals<'s>(
    looked: impl Iterator<Item = (&'s NodeAddress, PhoneCheck)>,
    named: bool,
) -> Vec<String> {
    let mut by_reason: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (server, look) in looked {
        let why = match look {
            PhoneCheck::Refused(why) => why.to_string(),
            PhoneCheck::NoAnswer if named => "it does not answer".to_owned(),
            PhoneCheck::Accepted | PhoneCheck::NoAnswer => continue,
        };
        let servers = by_reason.entry(why).or_default();
        servers.push(format!("https://{server}"));
    }
    let told = by_reason.into_iter();
    told.map(|(why, servers)| format!("phones do not open {}: {why}", servers.join(", ")))
        .collect()
}

enum PhoneCheck {
    Accepted,
    Refused(Unfit),
    NoAnswer,
}

fn parts(server: &NodeAddress) -> (&str, u16) {
    let (host, port) = server.as_str().rsplit_once(':').unwrap_or_default();
    let host = host.trim_start_matches('[').trim_end_matches(']');
    (host, port.parse().unwrap_or(443))
}

fn is_public(server: &NodeAddress) -> bool {
    let (host, _) = parts(server);
    host.contains('.') && host.parse::<IpAddr>().is_err()
}

async fn check_certificate(server: &NodeAddress, trust: Arc<ClientConfig>) -> PhoneCheck {
    let (host, port) = parts(server);
    let Ok(name) = ServerName::try_from(host.to_owned()) else {
        return PhoneCheck::Refused(Unfit::OtherName(host.to_owned()));
    };
    let shaking = async {
        let stream = TcpStream::connect((host, port)).await?;
        TlsConnector::from(trust).connect(name, stream).await
    };
    match timeout(HANDSHAKE, shaking).await {
        Ok(Ok(_)) => PhoneCheck::Accepted,
        Ok(Err(error)) => refusal(&error).map_or(PhoneCheck::NoAnswer, |error| {
            PhoneCheck::Refused(Unfit::of(error, host))
        }),
        Err(_) => PhoneCheck::NoAnswer,
    }
}

/// The fault of the certificate, if it ended the handshake.
fn refusal(error: &io::Error) -> Option<rustls::Error> {
    let inner = error.get_ref()?;
    let tls = inner.downcast_ref::<rustls::Error>();
    let tls = tls.or_else(|| inner.source()?.downcast_ref::<rustls::Error>())?;
    matches!(tls, rustls::Error::InvalidCertificate(_)).then(|| tls.clone())
}
