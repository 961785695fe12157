//! The waiting work at headquarters. It is read once for all callers, because every desk and every chair's page
//! requests it regularly.

#![expect(
    clippy::redundant_closure_for_method_calls,
    reason = "a closure accepts any lifetime, but the path of a method only one"
)]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use headquarters::readiness::Headcount;
use headquarters::{CallProgress, ChairsOverview, Messages};

use crate::figures::response_cache::ResponseCache;
use crate::headquarters::work::{self, WaitingWork};
use crate::{Core, ReadError, ReadPriority};

/// The largest age of the queues on a desk. A desk requests them every two seconds, and after each saved keystroke.
const QUEUES_MAX_AGE: Duration = Duration::from_millis(500);

/// The largest age of a chair's call status.
const CALLS_MAX_AGE: Duration = Duration::from_secs(2);

/// The last results.
#[derive(Debug, Default)]
pub(crate) struct DeskCache {
    waiting_work: ResponseCache<(), WaitingWork>,
    calls: ResponseCache<(), BTreeMap<String, CallProgress>>,
    messages: ResponseCache<(), Messages>,
    chairs: ResponseCache<(), ChairsOverview>,
    headcount: ResponseCache<(), Headcount>,
}

impl DeskCache {
    /// The queues and the mailbox.
    pub(super) async fn waiting_work(
        &self,
        core: &Arc<Core>,
    ) -> Result<Arc<WaitingWork>, ReadError> {
        let read = core.read_tables(ReadPriority::High, |core, tables| {
            work::waiting_work(core, tables)
        });
        self.waiting_work.get_fresh(QUEUES_MAX_AGE, read).await
    }

    /// The status of all chairs' calls, by unit.
    pub(super) async fn calls(
        &self,
        core: &Arc<Core>,
    ) -> Result<Arc<BTreeMap<String, CallProgress>>, ReadError> {
        let read = work::read(core, |hq| hq.calls());
        self.calls.get_fresh(CALLS_MAX_AGE, read).await
    }

    /// The messages to chairs.
    pub(super) async fn messages(&self, core: &Arc<Core>) -> Result<Arc<Messages>, ReadError> {
        let read = work::read(core, |hq| hq.messages());
        self.messages.get_fresh(CALLS_MAX_AGE, read).await
    }

    /// The chairs by county, and the cards by role.
    pub(crate) async fn headcount(&self, core: &Arc<Core>) -> Result<Arc<Headcount>, ReadError> {
        let read = work::read(core, |hq| hq.headcount());
        self.headcount.get_fresh(QUEUES_MAX_AGE, read).await
    }

    /// Every precinct with its chair.
    pub(super) async fn chairs(&self, core: &Arc<Core>) -> Result<Arc<ChairsOverview>, ReadError> {
        let read = work::read(core, |hq| {
            Ok(ChairsOverview {
                chairs: hq.chairs()?,
                messages: hq.broadcasts()?,
            })
        });
        self.chairs.get_fresh(QUEUES_MAX_AGE, read).await
    }
}
