//! Describes an amendment of the authority before it is signed.

use caucus::{AppliedEdit, ContestRules, Edit, EditSubject, GroupId};
use receipt::Election;
use receipt::leaf::Amend;

pub(super) fn amendment_lines(amend: &Amend, election: &Election) -> Vec<String> {
    let latest = election.latest_version();
    let mut rules = latest.rules().clone();
    let mut roster = latest.roster().clone();
    let mut lines = vec!["Amend the election; the results page lists every change".to_owned()];
    for edit in &amend.edits {
        let result = edit.apply(&mut rules, &mut roster, &[]);
        let replaced_text = result.ok().and_then(|result| result.replaced_text);
        let edit = edit.clone();
        let applied = AppliedEdit {
            edit,
            replaced_text,
        };
        lines.push(format!("  {}", applied.in_words(&rules)));
    }
    for edit in &amend.edits {
        if let EditSubject::District(id) = edit.subject()
            && let Some(unit) = roster.unit(id)
        {
            let name = &unit.name;
            lines.push(format!(
                "  {name} keeps its county, and its cards stay valid."
            ));
        }
    }
    let old_contests = latest.rules().contests_in_order();
    let contests = old_contests.zip(rules.contests_in_order());
    for (before, after) in contests.filter(|(before, after)| kind_of(before) != kind_of(after)) {
        let heading = after.contest_heading();
        let name = heading.map_or_else(|| after.title(), |it| &it.name);
        lines.push(format!(
            "  WARNING: `{name}` is {} now, and would become {}.",
            kind_in_words(before),
            kind_in_words(after)
        ));
    }
    let consequences = amend.edits.iter().filter_map(consequence);
    lines.extend(consequences.map(str::to_owned));
    lines.dedup();
    lines
}

fn kind_of(rules: &ContestRules) -> (bool, Option<&GroupId>) {
    let answer = rules.answer_in_favour().map(|it| &it.id);
    (rules.is_question(), answer)
}

fn kind_in_words(rules: &ContestRules) -> String {
    match rules.answer_in_favour() {
        Some(answer) => format!("a question that “{}” carries", answer.name),
        None if rules.is_question() => "a question that no answer carries".to_owned(),
        None => "a race, in which a line is elected and nothing passes or fails".to_owned(),
    }
}

fn consequence(edit: &Edit) -> Option<&'static str> {
    match edit.subject() {
        EditSubject::NewGroup(_) => {
            Some("  Reports that lack a new candidate come under review. Tell the chairs.")
        }
        EditSubject::Telephone => {
            Some("  Printed cards and guides do not have this number. Tell the chairs.")
        }
        EditSubject::County(_)
        | EditSubject::District(_)
        | EditSubject::Group(_)
        | EditSubject::Title
        | EditSubject::Unit(_) => None,
    }
}
