//! Why a node has stopped cosigning, and the format of `cosigning.stopped`.
//!
//! ```text
//! a majority of the nodes holds another state than this one     the reason, a sentence
//! kind other-state                                              absent in files of earlier releases
//! ```

use crate::directory::migrations;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CosigningStop {
    /// The kind of the problem. It decides how to fix it.
    pub kind: StopKind,
    /// The reason, a sentence without a full stop.
    pub reason: String,
}

caucus::words! {
    /// The kind of problem that made a node stop, with its name in the file and in a node's status.
    pub StopKind {
        /// A majority of the nodes has another state after the same log entry. Nothing signed contradicts this node.
        OtherState "other-state",
        /// A majority of the nodes has signed another tree than this node's.
        OtherTree "other-tree",
        /// Two published checkpoints of one size have different roots.
        TwoCheckpoints "two-checkpoints",
        /// This node's tree no longer begins with the tree that it signed.
        TreeRewritten "tree-rewritten",
        /// This node's key has signed two histories.
        KeyMisused "key-misused",
        /// This node has signed a larger tree than its files record.
        MemoryLost "memory-lost",
        /// Files of the data directory were deleted, so what this node stores would not survive a restart.
        FilesDeleted "files-deleted",
        /// The state that another node sent is invalid.
        SnapshotWrong "snapshot-wrong",
        LogReplaced "log-replaced",
        /// A person or a later release has written the file.
        Unknown "unknown",
    }
}

impl CosigningStop {
    pub fn new(kind: StopKind, reason: impl Into<String>) -> Self {
        let reason = reason.into();
        Self { kind, reason }
    }

    /// Reads the file. In files of earlier releases, the sentence shows the kind.
    pub fn parse(text: &str) -> Self {
        let text = text.trim_end();
        let last = text.rsplit_once('\n');
        let with_kind = last.and_then(|(reason, kind)| Some((reason, kind.strip_prefix("kind ")?)));
        match with_kind {
            Some((reason, name)) => {
                let kind = StopKind::parse(name).unwrap_or(StopKind::Unknown);
                Self::new(kind, reason.trim_end())
            }
            None => Self::new(migrations::stop_kind(text), text),
        }
    }

    pub fn to_text(&self) -> String {
        format!("{}\nkind {}\n", self.reason, self.kind)
    }
}

impl StopKind {
    /// Whether an order can lift the stop after the states were compared again.
    pub const fn is_resumable(self) -> bool {
        matches!(self, Self::OtherState)
    }

    pub const fn advice(self) -> &'static str {
        match self {
            Self::OtherState => {
                "run `tally cluster resume-cosigning` for this node: it compares the states again and signs if they \
                 are equal; if they still differ, replace the node (`tally cluster replace`)"
            }
            Self::OtherTree => {
                "keep the files in `evidence`. If a machine was restored from a snapshot, this node may have the last \
                 copy of lost reports: follow ops/runbooks/TallyLogLost.md. Otherwise find out with `tally status` \
                 which node has another tree than the others, and replace that node (`tally cluster replace`)"
            }
            Self::TwoCheckpoints => {
                "keep the files in `evidence`. If a machine was restored from a snapshot, follow \
                 ops/runbooks/TallyLogLost.md. Otherwise the nodes whose keys signed both checkpoints must be replaced \
                 (`tally cluster replace`)"
            }
            Self::TreeRewritten => {
                "replace this node (`tally cluster replace`): its data were changed or come from an old copy"
            }
            Self::KeyMisused => {
                "if a machine was restored from a snapshot, follow ops/runbooks/TallyLogLost.md. Otherwise replace \
                 this node (`tally cluster replace`): another person has its cosigner key"
            }
            Self::FilesDeleted => {
                "do not restart it: save a backup (`tally backup save`), stop what deletes the files, and replace this \
                 node (`tally cluster replace`)"
            }
            Self::MemoryLost => {
                "replace this node (`tally cluster replace`): its data directory is an old copy"
            }
            Self::SnapshotWrong => {
                "replace this node (`tally cluster replace`), and check the disk of the node that sent the state"
            }
            Self::LogReplaced => {
                "leave this node unchanged: the log continues under another origin, with other nodes"
            }
            Self::Unknown => {
                "read `cosigning.stopped` in the data directory; once its cause is fixed, remove the file and start \
                 the node again"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stop_is_read_as_it_was_written() {
        for kind in StopKind::ALL {
            let stop = CosigningStop::new(kind, "some reason");
            assert_eq!(CosigningStop::parse(&stop.to_text()), stop);
        }
        let later = CosigningStop::parse("a reason of a later release\nkind new-kind\n");
        assert_eq!(later.kind, StopKind::Unknown);
        assert_eq!(later.reason, "a reason of a later release");
    }
}
