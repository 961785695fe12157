//! One function for each parser of untrusted bytes. Each checks that the parser returns, and a further property:
//! accepted input is written again byte for byte, or the written form parses to the same value.
//!
//! To add a target, write a function, add it to [`TARGETS`], and give it a folder in `corpus/`.

use std::path::Path;

use bytes::Bytes;
use caucus::{ElectionRules, Roll, Roster};
use ledger::Outcome;
use prost::Message;
use proto::{log, raft, v1};
use receipt::{
    Bundle, CompactReceipt, Election, Fingerprint, Leaf, Policy, ShortCode, UnverifiedReceipt,
};
use tlog::witness::{AddCheckpoint, LastSigned};
use tlog::{
    Checkpoint, EntryBundle, Hash, SignedCheckpoint, SignedNote, TILE_WIDTH, Tile, VerifierKey, b64,
};

/// A parser under test. It panics if its property is violated.
pub(crate) type Target = fn(&[u8]);

/// All targets, by the name of their folder in `corpus/`.
pub(crate) const TARGETS: &[(&str, Target)] = &[
    ("note", note),
    ("entry", entry),
    ("receipt", receipt),
    ("compact", compact),
    ("bundle", bundle),
    ("policy", policy),
    ("checkpoint", checkpoint),
    ("tile", tile),
    ("entry-bundle", entry_bundle),
    ("tile-path", tile_path),
    ("vkey", vkey),
    ("add-checkpoint", add_checkpoint),
    ("last-signed", last_signed),
    ("command", command),
    ("outcome", outcome),
    ("peers", peers),
    ("clients", clients),
    ("config", config),
    ("code", code),
    ("base45", base45),
    ("roster", roster),
    ("rules", rules),
    ("roll", roll),
];

fn note(bytes: &[u8]) {
    if let Ok(note) = SignedNote::parse(bytes) {
        assert_eq!(note.bytes(), bytes);
        let signatures = note.signatures().iter().map(|line| format!("{line}\n"));
        let round_tripped = format!("{}\n{}", note.text(), signatures.collect::<String>());
        assert_eq!(round_tripped.as_bytes(), bytes);
    }
}

fn entry(bytes: &[u8]) {
    if let Ok((leaf, note)) = Leaf::parse_entry(bytes) {
        let text = note.as_ref().map_or(bytes, |note| note.text().as_bytes());
        assert_eq!(leaf.text().as_bytes(), text);
        assert_eq!(Leaf::parse_text(&leaf.text()).as_ref(), Ok(&leaf));
    }
}

fn receipt(bytes: &[u8]) {
    if let Ok(receipt) = UnverifiedReceipt::parse(bytes) {
        assert_eq!(receipt.to_bytes(), bytes);
    }
}

/// The form for a QR code. Scanners add line ends, which are ignored and not written again.
fn compact(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    if let Ok(receipt) = CompactReceipt::parse(text) {
        assert_eq!(receipt.to_text(), text.trim_matches(['\n', '\r', '\t']));
        assert!(receipt.code().matches(receipt.leaf_hash().as_hash()));
    }
}

/// The input is several files separated by NUL. `Election::open` must return for any files, and an opened election must
/// have the pinned genesis.
fn bundle(bytes: &[u8]) {
    let bundle = Bundle::from_files(bytes.split(|byte| *byte == 0).map(<[u8]>::to_vec));
    for manifest in &bundle.manifests {
        let pinned = manifest.note.text_hash();
        if let Ok(election) = Election::open(&bundle, Fingerprint::of(pinned)) {
            assert_eq!(election.genesis(), &pinned);
        }
    }
}

fn policy(bytes: &[u8]) {
    if let Some(policy) = text(bytes).and_then(|text| Policy::parse(text).ok()) {
        assert_eq!(Policy::parse(&policy.to_string()).as_ref(), Ok(&policy));
    }
}

fn checkpoint(bytes: &[u8]) {
    if let Ok(signed) = SignedCheckpoint::parse(bytes) {
        assert_eq!(signed.to_bytes(), bytes);
        let checkpoint = signed.checkpoint();
        assert_eq!(
            Checkpoint::parse_text(&checkpoint.text()).as_ref(),
            Ok(checkpoint)
        );
    }
}

/// The first byte is the expected number of hashes in the tile, minus one.
fn tile(bytes: &[u8]) {
    let Some((width, bytes)) = bytes.split_first() else {
        return;
    };
    let level = 0;
    let index = 0;
    let width = u16::from(*width) + 1;
    let tile = Tile {
        level,
        index,
        width,
    };
    match tile.decode(bytes) {
        Some(hashes) => {
            assert_eq!(hashes.len(), usize::from(width));
            assert_eq!(Tile::encode(&hashes), bytes);
        }
        None => assert_ne!(bytes.len(), usize::from(width) * 32),
    }
}

/// The first byte is the expected number of entries in the bundle, minus one.
fn entry_bundle(bytes: &[u8]) {
    let Some((width, bytes)) = bytes.split_first() else {
        return;
    };
    let index = 0;
    let width = u16::from(*width) + 1;
    if let Some(entries) = (EntryBundle { index, width }).decode(bytes) {
        assert_eq!(entries.len(), usize::from(width));
        assert_eq!(EntryBundle::encode(entries).as_deref(), Some(bytes));
    }
}

