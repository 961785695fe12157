//! What `tally election import` shows and asks before it writes anything.

use caucus::{ElectionRules, Roster, SheetRules, Telephone, count_with_noun};
use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use files::text;
use import::election::{HeadingUse, JoinRows, NightTemplate, ParsedPrecincts, SumLine};
use import::table::describe_lines;

use crate::cli::shared::contests::{delegate_plans, how_won_lines};
use crate::cli::shared::dialogue::{Alternative, Dialogue};
use crate::cli::shared::{CliResult, Joined, Output, args, names, warn};

const MAX_LISTED: usize = 5;

pub(super) fn template_parser() -> impl TypedValueParser<Value = NightTemplate> {
    let values = NightTemplate::ALL
        .map(|template| PossibleValue::new(template.as_str()).help(template.description()));
    PossibleValuesParser::new(values)
        .try_map(|name| NightTemplate::parse(&name).ok_or("not a kind of night"))
}

const NIGHT_QUESTION: &str = "What do the precincts report?";

/// The kinds of night count differently, so there is no default.
pub(super) fn ask_template(dialogue: Dialogue) -> CliResult<NightTemplate> {
    let choices = NightTemplate::ALL.map(|template| Alternative {
        value: template,
        flag: format!("--night {}", template.as_str()),
        meaning: template.description().to_owned(),
    });
    dialogue.require_choice(NIGHT_QUESTION, choices.into())
}

/// A table of contests shows that votes are counted.
pub(super) fn ask_template_of_contests(dialogue: Dialogue) -> CliResult<NightTemplate> {
    let mut templates = NightTemplate::ALL.to_vec();
    templates.retain(|template| !template.elects_delegates());
    let items: Vec<&str> = templates.iter().map(|it| it.description()).collect();
    let index = dialogue.select(NIGHT_QUESTION, &items, 0)?;
    Ok(templates.get(index).copied().unwrap_or(NightTemplate::Vote))
}

pub(super) fn ask_candidates(dialogue: Dialogue) -> CliResult<Vec<String>> {
    let mut names = Vec::new();
    loop {
        let number = names.len().saturating_add(1);
        let question =
            format!("Candidate {number} on the ballot (leave empty if there are no more)");
        let name = dialogue.ask_text(None, &question, None, |name| Ok(name.to_owned()))?;
        if name.is_empty() {
            return Ok(names);
        }
        names.push(name);
    }
}

pub(super) fn parse_title(text: &str) -> Result<String, String> {
    let title = caucus::parse_name(&text::normalize_name(text))
        .ok_or("write 1 to 120 letters on one line")?;
    names::card_name_fault(&title).map_or(Ok(title), Err)
}

pub(super) fn show_ballot(output: Output, rules: &ElectionRules, roster: &Roster) {
    if rules.has_contests() {
        show_contests(output, rules);
    } else {
        show_sheet(output, rules);
    }
    let lines = how_won_lines(rules, roster);
    if !lines.is_empty() {
        let lines = lines.join("\n  ");
        output.say(&format!("how each contest is won:\n  {lines}"));
    }
    for plan in delegate_plans(rules, roster) {
        output.say(&plan);
    }
    if rules.form().room_columns().is_empty() {
        output.say("the sheet has no number of ballots, so no check can find a mistyped number");
    }
    names::warn_of_unprintable_rules(rules);
}

fn show_sheet(output: Output, rules: &SheetRules) {
    let room_columns = rules.form().room_columns().iter();
    let precinct_lines = room_columns.map(|it| it.name.as_str());
    let groups = rules.groups().iter().map(|group| group.name.as_str());
    let lines = precinct_lines.chain(groups).joined("; ");
    output.say(&format!("the sheet of `{}` has: {lines}", rules.title()));
}

fn show_contests(output: Output, rules: &ElectionRules) {
    let form = rules.form();
    let room_columns = form.room_columns().iter();
    let precinct_lines: Vec<&str> = room_columns.map(|it| it.name.as_str()).collect();
    let mut lines = vec![format!("the sheets of `{}` have:", rules.title())];
    lines.extend((!precinct_lines.is_empty()).then(|| precinct_lines.join("; ")));
    lines.extend(rules.contests_in_order().filter_map(|contest_rules| {
        let groups = contest_rules.groups().iter().map(|it| it.name.as_str());
        let contest_columns = contest_rules.per_contest_columns().iter();
        let names = groups.chain(contest_columns.map(|it| it.name.as_str()));
        let contest = contest_rules.contest_heading()?;
        Some(format!("{}: {}", contest.name, names.joined("; ")))
    }));
    output.say(&lines.join("\n  "));
}

