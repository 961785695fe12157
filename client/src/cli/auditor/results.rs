//! `tally results`: shows the cluster's current results, three data sets side by side.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use caucus::{ResultRow, SheetRules, count_with_noun};
use clap::Args;
use cluster_client::agreement::Agreement;
use cluster_client::connection::Connections;
use jiff::tz::TimeZone;
use proto::v1;
use results::{OfficialStatus, percent_rounded_down};
use serde::Serialize;
use spreadsheet::past_results::Equivalents;
use tlog::UnixSeconds;

use super::contest::{self, ContestFlag};
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::time::WrittenTime;
use crate::cli::shared::{CliResult, Exit, Joined, Output, ReadKeyFlag, Wording, describe, table};

/// Show the results: every candidate's votes or delegates.
#[derive(Debug, Args)]
#[command(after_help = "\
The three columns are three different data sets; never add them. State delegate equivalents are
shown as the chairs reported them (the headline), as the rules give them for the same counts, and
for confirmed precincts only. The figures are the published ones.

Examples:
  tally results
  tally results --areas
  tally results --contest governor
  tally results --unreleased
  tally results --units --json | jq '.units[] | select(.standing == \"held\")'")]
#[expect(
    clippy::struct_excessive_bools,
    reason = "flags of a command line, each by itself"
)]
pub(crate) struct Results {
    /// Also list every precinct that has reported.
    #[arg(long)]
    units: bool,
    /// Also list districts, counties and satellite pools.
    #[arg(long)]
    areas: bool,
    /// Show all recorded figures, also those that are not published.
    #[arg(long)]
    unreleased: bool,
    /// Ask one node, without a majority that confirms that its results are the newest.
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    contest: ContestFlag,
    #[command(flatten)]
    network: NetworkFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

/// Results from a node, with two percentages. `sde` is exact as a fraction; its text has four decimals.
#[derive(Debug, Serialize)]
pub(crate) struct Snapshot {
    /// The node's answer, as it was sent.
    #[serde(flatten)]
    wire: v1::ResultsSnapshot,
    percent_reporting: String,
    percent_verified: String,
    confirmed_by_majority: bool,
    /// `None` if no other node was asked.
    #[serde(skip)]
    agreement: Option<Agreement>,
}

impl Results {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = self.reader.connect(output, &self.network)?;
        let request = v1::GetResultsRequest {
            units: self.units,
            local: self.local,
            unreleased: self.unreleased,
            contest: self.contest.id(),
            all_contests: false,
        };
        let snapshot = if self.local {
            Snapshot::from(fetch(&connections, request).await?)
        } else {
            let answer = connections.ask_majority(&request).await;
            let (majority_answer, agreement) =
                answer.map_err(|error| contest::no_answer("fetch the results", &error))?;
            Snapshot {
                confirmed_by_majority: matches!(agreement, Agreement::Majority { .. }),
                agreement: Some(agreement),
                ..Snapshot::from(majority_answer.answer)
            }
        };
        let wording = snapshot.wording(output, &self.network).await;
        output.print_result("tally.results/v1", &snapshot, || {
            let wire = &snapshot.wire;
            let text = snapshot.to_text(self.areas, &wording);
            self.contest
                .with_hint(text, &wire.contest, &wire.other_contests)
        })?;
        let differs = matches!(snapshot.agreement, Some(Agreement::NodesDiffer(..)));
        Ok(Exit::Unhealthy.or_done_if(!differs))
    }
}

pub(crate) async fn fetch(
    connections: &Connections,
    request: v1::GetResultsRequest,
) -> CliResult<v1::ResultsSnapshot> {
    contest::ask(connections, "fetch the results", &request).await
}

/// The precincts in each state.
pub(crate) fn precinct_progress(results: &v1::ResultsSnapshot) -> v1::Progress {
    let progress = results.summary.as_ref().and_then(|it| it.progress);
    progress.unwrap_or_default()
}

impl From<v1::ResultsSnapshot> for Snapshot {
    fn from(wire: v1::ResultsSnapshot) -> Snapshot {
        Snapshot {
            percent_reporting: percent_rounded_down(wire.units_reported, wire.units_total),
            percent_verified: percent_rounded_down(wire.units_verified, wire.units_total),
            wire,
            confirmed_by_majority: false,
            agreement: None,
        }
    }
}

/// Whether most nodes give the answer of the node `source`.
pub(super) fn agreement_text(agreement: &Agreement, source: &str) -> String {
    match agreement {
        Agreement::Majority { agreeing, voters } => {
            format!("the same on at least {agreeing} of {voters} nodes")
        }
        Agreement::NodesDiffer(one, other) => {
            format!("says {source}; NOT CONFIRMED: {one} and {other} DIFFER, so tell the operator")
        }
        Agreement::TooFewAnswers(why) => {
            format!("says {source}; not checked against most nodes: {why}")
        }
    }
}

