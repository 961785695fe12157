//! The checks that a node makes from what it knows of the cluster.

use super::{Check, Topic, age_in_words};
use crate::views::responses::NodeCounts;

/// The canary reports once a minute. Its last two reports must be this recent, so that one sent by hand does not pass.
const MAX_CANARY_AGE_SECONDS: u64 = 300;

#[derive(Debug)]
pub struct ClusterFacts {
    /// The voters, and how many of them respond.
    pub node_counts: NodeCounts,
    /// This node's own faults, each with the node's id.
    pub faults: Vec<String>,
    /// The builds that the freeze allows; empty without a freeze.
    pub allowed_builds: Vec<String>,
    /// The members that run another build.
    pub other_build_members: Vec<String>,
    pub canary: CanaryReports,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CanaryReports {
    /// The roster has no unit for a canary.
    NoTestLine,
    /// The ages in seconds of its last reports that have receipts, the newest first.
    AgesInSeconds(Vec<u64>),
}

impl ClusterFacts {
    pub(super) fn checks(&self) -> [Check; 3] {
        [self.check_nodes(), self.check_build(), self.canary.check()]
    }

    /// A node can find faults, but it cannot prove health: it does not see the other nodes' disks and certificates.
    fn check_nodes(&self) -> Check {
        let NodeCounts {
            nodes,
            responding,
            is_recording,
        } = self.node_counts;
        let mut evidence = vec![format!("{responding} of {nodes} nodes respond")];
        evidence.extend((!is_recording).then(|| "nothing can be recorded".to_owned()));
        evidence.extend(self.faults.iter().cloned());
        let evidence = evidence.join("; ");
        if responding < nodes || !is_recording || !self.faults.is_empty() {
            let remedy = "run `tally doctor`, which names the cause and its remedy";
            return Check::missing(Topic::Nodes, evidence, remedy);
        }
        let evidence =
            format!("{evidence}; their disks, certificates and versions were not checked");
        Check::not_checked(Topic::Nodes, evidence, "run `tally doctor --readiness`")
    }

    fn check_build(&self) -> Check {
        const FREEZE_ADVICE: &str = "run `tally cluster freeze --key ADMIN.key`";
        match self.allowed_builds.as_slice() {
            [] => Check::missing(
                Topic::Build,
                "the build is not frozen",
                format!("on the eve, {FREEZE_ADVICE}"),
            ),
            [build] if self.other_build_members.is_empty() => Check::proven(
                Topic::Build,
                format!("only build {build} may take part"),
                "that you rehearsed with this build",
            ),
            [build] => Check::missing(
                Topic::Build,
                format!(
                    "build {build} is frozen, but another runs on {}",
                    self.other_build_members.join(", ")
                ),
                "install the frozen build there, as ops/runbooks/TallyBuildExcluded.md says",
            ),
            builds => Check::missing(
                Topic::Build,
                format!(
                    "an upgrade is under way: builds {} may take part",
                    builds.join(" and ")
                ),
                format!("finish it with `tally cluster restart`, then {FREEZE_ADVICE}"),
            ),
        }
    }
}

impl CanaryReports {
    fn check(&self) -> Check {
        let Self::AgesInSeconds(ages) = self else {
            return Check::missing(
                Topic::Canary,
                "the roster has no precinct `canary`",
                "make the election with `tally election setup`, or with the two lines of docs/ceremony.md in its \
                 roster; a signed election cannot gain the canary's county",
            );
        };
        let evidence = match ages.as_slice() {
            [last, second_last, ..] if *second_last <= MAX_CANARY_AGE_SECONDS => {
                let [last, second_last] = [*last, *second_last].map(age_in_words);
                let evidence =
                    format!("the canary's last reports got receipts {last} and {second_last} ago");
                return Check::proven(
                    Topic::Canary,
                    evidence,
                    "that it uses the address that phones open",
                );
            }
            [last, ..] => format!(
                "the canary last reported {} ago; two reports within {} are needed",
                age_in_words(*last),
                age_in_words(MAX_CANARY_AGE_SECONDS)
            ),
            [] => "the canary has not reported".to_owned(),
        };
        let remedy = "keep `tally canary --key canary.key` running (a rehearsal has the key in `chairs`); \
                      docs/monitoring.md says how it becomes a service";
        Check::missing(Topic::Canary, evidence, remedy)
    }
}
