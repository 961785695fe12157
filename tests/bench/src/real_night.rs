//! The night as chairs meet it: first reports with safeguards, nodes in different buildings, and a leader that dies
//! halfway. etcd then gets the same bytes at the same times, with the same delays and the same fault. All of it runs
//! once for each [`LeaderFailure`].

mod chairs;
mod etcd_courier;
mod figures;
mod machines;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use bytes::Bytes;
use testkit::NightSize;
use tests::audit;
use tlog::leaf_hash;
use tokio::time::sleep;
use tokio::try_join;

pub use figures::RealNight;

use super::etcd::{self, Machine};
use super::tally::{self, ClusterSetup};
use super::target::Nodes;
use super::{BenchOptions, say};
use etcd_courier::EtcdCourier;
use figures::{ClusterFigures, Kill, Nights, PUT_FLOOR, RECEIPT_FLOOR};
use machines::{LeaderFailure, NODES, ROUND_TRIP_MS};

/// So many precincts report in a minute.
const PRECINCTS_A_MINUTE: u64 = 4_100;

/// Runs the night on Tally, and then on etcd if the options ask for it.
pub(super) async fn run(folder: &Path, options: &BenchOptions) -> anyhow::Result<RealNight> {
    let length = Duration::from_secs(options.night_seconds.into());
    let slow_disk = machines::slow_disk_prefix(folder)?;
    let nights = async |name: &str, death| {
        say(&format!("the leader is {name}"));
        let setup = Setup {
            slow_disk: &slow_disk,
            length,
            death,
        };
        run_nights(&folder.join(name), setup, options.compare_etcd).await
    };
    Ok(RealNight {
        length,
        leader_killed: nights("killed", LeaderFailure::Killed).await?,
        leader_silent: nights("silent", LeaderFailure::Silent).await?,
    })
}

/// The settings that the nights of Tally and of etcd share.
#[derive(Clone, Copy)]
struct Setup<'a> {
    slow_disk: &'a [String; 2],
    length: Duration,
    death: LeaderFailure,
}

async fn run_nights(folder: &Path, setup: Setup<'_>, with_etcd: bool) -> anyhow::Result<Nights> {
    say("the night of Tally");
    let (tally, notes) = run_tally(&folder.join("tally"), setup).await?;
    let mut etcd = None;
    if with_etcd {
        say("the night of etcd");
        let default = run_etcd(&folder.join("etcd"), setup, &[], &notes).await?;
        say("the night of etcd with its shortest timeouts");
        // Its guide to tuning advises about one round trip for a heartbeat, and at least ten for an election.
        let timeouts = [
            format!("--heartbeat-interval={ROUND_TRIP_MS}"),
            format!("--election-timeout={}", ROUND_TRIP_MS * 10),
        ];
        let folder = folder.join("etcd-shortest");
        let shortest = run_etcd(&folder, setup, &timeouts, &notes).await?;
        etcd = Some([default, shortest]);
    }
    Ok(Nights {
        precincts: notes.len(),
        tally,
        etcd,
    })
}

/// Also returns the signed reports.
async fn run_tally(
    folder: &Path,
    Setup {
        slow_disk,
        length,
        death,
    }: Setup<'_>,
) -> anyhow::Result<(ClusterFigures, Vec<Bytes>)> {
    let network = machines::network()?;
    let night_size = NightSize::with_units(PRECINCTS_A_MINUTE * length.as_secs() / 60);
    let setting = ClusterSetup {
        network: Some(Arc::clone(&network)),
        ..ClusterSetup::default()
    };
    let (cluster, mut reports) = tally::prepare(setting, folder, &night_size)?;
    let notes = reports.iter_mut().map(tally::UnitReport::next_note);
    let notes = notes.collect::<anyhow::Result<Vec<_>>>()?;
    cluster.append_config(&setup::raft_timeouts(ROUND_TRIP_MS))?;
    for ordinal in cluster.ordinals() {
        cluster.start_with_prefix(ordinal, &slow_disk.each_ref().map(String::as_str))?;
    }
    cluster.open_log().await?;
    cluster.wait_for_same_tree(1).await?;
    let (_, first_term) = cluster.leader_and_term().await.context("no node leads")?;
    let kill_future = async {
        sleep(length / 2).await;
        let (leader, term) = cluster.leader_and_term().await.context("no node leads")?;
        death.prepare(&network, leader);
        cluster.kill(leader).await?;
        anyhow::Ok(Kill {
            at: length / 2,
            leader: usize::try_from(leader - 1)?,
            earlier_elections: term - first_term,
        })
    };
    let (exchanges, kill) = try_join!(
        chairs::send_all(&cluster.connections, &notes, length),
        kill_future
    )?;
    for exchange in &exchanges {
        let verified = audit::verify_one(&cluster.election, &exchange.receipt);
        let (leaf, _) = verified.map_err(|reason| anyhow!("a receipt: {reason}"))?;
        let sent_hash = notes.get(exchange.report_index).map(|note| leaf_hash(note));
        ensure!(sent_hash == Some(leaf), "a receipt is for another report");
    }
    Ok((ClusterFigures::new(&exchanges, kill, RECEIPT_FLOOR)?, notes))
}

async fn run_etcd(
    folder: &Path,
    Setup {
        slow_disk,
        length,
        death,
    }: Setup<'_>,
    flags: &[String],
    notes: &[Bytes],
) -> anyhow::Result<ClusterFigures> {
    let network = machines::network()?;
    let machines = (1..=NODES).map(|ordinal| {
        let [client, peer, _] = network.addresses(ordinal)?;
        let mut prefix = network.command_prefix(ordinal)?;
        prefix.extend_from_slice(slow_disk);
        Ok(Machine {
            client,
            peer,
            command_prefix: prefix,
        })
    });
    let machines = machines.collect::<anyhow::Result<Vec<_>>>()?;
    let (mut members, _) = etcd::launch(folder, &machines, flags).await?;
    let courier = EtcdCourier(members.channels().to_vec());
    let first_term = members.term().await?;
    let kill_future = async {
        sleep(length / 2).await;
        let earlier_elections = members.term().await? - first_term;
        let leader = members.leader().await?;
        death.prepare(&network, u64::try_from(leader)? + 1);
        members.kill(leader).await?;
        anyhow::Ok(Kill {
            at: length / 2,
            leader,
            earlier_elections,
        })
    };
    let (exchanges, kill) = try_join!(chairs::send_all(&courier, notes, length), kill_future)?;
    ClusterFigures::new(&exchanges, kill, PUT_FLOOR)
}
