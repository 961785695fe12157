//! The program of a simulated host. It opens the node's disk and runs the node until it is killed.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use replica::interfaces::{Lane, Transport};
use replica::{Error, PeerNode, Replica, ReplicaConfig, fetch_missing_state};

use crate::faulty_peer::FaultyPeer;
use crate::host_state::{HostCommand, HostState, Tracer};
use crate::large_loss::LargeMessageLoss;
use crate::node_service::NodeService;
use crate::sim::has_mutant;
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
    host: HostState,
    stage: Arc<SimulationStage>,
    config: ReplicaConfig,
) -> Result<(), Box<dyn std::error::Error>> {
    let Err(end) = Box::pin(run_node(host.clone(), stage, config)).await;
    *host.exit_reason.lock().unwrap() = Some(end.to_string());
    std::future::pending().await
}

async fn run_node(
    host: HostState,
    stage: Arc<SimulationStage>,
    config: ReplicaConfig,
) -> Result<Infallible, Box<dyn std::error::Error>> {
    let start = host.start_count.fetch_add(1, Ordering::Relaxed) + 1;
    // A short form of `node::directory::membership`: a data directory is admitted before the cluster starts. A node that
    // comes later with an empty one sends and receives nothing.
    if start == 1 {
        host.disk.admit();
    }
    if !host.disk.is_admitted() && !has_mutant("node-id-reuse") {
        host.refused_starts.fetch_add(1, Ordering::Relaxed);
        return std::future::pending().await;
    }
    let tracer = Arc::new(Tracer {
        host: host.clone(),
        incarnation: start,
    });
    let is_first_start = start == 1 || has_mutant("node-id-reuse");
    let mut config = config;
    config.ordinal = host.ordinal;
    config.observer = Arc::clone(&tracer) as _;
    config.seed = config
        .seed
        .wrapping_mul(1_000)
        .wrapping_add(host.ordinal * 100 + start);
    let log = Arc::new(host.disk.open_log());
    let state = Arc::new(host.disk.open_state());
    let transport = Arc::new(FaultyTransport {
        inner: SimTransport { from: host.ordinal },
        host: host.clone(),
        stage: Arc::clone(&stage),
    });
    loop {
        match fetch_missing_state(&config, &*log, &state, &*transport).await {
            Ok(from) => {
                host.fetched_snapshots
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
    if start == 1 && host.ordinal == 1 {
        let members = (1..=stage.node_count).map(|ordinal| (ordinal, member(ordinal)));
        replica.initialize(members.collect()).await?;
    }
    let service = NodeService::open(&host, &stage, replica.clone(), tracer, is_first_start)?;
    *host.running_replica.lock().unwrap() = Some(replica.clone());
    tokio::spawn(execute_orders(host.clone(), replica.clone()));
    tokio::spawn(Arc::clone(&service).run_rounds());
    if !has_mutant("leader-not-judged") {
        let replica = replica.clone();
        let service = Arc::clone(&service);
        tokio::spawn(async move { replica.judge_leader(&*service).await });
    }
    tokio::spawn(service.serve());
    tokio::spawn(states::compare(
        host.clone(),
        replica.clone(),
        stage.host_count,
    ));
    tokio::spawn(net::serve(replica.clone()));
    if stage.successor.is_some() {
        tokio::spawn(voters::follow_manifest(replica.clone(), stage));
    }
    Err(replica.wait_for_failure().await.into())
}

async fn execute_orders(host: HostState, replica: Replica<crate::sim::disk::SimState>) {
    let (waiting_orders, order_signal) = &*host.orders;
    loop {
        order_signal.notified().await;
        let orders = std::mem::take(&mut *waiting_orders.lock().unwrap());
        for order in orders {
            // The order may fail. It must only not cause a loss.
            let _ = match order {
                HostCommand::HandOver => replica.transfer_leadership().await,
                HostCommand::Snapshot => replica.request_snapshot().await,
            };
        }
    }
}

/// The simulated network, which can damage snapshots and lose large messages.
struct FaultyTransport {
    inner: SimTransport,
    host: HostState,
    stage: Arc<SimulationStage>,
}

impl Transport for FaultyTransport {
    type Peer = FaultyPeer;

    fn peer(&self, ordinal: u64, node: &PeerNode, lane: Lane) -> FaultyPeer {
        FaultyPeer {
            inner: self.inner.peer(ordinal, node, lane),
            host: self.host.clone(),
            large_message_loss: LargeMessageLoss {
                host: self.host.clone(),
                stage: Arc::clone(&self.stage),
                peer: ordinal,
            },
        }
    }
}
