//! The table of checks: how grave each problem is, what chairs meet, and what to do. `diagnosis` finds the problems and
//! words them, and each screen selects rows:
//!
//! ```text
//! the verdict           those with a runbook
//! tally doctor          all but `NoVote`, `Members` and `Other`, one line for each name
//! the readiness list    the doctor's lines, as its items `nodes` and `phones`
//! tally status          the faults, and `NoVote`
//! tally cluster status  the faults, and `Members`
//! ```

use proto::health::Cause;
use serde::Serialize;

use self::CheckName::{
    Agreement, Certificates, Clocks, Drained, EarlyReports, Embargo, Installed, Leader, Links,
    Margin, Members, NoVote, Nodes, Other, OwnChecks, Phones, Readers, Receipts, Room, Scripts,
    Versions,
};
use self::Impact::{
    ChangedScripts, FalseTotals, LogLost, NoAnswer, NoReceipts, ReportsRefused, ReportsStopped,
    Slow, SomeCannotOpenPage, SomeUnanswered, Unaffected, Unknown,
};
use self::Severity::{Failed, Fault, NotChecked, Warning};

/// The name of a check for programs, in the order in which problems should be fixed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckName {
    Receipts,
    Nodes,
    Links,
    Drained,
    Leader,
    Margin,
    Agreement,
    #[serde(rename = "self")]
    OwnChecks,
    Clocks,
    Room,
    Certificates,
    Versions,
    Installed,
    Embargo,
    EarlyReports,
    Phones,
    Scripts,
    Readers,
    /// A node that was asked has no vote.
    NoVote,
    /// Administrators cannot change the members now.
    Members,
    /// Only the verdict has it.
    Other,
}

/// From the best to the worst. Programs see three values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    Passed,
    #[serde(rename = "warning")]
    NotChecked,
    /// It changes no exit code.
    Warning,
    /// It must be fixed now, and `tally doctor` fails.
    Failed,
    /// The cluster is not healthy, and every command fails.
    #[serde(rename = "failed")]
    Fault,
}

/// What chairs meet, from the best to the worst. Those before `Unknown` are warnings, and those after it failures.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Impact {
    #[default]
    Unaffected,
    ReportsStopped,
    SomeCannotOpenPage,
    NoMargin,
    Slow,
    Unknown,
    SomeUnanswered,
    TestReportsFail,
    ReportsRefused,
    NoPage,
    NoReceipts,
    NoAnswer,
    FalseTotals,
    ChangedScripts,
    LogLost,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Check {
    pub(super) name: CheckName,
    pub(super) severity: Severity,
    pub(super) impact: Impact,
    /// The name of a file in `ops/runbooks`.
    pub(super) runbook: Option<&'static str>,
    /// What to do. Without it, the doctor names the runbook.
    pub(super) remedy: Option<&'static str>,
}

pub(super) const NO_RECEIPTS: Check = fault(Receipts, "TallyReceiptsPending").impact(NoReceipts);
pub(super) const SLOW_LEADER: Check = fault(Leader, "TallyLeaderSlow").impact(Slow);
pub(super) const SILENT_LEADER: Check = fault(Leader, "TallyAddressUnreachable");
pub(super) const NO_ANSWER: Check = fault(Other, "TallyNoLeader").impact(NoAnswer);
pub(super) const CANNOT_RECORD: Check = fault(Leader, "TallyNoLeader").impact(NoReceipts);
pub(super) const NO_LEADER: Check = CANNOT_RECORD.remedy(
    "start nodes until a majority runs, and check the network between their peer addresses; if the nodes are \
     lost for good, follow docs/recovery.md",
);
pub(super) const NO_LEADER_SEEN: Check = NO_LEADER.impact(Unknown);
pub(super) const NOT_STARTED: Check = CANNOT_RECORD.remedy(
    "if `tally election setup` made this election, run it on its folder again; otherwise run \
     `tally cluster init --key FILE` with an administrator's key",
);
pub(super) const IMPORTING: Check =
    CANNOT_RECORD.remedy("wait for `tally recover start`; if it was interrupted, run it again");
pub(super) const NO_MARGIN: Check = check(Margin, Failed).remedy(
    "fix the node or link that is named above, or use `tally cluster replace`; restart no other node until then",
);
pub(super) const MARGIN_UNKNOWN: Check =
    NO_MARGIN.remedy("fix the problems above first, and give the addresses of all nodes");
