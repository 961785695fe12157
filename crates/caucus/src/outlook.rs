//! Computes whether the open questions can still change the leader of a contest, in the whole and in each district.
//!
//! A question is open if a unit is under review, disputed or without a report, or if its sheet does not record a game
//! of chance that was due. The size of a question is the most that its answer can take from a leader's margin over a
//! rival:
//!
//! ```text
//! precinct   its whole result goes to the rival: n(leader) - n(rival) + max(D, Σn), where D are its delegates, or in a
//!            count the people who may vote there; if that number is unknown or 0, there is no bound
//! claims     open records state other figures: each of their numbers may be right, or the current one
//! chance     the leader may lose and the rival may gain: at most one delegate each
//! pool       an open site's attendance is unknown, so the whole pool may go to the rival;
//!            this is counted once for the pool and shown with each open site
//! ```
//! The bounds are valid for every answer that awards no more delegates than the unit elects, or exceeds that number by
//! no greater proportion than its sheet already does. A unit that has reported, and is neither under review nor
//! disputed, counts as answered. So *decided* is about these questions, and not about errors that have not been noticed
//! yet.
//!
//! The cost grows with units times groups: whole numbers for each unit, fractions for each county.

mod delegate_bounds;
mod open_questions;
// Extends the outlook of first place to the seats, the threshold and the national delegates.
mod prospect;
mod vote_bounds;

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::basis::Basis;
use crate::delegates::delegates_to_elect;
use crate::id::{CountyId, DistrictId, GroupId, PoolId, UnitId};
use crate::quantity::Delegates;
use crate::ranking::Ranking;
use crate::results::Results;
use crate::roster::{County, Roster, Unit, UnitKind};
use crate::rules::{ContestRules, SheetRules};
use crate::ruling::PartyDecisions;
use crate::scale::{Scale, ScaledScore, ScaledWorth};
use crate::sde::Score;
use crate::standing::Standing;
use crate::sum_row::TotalsError;
use crate::totals::Totals;
use crate::worksheet::Worksheet;
pub use open_questions::Claims;
use open_questions::{ClaimsByUnit, OpenPool, OpenUnit, max_pool_worth};
pub use prospect::lead_and_delegates_can_change;

/// A unit of the roster and its current state.
#[derive(Debug, Clone, Copy)]
pub struct UnitInput<'a> {
    pub unit: &'a Unit,
    /// The figures that count for it. `None` if it has not reported.
    pub worksheet: Option<&'a Worksheet>,
    /// Why its figures may change. A missing sheet and an unrecorded game of chance are found without it.
    pub open_reason: Option<OpenReason>,
}

/// Why a unit's figures may still change, in the order in which sentences name the reasons.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OpenReason {
    /// It has not reported.
    Missing,
    /// In the canvass: its figures were not checked against paper.
    PaperUnchecked,
    /// It has reported, but its figures are not shown.
    Unpublished,
    /// It is under review, or its figures cannot be right.
    UnderReview,
    Disputed,
    /// A signed record has other figures, and no reviewer has settled it.
    Contradicted,
    /// A game of chance was due and is not recorded.
    UnrecordedChance,
}

impl OpenReason {
    /// What a sentence calls `count` of these.
    pub const fn noun(self, count: u64) -> &'static str {
        let (singular, plural) = match self {
            Self::Missing => ("missing precinct", "missing precincts"),
            Self::PaperUnchecked => ("unchecked precinct", "unchecked precincts"),
            Self::Unpublished => ("unpublished precinct", "unpublished precincts"),
            Self::UnderReview => ("precinct under review", "precincts under review"),
            Self::Disputed => ("disputed precinct", "disputed precincts"),
            Self::Contradicted => (
                "precinct with other signed figures",
                "precincts with other signed figures",
            ),
            Self::UnrecordedChance => ("unrecorded game of chance", "unrecorded games of chance"),
        };
        if count == 1 { singular } else { plural }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum OutlookArea {
    Statewide,
    /// A district's precincts and pools.
    District(DistrictId),
}

/// Whether the open questions can still overturn a margin.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Decision {
    /// However they are answered, the leader stays ahead.
    Decided,
    /// Some answer can change the leader, or make a tie. Equal totals are never decided.
    NotDecidableYet,
}

impl Decision {
    const fn decided_if(is_decided: bool) -> Self {
        if is_decided {
            Self::Decided
        } else {
            Self::NotDecidableYet
        }
    }
}

/// How much is open, by reason, in state delegate equivalents.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SwingByReason {
    /// Units under review, and pools with such a site.
    pub under_review: Score,
    pub disputed: Score,
    pub missing: Score,
    /// Games of chance that are not recorded.
    pub unrecorded_chance: Score,
}

