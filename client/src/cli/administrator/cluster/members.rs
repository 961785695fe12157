//! `tally cluster add`, `promote`, `replace`, `succeed`, and orders for a single node. An administrator signs each
//! order.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use admin::members::majority::{VoterLoss, Voters};
use admin::members::replace::{REPLAY_TIMEOUT, Replacement, Successor, send_successor};
use admin::members::{AdminControls, Error, View, poll_until};
use clap::Args;
use cluster_client::connection::{Connections, NodeAddress};
use receipt::Election;
use serde::Serialize;
use tlog::{SignerKey, b64};

use super::majority_guard::{MajorityGuard, undo_drain_if_unsafe, voters_noun};
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, Passphrases,
    ReasonFlag, trust, warn,
};

/// How long the voters may take to show the effect of an order.
const SETTLE_TIMEOUT: Duration = Duration::from_millis(500);

/// The keys that sign an order, and the cluster that gets it.
#[derive(Debug, Args)]
pub(crate) struct OrderOptions {
    /// An administrator's secret key. Repeat it if two must sign.
    #[arg(long = "key", env = "TALLY_KEY", value_name = "FILE", required = true)]
    keys: Vec<PathBuf>,
    /// The address of a node that is not in `TALLY_NODES`, such as a spare's. Repeat it for each.
    #[arg(id = "at", long = "at", value_name = "HOST:PORT")]
    extra_nodes: Vec<NodeAddress>,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    passphrases: Passphrases,
}

pub(crate) struct OrderSession {
    pub(crate) connections: Connections,
    pub(crate) election: Arc<Election>,
    pub(crate) keys: Vec<SignerKey>,
    pub(super) output: Output,
}

impl OrderOptions {
    pub(crate) fn open(&self, output: Output) -> CliResult<OrderSession> {
        let keys = self.passphrases.open_signers(output, &self.keys)?;
        let mut network = self.remote.network.clone();
        for address in &self.extra_nodes {
            if !network.nodes.contains(address) {
                network.nodes.push(address.clone());
            }
        }
        Ok(OrderSession {
            connections: network.connect()?,
            election: trust::open_bundle(&self.remote.bundle_flags)?.election,
            keys,
            output,
        })
    }
}

impl OrderSession {
    pub(crate) fn controls(&self) -> CliResult<AdminControls<'_>> {
        let no_key = || CliError::usage("no key to sign with").advise("give --key FILE");
        Ok(AdminControls {
            connections: &self.connections,
            election: &self.election,
            key: self.keys.first().ok_or_else(no_key)?,
        })
    }

    async fn print_result(&self, action: &str, nodes: &[String], phrase: &str) -> CliResult {
        let voters = &self.describe_voters().await;
        let json = OrderJson {
            did: action,
            nodes,
            voters,
        };
        let text = || format!("{} {phrase}\n  {voters}", nodes.join(", "));
        self.output
            .print_result("tally.cluster-order/v1", &json, text)
    }

    async fn describe_voters(&self) -> String {
        // A new leader takes a moment to hear from the others.
        let poll = async || match Voters::of(&View::fetch(&self.connections).await) {
            Some(voters) if voters.unhealthy.is_empty() => Ok(voters),
            unsettled => Err(unsettled),
        };
        match poll_until(SETTLE_TIMEOUT, poll).await {
            Ok(voters) | Err(Some(voters)) => voters.describe_as(voters_noun(self.output)),
            Err(None) => "the nodes are not checked, because no leader responds".to_owned(),
        }
    }
}

#[derive(Serialize)]
struct OrderJson<'a> {
    did: &'a str,
    nodes: &'a [String],
    voters: &'a str,
}

/// Add a node with an empty directory. It follows the log without a vote.
#[derive(Debug, Args)]
#[command(after_help = "\
The current manifest must name the node, as a node or as a spare, and the node must run with an
empty data directory. The order is valid only for this directory, and so is the printed token. If
a node loses its directory, replace it; it cannot be added again.

Example:
  tally cluster add n4 --at 10.0.0.4:7100 --key admin-1.key")]
pub(crate) struct AddMember {
    /// The node's id in the manifest.
    node: String,
    #[command(flatten)]
    options: OrderOptions,
}

