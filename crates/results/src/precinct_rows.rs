//! The results of a night at one size of the log, read from one consistent state. API calls, pages, events
//! and files all encode a [`Night`] and show the same results.

use std::collections::BTreeMap;
use std::sync::Arc;

use caucus::{Basis, CountyId, ElectionRules, FindingCode, PoolId, Results, Roster};
use ledger::{
    Certification, Coverage, Fault, Release, Tables, UnitCounts, UnitView, View, WorthInputs,
};
use receipt::leaf::{Scope, StatedReason};

use crate::publication::{Figures, Head, LogHead, Mark, ShownReport, UnitRow, UnitSdes};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Visibility {
    /// Those that the publishers have released.
    Released,
    /// All that are recorded. Without an embargo anyone may read them, but they are not the published result.
    Everything,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Night {
    /// The log from which they were read.
    pub log_head: LogHead,
    /// Which reports they include.
    pub visibility: Visibility,
    /// Counties and units in force.
    pub roster: Arc<Roster>,
    pub rules: Arc<ElectionRules>,
    /// How many units have reported, are verified, under review and disputed, released or not.
    pub counts: UnitCounts,
    /// How many units are released and verified.
    pub released_verified_count: u64,
    /// The sums without the test line, one entry for each basis.
    pub results: Vec<Results>,
    /// How much of each section of a county has reported and is released.
    pub section_coverage: BTreeMap<CountyId, Coverage>,
    /// Why the publishers withhold counties.
    pub withheld_counties: BTreeMap<CountyId, StatedReason>,
    /// How much of each pool has reported and is released.
    pub pool_coverage: BTreeMap<PoolId, Coverage>,
    /// The certification by two publishers, if there is one.
    pub certification: Option<Certification>,
    /// Every unit of the roster, ascending by id. `None` if only sums were requested, which costs much less.
    pub units: Option<Vec<NightUnit>>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct NightUnit {
    /// Its standing, and the figures that may be shown.
    pub row: UnitRow,
    /// Whether the publishers have released its figures.
    pub release: Release,
    /// Why it is under review, ascending.
    pub review_codes: Vec<FindingCode>,
    /// How many other reports are recorded for it, in addition to the current one.
    pub rival_count: usize,
}

impl Night {
    /// The results with or without `with_units`. `None` before the first manifest.
    pub fn read<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
        with_units: bool,
    ) -> Result<Option<Self>, Fault> {
        let (Some(roster), Some(rules)) = (view.shared_roster()?, view.shared_rules()?) else {
            return Ok(None);
        };
        let bases = match visibility {
            Visibility::Released => Basis::ALL.as_slice(),
            // Only the numbers of released units are needed here.
            Visibility::Everything => &[Basis::Verified],
        };
        let (mut counties, mut pools, mut released_verified) = Default::default();
        let mut results = Vec::with_capacity(Basis::ALL.len());
        for released_results in view.released_results_on(bases)? {
            if released_results.results.basis == Basis::Verified {
                released_verified = released_results.unit_count;
            }
            counties = released_results.counties;
            pools = released_results.pools;
            results.push(released_results.results);
        }
        if visibility == Visibility::Everything {
            let sums = Basis::ALL.into_iter();
            let sums = sums.filter_map(|basis| view.results_for_readers(basis).transpose());
            results = sums.collect::<Result<_, _>>()?;
        }
        let units = if with_units {
            let worth_inputs = WorthInputs {
                roster: Arc::clone(&roster),
                rules: Arc::clone(&rules),
                totals: view.totals(Basis::Reported)?,
            };
            Some(NightUnit::all(view, &worth_inputs, visibility)?)
        } else {
            None
        };
        let mut withheld = BTreeMap::new();
        for county in roster.counties() {
            let gate = view.gate(&Scope::County(county.id.clone()))?;
            if let (Release::Withheld, Some(hold_leaf)) = (gate.release, gate.leaf) {
                let reason = view.public_reason_of(hold_leaf)?;
                withheld.extend(reason.map(|reason| (county.id.clone(), reason)));
            }
        }
        Ok(Some(Self {
            log_head: LogHead {
                size: view.tree_size()?,
                root: view.root()?,
            },
            visibility,
            counts: view.unit_counts()?,
            released_verified_count: released_verified,
            certification: view.certification()?,
            withheld_counties: withheld,
            results,
            section_coverage: counties,
            pool_coverage: pools,
            units,
            roster,
            rules,
        }))
    }

    pub fn results_on(&self, basis: Basis) -> Option<&Results> {
        self.results.iter().find(|results| results.basis == basis)
    }

    pub fn released_count(&self) -> u64 {
        let sections = self.section_coverage.values();
        let areas = sections.chain(self.pool_coverage.values());
        areas.map(|area| area.released).sum()
    }
}

impl NightUnit {
    fn all<T: Tables>(
        view: &View<'_, T>,
        worth_inputs: &WorthInputs,
        visibility: Visibility,
    ) -> Result<Vec<Self>, Fault> {
        let mut units = Vec::with_capacity(worth_inputs.roster.unit_count());
        for unit in worth_inputs.roster.units() {
            let unit_view = view.unit(&unit.id)?;
            units.extend(unit_view.map(|it| Self::of(it, worth_inputs, visibility)));
        }
        Ok(units)
    }

    /// A recorded unit, without figures that may not be shown.
    pub fn of(unit_view: UnitView, worth_inputs: &WorthInputs, visibility: Visibility) -> Self {
        let UnitView { unit, release, .. } = unit_view;
        let head = unit_view.head.map(|head| Head {
            leaf: head.index,
            hash: head.hash,
            seq: head.seq,
        });
        let may_show = visibility == Visibility::Everything || release == Release::Released;
        let sheet = unit_view.worksheet.zip(unit_view.recomputed_award);
        let shown_sheet = sheet.filter(|_| may_show);
        let figures = shown_sheet.map(|(worksheet, recomputed_award)| {
            let WorthInputs { roster, totals, .. } = worth_inputs;
            let rules = worth_inputs.rules.of_unit(&unit);
            let recompute = |_| worth_inputs.recomputed_sheet(&worksheet, &recomputed_award);
            let recomputed_sheet = rules.award().map(recompute);
            let sdes_of = |it| UnitSdes::from(caucus::unit_sdes(&unit, it, totals, roster, rules));
            Box::new(Figures {
                sde: sdes_of(&worksheet),
                recomputed_sde: recomputed_sheet.as_ref().map_or_default(sdes_of),
                worksheet,
                recomputed_award,
            })
        });
        let findings = unit_view.findings.iter();
        Self {
            row: UnitRow {
                unit: unit.id,
                standing: unit_view.standing,
                marks: unit_view.marks.names().filter_map(Mark::parse).collect(),
                findings: findings.map(|it| it.finding.code).collect(),
                report: match (head, figures) {
                    (None, _) => ShownReport::NotReported,
                    (Some(head), None) => ShownReport::Withheld(head),
                    (Some(head), Some(figures)) => ShownReport::Released(head, figures),
                },
            },
            release,
            review_codes: unit_view.review_codes,
            rival_count: unit_view.other_records.len(),
        }
    }
}
