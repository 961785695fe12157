//! A small election for development, with enough counties, precincts and satellites to show every rule.

use caucus::{
    County, CountyId, CountyWorth, Delegates, ElectionRules, Roster, Unit, UnitId, UnitKind,
};

/// Convention and state delegates of the three counties, modelled on three of Iowa's: a small, a medium
/// and a large one.
const COUNTIES: [(&str, &str, u64, u64); 3] = [
    ("C01", "Adair", 50, 4),
    ("C02", "Story", 250, 81),
    ("C03", "Polk", 700, 350),
];

/// Delegates of the precincts in turn. The first elects one delegate, so its whole room is one group.
const PRECINCT_DELEGATES: [u64; 6] = [1, 2, 3, 5, 7, 9];

/// How many people may vote in the precincts of a count, in turn.
const PRECINCT_VOTERS: [u64; 6] = [180, 420, 650, 900, 1_400, 2_300];

/// A roster of `units` units, at least one: every eighth is a satellite if the rules have a pool,
/// the others are precincts spread over three counties. The same number gives the same roster.
pub fn small_roster(units: u32, rules: &ElectionRules) -> Result<Roster, String> {
    let delegates = |number| Delegates::new(number).ok_or("a count beyond 2^53");
    let counties = COUNTIES.into_iter().map(|(id, name, convention, state)| {
        Ok(County {
            id: CountyId::parse(id).map_err(|error| error.to_string())?,
            worth: if rules.award().is_some() {
                CountyWorth::Delegates {
                    convention: delegates(convention)?,
                    state: delegates(state)?,
                }
            } else {
                CountyWorth::Votes
            },
            district: None,
            name: name.to_owned(),
        })
    });
    let pool = rules.pools().last().map(|pool| pool.id.clone());
    let sizes = if rules.award().is_some() {
        PRECINCT_DELEGATES
    } else {
        PRECINCT_VOTERS
    };
    let mut sheets = rules.sheets().map(|(id, _)| id).cycle();
    let in_turn = COUNTIES.into_iter().cycle().zip(sizes.into_iter().cycle());
    let mut list = Vec::new();
    for (number, ((county, name, ..), size)) in (1..=units).zip(in_turn.skip(1)) {
        let (letter, name, kind) =
            if let Some(pool) = pool.clone().filter(|_| number.is_multiple_of(8)) {
                ('S', "Satellite", UnitKind::Satellite { pool })
            } else {
                let kind = UnitKind::Precinct {
                    county: CountyId::parse(county).map_err(|error| error.to_string())?,
                    size: Some(size),
                    sheet: sheets.next().cloned(),
                };
                ('P', name, kind)
            };
        let id = UnitId::parse(&format!("{letter}-{number:04}")).map_err(|it| it.to_string())?;
        let name = format!("{name} {number}");
        list.push(Unit { id, kind, name });
    }
    Roster::new(counties.collect::<Result<Vec<_>, String>>()?, list)
}

#[cfg(test)]
mod tests {
    use super::*;
    use caucus::ElectionRules;

    #[test]
    fn the_small_roster_is_sound_under_the_rules_and_the_same_each_time() {
        let rules = ElectionRules::iowa_2020();
        let roster = small_roster(24, &rules).unwrap();
        assert_eq!(roster.unit_count(), 24);
        assert!(roster.unit_without_pool(&rules).is_none());
        let satellites = roster
            .units()
            .filter(|unit| matches!(unit.kind, UnitKind::Satellite { .. }))
            .count();
        assert_eq!(satellites, 3);
        assert_eq!(small_roster(24, &rules).unwrap(), roster);
    }
}
