//! The effect of an act: the state before and after it, and what it leaves as it is. Commands and desks show this before
//! a signature, and ask again afterwards.

mod open_work;
mod preview_details;
mod totals;
mod warnings;

use std::collections::BTreeSet;
use std::iter::once;
use std::sync::Arc;

use caucus::{Finding, Refusal, Roster, Standing, UnitId};
use headquarters::{Headquarters, PersonNumber, SecretHash};
use ledger::{CachedValue, Fault, Preview, ReadAccess, Release, Tables, View};
use proto::v1::{
    ActEffect, ActToSign, EarlyReport, Exception, GetEffectRequest, NightState, UnitEffect,
};
use receipt::Leaf;
use receipt::leaf::{Decision, Enrol, Gate, KeyReference, Role, Scope, TotalsRef, YesNo};
use results::{ElectionResult, Summary, Visibility};
use tlog::{LeafIndex, SignatureLine, SignedNote, UnixSeconds, sha256};

use super::{early_reports, summary};
use crate::{Core, ReadError, ReadPriority};
use preview_details::PreviewDetails;
use warnings::WarningList;

const MAX_UNITS: usize = 20;

/// Each signer costs a read, and any caller can name them.
const MAX_SIGNERS: usize = 16;

#[derive(derive_more::Debug, Clone, Default)]
pub(crate) struct EffectQuery {
    /// `None` asks for the state.
    pub(crate) leaf: Option<Leaf>,
    with_exceptions: bool,
    is_unsigned: bool,
    /// The keys that have signed it or will sign it, as far as the caller names them.
    signers: Vec<KeyReference>,
    /// Whether headquarters' cards would sign it.
    pub(crate) is_for_cards: bool,
    /// The session of the desk that asks.
    #[debug(skip)]
    pub(crate) session: Option<SecretHash>,
    #[debug(skip)]
    read_request: Option<SignedNote>,
}

impl EffectQuery {
    pub(crate) fn parse(request: &GetEffectRequest) -> Result<Self, String> {
        let text = &request.text;
        let leaf = (!text.is_empty()).then(|| Leaf::parse_text(text));
        let leaf = leaf.transpose();
        let signers = request.signers.iter().take(MAX_SIGNERS);
        Ok(Self {
            leaf: leaf.map_err(|error| format!("this is not the text of an act: {error}"))?,
            with_exceptions: request.with_named,
            is_unsigned: request.is_new,
            signers: signers.filter_map(|it| KeyReference::parse(it)).collect(),
            is_for_cards: false,
            session: None,
            read_request: SignedNote::parse(request.read_request.as_bytes()).ok(),
        })
    }

    /// Whether the reason names a person on headquarters' lists. Only callers of headquarters learn that.
    fn names_listed_person<T: Tables>(&self, tables: &T, now: UnixSeconds) -> Result<bool, Fault> {
        let hq = Headquarters::new(tables, 0);
        // The key of a card outlasts the card, so desks need their session.
        let is_of_card = |line: &SignatureLine| PersonNumber::of_key(&line.name).is_some();
        let is_hq_caller = match (&self.session, &self.read_request) {
            (Some(session), _) => hq.signed_in_person(session)?.is_some(),
            (None, Some(note)) if !note.signatures().iter().any(is_of_card) => {
                View::new(tables).read_access(note, now)? == Some(ReadAccess::Everything)
            }
            (None, _) => false,
        };
        let leaf = self.leaf.as_ref().filter(|_| is_hq_caller);
        leaf.map_or(Ok(false), |leaf| hq.reason_names_person(leaf))
    }
}

/// What a node knows beside the replicated state.
struct NodeFacts<'n> {
    now: UnixSeconds,
    early_reports: Vec<EarlyReport>,
    /// When a leaf was cosigned, if this node has that checkpoint.
    recorded_at: &'n dyn Fn(LeafIndex) -> Option<UnixSeconds>,
}

