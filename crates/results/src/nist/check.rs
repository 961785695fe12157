//! Rules for files in this format that the official schema does not check. The files may come from any
//! publisher.
//!
//! The schema accepts a reference to nothing, an id that is used twice, a repeated cell, `other` without an
//! explanation, and a negative count. This module checks that:
//!
//! - ids are unique and valid in XML, and references point to an object of an allowed class;
//! - an `Other…` field exists if and only if its field says `other`, and no name is repeated in an object;
//! - times are whole seconds with a zone, days are valid, and only a test has a test type;
//! - a reporting unit is part of the election's scope, once; `TotalSubUnits` is the number of its units
//!   without parts, `SubUnitsReported` the number of those whose `total` is completed; a contest has the
//!   numbers of its district; `Status` says correctly whether the report is partial or complete;
//! - there is one cell for each selection, unit, `Type` and `OtherType`, or one for each round and class of
//!   devices; every selection has the same sets; a completed unit of the contest's district has all its
//!   sets, and a unit that is not processed has none;
//! - people and delegates are whole numbers, equivalents have at most four decimals, and nothing is negative;
//! - each parent's cell is the sum of its children's cells, in every set: exactly for whole numbers, and for
//!   equivalents within half a ten-thousandth for each child and for the parent. Rounds and devices are added
//!   up if all children that have the set divide it in the same way.

mod counts;
mod tree;

use std::fmt;

use caucus::words;

use super::index::{index_document, target_classes};
use super::input::File;
use crate::Format;
use crate::day::{Day, Moment};
use crate::fault::{Difference, ExportFault};
use tree::UnitTree;

/// Maximum number of listed problems. A file with more of them cannot be fixed one by one.
const MAX_PROBLEMS: usize = 1_000;

#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{kind}: {place}: {what}")]
pub struct Problem {
    pub kind: ProblemKind,
    /// The place: an id, or a class and field.
    pub place: String,
    pub what: String,
}

words! {
    pub ProblemKind {
        /// The file is not JSON, or lacks something that every report has.
        Unreadable "unreadable",
        /// A name is repeated in one object.
        DoubleName "double_name",
        DoubleId "double_id",
        /// An id that is not valid in XML.
        BadId "bad_id",
        /// A reference to nothing.
        Dangling "dangling_reference",
        /// A reference to an object of another class.
        WrongClass "wrong_class",
        /// `other` without an explanation.
        OtherMissing "other_missing",
        /// An explanation without `other`.
        OtherUnexpected "other_unasked",
        BadDate "bad_date",
        /// A test type in a file that is not a test.
        TestFlag "test_flag",
        /// A unit is not part of the scope, is part of itself, or is part of another one twice.
        BadTree "bad_tree",
        /// The numbers of units are wrong.
        SubUnits "sub_units",
        /// The report's status contradicts its units.
        Status "status",
        DoubleCell "double_cell",
        MissingCell "missing_cell",
        /// A cell that should not exist.
        StrayCell "stray_cell",
        Negative "negative",
        /// A fraction where people or delegates are counted.
        Fraction "fraction",
        /// Digits that are not a number of this format.
        BadNumber "bad_number",
        /// A parent is not the sum of its children.
        Sum "sum",
    }
}

impl Problem {
    pub(super) fn new(
        kind: ProblemKind,
        place: impl fmt::Display,
        what: impl fmt::Display,
    ) -> Self {
        Self {
            kind,
            place: place.to_string(),
            what: what.to_string(),
        }
    }

    /// The error because of which a file of this crate is not offered.
    pub(crate) fn into_fault(self) -> ExportFault {
        ExportFault {
            format: Format::Nist,
            place: self.place,
            cell: self.kind.to_string(),
            what: Difference::Inconsistent(self.what),
        }
    }
}

/// The problems of a file; none if it is valid. At most a thousand are listed.
pub fn check(bytes: &[u8]) -> Vec<Problem> {
    let unreadable =
        |error: serde_json::Error| vec![Problem::new(ProblemKind::Unreadable, "the file", error)];
    let mut problems = match check_references(bytes) {
        Ok(problems) => problems,
        Err(error) => return unreadable(error),
    };
    match serde_json::from_slice::<File<'_>>(bytes) {
        Ok(file) => check_contents(&file, &mut problems),
        // Repeated names also cause this error, but they are already in the list.
        Err(error) if problems.is_empty() => return unreadable(error),
        Err(_) => {}
    }
    problems.truncate(MAX_PROBLEMS);
    problems
}

pub(super) fn check_contents(file: &File<'_>, problems: &mut Vec<Problem>) {
    check_header(file, problems);
    let tree = UnitTree::new(file);
    tree.check(file, problems);
    for election in &file.election {
        counts::check_ballots(&tree, election, problems);
        for contest in &election.contest {
            counts::check_votes(&tree, contest, problems);
        }
    }
}

/// Whether an id is valid in XML, as far as ASCII goes: letters, digits, `.`, `-` and `_`, beginning with a
/// letter or `_`.
pub(super) fn is_xml_id(id: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    id.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_')
        && id.bytes().all(is_allowed)
}

/// The problems of ids, references and names. It fails if the file is not JSON.
pub(super) fn check_references(bytes: &[u8]) -> Result<Vec<Problem>, serde_json::Error> {
    let index = index_document(bytes)?;
    let mut problems = index.problems;
    for reference in &index.references {
        let allowed_classes = target_classes(&reference.field).unwrap_or_default();
        let target = &*reference.target;
        let (kind, what) = match index.classes.get(target).map(AsRef::as_ref) {
            Some(class) if allowed_classes.contains(&class) => continue,
            Some(class) => (ProblemKind::WrongClass, format!("`{target}` is a {class}")),
            None => (
                ProblemKind::Dangling,
                format!("`{target}` is nowhere in the file"),
            ),
        };
        let place = format!("{}.{}", reference.class, reference.field);
        problems.push(Problem::new(kind, place, what));
    }
    Ok(problems)
}

fn check_header(file: &File<'_>, problems: &mut Vec<Problem>) {
    if Moment::parse_zoned(&file.generated_date).is_none() {
        let what = format!(
            "`{}` is not `YYYY-MM-DDThh:mm:ss` with `Z` or an offset such as `-06:00`",
            file.generated_date
        );
        problems.push(Problem::new(ProblemKind::BadDate, "GeneratedDate", what));
    }
    for election in &file.election {
        let days = [
            ("StartDate", &election.start_date),
            ("EndDate", &election.end_date),
        ];
        for (field, text) in days {
            if Day::parse(text).is_none() {
                let what = format!("`{text}` is not `YYYY-MM-DD`");
                problems.push(Problem::new(ProblemKind::BadDate, field, what));
            }
        }
        if Day::parse(&election.start_date) > Day::parse(&election.end_date) {
            let what = format!("`{}` is after the end", election.start_date);
            problems.push(Problem::new(ProblemKind::BadDate, "StartDate", what));
        }
    }
    if !file.is_test.unwrap_or(false) && !file.test_type.trim().is_empty() {
        let what = format!("TestType is `{}`, but IsTest is not true", file.test_type);
        problems.push(Problem::new(ProblemKind::TestFlag, "ElectionReport", what));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_may_stand_in_xml() {
        for good in ["gp-unit-19111-947310", "_a", "cand-o.rourke"] {
            assert!(is_xml_id(good), "{good}");
        }
        for bad in ["", "19111-947310", "-a", "a b", "a:b", "ä"] {
            assert!(!is_xml_id(bad), "{bad}");
        }
    }
}