#[derive(Serialize)]
struct AddedJson<'a> {
    node: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<String>,
}

impl AddMember {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let session = self.options.open(output)?;
        let token = session.controls()?.add_member(&self.node).await?;
        let token = token.as_deref().map(b64::encode);
        let node = &self.node;
        let json = AddedJson { node, token };
        output.print_result("tally.node-added/v1", &json, || match &json.token {
            Some(token) => format!(
                "{node} follows without a vote; it was added with this token, which is valid only once\n  {token}"
            ),
            None => format!("{node} takes part already"),
        })
    }
}

/// Give votes to nodes that follow the log, all in one step.
#[derive(Debug, Args)]
#[command(after_help = "\
Each must be a node of the current manifest. The leader gives them votes when they have caught up,
and this command waits for it.

Example:
  tally cluster promote n4 n5 --key admin-1.key")]
pub(crate) struct PromoteMember {
    /// The nodes' ids.
    #[arg(id = "ids", value_name = "NODE", required = true)]
    nodes: Vec<String>,
    #[command(flatten)]
    options: OrderOptions,
}

impl PromoteMember {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let session = self.options.open(output)?;
        let controls = session.controls()?;
        for node in &self.nodes {
            controls.wait_caught_up(node, REPLAY_TIMEOUT).await?;
        }
        controls.promote(&self.nodes).await?;
        session
            .print_result("promoted", &self.nodes, "now vote")
            .await
    }
}

/// An order for one node.
#[derive(Debug, Args)]
pub(crate) struct NodeOrder {
    /// The node's id in the manifest.
    node: String,
    #[command(flatten)]
    options: OrderOptions,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Order {
    Remove(MajorityGuard),
    Transfer,
    Drain(MajorityGuard),
    Resume,
    ResumeCosigning,
}

impl NodeOrder {
    pub(super) async fn run(self, output: Output, order: Order) -> CliResult {
        let session = self.options.open(output)?;
        let controls = session.controls()?;
        let node = self.node.as_str();
        let nodes = std::slice::from_ref(&self.node);
        let unconfirmed_seconds = match order {
            Order::Remove(guard) => {
                guard.check(&session, VoterLoss::Removal, nodes).await?;
                controls.remove_member(node).await.map(|()| None)?
            }
            Order::Transfer => controls.transfer_lead(node).await.map(|()| None)?,
            Order::Drain(guard) => {
                guard.check(&session, VoterLoss::Stop, nodes).await?;
                let response = controls.drain(node).await?;
                if !guard.force {
                    undo_drain_if_unsafe(output, &controls, node).await?;
                }
                response.unconfirmed_seconds
            }
            Order::Resume => controls.resume(node).await?.unconfirmed_seconds,
            Order::ResumeCosigning => controls.resume_cosigning(node).await?.unconfirmed_seconds,
        };
        // A node without contact to the others obeys every administrator whom it knows, even one
        // who was removed since.
        if let Some(seconds) = unconfirmed_seconds {
            warn(&format!(
                "{node} has had no contact to the other nodes for {seconds} s; it accepted the administrators known to it"
            ));
        }
        let (action, phrase) = match order {
            Order::Remove(_) => ("removed", "has left"),
            Order::Transfer => ("transferred", "leads"),
            Order::Drain(_) => ("drained", "is drained"),
            Order::Resume => ("resumed", "takes part again"),
            Order::ResumeCosigning => ("cosigning-resumed", "signs again"),
        };
        session.print_result(action, nodes, phrase).await
    }
}

/// An order that takes a node away.
#[derive(Debug, Args)]
pub(crate) struct GuardedOrder {
    #[command(flatten)]
    pub(super) guard: MajorityGuard,
    #[command(flatten)]
    pub(super) order: NodeOrder,
}

/// Replace a dead node with a spare; two administrators sign.
#[derive(Debug, Args)]
#[command(after_help = "\
The spare joins and replays the log. Then the command activates the manifest version that the
authority signed for this replacement before the night. The leader then gives the old node's vote
to the spare, even if this command is interrupted. If it is interrupted earlier, run it again; it
skips finished steps.

Example:
  tally cluster replace n3 --by n4 --successors night/successors --reason 'n3 burnt' \\
      --at 10.0.0.4:7100 --key admin-1.key --key admin-2.key")]
pub(crate) struct ReplaceMember {
    /// The dead node.
    node: String,
    /// The spare that replaces it.
    #[arg(long, value_name = "SPARE")]
    by: String,
    /// The folder with the versions that the authority has signed, each in its own folder.
    #[arg(long, value_name = "DIR")]
    successors: PathBuf,
    #[command(flatten)]
    why: ReasonFlag,
    #[command(flatten)]
    guard: MajorityGuard,
    #[command(flatten)]
    options: OrderOptions,
}

#[derive(Serialize)]
struct ReplacedJson<'a> {
    out: &'a str,
    by: &'a str,
    manifest_version: u64,
    took_ms: u128,
}