/// The effect of an act on this node's state. Without an act it is the current state.
pub(crate) async fn read(
    core: &Arc<Core>,
    priority: ReadPriority,
    query: EffectQuery,
) -> Result<ActEffect, ReadError> {
    let lookup = core.read_tables(priority, move |core, tables| {
        let mut node = NodeFacts {
            now: core.clock.seconds(),
            early_reports: Vec::new(),
            recorded_at: &|index| core.disk.checkpoints.leaf_cosigned_at(index),
        };
        if matches!(query.leaf, None | Some(Leaf::Publish(_) | Leaf::Close(_))) {
            node.early_reports = early_reports::find(core, &View::new(tables))?;
        }
        compute(tables, &query, &node)
    });
    lookup.await
}

fn compute<T: Tables>(
    tables: &T,
    query: &EffectQuery,
    node: &NodeFacts<'_>,
) -> Result<ActEffect, Fault> {
    let view = View::new(tables);
    let before = cached_night_state(tables)?;
    let mut effect = ActEffect {
        tree_size: view.tree_size()?.get(),
        before: Some(before.clone()),
        after: Some(before.clone()),
        early: node.early_reports.clone(),
        ..ActEffect::default()
    };
    let names_listed_person = query.names_listed_person(tables, node.now)?;
    let Some((leaf, extra_scopes)) = plan_acts(&view, query, &mut effect)? else {
        return Ok(effect);
    };
    effect.signers = view.signers_needed(&leaf)?;
    if let Some(totals) = certified_totals(&leaf) {
        effect.totals_outdated = !view.are_totals_current(&totals)?;
    }
    let mut details = PreviewDetails::default();
    let mut to_undo = None;
    if let Some(recorded_leaf) = view.leaf_by_text(&sha256(leaf.text().as_bytes()))? {
        effect.recorded = true;
        list_units(&mut effect, &leaf, Some(recorded_leaf.index), &view, &view)?;
        if let Leaf::Ruling(_) | Leaf::Roster(_) = leaf {
            effect.summaries = summaries(&view, &leaf)?;
        }
    } else if names_listed_person {
        effect.refusal = Refusal::PrivateData.to_string();
        details.refusal = Some(Refusal::PrivateData);
    } else {
        to_undo = leaf_to_undo(&view, &leaf, node.recorded_at)?;
        effect.undoes = to_undo.map_or(0, |(_, time)| time.get());
        details = preview(tables, &leaf, &extra_scopes, &mut effect)?;
    }
    let warnings = WarningList {
        tables,
        node_facts: node,
        leaf: &leaf,
        extra_scopes: &extra_scopes,
        effect: &effect,
        before: &before,
        after: effect.after.as_ref().unwrap_or(&before),
        details: &details,
        leaf_at_risk: to_undo.map(|(index, _)| index),
        warnings: Vec::new(),
    };
    let mut warnings = warnings.finish()?;
    if !effect.recorded {
        warnings.splice(..0, warnings::signer_warning(&view, &leaf, query)?);
    }
    effect.warnings = warnings;
    Ok(effect)
}

/// Lists the acts to sign. Returns the first as it will be signed, and the scopes of the others.
fn plan_acts<T: Tables>(
    view: &View<'_, T>,
    query: &EffectQuery,
    effect: &mut ActEffect,
) -> Result<Option<(Leaf, Vec<Scope>)>, Fault> {
    let Some(mut leaf) = query.leaf.clone().filter(|_| effect.tree_size > 0) else {
        return Ok(None);
    };
    let mut extra_scopes = Vec::new();
    if let Some((gate, release)) = release_decision(&leaf) {
        let roster = view.shared_roster()?;
        let mut exceptions = view.scope_exceptions(&gate.scope, release)?;
        if query.is_unsigned {
            extra_scopes = view.other_sections(&gate.scope)?;
        }
        for section in &extra_scopes {
            exceptions.extend(view.scope_exceptions(section, release)?);
        }
        for exception in exceptions {
            effect.exceptions.push(Exception {
                name: scope_name(roster.as_deref(), &exception.scope),
                scope: exception.scope.to_string(),
                reported: exception.reported,
            });
            let decided_by = view.gate(&exception.scope)?.leaf;
            let is_seen = || decided_by.map_or(Ok(true), |it| view.signers_have_seen(&leaf, it));
            if query.with_exceptions && (query.is_unsigned || is_seen()?) {
                extra_scopes.push(exception.scope);
            }
        }
    }
    // Scopes sort from wide to narrow. An interrupted emergency stop has then withheld the most.
    extra_scopes.sort_unstable();
    let last_seen_leaf = view.leaf_to_name(&leaf, &extra_scopes)?.hash;
    let own_scope = release_decision(&leaf).map(|(gate, _)| gate.scope.to_string());
    let scopes =
        once(own_scope.unwrap_or_default()).chain(extra_scopes.iter().map(Scope::to_string));
    let acts = scopes.map(|scope| ActToSign {
        scope,
        leaf: last_seen_leaf.to_hex(),
    });
    effect.acts = acts.collect();
    if query.is_unsigned {
        leaf = leaf.naming_seen_leaf(&last_seen_leaf);
    }
    Ok(Some((leaf, extra_scopes)))
}

