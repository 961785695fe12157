//! Replaces a node by a spare, without the authority and without ever reducing the quorum.
//!
//! ```text
//!   1  the spare joins without a vote and replays the log
//!   2  two administrators activate the version that the authority signed for this swap
//!   3  the version becomes a leaf: from then on receipts count the spare and not the old node
//!   4  the leader gives the spare the old node's vote, see `proto::members`
//!   5  nodes of the previous version sign a tree with the new one, which shows others that it is in force
//! ```
//! After an interruption, run it again: each step checks whether it is done.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use caucus::Refusal;
use cluster_client::connection::Connections;
use cluster_client::disk::files_with_extension;
use cluster_client::retry::Delivery;
use cluster_client::{Client, chair};
use proto::v1;
use receipt::leaf::{Activate, StatedReason};
use receipt::{Leaf, Manifest};
use tlog::{SignedNote, SignerKey};

use super::{AdminControls, Error, poll_until, view, wait_for};

pub const REPLAY_TIMEOUT: Duration = Duration::from_mins(10);
/// How long the spare may take to become ready after it has a vote.
const READY_TIMEOUT: Duration = Duration::from_secs(30);
const LEAF_TIMEOUT: Duration = Duration::from_secs(12);

const NOTE_FILE: &str = "manifest.note";

/// Which node is replaced by which spare, and what this needs.
#[derive(Debug, Clone)]
pub struct Replacement {
    pub old_node: String,
    pub spare: String,
    /// Versions that the authority signed before the night.
    pub successors: Vec<Successor>,
    /// The reason, for the log.
    pub reason: StatedReason,
}

/// A signed version with the files that only it names.
#[derive(Debug, Clone)]
pub struct Successor {
    pub manifest: Manifest,
    pub note: SignedNote,
    pub files: Vec<Vec<u8>>,
}

impl Successor {
    /// Reads the signed versions below a folder. `tally election successors` and `sign` put each into a
    /// folder of its own. Versions that are not signed yet are left out.
    pub fn read_all(folder: &Path) -> io::Result<Vec<Successor>> {
        let mut successors = Vec::new();
        for entry in std::fs::read_dir(folder)? {
            let path = entry?.path();
            if path.join(NOTE_FILE).exists() {
                successors.push(Self::read(&path)?);
            }
        }
        Ok(successors)
    }

    /// Reads one version: `manifest.note`, and the other files in its folder.
    pub fn read(folder: &Path) -> io::Result<Successor> {
        let bytes = std::fs::read(folder.join(NOTE_FILE))?;
        let note = SignedNote::parse_within(&bytes, tlog::Limits::MANIFEST).ok();
        let manifest = note.as_ref().and_then(|note| Leaf::parse(note).ok());
        let manifest = manifest.and_then(|leaf| leaf.manifest().cloned());
        let (Some(note), Some(manifest)) = (note, manifest) else {
            return Err(io::Error::other("`manifest.note` is not a signed manifest"));
        };
        let mut files = Vec::new();
        for path in files_with_extension(folder, "txt")? {
            let file = std::fs::read(&path)?;
            if manifest.named_files().contains(&tlog::sha256(&file)) {
                files.push(file);
            }
        }
        Ok(Successor {
            manifest,
            note,
            files,
        })
    }
}

