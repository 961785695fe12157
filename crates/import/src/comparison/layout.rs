//! Decides what each column of a campaign's table means.

use std::collections::BTreeSet;

use crate::election::{ColumnChoice, ColumnKind, Columns};
use caucus::{ColumnId, SheetRules};
use files::text;
use spreadsheet::{Row, Table};

use super::breakdown::{BreakdownColumns, is_breakdown_heading};
use super::headings::{Heading, Headings, PLACE_KINDS, cell_name, is_contest_heading};

/// Tally's own tables: headings that only they have, and their columns for [`PLACE_KINDS`].
const EXPORT_LAYOUTS: [([&str; 2], [&str; 3]); 3] = [
    (["log_size", "place"], ["place", "", ""]),
    (["log_size", "unit"], ["unit", "", ""]),
    (["Level", "Precincts included"], ["", "County", "Precinct"]),
];

/// The names of a column that completes the name of the row's contest.
const DISTRICT_NAMES: [&str; 4] = ["district", "district number", "dist", "distrito"];

#[derive(Debug)]
pub struct Layout<'a> {
    pub(super) table: &'a Table,
    pub(super) headings: &'a Headings,
    pub(super) precinct_columns: Columns,
    pub(super) figure_columns: Vec<(usize, &'a Heading)>,
    pub(super) group_column: Option<usize>,
    /// Its cells name a column of the sheet, such as `final`.
    pub(super) column_name_column: Option<usize>,
    pub(super) contest_column: Option<usize>,
    /// The same column, which a table may also have if the election has no contests.
    pub(super) office_column: Option<usize>,
    pub(super) district_column: Option<usize>,
    pub(super) breakdown: BreakdownColumns,
    /// The sheet's column if neither heading nor row names one.
    pub(super) default_sheet_column: Option<ColumnId>,
    pub(super) form_has_one_column: bool,
    is_export: bool,
    /// What messages call each column.
    labels: Vec<String>,
}

impl<'a> Layout<'a> {
    /// Finds the columns. `sheet_column` is for figures that have only a candidate's name. The error has the cause and
    /// the remedy.
    pub fn of(
        table: &'a Table,
        headings: &'a Headings,
        rules: &SheetRules,
        precinct_choices: &[ColumnChoice],
        sheet_column: Option<&str>,
    ) -> Result<Self, String> {
        let has_heading = |name: &&str| table.header().iter().any(|heading| heading == name);
        let mut layouts = EXPORT_LAYOUTS.iter();
        let export = layouts.find(|(own_headings, _)| own_headings.iter().all(has_heading));
        let export_columns = export.iter().flat_map(|(_, it)| PLACE_KINDS.iter().zip(it));
        let export_choices = export_columns.map(|(kind, header)| ColumnChoice::new(*kind, header));
        let mut column_choices: Vec<ColumnChoice> = export_choices.collect();
        column_choices.extend_from_slice(precinct_choices);
        let precinct_columns = guess_precinct_columns(table, headings, &column_choices)?;
        let key_column = precinct_columns.index_of(precinct_columns.key_kind());
        if key_column.is_none() {
            return Err("no column names the precincts; give `--column name=HEADER` or `--column id=HEADER`".to_owned());
        }
        let column_headings = known_columns(table, headings, &precinct_columns);
        let index_of = |heading_kind: Heading| {
            let column = column_headings.iter().find(|(_, it)| **it == heading_kind);
            column.map(|(index, _)| *index)
        };
        let mut layout = Self {
            table,
            headings,
            precinct_columns,
            figure_columns: Vec::new(),
            group_column: index_of(Heading::GroupNames),
            column_name_column: index_of(Heading::ColumnNames),
            contest_column: index_of(Heading::ContestNames),
            office_column: None,
            district_column: None,
            breakdown: BreakdownColumns::default(),
            default_sheet_column: default_sheet_column(headings, rules, sheet_column)?,
            form_has_one_column: rules.form().group_columns().len() == 1,
            is_export: export.is_some(),
            labels: labels(table),
        };
        let mut figure_columns = column_headings.clone();
        figure_columns.retain(|(_, heading)| layout.can_name_cell(heading));
        layout.figure_columns = figure_columns;
        layout.check_figures(rules, &column_headings)?;
        layout.find_other_columns();
        Ok(layout)
    }

