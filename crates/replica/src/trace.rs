//! The events of a replica, for checks of a run afterwards.
//!
//! A node reports events to its [`Observer`](crate::Observer) in the order in which they happened
//! on this node. Each event is one line of JSON with whole numbers only:
//!
//! ```text
//! {"at":1042,"node":2,"incarnation":3,"event":"flushed","index":17,"term":4}
//! ```
//! `at` is microseconds on a clock that all nodes of the run share. Without such a clock, lines of
//! different nodes cannot be put in order. The rules for these lines are in `tests/src/trace`.

use std::fmt::Write as _;

use tlog::{Hash, TreeSize};

/// Something a replica did. Indexes and terms are those of its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// It started from its disk: the state was applied and synced up to `applied`, the log went up
    /// to `last`.
    Started {
        applied: Option<u64>,
        last: Option<u64>,
    },
    /// A vote is on its disk: for `node` in `term` or, if `committed`, for `node` as the leader.
    Voted {
        term: u64,
        node: u64,
        /// Whether a majority is known to have voted for it.
        committed: bool,
    },
    /// Entries up to `index` were handed to the log.
    Appended { index: u64, term: u64 },
    /// The log is on disk up to `index`.
    Flushed { index: u64, term: u64 },
    /// Entries above `index` were removed, or all entries.
    Truncated { index: Option<u64> },
    /// Entries up to `index` were removed because a snapshot covers them.
    Purged { index: u64 },
    /// Entries up to `index` are known to be committed.
    Committed { index: u64, term: u64 },
    /// Entries up to `index` are in its state, whose tree then has `size` leaves.
    Applied { index: u64, size: u64 },
    /// Callers that proposed entries up to `index` on this node have been answered.
    Answered { index: u64 },
    /// A snapshot that covers the log up to `index` was made here.
    Snapshot { index: u64 },
    /// A received snapshot up to `index`, with `size` leaves, has taken the place of the state.
    Installed { index: u64, size: u64 },
    /// It has become the leader.
    Leads { term: u64 },
    /// It cosigned a tree of `size` leaves whose root begins with these eight bytes, with `durable` leaves on its own disk.
    Cosigned { size: u64, root: u64, durable: u64 },
}

impl Event {
    /// The event of cosigning a tree of `size` leaves with this root, with `durable` leaves on
    /// disk.
    pub fn cosigned(size: TreeSize, root: &Hash, durable: TreeSize) -> Self {
        let first = root.as_bytes().first_chunk().copied();
        Self::Cosigned {
            size: size.get(),
            root: first.map_or(0, u64::from_be_bytes),
            durable: durable.get(),
        }
    }

    pub const fn name(&self) -> &'static str {
        match self {
            Self::Started { .. } => "started",
            Self::Voted { .. } => "voted",
            Self::Appended { .. } => "appended",
            Self::Flushed { .. } => "flushed",
            Self::Truncated { .. } => "truncated",
            Self::Purged { .. } => "purged",
            Self::Committed { .. } => "committed",
            Self::Applied { .. } => "applied",
            Self::Answered { .. } => "answered",
            Self::Snapshot { .. } => "snapshot",
            Self::Installed { .. } => "installed",
            Self::Leads { .. } => "leads",
            Self::Cosigned { .. } => "cosigned",
        }
    }

    /// Its numbers, with their names in the line. Missing numbers are left out.
    fn fields(&self) -> Vec<(&'static str, u64)> {
        let optional = |name, number: Option<u64>| number.map(|number| (name, number));
        match *self {
            Self::Started { applied, last } => {
                let fields = [optional("applied", applied), optional("last", last)];
                fields.into_iter().flatten().collect()
            }
            Self::Voted {
                term,
                node,
                committed,
            } => vec![
                ("term", term),
                ("for", node),
                ("committed", u64::from(committed)),
            ],
            Self::Appended { index, term }
            | Self::Flushed { index, term }
            | Self::Committed { index, term } => vec![("index", index), ("term", term)],
            Self::Truncated { index } => optional("index", index).into_iter().collect(),
            Self::Purged { index } | Self::Answered { index } | Self::Snapshot { index } => {
                vec![("index", index)]
            }
            Self::Applied { index, size } | Self::Installed { index, size } => {
                vec![("index", index), ("size", size)]
            }
            Self::Leads { term } => vec![("term", term)],
            Self::Cosigned {
                size,
                root,
                durable,
            } => vec![("size", size), ("root", root), ("durable", durable)],
        }
    }

    /// The line, without its end.
    pub fn line(&self, at: u64, node: u64, incarnation: u64) -> String {
        let name = self.name();
        let mut line =
            format!(r#"{{"at":{at},"node":{node},"incarnation":{incarnation},"event":"{name}""#);
        for (name, number) in self.fields() {
            // Writing to a string does not fail.
            let _ = write!(line, r#","{name}":{number}"#);
        }
        line.push('}');
        line
    }
}

#[cfg(test)]
mod tests {
    use super::Event;

    #[test]
    fn a_line_names_what_there_is() {
        let flushed = Event::Flushed { index: 17, term: 4 };
        assert_eq!(
            flushed.line(1_042, 2, 3),
            r#"{"at":1042,"node":2,"incarnation":3,"event":"flushed","index":17,"term":4}"#
        );
        let emptied = Event::Truncated { index: None };
        assert_eq!(
            emptied.line(0, 1, 1),
            r#"{"at":0,"node":1,"incarnation":1,"event":"truncated"}"#
        );
    }
}
