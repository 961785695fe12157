//! Selects the files that the linters check: all that git does not ignore, except the exempt ones.
//!
//! The list of exempt files names them as they were at [`BASELINE`]. A listed file stays exempt while at least half of
//! its lines are from that version. If it moves, it must also keep half of that version's lines. A copy is a new file.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::Context;
use xshell::{Shell, cmd};

use super::Check;

const BASELINE: &str = "0c5a8812ba5a892eb792a295677414875af76c78";
const EXEMPT_LIST: &str = ".config/lint-exempt.txt";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Language {
    JavaScript,
    Python,
    Shell,
}

impl Language {
    /// A script without an ending is known by its first line.
    pub(crate) fn of(path: &Path) -> Option<Self> {
        let Some(ending) = path.extension() else {
            let text = std::fs::read_to_string(path).ok()?;
            let interpreter = text.lines().next()?.strip_prefix("#!")?;
            let mut words = interpreter.split(['/', ' ']);
            return words.find_map(|word| match word {
                "sh" | "bash" | "dash" | "ksh" => Some(Self::Shell),
                _ => word.starts_with("python").then_some(Self::Python),
            });
        };
        match ending.to_str()? {
            "js" | "jsx" | "mjs" | "cjs" | "ts" | "tsx" | "mts" | "cts" => Some(Self::JavaScript),
            "py" | "pyi" => Some(Self::Python),
            "sh" | "bash" => Some(Self::Shell),
            _ => None,
        }
    }

    pub(crate) const fn checks(self) -> &'static [Check] {
        match self {
            Self::JavaScript => &[Check::Biome],
            Self::Python => &[Check::Ruff, Check::PythonTypes],
            Self::Shell => &[Check::Shellcheck],
        }
    }
}

pub(crate) fn files_to_lint(shell: &Shell, language: Language) -> anyhow::Result<BTreeSet<String>> {
    let mut files = BTreeMap::new();
    let git_listing = cmd!(
        shell,
        "git ls-files -z --cached --others --exclude-standard"
    )
    .read()?;
    for name in git_listing.split('\0') {
        let path = shell.current_dir().join(name);
        if path.is_file() && !path.is_symlink() && Language::of(&path) == Some(language) {
            files.insert(name.to_owned(), Lines::of(&shell.read_file(path)?));
        }
    }
    let mut vanished_files = Vec::new();
    for name in shell.read_file(EXEMPT_LIST)?.lines() {
        let is_deleted = !name.starts_with('#') && !shell.path_exists(name);
        if let Some(lines) = files.get(name) {
            let original = read_original(shell, name)?;
            if lines.has_half_from(&original) {
                files.remove(name);
            } else {
                vanished_files.push(original);
            }
        } else if is_deleted {
            vanished_files.push(read_original(shell, name)?);
        }
    }
    for original in vanished_files {
        // Both directions are compared, or a short new script could match a deleted one by its first lines alone.
        let is_moved =
            |lines: &Lines| lines.has_half_from(&original) && original.has_half_from(lines);
        let moved_files = files.iter().filter(|(_, lines)| is_moved(lines));
        let closest = moved_files.max_by_key(|(_, lines)| lines.count_shared(&original));
        if let Some(name) = closest.map(|(name, _)| name.clone()) {
            files.remove(&name);
        }
    }
    Ok(files.into_keys().collect())
}

/// Listing a newer file cannot exempt it, because the baseline lacks it.
fn read_original(shell: &Shell, name: &str) -> anyhow::Result<Lines> {
    let text = cmd!(shell, "git show {BASELINE}:{name}").ignore_stderr();
    let text = text.read().ok().with_context(|| {
        format!(
            "`{name}` is not a file of commit {BASELINE:.7}: remove it from {EXEMPT_LIST}, or run \
             `git fetch --unshallow` if this clone lacks that commit"
        )
    })?;
    Ok(Lines::of(&text))
}

/// How often a file has each line. It ignores indentation, and lines such as `});` that any two files have in common.
struct Lines(BTreeMap<String, usize>);

impl Lines {
    fn of(text: &str) -> Self {
        let mut counts = BTreeMap::new();
        for line in text.lines() {
            if line.contains(char::is_alphanumeric) {
                *counts.entry(line.trim().to_owned()).or_default() += 1;
            }
        }
        Self(counts)
    }

    fn count_shared(&self, other: &Self) -> usize {
        let shared_count = |(line, count): (&String, &usize)| Some(*other.0.get(line)?.min(count));
        self.0.iter().filter_map(shared_count).sum()
    }

    fn has_half_from(&self, source: &Self) -> bool {
        2 * self.count_shared(source) >= self.0.values().sum()
    }
}
