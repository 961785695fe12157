//! Finds the precinct that a person has named on the command line.

use caucus::{Roster, Unit, UnitId};
use files::text::words;

use super::{CliError, CliResult, Exit, SigningSession, warn};

const MAX_LISTED: usize = 8;

/// The id for an id or a name, which may have its county before or behind it. An id that the roster lacks is returned
/// too, because registrars may have added it.
pub(crate) fn unit_id(roster: &Roster, input: &str) -> CliResult<UnitId> {
    let as_id = UnitId::parse(input).ok();
    if let Some(unit) = as_id.as_ref().and_then(|id| roster.unit(id)) {
        return Ok(unit.id.clone());
    }
    // A hyphen in place of a space is a guess at an id.
    let is_guessed_id = |unit: &Unit| {
        as_id.is_some() && input.contains('-') && !unit.name.eq_ignore_ascii_case(input)
    };
    let input_words = words(input);
    let is_named = |unit: &&Unit| {
        let name = words(&unit.name);
        let county = words(roster.county_of(unit).map_or("", |it| &it.name));
        let with_county = [[&name[..], &county].concat(), [&county[..], &name].concat()];
        !is_guessed_id(unit) && (name == input_words || with_county.contains(&input_words))
    };
    match roster.units().filter(is_named).collect::<Vec<_>>()[..] {
        [unit] => Ok(unit.id.clone()),
        [] => as_id.ok_or_else(|| unknown_unit(roster, input, Exit::Usage)),
        ref several => {
            let what = format!("more than one precinct is called `{input}`");
            let labels = labels(several.iter().copied());
            Err(CliError::usage(what).advise(format!("add its county, or give its id: {labels}")))
        }
    }
}

pub(crate) fn unit_ids(roster: &Roster, inputs: &[String]) -> CliResult<Vec<UnitId>> {
    inputs.iter().map(|it| unit_id(roster, it)).collect()
}

fn unknown_unit(roster: &Roster, input: &str, exit: Exit) -> CliError {
    let input_words = words(input);
    let is_similar = |unit: &&Unit| {
        let unit_words = words(&format!("{} {}", unit.id, unit.name));
        input_words.iter().all(|it| unit_words.contains(it))
    };
    let advice = match labels(roster.units().filter(is_similar)).as_str() {
        "" => "`tally election show --units` lists the names and ids".to_owned(),
        similar => format!("did you mean {similar}?"),
    };
    let what = format!("there is no precinct `{input}`; nothing was signed");
    CliError::new(exit, what).advise(advice)
}

fn labels<'u>(units: impl Iterator<Item = &'u Unit>) -> String {
    let label = |unit: &Unit| format!("`{}` ({})", unit.id, unit.name);
    let labels: Vec<String> = units.take(MAX_LISTED).map(label).collect();
    caucus::list_in_words(&labels, "or")
}

impl SigningSession {
    /// As [`unit_id`], but refuses a unit that the nodes do not know either. Without their answer it only warns.
    pub(crate) async fn unit_id(&self, input: &str) -> CliResult<UnitId> {
        let roster = self.election.latest_version().roster();
        let id = unit_id(roster, input)?;
        if roster.unit(&id).is_some() {
            return Ok(id);
        }
        if let Some(connections) = self.reachable_connections()
            && let Ok(None) = connections.unit_trace(&id, false).await
        {
            return Err(unknown_unit(roster, input, Exit::Refused));
        }
        warn(&format!(
            "`{id}` is not on the roster of the bundle; that is right only if it was added tonight"
        ));
        Ok(id)
    }

    pub(crate) async fn optional_unit_id(&self, input: Option<&str>) -> CliResult<Option<UnitId>> {
        match input {
            Some(input) => self.unit_id(input).await.map(Some),
            None => Ok(None),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unit_id_takes_an_id_or_a_name_that_one_precinct_has() {
        let roster = "precinct-tally/roster/v1\ncounty ash - - - Ash\ncounty elm - - - Elm\n\
            unit a precinct ash - Doña Ana\nunit b precinct ash - Hall\nunit c precinct elm - Hall\nunit d precinct elm - a\n";
        let roster = Roster::parse(roster).unwrap();
        for (input, expected) in [
            ("dona ana", Some("a")),
            ("a", Some("a")),
            ("Hall, Elm", Some("c")),
            ("Ash: hall", Some("b")),
            ("added-later", Some("added-later")),
            ("Hall", None),
            ("Old Mill", None),
        ] {
            let id = unit_id(&roster, input).ok();
            assert_eq!(id.as_ref().map(UnitId::as_str), expected, "{input}");
        }
    }
}
