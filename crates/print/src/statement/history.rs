//! What happened after the close, the changes of the election before it, and the statement that this one replaces.

use std::collections::BTreeSet;

use crate::pdf::statement::Block;
use caucus::{Ranking, count_with_plural};
use ledger::{Fault, Scenario, Tables, UnitChange, UnitEvent};
use receipt::leaf::{Earlier, RosterEdit, YesNo};
use receipt::{Leaf, ShortCode};
use tlog::LeafIndex;

use crate::statement::source::{
    Contest, OutcomeChanges, StatementFacts, capitalise, ending_with_reason, outcome_change,
};

#[derive(Debug, Default)]
pub(crate) struct History {
    /// The time and the words of each event, the newest first.
    after_close: Vec<[String; 3]>,
    before_close: Vec<[String; 3]>,
    /// The sentences about the newest earlier certification. Empty if there is none.
    pub(crate) predecessor_text: String,
    stolen_keys: u64,
}

/// Most leaves are reports and second entries. Before the close they are no events, so they are not parsed.
const ROUTINE_HEADINGS: [&[u8]; 2] = [b"precinct-tally/submission/", b"precinct-tally/attest/"];

/// One contest while its leaves are taken back.
struct ContestRewind<'p> {
    contest: &'p Contest,
    scenario: Scenario,
    ranking: Ranking,
}

impl History {
    /// Walks from the newest leaf to the oldest.
    pub(crate) fn read(source: &StatementFacts<'_, impl Tables>) -> Result<Self, Fault> {
        let view = source.view;
        let mut history = Self::default();
        let close_leaf = view.first_close()?;
        let certification_leaf = source.result.state.certification.map(|it| it.leaf);
        let rewinds = source.contests.iter().map(|contest| ContestRewind {
            contest,
            scenario: contest.scenario.clone(),
            ranking: contest.announcement.ranking.clone(),
        });
        let mut rewinds: Vec<ContestRewind<'_>> = rewinds.collect();
        let log_size = source.log_head.size.get();
        for index in (0..log_size).rev().map(LeafIndex::new) {
            let is_after_close = close_leaf.is_some_and(|it| index >= it);
            let entry = view.leaf(index)?.unwrap_or_default();
            if !is_after_close && ROUTINE_HEADINGS.iter().any(|it| entry.starts_with(it)) {
                continue;
            }
            let leaf = view.parsed_leaf(index)?;
            let mut events = history.describe_act(source, index, &leaf)?;
            if is_after_close && Some(index) != certification_leaf {
                events.extend(history.describe_close(source, index, &leaf, &rewinds)?);
                events.extend(undo_and_describe(source, index, &leaf, &mut rewinds)?);
            }
            if let Some(header) = leaf.header().filter(|_| !events.is_empty()) {
                let rows = if is_after_close {
                    &mut history.after_close
                } else {
                    &mut history.before_close
                };
                let time = source.format_date_and_time(header.time);
                rows.push([time, index.to_string(), events.join(" ")]);
            }
        }
        Ok(history)
    }

    pub(crate) fn stolen_keys_text(&self) -> String {
        match self.stolen_keys {
            0 => String::new(),
            count => format!(
                "{} revoked as stolen. See the lists after the totals.",
                count_with_plural(count, "key was", "keys were")
            ),
        }
    }

    pub(crate) fn tables(self) -> Vec<Block> {
        let tables = [
            (
                "Changes of the election before the close",
                self.before_close,
            ),
            ("What happened after the close", self.after_close),
        ];
        let tables = tables.into_iter().filter(|(_, rows)| !rows.is_empty());
        let blocks = tables.flat_map(|(heading, rows)| {
            let columns = [("Signed", 3), ("Entry", 1), ("Event", 10)];
            let table = Block::text_table(columns, rows.into_iter().rev());
            [Block::Heading(heading.to_owned()), table]
        });
        blocks.collect()
    }

    /// The words for an amendment, a ruling, a change of the roster, a stolen key or a recovery.
    fn describe_act(
        &mut self,
        source: &StatementFacts<'_, impl Tables>,
        index: LeafIndex,
        leaf: &Leaf,
    ) -> Result<Vec<String>, Fault> {
        let event = if let Leaf::Amend(_) = leaf {
            let amendments = source.view.amendments()?.into_iter();
            let edits = amendments
                .filter(|it| it.leaf.index == index)
                .flat_map(|it| it.edits);
            let phrases: Vec<_> = edits.map(|it| it.in_words(&source.result.rules)).collect();
            phrases.join("; ").replace(" `", " “").replace('`', "”")
        } else if let Leaf::Roster(change) = leaf {
            describe_roster_change(source, &change.edit)?
        } else if let Leaf::Ruling(act) = leaf {
            let has_effect = source
                .result
                .announcements()
                .any(|it| it.contest == act.contest && it.ranking.follows(&act.ruling));
            let remark = if has_effect {
                ""
            } else {
                " (without effect on this result)"
            };
            act.in_words(&source.result.rules) + remark
        } else if let Leaf::Revoke(revoke) = leaf
            && revoke.earlier == Earlier::Doubt
        {
            self.stolen_keys += 1;
            format!("the key {} was revoked as stolen", revoke.key.name)
        } else if matches!(leaf, Leaf::Manifest(_))
            && source.view.recovery()?.is_some_and(|it| it.leaf == index)
        {
            "the log was recovered from a copy".to_owned()
        } else {
            return Ok(Vec::new());
        };
        Ok(vec![capitalise(&event) + &ending_with_reason(leaf)])
    }

