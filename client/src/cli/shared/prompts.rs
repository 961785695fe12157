//! Asks for the cells of a sheet in the order of the paper, and for a game of chance if the rules require one.
//!
//! [`Prompter`] is a trait so that tests can answer without a terminal.

use caucus::{
    Alignments, Award, AwardRules, Chance, Column, ElectionRules, People, RawRow, RawTie,
    RawWorksheet, SheetRules, TieKind, TieToBreak, Unit, Worksheet,
};
use cluster_client::attested::{AttestedSheet, Cell};
use cluster_client::typed::whole_number;
use dialoguer::{Input, Select};

use super::{CliError, CliResult, Exit, Joined, OrFail, Output, Wording, describe};

pub(crate) trait Prompter {
    /// Asks for a number. `default` is the earlier answer.
    fn number(&mut self, question: &str, default: Option<i64>) -> CliResult<i64>;
    /// Asks for a number; the cell may be unreadable.
    fn cell(&mut self, question: &str) -> CliResult<Cell>;
    /// Asks for one of the choices; returns its index.
    fn choose(&mut self, question: &str, choices: &[String]) -> CliResult<usize>;
    /// Shows a text before the next question.
    fn say(&mut self, text: &str);
}

/// Asks for every figure of a sheet. `old_answers` has the earlier answers. `save` is called after each answer, so that no
/// answer is lost.
pub(crate) fn ask_sheet(
    prompter: &mut impl Prompter,
    unit: &Unit,
    rules: &ElectionRules,
    old_answers: RawWorksheet,
    mut save: impl FnMut(&RawWorksheet) -> CliResult<()>,
) -> CliResult<RawWorksheet> {
    let mut raw = RawWorksheet {
        unit: unit.id.to_string(),
        ..old_answers
    };
    prompter.say(&format!("{} ({})", unit.name, unit.id));
    let form = rules.form();
    for column in form.room_columns() {
        let default = raw.room.get(column.id.as_str()).copied();
        let number = prompter.number(&column.name, default)?;
        raw.room.insert(column.id.to_string(), number);
        save(&raw)?;
    }
    if rules.has_contests() {
        return ask_contests(prompter, rules.of_unit(unit), raw, save);
    }
    // The delegates are asked for last, after the award has been calculated from the counts.
    let is_award =
        |column: &&Column| rules.award().is_some() && form.result_sum().columns().eq([column.id]);
    let count_columns = form.group_columns().iter().filter(|it| !is_award(it));
    for (index, column) in count_columns.enumerate() {
        if index == 1
            && let Some(threshold) = threshold(unit, rules, &raw)
        {
            prompter.say(&format!("a group needs {threshold} people to be viable"));
        }
        for group in rules.groups() {
            ask_cell(prompter, &mut raw, group, column)?;
            save(&raw)?;
        }
    }
    if rules.award().is_none() {
        return Ok(raw);
    }
    ask_games(prompter, unit, rules, &mut raw, &mut save)?;
    let final_counts = counts_so_far(&raw, unit, rules);
    let final_counts = final_counts.map(|sheet| Alignments::of(rules, &sheet).last);
    for column in form.group_columns().iter().filter(is_award) {
        for group in rules.groups() {
            let people = final_counts.as_ref().map(|it| it.get(&group.id));
            if people == Some(People::ZERO) {
                row_mut(&mut raw, group).insert(column.id.to_string(), 0);
            } else {
                ask_cell(prompter, &mut raw, group, column)?;
            }
            save(&raw)?;
        }
    }
    Ok(raw)
}

fn ask_contests(
    prompter: &mut impl Prompter,
    rules: &ElectionRules,
    mut raw: RawWorksheet,
    mut save: impl FnMut(&RawWorksheet) -> CliResult<()>,
) -> CliResult<RawWorksheet> {
    for contest_rules in rules.contests_in_order() {
        let Some(contest) = contest_rules.contest_heading() else {
            continue;
        };
        prompter.say(&contest.name);
        for column in rules.form().group_columns() {
            for group in contest_rules.groups() {
                let id = contest_rules.group_in_report(&group.id);
                let name = group.name.clone();
                ask_cell(prompter, &mut raw, &caucus::Group { id, name }, column)?;
                save(&raw)?;
            }
        }
        let id = contest.id.row_id();
        let name = contest.name.clone();
        let contest_row = caucus::Group { id, name };
        for column in contest_rules.per_contest_columns() {
            ask_cell(prompter, &mut raw, &contest_row, column)?;
            save(&raw)?;
        }
    }
    Ok(raw)
}

