//! Counties, precincts and satellites of a generated night, and how many people come to each.
//!
//! The precincts' numbers of delegates are distributed as in 2020: 121 precincts with one, a median of 6, one
//! precinct with 36. A few counties are large and many are small. A delegate is worth 0.03 to 0.44 state
//! delegates. All names are made up. The ids are those of Iowa's counties, so that a map can be shown.

use std::collections::BTreeMap;

use caucus::{
    County, CountyId, CountyWorth, Delegates, DistrictId, People, PoolId, Roster, Unit, UnitId,
    UnitKind,
};
use drill::Random;

use crate::night_size::NightSize;

/// The counties and units of a night.
pub(crate) struct Geography {
    pub(crate) roster: Roster,
    pub(crate) attendance: BTreeMap<UnitId, People>,
}

/// Numbers of delegates, and how many of 1,678 precincts elected each number.
const DELEGATE_COUNTS: [(u64, u64); 26] = [
    (1, 121),
    (2, 138),
    (3, 142),
    (4, 165),
    (5, 160),
    (6, 164),
    (7, 155),
    (8, 129),
    (9, 121),
    (10, 103),
    (11, 67),
    (12, 53),
    (13, 46),
    (14, 30),
    (15, 18),
    (16, 16),
    (17, 14),
    (18, 11),
    (19, 6),
    (20, 6),
    (21, 1),
    (22, 7),
    (23, 1),
    (24, 2),
    (30, 1),
    (36, 1),
];

/// The number of satellites in each pool, of 87 in total.
const POOL_SITES: [(&str, u64); 5] = [
    ("CD1", 12),
    ("CD2", 17),
    ("CD3", 20),
    ("CD4", 11),
    ("OOS", 27),
];

const NAME_PREFIXES: [&str; 11] = [
    "Ash", "Birch", "Cedar", "Elm", "Hazel", "Linden", "Maple", "Oak", "Pine", "Rowan", "Willow",
];
const NAME_SUFFIXES: [&str; 9] = [
    "brook", "dale", "field", "ford", "grove", "hill", "mont", "view", "wood",
];

/// People for one state delegate equivalent: 176,436 came for 2,152.9 in 2020.
const PEOPLE_PER_SDE: u64 = 82;

pub(crate) fn generate(seed: u64, size: &NightSize) -> Geography {
    let mut random = Random::fork(seed, "places");
    let mut counties = Vec::new();
    let mut units = Vec::new();
    let mut attendance = BTreeMap::new();
    let mut delegate_counts = draw_delegates(&mut random, size.precincts);
    for (index, precincts) in county_sizes(size).into_iter().enumerate() {
        let prefix = format!("c{:02}", index + 1);
        let delegate_counts: Vec<u64> = delegate_counts
            .drain(..precincts.min(delegate_counts.len()))
            .collect();
        let county = make_county(
            &mut random,
            index,
            size.counties,
            delegate_counts.iter().sum(),
        );
        for (number, delegates) in (1_u64..).zip(delegate_counts) {
            let unit = Unit {
                id: UnitId::parse(&format!("{prefix}-{number:03}")).expect("a short token"),
                kind: UnitKind::Precinct {
                    county: county.id.clone(),
                    size: Some(delegates),
                    sheet: None,
                },
                name: format!("{} {number}", county.name),
            };
            let (state, convention) = county.worth_ratio();
            let expected = delegates * state * PEOPLE_PER_SDE / convention;
            let attendees = (expected * random.between(600, 1400) / 1000).max(1);
            attendance.insert(unit.id.clone(), to_people(attendees));
            units.push(unit);
        }
        counties.push(county);
    }
    for (number, pool) in (1_u64..).zip(pools(size.satellites)) {
        let unit = Unit {
            id: UnitId::parse(&format!("sat-{number:03}")).expect("a short token"),
            kind: UnitKind::Satellite {
                pool: PoolId::parse(pool).expect("a pool of the rules"),
            },
            name: format!("Satellite {number}"),
        };
        attendance.insert(unit.id.clone(), to_people(satellite_size(&mut random)));
        units.push(unit);
    }
    let roster = Roster::new(counties, units).expect("every precinct's county was made");
    Geography { roster, attendance }
}