fn area_text(area: &v1::AreaResult) -> String {
    let remark =
        impossible_units_text(area.units_impossible).map_or_default(|it| format!("\n{it}"));
    let ranking = area.ranking.as_ref().map(|it| (it, &it.headline));
    let table = ranked_table(ranking, [&area.groups, &area.recomputed, &area.verified]);
    format!(
        "{} ({}), {} of {} precincts reported, {} confirmed\n{table}{remark}",
        area.name, area.id, area.units_reported, area.units_total, area.units_verified
    )
}

/// The headline, and the table in the nodes' order.
fn ranked_table(
    ranking: Option<(&v1::Ranking, &String)>,
    [reported, recomputed, verified]: [&[v1::GroupResult]; 3],
) -> String {
    let Some((ranking, headline)) = ranking else {
        return totals_table(reported, recomputed, verified);
    };
    let row = |id: &String| reported.iter().find(|row| row.group == *id).cloned();
    let rows: Vec<_> = ranking.order.iter().filter_map(row).collect();
    format!("{headline}\n{}", totals_table(&rows, recomputed, verified))
}

fn impossible_units_text(units: u64) -> Option<String> {
    let precincts = count_with_noun(units, "precinct");
    (units > 0).then(|| format!("these sums include {precincts} whose figures cannot be right"))
}

pub(crate) const fn has_figures(row: &v1::GroupResult) -> bool {
    row.first_alignment > 0 || row.final_alignment > 0 || row.delegates > 0 || row.result > 0
}

impl Snapshot {
    /// The wording for these results. It asks the nodes for the time zone only if a time will be shown.
    pub(crate) async fn wording(&self, output: Output, network: &NetworkFlags) -> Wording {
        let names = self.wire.statewide.iter().map(|it| (&it.group, &it.name));
        let wording = Wording::default().with_row_names(names);
        if !output.json && (self.wire.embargoed || self.wire.certification.is_some()) {
            wording.with_zone_of(network).await
        } else {
            wording
        }
    }

    pub(crate) fn to_text(&self, areas: bool, wording: &Wording) -> String {
        let wire = &self.wire;
        let progress = precinct_progress(wire);
        // Zeros would look like a count.
        let is_all_withheld = progress.not_published > 0
            && progress.not_published == progress.precincts.saturating_sub(progress.not_reported);
        if is_all_withheld || wire.embargoed && !wire.unreleased {
            return self.heading(wording);
        }
        let ranking = wire.summary.as_ref();
        let ranking =
            ranking.and_then(|it| Some((it.ranking.as_ref()?, &it.outcome.as_ref()?.text)));
        let mut sections = vec![
            self.heading(wording),
            ranked_table(ranking, [&wire.statewide, &wire.recomputed, &wire.verified]),
        ];
        let withdrawn = self.wire.statewide.iter();
        let withdrawn = withdrawn.filter(|row| self.wire.withdrawn.contains(&row.group));
        sections.extend(withdrawn.map(|row| format!("{} has withdrawn", row.name)));
        sections.extend(self.wire.units_impossible.and_then(impossible_units_text));
        // The headline of a count has its delegates.
        if wire.national_open.is_none() {
            sections.extend(self.national_text(wording));
        }
        if areas {
            let all_areas = self.wire.districts.iter().chain(&self.wire.counties);
            let all_areas = all_areas.chain(&self.wire.pools).filter(|it| !it.test_line);
            sections.extend(all_areas.map(area_text));
        }
        if !self.wire.units.is_empty() {
            sections.push(self.units_table());
        }
        sections.join("\n\n")
    }

