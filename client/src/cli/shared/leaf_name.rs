//! The ways to name a leaf: its number in the log, its hash, or a receipt file.

use std::path::PathBuf;

use cluster_client::connection::Connections;
use cluster_client::text_repair::repair_text;
use cluster_client::verify_receipt;
use proto::v1;
use receipt::{Election, Leaf, UnverifiedReceipt};
use tlog::{Hash, LeafHash, leaf_hash};

use super::current_report::fetch_entry;
use super::{Advise, CliError, CliResult, Exit, OrFail, SigningSession, file_io, trust};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum LeafName {
    Index(u64),
    /// Its hash, in base64 as in notes, or hexadecimal.
    Hash(LeafHash),
    Receipt(PathBuf),
}

#[derive(Debug, Clone)]
pub(crate) struct FoundLeaf {
    pub(crate) hash: LeafHash,
    /// Its content, or `None` if only its hash is known.
    pub(crate) leaf: Option<Leaf>,
}

pub(crate) fn parse_leaf_name(text: &str) -> Result<LeafName, String> {
    if let Some(index) = caucus::parse_number(text) {
        return Ok(LeafName::Index(index));
    }
    if let Some(hash) = parse_hash(text) {
        return Ok(LeafName::Hash(LeafHash::from_hash(hash)));
    }
    if text.is_empty() {
        return Err("give a number, a hash or a receipt file".to_owned());
    }
    Ok(LeafName::Receipt(PathBuf::from(text)))
}

pub(crate) fn parse_hash(text: &str) -> Option<Hash> {
    tlog::b64::decode_hash(text).or_else(|| Hash::from_hex(text))
}

impl LeafName {
    /// Looks the leaf up. A receipt is verified; a node's answer is compared with the given hash.
    pub(crate) async fn find(&self, session: &SigningSession) -> CliResult<FoundLeaf> {
        match (self, &session.connections) {
            (LeafName::Receipt(file), _) => from_receipt(file, &session.election),
            (LeafName::Hash(hash), None) => Ok(FoundLeaf {
                hash: *hash,
                leaf: None,
            }),
            (LeafName::Hash(hash), Some(connections)) => fetch_by_hash(hash, connections).await,
            (LeafName::Index(index), Some(connections)) => {
                let entry = fetch_entry(connections, *index).await?;
                Ok(FoundLeaf::from_entry(&entry))
            }
            (LeafName::Index(index), None) => Err(CliError::usage(format!(
                "entry {index} cannot be fetched without a node"
            ))
            .advise("give --nodes host:port,… or name the entry by its hash or its receipt")),
        }
    }
}

impl FoundLeaf {
    fn from_entry(entry: &[u8]) -> FoundLeaf {
        FoundLeaf {
            hash: leaf_hash(entry),
            leaf: Leaf::parse_entry(entry).ok().map(|(leaf, _)| leaf),
        }
    }
}

fn from_receipt(file: &std::path::Path, election: &Election) -> CliResult<FoundLeaf> {
    let name = file.display();
    let what = format!("`{name}` is neither an entry's number, its hash nor a receipt");
    let bytes = file_io::read(file)?;
    let repaired = repair_text(&bytes);
    let unverified = UnverifiedReceipt::parse(&repaired)
        .or_fail(Exit::Usage, what)
        .advise("`tally trace UNIT` shows the numbers of a precinct's entries")?;
    trust::require_known_leaf_kind(&unverified, election)?;
    let receipt =
        verify_receipt(&unverified, election).map_err(|why| trust::invalid_receipt(file, why))?;
    Ok(FoundLeaf::from_entry(receipt.entry()))
}

pub(crate) enum FoundReceipt {
    /// A receipt that is not verified yet.
    Receipt(UnverifiedReceipt),
    /// The leaf is recorded, but too few nodes have cosigned it.
    Pending(u64),
    /// No node has such a leaf.
    Unknown,
}

pub(crate) async fn fetch_receipt(
    connections: &Connections,
    leaf: v1::get_receipt_request::Leaf,
    level: v1::Level,
) -> CliResult<FoundReceipt> {
    use v1::get_receipt_response::Result as ReceiptResult;
    let answer = connections.receipt(leaf, level).await;
    let answer = answer.map_err(|error| trust::no_answer_failure("fetch the receipt", &error))?;
    Ok(match answer {
        ReceiptResult::Receipt(bytes) => {
            let receipt = UnverifiedReceipt::parse(&bytes)
                .or_fail(Exit::Invalid, "a node sent an invalid receipt")?;
            FoundReceipt::Receipt(receipt)
        }
        ReceiptResult::Pending(pending) => FoundReceipt::Pending(pending.leaf_index),
        ReceiptResult::Unknown(_) => FoundReceipt::Unknown,
    })
}

pub(crate) fn selector_for_hash(hash: &LeafHash) -> v1::get_receipt_request::Leaf {
    v1::get_receipt_request::Leaf::LeafHash(hash.as_bytes().to_vec().into())
}

async fn fetch_by_hash(hash: &LeafHash, connections: &Connections) -> CliResult<FoundLeaf> {
    let selector = selector_for_hash(hash);
    let entry = match fetch_receipt(connections, selector, v1::Level::Receipt).await? {
        FoundReceipt::Receipt(receipt) => Some(receipt.entry().to_vec()),
        FoundReceipt::Pending(index) => Some(fetch_entry(connections, index).await?),
        FoundReceipt::Unknown => None,
    };
    let found = entry.map(|entry| FoundLeaf::from_entry(&entry));
    found.filter(|it| it.hash == *hash).ok_or_else(|| {
        CliError::usage("no node has an entry with this hash")
            .advise("check the hash; or give the entry's number or receipt")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leaf_is_a_number_a_hash_or_a_file() {
        assert_eq!(parse_leaf_name("14"), Ok(LeafName::Index(14)));
        let hash = LeafHash::from_hash(tlog::sha256(b"leaf"));
        let written = tlog::b64::encode_hash(hash.as_hash());
        assert_eq!(parse_leaf_name(&written), Ok(LeafName::Hash(hash)));
        assert_eq!(parse_leaf_name(&hash.to_hex()), Ok(LeafName::Hash(hash)));
        let file = LeafName::Receipt(PathBuf::from("box/P-1.receipt"));
        assert_eq!(parse_leaf_name("box/P-1.receipt"), Ok(file));
        assert!(parse_leaf_name("").is_err());
    }
}
