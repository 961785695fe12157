//! The log from which a drill is planned, and by which it is scored.

use admin::auditor::log::folder::Folder;
use admin::auditor::log::verify::State;
use caucus::{ElectionRules, Roster};
use cluster_client::{CliError, CliResult, Exit};
use ledger::View;
use receipt::{Bundle, Election};

#[derive(Debug)]
pub struct VerifiedLog<'l> {
    pub folder: &'l Folder,
    pub bundle: &'l Bundle,
    pub election: &'l Election,
    pub view: View<'l, State<'l>>,
}

impl VerifiedLog<'_> {
    pub fn rules(&self) -> CliResult<ElectionRules> {
        require_some(self.view.rules()?)
    }

    pub fn roster(&self) -> CliResult<Roster> {
        require_some(self.view.roster()?)
    }
}

/// Something that every log with a manifest has.
pub(crate) fn require_some<T>(value: Option<T>) -> CliResult<T> {
    value.ok_or_else(|| CliError::new(Exit::CannotVerify, "the log is empty"))
}
