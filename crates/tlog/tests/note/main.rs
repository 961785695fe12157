//! Tests of notes, keys, checkpoints and cosignatures through the public API: the grammar's edges, tampering,
//! and test vectors of other projects.

#[cfg(test)]
mod ed25519;
#[cfg(test)]
mod fixtures;
#[cfg(test)]
mod grammar;
#[cfg(test)]
mod interop;
#[cfg(test)]
mod keys;
#[cfg(test)]
mod tampering;
