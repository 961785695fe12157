//! Compares the checkpoints of many nodes and witnesses with one tree.
//!
//! The monitor stores the log in an archive. It continues the archive from any node that is ahead, and
//! compares every other checkpoint with the tree over the archive's leaves. Two checkpoints of this tree
//! are consistent with each other, so no consistency proof is fetched. The archive stays on disk, so the
//! monitor detects a rewrite between two runs as well as a difference between two nodes.
//! While an embargo closes the leaves, `embargo.rs` compares checkpoints instead.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::path::PathBuf;

use caucus::{CountyId, UnitId};
use cluster_client::answer::NodeFailure;
use cluster_client::cause::causes;
use cluster_client::{CliResult, Exit, OrFail as _, file_io};
use receipt::{Bundle, Election, Leaf, LeafKind};
use serde::{Serialize, Serializer};
use tlog::{EntryBundle, SignedCheckpoint, TreeSize, UnixSeconds, sha256};

use super::archive::{Archive, ArchiveError, ArchiveUpdate, write_fork_evidence};
use super::embargo;
use super::folder::{CHECKPOINT_FILE, FileError};
use super::source::{LogLocation, WebSource};
use super::verify::verify_checkpoint;

/// While the caucuses are open a checkpoint's newest cosignature is at most this old.
pub const FRESH_SECONDS: u64 = 60;

#[derive(Debug)]
pub struct MonitorTarget {
    /// Nodes, or web servers with a log's files.
    pub sources: Vec<LogLocation>,
    /// Witnesses, by the address before `/<hex of the origin's hash>/checkpoint`.
    pub witnesses: Vec<WebSource>,
    pub unit_filter: UnitFilter,
}

/// The units whose new leaves are shown. If both sets are empty, those of every unit are.
#[derive(Debug, Default)]
pub struct UnitFilter {
    pub units: BTreeSet<UnitId>,
    /// Counties, for all their precincts.
    pub counties: BTreeSet<CountyId>,
}

/// What a poll has found. `source` is a node, a web server or a witness.
#[derive(Debug, derive_more::Display, Serialize)]
#[serde(tag = "event", rename_all = "lowercase")]
pub enum Event {
    #[display("leaf {index}: {kind}{}", unit.as_ref().map_or_default(|it| format!(" of {it}")))]
    Entry {
        #[serde(rename = "leaf")]
        index: u64,
        #[serde(serialize_with = "as_text")]
        kind: LeafKind,
        #[serde(skip_serializing_if = "Option::is_none")]
        unit: Option<String>,
    },
    /// Its checkpoint of `size` leaves is of the same log.
    #[display("{source}: {size} leaves of the same log")]
    Agrees { source: String, size: u64 },
    /// The newest cosignature of its checkpoint is old although the caucuses are open.
    #[display("{source}: its checkpoint of {size} leaves was cosigned {age_seconds} s ago")]
    Stale {
        source: String,
        size: u64,
        age_seconds: u64,
    },
    #[display("{source}: it has seen {size} leaves, more than any node shows")]
    #[serde(rename = "withheld")]
    LeavesMissing { source: String, size: u64 },
    /// Two signed checkpoints cannot both be of one log.
    #[display(
        "{source}: FORKED. Its checkpoint of {size} leaves and the archive's of {archive_size} belong to different logs; \
         both are in `{}`",
        evidence.display()
    )]
    Forked {
        source: String,
        size: u64,
        archive_size: u64,
        evidence: PathBuf,
    },
    /// It gives no usable answer.
    #[display("{source}: {what}")]
    Trouble { source: String, what: String },
}

fn as_text<S: Serializer>(value: &impl Display, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(value)
}

impl Event {
    /// Whether this is the [trouble](Self::Trouble) that no proof connects two valid checkpoints. That is no evidence of
    /// a fork, but the source may be hiding one.
    pub fn lacks_consistency_proof(&self) -> bool {
        matches!(self, Self::Trouble { what, .. } if what.contains(embargo::NO_PROOF_TEXT))
    }

    /// The exit after a round: the most serious event decides.
    pub fn exit_after(events: &[Self]) -> Exit {
        let has_event = |test: fn(&Self) -> bool| events.iter().any(test);
        if has_event(|it| matches!(it, Self::Forked { .. })) {
            Exit::Invalid
        } else if has_event(|it| matches!(it, Self::Stale { .. } | Self::LeavesMissing { .. })) {
            Exit::Unhealthy
        } else if has_event(|it| matches!(it, Self::Agrees { .. }))
            && !has_event(Self::lacks_consistency_proof)
        {
            Exit::Done
        } else {
            Exit::NoAnswer
        }
    }
}

#[derive(Debug)]
pub struct Monitor {
    archive: Archive,
    bundle: Bundle,
    election: Election,
    watched: MonitorTarget,
    /// Whether the log has the leaf that closes the night.
    is_closed: bool,
    is_embargoed: bool,
}

