//! The election bundle: read from a folder, converted for the wire, and fetched from a node.
//!
//! The files of a bundle name each other by hash, so file names and order do not matter when a folder is
//! read. `write_folder` names manifests `manifest-<version>.note`; if two have the same number, the
//! second name also has a code. The other files are named for their role in version 1. Files that a later
//! version adds have its number in the name. The receipt of an amendment is `amend-<leaf>.receipt`.
//!
//! `receipt::Election::open` verifies the whole chain against the pinned fingerprint.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::time::Duration;

use files::whole::{self, Access, Unfinished};
pub use proto::convert::bundle::{from_wire, to_wire};
use proto::v1;
use receipt::{
    Bundle, BundleError, BundledManifest, Election, Fingerprint, Leaf, Manifest, ShortCode,
    UnverifiedReceipt,
};
use tlog::{Hash, LeafIndex, UnixSeconds};

use crate::answer::NodeFailure;
use crate::connection::{self, Connections};
use crate::text_repair::repair_text;

/// The largest file that is read as part of a bundle; the roll of the largest contest fits.
pub const LARGEST_FILE: u64 = 256 * 1024 * 1024;

pub fn read_folder(folder: &Path) -> io::Result<Bundle> {
    Ok(Bundle::from_files(read_files(folder)?.into_values()))
}

/// The files of a bundle's folder by name, without the hidden ones that computers add. Restores the line endings that
/// git and mail programs changed, because a hash names the file as it was written.
pub fn read_files(folder: &Path) -> io::Result<BTreeMap<String, Vec<u8>>> {
    let mut files = BTreeMap::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().display().to_string();
        if !name.starts_with('.') && path.is_file() && path.metadata()?.len() <= LARGEST_FILE {
            files.insert(name, repair_text(&std::fs::read(path)?).into_owned());
        }
    }
    Ok(files)
}

/// Writes a bundle into a folder and creates the folder if it is missing. A failure leaves the folder as it was.
pub fn write_folder(bundle: &Bundle, folder: &Path) -> io::Result<()> {
    let mut files = named_files(bundle);
    files.retain(|name, bytes| !whole::has_bytes(&folder.join(name), bytes));
    if files.is_empty() {
        return Ok(());
    }
    let changes = Unfinished::begin_folder(folder, Access::Everyone)?;
    for (name, bytes) in files {
        whole::write_in_unfinished(&changes.path().join(name), bytes, Access::Everyone)?;
    }
    changes.replace_without_flush()
}

/// The files of a bundle, by the names that [`write_folder`] gives them.
pub fn named_files(bundle: &Bundle) -> BTreeMap<String, &[u8]> {
    let mut files = BTreeMap::new();
    let mut names: BTreeMap<Hash, String> = BTreeMap::new();
    let mut versions = BTreeSet::new();
    for (bundled, manifest) in manifests(bundle) {
        // Successors that are not in force yet, and a version that was lost, can have the number of
        // another version.
        let code_suffix =
            (!versions.insert(manifest.version)).then(|| ShortCode::of(&bundled.note.text_hash()));
        let name = match &code_suffix {
            None => format!("manifest-{}", manifest.version),
            Some(code) => format!("manifest-{}-{code}", manifest.version),
        };
        files.insert(format!("{name}.note"), bundled.note.bytes());
        if let Some(receipt) = &bundled.receipt {
            files.insert(format!("{name}.receipt"), receipt);
        }
        for (file_kind, hash) in files_by_kind(&manifest) {
            names.entry(hash).or_insert_with(|| match &code_suffix {
                None => file_name(file_kind, manifest.version),
                Some(code) => format!("{file_kind}-{}-{code}.txt", manifest.version),
            });
        }
    }
    for (hash, bytes) in &bundle.files {
        let name = names
            .get(hash)
            .cloned()
            .or_else(|| Some(amendment_name(Bundle::amendment_in(bytes)?.index())))
            .unwrap_or_else(|| format!("{}.txt", hash.to_hex()));
        files.insert(name, bytes);
    }
    files
}

/// The manifests of a bundle, ascending by version. Other notes are left out.
fn manifests(bundle: &Bundle) -> Vec<(&BundledManifest, Manifest)> {
    let mut parsed = Vec::new();
    for bundled in &bundle.manifests {
        if let Ok(Leaf::Manifest(manifest)) = Leaf::parse(&bundled.note) {
            parsed.push((bundled, *manifest));
        }
    }
    parsed.sort_by_key(|(_, manifest)| manifest.version);
    parsed
}

/// The name for a file that this version is the first to use.
pub fn file_name(file_kind: &str, version: u64) -> String {
    match version {
        1 => format!("{file_kind}.txt"),
        number => format!("{file_kind}-{number}.txt"),
    }
}

pub fn amendment_name(leaf: LeafIndex) -> String {
    format!("amend-{leaf}.receipt")
}