fn to_delegates(number: u64) -> Delegates {
    Delegates::new(number).expect("a small number")
}

fn to_people(number: u64) -> People {
    People::new(number).expect("a small number")
}

/// The numbers of delegates for `precincts` precincts, distributed as in 2020, in random order.
fn draw_delegates(random: &mut Random, precincts: u64) -> Vec<u64> {
    let mut counts: Vec<u64> = DELEGATE_COUNTS
        .iter()
        .flat_map(|(delegates, precincts)| (0..*precincts).map(|_| *delegates))
        .collect();
    random.shuffle(&mut counts);
    let length = usize::try_from(precincts).expect("a night fits into memory");
    counts.into_iter().cycle().take(length).collect()
}

/// The number of precincts in each county. Each county gets two if there are enough. The others are
/// distributed by weights that fall like 1/k, so that the largest county has about one in eleven.
fn county_sizes(size: &NightSize) -> Vec<usize> {
    let counties = size.counties.max(1);
    let base_size = (size.precincts / counties).min(2);
    let rest = size.precincts - base_size * counties;
    let weights: Vec<u64> = (0..counties).map(|k| 1_000_000 / (k + 3)).collect();
    let sum: u64 = weights.iter().sum();
    let mut assigned = 0;
    let mut cumulative = 0;
    let sizes = weights.iter().map(|weight| {
        cumulative += weight;
        let share = rest * cumulative / sum - assigned;
        assigned += share;
        usize::try_from(base_size + share).expect("a night fits into memory")
    });
    sizes.collect()
}

fn make_county(random: &mut Random, index: usize, counties: u64, convention: u64) -> County {
    let number = u64::try_from(index).unwrap_or_default();
    let name = NAME_PREFIXES
        .iter()
        .flat_map(|first| NAME_SUFFIXES.iter().map(move |last| (first, last)));
    let name = name
        .cycle()
        .nth(index)
        .map(|(first, last)| format!("{first}{last}"));
    // The ratio is in thousandths of a state delegate for one delegate. The second and the last county have
    // the extremes of 2020. The others are mostly in the lower half.
    let ratio = match number {
        1 => 439,
        _ if number + 1 == counties => 30,
        _ => random.between(40, 420).min(random.between(60, 430)),
    };
    let state = (convention * ratio / 1000).max(1);
    County {
        id: CountyId::parse(&county_id(number)).expect("a short token"),
        worth: CountyWorth::Delegates {
            convention: to_delegates(convention.max(1)),
            state: to_delegates(state),
        },
        district: DistrictId::parse(&(1 + number % 4).to_string()).ok(),
        name: name.unwrap_or_default(),
    }
}

/// The census gives a state's counties odd numbers. Iowa, state 19, has 99 counties.
fn county_id(number: u64) -> String {
    match number {
        0..99 => format!("19{:03}", 2 * number + 1),
        _ => format!("c{}", number + 1),
    }
}

/// The pools of `satellites` satellites, in the proportions of 2020.
fn pools(satellites: u64) -> Vec<&'static str> {
    let total = POOL_SITES.iter().map(|(_, sites)| sites).sum::<u64>();
    let mut cumulative = 0;
    let mut assigned = 0;
    let mut pools = Vec::new();
    for (pool, sites) in POOL_SITES {
        cumulative += sites;
        let share = satellites * cumulative / total - assigned;
        assigned += share;
        pools.extend((0..share).map(|_| pool));
    }
    pools
}

/// In one satellite of 22 no voter comes. Most are small, a few are large.
fn satellite_size(random: &mut Random) -> u64 {
    match random.below(22) {
        0 => 0,
        1..15 => random.between(1, 60),
        15..20 => random.between(20, 110),
        _ => random.between(90, 260),
    }
}
