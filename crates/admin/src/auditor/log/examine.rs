//! Reads the files of a log, checks them against the tree and examines their leaves, on all cores.
//!
//! The contents, hashes and signatures of a leaf can be checked without the state. So the next files are
//! examined while the rules are applied to the leaves of the previous ones.

use std::collections::BTreeSet;

use ledger::{ExaminedNote, KnownKeys};
use rayon::iter::{IntoParallelRefIterator as _, ParallelIterator as _};
use rayon::slice::ParallelSlice as _;
use receipt::Election;
use tlog::EntryBundle;

use super::folder::{FileError, Folder};
use super::hashes::HashTree;

/// Files for each thread that are examined together. Twice as many are in memory.
const FILES_PER_THREAD: usize = 4;

/// Examines all files of the tree, and passes the leaves of each file to `apply`, in order.
pub(super) fn examine_in_order<E: From<FileError> + Send>(
    folder: &Folder,
    tree: &HashTree,
    keys: &KnownKeys,
    mut apply: impl FnMut(Vec<ExaminedNote>) -> Result<(), E> + Send,
) -> Result<(), E> {
    let files: Vec<_> = EntryBundle::all_of(tree.size()).into_iter().collect();
    let mut batches = files.chunks(rayon::current_num_threads().saturating_mul(FILES_PER_THREAD));
    let examine = |batch: Option<&[EntryBundle]>| -> Vec<Result<Vec<ExaminedNote>, FileError>> {
        let files = batch.unwrap_or_default().par_iter();
        files
            .map(|file| examine_file(file, folder, tree, keys))
            .collect()
    };
    let mut examined = examine(batches.next());
    while !examined.is_empty() {
        let batch = batches.next();
        let apply_examined = || examined.into_iter().try_for_each(|leaves| apply(leaves?));
        let (result, next) = rayon::join(apply_examined, || examine(batch));
        result?;
        examined = next;
    }
    Ok(())
}

fn examine_file(
    file: &EntryBundle,
    folder: &Folder,
    tree: &HashTree,
    keys: &KnownKeys,
) -> Result<Vec<ExaminedNote>, FileError> {
    let entries = folder.entries(file)?;
    // A thread that is done with its own files helps with this one.
    let examined_notes = entries.par_iter().map(|it| ExaminedNote::of(it, keys));
    let examined_notes: Vec<ExaminedNote> = examined_notes.collect();
    let check = |(index, leaf): (u64, ExaminedNote)| {
        if tree.leaf_hash(index) == Some(*leaf.leaf_hash().as_hash()) {
            return Ok(leaf);
        }
        let what = format!("leaf {index} is not the one that the checkpoint covers");
        Err(FileError::invalid(file.path(), what))
    };
    file.leaves().zip(examined_notes).map(check).collect()
}

/// The keys of every version, people's and the roll's, examined on all threads.
pub(super) fn known_keys(election: &Election) -> KnownKeys {
    let mut people_keys = Vec::new();
    let mut key_texts = BTreeSet::new();
    for version in election.versions() {
        let keys = version.manifest().keys.iter();
        people_keys.extend(keys.map(|person| person.key.to_string()));
        key_texts.extend(version.roll().keys().map(|(_, _, vkey)| vkey));
    }
    key_texts.extend(people_keys.iter().map(String::as_str));
    let key_texts: Vec<_> = key_texts.into_iter().collect();
    // Keys cost less in large batches, so each thread gets one.
    let batch_size = key_texts.len().div_ceil(rayon::current_num_threads());
    let batches = key_texts.par_chunks(batch_size.max(1));
    KnownKeys::join(batches.map(KnownKeys::from_vkeys).collect())
}
