//! What people get before a drill: the leader's timetable, the players' pages, and the list of their numbers.

use std::path::Path;
use std::time::Duration;

use caucus::{ContestRules, ElectionRules, GroupId, Roster, Worksheet, count_with_noun};
use cluster_client::{CliResult, OrFail};
use drill::{Channel, Mistake, Player, UnitPlan};
use print::pdf;
use print::pdf::statement::{Block, Column, Statement};

use crate::drill_folder::{CHAIRS_LIST, Drill, command_line};
use crate::units::TelephoneCodes;
use crate::words::{format_clock, unit_label};

/// The file with the timetable and the answers.
pub const DRILL_LEADER_PDF: &str = "leader.pdf";
/// The file with the figures that players read on the telephone.
pub const CALLERS_PDF: &str = "callers.pdf";

pub(crate) fn rehearsal_document(footer: &str, blocks: Vec<Block>) -> Statement {
    Statement {
        banner: "REHEARSAL".to_owned(),
        footer: footer.to_owned(),
        blocks,
    }
}

#[derive(Debug)]
pub(crate) struct Handouts<'a> {
    pub(crate) drill: &'a Drill,
    /// The name that the drill's folder will have when it is finished.
    pub(crate) folder: &'a Path,
    pub(crate) rules: &'a ElectionRules,
    pub(crate) roster: &'a Roster,
    /// The codes that players read.
    pub(crate) codes: &'a TelephoneCodes,
}

impl Handouts<'_> {
    /// Writes them into the drill's folder. If no chair needs a player, only the leader gets pages.
    pub(crate) fn write(&self) -> CliResult<()> {
        const FOOTER: &str = "Do not show this to headquarters. All figures are for practice.";
        let drill = self.drill;
        let blocks = [self.timetable(), self.answer_key()].concat();
        drill.write_pdf(DRILL_LEADER_PDF, &rehearsal_document(FOOTER, blocks))?;
        let units = drill.saved_plan.plan.units.iter();
        let calls = units.filter_map(|unit_plan| Some((unit_plan.player.as_ref()?, unit_plan)));
        let mut calls: Vec<_> = calls.collect();
        if calls.is_empty() {
            return Ok(());
        }
        calls.sort_by_key(|(player, _)| *player);
        let pages = calls
            .iter()
            .flat_map(|(player, unit_plan)| self.callers_page(player, unit_plan));
        drill.write_pdf(CALLERS_PDF, &rehearsal_document(FOOTER, pages.collect()))?;
        let list = chairs_list(&calls).or_unwritable(&drill.folder.path(CHAIRS_LIST))?;
        drill.folder.write(CHAIRS_LIST, list)
    }

    fn timetable(&self) -> Vec<Block> {
        let plan = &self.drill.saved_plan.plan;
        let row = |when: &str, action: &str| [when.to_owned(), action.to_owned()];
        let publish_hint = if self.rules.has_embargo() {
            "The figures are under embargo: add --read-key FILE to the commands below, and let two publishers choose Show results before the last score."
        } else {
            "Let two publishers choose Show results."
        };
        let before = format!(
            "Give each player her pages of callers.pdf. Let the volunteers sign in at /desk. {publish_hint}"
        );
        let start = format!(
            "Run: {}\nIf it prints a command that loads the players' numbers, let a registrar run it.",
            command_line("run", self.folder)
        );
        let mut rows = vec![row("Before", &before), row("0:00", &start)];
        if self.drill.saved_plan.outage {
            let (outage_start, outage_end) = plan.planned_outage();
            rows.push(row(&format_clock(outage_start), "Switch off the leading node; the screen names it. Do not announce it, and note when the alert arrives."));
            rows.push(row(&format_clock(outage_end), "Switch it on again."));
        }
        rows.extend([
            row(&format_clock(plan.last_arrival()), "The last chair has reported. Supervisors now see the missing ones under Chairs, Call now."),
            row(&format_clock(plan.duration()), &format!("Run: {}\nRead the score aloud. Let headquarters finish, and score again.", command_line("score", self.folder))),
        ]);
        let mistake_columns = [
            ("Planted mistake", 3),
            ("Number", 1),
            ("What headquarters should do", 6),
        ];
        let mistake_rows = Mistake::ALL.into_iter().filter_map(|kind| {
            let units = plan.units.iter();
            let planted_count = units.filter(|it| it.mistake == Some(kind)).count();
            let remedy = remedy(kind).to_owned();
            (planted_count > 0).then(|| [kind.to_string(), planted_count.to_string(), remedy])
        });
        vec![
            Block::Title(format!("Timetable of the drill: {}", self.rules.title())),
            Block::Paragraph(format!(
                "{} in {}; seed {}. Times are minutes and seconds from the start. Ctrl-C pauses the drill, and the same command continues it.",
                count_with_noun(plan.units.len(), "precinct"),
                count_with_noun(plan.minutes, "minute"),
                plan.seed
            )),
            Block::text_table([("Time", 1), ("What to do", 8)], rows),
            Block::text_table(mistake_columns, mistake_rows),
        ]
    }

    fn answer_key(&self) -> Vec<Block> {
        let units = self.drill.saved_plan.plan.units.iter();
        let rows = units.filter_map(|unit_plan| {
            Some([
                format_clock(Duration::from_millis(unit_plan.at_ms)),
                unit_label(self.roster, &unit_plan.unit),
                unit_plan.unit.id.to_string(),
                unit_plan.mistake?.to_string(),
            ])
        });
        let rows: Vec<_> = rows.collect();
        if rows.is_empty() {
            return Vec::new();
        }
        let columns = [("Time", 1), ("Precinct", 4), ("Id", 3), ("Mistake", 3)];
        let table = Block::text_table(columns, rows);
        vec![Block::Title("The answers".to_owned()), table]
    }

    fn callers_page(&self, player: &Player, unit_plan: &UnitPlan) -> Vec<Block> {
        let time = format_clock(Duration::from_millis(unit_plan.at_ms));
        let scenario = match unit_plan.channel {
            Channel::Call => {
                format!("At {time} from the start, the drill asks headquarters to call you.")
            }
            Channel::Nothing => {
                "You have forgotten to report. Headquarters should notice, and call you.".to_owned()
            }
            Channel::Photograph => format!(
                "At {time} from the start, the drill sends your photograph. One figure has a blot, so headquarters should call you."
            ),
            Channel::Page { .. } => format!(
                "At {time} from the start, the drill sends a wrong report for you. Headquarters may call you about it."
            ),
        };
        let codes = self.codes.get(&unit_plan.unit.id).into_iter().flatten();
        let mut blocks = vec![
            Block::Title(unit_label(self.roster, &unit_plan.unit)),
            Block::Paragraph(format!("For {}, {}. You are the chair of this precinct ({}). {scenario}", player.name, player.phone, unit_plan.unit.id)),
            Block::Paragraph(
                "Wait for the call, and ask which precinct it is about. Agree to the word that the operator says. Read the first \
                 unused telephone code and the figures. If a second operator calls, read her the same."
                    .to_owned(),
            ),
        ];
        blocks.extend((1..).zip(codes).map(|(number, code)| {
            let code = pdf::split_in_threes(&code.to_string());
            Block::Heading(format!("Telephone code {number}: {code}"))
        }));
        let rules = self.rules.of_unit(&unit_plan.unit);
        blocks.extend(figure_blocks(rules, &unit_plan.paper));
        blocks
    }
}

