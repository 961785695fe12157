//! Finds the canary's last reports in the log.

use headquarters::readiness::CanaryReports;
use ledger::{Fault, Tables, View};
use receipt::Leaf;

use crate::Core;

/// How many of the canary's reports are read. Two are judged, and the newest may not have its receipt yet.
const MAX_REPORTS: usize = 3;

/// Follows the canary's chain of reports backwards.
pub(crate) fn read<T: Tables>(core: &Core, view: &View<'_, T>) -> Result<CanaryReports, Fault> {
    let roster = view.shared_roster()?;
    let mut units = roster.iter().flat_map(|roster| roster.units());
    let Some(unit) = units.find(|unit| unit.id.is_canary()) else {
        return Ok(CanaryReports::NoTestLine);
    };
    let mut ages = Vec::new();
    let now = core.now_seconds();
    let mut next = view.head(&unit.id)?.map(|head| head.index);
    for _ in 0..MAX_REPORTS {
        let Some(index) = next else { break };
        let entry = view.leaf(index)?.unwrap_or_default();
        let Ok((Leaf::Submission(report), _)) = Leaf::parse_entry(&entry) else {
            break;
        };
        if let Some(cosigned_at) = core.disk.checkpoints.leaf_cosigned_at(index) {
            // After a snapshot this node has only later checkpoints, so the signer's time may be the better one.
            ages.push(now.saturating_sub(cosigned_at.min(report.header.time).get()));
        }
        let earlier = report.supersedes.map(|hash| view.leaf_by_hash(&hash));
        next = earlier.transpose()?.flatten();
    }
    Ok(CanaryReports::AgesInSeconds(ages))
}
