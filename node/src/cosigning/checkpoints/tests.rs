//! Checkpoints on disk keep their order, are found by size, and are never read if incomplete.

use tlog::{Checkpoint, CosignerKey, Hash, KeyName, Origin, SignerKey, UnixSeconds};

use super::*;

fn signed(size: u64, nodes: &[u8]) -> SignedCheckpoint {
    let origin = Origin::parse("tally.example/desk").unwrap();
    let log = SignerKey::from_seed(origin.key_name().clone(), [9; 32]);
    let root = tlog::sha256(&size.to_be_bytes());
    let checkpoint = Checkpoint {
        origin,
        size: TreeSize::new(size),
        root,
    };
    let line = log.sign(&checkpoint.text());
    nodes.iter().fold(
        SignedCheckpoint::new(checkpoint.clone(), line),
        |signed, node| {
            let name = KeyName::parse(&format!("tally.example/desk/n{node}")).unwrap();
            let key = CosignerKey::from_seed(name, [*node; 32]);
            signed.with_line(key.cosign(&checkpoint, UnixSeconds::new(7)))
        },
    )
}

/// Levels by the number of lines: two nodes are a majority and three the strong quorum. The fourth represents a
/// witness.
fn insert(
    checkpoints: &Checkpoints,
    signed: SignedCheckpoint,
) -> Result<InsertResult, InsertError> {
    checkpoints.insert(signed, |merged| match merged.lines().len() {
        ..=3 => CheckpointLevel::Majority,
        4 => CheckpointLevel::Witnessable,
        _ => CheckpointLevel::Final,
    })
}

fn covering(checkpoints: &Checkpoints, leaf: u64) -> Option<u64> {
    let found = checkpoints.first_covering(LeafIndex::new(leaf)).unwrap()?;
    Some(found.checkpoint().size.get())
}

#[test]
fn bytes_for_a_receipt_are_the_newest_of_their_size_and_never_damaged() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("checkpoints.log");
    let checkpoints = Checkpoints::open(&path).unwrap();
    let found = || checkpoints.bytes_covering(LeafIndex::new(0), ReceiptLevel::Receipt);
    let expected = |nodes| Some((TreeSize::new(3), signed(3, nodes).to_bytes()));
    insert(&checkpoints, signed(3, &[1, 2])).unwrap();
    assert_eq!(found().unwrap(), expected(&[1, 2]));
    insert(&checkpoints, signed(3, &[3])).unwrap();
    checkpoints.write().unwrap();
    assert_eq!(found().unwrap(), expected(&[1, 2, 3]));

    let mut damaged = std::fs::read(&path).unwrap();
    let in_signature = damaged.len() - 20;
    damaged[in_signature] ^= 1;
    std::fs::write(&path, damaged).unwrap();
    assert!(found().is_err());
}

#[test]
fn a_leaf_is_covered_by_the_first_larger_size() {
    let folder = tempfile::tempdir().unwrap();
    let checkpoints = Checkpoints::open(&folder.path().join("checkpoints.log")).unwrap();
    for size in [3, 9, 5] {
        assert_eq!(
            insert(&checkpoints, signed(size, &[1, 2])).unwrap(),
            InsertResult::Added
        );
    }
    assert_eq!(covering(&checkpoints, 2), Some(3));
    assert_eq!(covering(&checkpoints, 3), Some(5));
    assert_eq!(covering(&checkpoints, 8), Some(9));
    assert_eq!(covering(&checkpoints, 9), None);
    assert_eq!(checkpoints.newest_size().get(), 9);
}

/// A node that has applied fewer leaves than the newest checkpoint covers shows an older checkpoint.
#[test]
fn the_newest_within_a_size_is_the_largest_that_fits() {
    let folder = tempfile::tempdir().unwrap();
    let checkpoints = Checkpoints::open(&folder.path().join("checkpoints.log")).unwrap();
    for size in [3, 9, 5] {
        insert(&checkpoints, signed(size, &[1, 2])).unwrap();
    }
    for (applied, expected) in [(2, 0), (3, 3), (4, 3), (8, 5), (9, 9), (90, 9)] {
        let applied = TreeSize::new(applied);
        let found = checkpoints.newest_within(applied).unwrap();
        let found = found.map_or(0, |signed| signed.checkpoint().size.get());
        assert_eq!(found, expected, "{applied} applied");
        assert_eq!(checkpoints.newest_size_within(applied).get(), expected);
    }
    let exact = checkpoints.at_size(TreeSize::new(5)).unwrap();
    assert_eq!(exact, Some(signed(5, &[1, 2])));
    assert_eq!(checkpoints.at_size(TreeSize::new(4)).unwrap(), None);
}

#[test]
fn keep_leaves_the_file_alone_and_reads_written_and_unwritten_records() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("checkpoints.log");
    let checkpoints = Checkpoints::open(&path).unwrap();
    insert(&checkpoints, signed(3, &[1, 2])).unwrap();
    assert_eq!(path.metadata().unwrap().len(), 0);
    checkpoints.write().unwrap();
    for size in [5, 9] {
        insert(&checkpoints, signed(size, &[1, 2])).unwrap();
    }
    for size in [3, 5, 9] {
        let found = checkpoints.at_size(TreeSize::new(size)).unwrap();
        assert_eq!(found, Some(signed(size, &[1, 2])));
    }
}

