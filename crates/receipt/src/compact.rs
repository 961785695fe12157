//! The short form of a receipt, for a QR code. It omits the entry and everything that the election's bundle
//! has.
//!
//! ```text
//! text  = "PT1:" base45                          ; RFC 9285; every character is one of a QR code's
//!                                                ; alphanumeric mode
//! bytes = %x01 genesis leaf index size p p*hash s s*line
//! genesis = 8OCTET                               ; the first eight of the election's genesis
//! leaf, hash = 32OCTET                           ; the path begins with the leaf's sibling
//! index, size = 4OCTET                           ; big-endian
//! p, s  = OCTET                                  ; hashes, at most 63; lines, 1 to 32
//! line  = %x01-3F 64OCTET                        ; log signature of the node with this ordinal; with
//!                                                ; the log's own key, of the first node
//!       / %x41-7F 8OCTET 64OCTET                 ; cosignature of the node with the ordinal - 64
//!       / %x80-BF 8OCTET 64OCTET                 ; of the manifest's witness line 0 to 63
//! ```
//!
//! Key names, key ids and the origin come from the manifest, and the root is computed from the path. So
//! nothing here can be trusted before it is verified with a bundle. The content of the report is known only
//! if its note is available; the leaf hash then identifies the note.

use alloc::string::String;
use alloc::vec::Vec;

use tlog::{
    Checkpoint, Hash, InclusionProof, LeafHash, LeafIndex, MAX_PROOF_HASHES, SignatureLine,
    SignedCheckpoint, TreeSize, VerifierKey, leaf_hash,
};

use crate::code::{ShortCode, first_bytes};
use crate::election::{Election, Version};
use crate::leaf::manifest::MAX_ORDINAL;
use crate::proof_file::UnverifiedReceipt;
use crate::verify::{ReceiptParts, Verification};

const PREFIX: &str = "PT1:";
const FORMAT_VERSION: u8 = 1;
const GENESIS_LEN: usize = 8;

/// Bytes of a signature, and of the time before a cosignature.
const SIGNATURE_LEN: usize = 64;
const TIME_LEN: usize = 8;

/// Maximum number of signature lines, the same as for a signed note.
const MAX_LINES: usize = tlog::MAX_SIGNATURES;

/// Maximum length in characters: enough for the largest receipt of this form, and a little more.
const MAX_CHARACTERS: usize = 8_192;

/// A parsed receipt in its short form. Nothing is verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CompactReceipt {
    genesis: [u8; GENESIS_LEN],
    leaf: LeafHash,
    index: u32,
    size: u32,
    proof: InclusionProof,
    // INVARIANT: 1 to MAX_LINES.
    lines: Vec<CompactLine>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct CompactLine {
    signer: Signer,
    body: Vec<u8>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Signer {
    /// The log key of the node with this ordinal. If several nodes have the same one, it is named by the
    /// first.
    Log(u8),
    /// The cosigner key of the node with this ordinal.
    Node(u8),
    /// The witness on this line of the manifest, counted from 0.
    Witness(u8),
}

/// Why a receipt has no short form, or a text is not a short receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CompactError {
    #[error("a receipt's QR code begins with `PT1:`")]
    WrongPrefix,
    #[error("the text of the QR code is cut short or was changed")]
    Malformed,
    /// It is of another election, or of another instance of this one.
    #[error("the QR code is of another election than the bundle")]
    OtherElection,
    /// No version of the bundle's manifests has the keys that it refers to.
    #[error("the QR code refers to keys that this bundle does not have")]
    UnknownKeys,
    #[error("the note is not the report that the QR code names")]
    OtherEntry,
    /// A log of more than 2^32 leaves, or an ordinal beyond the form.
    #[error("the receipt is too large for a QR code")]
    TooLarge,
}

impl CompactReceipt {
    /// The short form of a receipt, with the keys of the manifest in force for its checkpoint.
    /// Lines of keys that this version does not count are left out.
    pub fn of(receipt: &UnverifiedReceipt, election: &Election) -> Result<Self, CompactError> {
        let checkpoint = receipt.checkpoint().checkpoint();
        let version = election
            .version_in_force(&checkpoint.origin, checkpoint.size)
            .ok_or(CompactError::OtherElection)?;
        let to_u32 = |number: u64| u32::try_from(number).map_err(|_| CompactError::TooLarge);
        let mut lines: Vec<CompactLine> = receipt
            .checkpoint()
            .lines()
            .iter()
            .filter_map(|line| {
                let signer = signer_of(version, line)?;
                let body = line.body.clone();
                (body.len() == signer.body_length()).then_some(CompactLine { signer, body })
            })
            .collect();
        if lines.is_empty() {
            return Err(CompactError::UnknownKeys);
        }
        lines.sort_by_key(|line| line.signer);
        Ok(Self {
            genesis: genesis_prefix(election),
            leaf: receipt.leaf_hash(),
            index: to_u32(receipt.index().get())?,
            size: to_u32(checkpoint.size.get())?,
            proof: receipt.proof().clone(),
            lines,
        })
    }

