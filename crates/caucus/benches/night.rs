//! Measures how long it takes to compute the totals of a night from its sheets, to add one report, and to compute what
//! can still change, at the size of 2020 and at 200,000 units.
//!
//! The times include sums and results on all three bases, but not the parsing of leaves: see ledger's bench for that.

#![expect(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a bench fails by panicking"
)]

use std::hint::black_box;

use caucus::{
    Alignments, Award, Basis, County, Delegates, ElectionRules, OpenReason, PartyDecisions, People,
    Results, Roster, Scale, Sign, Standing, Totals, Unit, UnitInput, Worksheet, award, outlook,
};
use criterion::{BatchSize, BenchmarkId, Criterion, criterion_group, criterion_main};

const SIZES: [u64; 2] = [1_765, 200_000];

/// A made-up night: 99 counties in four districts. One unit in twenty is a satellite, every fifth unit is under review,
/// and every seventh of the others is verified.
struct InventedNight {
    rules: ElectionRules,
    roster: Roster,
    sheets: Vec<(Unit, Worksheet, Standing)>,
}

impl InventedNight {
    fn of(size: u64) -> Self {
        let rules = ElectionRules::iowa_2020_published();
        let counties: Vec<County> = (0..99_u64)
            .map(|id| {
                let convention = 40 + (id * 7919) % 1_400;
                let state = 2 + (id * 31) % 90;
                let line = format!("county C{id:02} {convention} {state} {} C{id}", 1 + id % 4);
                County::parse_line(&line).unwrap()
            })
            .collect();
        let mut state = 7_u64;
        let mut random_below = move |limit: u64| {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            (state >> 33) % limit
        };
        let sheets: Vec<(Unit, Worksheet, Standing)> = (0..size)
            .map(|id| {
                let line = match id % 20 {
                    0 => format!("unit U{id:06} satellite CD{} U{id}", 1 + random_below(4)),
                    _ => format!(
                        "unit U{id:06} precinct C{:02} {} U{id}",
                        random_below(99),
                        1 + random_below(12)
                    ),
                };
                let unit = Unit::parse_line(&line).unwrap();
                let standing = match id {
                    number if number % 5 == 0 => Standing::UnderReview,
                    verified if verified % 7 == 0 => Standing::Confirmed,
                    _ => Standing::ReportedOnce,
                };
                let sizes: Vec<u64> = rules.groups().iter().map(|_| random_below(40)).collect();
                let groups = || rules.groups().iter().map(|group| group.id.clone());
                let people = || groups().zip(sizes.iter().map(|size| People::of_sum(*size)));
                let mut alignments = Alignments {
                    attendees: People::of_sum(sizes.iter().sum()),
                    first: people().collect(),
                    last: people().collect(),
                    reported_delegates: groups().map(|group| (group, Delegates::ZERO)).collect(),
                    ties: Vec::new(),
                };
                let sheet = Worksheet::from(alignments.clone());
                if let Award::Settled { by_group, .. } = award(&rules, &unit, &sheet) {
                    let awarded = groups().map(|group| {
                        let count = by_group.get(&group).copied().unwrap_or_default();
                        (group, count)
                    });
                    alignments.reported_delegates = awarded.collect();
                }
                (unit, alignments.into(), standing)
            })
            .collect();
        let roster = Roster::new(counties, sheets.iter().map(|(unit, ..)| unit.clone())).unwrap();
        Self {
            rules,
            roster,
            sheets,
        }
    }

    fn sheets(&self) -> impl Iterator<Item = (&Unit, &Worksheet, Standing)> {
        self.sheets
            .iter()
            .map(|(unit, sheet, standing)| (unit, sheet, *standing))
    }

    fn results(&self, basis: Basis) -> Results {
        Results::of(basis, &self.rules, &self.roster, self.sheets()).unwrap()
    }
}

/// Everything from the sheets: three bases, all areas, all rows.
fn recompute(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("recompute");
    group.sample_size(10);
    for size in SIZES {
        let night = InventedNight::of(size);
        group.bench_function(BenchmarkId::from_parameter(size), |bencher| {
            bencher.iter(|| Basis::ALL.map(|basis| black_box(night.results(basis))));
        });
    }
    group.finish();
}

/// One verified report more: county, district and state on three bases.
fn increment(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("increment");
    for size in SIZES {
        let night = InventedNight::of(size);
        let scale = Scale::of(night.roster.sections());
        let totals = Basis::ALL
            .map(|basis| Totals::of(basis, &night.rules, &night.roster, night.sheets()).unwrap());
        let (unit, sheet, _) = &night.sheets[1];
        let county = night.roster.sections().next().unwrap();
        let district = county.district.clone().unwrap();
        group.bench_function(BenchmarkId::from_parameter(size), |bencher| {
            let mut rows: Vec<_> = totals
                .iter()
                .map(|totals| {
                    let county = totals.counties[&county.id].clone();
                    (
                        county,
                        totals.districts[&district].clone(),
                        totals.precincts.clone(),
                    )
                })
                .collect();
            bencher.iter(|| {
                let ratio = scale.worth_in(county).unwrap();
                for (basis, (county, district, state)) in Basis::ALL.iter().zip(&mut rows) {
                    let sheet = basis
                        .sheet(&night.rules, unit, sheet, Standing::Confirmed)
                        .unwrap();
                    county.add_or_remove(&sheet, Sign::Add).unwrap();
                    district.add_or_remove(&sheet, &ratio, Sign::Add).unwrap();
                    state.add_or_remove(&sheet, &ratio, Sign::Add).unwrap();
                }
            });
        });
    }
    group.finish();
}

/// Every contest against every rival, with the questions of the nearest.
fn can_still_change(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("outlook");
    group.sample_size(10);
    for size in SIZES {
        let night = InventedNight::of(size);
        group.bench_function(BenchmarkId::from_parameter(size), |bencher| {
            bencher.iter_batched(
                || {
                    let states = night.sheets().map(|(unit, sheet, standing)| UnitInput {
                        unit,
                        worksheet: Some(sheet),
                        open_reason: (standing == Standing::UnderReview)
                            .then_some(OpenReason::UnderReview),
                    });
                    states.collect::<Vec<_>>()
                },
                |states| {
                    outlook(
                        night.rules.first_contest(),
                        &night.roster,
                        states,
                        &std::collections::BTreeMap::new(),
                        &PartyDecisions::default(),
                    )
                    .unwrap()
                },
                BatchSize::LargeInput,
            );
        });
    }
    group.finish();
}

criterion_group!(benches, recompute, increment, can_still_change);
criterion_main!(benches);