/// The files that a manifest names, each with the name of its role.
pub fn files_by_kind(manifest: &Manifest) -> [(&'static str, Hash); 5] {
    [
        ("roster", manifest.roster.hash),
        ("rules", manifest.rules_hash),
        ("roll", manifest.roll.hash),
        ("policy.receipt", manifest.receipt_policy_hash),
        ("policy.final", manifest.final_policy_hash),
    ]
}

#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    #[error("fetch the bundle")]
    NoAnswer(#[from] connection::Error),
    #[error("a node sent a manifest that is not a signed note")]
    Malformed,
    #[error("the bundle that a node sent is not valid")]
    Untrusted(#[from] BundleError),
}

/// When the election closes, according to the first node that answers. This is not verified: use it for
/// advice only.
pub async fn closing_time(connections: &Connections) -> Option<UnixSeconds> {
    let answer = connections.ask_any(&v1::GetBundleRequest {});
    let bundle = from_wire(answer.await.ok()?)?;
    let versions = manifests(&bundle).into_iter();
    versions.map(|(_, manifest)| manifest.closes_at).max()
}

const RECEIPT_TIMEOUT: Duration = Duration::from_secs(2);

/// Fetches the bundle from the first node whose bundle is valid for the fingerprint. If a node sends
/// another one, the next node is asked.
pub async fn fetch(
    connections: &Connections,
    fingerprint: Fingerprint,
) -> Result<(Bundle, Election), FetchError> {
    fetch_reusing(connections, fingerprint, None).await
}

/// As [`fetch`], but does not parse the files again that `known` has.
pub async fn fetch_reusing(
    connections: &Connections,
    fingerprint: Fingerprint,
    known: Option<&Election>,
) -> Result<(Bundle, Election), FetchError> {
    fetch_matching(connections, fingerprint, known, |_| true).await
}

/// Fetches a bundle in which more versions are in force than in `known_election`, if any node has one. The first
/// node's bundle is not enough: that node may be behind, or withhold the newest version.
pub async fn fetch_newer(
    connections: &Connections,
    known_election: &Election,
) -> Result<Option<(Bundle, Election)>, FetchError> {
    let is_newer =
        |election: &Election| election.versions_in_force() > known_election.versions_in_force();
    let fingerprint = Fingerprint::of(*known_election.genesis());
    let fetched = fetch_matching(connections, fingerprint, Some(known_election), is_newer).await?;
    Ok(Some(fetched).filter(|(_, election)| is_newer(election)))
}

/// The first valid bundle that satisfies `is_enough`. If there is none, the valid one with the most
/// versions.
async fn fetch_matching(
    connections: &Connections,
    fingerprint: Fingerprint,
    known: Option<&Election>,
    is_enough: impl Fn(&Election) -> bool,
) -> Result<(Bundle, Election), FetchError> {
    let mut best: Option<(Bundle, Election)> = None;
    let mut rejection = None;
    let accept = |wire| match open(wire, fingerprint, known) {
        Ok((bundle, election)) if is_enough(&election) => Ok((bundle, election)),
        Ok(fetched) => {
            let versions = |(_, election): &(Bundle, Election)| election.versions().len();
            if best.as_ref().map(versions) < Some(versions(&fetched)) {
                best = Some(fetched);
            }
            let what = "its bundle is not newer".to_owned();
            Err(NodeFailure::Misbehaved(what))
        }
        Err(error) => {
            let what = error.to_string();
            rejection.get_or_insert(error);
            Err(NodeFailure::Misbehaved(what))
        }
    };
    let request = v1::GetBundleRequest {};
    let fetched = connections.ask_until_accepted(&request, accept).await;
    let fetched = fetched.map(|(_, fetched)| fetched);
    match (fetched.or_else(|error| best.ok_or(error)), rejection) {
        (Ok((bundle, election)), _) => {
            connections.expect_election(election.genesis());
            Ok(with_manifest_receipts(connections, bundle, election).await)
        }
        (Err(_), Some(rejection)) => Err(rejection),
        (Err(error), None) => Err(error.into()),
    }
}

fn open(
    wire: v1::Bundle,
    fingerprint: Fingerprint,
    known: Option<&Election>,
) -> Result<(Bundle, Election), FetchError> {
    let bundle = from_wire(wire).ok_or(FetchError::Malformed)?;
    let election = Election::open_reusing(&bundle, fingerprint, known)?;
    Ok((bundle, election))
}

/// Adds receipts for the versions that the bundle does not show to be in force. A node sends only
/// versions that are in its log. But it may have joined too late to know the signatures that show it.
pub async fn with_manifest_receipts(
    connections: &Connections,
    mut bundle: Bundle,
    mut election: Election,
) -> (Bundle, Election) {
    let fingerprint = Fingerprint::of(*election.genesis());
    let unproven = election.versions().iter();
    let unproven = unproven.filter(|version| version.leaf_index().is_none());
    let unproven: Vec<Hash> = unproven.map(|version| *version.hash()).collect();
    for hash in unproven {
        for (index, receipt) in fetch_receipts(connections, hash).await {
            let mut extended_bundle = bundle.clone();
            let mut manifests = extended_bundle.manifests.iter_mut();
            if let Some(bundled) = manifests.find(|it| it.note.text_hash() == hash) {
                bundled.leaf_index = Some(index);
                bundled.receipt = Some(receipt);
            }
            if let Ok(newer) =
                Election::open_reusing(&extended_bundle, fingerprint, Some(&election))
                && newer.versions_in_force() > election.versions_in_force()
            {
                bundle = extended_bundle;
                election = newer;
                break;
            }
        }
    }
    (bundle, election)
}

/// The nodes' receipts for a manifest version, found by the hash of its text.
async fn fetch_receipts(connections: &Connections, text_hash: Hash) -> Vec<(LeafIndex, Vec<u8>)> {
    let hash = text_hash.as_bytes().to_vec().into();
    let request = v1::GetReceiptRequest {
        leaf: Some(v1::get_receipt_request::Leaf::TextHash(hash)),
        level: v1::Level::Receipt.into(),
    };
    let answers = connections.ask_all(RECEIPT_TIMEOUT, &request);
    let receipts = answers.await.into_iter().filter_map(|(_, answer)| {
        let v1::get_receipt_response::Result::Receipt(bytes) = answer.ok()?.result? else {
            return None;
        };
        let index = UnverifiedReceipt::parse(&bytes).ok()?.index();
        Some((index, bytes.to_vec()))
    });
    receipts.collect()
}
