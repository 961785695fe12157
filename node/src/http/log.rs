//! The log in tiles, and the proof that one published tree begins with another. Only published leaves are shown,
//! because leaves without cosignatures are not part of the public log. They must also be applied on this node, so that
//! it can serve everything that its `/checkpoint` names.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{Path, Query, State};
use ledger::{Fault, Tables, View};
use tlog::witness::AddCheckpoint;
use tlog::{EntryBundle, LeafIndex, Tile, TreeSize};

use crate::Core;
use crate::cosigning::receipts;
use crate::front::problem::Problem;
use crate::front::response::{self, BYTES, IMMUTABLE, Reply};

/// `GET /checkpoint`
pub(super) async fn checkpoint(State(core): State<Arc<Core>>) -> Reply {
    let size = core.applied_size();
    let newest = core.disk.checkpoints.newest_within(size);
    let newest = newest.map_err(|error| unreadable(&error))?.ok_or_else(|| {
        Problem::not_found("this node has no published checkpoint yet; try again later")
    })?;
    Ok(response::text(newest.to_bytes()))
}

/// `GET /tile/<L>/<N>[.p/<W>]`
pub(super) async fn tile(State(core): State<Arc<Core>>, Path(path): Path<String>) -> Reply {
    tile_response(core, &format!("tile/{path}")).await
}

/// `GET /tile/entries/<N>[.p/<W>]`
pub(super) async fn entries(State(core): State<Arc<Core>>, Path(path): Path<String>) -> Reply {
    tile_response(core, &format!("tile/entries/{path}")).await
}

async fn tile_response(core: Arc<Core>, path: &str) -> Reply {
    let kind = TileKind::parse(path)?;
    let lookup = core.read_low_priority(move |core, view| {
        let published_size = core.disk.checkpoints.newest_size_within(view.tree_size()?);
        let bytes = if kind.fits(published_size) {
            kind.bytes(view)?
        } else {
            None
        };
        Ok((published_size, bytes))
    });
    let (published_size, bytes) = lookup.await?;
    let tile = bytes.map(|bytes| response::build(BYTES, IMMUTABLE, bytes));
    tile.ok_or_else(|| {
        Problem::not_found(format!(
            "the log published on this node has {published_size} leaves and no such tile"
        ))
    })
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum TileKind {
    Hashes(Tile),
    Entries(EntryBundle),
}

impl TileKind {
    fn parse(path: &str) -> Result<Self, Problem> {
        let hashes = Tile::parse(path).map(Self::Hashes);
        hashes
            .or_else(|| EntryBundle::parse(path).map(Self::Entries))
            .ok_or_else(|| {
                Problem::not_found(
                    "no tile has that path: write tile/<level>/<number>[.p/<width>] or \
                     tile/entries/<number>[.p/<width>], as in c2sp.org/tlog-tiles",
                )
            })
    }

    fn fits(self, size: TreeSize) -> bool {
        match self {
            Self::Hashes(tile) => tile.is_within_tree(size),
            Self::Entries(bundle) => bundle.is_within_tree(size),
        }
    }

    /// The tile's bytes; `None` if a node or leaf is missing.
    fn bytes<T: Tables>(self, view: &View<'_, T>) -> Result<Option<Vec<u8>>, Fault> {
        match self {
            Self::Hashes(tile) => {
                let nodes = tile.nodes();
                let hashes = nodes.map(|(level, index)| view.subtree_hash(level, index));
                let hashes: Option<Vec<_>> = hashes.collect::<Result<_, _>>()?;
                Ok(hashes.map(|hashes| Tile::encode(&hashes)))
            }
            Self::Entries(bundle) => {
                let leaves = bundle.leaves().map(|leaf| view.leaf(LeafIndex::new(leaf)));
                let leaves: Option<Vec<_>> = leaves.collect::<Result<_, _>>()?;
                Ok(leaves.and_then(|leaves| EntryBundle::encode(leaves.iter().map(Vec::as_slice))))
            }
        }
    }
}

/// `GET /v1/consistency?from=&to=`: the body of tlog-witness's `add-checkpoint`. The default for `to` is the newest
/// checkpoint. From 0 the proof is empty, as witnesses expect.
pub(super) async fn consistency(
    State(core): State<Arc<Core>>,
    Query(query): Query<BTreeMap<String, String>>,
) -> Reply {
    let (from, to) = parse_sizes(&query)?;
    let applied = core.applied_size();
    let checkpoint = match to {
        Some(to) if to > applied => Ok(None),
        Some(to) => core.disk.checkpoints.at_size(to),
        None => core.disk.checkpoints.newest_within(applied),
    };
    let checkpoint = checkpoint.map_err(|error| unreadable(&error))?;
    let checkpoint = checkpoint.ok_or_else(|| {
        Problem::not_found(
            "no checkpoint of that size is published here; /checkpoint is the newest",
        )
    })?;
    let to = checkpoint.checkpoint().size;
    let lookup = core.read_low_priority(move |_, view| receipts::consistency_proof(view, from, to));
    let beyond = || Problem::invalid(format!("`from` is {from}, which is beyond `to`, {to}"));
    let proof = lookup.await?.ok_or_else(beyond)?;
    let body = AddCheckpoint {
        old_size: from,
        proof,
        checkpoint,
    };
    Ok(response::text(body.to_bytes()))
}

fn parse_sizes(query: &BTreeMap<String, String>) -> Result<(TreeSize, Option<TreeSize>), Problem> {
    let size = |name: &str| {
        let value = query.get(name).map(|text| {
            let size = tlog::parse_decimal(text).map(TreeSize::new);
            size.ok_or_else(|| Problem::invalid(format!("`{name}` is a number of leaves")))
        });
        value.transpose()
    };
    let from = size("from")?.ok_or_else(|| {
        Problem::invalid("`from` is missing: the number of leaves of the smaller tree")
    })?;
    Ok((from, size("to")?))
}

fn unreadable(error: &std::io::Error) -> Problem {
    tracing::error!(%error, "the published checkpoints cannot be read");
    Problem::internal("this node's published checkpoints cannot be read; use another node")
}
