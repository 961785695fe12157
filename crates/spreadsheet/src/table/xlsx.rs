//! Measures an .xlsx file before the library opens it, and finds the metadata that the library does not report.

use std::collections::{BTreeMap, BTreeSet};

use quick_xml::events::BytesStart;

use super::limits::{Archive, Budget, MAX_SHEETS, check_limit};
use super::metadata::{Position, SheetMetadata};
use super::xml::{attribute, each_tag};
use crate::error::{Limit, WorkbookError};

/// About what the library takes for one style, font, fill or border, however short its tag is.
const STYLE_BYTES: usize = 400;

/// The indexes of an archive's parts, by their [`normalize_path`].
struct Parts(BTreeMap<Vec<u8>, usize>);

/// The metadata of all sheets, in their order.
pub(super) fn scan(archive: &mut Archive<'_>) -> Result<Vec<SheetMetadata>, WorkbookError> {
    let parts = Parts(
        archive
            .file_names_raw()
            .map(normalize_path)
            .zip(0..)
            .collect(),
    );
    let mut main = String::new();
    each_tag(archive, parts.require("_rels/.rels")?, |_, tag| {
        if attribute(tag, "Type")?.ends_with("/relationships/officeDocument") {
            main = attribute(tag, "Target")?.into_owned();
        }
        Ok(())
    })?;
    let main = main.trim_start_matches('/');
    let (folder, file) = main.split_at(main.rfind('/').map_or(0, |slash| slash + 1));
    if let Some(styles) = parts.find(&format!("{folder}styles.xml")) {
        check_styles(archive, styles)?;
    }
    let sheets = sheet_parts(archive, &parts, folder, file)?;
    sheets
        .into_iter()
        .map(|part| match part {
            Some(part) => read_metadata(archive, part),
            None => Ok(SheetMetadata::default()),
        })
        .collect()
}

impl Parts {
    fn find(&self, path: &str) -> Option<usize> {
        self.0.get(&normalize_path(path.as_bytes())).copied()
    }

    fn require(&self, path: &str) -> Result<usize, WorkbookError> {
        self.find(path).ok_or(WorkbookError::Damaged)
    }
}

/// The library finds a part in either case and with either slash.
fn normalize_path(path: &[u8]) -> Vec<u8> {
    let normal = |byte: &u8| match *byte {
        b'\\' => b'/',
        other => other.to_ascii_lowercase(),
    };
    path.iter().map(normal).collect()
}

/// The library copies the name of a font and the code of a number format into each style.
fn check_styles(archive: &mut Archive<'_>, part: usize) -> Result<(), WorkbookError> {
    let (mut budget, mut longest) = (Budget::default(), 0_usize);
    each_tag(archive, part, |name, tag| {
        match name {
            "name" | "numFmt" => longest = longest.max(tag.len()),
            "font" | "fill" | "border" => budget.spend(0, STYLE_BYTES)?,
            "xf" => budget.spend(0, STYLE_BYTES.saturating_add(longest))?,
            _ => {}
        }
        Ok(())
    })
}

/// The part of each sheet. No two sheets may have the same, because it was measured only once.
fn sheet_parts(
    archive: &mut Archive<'_>,
    parts: &Parts,
    folder: &str,
    file: &str,
) -> Result<Vec<Option<usize>>, WorkbookError> {
    let mut targets: BTreeMap<String, usize> = BTreeMap::new();
    let relationships = parts.require(&format!("{folder}_rels/{file}.rels"))?;
    each_tag(archive, relationships, |_, tag| {
        let target = attribute(tag, "Target")?;
        let part = match target.strip_prefix('/') {
            Some(path) => parts.find(path),
            None => parts.find(&format!("{folder}{target}")),
        };
        if let Some(part) = part {
            targets.insert(attribute(tag, "Id")?.into_owned(), part);
        }
        Ok(())
    })?;
    let (mut sheets, mut parts_seen) = (Vec::new(), BTreeSet::new());
    let workbook = parts.require(&format!("{folder}{file}"))?;
    each_tag(archive, workbook, |name, tag| {
        if name != "sheet" {
            return Ok(());
        }
        let mut attributes = tag.attributes().flatten();
        let id = attributes.find(|it| it.key.local_name().into_inner() == "id");
        let part = id.and_then(|id| targets.get(&*id.value).copied());
        if part.is_some_and(|part| !parts_seen.insert(part)) {
            return Err(WorkbookError::Damaged);
        }
        sheets.push(part);
        Ok(check_limit(sheets.len(), MAX_SHEETS, Limit::Sheets)?)
    })?;
    Ok(sheets)
}

fn read_metadata(archive: &mut Archive<'_>, part: usize) -> Result<SheetMetadata, WorkbookError> {
    let mut metadata = SheetMetadata::default();
    // From 1. A row or cell that does not state its place follows the one before.
    let (mut row, mut column) = (0_usize, 0_usize);
    // Rules for colours and for valid values have formulas too.
    let mut follows_cell = false;
    each_tag(archive, part, |name, tag| {
        match name {
            "row" => {
                row = number(tag, "r")?.unwrap_or_else(|| row.saturating_add(1));
                column = 0;
                if is_hidden(tag)? {
                    metadata.hidden_rows.push((from_zero(row), from_zero(row)));
                }
            }
            "col" if is_hidden(tag)? => {
                if let (Some(first), Some(last)) = (number(tag, "min")?, number(tag, "max")?) {
                    let range = (from_zero(first), from_zero(last));
                    metadata.hidden_columns.push(range);
                }
            }
            "c" => {
                let stated = position(&attribute(tag, "r")?);
                column = stated.map_or(column, |it| it.1).saturating_add(1);
            }
            "f" if follows_cell => metadata.formulas.push((from_zero(row), from_zero(column))),
            "mergeCell" => metadata.merged.extend(corners(&attribute(tag, "ref")?)),
            _ => {}
        }
        follows_cell = name == "c";
        Ok(())
    })?;
    Ok(metadata)
}

const fn from_zero(number: usize) -> usize {
    number.saturating_sub(1)
}

fn number(tag: &BytesStart<'_>, name: &str) -> Result<Option<usize>, WorkbookError> {
    Ok(attribute(tag, name)?.parse().ok())
}

fn is_hidden(tag: &BytesStart<'_>) -> Result<bool, WorkbookError> {
    let value = attribute(tag, "hidden")?;
    Ok(value == "1" || value == "true")
}

/// Reads `A3:A5`.
fn corners(range: &str) -> Option<(Position, Position)> {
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
