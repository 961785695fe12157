//! Keeps the generated parts of the manual's pages equal to the code.

use std::fs;

use anyhow::{Context, ensure};

/// Compares a part of a page with the text generated from the code. With `UPDATE_GEN=1` it is
/// written instead.
pub fn compare_part(page: &str, part: &str, text: &str) -> anyhow::Result<()> {
    let path = crate::root().join(page);
    let current = fs::read_to_string(&path).with_context(|| format!("read `{page}`"))?;
    let start_marker = format!("<!-- generated: {part} -->\n");
    let end_marker = "<!-- end -->\n";
    let (before, rest) = current
        .split_once(&start_marker)
        .with_context(|| format!("`{page}` has no generated part `{part}`"))?;
    let (_, after) = rest
        .split_once(end_marker)
        .with_context(|| format!("`{part}` does not end in `{page}`"))?;
    let expected = format!("{before}{start_marker}\n{text}\n{end_marker}{after}");
    if std::env::var_os("UPDATE_GEN").is_some() {
        return Ok(fs::write(&path, &expected)?);
    }
    ensure!(
        current == expected,
        "`{part}` in `{page}` is out of date: run this test with UPDATE_GEN=1"
    );
    Ok(())
}
