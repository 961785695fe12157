//! Reads the sentences of nodes up to release 1.1, which send no codes. No other code about health reads a sentence.

use proto::health::Cause;
use proto::v1::NodeStatus;

/// A check's name, a part of its sentence, and the cause. The first match counts.
const CAUSES: [(&str, &str, Cause); 27] = [
    ("running", "", Cause::Stopping),
    ("taking_submissions", "", Cause::Drained),
    ("store", "the disk failed", Cause::DiskFailed),
    ("store", "nearly full", Cause::DiskFull),
    ("store", "the disk takes", Cause::DiskSlow),
    ("store", "", Cause::DiskStalled),
    ("initialized", "`tally cluster init`", Cause::AwaitsInit),
    ("initialized", "", Cause::DirectoryLost),
    ("caught_up", "", Cause::Behind),
    ("member", "", Cause::NoVote),
    ("cosigning", "while its clock", Cause::ClockAhead),
    ("cosigning", "another node has", Cause::StateDisputed),
    ("cosigning", "too late to sign", Cause::SignsLate),
    ("cosigning", "its root differs", Cause::OtherRoot),
    ("cosigning", "", Cause::CosigningStopped),
    ("clock", "", Cause::ClockDiffers),
    ("log_time", "", Cause::LogTimeAhead),
    ("address", "the other nodes answer", Cause::Unreachable),
    ("address", "", Cause::AddressChanged),
    ("links", "", Cause::LinkBroken),
    ("commits", "", Cause::Uncommitted),
    ("receipts", "", Cause::ReceiptsPending),
    ("build", "is frozen", Cause::BuildExcluded),
    ("log", "", Cause::LogReplaced),
    ("leader", "no majority", Cause::NoMajority),
    ("leader", "", Cause::NoLeader),
    ("linearizable_read", "", Cause::Unconfirmed),
];

pub(super) fn parse_cause(sentence: &str) -> Cause {
    let mut entries = CAUSES.iter();
    let found =
        entries.find(|(check, part, _)| *check == check_name(sentence) && sentence.contains(part));
    found.map_or(Cause::Unknown, |(.., cause)| *cause)
}

/// For how many seconds recorded reports have waited. Such a node says so only after ten.
pub(super) fn waited_seconds(status: &NodeStatus) -> Option<u64> {
    let mut warnings = status.warnings.iter();
    let pending = warnings.find(|it| parse_cause(it) == Cause::ReceiptsPending)?;
    let (_, tail) = pending.split_once("have waited ")?;
    tail.split(' ').next()?.parse().ok()
}

pub(super) fn check_name(sentence: &str) -> &str {
    sentence.split_once(": ").map_or("", |(name, _)| name)
}
