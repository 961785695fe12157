//! The course of the night: how many units had reported and were verified at each time, and which recorded figures have
//! changed since. It is computed from the log's history, which is read once, and is the same on every node.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;

use caucus::{ContestId, Standing, UnitId};
use headquarters::PersonNumber;
use ledger::{Fault, Tables, UnitChange, View};
use receipt::Leaf;
use receipt::leaf::Channel;
use results::page::{Change, CorrectionLog, DisputeLog};
use serde::Serialize;
use tlog::{KeyName, LeafIndex, SignedNote, TreeSize, UnixSeconds};
use tokio::sync::Mutex;

use super::contest::{self, ContestNames};
use crate::cosigning::checkpoints::{cosign_time, log_if_unreadable};
use crate::{Core, ReadError};

/// The largest number of moments that are kept. A line across a screen can show no more.
const MAX_MOMENTS: usize = 360;

/// The period over which the current pace is measured, in seconds. A longer one would keep the pace of a burst that has ended.
const PACE_WINDOW_SECONDS: u64 = 10 * 60;

/// The history of the log up to `tree_size`.
#[derive(Debug, Clone, Default)]
pub(crate) struct Timeline {
    pub(crate) tree_size: TreeSize,
    moments: Vec<Moment>,
    /// The progress of each contest, by the time of the moment. Empty in an election without contests.
    contests: BTreeMap<u64, Arc<BTreeMap<ContestId, Moment>>>,
    /// Seconds between two moments, as a power of two.
    span_log2: u32,
    pub(crate) corrections: CorrectionLog,
    pub(crate) disputes: DisputeLog,
    /// The sheets of all units that have any record.
    pub(crate) sheets: BTreeMap<UnitId, SheetHistory>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct SheetHistory {
    /// `None` while the log has no report that counts for the unit.
    pub(crate) standing: Option<Standing>,
    /// Since when it has that standing, in Unix seconds.
    pub(crate) standing_since: u64,
    /// How operators received the report; `None` if the chair entered it.
    pub(crate) channel: Option<Channel>,
    /// The keys of the people at headquarters who have signed a note about the unit.
    pub(crate) signers: BTreeSet<KeyName>,
}

/// The progress at one time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct Moment {
    /// In Unix seconds, by the nodes' clocks.
    time: u64,
    units_reported: u64,
    units_verified: u64,
}

/// The timeline as it is sent to clients.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Timeline"))]
pub(crate) struct TimelineJson {
    tree_size: u64,
    /// If the election has several contests: the id of the one whose precincts are counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest: Option<String>,
    /// The name of that contest.
    #[serde(skip_serializing_if = "Option::is_none")]
    contest_name: Option<String>,
    /// In ascending order of time.
    moments: Vec<Moment>,
    /// The newest change first.
    #[cfg_attr(test, schemars(skip))]
    changes: Vec<Change>,
}

impl Timeline {
    /// How many units have reported lately, and in how many seconds. The period is ten minutes, or the time since the
    /// first report if that is shorter.
    pub(crate) fn recent_reports(&self, now: u64) -> (u64, u64) {
        let Some(first) = self.moments.iter().find(|it| it.units_reported > 0) else {
            return (0, 0);
        };
        let from = now.saturating_sub(PACE_WINDOW_SECONDS).max(first.time);
        let units_at = |time| {
            let mut newest_first = self.moments.iter().rev();
            let last = newest_first.find(|moment| moment.time <= time);
            last.map_or(0, |moment| moment.units_reported)
        };
        let count = units_at(now).saturating_sub(units_at(from));
        (count, now.saturating_sub(from))
    }

    /// The seconds since the last unit reported for the first time. `None` before the first report.
    pub(crate) fn seconds_since_last_report(&self, now: u64) -> Option<u64> {
        let reported = self.moments.last()?.units_reported;
        let newest_first = self.moments.iter().rev();
        let unchanged_moments =
            newest_first.take_while(|it| it.units_reported == reported && reported > 0);
        Some(now.saturating_sub(unchanged_moments.last()?.time))
    }

