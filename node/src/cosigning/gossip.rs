//! The nodes exchange information directly, without the leader: the tree head that each signed last, the newest
//! published checkpoint, digests of the state, the freeze of the build, and the time. This detects a leader that shows
//! different histories to two nodes.
//!
//! Everything from another node is compared with one state of this node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use ledger::{Fault, RuleLevel, Tables, View};
use proto::raft::{GossipRequest, GossipResponse};
use replica::rocks::TablesSnapshot;
use tlog::witness::gossip::{Comparison, MajorityStatus, StateComparison};
use tlog::{SignatureLine, SignedCheckpoint, UnixSeconds};
use tokio::sync::oneshot;
use tokio::task::JoinSet;

use crate::cosigning::active_manifest::ActiveManifest;
use crate::cosigning::checkpoints::{InsertError, InsertResult, log_if_unreadable};
use crate::cosigning::stale_directory::StaleEvidence;
use crate::cosigning::state_digests::DigestMatches;
use crate::cosigning::stop::StopKind;
use crate::cosigning::{stale_directory, state_digests, tree_heads};
use crate::orders::{restrict_builds, rule_level};
use crate::process::tasks::every;
use crate::{Core, ReadError, ReadPriority};

/// The pause between two rounds. A split view is detected within two rounds.
const ROUND_INTERVAL: Duration = Duration::from_secs(1);

pub(crate) async fn run(core: Arc<Core>) {
    let mut tick = every(ROUND_INTERVAL);
    loop {
        tick.tick().await;
        complete_deferred(&core);
        core.replica
            .read_status(|it| core.peer_records.record_acknowledged(it));
        round(&core).await;
        // If the state cannot be read, the read itself ends the node.
        drop(rule_level::raise_when_due(&core).await);
    }
}

/// Exchanges information with all other nodes concurrently. Returns whether the states were equal, for each node.
pub(crate) async fn round(core: &Arc<Core>) -> BTreeMap<u64, DigestMatches> {
    let mut matches = BTreeMap::new();
    let Ok(own_gossip) = core.read_on_this_thread(own_gossip) else {
        return matches;
    };
    let own_digests = own_gossip.digests.unwrap_or_default();
    let request = GossipRequest {
        signed: own_gossip.signed,
        published: own_gossip.published,
        completed: own_gossip.completed,
        clock_unix_seconds: own_gossip.clock_unix_seconds,
        freeze: own_gossip.freeze,
        work: own_gossip.work,
        excluded: own_gossip.excluded,
        rule_level: own_gossip.rule_level,
        compare_at: vec![state_digests::position(&own_digests)],
        digests: Some(own_digests),
    };
    let mut calls = JoinSet::new();
    for (peer, _) in core.other_members() {
        let core = Arc::clone(core);
        let mut request = request.clone();
        let to_recheck = state_digests::recheck_positions(&core, peer);
        request.compare_at.extend(to_recheck);
        calls.spawn(async move {
            match core.peer_calls.gossip(peer, request).await {
                Ok(peer_gossip) => {
                    core.observations().record_peer_answer(core.uptime());
                    record_presence(&core, peer, &peer_gossip);
                    let confirmation_age = core.observations().state_age(core.uptime());
                    if confirmation_age.is_none()
                        && let Some(evidence) =
                            stale_directory::detect(&core.disk, peer, &peer_gossip)
                    {
                        end_this_node(&core, evidence);
                    }
                    let outcome = core.read_on_this_thread(|core, tables| {
                        compare(core, tables, peer, peer_gossip)
                    });
                    // If the state cannot be read, the read itself ends the node.
                    Some((peer, outcome.ok()?))
                }
                Err(error) => {
                    tracing::debug!(peer, error, "a peer did not answer the gossip request");
                    None
                }
            }
        });
    }
    // Each request has a deadline that is shorter than the time between two rounds.
    while let Some(result) = calls.join_next().await {
        matches.extend(result.ok().flatten());
    }
    matches
}

