//! Detects a file of the wrong kind, and says what it is and how to get the right one.

use std::path::Path;

use cluster_client::{CliError, CliResult, disk, shell};
use files::text::{self, NotText};

#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub enum ExpectedFileKind {
    #[display("a roster")]
    Roster,
    #[display("a rule file")]
    Rules,
    /// The public keys that may report for each unit.
    #[display("a roll")]
    Roll,
    #[display("a list of people")]
    People,
    #[display("published releases")]
    Releases,
    #[display("a list of precincts")]
    Precincts,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
enum FoundFileKind {
    #[display("a roster")]
    Roster,
    #[display("a rule file")]
    Rules,
    #[display("a table")]
    Table,
    #[display("a workbook of a spreadsheet program")]
    Workbook,
    #[display("a folder")]
    Releases,
    #[display("a folder")]
    Folder,
}

impl ExpectedFileKind {
    pub fn check(self, path: &Path) -> CliResult<()> {
        let Some(found) = FoundFileKind::detect(path).filter(|found| !self.accepts(*found)) else {
            return Ok(());
        };
        let what = format!("`{}` is {found}, not {self}", path.display());
        Err(CliError::usage(what).advise(self.remedy(found, path)))
    }

    /// Returns an error that names the wrong kind of file, if it is one; else the given error.
    pub fn wrong_kind_or(self, path: &Path, error: CliError) -> CliError {
        self.check(path).err().unwrap_or(error)
    }

    const fn accepts(self, found: FoundFileKind) -> bool {
        match found {
            FoundFileKind::Roster => matches!(self, Self::Roster),
            FoundFileKind::Rules => matches!(self, Self::Rules),
            FoundFileKind::Table | FoundFileKind::Workbook => {
                matches!(self, Self::People | Self::Precincts)
            }
            FoundFileKind::Releases => matches!(self, Self::Releases),
            FoundFileKind::Folder => false,
        }
    }

    fn remedy(self, found: FoundFileKind, path: &Path) -> String {
        let file = shell::quote_path(path);
        let text = match (self, found) {
            (Self::Roster | Self::Releases, FoundFileKind::Table | FoundFileKind::Workbook) => {
                return format!(
                    "`tally election import {file}` makes a roster from a list of precincts"
                );
            }
            (Self::Precincts, FoundFileKind::Roster) => {
                return format!(
                    "`tally election new --development DIR --roster {file}` makes an election from it"
                );
            }
            (Self::Roster, _) => {
                "a roster begins with `precinct-tally/roster/v1`; `tally election import` makes one from a list of precincts"
            }
            (Self::Rules, _) => {
                "a rule file begins with `precinct-tally/rules/v1`; `tally election import` writes one for each kind of night"
            }
            (Self::Roll, _) => "`tally election chairs` makes the roll with the chairs' keys",
            (Self::People, _) => {
                "give a CSV file with the columns `name` and `role`; `tally election import` writes one to fill in"
            }
            (Self::Releases, _) => {
                "give a folder with precincts.csv, counties.csv and snapshots/, as `tally audit --help` describes it; if you \
                 only have a list of precincts, use `tally election import`"
            }
            (Self::Precincts, _) => "give a workbook or a CSV file with a row for each precinct",
        };
        text.to_owned()
    }
}

impl FoundFileKind {
    /// Guesses the kind of a file from its first lines; `None` if it cannot be read or is of an unknown kind.
    fn detect(path: &Path) -> Option<Self> {
        // Standard input can be read only once.
        if path == Path::new("-") {
            return None;
        }
        if path.is_dir() {
            let has_file = |name: &str| path.join(name).exists();
            if has_file("precincts.csv") && has_file("counties.csv") {
                return Some(Self::Releases);
            }
            return Some(Self::Folder);
        }
        let text = match text::decode(&disk::read_up_to(path, disk::LARGEST_INPUT).ok()??) {
            Ok(text) => text,
            Err(NotText::Workbook) => return Some(Self::Workbook),
            Err(NotText::Encoding { .. } | NotText::ZeroByte { .. }) => return None,
        };
        let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let first_line = lines.next()?;
        if first_line.starts_with("precinct-tally/roster/") {
            Some(Self::Roster)
        } else if first_line.starts_with("precinct-tally/rules/") {
            Some(Self::Rules)
        } else {
            let is_row = |line: &str| line.contains([',', ';', '\t']);
            (is_row(first_line) || lines.take(3).any(is_row)).then_some(Self::Table)
        }
    }
}
