//! Keeps the generated parts of the manual's pages equal to the code.

use std::fs;

use anyhow::{Context, ensure};

/// The marks around a part of a page that a test writes.
const PART_MARKERS: [&str; 2] = ["<!-- generated: ", "<!-- end -->\n"];

/// Compares a part of a page with the text generated from the code. With `UPDATE_GEN=1` it is
/// written instead.
///
/// # Errors
///
/// If the page has no such part, or the part has another text.
pub fn compare_part(page: &str, part: &str, text: &str) -> anyhow::Result<()> {
    let path = crate::root().join(page);
    let current = fs::read_to_string(&path).with_context(|| format!("read `{page}`"))?;
    let [start_marker, end_marker] = PART_MARKERS;
    let (before, rest) = current
        .split_once(&format!("{start_marker}{part} -->\n"))
        .with_context(|| format!("`{page}` has no generated part `{part}`"))?;
    let (_, after) = rest
        .split_once(end_marker)
        .with_context(|| format!("`{part}` does not end in `{page}`"))?;
    let expected = format!("{before}{start_marker}{part} -->\n\n{text}\n{end_marker}{after}");
    if std::env::var_os("UPDATE_GEN").is_some() {
        fs::write(&path, &expected)?;
        return Ok(());
    }
    ensure!(
        current == expected,
        "`{part}` in `{page}` is out of date: run this test with UPDATE_GEN=1"
    );
    Ok(())
}