pub(super) const STATES_DIFFER: Check = fault(Agreement, "TallyRootMismatch");
pub(super) const NODES_DISAGREE: Check = fault(Agreement, "TallyNoLeader");
pub(super) const LOGS_NOT_COMPARED: Check =
    check(Agreement, NotChecked).remedy("run this command again when at least two nodes answer");
pub(super) const LOG_SIZES_DIFFER: Check = LOGS_NOT_COMPARED.remedy(RUN_AGAIN);
pub(super) const LINK_BROKEN: Check = fault(Links, "TallyLinkBroken");

pub(super) const NODE_DOWN: Check = fault(Nodes, "TallyNodeDown").remedy(
    "start the nodes that are down, and restart those that hang; the last line on a node's standard error says why it \
     stopped. If the node runs, check the firewall for its public port (443 or 7100), and the MTU of its network",
);
pub(super) const ADDRESS_DOWN: Check = NODE_DOWN.runbook("TallyAddressUnreachable");
pub(super) const NODE_NOT_ASKED: Check =
    check(Nodes, NotChecked).remedy("name every node in --nodes or TALLY_NODES");
pub(super) const NODE_LAGS: Check = warning(Other, "TallyNodeDown");
pub(super) const EMPTY_MEMBER: Check = fault(OwnChecks, "TallyNodeDown");
pub(super) const LEADER_LOST: Check = fault(OwnChecks, "TallyLinkBroken");
pub(super) const SPARE_FAULT: Check =
    check(OwnChecks, Failed).remedy("ops/runbooks/TallyNodeUnwell.md says what to do");
pub(super) const DRAINED: Check = warning(Drained, "TallyNodeUnwell")
    .remedy("after the maintenance, run `tally cluster resume ID --key ADMIN.key`");
pub(super) const NO_VOTE: Check = check(NoVote, Failed);
pub(super) const MEMBERSHIP_PROBLEM: Check = check(Members, Failed);

pub(super) const CLOCK_DIFFERS: Check = failure(Clocks, "TallyNodeUnwell").remedy(
    "set the clock that is wrong, which may be this machine's: `timedatectl`, `chronyc tracking`",
);
pub(super) const DISK_FILLING: Check = failure(Room, "TallyDiskFilling");
pub(super) const CERTIFICATE_TOO_SHORT: Check = check(Certificates, Warning).remedy(
    "make new ones with `tally cert issue` or at your public authority; install them with `tally node renew`",
);
pub(super) const CERTIFICATE_ENDS: Check =
    CERTIFICATE_TOO_SHORT.runbook("TallyCertificateExpiring");
pub(super) const CLOSING_TIME_UNKNOWN: Check = check(Certificates, NotChecked).remedy(RUN_AGAIN);
pub(super) const VERSIONS_DIFFER: Check = check(Versions, Warning)
    .remedy("finish the upgrade, or undo it, before the night: `tally cluster restart`");
pub(super) const UPGRADE_WAITS: Check = check(Installed, Warning).remedy(
    "to upgrade a frozen cluster, first run `tally cluster upgrade --to BUILD`; then `tally cluster restart`",
);

pub(super) const NO_READER_KEY: Check = check(Embargo, Failed).remedy(
    "two registrars run `tally enrol --role reader`; give that key to `tally node service backup --read-key FILE`",
);
pub(super) const EMBARGO_OVERDUE: Check = warning(Embargo, "TallyEmbargoOverdue").remedy(
    "ask the publishers whether the delay is intended; two of them end the embargo with `tally publish --all`",
);
pub(super) const EARLY_REPORTS: Check = check(EarlyReports, Warning).remedy(EARLY_REMEDY);
pub(super) const EARLY_REPORTS_UNKNOWN: Check = EARLY_REPORTS.remedy(RUN_AGAIN);
pub(super) const REPORTS_REFUSED: Check =
    warning(Other, "TallyReportsRefused").impact(ReportsRefused);
pub(super) const REPORTS_UNANSWERED: Check = warning(Other, "TallyNoLeader").impact(SomeUnanswered);
pub(super) const RECEIPTS_SLOW: Check = warning(Other, "TallyLeaderSlow").impact(Slow);
pub(super) const REPORTS_STOPPED: Check =
    warning(Other, "TallyReportsStopped").impact(ReportsStopped);