    /// Reads on to the tree of `size` leaves, which was published at `time`. `entries` keeps the leaves that were read
    /// ahead for the next call.
    fn advance<T: Tables>(
        &mut self,
        view: &View<'_, T>,
        entries: &mut BTreeMap<LeafIndex, Vec<u8>>,
        size: TreeSize,
        time: UnixSeconds,
    ) -> Result<(), Fault> {
        let mut moment = self.moments.last().copied().unwrap_or_default();
        // The time never decreases, even if a new leader's clock is behind.
        moment.time = moment.time.max(time.get());
        let mut contests = self.contests.values().next_back().cloned();
        for leaf in (self.tree_size.get()..size.get()).map(LeafIndex::new) {
            let changes = view.unit_changes(leaf)?;
            if !changes.is_empty() {
                if !entries.contains_key(&leaf) {
                    *entries = view.leaves_around(leaf)?;
                }
                self.add_signers(leaf, &entries.remove(&leaf).unwrap_or_default(), &changes);
            }
            for change in changes {
                moment.apply(&change);
                for id in contest::unit_contests(view, &change.unit)? {
                    let by_contest = Arc::make_mut(contests.get_or_insert_default());
                    by_contest.entry(id).or_default().apply(&change);
                }
                if (change.before.standing, change.before.head)
                    != (change.after.standing, change.after.head)
                {
                    let sheet = self.sheets.entry(change.unit.clone()).or_default();
                    sheet.standing = Some(change.after.standing);
                    sheet.standing_since = moment.time;
                }
                self.corrections.add(view, (leaf, moment.time), &change)?;
                self.disputes
                    .add(view, (leaf, Some(moment.time)), &change)?;
            }
        }
        self.tree_size = size;
        self.push_moment(moment);
        if let Some(contests) = contests {
            self.contests.insert(moment.time, contests);
            let moments = &self.moments;
            self.contests
                .retain(|time, _| moments.binary_search_by_key(time, |it| it.time).is_ok());
        }
        Ok(())
    }

    /// Records who has signed a leaf about a unit, and how its report was received.
    fn add_signers(&mut self, index: LeafIndex, entry: &[u8], changes: &[UnitChange]) {
        // Every leaf in the log was parsed when it was recorded, so this cannot fail.
        let Ok((leaf, note)) = Leaf::parse_entry(entry) else {
            return;
        };
        if let Some(unit) = leaf.unit() {
            let sheet = self.sheets.entry(unit.clone()).or_default();
            // A report that is not the current one does not show how the current one was received.
            let mut heads = changes.iter().filter_map(|change| change.after.head);
            if let Leaf::Submission(report) = &leaf
                && heads.any(|head| head.index == index)
            {
                sheet.channel = report.channel;
            }
            let lines = note.iter().flat_map(SignedNote::signatures);
            let lines = lines.filter(|line| PersonNumber::of_key(&line.name).is_some());
            sheet.signers.extend(lines.map(|line| line.name.clone()));
        }
    }

    /// Keeps the last moment of each span. The spans become longer as the night goes on.
    fn push_moment(&mut self, moment: Moment) {
        self.moments.push(moment);
        loop {
            let span = |moment: &Moment| moment.time.checked_shr(self.span_log2);
            // `dedup_by` keeps the first of equal elements.
            self.moments.reverse();
            self.moments
                .dedup_by(|one, previous| span(one) == span(previous));
            self.moments.reverse();
            if self.moments.len() <= MAX_MOMENTS {
                return;
            }
            self.span_log2 = self.span_log2.saturating_add(1);
        }
    }

    /// The timeline of the view's contest for clients, with names and figures from the current state.
    pub(crate) fn to_json<T: Tables>(&self, view: &View<'_, T>) -> Result<TimelineJson, Fault> {
        let moments = self.moments.iter().map(|moment| {
            let Some(contest) = view.contest() else {
                return *moment;
            };
            let by_contest = self.contests.get(&moment.time);
            let contest_moment = by_contest.and_then(|it| it.get(&contest)).copied();
            Moment {
                time: moment.time,
                ..contest_moment.unwrap_or_default()
            }
        });
        let current = ContestNames::read(view)?.current;
        Ok(TimelineJson {
            tree_size: self.tree_size.get(),
            contest: view.contest().map(|_| current.id),
            contest_name: view.contest().map(|_| current.name),
            moments: moments.collect(),
            changes: self.corrections.newest(view, usize::MAX)?.changes,
        })
    }
}