/// A group behind the leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rival {
    pub group: GroupId,
    /// How far it is behind.
    pub margin: Score,
    /// How much of that the open questions can take, at most.
    pub swing_by_reason: SwingByReason,
    pub decision: Decision,
}

/// An open question and how much of the margin to the nearest rival it can take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OpenQuestion {
    pub unit: UnitId,
    /// Why it is open. Without a sheet it is [`OpenReason::Missing`].
    pub reason: OpenReason,
    /// Its size. Sites with `pool` have the pool's, which all of them share.
    pub max_swing: Score,
    /// The pool that moves as a whole with this site.
    pub pool: Option<PoolId>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outlook {
    pub area: OutlookArea,
    /// The group with the most equivalents; of equal ones the first. It leads only if [`Outlook::tied_leaders`] is empty.
    pub leader: GroupId,
    /// All other groups, the smallest margin first.
    pub rivals: Vec<Rival>,
    /// Decided if no rival can overtake the leader, and neither can the write-ins.
    pub lead_decision: Decision,
    /// The open questions, the largest first, sized against the rival that is nearest to overtaking.
    pub questions: Vec<OpenQuestion>,
    /// How many of them have no bound, because it is not known how many people may vote there. While there are any,
    /// nothing is decided. Their effect is given as 0.
    pub unbounded_count: u64,
    /// Whether the seats, the threshold and the delegates are decided. `None` if first place is the whole outcome, as in
    /// a district. Otherwise the questions are sized against the last seat or the threshold.
    pub outcome_decision: Option<Decision>,
    /// Whether an answer to the open questions can change the outcome. A tie that none can break is undecided, but
    /// cannot change.
    pub can_change: bool,
}

impl Outlook {
    /// The decision that people read.
    pub fn outcome_decision(&self) -> Decision {
        self.outcome_decision.unwrap_or(self.lead_decision)
    }

    /// The groups that share the largest total; empty if one group leads.
    pub fn tied_leaders(&self) -> Vec<&GroupId> {
        let tied_rivals = self.rivals.iter().filter(|it| it.margin == Score::zero());
        let mut tied_groups: Vec<&GroupId> = tied_rivals.map(|rival| &rival.group).collect();
        if !tied_groups.is_empty() {
            tied_groups.insert(0, &self.leader);
        }
        tied_groups
    }
}

/// The outlook of the reported results: the whole contest first, then its districts. `units` are all units of the
/// roster, each once, and `claims` those of open records.
pub fn outlook<'a>(
    rules: &ContestRules,
    roster: &Roster,
    units: impl IntoIterator<Item = UnitInput<'a>>,
    claims: &ClaimsByUnit,
    decisions: &PartyDecisions,
) -> Result<Vec<Outlook>, TotalsError> {
    let units: Vec<UnitInput<'a>> = units.into_iter().collect();
    let scale = Scale::of(roster.sections());
    let totals = reported_totals(rules, roster, &units)?;
    let results = totals.results(Basis::Reported, roster.sections(), rules, &scale)?;
    let results = results.for_readers(roster);
    let input = OutlookInput::new((rules, roster, &scale), &totals, &results, (&units, claims));
    let districts = input.districts();
    let mut areas = alloc::vec![OutlookArea::Statewide];
    areas.extend(districts.into_iter().cloned().map(OutlookArea::District));
    let outlooks = areas.into_iter().filter_map(|area| input.first_place(area));
    Ok(outlooks
        .map(|outlook| input.with_outcome(outlook, decisions))
        .collect())
}

fn reported_totals(
    rules: &SheetRules,
    roster: &Roster,
    units: &[UnitInput<'_>],
) -> Result<Totals, TotalsError> {
    // On this basis the standing of a sheet does not matter.
    let sheets = units
        .iter()
        .filter_map(|it| Some((it.unit, it.worksheet?, Standing::ReportedOnce)));
    Totals::of(Basis::Reported, rules, roster, sheets)
}

impl SwingByReason {
    pub fn total(&self) -> Score {
        let contested_units = self.under_review.plus(&self.disputed);
        contested_units
            .plus(&self.missing)
            .plus(&self.unrecorded_chance)
    }

    fn add(&mut self, kind: OpenReason, size: &Score) {
        let sum = match kind {
            OpenReason::UnderReview => &mut self.under_review,
            OpenReason::Disputed | OpenReason::Contradicted | OpenReason::PaperUnchecked => {
                &mut self.disputed
            }
            OpenReason::Missing | OpenReason::Unpublished => &mut self.missing,
            OpenReason::UnrecordedChance => &mut self.unrecorded_chance,
        };
        *sum = sum.plus(size);
    }
}

type OpenCounty<'a> = (&'a County, Option<ScaledWorth>, Vec<OpenUnit<'a>>);

/// The data that all contests share.
struct OutlookInput<'a> {
    rules: &'a ContestRules,
    roster: &'a Roster,
    scale: &'a Scale,
    totals: &'a Totals,
    results: &'a Results,
    counties: BTreeMap<&'a CountyId, OpenCounty<'a>>,
    pools: Vec<OpenPool<'a>>,
}

