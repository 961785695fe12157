//! Size limits. Larger input is refused before any work is done on it.

/// Maximum number of signature lines of a note. Independent verifiers of receipts rely on it too, so a
/// manifest may not name more nodes and witnesses than fit.
pub const MAX_SIGNATURES: usize = 32;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Bytes of the whole note, signature lines included.
    pub bytes: usize,
    /// Lines of the whole note, the blank one and signature lines included.
    pub lines: usize,
}

impl Limits {
    /// Any note that a person or a program signs during the night. The largest sheet of the largest roster
    /// fits, and an entry stays below the 16-bit length that tiles give it.
    pub const NOTE: Self = Self {
        bytes: 8_192,
        lines: 512,
    };

    /// An election's manifest, which lists every key; still below a tile entry's 65,535 bytes.
    pub const MANIFEST: Self = Self {
        bytes: 49_152,
        lines: 1_024,
    };

    /// A checkpoint: its three lines, and [`MAX_SIGNATURES`] lines with the longest names. Sixteen of them
    /// may be post-quantum cosignatures (ML-DSA-44) of 3,378 bytes a line. The specification requires every
    /// reader to accept those; this module does not verify them.
    pub const CHECKPOINT: Self = Self {
        bytes: 65_536,
        lines: 3 + 1 + MAX_SIGNATURES,
    };
}
