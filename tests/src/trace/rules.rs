//! The rules of a trace. A violation names the rule and the first line that breaks it.

use std::collections::{BTreeMap, BTreeSet};

use super::line::Line;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{rule}: {found} (node {}, incarnation {}, at {} µs, `{}`)", .line.node, .line.incarnation, .line.at_micros, .line.event)]
pub struct Violation {
    pub rule: &'static str,
    /// What the trace has instead.
    pub found: String,
    pub line: Box<Line>,
}

/// The number of checked lines and rules.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckCounts {
    pub lines: u64,
    /// Number of times that a rule was applied.
    pub evaluations: u64,
    /// Number of lines for each event.
    pub events: BTreeMap<String, u64>,
}

/// The state of one node, from its events.
#[derive(Clone, Debug, Default)]
struct NodeTrace {
    incarnation: u64,
    /// The term and the candidate of its highest vote, over all its incarnations.
    vote: Option<(u64, u64)>,
    last: Option<u64>,
    flushed: Option<u64>,
    /// The highest index that it had flushed when its log was torn. A leader may have counted it.
    flushed_before_tear: Option<u64>,
    /// The highest index that it reported as committed in this incarnation. A restarted node applies entries that it
    /// had already recorded as committed, without reporting them again.
    committed: Option<u64>,
    /// The highest index that it must keep, because it was reported as committed in any incarnation.
    ever_committed: Option<u64>,
    applied: Option<u64>,
    size: u64,
    snapshot: Option<u64>,
    purged: Option<u64>,
    cosigned_size: u64,
}

/// Checks lines in order.
#[derive(Debug)]
pub struct Checker {
    majority: usize,
    nodes: BTreeMap<u64, NodeTrace>,
    /// The nodes that voted, by term and candidate.
    votes: BTreeMap<(u64, u64), BTreeSet<u64>>,
    /// The term in which each index was committed.
    committed: BTreeMap<u64, u64>,
    /// Tree size after each applied index.
    sizes: BTreeMap<u64, u64>,
    /// Root of each cosigned size.
    roots: BTreeMap<u64, u64>,
    checked: CheckCounts,
}

impl Checker {
    /// Creates a checker for `voters` voting nodes.
    pub fn new(voters: usize) -> Self {
        Self {
            majority: voters / 2 + 1,
            nodes: BTreeMap::new(),
            votes: BTreeMap::new(),
            committed: BTreeMap::new(),
            sizes: BTreeMap::new(),
            roots: BTreeMap::new(),
            checked: CheckCounts::default(),
        }
    }

    /// The counts so far.
    pub fn counts(&self) -> CheckCounts {
        self.checked.clone()
    }

    /// Checks the next line.
    pub fn check_line(&mut self, line: &Line) -> Result<(), Violation> {
        self.checked.lines += 1;
        *self.checked.events.entry(line.event.clone()).or_default() += 1;
        let mut node = self.nodes.remove(&line.node).unwrap_or_default();
        let result = self.check_event(line, &mut node);
        self.nodes.insert(line.node, node);
        result
    }

    /// Records that a power cut tore a node's log after the lines so far. The log now ends at `last`, and its vote has
    /// this term and candidate.
    pub fn record_tear(&mut self, node: u64, last: Option<u64>, vote: Option<(u64, u64)>) {
        let node = self.nodes.entry(node).or_default();
        node.flushed_before_tear = node.flushed_before_tear.max(node.flushed);
        node.flushed = node.flushed.min(last);
        node.vote = node.vote.min(vote);
    }

    fn require(
        &mut self,
        line: &Line,
        rule: &'static str,
        is_satisfied: bool,
        found: impl FnOnce() -> String,
    ) -> Result<(), Violation> {
        self.checked.evaluations += 1;
        if is_satisfied {
            return Ok(());
        }
        Err(Violation {
            rule,
            found: found(),
            line: Box::new(line.clone()),
        })
    }