    /// How complete, how reliable and how old the results are.
    pub(crate) fn heading(&self, wording: &Wording) -> String {
        let wire = &self.wire;
        let rehearsal = if wire.rehearsal { "REHEARSAL " } else { "" };
        let confirmation = if let Some(agreement) = &self.agreement {
            agreement_text(agreement, &wire.node)
        } else if wire.linearizable {
            format!("says {}", wire.node)
        } else {
            let age_ms = wire.leader_heard_ms_ago;
            let node = &wire.node;
            format!("from node {node}, {age_ms} ms after the leader's last message")
        };
        let scope = if self.wire.embargoed {
            let planned_time_text = match self.wire.first_results.as_str() {
                "" => String::new(),
                time => ", with the release planned for ".to_owned() + &release_time(time, wording),
            };
            let advice = if self.wire.unreleased {
                "do not pass them on"
            } else {
                "readers see them with --unreleased --read-key FILE"
            };
            format!("figures are UNDER EMBARGO{planned_time_text}: {advice}")
        } else if self.wire.unreleased {
            "all recorded figures, published or not".to_owned()
        } else {
            "published figures only".to_owned()
        };
        let contest = match wire.contest_name.as_str() {
            "" => String::new(),
            name => format!(", {name}"),
        };
        let v1::Progress {
            precincts,
            not_reported,
            reported_once,
            confirmed,
            under_review,
            not_published,
        } = precinct_progress(&self.wire);
        let disputes_text = match self.wire.units_disputed {
            0 => String::new(),
            units => format!("; {units} disputed"),
        };
        format!(
            "{rehearsal}{}{contest}: {} of {precincts} precincts reported: {confirmed} confirmed, \
             {reported_once} reported once, {under_review} under review, {not_published} not published, \
             {not_reported} not reported{disputes_text}\n{}{scope}; {confirmation}",
            self.wire.election,
            precincts.saturating_sub(not_reported),
            self.official_text(wording),
        )
    }

    /// How official the results are, and when two publishers certified them.
    fn official_text(&self, wording: &Wording) -> String {
        let official = self.wire.summary.as_ref();
        let official = official.and_then(|it| OfficialStatus::parse(&it.official));
        let certification = self.wire.certification.map(|certification| {
            let time = wording.time_text(UnixSeconds::new(certification.time));
            if official.is_none() && certification.corrected {
                return format!("certification of {time}, corrected since");
            }
            format!("certification of {time}")
        });
        let texts = [official.map(|it| it.to_string()), certification];
        texts.into_iter().flatten().map(|it| it + "; ").collect()
    }

    /// The groups with national delegates, the most first.
    fn national_text(&self, wording: &Wording) -> Option<String> {
        let winners = self.wire.national.iter().filter(|row| row.delegates > 0);
        let mut winners: Vec<&v1::NationalResult> = winners.collect();
        winners.sort_by_key(|&row| (Reverse(row.delegates), &row.group));
        let entry = |row: &v1::NationalResult| {
            format!("{} {}", wording.row_name(&row.group), row.delegates)
        };
        let list = winners.into_iter().map(entry).joined(", ");
        (!list.is_empty()).then(|| format!("national delegates with these figures: {list}"))
    }

    fn units_table(&self) -> String {
        let header = ["precinct", "name", "state", "report", "people", "remarks"];
        let row = |unit: &v1::UnitResult| {
            let rivals = (unit.rivals > 0).then(|| count_with_noun(unit.rivals, "other report"));
            let withheld = (!unit.released).then(|| "not published".to_owned());
            let marks = unit.marks.iter().chain(&unit.findings).cloned();
            [
                unit.unit.clone(),
                unit.name.clone(),
                describe::state_text(&unit.standing).to_owned(),
                unit.seq.to_string(),
                match unit.groups.as_slice() {
                    [] => "-".to_owned(),
                    _ => people_count(unit).to_string(),
                },
                rivals.into_iter().chain(withheld).chain(marks).joined(", "),
            ]
        };
        table(header, self.wire.units.iter().map(row))
    }
}

/// The time of the release, which nodes send as the rule file has it.
fn release_time(text: &str, wording: &Wording) -> String {
    let time = text.parse::<WrittenTime>().ok();
    let time = time.and_then(|it| it.resolve(&TimeZone::UTC).ok());
    time.map_or_else(|| text.to_owned(), |time| wording.time_text(time))
}

/// The number of people at a unit; if only votes are counted, the number of votes.
fn people_count(unit: &v1::UnitResult) -> u64 {
    let votes = unit.groups.iter().map(|row| row.result);
    votes.fold(unit.attendees, u64::saturating_add)
}

/// The table of an election that counts votes: the form's columns, the result if there are several, and the result of
/// confirmed precincts.
fn vote_table(reported: &[v1::GroupResult], verified: &[v1::GroupResult]) -> String {
    let groups = || reported.iter().filter(|row| !row.group.is_empty());
    let columns = groups().take(1).flat_map(|row| row.numbers.keys());
    let has_result = groups().any(|row| row.numbers.len() != 1);
    let header = std::iter::once("name")
        .chain(columns.map(String::as_str))
        .chain(has_result.then_some("result"))
        .chain(["confirmed only"]);
    let rows = groups().map(|row| {
        let verified = verified.iter().find(|other| other.group == row.group);
        let verified = verified.map_or_else(|| "-".to_owned(), |row| row.result.to_string());
        let numbers = row.numbers.values().map(ToString::to_string);
        std::iter::once(row.name.clone())
            .chain(numbers)
            .chain(has_result.then(|| row.result.to_string()))
            .chain([verified])
            .collect::<Vec<_>>()
    });
    table(header, rows)
}

