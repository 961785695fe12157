//! `tally compare`: checks a campaign's spreadsheet against the published results, and disputes the differences.

mod disputes;

use std::num::NonZeroUsize;
use std::path::PathBuf;

use caucus::{ContestId, ContestRules, ElectionRules, Roster, UnitId};
use clap::Args;
use cluster_client::connection::Connections;
use cluster_client::request::GetAllSheets;
use import::comparison::{
    AddedRows, ClaimedFigures, Comparison, ContestListing, Headings, Layout, Listing, PLACE_KINDS,
    PublishedSheets, contest_template, template,
};
use import::election::ColumnChoice;
use import::table::check_table;
use receipt::Election;
use receipt::leaf::StatedReason;

use super::shared::{
    Advise, CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, OutboxFolder, Output,
    Passphrases, RetryFlag, SendOptions, SignerFlags, SigningSession, current_report, file_io,
    signing_session, trust, unit_name, warn,
};

/// Compare a campaign's own figures with the published results.
#[derive(Debug, Args)]
#[command(after_help = "\
The file names precincts by id, or by county and name, and has headings such as `Biden final`. It
may have only some precincts, candidates or columns. An empty cell is not compared; write 0 for
zero. The precincts with the largest effect on the result come first. Comparing needs no key, and
ends with 0 also if figures differ.

If the election has several contests, all that the file has are compared. Name them in the headings,
as in the template, or in a column `contest`. --top then applies to each.

Examples:
  tally compare counts.csv --template                 # writes an empty table
  tally compare counts.xlsx
  tally compare counts.xlsx --top 10 --dispute 'our captains copied the signed sheets' \\
      --key observer-1.key")]
pub(crate) struct Compare {
    /// The campaign's figures: a CSV file or a workbook.
    file: PathBuf,
    /// Write an empty table with all precincts to this new CSV file, and compare nothing.
    #[arg(long, conflicts_with_all = ["dispute", "units", "top"])]
    template: bool,
    /// If the election has several contests: only this one. Headings then need not name it.
    #[arg(long, value_name = "ID")]
    contest: Option<String>,
    /// The sheet of a workbook.
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// A column that names the precinct, if the guess is wrong. WHAT is id, county or name.
    #[arg(long = "column", value_name = "WHAT=HEADER", value_parser = |text: &str| ColumnChoice::parse_among(PLACE_KINDS, text))]
    columns: Vec<ColumnChoice>,
    /// What was counted under headings that have only a candidate's name, such as `final`.
    #[arg(long, value_name = "COLUMN")]
    figures: Option<String>,
    /// Compare only this precinct. Repeat it for each id.
    #[arg(long = "unit", value_name = "UNIT")]
    units: Vec<String>,
    /// List and dispute only this many precincts with the largest effect.
    #[arg(long, value_name = "NUMBER")]
    top: Option<NonZeroUsize>,
    /// Sign one dispute for each listed precinct, with this public reason. It shows them and asks first.
    #[arg(long, value_name = "REASON", value_parser = signing_session::parse_reason, requires = "key")]
    dispute: Option<StatedReason>,
    /// The observer's secret key, for --dispute.
    #[arg(long, env = "TALLY_KEY", value_name = "FILE")]
    key: Option<PathBuf>,
    /// Show the disputes, but sign and send nothing.
    #[arg(long, requires = "dispute")]
    dry_run: bool,
    /// Sign and send without asking.
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    retry: RetryFlag,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    outbox: OutboxFolder,
    #[command(flatten)]
    passphrases: Passphrases,
}

const SCHEMA: &str = "tally.compared/v1";

