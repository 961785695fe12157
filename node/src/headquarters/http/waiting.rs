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
use headquarters::{CallProgress, ChairsBoard, Messages};

use crate::figures::newest::Newest;
use crate::headquarters::work::{self, WaitingWork};
use crate::{Core, ReadError, ReadFor};

/// The largest age of the queues on a desk. A desk requests them every two seconds, and after each saved keystroke.
const QUEUES: Duration = Duration::from_millis(500);

/// The largest age of a chair's call status.
const CALLS: Duration = Duration::from_secs(2);

/// The last results.
#[derive(Debug, Default)]
pub(crate) struct Waiting {
    waits: Newest<(), WaitingWork>,
    calls: Newest<(), BTreeMap<String, CallProgress>>,
    messages: Newest<(), Messages>,
    chairs: Newest<(), ChairsBoard>,
    headcount: Newest<(), Headcount>,
}

impl Waiting {
    /// The queues and the mailbox.
    pub(super) async fn waits(&self, core: &Arc<Core>) -> Result<Arc<WaitingWork>, ReadError> {
        let look = core.read_tables(ReadFor::Chair, |core, tables| work::waits(core, tables));
        self.waits.younger_than(QUEUES, look).await
    }

    /// The status of all chairs' calls, by unit.
    pub(super) async fn calls(
        &self,
        core: &Arc<Core>,
    ) -> Result<Arc<BTreeMap<String, CallProgress>>, ReadError> {
        let look = work::read(core, |work| work.calls());
        self.calls.younger_than(CALLS, look).await
    }

    /// The messages to chairs.
    pub(super) async fn messages(&self, core: &Arc<Core>) -> Result<Arc<Messages>, ReadError> {
        let look = work::read(core, |work| work.messages());
        self.messages.younger_than(CALLS, look).await
    }

    /// The chairs by county, and the cards by role.
    pub(crate) async fn headcount(&self, core: &Arc<Core>) -> Result<Arc<Headcount>, ReadError> {
        let look = work::read(core, |work| work.headcount());
        self.headcount.younger_than(QUEUES, look).await
    }

    /// Every precinct with its chair.
    pub(super) async fn chairs(&self, core: &Arc<Core>) -> Result<Arc<ChairsBoard>, ReadError> {
        let look = work::read(core, |work| {
            Ok(ChairsBoard {
                chairs: work.chairs()?,
                messages: work.sent_to_many()?,
            })
        });
        self.chairs.younger_than(QUEUES, look).await
    }
}
