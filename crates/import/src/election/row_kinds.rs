//! Tells the precincts of a list from the headings and notes between them.
//!
//! A heading or a note has one value where the other rows have several. So has a precinct whose other cells are blank,
//! and therefore a lone name is left out only if further signs agree.

use std::collections::BTreeSet;

use files::text::{is_listed_word, words};
use spreadsheet::{Row, Table, is_sum_word};

use super::column_kind::ColumnKind::{Contests, County, Id, Name};
use super::columns::{Columns, tab_name_column};
use super::profile::is_wordlike;

/// If rows usually have this many values, a precinct with only a name is rare.
const MIN_WIDE_ROW: usize = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RowKind {
    /// A precinct, or a sum of precincts.
    Precinct,
    /// It is read as a precinct, but may be a heading or a note.
    Doubtful,
    /// It names the area of the rows below it.
    Heading,
    /// A remark, a row of dashes, or the names of the columns again.
    Remark,
}

pub(super) struct ClassifiedRow<'a> {
    pub(super) row: Row<'a>,
    pub(super) kind: RowKind,
    pub(super) text: &'a str,
    /// The county in the heading above it; empty if the headings do not give the counties.
    pub(super) county: &'a str,
    column: usize,
    value_count: usize,
}

/// Every row of the table, in its order.
pub(super) fn classify_rows<'a>(table: &'a Table, columns: &Columns) -> Vec<ClassifiedRow<'a>> {
    let tab_column = tab_name_column(table);
    let classify = |row| ClassifiedRow::new(row, table, tab_column);
    let mut rows: Vec<ClassifiedRow<'a>> = table.rows().map(classify).collect();
    let pattern = RowPattern::new(&rows, columns);
    let is_same_tab = |one: &ClassifiedRow<'a>, next: &ClassifiedRow<'a>| {
        tab_column.is_none_or(|column| one.row.cell(column) == next.row.cell(column))
    };
    let tabs = rows.chunk_by(is_same_tab);
    let headings: BTreeSet<_> = tabs.flat_map(|tab| pattern.heading_styles(tab)).collect();
    for tab in rows.chunk_by_mut(is_same_tab) {
        let footer_start = pattern.footer_start(tab);
        for (index, row) in tab.iter_mut().enumerate() {
            if row.kind == RowKind::Precinct && row.value_count == 1 {
                row.kind = pattern.classify(row, &headings, index >= footer_start);
            }
        }
    }
    assign_counties(&mut rows, columns);
    rows
}

impl<'a> ClassifiedRow<'a> {
    fn new(row: Row<'a>, table: &Table, tab_column: Option<usize>) -> Self {
        let header = table.header().iter().enumerate();
        let filled_cells: Vec<(usize, &String)> = header
            .filter(|(column, _)| Some(*column) != tab_column && !row.cell(*column).is_empty())
            .collect();
        let cells = || filled_cells.iter();
        let column_names =
            cells().take_while(|(column, name)| row.cell(*column).eq_ignore_ascii_case(name));
        let is_header = column_names.count() > filled_cells.len() / 2;
        let is_ruler =
            cells().all(|(column, _)| row.cell(*column).chars().all(|it| "-=_".contains(it)));
        let column = filled_cells.first().map_or(0, |(column, _)| *column);
        Self {
            row,
            kind: if is_header || is_ruler && filled_cells.len() > 1 {
                RowKind::Remark
            } else {
                RowKind::Precinct
            },
            text: row.cell(column),
            county: "",
            column,
            value_count: filled_cells.len(),
        }
    }

    pub(super) const fn is_left_out(&self) -> bool {
        matches!(self.kind, RowKind::Heading | RowKind::Remark)
    }

    /// Whether lines are missing before `next`. A table has no blank rows, and no exact copies of its header.
    fn has_gap_until(&self, next: &Self) -> bool {
        next.row.line() > self.row.line().saturating_add(1)
    }
}

/// How the precincts of a list usually look.
struct RowPattern<'c> {
    /// The columns in which a lone value can be a precinct.
    name_columns: &'c [usize],
    /// How many values they have. Contests do not count, because many precincts have no mark.
    usual_value_count: usize,
    styles: BTreeSet<HeadingStyle>,
    has_sentences: bool,
}

