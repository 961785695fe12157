//! `tally audit`: checks a published release against the rules. It needs no cluster.

mod simple_count;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::PathBuf;

use caucus::{
    ElectionRules, FindingCode, Group, ResultRow, Results, Score, Severity, SheetRules, Sum,
};
use clap::Args;
use files::whole::folder_of;
use serde::Serialize;
use spreadsheet::TableError;
use spreadsheet::past_results::{
    Audit as AuditResult, Equivalents, FindingSubject, LocatedFinding, MatchRate, RosterFiles,
    Series, Snapshot, snapshot_files,
};

use super::results::contest_totals;
use crate::cli::shared::{
    CliError, CliResult, Exit, Joined, OrFail, Output, causes, file_io, table, warn,
};

/// Check a published release against the rules: contradictions, awards, totals.
#[derive(Debug, Args)]
#[command(after_help = "\
The release is one file of snapshots. Earlier files in the same folder show what was changed after
it was published. The roster is precincts.csv and counties.csv in the folder above. All files may
come from a spreadsheet: as a workbook, or with commas, semicolons or tabs.

If a release has only counts of people, only these are checked.

A file `votes-STATE.csv` is one state of a simple count; its turnout is in `turnout-STATE.csv` in
the same folder. A file of votes with another name is read alone. The rules are derived from the
columns, of which those in brackets are optional:

  votes     county, precinct, candidate, votes, [precinct_id], [office]
  turnout   county, precinct_id or precinct, attended, [registered], [rejected]

Rows of totals are left out. Warnings name them, and all turnout that matches no precinct.

Contradictions are counted as in the published analysis of 2020: alignment only in regular
precincts, the others also in satellites. The contradictions of satellites are listed separately.

Examples:
  tally audit --release iowa2020/snapshots/06_2020-02-08_100pct.csv
  tally audit --release iowa2020/snapshots/06_2020-02-08_100pct.csv --json --units
  tally audit --release 2008/votes-20080107.csv")]
pub(crate) struct Audit {
    /// The snapshot to audit.
    #[arg(long, value_name = "FILE")]
    release: PathBuf,
    /// The folder with precincts.csv and counties.csv [default: the folder above the snapshots].
    #[arg(long, value_name = "DIR")]
    roster: Option<PathBuf>,
    /// A rule file [default: the Iowa rules of 2020 with the fourteen published groups].
    #[arg(long, value_name = "FILE")]
    rules: Option<PathBuf>,
    /// The contest to audit, if a file of votes has several in its column `office`.
    #[arg(long, value_name = "NAME")]
    office: Option<String>,
    /// Also list the precincts that each finding is about.
    #[arg(long)]
    units: bool,
}

#[derive(Serialize)]
struct AuditJson<'a> {
    any_error: usize,
    any_error_with_satellites_beside: usize,
    findings: BTreeMap<&'static str, u64>,
    national_delegates: BTreeMap<String, u64>,
    not_seen: BTreeMap<&'static str, &'static str>,
    release: &'a str,
    reproduction: BTreeMap<&'static str, Reproduction>,
    satellites_beside: BTreeMap<&'static str, u64>,
    sde_exact: BTreeMap<&'static str, Exact>,
    #[serde(skip_serializing_if = "Option::is_none")]
    totals: Option<Totals>,
    units: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    units_by_finding: Option<BTreeMap<&'static str, Vec<&'a str>>>,
    units_of: u64,
}

#[derive(Serialize)]
struct Reproduction {
    of: u64,
    percent: Option<String>,
    reproduced: u64,
}

#[derive(Serialize)]
struct Exact {
    exact: u64,
    of: u64,
}

#[derive(Serialize)]
struct Totals {
    #[serde(flatten)]
    by_group: DataSets<BTreeMap<String, u64>, BTreeMap<String, String>>,
    sums: DataSets<u64, String>,
}

/// The three data sets. Equivalents are included only if the release has them.
#[derive(Serialize)]
struct DataSets<Count, Sde> {
    final_alignment: Count,
    first_alignment: Count,
    #[serde(skip_serializing_if = "Option::is_none")]
    sde: Option<Sde>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sde_exact: Option<Sde>,
}

impl Audit {
    pub(crate) fn run(self, output: Output) -> CliResult {
        if simple_count::is_count_file(&self.release) {
            return simple_count::run(&self.release, self.office.as_deref(), self.units, output);
        }
        let rules = match &self.rules {
            Some(file) => file_io::parse_lines(file, ElectionRules::parse)?
                .or_fail(Exit::Usage, "the rules cannot be read")?,
            None => ElectionRules::iowa_2020_published(),
        };
        let (roster_files, series) = self
            .read(&rules)
            .or_fail(Exit::Usage, "the release cannot be read")?;
        let what = "the totals of the release cannot be calculated";
        let audit = AuditResult::of(&rules, &roster_files.roster, &series)
            .or_fail(Exit::Usage, what)?
            .ok_or_else(|| CliError::usage("there is no release to audit"))?;
        let text = || audit_text(&audit, &rules, self.units);
        output.print_result("tally.audit/v1", &self.to_json(&audit, &rules), text)
    }

