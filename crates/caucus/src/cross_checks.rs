//! Checks that need more than one sheet, and the findings about the other records of a unit.
//!
//! Precincts with the same counts are found without comparing every pair. Each sheet has [`SheetFingerprints`]: texts that are
//! equal exactly if the counts are. The caller stores a row for each print, and looks up the other units with the same
//! one. So the cost of one more report does not grow with the number of reports.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write as _;

use crate::column::{Cell, ColumnId};
use crate::finding::{Finding, FindingCode};
use crate::id::{GroupId, UnitId};
use crate::rules::{ElectionRules, SheetRules};
use crate::worksheet::Worksheet;

/// With no more people than this, two precincts often have the same two columns by chance.
const CHANCE_SHEET_PEOPLE: u64 = 10;

/// A single column is the same by chance more often, so it must have more people than this, in at least [`COLUMN_MIN_GROUPS`]
/// groups.
const CHANCE_COLUMN_PEOPLE: u64 = 20;
const COLUMN_MIN_GROUPS: usize = 4;

/// Sheets with a few short contests are often the same by chance: 6 of the 1,681 precincts of Iowa's primary of 2018 in
/// the two offices behind the governor. None are if they have votes in this many cells, or more than [`MANY_VOTES`].
const SHEET_MIN_CELLS: usize = 6;
const MANY_VOTES: u64 = 100;

/// From this level of the rule file on, the copy of a [rare](is_rare) sheet is found in every kind of contest.
const RARE_SHEETS_LEVEL: u32 = 5;

/// The initial capacity of a print in bytes, which is enough for most columns.
const FINGERPRINT_CAPACITY: usize = 192;

/// If three quarters of a county's units have reported, the others are worth a call. In a county of fewer than four
/// units the share means nothing.
const REPORTED_NUMER: u64 = 3;
const REPORTED_DENOM: u64 = 4;

/// Texts that are equal for two sheets exactly if the sheets have the same counts. There is no text if the same counts
/// may well be chance.
///
/// Texts of different kinds are never equal, so one table can contain them all.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SheetFingerprints {
    /// All columns of people or votes together, where there are several and more than 10 people were counted:
    /// [`FindingCode::DuplicateSheet`]. With contests it covers all of them, and the first must have that many votes.
    /// From level 5 every sheet with large counts has it.
    pub whole: Option<String>,
    /// Each of these columns that has more than 20 people in at least 4 groups: [`FindingCode::DuplicateColumn`].
    pub columns: Vec<(ColumnId, String)>,
}

impl SheetFingerprints {
    pub fn of(rules: &ElectionRules, worksheet: &Worksheet) -> Self {
        let columns = compared_columns(rules);
        let mut all_text =
            String::with_capacity(FINGERPRINT_CAPACITY.saturating_mul(columns.len()));
        let mut fingerprints = Self::default();
        let mut first_column_total = None;
        for column in &columns {
            let cells = worksheet.column(*column);
            let sizes = cells.iter().map(|(_, size)| *size);
            let people = sizes.fold(0, u64::saturating_add);
            let (text, group_count) = column_counts_text(*column, cells);
            all_text.push_str(&text);
            if people > CHANCE_COLUMN_PEOPLE && group_count >= COLUMN_MIN_GROUPS {
                fingerprints.columns.push((*column, text));
            }
            first_column_total.get_or_insert(people);
        }
        let is_distinct = if rules.has_contests() {
            is_unlikely_by_chance(rules, worksheet)
        } else {
            columns.len() > 1
                && first_column_total.is_some_and(|people| people > CHANCE_SHEET_PEOPLE)
        };
        let is_rare = rules.rule_level() >= RARE_SHEETS_LEVEL && is_rare(&columns, worksheet);
        fingerprints.whole = (is_distinct || is_rare).then_some(all_text);
        fingerprints
    }
}

