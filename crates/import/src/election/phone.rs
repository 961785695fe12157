//! Reads telephone numbers as people and spreadsheets write them.

use std::ops::RangeInclusive;

/// The digits of a number without its extension: from a local number to the longest international one.
const DIGIT_COUNTS: RangeInclusive<usize> = 7..=15;

/// The numbers in one cell. The error never repeats a number, because it may be printed or logged.
pub fn parse_numbers(cell: &str) -> Result<Vec<String>, &'static str> {
    let lowercase = cell.to_lowercase();
    let is_decimal = |text: &str| {
        text.chars()
            .all(|it| matches!(it, '0'..='9' | '.' | ',' | '+'))
    };
    if let Some((mantissa, exponent)) = lowercase.split_once('e')
        && !exponent.is_empty()
        && is_decimal(mantissa)
        && is_decimal(exponent)
    {
        return Err(
            "the spreadsheet has rounded this person's number to a power of ten; format the column as text and type it again",
        );
    }
    let separated = cell.replace(" or ", "/").replace(" o ", "/");
    let parts = separated.split(['/', ';', ',', '\n']);
    let parts: Vec<&str> = parts.map(str::trim).collect();
    // A slash may also follow an area code.
    let min_digits = *DIGIT_COUNTS.start();
    let is_list = parts.iter().all(|part| count_digits(part) >= min_digits);
    let parts = if is_list { parts } else { vec![cell] };
    parts.into_iter().map(clean_number).collect()
}

fn clean_number(text: &str) -> Result<String, &'static str> {
    let whole = text.rsplit_once(['.', ',']).filter(|(whole, decimals)| {
        matches!(*decimals, "0" | "00") && whole.chars().all(|it| it.is_ascii_digit())
    });
    let text = whole.map_or(text, |(whole, _)| whole);
    match count_digits(text) {
        0 => Err("the number of this person has no digit"),
        count if DIGIT_COUNTS.contains(&count) => Ok(text.to_owned()),
        _ => Err(
            "the number of this person has too few or too many digits; write a second number after a slash",
        ),
    }
}

/// Counts the digits before an extension, which begins with a letter or `#`.
fn count_digits(text: &str) -> usize {
    let from_first_digit = text.chars().skip_while(|it| !it.is_ascii_digit());
    let main_number = from_first_digit.take_while(|it| !it.is_alphabetic() && *it != '#');
    main_number.filter(char::is_ascii_digit).count()
}

#[cfg(test)]
mod tests {
    use super::parse_numbers;

    #[test]
    fn numbers_reads_ordinary_forms() {
        for (cell, expected) in [
            ("5155550102.0", &["5155550102"][..]),
            ("555-0103", &["555-0103"]),
            ("515.555.0100", &["515.555.0100"]),
            ("515-555-0104 ext. 12", &["515-555-0104 ext. 12"]),
            ("515/555-0105", &["515/555-0105"]),
            (
                "515-555-0105 / 515-555-0106",
                &["515-555-0105", "515-555-0106"],
            ),
            ("cell 555-0105 or 555-0106", &["cell 555-0105", "555-0106"]),
        ] {
            assert_eq!(parse_numbers(cell).unwrap(), expected, "{cell}");
        }
    }

    #[test]
    fn numbers_refuses_damaged_ones() {
        for cell in [
            "5.15555E+09",
            "5,155551234e9",
            "0",
            "#N/A",
            "5155550105 5155550106",
        ] {
            assert!(parse_numbers(cell).is_err(), "{cell}");
        }
    }
}
