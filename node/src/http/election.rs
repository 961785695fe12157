//! The files that are needed to verify the log: the manifests, and the files that they name by hash.

use std::sync::Arc;

use axum::extract::{Path, State};
use ledger::AmendView;
use serde::Serialize;
use tlog::Hash;

use crate::front::problem::Problem;
use crate::front::response::{self, IMMUTABLE, Reply, TEXT};
use crate::{Core, ReadPriority};

/// A manifest version in the list.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct ManifestVersion {
    version: u64,
    leaf: u64,
    /// SHA-256 of the manifest's text, in hex.
    hash: String,
    /// The leaf hashes, in hex, of the authority's amendments while this version was in force.
    #[serde(skip_serializing_if = "Option::is_none")]
    amendments: Option<Vec<String>>,
}

/// `GET /v1/manifests`
pub(super) async fn manifests(State(core): State<Arc<Core>>) -> Reply {
    let lookup = core.read_with(ReadPriority::High, |_, view| {
        Ok((view.manifests()?, view.amendments()?))
    });
    let (versions, amendments) = lookup.await?;
    let versions = versions.iter().map(|version| ManifestVersion {
        version: version.version,
        leaf: version.index.get(),
        hash: version.text_hash.to_hex(),
        amendments: None,
    });
    let mut versions: Vec<ManifestVersion> = versions.collect();
    for AmendView { leaf, .. } in amendments {
        if let Some(version) = versions.iter_mut().rfind(|it| it.leaf < leaf.index.get()) {
            let hash = leaf.hash.as_hash().to_hex();
            version.amendments.get_or_insert_default().push(hash);
        }
    }
    Ok(response::json(&versions))
}

/// `GET /v1/manifests/{version}`: the note as it was signed. Caches must not keep it, because the next election at this
/// address also has a version 1.
pub(super) async fn manifest(State(core): State<Arc<Core>>, Path(version): Path<String>) -> Reply {
    let number = tlog::parse_decimal(&version)
        .ok_or_else(|| Problem::invalid("a manifest's version is a number, from 1"))?;
    let lookup = core.read_with(ReadPriority::High, move |_, view| {
        let versions = view.manifests()?;
        let found = versions.iter().find(|version| version.version == number);
        found.map_or(Ok(None), |version| view.leaf(version.index))
    });
    let note = lookup.await?.map(response::text);
    note.ok_or_else(|| Problem::not_found(format!("there is no manifest of version {number}")))
}

/// `GET /v1/files/{sha256}`: rules, roster, roll or a policy.
pub(super) async fn file(State(core): State<Arc<Core>>, Path(hash): Path<String>) -> Reply {
    let hash = Hash::from_hex(&hash).ok_or_else(|| {
        Problem::invalid("a file is named by its SHA-256: 64 lower-case hex digits")
    })?;
    let lookup = core.read_with(ReadPriority::High, move |_, view| view.file(&hash));
    let file = lookup.await?;
    let file = file.ok_or_else(|| Problem::not_found("no manifest binds a file of that hash"))?;
    Ok(response::build(TEXT, IMMUTABLE, file))
}