impl<'a> OutlookInput<'a> {
    fn new(
        (rules, roster, scale): (&'a ContestRules, &'a Roster, &'a Scale),
        totals: &'a Totals,
        results: &'a Results,
        (units, claims): (&[UnitInput<'a>], &ClaimsByUnit),
    ) -> Self {
        let counties = roster.sections();
        let mut counties: BTreeMap<_, _> = counties
            .map(|county| (&county.id, (county, scale.worth_in(county), Vec::new())))
            .collect();
        let pools = rules.pools().iter();
        let mut pools: Vec<OpenPool<'a>> = pools
            .map(|pool| OpenPool {
                pool,
                rows: results.pools.get(&pool.id).map(Vec::as_slice),
                max_worth: Score::of_number(pool.worth.get()),
                units: Vec::new(),
            })
            .collect();
        for input in units {
            match &input.unit.kind {
                UnitKind::Precinct { county, .. } => {
                    if let Some((_, _, open)) = counties.get_mut(county) {
                        open.extend(OpenUnit::new(rules, input, claims));
                    }
                }
                UnitKind::Satellite { pool: id } => {
                    let Some(pool) = pools.iter_mut().find(|pool| pool.pool.id == *id) else {
                        continue;
                    };
                    pool.max_worth =
                        max_pool_worth(rules, pool.pool, input).max(pool.max_worth.clone());
                    pool.units.extend(OpenUnit::new(rules, input, claims));
                }
            }
        }
        Self {
            rules,
            roster,
            scale,
            totals,
            results,
            counties,
            pools,
        }
    }

    fn districts(&self) -> alloc::collections::BTreeSet<&DistrictId> {
        let counties = self.counties.values();
        let counties = counties.filter_map(|(county, ..)| county.district.as_ref());
        let pools = self.pools.iter();
        counties
            .chain(pools.filter_map(|pool| pool.pool.district.as_ref()))
            .collect()
    }

    /// The outlook of first place alone. [`Self::with_outcome`] completes it.
    fn first_place(&self, area: OutlookArea) -> Option<Outlook> {
        let rows = match &area {
            OutlookArea::Statewide => Some(&self.results.statewide),
            OutlookArea::District(id) => self.results.districts.get(id),
        };
        let ranking = Ranking::of(self.rules, rows.map_or(&[], Vec::as_slice), &[]);
        let (top, trailing) = ranking.candidates().split_first()?;
        let leader = top.group_index;
        let unbounded_count = self.count_unbounded(&area);
        let rivals = trailing.iter().map(|line| {
            let margin = top.total.minus(&line.total).unwrap_or_default();
            let open = self.open_sizes(&area, leader, line.group_index);
            let decision = Decision::decided_if(unbounded_count == 0 && margin > open.total());
            let group = line.group.clone();
            let rival = Rival {
                group,
                margin,
                swing_by_reason: open,
                decision,
            };
            (line.group_index, rival)
        });
        let rivals: Vec<(usize, Rival)> = rivals.collect();
        let nearest = rivals.iter().min_by(|(index, one), (next, other)| {
            let adjusted_margin =
                |one: &Rival, other: &Rival| one.margin.plus(&other.swing_by_reason.total());
            let by_distance = adjusted_margin(one, other).cmp(&adjusted_margin(other, one));
            by_distance.then(index.cmp(next))
        });
        let questions = nearest.map(|(index, _)| self.questions(&area, leader, *index));
        let is_decided = |(_, rival): &(usize, Rival)| rival.decision == Decision::Decided;
        Some(Outlook {
            leader: top.group.clone(),
            lead_decision: Decision::decided_if(rivals.iter().all(is_decided)),
            rivals: rivals.into_iter().map(|(_, rival)| rival).collect(),
            questions: questions.unwrap_or_default(),
            unbounded_count,
            area,
            outcome_decision: None,
            can_change: false,
        })
    }

    /// How many precincts have an open question without a bound.
    fn count_unbounded(&self, area: &OutlookArea) -> u64 {
        let units = self.counties_of(area).flat_map(|(_, _, units)| units);
        let units = units.filter(|unit| unit.is_unbounded()).count();
        u64::try_from(units).unwrap_or(u64::MAX)
    }

    /// How much the open questions of a contest can take from the margin between two groups.
    fn open_sizes(&self, area: &OutlookArea, leader: usize, rival: usize) -> SwingByReason {
        let mut precincts: BTreeMap<OpenReason, ScaledScore> = BTreeMap::new();
        for (_, ratio, units) in self.counties_of(area) {
            let Some(ratio) = ratio else {
                continue;
            };
            let mut delegates: BTreeMap<OpenReason, u64> = BTreeMap::new();
            for unit in units {
                let sum = delegates.entry(unit.reason).or_default();
                *sum = sum.saturating_add(unit.swing(leader, rival));
            }
            for (kind, delegates) in delegates.into_iter().filter(|(_, sum)| *sum > 0) {
                let sum = precincts.entry(kind).or_default();
                *sum = sum.plus(&ratio.times(Delegates::of_sum(delegates)));
            }
        }
        let mut sizes = SwingByReason::default();
        for (kind, sum) in precincts {
            sizes.add(kind, &self.scale.sde(&sum));
        }
        for pool in self.pools_of(area) {
            match pool.why_attendance_is_open() {
                Some(kind) => sizes.add(kind, &pool.swing(leader, rival)),
                None => {
                    for unit in &pool.units {
                        sizes.add(unit.reason, &self.site_swing(pool, unit, leader, rival));
                    }
                }
            }
        }
        sizes
    }

    fn counties_of(&self, area: &OutlookArea) -> impl Iterator<Item = &OpenCounty<'a>> {
        let counties = self.counties.values();
        counties.filter(|(county, ..)| area.includes(county.district.as_ref()))
    }

    fn pools_of(&self, area: &OutlookArea) -> impl Iterator<Item = &OpenPool<'a>> {
        let pools = self.pools.iter();
        pools.filter(|pool| area.includes(pool.pool.district.as_ref()))
    }

    /// The open questions of a contest with their sizes, the largest first.
    fn questions(&self, area: &OutlookArea, leader: usize, rival: usize) -> Vec<OpenQuestion> {
        let mut questions = Vec::new();
        let mut add_question = |unit: &OpenUnit<'_>, max_swing: Score, pool: Option<&PoolId>| {
            if max_swing > Score::zero() || unit.is_unbounded() {
                questions.push(OpenQuestion {
                    unit: unit.unit.id.clone(),
                    reason: unit.reason,
                    max_swing,
                    pool: pool.cloned(),
                });
            }
        };
        for (county, _, units) in self.counties_of(area) {
            for unit in units {
                let delegates = Delegates::of_sum(unit.swing(leader, rival));
                add_question(unit, county.worth_of(delegates), None);
            }
        }
        for pool in self.pools_of(area) {
            let pool_swing = pool
                .why_attendance_is_open()
                .map(|_| pool.swing(leader, rival));
            for unit in &pool.units {
                match &pool_swing {
                    // If only a game of chance is open, the site's attendance is known, and the site does not move the
                    // pool.
                    Some(_) if unit.reason == OpenReason::UnrecordedChance => {}
                    Some(pool_swing) => add_question(unit, pool_swing.clone(), Some(&pool.pool.id)),
                    None => add_question(unit, self.site_swing(pool, unit, leader, rival), None),
                }
            }
        }
        questions.sort_by(|one, other| {
            let by_size = other.max_swing.cmp(&one.max_swing);
            by_size.then_with(|| one.unit.cmp(&other.unit))
        });
        questions
    }

    /// How much a game of chance can change at a site whose pool's attendance is known.
    fn site_swing(
        &self,
        pool: &OpenPool<'_>,
        unit: &OpenUnit<'_>,
        leader: usize,
        rival: usize,
    ) -> Score {
        let total = self.totals.pools.get(&pool.pool.id);
        let (Some(worksheet), Some(total)) = (unit.worksheet, total) else {
            return Score::zero();
        };
        let attendees = self.rules.attendees(worksheet);
        Score::satellite(
            pool.pool.worth,
            attendees,
            total.attendees,
            Delegates::of_sum(unit.swing(leader, rival)),
            delegates_to_elect(self.rules, unit.unit, attendees),
        )
    }
}

impl OutlookArea {
    fn includes(&self, district: Option<&DistrictId>) -> bool {
        match self {
            Self::Statewide => true,
            Self::District(id) => district == Some(id),
        }
    }
}
