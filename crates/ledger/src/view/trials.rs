//! When the night opens, and the trials that came before.

use alloc::vec::Vec;

use caucus::Unit;
use receipt::leaf::Gate;
use tlog::UnixSeconds;

use super::View;
use crate::tables::{Fault, Tables};
use crate::trials;

impl<T: Tables> View<'_, T> {
    /// When the night opens, by the manifest or by the publishers. `None` if the election has no trials.
    pub fn opening_time(&self) -> Result<Option<UnixSeconds>, Fault> {
        trials::opening_time(self.tables)
    }

    /// Whether this hold opens a night that is not open yet.
    pub fn is_night_opened_by(&self, hold: &Gate) -> Result<bool, Fault> {
        trials::is_night_opened_by(self.tables, hold)
    }

    /// The units with a trial that counts if publishers open the night at this time, ascending by id.
    pub fn units_with_recent_trials(&self, time: UnixSeconds) -> Result<Vec<Unit>, Fault> {
        if self.opening_time()? <= Some(time) {
            return Ok(Vec::new());
        }
        let trials = trials::counting_at_opening(self.tables, time)?.into_iter();
        let mut units: Vec<Unit> = trials.map(|trial| trial.unit).collect();
        units.sort_by(|one, other| one.id.cmp(&other.id));
        units.dedup_by(|one, other| one.id == other.id);
        Ok(units)
    }
}