pub(super) const QUEUE_UNATTENDED: Check = warning(Other, "TallyQueueUnattended");
pub(super) const MAILBOX_UNREAD: Check = warning(Other, "TallyMailboxUnread");

pub(super) const LOG_LOST: Check = fault(Other, "TallyLogLost").impact(LogLost);
pub(super) const TOTALS_DIFFER: Check = fault(Other, "TallyTotalsDiffer").impact(FalseTotals);
pub(super) const SCRIPTS_CHANGED: Check =
    fault(Other, "TallyScriptsChanged").impact(ChangedScripts);
pub(super) const SCRIPTS_DIFFER: Check = check(Scripts, Failed).remedy(
    "if the pages were exported by another version, export them again; otherwise take that server out of use and \
     replace the cards that were opened there, as docs/SECURITY.md says",
);
pub(super) const SCRIPTS_UNKNOWN: Check = check(Scripts, Warning)
    .remedy("run the `tally` of the nodes' package, from a machine that reaches this address");
pub(super) const PHONES_REFUSE: Check = check(Phones, Warning).remedy(
    "get a certificate of a public authority for the names that phones open, and lead each name to running machines \
     of its own; docs/install.md says how",
);
pub(super) const SHARED_MACHINE: Check = PHONES_REFUSE.runbook("TallyAddressUnreachable");
pub(super) const PAGE_DOWN: Check =
    warning(Other, "TallyAddressUnreachable").impact(SomeCannotOpenPage);
pub(super) const PAGE_CERTIFICATE_ENDS: Check = warning(Other, "TallyCertificateExpiring");
pub(super) const RESULTS_STALE: Check = failure(Readers, "TallyResultsStale");
pub(super) const RESULTS_UNKNOWN: Check =
    check(Readers, NotChecked).remedy("fix the other problems, and run this command again");
pub(super) const TEST_REPORT_FAILS: Check = warning(Other, "TallyNoLeader");
pub(super) const WATCHER_MISSING: Check = warning(Other, "TallyWatcherMissing");
pub(super) const BACKUP_STALE: Check = warning(Other, "TallyBackupStale");
pub(super) const WITNESS_CONFLICT: Check = warning(Other, "TallyWitnessConflict");
pub(super) const WITNESS_LAGS: Check = warning(Other, "TallyWitnessLagging");

/// The row of a fault that a node reports about itself.
pub(super) fn check_for_cause(cause: Cause) -> Check {
    const RUNBOOKS: [(Cause, &str); 9] = [
        (Cause::DiskFull, "TallyDiskFilling"),
        (Cause::DiskSlow, "TallyDiskSlow"),
        (Cause::DiskStalled, "TallyDiskSlow"),
        (Cause::DiskFailed, "TallyDiskSlow"),
        (Cause::TestUnwritten, "TallyDiskSlow"),
        (Cause::ReceiptsPending, "TallyReceiptsPending"),
        (Cause::LogTimeAhead, "TallyLogTimeAhead"),
        (Cause::BuildExcluded, "TallyBuildExcluded"),
        (Cause::CertificateExpired, "TallyCertificateExpiring"),
    ];
    let own_runbook = RUNBOOKS.iter().find(|(it, _)| *it == cause);
    let runbook = own_runbook.map_or("TallyNodeUnwell", |(_, runbook)| runbook);
    fault(OwnChecks, runbook)
}

/// What to do about reports from before the election opened.
pub const EARLY_REMEDY: &str = "ask each chair, and take a trial report out with `tally void`";
const RUN_AGAIN: &str = "run this command again";

pub(super) const fn check(name: CheckName, severity: Severity) -> Check {
    Check {
        name,
        severity,
        impact: Unaffected,
        runbook: None,
        remedy: None,
    }
}

const fn fault(name: CheckName, runbook: &'static str) -> Check {
    check(name, Fault).runbook(runbook)
}

const fn failure(name: CheckName, runbook: &'static str) -> Check {
    check(name, Failed).runbook(runbook)
}

const fn warning(name: CheckName, runbook: &'static str) -> Check {
    check(name, Warning).runbook(runbook)
}

impl Check {
    const fn impact(mut self, impact: Impact) -> Self {
        self.impact = impact;
        self
    }

    const fn runbook(mut self, runbook: &'static str) -> Self {
        self.runbook = Some(runbook);
        self
    }

    const fn remedy(mut self, remedy: &'static str) -> Self {
        self.remedy = Some(remedy);
        self
    }
}
