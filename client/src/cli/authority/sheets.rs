//! `tally election sheets`: the paper on which precincts write and sign their figures. `print::pdf` draws it.

use std::collections::BTreeSet;
use std::path::PathBuf;

use caucus::{CountyId, ElectionRules, Roster, SheetRules, Unit, UnitId};
use clap::Args;
use print::pdf::{self, ReportingSheet};
use receipt::{Election, Leaf};
use serde::Serialize;

use crate::cli::block_on;
use crate::cli::headquarters::publish;
use crate::cli::shared::card_addresses::{ReadersFlag, parse_web_address};
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::{
    CliError, CliResult, Exit, NetworkAndBundleFlags, OrFail, Output, Progress, ReadKeyFlag, Rows,
    amendments, file_io, roster_changes, unit_name, warn,
};

/// Print the sheets on which precincts write and sign their figures.
#[derive(Debug, Args)]
#[command(after_help = "\
Writes one PDF with a sheet for each precinct, in the order of the cards. Its figures are in the
order of phones and desks. Sheets contain no key: print as many as you need, on one side.

The bundle is enough. With --nodes the sheets also follow precincts that were added, merged or
closed since. Print again after a candidate was added; older sheets have one spare row for her.

If precincts have different sheets, --blank prints that many spares of each kind. With --county or
--unit it prints only the kinds that these precincts have.

Examples:
  tally election sheets --bundle caucus-bundle --out sheets.pdf
  tally election sheets --county Polk --blank 10 --out polk.pdf
  tally election sheets --blank 1 --out spare.pdf")]
pub(crate) struct PrintSheets {
    /// The PDF to write; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Print the precincts of this county, by name or id. Repeat it for several.
    #[arg(long, value_name = "COUNTY")]
    county: Vec<String>,
    /// Print this precinct, by id. Repeat it for several.
    #[arg(long, value_name = "UNIT")]
    unit: Vec<String>,
    /// Print this many spares that name no precinct. Without --county or --unit, print only these.
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u16).range(1..=1000))]
    blank: Option<u16>,
    /// The address of the pages, such as `https://report.example`. Without --readers, the stub names it.
    #[arg(long, env = "TALLY_PAGES", value_name = "URL", value_parser = parse_web_address)]
    pages: Option<String>,
    #[command(flatten)]
    readers: ReadersFlag,
    /// Has no effect: campaigns sign the sheets, so only cards have the number for reports.
    #[arg(long = "report-telephone", value_name = "NUMBER")]
    _report_telephone: Option<String>,
    /// The paper size.
    #[arg(long, value_enum, default_value_t = PaperSize::Letter)]
    paper: PaperSize,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

#[derive(Serialize)]
struct SheetsJson<'a> {
    election: &'a str,
    kind: String,
    units: usize,
    blank: usize,
    pages: usize,
    file: Option<&'a str>,
}

impl PrintSheets {
    pub(super) fn run(self, output: Output) -> CliResult {
        file_io::expect_absent(&self.out, "delete it, or choose another file")?;
        let election = amendments::open_latest(&self.remote)?;
        let roster = election.latest_version().roster();
        let units = roster_changes::meeting_units(roster, &self.fetch_leaves(output, &election)?);
        let mut sheets = self.sheets(roster, &units)?;
        let site_url = self.readers.address().or_else(|| self.pages.clone());
        for sheet in &mut sheets {
            sheet.site_url = site_url.as_deref();
        }
        let rules = election.latest_version().rules();
        let kinds = spare_sheet_rules(rules, &sheets);
        warn_of_missing_letters(rules, &sheets);
        let progress = Progress::start(output, "drawing", sheets.len(), "sheets");
        let document = pdf::sheets_with_spare_kinds(self.paper.into(), &election, &sheets, &kinds)
            .or_fail(Exit::Failed, "cannot draw the sheets")?;
        file_io::write_new(&self.out, &document.pdf)?;
        drop(progress);
        let spare_count = self.blank.map_or(0, usize::from);
        let result = SheetsJson {
            election: election.id().as_str(),
            kind: election.kind().to_string(),
            units: sheets.len() - spare_count,
            blank: spare_count * kinds.len().max(1),
            pages: document.page_count,
            file: self.out.to_str(),
        };
        let rows = Rows::of(&result).replace("units", "precincts", result.units);
        output.print_result("tally.printed-sheets/v1", &result, || rows.text())
    }

