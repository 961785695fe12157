//! `Cluster`: administrators' orders, the admission of an empty node, and the next manifest version.

use std::sync::Arc;

use ledger::{Command, Outcome};
use proto::v1::cluster_server::Cluster;
use proto::v1::{
    JoinRequest, JoinResponse, Joined, Obeyed, OrderRequest, OrderResponse, Refusal,
    SucceedRequest, SucceedResponse, join_response, order_response, succeed_response,
};
use receipt::{BuildFreeze, Order, OrderVerb};
use tlog::SignatureLine;
use tonic::{Request, Response, Status};

use super::{Reply, Service};
use crate::cluster::{bootstrap, bundles, recovery};
use crate::cosigning::receipts::versions;
use crate::cosigning::resume_order;
use crate::front::{CallError, Caller};
use crate::grpc::status;
use crate::orders::authorization::{self, SignedOrder};
use crate::orders::manifest_members::{self, ManifestMembers};
use crate::orders::members::{self, cluster_status, order_refusal};
use crate::orders::{OrderError, OrderRefusal, restrict_builds};
use crate::{Core, submission};

impl Service {
    async fn handle_order(&self, bytes: &[u8]) -> Result<Obeyed, OrderError> {
        if BuildFreeze::has_heading(bytes) {
            restrict_builds::execute(&self.core, bytes).await?;
            return Ok(Obeyed::default());
        }
        let verified = authorization::verify(&self.core, bytes).await;
        let _guard = self.core.seen_orders.execution_lock.lock().await;
        let signed_order = verified?;
        let SignedOrder { order, note, .. } = &signed_order;
        let first_line = note.signatures().first();
        let signer = first_line.map_or("nobody", |line| line.name.as_str());
        tracing::info!(order = %order.verb, signer, "an order");
        execute(&self.core, order).await?;
        Ok(order_result(&self.core, &signed_order))
    }
}

#[tonic::async_trait]
impl Cluster for Service {
    async fn obey(&self, request: Request<OrderRequest>) -> Reply<OrderResponse> {
        let result = match self.handle_order(&request.into_inner().order).await {
            Ok(response) => order_response::Result::Obeyed(response),
            Err(OrderError::Refused(why)) => {
                tracing::warn!(code = why.code, %why, "an order was refused");
                order_response::Result::Refused(why.into())
            }
            Err(OrderError::Failed(status)) => return Err(status),
        };
        let result = Some(result);
        Ok(Response::new(OrderResponse { result }))
    }

    async fn join(&self, request: Request<JoinRequest>) -> Reply<JoinResponse> {
        if self.core.disk.membership.is_admitted() {
            return Err(Status::already_exists(
                "this node already takes part in a cluster",
            ));
        }
        let JoinRequest { order, bundle } = request.into_inner();
        let bundle = bundle.ok_or_else(|| status::invalid("the bundle is missing"))?;
        let verified = bundles::run_throttled(&self.core, move |core| {
            let (bundle, election) = recovery::open_bundle(core, bundle)?;
            let result = authorization::verify_join(core, &order, &election);
            Ok::<_, Status>((bundle, election, result))
        });
        let (bundle, election, result) = verified.await?;
        let result = match result {
            Ok(()) => {
                let admission = self.core.disk.membership.join();
                admission.map_err(|error| bootstrap::to_status(&self.core, &error))?;
                versions::import_checkpoints(&self.core, &bundle, &election).await;
                tracing::info!("an administrator and the leader have admitted this node");
                join_response::Result::Joined(Joined {})
            }
            Err(why) => join_response::Result::Refused(why.into()),
        };
        let result = Some(result);
        Ok(Response::new(JoinResponse { result }))
    }

    async fn succeed(&self, request: Request<SucceedRequest>) -> Reply<SucceedResponse> {
        // A caller who submits a manifest need not have a key of this election.
        let caller = Caller::from_extensions(request.extensions());
        let SucceedRequest { manifest, files } = request.into_inner();
        let files = files.into_iter().map(Vec::from).collect();
        let command = Command::manifest(self.core.command_time(), manifest, files);
        let outcome = submission::record(&self.core, &caller, command).await?;
        let result = if let Outcome::Refused { refusal, .. } = &outcome {
            Some(succeed_response::Result::Refused(Refusal::from(refusal)))
        } else {
            let leaf = outcome.leaf();
            leaf.map(|leaf| succeed_response::Result::LeafIndex(leaf.index.get()))
        };
        Ok(Response::new(SucceedResponse { result }))
    }
}