impl Compare {
    pub(crate) async fn run(mut self, output: Output) -> CliResult {
        let session = self.open(output).await?;
        let contest = self.chosen_contest(session.rules())?;
        if self.template {
            return self.write_template(&session, contest);
        }
        let connections = session.reachable_connections().ok_or_else(|| {
            CliError::new(Exit::NoAnswer, "no node of this election responds")
                .advise("check --nodes and the fingerprint; `tally status` shows each node")
        })?;
        let (published, tree_size) = fetch(connections, &session.election).await?;
        let headings =
            Headings::with_default_contest(&published.rules, contest.and_then(contest_id));
        let table = headings.read_table(&self.file, self.sheet.as_deref(), &self.columns);
        let table = check_table(table, &self.file, "figures", warn)?;
        let figures = self.figures.as_deref();
        let layout = Layout::of(&table, &headings, &published.rules, &self.columns, figures)
            .map_err(|why| self.unusable_file().why(why))?;
        let (counts, summed_rows) = self.read_counts(&layout, &published.roster)?;
        let contests = self.by_contest(&counts, &published, contest)?;
        let comparisons = contests
            .iter()
            .map(|(counts, published)| Comparison::of(counts, published))
            .collect::<Result<Vec<_>, _>>()
            .or_fail(Exit::Usage, "the figures are too large to add up")
            .advise("look for a column of other numbers under a candidate's heading")?;
        let contests = contests.iter().zip(&comparisons);
        let contests =
            contests.map(|((_, published), it)| ContestListing::new(published, it, self.top));
        let listing = Listing {
            tree_size,
            layout: &layout,
            left_out: &counts.left_out,
            added_rows: &summed_rows,
            contests: contests.collect(),
        };
        match &self.dispute {
            Some(reason) => disputes::raise(&session, connections, &listing, reason).await,
            None => output.print_result(SCHEMA, &listing, || listing.text_with_next_step()),
        }
    }

    /// Opens the election, and the key only if it will sign.
    async fn open(&mut self, output: Output) -> CliResult<SigningSession> {
        let trust = &self.remote.bundle_flags;
        if trust.bundle.is_none() && trust.fingerprint.is_none() {
            return Err(CliError::usage("no election to compare with")
                .advise("set TALLY_FINGERPRINT to the published code, or give --bundle DIR"));
        }
        if !self.template {
            self.remote.network.ca_file()?;
        }
        let options = SendOptions {
            dry_run: self.dry_run,
            sign_only: None,
            yes: self.yes,
            retry: self.retry,
            remote: self.remote.clone(),
            outbox: self.outbox.clone(),
            passphrases: std::mem::take(&mut self.passphrases),
        };
        let keys = Vec::from_iter(self.key.take().filter(|_| self.dispute.is_some()));
        let signers = SignerFlags {
            keys,
            cards: Vec::new(),
            options,
        };
        signers.open(output).await
    }

