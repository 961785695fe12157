//! A small election for development, with enough counties, precincts and satellites to show every rule.

use caucus::{
    County, CountyId, CountyWorth, Delegates, ElectionRules, PoolId, Roster, SheetId, Unit, UnitId,
    UnitKind,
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
    let unit = |number: u32| match &pool {
        Some(pool) if number.is_multiple_of(8) => satellite(number, pool.clone()),
        Some(_) | None => precinct(number, sizes, sheets.next().cloned()),
    };
    Roster::new(
        counties.collect::<Result<Vec<_>, String>>()?,
        (1..=units).map(unit).collect::<Result<Vec<_>, String>>()?,
    )
}

fn satellite(number: u32, pool: PoolId) -> Result<Unit, String> {
    Ok(Unit {
        id: unit_id(&format!("S-{number:04}"))?,
        kind: UnitKind::Satellite { pool },
        name: format!("Satellite {number}"),
    })
}

fn precinct(number: u32, sizes: [u64; 6], sheet: Option<SheetId>) -> Result<Unit, String> {
    let index = usize::try_from(number).map_err(|error| error.to_string())?;
    let county = COUNTIES.into_iter().cycle().nth(index);
    let (county, name, ..) = county.ok_or("there are three counties")?;
    let size = sizes.into_iter().cycle().nth(index);
    Ok(Unit {
        id: unit_id(&format!("P-{number:04}"))?,
        kind: UnitKind::Precinct {
            county: CountyId::parse(county).map_err(|error| error.to_string())?,
            size,
            sheet,
        },
        name: format!("{name} {number}"),
    })
}

fn unit_id(text: &str) -> Result<UnitId, String> {
    UnitId::parse(text).map_err(|error| error.to_string())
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