impl ReplaceMember {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let session = self.options.open(output)?;
        let folder = &self.successors;
        let what = format!("cannot read the versions in `{}`", folder.display());
        let successors = Successor::read_all(folder).or_fail(Exit::Usage, what)?;
        let node = std::slice::from_ref(&self.node);
        self.guard
            .check(&session, VoterLoss::Replacement, node)
            .await?;
        let replacement = Replacement {
            old_node: self.node,
            spare: self.by,
            successors,
            reason: self.why.reason,
        };
        let started_at = Instant::now();
        let controls = session.controls()?;
        let say = |text: &str| output.say(text);
        let beginning = controls.begin_replacement(&replacement, &session.keys, say);
        let version = beginning.await?;
        let outcome = controls
            .finish_replacement(&replacement, version, say)
            .await;
        outcome.map_err(|error| unready_spare_failure(error, &replacement))?;
        let old_node = replacement.old_node;
        let spare = replacement.spare;
        let json = ReplacedJson {
            out: &old_node,
            by: &spare,
            manifest_version: version,
            took_ms: started_at.elapsed().as_millis(),
        };
        let voters = session.describe_voters().await;
        output.print_result("tally.node-replaced/v1", &json, || {
            format!(
                "{spare} has replaced {old_node}; manifest version {version} is in force\n  {voters}\n  next  stop \
                 {old_node} if it still runs, and put {spare}'s address in its place:\n        \
                 in TALLY_NODES in tally.env, the firewall, monitoring, and the name that phones open\n        \
                 ask everybody to fetch the bundle again: `tally election bundle DIR`"
            )
        })
    }
}

fn unready_spare_failure(error: Error, replacement: &Replacement) -> CliError {
    let old_node = &replacement.old_node;
    let spare = &replacement.spare;
    let what =
        format!("{spare} has taken the place of {old_node} in the manifest, but is not ready");
    let failure = CliError {
        what,
        ..error.into()
    };
    failure.advise(format!(
        "check that the other nodes' firewalls let {spare} in; put its address into TALLY_NODES, \
         read `tally doctor`, and run this command again"
    ))
}

/// Add a manifest version that the authority has signed to the log.
#[derive(Debug, Args)]
#[command(after_help = "\
The folder has manifest.note, its policies and, if they are new, its other files. If the version
has the line `successor`, two administrators must first activate it with `tally activate`. Any
other version takes effect when it is in the log.

Example:
  tally cluster succeed ceremony/version-2")]
pub(crate) struct RecordVersion {
    /// The version's folder.
    folder: PathBuf,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
}

#[derive(Serialize)]
struct VersionJson {
    manifest_version: u64,
}

impl RecordVersion {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let what = format!("no signed version in `{}`", self.folder.display());
        let version = Successor::read(&self.folder)
            .or_fail(Exit::Usage, what)
            .advise("give the folder that `tally election next` and `tally election sign` wrote")?;
        let connections = self.remote.network.connect()?;
        let election = trust::open_bundle(&self.remote.bundle_flags)?.election;
        if !receipt::Leaf::Manifest(Box::new(version.manifest.clone()))
            .is_of_election(election.id(), election.genesis())
        {
            return Err(CliError::usage("the version belongs to another election"));
        }
        send_successor(&connections, &version).await?;
        let manifest_version = version.manifest.version;
        let json = VersionJson { manifest_version };
        output.print_result("tally.version-in-force/v1", &json, || {
            format!("manifest version {manifest_version} is in force")
        })
    }
}