    /// Finds the columns that tell rows apart and name no precinct, candidate or figure.
    fn find_other_columns(&mut self) {
        let header = self.table.header();
        let other = self.other_columns();
        let find_heading = |is_match: fn(&str) -> bool| {
            let mut indexes = other.iter().copied();
            indexes.find(|index| header.get(*index).is_some_and(|name| is_match(name)))
        };
        let contest_column = self.contest_column;
        self.office_column = contest_column.or_else(|| find_heading(is_contest_heading));
        self.district_column = contest_column.and_then(|_| find_heading(is_district_heading));
        if !self.is_export {
            self.breakdown = BreakdownColumns::new(self.table, self.other_columns().into_iter());
        }
    }

    /// The indexes of the columns that have values and no known meaning.
    fn other_columns(&self) -> Vec<usize> {
        let label_columns = [
            self.group_column,
            self.column_name_column,
            self.contest_column,
            self.district_column,
        ];
        let mut read_indexes: BTreeSet<usize> = label_columns.into_iter().flatten().collect();
        read_indexes.extend(self.figure_columns.iter().map(|(index, _)| *index));
        read_indexes.extend(self.breakdown.columns());
        let is_read =
            |index: usize| self.precinct_columns.uses(index) || read_indexes.contains(&index);
        let unread = (0..self.table.header().len()).filter(|index| !is_read(*index));
        unread.filter(|it| self.table.has_values(*it)).collect()
    }

    /// Whether a unit is expected to have several rows, which then repeat the numbers of the room or of a contest.
    pub(super) fn has_several_rows_for_unit(&self) -> bool {
        let label_column = self.group_column.or(self.column_name_column);
        label_column.or(self.contest_column).is_some() || !self.breakdown.voting_modes.is_empty()
    }

    /// Whether rows supply what this heading lacks to name a cell.
    fn can_name_cell(&self, heading: &Heading) -> bool {
        let has_sheet_column =
            self.column_name_column.is_some() || self.default_sheet_column.is_some();
        match heading {
            Heading::Cell(_) => true,
            Heading::Group(_) => has_sheet_column,
            Heading::Column(_) => self.group_column.is_some(),
            Heading::UnnamedFigure => has_sheet_column && self.group_column.is_some(),
            Heading::GroupNames | Heading::ColumnNames | Heading::ContestNames => false,
        }
    }

    fn check_figures(
        &self,
        rules: &SheetRules,
        column_headings: &[(usize, &Heading)],
    ) -> Result<(), String> {
        let lacks_column = |heading: &Heading| {
            let has_group = matches!(heading, Heading::Group(_))
                || *heading == Heading::UnnamedFigure && self.group_column.is_some();
            has_group && !self.can_name_cell(heading)
        };
        let is_shared = |it: &Heading| matches!(it, Heading::Cell(cell) if cell.group.is_none());
        let has_only_shared = self.figure_columns.iter().all(|(_, it)| is_shared(it));
        if has_only_shared
            && let Some((index, _)) = column_headings.iter().find(|(_, it)| lacks_column(it))
        {
            let label = self.column_label(*index);
            return Err(format!(
                "`{label}` does not say which column of the sheet it has; {}",
                figures_advice(rules)
            ));
        }
        match rules.cells().find(|cell| cell.group.is_some()) {
            Some(cell) if self.figure_columns.is_empty() => Err(format!(
                "no heading names figures of this election; write headings such as `{}`",
                cell_name(rules, &cell)
            )),
            Some(_) | None => Ok(()),
        }
    }

    /// Whether a row of one of Tally's own tables has a sum, or a figure that is on no sheet.
    pub(super) fn is_computed_row(&self, row: Row<'_>) -> bool {
        self.is_export
            && (!["", "precinct", "Precinct", "satellite"].contains(&row.text("level"))
                || !matches!(row.text("basis"), "" | "reported")
                || row.text("set") == ColumnId::SDE.as_str())
    }

    pub(super) fn column_label(&self, index: usize) -> String {
        self.labels.get(index).cloned().unwrap_or_default()
    }

