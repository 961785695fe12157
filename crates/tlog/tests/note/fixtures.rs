//! Finds the shared papers and test vectors, and makes test keys, which are not secret.

use std::path::{Path, PathBuf};

use serde_json::Value;
use tlog::{Checkpoint, CosignerKey, KeyName, Origin, SignerKey, TreeSize};

/// Reads a file from the folder `shared` beside the checkout, or from the folder that `TALLY_SHARED` names.
pub(crate) fn read_shared(path: &str) -> Vec<u8> {
    let default_folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared");
    let file = std::env::var_os("TALLY_SHARED")
        .map_or(default_folder, PathBuf::from)
        .join(path);
    assert!(file.is_file(), "no `{}`: set TALLY_SHARED", file.display());
    std::fs::read(file).unwrap()
}

/// A file of test vectors.
pub(crate) fn vectors(name: &str) -> Value {
    let bytes = read_shared(&format!("data/vectors/{name}"));
    serde_json::from_slice(&bytes).unwrap()
}

pub(crate) fn hex(text: &str) -> Vec<u8> {
    let digit = |byte: u8| u8::try_from(char::from(byte).to_digit(16).unwrap()).unwrap();
    let (pairs, []) = text.as_bytes().as_chunks::<2>() else {
        panic!("odd hex {text}")
    };
    pairs
        .iter()
        .map(|[high, low]| digit(*high) << 4 | digit(*low))
        .collect()
}

pub(crate) fn hex32(text: &str) -> [u8; 32] {
    hex(text).try_into().unwrap()
}

pub(crate) fn name(text: &str) -> KeyName {
    KeyName::parse(text).unwrap()
}

pub(crate) fn signer(text: &str) -> SignerKey {
    SignerKey::from_seed(name(text), *tlog::sha256(text.as_bytes()).as_bytes())
}

pub(crate) fn cosigner(text: &str) -> CosignerKey {
    CosignerKey::from_seed(name(text), *tlog::sha256(text.as_bytes()).as_bytes())
}

pub(crate) fn checkpoint(origin: &str, size: u64, root: &str) -> Checkpoint {
    Checkpoint {
        origin: Origin::parse(origin).unwrap(),
        size: TreeSize::new(size),
        root: tlog::sha256(root.as_bytes()),
    }
}
