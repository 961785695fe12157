//! Reads the evidence of a split view as an outsider would, with the public keys alone.

use tlog::witness::gossip::{Contradiction, TreePrefix};
use tlog::{ConsistencyProof, SignedCheckpoint, VerifierKey, b64};

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum EvidenceError {
    Version,
    Malformed,
    NotProven,
}

pub(crate) fn parse_evidence(
    text: &str,
    keys: &[VerifierKey],
) -> Result<Contradiction, EvidenceError> {
    let mut rest = text
        .strip_prefix("tally-split-view/v1\n")
        .ok_or(EvidenceError::Version)?;
    while rest.starts_with("both ") {
        (_, rest) = rest.split_once('\n').ok_or(EvidenceError::Malformed)?;
    }
    let mut beginning = None;
    if let Some(begins) = rest.strip_prefix("begins ") {
        let (hashes, after) = begins.split_once('\n').ok_or(EvidenceError::Malformed)?;
        beginning = Some(parse_beginning(hashes).ok_or(EvidenceError::Malformed)?);
        rest = after;
    }
    let (one, rest) = take_note(rest, "one ").ok_or(EvidenceError::Malformed)?;
    let (other, rest) = take_note(rest, "other ").ok_or(EvidenceError::Malformed)?;
    if !rest.is_empty() {
        return Err(EvidenceError::Malformed);
    }
    let contradiction = match beginning {
        None => Contradiction::between(keys, &one, &other),
        Some(beginning) => Contradiction::across_sizes(keys, &one, beginning, &other),
    };
    let contradiction = contradiction.ok_or(EvidenceError::NotProven)?;
    if contradiction.to_text() == text {
        Ok(contradiction)
    } else {
        Err(EvidenceError::NotProven)
    }
}

fn parse_beginning(text: &str) -> Option<TreePrefix> {
    let mut words = text.split(' ');
    let root = b64::decode_hash(words.next()?)?;
    let hashes = words.map(b64::decode_hash).collect::<Option<Vec<_>>>()?;
    Some(TreePrefix {
        root,
        proof: ConsistencyProof { hashes },
    })
}

fn take_note<'t>(text: &'t str, side: &str) -> Option<(SignedCheckpoint, &'t str)> {
    let (length, rest) = text.strip_prefix(side)?.split_once('\n')?;
    let length = length.parse().ok()?;
    let (note, rest) = rest.split_at_checked(length)?;
    let signed = SignedCheckpoint::parse(note.as_bytes()).ok()?;
    Some((signed, rest))
}