async fn execute(core: &Arc<Core>, order: &Order) -> Result<(), OrderError> {
    // The term, run id or position of the membership that the signer saw, depending on the verb.
    let expected = order.expected_value;
    match &order.verb {
        OrderVerb::Drain(ordinal) => {
            check_target(core, *ordinal, expected)?;
            drain(core).await?;
        }
        OrderVerb::Resume(ordinal) => {
            check_target(core, *ordinal, expected)?;
            core.replica.set_electable(true);
            core.admission.resume();
        }
        OrderVerb::ResumeCosigning(ordinal) => {
            check_target(core, *ordinal, expected)?;
            resume_order::execute(core).await?;
        }
        OrderVerb::Transfer(ordinal) => transfer(core, *ordinal, expected).await?,
        OrderVerb::FoundCluster(_) => {
            let message = "this node already has an election, so it cannot found a cluster";
            let advice = "check the cluster's status";
            return Err(OrderRefusal::new("runs_already", message, advice).into());
        }
        verb @ (OrderVerb::Add { .. } | OrderVerb::Voters(_) | OrderVerb::Leave(_)) => {
            let members = manifest_members(core).await?;
            members::change(core, &members, expected, verb).await?;
        }
    }
    Ok(())
}

/// The manifest's entries for nodes and spares, according to the leader's current log.
async fn manifest_members(core: &Arc<Core>) -> Result<ManifestMembers, Status> {
    let confirmed = core.replica.linearize_read().await;
    confirmed.map_err(|error| {
        let leader = submission::leader_address(core);
        status::read_unconfirmed(&error).with_leader(leader)
    })?;
    let members = core.read(|_, view| ManifestMembers::read(view)).await?;
    Ok(members.ok_or(CallError::NoElection)?)
}

async fn transfer(core: &Arc<Core>, ordinal: u64, expected_term: u64) -> Result<(), OrderRefusal> {
    let status = core.replica.status();
    if status.term != expected_term {
        let message = format!("the term is {} by now, not {expected_term}", status.term);
        let advice = "check the cluster's status: another node may already lead";
        return Err(OrderRefusal::new("overtaken", message, advice));
    }
    if status.leader == Some(ordinal) {
        return Ok(());
    }
    if !status.members.voters.contains(&ordinal) {
        let message = format!("node {ordinal} does not vote, so it cannot lead");
        return Err(OrderRefusal::new("no_vote", message, "name a voter"));
    }
    // A node that is cut off is also behind, but waiting does not help it. The replica names the cause.
    if !core.replica.links().is_cut_off(ordinal) {
        manifest_members::check_caught_up(ordinal, &cluster_status(core, None))?;
    }
    let result = core.replica.transfer_leadership_to(ordinal).await;
    result.map_err(|error| order_refusal(core, &error))
}

/// Checks that an order is for this node and for this run of its process.
fn check_target(core: &Core, ordinal: u64, expected_run_id: u64) -> Result<(), OrderRefusal> {
    let own_id = core.whoami.ordinal;
    if ordinal != own_id {
        let message = format!("this is node {own_id}, the order is for {ordinal}");
        let advice = "send it to the node that it names";
        return Err(OrderRefusal::new("other_node", message, advice));
    }
    if expected_run_id != core.run_id {
        let message = "this process started after the order was given";
        let advice = "check the node's status and give the order again";
        return Err(OrderRefusal::new("overtaken", message, advice));
    }
    Ok(())
}

/// Prepares this node to be stopped.
async fn drain(core: &Core) -> Result<(), OrderRefusal> {
    core.replica.set_electable(false);
    // Leadership is handed over first. Otherwise this node would reject submissions that the next leader would accept.
    let result = core.replica.transfer_leadership().await;
    if let Err(error) = result {
        core.replica.set_electable(true);
        return Err(order_refusal(core, &error));
    }
    core.admission.drain();
    Ok(())
}

fn order_result(core: &Core, signed_order: &SignedOrder) -> Obeyed {
    let is_add = matches!(signed_order.order.verb, OrderVerb::Add { .. });
    let join_order = is_add.then(|| countersign(core, &signed_order.note));
    let unconfirmed_seconds = signed_order.admin_list_age.map(|since| since.as_secs());
    if let Some(seconds) = unconfirmed_seconds {
        tracing::warn!(
            seconds,
            "an order was accepted although no leader has lately confirmed the list of administrators"
        );
    }
    Obeyed {
        membership_index: core.replica.status().membership_index.unwrap_or_default(),
        join: join_order.unwrap_or_default().into(),
        unconfirmed_seconds,
    }
}

/// Adds this node's signature to an order, as proof that it was carried out.
fn countersign(core: &Core, note: &tlog::SignedNote) -> Vec<u8> {
    let mut lines: Vec<SignatureLine> = note.signatures().to_vec();
    lines.push(core.disk.log_key.sign(note.text()));
    tlog::SignedNote::assemble(note.text(), lines).map_or_else(
        |error| {
            tracing::error!(%error, "an order could not be countersigned");
            Vec::new()
        },
        |note| note.bytes().to_vec(),
    )
}
