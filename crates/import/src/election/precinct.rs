//! A precinct in a list.

use caucus::SheetId;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Precinct {
    pub(crate) line: u64,
    pub(crate) row_index: usize,
    /// If a list has only codes, the code is the name.
    pub(crate) name: String,
    /// Its id or code; empty if it has none.
    pub(crate) code: String,
    /// Its county's name; empty if the list has no counties.
    pub(crate) county: String,
    /// How many delegates it elects. In a count: how many people may vote there, or `None` if that is not
    /// known.
    pub delegates_or_voters: Option<u64>,
    /// Delegates of its county's convention, if the row has the number.
    pub(crate) convention_delegates: Option<u64>,
    /// Delegates that its county sends to the state convention, if the row has the number.
    pub(crate) state_delegates: Option<u64>,
    /// Its congressional district; empty if it has none.
    pub(crate) district: String,
    /// Its contests as the list names them; empty if it names none.
    pub(crate) contests_text: String,
    /// Its sheet, once the contests are known and if not all precincts have the same.
    pub(crate) sheet: Option<SheetId>,
}

impl Precinct {
    pub(super) fn name_or_code(&self) -> &str {
        if self.name.is_empty() {
            &self.code
        } else {
            &self.name
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NamedLine {
    pub line: u64,
    /// The text by which a person recognises it.
    pub text: String,
}
