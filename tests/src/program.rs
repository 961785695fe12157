//! Finds the program `tally` for a test, and tells it the election of a cluster.

use std::ffi::OsString;

use testkit::Program;

use crate::cluster::Cluster;
use crate::programs;

/// The program `tally` of this build. It knows no election.
pub fn tally() -> Program {
    Program::new(programs::path("tally").expect("the program"))
}

impl Cluster {
    /// The program `tally`, with the variables of this cluster's election.
    pub fn tally(&self) -> Program {
        let variables = self.variables().into_iter();
        variables.fold(tally(), |tally, (name, value)| tally.variable(name, value))
    }

    /// The variables that tell `tally` the nodes and the election.
    pub(crate) fn variables(&self) -> [(&'static str, OsString); 4] {
        let nodes = self.keyed_election.plan.nodes.iter();
        let nodes: Vec<String> = nodes.map(|node| node.api_address.to_string()).collect();
        [
            ("TALLY_NODES", nodes.join(",").into()),
            ("TALLY_BUNDLE", self.paths.bundle.clone().into()),
            (
                "TALLY_FINGERPRINT",
                self.keyed_election.fingerprint.to_string().into(),
            ),
            ("TALLY_CA", self.paths.ca_file.clone().into()),
        ]
    }
}
