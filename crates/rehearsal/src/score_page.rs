//! The score in words, for the terminal and as one printed page.

use std::time::Duration;

use caucus::count_with_noun;
use cluster_client::{CliResult, Exit};
use drill::score::{DrillScore, Miss, MissState, Records, Verdict};
use drill::{Journal, Outage};
use files::dates::in_words;
use import::comparison::cell_name;
use jiff::tz::TimeZone;
use print::pdf::statement::{Block, Column, Statement};
use tlog::UnixSeconds;

use crate::drill_folder::Drill;
use crate::handouts::rehearsal_document;
use crate::monitor::SLOW_STEP_TIME;
use crate::words::{first_few, format_clock, label_of, task_label};

const SCORE_FILE: &str = "score.pdf";

/// More misses never fit on the page.
const MAX_MISSES: usize = 15;

const HEADER: [&str; 5] = [
    "What happened",
    "Precincts",
    "Flagged",
    "Now right",
    "Time to fix",
];
const LEGEND: &str = "Flagged: came under review. Time to fix: the median, from when the chair reported or should have.";

#[derive(Debug)]
pub struct ScorePage<'a> {
    pub(crate) drill: &'a Drill,
    pub(crate) journal: &'a Journal,
    pub(crate) records: Records,
    pub score: DrillScore,
}

