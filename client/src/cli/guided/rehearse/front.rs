//! The one address of a rehearsal's pages. It forwards each connection unchanged to a node that runs, so the nodes
//! listen only on loopback, and a card's address outlives any one of them.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::{select_all, unfold};
use tokio::net::{TcpListener, TcpSocket, TcpStream};

use super::ports::{Ports, pages_of};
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
    listeners: Vec<TcpListener>,
    ports: Ports,
    lan: Option<SocketAddr>,
}

impl Front {
    pub(super) async fn open(ports: Ports, lan: Option<Ipv4Addr>) -> Outcome<Self> {
        let listen = async |address: SocketAddr| {
            TcpListener::bind(address)
                .await
                .or_fail(Exit::Usage, format!("cannot listen on {address}"))
        };
        let mut listeners = vec![listen(ports.front()).await?];
        let lan = lan.map(|address| (address, ports.front().port()).into());
        if let Some(address) = lan {
            listeners.push(listen(address).await.now(NAME_THE_ADDRESS)?);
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

    pub(super) fn address_on_cards(&self) -> String {
        format!("http://{}", self.lan.unwrap_or_else(|| self.ports.front()))
    }

    /// Forwards connections until it is dropped.
    pub(super) async fn forward(self) {
        let nodes: Vec<SocketAddr> = self.ports.nodes().iter().map(pages_of).collect();
        let accepted = self.listeners.into_iter().map(|listener| {
            Box::pin(unfold(listener, async |listener| {
                Some((accept(&listener).await, listener))
            }))
        });
        let forward = async |caller| drop(forward_one(caller, &nodes).await);
        select_all(accepted)
            .for_each_concurrent(MOST_CONNECTIONS, forward)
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