    fn check_event(&mut self, line: &Line, node: &mut NodeTrace) -> Result<(), Violation> {
        let index = line.number("index");
        let term = line.number("term").unwrap_or_default();
        match line.event.as_str() {
            "started" => self.started(line, node),
            "voted" => self.voted(line, node, term),
            "leads" => self.leads(line, term),
            "appended" => {
                node.last = node.last.max(index);
                Ok(())
            }
            "flushed" => {
                node.flushed = node.flushed.max(index);
                let last = node.last;
                self.require(line, "flushed entries were appended", index <= last, || {
                    format!("{last:?} is the last")
                })
            }
            "truncated" => {
                let committed = node.ever_committed;
                node.last = node.last.min(index);
                node.flushed = node.flushed.min(index);
                self.require(
                    line,
                    "committed entries are not truncated",
                    committed.is_none() || index >= committed,
                    || format!("{committed:?} is committed"),
                )
            }
            "purged" => {
                let snapshot = node.snapshot;
                node.purged = node.purged.max(index);
                self.require(line, "purged ≤ snapshot", index <= snapshot, || {
                    format!("{snapshot:?} is the snapshot")
                })
            }
            "committed" => self.committed(line, node, index, term),
            "applied" => self.applied(line, node, index),
            "answered" => self.answered(line, node, index),
            "snapshot" => {
                let applied = node.applied;
                node.snapshot = node.snapshot.max(index);
                self.require(line, "snapshot ≤ applied", index <= applied, || {
                    format!("{applied:?} is applied")
                })
            }
            "installed" => self.installed(line, node, index),
            "cosigned" => self.cosigned(line, node),
            other => self.require(line, "an event is one of those known", false, || {
                format!("`{other}`")
            }),
        }
    }

    fn started(&mut self, line: &Line, node: &mut NodeTrace) -> Result<(), Violation> {
        let applied = line.number("applied");
        let last = line.number("last");
        let last_stored = applied.max(last);
        let flushed = node.flushed.max(node.snapshot);
        let before = node.incarnation;
        let now = line.incarnation;
        self.require(line, "incarnations ascend", now > before, || {
            format!("incarnation {before} was before")
        })?;
        self.require(
            line,
            "a restarted node has all flushed entries",
            last_stored >= flushed,
            || format!("{flushed:?} was flushed, {last_stored:?} is there"),
        )?;
        *node = NodeTrace {
            incarnation: now,
            vote: node.vote,
            last: last_stored,
            flushed: last_stored,
            flushed_before_tear: node.flushed_before_tear,
            committed: None,
            ever_committed: node.ever_committed.max(applied),
            applied,
            size: 0,
            snapshot: applied.max(node.snapshot),
            purged: node.purged,
            cosigned_size: node.cosigned_size,
        };
        Ok(())
    }

    /// Leaderships are ordered by term and then by node, and votes only rise in that order. A node may therefore vote
    /// twice in a term, the second time for a node with a higher ordinal.
    fn voted(&mut self, line: &Line, node: &mut NodeTrace, term: u64) -> Result<(), Violation> {
        let vote = (term, line.number("for").unwrap_or_default());
        let before = node.vote;
        node.vote = before.max(Some(vote));
        self.require(line, "a vote never falls", Some(vote) >= before, || {
            format!("{before:?} was before")
        })?;
        // A committed vote only records that another node leads. It is not a vote for that node.
        if line.number("committed") != Some(1) {
            self.votes.entry(vote).or_default().insert(line.node);
        }
        Ok(())
    }

    fn leads(&mut self, line: &Line, term: u64) -> Result<(), Violation> {
        let votes = self.votes.get(&(term, line.node));
        let votes = votes.map_or(0, BTreeSet::len);
        let majority = self.majority;
        self.require(
            line,
            "a leader has the votes of a majority",
            votes >= majority,
            || format!("{votes} of at least {majority} voted for it in term {term}"),
        )
    }

