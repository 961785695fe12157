//! Finds the columns with the candidates' names.

use files::text::{has_listed_word, is_listed_word, joined};
use spreadsheet::{Row, Table};

use super::column_kind::header_words;

/// Words that may stand in the heading of any part of a name.
const FILLER_WORDS: &str = "name names candidate candidates cand can of the s";

/// The parts of a name in their order, by the other words of their headings.
const NAME_PARTS: [&str; 4] = [
    "first firstname given fname forename",
    "middle middlename mname mi",
    "last lastname surname family lname apellido apellidos",
    "suffix junior",
];

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CandidateColumns(pub(super) Vec<usize>);

impl CandidateColumns {
    /// Whether a heading is that of a whole name or of a part.
    pub fn is_heading(cell: &str) -> bool {
        is_ballot_name(cell)
            || is_whole_name(cell)
            || NAME_PARTS.iter().any(|part| is_name_part(cell, part))
    }

    /// The columns of a table. `exact_column` is a column such as `Candidate`, and `vague` one such as `Name`.
    pub fn find(table: &Table, exact_column: Option<usize>, vague: Option<usize>) -> Option<Self> {
        let find_column = |is_match: &dyn Fn(&str) -> bool| {
            let mut headings = table.header().iter().enumerate();
            headings.position(|(index, cell)| is_match(cell) && table.has_values(index))
        };
        let whole_name = exact_column
            .or_else(|| find_column(&is_ballot_name))
            .or_else(|| find_column(&is_whole_name));
        let parts = |is_match: fn(&str, &str) -> bool| {
            let parts = NAME_PARTS.map(|part| find_column(&|cell| is_match(cell, part)));
            matches!(parts, [Some(_), _, Some(_), _]).then(|| parts.into_iter().flatten().collect())
        };
        // `pol_first_name` is a candidate's only if no other column is: `Treasurer first name` has the same form.
        let is_prefixed_part = |cell: &str, part: &str| matches!(&distinctive_words(cell)[..], [_, last] if is_listed_word(last, part));
        let single_column = |index: Option<usize>| Some(vec![index?]);
        single_column(whole_name)
            .or_else(|| parts(is_name_part))
            .or_else(|| single_column(vague))
            .or_else(|| parts(is_prefixed_part))
            .map(Self)
    }

    pub fn name(&self, row: Row<'_>) -> String {
        let parts = self.0.iter().map(|index| row.on_one_line(row.cell(*index)));
        joined(parts.filter(|part| !part.is_empty()), " ")
    }
}

/// The words of a heading that tell it from other names.
fn distinctive_words(cell: &str) -> Vec<String> {
    let mut words = header_words(cell);
    words.retain(|word| !is_listed_word(word, FILLER_WORDS));
    words
}

fn is_name_part(cell: &str, part: &str) -> bool {
    matches!(&distinctive_words(cell)[..], words @ [_] if has_listed_word(words, part))
}

/// `Name on ballot`, `Ballot Name`, or `Candidate's name as it will appear on the ballot`.
fn is_ballot_name(cell: &str) -> bool {
    let words = header_words(cell);
    let is_ballot_heading = has_listed_word(&words, "ballot") && has_listed_word(&words, "name")
        || has_listed_word(&words, "ballotname");
    let is_other_topic = has_listed_word(&words, "office contest race party mate style")
        || NAME_PARTS.iter().any(|it| has_listed_word(&words, it));
    is_ballot_heading && !is_other_topic
}

fn is_whole_name(cell: &str) -> bool {
    is_name_part(cell, "full fullname display")
        || distinctive_words(cell).is_empty()
            && has_listed_word(&header_words(cell), "candidate cand")
}
