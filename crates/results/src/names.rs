//! Names for people to read, on pages and in spreadsheets.

use caucus::{Roster, SheetRules, Unit, UnitKind};

/// The name of a unit's county or pool. Empty if it has neither.
pub fn area_name<'a>(roster: &'a Roster, rules: &'a SheetRules, unit: &Unit) -> &'a str {
    let name = match &unit.kind {
        UnitKind::Precinct { .. } => roster.county_of(unit).map(|county| &county.name),
        UnitKind::Satellite { pool } => rules.pool(pool).map(|pool| &pool.name),
    };
    name.map_or("", String::as_str)
}

/// Keeps a spreadsheet from calculating a text.
pub fn csv_text(text: &str) -> String {
    let is_formula = text.starts_with(['=', '+', '-', '@']);
    let prefix = if is_formula { "'" } else { "" };
    format!("{prefix}{text}")
}

/// Puts `noun` before a name that a spreadsheet would turn into a number, date or time, such as `01`, `1-2` or `May 3`.
pub fn csv_name(noun: &str, name: &str) -> String {
    const DATE_WORDS: &str = "e a p am pm sept january february march april may june july august september october \
        november december";
    let is_date_word = |word: &str| {
        let mut date_words = DATE_WORDS.split(' ');
        date_words.any(|it| it == word || (word.len() == 3 && it.starts_with(word)))
    };
    let lower = name.to_lowercase();
    let mut words = lower.split(|ch: char| !ch.is_alphabetic());
    let has_digit = name.contains(|ch: char| ch.is_ascii_digit());
    if has_digit && words.all(|word| word.is_empty() || is_date_word(word)) {
        format!("{noun} {name}")
    } else {
        csv_text(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn csv_name_keeps_names_text_in_a_spreadsheet() {
        for (name, written) in [
            ("Peñasco 4", "Peñasco 4"),
            ("1st Ward", "1st Ward"),
            ("Marion 2", "Marion 2"),
            ("May", "May"),
            ("=1+A1&B", "'=1+A1&B"),
            ("@home", "'@home"),
            ("01", "Precinct 01"),
            ("1-2", "Precinct 1-2"),
            ("1E5", "Precinct 1E5"),
            ("May 3", "Precinct May 3"),
            ("Dec-01", "Precinct Dec-01"),
        ] {
            assert_eq!(csv_name("Precinct", name), written);
        }
    }
}
