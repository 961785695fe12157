//! What the unit tests of this crate share, and openraft's own suite.

pub(crate) mod in_process;
pub(crate) mod other_members;
#[path = "../tests/sim/lib.rs"]
pub(crate) mod sim;
pub(crate) mod suite;