/// The columns of people or votes. Delegates follow from people, so they add no information.
fn compared_columns(rules: &SheetRules) -> Vec<ColumnId> {
    let first_result = rules.form().result_sum().columns().next();
    let result = rules.award().and(first_result);
    let columns = rules.form().group_columns().iter().map(|column| column.id);
    columns.filter(|column| Some(*column) != result).collect()
}

/// Whether there are so many sheets with no larger counts that no two precincts have this one by chance. Few counts
/// vary less, so they must be larger. `docs/findings.md` says what these limits find on real nights.
fn is_rare(columns: &[ColumnId], worksheet: &Worksheet) -> bool {
    let cells = columns.iter().flat_map(|column| worksheet.column(*column));
    let counts = cells.map(|(_, count)| *count).filter(|count| *count > 0);
    let min_combinations: u64 = match counts.clone().count() {
        0 | 1 => return false,
        2 => 10_000_000,
        3 => 1_000_000,
        _ => 100_000,
    };
    counts.fold(1_u64, |sheets, count| {
        sheets.saturating_mul(count.saturating_add(1))
    }) >= min_combinations
}

/// Whether a sheet with contests has enough votes that another precinct hardly has the same by chance.
fn is_unlikely_by_chance(rules: &ElectionRules, worksheet: &Worksheet) -> bool {
    let sheet = rules
        .contests_in_order()
        .find_map(|part| worksheet.of_contest(part));
    let votes = sheet.map_or(0, |sheet| sheet.total(rules.form().result_sum()));
    let columns = rules.form().group_columns().iter();
    let cells = columns.flat_map(|column| worksheet.column(column.id));
    let filled_count = cells.filter(|(_, number)| *number > 0).count();
    let has_several_columns =
        rules.contests_in_order().count() > 1 || rules.form().group_columns().len() > 1;
    has_several_columns
        && votes > CHANCE_SHEET_PEOPLE
        && (filled_count >= SHEET_MIN_CELLS || votes > MANY_VOTES)
}

/// A column's name and every group with people, in order, and how many groups these are.
fn column_counts_text(column: ColumnId, cells: &[(Cell, u64)]) -> (String, usize) {
    let mut text = String::with_capacity(FINGERPRINT_CAPACITY);
    text.push_str(column.as_str());
    let mut groups = 0_usize;
    for (cell, size) in cells.iter().filter(|(_, size)| *size > 0) {
        let group = cell.group.as_ref().map_or("", GroupId::as_str);
        text.extend([" ", group, " "]);
        // Writing to a string does not fail.
        let _ = write!(text, "{size}");
        groups = groups.saturating_add(1);
    }
    text.push('\n');
    (text, groups)
}

/// Whether a unit that has not reported is one of few in its county: `reported` of its `units` have.
///
/// The limits, three quarters of at least four units, are our choice: the published analyses give none. The finding
/// asks for evidence, and does not put the unit under review.
pub const fn silent_while_neighbours_report(reported: u64, units: u64) -> bool {
    units >= REPORTED_DENOM
        && reported < units
        && reported.saturating_mul(REPORTED_DENOM) >= units.saturating_mul(REPORTED_NUMER)
}

/// A cell for which two people state different figures.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Difference {
    pub cell: Cell,
    pub head_figure: u64,
    pub other_figure: u64,
}

/// The cells in which another sheet differs from the head's, in the order of the paper. Cells that the other sheet does
/// not state are skipped, and ties are not compared.
pub fn differences<N: Copy + Into<Option<u64>>>(
    rules: &SheetRules,
    head: &Worksheet,
    other: &Worksheet<N>,
) -> Vec<Difference> {
    let differs = |cell: Cell| {
        let head = head.number(cell.column, cell.group.as_ref());
        let other = (*other.get(&cell)?).into()?;
        (head != other).then_some(Difference {
            cell,
            head_figure: head,
            other_figure: other,
        })
    };
    rules.cells().filter_map(differs).collect()
}

