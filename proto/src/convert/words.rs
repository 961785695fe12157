//! The words in answers on which clients decide.

use crate::v1;

caucus::words! {
    /// A node's part in consensus. A client takes no status with another word.
    pub NodeRole {
        Leader "leader",
        Follower "follower",
        Candidate "candidate",
        Learner "learner",
        /// Its data directory belongs to no cluster yet.
        Uninitialized "uninitialized",
        Stopped "stopped",
    }

    /// Whether the results are certified, even if some of them are withheld.
    pub Certification {
        Uncertified "none",
        Certified "certified",
        /// The results have changed since.
        Corrected "corrected",
    }
}

impl v1::NodeStatus {
    /// Whether it claims to lead. It may have lost its majority.
    pub fn is_leader(&self) -> bool {
        self.role == NodeRole::Leader.as_str()
    }

    pub fn is_uninitialized(&self) -> bool {
        self.role == NodeRole::Uninitialized.as_str()
    }
}

impl v1::node_status::Member {
    /// Whether the manifest in force gives it a vote.
    pub fn should_vote(&self) -> bool {
        self.line == "node"
    }
}

impl v1::Beside {
    /// The rest of such a standing says how the entry compares with the current report.
    pub fn is_second_entry(&self) -> bool {
        self.standing.starts_with("attestation, ")
    }
}
