//! What `tally election import` shows and asks before it writes anything.

use std::collections::BTreeSet;
use std::path::Path;

use caucus::{County, Roster, Rules, Telephone};
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use dialoguer::{Confirm, Input, Select};
use lists::import::{HeadingUse, JoinRows, Night, Reading, SumLine};
use lists::table::named_lines;

use crate::cli::shared::contests::winning_rules;
use crate::cli::shared::delegate_plan::delegate_plans;
use crate::cli::shared::output::counted;
use crate::cli::shared::{Exit, Failure, OrFail, Outcome, Output, args, names, warn};

/// The number of left-out lines that are listed one by one.
const MAX_LISTED: usize = 5;

/// Reads the value of `--night`.
pub(super) fn night_parser() -> impl TypedValueParser<Value = Night> {
    let values = Night::ALL.map(|night| PossibleValue::new(night.as_str()).help(night.about()));
    PossibleValuesParser::new(values).try_map(|name| {
        let mut nights = Night::ALL.into_iter();
        nights
            .find(|night| night.as_str() == name)
            .ok_or("not a kind of night")
    })
}

/// Asks for one of these kinds of night.
pub(super) fn ask_night(output: Output, nights: &[Night]) -> Outcome<Night> {
    let names: Vec<&str> = nights.iter().map(|night| night.as_str()).collect();
    if !output.can_ask() {
        return Err(Failure::usage("the kind of night was not given")
            .advise(format!("give --night with one of {}", names.join(", "))));
    }
    let choices = nights
        .iter()
        .map(|night| format!("{:<12} {}", night.as_str(), night.about()));
    let index = Select::new()
        .with_prompt("What the precincts report")
        .items(choices)
        .default(0)
        .interact()
        .or_fail(Exit::Interrupted, NO_ANSWER)?;
    let night = nights.get(index).copied();
    night.ok_or_else(|| Failure::usage("no kind of night was chosen"))
}

/// Offers a workbook's sheet of contests. Without a dialogue it only says how to use it.
pub(super) fn offer_contests_tab(
    output: Output,
    workbook: &Path,
    tab: &str,
    skip_questions: bool,
) -> Outcome<bool> {
    if skip_questions || !output.can_ask() {
        let file = client_core::shell::path(workbook);
        warn(&format!(
            "the sheet `{tab}` looks like a table of contests; to use it, give --contests {file}"
        ));
        return Ok(false);
    }
    let prompt = format!("The sheet `{tab}` looks like a table of contests. Use it?");
    Confirm::new()
        .with_prompt(prompt)
        .default(true)
        .wait_for_newline(true)
        .interact()
        .or_fail(Exit::Interrupted, NO_ANSWER)
}

/// Asks for the candidates.
pub(super) fn ask_candidates(output: Output) -> Outcome<Vec<String>> {
    let mut names = Vec::new();
    while output.can_ask() {
        let number = names.len().saturating_add(1);
        let name = Input::<String>::new()
            .with_prompt(format!(
                "Candidate {number} on the ballot (leave empty if there are no more)"
            ))
            .allow_empty(true)
            .interact_text()
            .or_fail(Exit::Interrupted, NO_ANSWER)?;
        if name.trim().is_empty() {
            break;
        }
        names.push(name);
    }
    Ok(names)
}

/// Reads a title.
pub(super) fn parse_title(text: &str) -> Result<String, String> {
    let title = caucus::parse_name(&text::normalize_name(text))
        .ok_or("write 1 to 120 letters on one line")?;
    names::card_name_fault(&title).map_or(Ok(title), Err)
}

/// Asks for the title, and offers the usual one.
pub(super) fn ask_title(output: Output, default: &str) -> Outcome<String> {
    if !output.can_ask() {
        return Ok(default.to_owned());
    }
    let title = Input::<String>::new()
        .with_prompt("Title on pages and guides")
        .default(default.to_owned())
        .validate_with(|input: &String| parse_title(input).map(drop))
        .interact_text()
        .or_fail(Exit::Interrupted, NO_ANSWER)?;
    Ok(text::normalize_name(&title))
}

/// Shows what chairs will fill in, and how each contest is won. One list of candidates is shown only if `is_verbose`.
pub(super) fn show_ballot(output: Output, rules: &Rules, roster: &Roster, is_verbose: bool) {
    if rules.has_contests() {
        show_contests(output, rules);
    } else if is_verbose {
        show_sheet(output, rules);
    }
    let lines = winning_rules(rules, roster);
    if !lines.is_empty() {
        let lines = lines.join("\n  ");
        output.say(&format!("how each contest is won:\n  {lines}"));
    }
    for plan in delegate_plans(rules, roster) {
        output.say(&plan);
    }
    if rules.form().room().is_empty() && is_verbose {
        output.say("the sheet has no number of ballots, so no check can find a mistyped number");
    }
    names::warn_of_unprintable_rules(rules);
}

/// Shows the title and the lines that chairs will fill in.
fn show_sheet(output: Output, rules: &Rules) {
    let precinct_lines = rules.form().room().iter().map(|it| it.name.as_str());
    let groups = rules.groups().iter().map(|group| group.name.as_str());
    let lines = precinct_lines.chain(groups).collect::<Vec<_>>().join("; ");
    output.say(&format!("the sheet of `{}` has: {lines}", rules.title()));
}