fn ask_cell(
    prompter: &mut impl Prompter,
    raw: &mut RawWorksheet,
    group: &caucus::Group,
    column: &Column,
) -> CliResult<()> {
    let cells = row_mut(raw, group);
    let default = cells.get(column.id.as_str()).copied();
    let number = prompter.number(&format!("{}, {}", column.name, group.name), default)?;
    cells.insert(column.id.to_string(), number);
    Ok(())
}

/// How many people a group needs to be viable, if the answers so far determine it.
fn threshold(unit: &Unit, rules: &ElectionRules, raw: &RawWorksheet) -> Option<People> {
    rules.award()?;
    let people = rules.attendees(&counts_so_far(raw, unit, rules)?);
    let delegates = caucus::delegates_to_elect(rules, unit, people);
    caucus::threshold(rules, delegates, people).people()
}

fn row_mut<'a>(raw: &'a mut RawWorksheet, group: &caucus::Group) -> &'a mut RawRow {
    raw.groups.entry(group.id.to_string()).or_default()
}

/// Calculates the award from the counts, shows it, and asks for each game of chance that is due. Keeps games that were
/// typed before if they are still due.
fn ask_games(
    prompter: &mut impl Prompter,
    unit: &Unit,
    rules: &ElectionRules,
    raw: &mut RawWorksheet,
    save: &mut impl FnMut(&RawWorksheet) -> CliResult<()>,
) -> CliResult<()> {
    let Some(mut counts) = counts_so_far(raw, unit, rules) else {
        // Invalid counts are reported at the end, together with all other errors.
        return Ok(());
    };
    if !ties_still_apply(unit, rules, &counts) {
        raw.ties.clear();
        counts.ties.clear();
        save(raw)?;
    }
    while let Award::TieToBreak(tie) = caucus::award(rules, unit, &counts) {
        prompter.say(&game_due_text(rules, &tie));
        let Some(game) = ask_game(prompter, rules, &tie)? else {
            break;
        };
        raw.ties.push(game);
        save(raw)?;
        match counts_so_far(raw, unit, rules) {
            Some(updated) if updated.ties.len() > counts.ties.len() => counts = updated,
            Some(_) | None => break,
        }
    }
    prompter.say("The award for these counts:");
    let wording = Wording::from_rules(rules);
    for award_step in caucus::explain_award(rules, unit, &counts) {
        prompter.say(&format!("  {}", wording.replace_ids(&award_step)));
    }
    Ok(())
}

fn game_due_text(rules: &SheetRules, tie: &TieToBreak) -> String {
    let names = tie.groups.iter().map(|it| describe::group(rules, it));
    let names = names.joined(" and ");
    let outcome = match tie.kind {
        TieKind::Award => "given one more delegate",
        TieKind::Reduce => "to give one delegate up",
        TieKind::Merge => "to realign, as more groups are viable than there are delegates",
    };
    let subject = match tie.prizes {
        1 => "one of them is".to_owned(),
        count => format!("{count} of them are"),
    };
    format!("{names} are exactly equal, and {subject} {outcome}: a game of chance is due")
}

/// Whether the games typed before still belong to these counts: without them the same game must be due.
fn ties_still_apply(unit: &Unit, rules: &SheetRules, counts: &Worksheet) -> bool {
    if counts.ties.is_empty() {
        return true;
    }
    let mut without_games = counts.clone();
    without_games.ties.clear();
    let Award::TieToBreak(tie) = caucus::award(rules, unit, &without_games) else {
        return false;
    };
    let mut games = counts.ties.iter();
    games.any(|game| game.kind() == tie.kind && game.groups() == tie.groups)
}

/// The counts so far as a sheet, with zeros for delegates and for missing answers.
fn counts_so_far(raw: &RawWorksheet, unit: &Unit, rules: &ElectionRules) -> Option<Worksheet> {
    let mut counts = raw.clone();
    for group in rules.groups() {
        let cells = row_mut(&mut counts, group);
        for column in rules.form().group_columns() {
            cells.entry(column.id.to_string()).or_insert(0);
        }
        for result in rules.form().result_sum().columns() {
            cells.insert(result.to_string(), 0);
        }
    }
    counts.check(unit, rules).ok()
}

