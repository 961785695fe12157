//! `tally cluster`: starts a cluster, and manages its nodes.

mod allowed_builds;
mod cosigning;
mod majority_guard;
mod members;
mod restart;
mod status;

use std::path::PathBuf;

use admin::cluster::ClusterStart;
use clap::{Args, Subcommand};
use cluster_client::connection::NodeAddress;
use receipt::Fingerprint;
use serde::Serialize;
use tlog::SignerKey;

use self::members::{NodeOrder, Order, OrderOptions};
use crate::cli::shared::{
    CliError, CliResult, NetworkAndBundleFlags, Output, Passphrases, Progress, trust,
};

/// Start a cluster and manage its nodes.
#[derive(Debug, Subcommand)]
pub(crate) enum ClusterCommand {
    Init(InitCluster),
    Status(status::ClusterStatus),
    Add(members::AddMember),
    Promote(members::PromoteMember),
    /// Remove a node for good, after the current manifest no longer names it.
    #[command(after_help = "\
The leader does this by itself when a manifest version without the node is in force; use `tally
cluster succeed` or `replace` to add such a version. A removed node can never come back with its
ordinal. If you remove the leader, another node leads.

Example:
  tally cluster remove n3 --key admin-1.key")]
    Remove(members::GuardedOrder),
    Replace(members::ReplaceMember),
    Succeed(members::RecordVersion),
    /// Make a node the leader.
    #[command(after_help = "\
Example:
  tally cluster transfer n2 --key admin-1.key")]
    Transfer(NodeOrder),
    /// Prepare a node to be stopped: another node leads, and submissions go to other nodes.
    #[command(after_help = "\
The command refuses if the other healthy voters are no majority. The node still counts for the
majority until it is stopped. Undo this with `tally cluster resume` or a restart.

Example:
  tally cluster drain n2 --key admin-1.key && systemctl stop tally-node@n2")]
    Drain(members::GuardedOrder),
    /// Let a drained node take part fully again.
    #[command(after_help = "\
Example:
  tally cluster resume n2 --key admin-1.key")]
    Resume(NodeOrder),
    Cosigning(cosigning::ShowCosigning),
    /// Resume signing on a node that stopped because its state differed.
    #[command(after_help = "\
The node compares its state with the other nodes again, and signs again if a majority has the same
state. If it stopped for another reason, it refuses and says what to do.

Example:
  tally cluster resume-cosigning n2 --key admin-1.key")]
    ResumeCosigning(NodeOrder),
    Restart(restart::RestartNodes),
    Freeze(allowed_builds::FreezeBuild),
    Upgrade(allowed_builds::UpgradeCluster),
    /// Allow any build again.
    #[command(after_help = "\
Example:
  tally cluster unfreeze --key admin-1.key")]
    Unfreeze(OrderOptions),
}

/// Send the election to the empty nodes, once.
#[derive(Debug, Args)]
#[command(after_help = "\
Every node must run. The command sends the manifest to one of them and waits until all have it as
leaf 0. A node accepts only the manifest with the fingerprint in its configuration, and only
members that an administrator has signed. If the cluster has started already, the command changes
nothing.

Example:
  tally cluster init --bundle night/bundle --fingerprint CODE \\
      --nodes 127.0.0.1:7100,127.0.0.1:7110,127.0.0.1:7120 --ca night/ca.crt \\
      --key night/keys/admin/admin-1.key")]
pub(crate) struct InitCluster {
    #[command(flatten)]
    admin_key: AdminKeyFlag,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
}

/// An administrator's key.
#[derive(Debug, Args)]
pub(crate) struct AdminKeyFlag {
    /// An administrator's secret key, which signs the cluster's first members.
    #[arg(long, env = "TALLY_KEY", value_name = "FILE")]
    key: PathBuf,
    #[command(flatten)]
    passphrases: Passphrases,
}

impl AdminKeyFlag {
    pub(crate) fn open(&self, output: Output) -> CliResult<SignerKey> {
        self.passphrases.open_signer(output, &self.key)
    }
}

impl ClusterCommand {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        match self {
            ClusterCommand::Init(init) => init.run(output).await,
            ClusterCommand::Status(status) => {
                Progress::while_waiting(output, Box::pin(status.run(output))).await
            }
            ClusterCommand::Add(add) => add.run(output).await,
            ClusterCommand::Promote(promote) => promote.run(output).await,
            ClusterCommand::Remove(it) => it.order.run(output, Order::Remove(it.guard)).await,
            ClusterCommand::Replace(replace) => replace.run(output).await,
            ClusterCommand::Succeed(succeed) => succeed.run(output).await,
            ClusterCommand::Transfer(node) => node.run(output, Order::Transfer).await,
            ClusterCommand::Drain(it) => it.order.run(output, Order::Drain(it.guard)).await,
            ClusterCommand::Resume(node) => node.run(output, Order::Resume).await,
            ClusterCommand::Cosigning(cosigning) => cosigning.run(output).await,
            ClusterCommand::ResumeCosigning(node) => node.run(output, Order::ResumeCosigning).await,
            ClusterCommand::Restart(restart) => restart.run(output).await,
            ClusterCommand::Freeze(freeze) => freeze.run(output).await,
            ClusterCommand::Upgrade(upgrade) => upgrade.run(output).await,
            ClusterCommand::Unfreeze(options) => allowed_builds::unfreeze(options, output).await,
        }
    }
}

#[derive(Serialize)]
struct StartedJson<'a> {
    election: &'a str,
    fingerprint: &'a str,
    nodes: &'a [&'a str],
}

impl InitCluster {
    async fn run(self, output: Output) -> CliResult {
        self.remote.bundle_flags.warn_if_short_fingerprint(output);
        let verified_election = trust::open_bundle(&self.remote.bundle_flags)?;
        if self.remote.bundle_flags.fingerprint.is_none() {
            let what = "a fingerprint is needed to start a cluster";
            return Err(CliError::usage(what)
                .why("without it nothing proves that this is the right bundle")
                .advise("give --fingerprint CODE as published, or set TALLY_FINGERPRINT"));
        }
        let connections = self.remote.network.connect()?;
        let key = self.admin_key.open(output)?;
        let start = ClusterStart {
            connections: &connections,
            bundle: &verified_election.bundle,
            election: &verified_election.election,
            key: &key,
        };
        let roster = verified_election.election.latest_version().roster();
        let progress = Progress::for_precincts(output, "the nodes are loading", roster);
        start.initialize().await?;
        drop(progress);
        let election = verified_election.election.id().as_str();
        let fingerprint = Fingerprint::of(*verified_election.election.genesis()).to_string();
        let nodes: Vec<&str> = connections.addresses().map(NodeAddress::as_str).collect();
        let json = StartedJson {
            election,
            fingerprint: &fingerprint,
            nodes: &nodes,
        };
        output.print_result("tally.cluster-started/v1", &json, || {
            let nodes = nodes.len();
            format!("{election} runs on {nodes} nodes; fingerprint {fingerprint}")
        })
    }
}
