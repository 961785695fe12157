//! The files that an import writes, and the commands to run next.

use std::collections::BTreeSet;
use std::path::Path;

use caucus::{ElectionRules, Roster};
use cluster_client::shell;
use files::whole::Access;
use import::election::{NightTemplate, ParsedPrecincts, staff_template};
use results::page::{CountyMap, NoMap};
use serde::Serialize;

use crate::cli::authority::safeguards::Protections;
use crate::cli::shared::contests::{ContestsJson, describe_sheets};
use crate::cli::shared::{CliResult, Exit, Output, Rows, file_io, warn};

pub(crate) struct ImportResult {
    pub(crate) template: NightTemplate,
    pub(crate) parsed_list: ParsedPrecincts,
    pub(crate) roster: Roster,
    pub(crate) rules: ElectionRules,
}

#[derive(Serialize)]
struct ImportJson<'a> {
    night: &'a str,
    precincts: usize,
    counties: usize,
    groups: Vec<&'a str>,
    #[serde(flatten)]
    contests: Option<ContestsJson>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    lines_left_out: Vec<u64>,
    roster: Option<&'a str>,
    rules: Option<&'a str>,
    staff: Option<&'a str>,
}

pub(super) const ROSTER_FILE: &str = "roster.txt";
pub(super) const RULES_FILE: &str = "rules.txt";
const STAFF_FILE: &str = "staff.csv";

impl ImportResult {
    pub(crate) fn write(&self, folder: &Path) -> CliResult<()> {
        let staff = staff_template(self.parsed_list.precincts.len());
        file_io::write_folder(folder, Access::Everyone, |staging_folder| {
            file_io::write_inside(&staging_folder.join(ROSTER_FILE), self.roster.to_string())?;
            file_io::write_inside(&staging_folder.join(RULES_FILE), self.rules.to_string())?;
            file_io::write_inside(&staging_folder.join(STAFF_FILE), staff)
        })
    }

    pub(super) fn say_county_map_status(&self, output: Output) {
        let status = match CountyMap::of(&self.roster) {
            Ok(map) => format!("the results page will show the counties of {}", map.state()),
            Err(why @ NoMap::AmbiguousState(_)) => format!(
                "none, because {why}; if the list has the counties' five-digit FIPS codes, name both columns, as in \
                 --column county=County+FIPS"
            ),
            Err(why @ NoMap::UnknownCounties { .. }) => {
                warn(&format!(
                    "{why}; correct any misspelt county, because the counties cannot change after signing"
                ));
                format!("none, because {why}")
            }
            Err(why) => format!("none, because {why}"),
        };
        output.say(&format!("map: {status}"));
    }

    pub(crate) fn say_sheets(&self, output: Output) {
        if self.rules.has_contests() {
            let sheets = describe_sheets(&self.rules, &self.roster).join("\n  ");
            output.say(&format!("sheets:\n  {sheets}"));
        }
    }

    pub(super) fn print_result(
        &self,
        output: Output,
        list: &Path,
        contests: Option<&Path>,
        folder: &Path,
    ) -> CliResult {
        let groups = self.rules.groups().iter().map(|group| group.id.as_str());
        let sums = self.parsed_list.sum_lines.iter().map(|sum| sum.line);
        let other_lines = self.parsed_list.left_out_lines.iter().map(|it| it.line);
        let mut left_out: Vec<u64> = sums.chain(other_lines).collect();
        left_out.sort_unstable();
        let precincts = self.roster.real_units();
        let counties: BTreeSet<&str> = precincts.map(|unit| self.roster.area_of(unit)).collect();
        let [roster, rules, staff] =
            [ROSTER_FILE, RULES_FILE, STAFF_FILE].map(|it| folder.join(it));
        let result = ImportJson {
            night: self.template.as_str(),
            precincts: self.parsed_list.precincts.len(),
            counties: counties.len(),
            groups: groups.collect(),
            contests: ContestsJson::of(&self.rules, &self.roster),
            lines_left_out: left_out,
            roster: roster.to_str(),
            rules: rules.to_str(),
            staff: staff.to_str(),
        };
        let text = || Rows::of(&result).without(&["groups"]).text();
        output.print_result("tally.election-import/v1", &result, text)?;
        let contests =
            contests.map_or_default(|it| format!(" --contests {}", shell::quote_path(it)));
        let list = format!("{}{contests}", shell::quote_path(list));
        let flags = Protections::of(&self.rules).waiver_flags();
        let flags = flags.flat_map(|flag| [" ", flag]).collect::<String>();
        output.say(&format!(
            "next (add this command's other options, except --out):\n  \
             to rehearse on this machine:  tally rehearse {list}{flags}\n  \
             to prepare the real night:    tally election setup {list}{flags}"
        ));
        Ok(Exit::Done)
    }
}