impl Moment {
    fn apply(&mut self, change: &UnitChange) {
        if change.unit.is_canary() {
            return;
        }
        let reported = |standing| standing != Standing::NotReported;
        let verified = |standing| standing == Standing::Confirmed;
        let before = change.before.standing;
        let after = change.after.standing;
        adjust_count(&mut self.units_reported, reported(before), reported(after));
        adjust_count(&mut self.units_verified, verified(before), verified(after));
    }
}

fn adjust_count(count: &mut u64, before: bool, after: bool) {
    *count = match (before, after) {
        (false, true) => count.saturating_add(1),
        (true, false) => count.saturating_sub(1),
        (true, true) | (false, false) => *count,
    };
}

/// The number of leaves in one read of the state. Other reads can run between two such reads.
const LEAVES_PER_READ: u64 = 20_000;

/// Keeps the [`Timeline`] up to date. Each request continues reading the log where the last one ended.
#[derive(Debug, Default)]
pub(crate) struct TimelineReader(Mutex<Arc<Timeline>>);

impl TimelineReader {
    /// The timeline up to the newest published checkpoint.
    pub(crate) async fn read(&self, core: &Arc<Core>) -> Result<Arc<Timeline>, ReadError> {
        let mut timeline = self.0.lock().await;
        loop {
            let mut next = Arc::clone(&timeline);
            let lookup = core.read_low_priority(move |core, view| {
                let flow = read_more(core, view, &mut next)?;
                Ok((next, flow))
            });
            let (next, flow) = lookup.await?;
            *timeline = next;
            if flow.is_break() {
                return Ok(Arc::clone(&timeline));
            }
        }
    }
}

/// Continues reading from one published checkpoint to the next. The checkpoints show when their leaves were recorded.
/// It breaks when it has reached the newest checkpoint.
fn read_more<T: Tables>(
    core: &Core,
    view: &View<'_, T>,
    timeline: &mut Arc<Timeline>,
) -> Result<ControlFlow<()>, Fault> {
    let start = timeline.tree_size.get();
    let applied = view.tree_size()?;
    let mut entries = BTreeMap::new();
    while timeline.tree_size.get().saturating_sub(start) < LEAVES_PER_READ {
        let next = LeafIndex::new(timeline.tree_size.get());
        let signed = log_if_unreadable(core.disk.checkpoints.first_covering(next));
        // A checkpoint may arrive from a peer before this node has applied its last leaves.
        let Some(signed) = signed.filter(|signed| signed.checkpoint().size <= applied) else {
            return Ok(ControlFlow::Break(()));
        };
        let size = signed.checkpoint().size;
        // A timeline has an entry for every unit, so it is copied only if it changes.
        Arc::make_mut(timeline).advance(view, &mut entries, size, cosign_time(&signed))?;
    }
    Ok(ControlFlow::Continue(()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_night_has_as_many_moments_as_fit_and_the_newest_among_them() {
        let mut timeline = Timeline::default();
        for second in 0..50_000 {
            timeline.push_moment(Moment {
                time: 1_580_774_400 + second,
                units_reported: second,
                units_verified: 0,
            });
        }
        let moments = &timeline.moments;
        assert!(
            (MAX_MOMENTS / 2..=MAX_MOMENTS).contains(&moments.len()),
            "{}",
            moments.len()
        );
        assert_eq!(moments.last().unwrap().units_reported, 49_999);
        assert!(moments.is_sorted_by(|one, next| one.time < next.time));
    }

    /// One report a minute for an hour: 10 in the last ten minutes, and 9 in the nine minutes after the first.
    #[test]
    fn the_pace_is_that_of_the_last_ten_minutes() {
        let mut timeline = Timeline::default();
        assert_eq!(timeline.recent_reports(1_580_774_400), (0, 0));
        assert_eq!(timeline.seconds_since_last_report(1_580_774_400), None);
        let first = 1_580_774_400;
        for minute in 0..60 {
            timeline.push_moment(Moment {
                time: first + 60 * minute,
                units_reported: minute + 1,
                units_verified: 0,
            });
        }
        assert_eq!(timeline.recent_reports(first + 59 * 60), (10, 600));
        assert_eq!(
            timeline.seconds_since_last_report(first + 68 * 60),
            Some(540)
        );
        assert_eq!(timeline.recent_reports(first + 9 * 60), (9, 540));
    }
}
