//! Makes an election, from a plan to its keys and files, and installs its machines.
//!
//! ```text
//! Plan ─► make(plan, random, now) ─► Made        pure: no disk, no clock, no network
//! Made ─► write(folder, …)                       the folder that `election new` writes
//! ```
//!
//! `make` creates all secret keys in one place. This is right for development or a rehearsal, but wrong for a
//! real night. There, each holder makes their own key, and the authority signs offline.
//!
//! ```text
//! Parts ─► draft(parts, before, …) ─► Draft      the unsigned text of a version, and its files
//! Manifest ─► successors(previous, depth, …)     versions that are ready in case a node is lost
//! ```

pub mod deployment;
mod differences;
mod draft;
mod error;
pub mod folder;
pub mod hosting;
mod make;
pub mod node;
mod node_process;
mod plan;
mod promote;
mod recover;
mod sample_roster;
pub mod secrets;
pub mod size;
mod successors;
mod write;

pub use differences::{authority_threshold_text, differences};
pub use draft::{Draft, Files, ManifestParts, check_files, draft, policy_files};
pub use error::Error;
pub use make::{
    KeyedElection, Keys, NamesByRole, NodeKeys, UnitKeys, assemble, make, make_log_key,
    make_node_keys, make_roll, make_unit_keys, make_with_people,
};
pub use node::install::{SLOWEST_ROUND_TRIP_MS, raft_timeouts};
pub use node_process::{find_node_program, is_node_running, node_command};
pub use plan::{NodePlan, Plan, WitnessPlan};
pub use promote::{person_names, shared_with_rehearsal};
pub use recover::practice::{PracticeNodes, run_recovery_nodes};
pub use recover::{recovery_version, restored_keys, write_unsigned};
pub use sample_roster::small_roster;
pub use successors::{Successor, successors};
pub use write::{
    DevCluster, WriteError, WrittenPaths, node_config, write, write_chairs, write_draft, write_node,
};
