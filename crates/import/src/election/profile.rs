//! What the name and the values of one column say about its meaning.

use std::collections::BTreeSet;

use files::text::{self, DecimalMark, has_listed_word, is_listed_word, whole_number_digits};
use spreadsheet::{HeaderMatch, Table};

use super::column_kind::{ColumnKind, header_words};
use super::districts::numbers_in;
use super::phone;

/// Fewer rows can all differ by chance.
const MIN_ROWS_FOR_UNIQUE: usize = 5;

/// A header with one of these words is about a precinct's building or people, and names no precinct or county.
const DETAIL_WORDS: &str =
    "address street zip hours status type phone email chair captain direccion telefono";

/// Areas that may number their precincts anew.
const AREA_WORDS: &str =
    "ward wd town city township municipality jurisdiction district village distrito seccion zona";

pub(super) struct ColumnProfile<'a> {
    pub(super) index: usize,
    header: Vec<String>,
    /// Its cells that are not empty.
    values: Vec<&'a str>,
    pub(super) distinct_count: usize,
    row_count: usize,
}

impl<'a> ColumnProfile<'a> {
    pub(super) fn all(table: &'a Table) -> Vec<Self> {
        let profile = |(index, name): (usize, &String)| {
            let mut values: Vec<&str> = table.column_values(index).collect();
            values.retain(|it| !it.is_empty());
            if values.iter().all(|it| is_placeholder(it)) {
                values.clear();
            }
            Self {
                index,
                header: header_words(name),
                distinct_count: values.iter().collect::<BTreeSet<_>>().len(),
                values,
                row_count: table.rows().count(),
            }
        };
        table.header().iter().enumerate().map(profile).collect()
    }

    /// How well its name fits a kind: the smaller, the better. `None` if the name or the values rule it out.
    pub(super) fn match_rank(&self, kind: ColumnKind) -> Option<usize> {
        let is_exact = kind.header_match(&self.header)? == HeaderMatch::Exact;
        let is_filled = self.row_count == 0 || !self.values.is_empty();
        let may_be_names = (is_exact || !self.header_has(DETAIL_WORDS)) && is_filled;
        let is_possible = match kind {
            ColumnKind::Name | ColumnKind::Id => may_be_names,
            ColumnKind::District => is_filled,
            // A party may hold one caucus in each county.
            ColumnKind::County
                if is_exact && self.header_has("county countyname parish condado") =>
            {
                may_be_names
            }
            ColumnKind::County => {
                may_be_names
                    && !self.is_nearly_unique()
                    && (is_exact || !self.header_has("precinct location"))
            }
            // `Active` may hold `yes`, and `State` may hold `IA`.
            ColumnKind::Voters | ColumnKind::Convention | ColumnKind::StateDelegates => {
                let is_text = |value: &&str| {
                    value.chars().all(char::is_alphabetic) || !is_exact && is_wordlike(value)
                };
                self.values.is_empty() || !self.values.iter().all(is_text)
            }
            ColumnKind::Delegates
            | ColumnKind::Contests
            | ColumnKind::Chair
            | ColumnKind::Surname
            | ColumnKind::Phone
            | ColumnKind::Ends => true,
        };
        kind.match_rank(&self.header).filter(|_| is_possible)
    }

    /// Whether it has values, and the name that some states use for this kind.
    pub(super) fn has_fallback_heading(&self, kind: ColumnKind) -> bool {
        kind.is_fallback_heading(&self.header) && (self.row_count == 0 || !self.values.is_empty())
    }

    pub(super) fn header_has(&self, words: &str) -> bool {
        has_listed_word(&self.header, words)
    }

    pub(super) fn header_has_only(&self, words: &str) -> bool {
        self.header.iter().all(|word| is_listed_word(word, words))
    }

