//! Headquarters on this node. Its rules and its state are in the crate of that name.
//!
//! ```text
//! http           the requests of desks and of chairs' pages
//! work           brings commands into the log, and reads the recorded work
//! images         stores photographs outside the log, and copies them to the other nodes
//! security_keys  challenges for USB security keys
//! erase          removes deleted personal data from this node's files
//! ```

#![expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a closure accepts any lifetime, but the path of a method only one"
)]

pub(crate) mod erase;
pub(crate) mod http;
pub(crate) mod images;
pub(crate) mod security_keys;
pub(crate) mod work;
