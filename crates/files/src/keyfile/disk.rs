//! Key files on disk. Only their owner can read them, and they are durable before a function returns.

use std::io;
use std::path::Path;

use crate::keyfile::{Error, KeyFile, SecretFile};
use crate::whole::{self, Access};

pub fn read(path: &Path) -> Result<KeyFile, Error> {
    let read_error = |source| Error::Read {
        path: path.to_owned(),
        source,
    };
    let file = SecretFile::read(path).map_err(read_error)?;
    let key = KeyFile::parse(file.text().map_err(read_error)?)?;
    Ok(KeyFile {
        exposure: file.exposure().cloned(),
        ..key
    })
}

/// Writes a new key file. It is an error if the file exists. When this returns, the file survives a power
/// cut, so the public half may be enrolled.
pub fn write_new(path: &Path, text: &str) -> io::Result<()> {
    whole::write_new(path, text.as_bytes(), Access::Owner)
}