    /// Whether its name speaks of voters, or of a number without saying which.
    pub(super) fn may_count_voters(&self) -> bool {
        let stems = ["reg", "voter", "elig", "enrol", "activ", "inactiv"];
        let has_stem = |word: &String| {
            stems.iter().any(|it| word.starts_with(it)) && !word.starts_with("region")
        };
        self.header.iter().any(has_stem) || self.match_rank(ColumnKind::Voters).is_some()
    }

    /// The sum of its numbers, if most rows have one.
    pub(super) fn sum(&self) -> Option<u64> {
        let number = |value: &str| -> Option<u64> {
            whole_number_digits(value, DecimalMark::Point)?.parse().ok()
        };
        let numbers = self.values.iter().filter_map(|value| number(value));
        self.most_values_are(|value| number(value).is_some())
            .then(|| numbers.fold(0, u64::saturating_add))
    }

    pub(super) fn is_about_building(&self) -> bool {
        self.header_has("place location site")
            && self.header_has_only("poll polling voting caucus place location site name")
    }

    pub(super) fn is_about_area(&self) -> bool {
        self.header_has(AREA_WORDS) && !self.header_has("code id")
    }

    /// Whether its values come in blocks of several rows, as the counties of a sorted list do.
    pub(super) fn has_value_blocks(&self) -> bool {
        let blocks = self.values.chunk_by(|one, next| one == next).count();
        self.most_values_are(|_| true)
            && blocks == self.distinct_count
            && (2..=self.row_count.div_ceil(2)).contains(&blocks)
    }

    pub(super) fn has_wordlike_values(&self) -> bool {
        self.most_values_are(is_wordlike)
    }

    pub(super) fn has_counties(&self) -> bool {
        self.most_values_are(|value| {
            let value = value.to_lowercase();
            value.ends_with(" county") || value.ends_with(" parish")
        })
    }

    pub(super) fn has_precincts(&self) -> bool {
        self.most_values_are(|value| has_listed_word(&text::words(value), "precinct pct recinto"))
    }

    /// Dates, postal codes and the ids of voters have fewer digits, or no separators.
    pub(super) fn has_phones(&self) -> bool {
        !self.header_has("fax")
            && self.most_values_are(|value| {
                value.chars().filter(char::is_ascii_digit).count() >= 10
                    && value.contains(['-', '(', '+'])
                    && !value.contains(':')
                    && phone::parse_numbers(value).is_ok()
            })
    }

    /// Whether each row has a name of its own, as in a list of counties or towns.
    pub(super) fn has_one_row_for_each_area(&self) -> bool {
        ColumnKind::County.header_match(&self.header) == Some(HeaderMatch::Exact)
            && self.has_wordlike_values()
            && self.distinct_count == self.values.len()
    }

    /// Whether most rows have the number of a congressional district. No state has more than 53.
    pub(super) fn has_district_numbers(&self) -> bool {
        let is_district = |number: &String| number.parse::<u8>().is_ok_and(|it| it <= 53);
        let has_district = |value: &&&str| numbers_in(value).iter().any(is_district);
        self.values.iter().filter(has_district).count() > self.row_count / 2
    }

    fn is_nearly_unique(&self) -> bool {
        self.row_count >= MIN_ROWS_FOR_UNIQUE && self.is_most_rows(self.distinct_count)
    }

    fn most_values_are(&self, predicate: impl Fn(&str) -> bool) -> bool {
        self.is_most_rows(self.values.iter().filter(|value| predicate(value)).count())
    }

    /// More than four rows in five.
    const fn is_most_rows(&self, rows: usize) -> bool {
        rows.saturating_mul(5) > self.row_count.saturating_mul(4)
    }
}

/// Whether a cell only says that it has no value.
pub(super) fn is_placeholder(value: &str) -> bool {
    matches!(value, "" | "-" | "--" | "–" | "—" | "?") || value.eq_ignore_ascii_case("n/a")
}

/// Whether a value is more than a code such as `12B`.
pub(super) fn is_wordlike(value: &str) -> bool {
    value.chars().filter(|it| it.is_alphabetic()).count() >= 3
}
