//! The order in which a release's units arrived, from the time stamps of their batches.

use caucus::UnitId;

use crate::past_results::snapshot::Snapshot;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Arrival {
    pub unit: UnitId,
    /// Milliseconds since the first batch.
    pub ms: u64,
}

/// Returns the units in the order of their batches, with the real time between batches. Units of
/// one batch are sorted by id and a millisecond apart.
pub fn arrivals(snapshot: &Snapshot) -> Vec<Arrival> {
    let units = snapshot.units.iter();
    let mut order: Vec<(u64, &UnitId)> = units
        .map(|(id, it)| (it.first_published_at.ms_in_february(), id))
        .collect();
    order.sort();
    let start = order.first().map_or(0, |(first_ms, _)| *first_ms);
    let arrival = |(position, (batch_ms, unit)): (u64, (u64, &UnitId))| Arrival {
        unit: unit.clone(),
        ms: batch_ms.saturating_sub(start).saturating_add(position),
    };
    (0_u64..).zip(order).map(arrival).collect()
}