    /// The names of the columns by which precincts are found.
    pub fn precinct_column_labels(&self) -> Vec<String> {
        let kinds = PLACE_KINDS.iter();
        let indexes = kinds.flat_map(|kind| self.precinct_columns.indexes_of(*kind));
        indexes.map(|index| self.column_label(*index)).collect()
    }

    /// The names of the columns that have values and no known meaning.
    pub fn unread_columns(&self) -> Vec<String> {
        let indexes = self.other_columns().into_iter();
        indexes.map(|index| self.column_label(index)).collect()
    }
}

/// The headings of the columns that name no precinct, each with its index.
fn known_columns<'a>(
    table: &Table,
    headings: &'a Headings,
    precinct_columns: &Columns,
) -> Vec<(usize, &'a Heading)> {
    let column_headings = table.header().iter().enumerate();
    let column_headings = column_headings.filter(|(index, _)| !precinct_columns.uses(*index));
    let names_contests =
        |(_, name): (usize, &String)| headings.find(name) == Some(&Heading::ContestNames);
    let has_contests = column_headings.clone().any(names_contests);
    // If each row names its contest, a heading that several contests have is clear.
    let in_any_contest = |name: &str| headings.find_in_any_contest(name).filter(|_| has_contests);
    let find = |name: &str| headings.find(name).or_else(|| in_any_contest(name));
    let known_columns = column_headings.filter_map(|(index, name)| Some((index, find(name)?)));
    known_columns.collect()
}

fn is_district_heading(name: &str) -> bool {
    DISTRICT_NAMES.contains(&text::words(name).join(" ").as_str())
}

/// [`Columns::column_label`] of each column, without comparing each name with all before it.
fn labels(table: &Table) -> Vec<String> {
    let mut names_seen = BTreeSet::new();
    let mut labels = Vec::new();
    for (index, name) in table.header().iter().enumerate() {
        labels.push(if !name.is_empty() && names_seen.insert(name) {
            name.clone()
        } else {
            Columns::label(table, index)
        });
    }
    labels
}

/// Guesses the columns that name a precinct. A candidate's column is none of them, even if she is called `Ward` or `No`.
fn guess_precinct_columns(
    table: &Table,
    headings: &Headings,
    column_choices: &[ColumnChoice],
) -> Result<Columns, String> {
    let guess = Columns::guess_among(PLACE_KINDS, table, column_choices)?;
    let has_figures = |index: &usize| {
        table.header().get(*index).is_some_and(|name| {
            headings.find(name).is_some() || headings.find_in_any_contest(name).is_some()
        })
    };
    // In a table that is sorted by way of voting, that column has blocks as counties do.
    let county = guess.index_of(ColumnKind::County);
    let county = county.and_then(|index| table.header().get(index));
    let has_splits = county.is_some_and(|name| is_breakdown_heading(name));
    let misread_kinds = PLACE_KINDS.iter().filter(|kind| {
        guess.indexes_of(**kind).iter().any(has_figures)
            || (has_splits && **kind == ColumnKind::County)
    });
    let opt_outs: Vec<_> = misread_kinds.map(|it| ColumnChoice::new(*it, "")).collect();
    if opt_outs.is_empty() {
        return Ok(guess);
    }
    Columns::guess_among(PLACE_KINDS, table, &[&opt_outs, column_choices].concat())
}

fn default_sheet_column(
    headings: &Headings,
    rules: &SheetRules,
    sheet_column: Option<&str>,
) -> Result<Option<ColumnId>, String> {
    match (sheet_column, rules.form().group_columns()) {
        (Some(name), _) => match headings.find(name) {
            Some(Heading::Column(id)) => Ok(Some(*id)),
            _ => Err(format!(
                "the sheet has no column `{name}`; {}",
                figures_advice(rules)
            )),
        },
        (None, [only]) => Ok(Some(only.id)),
        (None, _) => Ok(None),
    }
}

fn figures_advice(rules: &SheetRules) -> String {
    let ids = rules.form().group_columns().iter().map(|it| it.id.as_str());
    format!("give --figures with one of {}", text::joined(ids, ", "))
}