/// The paths of tiles and bundles that clients request from a node. No text may be the path of both. A parsed tile must
/// have a valid position.
fn tile_path(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    let tile = Tile::parse(text);
    let bundle = EntryBundle::parse(text);
    assert!(tile.is_none() || bundle.is_none());
    if let Some(tile) = tile {
        assert_eq!(tile.path(), text);
        assert!((1..=TILE_WIDTH).contains(&tile.width));
        assert_eq!(tile.nodes().count(), usize::from(tile.width));
    }
    if let Some(bundle) = bundle {
        assert_eq!(bundle.path(), text);
        assert!((1..=TILE_WIDTH).contains(&bundle.width));
        assert_eq!(bundle.leaves().count(), usize::from(bundle.width));
    }
}

fn vkey(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    if let Ok(key) = VerifierKey::parse(text) {
        assert_eq!(key.to_string(), text);
    }
    if let Some(read) = b64::decode(text) {
        assert_eq!(b64::encode(read), text);
    }
}

fn add_checkpoint(bytes: &[u8]) {
    if let Ok(request) = AddCheckpoint::parse(bytes) {
        assert_eq!(request.to_bytes(), bytes);
    }
}

fn last_signed(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    if let Ok(state) = LastSigned::parse(text) {
        assert_eq!(state.to_text(), text);
    }
}

/// Commands in the log are parsed as they were proposed. Protobuf has several encodings of one message, so only the
/// parsed values are compared.
fn command(bytes: &[u8]) {
    if let Ok(command) = replica::codec::decode(Bytes::copy_from_slice(bytes)) {
        let round_tripped =
            replica::codec::encode(command.clone()).expect("it was small enough to be read");
        assert_eq!(replica::codec::decode(round_tripped).as_ref(), Ok(&command));
    }
}

fn outcome(bytes: &[u8]) {
    if let Ok(outcome) = Outcome::decode(bytes) {
        let round_tripped = outcome.encode();
        assert_eq!(Outcome::decode(&round_tripped).as_ref(), Ok(&outcome));
    }
}

/// The first byte selects the type of a message between nodes.
fn peers(bytes: &[u8]) {
    let Some((selector, bytes)) = bytes.split_first() else {
        return;
    };
    match selector % 11 {
        0 => reads_back::<raft::AppendRequest>(bytes),
        1 => reads_back::<raft::AppendResponse>(bytes),
        2 => reads_back::<raft::VoteRequest>(bytes),
        3 => reads_back::<raft::VoteResponse>(bytes),
        4 => reads_back::<raft::SnapshotFrame>(bytes),
        5 => reads_back::<raft::TransferLeaderRequest>(bytes),
        6 => reads_back::<raft::ForwardRequest>(bytes),
        7 => reads_back::<raft::CosignRequest>(bytes),
        8 => reads_back::<raft::PublishRequest>(bytes),
        9 => reads_back::<raft::GossipRequest>(bytes),
        _ => reads_back::<log::Command>(bytes),
    }
}

/// A client does not trust the messages of nodes either.
fn clients(bytes: &[u8]) {
    let Some((selector, bytes)) = bytes.split_first() else {
        return;
    };
    match selector % 3 {
        0 => {
            reads_back::<v1::Bundle>(bytes);
            if let Some(bundle) = v1::Bundle::decode(bytes)
                .ok()
                .and_then(cluster_client::bundle::from_wire)
            {
                let has_right_hash = |(hash, file): (&Hash, &Vec<u8>)| *hash == tlog::sha256(file);
                assert!(bundle.files.iter().all(has_right_hash));
            }
        }
        1 => reads_back::<v1::NodeStatus>(bytes),
        _ => reads_back::<v1::Refusal>(bytes),
    }
}

fn reads_back<M: Message + Default + PartialEq + std::fmt::Debug>(bytes: &[u8]) {
    if let Ok(message) = M::decode(bytes) {
        let round_tripped = M::decode(message.encode_to_vec().as_slice());
        assert_eq!(round_tripped.as_ref(), Ok(&message));
    }
}

fn config(bytes: &[u8]) {
    if let Some(text) = text(bytes) {
        let _ = node::config::Config::parse(text, Path::new("/fuzz/node.toml"));
    }
}

fn code(bytes: &[u8]) {
    if let Some(code) = text(bytes).and_then(|text| ShortCode::parse(text).ok()) {
        assert_eq!(ShortCode::parse(&code.to_string()), Ok(code));
    }
}

/// The text of a QR code. Every text that can be decoded must be the canonical text of its bytes.
fn base45(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    if let Ok(read) = ::base45::decode(text) {
        assert_eq!(
            ::base45::decode(::base45::encode(&read)).as_ref(),
            Ok(&read)
        );
    }
}

fn roster(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    if let Ok(roster) = Roster::parse(text) {
        assert_eq!(roster.to_string(), text);
    }
}

fn rules(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    if let Ok(rules) = ElectionRules::parse(text) {
        assert_eq!(rules.to_string(), text);
    }
}

fn roll(bytes: &[u8]) {
    let Some(text) = text(bytes) else { return };
    if let Ok(roll) = Roll::parse(text) {
        assert_eq!(roll.to_string(), text);
    }
}

fn text(bytes: &[u8]) -> Option<&str> {
    std::str::from_utf8(bytes).ok()
}
