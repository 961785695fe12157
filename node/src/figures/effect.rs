//! The effect of an act: the state before and after it, and what it leaves as it is. Commands and desks show this before
//! a signature, and ask again afterwards.

mod totals;

use std::collections::BTreeSet;
use std::sync::Arc;

use caucus::{Roster, Standing, UnitId};
use export::{Shown, Summary};
use ledger::{Fault, Preview, Release, Tables, View};
use merkle::{LeafIndex, sha256};
use note::UnixSeconds;
use proto::v1::{ActEffect, Exception, NightState, UnitEffect};
use receipt::Leaf;
use receipt::leaf::{Answered, Decision, Enrol, Gate, Role, Scope};

use super::early;
use crate::{Core, ReadError, ReadFor};

/// The largest number of units that are listed.
const MOST_UNITS: usize = 20;

/// The act in a request; `None` for an empty text.
pub(crate) fn parse(text: &str) -> Result<Option<Leaf>, String> {
    let leaf = (!text.is_empty()).then(|| Leaf::parse_text(text));
    leaf.transpose()
        .map_err(|error| format!("this is not the text of an act: {error}"))
}

/// The effect of an act on this node's state. Without an act it is the current state.
pub(crate) async fn read(
    core: &Arc<Core>,
    reader: ReadFor,
    leaf: Option<Leaf>,
) -> Result<ActEffect, ReadError> {
    let reading = core.read_tables(reader, move |core, tables| {
        let mut effect = of(tables, leaf.as_ref())?;
        if matches!(leaf, None | Some(Leaf::Publish(_) | Leaf::Close(_))) {
            effect.early = early::reports(core, &View::new(tables))?;
        }
        if let Some(leaf) = leaf.filter(|_| !effect.recorded) {
            let recorded_at = |index| core.disk.checkpoints.time_of(index);
            let undone = undone(&View::new(tables), &leaf, recorded_at)?;
            effect.undoes = undone.map_or(0, UnixSeconds::get);
        }
        Ok(effect)
    });
    reading.await
}

fn of<T: Tables>(tables: &T, leaf: Option<&Leaf>) -> Result<ActEffect, Fault> {
    let view = View::new(tables);
    let now = night(&view)?;
    let mut effect = ActEffect {
        tree_size: view.tree_size()?.get(),
        before: Some(now.clone()),
        after: Some(now),
        ..ActEffect::default()
    };
    let Some(leaf) = leaf else {
        return Ok(effect);
    };
    effect.exceptions = exceptions(&view, leaf)?;
    if let Leaf::Close(close) = leaf
        && let Some(named) = close.certified()
    {
        effect.totals_outdated = !view.are_current(&named)?;
    }
    if let Some(recorded) = view.leaf_by_text(&sha256(leaf.text().as_bytes()))? {
        effect.recorded = true;
        list_units(&mut effect, leaf, Some(recorded.index), &view, &view)?;
        return Ok(effect);
    }
    if let Leaf::Enrol(enrol) = leaf {
        effect.other_keys = other_keys(&view, enrol)?;
    }
    match ledger::as_if_signed(tables, leaf)? {
        Preview::Recorded(then) => {
            let (after, index) = (View::new(&then), LeafIndex::new(effect.tree_size));
            effect.after = Some(night(&after)?);
            list_units(&mut effect, leaf, Some(index), &view, &after)?;
            if let Leaf::Review(_) | Leaf::Recanvass(_) | Leaf::Recount(_) | Leaf::Void(_) = leaf
                && let Some(unit) = leaf.unit()
            {
                totals::compare(&mut effect, unit, &view, &after)?;
            } else if decision(leaf).is_some() {
                totals::list_contests(&mut effect, Shown::Released, &view, &after)?;
            } else if matches!(leaf, Leaf::Close(close) if close.certified().is_none()) {
                totals::list_contests(&mut effect, Shown::Everything, &view, &after)?;
            }
        }
        Preview::Refused(refusal) => effect.refusal = refusal.to_string(),
        Preview::Unknown => list_units(&mut effect, leaf, None, &view, &view)?,
    }
    Ok(effect)
}

fn night<T: Tables>(view: &View<'_, T>) -> Result<NightState, Fault> {
    let roster = view.shared_roster()?;
    let units = roster.as_ref().map(|it| export::precincts(view, it));
    let units = units.transpose()?.unwrap_or_default();
    let summary = Summary::of(view, Shown::Released, &units)?;
    let reported = units.iter().filter(|it| it.standing != Standing::Silent);
    let with = |standing| count(units.iter().filter(|it| it.standing == standing).count());
    let certification = match view.certification()? {
        None => "none",
        Some(certified) if certified.is_corrected => "corrected",
        Some(_) => "certified",
    };
    let rules = view.shared_rules()?;
    let keys = rules
        .iter()
        .flat_map(|rules| Role::of_rules(rules))
        .map(|role| {
            let keys = view.keys_of(role)?;
            Ok((role.to_string(), count(keys.len())))
        });
    Ok(NightState {
        units: count(units.len()),
        reported: count(reported.count()),
        verified: with(Standing::Verified),
        published: summary.as_ref().map_or(0, |it| it.progress().included()),
        official: (summary.map(|it| it.official().as_str().to_owned())).unwrap_or_default(),
        under_review: with(Standing::Held),
        embargoed: view.is_embargoed()?,
        closed: view.closed()?.is_some(),
        certification: certification.to_owned(),
        keys: keys.collect::<Result<_, Fault>>()?,
    })
}

