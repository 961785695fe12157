//! No flipped bit may change what is verified. The tests flip every bit of one file of each kind, and a sample of the
//! bits in the receipts of a night. For a manifest, which takes longest to open, the normal test run flips only one bit
//! of each byte.

use receipt::{Bundle, BundledManifest, CompactReceipt, Election, UnverifiedReceipt};
use tests::figures::usual_or_nightly;
use tlog::{EntryBundle, Frontier, SignedNote, Tile, leaf_hash};

use crate::log::Log;

/// Number of flips in each receipt.
const FLIPS: u64 = 200;

fn flipped(bytes: &[u8], position: usize) -> Vec<u8> {
    let mut flipped = bytes.to_vec();
    flipped[position / 8] ^= 1 << (position % 8);
    flipped
}

#[test]
fn every_bit_of_one_receipt() {
    let log = Log::of_night(12, 3);
    let bytes = log.receipt(3, &[1, 2]).to_bytes();
    let mut unreadable = 0;
    let mut refused = 0;
    for position in 0..bytes.len() * 8 {
        match UnverifiedReceipt::parse(&flipped(&bytes, position)) {
            Err(_) => unreadable += 1,
            Ok(receipt) => {
                let verification = receipt.verify(&log.election);
                let sentence = verification.summary();
                assert!(
                    verification.receipt().is_none(),
                    "bit {position}: {sentence}"
                );
                refused += 1;
            }
        }
    }
    println!(
        "receipt: {} bits flipped, {unreadable} no receipt any more, {refused} refused, 0 accepted",
        bytes.len() * 8
    );
}

#[test]
fn every_bit_of_one_entry() {
    let log = Log::of_night(12, 3);
    let entry = log.entry(3);
    let original = log.receipt(3, &[1, 2]);
    for position in 0..entry.len() * 8 {
        let proof = original.proof().clone();
        let signed = original.checkpoint().clone();
        let changed = flipped(entry, position);
        let receipt = UnverifiedReceipt::build(changed, original.index(), proof, signed);
        let verification = receipt.verify(&log.election);
        assert!(verification.receipt().is_none(), "bit {position}");
    }
    println!("entry: {} bits flipped, 0 accepted", entry.len() * 8);
}

#[test]
fn every_bit_of_one_qr_code() {
    let log = Log::of_night(12, 3);
    let text = CompactReceipt::of(&log.receipt(3, &[1, 2]), &log.election)
        .unwrap()
        .to_text();
    for position in 0..text.len() * 8 {
        let is_accepted = String::from_utf8(flipped(text.as_bytes(), position))
            .ok()
            .and_then(|text| CompactReceipt::parse(&text).ok())
            .and_then(|receipt| receipt.verify(&log.election, Some(log.entry(3))).ok())
            .is_some_and(|verification| verification.receipt().is_some());
        assert!(!is_accepted, "bit {position}");
    }
    println!("QR text: {} bits flipped, 0 accepted", text.len() * 8);
}

#[test]
fn every_bit_of_one_manifest() {
    let log = Log::of_night(12, 3);
    let bundle = log.fixture.bundle();
    let fingerprint = log.fixture.fingerprint();
    let bytes = log.fixture.manifest_note.bytes();
    let flips = (0..bytes.len()).flat_map(|at| {
        let bits = if usual_or_nightly(1, 8) == 1 {
            at % 8..at % 8 + 1
        } else {
            0..8
        };
        bits.map(move |bit| at * 8 + bit)
    });
    let mut flipped_bits = 0;
    for position in flips {
        flipped_bits += 1;
        let Ok(note) = SignedNote::parse(&flipped(bytes, position)) else {
            continue;
        };
        let changed = Bundle {
            manifests: vec![BundledManifest {
                note,
                leaf_index: None,
                receipt: None,
            }],
            files: bundle.files.clone(),
        };
        assert!(
            Election::open(&changed, fingerprint).is_err(),
            "bit {position}"
        );
    }
    println!("manifest: {flipped_bits} bits flipped, 0 accepted");
}

#[test]
fn every_bit_of_one_tile_and_one_entry_bundle() {
    let log = Log::of_night(12, 3);
    let [tile] = Tile::all_of(log.size())[..] else {
        panic!("13 leaves are one tile")
    };
    let leaves: Vec<_> = (0..log.size().get())
        .map(|index| log.entry(index))
        .collect();
    let hashes: Vec<_> = leaves
        .iter()
        .map(|leaf| *leaf_hash(leaf).as_hash())
        .collect();
    let bytes = Tile::encode(&hashes);
    let root_of = |hashes: &[tlog::Hash]| {
        let mut frontier = Frontier::new();
        for hash in hashes {
            frontier.push(tlog::LeafHash::from_hash(*hash));
        }
        frontier.root()
    };
    assert_eq!(root_of(&hashes), log.root());
    for position in 0..bytes.len() * 8 {
        let changed = tile.decode(&flipped(&bytes, position)).unwrap();
        assert_ne!(root_of(&changed), log.root(), "bit {position}");
    }
    let [bundle] = EntryBundle::all_of(log.size())[..] else {
        panic!("13 leaves are one bundle")
    };
    let packed = EntryBundle::encode(leaves.iter().copied()).unwrap();
    for position in 0..packed.len() * 8 {
        let changed = flipped(&packed, position);
        let is_same = bundle.decode(&changed).is_some_and(|entries| {
            let entries = entries.iter().map(|entry| *leaf_hash(entry).as_hash());
            entries.eq(hashes.iter().copied())
        });
        assert!(!is_same, "bit {position}");
    }
    println!(
        "tile: {} bits flipped, entry bundle: {} bits flipped, 0 accepted",
        bytes.len() * 8,
        packed.len() * 8
    );
}

/// All three nodes have signed. A flip can change one cosignature to that of an unknown key. The receipt is then still
/// valid, but reports one signer less.
#[test]
fn sampled_bits_of_a_nights_receipts() {
    let receipts = u64::try_from(usual_or_nightly(30, 300)).unwrap();
    let log = Log::of_night(receipts, 3);
    let mut refused = 0;
    let mut weakened_count = 0;
    for index in 1..=receipts {
        let receipt = log.receipt(index, &[1, 2, 3]);
        let bytes = receipt.to_bytes();
        for sample in 0..FLIPS {
            // A step without a common factor with the length covers the whole file.
            let bits = u64::try_from(bytes.len() * 8).unwrap();
            let position = (index * 7_919 + sample * 104_729) % bits;
            let changed = flipped(&bytes, usize::try_from(position).unwrap());
            let Ok(read) = UnverifiedReceipt::parse(&changed) else {
                refused += 1;
                continue;
            };
            let verification = read.verify(&log.election);
            let Some(accepted) = verification.receipt() else {
                refused += 1;
                continue;
            };
            assert_eq!(
                accepted.entry(),
                receipt.entry(),
                "leaf {index}, bit {position}"
            );
            assert_eq!(accepted.index(), receipt.index());
            assert_eq!(
                accepted.checkpoint().checkpoint(),
                receipt.checkpoint().checkpoint()
            );
            assert_eq!(
                (accepted.cosigners().len(), verification.ignored_lines.len()),
                (2, 1)
            );
            weakened_count += 1;
        }
    }
    println!(
        "a night's receipts: {} bits flipped in {receipts} receipts, {refused} refused, {weakened_count} held with one signer less and said so",
        receipts * FLIPS
    );
    assert!(refused > 0 && weakened_count > 0);
}
