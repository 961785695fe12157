//! The plan of an election: a small file that names the files in which everything was decided.

use std::path::{Path, PathBuf};

use caucus::{ElectionId, ElectionRules, LineError, Roll, Roster};
use clap::Args;
use import::file_kind::ExpectedFileKind;
use jiff::tz::TimeZone;
use receipt::leaf::Role;
use receipt::{ElectionKind, Manifest, NodeId, NodeLine, PersonKey, WitnessLine};
use serde::Deserialize;
use setup::ManifestParts;
use tlog::{Origin, UnixSeconds, VerifierKey};

use crate::cli::shared::output::{self, Output};
use crate::cli::shared::time::{WrittenTime, hours_in_words};
use crate::cli::shared::{CliError, CliResult, Exit, file_io, zone_flag};

/// Warns if each node has its own log key. Tally works with that, but other programs store one key for a log. Only a
/// new origin can change it later.
pub(crate) fn warn_of_separate_log_keys(manifest: &Manifest) {
    if manifest.log_key().is_none() {
        output::warn(
            "each node has its own log key: programs that store one key for a log refuse its \
             checkpoints after a change of leader. Use `tally node keygen --log-key FILE` to give all \
             nodes and spares the first node's key",
        );
    }
}

/// Print a plan with comments, to fill in.
#[derive(Debug, Args)]
pub(crate) struct PrintPlan {
    /// Print the example.
    #[arg(long, required = true)]
    example: bool,
}

const EXAMPLE: &str = r#"# What is decided before an election is made. Paths are relative to this file.

# The election's name; every signed report contains it. The log's name; it never changes.
election = "caucus-2028-ia"
origin = "tally.example/caucus-2028-ia"

# live or rehearsal. A rehearsal shares no key, voucher or name with the night.
kind = "live"

# When the caucuses begin and end, and their time zone. The nodes also accept reports at other times.
opens = "2028-01-31 7:00 PM"
closes = "2028-02-01 1:00 AM"
time_zone = "America/Chicago"

# How many of the authority's keys sign each version of the manifest.
threshold = 2

# The precincts and the rules. The rule file gives headquarters' telephone number below its title:
#   telephone 515-555-0100
# It may also say when the results page expects its first results:
#   first-results 2028-01-31T20:30-06:00
# `tally election new` adds the lines `embargo`, `safeguards` and `level` to the election's copy.
roster = "roster.txt"
rules = "rules.txt"

# The public keys that may report for each precinct; `tally election chairs` makes it with the chairs' keys.
roll = "roll.txt"

# One line for each person's key, including the authority's; `tally key new` prints them:
#   key authority caucus-2028-ia/authority/A1+…
#   key registrar caucus-2028-ia/hq/registrar-1+…
people = "people.txt"

# Nodes and spares, each line as `tally node keygen` printed it, and outside witnesses. The first key
# is the log's, the same on every line; the second is the node's own:
#   node 1 n1 tally.example/caucus-2028-ia+… tally.example/caucus-2028-ia/n1+…
#   spare 4 n4 …
#   witness campaign-a campaign-a.example/witness+…
machines = "machines.txt"
"#;