/// Adds the state after an act, and after the same act for the scopes `extra_scopes`. Returns the refusal if there is one.
fn preview<T: Tables>(
    tables: &T,
    leaf: &Leaf,
    extra_scopes: &[Scope],
    effect: &mut ActEffect,
) -> Result<PreviewDetails, Fault> {
    let view = View::new(tables);
    let mut details = PreviewDetails::default();
    if let Leaf::Enrol(enrol) = leaf {
        effect.other_keys = other_keys(&view, enrol)?;
    }
    match ledger::as_if_signed(tables, leaf)? {
        Preview::Recorded(tables_after) => {
            let release = release_decision(leaf).map_or(Release::Withheld, |(_, release)| release);
            let overlay = ledger::as_if_gates_set(&tables_after, extra_scopes, release)?;
            let after = View::new(&overlay);
            let index = LeafIndex::new(effect.tree_size);
            effect.after = Some(match (leaf, effect.before.clone()) {
                (Leaf::Enrol(_), Some(before)) => with_key_counts(before, &after)?,
                _ => night_state(&after)?,
            });
            list_units(effect, leaf, Some(index), &view, &after)?;
            if let Leaf::Review(_)
            | Leaf::Recanvass(_)
            | Leaf::Recount(_)
            | Leaf::CellCorrection(_)
            | Leaf::Void(_)
            | Leaf::Submission(_) = leaf
                && let Some(unit) = leaf.unit()
            {
                let results = both_results(Visibility::Everything, &view, &after)?;
                if let Some((results, unit_view)) = results.zip(after.unit(unit)?) {
                    totals::compare(effect, Some(&unit_view.unit), &results);
                }
                details = PreviewDetails::compare_unit(unit, &view, &after)?;
                let broken_rules = details.broken_rules.iter();
                effect.broken_rules = broken_rules.map(Finding::for_headquarters).collect();
            } else if let Some(visibility) = totals_to_show(leaf)
                && let Some(results) = both_results(visibility, &view, &after)?
            {
                totals::add_contests(effect, &results);
            } else if certified_totals(leaf).is_some() {
                effect.summaries = summaries(&after, leaf)?;
            } else if !leaves_outcomes_alone(leaf)
                && let Some(results) = both_results(Visibility::Everything, &view, &after)?
            {
                totals::compare(effect, None, &results);
            }
        }
        Preview::Refused(refusal) => {
            effect.refusal = refusal.to_string();
            details.refusal = Some(refusal);
        }
        Preview::Unknown => list_units(effect, leaf, None, &view, &view)?,
    }
    Ok(details)
}

/// The outcome of a ruling's contest, and for other acts those of all contests.
fn summaries<T: Tables>(view: &View<'_, T>, leaf: &Leaf) -> Result<Vec<proto::v1::Summary>, Fault> {
    let contest = if let Leaf::Ruling(ruling) = leaf {
        ruling.contest
    } else {
        None
    };
    let result = ElectionResult::read(&view.of_contest(contest), Visibility::Everything)?;
    let contests = result.iter().flat_map(ElectionResult::contests);
    Ok(contests.map(|it| summary::of_contest(it)).collect())
}

