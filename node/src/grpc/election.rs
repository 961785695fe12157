//! `Election`: the bundle for verifiers, and the start of a cluster.

use std::collections::BTreeSet;
use std::fmt::Display;

use bytes::Bytes;
use ledger::{Command, Fault, Outcome, RuleLevel, Tables, View};
use proto::v1::election_server::Election;
use proto::v1::{
    Bundle, GetBundleRequest, InitRequest, InitResponse, Initialized, ManifestVersion, Member,
    RecoverRequest, Refusal, RetireRequest, RetireResponse, init_response, recover_request,
};
use receipt::{Manifest, ReceiptLevel};
use replica::rocks::TablesSnapshot;
use tlog::{Hash, LeafIndex, Limits, SignedNote, TreeSize, sha256};
use tokio::time::timeout;
use tonic::{Request, Response, Status};

use super::{Reply, Service};
use crate::cluster::bootstrap::InitialMembers;
use crate::cluster::{bundles, recovery};
use crate::cosigning::receipts::{self, ReceiptLookup};
use crate::cosigning::stop::StopKind;
use crate::front::CallError;
use crate::front::policy::ARRIVAL_TIMEOUT;
use crate::grpc::status;
use crate::identity::whoami;
use crate::orders::OrderError;
use crate::orders::authorization::{verify_founding, verify_recovery};
use crate::{Core, ReadPriority, submission};

impl Service {
    /// Reserves the start of a cluster on this node for one caller, whose order has already been checked.
    fn lock_start(&self) -> Result<tokio::sync::MutexGuard<'_, ()>, Status> {
        let guard = self.start_lock.try_lock();
        guard.map_err(|_busy| Status::aborted("another start is already in progress on this node"))
    }

    /// Founds a cluster that continues a lost log. The log's leaves arrive in parts.
    async fn continue_log(
        &self,
        mut stream: tonic::Streaming<RecoverRequest>,
    ) -> Result<InitResponse, OrderError> {
        // The first message has the same time limit as a whole request.
        let first = timeout(ARRIVAL_TIMEOUT, stream.message()).await;
        let first = first.map_err(|_elapsed| CallError::TimedOut)??;
        let Some(recover_request::Part::Start(start)) = first.and_then(|first| first.part) else {
            let message = "the first message of a recovery must be its start";
            return Err(Status::invalid_argument(message).into());
        };
        let (bundle, members, order) = split_request(start)?;
        let order_copy = order.clone();
        let checked = bundles::run_throttled(&self.core, move |core| {
            let plan = recovery::check(core, bundle, members)?;
            let members_hash = plan.members.hash();
            verify_founding(core, &order, &plan.manifest, members_hash)?;
            Ok::<_, OrderError>(plan)
        });
        let plan = checked.await?;
        let _guard = self.lock_start()?;
        plan.members.admit_this_node(&self.core)?;
        let founding = plan.members.create_cluster(&self.core, plan.required_level);
        let level = founding.await?;
        let mut index = 0_u64;
        while let Some(part) = stream.message().await? {
            let Some(recover_request::Part::Leaves(leaves)) = part.part else {
                let message = "all later messages of a recovery must contain leaves";
                return Err(Status::invalid_argument(message).into());
            };
            for entry in leaves.entries {
                let leaf = LeafIndex::new(index);
                let import_future = plan.import_leaf(&self.core, leaf, entry.into());
                import_future.await?;
                index = index.saturating_add(1);
            }
        }
        verify_recovery(&self.core, &order_copy, &plan.manifest).await?;
        let outcome = plan.finish(&self.core, TreeSize::new(index), level).await?;
        Ok(encode_outcome(&self.core, &outcome))
    }
}

#[tonic::async_trait]
impl Election for Service {
    async fn get_bundle(&self, _request: Request<GetBundleRequest>) -> Reply<Bundle> {
        let bundle = self.core.read_with(ReadPriority::High, read_bundle).await?;
        if bundle.manifests.is_empty() {
            return Err(CallError::NoElection.into());
        }
        Ok(Response::new(bundle))
    }