#[test]
fn a_checkpoint_only_gains_lines() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("checkpoints.log");
    let checkpoints = Checkpoints::open(&path).unwrap();
    insert(&checkpoints, signed(3, &[1, 2])).unwrap();
    assert_eq!(
        insert(&checkpoints, signed(3, &[2])).unwrap(),
        InsertResult::Known
    );
    assert_eq!(
        insert(&checkpoints, signed(3, &[3])).unwrap(),
        InsertResult::Added
    );
    drop(checkpoints);
    let newest = Checkpoints::open(&path).unwrap().newest().unwrap();
    assert_eq!(*newest, signed(3, &[1, 2, 3]));
}

/// Lines that arrive one after another make a size final, even if it is not the newest. The file gives the same result
/// at the next start.
#[test]
fn a_final_checkpoint_is_found_whatever_was_published_since() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("checkpoints.log");
    let checkpoints = Checkpoints::open(&path).unwrap();
    for size in [3, 5, 9] {
        insert(&checkpoints, signed(size, &[1, 2])).unwrap();
    }
    let first_final = |checkpoints: &Checkpoints, leaf| {
        let found = checkpoints.bytes_covering(LeafIndex::new(leaf), ReceiptLevel::Final);
        found.unwrap().map(|(size, _)| size.get())
    };
    assert_eq!(first_final(&checkpoints, 0), None);
    assert_eq!(checkpoints.witnessable_above(TreeSize::ZERO).unwrap(), None);
    insert(&checkpoints, signed(5, &[3])).unwrap();
    let witnessable = checkpoints.witnessable_above(TreeSize::new(4)).unwrap();
    assert_eq!(witnessable, Some(signed(5, &[1, 2, 3])));
    assert_eq!(
        checkpoints.witnessable_above(TreeSize::new(5)).unwrap(),
        None
    );
    insert(&checkpoints, signed(5, &[4])).unwrap();
    drop(checkpoints);
    let checkpoints = Checkpoints::open(&path).unwrap();
    assert_eq!(first_final(&checkpoints, 0), Some(5));
    assert_eq!(first_final(&checkpoints, 4), Some(5));
    assert_eq!(first_final(&checkpoints, 5), None);
    assert_eq!(checkpoints.newest_final_size().get(), 5);
    assert_eq!(
        checkpoints.newest_final().unwrap(),
        Some(signed(5, &[1, 2, 3, 4]))
    );
    assert_eq!(checkpoints.newest_size().get(), 9);
}

#[test]
fn another_root_for_a_published_size_is_a_contradiction() {
    let folder = tempfile::tempdir().unwrap();
    let checkpoints = Checkpoints::open(&folder.path().join("checkpoints.log")).unwrap();
    insert(&checkpoints, signed(3, &[1, 2])).unwrap();
    let mut other = signed(3, &[1]).checkpoint().clone();
    other.root = Hash::from_bytes([0; 32]);
    let line = SignerKey::from_seed(other.origin.key_name().clone(), [9; 32]).sign(&other.text());
    let error = insert(&checkpoints, SignedCheckpoint::new(other, line)).unwrap_err();
    assert!(matches!(error, InsertError::Contradiction { .. }));
}

/// If writing stopped in the middle of a record, the earlier records remain, and the file continues after them.
#[test]
fn an_unfinished_record_is_cut_off() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("checkpoints.log");
    let checkpoints = Checkpoints::open(&path).unwrap();
    insert(&checkpoints, signed(3, &[1])).unwrap();
    checkpoints.write().unwrap();
    let saved_bytes = std::fs::read(&path).unwrap();
    insert(&checkpoints, signed(4, &[1])).unwrap();
    drop(checkpoints);
    let all_bytes = std::fs::read(&path).unwrap();
    for end in saved_bytes.len()..all_bytes.len() {
        std::fs::write(&path, &all_bytes[..end]).unwrap();
        let reopened = Checkpoints::open(&path).unwrap();
        assert_eq!(reopened.newest_size().get(), 3, "cut at {end}");
        insert(&reopened, signed(4, &[1])).unwrap();
        drop(reopened);
        assert_eq!(std::fs::read(&path).unwrap(), all_bytes);
    }
}

#[test]
fn a_flipped_bit_ends_what_is_believed() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("checkpoints.log");
    let checkpoints = Checkpoints::open(&path).unwrap();
    insert(&checkpoints, signed(3, &[1])).unwrap();
    checkpoints.write().unwrap();
    let end = std::fs::metadata(&path).unwrap().len();
    insert(&checkpoints, signed(4, &[1])).unwrap();
    drop(checkpoints);
    let mut bytes = std::fs::read(&path).unwrap();
    let middle = usize::try_from(end).unwrap() + 40;
    bytes[middle] ^= 1;
    std::fs::write(&path, &bytes).unwrap();
    assert_eq!(Checkpoints::open(&path).unwrap().newest_size().get(), 3);
}
