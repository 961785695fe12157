//! `tally headquarters chairs`: loads a private list of chairs. Operators see the telephone numbers, and which chairs
//! are late.

use std::path::PathBuf;

use admin::desks::chair_lists;
use clap::Args;
use files::dates::timestamp;
use headquarters::ListedChair;
use import::chair_file::{ChairFile, describe_end_times};
use import::election::{ColumnChoice, ColumnKind, EndTimeReader};
use jiff::tz::TimeZone;
use receipt::{Election, ElectionKind};
use serde::Serialize;

use super::desk_failure;
use crate::cli::shared::zone_flag::parse_zone;
use crate::cli::shared::{
    CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, Passphrases, Progress, Rows,
    guessed_columns, trust, warn,
};

/// Load the chairs' telephone list, so that operators can call them if a report is late.
#[derive(Debug, Args)]
#[command(after_help = "\
LIST is a workbook or a CSV file with a row for each person; a precinct may have several. The list
for `tally election import` will do, if it has the telephone numbers.

Its columns may have any names: the command guesses their meaning, shows the guess, and asks.
--column corrects it. Use one of these words for WHAT:

  name      the precinct's name
  id        its id, as on its cards
  county    its county
  chair     the chair's whole name, or the first name
  surname   the last name, if it has its own column
  phone     the telephone number
  ends      when the caucus should end, such as 8:10 PM

A chair who has not reported 45 minutes after that time appears in headquarters' list of calls.

The list stays private: the nodes keep it out of the public log and show it only to people at
headquarters. Load it again when it has changed. Precincts that are not on the new list keep their
chairs; a row without a number removes a precinct's chair. `tally headquarters forget` deletes
everything from the nodes; delete LIST yourself.

Examples:
  tally headquarters chairs chairs.csv --key registrar-1.key --ends '8:00 PM'
  tally headquarters chairs chairs.csv --key registrar-1.key --column 'phone=Cell' --yes")]
pub(crate) struct SendChairList {
    /// The list of chairs.
    list: PathBuf,
    /// A registrar's secret key.
    #[arg(long, env = "TALLY_KEY", value_name = "FILE")]
    key: PathBuf,
    /// The column with the value WHAT.
    #[arg(long = "column", value_name = "WHAT=HEADER", value_parser = |text: &str| ColumnChoice::parse_among(ColumnKind::OF_CHAIRS, text))]
    columns: Vec<ColumnChoice>,
    /// The sheet of a workbook, or `all` for a sheet for each county [default: the one with such columns].
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// Accept a list without people, which removes the chairs of its precincts.
    #[arg(long)]
    remove: bool,
    /// When the caucuses end if the list has no time for them.
    #[arg(long, value_name = "TIME")]
    ends: Option<String>,
    /// The time zone of the times in the list, such as America/Chicago [default: the election's].
    #[arg(long, value_name = "ZONE", value_parser = parse_zone)]
    time_zone: Option<TimeZone>,
    /// Accept the guessed columns without a question.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    passphrases: Passphrases,
}

#[derive(Serialize)]
struct ChairListJson {
    people: usize,
    precincts_with_a_chair: usize,
    precincts_with_an_end: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    caucuses_end: Option<String>,
    precincts: usize,
}

impl SendChairList {
    pub(super) async fn run(self: Box<Self>, output: Output) -> CliResult {
        let election = trust::open_bundle(&self.remote.bundle_flags)?.election;
        let time_context = self.time_context(&election).await?;
        let chairs = self.read_chairs(output, &election, &time_context)?;
        let registrar = self.passphrases.open_signer(output, &self.key)?;
        let desks = self.remote.network.desk_client()?;
        let desk_state = desks.desk(None).await;
        let desk_state =
            desk_state.map_err(|error| desk_failure("the list was not loaded", &error))?;
        let progress = Progress::start(output, "loading the chairs of", chairs.len(), "precincts");
        let time = desk_state.time.unwrap_or_default();
        let requests = chair_lists(&election, chairs.clone(), time, &registrar);
        let requests = requests.or_fail(Exit::Usage, "the list cannot be signed")?;
        for (index, request) in requests.iter().enumerate() {
            progress.set_done(index * chairs.len() / requests.len());
            let answer = desks.ask(None, request).await;
            answer.map_err(|error| {
                desk_failure("the list was not loaded, or only in part", &error)
                    .advise("run the command again")
            })?;
        }
        drop(progress);
        let with_chair = chairs.iter().filter(|chair| !chair.people.is_empty());
        let with_end = chairs.iter().filter(|chair| chair.ends.is_some());
        let result = ChairListJson {
            people: chairs.iter().map(|chair| chair.people.len()).sum(),
            precincts_with_a_chair: with_chair.count(),
            precincts_with_an_end: with_end.count(),
            caucuses_end: describe_end_times(&chairs, &time_context),
            precincts: election.latest_version().roster().real_units().count(),
        };
        let headline = "Headquarters has the list; precincts that are not in it keep their chairs.\n\
                        Delete the file when you no longer need it. It has:";
        let text = || Rows::of(&result).text_under(headline);
        output.print_result("tally.headquarters-chairs/v1", &result, text)
    }

    /// Times are in the zone of the flag, else in the election's, else in this machine's.
    async fn time_context(&self, election: &Election) -> CliResult<EndTimeReader> {
        let zone = if let Some(zone) = &self.time_zone {
            Some(zone.clone())
        } else {
            let name = self.remote.network.desk_client()?.time_zone().await;
            let name = name.or_fail(Exit::NoAnswer, "cannot read the election's time zone")?;
            name.and_then(|name| parse_zone(&name).ok())
        };
        let manifest = election.latest_version().manifest();
        Ok(EndTimeReader {
            zone: zone.unwrap_or_else(TimeZone::system),
            opens: timestamp(manifest.opens_at),
            closes: timestamp(manifest.closes_at),
            refuses_late_times: election.kind() == ElectionKind::Live,
            default_end: self.ends.clone(),
        })
    }

    fn read_chairs(
        &self,
        output: Output,
        election: &Election,
        time_context: &EndTimeReader,
    ) -> CliResult<Vec<ListedChair>> {
        let list = ChairFile::open(&self.list, self.sheet.as_deref(), &self.columns, warn)?;
        let guess = list.guessed_columns();
        if self.yes || output.can_ask() {
            guessed_columns::show(&guess, output);
        }
        let roster = election.latest_version().roster();
        let chairs = list.read(roster, time_context, self.remove, warn)?;
        if !self.yes {
            if let Some(ends) = describe_end_times(&chairs, time_context) {
                output.say(&format!("the caucuses end {ends}"));
            }
            guessed_columns::confirm(&guess, output)?;
        }
        Ok(chairs)
    }
}
