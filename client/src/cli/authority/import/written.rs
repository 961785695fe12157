//! The files that an import writes, and the commands to run next.

use std::path::Path;

use caucus::{Roster, Rules};
use ceremony::import::{List, Night, staff};
use client_core::shell;

use crate::cli::shared::{Exit, Facts, Outcome, Output, files};

/// The result of an import.
pub(crate) struct ImportResult {
    pub(crate) night: Night,
    pub(crate) list: List,
    pub(crate) roster: Roster,
    pub(crate) rules: Rules,
}

const ROSTER: &str = "roster.txt";
const RULES: &str = "rules.txt";
const STAFF: &str = "staff.csv";

impl ImportResult {
    pub(crate) fn write(&self, folder: &Path) -> Outcome<()> {
        files::make_folder(folder)?;
        for (name, text) in [
            (ROSTER, self.roster.to_string()),
            (RULES, self.rules.to_string()),
            (STAFF, staff(self.roster.unit_count())),
        ] {
            files::write_new(&folder.join(name), text.as_bytes())?;
        }
        Ok(())
    }

    /// Prints the files that were written, and the commands from there to a first receipt.
    pub(super) fn tell(&self, output: Output, folder: &Path) -> Outcome {
        let groups = self.rules.groups().iter().map(|group| group.id.as_str());
        let left_out = self.list.sums.iter().map(|sum| sum.line);
        let facts = Facts::default()
            .with("night", self.night.as_str())
            .with("precincts", self.roster.unit_count())
            .with("counties", self.roster.counties().count())
            .with("groups", groups.collect::<Vec<_>>())
            .with_any("lines_left_out", left_out.collect::<Vec<_>>())
            .with("roster", folder.join(ROSTER))
            .with("rules", folder.join(RULES))
            .with("staff", folder.join(STAFF));
        output.facts("tally.election-import/v1", "", &facts)?;
        let night = folder.join("night");
        let path = |name: &str| shell::path(folder.join(name));
        let of_night = |name: &str| shell::path(night.join(name));
        let first = self.roster.units().next();
        let chair = first.map(|unit| format!("chairs/{}.key", unit.id));
        output.say(&format!(
            "next, for a rehearsal on this machine:\n  \
             tally election new --development {} --roster {} --rules {}\n  \
             for node in {}/n?; do tally-node --config \"$node/node.toml\" > \"$node/log\" & done\n  \
             . {} && tally cluster init --key {}\n  \
             tally submit --key {}\n\
             after you have filled in the names in {}:\n  \
             tally headquarters cards {} --key {} --out {}",
            shell::path(&night),
            path(ROSTER),
            path(RULES),
            of_night("nodes"),
            of_night("tally.env"),
            of_night("keys/admin/admin-1.key"),
            of_night(&chair.unwrap_or_default()),
            path(STAFF),
            path(STAFF),
            of_night("keys/registrar/registrar-1.key"),
            path("cards.pdf"),
        ));
        Ok(Exit::Done)
    }
}
