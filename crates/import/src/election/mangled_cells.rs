//! Recognises what spreadsheets make of codes and names: dates, times, powers of ten and error values.

use files::text::is_listed_word;

const MONTHS: &str = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Ene Abr Ago Dic";

const RETYPE_ADVICE: &str = "set the column's format to Text, and type the codes again";

/// What has happened to a name or code, and the remedy. `None` if it looks sound.
pub(super) fn describe_mangling(cell: &str) -> Option<String> {
    let what = if is_date(cell) {
        "a date that a spreadsheet made of a code such as 3-2"
    } else if is_time(cell) {
        "a time that a spreadsheet made of a code such as 3:2"
    } else if is_power_of_ten(cell) {
        "a code that a spreadsheet has rounded to a power of ten"
    } else {
        let what = "a spreadsheet's error value; correct the formula, or type the value";
        return is_error_value(cell).then(|| format!("`{cell}` is {what}"));
    };
    Some(format!("`{cell}` is {what}; {RETYPE_ADVICE}"))
}

/// `3-2`, `1-2-14`, `1/2/3` and `MAR-01` are real codes of precincts.
fn is_date(cell: &str) -> bool {
    let is_in_range =
        |text: &str, min: u16, max| text.parse().is_ok_and(|it: u16| (min..=max).contains(&it));
    let is_day = |text: &str| text.len() <= 2 && is_in_range(text, 1, 31);
    let is_year = |text: &str| is_in_range(text, 1900, 2099);
    let is_month =
        |text: &str| is_listed_word(text, MONTHS) || is_listed_word(text, &MONTHS.to_lowercase());
    let date = match cell.split_once([' ', 'T']) {
        Some((date, time)) if time.contains(':') => date,
        Some(_) | None => cell,
    };
    let parts: Vec<&str> = date.split(['-', '/', '.']).map(str::trim).collect();
    match *parts {
        [day, month] | [day, month, _] if is_month(month) => is_day(day),
        [month, year] => {
            is_listed_word(month, MONTHS) && year.len() == 2 && is_in_range(year, 0, 99)
        }
        [year, month, day] if is_year(year) => is_day(month) && is_day(day),
        [one, other, year] => {
            // A spreadsheet adds the current year.
            let is_short_year = date.contains('/')
                && is_in_range(year, 24, 40)
                && (is_in_range(one, 1, 12) || is_in_range(other, 1, 12));
            is_day(one) && is_day(other) && (is_year(year) || is_short_year)
        }
        _ => false,
    }
}

/// `3:02` may be a code as it was typed. A spreadsheet adds seconds, or AM.
fn is_time(cell: &str) -> bool {
    let is_number = |text: &str| text.parse::<u16>().is_ok();
    let is_under_sixty = |text: &str| text.len() == 2 && text.parse::<u8>().is_ok_and(|it| it < 60);
    let without_am_pm = [" AM", " PM"].iter().find_map(|it| cell.strip_suffix(it));
    match *without_am_pm.unwrap_or(cell).split(':').collect::<Vec<_>>() {
        [hour, minute, second] => {
            is_number(hour) && is_under_sixty(minute) && is_under_sixty(second)
        }
        [hour, minute] => without_am_pm.is_some() && is_number(hour) && is_under_sixty(minute),
        _ => false,
    }
}

/// `1E2` may be ward 1, east 2.
fn is_power_of_ten(cell: &str) -> bool {
    let is_numeric = |it: char| it.is_ascii_digit() || ".,".contains(it);
    let is_number = |text: &str| !text.is_empty() && text.chars().all(is_numeric);
    let (number, exponent) = cell.split_once(['E', 'e']).unwrap_or_default();
    is_number(number)
        && is_number(exponent.trim_start_matches(['+', '-']))
        && (number.contains(['.', ',']) || exponent.starts_with('+'))
}

/// `#12` and `#A` are names.
fn is_error_value(cell: &str) -> bool {
    matches!(cell, "#N/A" | "#N/D" | "#NV" | "NaN")
        || cell.starts_with('#') && cell.ends_with(['!', '?']) && !cell.contains(' ')
        || cell.starts_with("###")
        || cell.starts_with("Err:")
}

#[cfg(test)]
mod tests {
    use super::describe_mangling;

    #[test]
    fn describe_mangling_names_the_cause() {
        for (cells, cause) in [
            (
                "3-Feb|03-feb|3-Feb-26|03. Feb|Jan-50|3/2/2026|03/02/26",
                "date",
            ),
            ("2026-03-02|02.03.2026|2026-03-02 00:00:00", "date"),
            ("03:02:00|3:02:00 AM|3:02 PM", "a time"),
            ("1.9169E+11|1,00E+02|1E+11|1.9e11", "power of ten"),
            (
                "#N/A|#REF!|#DIV/0!|#NAME?|#¡VALOR!|Err:502|####",
                "error value",
            ),
        ] {
            for cell in cells.split('|') {
                assert!(
                    describe_mangling(cell).is_some_and(|why| why.contains(cause)),
                    "{cell}"
                );
            }
        }
    }

    #[test]
    fn describe_mangling_passes_real_codes() {
        for cell in
            "3-2|1-2-14|1/2/3|22/23/24|MAR-01|May 1|1E2|1E-2|#12|2.1|Nan|3:02|1:2:3".split('|')
        {
            assert_eq!(describe_mangling(cell), None);
        }
    }
}