fn both_results<B: Tables, A: Tables>(
    visibility: Visibility,
    before: &View<'_, B>,
    after: &View<'_, A>,
) -> Result<Option<[ElectionResult; 2]>, Fault> {
    let before = ElectionResult::read(before, visibility)?;
    Ok(before
        .zip(ElectionResult::read(after, visibility)?)
        .map(Into::into))
}

/// A publication and a hold show the published totals, and a close all.
fn totals_to_show(leaf: &Leaf) -> Option<Visibility> {
    let is_close = matches!(leaf, Leaf::Close(close) if close.certified_totals().is_none());
    let published = release_decision(leaf).map(|_| Visibility::Released);
    published.or_else(|| is_close.then_some(Visibility::Everything))
}

/// Any other act can move delegates, seats or the lead without changing a figure, as a withdrawal does.
const fn leaves_outcomes_alone(leaf: &Leaf) -> bool {
    matches!(
        leaf,
        Leaf::Enrol(_) | Leaf::Vouchers(_) | Leaf::Dispute(_) | Leaf::Answer(_)
    )
}

/// Computing the state reads every precinct, and registrars preview the enrolment of each volunteer in turn.
fn cached_night_state<T: Tables>(tables: &T) -> Result<NightState, Fault> {
    let view = View::new(tables);
    let digest = view.leaf_digest(view.tree_size()?)?.map(|it| it.to_hex());
    let level = view.rule_level()?.get();
    let key = sha256(format!("night state {} {level}", digest.unwrap_or_default()).as_bytes());
    if let Some(Ok(cached)) = tables.recall(&key).map(Arc::downcast) {
        return Ok(Arc::unwrap_or_clone(cached));
    }
    let state = night_state(&view)?;
    let cached: CachedValue = Arc::new(state.clone());
    tables.remember(&key, &cached);
    Ok(state)
}

fn night_state<T: Tables>(view: &View<'_, T>) -> Result<NightState, Fault> {
    let Some(summary) = Summary::read(view, Visibility::Released)? else {
        let certification = "none".to_owned();
        return Ok(NightState {
            certification,
            ..NightState::default()
        });
    };
    let count_with = |standing| {
        to_u64(
            summary
                .precincts()
                .filter(|it| it.standing == standing)
                .count(),
        )
    };
    let progress = summary.progress;
    let certification = match summary.state.certification {
        None => "none",
        Some(certification) if certification.has_changed_since => "corrected",
        Some(_) => "certified",
    };
    let state = NightState {
        units: progress.units,
        reported: progress.units.saturating_sub(progress.not_reported),
        verified: count_with(Standing::Confirmed),
        published: progress.included_count(),
        official: summary.official.as_str().to_owned(),
        under_review: count_with(Standing::UnderReview),
        embargoed: summary.state.is_embargoed,
        closed: view.first_close()?.is_some(),
        shows_reports: view.gate(&Scope::All)?.release == Release::Released,
        certification: certification.to_owned(),
        ..NightState::default()
    };
    with_key_counts(state, view)
}

fn with_key_counts<T: Tables>(state: NightState, view: &View<'_, T>) -> Result<NightState, Fault> {
    let rules = view.shared_rules()?;
    let roles = rules.iter().flat_map(|rules| Role::of_rules(rules));
    let keys = roles.map(|role| Ok((role.to_string(), to_u64(view.keys_of_role(role)?.len()))));
    let keys = keys.collect::<Result<_, Fault>>()?;
    Ok(NightState { keys, ..state })
}

const fn release_decision(leaf: &Leaf) -> Option<(&Gate, Release)> {
    if let Leaf::Publish(gate) = leaf {
        Some((gate, Release::Released))
    } else if let Leaf::Hold(gate) = leaf {
        Some((gate, Release::Withheld))
    } else {
        None
    }
}

fn certified_totals(leaf: &Leaf) -> Option<TotalsRef> {
    if let Leaf::Close(close) = leaf {
        close.certified_totals()
    } else {
        None
    }
}

