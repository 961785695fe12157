//! The part of a result that all contests share.

use std::collections::BTreeMap;
use std::sync::Arc;

use caucus::{CountyId, ElectionId, ElectionRules, Roster, Standing};
use ledger::{Certification, Fault, Recovery, Release, RemovedUnit, Tables, View};
use receipt::ElectionKind;
use receipt::leaf::{Scope, StatedReason};
use tlog::{Hash, LeafIndex};

use crate::publication::LogHead;

/// Which reports a reader's result includes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Visibility {
    /// Those that the publishers have released.
    Released,
    /// All that are recorded. Without an embargo anyone may read them, but they are not the published result.
    Everything,
}

#[derive(Debug)]
pub struct ElectionState {
    pub log_head: LogHead,
    pub visibility: Visibility,
    pub election: ElectionId,
    pub kind: ElectionKind,
    /// SHA-256 of the rule file that the manifest names.
    pub rules_hash: Hash,
    /// The rules and the roster with all contests.
    pub whole_rules: Arc<ElectionRules>,
    pub whole_roster: Arc<Roster>,
    pub certification: Option<Certification>,
    /// The latest certification, if it has ended because one of its keys was revoked as stolen.
    pub revoked_certification: Option<LeafIndex>,
    pub recovery: Option<Recovery>,
    /// Whether the public can read only published figures, and not the log.
    pub is_embargoed: bool,
    /// Whether nothing has been published yet under that embargo.
    pub awaits_first_publication: bool,
    /// Whether that embargo allows no files, and no publication of a part.
    pub is_wholly_embargoed: bool,
    /// Why the publishers withhold counties.
    pub withheld_counties: BTreeMap<CountyId, StatedReason>,
    /// The holds that decide about a precinct.
    pub(crate) holds: Vec<Hold>,
    pub(crate) removed_units: Vec<RemovedUnit>,
    /// In the order of the whole roster.
    pub(crate) units: Vec<UnitState>,
}

#[derive(Debug)]
pub(crate) struct Hold {
    pub(crate) scope: Scope,
    pub(crate) leaf: LeafIndex,
    /// `None` if the public may not read it.
    pub(crate) reason: Option<StatedReason>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct UnitState {
    pub(crate) standing: Standing,
    pub(crate) release: Release,
    pub(crate) is_test_line: bool,
    /// Whether its figures in any contest contradict each other.
    pub(crate) is_impossible: bool,
    /// The position of the hold that withholds it.
    pub(crate) hold: Option<usize>,
}

impl ElectionState {
    /// `view` shows the whole election. `None` before the first manifest.
    pub(crate) fn read<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
    ) -> Result<Option<Self>, Fault> {
        let size = view.tree_size()?;
        let (Some(manifest), Some(roster), Some(rules)) = (
            view.manifest_at(size)?,
            view.shared_roster()?,
            view.shared_rules()?,
        ) else {
            return Ok(None);
        };
        let (units, holds) = units_and_holds(view, &roster)?;
        Ok(Some(Self {
            log_head: LogHead {
                size,
                root: view.root()?,
            },
            visibility,
            election: manifest.header.election,
            kind: manifest.kind,
            rules_hash: manifest.rules_hash,
            certification: view.certification()?,
            revoked_certification: view.revoked_certification()?,
            recovery: view.recovery()?,
            is_embargoed: view.is_embargoed()?,
            awaits_first_publication: view.awaits_first_publication()?,
            is_wholly_embargoed: view.is_wholly_embargoed()?,
            withheld_counties: withheld_counties(view, &roster)?,
            removed_units: view.removed_units()?,
            whole_rules: rules,
            whole_roster: roster,
            holds,
            units,
        }))
    }
}

fn units_and_holds<T: Tables>(
    view: &View<'_, T>,
    roster: &Roster,
) -> Result<(Vec<UnitState>, Vec<Hold>), Fault> {
    let mut units = Vec::with_capacity(roster.unit_count());
    let mut holds = Vec::new();
    let mut positions = BTreeMap::new();
    for summary in view.unit_summaries(roster)? {
        let is_test_line = roster.is_test_line(summary.unit);
        let is_withheld = summary.release == Release::Withheld && !is_test_line;
        let mut hold = None;
        if let Some((scope, leaf)) = summary.decided_by.filter(|_| is_withheld) {
            let scope = scope.of_whole_county(roster);
            let position = *positions.entry(scope.clone()).or_insert(holds.len());
            if position == holds.len() {
                let reason = view.public_reason_of(leaf)?;
                holds.push(Hold {
                    scope,
                    leaf,
                    reason,
                });
            }
            hold = Some(position);
        }
        units.push(UnitState {
            standing: summary.standing,
            release: summary.release,
            is_impossible: summary.is_impossible,
            is_test_line,
            hold,
        });
    }
    Ok((units, holds))
}

fn withheld_counties<T: Tables>(
    view: &View<'_, T>,
    roster: &Roster,
) -> Result<BTreeMap<CountyId, StatedReason>, Fault> {
    let mut reasons = BTreeMap::new();
    for county in roster.counties() {
        let gate = view.gate(&Scope::County(county.id.clone()))?;
        if let (Release::Withheld, Some(hold)) = (gate.release, gate.leaf) {
            let reason = view.public_reason_of(hold)?;
            reasons.extend(reason.map(|reason| (county.id.clone(), reason)));
        }
    }
    Ok(reasons)
}
