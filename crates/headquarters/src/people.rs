//! The people at headquarters: how they are listed or admitted, sign in, and prove their acts.

pub(crate) mod admission;
mod listed_names;
pub(crate) mod person_keys;
pub(crate) mod pin;
pub(crate) mod proof;
pub(crate) mod sessions;
pub(crate) mod staff;
pub(crate) mod verify_proofs;