/// The newest act or record that `leaf` would undo, and when it was recorded, unless its signers had seen it. If `leaf`
/// names no leaf, times decide. An act's own time is only that of its first signature; it counts where this node lacks
/// the checkpoint.
fn leaf_to_undo<T: Tables>(
    view: &View<'_, T>,
    leaf: &Leaf,
    recorded_at: &dyn Fn(LeafIndex) -> Option<UnixSeconds>,
) -> Result<Option<(LeafIndex, UnixSeconds)>, Fault> {
    let newest = match (settled_unit(leaf), release_decision(leaf)) {
        (Some(unit), _) => newest_record(view, unit)?,
        (None, Some((gate, release))) => {
            view.overruled_acts(&gate.scope, release)?.into_iter().max()
        }
        (None, None) => None,
    };
    let (Some(newest), Some(header)) = (newest, leaf.header()) else {
        return Ok(None);
    };
    let time = recorded_at(newest).or(early_reports::claimed_time(view, newest)?);
    let last_seen_leaf = view.leaf_named_by(leaf)?;
    let is_later = |time: &UnixSeconds| match last_seen_leaf {
        Some(last_seen_leaf) => newest > last_seen_leaf,
        // Within one second the order is unknown, and withholding is the safe side.
        None => *time > header.time || *time == header.time && matches!(leaf, Leaf::Publish(_)),
    };
    Ok(time.filter(is_later).map(|time| (newest, time)))
}

fn settled_unit(leaf: &Leaf) -> Option<&UnitId> {
    if let Leaf::Recanvass(recount) | Leaf::Recount(recount) = leaf {
        (recount.adopt == YesNo::Yes).then_some(&recount.unit)
    } else if let Leaf::CellCorrection(correction) = leaf {
        Some(&correction.unit)
    } else if let Leaf::Review(review) = leaf {
        matches!(review.decision, Decision::Accept | Decision::Take(_)).then_some(&review.unit)
    } else {
        None
    }
}

/// The newest of a unit's current report, its rivals and its second entries.
fn newest_record<T: Tables>(view: &View<'_, T>, unit: &UnitId) -> Result<Option<LeafIndex>, Fault> {
    Ok(view.unit(unit)?.and_then(|unit| {
        let rivals = unit.other_records.iter().map(|rival| rival.leaf.index);
        let second_entries = unit.attests.iter().map(|attest| attest.leaf);
        let head = unit.head.map(|head| head.index);
        rivals.chain(second_entries).chain(head).max()
    }))
}

fn other_keys<T: Tables>(view: &View<'_, T>, enrol: &Enrol) -> Result<Vec<String>, Fault> {
    let mut keys = view.keys_in_force_named(enrol.key.name().as_str())?;
    keys.retain(|key| key.id != enrol.key.id() && Some(key) != enrol.replaces.as_ref());
    Ok(keys.iter().map(|key| key.id.to_string()).collect())
}

fn scope_name(roster: Option<&Roster>, scope: &Scope) -> String {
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
    let changed_units = changes.into_iter().flatten().map(|change| change.unit);
    let units: BTreeSet<UnitId> = changed_units.chain(leaf.unit().cloned()).collect();
    effect.unit_count = to_u64(units.len());
    for id in units.into_iter().take(MAX_UNITS) {
        let (standing_before, report_before) = unit_state(before, &id)?;
        let (standing_after, report_after) = unit_state(after, &id)?;
        effect.units.push(UnitEffect {
            unit: id.to_string(),
            name: after.unit(&id)?.map_or_default(|it| it.unit.name),
            standing_before,
            standing_after,
            report_before,
            report_after,
            published: report_after > 0 && after.release_of(&id)? == Some(Release::Released),
        });
    }
    Ok(())
}

fn unit_state<T: Tables>(view: &View<'_, T>, id: &UnitId) -> Result<(String, u64), Fault> {
    if view.release_of(id)?.is_none() {
        return Ok(("absent".to_owned(), 0));
    }
    let report = view.head(id)?.map_or(0, |head| head.index.get());
    Ok((view.standing(id)?.as_str().to_owned(), report))
}

fn to_u64(number: usize) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests;
