//! Reads what earlier releases have left in a data directory.

use ledger::{Fault, Table};
use replica::rocks::RocksState;

use crate::cosigning::stop::StopKind;

/// Calls a state corrupt that the first release has continued, so that it is rebuilt from the log.
pub(super) fn check_headquarters(state: &RocksState) -> Result<(), Fault> {
    if state.has_skipped_headquarters_commands()? {
        return Err(Fault::Corrupt {
            table: Table::Side,
            what: "an earlier release ran here and has skipped headquarters' work",
        });
    }
    Ok(())
}

/// The kind of a stop whose file has only the sentence, by the beginnings of the reasons in earlier releases.
pub(crate) fn stop_kind(reason: &str) -> StopKind {
    let has_prefix = |start: &str| reason.starts_with(start);
    match reason {
        _ if has_prefix("a majority of the nodes holds another state") => StopKind::OtherState,
        _ if has_prefix("a majority of the nodes holds another tree") => StopKind::OtherTree,
        _ if has_prefix("a majority of the nodes computes another root") => StopKind::OtherTree,
        _ if has_prefix("a majority has cosigned another root") => StopKind::OtherTree,
        _ if has_prefix("two checkpoints of one size with different roots") => {
            StopKind::TwoCheckpoints
        }
        _ if has_prefix("its own tree no longer begins with the tree it signed") => {
            StopKind::TreeRewritten
        }
        _ if has_prefix("this node's own key has signed two histories") => StopKind::KeyMisused,
        _ if has_prefix("it has signed a tree of ") => StopKind::MemoryLost,
        _ if has_prefix("the snapshot this node was sent is wrong") => StopKind::SnapshotWrong,
        _ if has_prefix("the log `") => StopKind::LogReplaced,
        _ => StopKind::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cosigning::stop::CosigningStop;

    /// The files of release 0dfe35f, and one that a person wrote.
    #[test]
    fn the_sentences_of_earlier_releases_tell_the_kind() {
        for (text, kind) in [
            (
                "a majority of the nodes holds another state than this one\n",
                StopKind::OtherState,
            ),
            (
                "a majority of the nodes holds another tree than this one\n",
                StopKind::OtherTree,
            ),
            (
                "a majority of the nodes computes another root\n",
                StopKind::OtherTree,
            ),
            (
                "a majority has cosigned another root than this node computes\n",
                StopKind::OtherTree,
            ),
            (
                "two checkpoints of one size with different roots are published\n",
                StopKind::TwoCheckpoints,
            ),
            (
                "its own tree no longer begins with the tree it signed\n",
                StopKind::TreeRewritten,
            ),
            (
                "this node's own key has signed two histories: it is in other hands\n",
                StopKind::KeyMisused,
            ),
            (
                "it has signed a tree of 40 leaves and remembers one of 38\n",
                StopKind::MemoryLost,
            ),
            (
                "the snapshot this node was sent is wrong: its root at size 9 is not the published one\n",
                StopKind::SnapshotWrong,
            ),
            (
                "the log `tally.example/night` was recovered from its first 40 leaves under another origin\n",
                StopKind::LogReplaced,
            ),
            ("for this test\n", StopKind::Unknown),
        ] {
            let stop = CosigningStop::parse(text);
            assert_eq!(stop.kind, kind, "{text}");
            assert_eq!(stop.reason, text.trim_end());
        }
    }
}