impl<'c> RowPattern<'c> {
    fn new(rows: &[ClassifiedRow<'_>], columns: &'c Columns) -> Self {
        let kind = columns.index_of(Name).map_or(Id, |_| Name);
        let widths = rows.iter().map(|it| {
            let contests = columns.indexes_of(Contests).iter();
            let marks = contests.filter(|column| !it.row.cell(**column).is_empty());
            it.value_count.saturating_sub(marks.count())
        });
        let mut widths: Vec<usize> = widths.filter(|width| *width > 1).collect();
        widths.sort_unstable();
        let are_wide_common = widths.len().saturating_mul(3) >= rows.len();
        let median = widths.get(widths.len() / 2).copied();
        let mut pattern = Self {
            name_columns: columns.indexes_of(kind),
            usual_value_count: median.filter(|_| are_wide_common).unwrap_or(1),
            styles: BTreeSet::new(),
            has_sentences: false,
        };
        for row in rows {
            if !pattern.has_lone_value(row) {
                let name = columns.text(row.row, kind);
                pattern.styles.insert(HeadingStyle::new(&name));
                pattern.has_sentences |= is_sentence(&name);
            }
        }
        pattern
    }

    /// In a list that has only names, only the name of a county stands out.
    fn has_lone_value(&self, row: &ClassifiedRow<'_>) -> bool {
        row.value_count == 1
            && (self.usual_value_count > 1 || HeadingStyle::new(row.text).is_county)
    }

    /// The styles of the rows that are surely headings. Other lone rows with such a style are headings too.
    fn heading_styles(&self, rows: &[ClassifiedRow<'_>]) -> Vec<HeadingStyle> {
        let is_wide = self.usual_value_count >= MIN_WIDE_ROW;
        let min_score = if is_wide { 2 } else { 3 };
        let pairs = rows.iter().zip(rows.iter().skip(1)).enumerate();
        let lone_rows =
            pairs.filter(|(_, (row, _))| self.has_lone_value(row) && !has_sum_word(row.text));
        let group_headings = lone_rows.filter_map(|(index, (row, next))| {
            let style = HeadingStyle::new(row.text);
            let row_before = index.checked_sub(1).and_then(|index| rows.get(index));
            let has_gap = row_before.is_none_or(|row_before| row_before.has_gap_until(row))
                || row.has_gap_until(next);
            let heading_score = style.heading_score(&self.styles);
            let has_rows = !self.has_lone_value(next) || HeadingStyle::new(next.text) != style;
            (has_rows && heading_score.saturating_add(usize::from(has_gap)) >= min_score)
                .then_some(style)
        });
        group_headings.collect()
    }

    /// Where the notes at the end begin: below the last full row, if that is a sum or a blank line follows it.
    fn footer_start(&self, rows: &[ClassifiedRow<'_>]) -> usize {
        let last = rows.iter().rposition(|row| row.value_count > 1);
        let start = last.and_then(|last| {
            let start = last.saturating_add(1);
            let last_row = rows.get(last)?;
            let first_row = rows.get(start)?;
            let has_gap = last_row.has_gap_until(first_row) && words(first_row.text).len() > 2;
            (self.usual_value_count >= MIN_WIDE_ROW && (has_gap || has_sum_word(last_row.text)))
                .then_some(start)
        });
        start.unwrap_or(rows.len())
    }

    fn classify(
        &self,
        row: &ClassifiedRow<'_>,
        headings: &BTreeSet<HeadingStyle>,
        is_footer: bool,
    ) -> RowKind {
        let text = row.text;
        let is_name = self.name_columns.contains(&row.column);
        if begins_as_remark(text)
            || self.usual_value_count > 1 && !self.has_sentences && is_sentence(text)
        {
            RowKind::Remark
        } else if has_sum_word(text) || !is_name && !is_wordlike(text) {
            RowKind::Precinct
        } else if is_footer && !is_numbered(text) {
            RowKind::Remark
        } else if !is_name || headings.contains(&HeadingStyle::new(text)) {
            RowKind::Heading
        } else if self.usual_value_count >= MIN_WIDE_ROW
            || self.usual_value_count > 1 && HeadingStyle::new(text).is_county
        {
            RowKind::Doubtful
        } else {
            RowKind::Precinct
        }
    }
}

/// Gives each row the county in the heading above it, if even the first precinct has one.
fn assign_counties(rows: &mut [ClassifiedRow<'_>], columns: &Columns) {
    let names_county = |row: &ClassifiedRow<'_>| {
        row.kind == RowKind::Heading
            && match columns.index_of(County) {
                Some(column) => column == row.column,
                None => HeadingStyle::new(row.text).is_county,
            }
    };
    let first_row = rows.iter().find(|it| names_county(it) || !it.is_left_out());
    if columns.is_declared_absent(County) || !first_row.is_some_and(names_county) {
        return;
    }
    let mut county = "";
    for row in rows {
        if names_county(row) {
            county = row.text.trim_end_matches([':', ' ']);
        }
        row.county = county;
    }
}

fn has_sum_word(text: &str) -> bool {
    words(text).iter().any(is_sum_word)
}

/// Whether a text ends like `Ames 3` or `Ward 12B`, and not in a year.
fn is_numbered(text: &str) -> bool {
    let last = words(text).pop().unwrap_or_default();
    last.len() < 4 && last.contains(|character: char| character.is_ascii_digit())
}

/// The words that end the name of an area, and those that begin it.
const AREA_SUFFIXES: &str = "county parish borough township twp district region ward";
const AREA_PREFIXES: &str = "condado municipio district ward";

/// What a text has in common with a heading.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct HeadingStyle {
    /// The kind of area that it names, such as `township`.
    area: Option<&'static str>,
    is_county: bool,
    is_in_capitals: bool,
    has_colon: bool,
}

impl HeadingStyle {
    fn new(text: &str) -> Self {
        let words = words(text);
        let find_word = |word_list: &'static str, word: Option<&String>| {
            let word = word?;
            word_list.split(' ').find(|it| it == word)
        };
        let has_of = words.get(1).is_some_and(|word| word == "of");
        let before_of = words.first().filter(|_| has_of);
        let area = find_word(AREA_SUFFIXES, words.last())
            .or_else(|| find_word(AREA_PREFIXES, words.first()))
            .or_else(|| find_word("county city town village", before_of));
        Self {
            area,
            is_county: matches!(area, Some("county" | "parish" | "condado")),
            is_in_capitals: is_wordlike(text)
                && text.contains(char::is_uppercase)
                && !text.contains(char::is_lowercase),
            has_colon: text.ends_with(':'),
        }
    }

    /// How many signs of a heading it has that none of the precincts has. A county counts twice.
    fn heading_score(self, precinct_styles: &BTreeSet<Self>) -> usize {
        let is_area = self.area.is_some() && precinct_styles.iter().all(|it| it.area != self.area);
        let signals = [
            is_area,
            is_area && self.is_county,
            self.is_in_capitals && precinct_styles.iter().all(|it| !it.is_in_capitals),
            self.has_colon,
        ];
        signals.into_iter().filter(|is_present| *is_present).count()
    }
}

/// Whether a text begins like `Source: …`, `As of …` or `Page 1 of 3`. `Page 1` is a precinct.
fn begins_as_remark(text: &str) -> bool {
    let words = words(text);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match *words {
        ["page", _, "of", _]
        | ["as", "of", ..]
        | ["last", "updated", ..]
        | ["updated" | "revised" | "printed", _, ..] => true,
        [first, ..] => {
            is_listed_word(first, "note notes source sources nota fuente") && text.contains(':')
        }
        [] => false,
    }
}

/// Whether a text has five words, and two long ones in small letters. Names have only short ones, such as `de la`.
fn is_sentence(text: &str) -> bool {
    let is_plain = |word: &&str| word.starts_with(char::is_lowercase) && word.chars().count() > 3;
    text.split_whitespace().count() >= 5 && text.split_whitespace().filter(is_plain).count() >= 2
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::election::tests::table_of;
    use crate::election::{ColumnKind, NightTemplate};

    /// One letter for each row: precinct, doubtful, heading or remark (`n`).
    fn kind_letters(text: &str) -> String {
        let table = table_of(&text.replace('|', "\n"), ColumnKind::OF_PRECINCTS);
        let columns = Columns::guess(&table, NightTemplate::Vote, &[]).unwrap();
        let letter = |row: ClassifiedRow<'_>| match row.kind {
            RowKind::Precinct => 'p',
            RowKind::Doubtful => 'd',
            RowKind::Heading => 'h',
            RowKind::Remark => 'n',
        };
        classify_rows(&table, &columns)
            .into_iter()
            .map(letter)
            .collect()
    }