    /// The text of the QR code: characters of its alphanumeric mode only.
    pub fn to_text(&self) -> String {
        let mut bytes = Vec::from([FORMAT_VERSION]);
        bytes.extend_from_slice(&self.genesis);
        bytes.extend_from_slice(self.leaf.as_hash().as_bytes());
        bytes.extend_from_slice(&self.index.to_be_bytes());
        bytes.extend_from_slice(&self.size.to_be_bytes());
        bytes.push(count_byte(self.proof.hashes.len()));
        for hash in &self.proof.hashes {
            bytes.extend_from_slice(hash.as_bytes());
        }
        bytes.push(count_byte(self.lines.len()));
        for line in &self.lines {
            bytes.push(line.signer.tag_byte());
            bytes.extend_from_slice(&line.body);
        }
        [PREFIX, &base45::encode(&bytes)].concat()
    }

    /// Reads the text of a QR code, exactly as [`CompactReceipt::to_text`] writes it. Line ends around it are
    /// ignored, because scanners add them. Spaces are not, because a space may be part of the text.
    pub fn parse(text: &str) -> Result<Self, CompactError> {
        let text = text.trim_matches(['\n', '\r', '\t']);
        let body = text.strip_prefix(PREFIX).ok_or(CompactError::WrongPrefix)?;
        if body.len() > MAX_CHARACTERS {
            return Err(CompactError::Malformed);
        }
        let bytes = base45::decode(body).map_err(|_| CompactError::Malformed)?;
        let receipt = Self::read(&mut ByteReader(&bytes)).ok_or(CompactError::Malformed)?;
        // Each content has exactly one text.
        (receipt.to_text() == text).ok_or(CompactError::Malformed)?;
        Ok(receipt)
    }

    fn read(reader: &mut ByteReader<'_>) -> Option<Self> {
        if reader.byte()? != FORMAT_VERSION {
            return None;
        }
        let genesis = reader.array()?;
        let leaf = LeafHash::from_bytes(reader.array()?);
        let index = u32::from_be_bytes(reader.array()?);
        let size = u32::from_be_bytes(reader.array()?);
        let hashes = usize::from(reader.byte()?);
        if hashes > MAX_PROOF_HASHES {
            return None;
        }
        let hashes = (0..hashes)
            .map(|_| reader.array().map(Hash::from_bytes))
            .collect::<Option<Vec<_>>>()?;
        let lines = usize::from(reader.byte()?);
        if lines == 0 || lines > MAX_LINES {
            return None;
        }
        let lines = (0..lines)
            .map(|_| {
                let signer = Signer::parse(reader.byte()?)?;
                let body = reader.take(signer.body_length())?.to_vec();
                Some(CompactLine { signer, body })
            })
            .collect::<Option<Vec<_>>>()?;
        let is_ascending = lines.is_sorted_by(|one, next| one.signer < next.signer);
        (is_ascending && reader.0.is_empty()).then_some(Self {
            genesis,
            leaf,
            index,
            size,
            proof: InclusionProof { hashes },
            lines,
        })
    }

    /// Verifies the receipt. If the note is given, it must be the one that the receipt is for.
    pub fn verify(
        &self,
        election: &Election,
        entry: Option<&[u8]>,
    ) -> Result<Verification, CompactError> {
        if entry.is_some_and(|entry| leaf_hash(entry) != self.leaf) {
            return Err(CompactError::OtherEntry);
        }
        let checkpoint = self.checkpoint(election)?;
        let parts = ReceiptParts {
            entry,
            leaf_hash: self.leaf,
            index: self.index(),
            proof: &self.proof,
            checkpoint: &checkpoint,
        };
        Ok(parts.verify(election))
    }

    /// The full receipt, built with the note that it is for. This verifies nothing.
    pub fn expand(
        &self,
        election: &Election,
        entry: Vec<u8>,
    ) -> Result<UnverifiedReceipt, CompactError> {
        if leaf_hash(&entry) != self.leaf {
            return Err(CompactError::OtherEntry);
        }
        let checkpoint = self.checkpoint(election)?;
        let index = self.index();
        let proof = self.proof.clone();
        Ok(UnverifiedReceipt::build(entry, index, proof, checkpoint))
    }

    pub const fn leaf_hash(&self) -> LeafHash {
        self.leaf
    }

    /// The short code of the leaf, for people to compare.
    pub fn code(&self) -> ShortCode {
        ShortCode::of_leaf(&self.leaf)
    }

    pub fn index(&self) -> LeafIndex {
        LeafIndex::new(self.index.into())
    }

