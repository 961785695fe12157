//! Says whether most nodes give the answer that a command shows.

use cluster_client::agreement::Agreement;

use super::Exit;

/// `source` names the node whose answer is shown.
pub(crate) fn text(agreement: &Agreement, source: &str) -> String {
    match agreement {
        Agreement::Majority { agreeing, voters } => {
            format!("the same on at least {agreeing} of {voters} nodes")
        }
        Agreement::Differs(one, other) => {
            format!("says {source}; NOT CONFIRMED: {one} and {other} DIFFER, so tell the operator")
        }
        Agreement::NotChecked(why) => {
            format!("says {source}; not checked against most nodes: {why}")
        }
    }
}

pub(crate) const fn is_majority(agreement: Option<&Agreement>) -> bool {
    matches!(agreement, Some(Agreement::Majority { .. }))
}

pub(crate) const fn exit(agreement: Option<&Agreement>) -> Exit {
    Exit::Unhealthy.or_done_if(!matches!(agreement, Some(Agreement::Differs(..))))
}