/// The information that this node sends to every peer.
fn own_gossip(core: &Core, tables: &TablesSnapshot<'_>) -> Result<GossipResponse, Fault> {
    let encode = |signed: &SignedCheckpoint| Bytes::from(signed.to_bytes());
    let cosigner = &core.disk.cosigner;
    let checkpoints = &core.disk.checkpoints;
    let signed = cosigner.last_signed();
    let signed = signed.map(|(checkpoint, line)| SignedCheckpoint::new(checkpoint, line));
    let newest_final = tree_heads::warn_if_unreadable(checkpoints.newest_final());
    let digests = state_digests::newest(core, tables)?;
    let published = checkpoints.newest();
    Ok(GossipResponse {
        digests: Some(digests),
        clock_unix_seconds: core.clock.seconds().get(),
        signed: signed.as_ref().map_or_default(encode),
        published: published.as_deref().map_or_default(encode),
        // This checkpoint may have gained its last line after larger ones were published.
        completed: newest_final.as_ref().map_or_default(encode),
        freeze: core.disk.allowed_builds.signed_freeze_bytes().into(),
        // A leader of 1.3.0 takes no command for headquarters without it.
        work: true,
        excluded: is_build_excluded(core),
        rule_level: RuleLevel::NEWEST.get(),
        ..GossipResponse::default()
    })
}

/// Compares a peer's information with this node's, and answers with this node's heads and digests.
pub(crate) fn handle_request(
    core: &Arc<Core>,
    from: u64,
    request: GossipRequest,
) -> BoxFuture<'static, Result<GossipResponse, ReadError>> {
    let compare_at = request.compare_at;
    let peer_gossip = GossipResponse {
        digests: request.digests,
        clock_unix_seconds: request.clock_unix_seconds,
        signed: request.signed,
        published: request.published,
        completed: request.completed,
        freeze: request.freeze,
        work: request.work,
        excluded: request.excluded,
        rule_level: request.rule_level,
        ..GossipResponse::default()
    };
    let is_starting = peer_gossip.digests.is_none();
    core.replica
        .read_status(|it| core.peer_records.record_acknowledged(it));
    core.observations().record_peer_call(core.uptime());
    record_presence(core, from, &peer_gossip);
    core.read_tables(ReadPriority::Immediate, move |core, tables| {
        compare(core, tables, from, peer_gossip)?;
        let mut own_gossip = own_gossip(core, tables)?;
        let view = &View::new(tables);
        if is_starting
            && let Some(active) = core.manifests.current(view)?
            && let Some(node) = active.node(from)
        {
            let checkpoints = &core.disk.checkpoints;
            core.peer_records
                .record_newest_signature(from, &node.cosigner, checkpoints);
        }
        core.peer_records.fill_response(from, &mut own_gossip);
        own_gossip.compared = state_digests::at_positions(core, tables, compare_at)?;
        Ok(own_gossip)
    })
}

/// Whether a freeze would stop this build from starting again.
fn is_build_excluded(core: &Core) -> bool {
    let allowed_builds = &core.disk.allowed_builds;
    allowed_builds.check_build(crate::build_name()).is_err()
}

/// Records a peer's build, capabilities and clock as soon as they arrive.
fn record_presence(core: &Core, peer: u64, peer_gossip: &GossipResponse) {
    core.observations()
        .record_build_excluded(peer, peer_gossip.excluded);
    let level = RuleLevel::new(peer_gossip.rule_level);
    let now = core.uptime();
    core.observations().record_rule_level(peer, level, now);
    core.record_clock(peer, UnixSeconds::new(peer_gossip.clock_unix_seconds));
}

/// Compares a peer's heads and digests with this node's, and acts on differences.
fn compare(
    core: &Core,
    tables: &TablesSnapshot<'_>,
    from: u64,
    peer_gossip: GossipResponse,
) -> Result<DigestMatches, Fault> {
    let view = &View::new(tables);
    // These heads were larger than this node's tree when they arrived.
    let deferred_heads = core.gossip().comparable_heads(view.tree_size()?);
    for head in &deferred_heads {
        tree_heads::evaluate(core, view, head)?;
    }
    for published in [&peer_gossip.completed, &peer_gossip.published] {
        if !published.is_empty() {
            receive_published(core, view, from, published)?;
        }
    }
    let digests = peer_gossip.digests.into_iter().chain(peer_gossip.compared);
    let matches = state_digests::compare(core, tables, digests)?;
    let head_comparison = compare_signed(core, view, from, &peer_gossip.signed)?;
    let now = core.uptime();
    let state_comparison = core
        .gossip()
        .record_exchange(from, &matches, head_comparison, now);
    handle_comparison(core, view, from, state_comparison)?;
    restrict_builds::receive(core, view, from, &peer_gossip.freeze)?;
    Ok(matches)
}