/// A unit's figures in the order of the paper.
fn figure_blocks(rules: &ElectionRules, sheet: &Worksheet) -> Vec<Block> {
    let line = |column: &caucus::Column, row: Option<&GroupId>| {
        Block::Paragraph(format!("{}: {}", column.name, sheet.number(column.id, row)))
    };

    let room_columns = rules.form().room_columns().iter();
    let mut blocks: Vec<Block> = room_columns.map(|it| line(it, None)).collect();
    for part in rules.contests_in_order() {
        let contest = part.contest_heading();
        blocks.extend(contest.map(|contest| Block::Heading(contest.name.clone())));
        blocks.push(candidate_table(part, sheet));
        let row = contest.map(|contest| contest.id.row_id());
        for column in part.per_contest_columns() {
            blocks.push(line(column, row.as_ref()));
        }
    }
    blocks
}

fn candidate_table(part: &ContestRules, sheet: &Worksheet) -> Block {
    let columns = part.form().group_columns();
    let rows = part.groups().iter().map(|group| {
        let group_id = part.group_in_report(&group.id);
        let number = |column: &caucus::Column| sheet.number(column.id, Some(&group_id)).to_string();
        let numbers = columns.iter().map(number);
        std::iter::once(group.name.clone()).chain(numbers).collect()
    });
    // An empty column keeps one or two figures close to their name.
    let filler = (columns.len() < 3).then(|| Column::Text(String::new(), 4));
    let columns = std::iter::once(Column::Text("Candidate".to_owned(), 2))
        .chain(columns.iter().map(|it| Column::Numbers(it.name.clone())))
        .chain(filler)
        .collect();
    Block::Table {
        columns,
        rows: rows.collect(),
    }
}

/// The list for `tally headquarters chairs`. The word before each name also keeps it from being a formula.
fn chairs_list(calls: &[(&Player, &UnitPlan)]) -> Result<Vec<u8>, csv::Error> {
    let mut table = csv::Writer::from_writer(Vec::new());
    table.write_record(["id", "chair", "phone"])?;
    for (player, unit_plan) in calls {
        let chair = format!("Drill: {}", player.name);
        table.write_record([unit_plan.unit.id.as_str(), &chair, &player.phone])?;
    }
    table.into_inner().map_err(|it| it.into_error().into())
}

/// What headquarters should do about a mistake.
const fn remedy(mistake: Mistake) -> &'static str {
    match mistake {
        Mistake::Contradiction => {
            "The rules flag it at once. Two reviewers correct it from the true sheet."
        }
        Mistake::Swapped | Mistake::WrongPrecinct => {
            "A second entry or the typed photograph differs. Two reviewers take the true figures."
        }
        Mistake::Illegible => "Operators type ? for the figure, and the chair is called.",
        Mistake::Correction => "Nothing. Her second report counts.",
        Mistake::Silent => "A supervisor finds her under Chairs, and has her called.",
    }
}