    /// Rebuilds the signed checkpoint. The short form omits the origin. If a log was recovered under another
    /// origin, the signature lines decide: the newest origin under which one of them verifies, or else the
    /// newest under which all their keys exist.
    fn checkpoint(&self, election: &Election) -> Result<SignedCheckpoint, CompactError> {
        if self.genesis != genesis_prefix(election) {
            return Err(CompactError::OtherElection);
        }
        let size = TreeSize::new(self.size.into());
        let root = self
            .proof
            .root(self.index(), size, self.leaf)
            .map_err(|_| CompactError::Malformed)?;
        let mut fallback = None;
        for version in election.versions().iter().rev() {
            let origin = &version.manifest().origin;
            let Some(version) = election.version_in_force(origin, size) else {
                continue;
            };
            let checkpoint = Checkpoint {
                origin: origin.clone(),
                size,
                root,
            };
            let Some((signed, is_verified)) = self.attach_lines(checkpoint, version) else {
                continue;
            };
            if is_verified {
                return Ok(signed);
            }
            fallback = fallback.or(Some(signed));
        }
        fallback.ok_or(CompactError::UnknownKeys)
    }

    /// The checkpoint with these lines, and whether one of them verifies. `None` if the version lacks a key.
    fn attach_lines(
        &self,
        checkpoint: Checkpoint,
        version: &Version,
    ) -> Option<(SignedCheckpoint, bool)> {
        let lines = self
            .lines
            .iter()
            .map(|line| {
                let key = line.signer.key(version)?;
                let rebuilt = SignatureLine {
                    name: key.name().clone(),
                    id: key.id(),
                    body: line.body.clone(),
                };
                Some((key, rebuilt))
            })
            .collect::<Option<Vec<_>>>()?;
        let mut pairs = lines.iter();
        let is_verified = pairs.any(|(key, line)| key.signs_checkpoint(&checkpoint, line));
        let mut lines = lines.into_iter().map(|(_, line)| line);
        let first = SignedCheckpoint::new(checkpoint, lines.next()?);
        Some((lines.fold(first, SignedCheckpoint::with_line), is_verified))
    }
}

impl Signer {
    const fn tag_byte(self) -> u8 {
        match self {
            Self::Log(ordinal) => ordinal,
            Self::Node(ordinal) => 0x40 | ordinal,
            Self::Witness(index) => 0x80 | index,
        }
    }

    const fn parse(tag: u8) -> Option<Self> {
        match tag {
            0x01..=0x3F => Some(Self::Log(tag)),
            0x41..=0x7F => Some(Self::Node(tag & 0x3F)),
            0x80..=0xBF => Some(Self::Witness(tag & 0x3F)),
            0x00 | 0x40 | 0xC0..=0xFF => None,
        }
    }

    const fn body_length(self) -> usize {
        match self {
            Self::Log(_) => SIGNATURE_LEN,
            Self::Node(_) | Self::Witness(_) => TIME_LEN + SIGNATURE_LEN,
        }
    }

    fn key(self, version: &Version) -> Option<&VerifierKey> {
        let manifest = version.manifest();
        match self {
            // Each content has exactly one text, so a key that several nodes have is named by the first of
            // them.
            Self::Log(ordinal) => {
                let key = &manifest.node(ordinal.into())?.log_key;
                let first = manifest.nodes.iter().find(|node| node.log_key == *key)?;
                (first.ordinal == u64::from(ordinal)).then_some(key)
            }
            Self::Node(ordinal) => Some(&manifest.node(ordinal.into())?.cosigner),
            Self::Witness(index) => Some(&manifest.witnesses.get(usize::from(index))?.key),
        }
    }
}

fn signer_of(version: &Version, line: &SignatureLine) -> Option<Signer> {
    let manifest = version.manifest();
    for node in &manifest.nodes {
        let ordinal = u8::try_from(node.ordinal)
            .ok()
            .filter(|ordinal| u64::from(*ordinal) <= MAX_ORDINAL)?;
        if node.log_key.is_claimed_by(line) {
            return Some(Signer::Log(ordinal));
        }
        if node.cosigner.is_claimed_by(line) {
            return Some(Signer::Node(ordinal));
        }
    }
    let mut witnesses = (0_u8..64).zip(&manifest.witnesses);
    witnesses
        .find(|(_, witness)| witness.key.is_claimed_by(line))
        .map(|(index, _)| Signer::Witness(index))
}

fn genesis_prefix(election: &Election) -> [u8; GENESIS_LEN] {
    first_bytes(election.genesis().as_bytes())
}

/// Converts a number that the limits of this form keep below 64.
fn count_byte(number: usize) -> u8 {
    u8::try_from(number).unwrap_or(u8::MAX)
}

/// The bytes that are not read yet.
struct ByteReader<'b>(&'b [u8]);

impl<'b> ByteReader<'b> {
    fn take(&mut self, length: usize) -> Option<&'b [u8]> {
        self.0.split_off(..length)
    }

    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        self.take(N)?.try_into().ok()
    }

    fn byte(&mut self) -> Option<u8> {
        self.0.split_off_first().copied()
    }
}