const fn decision(leaf: &Leaf) -> Option<(&Gate, Release)> {
    if let Leaf::Publish(gate) = leaf {
        Some((gate, Release::Released))
    } else if let Leaf::Hold(gate) = leaf {
        Some((gate, Release::Withheld))
    } else {
        None
    }
}

/// When the newest act that `leaf` would undo was recorded, unless that was before `leaf` was made. An act's own time
/// is only that of its first signature; it counts where this node lacks the checkpoint.
fn undone<T: Tables>(
    view: &View<'_, T>,
    leaf: &Leaf,
    recorded_at: impl Fn(LeafIndex) -> Option<UnixSeconds>,
) -> Result<Option<UnixSeconds>, Fault> {
    if let Some((unit, made)) = settled_unit(leaf) {
        let Some(newest) = newest_record(view, unit)? else {
            return Ok(None);
        };
        let recorded = recorded_at(newest).or(early::claimed(view, newest)?);
        return Ok(recorded.filter(|time| *time > made));
    }
    let Some((gate, release)) = decision(leaf) else {
        return Ok(None);
    };
    let mut newest = None;
    for index in view.overruled(&gate.scope, release)? {
        newest = newest.max(recorded_at(index).or(early::claimed(view, index)?));
    }
    // Within one second the order is unknown, and withholding is the safe side.
    let (made, publishes) = (gate.header.time, release == Release::Released);
    Ok(newest.filter(|time| *time > made || (*time == made && publishes)))
}

/// The unit whose records an act settles, and when the act was made.
fn settled_unit(leaf: &Leaf) -> Option<(&UnitId, UnixSeconds)> {
    if let Leaf::Recanvass(again) | Leaf::Recount(again) = leaf {
        (again.adopt == Answered::Yes).then_some((&again.unit, again.header.time))
    } else if let Leaf::Review(review) = leaf {
        let settles = matches!(review.decision, Decision::Accept | Decision::Take(_));
        settles.then_some((&review.unit, review.header.time))
    } else {
        None
    }
}

/// The newest of a unit's current report, its rivals and its second entries.
fn newest_record<T: Tables>(view: &View<'_, T>, unit: &UnitId) -> Result<Option<LeafIndex>, Fault> {
    Ok(view.unit(unit)?.and_then(|unit| {
        let rivals = unit.rivals.iter().map(|rival| rival.leaf.index);
        let attests = unit.attests.iter().map(|attest| attest.leaf);
        let head = unit.head.map(|head| head.index);
        rivals.chain(attests).chain(head).max()
    }))
}

fn other_keys<T: Tables>(view: &View<'_, T>, enrol: &Enrol) -> Result<Vec<String>, Fault> {
    let mut keys = view.keys_in_force(enrol.key.name().as_str())?;
    keys.retain(|key| key.id != enrol.key.id() && Some(key) != enrol.replaces.as_ref());
    Ok(keys.iter().map(|key| key.id.to_string()).collect())
}

fn exceptions<T: Tables>(view: &View<'_, T>, leaf: &Leaf) -> Result<Vec<Exception>, Fault> {
    let Some((gate, release)) = decision(leaf) else {
        return Ok(Vec::new());
    };
    let found = view.exceptions(&gate.scope, release)?;
    let roster = view.shared_roster()?;
    let named = found.into_iter().map(|exception| Exception {
        name: name_of(roster.as_deref(), &exception.scope),
        scope: exception.scope.to_string(),
        reported: exception.reported,
    });
    Ok(named.collect())
}

fn name_of(roster: Option<&Roster>, scope: &Scope) -> String {
    let name = roster.and_then(|roster| match scope {
        Scope::All => None,
        Scope::County(id) => roster.county(id).map(|county| &county.name),
        Scope::Unit(id) => roster.unit(id).map(|unit| &unit.name),
    });
    name.cloned().unwrap_or_default()
}

/// Lists the unit that `leaf` is about, and those that it changes as the leaf `index` of `after`.
fn list_units<B: Tables, A: Tables>(
    effect: &mut ActEffect,
    leaf: &Leaf,
    index: Option<LeafIndex>,
    before: &View<'_, B>,
    after: &View<'_, A>,
) -> Result<(), Fault> {
    let changes = index.map(|index| after.unit_changes(index)).transpose()?;
    let changed = changes.into_iter().flatten().map(|change| change.unit);
    let units: BTreeSet<UnitId> = changed.chain(leaf.unit().cloned()).collect();
    effect.unit_count = count(units.len());
    for id in units.into_iter().take(MOST_UNITS) {
        let (standing_before, report_before) = standing(before, &id)?;
        let (standing_after, report_after) = standing(after, &id)?;
        effect.units.push(UnitEffect {
            unit: id.to_string(),
            name: after.unit(&id)?.map(|it| it.unit.name).unwrap_or_default(),
            standing_before,
            standing_after,
            report_before,
            report_after,
            published: report_after > 0 && after.released(&id)? == Some(Release::Released),
        });
    }
    Ok(())
}

fn standing<T: Tables>(view: &View<'_, T>, id: &UnitId) -> Result<(String, u64), Fault> {
    if view.released(id)?.is_none() {
        return Ok(("absent".to_owned(), 0));
    }
    let report = view.head(id)?.map_or(0, |head| head.index.get());
    Ok((view.standing(id)?.as_str().to_owned(), report))
}

fn count(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests;
