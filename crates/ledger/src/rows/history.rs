//! What each leaf did to units, as rows. A unit's trail and the feed of changes are made from them.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use caucus::{Standing, UnitId};
use receipt::leaf::Scope;

use super::StatusRow;
use crate::codec::{Codec, DecodeError, Reader, Writer, impl_codec};
use crate::outcome::Head;
use crate::tables::{Fault, Tables};

/// Declares the events with their stable number and name.
macro_rules! unit_events {
    ($($(#[$doc:meta])* $event:ident = $id:literal, $name:literal;)*) => {
        /// What a leaf did to a unit. The numbers and names never change.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum UnitEvent {
            $($(#[$doc])* $event,)*
        }

        impl UnitEvent {
            pub const ALL: &'static [Self] = &[$(Self::$event,)*];

            const fn number(self) -> u8 {
                match self { $(Self::$event => $id,)* }
            }

            /// Its name, from a closed set.
            pub const fn as_str(self) -> &'static str {
                match self { $(Self::$event => $name,)* }
            }
        }
    };
}

unit_events! {
    /// It got its first head.
    Reported = 1, "reported";
    /// A report replaced its head.
    Corrected = 2, "corrected";
    /// A report was recorded beside its head.
    Rival = 3, "rival";
    /// A predecessor in its head's own chain arrived late.
    Superseded = 4, "superseded";
    /// A note for it was recorded after it was closed or merged.
    Stray = 5, "stray";
    /// A second entry of its sheet was recorded.
    Attested = 6, "attested";
    /// A reviewer settled findings of its head.
    Accepted = 7, "accepted";
    /// A reviewer made another record's figures its head.
    Taken = 8, "taken";
    /// A reviewer asked a question about its head.
    Asked = 9, "asked";
    /// A reviewer put it under review.
    HeldByReview = 10, "held_by_review";
    /// Its head was voided.
    Voided = 11, "voided";
    /// A report recorded beside its voided head became its head.
    Promoted = 12, "promoted";
    /// A campaign disputed its head.
    Disputed = 13, "disputed";
    /// A dispute was closed.
    Answered = 14, "answered";
    /// The party checked its sheet again.
    Recanvassed = 15, "recanvassed";
    /// Its cards were counted again.
    Recounted = 16, "recounted";
    /// The figures of a recanvass or recount became its head.
    Adopted = 17, "adopted";
    /// Its figures may be shown.
    Released = 18, "released";
    /// Its figures may not be shown.
    Withheld = 19, "withheld";
    /// A key was enrolled for it.
    Enrolled = 20, "enrolled";
    /// A key of it was revoked.
    Revoked = 21, "revoked";
    /// A key that signed one of its records was revoked as stolen.
    Doubted = 22, "doubted";
    /// It was added to the roster on the night.
    Added = 23, "added";
    Closed = 24, "closed";
    /// It was merged into another unit.
    Merged = 25, "merged";
    /// Another unit was merged into it.
    Joined = 26, "joined";
    /// It was compared again, because the head of another unit with the same counts changed.
    Compared = 27, "compared";
    /// A report or second entry was recorded as a trial. Its trail has that leaf only once it counts.
    Trial = 28, "trial";
    /// Reviewers changed single cells of its head.
    CellsCorrected = 29, "cells_corrected";
    /// Its chair sent the figures of its head again.
    Repeated = 30, "repeated";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnitState {
    pub head: Option<Head>,
    pub standing: Standing,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnitChange {
    pub unit: UnitId,
    /// The events, in the order in which they happened.
    pub events: Vec<UnitEvent>,
    pub before: UnitState,
    pub after: UnitState,
}

/// What the current leaf has done so far, by unit.
#[derive(Debug, Default)]
pub(crate) struct PendingChanges {
    units: BTreeMap<UnitId, PendingChange>,
    /// Set if the leaf is about a county or about everything.
    pub(crate) scope: Option<Scope>,
}

#[derive(Debug, Default)]
struct PendingChange {
    events: Vec<UnitEvent>,
    states: Option<(UnitState, UnitState)>,
}

impl PendingChanges {
    pub(crate) fn add_event(&mut self, unit: &UnitId, event: UnitEvent) {
        let entry = self.units.entry(unit.clone()).or_default();
        if !entry.events.contains(&event) {
            entry.events.push(event);
        }
    }

    /// Records a unit's state before and after a step. Of several steps the first `before` and the last `after` count.
    pub(crate) fn set_states(&mut self, unit: &UnitId, before: UnitState, after: UnitState) {
        let entry = self.units.entry(unit.clone()).or_default();
        let first_state = entry.states.map_or(before, |(first_state, _)| first_state);
        entry.states = Some((first_state, after));
    }

    /// The scopes whose trails include the leaf.
    pub(crate) fn scopes(&self) -> impl Iterator<Item = Scope> {
        let units = self.units.keys().cloned().map(Scope::Unit);
        units.chain(self.scope.clone())
    }

    /// The changed units. The state of a unit that had only events is read from `tables`.
    pub(crate) fn changes<T: Tables>(self, tables: &T) -> Result<Vec<UnitChange>, Fault> {
        let mut changes = Vec::with_capacity(self.units.len());
        for (unit, PendingChange { events, states }) in self.units {
            let (before, after) = if let Some(states) = states {
                states
            } else {
                let state = UnitState::from_status(&super::status(tables, &unit)?);
                (state, state)
            };
            changes.push(UnitChange {
                unit,
                events,
                before,
                after,
            });
        }
        Ok(changes)
    }
}

impl_codec!(struct UnitChange { unit, events, before, after });
impl_codec!(struct UnitState { head, standing });

impl Codec for UnitEvent {
    fn write(&self, writer: &mut Writer) {
        writer.byte(self.number());
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let number = reader.byte()?;
        let event = Self::ALL.iter().find(|event| event.number() == number);
        event.copied().ok_or("an unknown event")
    }
}

impl UnitState {
    pub(crate) fn from_status(status: &StatusRow) -> Self {
        Self {
            head: status.head(),
            standing: status.standing(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_event_has_a_number_and_a_name_of_its_own() {
        for event in UnitEvent::ALL {
            assert_eq!(UnitEvent::from_row(&[event.number()]), Ok(*event));
        }
        let names: alloc::collections::BTreeSet<_> =
            UnitEvent::ALL.iter().map(|event| event.as_str()).collect();
        assert_eq!(names.len(), UnitEvent::ALL.len());
    }
}
