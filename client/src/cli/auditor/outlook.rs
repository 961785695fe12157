//! `tally outlook`: shows whether open questions can still change an outcome.

use clap::Args;
use cluster_client::connection::Connections;
use proto::v1;

use super::contest::{self, ContestFlag};
use super::results;
use crate::cli::shared::args::NetworkFlags;
use crate::cli::shared::output::count_with_noun;
use crate::cli::shared::{CliResult, Joined, Output, ReadKeyFlag, Wording, describe, table};

/// Show whether open questions can still change the outcome of each contest.
#[derive(Debug, Args)]
#[command(after_help = "\
Open are precincts that have not reported, are under review or disputed, or have a signed record with
other figures that no reviewer has settled. So are games of chance without a recorded result. An
outcome is decided if all of them together cannot change who has a seat, or whether a threshold is reached.
Write-ins count as a rival.

With national delegates it also prints each part of them: the quotas, and the fewest votes that would move one.

With several contests the command prints the outcome of each. --contest lists the precincts of one.

Examples:
  tally outlook
  tally outlook --contest governor --units 10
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
    network: NetworkFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

impl Outlook {
    pub(crate) async fn run(self, output: Output) -> CliResult {
        let connections = &self.reader.connect(output, &self.network)?;
        let request = v1::GetOutlookRequest {
            local: self.local,
            units: self.units,
            contest: self.contest.id(),
        };
        let outlook = contest::ask(connections, "fetch the outlook", &request).await?;
        let wording = if output.json {
            Wording::for_json()
        } else {
            self.wording(connections, outlook.unreleased).await?
        };
        output.print_result("tally.outlook/v1", &outlook, || {
            if outlook.outcomes.len() > 1 {
                return contests_text(&outlook.outcomes);
            }
            let text = outlook_text(&outlook, &wording);
            self.contest
                .with_hint(text, &outlook.contest, &outlook.other_contests)
        })
    }

    /// An outlook has only the ids of candidates. The results have their names.
    async fn wording(&self, connections: &Connections, unreleased: bool) -> CliResult<Wording> {
        let request = v1::GetResultsRequest {
            local: true,
            unreleased,
            contest: self.contest.id(),
            ..v1::GetResultsRequest::default()
        };
        let results = results::fetch(connections, request).await?;
        let rows = results.statewide.iter();
        Ok(Wording::default().with_row_names(rows.map(|row| (&row.group, &row.name))))
    }
}

const UNPUBLISHED_NOTICE: &str = "These are all recorded figures, published or not. For the published ones, see `tally results`.";

fn contests_text(outcomes: &[v1::Outcome]) -> String {
    let line = |it: &v1::Outcome| format!("{} ({}): {}", it.contest_name, it.contest, it.text);
    let lines = outcomes.iter().map(line).joined("\n");
    let open_contests = outcomes.iter().filter(|it| it.can_change);
    let open_contests: Vec<String> = open_contests.map(|it| it.contest_name.clone()).collect();
    let count = open_contests.len();
    let total = outcomes.len();
    let verdict = match count {
        0 => format!("No open precinct can change the outcome of any of the {total} contests."),
        _ => format!(
            "Open precincts can still change the outcome of {count} of {total} contests: {}. To list them, add --contest ID.",
            open_contests.join("; ")
        ),
    };
    format!("{lines}\n\n{UNPUBLISHED_NOTICE}\n{verdict}")
}

fn outlook_text(outlook: &v1::Outlook, wording: &Wording) -> String {
    if outlook.contests.is_empty() {
        return "nothing to compare yet: no precinct has reported".to_owned();
    }
    // The nodes call the state and each district a contest.
    let areas = outlook.contests.iter();
    let outcome =
        |area: &v1::ContestOutlook| outlook.outcomes.first().filter(|_| area.id == "state");
    let areas = areas.map(|it| area_text(it, outcome(it), wording));
    let mut sections: Vec<String> = areas.collect();
    sections.extend(outlook.delegates.iter().map(delegates_text));
    if !outlook.contrary_records.is_empty() {
        let records = outlook.contrary_records.iter();
        let lines = records.map(|it| {
            let precinct = format!("{} ({})", it.name, it.unit);
            format!(
                "\n  {precinct}: {}, entry {}",
                it.description, it.leaf_index
            )
        });
        let heading =
            "Signed records that differ from the figures that count, and are not settled:";
        sections.push(std::iter::once(heading.to_owned()).chain(lines).collect());
    }
    sections.extend(outlook.unreleased.then(|| UNPUBLISHED_NOTICE.to_owned()));
    sections.join("\n\n")
}

fn delegates_text(part: &v1::DelegatePart) -> String {
    let rows = part.lines.iter().map(|it| {
        let share = Some(&it.share).filter(|it| !it.is_empty());
        let share = share.map_or_default(|it| format!("{it}%"));
        let name = format!("  {}", it.name);
        [
            name,
            it.total.clone(),
            share,
            it.quota.clone(),
            caucus::delegate_count(it.delegates, it.can_rise),
        ]
    });
    let lines = table(
        ["  candidate", "total", "share", "quota", "delegates"],
        rows,
    );
    let seats = count_with_noun(part.seats, "delegate");
    format!("{}: {seats}\n{lines}\n  {}", part.name, part.notes)
}

