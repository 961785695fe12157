//! How many precincts have reported, and whether reports have stopped too early. The test line is no precinct.

use ledger::{Fault, Tables, View};

use crate::Core;

/// A caucus takes about this long, so fewer than a tenth of the precincts may have reported before.
const CAUCUS_SECONDS: u64 = 75 * 60;

/// A few precincts are always late. Reports count as stalled only if this many are missing, and a fifth of all.
const MIN_MISSING: u64 = 3;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    pub(crate) total: u64,
    /// Includes those that are verified or held.
    pub(crate) reported: u64,
    pub(crate) verified: u64,
    pub(crate) held: u64,
}

/// When a node last saw the number of reported precincts change. It is not stored, so a restart begins at zero.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LastChange {
    reported: u64,
    unix_seconds: u64,
}

impl Progress {
    pub(crate) fn read<T: Tables>(view: &View<'_, T>) -> Result<Self, Fault> {
        let roster = view.shared_roster()?;
        let counts = view.precinct_counts()?;
        let total = roster.map_or(0, |it| {
            it.unit_count().saturating_sub(it.test_units().count())
        });
        Ok(Self {
            total: total.try_into().unwrap_or(u64::MAX),
            reported: counts.reported,
            verified: counts.verified,
            held: counts.held,
        })
    }

    pub(crate) const fn missing(self) -> u64 {
        self.total.saturating_sub(self.reported)
    }

    /// For how many seconds no further precinct has reported although reports are due.
    pub(crate) fn stalled_seconds<T: Tables>(
        self,
        core: &Core,
        view: &View<'_, T>,
    ) -> Result<u64, Fault> {
        let active = core.manifests.current(view)?;
        let (Some(active), None) = (active, view.first_close()?) else {
            return Ok(0);
        };
        let manifest = &active.manifest;
        let opening_hours = (manifest.opens_at.get(), manifest.closes_at.get());
        let now = core.clock.seconds().get();
        Ok(self.observe_stall(&mut core.observations().last_progress, opening_hours, now))
    }

    fn observe_stall(self, last: &mut LastChange, (opens, closes): (u64, u64), now: u64) -> u64 {
        if last.reported != self.reported {
            last.reported = self.reported;
            last.unix_seconds = now;
        }
        if now > closes || self.missing() < MIN_MISSING.max(self.total / 5) {
            return 0;
        }
        let is_under_way = self.reported.saturating_mul(10) >= self.total;
        let due = opens.saturating_add(if is_under_way { 0 } else { CAUCUS_SECONDS });
        now.saturating_sub(due.max(last.unix_seconds))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stalled_counts_only_while_many_reports_are_due() {
        const OPENS: u64 = 1_000;
        let mut last = LastChange::default();
        // Minutes since midnight, precincts of 100 that have reported, and the minutes of the stall.
        for (minute, reported, expected, case) in [
            (OPENS - 300, 0, 0, "the evening before"),
            (OPENS - 200, 20, 0, "early reports"),
            (OPENS - 100, 20, 0, "early reports"),
            (OPENS + 20, 1, 0, "a small room is done"),
            (OPENS + 70, 1, 0, "the others still meet"),
            (OPENS + 95, 1, 20, "they are overdue"),
            (OPENS + 96, 40, 0, "reports come"),
            (OPENS + 112, 40, 16, "reports have stopped"),
            (OPENS + 113, 81, 0, "few are missing"),
            (OPENS + 200, 81, 0, "few are missing"),
            (OPENS + 201, 50, 0, "reports were voided"),
            (OPENS + 361, 50, 0, "the election has closed"),
        ] {
            let progress = Progress {
                total: 100,
                reported,
                ..Progress::default()
            };
            let opening_hours = (OPENS * 60, (OPENS + 360) * 60);
            let stalled = progress.observe_stall(&mut last, opening_hours, minute * 60);
            assert_eq!(stalled, expected * 60, "{case}");
        }
    }
}
