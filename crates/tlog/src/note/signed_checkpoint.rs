//! A checkpoint with its signature lines: those of the log, the nodes and outside witnesses.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::note::line::assemble_note;
use crate::note::signed_note::{NoteParts, malformed};
use crate::note::{
    Checkpoint, CheckpointError, KeyId, KeyName, Limits, MAX_SIGNATURES, SignatureLine, VerifierKey,
};

/// A checkpoint with its signature lines. Nothing is verified; use [`VerifierKey`] for that.
///
/// Verify a line before you attach it, because some verifiers reject a whole note for one bad line of a key
/// that they know. Lines of unknown keys are harmless, whatever their names are: other witnesses may have
/// signed too.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedCheckpoint {
    checkpoint: Checkpoint,
    // INVARIANT: no two of the same key; at most MAX_SIGNATURES together with `uncounted`.
    lines: Vec<SignatureLine>,
    uncounted: Vec<UncountedLine>,
}

/// A line that is never counted. It is kept so that the note's bytes stay the same.
#[derive(Clone, Debug, PartialEq, Eq)]
struct UncountedLine {
    /// The number of other lines before it.
    position: usize,
    /// Without its LF.
    line: String,
}

impl SignedCheckpoint {
    /// A checkpoint with its first line, the log's own.
    pub fn new(checkpoint: Checkpoint, line: SignatureLine) -> Self {
        Self {
            checkpoint,
            lines: Vec::from([line]),
            uncounted: Vec::new(),
        }
    }

    /// Reads a signed checkpoint. The order of its lines is kept, so that [`SignedCheckpoint::to_bytes`]
    /// returns the same bytes.
    pub fn parse(bytes: &[u8]) -> Result<Self, CheckpointError> {
        let parts = NoteParts::split(bytes, Limits::CHECKPOINT).map_err(CheckpointError::Note)?;
        let mut lines = Vec::<SignatureLine>::new();
        let mut uncounted_lines = Vec::new();
        for (position, line) in parts.lines().map_err(CheckpointError::Note)? {
            let signature = SignatureLine::parse_any(line)
                .map_err(|what| CheckpointError::Note(malformed(position, what)))?;
            match signature {
                Some(signature) if !lines.iter().any(|other| other.same_key(&signature)) => {
                    lines.push(signature);
                }
                Some(_) | None => uncounted_lines.push(UncountedLine {
                    position: lines.len(),
                    line: line.to_string(),
                }),
            }
        }
        Ok(Self {
            checkpoint: Checkpoint::parse_text(parts.text)?,
            lines,
            uncounted: uncounted_lines,
        })
    }

    pub const fn checkpoint(&self) -> &Checkpoint {
        &self.checkpoint
    }

    /// Its signature lines: at most 32, no two of the same key. Empty if every signer has a name that
    /// [`KeyName`] does not allow.
    pub fn lines(&self) -> &[SignatureLine] {
        &self.lines
    }

    pub fn line_of(&self, key: &VerifierKey) -> Option<&SignatureLine> {
        self.lines.iter().find(|line| key.is_claimed_by(line))
    }

    /// Whether a second line claims to be this key's. A key signs once, so a verifier that has this key
    /// refuses the checkpoint.
    pub fn has_second_line_of(&self, key: &VerifierKey) -> bool {
        self.uncounted_lines()
            .filter_map(|line| SignatureLine::parse(line).ok())
            .any(|line| key.is_claimed_by(&line))
    }

    /// The lines that are not among [`SignedCheckpoint::lines`]: those with a name that [`KeyName`] does not
    /// allow, and repeated lines of a key. Do not show them, because they are untrusted text.
    pub fn uncounted_lines(&self) -> impl Iterator<Item = &str> {
        self.uncounted.iter().map(|it| it.line.as_str())
    }

    /// Adds a line and sorts all lines: the log's, the nodes' by name, then all others. A second line of a
    /// key is ignored, because the first one already counts. So is a line above the limit of 32.
    #[must_use]
    pub fn with_line(mut self, line: SignatureLine) -> Self {
        let is_repeat = self.lines.iter().any(|other| other.same_key(&line));
        let count = self.lines.len().saturating_add(self.uncounted.len());
        if !is_repeat && count < MAX_SIGNATURES {
            self.lines.push(line);
            let checkpoint = &self.checkpoint;
            self.lines
                .sort_by(|a, b| sort_key(checkpoint, a).cmp(&sort_key(checkpoint, b)));
            for uncounted_line in &mut self.uncounted {
                uncounted_line.position = self.lines.len();
            }
        }
        self
    }

    pub fn to_bytes(&self) -> Vec<u8> {
        let mut lines: Vec<String> = self.lines.iter().map(ToString::to_string).collect();
        // From the last one back, so that an insertion moves no place that is still needed.
        for UncountedLine { position, line } in self.uncounted.iter().rev() {
            lines.insert((*position).min(lines.len()), line.clone());
        }
        assemble_note(&self.checkpoint.text(), lines).into_bytes()
    }
}

/// The groups of a checkpoint's lines, in their order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum SignerRank {
    /// The log itself: the name is the origin.
    Log,
    /// A node of the log: the name is the origin, a slash and the node.
    Node,
    Outsider,
}

fn sort_key<'a>(
    checkpoint: &Checkpoint,
    line: &'a SignatureLine,
) -> (SignerRank, &'a KeyName, KeyId) {
    let rank = match line.name.as_str().strip_prefix(checkpoint.origin.as_str()) {
        Some("") => SignerRank::Log,
        Some(node) if node.starts_with('/') => SignerRank::Node,
        _ => SignerRank::Outsider,
    };
    (rank, &line.name, line.id)
}