impl Monitor {
    pub fn open(
        archive: Archive,
        bundle: Bundle,
        election: Election,
        target: MonitorTarget,
    ) -> Result<Self, FileError> {
        let mut monitor = Self {
            archive,
            bundle,
            election,
            watched: target,
            is_closed: false,
            is_embargoed: false,
        };
        monitor.read_new_leaves(TreeSize::new(0))?;
        Ok(monitor)
    }

    /// Polls every source and witness once. `now` decides which checkpoints are stale.
    pub async fn poll(&mut self, now: UnixSeconds) -> CliResult<Vec<Event>> {
        let mut events = Vec::new();
        self.is_embargoed = false;
        for source in self.watched.sources.clone() {
            let event = self.poll_source(&source, now, &mut events).await?;
            events.push(event);
        }
        for witness in &self.watched.witnesses {
            events.extend(self.poll_witness(witness).await?);
        }
        events.extend(self.compare_with_embargoed()?);
        Ok(events)
    }

    /// Whether the last round could check only checkpoints, because the leaves are under embargo.
    pub const fn is_embargoed(&self) -> bool {
        self.is_embargoed
    }

    /// Checks that the released leaves are those that were cosigned during the embargo.
    fn compare_with_embargoed(&self) -> CliResult<Option<Event>> {
        let saved = self.archive.folder().checkpoint_in(embargo::FILE)?;
        let (Some(saved), Some(archived)) = (saved, self.archive.checkpoint()) else {
            return Ok(None);
        };
        let source = embargo::FILE.to_owned();
        let size = saved.checkpoint().size.get();
        if size > archived.checkpoint().size.get() {
            return Ok((!self.is_embargoed).then_some(Event::LeavesMissing { source, size }));
        }
        let error = self.archive.compare(&saved).err();
        error.map(|it| self.error_event(source, it)).transpose()
    }

    /// Returns the event about the source, and adds those about its new leaves.
    async fn poll_source(
        &mut self,
        source: &LogLocation,
        now: UnixSeconds,
        events: &mut Vec<Event>,
    ) -> CliResult<Event> {
        let name = source.name();
        let mut outcome = self.archive.update_from(source, &self.election).await;
        if matches!(&outcome, Err(ArchiveError::Source(trouble)) if trouble.embargo_notice().is_some())
        {
            self.is_embargoed = true;
            outcome =
                embargo::follow(&self.archive, source, &self.watched.sources, &self.election).await;
        }
        let size = match outcome {
            Ok(ArchiveUpdate::Grown { from }) => {
                if let Err(error) = self.archive.write_bundle(&self.bundle, &self.election) {
                    return self.error_event(name, error);
                }
                events.extend(self.read_new_leaves(from)?);
                self.archive.tree().size()
            }
            Ok(ArchiveUpdate::NoNewLeaves { size }) => size,
            Ok(ArchiveUpdate::NoCheckpoint) => {
                let what = "it has published no checkpoint".to_owned();
                return Ok(Event::Trouble { source: name, what });
            }
            Err(error) => return self.error_event(name, error),
        };
        Ok(self.agreement_event(source, size.get(), now).await)
    }

    /// The source agrees. While the caucuses are open, its checkpoint must also be fresh.
    async fn agreement_event(&self, source: &LogLocation, size: u64, now: UnixSeconds) -> Event {
        let name = source.name();
        let manifest = self.election.latest_version().manifest();
        let is_open = (manifest.opens_at..manifest.closes_at).contains(&now) && !self.is_closed;
        if !is_open {
            return Event::Agrees { source: name, size };
        }
        match self.checkpoint_age(source, now).await {
            Ok(age_seconds) if age_seconds > FRESH_SECONDS => Event::Stale {
                source: name,
                size,
                age_seconds,
            },
            Ok(_) => Event::Agrees { source: name, size },
            Err(why) => Event::Trouble {
                source: name,
                what: format!("not checked how old its checkpoint is: {why}"),
            },
        }
    }

    /// The seconds since the newest cosignature of the source's checkpoint, or why they are unknown.
    async fn checkpoint_age(&self, source: &LogLocation, now: UnixSeconds) -> Result<u64, String> {
        let bytes = source.checkpoint().await.map_err(|it| it.to_string())?;
        let signed = bytes.and_then(|bytes| SignedCheckpoint::parse(&bytes).ok());
        let cosignatures =
            signed.and_then(|signed| verify_checkpoint(&signed, &self.election).ok());
        let newest =
            cosignatures.and_then(|it| it.cosigners.into_iter().map(|(_, at)| at.get()).max());
        let newest = newest.ok_or("it sends no valid one")?;
        Ok(now.get().saturating_sub(newest))
    }

