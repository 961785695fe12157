//! Finds the columns by which a table splits one count into several rows: a way of voting, or a party's line.
//!
//! Two rows for one figure may also be two copies of it, and a wrong guess invents a difference. So a column splits
//! only if its name or its values say so.

use files::text::{has_listed_word, words};
use spreadsheet::{Table, is_sum_word};

use super::is_blank;

/// Words in the name of a column that tells how a row was made. Rows that differ only there are copies.
const COPY_WORDS: &str = "by captain chair comment comments date email entered note notes observer phone received \
                         remarks reported reporter source status time timestamp updated version via volunteer";

/// Words in the values of such a column.
const VERSION_WORDS: &str =
    "certified corrected final official original preliminary recount unofficial";

const PARTY_WORDS: &str = "party partido line";
const MODE_WORDS: &str =
    "mode method way type kind channel category machine scanner tabulator batch modo metodo tipo";

/// Words in the name of a way of voting. It may be a value, or the name of a column of figures.
const MODE_NAMES: &str =
    "absentee advance day early mail person postal provisional anticipado ausente correo";

/// So many values of a column are judged.
const SAMPLE_SIZE: usize = 1_000;

/// Of each kind so many columns are used. Each one is read for every repeated figure.
const MAX_SPLIT_COLUMNS: usize = 4;
const MAX_UNCLASSIFIED_COLUMNS: usize = 32;

/// The indexes of the columns that have neither figures nor their names, by what they say about two rows.
#[derive(Debug, Default)]
pub(super) struct BreakdownColumns {
    pub(super) voting_modes: Vec<usize>,
    pub(super) parties: Vec<usize>,
    /// Rows that differ in them may be parts or copies.
    pub(super) unclassified: Vec<usize>,
}

impl BreakdownColumns {
    pub(super) fn new(table: &Table, columns: impl Iterator<Item = usize>) -> Self {
        let mut splits = Self::default();
        for index in columns {
            let name = words(table.header().get(index).map_or("", String::as_str));
            let cells = table.column_values(index).filter_map(breakdown_label);
            let values: Vec<Vec<String>> = cells.take(SAMPLE_SIZE).collect();
            let mut all_words = values.iter().flatten();
            let has_words = all_words.any(|word| word.contains(char::is_alphabetic));
            let most_values_have = |word_list: &str| {
                let has_word = |value: &&Vec<String>| has_listed_word(value, word_list);
                let match_count = values.iter().filter(has_word).count();
                match_count > 0 && match_count * 2 >= values.len()
            };
            let has_figures = !has_words && has_listed_word(&name, MODE_NAMES);
            if has_figures || has_listed_word(&name, COPY_WORDS) || most_values_have(VERSION_WORDS)
            {
                continue;
            }
            let can_split = has_words || name == ["mode"] || name == ["party"];
            let is_party = can_split && has_listed_word(&name, PARTY_WORDS);
            let is_mode =
                can_split && (has_listed_word(&name, MODE_WORDS) || most_values_have(MODE_NAMES));
            if is_party && splits.parties.len() < MAX_SPLIT_COLUMNS {
                splits.parties.push(index);
            } else if is_mode && splits.voting_modes.len() < MAX_SPLIT_COLUMNS {
                splits.voting_modes.push(index);
            } else if splits.unclassified.len() < MAX_UNCLASSIFIED_COLUMNS {
                splits.unclassified.push(index);
            }
        }
        splits
    }

    pub(super) fn columns(&self) -> Vec<usize> {
        [self.parties.as_slice(), &self.voting_modes].concat()
    }
}

/// Whether a column's name says only that it splits counts.
pub(super) fn is_breakdown_heading(name: &str) -> bool {
    let name = words(name);
    (has_listed_word(&name, PARTY_WORDS) || has_listed_word(&name, MODE_WORDS))
        && !has_listed_word(&name, "county condado")
}

/// The part that a value of a splitting column names. `None` for the whole: `Total`, `All`, or nothing.
pub(super) fn breakdown_label(value: &str) -> Option<Vec<String>> {
    let name = words(value);
    let is_whole =
        is_blank(value) || name.iter().any(is_sum_word) || has_listed_word(&name, "all combined");
    (!is_whole).then_some(name)
}
