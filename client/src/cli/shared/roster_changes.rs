//! The effect of `tally roster` on the units. Only the log has these acts; a bundle does not.

use caucus::{EditSubject, Roster, Unit, UnitKind};
use receipt::Leaf;
use receipt::leaf::RosterEdit;

/// The units that meet after these leaves, with their sizes after mergers. Added units come last.
pub(crate) fn meeting_units(roster: &Roster, leaves: &[Leaf]) -> Vec<Unit> {
    let mut units: Vec<Unit> = roster.units().cloned().collect();
    units.extend(added_units(leaves.iter()));
    for leaf in leaves {
        let Leaf::Roster(change) = leaf else { continue };
        match &change.edit {
            RosterEdit::Close(closed) => units.retain(|unit| unit.id != *closed),
            RosterEdit::Merge {
                from,
                into,
                delegates,
            } => {
                units.retain(|unit| unit.id != *from);
                if let Some(unit) = units.iter_mut().find(|unit| unit.id == *into)
                    && let UnitKind::Precinct { size, .. } = &mut unit.kind
                {
                    *size = Some(delegates.get()).filter(|size| *size > 0);
                }
            }
            RosterEdit::Add(_) | RosterEdit::Withdraw(_) => {}
        }
    }
    units
}

/// The added precincts with their last names. The bundle does not have them.
pub(crate) fn added_units<'l>(leaves: impl Iterator<Item = &'l Leaf>) -> Vec<Unit> {
    let mut units: Vec<Unit> = Vec::new();
    for leaf in leaves {
        units.extend(added_unit(leaf).cloned());
        let Leaf::Amend(amend) = leaf else { continue };
        for unit in &mut units {
            let subject = EditSubject::Unit(unit.id.clone());
            if let Some(edit) = amend.edits.iter().find(|it| *it.subject() == subject) {
                edit.text().clone_into(&mut unit.name);
            }
        }
    }
    units
}

pub(crate) const fn added_unit(leaf: &Leaf) -> Option<&Unit> {
    if let Leaf::Roster(change) = leaf
        && let RosterEdit::Add(unit) = &change.edit
    {
        return Some(unit);
    }
    None
}