/// The table of the three data sets. State delegate equivalents have three columns: as reported, by the rules, and for
/// verified units only.
fn totals_table(
    reported: &[v1::GroupResult],
    recomputed: &[v1::GroupResult],
    verified: &[v1::GroupResult],
) -> String {
    if reported.iter().any(|row| row.sde.is_empty()) {
        return vote_table(reported, verified);
    }
    let header = [
        "name",
        "first alignment",
        "final alignment",
        "state delegate equivalents",
        "by the rules",
        "confirmed only",
    ];
    let sde = |rows: &[v1::GroupResult], group: &str| {
        let row = rows.iter().find(|row| row.group == group);
        row.map_or_else(|| "-".to_owned(), |row| row.sde.clone())
    };
    let row = |row: &v1::GroupResult| {
        [
            row.name.clone(),
            row.first_alignment.to_string(),
            row.final_alignment.to_string(),
            row.sde.clone(),
            sde(recomputed, &row.group),
            sde(verified, &row.group),
        ]
    };
    table(header, reported.iter().map(row))
}

/// The table of a contest: people or votes, and the result that ranks the candidates, if it is known.
pub(crate) fn contest_totals<'r>(
    rules: &SheetRules,
    rows: impl IntoIterator<Item = &'r ResultRow>,
    equivalents: Equivalents,
) -> String {
    let form = rules.form();
    // The delegates are not added up, because their worth differs between counties.
    let is_shown =
        |id| rules.award().is_none() || form.result_sum().columns().all(|result| result != id);
    let columns = form.group_columns().iter().enumerate();
    let columns: Vec<_> = columns.filter(|(_, column)| is_shown(column.id)).collect();
    let award = rules.award();
    let result_text = award.map_or("result", |_| "state delegate equivalents");
    // The result of a plain vote would repeat its one column.
    let shows_result = award.is_some() || form.result_sum().columns().count() != 1;
    let header = columns.iter().map(|(_, column)| column.name.as_str());
    let header = std::iter::once("candidate")
        .chain(header)
        .chain(shows_result.then_some(result_text));
    let rows = rows.into_iter().filter_map(|row| {
        let number = |(index, _): &(usize, _)| row.numbers.get(*index).copied().unwrap_or(0);
        let numbers = columns.iter().map(|column| number(column).to_string());
        let result_text = match equivalents {
            Equivalents::Present => row.sde.decimal(award.map_or(0, |_| 4)),
            Equivalents::Absent => "-".to_owned(),
        };
        let name = describe::group(rules, row.group.as_ref()?);
        let cells = std::iter::once(name).chain(numbers);
        let result = shows_result.then_some(result_text);
        Some(cells.chain(result).collect::<Vec<_>>())
    });
    table(header, rows)
}

/// A row of the totals as JSON. A row without a group has the numbers of the room.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(crate) enum RowJson {
    Award {
        delegates: u64,
        final_alignment: u64,
        first_alignment: u64,
        group: Option<String>,
        sde: String,
    },
    Count {
        #[serde(skip_serializing_if = "Option::is_none")]
        group: Option<String>,
        numbers: BTreeMap<String, u64>,
        #[serde(skip_serializing_if = "Option::is_none")]
        result: Option<u64>,
    },
}

pub(crate) fn row_json(rules: &SheetRules, row: &ResultRow) -> RowJson {
    let group = row.group.as_ref().map(ToString::to_string);
    let result = || row.sum_of(rules, rules.form().result_sum());
    if let Some(award) = rules.award() {
        return RowJson::Award {
            delegates: result(),
            final_alignment: row.sum_of(rules, &award.inputs().last),
            first_alignment: row.sum_of(rules, &award.inputs().first),
            group,
            sde: row.sde.decimal(4),
        };
    }
    let columns = match group {
        Some(_) => rules.form().group_columns(),
        None => rules.form().room_columns(),
    };
    let ids = columns.iter().map(|column| column.id.to_string());
    RowJson::Count {
        numbers: ids.zip(row.numbers.iter().copied()).collect(),
        result: group.is_some().then(result),
        group,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn count_totals_repeats_no_single_column_as_the_result() {
        let row = v1::GroupResult {
            group: "02-ash".to_owned(),
            name: "Ash".to_owned(),
            numbers: [("votes".to_owned(), 7)].into(),
            result: 7,
            ..v1::GroupResult::default()
        };
        let table = vote_table(&[row], &[]);
        let text: Vec<&str> = table.split_whitespace().collect();
        assert_eq!(text.join(" "), "name votes confirmed only Ash 7 -");
    }
}