impl ScorePage<'_> {
    pub fn exit(&self) -> Exit {
        match self.score.system {
            Verdict::Failed => Exit::Invalid,
            Verdict::Passed | Verdict::Unfinished => {
                Exit::Failed.or_done_if(self.score.headquarters == Verdict::Passed)
            }
        }
    }

    /// The text for a terminal; `table` lays out its one table. The misses come first, so that the verdicts stay on
    /// the screen.
    pub fn text(
        &self,
        table: impl FnOnce([&'static str; 5], Vec<Vec<String>>) -> String,
    ) -> String {
        let misses = self.score.misses.iter().map(|miss| {
            let [unit_label, kind, state] = self.miss_cells(miss);
            let id = &miss.unit;
            format!("{unit_label}: {kind}. {state}\n    tally trace {id}\n")
        });
        let mut lines = Vec::new();
        if !self.score.misses.is_empty() {
            let misses: String = misses.collect();
            lines.push(format!("Wrong or missing\n\n{misses}"));
        }
        lines.extend([self.title(), self.scope_text()]);
        for (heading, sentences) in [self.system_text(), self.headquarters_text()] {
            lines.push(format!("\n{heading}\n  {}", sentences.join("\n  ")));
        }
        if !self.score.kinds.is_empty() {
            lines.push(format!("\n{}\n {LEGEND}", table(HEADER, self.rows())));
        }
        let pdf = self.drill.folder.quoted_path(SCORE_FILE);
        lines.push(format!("\nTo print: {pdf}"));
        lines.join("\n")
    }

    /// Writes one page into the drill's folder, with as many misses as fit.
    pub fn write_pdf(&self) -> CliResult<()> {
        let mut drafts = (1..=MAX_MISSES).rev().map(|misses| self.build_page(misses));
        let page = drafts
            .find(|draft| draft.page_count(self.drill.saved_plan.paper) == 1)
            .unwrap_or_else(|| self.build_page(0));
        self.drill.write_pdf(SCORE_FILE, &page)
    }

    fn build_page(&self, max_misses: usize) -> Statement {
        let intro = "A program played the chairs and planted mistakes. Volunteers at headquarters had to find and correct them.";
        let mut blocks = vec![
            Block::Title(self.title()),
            Block::Paragraph(format!("{} {intro}", self.scope_text())),
        ];
        for (heading, sentences) in [self.system_text(), self.headquarters_text()] {
            blocks.push(Block::Heading(heading));
            blocks.push(Block::Paragraph(sentences.join(" ")));
        }
        if !self.score.kinds.is_empty() {
            let [first, numbers @ ..] = HEADER.map(str::to_owned);
            let columns = std::iter::once(Column::Text(first, 2))
                .chain(numbers.map(Column::Numbers))
                .collect();
            let rows = self.rows();
            blocks.push(Block::Table { columns, rows });
            blocks.push(Block::Paragraph(LEGEND.to_owned()));
        }
        let misses = &self.score.misses;
        let rows = misses.iter().take(max_misses).map(|it| self.miss_cells(it));
        let columns = [("Wrong or missing", 3), ("What happened", 3), ("State", 6)];
        blocks.push(Block::text_table(columns, rows));
        if misses.len() > max_misses {
            let remark = format!("The drill's leader has the list of all {}.", misses.len());
            blocks.push(Block::Paragraph(remark));
        }
        let footer = "A drill does not test real phones, their networks or handwriting.";
        rehearsal_document(footer, blocks)
    }

    fn title(&self) -> String {
        let overall = if self.score.system == Verdict::Failed {
            Verdict::Failed
        } else {
            self.score.headquarters
        };
        let scored_count = self.drill.saved_plan.plan.units.len() - self.score.left_out;
        let precincts = count_with_noun(scored_count, "precinct");
        format!("Drill of {precincts}: {overall}")
    }

    fn scope_text(&self) -> String {
        let started_at = UnixSeconds::new(self.journal.0.first().map_or(0, |entry| entry.time));
        let mut sentences = vec![format!(
            "{}. Planned for {}, begun on {}.",
            self.records.rules.title(),
            count_with_noun(self.drill.saved_plan.plan.minutes, "minute"),
            in_words(started_at, &TimeZone::system())
        )];
        if self.score.steps_to_come > 0 {
            sentences.push(format!(
                "Its clock is at {}, with {} so far.",
                format_clock(self.journal.elapsed()),
                count_with_noun(self.score.units, "precinct")
            ));
        }
        if self.score.left_out > 0 {
            sentences.push(format!(
                "Not scored: {} with a report from a real chair or another drill, or with a changed card or roster entry.",
                count_with_noun(self.score.left_out, "precinct")
            ));
        }
        sentences.join(" ")
    }

    fn system_text(&self) -> (String, Vec<String>) {
        let receipts = &self.score.receipts;
        let outages = &self.score.outages;
        let short_outages = &self.score.short_outages;
        let total = receipts.verified + receipts.problems.len();
        let mut sentences = vec![format!(
            "Receipts of reports and second entries: {} of {total} are valid and in the log.",
            receipts.verified
        )];
        if let Some((p99, longest)) = self.score.receipt_p99_ms.zip(self.score.receipt_longest_ms) {
            sentences.push(format!(
                "99 % came within {}, and the slowest took {}.",
                seconds_text(p99),
                seconds_text(longest)
            ));
        }
        sentences.extend(self.unanswered_text());
        sentences.extend(self.faults());
        sentences.push(self.totals_text());
        let short_heading = "Too short to count, and perhaps caused by Ctrl-C";
        for (heading, list) in [("Outage", outages), (short_heading, short_outages)] {
            let texts: Vec<String> = list.iter().map(outage_text).collect();
            sentences
                .extend((!list.is_empty()).then(|| format!("{heading}: {}.", first_few(&texts))));
        }
        if !outages.iter().any(|it| it.was_leader) {
            let has_stopped = short_outages.iter().any(|it| it.was_leader);
            let why = if has_stopped {
                "was missed only briefly"
            } else {
                "kept running"
            };
            sentences.push(format!(
                "Not checked: the loss of the leading node, which {why}."
            ));
        }
        let mut heading = format!("The system: {}", self.score.system);
        if self.score.totals.as_ref().is_none_or(|it| it.reports == 0) {
            heading += " (totals not checked)";
        }
        (heading, sentences)
    }

    /// The waits that the times of the receipts cannot show yet.
    fn unanswered_text(&self) -> Option<String> {
        let now = self.journal.elapsed();
        let mut steps = self.journal.steps_to_come(&self.drill.saved_plan.plan);
        steps.retain(|it| it.at + SLOW_STEP_TIME < now);
        let longest_wait = now.saturating_sub(steps.first()?.at);
        Some(format!(
            "Still without an answer: {}, for up to {} s.",
            count_with_noun(steps.len(), "message"),
            longest_wait.as_secs()
        ))
    }

    fn faults(&self) -> Vec<String> {
        let receipts = &self.score.receipts;
        let roster = &self.records.roster;
        let refusals = self.score.refused.iter().filter_map(|it| {
            let action = &it.action;
            let unit = label_of(roster, &it.unit);
            let why = it.refusal.as_ref()?;
            Some(format!("the {action} of {unit} was refused: {why}"))
        });
        let unflagged = self.score.unflagged_contradictions.iter();
        let unflagged =
            unflagged.map(|id| label_of(roster, id) + " broke the rules and was not flagged");
        let refusals: Vec<String> = refusals.collect();
        let mut sentences = Vec::new();
        for faults in [&receipts.problems, &refusals, &unflagged.collect()] {
            if !faults.is_empty() {
                sentences.push(format!("FAULT: {}.", first_few(faults)));
            }
        }
        if receipts.verified == 0 && !receipts.problems.is_empty() {
            sentences
                .push("If the rehearsal was reset after this drill, that is the cause.".to_owned());
        }
        sentences
    }

    fn totals_text(&self) -> String {
        match &self.score.totals {
            Some(totals) if !totals.differences.is_empty() => format!(
                "FAULT: published totals are wrong: {}.",
                first_few(&totals.differences)
            ),
            Some(totals) if totals.reports > 0 => format!(
                "The published totals equal the sums of {}.",
                count_with_noun(totals.reports, "published report")
            ),
            Some(_) => "Not checked: the totals, because no report is published.".to_owned(),
            None => {
                "Not checked: the published totals, because this is a copy of the log.".to_owned()
            }
        }
    }

    fn headquarters_text(&self) -> (String, Vec<String>) {
        let DrillScore { units, misses, .. } = &self.score;
        let is_missing = |miss: &&Miss| miss.state == MissState::Missing;
        let missing = misses.iter().filter(is_missing).count();
        let right = units - misses.len();
        let wrong_count = misses.len() - missing;
        let mut sentences = vec![
            format!("Precincts: {right} right, {wrong_count} wrong, {missing} missing."),
            self.leaders_text(),
        ];
        sentences.extend(self.score.delegates.iter().map(|it| {
            let name = &it.name;
            let current = &it.current_delegates;
            let on_paper = &it.true_delegates;
            if current == on_paper {
                format!("{name}, as on the true sheets: {current}")
            } else {
                format!("{name}, by the reports: {current} By the true sheets: {on_paper}")
            }
        }));
        if let count @ 1.. = self.score.flagged_without_mistake {
            sentences.push(format!("Flagged without a planted mistake: {count}."));
        }
        if let count @ 1.. = self.score.right_but_under_review {
            sentences.push(format!("Right, but still under review: {count}."));
        }
        let heading = format!("Headquarters: {}", self.score.headquarters);
        (heading, sentences)
    }

    /// With contests, it names only those whose leader is wrong.
    fn leaders_text(&self) -> String {
        let score = &self.score;
        let contests = &self.score.contests;
        if contests.is_empty() {
            let leaders = compare_leaders(&score.current_leaders, &score.true_leaders);
            return format!("In these precincts {leaders}.");
        }
        let all = contests.iter();
        let wrong_contests = all.filter(|it| it.true_leaders != it.current_leaders);
        let wrong_contests = wrong_contests.map(|it| {
            let leaders = compare_leaders(&it.current_leaders, &it.true_leaders);
            format!("{}: {leaders}", it.contest_name)
        });
        let wrong_contests: Vec<String> = wrong_contests.collect();
        if wrong_contests.is_empty() {
            return "In these precincts every contest has the same leader as on the true sheets."
                .to_owned();
        }
        format!(
            "In these precincts the leader is wrong in {} of {} contests. {}.",
            wrong_contests.len(),
            contests.len(),
            first_few(&wrong_contests)
        )
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let dash = || "-".to_owned();
        let duration = |seconds: u64| match seconds {
            ..120 => format!("{seconds} s"),
            _ => format!("{} min", seconds.div_ceil(60)),
        };
        let rows = self.score.kinds.iter().map(|row| {
            vec![
                task_label(row.kind).to_owned(),
                row.planted.to_string(),
                row.flagged.map_or_else(dash, |flagged| flagged.to_string()),
                row.repaired.to_string(),
                row.median_seconds.map_or_else(dash, duration),
            ]
        });
        rows.collect()
    }

    /// Where it is, what happened there, and its state.
    fn miss_cells(&self, miss: &Miss) -> [String; 3] {
        let Records { rules, roster, .. } = &self.records;
        let example = miss.cells.first().map(|(cell, actual, true_figure)| {
            let others_suffix = match miss.cells.len() - 1 {
                0 => String::new(),
                count => format!("; {}", count_with_noun(count, "more wrong figure")),
            };
            let name = cell_name(rules, cell);
            format!(" ({name}: {actual} instead of {true_figure}{others_suffix})")
        });
        let kind = miss.kind.map_or("The chair's report was right", task_label);
        [
            label_of(roster, &miss.unit),
            kind.to_owned(),
            format!("{}{}.", miss.state, example.unwrap_or_default()),
        ]
    }
}

fn compare_leaders(current: &[String], on_paper: &[String]) -> String {
    let lead = lead_text(current);
    if current == on_paper {
        format!("{lead}, as on the true sheets")
    } else {
        format!("{lead}, but on the true sheets {}", lead_text(on_paper))
    }
}

fn lead_text(names: &[String]) -> String {
    match names {
        [] => "no candidate leads".to_owned(),
        [name] => format!("{name} leads"),
        [one, other] => format!("{one} and {other} are tied"),
        _ => format!("{} candidates are tied", names.len()),
    }
}

fn outage_text(outage: &Outage) -> String {
    let time = |ms| format_clock(Duration::from_millis(ms));
    let from = time(outage.from_ms);
    let to = outage.to_ms.map_or_else(|| "the end".to_owned(), time);
    let period = if from == to {
        format!("for a moment at {from}")
    } else {
        format!("from {from} to {to}")
    };
    format!(
        "the {}node {} did not respond {period}, and {} came meanwhile",
        if outage.was_leader { "leading " } else { "" },
        outage.node,
        count_with_noun(outage.receipts, "receipt")
    )
}

/// Rounded up to a tenth.
fn seconds_text(ms: u64) -> String {
    let tenths = ms.div_ceil(100);
    format!("{}.{} s", tenths / 10, tenths % 10)
}