    fn read(&self, rules: &SheetRules) -> Result<(RosterFiles, Series), TableError> {
        let folder = folder_of(&self.release);
        let parent = || folder.join("..");
        let roster_files = RosterFiles::read(&self.roster.clone().unwrap_or_else(parent), rules)?;
        let mut earlier = snapshot_files(folder).unwrap_or_default();
        earlier.retain(|file| file.file_name() < self.release.file_name());
        let mut snapshots = Vec::new();
        for file in &earlier {
            match Snapshot::read(file, &roster_files, rules) {
                Ok(snapshot) => snapshots.push(snapshot),
                Err(error) => {
                    let why = causes(&error).join(": ");
                    warn(&format!("an earlier release was skipped: {why}"));
                }
            }
        }
        let release = Snapshot::read(&self.release, &roster_files, rules)?;
        let skipped_in_roster = roster_files.skipped_lines.iter();
        for skipped in skipped_in_roster.chain(&release.skipped_lines) {
            warn(skipped);
        }
        snapshots.push(release);
        Ok((roster_files, Series::of(snapshots)))
    }

    fn to_json<'a>(&self, audit: &'a AuditResult, rules: &ElectionRules) -> AuditJson<'a> {
        let codes = FindingCode::ALL.into_iter();
        let codes = codes.filter(|code| occurs_in_release(*code));
        let count = |code: FindingCode| (code.as_str(), audit.places_with_finding(code));
        let counts = codes.clone().map(count);
        let satellites = codes.map(|code| (code.as_str(), audit.satellites_outside_analysis(code)));
        let undetectable = audit.unanswerable_checks.iter();
        let undetectable = undetectable.map(|(code, why)| (code.as_str(), *why));
        let findings = audit.findings.iter();
        let findings = findings.filter(|(code, _)| occurs_in_release(**code));
        let subjects = findings.map(|(code, findings)| {
            let names = findings.iter().map(|it| it.subject.as_str());
            (code.as_str(), names.collect::<Vec<_>>())
        });
        let reproduced = |rate: MatchRate| Reproduction {
            of: rate.total,
            percent: rate.percent(),
            reproduced: rate.matching,
        };
        let exact = |rate: MatchRate| Exact {
            exact: rate.matching,
            of: rate.total,
        };
        let awards = &audit.reproduced_awards;
        let seats = national_seats(rules, audit).into_iter();
        AuditJson {
            any_error: audit.error_units().len(),
            any_error_with_satellites_beside: audit.error_units_with_satellites().len(),
            findings: counts.collect(),
            national_delegates: seats
                .map(|(group, seats)| (group.id.to_string(), seats))
                .collect(),
            not_seen: undetectable.collect(),
            release: &audit.name,
            reproduction: BTreeMap::from([
                ("all", reproduced(awards.all_precincts)),
                ("clean", reproduced(awards.consistent_precincts)),
            ]),
            satellites_beside: satellites.filter(|(_, count)| *count > 0).collect(),
            sde_exact: BTreeMap::from([
                ("precincts", exact(audit.exact_sdes.precincts)),
                ("satellites", exact(audit.exact_sdes.satellites)),
            ]),
            totals: totals(rules, audit),
            units: audit.shown_units.matching,
            units_by_finding: self.units.then(|| subjects.collect()),
            units_of: audit.shown_units.total,
        }
    }
}

/// Whether a release can have this finding. All releases are of Iowa 2020, whose rules elect delegates and have no form
/// of their own.
const fn occurs_in_release(code: FindingCode) -> bool {
    !matches!(
        code,
        FindingCode::RequiredSumDiffers
            | FindingCode::ExpectedSumDiffers
            | FindingCode::MoreVotesThanVoters
            | FindingCode::NoVotes
            | FindingCode::MissingGroup
    )
}

fn totals(rules: &SheetRules, audit: &AuditResult) -> Option<Totals> {
    let alignments = rules.award()?.inputs();
    let rows = &audit.results.statewide;
    let name = |row: &ResultRow| row.group.as_ref().map_or_default(ToString::to_string);
    let votes = |sum: &Sum| -> BTreeMap<String, u64> {
        let counts = rows.iter().map(|row| (name(row), row.sum_of(rules, sum)));
        counts.collect()
    };
    let vote_sum = |sum: &Sum| {
        let counts = rows.iter().map(|row| row.sum_of(rules, sum));
        counts.fold(0, u64::saturating_add)
    };
    let sdes = |format: fn(&Score) -> String| -> BTreeMap<String, String> {
        let texts = rows.iter().map(|row| (name(row), format(&row.sde)));
        texts.collect()
    };
    let sde_sum: Score = rows.iter().map(|row| row.sde.clone()).sum();
    let has_sdes = audit.equivalents == Equivalents::Present;
    Some(Totals {
        by_group: DataSets {
            final_alignment: votes(&alignments.last),
            first_alignment: votes(&alignments.first),
            sde: has_sdes.then(|| sdes(|sde| sde.decimal(4))),
            sde_exact: has_sdes.then(|| sdes(Score::fraction_text)),
        },
        sums: DataSets {
            final_alignment: vote_sum(&alignments.last),
            first_alignment: vote_sum(&alignments.first),
            sde: has_sdes.then(|| sde_sum.decimal(4)),
            sde_exact: has_sdes.then(|| sde_sum.fraction_text()),
        },
    })
}