    /// The election's log, if nodes were given. The shell may still name those of a rehearsal.
    fn fetch_leaves(&self, output: Output, election: &Election) -> CliResult<Vec<Leaf>> {
        let network = &self.remote.network;
        if network.nodes.is_empty() {
            return Ok(Vec::new());
        }
        let leaves = block_on(async {
            Ok(amendments::fetch_leaves(&self.reader.connect(output, network)?).await)
        })?;
        let mut leaves = leaves.unwrap_or_default();
        leaves.retain(|leaf| leaf.is_of_election(election.id(), election.genesis()));
        if leaves.is_empty() {
            warn(
                "not checked against this election's log, which no node has sent; the sheets follow the saved bundle, which lacks changes by `tally roster`",
            );
            if election.latest_version().rules().has_embargo() {
                warn("under an embargo, nodes send the log only with --read-key FILE");
            }
        }
        Ok(leaves)
    }

    fn sheets<'s>(
        &self,
        roster: &'s Roster,
        units: &'s [Unit],
    ) -> CliResult<Vec<ReportingSheet<'s>>> {
        let find_county = |name: &String| publish::require_county_in(roster, name);
        let counties = self.county.iter().map(find_county);
        let counties = counties.collect::<CliResult<Vec<_>>>()?;
        let ids = unit_name::unit_ids(roster, &self.unit)?;
        let is_unknown = |id: &&UnitId| units.iter().all(|unit| unit.id != **id);
        let is_empty = |id: &&CountyId| units.iter().all(|unit| !roster.is_in_county(unit, id));
        let empty_counties = counties.iter().filter(is_empty);
        let causes: Vec<String> = ids
            .iter()
            .filter(is_unknown)
            .map(|id| format!("precinct `{id}` is not on the roster, or was closed or merged"))
            .chain(empty_counties.map(|id| format!("no precinct of county `{id}` meets")))
            .collect();
        if !causes.is_empty() {
            return Err(CliError::usage("no sheet was printed").why_each(causes).advise(
                "`tally election show --units` lists the ids; for a precinct that was added later, give --nodes or use --blank 1",
            ));
        }
        let is_all = counties.is_empty() && self.unit.is_empty() && self.blank.is_none();
        let selected = units.iter().filter(|unit| {
            is_all && !unit.id.is_canary()
                || ids.contains(&unit.id)
                || counties.iter().any(|id| roster.is_in_county(unit, id))
        });
        let unit_sheets = selected.map(|unit| ReportingSheet {
            unit: Some(unit),
            county: roster.county_of(unit),
            ..ReportingSheet::default()
        });
        let spares =
            std::iter::repeat_n(ReportingSheet::default(), self.blank.map_or(0, usize::from));
        Ok(unit_sheets.chain(spares).collect())
    }
}

/// The kinds of sheets that the printed units have, or all kinds if only spares are printed.
fn spare_sheet_rules<'r>(
    rules: &'r ElectionRules,
    sheets: &[ReportingSheet<'_>],
) -> Vec<&'r ElectionRules> {
    let sheet_ids: BTreeSet<_> = sheets.iter().filter_map(|it| it.unit?.sheet_id()).collect();
    let kinds = rules.sheets();
    let kinds = kinds.filter(|(id, _)| sheet_ids.is_empty() || sheet_ids.contains(id));
    kinds.map(|(_, kind)| kind).collect()
}

fn warn_of_missing_letters(rules: &SheetRules, sheets: &[ReportingSheet<'_>]) {
    let form = rules.form();
    let columns = [
        form.room_columns(),
        form.per_contest_columns(),
        form.group_columns(),
    ];
    let mut names = BTreeSet::from([rules.title()]);
    names.extend(columns.into_iter().flatten().map(|it| it.name.as_str()));
    names.extend(rules.groups().iter().map(|group| group.name.as_str()));
    for sheet in sheets {
        names.extend(sheet.unit.map(|unit| unit.name.as_str()));
        names.extend(sheet.county.map(|county| county.name.as_str()));
    }
    names.retain(|name| !name.is_ascii() && !pdf::unprintable_chars(name).is_empty());
    if !names.is_empty() {
        warn(&format!(
            "the font lacks letters of `{}`, so the sheets show `?` and the id; write the names in by hand, or change \
             them with `tally election amend`",
            Vec::from_iter(names).join("`, `")
        ));
    }
}