    fn chosen_contest<'r>(&self, rules: &'r ElectionRules) -> CliResult<Option<&'r ContestRules>> {
        let Some(name) = &self.contest else {
            return Ok(None);
        };
        if !rules.has_contests() {
            let what = "this election has only one list of candidates";
            return Err(CliError::usage(what).advise("leave out --contest"));
        }
        let ids = rules.contests_in_order().filter_map(contest_id);
        let ids: Vec<String> = ids.map(|id| id.to_string()).collect();
        let contest_rules = rules.contest_named(name).map(Some);
        contest_rules.ok_or_else(|| CliError::unknown_name("contest", name, ids.iter()))
    }

    /// The campaign's and the published figures of each contest that the file has, or of the election if it has none.
    fn by_contest(
        &self,
        counts: &ClaimedFigures,
        published: &PublishedSheets,
        contest: Option<&ContestRules>,
    ) -> CliResult<Vec<(ClaimedFigures, PublishedSheets)>> {
        let PublishedSheets { rules, roster, .. } = published;
        let selected = rules.contests_in_order().filter(|contest_rules| {
            contest.is_none_or(|contest| contest_id(contest) == contest_id(contest_rules))
        });
        let contests = selected.filter_map(|contest_rules| {
            let counts = counts.for_contest(rules, roster, contest_rules, contest.is_some());
            (!counts.units.is_empty()).then(|| (counts, published.for_contest(contest_rules)))
        });
        let contests: Vec<_> = contests.collect();
        if contests.is_empty() {
            let why =
                "it has no figures of this contest; without --contest the others are compared";
            return Err(self.unusable_file().why(why));
        }
        Ok(contests)
    }

    fn write_template(
        &self,
        session: &SigningSession,
        contest: Option<&ContestRules>,
    ) -> CliResult {
        let extension = self.file.extension();
        if !extension.is_some_and(|it| it.eq_ignore_ascii_case("csv")) {
            return Err(CliError::usage("the template is a CSV file").advise(
                "give a name that ends in .csv; a spreadsheet can then save it as a workbook",
            ));
        }
        let advice = "give a new name, or leave out --template to compare this file";
        file_io::expect_absent(&self.file, advice)?;
        let rules = session.rules();
        let roster = session.roster();
        let bytes = match contest {
            Some(contest_rules) => contest_template(rules, roster, contest_rules),
            None => template(rules, roster),
        };
        let bytes = bytes.or_unwritable(&self.file)?;
        file_io::write_new(&self.file, &bytes)?;
        let file = self.file.display().to_string();
        session.output.print_files(&[file])
    }

    /// The figures of the units that `--unit` names, and the rows that were summed. Fails if that leaves nothing to compare.
    fn read_counts(
        &self,
        layout: &Layout<'_>,
        roster: &Roster,
    ) -> CliResult<(ClaimedFigures, Vec<AddedRows>)> {
        let (mut counts, summed_rows) = ClaimedFigures::read(layout, roster);
        if counts.units.is_empty() && counts.left_out.is_empty() {
            let why = "all its cells for figures are empty";
            let advice = "fill in the figures that you have, and save the file";
            return Err(self.unusable_file().why(why).advise(advice));
        }
        if counts.units.is_empty() {
            let causes = counts.left_out.iter().take(3);
            let causes =
                causes.filter_map(|it| Some(format!("line {}: {}", it.lines.first()?, it.why)));
            return Err(self.unusable_file().why("no row can be used").why_each(causes).advise(format!(
                "precincts were looked up by `{}`; choose a column with `--column id=HEADER`, or none with `--column name=`",
                layout.precinct_column_labels().join("`, `")
            )));
        }
        let ids = unit_name::unit_ids(roster, &self.units)?;
        if let Some(unit) = ids.iter().find(|id| !counts.units.contains_key(id)) {
            let what = format!("the file has no figures of `{unit}`");
            let advice = "run the command without --unit; it shows each precinct's id in brackets";
            return Err(CliError::usage(what).advise(advice));
        }
        let is_selected = |unit: &UnitId| ids.is_empty() || ids.contains(unit);
        counts.units.retain(|unit, _| is_selected(unit));
        Ok((counts, summed_rows))
    }

    fn unusable_file(&self) -> CliError {
        CliError::usage(format!("`{}` cannot be compared", self.file.display())).advise(
            "correct it, or fill in the table that `tally compare new.csv --template` writes",
        )
    }
}

fn contest_id(contest_rules: &ContestRules) -> Option<ContestId> {
    contest_rules.contest_heading().map(|contest| contest.id)
}

/// Fetches the published sheets, and the size of the log that they are from.
async fn fetch(
    connections: &Connections,
    election: &Election,
) -> CliResult<(PublishedSheets, u64)> {
    let results = trust::ask(connections, "fetch the results", &GetAllSheets).await?;
    if results.embargoed {
        let what = "there is nothing to compare yet: the figures are under embargo";
        return Err(CliError::new(Exit::Refused, what)
            .advise("run this again after the release; disputes can be raised then"));
    }
    let unusable_results = |why: String| {
        CliError::new(Exit::Failed, "the node's results cannot be compared")
            .why(why)
            .advise("check --nodes, and run the command again")
    };
    if results.election != election.id().as_str() {
        let why = format!("they are of the election `{}`", results.election);
        return Err(unusable_results(why));
    }
    let rules = election.latest_version().rules();
    let roster = election.latest_version().roster();
    let mut added_units = Vec::new();
    let ids = results.units.iter().flat_map(|it| UnitId::parse(&it.unit));
    for id in ids.filter(|id| roster.unit(id).is_none()) {
        let unit = current_report::fetch_unit(connections, &id).await;
        added_units.extend(
            unit.map_err(|error| trust::no_answer_failure("fetch an added precinct", &error))?,
        );
    }
    let published =
        PublishedSheets::of(rules, roster, added_units, &results).map_err(unusable_results)?;
    Ok((published, results.tree_size))
}
