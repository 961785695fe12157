//! Remembers the log outside the nodes, and demands proof that it only grows. If all nodes go back to a snapshot
//! together, none of them can notice it.
//!
//! A node that lacks leaves may only lag. So it counts only if it is ready, and only as part of a majority. One node of
//! every majority has cosigned the remembered checkpoint, and is not ready before it has applied those leaves again.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

use cluster_client::answer::NodeFailure;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::Connections;
use cluster_client::disk::{Directory, read_if_any, write_durably};
use cluster_client::{Narrator, bundle};
use files::dates::timestamp;
use futures::future::join_all;
use receipt::{Election, ElectionKind, Fingerprint};
use serde::{Deserialize, Serialize};
use tlog::{Checkpoint, Hash, SignedCheckpoint, TreeSize, UnixSeconds};

use super::log::fetch::fetch_checkpoint;
use super::log::source::LogLocation;
use super::log::verify::verify_checkpoint;
use crate::health::Comparison;
use crate::members::view::{RespondingNode, View};

const CHECK_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub struct LogMonitor {
    folder: PathBuf,
    connections: Connections,
    fingerprint: Fingerprint,
    election: Option<Election>,
    record: Record,
    /// What the file has; `None` until it was read.
    saved_record: Option<Record>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Record {
    /// More than one only after a loss. Each stays until a recovery has replaced its log.
    histories: Vec<History>,
    /// The incarnations of the nodes' data directories. A rehearsal that was reset has none of them.
    directories: BTreeSet<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct History {
    /// Its newest checkpoint, with the signatures.
    checkpoint: String,
    /// Since when a majority is known to lack it, in Unix seconds.
    lost_since: Option<u64>,
}

/// What one node says about its log.
#[derive(Debug)]
pub struct NodeLog {
    source: LogLocation,
    /// The node was ready before it told its size.
    is_ready: bool,
    incarnation: String,
    pub size: TreeSize,
    root: Option<Hash>,
    checkpoint: Option<SignedCheckpoint>,
}

impl LogMonitor {
    pub fn new(folder: PathBuf, connections: Connections, fingerprint: Fingerprint) -> Self {
        Self {
            folder,
            connections,
            fingerprint,
            election: None,
            record: Record::default(),
            saved_record: None,
        }
    }

    /// Checks until it is dropped, and tells each result. A new loss is also a warning.
    pub async fn watch(
        mut self,
        narrator: impl Narrator,
        on_result: impl Fn(Comparison),
    ) -> Infallible {
        let mut was_lost = false;
        loop {
            let comparison = Box::pin(self.check()).await;
            if let (Comparison::Differs(sentence), false) = (&comparison, was_lost) {
                narrator.warn(&format!("{sentence}; follow ops/runbooks/TallyLogLost.md"));
            }
            was_lost = comparison.differs();
            on_result(comparison);
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
    }

    /// Compares the log once, and remembers its newest checkpoint.
    pub async fn check(&mut self) -> Comparison {
        // A folder that cannot be used must not hide a loss, so the check is made all the same.
        let read_result = self.read();
        let proven_size = self.compare().await;
        let save_result = read_result.and_then(|()| self.save());
        let histories = self.record.histories.iter();
        let lost_checkpoints =
            histories.filter_map(|it| Some((it.lost_since?, it.parse_checkpoint()?.size)));
        match (lost_checkpoints.min(), save_result, proven_size) {
            (Some((lost_since, size)), ..) => Comparison::Differs(format!(
                "the log had {size} entries, and since {} a majority of the nodes lacks some of them; machines may \
                 have been restored from snapshots",
                timestamp(UnixSeconds::new(lost_since)).strftime("%F %T UTC")
            )),
            (None, Err(error), _) => {
                let file = self.folder.join(self.file_name());
                Comparison::Unknown(format!("cannot keep `{}`: {error}", file.display()))
            }
            (None, _, None) => Comparison::Unknown("no majority has proven the log".to_owned()),
            (None, _, Some(_)) if self.is_recovered() => {
                Comparison::Same("it has kept all since its recovery".to_owned())
            }
            (None, _, Some(size)) => Comparison::Same(format!("it has kept all {size} entries")),
        }
    }

    /// Judges each history, and remembers the newest checkpoint. Returns its size if a majority has it.
    async fn compare(&mut self) -> Option<TreeSize> {
        let logs = self.valid_logs().await?;
        let election = self.election.as_ref()?;
        let record = &mut self.record;
        let majority = self.connections.majority_size(election);
        let checkpoints = logs.iter().filter_map(|it| it.checkpoint.as_ref());
        let mut checkpoints: Vec<_> = checkpoints.collect();
        checkpoints.sort_by_key(|it| std::cmp::Reverse(it.checkpoint().size));
        let newest = *checkpoints.get(majority.saturating_sub(1))?;
        let is_new = |log: &NodeLog| !record.directories.contains(&log.incarnation);
        if election.latest_version().manifest().kind == ElectionKind::Rehearsal
            && logs.iter().all(is_new)
        {
            *record = Record::default();
        }
        let incarnations = logs.iter().map(|log| log.incarnation.clone());
        record.directories.extend(incarnations);
        let majority_proves = async |tree: &Checkpoint| {
            let answers = join_all(logs.iter().map(|log| log.proves(tree))).await;
            let count = |verdict| answers.iter().filter(|it| **it == Some(verdict)).count();
            let has_majority = |it: &bool| count(*it) >= majority;
            [true, false].into_iter().find(has_majority)
        };
        let current = newest.checkpoint();
        if majority_proves(current).await != Some(true) {
            return None;
        }
        let mut histories = Vec::new();
        let mut size = current.size;
        let mut is_decided = true;
        let now = SystemClock::start().unix().get();
        for mut history in std::mem::take(&mut record.histories) {
            let Some(tree) = history.parse_checkpoint() else {
                continue;
            };
            if tree.origin != current.origin && election.recovery_of(&tree.origin).is_some() {
                continue;
            }
            let verdict = majority_proves(&tree).await;
            match verdict {
                Some(true) => (history.lost_since, size) = (None, size.max(tree.size)),
                Some(false) => history.lost_since = history.lost_since.or(Some(now)),
                None => is_decided &= history.lost_since.is_some(),
            }
            if verdict != Some(true) || tree.size > current.size {
                histories.push(history);
            }
        }
        if is_decided && size == current.size {
            let checkpoint = String::from_utf8_lossy(&newest.to_bytes()).into_owned();
            histories.push(History {
                checkpoint,
                lost_since: None,
            });
        }
        record.histories = histories;
        is_decided.then_some(size)
    }

    /// The logs of the nodes that show a checkpoint of this election. New nodes need a newer bundle.
    async fn valid_logs(&mut self) -> Option<Vec<NodeLog>> {
        let view = View::fetch(&self.connections).await;
        let mut ids = BTreeSet::new();
        let logs = view
            .responding()
            .filter(|node| ids.insert(&node.status.node))
            .map(|node| NodeLog::fetch(&self.connections, node));
        let mut logs: Vec<NodeLog> = join_all(logs).await.into_iter().flatten().collect();
        logs.retain(|log| log.checkpoint.is_some());
        let is_valid = |log: &NodeLog, election: Option<&Election>| {
            let pair = log.checkpoint.as_ref().zip(election);
            pair.is_some_and(|(signed, election)| verify_checkpoint(signed, election).is_ok())
        };
        if !logs.iter().all(|log| is_valid(log, self.election.as_ref())) {
            let fetched = bundle::fetch(&self.connections, self.fingerprint).await;
            self.election = Some(fetched.ok()?.1);
        }
        logs.retain(|log| is_valid(log, self.election.as_ref()));
        Some(logs)
    }

    fn is_recovered(&self) -> bool {
        let mut versions = self.election.iter().flat_map(Election::versions);
        versions.any(|it| it.manifest().recovered_prefix.is_some())
    }

    fn read(&mut self) -> io::Result<()> {
        if self.saved_record.is_none() {
            if let Some(bytes) = read_if_any(&Directory::open(&self.folder)?, &self.file_name())? {
                self.record = serde_json::from_slice(&bytes)?;
            }
            self.saved_record = Some(self.record.clone());
        }
        Ok(())
    }

    fn save(&mut self) -> io::Result<()> {
        if self.saved_record.as_ref() != Some(&self.record) {
            let bytes = serde_json::to_vec_pretty(&self.record)?;
            write_durably(&Directory::open(&self.folder)?, &self.file_name(), &bytes)?;
            self.saved_record = Some(self.record.clone());
        }
        Ok(())
    }

    fn file_name(&self) -> String {
        format!("checkpoints-{}.json", self.fingerprint.short_code())
    }
}

impl History {
    fn parse_checkpoint(&self) -> Option<Checkpoint> {
        let signed = SignedCheckpoint::parse(self.checkpoint.as_bytes()).ok()?;
        Some(signed.checkpoint().clone())
    }
}

impl NodeLog {
    pub async fn fetch(
        connections: &Connections,
        node: RespondingNode<'_>,
    ) -> Result<Self, NodeFailure> {
        let (checkpoint, size, root) = fetch_checkpoint(connections, node.index).await?;
        Ok(Self {
            source: LogLocation::Node {
                connections: connections.clone(),
                node: node.index,
            },
            is_ready: node.status.ready,
            incarnation: node.status.incarnation.clone(),
            size,
            root,
            checkpoint: SignedCheckpoint::parse(&checkpoint).ok(),
        })
    }

    /// Whether the node proves that its log begins with this tree.
    pub async fn begins_with(&self, size: TreeSize, root: &Hash) -> Result<bool, NodeFailure> {
        if size >= self.size {
            return Ok(size == self.size && self.root == Some(*root));
        }
        let proof = self.source.consistency_proof(size, self.size).await?;
        let is_proven = |own_root: Hash| proof.verify(size, self.size, root, &own_root).is_ok();
        Ok(self.root.is_some_and(is_proven))
    }

    /// `None` if the node may only lag, or sends no proof.
    async fn proves(&self, tree: &Checkpoint) -> Option<bool> {
        if self.size < tree.size && !self.is_ready {
            return None;
        }
        self.begins_with(tree.size, &tree.root).await.ok()
    }
}
