//! The two addresses of a rehearsal's pages. Each forwards a connection unchanged to a node that runs, so the nodes
//! listen only on loopback. The first address begins with the first node and the second with the last, so that a frozen
//! node blocks only one of them.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::{select_all, unfold};
use tokio::net::{TcpListener, TcpSocket, TcpStream};

use super::ports::{Ports, pages_of};
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::{Advise, Exit, Failure, OrFail, Outcome};

/// Further connections wait. Each takes two of the 1,024 file descriptors that a process usually has.
const MOST_CONNECTIONS: usize = 480;

/// The pause after a connection could not be accepted.
const PAUSE: Duration = Duration::from_millis(50);

const NAME_THE_ADDRESS: &str =
    "join the phones' network, or give this computer's address there with --lan-address ADDRESS";

/// This computer's address in the private network through which it reaches others.
pub(super) fn lan_address() -> Outcome<Ipv4Addr> {
    // Connecting a UDP socket chooses a route and sends nothing. RFC 5737 reserves the address for examples.
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0));
    let own = socket.and_then(|socket| {
        socket.connect((Ipv4Addr::new(192, 0, 2, 1), 9))?;
        socket.local_addr()
    });
    match own.map(|own| own.ip()) {
        Ok(IpAddr::V4(address)) if address.is_private() => Ok(address),
        Ok(_) | Err(_) => Err(
            Failure::new(Exit::Usage, "no private network was found for --lan")
                .now(NAME_THE_ADDRESS),
        ),
    }
}

/// The listeners for browsers.
#[derive(Debug)]
pub(super) struct Front {
    /// Each with the nodes that it tries, in order.
    listeners: Vec<(TcpListener, Vec<SocketAddr>)>,
    ports: Ports,
    lan: Option<Ipv4Addr>,
}

impl Front {
    pub(super) async fn open(ports: Ports, lan: Option<Ipv4Addr>) -> Outcome<Self> {
        let listen = async |address: SocketAddr| {
            TcpListener::bind(address)
                .await
                .or_fail(Exit::Usage, format!("cannot listen on {address}"))
        };
        let mut nodes: Vec<SocketAddr> = ports.nodes().iter().map(pages_of).collect();
        let mut listeners = Vec::new();
        for front in ports.fronts() {
            listeners.push((listen(front).await?, nodes.clone()));
            if let Some(lan) = lan {
                let listener = listen((lan, front.port()).into()).await;
                listeners.push((listener.now(NAME_THE_ADDRESS)?, nodes.clone()));
            }
            nodes.reverse();
        }
        Ok(Self {
            listeners,
            ports,
            lan,
        })
    }

    pub(super) fn serves_phones(&self) -> bool {
        self.lan.is_some()
    }

    pub(super) fn addresses_on_cards(&self) -> CardAddresses {
        let [first, second] = self
            .ports
            .fronts()
            .map(|it| format!("http://{}", self.public(it)));
        CardAddresses {
            first,
            second: Some(second),
        }
    }

    /// The same port at the address that phones reach, if there is one.
    pub(super) fn public(&self, local: SocketAddr) -> SocketAddr {
        self.lan.map_or(local, |lan| (lan, local.port()).into())
    }

    /// Forwards connections until it is dropped.
    pub(super) async fn forward(self) {
        let accepted = self.listeners.iter().map(|(listener, nodes)| {
            Box::pin(unfold((), move |()| async move {
                Some(((accept(listener).await, nodes), ()))
            }))
        });
        select_all(accepted)
            .for_each_concurrent(MOST_CONNECTIONS, |(caller, nodes)| async move {
                drop(forward_one(caller, nodes).await);
            })
            .await;
    }
}

async fn accept(listener: &TcpListener) -> TcpStream {
    loop {
        match listener.accept().await {
            Ok((caller, _)) => return caller,
            Err(_) => tokio::time::sleep(PAUSE).await,
        }
    }
}

async fn forward_one(mut caller: TcpStream, nodes: &[SocketAddr]) -> io::Result<()> {
    for address in nodes {
        let Ok(mut node) = socket_for(caller.peer_addr()?.ip())?
            .connect(*address)
            .await
        else {
            continue;
        };
        caller.set_nodelay(true)?;
        node.set_nodelay(true)?;
        return tokio::io::copy_bidirectional(&mut caller, &mut node)
            .await
            .map(drop);
    }
    Ok(())
}

/// Nodes limit each calling address, so each phone gets its own loopback address where the system has them.
fn socket_for(caller: IpAddr) -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    if let IpAddr::V4(caller) = caller {
        let [_, second, third, fourth] = caller.octets();
        let _ = socket.bind(([127, second, third, fourth], 0).into());
    }
    Ok(socket)
}