    async fn poll_witness(&self, witness: &WebSource) -> CliResult<Option<Event>> {
        let Some(our_checkpoint) = embargo::newest_checkpoint(&self.archive)? else {
            return Ok(None);
        };
        let source = witness.base_url.clone();
        let origin_hash = sha256(our_checkpoint.checkpoint().origin.as_str().as_bytes());
        let file = format!("{}/{CHECKPOINT_FILE}", origin_hash.to_hex());
        let answer = match witness.get(&file).await {
            Ok(Some(bytes)) => SignedCheckpoint::parse(&bytes).map_err(|error| error.to_string()),
            Ok(None) => Err("it has seen no checkpoint of this log".to_owned()),
            Err(node_error) => Err(node_error.to_string()),
        };
        let signed = match answer {
            Ok(signed) if self.is_signed_by_log(&signed) => signed,
            unusable => {
                let unsigned_message =
                    || "no node of this log has signed its checkpoint".to_owned();
                let what = unusable.err().unwrap_or_else(unsigned_message);
                return Ok(Some(Event::Trouble { source, what }));
            }
        };
        let size = signed.checkpoint().size.get();
        if size > our_checkpoint.checkpoint().size.get() {
            return Ok(Some(Event::LeavesMissing { source, size }));
        }
        let result = if size > self.archive.tree().size().get() {
            let folder = self.archive.folder();
            embargo::compare(folder, &our_checkpoint, &signed, &self.watched.sources).await
        } else {
            self.archive.compare(&signed)
        };
        match result {
            Ok(()) => Ok(Some(Event::Agrees { source, size })),
            Err(error) => self.error_event(source, error).map(Some),
        }
    }

    /// Whether a log key of the version in force signed the checkpoint. Witnesses require this too.
    fn is_signed_by_log(&self, signed: &SignedCheckpoint) -> bool {
        let checkpoint = signed.checkpoint();
        let election = &self.election;
        let version = election.version_in_force(&checkpoint.origin, checkpoint.size);
        let evaluation = version.map(|it| it.receipt_policy().evaluate(signed));
        evaluation.is_some_and(|it| !it.verified_log_keys.is_empty())
    }

    /// Turns an archive's error into an event, or returns it if the monitor cannot continue.
    fn error_event(&self, source: String, error: ArchiveError) -> CliResult<Event> {
        let folder = self.archive.folder();
        Ok(match error {
            ArchiveError::Forked(fork) => Event::Forked {
                source,
                size: fork.theirs.checkpoint().size.get(),
                archive_size: fork.ours.checkpoint().size.get(),
                evidence: write_fork_evidence(folder, &fork).or_unwritable(folder.path())?,
            },
            ArchiveError::File(error) => return Err(error.into()),
            ArchiveError::Disk(error) => {
                return Err(file_io::write_error_for(folder.path())(error));
            }
            ArchiveError::Source(NodeFailure::Unavailable(what))
                if what.contains(embargo::NO_PROOF_TEXT) =>
            {
                Event::Trouble { source, what }
            }
            error @ (ArchiveError::Source(_)
            | ArchiveError::Checkpoint(_)
            | ArchiveError::Recovered { .. }
            | ArchiveError::Bundle(_)) => Event::Trouble {
                source,
                what: causes(&error).join(": "),
            },
        })
    }

    /// Reads the new leaves and returns an event for each that is of interest.
    fn read_new_leaves(&mut self, from: TreeSize) -> Result<Vec<Event>, FileError> {
        let size = self.archive.tree().size();
        let mut events = Vec::new();
        let files = EntryBundle::all_of(size).into_iter();
        for file in files.filter(|it| it.leaves().end > from.get()) {
            let entries = file.leaves().zip(self.archive.folder().entries(&file)?);
            for (index, entry) in entries.filter(|(index, _)| *index >= from.get()) {
                events.extend(self.read_leaf(index, &entry));
            }
        }
        Ok(events)
    }

    fn read_leaf(&mut self, index: u64, entry: &[u8]) -> Option<Event> {
        let (leaf, _) = Leaf::parse_entry(entry).ok()?;
        self.is_closed |= leaf.kind() == LeafKind::Close;
        self.is_of_interest(leaf.unit()).then(|| Event::Entry {
            index,
            kind: leaf.kind(),
            unit: leaf.unit().map(ToString::to_string),
        })
    }

    fn is_of_interest(&self, unit: Option<&UnitId>) -> bool {
        let UnitFilter { units, counties } = &self.watched.unit_filter;
        if units.is_empty() && counties.is_empty() {
            return true;
        }
        let roster = self.election.latest_version().roster();
        let roster_unit = unit.and_then(|id| roster.unit(id));
        let is_in = |county| roster_unit.is_some_and(|it| roster.is_in_county(it, county));
        unit.is_some_and(|id| units.contains(id)) || counties.iter().any(is_in)
    }
}
