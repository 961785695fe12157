//! Walks through a part of a workbook without keeping it.

use std::borrow::Cow;
use std::io::BufReader;

use quick_xml::events::{BytesStart, Event};

use super::limits::Archive;
use crate::error::{WorkbookError, damaged};

/// Visits the part with this index. `<a/>` is given as `<a>` and `</a>`.
pub(super) fn each_event(
    archive: &mut Archive<'_>,
    entry: usize,
    mut visit: impl FnMut(&Event<'_>) -> Result<(), WorkbookError>,
) -> Result<(), WorkbookError> {
    let entry = archive.by_index(entry).map_err(damaged)?;
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(entry));
    reader.config_mut().expand_empty_elements = true;
    let mut buffer = Vec::new();
    loop {
        buffer.clear();
        let event = reader.read_event_into(&mut buffer).map_err(damaged)?;
        if matches!(event, Event::Eof) {
            return Ok(());
        }
        visit(&event)?;
    }
}

/// Visits the opening tags, each with its name without a prefix.
pub(super) fn each_tag(
    archive: &mut Archive<'_>,
    entry: usize,
    mut visit: impl FnMut(&str, &BytesStart<'_>) -> Result<(), WorkbookError>,
) -> Result<(), WorkbookError> {
    each_event(archive, entry, |event| {
        if let Event::Start(tag) = event {
            visit(tag.local_name().into_inner(), tag)?;
        }
        Ok(())
    })
}

/// The value as the file writes it; empty if the tag has no such attribute.
pub(super) fn attribute<'a>(
    tag: &'a BytesStart<'_>,
    name: &str,
) -> Result<Cow<'a, str>, WorkbookError> {
    let found = tag.try_get_attribute(name).map_err(damaged)?;
    Ok(found.map_or_default(|it| it.value))
}
