//! The waiting work at headquarters. It is read once for all callers, because every desk and every chair's page
//! requests it regularly.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use headquarters::readiness::Headcount;
use headquarters::{CallProgress, ChairsOverview, Messages};

use crate::figures::response_cache::ResponseCache;
use crate::headquarters::work::{self, WaitingWork};
use crate::{Core, ReadError, ReadPriority};

/// The largest age of the queues on a desk. A desk requests them every two seconds, and after each saved keystroke.
pub(super) const QUEUES_MAX_AGE: Duration = Duration::from_millis(500);

pub(super) const CALLS_MAX_AGE: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(crate) struct DeskCache {
    waiting_work: ResponseCache<(), WaitingWork>,
    /// The status of all chairs' calls, by unit.
    pub(super) call_progress: ResponseCache<(), BTreeMap<String, CallProgress>>,
    pub(super) messages: ResponseCache<(), Messages>,
    pub(super) chairs: ResponseCache<(), ChairsOverview>,
    headcount: ResponseCache<(), Headcount>,
}

impl DeskCache {
    pub(super) async fn waiting_work(
        &self,
        core: &Arc<Core>,
    ) -> Result<Arc<WaitingWork>, ReadError> {
        let read = core.read_tables(ReadPriority::High, work::waiting_work);
        self.waiting_work.get_fresh(QUEUES_MAX_AGE, read).await
    }

    /// The chairs by county, and the cards by role.
    pub(crate) async fn headcount(&self, core: &Arc<Core>) -> Result<Arc<Headcount>, ReadError> {
        let read = work::read(core, |hq| hq.headcount());
        self.headcount.get_fresh(QUEUES_MAX_AGE, read).await
    }
}