/// Shows the lines of each contest.
fn show_contests(output: Output, rules: &Rules) {
    let form = rules.form();
    let precinct_lines: Vec<&str> = form.room().iter().map(|it| it.name.as_str()).collect();
    let mut lines = vec![format!("the sheets of `{}` have:", rules.title())];
    lines.extend((!precinct_lines.is_empty()).then(|| precinct_lines.join("; ")));
    lines.extend(rules.parts().filter_map(|contest_rules| {
        let groups = contest_rules.groups().iter().map(|it| it.name.as_str());
        let contest_columns = contest_rules.per_contest_columns().iter();
        let names = groups.chain(contest_columns.map(|it| it.name.as_str()));
        let names = names.collect::<Vec<_>>().join("; ");
        Some(format!("{}: {names}", contest_rules.contest()?.name))
    }));
    output.say(&lines.join("\n  "));
}

/// Asks for the number that the rule file and the pages show.
pub(super) fn ask_telephone(output: Output) -> Outcome<Option<Telephone>> {
    if !output.can_ask() {
        return Ok(None);
    }
    let number = Input::<String>::new()
        .with_prompt(
            "Public telephone number, which anybody can read on the pages (leave empty for none)",
        )
        .allow_empty(true)
        .validate_with(|input: &String| match input.trim() {
            "" => Ok(()),
            number => args::parse_telephone(number).map(drop),
        })
        .interact_text()
        .or_fail(Exit::Interrupted, NO_ANSWER)?;
    Ok(Telephone::parse(number.trim()))
}

/// Shows what was read from the list.
pub(super) fn show_summary(output: Output, reading: &Reading, roster: &Roster, night: Night) {
    let list = &reading.list;
    let sizes = list.precincts.iter().map(|precinct| precinct.size);
    let total = sizes.clone().flatten().fold(0, u64::saturating_add);
    let noun = if night.awards() {
        "delegates"
    } else {
        "voters"
    };
    let counties: BTreeSet<&str> = roster.counties().map(County::whole_name).collect();
    let counties = match (counties.len(), roster.counties().count()) {
        (whole, parts) if whole < parts => {
            format!("{whole}, which the districts divide into {parts}")
        }
        (whole, _) => whole.to_string(),
    };
    let precincts = roster.unit_count();
    output.say(&format!(
        "precincts: {precincts}; counties: {counties}; {noun}: {total}"
    ));
    let unknown = sizes.filter(Option::is_none).count();
    if unknown > 0 {
        output.say(&format!(
            "for {unknown} of them the list has no number of voters: until they have reported, the results page cannot call \
             a lead decided"
        ));
    }
    if let Some(unit) = roster.units().next() {
        output.say(&format!(
            "cards and files show their ids, such as `{}` for {}",
            unit.id, unit.name
        ));
    }
    if let Some(join) = reading.join {
        let method = match join {
            JoinRows::Once => "counted once",
            JoinRows::Add => "added up",
        };
        output.say(&format!(
            "lines joined to an earlier line of the same precinct: {}; its {noun} are {method}",
            list.splits
        ));
    }
    if !list.sums.is_empty() {
        let listed = list.sums.iter().take(MAX_LISTED);
        let lines: Vec<String> = listed.map(sum_line_text).collect();
        let more = match list.sums.len().saturating_sub(MAX_LISTED) {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        output.say(&format!(
            "left out, because they are sums of other lines: {}{more}",
            lines.join(", ")
        ));
    }
    warn_of_lines(output, reading);
    warn_of_zeros(roster);
    warn_of_areas(roster);
}

fn warn_of_areas(roster: &Roster) {
    let is_area = |name: &str| {
        ["all wards", "all precincts", "statewide", "countywide"]
            .contains(&text::words(name).join(" ").as_str())
    };
    if let Some(unit) = roster.precincts().find(|it| is_area(&it.name)) {
        warn(&format!(
            "`{}` is read as a precinct; delete such lines if they add up others",
            unit.name
        ));
    }
}

fn warn_of_lines(output: Output, reading: &Reading) {
    if !reading.left_out.is_empty() {
        warn(&format!(
            "left out as headings or notes: {}; to keep one as a precinct, write a value such as `-` into another of its cells",
            named_lines(&reading.left_out)
        ));
    }
    match reading.headings {
        HeadingUse::NotNeeded => {}
        HeadingUse::Counties => output.say("the headings give the counties of the lines below them"),
        HeadingUse::Unused => output.say(
            "the headings are not used as counties; to have counties, add a column `County` and fill it in every line",
        ),
    }
    if !reading.doubtful.is_empty() {
        warn(&format!(
            "read as precincts, although they have only a name: {}; if one is a heading or a note, delete its line",
            named_lines(&reading.doubtful)
        ));
    }
    if !reading.unclear_districts.is_empty() {
        warn(&format!(
            "in no district, because their cell names none or several: {}",
            named_lines(&reading.unclear_districts)
        ));
    }
    if reading.has_dropped_districts {
        warn("the districts are not used, because the lines of one precinct differ in them");
    }
}

fn warn_of_zeros(roster: &Roster) {
    let zeros = || roster.precincts().filter(|unit| unit.size() == Some(0));
    if let Some(example) = zeros().next() {
        warn(&format!(
            "the list has 0 voters for {}, such as {}, so any vote there will look impossible; if the cells have formulas, \
             open the workbook and save it again; if the numbers are not known, write `-` or give --column voters=",
            counted(zeros().count(), "precinct"),
            example.name
        ));
    }
}

fn sum_line_text(line: &SumLine) -> String {
    let size = line.size.map(|size| size.to_string());
    let cells = [line.label.clone(), size.unwrap_or_default()].join(" ");
    format!("line {} ({})", line.line, cells.trim())
}

/// What the command says if a question gets no answer.
pub(super) const NO_ANSWER: &str = "stopped at a question; nothing was written";
