//! The line about this node in `systemctl status`.

use std::sync::Arc;

use crate::Core;
use crate::operations::readiness::{self, ReadinessCheck};
use crate::orders::members::role_name;

/// The node's role, its cluster's members, how many units have reported, and any problems.
pub(crate) async fn summary(core: &Arc<Core>) -> String {
    let status = core.replica.status();
    let members = status.members.nodes.values();
    let checks = readiness::checks(core);
    let counts = core.read(|_, view| {
        let roster = view.shared_roster()?;
        let reported = view.unit_counts()?.reported;
        Ok(roster.map(|it| (reported, u64::try_from(it.unit_count()).unwrap_or(u64::MAX))))
    });
    let reports = counts.await.ok().flatten();
    let members: Vec<&str> = members.map(|member| member.name.as_str()).collect();
    line(role_name(&status), &members, reports, &checks)
}

/// `reports` contains the number of units that have reported, and the number of all units.
fn line(
    role: &str,
    members: &[&str],
    reports: Option<(u64, u64)>,
    checks: &[ReadinessCheck],
) -> String {
    let mut parts = vec![role.to_owned()];
    if !members.is_empty() {
        parts.push(format!("members {}", members.join(", ")));
    }
    if let Some((reported, units)) = reports {
        parts.push(format!("{reported} of {units} units have reported"));
    }
    let problems: Vec<String> = checks.iter().filter_map(ReadinessCheck::failure).collect();
    let warnings: Vec<String> = checks.iter().filter_map(ReadinessCheck::warning).collect();
    parts.push(if !problems.is_empty() {
        format!("not ready: {}", problems.join("; "))
    } else if !warnings.is_empty() {
        format!("ready, with a warning: {}", warnings.join("; "))
    } else {
        "healthy".to_owned()
    });
    parts.join("; ")
}

#[cfg(test)]
mod tests {
    use crate::telemetry::NodeCheck;
    use proto::health::Cause;

    use super::*;
    use crate::operations::readiness::Verdict;

    #[test]
    fn the_line_says_what_the_node_does_and_what_is_wrong() {
        let summary_line =
            |checks: &[ReadinessCheck]| line("leader", &["n1", "n2"], Some((3, 24)), checks);
        let check = |name, verdict| ReadinessCheck { name, verdict };
        let beginning = "leader; members n1, n2; 3 of 24 units have reported";
        assert_eq!(summary_line(&[]), format!("{beginning}; healthy"));
        let late = check(
            NodeCheck::Clock,
            Verdict::Warning(Cause::ClockDiffers, "61 s behind".to_owned()),
        );
        let expected = format!("{beginning}; ready, with a warning: clock: 61 s behind");
        assert_eq!(summary_line(std::slice::from_ref(&late)), expected);
        let alone = check(
            NodeCheck::Leader,
            Verdict::Failed(Cause::NoMajority, "no majority".to_owned()),
        );
        let expected = format!("{beginning}; not ready: leader: no majority");
        assert_eq!(summary_line(&[late, alone]), expected);
    }
}