impl Finding {
    /// Other precincts have the same counts in every column.
    pub fn duplicate_sheet(rules: &SheetRules, duplicates: &[UnitId]) -> Self {
        let columns = compared_columns(rules);
        let names: Vec<&str> = columns.iter().map(ColumnId::as_str).collect();
        let detail = duplicate_text(rules, &names.join(" and "), duplicates);
        let cells = columns.into_iter().map(Cell::total);
        Self::new(FindingCode::DuplicateSheet, cells.collect(), detail)
    }

    /// Other precincts have the same counts in one column.
    pub fn duplicate_column(rules: &SheetRules, column: ColumnId, duplicates: &[UnitId]) -> Self {
        let cells = alloc::vec![Cell::total(column)];
        let detail = duplicate_text(rules, column.as_str(), duplicates);
        Self::new(FindingCode::DuplicateColumn, cells, detail)
    }

    /// A unit has not reported although `reported` of the `units` units of its county have, see
    /// [`silent_while_neighbours_report`].
    pub fn silent_while_neighbours_report(reported: u64, units: u64) -> Self {
        let detail = alloc::format!("{reported} of {units} units of the county have reported");
        let code = FindingCode::SilentWhileNeighboursReport;
        Self::new(code, Vec::new(), detail)
    }

    /// A group that has withdrawn, if the sheet counts people or delegates for it.
    pub fn withdrawn_group(
        rules: &SheetRules,
        group: &GroupId,
        worksheet: &Worksheet,
    ) -> Option<Self> {
        let mut nonzero = Vec::new();
        let mut details = Vec::new();
        for column in rules.form().group_columns() {
            let number = worksheet.number(column.id, Some(group));
            details.push(match column.id {
                ColumnId::DELEGATES => alloc::format!("{number} delegates"),
                id => alloc::format!("{id} {number}"),
            });
            if number > 0 {
                nonzero.push(Cell::of(column.id, group));
            }
        }
        let code = FindingCode::WithdrawnGroup;
        (!nonzero.is_empty()).then(|| Self::new(code, nonzero, details.join(", ")))
    }

    /// The sheet has no row for a group that was added to the rules.
    pub fn missing_group(rules: &SheetRules, group: &GroupId) -> Self {
        let columns = rules.form().group_columns().iter();
        let cells = columns.map(|column| Cell::of(column.id, group)).collect();
        let detail = String::from("not in the report, counted as 0");
        Self::new(FindingCode::MissingGroup, cells, detail)
    }

    /// A rival's figures differ from the head's. See [`differences`].
    pub fn rival_differs(differences: Vec<Difference>) -> Self {
        Self::differs(FindingCode::RivalDiffers, "the rival", differences)
    }

    /// An attestation states cells that differ from the head's.
    pub fn attest_differs(differences: Vec<Difference>) -> Self {
        Self::differs(FindingCode::AttestDiffers, "the attestation", differences)
    }

    fn differs(code: FindingCode, source: &str, differences: Vec<Difference>) -> Self {
        let describe = |it: &Difference| {
            let head = it.head_figure;
            let other = it.other_figure;
            alloc::format!("{}: the head says {head}, {source} {other}", it.cell)
        };
        let details: Vec<String> = differences.iter().map(describe).collect();
        let cells = differences.into_iter().map(|it| it.cell).collect();
        Self::new(code, cells, details.join("; "))
    }

    /// A key that signed the head or a record confirming it was revoked as stolen. `key` is its name.
    pub fn key_doubted(key: &str) -> Self {
        let detail = alloc::format!("the key `{key}` was revoked as stolen");
        Self::new(FindingCode::KeyDoubted, Vec::new(), detail)
    }

    pub fn question_open(question: &str) -> Self {
        Self::new(FindingCode::QuestionOpen, Vec::new(), question.into())
    }

    /// A reviewer keeps the unit under review for this reason.
    pub fn held_by_review(reason: &str) -> Self {
        Self::new(FindingCode::HeldByReview, Vec::new(), String::from(reason))
    }

    pub fn late_report(leaf: u64, close: u64) -> Self {
        let detail = alloc::format!("recorded as leaf {leaf}, the close is leaf {close}");
        Self::new(FindingCode::LateReport, Vec::new(), detail)
    }

