//! The checks of a receipt and their results.

use alloc::string::String;

use caucus::LineError;
use tlog::KeyName;

caucus::words! {
    /// The checks, in the order in which they are made.
    pub CheckName {
        /// The leaf's index is within the tree.
        Index "place",
        /// The log is the election's.
        Origin "origin",
        /// A node signed for the log.
        LogSignature "log signature",
        /// Enough nodes cosigned.
        Cosignatures "cosignatures",
        /// The report is in the tree.
        Inclusion "inclusion",
        /// The report is of this election.
        Entry "report",
        Author "author",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Check {
    pub name: CheckName,
    pub result: CheckResult,
    /// The result in a sentence that a chair can read.
    pub sentence: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CheckResult {
    Passed,
    Failed(Reason),
    /// The check could not be made. The sentence says why.
    NotChecked,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Reason {
    #[error("the leaf lies outside the tree")]
    OutsideTree,
    /// The log is not the election's, or was not yet at that size.
    #[error("the receipt is of another log")]
    WrongLog,
    #[error("no known node signed for the log")]
    NoLogSignature,
    /// A line of a known key does not verify.
    #[error("the signature of `{name}` does not verify")]
    BadLine { name: KeyName },
    #[error("{got} nodes cosigned, {need} are needed")]
    TooFewNodes { need: usize, got: usize },
    /// The path does not lead from the leaf to the root.
    #[error("the report is not in the tree")]
    NotIncluded,
    #[error("the report is malformed: {0}")]
    MalformedEntry(LineError),
    #[error("the report is of another election")]
    WrongElection,
    #[error("the report's signature by `{name}` does not verify")]
    BadSignature { name: KeyName },
    #[error("`{name}` may not sign this report")]
    WrongSigner { name: KeyName },
    #[error("the report has {got} signatures, which is not as many as its type has")]
    WrongSignerCount { got: usize },
}

impl Check {
    fn new(name: CheckName, result: CheckResult, sentence: String) -> Self {
        Self {
            name,
            result,
            sentence,
        }
    }

    pub(super) fn passed(name: CheckName, sentence: impl Into<String>) -> Self {
        Self::new(name, CheckResult::Passed, sentence.into())
    }

    pub(super) fn failed(name: CheckName, reason: Reason, sentence: impl Into<String>) -> Self {
        Self::new(name, CheckResult::Failed(reason), sentence.into())
    }

    pub(super) fn not_checked(name: CheckName, sentence: impl Into<String>) -> Self {
        Self::new(name, CheckResult::NotChecked, sentence.into())
    }
}