impl AdminControls<'_> {
    /// Steps 1 to 3. `signers` are the administrators who activate the version: at least two. Returns its number.
    pub async fn begin_replacement(
        &self,
        replacement: &Replacement,
        signers: &[SignerKey],
        mut say: impl FnMut(&str),
    ) -> Result<u64, Error> {
        let old_node = &replacement.old_node;
        let spare = &replacement.spare;
        say(&format!("{spare} joins and receives the log"));
        self.add_member(spare).await?;
        self.wait_caught_up(spare, REPLAY_TIMEOUT).await?;
        say(&format!("{spare} has caught up"));
        let version = self.put_in_force(replacement, signers).await?;
        say(&format!(
            "manifest version {version} is in force: receipts count {spare}, not {old_node}"
        ));
        Ok(version)
    }

    /// Waits for steps 4 and 5, which the nodes take by themselves.
    pub async fn finish_replacement(
        &self,
        replacement: &Replacement,
        version: u64,
        mut say: impl FnMut(&str),
    ) -> Result<(), Error> {
        let old_node = &replacement.old_node;
        let spare = &replacement.spare;
        self.wait_for_vote(old_node, spare).await?;
        say(&format!(
            "{spare} is a full member of the cluster, and {old_node} is removed"
        ));
        self.wait_for_view(&format!("`{spare}` to be ready"), READY_TIMEOUT, |view| {
            view.node(spare).ok()?.status.ready.then_some(())
        })
        .await?;
        self.wait_until_provable(version).await?;
        say(&format!("{spare} is ready"));
        Ok(())
    }

    /// Waits until the spare votes and the old node does not. The leader arranges this.
    async fn wait_for_vote(&self, old_node: &str, spare: &str) -> Result<(), Error> {
        let poll = async || {
            let view = self.wait_for_leader().await?;
            let leader = view.leader()?;
            let is_voter = |id| view::member_named(leader.status, id).is_some_and(|it| it.voter);
            if is_voter(spare) && !is_voter(old_node) && !leader.status.joint {
                return Ok(());
            }
            Err(Error::TimedOut {
                what: format!("`{spare}` to vote instead of `{old_node}`"),
                timeout: READY_TIMEOUT,
            })
        };
        poll_until(READY_TIMEOUT, poll).await
    }

    /// Waits until the nodes can show others that the version is in force. This needs signatures of nodes
    /// of the previous version, so none of those may be removed earlier.
    async fn wait_until_provable(&self, version: u64) -> Result<(), Error> {
        let poll = async || {
            let (_, election) = self.fetch_bundle().await.ok()?;
            (election.latest_version().manifest().version >= version).then_some(())
        };
        let what = format!("the nodes to show that version {version} is in force");
        wait_for(&what, READY_TIMEOUT, poll).await
    }

    /// Records the version that counts the spare and not the old node, unless such a version is in force
    /// already. Returns the version in force.
    async fn put_in_force(
        &self,
        replacement: &Replacement,
        signers: &[SignerKey],
    ) -> Result<u64, Error> {
        let old_node = &replacement.old_node;
        let spare = &replacement.spare;
        let has_node =
            |version: &Manifest, id: &str| version.nodes.iter().any(|it| it.id.as_str() == id);
        let is_swap =
            |manifest: &Manifest| has_node(manifest, spare) && !has_node(manifest, old_node);
        let (_, election) = self.fetch_bundle().await?;
        let current = election.latest_version();
        if is_swap(current.manifest()) {
            return Ok(current.manifest().version);
        }
        let mut successors = replacement.successors.iter();
        let successor = successors.find(|next| {
            next.manifest.previous_hash == Some(*current.hash()) && is_swap(&next.manifest)
        });
        let successor = successor.ok_or_else(|| Error::NoSuccessor {
            old_node: old_node.clone(),
            spare: spare.clone(),
            version: current.manifest().version,
        })?;
        // A version that was activated earlier needs no second activation.
        match send_successor(self.connections, successor).await {
            Err(Error::Refused(refusal)) if refusal.code == Refusal::NotActivated.code() => {
                self.activate(replacement, successor, signers).await?;
                send_successor(self.connections, successor).await?;
            }
            result => result?,
        }
        Ok(successor.manifest.version)
    }

    async fn activate(
        &self,
        replacement: &Replacement,
        successor: &Successor,
        signers: &[SignerKey],
    ) -> Result<(), Error> {
        let leaf = Leaf::Activate(Activate {
            header: chair::header_now(self.election),
            manifest: successor.note.text_hash(),
            reason: replacement.reason.clone(),
        });
        let keys: Vec<&SignerKey> = signers.iter().collect();
        let note = chair::sign(&leaf, &keys)?;
        let client = Client::new(self.connections.clone(), Arc::new(self.election.clone()));
        match client.submit_signed(&note).await {
            Delivery::Receipted(_) => Ok(()),
            Delivery::Refused { refusal, .. } => Err(Error::Refused(refusal)),
            // Without a receipt, the activation may still be recorded. If it is, the version can be
            // recorded too.
            Delivery::NoReceiptYet(pending) if pending.claimed_record.is_some() => Ok(()),
            Delivery::NoReceiptYet(pending) => {
                let errors = pending.failures.values().map(ToString::to_string);
                Err(Error::NotActivated {
                    version: successor.manifest.version,
                    why: errors.collect::<Vec<_>>().join("; "),
                })
            }
        }
    }
}

/// Sends a version to the first node that answers. It tries again, because an election may be under way;
/// the same bytes are the same leaf.
pub async fn send_successor(connections: &Connections, successor: &Successor) -> Result<(), Error> {
    let request = v1::SucceedRequest {
        manifest: successor.note.bytes().to_vec().into(),
        files: successor.files.iter().cloned().map(Into::into).collect(),
    };
    let send = async || connections.ask_any(&request).await;
    match poll_until(LEAF_TIMEOUT, send).await?.result {
        Some(v1::succeed_response::Result::LeafIndex(_)) => Ok(()),
        Some(v1::succeed_response::Result::Refused(refusal)) => Err(refusal.into()),
        None => Err(Error::EmptyAnswer),
    }
}
