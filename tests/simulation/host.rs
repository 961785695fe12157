//! The program of a simulated host. It opens the node's disk and runs the node until it is killed.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use replica::interfaces::{Lane, Transport};
use replica::{Error, PeerNode, Replica, ReplicaConfig, fetch_missing_state};

use crate::damage::Damaging;
use crate::desk::NodeService;
use crate::large_loss::LargeLoss;
use crate::place::{HostState, Order, Tracer};
use crate::sim::mutant;
use crate::sim::net::{self, SimTransport, host};
use crate::stage::SimulationStage;
use crate::{states, voters};

/// The pause before a node asks the others again for a snapshot or for their votes.
const PAUSE: Duration = Duration::from_millis(50);

pub fn member(ordinal: u64) -> PeerNode {
    PeerNode {
        name: host(ordinal),
        peer_address: format!("{}:7000", host(ordinal)),
        api_address: format!("{}:443", host(ordinal)),
        ..PeerNode::default()
    }
}

/// Runs a node, and records why it has exited. Does not return while the host is up.
pub async fn run(
    place: HostState,
    stage: Arc<SimulationStage>,
    config: ReplicaConfig,
) -> Result<(), Box<dyn std::error::Error>> {
    let Err(end) = Box::pin(run_node(place.clone(), stage, config)).await;
    *place.ended.lock().unwrap() = Some(end.to_string());
    std::future::pending().await
}

async fn run_node(
    place: HostState,
    stage: Arc<SimulationStage>,
    config: ReplicaConfig,
) -> Result<Infallible, Box<dyn std::error::Error>> {
    let start = place.starts.fetch_add(1, Ordering::Relaxed) + 1;
    // A short form of `node::directory::membership`: a data directory is admitted before the cluster starts. A node that
    // comes later with an empty one sends and receives nothing.
    if start == 1 {
        place.disk.admit();
    }
    if !place.disk.is_admitted() && !mutant("node-id-reuse") {
        place.turned_away.fetch_add(1, Ordering::Relaxed);
        return std::future::pending().await;
    }
    let tracer = Arc::new(Tracer {
        place: place.clone(),
        incarnation: start,
    });
    let fresh = start == 1 || mutant("node-id-reuse");
    let mut config = config;
    config.ordinal = place.ordinal;
    config.observer = Arc::clone(&tracer) as _;
    config.seed = config
        .seed
        .wrapping_mul(1_000)
        .wrapping_add(place.ordinal * 100 + start);
    let log = Arc::new(place.disk.log());
    let state = Arc::new(place.disk.state());
    let transport = Arc::new(Faulty {
        inner: SimTransport {
            from: place.ordinal,
        },
        place: place.clone(),
        stage: Arc::clone(&stage),
    });
    loop {
        match fetch_missing_state(&config, &*log, &state, &*transport).await {
            Ok(from) => {
                place
                    .fetched
                    .fetch_add(from.is_some().into(), Ordering::Relaxed);
                break;
            }
            Err(Error::Unavailable { .. }) => tokio::time::sleep(PAUSE).await,
            Err(error) => return Err(error.into()),
        }
    }
    let replica = loop {
        let log = Arc::clone(&log);
        let state = Arc::clone(&state);
        match Replica::start(config.clone(), log, state, Arc::clone(&transport)).await {
            Err(Error::Unavailable { .. }) => tokio::time::sleep(PAUSE).await,
            started => break started?,
        }
    };
    if start == 1 && place.ordinal == 1 {
        let members = (1..=stage.nodes).map(|ordinal| (ordinal, member(ordinal)));
        replica.initialize(members.collect()).await?;
    }
    let desk = NodeService::open(&place, &stage, replica.clone(), tracer, fresh)?;
    *place.running.lock().unwrap() = Some(replica.clone());
    tokio::spawn(obey(place.clone(), replica.clone()));
    tokio::spawn(Arc::clone(&desk).rounds());
    if !mutant("leader-not-judged") {
        let replica = replica.clone();
        let desk = Arc::clone(&desk);
        tokio::spawn(async move { replica.judge_leader(&*desk).await });
    }
    tokio::spawn(desk.serve());
    tokio::spawn(states::compare(place.clone(), replica.clone(), stage.hosts));
    tokio::spawn(net::serve(replica.clone()));
    if stage.successor.is_some() {
        tokio::spawn(voters::follow_manifest(replica.clone(), stage));
    }
    Err(replica.wait_for_failure().await.into())
}

async fn obey(place: HostState, replica: Replica<crate::sim::disk::SimState>) {
    loop {
        place.orders.1.notified().await;
        let orders = std::mem::take(&mut *place.orders.0.lock().unwrap());
        for order in orders {
            // The order may fail. It must only not cause a loss.
            let _ = match order {
                Order::HandOver => replica.transfer_leadership().await,
                Order::Snapshot => replica.snapshot().await,
            };
        }
    }
}

/// The simulated network, which can damage snapshots and lose large messages.
struct Faulty {
    inner: SimTransport,
    place: HostState,
    stage: Arc<SimulationStage>,
}

impl Transport for Faulty {
    type Peer = Damaging;

    fn peer(&self, ordinal: u64, node: &PeerNode, lane: Lane) -> Damaging {
        Damaging {
            inner: self.inner.peer(ordinal, node, lane),
            place: self.place.clone(),
            large: LargeLoss {
                place: self.place.clone(),
                stage: Arc::clone(&self.stage),
                peer: ordinal,
            },
        }
    }
}
