//! Explains an award in sentences, from the attendance to what is still open.

use alloc::string::String;
use alloc::vec::Vec;

use crate::alignment::Alignments;
use crate::award_steps::{StepLog, join_groups, people_text};
use crate::delegates::{Award, award_after_ties, delegates_to_elect};
use crate::phrases::count_with_noun;
use crate::roster::{Unit, UnitKind};
use crate::rules::SheetRules;
use crate::worksheet::Worksheet;

/// The whole award of a sheet, one sentence a line: who came, what a group needs, which groups reach it, how every
/// delegate was given, and what is still open. Empty if the rules have no award.
pub fn explain_award(rules: &SheetRules, unit: &Unit, worksheet: &Worksheet) -> Vec<String> {
    if rules.award().is_none() {
        return Vec::new();
    }
    let counts = &Alignments::of(rules, worksheet);
    let attendees = counts.attendees;
    let to_elect = delegates_to_elect(rules, unit, attendees);
    let subject = match &unit.kind {
        UnitKind::Precinct { .. } => "the precinct",
        UnitKind::Satellite { .. } => "a satellite of that size",
    };
    let people = people_text(attendees);
    let delegates = count_with_noun(to_elect.get(), "delegate");
    let opening = alloc::format!("{people} signed in, and {subject} elects {delegates}");
    let mut lines = alloc::vec![opening];
    let mut log = StepLog::recording();
    let award = award_after_ties(rules, unit, counts, &mut log);
    lines.extend(log.into_steps());
    match award {
        Award::Settled { by_group: seats } => {
            let describe = |(group, count)| alloc::format!("{group} {count}");
            let awards: Vec<String> = seats.iter().map(describe).collect();
            lines.push(alloc::format!("the award: {}", awards.join(", ")));
        }
        Award::TieToBreak(tie) => {
            lines.push(alloc::format!(
                "still to be played by {} for {}: write down who won",
                join_groups(&tie.groups),
                tie.prizes
            ));
        }
        Award::OneDelegate { largest } => {
            let line = "one delegate is elected by the whole room, and no groups are formed";
            lines.push(line.into());
            lines.push(match largest.first() {
                None => String::from("no counts are written"),
                Some(group) => alloc::format!(
                    "most people stand for {} ({}); the room decides, not the count",
                    join_groups(&largest),
                    counts.last.get(group)
                ),
            });
        }
        Award::NobodyViable { .. } => {
            lines.push("no group is viable: groups must join until one is".into());
        }
        Award::NoAttendees => lines.push(String::from("nothing is to be awarded")),
    }
    lines
}
