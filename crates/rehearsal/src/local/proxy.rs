//! The addresses of a rehearsal's pages. Each forwards a connection unchanged, so the nodes listen only on loopback.
//!
//! As on the night, the cards' first address has its pages only from n1, the second from n2, and the public's from any
//! node. On the night an open page calls the other nodes itself. A page from here knows none, so its calls go to any
//! node that answers, and the connections to a frozen one are ended.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::time::Duration;

use cluster_client::{Advise, CliError, CliResult, Exit, OrFail};
use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::{select_all, unfold};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::watch;

use super::ports::{Ports, pages_address};

/// Further connections wait. Each takes two of the 1,024 file descriptors that a process usually has.
const MAX_CONNECTIONS: usize = 480;

const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);

/// The pause between two requests to each node, and the time after which a node without an answer counts as frozen.
const PROBE_INTERVAL: Duration = Duration::from_millis(500);
const FROZEN_AFTER: Duration = Duration::from_secs(2);

/// The addresses on the cards come first.
const CARD_ADDRESS_COUNT: usize = 2;

const LAN_ADVICE: &str =
    "join the phones' network, or give this computer's address there with --lan-address ADDRESS";

/// This computer's address in the private network through which it reaches others.
pub fn lan_address() -> CliResult<Ipv4Addr> {
    // Connecting a UDP socket chooses a route and sends nothing. RFC 5737 reserves the address for examples.
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0));
    let local = socket.and_then(|socket| {
        socket.connect((Ipv4Addr::new(192, 0, 2, 1), 9))?;
        socket.local_addr()
    });
    match local.map(|local| local.ip()) {
        Ok(IpAddr::V4(address)) if address.is_private() => Ok(address),
        Ok(_) | Err(_) => {
            Err(CliError::usage("no private network was found for --lan").advise(LAN_ADVICE))
        }
    }
}

/// The listeners for browsers.
#[derive(Debug)]
pub struct Proxy {
    /// Each with the index of the one node that serves its pages, if there is one.
    listeners: Vec<(TcpListener, Option<usize>)>,
    ports: Ports,
    /// This computer's address in the phones' network, if they take part.
    pub lan_ip: Option<Ipv4Addr>,
    /// The only address to listen at, if it is none of the printed ones.
    interface: Option<Ipv4Addr>,
}

impl Proxy {
    pub async fn open(
        ports: Ports,
        lan: Option<Ipv4Addr>,
        interface: Option<Ipv4Addr>,
    ) -> CliResult<Self> {
        let listen = async |address: SocketAddr| {
            TcpListener::bind(address)
                .await
                .or_fail(Exit::Usage, format!("cannot listen on {address}"))
        };
        let mut listeners = Vec::new();
        for (index, address) in ports.proxy_addresses().into_iter().enumerate() {
            let page_node = (index < CARD_ADDRESS_COUNT).then_some(index);
            let address = interface.map_or(address, |ip| (ip, address.port()).into());
            listeners.push((listen(address).await?, page_node));
            if let Some(lan) = lan.filter(|_| interface.is_none()) {
                let listener = listen((lan, address.port()).into()).await;
                listeners.push((listener.advise(LAN_ADVICE)?, page_node));
            }
        }
        Ok(Self {
            listeners,
            ports,
            lan_ip: lan,
            interface,
        })
    }

    /// Where a server must listen so that its [public address](Self::public_address) leads to it.
    pub fn listen_address(&self, local: SocketAddr) -> SocketAddr {
        self.interface
            .or(self.lan_ip)
            .map_or(local, |ip| (ip, local.port()).into())
    }

    pub const fn is_in_container(&self) -> bool {
        self.interface.is_some()
    }

    /// The two addresses on the cards, and the public's.
    pub fn urls(&self) -> [String; 3] {
        let addresses = self.ports.proxy_addresses();
        addresses.map(|it| format!("http://{}", self.public_address(it)))
    }

    /// The same port at the address that phones reach, if there is one.
    pub fn public_address(&self, local: SocketAddr) -> SocketAddr {
        self.lan_ip.map_or(local, |lan| (lan, local.port()).into())
    }

    /// Forwards connections until it is dropped.
    pub async fn forward(self) {
        let nodes = self.ports.node_plans().into_iter().map(|plan| Backend {
            address: pages_address(&plan),
            is_frozen: watch::Sender::new(false),
        });
        let nodes: Vec<Backend> = nodes.collect();
        let connections = self.listeners.into_iter().map(|(listener, page_node)| {
            Box::pin(unfold(listener, move |listener| async move {
                Some(((accept(&listener).await, page_node), listener))
            }))
        });
        let forward =
            async |(caller, page_node)| drop(forward_one(caller, page_node, &nodes).await);
        let forwarding = select_all(connections).for_each_concurrent(MAX_CONNECTIONS, forward);
        tokio::join!(forwarding, join_all(nodes.iter().map(Backend::watch)));
    }
}

struct Backend {
    address: SocketAddr,
    is_frozen: watch::Sender<bool>,
}

impl Backend {
    /// A frozen node still accepts connections, so it must answer a request.
    async fn watch(&self) {
        let probe = async || {
            let mut stream = TcpStream::connect(self.address).await?;
            stream.write_all(b"GET /livez HTTP/1.0\r\n\r\n").await?;
            stream.read_to_end(&mut Vec::new()).await
        };
        loop {
            let answer = tokio::time::timeout(FROZEN_AFTER, probe()).await;
            self.is_frozen.send_replace(answer.is_err());
            tokio::time::sleep(PROBE_INTERVAL).await;
        }
    }
}

async fn accept(listener: &TcpListener) -> TcpStream {
    loop {
        match listener.accept().await {
            Ok((caller, _)) => return caller,
            Err(_) => tokio::time::sleep(ACCEPT_BACKOFF).await,
        }
    }
}

async fn forward_one(
    mut caller: TcpStream,
    page_node: Option<usize>,
    nodes: &[Backend],
) -> io::Result<()> {
    let own_node = page_node.and_then(|index| nodes.get(index));
    let candidates = own_node.into_iter().map(|it| (it, true));
    for (node, serves_pages) in candidates.chain(nodes.iter().map(|it| (it, own_node.is_none()))) {
        if *node.is_frozen.borrow() || !serves_pages && !is_api_call(&caller).await? {
            continue;
        }
        let socket = socket_for(caller.peer_addr()?.ip())?;
        let Ok(mut stream) = socket.connect(node.address).await else {
            continue;
        };
        caller.set_nodelay(true)?;
        stream.set_nodelay(true)?;
        let mut is_frozen = node.is_frozen.subscribe();
        return tokio::select! {
            copied = tokio::io::copy_bidirectional(&mut caller, &mut stream) => copied.map(drop),
            _ = is_frozen.wait_for(|is_frozen| *is_frozen) => Ok(()),
        };
    }
    Ok(())
}

/// Whether the connection begins with a call of the API, and not with a request for a page.
async fn is_api_call(caller: &TcpStream) -> io::Result<bool> {
    let mut start = [0; 16];
    tokio::time::timeout(FROZEN_AFTER, caller.peek(&mut start)).await??;
    Ok(start.windows(5).any(|it| it == b" /v1/"))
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