/// The groups that win national delegates with these figures, and how many; the most first.
fn national_seats<'r>(rules: &'r ElectionRules, audit: &AuditResult) -> Vec<(&'r Group, u64)> {
    if audit.equivalents == Equivalents::Absent {
        return Vec::new();
    }
    let contest = rules.only_contest();
    let decisions = caucus::PartyDecisions::default();
    let allocate = |it| caucus::allocate_national(it, &audit.results, &decisions);
    let Some(national) = contest.map(AsRef::as_ref).and_then(allocate) else {
        return Vec::new();
    };
    let groups = rules.groups().iter();
    let mut delegates: Vec<(&Group, u64)> = groups
        .map(|group| (group, national.seats_of(&group.id).get()))
        .filter(|(_, seats)| *seats > 0)
        .collect();
    delegates.sort_by_key(|&(group, seats)| (Reverse(seats), group.id.as_str()));
    delegates
}

/// The report for people: the totals, how well the rules explain the awards, and every contradiction, the most serious
/// first.
fn audit_text(audit: &AuditResult, rules: &ElectionRules, show_all: bool) -> String {
    let share = |fraction: MatchRate| match fraction.percent() {
        Some(percent) => format!("{fraction} ({percent} %)"),
        None => fraction.to_string(),
    };
    let errors = MatchRate {
        matching: u64::try_from(audit.error_units().len()).unwrap_or(u64::MAX),
        total: audit.shown_units.matching,
    };
    let mut heading = vec![
        format!("{}: {} precincts", audit.name, audit.shown_units),
        format!("  with an error           {}", share(errors)),
    ];
    match audit.equivalents {
        Equivalents::Present => {
            let seats = national_seats(rules, audit);
            let seats = seats.iter();
            let seats = seats.map(|(group, seats)| format!("{} {seats}", group.name));
            heading.extend([
                format!(
                    "  awards by the rules     {} of clean precincts, {} of all",
                    share(audit.reproduced_awards.consistent_precincts),
                    share(audit.reproduced_awards.all_precincts)
                ),
                format!(
                    "  equivalents exact       {} precincts, {} satellites",
                    audit.exact_sdes.precincts, audit.exact_sdes.satellites
                ),
                format!("  national delegates      {}", seats.joined(", ")),
            ]);
        }
        Equivalents::Absent => heading.push(
            "  equivalents             none published, so awards were not checked".to_owned(),
        ),
    }
    let mut parts = vec![
        heading.join("\n"),
        totals_table(rules, &audit.results, audit.equivalents),
        findings_table(audit),
    ];
    parts.extend(details_table(audit, show_all));
    parts.join("\n\n")
}

fn totals_table(rules: &SheetRules, results: &Results, equivalents: Equivalents) -> String {
    let mut rows: Vec<&ResultRow> = results.statewide.iter().collect();
    rows.sort_by(|one, other| other.sde.cmp(&one.sde));
    contest_totals(rules, rows, equivalents)
}

/// The codes with findings, the most serious first, then the most frequent.
fn by_severity(audit: &AuditResult) -> Vec<(&FindingCode, &Vec<LocatedFinding>)> {
    let mut codes = Vec::from_iter(&audit.findings);
    codes.retain(|(_, findings)| !findings.is_empty());
    codes.sort_by_key(|(code, findings)| (code.severity(), Reverse(findings.len())));
    codes
}

fn findings_table(audit: &AuditResult) -> String {
    let row = |(code, findings): (&FindingCode, &Vec<LocatedFinding>)| {
        let count = |has_kind: fn(&FindingSubject) -> bool| {
            let subjects = findings.iter().filter(|finding| has_kind(&finding.subject));
            subjects.count().to_string()
        };
        [
            code.to_string(),
            count(|subject| matches!(subject, FindingSubject::Precinct(_))),
            count(|subject| matches!(subject, FindingSubject::Satellite(_))),
            count(|subject| matches!(subject, FindingSubject::Pool(_))),
        ]
    };
    let header = ["finding", "precincts", "satellites", "pools"];
    table(header, by_severity(audit).into_iter().map(row))
}

/// Headquarters' sentence for each error; with `show_all` also for warnings and evidence.
fn details_table(audit: &AuditResult, show_all: bool) -> Option<String> {
    let codes = by_severity(audit).into_iter();
    let findings = codes
        .filter(|(code, _)| show_all || code.severity() == Severity::Error)
        .flat_map(|(_, findings)| findings);
    let row = |located: &LocatedFinding| {
        let subject = located.subject.as_str().to_owned();
        [subject, located.finding.for_headquarters()]
    };
    let rows: Vec<_> = findings.map(row).collect();
    (!rows.is_empty()).then(|| table(["where", "what"], rows))
}
