//! Headquarters on this node. Its rules and its state are in the crate of that name.

#![expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a closure accepts any lifetime, but the path of a method only one"
)]

pub(crate) mod erase;
pub(crate) mod http;
pub(crate) mod images;
pub(crate) mod security_keys;
pub(crate) mod work;
