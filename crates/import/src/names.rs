//! Checks the names of units, counties, groups and people in new elections. Existing elections keep their names.
//!
//! Each error has the line, the cause and the remedy.

use caucus::{ElectionRules, LineError, Roster};
use print::pdf;

/// Characters with which a formula begins in spreadsheets.
const FORMULA_PREFIXES: [char; 5] = ['=', '+', '-', '@', '\t'];

pub fn parse_roster(text: &str) -> Result<Roster, LineError> {
    check_direction(text)?;
    let roster = Roster::parse(text)?;
    let counties = roster.counties().map(|county| county.name.as_str());
    check_names(text, counties)?;
    check_names(text, roster.units().map(|unit| unit.name.as_str()))?;
    Ok(roster)
}

pub fn parse_rules(text: &str) -> Result<ElectionRules, LineError> {
    check_direction(text)?;
    let rules = ElectionRules::parse(text)?;
    let groups = rules.contests_in_order().flat_map(|it| it.groups());
    check_names(text, groups.map(|group| group.name.as_str()))?;
    let contests = rules.contests_in_order();
    let headings = contests.filter_map(|it| it.contest_heading());
    check_names(text, headings.map(|it| it.name.as_str()))?;
    check_names(text, rules.pools().iter().map(|pool| pool.name.as_str()))?;
    Ok(rules)
}

/// Why a name is refused in a new election, and what to do; `None` if it is accepted.
pub fn find_fault(name: &str) -> Option<String> {
    if let Some(first_char) = FORMULA_PREFIXES.iter().find(|it| name.starts_with(**it)) {
        return Some(format!(
            "`{name}` begins with `{first_char}`, and spreadsheets would calculate it as a formula; begin the name with a \
             letter, a digit or a quotation mark"
        ));
    }
    let mark = name.chars().find(|it| is_direction_mark(*it))?;
    Some(format!(
        "`{name}` contains an invisible character (U+{:04X}) that reverses the reading direction; type the name again",
        u32::from(mark)
    ))
}

/// As [`find_fault`], for a name that is also printed on cards.
pub fn card_name_fault(name: &str) -> Option<String> {
    find_fault(name).or_else(|| {
        let letters: String = pdf::unprintable_chars(name).into_iter().collect();
        (!letters.is_empty()).then(|| {
            format!(
                "`{name}` cannot be printed on cards, because the font has no letters `{letters}`; write it in Latin, \
                 Greek or Cyrillic letters"
            )
        })
    })
}

/// The error for the first name with a fault, with its line.
fn check_names<'n>(text: &str, mut names: impl Iterator<Item = &'n str>) -> Result<(), LineError> {
    let Some((name, what)) = names.find_map(|name| Some((name, find_fault(name)?))) else {
        return Ok(());
    };
    let ending = format!(" {name}");
    let before = text.lines().take_while(|it| !it.ends_with(&ending)).count();
    let line = u32::try_from(before).unwrap_or(u32::MAX).saturating_add(1);
    Err(LineError { line, what })
}

/// The parser refuses such characters too, but its error does not name them.
fn check_direction(text: &str) -> Result<(), LineError> {
    for (line, number) in text.lines().zip(1..) {
        if line.contains(is_direction_mark) {
            let name = line.split(' ').rfind(|it| it.contains(is_direction_mark));
            let what = name.and_then(find_fault).unwrap_or_default();
            return Err(LineError { line: number, what });
        }
    }
    Ok(())
}

const fn is_direction_mark(character: char) -> bool {
    matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROSTER: &str = "precinct-tally/roster/v1\n";

    #[test]
    fn a_new_roster_has_names_that_tables_and_cards_can_show() {
        let rules = ElectionRules::iowa_2020();
        let roster_text = setup::small_roster(4, &rules).unwrap().to_string();
        assert!(roster_text.starts_with(ROSTER));
        assert!(parse_roster(&roster_text).is_ok());
        let unit = roster_text
            .lines()
            .position(|line| line.starts_with("unit "))
            .unwrap();
        let county = roster_text
            .lines()
            .position(|line| line.starts_with("county "))
            .unwrap();
        for (index, name, expected) in [
            (unit, "=HYPERLINK(1)", "formula"),
            (unit, "+1", "formula"),
            (county, "-1", "formula"),
            (county, "@SUM(A1)", "formula"),
            (unit, "safe\u{202e}exe", "U+202E"),
            (county, "\u{2067}x", "U+2067"),
        ] {
            let lines = roster_text.lines().enumerate().map(|(at, line)| {
                let (before, _) = line.split_at(if at == index {
                    name_offset(line)
                } else {
                    line.len()
                });
                format!("{before}{}\n", if at == index { name } else { "" })
            });
            let error = parse_roster(&lines.collect::<String>()).unwrap_err();
            assert_eq!(
                usize::try_from(error.line).unwrap(),
                index + 1,
                "{name}: {error}"
            );
            assert!(
                error.what.contains(expected) && error.what.contains("; "),
                "{error}"
            );
        }
    }

    /// Where the last name in a line begins: after the five words before it in a unit's or county's line.
    fn name_offset(line: &str) -> usize {
        line.match_indices(' ').nth(4).unwrap().0 + 1
    }

    #[test]
    fn new_rules_have_no_such_group() {
        let good = ElectionRules::iowa_2020().to_string();
        assert!(parse_rules(&good).is_ok());
        let error = parse_rules(&good.replacen(" Joe Biden\n", " =Joe Biden\n", 1)).unwrap_err();
        assert!(
            error.what.contains("`=Joe Biden` begins with `=`"),
            "{error}"
        );
    }
}
