//! The state of every unit's paper, shared by the results page and the desks.

use ledger::{Fault, Tables, View};
use parking_lot::{Mutex, MutexGuard};
use results::canvass::PaperStates;

/// The states as the last caller read them.
#[derive(Debug, Default)]
pub(crate) struct PaperCache(Mutex<PaperStates>);

impl PaperCache {
    /// The states, at least as new as `view`. The view must show recorded leaves only, not a preview.
    pub(crate) fn read<T: Tables>(
        &self,
        view: &View<'_, T>,
    ) -> Result<MutexGuard<'_, PaperStates>, Fault> {
        let mut states = self.0.lock();
        states.update(view)?;
        Ok(states)
    }
}
