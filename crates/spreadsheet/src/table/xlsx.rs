//! Measures an .xlsx file before the library opens it, and finds the metadata that the library does not report.

use std::collections::{BTreeMap, BTreeSet};

use quick_xml::events::BytesStart;

use super::limits::{Archive, Budget, MAX_SHEETS, check_limit};
use super::metadata::{Position, SheetMetadata};
use super::xml::{attribute, each_tag};
use crate::error::{ExceededLimit, WorkbookError};

/// About what the library takes for one style, font, fill or border, however short its tag is.
const STYLE_BYTES: usize = 400;

/// The indexes of an archive's parts, by their [`normalize_path`].
struct ZipEntries(BTreeMap<Vec<u8>, usize>);

/// The metadata of all sheets, in their order.
pub(super) fn scan(archive: &mut Archive<'_>) -> Result<Vec<SheetMetadata>, WorkbookError> {
    let paths = archive.file_names_raw().map(normalize_path);
    let entries = ZipEntries(paths.zip(0..).collect());
    let mut workbook_path = String::new();
    each_tag(archive, entries.require("_rels/.rels")?, |_, tag| {
        if attribute(tag, "Type")?.ends_with("/relationships/officeDocument") {
            workbook_path = attribute(tag, "Target")?.into_owned();
        }
        Ok(())
    })?;
    let workbook_path = workbook_path.trim_start_matches('/');
    let (folder, file) =
        workbook_path.split_at(workbook_path.rfind('/').map_or(0, |slash| slash + 1));
    if let Some(styles) = entries.find(&format!("{folder}styles.xml")) {
        check_styles(archive, styles)?;
    }
    let sheets = sheet_entries(archive, &entries, folder, file)?;
    let metadata = sheets.into_iter().map(|entry| match entry {
        Some(entry) => read_metadata(archive, entry),
        None => Ok(SheetMetadata::default()),
    });
    metadata.collect()
}

impl ZipEntries {
    fn find(&self, path: &str) -> Option<usize> {
        self.0.get(&normalize_path(path.as_bytes())).copied()
    }

    fn require(&self, path: &str) -> Result<usize, WorkbookError> {
        self.find(path).ok_or(WorkbookError::Damaged)
    }
}

/// The library finds a part in either case and with either slash.
fn normalize_path(path: &[u8]) -> Vec<u8> {
    let normalize_byte = |byte: &u8| match *byte {
        b'\\' => b'/',
        other => other.to_ascii_lowercase(),
    };
    path.iter().map(normalize_byte).collect()
}

/// The library copies the name of a font and the code of a number format into each style.
fn check_styles(archive: &mut Archive<'_>, entry: usize) -> Result<(), WorkbookError> {
    let mut budget = Budget::default();
    let mut longest_tag = 0_usize;
    each_tag(archive, entry, |name, tag| {
        match name {
            "name" | "numFmt" => longest_tag = longest_tag.max(tag.len()),
            "font" | "fill" | "border" => budget.spend_bytes(STYLE_BYTES)?,
            "xf" => budget.spend_bytes(STYLE_BYTES.saturating_add(longest_tag))?,
            _ => {}
        }
        Ok(())
    })
}

/// The part of each sheet. No two sheets may have the same, because it was measured only once.
fn sheet_entries(
    archive: &mut Archive<'_>,
    entries: &ZipEntries,
    folder: &str,
    file: &str,
) -> Result<Vec<Option<usize>>, WorkbookError> {
    let mut targets: BTreeMap<String, usize> = BTreeMap::new();
    let relationships = entries.require(&format!("{folder}_rels/{file}.rels"))?;
    each_tag(archive, relationships, |_, tag| {
        let target = attribute(tag, "Target")?;
        let entry = match target.strip_prefix('/') {
            Some(path) => entries.find(path),
            None => entries.find(&format!("{folder}{target}")),
        };
        if let Some(entry) = entry {
            targets.insert(attribute(tag, "Id")?.into_owned(), entry);
        }
        Ok(())
    })?;
    let mut sheets = Vec::new();
    let mut entries_seen = BTreeSet::new();
    let workbook = entries.require(&format!("{folder}{file}"))?;
    each_tag(archive, workbook, |name, tag| {
        if name != "sheet" {
            return Ok(());
        }
        let mut attributes = tag.attributes().flatten();
        let id = attributes.find(|it| it.key.local_name().into_inner() == "id");
        let entry = id.and_then(|id| targets.get(&*id.value).copied());
        if entry.is_some_and(|entry| !entries_seen.insert(entry)) {
            return Err(WorkbookError::Damaged);
        }
        sheets.push(entry);
        check_limit(sheets.len(), MAX_SHEETS, ExceededLimit::Sheets)?;
        Ok(())
    })?;
    Ok(sheets)
}

fn read_metadata(archive: &mut Archive<'_>, entry: usize) -> Result<SheetMetadata, WorkbookError> {
    let mut metadata = SheetMetadata::default();
    // From 1. A row or cell that does not state its place follows the one before.
    let mut row = 0_usize;
    let mut column = 0_usize;
    // Rules for colours and for valid values have formulas too.
    let mut follows_cell = false;
    each_tag(archive, entry, |name, tag| {
        match name {
            "row" => {
                row = number_attr(tag, "r")?.unwrap_or_else(|| row.saturating_add(1));
                column = 0;
                if is_hidden(tag)? {
                    metadata.hidden_rows.push((to_index(row), to_index(row)));
                }
            }
            "col" if is_hidden(tag)? => {
                let range = number_attr(tag, "min")?.zip(number_attr(tag, "max")?);
                let range = range.map(|(first, last)| (to_index(first), to_index(last)));
                metadata.hidden_columns.extend(range);
            }
            "c" => {
                let stated_position = position(&attribute(tag, "r")?);
                column = stated_position
                    .map_or(column, |(_, stated_column)| stated_column)
                    .saturating_add(1);
            }
            "f" if follows_cell => metadata.formulas.push((to_index(row), to_index(column))),
            "mergeCell" => metadata
                .merged_ranges
                .extend(parse_range(&attribute(tag, "ref")?)),
            _ => {}
        }
        follows_cell = name == "c";
        Ok(())
    })?;
    Ok(metadata)
}

const fn to_index(number: usize) -> usize {
    number.saturating_sub(1)
}

fn number_attr(tag: &BytesStart<'_>, name: &str) -> Result<Option<usize>, WorkbookError> {
    Ok(attribute(tag, name)?.parse().ok())
}

fn is_hidden(tag: &BytesStart<'_>) -> Result<bool, WorkbookError> {
    let value = attribute(tag, "hidden")?;
    Ok(value == "1" || value == "true")
}

/// Reads `A3:A5`.
fn parse_range(range: &str) -> Option<(Position, Position)> {
    let (first, last) = range.split_once(':')?;
    position(first).zip(position(last))
}

/// Reads `B12`.
fn position(cell: &str) -> Option<Position> {
    let (letters, digits) = cell.split_at(cell.find(|character: char| character.is_ascii_digit())?);
    let column = letters.bytes().try_fold(0_usize, |column, letter| {
        let letter = letter.to_ascii_uppercase().checked_sub(b'A')?;
        column.checked_mul(26)?.checked_add(usize::from(letter) + 1)
    })?;
    let row: usize = digits.parse().ok()?;
    row.checked_sub(1).zip(column.checked_sub(1))
}
