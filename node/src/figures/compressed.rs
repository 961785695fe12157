//! Bytes for many callers. They are compressed and hashed only once.

use std::io::{self, Cursor, Read as _, Write as _};

use bytes::Bytes;
use flate2::Compression;
use flate2::bufread::GzDecoder;
use flate2::write::GzEncoder;

/// Larger content is kept only compressed, because a state's files would otherwise be a large part of a node's memory.
const MAX_PLAIN_BYTES: usize = 4 << 20;

/// The size of one piece of content that is decompressed for a caller.
const CHUNK_BYTES: u64 = 256 << 10;

#[derive(Debug, Clone)]
pub(crate) struct CompressedBytes {
    /// `None` above [`MAX_PLAIN_BYTES`].
    pub(crate) plain: Option<Bytes>,
    pub(crate) plain_size: usize,
    pub(crate) gzip: Bytes,
    /// Of the plain content.
    pub(crate) sha256: tlog::Hash,
}

impl CompressedBytes {
    pub(crate) fn new(plain: Vec<u8>) -> io::Result<Self> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(&plain)?;
        Ok(Self {
            gzip: encoder.finish()?.into(),
            sha256: tlog::sha256(&plain),
            plain_size: plain.len(),
            plain: (plain.len() <= MAX_PLAIN_BYTES).then(|| plain.into()),
        })
    }

    /// The plain content. Each piece is decompressed when the caller takes it.
    pub(crate) fn chunks(&self) -> impl Iterator<Item = io::Result<Bytes>> + use<> {
        let mut decoder = GzDecoder::new(Cursor::new(self.gzip.clone()));
        std::iter::from_fn(move || {
            let mut chunk = Vec::new();
            let size = decoder.by_ref().take(CHUNK_BYTES).read_to_end(&mut chunk);
            size.map(|it| (it > 0).then(|| chunk.into())).transpose()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chunks_give_the_content_also_if_it_is_kept_only_compressed() {
        for size in [0, 1, 256 << 10, MAX_PLAIN_BYTES, MAX_PLAIN_BYTES + 1] {
            let plain: Vec<u8> = (0..=250).cycle().take(size).collect();
            let bytes = CompressedBytes::new(plain.clone()).unwrap();
            assert_eq!(bytes.plain.is_some(), size <= MAX_PLAIN_BYTES);
            let chunks: Vec<Bytes> = bytes.chunks().map(Result::unwrap).collect();
            assert_eq!(chunks.len(), size.div_ceil(256 << 10));
            assert!(chunks.concat() == plain, "{size}");
        }
    }
}