/// `outcome` is absent for a district.
fn area_text(
    area: &v1::ContestOutlook,
    outcome: Option<&v1::Outcome>,
    wording: &Wording,
) -> String {
    let tied = &area.tied;
    let is_area_decided = area.outcome_decided.unwrap_or(area.decided);
    let is_decided = outcome.map_or(is_area_decided, |it| !it.can_change);
    let mut lines = vec![first_line(area, outcome, is_decided)];
    if area.units_unbounded > 0 {
        let units = count_with_noun(area.units_unbounded, "open precinct");
        lines.push(format!(
            "  The election does not say how many people may vote in {units}, so a change there can be of any size."
        ));
    }
    // The nearest group, and every other one that can still take the lead. Seats have their margin in the headline.
    let is_challenger =
        |it: &&v1::RivalOutlook| !tied.contains(&it.group) && area.outcome_decided.is_none();
    let is_limited = area.units_unbounded == 0;
    // The headline has the margin of the runner-up, but not its limit.
    let adds_to_headline = !tied.is_empty() || is_limited && area.units_open > 0;
    for (rank, challenger) in area.rivals.iter().filter(is_challenger).enumerate() {
        if rank == 0 && adds_to_headline || rank > 0 && !challenger.decided {
            lines.push(challenger_text(challenger, is_limited, wording));
        }
    }
    if !is_decided && !area.units.is_empty() {
        lines.push(units_table(&area.units));
        let row_count = u64::try_from(area.units.len()).unwrap_or(u64::MAX);
        if let unlisted @ 1.. = area.units_open.saturating_sub(row_count) {
            lines.push(format!("  and {unlisted} more"));
        }
    }
    lines.join("\n")
}

fn first_line(
    area: &v1::ContestOutlook,
    outcome: Option<&v1::Outcome>,
    is_decided: bool,
) -> String {
    let v1::ContestOutlook { name, headline, .. } = area;
    let is_any_open = area.units_open > 0 || !area.questions.is_empty();
    let verdict = match (is_decided, is_any_open) {
        (_, false) => "No precinct is open.".to_owned(),
        (true, _) => "No precinct that is missing or under review can change this.".to_owned(),
        (false, _) if area.questions.is_empty() => "This can still change.".to_owned(),
        (false, _) => {
            let counts = area.questions.iter();
            let counts = counts.map(|(it, count)| format!("{count} {}", question_text(it)));
            let counts = counts.joined(", ");
            format!("This can still change. Open precincts: {counts}.")
        }
    };
    match outcome {
        Some(it) if is_any_open || it.can_change => format!("{name}: {}", it.text),
        Some(it) => format!("{name}: {} {verdict}", it.text),
        None => format!("{name}: {headline} {verdict}"),
    }
}

fn question_text(question: &str) -> &str {
    match question {
        "unreleased" => "not published",
        "contradicted" => "with other signed figures",
        "coin" => "without a recorded game of chance",
        other => describe::state_text(other),
    }
}

fn units_table(units: &[v1::OpenUnit]) -> String {
    let row = |unit: &v1::OpenUnit| {
        let question = question_text(&unit.question);
        let question = match unit.pool.as_str() {
            "" => question.to_owned(),
            pool => format!("{question}, with all of pool {pool}"),
        };
        // Nodes list a unit with the effect 0 only if it has no bound.
        let effect = match unit.effect.as_str() {
            "0" => "no limit",
            effect => effect,
        };
        let id = format!("  {}", unit.unit);
        [id, unit.name.clone(), question, effect.to_owned()]
    };
    let header = ["  precinct", "name", "state", "can change at most"];
    table(header, units.iter().map(row))
}

/// A candidate's distance from the leader. The nodes' limits leave out precincts without one, so they are shown only if
/// there is no such precinct.
fn challenger_text(challenger: &v1::RivalOutlook, is_limited: bool, wording: &Wording) -> String {
    let name = wording.row_name(&challenger.group);
    let lead_text = format!("  {name} is {} behind", challenger.margin);
    let causes = [
        ("under review", &challenger.open_held),
        ("disputed", &challenger.open_disputed),
        ("not reported", &challenger.open_silent),
        ("games of chance", &challenger.open_coins),
    ];
    let causes = causes
        .into_iter()
        .filter(|(_, amount)| amount.contains(|digit| matches!(digit, '1'..='9')))
        .map(|(cause, amount)| format!("{cause} {amount}"))
        .joined(", ");
    if !is_limited || causes.is_empty() {
        return format!("{lead_text}.");
    }
    let limit = &challenger.open;
    format!("{lead_text}. Open precincts can change that by at most {limit} ({causes}).")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn challenger_text_has_the_name_and_only_true_limits() {
        let challenger = v1::RivalOutlook {
            group: "02-penaloza".to_owned(),
            margin: "20".to_owned(),
            open: "50".to_owned(),
            open_held: "50".to_owned(),
            open_coins: "0".to_owned(),
            ..v1::RivalOutlook::default()
        };
        let wording =
            Wording::default().with_row_names([(&challenger.group, &"Peñaloza".to_owned())]);
        assert_eq!(
            challenger_text(&challenger, true, &wording),
            "  Peñaloza is 20 behind. Open precincts can change that by at most 50 (under review 50)."
        );
        let unlimited = challenger_text(&challenger, false, &wording);
        assert_eq!(unlimited, "  Peñaloza is 20 behind.");
    }

    #[test]
    fn area_text_repeats_the_margin_only_with_a_limit() {
        for (units_open, units_unbounded, repeats) in [(0, 0, false), (1, 1, false), (1, 0, true)] {
            let area = v1::ContestOutlook {
                rivals: vec![v1::RivalOutlook::default()],
                units_open,
                units_unbounded,
                ..v1::ContestOutlook::default()
            };
            let text = area_text(&area, None, &Wording::default());
            assert_eq!(text.contains("behind"), repeats, "{text}");
        }
    }
}