/// Keeps a published checkpoint from another node, after checking that it is one.
pub(crate) fn receive_published<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    from: u64,
    bytes: &[u8],
) -> Result<(), Fault> {
    let Ok(signed) = SignedCheckpoint::parse(bytes) else {
        tracing::warn!(peer = from, "a peer published an invalid checkpoint");
        return Ok(());
    };
    if !receive_checkpoint(core, view, signed)? {
        tracing::warn!(
            peer = from,
            "a peer published a checkpoint that too few have cosigned"
        );
    }
    Ok(())
}

/// Keeps a checkpoint that this node was asked to cosign, if its own line completes it. The requesting node would
/// publish the same checkpoint a moment later.
pub(crate) async fn complete_checkpoint(
    core: Arc<Core>,
    request: Bytes,
    own_line: oneshot::Receiver<SignatureLine>,
) {
    let Ok(signed) = SignedCheckpoint::parse(&request) else {
        return;
    };
    // The other lines are verified and remembered while this node's own line waits for the disk.
    if let Ok(Some(active)) = core.active_manifest_now() {
        active.preverify(&signed);
    }
    if let Ok(line) = own_line.await {
        store_completed(&core, signed.with_line(line));
    }
}

/// Completes the last request that this node has signed, unless a checkpoint has followed it.
fn complete_deferred(core: &Core) {
    if let Some((request, line)) = core.peer_completions.take_deferred()
        && let Ok(signed) = SignedCheckpoint::parse(&request)
        && signed.checkpoint().size > core.disk.checkpoints.newest_size()
    {
        store_completed(core, signed.with_line(line));
    }
}

fn store_completed(core: &Core, signed: SignedCheckpoint) {
    // If the state cannot be read, the read itself ends the node.
    let _ = core
        .read_on_this_thread(|core, tables| receive_checkpoint(core, &View::new(tables), signed));
}

/// Keeps a checkpoint if enough nodes have signed it. Returns false if too few have.
fn receive_checkpoint<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    signed: SignedCheckpoint,
) -> Result<bool, Fault> {
    let size = signed.checkpoint().size;
    let root = signed.checkpoint().root;
    let stored = core.disk.checkpoints.at_size(size).unwrap_or_default();
    if stored.is_some_and(|stored| stored == signed) {
        return Ok(true);
    }
    let Some(active) = core.manifests.at_size(view, size)? else {
        return Ok(true);
    };
    if !active.has_quorum(&signed) {
        return Ok(false);
    }
    let last_signed = core.disk.cosigner.last_signed_size();
    if last_signed < size && active.is_signed_by(&signed, core.disk.cosigner.verifier()) {
        let reason = stale_directory::lost_signature_reason(size, last_signed);
        exclude_this_node(core, &reason);
        return Ok(true);
    }
    let own_root = tree_heads::own_root(view, size)?;
    if own_root != Some(root) {
        tree_heads::evaluate(core, view, &signed)?;
    }
    if own_root.is_none_or(|own_root| own_root == root) {
        store_checkpoint(core, view, &active, signed)?;
    }
    Ok(true)
}

fn end_this_node(core: &Core, evidence: StaleEvidence) {
    match evidence {
        StaleEvidence::OwnSignature(reason) => exclude_this_node(core, &reason),
        StaleEvidence::Unproven(error) => {
            core.disk.membership.stop_taking_part();
            core.fatal_error.set(error);
        }
    }
}

/// Ends this node for good, because its directory is an old copy.
fn exclude_this_node(core: &Core, reason: &str) {
    core.stop_cosigning(StopKind::MemoryLost, reason);
    core.fatal_error.set(core.disk.membership.exclude(reason));
}