    async fn admit(&self, request: Request<InitRequest>) -> Reply<InitResponse> {
        let admit_future = async {
            let mut request = request.into_inner();
            let refill = request.refill.take();
            let (bundle, members, order) = split_request(request)?;
            let checked = bundles::run_throttled(&self.core, move |core| {
                let (manifest, members) = if is_successor_log(core, &bundle)? {
                    let plan = recovery::check(core, bundle, members)?;
                    (plan.manifest, plan.members)
                } else {
                    let founding_request = check_founding(core, bundle, members)?;
                    (founding_request.manifest, founding_request.members)
                };
                verify_founding(core, &order, &manifest, members.hash())?;
                Ok::<_, OrderError>(members)
            });
            checked.await?.admit_this_node(&self.core)?;
            if let Some(refill) = refill {
                let leaves = refill.leaf_hashes.iter().map(|it| status::parse_hash(it));
                let leaves = leaves.collect::<Result<_, _>>()?;
                let gate = &self.core.disk.recovery_gate;
                gate.set(leaves, self.core.has_log_begun()?)
                    .map_err(|error| {
                        self.core.fail_on_disk_error(&error);
                        Status::internal("this node could not save the list of lost notes")
                    })?;
            }
            Ok(initialized_response(&self.core))
        };
        to_response(admit_future.await)
    }

    async fn init(&self, request: Request<InitRequest>) -> Reply<InitResponse> {
        let core = &self.core;
        let founding = async {
            let (bundle, members, order) = split_request(request.into_inner())?;
            let checked = bundles::run_throttled(core, move |core| {
                let start = check_founding(core, bundle, members)?;
                verify_founding(core, &order, &start.manifest, start.members.hash())?;
                Ok::<_, OrderError>(start)
            });
            let start = checked.await?;
            let _guard = self.lock_start()?;
            if core.is_initialized() && core.applied_size().get() > 0 {
                let message = "this cluster already has an election";
                return Err(Status::already_exists(message).into());
            }
            start.members.admit_this_node(core)?;
            let level = start.members.create_cluster(core, start.required_level);
            let level = level.await?;
            submission::check_log_is_open(core)?;
            let command = Command::manifest(core.command_time(), start.note, start.files);
            let outcome = submission::record_at_founding(core, command, level).await?;
            Ok(encode_outcome(core, &outcome))
        };
        to_response(founding.await)
    }

    async fn recover(
        &self,
        request: Request<tonic::Streaming<RecoverRequest>>,
    ) -> Reply<InitResponse> {
        to_response(self.continue_log(request.into_inner()).await)
    }

    async fn retire(&self, request: Request<RetireRequest>) -> Reply<RetireResponse> {
        let bundle = request.into_inner().bundle;
        let bundle = bundle.ok_or_else(|| status::invalid("the bundle is missing"))?;
        let checked = bundles::run_throttled(&self.core, move |core| {
            let (_, election) = recovery::open_bundle(core, bundle)?;
            let origin = &core.whoami.origin;
            let recovered = election.recovery_of(origin).ok_or_else(|| {
                Status::failed_precondition("no version of the bundle recovers this node's log")
            })?;
            Ok::<_, Status>(format!(
                "the log `{origin}` was recovered from its first {} leaves under another origin",
                recovered.size
            ))
        });
        let message = checked.await?;
        self.core.stop_cosigning(StopKind::LogReplaced, &message);
        self.core.disk.log_replaced.set(&message).map_err(|error| {
            tracing::error!(%error, "the log was replaced, but this could not be saved to disk");
            self.core.fail_on_disk_error(&error);
            Status::internal("this node has stopped, but could not save that to its disk")
        })?;
        Ok(Response::new(RetireResponse {}))
    }
}

fn split_request(request: InitRequest) -> Result<(Bundle, Vec<Member>, Bytes), Status> {
    let bundle = request.bundle;
    let bundle = bundle.ok_or_else(|| Status::invalid_argument("the bundle is missing"))?;
    Ok((bundle, request.members, request.order))
}

fn to_response(result: Result<InitResponse, OrderError>) -> Reply<InitResponse> {
    match result {
        Ok(response) => Ok(Response::new(response)),
        Err(OrderError::Refused(why)) => {
            tracing::warn!(code = why.code, %why, "a request to start a cluster was refused");
            Ok(Response::new(refusal_response(why)))
        }
        Err(OrderError::Failed(status)) => Err(status),
    }
}

fn refusal_response(why: impl Into<Refusal>) -> InitResponse {
    InitResponse {
        result: Some(init_response::Result::Refused(why.into())),
    }
}

fn encode_outcome(core: &Core, outcome: &Outcome) -> InitResponse {
    match outcome {
        Outcome::Refused { refusal, .. } => refusal_response(refusal),
        Outcome::Recorded { .. } => initialized_response(core),
    }
}

/// The answer after this node was admitted or started, with its pinned election.
fn initialized_response(core: &Core) -> InitResponse {
    let initialized = Initialized {
        genesis: core.whoami.genesis.as_bytes().to_vec().into(),
        incarnation: core.disk.incarnation.to_string(),
    };
    InitResponse {
        result: Some(init_response::Result::Initialized(initialized)),
    }
}

