//! `tally headquarters chairs`: loads a private list of chairs. Operators see the telephone numbers, and which chairs
//! are late.

use std::path::PathBuf;

use clap::Args;
use headquarters::ListedChair;
use jiff::tz::TimeZone;
use receipt::Election;
use release::Table;

use super::{desks, not_done};
use crate::cli::on_network;
use crate::cli::shared::calendar::zone;
use crate::cli::shared::guessed_columns::{GuessedColumns, unusable};
use crate::cli::shared::{
    Exit, Facts, Failure, OrFail, Outcome, Output, Passphrases, Remote, trust,
};
use crate::clock::timestamp;
use crate::election::import::{self, Choice, Clock, ColumnKind, Columns};
use crate::headquarters::chair_lists;

/// Load the chairs' telephone list, so that operators can call them if a report is late.
#[derive(Debug, Args)]
#[command(after_help = "\
LIST is a CSV file saved from any spreadsheet, with a row for each person; a precinct may have
several. Its columns may have any names: the command guesses their meaning, shows the guess, and
asks. --column corrects it. Use one of these words for WHAT:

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
chairs; a row without a name and a number removes a precinct's chair. `tally headquarters forget`
deletes everything from the nodes; delete LIST yourself.

Examples:
  tally headquarters chairs chairs.csv --key registrar-1.key --ends '8:00 PM'
  tally headquarters chairs chairs.csv --key registrar-1.key --column 'phone=Cell' --yes")]
pub(crate) struct Chairs {
    /// The list of chairs.
    list: PathBuf,
    /// A registrar's secret key.
    #[arg(long, env = "TALLY_KEY", value_name = "FILE", hide_env_values = true)]
    key: PathBuf,
    /// The column with the value WHAT.
    #[arg(long = "column", value_name = "WHAT=HEADER", value_parser = choice)]
    columns: Vec<Choice>,
    /// When the caucuses end if the list has no time for them.
    #[arg(long, value_name = "TIME")]
    ends: Option<String>,
    /// The time zone of the times in the list, such as America/Chicago [default: this machine's].
    #[arg(long, value_name = "ZONE", value_parser = zone)]
    time_zone: Option<TimeZone>,
    /// Accept the guessed columns without a question.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    remote: Remote,
    #[command(flatten)]
    passphrases: Passphrases,
}

impl Chairs {
    pub(super) fn run(self: Box<Self>, output: Output) -> Outcome {
        let election = trust::open_folder(&self.remote.trust)?.election;
        let chairs = self.chairs(output, &election)?;
        let registrar = self.passphrases.signer(output, &self.key)?;
        on_network(async {
            let desks = desks(&self.remote.network)?;
            let shown = desks.desk(None).await;
            let shown = shown.map_err(|error| not_done("the list was not loaded", &error))?;
            if !shown.proofs {
                let why = "a node has an earlier release, which cannot store the list";
                return Err(Failure::new(Exit::Refused, "the list was not loaded")
                    .why(why)
                    .now("upgrade all nodes first; `tally cluster status` shows their releases"));
            }
            let parts = chair_lists(
                &election,
                chairs.clone(),
                shown.time.unwrap_or_default(),
                &registrar,
            );
            for part in parts.or_fail(Exit::Usage, "the list cannot be signed")? {
                let loaded = desks.ask(None, &part).await;
                loaded.map_err(|error| {
                    not_done("the list was not loaded, or only in part", &error)
                        .now("run the command again")
                })?;
            }
            Ok(())
        })?;
        let precincts = election.latest().roster().unit_count();
        let people = chairs.iter().map(|chair| chair.people.len()).sum::<usize>();
        let with_chair = chairs.iter().filter(|chair| !chair.people.is_empty());
        let with_end = chairs.iter().filter(|chair| chair.ends.is_some());
        let facts = Facts::default()
            .with("people", people)
            .with("precincts_with_a_chair", with_chair.count())
            .with("precincts_with_an_end", with_end.count())
            .with("precincts", precincts);
        let headline = "Headquarters has the list. Delete the file when you no longer need it.";
        output.facts("tally.headquarters-chairs/v1", headline, &facts)
    }

    fn chairs(&self, output: Output, election: &Election) -> Outcome<Vec<ListedChair>> {
        let kinds = ColumnKind::OF_CHAIRS;
        let is_known = |cell: &str| Columns::is_known(kinds, cell, &self.columns);
        let table = Table::read_any(&self.list, is_known)
            .or_fail(Exit::Usage, "the list of chairs cannot be read")?;
        let wrong = |what: String| {
            Failure::new(Exit::Usage, what)
                .why(format!("its columns are {}", table.header().join(", ")))
                .now("name the column with --column WHAT=HEADER; `tally headquarters chairs --help` lists every WHAT")
        };
        let columns = Columns::among(kinds, table.header(), &self.columns).map_err(wrong)?;
        let has = |kind| columns.place(kind).is_some();
        if !has(ColumnKind::Name) && !has(ColumnKind::Id) {
            return Err(wrong(
                "no column looks like the names of the precincts".to_owned(),
            ));
        }
        if !has(ColumnKind::Phone) {
            return Err(wrong("no column looks like telephone numbers".to_owned()));
        }
        let guess = GuessedColumns::of(&table, &columns, kinds);
        if self.yes || output.can_ask() {
            guess.show(output);
        }
        let clock = Clock {
            zone: self.time_zone.clone().unwrap_or_else(TimeZone::system),
            opens: timestamp(election.latest().manifest().opens),
            ends: self.ends.clone(),
        };
        let roster = election.latest().roster();
        let chairs = import::chairs(&table, &columns, roster, &clock).map_err(|problems| {
            unusable(&self.list, &problems, "nothing was loaded")
                .now("correct the list and run the command again")
        })?;
        if !self.yes {
            guess.confirm(output)?;
        }
        Ok(chairs)
    }
}

fn choice(text: &str) -> Result<Choice, String> {
    Choice::among(ColumnKind::OF_CHAIRS, text)
}