/// Asks for the number that the rule file and the pages show.
pub(super) fn ask_telephone(dialogue: Dialogue) -> CliResult<Option<Telephone>> {
    let question =
        "Public telephone number, which anybody can read on the pages (leave empty for none)";
    dialogue.ask_text(None, question, Some(""), |text| {
        let number = (!text.is_empty()).then(|| args::parse_telephone(text));
        Ok(number.transpose()?)
    })
}

pub(super) fn show_summary(
    output: Output,
    parsed_list: &ParsedPrecincts,
    roster: &Roster,
    template: NightTemplate,
) {
    let precincts = parsed_list.precincts.iter();
    let sizes = precincts.map(|precinct| precinct.delegates_or_voters);
    let total = sizes.clone().flatten().fold(0, u64::saturating_add);
    let noun = if template.elects_delegates() {
        "delegates"
    } else {
        "voters"
    };
    let counties = roster.counties().filter(|it| !it.is_placeholder()).count();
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
    if let Some(join) = parsed_list.join_mode {
        let method = match join {
            JoinRows::Once => "counted once",
            JoinRows::Add => "added up",
        };
        output.say(&format!(
            "lines joined to an earlier line of the same precinct: {}; its {noun} are {method}",
            parsed_list.joined_line_count
        ));
    }
    if !parsed_list.sum_lines.is_empty() {
        let lines: Vec<String> = parsed_list.sum_lines.iter().map(sum_line_text).collect();
        let lines = spreadsheet::short_list(&lines, MAX_LISTED);
        output.say(&format!(
            "left out, because they are sums of other lines: {lines}"
        ));
    }
    warn_of_unclear_lines(output, parsed_list);
    warn_of_zero_voters(roster);
    warn_of_area_totals(roster);
}

fn warn_of_area_totals(roster: &Roster) {
    let is_area = |name: &str| {
        ["all wards", "all precincts", "statewide", "countywide"]
            .contains(&text::words(name).join(" ").as_str())
    };
    if let Some(unit) = roster.real_units().find(|it| is_area(&it.name)) {
        warn(&format!(
            "`{}` is read as a precinct; delete such lines if they add up others",
            unit.name
        ));
    }
}

fn warn_of_unclear_lines(output: Output, parsed_list: &ParsedPrecincts) {
    if !parsed_list.left_out_lines.is_empty() {
        warn(&format!(
            "left out as headings or notes: {}; to keep one as a precinct, write a value such as `-` into another of its cells",
            describe_lines(&parsed_list.left_out_lines)
        ));
    }
    match parsed_list.use_of_headings {
        HeadingUse::NotNeeded => {}
        HeadingUse::Counties => output.say("the headings give the counties of the lines below them"),
        HeadingUse::Unused => output.say(
            "the headings are not used as counties; to have counties, add a column `County` and fill it in every line",
        ),
    }
    if !parsed_list.doubtful_lines.is_empty() {
        warn(&format!(
            "read as precincts, although they have only a name: {}; if one is a heading or a note, delete its line",
            describe_lines(&parsed_list.doubtful_lines)
        ));
    }
    if !parsed_list.unclear_districts.is_empty() {
        warn(&format!(
            "in no district, because their cell names none or several: {}",
            describe_lines(&parsed_list.unclear_districts)
        ));
    }
    if parsed_list.has_dropped_districts {
        warn("the districts are not used, because the lines of one precinct differ in them");
    }
}

fn warn_of_zero_voters(roster: &Roster) {
    let is_zero = |unit: &&caucus::Unit| unit.delegates_or_voters() == Some(0);
    let zeros = || roster.real_units().filter(is_zero);
    if let Some(example) = zeros().next() {
        warn(&format!(
            "the list has 0 voters for {}, such as {}, so any vote there will look impossible; if the cells have formulas, \
             open the workbook and save it again; if the numbers are not known, write `-` or give --column voters=",
            count_with_noun(zeros().count(), "precinct"),
            example.name
        ));
    }
}

fn sum_line_text(line: &SumLine) -> String {
    let size = line.delegates_or_voters.map_or_default(|it| it.to_string());
    let cells = format!("{} {size}", line.label);
    format!("line {} ({})", line.line, cells.trim())
}