/// Asks for the result of one game of chance; `None` if it was not played.
fn ask_game(
    prompter: &mut impl Prompter,
    rules: &SheetRules,
    tie: &TieToBreak,
) -> CliResult<Option<RawTie>> {
    let chances = rules.award().map_or(&[][..], AwardRules::games_of_chance);
    let methods = chances.iter().map(|chance| match chance {
        Chance::Coin => "by a coin",
        Chance::Straws => "by straws or lots",
        Chance::Cards => "by the highest card",
    });
    let methods = methods.chain(["it was not played, or the result is unknown"]);
    let methods: Vec<String> = methods.map(str::to_owned).collect();
    let Some(&method) = chances.get(prompter.choose("how it was settled", &methods)?) else {
        return Ok(None);
    };
    let name = |group| describe::group(rules, group);
    let question = match tie.kind {
        TieKind::Award => "who was given the delegate",
        TieKind::Reduce => "who gave a delegate up",
        TieKind::Merge => "who had to realign",
    };
    let choices: Vec<String> = tie.groups.iter().map(name).collect();
    let index = prompter.choose(question, &choices)?;
    let settled_for = tie.groups.get(index).map(ToString::to_string);
    Ok(settled_for.map(|settled_for| RawTie {
        kind: tie.kind,
        groups: tie.groups.iter().map(ToString::to_string).collect(),
        settled_for,
        chance: method,
    }))
}

/// Asks for every cell of a sheet for a second record. It calculates and compares nothing, because the record must have
/// the figures as they are on the sheet.
pub(crate) fn ask_second_entry(
    prompter: &mut impl Prompter,
    unit: &Unit,
    rules: &ElectionRules,
) -> CliResult<AttestedSheet> {
    let Unit { id, name, .. } = unit;
    prompter.say(&format!("{name} ({id}); - where a cell cannot be read"));
    let mut sheet = AttestedSheet {
        unit: unit.id.to_string(),
        ..AttestedSheet::default()
    };
    let form = rules.form();
    for column in form.room_columns() {
        let cell = prompter.cell(&column.name)?;
        sheet.room.insert(column.id.to_string(), cell);
    }
    for contest_rules in rules.of_unit(unit).contests_in_order() {
        if let Some(contest) = contest_rules.contest_heading() {
            prompter.say(&contest.name);
        }
        let groups = contest_rules.groups().iter();
        let columns = form.group_columns();
        let group_rows =
            groups.map(|it| (contest_rules.group_in_report(&it.id), &it.name, columns));
        let contest = contest_rules.contest_heading();
        let contest_columns = contest_rules.per_contest_columns();
        let contest_row = contest.map(|it| (it.id.row_id(), &it.name, contest_columns));
        for (id, name, columns) in group_rows.chain(contest_row) {
            for column in columns {
                let cell = prompter.cell(&format!("{}, {name}", column.name))?;
                let row = sheet.groups.entry(id.to_string()).or_default();
                row.insert(column.id.to_string(), cell);
            }
        }
    }
    Ok(sheet)
}

#[derive(Debug)]
pub(crate) struct Terminal {
    output: Output,
}

impl Terminal {
    pub(crate) fn new(output: Output) -> CliResult<Terminal> {
        if output.can_ask() {
            return Ok(Terminal { output });
        }
        Err(CliError::usage("no sheet was given")
            .why("standard input is not a terminal")
            .advise("give the sheet as a file; `tally sheet UNIT` prints an empty one"))
    }
}

impl Prompter for Terminal {
    fn number(&mut self, question: &str, default: Option<i64>) -> CliResult<i64> {
        let mut input = Input::<String>::new()
            .with_prompt(question)
            .validate_with(|text: &String| whole_number(text).map(|_| ()));
        if let Some(default) = default {
            input = input.default(default.to_string());
        }
        let text = input.interact_text().or_fail(Exit::Interrupted, STOPPED)?;
        whole_number(&text).map_err(CliError::usage)
    }

    fn cell(&mut self, question: &str) -> CliResult<Cell> {
        let parse = |text: &str| Cell::parse(text).ok_or("a number, or - where it cannot be read");
        let text = Input::<String>::new()
            .with_prompt(question)
            .validate_with(|text: &String| parse(text).map(drop))
            .interact_text()
            .or_fail(Exit::Interrupted, STOPPED)?;
        parse(&text).map_err(CliError::usage)
    }

    fn choose(&mut self, question: &str, choices: &[String]) -> CliResult<usize> {
        Select::new()
            .with_prompt(question)
            .items(choices)
            .interact()
            .or_fail(Exit::Interrupted, STOPPED)
    }

    fn say(&mut self, text: &str) {
        self.output.say(text);
    }
}

const STOPPED: &str = "stopped at a question; nothing was sent";

#[cfg(test)]
mod tests;
