//! Finds the cell of the sheet that a heading and its row name together.

use std::collections::BTreeMap;

use caucus::{Cell, GroupId};
use files::text;
use spreadsheet::{Row, is_sum_label};

use super::headings::{Heading, Headings};
use super::{Layout, is_blank};

pub(super) const COMPUTED_REASON: &str = "totals and computed figures are on no sheet";

/// The words of the rows that official results have beside those of the candidates.
const BALLOT_WORDS: &str = "ballots blank blanks cast in ins over overvotes registered spoiled total under \
                          undervotes void voters votes write writein writeins";

#[derive(Clone)]
pub(super) struct CellError {
    /// The cause, and the remedy if one is needed.
    pub(super) why: String,
    /// If the name is unknown, the write-ins of its contest: the sheet may count its votes there.
    pub(super) write_ins: Option<GroupId>,
}

#[derive(Default)]
pub(super) struct CellFinder<'a> {
    /// A long table repeats the same few names for each precinct.
    cache: BTreeMap<(usize, [&'a str; 4]), Result<Cell, CellError>>,
}

impl<'a> CellFinder<'a> {
    /// The cell of the figure in the column with this index and heading.
    pub(super) fn find(
        &mut self,
        layout: &Layout<'_>,
        row: Row<'a>,
        index: usize,
        heading: &Heading,
    ) -> Result<Cell, CellError> {
        let columns = [
            layout.office_column,
            layout.district_column,
            layout.group_column,
            layout.column_name_column,
        ];
        let texts = columns.map(|column| column.map_or("", |column| row.cell(column)));
        let [office, district, group, column_name] = texts;
        let labels = RowLabels {
            layout,
            office,
            district,
            group,
            column_name,
        };
        let find = || labels.cell_at(index, heading);
        let cell = self.cache.entry((index, texts)).or_insert_with(find);
        cell.clone()
    }
}

/// What a row says about its figures. A label is empty if the table has no such column.
struct RowLabels<'a> {
    layout: &'a Layout<'a>,
    office: &'a str,
    district: &'a str,
    group: &'a str,
    column_name: &'a str,
}

impl RowLabels<'_> {
    /// If the row names a contest, all names are read within that contest.
    fn cell_at(&self, index: usize, heading: &Heading) -> Result<Cell, CellError> {
        let layout = self.layout;
        let names_no_group = is_blank(self.group)
            || self.group.eq_ignore_ascii_case("total")
            || self.group.eq_ignore_ascii_case(self.office);
        if names_no_group
            && let Some(cell) = self.ballots_cell(layout.headings, heading, self.office)
        {
            return Ok(cell);
        }
        if layout.contest_column.is_none() {
            return self.resolve_cell(layout.headings, heading);
        }
        let headings = self.contest_headings()?;
        let name = layout.table.header().get(index);
        let heading = name.and_then(|name| headings.find(name)).ok_or_else(|| {
            let label = layout.column_label(index);
            CellError::new(format!("`{label}` does not belong to the row's contest"))
        })?;
        self.resolve_cell(headings, heading)
    }

    fn contest_headings(&self) -> Result<&Headings, CellError> {
        let office = self.office;
        let headings = self.layout.headings;
        if office.is_empty() {
            return Ok(headings);
        }
        let district = Some(self.district).filter(|it| !is_blank(it));
        headings.for_named_contest(office, district).ok_or_else(|| {
            let district = district.map_or_default(|it| format!(" in district `{it}`"));
            CellError::new(non_candidate_reason(office).unwrap_or_else(|| {
                format!(
                    "`{office}`{district} does not name one contest; write the name as on the results page"
                )
            }))
        })
    }

    /// The cell of a row such as `Ballots Cast`, which has its figure in the candidates' column.
    fn ballots_cell(&self, headings: &Headings, heading: &Heading, name: &str) -> Option<Cell> {
        let may_be_ballots = self.layout.form_has_one_column
            && self.column_name.is_empty()
            && matches!(heading, Heading::Column(_) | Heading::UnnamedFigure);
        match headings.find(name) {
            Some(Heading::Cell(cell)) if may_be_ballots => Some(cell.clone()),
            _ => None,
        }
    }

    fn resolve_cell(&self, headings: &Headings, heading: &Heading) -> Result<Cell, CellError> {
        let group = match heading {
            Heading::Cell(cell) => return Ok(cell.clone()),
            Heading::Group(group) => Ok(group),
            Heading::Column(_)
            | Heading::UnnamedFigure
            | Heading::GroupNames
            | Heading::ColumnNames
            | Heading::ContestNames => self.find_group(headings),
        };
        if group.is_err()
            && let Some(cell) = self.ballots_cell(headings, heading, self.group)
        {
            return Ok(cell);
        }
        if let Heading::Column(column) = heading {
            return Ok(Cell::of(*column, group?));
        }
        let name = self.column_name;
        match (headings.find(name), self.layout.default_sheet_column) {
            (Some(Heading::Column(column)), _) => Ok(Cell::of(*column, group?)),
            (Some(Heading::Cell(cell)), _) if group.is_err() => Ok(cell.clone()),
            (_, Some(column)) if name.is_empty() => Ok(Cell::of(column, group?)),
            _ => Err(CellError::new(format!(
                "the sheet has no column `{name}`; write it as in the template"
            ))),
        }
    }

    fn find_group<'h>(&self, headings: &'h Headings) -> Result<&'h GroupId, CellError> {
        let name = self.group;
        headings.find_group(name).ok_or_else(|| {
            let is_unnamed = is_blank(name);
            match non_candidate_reason(if is_unnamed { self.office } else { name }) {
                Some(why) => CellError::new(why),
                None => CellError {
                    why: format!(
                        "`{name}` does not name one candidate; write the name as on the results page"
                    ),
                    write_ins: headings.write_ins().filter(|_| !is_unnamed).cloned(),
                },
            }
        })
    }
}

impl CellError {
    pub(super) const fn new(why: String) -> Self {
        let write_ins = None;
        Self { why, write_ins }
    }
}

/// The cause for a row such as `Total` or `Under Votes`, which is no mistake. Over and under votes are not the sheet's
/// blank or rejected ballots: with several seats they count marks.
fn non_candidate_reason(name: &str) -> Option<String> {
    let words = text::words(name);
    let is_known = |word: &String| text::is_listed_word(word, BALLOT_WORDS);
    if is_sum_label(&words, |_| false) {
        return Some(COMPUTED_REASON.to_owned());
    }
    let is_line = !words.is_empty() && words.iter().all(is_known);
    is_line.then(|| format!("the sheet has no line `{name}`"))
}
