//! Compares this node's state with another node's. A digest of the data that follow from the leaves belongs to a tree
//! size. The digest of all other data belongs to a log position. Both are compared at positions that the two nodes have
//! reached.

use std::collections::BTreeMap;

use bytes::Bytes;
use ledger::{Fault, View};
use proto::raft::{Digests, StatePosition};
use replica::rocks::TablesSnapshot;
use tlog::witness::gossip::{DigestPosition, MAX_RECHECKS};
use tlog::{Hash, TreeSize};

use crate::Core;

/// Whether two states are equal at each place.
pub(crate) type DigestMatches = BTreeMap<DigestPosition, bool>;

/// The number of positions in one exchange: the requesting node's own, and those at which the two differed before.
const MAX_POSITIONS: usize = MAX_RECHECKS + 1;

/// The digests of the current state, with their positions.
pub(crate) fn newest(core: &Core, tables: &TablesSnapshot<'_>) -> Result<Digests, Fault> {
    let position = StatePosition {
        tree_size: View::new(tables).tree_size()?.get(),
        log_index: tables.applied_index()?.unwrap_or_default(),
    };
    digests_at(core, tables, position)
}

/// The digests at the positions in another node's request, as far as this node has them.
pub(crate) fn at_positions(
    core: &Core,
    tables: &TablesSnapshot<'_>,
    positions: Vec<StatePosition>,
) -> Result<Vec<Digests>, Fault> {
    let positions = positions.into_iter().take(MAX_POSITIONS);
    positions.map(|it| digests_at(core, tables, it)).collect()
}

pub(crate) fn position(digests: &Digests) -> StatePosition {
    StatePosition {
        tree_size: digests.tree_size,
        log_index: digests.log_index,
    }
}

/// The positions at which the state differed from `peer`'s and must be compared again.
pub(crate) fn recheck_positions(core: &Core, peer: u64) -> impl Iterator<Item = StatePosition> {
    let open = core.gossip().positions_to_recheck(peer).into_iter();
    open.map(|place| match place {
        DigestPosition::Leaves(size) => StatePosition {
            tree_size: size.get(),
            log_index: 0,
        },
        DigestPosition::SideState(log_index) => StatePosition {
            tree_size: 0,
            log_index,
        },
    })
}

/// Whether another node's digests equal this node's, for each place at which both nodes have one.
pub(crate) fn compare(
    core: &Core,
    tables: &TablesSnapshot<'_>,
    remote: impl Iterator<Item = Digests>,
) -> Result<DigestMatches, Fault> {
    let mut matches = BTreeMap::new();
    for remote in remote.take(MAX_POSITIONS + 1) {
        let local = digests_at(core, tables, position(&remote))?;
        let leaves = DigestPosition::Leaves(TreeSize::new(local.tree_size));
        let entry = DigestPosition::SideState(local.log_index);
        for (place, local, remote) in [
            (leaves, local.leaf_digest, remote.leaf_digest),
            (entry, local.side_digest, remote.side_digest),
        ] {
            let digests = Hash::from_slice(&local).zip(Hash::from_slice(&remote));
            matches.extend(digests.map(|(local, remote)| (place, local == remote)));
        }
    }
    Ok(matches)
}

/// This node's digests at a position. They are empty if the node has not reached it or no longer has its digest.
fn digests_at(
    core: &Core,
    tables: &TablesSnapshot<'_>,
    position: StatePosition,
) -> Result<Digests, Fault> {
    let view = View::new(tables);
    let size = TreeSize::new(position.tree_size);
    let leaf_digest = if size == TreeSize::ZERO || size > view.tree_size()? {
        None
    } else {
        view.leaf_digest(size)?
    };
    let log_index = position.log_index;
    let side_digest = if log_index == 0 {
        None
    } else if tables.applied_index()? == Some(log_index) {
        Some(view.side_digest()?)
    } else {
        core.replica.side_digest_after(log_index)
    };
    let to_bytes =
        |digest: Option<Hash>| digest.map_or_else(Bytes::new, |it| it.as_bytes().to_vec().into());
    Ok(Digests {
        tree_size: position.tree_size,
        leaf_digest: to_bytes(leaf_digest),
        log_index,
        side_digest: to_bytes(side_digest),
    })
}
