//! Checks the manual in `docs`, the runbooks and the other documents: generated parts, links, and
//! the length of pages.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use anyhow::{Context, ensure};

/// Most words on a page, without blocks of code and generated parts. A page that needs more answers
/// two questions.
const LONGEST: [(&str, usize); 38] = [
    ("docs/amendments.md", 400),
    ("docs/api.md", 950),
    ("docs/architecture.md", 1_850),
    ("docs/campaigns.md", 500),
    ("docs/ceremony.md", 1_250),
    ("docs/chairs.md", 580),
    ("docs/concepts.md", 800),
    ("docs/configuration.md", 900),
    ("docs/contests.md", 760),
    ("docs/decisions.md", 1_900),
    ("docs/drill.md", 650),
    ("docs/election.md", 1_300),
    ("docs/embargo.md", 700),
    ("docs/guarantees.md", 750),
    ("docs/headquarters.md", 780),
    ("docs/health.md", 450),
    ("docs/install.md", 880),
    ("docs/lists.md", 575),
    ("docs/metrics.md", 1_050),
    ("docs/monitoring.md", 350),
    ("docs/node.md", 780),
    ("docs/operations.md", 700),
    ("docs/paper.md", 630),
    ("docs/performance.md", 1_600),
    ("docs/quickstart.md", 400),
    ("docs/readers.md", 820),
    ("docs/readiness.md", 500),
    ("docs/recovery.md", 820),
    ("docs/releases.md", 1_170),
    ("docs/results.md", 850),
    ("docs/seats.md", 560),
    ("docs/testing.md", 2_750),
    ("docs/verifying.md", 800),
    ("client/verifier/README.md", 275),
    ("client/web/README.md", 300),
    ("proto/README.md", 250),
    ("ops/runbooks/README.md", 350),
    ("ops/runbooks/", 200),
];

/// The marks around a part of a page that a test writes.
const MARKS: [&str; 2] = ["<!-- generated: ", "<!-- end -->\n"];

/// Compares a part of a page with the text generated from the code. With `UPDATE_GEN=1` it is
/// written instead.
///
/// # Errors
///
/// If the page has no such part, or the part has another text.
pub fn compare_part(page: &str, part: &str, text: &str) -> anyhow::Result<()> {
    let path = crate::root().join(page);
    let kept = fs::read_to_string(&path).with_context(|| format!("read `{page}`"))?;
    let [open, close] = MARKS;
    let (before, rest) = kept
        .split_once(&format!("{open}{part} -->\n"))
        .with_context(|| format!("`{page}` has no generated part `{part}`"))?;
    let (_, after) = rest
        .split_once(close)
        .with_context(|| format!("`{part}` does not end in `{page}`"))?;
    let found = format!("{before}{open}{part} -->\n\n{text}\n{close}{after}");
    if std::env::var_os("UPDATE_GEN").is_some() {
        fs::write(&path, &found)?;
        return Ok(());
    }
    ensure!(
        kept == found,
        "`{part}` in `{page}` is out of date: run this test with UPDATE_GEN=1"
    );
    Ok(())
}

/// What is wrong with a document: its length, and links to files or headings that do not exist.
pub(crate) fn problems(root: &Path, path: &str, text: &str) -> Vec<String> {
    let prose = prose(text);
    let limit = LONGEST.iter().find(|(page, _)| path.starts_with(page));
    let words = words(&written(&prose));
    let long = limit.filter(|(_, most)| words > *most);
    let long = long.map(|(_, most)| format!("{path} has {words} words, and {most} are allowed"));
    let broken = links(&prose).into_iter().filter_map(|link| {
        let found = leads_somewhere(root, path, text, link);
        (!found).then(|| format!("{path} links to `{link}`, which does not exist"))
    });
    long.into_iter().chain(broken).collect()
}

/// The text without its fenced blocks.
fn prose(text: &str) -> String {
    let mut is_code = false;
    let mut prose = String::new();
    for line in text.lines() {
        if line.trim_start().starts_with("```") {
            is_code = !is_code;
        } else if !is_code {
            prose.extend([line, "\n"]);
        }
    }
    prose
}

/// The text that a person has written. Generated parts do not count, so a new route or setting
/// cannot make a page too long.
fn written(prose: &str) -> String {
    let [open, close] = MARKS;
    let mut parts = prose.split(open);
    let first = parts.next().unwrap_or_default();
    let rest = parts.filter_map(|part| part.split_once(close));
    let rest: String = rest.map(|(_, after)| after).collect();
    first.to_owned() + &rest
}

fn words(prose: &str) -> usize {
    let words = prose.split_whitespace();
    words
        .filter(|word| word.chars().any(char::is_alphanumeric))
        .count()
}

/// The targets of links and pictures, except those on other sites.
fn links(prose: &str) -> BTreeSet<&str> {
    let links = prose.split("](").skip(1);
    let links = links.filter_map(|rest| rest.split([')', ' ']).next());
    let pictures = prose.split("src=\"").skip(1);
    let pictures = pictures.filter_map(|rest| rest.split('"').next());
    links
        .chain(pictures)
        .filter(|link| !link.contains("://"))
        .collect()
}

fn leads_somewhere(root: &Path, from: &str, own: &str, link: &str) -> bool {
    let (file, heading) = link.split_once('#').unwrap_or((link, ""));
    let folder = root.join(from);
    let file = folder.parent().unwrap_or(root).join(file);
    let other = if link.starts_with('#') {
        own.to_owned()
    } else if file.is_file() {
        fs::read_to_string(&file).unwrap_or_default()
    } else {
        return file.is_dir() && heading.is_empty();
    };
    heading.is_empty() || anchors(&other).any(|anchor| anchor == heading)
}

/// The names of a page's headings, as GitHub makes them.
fn anchors(text: &str) -> impl Iterator<Item = String> {
    let prose = prose(text);
    let headings = prose
        .lines()
        .filter(|line| line.starts_with('#'))
        .map(|line| line.trim_start_matches('#').trim().to_lowercase());
    let headings: Vec<String> = headings.collect();
    headings.into_iter().map(|heading| {
        let kept = |sign: &char| sign.is_alphanumeric() || [' ', '-', '_'].contains(sign);
        let kept = heading.chars().filter(kept);
        kept.map(|sign| if sign == ' ' { '-' } else { sign })
            .collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_and_lengths_are_checked() {
        let long = "word ".repeat(201);
        let text = format!(
            "# What it's for\n[a](#what-its-for) [b](#b) [c](README.md) [d](no.md) [e](https://e.org)\n\
             ```sh\n[f](f.md)\n```\n{long}"
        );
        let said = problems(&crate::root(), "ops/runbooks/X.md", &text);
        let expected = [
            "ops/runbooks/X.md has 209 words, and 200 are allowed",
            "ops/runbooks/X.md links to `#b`, which does not exist",
            "ops/runbooks/X.md links to `no.md`, which does not exist",
        ];
        assert_eq!(said, expected);
    }
}
