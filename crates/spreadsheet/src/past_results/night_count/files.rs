//! Finds the files of a count in a folder, and pairs votes with turnout by their names.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::{TableError, is_table};

use crate::past_results::paths::{paths_in, stem_of};

/// The tables whose names begin with `prefix`, in the order of their days.
pub(super) fn snapshot_paths(folder: &Path, prefix: &str) -> Result<Vec<PathBuf>, TableError> {
    let mut paths = BTreeSet::new();
    for path in paths_in(folder)? {
        let name = stem_of(&path);
        if name.starts_with(prefix) && is_table(&path) {
            paths.insert((day_of(&name), path));
        }
    }
    Ok(paths.into_iter().map(|(_, path)| path).collect())
}

/// The day, and perhaps the time, in the name of a snapshot: `20191020-1940`.
fn day_of(name: &str) -> String {
    let parts = name.split('-');
    let digits = parts.filter(|part| part.len() >= 4 && part.bytes().all(|it| it.is_ascii_digit()));
    digits.collect::<Vec<_>>().join("-")
}

/// The turnout of the same snapshot. Failing that, the only one of the same day whose name does not contradict:
/// `votes-first-20200222` has `turnout-20200222`, but `votes-final` does not have `turnout-early`.
pub(super) fn turnout_of<'a>(votes: &str, turnouts: &'a [PathBuf]) -> Option<&'a PathBuf> {
    let name_words =
        |name: &str| -> BTreeSet<String> { name.split('-').skip(1).map(str::to_owned).collect() };
    let votes_words = votes.starts_with("votes-").then(|| name_words(votes))?;
    let is_exact = |file: &&PathBuf| name_words(&stem_of(file)) == votes_words;
    let mut near_matches = turnouts.iter().filter(|file| {
        let name = stem_of(file);
        let other = name_words(&name);
        day_of(&name) == day_of(votes)
            && (other.is_subset(&votes_words) || votes_words.is_subset(&other))
    });
    let only_near_match = || near_matches.next().filter(|_| near_matches.count() == 0);
    turnouts.iter().find(is_exact).or_else(only_near_match)
}
