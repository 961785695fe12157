//! Raises the rule level. After that, nodes of the previous release can no longer take part.
//!
//! The leader raises the level when every member has supported a higher one for `[upgrade] way_back_seconds`, and no
//! freeze names more than one build. Until then, operators can return to the previous release. A new cluster starts
//! with the highest level that all its members support. A stored cluster below the level of its rule file, or below
//! [`RuleLevel::OLDEST_PEER`], is raised to it at once: there is no way back to a release without that level.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use ledger::{Command, RuleLevel, View};

use crate::process::blocking;
use crate::{Core, ReadError};

/// Whether the members support a higher level than the active one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NextLevel {
    /// A member does not support a higher level, or has not reported one lately.
    Unsupported,
    SeveralBuildsAllowed,
    /// The level will be raised after this time.
    RaisedAfter(RuleLevel, Duration),
}

/// Whether the members support a higher level than `current`.
pub(crate) fn next_level(core: &Core, current: RuleLevel) -> NextLevel {
    let peers = core.other_members();
    let (level, supported_for) = {
        let mut observations = core.observations();
        observations.common_rule_level(peers.iter().map(|(peer, _)| *peer), core.uptime())
    };
    if level <= current {
        NextLevel::Unsupported
    } else if core.disk.allowed_builds.names().len() > 1 {
        NextLevel::SeveralBuildsAllowed
    } else {
        let way_back = Duration::from_secs(core.config.upgrade.way_back_seconds);
        NextLevel::RaisedAfter(level, way_back.saturating_sub(supported_for))
    }
}

/// Raises the level if it is time and this node leads. It also marks the data directory, so that releases without
/// support for the active level cannot use it. They would judge entries differently from the cluster.
pub(crate) async fn raise_when_due(core: &Arc<Core>) -> Result<(), ReadError> {
    let current = core.read_on_this_thread(|_, tables| View::new(tables).rule_level())?;
    let required_rule_level = &core.required_rule_level;
    if required_rule_level.fetch_max(current.get(), Ordering::AcqRel) < current.get() {
        let required = blocking::in_place(|| core.disk.directory.require_rule_level(current.get()));
        required.unwrap_or_else(|error| core.fail_on_disk_error(&error));
    }
    let rules = core.read_on_this_thread(|_, tables| View::new(tables).shared_rules())?;
    let rule_file_level = RuleLevel::new(rules.map_or(0, |rules| rules.rule_level()));
    let lowest = rule_file_level.max(RuleLevel::OLDEST_PEER);
    let peers = core.other_members().into_iter().map(|(peer, _)| peer);
    let level = match next_level(core, current) {
        _ if current < lowest => lowest,
        NextLevel::RaisedAfter(level, Duration::ZERO)
            if core.observations().has_fresh_levels(peers, core.uptime()) =>
        {
            level
        }
        NextLevel::RaisedAfter(..) | NextLevel::Unsupported | NextLevel::SeveralBuildsAllowed => {
            return Ok(());
        }
    };
    let own_id = Some(core.whoami.ordinal);
    if core.replica.read_status(|status| status.leader != own_id) || !core.has_log_begun()? {
        return Ok(());
    }
    let empty_note = Command::note(core.command_time(), Vec::new());
    match core.replica.propose_with_level(empty_note, level).await {
        // The ledger refuses the empty note, but the entry still raises the level.
        Ok(_refused) => tracing::info!(%level, "the rule level was raised"),
        Err(error) => tracing::debug!(%error, "the rule level was not raised"),
    }
    Ok(())
}
