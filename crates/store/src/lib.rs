//! Stores a node's data on disk, and checks after a crash what is still valid.
//!
//! The crate stores plain keys and values, in RocksDB. It knows no reports, leaves or Raft messages, opens no socket
//! and runs no async code. Callers pass bytes and get the same bytes back, or an [`Error`] that says what to do next.
//!
//! ```text
//! <data directory>/
//!   lock            locked (flock) while a node runs
//!   identity        the node that owns it                                 [identity]
//!   log.mark        how far the log is on disk, at least                  [log::mark]
//!   log/            RocksDB: the Raft log, the vote                       [log]
//!   CURRENT_STATE   the generation of the current state                   [state]
//!   state/<n>/      RocksDB: the state machine's tables
//!   snapshots/      copies of the state that are sent to other nodes
//!   damaged/<n>/    unreadable states that were set aside
//!   images/         photographs of sheets, named by their hashes          [hashed_files]
//! ```
//!
//! The two databases promise different things. The **log** promises that everything it has reported as written survives
//! a power cut: one thread writes it, one fsync covers everything that has queued up, and after the first error it
//! never writes again. The **state** promises only that a batch is written completely or not at all: batches that a
//! crash takes are applied again from the log.
//!
//! RocksDB alone cannot promise the first. If a write-ahead log was deleted, RocksDB opens an empty database in every
//! recovery mode, and after a flipped bit its default mode silently drops everything behind it. So every entry carries
//! its own checksum, each start reads them all, and a mark outside the database records how far the log had come
//! ([`LogDb::open`]).

mod directory;
mod error;
mod files;
mod hashed_files;
mod identity;
mod log;
mod options;
mod rewrite;
mod state;

pub use directory::DataDir;
pub use error::Error;
pub use files::{DurableFile, Folder, write_durably};
pub use hashed_files::{HashedFiles, TransferState};
pub use identity::{Identity, Incarnation};
pub use log::{
    BootId, Bounds, Callback, Entry, GroupCommit, LogDb, LogObserver, LogOptions, Position,
    PurgePoint, TailState,
};
pub use state::{Change, CopiedFile, RowVisitor, StateDb, StateSnapshot, StateStore};