    fn committed(
        &mut self,
        line: &Line,
        node: &mut NodeTrace,
        index: Option<u64>,
        term: u64,
    ) -> Result<(), Violation> {
        let before = node.committed;
        node.committed = node.committed.max(index);
        node.ever_committed = node.ever_committed.max(index);
        if let Some(index) = index {
            let first_term = *self.committed.entry(index).or_insert(term);
            self.require(
                line,
                "an index is committed in one term",
                first_term == term,
                || format!("{index} is committed in terms {first_term} and {term}"),
            )?;
        }
        self.require(line, "committed never falls", index >= before, || {
            format!("{before:?} was before")
        })
    }

    fn applied(
        &mut self,
        line: &Line,
        node: &mut NodeTrace,
        index: Option<u64>,
    ) -> Result<(), Violation> {
        let before = node.applied;
        let committed = node.committed;
        let size = line.number("size").unwrap_or_default();
        let size_before = node.size;
        node.applied = index;
        node.size = size;
        self.require(line, "applied never falls", index > before, || {
            format!("{before:?} was before")
        })?;
        self.require(line, "the tree never shrinks", size >= size_before, || {
            format!("{size_before} leaves were before")
        })?;
        let has_commit = committed.is_some();
        self.require(
            line,
            "applied ≤ committed",
            !has_commit || index <= committed,
            || format!("{committed:?} is committed"),
        )?;
        self.require(line, "committed ≤ last", committed <= node.last, || {
            format!("{committed:?} is committed, {:?} is the last", node.last)
        })?;
        self.same_size(line, index, size)
    }

    fn same_size(&mut self, line: &Line, index: Option<u64>, size: u64) -> Result<(), Violation> {
        let Some(index) = index else {
            return Ok(());
        };
        let first_size = *self.sizes.entry(index).or_insert(size);
        self.require(
            line,
            "the tree has one size after an entry",
            first_size == size,
            || format!("{first_size} leaves elsewhere, {size} here"),
        )
    }

    /// An outcome is reported only after a majority has it on disk.
    fn answered(
        &mut self,
        line: &Line,
        node: &NodeTrace,
        index: Option<u64>,
    ) -> Result<(), Violation> {
        let applied = node.applied;
        self.require(line, "answered ≤ applied", index <= applied, || {
            format!("{applied:?} is applied")
        })?;
        let all_nodes = self.nodes.values().chain([node]);
        let flushed = |node: &NodeTrace| node.flushed.max(node.flushed_before_tear);
        let copies = all_nodes.filter(|node| flushed(node).max(node.snapshot) >= index);
        let copies = copies.count();
        let majority = self.majority;
        self.require(
            line,
            "an answer follows a flush on a majority",
            copies >= majority,
            || format!("{copies} of at least {majority} have {index:?}"),
        )
    }

    fn installed(
        &mut self,
        line: &Line,
        node: &mut NodeTrace,
        index: Option<u64>,
    ) -> Result<(), Violation> {
        let before = node.applied;
        let size = line.number("size").unwrap_or_default();
        node.applied = index;
        node.size = size;
        for position in [
            &mut node.last,
            &mut node.flushed,
            &mut node.committed,
            &mut node.ever_committed,
            &mut node.snapshot,
        ] {
            *position = (*position).max(index);
        }
        self.require(
            line,
            "a snapshot only goes forward",
            index >= before,
            || format!("{before:?} was applied"),
        )?;
        self.same_size(line, index, size)
    }

    fn cosigned(&mut self, line: &Line, node: &mut NodeTrace) -> Result<(), Violation> {
        let size = line.number("size").unwrap_or_default();
        let root = line.number("root").unwrap_or_default();
        let durable = line.number("durable").unwrap_or_default();
        let before = node.cosigned_size;
        node.cosigned_size = before.max(size);
        let first_root = *self.roots.entry(size).or_insert(root);
        self.require(line, "one root for a size", first_root == root, || {
            format!("{first_root:x} and {root:x} for {size} leaves")
        })?;
        self.require(line, "a node signs no smaller tree", size >= before, || {
            format!("it had signed {before}")
        })?;
        self.require(
            line,
            "a node signs only leaves on its own disk",
            durable >= size,
            || format!("it has {durable}"),
        )
    }
}
