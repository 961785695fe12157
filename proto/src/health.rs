//! The codes in a node's [checks](crate::v1::node_status::Check). Programs act on these, and never on a sentence.

/// The metadata that asks a node to test the path of a report. Its value is the age in seconds up to which a test that
/// has passed is not repeated.
pub const SELF_TEST_HEADER: &str = "tally-test-age";

caucus::words! {
    /// What a check that has not passed means for its node.
    pub Severity {
        /// The node works, but an operator should look at it.
        Warning "warning",
        /// The node should get no traffic.
        Failed "failed",
    }

    /// Why a check has not passed.
    pub Cause {
        /// The process is shutting down.
        Stopping "stopping",
        /// An administrator has drained the node.
        Drained "drained",
        /// A recovery has not sent all lost notes yet.
        Refilling "refilling",
        /// Files that the node needs for its next start were deleted.
        FilesDeleted "files_deleted",
        /// A write has failed.
        DiskFailed "disk_failed",
        /// The disk has too little room for reports.
        DiskFull "disk_full",
        /// The disk finishes no write.
        DiskStalled "disk_stalled",
        /// The disk's flushes are slow.
        DiskSlow "disk_slow",
        /// The cluster has not been started.
        AwaitsInit "awaits_init",
        /// The other members expect an earlier data directory.
        DirectoryLost "directory_lost",
        /// The node lacks entries of the log.
        LogBehind "behind",
        /// The node does not vote.
        NotVoting "no_vote",
        /// The node has stopped cosigning until an operator acts.
        CosigningStopped "cosigning_stopped",
        /// Another node has another tree or state, and no majority agrees with this one.
        StateDisputed "state_disputed",
        /// The node signs nothing, because its clock is ahead.
        ClockAhead "clock_ahead",
        /// The leader asks for signatures of another tree. Either node may be the wrong one.
        LeaderRootDiffers "other_root",
        /// Entries reach the disk too late to be signed.
        SignsLate "signs_late",
        /// The node's clock differs from the others'.
        ClockDiffers "clock_differs",
        /// The log's time is ahead of the nodes' clocks.
        LogTimeAhead "log_time_ahead",
        /// The node's address differs from the member list.
        AddressChanged "address_changed",
        /// The other nodes answer this one, but do not reach it.
        UnreachableByPeers "unreachable",
        /// Probes to or from another node fail.
        LinkBroken "link_broken",
        /// Entries wait, and no majority stores them.
        EntriesUncommitted "uncommitted",
        /// Recorded reports wait for a majority of cosignatures.
        ReceiptsPending "receipts_pending",
        /// A freeze excludes the node's build.
        BuildExcluded "build_excluded",
        /// The node has not heard yet which builds may take part.
        BuildUnconfirmed "build_unconfirmed",
        /// A recovery has replaced the log.
        LogReplaced "log_replaced",
        /// Too few nodes respond.
        NoMajority "no_majority",
        /// No leader has shown that a majority follows it.
        NoLeader "no_leader",
        /// No leader confirms that the node's state is current.
        ReadUnconfirmed "unconfirmed",
        /// A certificate of the node has expired.
        CertificateExpired "certificate_expired",
        /// The leader has not recorded the node's test entry.
        TestUnrecorded "test_unrecorded",
        /// The node has not applied its test entry.
        TestUnapplied "test_unapplied",
        /// The node's disk has not finished the test's writes.
        TestUnwritten "test_unwritten",
        /// No majority has signed the leader's tree in its test.
        TestUnsigned "test_unsigned",
        /// A cause of another release.
        Unknown "unknown",
    }
}