/// Publishes a checkpoint that satisfies the receipt policy. Returns whether it was new.
pub(crate) fn store_published(
    core: &Arc<Core>,
    active: &Arc<ActiveManifest>,
    signed: SignedCheckpoint,
) -> bool {
    let result = core.read_on_this_thread(|core, tables| {
        store_checkpoint(core, &View::new(tables), active, signed)
    });
    result.unwrap_or(false)
}

/// Saves a checkpoint with the lines of keys that the manifest names. Returns whether it was new.
fn store_checkpoint<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    active: &ActiveManifest,
    signed: SignedCheckpoint,
) -> Result<bool, Fault> {
    let signed = active.retain_known_lines(signed);
    let checkpoints = &core.disk.checkpoints;
    match checkpoints.insert(signed.clone(), |merged| active.level_of(merged)) {
        Ok(InsertResult::Added) => {
            core.observations().last_checkpoint_at = Some(core.uptime());
            Ok(true)
        }
        Ok(InsertResult::Known) => Ok(false),
        Err(InsertError::Contradiction { size }) => {
            core.metrics.root_mismatch.increment();
            let stored = log_if_unreadable(checkpoints.at_size(size));
            let mut pair = stored.iter().chain([&signed]);
            let result = pair.try_for_each(|head| tree_heads::evaluate(core, view, head).map(drop));
            let reason = "two checkpoints of one size with different roots are published";
            core.stop_cosigning(StopKind::TwoCheckpoints, reason);
            result.map(|()| false)
        }
        Err(error @ InsertError::Disk(_)) => {
            tracing::error!(%error, "a published checkpoint could not be written to disk");
            core.fail_on_disk_error(&error);
            Ok(false)
        }
    }
}

/// Evaluates the tree head in a peer's request to cosign if this node has another tree.
pub(crate) async fn compare_request(core: Arc<Core>, from: u64, head: Bytes) {
    let comparison = core.read(move |core, view| compare_signed(core, view, from, &head));
    // If the state cannot be read, the read itself ends the node.
    drop(comparison.await);
}

/// Compares a tree head that a peer has signed with this node's tree.
fn compare_signed<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    from: u64,
    bytes: &[u8],
) -> Result<Option<Comparison>, Fault> {
    let Ok(signed) = SignedCheckpoint::parse(bytes) else {
        return Ok(None);
    };
    let Some(active) = core.manifests.at_size(view, signed.checkpoint().size)? else {
        return Ok(None);
    };
    let node = active.node(from);
    if !node.is_some_and(|node| active.is_signed_by(&signed, &node.cosigner)) {
        tracing::warn!(
            peer = from,
            "a peer shows a tree head that it has not signed"
        );
        return Ok(None);
    }
    core.peer_records.record_signed(from, &signed);
    let verdict = tree_heads::evaluate(core, view, &signed)?;
    Ok(verdict.and_then(|verdict| verdict.with_own_tree))
}

/// Acts on a comparison of states. This node stops cosigning if a majority has another state.
fn handle_comparison<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    from: u64,
    state_comparison: StateComparison,
) -> Result<(), Fault> {
    match state_comparison {
        StateComparison::NotCompared | StateComparison::Agrees => return Ok(()),
        StateComparison::FirstMismatch(position) => {
            tracing::info!(
                peer = from,
                place = ?position,
                "a peer's state differs; it is compared again"
            );
            return Ok(());
        }
        StateComparison::Differs(position) => {
            core.metrics.state_mismatch.increment();
            tracing::error!(
                peer = from,
                place = ?position,
                "a peer has another state than this node"
            );
        }
    }
    let Some(active) = core.manifests.current(view)? else {
        return Ok(());
    };
    if core.state_agreement(active.nodes().len()) == MajorityStatus::Outvoted {
        // If a signed head also contradicts this node, the state differs because the tree does.
        if core.gossip().is_contradicted() {
            let reason = "a majority of the nodes holds another tree than this one";
            core.stop_cosigning(StopKind::OtherTree, reason);
        } else {
            let reason = "a majority of the nodes holds another state than this one";
            core.stop_cosigning(StopKind::OtherState, reason);
        }
    }
    Ok(())
}
