//! The kind of a generated night: its rules, and a roster and sheets that match them.

use caucus::{
    Cell, ColumnId, County, CountyId, CountyWorth, DistrictId, ElectionRules, People, Roster,
    SheetRules, Unit, UnitKind, Worksheet,
};
use drill::Random;
use drill::sheets::{CandidateStrengths, cast_votes, simulate_caucus, to_worksheet};

use crate::geography::Geography;
use crate::night_size::NightSize;

/// First alignment in 2020: how many of a thousand people stood for each candidate.
/// The candidates of the count are made up.
const SUPPORT_PER_MILLE: [(&str, u64); 19] = [
    ("ames", 260),
    ("bennet", 1),
    ("best", 240),
    ("biden", 150),
    ("bloomberg", 1),
    ("buttigieg", 213),
    ("cole", 160),
    ("diaz", 120),
    ("ford", 90),
    ("gabbard", 2),
    ("hale", 70),
    ("klobuchar", 127),
    ("patrick", 1),
    ("sanders", 247),
    ("steyer", 17),
    ("uncommitted", 6),
    ("warren", 187),
    ("yang", 51),
    ("young", 50),
];

/// What people vote on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum NightKind {
    /// Delegates, by the rules of Iowa 2020.
    #[default]
    Iowa2020,
    /// Delegates, by the rules of Nevada 2020, with separate columns for early votes. One county is in two
    /// districts.
    Nevada2020,
    /// Votes for seven candidates, with a separate column for early votes. In one precinct of fifty, the
    /// number of people who may vote is unknown.
    Count,
}

impl NightKind {
    pub(crate) fn rules(self) -> ElectionRules {
        let text = match self {
            Self::Iowa2020 => return ElectionRules::iowa_2020(),
            Self::Nevada2020 => include_str!("rules/nevada-2020.txt"),
            Self::Count => include_str!("rules/count.txt"),
        };
        ElectionRules::parse(text).expect("a rule file of this crate is sound")
    }

    /// The same number of units; only Iowa had satellites.
    pub(crate) const fn adapt_size(self, scale: &NightSize) -> NightSize {
        match self {
            Self::Iowa2020 => *scale,
            Self::Nevada2020 | Self::Count => NightSize {
                precincts: scale.precincts + scale.satellites,
                satellites: 0,
                ..*scale
            },
        }
    }

    /// The roster that these rules need.
    pub(crate) fn roster(self, geography: &Geography, random: &mut Random) -> Roster {
        let Geography { roster, attendance } = geography;
        let mut counties: Vec<County> = roster.sections().cloned().collect();
        let mut units: Vec<Unit> = roster.units().cloned().collect();
        match self {
            Self::Iowa2020 => {}
            Self::Nevada2020 => split_largest_county(&mut counties, &mut units),
            Self::Count => {
                for county in &mut counties {
                    county.worth = CountyWorth::Votes;
                }
                for unit in &mut units {
                    let people = attendance.get(&unit.id).map_or(0, |people| people.get());
                    let voters = people * random.between(5, 12) + 20;
                    if let UnitKind::Precinct { size, .. } = &mut unit.kind {
                        *size = (!random.chance_per_mille(20)).then_some(voters);
                    }
                }
            }
        }
        Roster::new(counties, units).expect("every precinct's county is there")
    }

    /// A sheet that follows the rules.
    pub(crate) fn make_worksheet(
        self,
        random: &mut Random,
        rules: &SheetRules,
        unit: &Unit,
        attendees: People,
    ) -> Worksheet {
        let strengths = CandidateStrengths::from(
            SUPPORT_PER_MILLE.map(|(id, weight)| (id.parse().expect("a short token"), weight)),
        );
        match self {
            Self::Iowa2020 => simulate_caucus(random, rules, &strengths, unit, attendees).into(),
            Self::Nevada2020 => {
                let alignments = simulate_caucus(random, rules, &strengths, unit, attendees);
                to_worksheet(rules, &alignments, |number| number * random.below(70) / 100)
            }
            Self::Count => {
                let votes = cast_votes(random, rules, &strengths, attendees);
                let mut cells = vec![(Cell::total(column_id("ballots")), attendees.get())];
                for (group, number) in votes {
                    let early_votes = number * random.below(60) / 100;
                    cells.push((Cell::of(column_id("early"), &group), early_votes));
                    cells.push((Cell::of(column_id("hall"), &group), number - early_votes));
                }
                Worksheet::new(cells, Vec::new())
            }
        }
    }
}

/// Moves every other precinct of the largest county into a second entry of that county, which counts for
/// another district.
fn split_largest_county(counties: &mut Vec<County>, units: &mut [Unit]) {
    let Some(largest) = counties.first().cloned() else {
        return;
    };
    let id = format!("{}-2", largest.id);
    let second_half = County {
        id: CountyId::parse(&id).expect("a short token"),
        district: DistrictId::parse("2").ok(),
        ..largest.clone()
    };
    for unit in units.iter_mut().step_by(2) {
        if let UnitKind::Precinct { county, .. } = &mut unit.kind
            && *county == largest.id
        {
            *county = second_half.id.clone();
        }
    }
    counties.push(second_half);
}

fn column_id(id: &str) -> ColumnId {
    ColumnId::parse(id).expect("a column of these rules")
}