    /// The words for a close, or for an earlier certification. `rewinds` has the outcomes at that leaf.
    fn describe_close(
        &mut self,
        source: &StatementFacts<'_, impl Tables>,
        index: LeafIndex,
        leaf: &Leaf,
        rewinds: &[ContestRewind<'_>],
    ) -> Result<Option<String>, Fault> {
        let (Leaf::Close(close), view) = (leaf, source.view) else {
            return Ok(None);
        };
        if !view.is_certification(index)? {
            let is_first = view.first_close()? == Some(index);
            let again_suffix = if is_first { "" } else { " again" };
            return Ok(Some(format!("The night was closed{again_suffix}.")));
        }
        let code = ShortCode::of_leaf(&tlog::leaf_hash(&view.leaf(index)?.unwrap_or_default()));
        if self.predecessor_text.is_empty() {
            let date_and_code = format!("{} (code {code})", source.format_day(close.header.time));
            let changes = rewinds.iter().enumerate();
            let changes: OutcomeChanges = changes
                .flat_map(|(at, it)| {
                    outcome_change(at, &it.ranking, &it.contest.announcement.ranking)
                })
                .collect();
            let consequence = if changes.is_empty() {
                "No outcome has changed".to_owned()
            } else {
                capitalise(&source.change_phrase(&changes, " has changed since"))
            };
            self.predecessor_text = match view.revoked_certification()? {
                Some(_) => format!(
                    "The certification of {date_and_code} has ended, because one of its keys was revoked as stolen. {consequence}."
                ),
                None => format!("This statement replaces that of {date_and_code}. {consequence}."),
            };
        }
        Ok(Some(format!(
            "The result was certified, with the code {code}."
        )))
    }
}

/// Takes a leaf back. Returns the words for the precincts that it changed, and for its effect on the outcomes.
fn undo_and_describe(
    source: &StatementFacts<'_, impl Tables>,
    index: LeafIndex,
    leaf: &Leaf,
    rewinds: &mut [ContestRewind<'_>],
) -> Result<Vec<String>, Fault> {
    let mut units = BTreeSet::new();
    let mut changes = OutcomeChanges::new();
    for (position, rewind) in rewinds.iter_mut().enumerate() {
        let view = source.view.of_contest(rewind.contest.announcement.contest);
        let undone = view.undo_leaf(&mut rewind.scenario, index)?;
        if (!undone.is_empty() || matches!(leaf, Leaf::Roster(_) | Leaf::Amend(_)))
            && let Some(before) = rewind.scenario.ranking()
        {
            changes.extend(outcome_change(position, &before, &rewind.ranking));
            rewind.ranking = before;
        }
        units.extend(undone.into_iter().map(|it| it.id));
    }
    let mut sentences = Vec::new();
    for change in source.view.unit_changes(index)? {
        let name = || source.unit_name_by_id(&change.unit);
        if units.contains(&change.unit) && !matches!(leaf, Leaf::Roster(_)) {
            sentences.push(describe_change(&change, &name()?));
        }
        if matches!(leaf, Leaf::Recanvass(it) | Leaf::Recount(it) if it.adopt == YesNo::No && it.unit == change.unit)
        {
            sentences.push(format!(
                "Reviewers recorded a count of {} without adopting it.",
                name()?
            ));
        } else if change.events.contains(&UnitEvent::Disputed) {
            sentences.push(format!("A campaign disputed the figures of {}.", name()?));
        } else if change.events.contains(&UnitEvent::Answered) {
            let is_rejected = matches!(leaf, Leaf::Answer(it) if it.upheld == YesNo::No);
            let verb = if is_rejected { "rejected" } else { "upheld" };
            sentences.push(format!("The dispute about {} was {verb}.", name()?));
        }
    }
    if !changes.is_empty() {
        let outcome = source.change_phrase(&changes, "");
        sentences.push(format!("This changed {outcome}."));
    } else if !units.is_empty() {
        sentences.push("No outcome changed.".to_owned());
    }
    Ok(sentences)
}

fn describe_change(change: &UnitChange, unit_name: &str) -> String {
    let has_event = |event| change.events.contains(&event);
    if has_event(UnitEvent::Voided) {
        format!("The report of {unit_name} was voided.")
    } else if has_event(UnitEvent::Recounted) {
        format!("{unit_name} was recounted.")
    } else if has_event(UnitEvent::CellsCorrected) {
        format!("Reviewers corrected single figures of {unit_name}.")
    } else if has_event(UnitEvent::Recanvassed) || has_event(UnitEvent::Taken) {
        let adjective = change.before.head.map_or("first", |_| "other");
        format!("Reviewers gave {unit_name} {adjective} figures.")
    } else if has_event(UnitEvent::Corrected) {
        format!("{unit_name} corrected its report.")
    } else if has_event(UnitEvent::Reported) {
        format!("{unit_name} reported.")
    } else if has_event(UnitEvent::Accepted) {
        format!("Reviewers accepted the figures of {unit_name}.")
    } else {
        format!("The figures of {unit_name} are in doubt again.")
    }
}

fn describe_roster_change(
    source: &StatementFacts<'_, impl Tables>,
    edit: &RosterEdit,
) -> Result<String, Fault> {
    Ok(match edit {
        RosterEdit::Add(unit) => format!("the precinct {} was added", source.unit_name(unit)),
        RosterEdit::Close(unit) => {
            format!("the precinct {} was closed", source.unit_name_by_id(unit)?)
        }
        RosterEdit::Merge { from, into, .. } => format!(
            "the precinct {} was merged into {}",
            source.unit_name_by_id(from)?,
            source.unit_name_by_id(into)?
        ),
        RosterEdit::Withdraw(group) => {
            let name = source.result.rules.row_name(group);
            format!("{} withdrew", name.unwrap_or(group.as_str()))
        }
    })
}