    #[test]
    fn classify_rows_finds_headings_and_notes() {
        for (text, expected) in [
            ("Precinct,X,Y|Hill,a,b|OAK TOWNSHIP,,|Dale,c,d", "php"),
            ("Precinct,X,Y|Hill,a,b|PRECINCT,x,y|Dale,c,d", "pnp"),
            ("Precinct,X,Y|Hill,1,2|Total,1,2|Unofficial,,", "ppn"),
            ("Precinct,X|Hill,a|Figures come from the auditor,", "pn"),
            ("County,Precinct|Ash,|,Hill|Elm,|,Dale", "hphp"),
            ("Precinct|Ash County|Hill|Elm County|Dale", "hphp"),
            ("Precinct|Hill|Page 1 of 2|Dale", "pnp"),
        ] {
            assert_eq!(kind_letters(text), expected, "{text}");
        }
    }

    #[test]
    fn classify_rows_keeps_precincts_with_blank_cells() {
        for (text, expected) in [
            ("Precinct,X,Y|Hill,a,b|Oak Township,,|Dale,c,d", "pdp"),
            ("Precinct,X,Y|OAK TOWNSHIP,,|ELM TOWNSHIP,a,b", "dp"),
            ("Precinct,X,Y|Hill 1,a,b||Hill 2,,", "pd"),
            ("Precinct,Voters|Oak Township,|Hill,5|UNI,", "ppp"),
            ("Precinct|Ash County|Elm County|Page 1|Page 2", "pppp"),
        ] {
            assert_eq!(kind_letters(text), expected, "{text}");
        }
    }
}
