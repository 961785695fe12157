//! `tally sheet`: prints an empty sheet.

use caucus::{Unit, UnitId};
use clap::Args;
use serde::Serialize;

use crate::cli::block_on;
use crate::cli::shared::{
    CliError, CliResult, NetworkAndBundleFlags, Output, ReadKeyFlag, amendments, current_report,
    trust, unit_name,
};

/// Print an empty sheet for a precinct, to fill in.
#[derive(Debug, Args)]
#[command(after_help = "\
The sheet is TOML, with a zero for every figure that the election's rules ask for. `tally submit`
also reads the same structure as JSON. The nodes are asked only about a precinct that is not in the
bundle, because `tally roster add` may have added it.

Example:
  tally sheet P-0001 > sheet.toml
  $EDITOR sheet.toml
  tally submit sheet.toml --key chairs/P-0001.key")]
pub(crate) struct BlankSheet {
    /// The precinct or satellite.
    unit: String,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Serialize)]
struct BlankSheetJson<'a> {
    unit: &'a str,
    name: &'a str,
    toml: &'a str,
}

impl BlankSheet {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let election = amendments::open_latest(&self.remote)?;
        let version = election.latest_version();
        let id = unit_name::unit_id(version.roster(), &self.unit)?;
        let unit = match version.roster().unit(&id) {
            Some(unit) => unit.clone(),
            None => block_on(self.fetch_added_unit(output, &id))?,
        };
        let text = cluster_client::sheet::Sheet::blank(&unit.id, version.rules().of_unit(&unit));
        let result = BlankSheetJson {
            unit: unit.id.as_str(),
            name: &unit.name,
            toml: &text,
        };
        let with_name = || format!("# {}\n{text}", unit.name);
        output.print_result("tally.sheet/v1", &result, with_name)
    }

    async fn fetch_added_unit(&self, output: Output, id: &UnitId) -> CliResult<Unit> {
        if self.remote.network.nodes.is_empty() {
            let why = "a precinct that was added later is found only with --nodes";
            return Err(unknown_unit(id).why(why));
        }
        let connections = self.reader.connect(output, &self.remote.network)?;
        let unit = current_report::fetch_unit(&connections, id).await;
        let action = "look for a precinct that the bundle lacks";
        let unit = unit.map_err(|error| trust::no_answer_failure(action, &error))?;
        unit.ok_or_else(|| unknown_unit(id))
    }
}

pub(crate) fn unknown_unit(unit: &UnitId) -> CliError {
    CliError::usage(format!("there is no precinct `{unit}` in this election"))
        .advise("check the precinct's id on the sheet; `tally election show --units` lists all")
}
