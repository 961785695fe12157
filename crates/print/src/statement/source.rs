//! The state from which a statement is made, and the words that its sections share.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use caucus::{Ranking, Sentence, Unit, UnitId, list_in_words};
use files::dates::timestamp;
use jiff::tz::TimeZone;
use ledger::{Fault, Scenario, Tables, View};
use receipt::Leaf;
use receipt::leaf::StatedReason;
use results::page::area_name;
use results::{Announcement, ContestResult, ElectionResult, LogHead};
use tlog::UnixSeconds;

/// The facts of a statement. None may come from a clock, a checkpoint or the machine's settings.
#[derive(Debug)]
pub(crate) struct StatementFacts<'v, T> {
    pub(crate) view: &'v View<'v, T>,
    pub(crate) zone: &'v TimeZone,
    /// The whole election, with all reports.
    pub(crate) result: ElectionResult,
    /// Where the statement ends. The view may have later reports of the test line.
    pub(crate) log_head: LogHead,
    /// One for each contest, or one in all if the election has none.
    pub(crate) contests: Vec<Contest>,
    /// Whether the precincts lie in more than one county or pool.
    pub(crate) is_multi_area: bool,
}

/// The positions of the contests whose outcome differs, each with the sentence about the delegates that move.
pub(crate) type OutcomeChanges = BTreeMap<usize, Option<Sentence>>;

/// What differs between two rankings of the contest at this position.
pub(crate) fn outcome_change(position: usize, before: &Ranking, after: &Ranking) -> OutcomeChanges {
    let differs = before.winners() != after.winners();
    OutcomeChanges::from_iter(differs.then(|| (position, after.delegate_moves(before))))
}

/// One count, with all reports.
#[derive(Debug)]
pub(crate) struct Contest {
    pub(crate) result: Arc<ContestResult>,
    pub(crate) announcement: Announcement,
    /// For the outcomes that other figures would give.
    pub(crate) scenario: Scenario,
}

impl<'v, T: Tables> StatementFacts<'v, T> {
    pub(crate) fn read(
        view: &'v View<'v, T>,
        result: ElectionResult,
        log_head: LogHead,
        zone: &'v TimeZone,
    ) -> Result<Self, Fault> {
        let mut contests = Vec::new();
        for contest in result.contests() {
            if let Some(announcement) = &contest.announcement
                && let Some(scenario) = view.of_contest(contest.id()).scenario()?
            {
                contests.push(Contest {
                    result: Arc::clone(contest),
                    announcement: announcement.clone(),
                    scenario,
                });
            }
        }
        let roster = &result.roster;
        let areas: BTreeSet<&str> = roster.real_units().map(|it| roster.area_of(it)).collect();
        let is_multi_area = areas.len() > 1;
        Ok(Self {
            view,
            zone,
            result,
            log_head,
            contests,
            is_multi_area,
        })
    }

    /// A precinct's name, after that of its county if there are several.
    pub(crate) fn unit_name(&self, unit: &Unit) -> String {
        match area_name(&self.result.roster, &self.result.rules, unit) {
            area if self.is_multi_area && area != unit.name => format!("{area}: {}", unit.name),
            _ => unit.name.clone(),
        }
    }

    /// The same by its id, also for a precinct that has left the roster.
    pub(crate) fn unit_name_by_id(&self, id: &UnitId) -> Result<String, Fault> {
        let name = self.view.unit(id)?.map(|it| self.unit_name(&it.unit));
        Ok(name.unwrap_or_default())
    }

    /// `the outcome of A and B`. Without contests, or if they are many, it has no names.
    pub(crate) fn outcome_phrase(&self, contests: &[&Contest]) -> String {
        const MAX_NAMES: usize = 4;
        let names: Vec<String> = contests
            .iter()
            .map(|it| format!("“{}”", it.result.name()))
            .collect();
        match names.len() {
            _ if !self.result.rules.has_contests() => "the outcome".to_owned(),
            ..=MAX_NAMES => format!("the outcome of {}", list_in_words(&names, "and")),
            count => format!("the outcome of {count} contests"),
        }
    }

    /// `the outcome has changed (1 delegate moves from Ash to Elm)`, with the `verb` ` has changed`.
    pub(crate) fn change_phrase(&self, changes: &OutcomeChanges, verb: &str) -> String {
        let contests = changes.keys().filter_map(|it| self.contests.get(*it));
        let outcome = self.outcome_phrase(&contests.collect::<Vec<_>>()) + verb;
        let moves = changes.values().flatten().map(ToString::to_string);
        match moves.collect::<Vec<_>>().as_slice() {
            [] => outcome,
            moves => format!("{outcome} ({})", moves.join("; ")),
        }
    }

    /// `February 9, 2028`.
    pub(crate) fn format_day(&self, time: UnixSeconds) -> String {
        self.format_time(time, "%B %-d, %Y")
    }

    /// `Feb 9, 2028, 3:55 PM`.
    pub(crate) fn format_date_and_time(&self, time: UnixSeconds) -> String {
        self.format_time(time, "%b %-d, %Y, %-I:%M %p")
    }

    fn format_time(&self, time: UnixSeconds, format: &str) -> String {
        let local_time = timestamp(time).to_zoned_datetime(self.zone.clone());
        local_time.strftime(format).to_string()
    }
}

pub(crate) fn capitalise(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

/// The end of a sentence about an act: its signers' reason in quotes, or a full stop.
pub(crate) fn ending_with_reason(leaf: &Leaf) -> String {
    leaf.reason()
        .map_or_else(|| ".".to_owned(), |it| format!(": {}", closing_quote(it)))
}

/// A reason in quotes at the end of a sentence. A full stop follows unless the reason ends the sentence itself.
pub(crate) fn closing_quote(reason: &StatedReason) -> String {
    if reason.as_str().ends_with(['.', '?', '!']) {
        format!("“{reason}”")
    } else {
        format!("“{reason}”.")
    }
}
