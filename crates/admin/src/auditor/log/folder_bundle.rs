//! Opens the bundle in an archive. It checks each file against the log, so that an error names the
//! damaged file and not only the version. It passes over files that are no manifests or receipts and that no
//! manifest names, because computers add such files to a folder.

use std::collections::BTreeMap;

use cluster_client::bundle;
use receipt::leaf::{LeafKind, UnknownKind};
use receipt::{Bundle, Election, Fingerprint, Leaf, Manifest, UnverifiedReceipt};
use tlog::{LeafIndex, SignedCheckpoint, SignedNote};

use super::folder::{BUNDLE_FOLDER, FileError, Folder};
use super::hashes::HashTree;
use super::verify::{VerifyError, read_tree, verify_checkpoint};

/// Opens the bundle of an archive. Without a fingerprint, the bundle's own fingerprint is used, which
/// does not prove whose election it is.
pub fn open(
    folder: &Folder,
    fingerprint: Option<Fingerprint>,
) -> Result<(Bundle, Election), VerifyError> {
    open_own(folder, fingerprint, None).map_err(|error| error.or_incomplete(folder))
}

/// As [`open`], for an archive that must be of the election `known`. It does not parse that election's files again.
pub fn open_reusing(folder: &Folder, known: &Election) -> Result<(Bundle, Election), VerifyError> {
    let fingerprint = Fingerprint::of(*known.genesis());
    open_own(folder, Some(fingerprint), Some(known)).map_err(|error| error.or_incomplete(folder))
}

fn open_own(
    folder: &Folder,
    fingerprint: Option<Fingerprint>,
    known: Option<&Election>,
) -> Result<(Bundle, Election), VerifyError> {
    let signed = folder.checkpoint()?.ok_or(VerifyError::NoCheckpoint)?;
    let files = folder.bundle_files()?;
    let manifests = manifests(&files)?;
    let first_note = first_manifest(&manifests)
        .ok_or_else(|| bundle_file_error("manifest-1.note", "there is no first manifest"))?;
    let expected = fingerprint.unwrap_or_else(|| Fingerprint::of(first_note.text_hash()));
    let bundle = Bundle::from_files(files.values().cloned());
    let tree = read_signed_tree(folder, &signed, &bundle, expected)?;
    let receipts = receipts(&files, &manifests, &tree)?;
    for (_, manifest) in &manifests {
        let mut named_files = bundle::files_by_kind(manifest).into_iter();
        if let Some((kind, _)) = named_files.find(|(_, hash)| !bundle.files.contains_key(hash)) {
            let what = "it is not the file that the manifest names";
            return Err(bundle_file_error(&bundle::file_name(kind, manifest.version), what).into());
        }
    }
    let election = Election::open_reusing(&with_leaf_indices(&bundle, &tree), expected, known)?;
    for (name, receipt) in &receipts {
        verify_checkpoint(receipt.checkpoint(), &election).map_err(|error| {
            bundle_file_error(name, format!("its checkpoint is not valid: {error}"))
        })?;
    }
    Ok((bundle, election))
}

/// Opens a separate bundle for the log in a folder that has none.
pub fn open_with(
    folder: &Folder,
    bundle: &Bundle,
    fingerprint: Fingerprint,
) -> Result<Election, VerifyError> {
    let signed = folder.checkpoint()?.ok_or(VerifyError::NoCheckpoint)?;
    let tree = read_signed_tree(folder, &signed, bundle, fingerprint)?;
    let bundle = with_leaf_indices(bundle, &tree);
    Ok(Election::open(&bundle, fingerprint)?)
}

/// The tree that the checkpoint covers. If its size was changed, tiles seem to be missing; then the signatures tell.
fn read_signed_tree(
    folder: &Folder,
    signed: &SignedCheckpoint,
    bundle: &Bundle,
    fingerprint: Fingerprint,
) -> Result<HashTree, VerifyError> {
    read_tree(folder, signed.checkpoint()).map_err(|error| {
        let election = Election::open(bundle, fingerprint).ok();
        let forgery = election.and_then(|election| verify_checkpoint(signed, &election).err());
        let forgery = forgery.filter(|it| matches!(it, VerifyError::File(_)));
        forgery.unwrap_or_else(|| error.into())
    })
}

