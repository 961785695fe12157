//! `tally outlook`: shows whether open questions can still change who leads.

use caucus::Standing;
use clap::Args;
use client_core::connection::Connections;
use proto::v1;

use super::contest::{self, ContestFlag};
use super::results;
use crate::cli::shared::args::Network;
use crate::cli::shared::output::counted;
use crate::cli::shared::{Outcome, Output, ReadKeyFlag, Wording, table};

/// Show whether open questions can still change who leads, for each total.
#[derive(Debug, Args)]
#[command(after_help = "\
Open are precincts that are under review, disputed or have not reported, and games of chance without
a recorded result. For each, the command calculates how much it can change the distance between the
leader and another candidate at most. A total is decided if all of them together cannot change the
leader; with several seats or a threshold, if they cannot change a seat or whether it is reached.

Examples:
  tally outlook
  tally outlook --units 10
  tally outlook --json | jq -c '.contests[] | [.id, .leader, .decided, .rivals[0].margin]'")]
pub(crate) struct Outlook {
    /// List at most this many precincts for each total, largest effect first.
    #[arg(long, value_name = "NUMBER", default_value_t = 5)]
    units: u32,
    /// Ask one node, without a majority that confirms that its results are the newest.
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    contest: ContestFlag,
    #[command(flatten)]
    network: Network,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl Outlook {
    pub(crate) async fn run(self, output: Output) -> Outcome {
        let connections = &self.reader.connect(output, &self.network)?;
        let request = v1::GetOutlookRequest {
            local: self.local,
            units: self.units,
            contest: self.contest.id(),
        };
        let outlook = connections
            .any(|channel| async {
                v1::results_client::ResultsClient::new(channel)
                    .get_outlook(connections.request(request.clone()))
                    .await
            })
            .await
            .map_err(|error| contest::no_answer("fetch the outlook", &error))?;
        let wording = if output.json {
            Wording::json()
        } else {
            self.wording(connections, outlook.unreleased).await
        };
        output.result("tally.outlook/v1", &outlook, || {
            self.contest.with_hint(
                words(&outlook, &wording),
                &outlook.contest,
                &outlook.other_contests,
            )
        })
    }

    /// An outlook has only the ids of candidates. The results have their names.
    async fn wording(&self, connections: &Connections, unreleased: bool) -> Wording {
        let request = v1::GetResultsRequest {
            local: true,
            unreleased,
            contest: self.contest.id(),
            ..v1::GetResultsRequest::default()
        };
        let results = results::fetch(connections, request).await;
        let rows = results.iter().flat_map(|it| &it.statewide);
        Wording::default().with_rows(rows.map(|row| (&row.group, &row.name)))
    }
}

fn words(outlook: &v1::Outlook, wording: &Wording) -> String {
    if outlook.contests.is_empty() {
        return "nothing to compare yet: no precinct has reported".to_owned();
    }
    let contests = outlook.contests.iter();
    let mut parts: Vec<String> = contests.map(|it| contest_words(it, wording)).collect();
    if outlook.unreleased {
        let shown = "These are all recorded figures, published or not. For the published ones, see `tally results`.";
        parts.push(shown.to_owned());
    }
    parts.join("\n\n")
}

fn contest_words(contest: &v1::ContestOutlook, wording: &Wording) -> String {
    let v1::ContestOutlook {
        name, leader, tied, ..
    } = contest;
    let headline = match (contest.headline.as_str(), leader.as_str()) {
        // Nodes of earlier releases send only ids.
        ("", "") => format!("{} are tied.", caucus::listed(tied, "and")),
        ("", leader) => format!("{leader} leads."),
        (headline, _) => headline.to_owned(),
    };
    let is_decided = contest.outcome_decided.unwrap_or(contest.decided);
    let verdict = match (is_decided, contest.units_open) {
        (_, 0) => "No question is open.".to_owned(),
        (true, _) => "No precinct that is missing or under review can change this.".to_owned(),
        (false, _) if contest.questions.is_empty() => "This can still change.".to_owned(),
        (false, _) => {
            let counts = contest.questions.iter();
            let counts = counts.map(|(word, count)| format!("{count} {}", question_words(word)));
            let counts: Vec<String> = counts.collect();
            format!(
                "This can still change. Open precincts: {}.",
                counts.join(", ")
            )
        }
    };
    let mut lines = vec![format!("{name}: {headline} {verdict}")];
    if contest.units_unbounded > 0 {
        let units = counted(contest.units_unbounded, "open precinct");
        lines.push(format!(
            "  The election does not say how many people may vote in {units}, so a change there can be of any size."
        ));
    }
    // Always the nearest group, and every other one that can still take the lead. Seats have their margin in the headline.
    let behind = || {
        contest
            .rivals
            .iter()
            .filter(|rival| !tied.contains(&rival.group) && contest.outcome_decided.is_none())
    };
    let nearest = behind().take(1);
    let others = behind().skip(1).filter(|rival| !rival.decided);
    let is_limited = contest.units_unbounded == 0;
    lines.extend(
        nearest
            .chain(others)
            .map(|it| rival_words(it, is_limited, wording)),
    );
    if !is_decided && !contest.units.is_empty() {
        lines.push(units_table(&contest.units));
        let listed = u64::try_from(contest.units.len()).unwrap_or(u64::MAX);
        if contest.units_open > listed {
            let more = contest.units_open.saturating_sub(listed);
            lines.push(format!("  and {more} more"));
        }
    }
    lines.join("\n")
}

fn question_words(question: &str) -> &str {
    match question {
        "unreleased" => "not published",
        "coin" => "without a recorded game of chance",
        other => Standing::parse(other).map_or(other, |it| it.in_words()),
    }
}

fn units_table(units: &[v1::OpenUnit]) -> String {
    let row = |unit: &v1::OpenUnit| {
        let question = question_words(&unit.question);
        let question = if unit.pool.is_empty() {
            question.to_owned()
        } else {
            format!("{question}, with all of pool {}", unit.pool)
        };
        [
            format!("  {}", unit.unit),
            unit.name.clone(),
            question,
            // Nodes list a unit with the effect 0 only if it has no bound.
            if unit.effect == "0" {
                "no limit"
            } else {
                &unit.effect
            }
            .to_owned(),
        ]
    };
    let header = ["  precinct", "name", "state", "can change at most"];
    table(header, units.iter().map(row))
}

/// A candidate's distance from the leader. The nodes' limits leave out precincts without one, so they are shown only if
/// there is no such precinct.
fn rival_words(rival: &v1::RivalOutlook, is_limited: bool, wording: &Wording) -> String {
    let behind = format!("  {} is {} behind", wording.row(&rival.group), rival.margin);
    let parts = [
        ("under review", &rival.open_held),
        ("disputed", &rival.open_disputed),
        ("not reported", &rival.open_silent),
        ("games of chance", &rival.open_coins),
    ];
    let parts: Vec<String> = parts
        .into_iter()
        .filter(|(_, amount)| amount.contains(|digit| matches!(digit, '1'..='9')))
        .map(|(cause, amount)| format!("{cause} {amount}"))
        .collect();
    if !is_limited || parts.is_empty() {
        return format!("{behind}.");
    }
    format!(
        "{behind}. Open precincts can change that by at most {} ({}).",
        rival.open,
        parts.join(", ")
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rival_words_has_the_name_and_only_true_limits() {
        let rival = v1::RivalOutlook {
            group: "02-penaloza".to_owned(),
            margin: "20".to_owned(),
            open: "50".to_owned(),
            open_held: "50".to_owned(),
            open_coins: "0".to_owned(),
            ..v1::RivalOutlook::default()
        };
        let wording = Wording::default().with_rows([(&rival.group, &"Peñaloza".to_owned())]);
        assert_eq!(
            rival_words(&rival, true, &wording),
            "  Peñaloza is 20 behind. Open precincts can change that by at most 50 (under review 50)."
        );
        let unlimited = rival_words(&rival, false, &wording);
        assert_eq!(unlimited, "  Peñaloza is 20 behind.");
    }
}
