//! Reads the roster and the rules of a new election, and says so if a file is of another kind.

use std::path::Path;

use caucus::{ElectionRules, Roster};
use import::file_kind::ExpectedFileKind;
use import::names;

use super::{CliResult, Exit, OrFail as _, file_io};

pub(crate) fn read_roster(path: &Path) -> CliResult<Roster> {
    file_io::parse_lines(path, names::parse_roster)
        .and_then(|parsed| parsed.or_fail(Exit::Usage, "the roster cannot be read"))
        .map_err(|failure| ExpectedFileKind::Roster.wrong_kind_or(path, failure))
}

pub(crate) fn read_rules(path: &Path) -> CliResult<ElectionRules> {
    file_io::parse_lines(path, names::parse_rules)
        .and_then(|parsed| parsed.or_fail(Exit::Usage, "the rules cannot be read"))
        .map_err(|failure| ExpectedFileKind::Rules.wrong_kind_or(path, failure))
}