/// Gives each manifest of the bundle the leaf index at which this tree has it. Receipts are not needed
/// here to show that a version is in force: the folder is opened to replay its leaves, and the replay
/// shows whether the version was activated.
fn with_leaf_indices(bundle: &Bundle, tree: &HashTree) -> Bundle {
    let mut copy = bundle.clone();
    let mut by_leaf_hash = BTreeMap::new();
    for bundled in &mut copy.manifests {
        by_leaf_hash.insert(*bundled.note.leaf_hash().as_hash(), bundled);
    }
    for index in 0..tree.size().get() {
        if by_leaf_hash.is_empty() {
            break;
        }
        let hash = tree.leaf_hash(index);
        if let Some(bundled) = hash.and_then(|it| by_leaf_hash.remove(&it)) {
            bundled.leaf_index = Some(LeafIndex::new(index));
            bundled.receipt = None;
        }
    }
    copy
}

const NOTE: &str = ".note";

pub(super) const RECEIPT_SUFFIX: &str = ".receipt";

/// The manifests, ascending by version. Two can have the same number: a version that was lost, and the one that
/// replaced it.
fn manifests(files: &BTreeMap<String, Vec<u8>>) -> Result<Vec<(SignedNote, Manifest)>, FileError> {
    let mut parsed = Vec::new();
    for (name, bytes) in files.iter().filter(|(name, _)| name.ends_with(NOTE)) {
        let note = SignedNote::parse_within(bytes, tlog::Limits::MANIFEST)
            .map_err(|error| bundle_file_error(name, error.to_string()))?;
        let Ok(Leaf::Manifest(manifest)) = Leaf::parse(&note) else {
            return Err(bundle_file_error(name, "it is not a manifest"));
        };
        parsed.push((note, *manifest));
    }
    parsed.sort_by_key(|(_, manifest)| manifest.version);
    Ok(parsed)
}

fn first_manifest(manifests: &[(SignedNote, Manifest)]) -> Option<&SignedNote> {
    let first = manifests.iter().find(|(_, it)| it.version == 1);
    first.map(|(note, _)| note)
}

/// The receipts of the bundle. Each must be for a leaf of the tree: a manifest of the bundle, an amendment,
/// or a leaf of a kind that a later release has added.
fn receipts(
    files: &BTreeMap<String, Vec<u8>>,
    manifests: &[(SignedNote, Manifest)],
    tree: &HashTree,
) -> Result<Vec<(String, UnverifiedReceipt)>, FileError> {
    let mut parsed = Vec::new();
    for (name, bytes) in files.iter().filter(|(it, _)| it.ends_with(RECEIPT_SUFFIX)) {
        let receipt = UnverifiedReceipt::parse(bytes)
            .map_err(|error| bundle_file_error(name, error.to_string()))?;
        let checkpoint = receipt.checkpoint().checkpoint();
        let index = receipt.index();
        let hash = receipt.leaf_hash();
        let size = checkpoint.size;
        let root = checkpoint.root;
        let is_proven = receipt.proof().verify(index, size, hash, &root).is_ok();
        if is_proven && size > tree.size() {
            let file = format!("{BUNDLE_FOLDER}/{name}");
            let what = "is newer than the checkpoint; an earlier archive may have been copied over a later one";
            return Err(FileError::Incomplete { file, what });
        }
        let is_of_this_log = is_proven
            && tree.leaf_hash(index.get()) == Some(*hash.as_hash())
            && tree.root_at(size) == Some(root);
        if !is_of_this_log {
            let what = "it is not a receipt of a leaf of this log";
            return Err(bundle_file_error(name, what));
        }
        let is_of_later_kind = manifests.iter().any(|(manifest_note, manifest)| {
            let election = &manifest.header.election;
            UnknownKind::of(receipt.entry(), election, &manifest_note.text_hash()).is_some()
        });
        let is_of_manifest = !is_of_later_kind && !LeafKind::Amend.is_heading_of(receipt.entry());
        if is_of_manifest && !files.values().any(|file| file == receipt.entry()) {
            let what = format!("it is not leaf {index} of the log");
            return Err(bundle_file_error(&name.replace(RECEIPT_SUFFIX, NOTE), what));
        }
        parsed.push((name.clone(), receipt));
    }
    // The first version must be leaf 0, with or without a receipt.
    let first_leaf_hash = first_manifest(manifests).map(|note| *note.leaf_hash().as_hash());
    if first_leaf_hash.is_some() && first_leaf_hash != tree.leaf_hash(0) {
        let what = "it is not leaf 0 of the log";
        return Err(bundle_file_error("manifest-1.note", what));
    }
    Ok(parsed)
}

fn bundle_file_error(name: &str, what: impl Into<String>) -> FileError {
    FileError::invalid(format!("{BUNDLE_FOLDER}/{name}"), what)
}
