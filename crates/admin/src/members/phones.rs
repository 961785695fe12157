//! Checks whether phones can open the pages. A browser refuses a server if it does not know the authority
//! that signed its certificate.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::{IpAddr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use cluster_client::connection::NodeAddress;
use futures::future::join_all;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tlog::UnixSeconds;
use tokio::net::{TcpStream, lookup_host};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use crate::certificate::{self, ChainError};

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);

/// Checks the certificates of these servers as browsers do. Leaves out addresses without a public name,
/// which no phone opens, and servers that do not answer. With `are_page_servers` they were given as
/// those of the pages, and it leaves out none. Returns one sentence for each reason, or `None` if no server is left.
pub(crate) async fn check_pages(
    servers: &[NodeAddress],
    are_page_servers: bool,
) -> Option<Vec<String>> {
    let mut servers = servers.to_vec();
    servers.retain(|it| are_page_servers || is_public(it));
    if servers.is_empty() {
        return None;
    }
    let Ok(config) = certificate::platform_config(&[]).map(Arc::new) else {
        let why = ChainError::NoAuthorities;
        return Some(vec![format!("cannot check what phones accept: {why}")]);
    };
    let results = join_all(servers.iter().map(|it| check_machines(it, &config))).await;
    let mut by_reason: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (machine, result) in results.into_iter().flatten() {
        let why = match result {
            PhoneCheck::Refused(why) => why.to_string(),
            PhoneCheck::NoAnswer if are_page_servers => "it does not answer".to_owned(),
            PhoneCheck::Accepted(_) | PhoneCheck::NoAnswer => continue,
        };
        by_reason.entry(why).or_default().push(machine);
    }
    let reasons = by_reason.into_iter();
    let problems =
        reasons.map(|(why, names)| format!("phones do not open {}: {why}", names.join(", ")));
    Some(problems.collect())
}

/// The last second in which the chain that a machine shows for `host` is valid. `None` without a valid chain.
pub(crate) async fn certificate_expiry(
    host: &str,
    machine: SocketAddr,
    tls_config: Arc<ClientConfig>,
) -> Option<UnixSeconds> {
    let host = host.trim_start_matches('[').trim_end_matches(']');
    match check_certificate(host, machine, tls_config).await {
        PhoneCheck::Accepted(expiry) => expiry,
        PhoneCheck::Refused(_) | PhoneCheck::NoAnswer => None,
    }
}

enum PhoneCheck {
    /// With the last second in which its chain is valid.
    Accepted(Option<UnixSeconds>),
    Refused(ChainError),
    NoAnswer,
}

fn host_of(server: &NodeAddress) -> &str {
    let (host, _) = server.as_str().rsplit_once(':').unwrap_or_default();
    host.trim_start_matches('[').trim_end_matches(']')
}

fn is_public(server: &NodeAddress) -> bool {
    let host = host_of(server);
    host.contains('.') && host.parse::<IpAddr>().is_err()
}

/// A browser may try only one of the machines behind a name, so each must answer. Each result has a name for people.
async fn check_machines(
    server: &NodeAddress,
    tls: &Arc<ClientConfig>,
) -> Vec<(String, PhoneCheck)> {
    let machines = machines_behind(server.as_str()).await;
    let count = machines.len();
    if count == 0 {
        return vec![(format!("https://{server}"), PhoneCheck::NoAnswer)];
    }
    let checks = machines.into_iter().map(|address| async move {
        let check = check_certificate(host_of(server), address, Arc::clone(tls)).await;
        match count {
            1 => (format!("https://{server}"), check),
            _ => (format!("https://{server} on {}", address.ip()), check),
        }
    });
    join_all(checks).await
}

/// The machines to which the DNS leads `host:port`. IPv6 addresses are left out if this machine has no route to them.
pub(crate) async fn machines_behind(server: &str) -> Vec<SocketAddr> {
    let addresses = timeout(HANDSHAKE_TIMEOUT, lookup_host(server)).await;
    let addresses = addresses.ok().and_then(Result::ok).into_iter().flatten();
    // Connecting a UDP socket chooses a route and sends nothing.
    let has_route = |machine: &SocketAddr| {
        let socket = UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0));
        machine.is_ipv4() || socket.and_then(|it| it.connect(machine)).is_ok()
    };
    let machines: BTreeSet<SocketAddr> = addresses.filter(has_route).collect();
    // `localhost` also names ::1, where a server on 127.0.0.1 does not listen.
    let has_ipv4 = machines.iter().any(SocketAddr::is_ipv4);
    let is_distinct = |it: &SocketAddr| !has_ipv4 || it.ip() != Ipv6Addr::LOCALHOST;
    machines.into_iter().filter(is_distinct).collect()
}

async fn check_certificate(
    host: &str,
    machine: SocketAddr,
    tls_config: Arc<ClientConfig>,
) -> PhoneCheck {
    let Ok(name) = ServerName::try_from(host.to_owned()) else {
        return PhoneCheck::Refused(ChainError::NameMismatch(host.to_owned()));
    };
    let handshake = async {
        let stream = TcpStream::connect(machine).await?;
        TlsConnector::from(tls_config).connect(name, stream).await
    };
    match timeout(HANDSHAKE_TIMEOUT, handshake).await {
        Ok(Ok(stream)) => {
            let (_, tls_connection) = stream.get_ref();
            let chain = tls_connection.peer_certificates();
            PhoneCheck::Accepted(chain.and_then(|chain| certificate::chain_expiry(chain).ok()))
        }
        Ok(Err(error)) => certificate_error(&error).map_or(PhoneCheck::NoAnswer, |error| {
            PhoneCheck::Refused(ChainError::of(error, host))
        }),
        Err(_) => PhoneCheck::NoAnswer,
    }
}

/// The fault of the certificate, if it ended the handshake.
fn certificate_error(error: &io::Error) -> Option<rustls::Error> {
    let inner = error.get_ref()?;
    let tls = inner.downcast_ref::<rustls::Error>();
    let tls = tls.or_else(|| inner.source()?.downcast_ref::<rustls::Error>())?;
    matches!(tls, rustls::Error::InvalidCertificate(_)).then(|| tls.clone())
}
