//! The messages that nodes and clients exchange, and the commands in the Raft log.
//!
//! There are three protobuf packages. Each has its own compatibility rules (`proto/README.md`):
//!
//! - [`v1`]: the public API; grows only by new fields, methods and services.
//! - [`raft`]: calls between the nodes of a cluster, over mutual TLS.
//! - [`log`]: the commands in the Raft log, which are kept for good.
//!
//! The Rust code under `src/gen` is generated from the `.proto` files by `tests/generated/main.rs` and checked in, so
//! that a build needs no protobuf compiler. [`convert`] converts between wire types and domain types. [`members`]
//! derives the state of the members from a leader's status. This crate has no transport and no access rules; both are
//! in the node.

pub mod convert;
pub mod embargo;
mod generated;
pub mod health;
pub mod json;
pub mod members;
pub mod warning;

pub use generated::{log, raft, v1};

/// The header or metadata by which a node that lacks a leaf says that the current log of a majority lacks it too.
pub const ABSENCE_CONFIRMED_HEADER: &str = "tally-confirmed";

/// The header or metadata with which a caller accepts the state of a node that may be behind. Its value is `true`.
pub const LOCAL_HEADER: &str = "tally-local";

/// The message of the status for an unknown precinct. Released clients compare it.
pub const NO_SUCH_UNIT: &str = "the roster has no such unit";

/// The descriptors of all services, for gRPC server reflection.
pub const FILE_DESCRIPTOR_SET: &[u8] = include_bytes!("gen/descriptors.bin");

/// JSON Schemas of the messages that are shown as JSON: an object with one schema for each message.
pub const JSON_SCHEMAS: &str = include_str!("gen/schemas.json");