/// The content of a checked request to start a cluster.
struct FoundingRequest {
    manifest: Manifest,
    note: Vec<u8>,
    files: Vec<Vec<u8>>,
    members: InitialMembers,
    /// The level that the rule file names.
    required_level: RuleLevel,
}

/// Checks a request against the pinned manifest, this node's own line in it, and the members.
fn check_founding(
    core: &Core,
    bundle: Bundle,
    members: Vec<Member>,
) -> Result<FoundingRequest, Status> {
    let (note, manifest) = pinned_manifest(core, &bundle)?;
    whoami::check_manifest_entry(&core.whoami, &core.disk.public_keys, &manifest)
        .map_err(|error| Status::failed_precondition(error.to_string()))?;
    // The ledger refuses a manifest whose rule file is missing or unreadable, and says why.
    let mut files = bundle.files.iter();
    let rules = files.find(|it| sha256(it) == manifest.rules_hash);
    let rules = rules.and_then(|file| ledger::read_rules(file).ok());
    let required_level = RuleLevel::new(rules.map_or(0, |it| it.rule_level()));
    let files = bundle.files.into_iter();
    let files = files.filter(|file| manifest.named_files().contains(&sha256(file)));
    Ok(FoundingRequest {
        members: InitialMembers::new(&manifest, members)?,
        files: files.map(Vec::from).collect(),
        required_level,
        manifest,
        note: note.bytes().to_vec(),
    })
}

/// Whether this node's log is the successor of a lost one. Only the first version shows that, because the first bundle
/// also contains successors that were signed before the night.
fn is_successor_log(core: &Core, bundle: &Bundle) -> Result<bool, Status> {
    let (_, first_manifest) = pinned_manifest(core, bundle)?;
    Ok(first_manifest.origin != core.whoami.origin)
}

/// The manifest that this node has pinned. The other versions are not parsed.
fn pinned_manifest(core: &Core, bundle: &Bundle) -> Result<(SignedNote, Manifest), Status> {
    let invalid = |why: &dyn Display| status::invalid(&format!("the manifest: {why}"));
    for version in &bundle.manifests {
        let note = SignedNote::parse_within(&version.note, Limits::MANIFEST)
            .map_err(|error| invalid(&error))?;
        if note.text_hash() == core.whoami.genesis {
            let leaf = receipt::Leaf::parse(&note).map_err(|error| invalid(&error))?;
            let manifest = leaf.manifest().cloned();
            let manifest = manifest.ok_or_else(|| invalid(&"the note is not a manifest"))?;
            return Ok((note, manifest));
        }
    }
    Err(Status::permission_denied(
        "this node belongs to another election; see `election.fingerprint` in its configuration",
    ))
}

/// Every manifest version with the files that it names; empty before the first. Each later version has a receipt that
/// proves that it is active. The receipts of the authority's amendments are among the files.
fn read_bundle(core: &Core, view: &View<'_, TablesSnapshot<'_>>) -> Result<Bundle, Fault> {
    let mut bundle = Bundle::default();
    let mut file_hashes: BTreeSet<Hash> = BTreeSet::new();
    for version in view.manifests()? {
        if let Some(note) = view.leaf(version.index)? {
            bundle.manifests.push(ManifestVersion {
                note: note.into(),
                leaf_index: Some(version.index.get()),
                receipt: receipt_of(core, view, version.index)?,
            });
        }
        if let Some(manifest) = view.manifest_at(version.index.min_tree_size())? {
            file_hashes.extend(manifest.named_files());
        }
    }
    for hash in file_hashes {
        bundle.files.extend(view.file(&hash)?.map(Into::into));
    }
    for amend in view.amendments()? {
        let receipt = receipt_of(core, view, amend.leaf.index)?;
        if !receipt.is_empty() {
            bundle.files.push(receipt);
        }
    }
    Ok(bundle)
}

/// The receipt of a leaf; empty until it is cosigned. Version 1 needs none, because every client has pinned it.
fn receipt_of<T: Tables>(core: &Core, view: &View<'_, T>, leaf: LeafIndex) -> Result<Bytes, Fault> {
    if leaf.get() == 0 {
        return Ok(Bytes::new());
    }
    match receipts::build(core, view, leaf, ReceiptLevel::Receipt)? {
        ReceiptLookup::Receipt(receipt) => Ok(receipt),
        ReceiptLookup::Pending | ReceiptLookup::Unknown => Ok(Bytes::new()),
    }
}
