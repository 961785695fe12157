//! A precinct's story in sentences. The pages have the same ones in `shared/words/story.ts`.

use proto::v1;
use tlog::UnixSeconds;

use crate::cli::shared::{Joined, Wording, findings};

/// One line for each event, and one about the certification if there is none or it has other figures.
pub(super) fn lines(story: &v1::Story, wording: &Wording) -> Vec<String> {
    let line = |event: &v1::StoryEvent| {
        let time = wording.time_text(UnixSeconds::new(event.time));
        let suffix = match event.reason.as_str() {
            "" => ".".to_owned(),
            reason => format!(": \"{reason}\""),
        };
        format!("{time}: {}{suffix}", sentence(event, wording))
    };
    let closing_line = match story.certification.as_str() {
        "none" if !story.events.is_empty() => Some("The result is not certified yet."),
        "changed" => Some("The current numbers are not the certified ones."),
        _ => None,
    };
    let lines = story.events.iter().map(line);
    lines.chain(closing_line.map(str::to_owned)).collect()
}

fn sentence(event: &v1::StoryEvent, wording: &Wording) -> String {
    let actor = match (event.by.as_str(), event.signers) {
        ("chair", _) => "The chair",
        ("secretary", _) => "The secretary",
        ("call_without_code", _) => "By telephone, without a code: two reviewers",
        ("paper", _) => "The signed paper",
        ("photo", _) => "The photographed sheet",
        ("reviewers", 1) => "A reviewer",
        ("reviewers", _) => "Two reviewers",
        _ => "Headquarters",
    };
    let is_sheet = ["paper", "photo"].contains(&event.by.as_str());
    let name = |cell| findings::cell_name(cell, wording);
    let names = event.cells.iter().map(name).joined("; ");
    let cells = event.cells.iter();
    let changes = cells.map(|it| format!("{} from {} to {}", name(it), it.before, it.after));
    let changes = changes.joined("; ");
    let action = match event.kind.as_str() {
        "reported" => "sent the report",
        "corrected" | "changed" if !changes.is_empty() => &format!("changed {changes}"),
        "corrected" | "changed" => "decided which numbers count",
        "cells_corrected" => &format!("corrected {changes}"),
        "upheld_and_corrected" => {
            &format!("upheld the campaign's dispute, and corrected {changes}")
        }
        "recounted" if changes.is_empty() => "counted the votes again",
        "recounted" => &format!("counted the votes again, and changed {changes}"),
        "agrees" if is_sheet => "agrees",
        "agrees" | "repeated" => "sent the same numbers",
        "agrees_in_part" => "agrees as far as it could be read",
        "differs" if is_sheet => &format!("differs in {names}"),
        "differs" | "rival" => &format!("sent other numbers for {names}"),
        "entered" if is_sheet => "was typed in",
        "entered" => "sent a second entry",
        "uncounted" => "sent a report that did not count",
        "not_adopted" => "recorded numbers without adopting them",
        "accepted" => "accepted the numbers",
        "kept" => "kept the numbers that counted, and not the other ones",
        "asked" => "asked a question",
        "held" => "put the precinct under review",
        "voided" if changes.is_empty() => "took the report out of the results",
        "voided" => &format!("replaced the report, which changed {changes}"),
        "upheld" => "upheld the dispute",
        "rejected" => "rejected the dispute",
        "disputed" => return "A campaign disputed the numbers".to_owned(),
        "doubted" => return "A key that had signed was reported stolen".to_owned(),
        "closed" => return "The precinct was closed or merged".to_owned(),
        "certified" => return "Two publishers certified the result".to_owned(),
        unknown_kind => unknown_kind,
    };
    format!("{actor} {action}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_documented_kind_of_event_has_words() {
        let manual = include_str!("../../../../../docs/api.md");
        let (_, kinds) = manual.split_once("An event's `kind` is").unwrap();
        let (kinds, _) = kinds.split_once('.').unwrap();
        for kind in kinds.split('`').skip(1).step_by(2) {
            let event = v1::StoryEvent {
                kind: kind.to_owned(),
                ..v1::StoryEvent::default()
            };
            let sentence = sentence(&event, &Wording::default());
            assert_ne!(sentence, format!("Headquarters {kind}"));
        }
    }
}