    /// A second report, recorded as leaf `repeat_leaf`, has the head's figures.
    pub fn reported_twice(repeat_leaf: u64) -> Self {
        let detail = alloc::format!("leaf {repeat_leaf} has the same figures");
        Self::new(FindingCode::ReportedTwice, Vec::new(), detail)
    }
}

/// `same first alignment as 12, 13`.
fn duplicate_text(rules: &SheetRules, columns: &str, units: &[UnitId]) -> String {
    let suffix = rules.award().map_or("", |_| " alignment");
    let ids: Vec<&str> = units.iter().map(UnitId::as_str).collect();
    alloc::format!("same {columns}{suffix} as {}", ids.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sheet(first: [u64; 5], last: [u64; 5]) -> Worksheet {
        let cells = |sizes: [u64; 5]| {
            let ids = ["biden", "klobuchar", "sanders", "warren", "yang"];
            let cell = |(id, size)| {
                (
                    GroupId::parse(id).unwrap(),
                    crate::People::new(size).unwrap(),
                )
            };
            ids.into_iter().zip(sizes).map(cell).collect::<Vec<_>>()
        };
        let alignments = crate::Alignments {
            attendees: crate::People::new(first.iter().sum()).unwrap(),
            first: cells(first).into_iter().collect(),
            last: cells(last).into_iter().collect(),
            ..crate::Alignments::default()
        };
        alignments.into()
    }

    #[test]
    fn equal_counts_have_equal_prints_and_small_rooms_none() {
        let rules = ElectionRules::iowa_2020();
        let first = "first biden 12 sanders 5 warren 3 yang 2\n";
        assert_eq!(
            SheetFingerprints::of(&rules, &sheet([12, 0, 5, 3, 2], [12, 0, 10, 0, 0])),
            SheetFingerprints {
                whole: Some([first, "final biden 12 sanders 10\n"].concat()),
                columns: alloc::vec![(ColumnId::FIRST, first.into())],
            }
        );
        // Ten people, twenty people, three groups: chance makes these alike.
        let fingerprints_of = |sizes| SheetFingerprints::of(&rules, &sheet(sizes, sizes));
        assert_eq!(fingerprints_of([10, 0, 0, 0, 0]).whole, None);
        assert!(fingerprints_of([11, 0, 0, 0, 0]).whole.is_some());
        assert_eq!(fingerprints_of([5, 5, 5, 5, 0]).columns, []);
        assert_eq!(fingerprints_of([50, 50, 50, 0, 0]).columns, []);
        // A first alignment is no final one, and other groups are other counts.
        let [(_, first), (_, last)] = fingerprints_of([6, 5, 5, 5, 0]).columns.try_into().unwrap();
        assert_ne!(first, last);
        assert!(
            fingerprints_of([6, 5, 5, 0, 5])
                .columns
                .iter()
                .all(|(_, other)| *other != last)
        );
    }

    #[test]
    fn silence_is_remarkable_where_three_quarters_of_a_county_have_reported() {
        for (reported, units, remarkable) in [
            (2, 3, false),
            (3, 4, true),
            (2, 4, false),
            (74, 100, false),
            (75, 100, true),
            (100, 100, false),
        ] {
            assert_eq!(
                silent_while_neighbours_report(reported, units),
                remarkable,
                "{reported} of {units}"
            );
        }
    }

    #[test]
    fn differing_cells_are_named_with_both_figures() {
        let head = sheet([12, 0, 5, 3, 2], [12, 0, 10, 0, 0]);
        let rules = ElectionRules::iowa_2020();
        assert_eq!(differences(&rules, &head, &head), Vec::new());
        let other = sheet([12, 0, 5, 3, 3], [12, 0, 10, 0, 1]);
        let finding = Finding::rival_differs(differences(&rules, &head, &other));
        assert_eq!(
            finding.for_headquarters(),
            "E_rival_differs [yang]: attendees: the head says 22, the rival 23; \
             yang first: the head says 2, the rival 3; yang final: the head says 0, the rival 1"
        );
    }
}
