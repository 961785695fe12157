//! A node that may be behind gives no figures, because it may have missed a hold, a correction or a revoked key. A
//! caller who wants them anyway says `local`. That discloses nothing: the node has no entry from after what it missed.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::Query;
use axum::http::request::Parts;

use super::CallError;
use super::policy::{CallPolicy, Disclosure};
use crate::Core;
use crate::consensus::read_barrier;

/// How long a leader's confirmation lasts. Nodes get one twice a second, and this outlasts an election of a leader.
const MAX_AGE: Duration = Duration::from_secs(4);

const STREAM_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The state that a caller accepts. Admission adds it to every request that it has checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Freshness {
    /// One that a leader has confirmed within [`MAX_AGE`].
    Current,
    /// This node's, however old it is.
    Local,
}

#[derive(serde::Deserialize)]
struct LocalQuery {
    #[serde(default)]
    local: bool,
}

impl Freshness {
    pub(super) fn from_request(request: &Parts) -> Result<Self, CallError> {
        let Query(query) = Query::<LocalQuery>::try_from_uri(&request.uri)
            .map_err(|_invalid| CallError::BadLocalParameter)?;
        let header = request.headers.get(proto::LOCAL_HEADER);
        if query.local || header.is_some_and(|it| it == "true") {
            Ok(Self::Local)
        } else {
            Ok(Self::Current)
        }
    }

    /// Refuses the call if this node may be behind. It first asks the leader, which may have been elected just now.
    pub(super) async fn check(self, core: &Arc<Core>) -> Result<(), CallError> {
        if self == Self::Local || is_current(core) {
            return Ok(());
        }
        let is_confirmed = read_barrier::wait(core).await.is_ok() && is_current(core);
        is_confirmed.then_some(()).ok_or(CallError::MayBeBehind)
    }

    /// Returns when a stream must end.
    pub(crate) async fn wait_until_behind(self, core: &Arc<Core>) -> CallError {
        loop {
            if let Err(error) = self.check(core).await {
                return error;
            }
            tokio::time::sleep(STREAM_CHECK_INTERVAL).await;
        }
    }
}

/// Refuses figures during a recovery, even with `local`. An import passes through every publication of the old log, and
/// a note that is still lost may withhold what the copy has published.
pub(super) fn check_recovery(core: &Core, policy: &CallPolicy) -> Result<(), CallError> {
    if policy.disclosure == Disclosure::NoFigures {
        return Ok(());
    }
    let is_importing = core.is_recovering().or(Err(CallError::StateUnreadable))?;
    let awaits_lost_notes = !policy.is_needed_for_refill && core.disk.recovery_gate.is_closed();
    if is_importing || awaits_lost_notes {
        return Err(CallError::Recovering);
    }
    Ok(())
}

/// A log that a recovery has replaced, or is still importing, is behind although it has a leader.
pub(crate) fn is_current(core: &Core) -> bool {
    let age = core.observations().state_age(core.uptime());
    age.is_some_and(|age| age <= MAX_AGE) && core.gives_receipts()
}
