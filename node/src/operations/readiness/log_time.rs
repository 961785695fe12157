//! Compares the log's time with the cluster's. The log's time never goes back: while it is ahead, no time passes at
//! headquarters.

use std::time::Duration;

use ledger::View;
use proto::health::Cause;
use tlog::witness::gate::MAX_CLOCK_AHEAD_SECONDS;

use super::Verdict;
use crate::Core;

/// Only warns, because reports and receipts do not depend on the log's time.
pub(super) fn check(core: &Core) -> Verdict {
    // If the state cannot be read, the read itself ends the node.
    let log_time = core.read_on_this_thread(|_, tables| View::new(tables).last_time());
    let (Ok(log_time), Some(now)) = (log_time, core.cluster_time()) else {
        return Verdict::Passed;
    };
    let lead = Duration::from_millis(log_time.get()).saturating_sub(now);
    if lead.as_secs() <= MAX_CLOCK_AHEAD_SECONDS {
        return Verdict::Passed;
    }
    let why = format!(
        "headquarters' time is {} s ahead of the nodes' clocks and stands still; see \
         ops/runbooks/TallyLogTimeAhead.md",
        lead.as_secs()
    );
    Verdict::Warning(Cause::LogTimeAhead, why)
}
