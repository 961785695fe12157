//! `tally sheet`: prints an empty sheet.

use caucus::UnitId;
use clap::Args;

use crate::cli::shared::args::Trust;
use crate::cli::shared::{Exit, Facts, Failure, Outcome, Output, trust};

/// Print an empty sheet for a unit, to fill in.
#[derive(Debug, Args)]
#[command(after_help = "\
The sheet is TOML: attendance, then for every group the people at first and final alignment and
the delegates. `tally submit` also reads the same structure as JSON.

Example:
  tally sheet P-0001 > sheet.toml
  $EDITOR sheet.toml
  tally submit sheet.toml --key chairs/P-0001.key")]
pub(crate) struct Sheet {
    /// The precinct or satellite.
    unit: UnitId,
    #[command(flatten)]
    trust: Trust,
}

impl Sheet {
    pub(crate) fn run(self, output: Output) -> Outcome {
        let opened = trust::open_folder(&self.trust)?;
        let version = opened.election.latest();
        let unit = version
            .roster()
            .unit(&self.unit)
            .ok_or_else(|| unknown_unit(&self.unit))?;
        let text = client_core::sheet::Sheet::blank(&unit.id, version.rules());
        let blank = Facts::default()
            .with("unit", unit.id.as_str())
            .with("name", &unit.name)
            .with("toml", &text);
        output.result("tally.sheet/v1", &blank, || {
            format!("# {}\n{text}", unit.name)
        })
    }
}

/// The failure for a unit that is not on the roster.
pub(crate) fn unknown_unit(unit: &UnitId) -> Failure {
    Failure::new(
        Exit::Usage,
        format!("there is no unit `{unit}` in this election"),
    )
    .now("check the precinct's id on the sheet; `tally election show --units` lists all")
}
