//! Compares a replayed night with the published figures, for every unit.

use std::collections::BTreeMap;
use std::fmt;

use anyhow::Context;
use caucus::GroupId;
use serde::Serialize;
use testkit::{Night, PublishedUnit};

use super::check::{CheckResults, PartResults};
use super::counted::{CountComparison, Pair};
use crate::audit::alignments;

/// The comparison of a night with the files that it was read from.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(super) enum ReplayCheck {
    /// The releases of Iowa 2020.
    Release(FeedComparison),
    /// Another night.
    Count(CountComparison),
}

impl ReplayCheck {
    /// Compares the results of a node with the published ones.
    pub(super) fn of(night: &Night, check_results: &CheckResults) -> anyhow::Result<Self> {
        if night.published_units.is_empty() {
            return CountComparison::of(night, check_results).map(Self::Count);
        }
        let only_part = check_results
            .parts
            .first()
            .context("there are no results")?;
        compare(night, only_part).map(Self::Release)
    }

    /// Whether there are no differences.
    pub(super) fn all_equal(&self) -> bool {
        match self {
            Self::Release(compared) => compared.all_equal(),
            Self::Count(counted) => counted.all_equal(),
        }
    }
}

/// The comparison of the night's results with the release.
#[derive(Debug, Default, Serialize)]
pub(super) struct FeedComparison {
    pub units: usize,
    /// Units whose state delegate equivalents equal the published ones to four decimals, in every group.
    pub units_sde_equal: usize,
    /// Units whose counts equal the published ones, in every group and both alignments.
    pub units_votes_equal: usize,
    /// The number of people at first alignment for each group, statewide: reported here, and published.
    pub first_alignment: BTreeMap<GroupName, Pair>,
    /// The same at final alignment.
    pub final_alignment: BTreeMap<GroupName, Pair>,
    /// Units that differ, with the first difference.
    pub differences: Vec<String>,
}

type GroupName = String;

impl FeedComparison {
    /// Whether there are no differences.
    fn all_equal(&self) -> bool {
        let pairs = self
            .first_alignment
            .values()
            .chain(self.final_alignment.values());
        self.units > 0
            && self.units_sde_equal == self.units
            && self.units_votes_equal == self.units
            && pairs.into_iter().all(|pair| pair.here == pair.published)
    }
}

fn compare(night: &Night, part: &PartResults) -> anyhow::Result<FeedComparison> {
    let mut comparison = FeedComparison {
        units: night.published_units.len(),
        ..FeedComparison::default()
    };
    for (id, published) in &night.published_units {
        let shown_unit = part
            .shown
            .units
            .iter()
            .find(|unit| unit.unit == id.as_str());
        let shown_unit = shown_unit.with_context(|| format!("no node shows unit `{id}`"))?;
        let rows: BTreeMap<&str, _> = shown_unit
            .groups
            .iter()
            .map(|row| (row.group.as_str(), row))
            .collect();
        let mut votes_equal = true;
        let mut sde_equal = true;
        for (group, cell) in &published.cells {
            let row = rows
                .get(group.as_str())
                .with_context(|| format!("{id} has no `{group}`"))?;
            votes_equal &=
                row.first_alignment == cell.first.get() && row.final_alignment == cell.last.get();
            if row.sde != cell.sde.to_string() {
                sde_equal = false;
                comparison.differences.push(format!(
                    "{id} {group}: {} here, {} published",
                    row.sde, cell.sde
                ));
            }
        }
        comparison.units_votes_equal += usize::from(votes_equal);
        comparison.units_sde_equal += usize::from(sde_equal);
    }
    for row in &part.recomputed.statewide {
        let Some(group) = &row.group else { continue };
        let published = |figure: fn(&PublishedUnit, &GroupId) -> u64| {
            night
                .published_units
                .values()
                .map(|unit| figure(unit, group))
                .sum()
        };
        let [here_first, here_last] = alignments(&night.rules, row);
        let name = group.to_string();
        let first = Pair {
            here: here_first,
            published: published(first_of),
        };
        let last = Pair {
            here: here_last,
            published: published(last_of),
        };
        comparison.first_alignment.insert(name.clone(), first);
        comparison.final_alignment.insert(name, last);
    }
    Ok(comparison)
}

fn first_of(unit: &PublishedUnit, group: &GroupId) -> u64 {
    unit.cells.get(group).map_or(0, |cell| cell.first.get())
}

fn last_of(unit: &PublishedUnit, group: &GroupId) -> u64 {
    unit.cells.get(group).map_or(0, |cell| cell.last.get())
}

impl fmt::Display for ReplayCheck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Release(compared) => write!(f, "{compared}"),
            Self::Count(counted) => write!(f, "{counted}"),
        }
    }
}

impl fmt::Display for FeedComparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\nAgainst the release of 2020")?;
        writeln!(
            f,
            "  {} of {} units have the published state delegate equivalents to four decimals",
            self.units_sde_equal, self.units
        )?;
        writeln!(
            f,
            "  {} of {} units have the published counts in both alignments",
            self.units_votes_equal, self.units
        )?;
        for difference in self.differences.iter().take(5) {
            writeln!(f, "      {difference}")?;
        }
        Ok(())
    }
}
