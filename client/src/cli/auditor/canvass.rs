//! `tally canvass`: lists which precincts were checked against their paper sheets.

use caucus::with_commas;
use clap::Args;
use cluster_client::connection::Connections;
use ledger::PaperState;
use proto::v1;
use results::canvass::{Canvass, CanvassArea, CanvassUnit, PaperCounts};

use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::{
    Advise, CliError, CliResult, Exit, OrFail, Output, ReadKeyFlag, print, table, trust,
};

/// Show which precincts were checked against paper, and whether the rest matter.
#[derive(Debug, Args)]
#[command(after_help = "\
Operators type the signed sheets at /desk, or with `tally attest --channel paper`. The command counts
the precincts of each county by state, and lists those that do not agree. Like `tally outlook`, it
includes figures that are not published.

  agrees      the paper equals the current figures
  overruled   the paper differs, and a reviewer has accepted the current figures
  differs     the paper differs, and no reviewer has decided
  only-paper  there is paper and no report
  photograph  only a photograph of the sheet was compared
  missing     none of these

A precinct is checked if it is `agrees` or `overruled`. The last line says whether the unchecked
precincts and the other open questions could change an outcome.

Examples:
  tally canvass
  tally canvass --state missing,photograph --csv > to-collect.csv
  tally canvass --json | jq .counts")]
pub(crate) struct ShowCanvass {
    /// List the precincts in these states. By default: all states but `agrees`.
    #[arg(long, value_name = "STATE", value_delimiter = ',', value_parser = parse_state)]
    state: Vec<PaperState>,
    /// Print the list as CSV, for a spreadsheet.
    #[arg(long)]
    csv: bool,
    /// Ask one node, without a majority that confirms that its results are the newest.
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    network: NetworkFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

/// What reviewers do about a state.
const NEXT_STEPS: [(PaperState, &str); 2] = [
    (
        PaperState::Differs,
        "If the paper that differs is right, run `tally review UNIT --take ENTRY`. If it was mistyped, let another \
         operator type it, and then run `tally review UNIT --accept E_attest_differs`.",
    ),
    (
        PaperState::OnlyPaper,
        "To count paper that has no report, run `tally recanvass --from ENTRY --adopt`.",
    ),
];

impl ShowCanvass {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        if self.csv && output.json {
            let failure = CliError::usage("--csv and --json are two formats");
            return Err(failure.advise("give one of them"));
        }
        let mut canvass = fetch(&self.reader.connect(output, &self.network)?, self.local).await?;
        canvass.units.retain(|unit| match self.state.as_slice() {
            [] => unit.paper != PaperState::Agrees,
            states => states.contains(&unit.paper),
        });
        canvass.units.sort_by(|one, next| one.area.cmp(&next.area));
        if self.csv {
            output.say(&summary_text(&canvass));
            return print(&canvass.to_csv().or_fail(Exit::Failed, "cannot write CSV")?);
        }
        output.print_result("tally.canvass/v1", &canvass, || canvass_text(&canvass))
    }
}

/// Fetches the canvass of all recorded figures, published or not.
async fn fetch(connections: &Connections, local: bool) -> CliResult<Canvass> {
    let request = v1::GetCanvassRequest {
        local,
        unreleased: true,
    };
    let document = trust::ask(connections, "fetch the canvass", &request).await?;
    serde_json::from_slice(&document.json)
        .or_fail(Exit::Invalid, "cannot read the canvass that a node sent")
        .advise("ask another node with --nodes, or update this program")
}

/// How many precincts agree with paper, and whether the others could change an outcome. Each contest has a line between
/// these two.
pub(crate) fn summary_text(canvass: &Canvass) -> String {
    let mut lines = vec![paper_text(&canvass.counts)];
    let contests = canvass.contests.iter();
    lines.extend(contests.map(|it| format!("  {}: {}", it.contest_name, it.lead.in_words())));
    lines.push(canvass.lead.in_words());
    lines.join("\n")
}

/// Unlike [`Canvass::summary`], this cannot be read as a count of missing reports.
fn paper_text(counts: &PaperCounts) -> String {
    let states = [
        (counts.differs, "differing"),
        (counts.overruled, "overruled by reviewers"),
        (counts.only_paper, "without a report"),
        (counts.photograph, "only photographed"),
        (counts.missing, "not typed yet"),
    ];
    let mut parts = vec![format!(
        "{} of {} equal to the report",
        with_commas(&counts.agrees),
        with_commas(&counts.units)
    )];
    for (count, state) in states {
        if count > 0 {
            parts.push(format!("{} {state}", with_commas(&count)));
        }
    }
    format!("Paper sheets: {}.", parts.join(", "))
}

fn canvass_text(canvass: &Canvass) -> String {
    let mut sections = vec![counties_table(&canvass.counties)];
    if !canvass.units.is_empty() {
        sections.push(units_table(&canvass.units));
    }
    let is_listed = |state| canvass.units.iter().any(|unit| unit.paper == state);
    let steps = NEXT_STEPS.into_iter().filter(|(it, _)| is_listed(*it));
    sections.push(steps.map(|(_, step)| step).collect::<Vec<_>>().join("\n"));
    sections.push(summary_text(canvass));
    sections.retain(|part| !part.is_empty());
    sections.join("\n\n")
}

fn counties_table(counties: &[CanvassArea]) -> String {
    let row = |CanvassArea { name, counts, .. }: &CanvassArea| {
        let numbers = [
            counts.units,
            counts.agrees,
            counts.overruled,
            counts.differs,
            counts.only_paper,
            counts.photograph,
            counts.missing,
        ];
        let mut row = vec![name.clone()];
        row.extend(numbers.map(|number| number.to_string()));
        row
    };
    let header = "county precincts agrees overruled differs only-paper photograph missing";
    table(header.split(' '), counties.iter().map(row))
}

fn units_table(units: &[CanvassUnit]) -> String {
    let row = |unit: &CanvassUnit| {
        [
            unit.county.clone(),
            unit.unit.clone(),
            unit.name.clone(),
            unit.paper.to_string(),
            unit.entry.map_or_default(|it| it.to_string()),
            unit.reason.clone().unwrap_or_default(),
        ]
    };
    let header = ["county", "precinct", "name", "paper", "entry", "reason"];
    table(header, units.iter().map(row))
}

fn parse_state(text: &str) -> Result<PaperState, String> {
    let names = PaperState::ALL.map(PaperState::as_str).join(", ");
    PaperState::parse(text).ok_or_else(|| format!("the states are {names}"))
}