impl PrintPlan {
    pub(crate) fn run(self) -> CliResult {
        // The flag is required so that the command says what it prints.
        if self.example {
            output::print(EXAMPLE)?;
        }
        Ok(Exit::Done)
    }
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct PlanFile {
    election: String,
    origin: String,
    kind: String,
    opens: toml::Value,
    closes: toml::Value,
    time_zone: Option<String>,
    threshold: u64,
    roster: PathBuf,
    rules: PathBuf,
    roll: PathBuf,
    people: PathBuf,
    machines: PathBuf,
}

impl PlanFile {
    /// Reads `opens` or `closes`, with the zone to show it in. The machine's own zone is never used, because a plan
    /// must mean the same on every machine.
    fn resolve_time(
        &self,
        file: &Path,
        field: &str,
        value: &toml::Value,
    ) -> CliResult<(UnixSeconds, TimeZone)> {
        let parsed = self.time_zone.as_deref().map(zone_flag::parse_zone);
        let invalid_zone = |why| invalid_plan(file, &format!("`time_zone`: {why}"));
        let zone = parsed.transpose().map_err(invalid_zone)?;
        let text = value.as_str().map(str::to_owned);
        let text = text.or_else(|| value.as_datetime().map(ToString::to_string));
        let text = text.unwrap_or_else(|| value.to_string());
        let time = text.parse::<WrittenTime>();
        let time = time.map_err(|why| invalid_plan(file, &format!("`{field}`: {why}")))?;
        if zone.is_none() && time.needs_zone() {
            return Err(invalid_plan(file, &format!("`{field}` has no time zone"))
                .advise("add a line such as: time_zone = \"America/Chicago\""));
        }
        let zone = zone.unwrap_or_else(|| time.zone_or(&TimeZone::UTC));
        Ok((time.resolve(&zone)?, zone))
    }
}

/// Reads a plan and every file that it names. The caller gives the parsers, because the names in a new election must
/// pass stricter checks.
pub(super) fn read(
    output: Output,
    file: &Path,
    parse_roster: fn(&str) -> Result<Roster, LineError>,
    parse_rules: fn(&str) -> Result<ElectionRules, LineError>,
) -> CliResult<ManifestParts> {
    let text = file_io::read_text(file)?;
    let plan: PlanFile = cluster_client::sheet::parse_as(&text).map_err(|error| {
        let cause = (files::text::straighten_quotes(&text) != text).then_some(
            "\nthe file has typographic quotes or spaces; write plain ones around each value",
        );
        invalid_plan(file, &format!("{error}{}", cause.unwrap_or_default()))
    })?;
    let folder = file.parent().unwrap_or_else(|| Path::new(""));
    let [roster, rules, roll] =
        [&plan.roster, &plan.rules, &plan.roll].map(|name| folder.join(name));
    let roster = read_election_file(output, &roster, parse_roster, ExpectedFileKind::Roster)?;
    let rules = read_election_file(output, &rules, parse_rules, ExpectedFileKind::Rules)?;
    let roll = read_election_file(output, &roll, Roll::parse, ExpectedFileKind::Roll)?;
    let people_file = folder.join(&plan.people);
    let people = file_io::read_text(&people_file)?;
    let machines = Machines::read(&folder.join(&plan.machines))?;
    let (opens, zone) = plan.resolve_time(file, "opens", &plan.opens)?;
    let (closes, _) = plan.resolve_time(file, "closes", &plan.closes)?;
    output.say(&hours_in_words(opens, closes, &zone));
    let invalid = |what: &str| invalid_plan(file, what);
    Ok(ManifestParts {
        election: ElectionId::parse(&plan.election)
            .map_err(|error| invalid(&format!("`election`: {error}")))?,
        origin: Origin::parse_election(&plan.origin)
            .map_err(|error| invalid(&format!("`origin`: {error}")))?,
        kind: ElectionKind::parse(&plan.kind)
            .ok_or_else(|| invalid("`kind` must be `live` or `rehearsal`"))?,
        authority_threshold: plan.threshold,
        people: content_lines(&people)
            .map(|(number, line)| {
                parse_person(line).ok_or_else(|| invalid_line(&people_file, number, PERSON_FORMAT))
            })
            .collect::<CliResult<_>>()?,
        nodes: machines.nodes,
        spares: machines.spares,
        witnesses: machines.witnesses,
        opens,
        closes,
        roster,
        rules,
        roll,
    })
}

/// Reads a file that becomes part of the election.
fn read_election_file<T: ToString>(
    output: Output,
    file: &Path,
    parse: impl FnOnce(&str) -> Result<T, LineError>,
    kind: ExpectedFileKind,
) -> CliResult<T> {
    let parsed = file_io::parse_lines(file, parse)
        .and_then(|parsed| parsed.map_err(|error| invalid_plan(file, &error.to_string())))
        .map_err(|failure| kind.wrong_kind_or(file, failure))?;
    file_io::say_if_normalised(output, file, &parsed.to_string())?;
    Ok(parsed)
}

const PERSON_FORMAT: &str = "expected `key <role> <public key>`";
const MACHINE_FORMAT: &str = "expected `node|spare <ordinal> <id> <log key> <cosigner key>` or \
                       `witness <id> <key>`";

#[derive(Default)]
struct Machines {
    nodes: Vec<NodeLine>,
    spares: Vec<NodeLine>,
    witnesses: Vec<WitnessLine>,
}

impl Machines {
    fn read(file: &Path) -> CliResult<Machines> {
        let mut machines = Machines::default();
        for (number, line) in content_lines(&file_io::read_text(file)?) {
            let invalid = || invalid_line(file, number, MACHINE_FORMAT);
            machines.add(line).ok_or_else(invalid)?;
        }
        Ok(machines)
    }

    fn add(&mut self, line: &str) -> Option<()> {
        let (keyword, fields) = line.split_once(' ')?;
        match keyword {
            "node" => self.nodes.push(parse_node_line(fields)?),
            "spare" => self.spares.push(parse_node_line(fields)?),
            "witness" => {
                let (id, key) = fields.split_once(' ')?;
                self.witnesses.push(WitnessLine {
                    id: NodeId::parse(id)?,
                    key: VerifierKey::parse(key).ok()?,
                });
            }
            _ => return None,
        }
        Some(())
    }
}

pub(crate) fn parse_node_line(text: &str) -> Option<NodeLine> {
    let fields: Vec<&str> = text.split(' ').collect();
    let [ordinal, id, log, cosigner] = <[&str; 4]>::try_from(fields).ok()?;
    Some(NodeLine {
        ordinal: ordinal.parse().ok()?,
        id: NodeId::parse(id)?,
        log_key: VerifierKey::parse(log).ok()?,
        cosigner: VerifierKey::parse(cosigner).ok()?,
    })
}

fn parse_person(line: &str) -> Option<PersonKey> {
    let (role, key) = line.strip_prefix("key ")?.split_once(' ')?;
    Some(PersonKey {
        role: Role::parse(role)?,
        key: VerifierKey::parse(key).ok()?,
    })
}

fn content_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines().map(str::trim))
        .filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

fn invalid_plan(file: &Path, why: &str) -> CliError {
    CliError::usage(format!("`{}` cannot be used", file.display()))
        .why(why)
        .advise("`tally election plan --example` prints a plan with comments")
}

fn invalid_line(file: &Path, line: usize, why: &str) -> CliError {
    invalid_plan(file, &format!("line {line}: {why}"))
}
