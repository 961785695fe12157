//! The open data directory.

use std::sync::Arc;

use replica::rocks::RocksState;
use store::{DataDir, HashedFiles, Incarnation, LogDb};

use super::log_replaced::LogReplacedMark;
use super::membership::DirectoryMembership;
use crate::cosigning::checkpoints::Checkpoints;
use crate::cosigning::cosigner::Cosigner;
use crate::identity::whoami::PublicKeys;
use crate::orders::allowed_builds::AllowedBuilds;
use crate::process::fatal_error::FatalError;
use crate::submission::RecoveryGate;

#[derive(Debug)]
pub(crate) struct Disk {
    pub(crate) directory: DataDir,
    /// Whether the directory takes part in the cluster.
    pub(crate) membership: Arc<DirectoryMembership>,
    pub(crate) log_replaced: LogReplacedMark,
    /// Keeps new notes out of a recovered log until the lost ones are back.
    pub(crate) recovery_gate: RecoveryGate,
    /// The freeze that limits which builds may take part.
    pub(crate) allowed_builds: AllowedBuilds,
    pub(crate) log: Arc<LogDb>,
    pub(crate) state: Arc<RocksState>,
    pub(crate) public_keys: PublicKeys,
    pub(crate) cosigner: Cosigner,
    pub(crate) checkpoints: Checkpoints,
    pub(crate) images: HashedFiles,
    pub(crate) log_key: tlog::SignerKey,
    /// The random id of this data directory.
    pub(crate) incarnation: Incarnation,
    /// The error that ends the node. The log needs it before there is a [`Core`](crate::Core).
    pub(crate) fatal: Arc<FatalError>,
}
