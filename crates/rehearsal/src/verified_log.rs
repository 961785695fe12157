//! The log from which a drill is planned, and by which it is scored.

use admin::auditor::log::folder::Folder;
use admin::auditor::log::verify::State;
use caucus::{ElectionRules, Roster, UnitId};
use cluster_client::{CliError, CliResult, Exit, OrFail};
use ledger::{Fault, View};
use receipt::{Bundle, Election};

pub(crate) const READ_ERROR: &str = "cannot read the log";

#[derive(Debug)]
pub struct VerifiedLog<'l> {
    pub folder: &'l Folder,
    pub bundle: &'l Bundle,
    pub election: &'l Election,
    pub view: View<'l, State<'l>>,
}

impl VerifiedLog<'_> {
    pub fn rules(&self) -> CliResult<ElectionRules> {
        require_some(self.view.rules())
    }

    pub fn roster(&self) -> CliResult<Roster> {
        require_some(self.view.roster())
    }

    pub(crate) fn has_report(&self, unit: &UnitId) -> CliResult<bool> {
        let report = self.view.head(unit).or_fail(Exit::Failed, READ_ERROR)?;
        Ok(report.is_some())
    }

    pub(crate) fn size(&self) -> CliResult<u64> {
        let size = self.view.tree_size().or_fail(Exit::Failed, READ_ERROR)?;
        Ok(size.get())
    }
}

/// Something that every log with a manifest has.
pub(crate) fn require_some<T>(result: Result<Option<T>, Fault>) -> CliResult<T> {
    result
        .or_fail(Exit::Failed, READ_ERROR)?
        .ok_or_else(|| CliError::new(Exit::CannotVerify, "the log is empty"))
}
