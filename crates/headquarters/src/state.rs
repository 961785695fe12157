//! The rows that every node stores, and typed access to them. No command is judged here.

pub(crate) mod call_word;
pub(crate) mod counts;
pub(crate) mod index;
pub(crate) mod item;
pub(crate) mod person;
pub(crate) mod rows;
pub(crate) mod secret;
pub(crate) mod security_key;
