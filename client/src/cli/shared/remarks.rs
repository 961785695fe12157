//! Describes findings and games of chance that are due, in the chair's words. [`caucus::worked`] describes the steps of
//! the award.

use caucus::{Finding, FindingCode, Severity, SheetRules, TieToBreak};

use super::{Wording, describe};

pub(crate) fn game_due_text(rules: &SheetRules, tie: &TieToBreak) -> String {
    let groups = tie.groups.iter().map(|it| describe::group(rules, it));
    let groups: Vec<String> = groups.collect();
    let outcome = match tie.kind {
        caucus::TieKind::Award => "given one more delegate",
        caucus::TieKind::Reduce => "to give one delegate up",
        caucus::TieKind::Merge => "to realign, as more groups are viable than there are delegates",
    };
    let subject = match tie.prizes {
        1 => "one of them is".to_owned(),
        count => format!("{count} of them are"),
    };
    format!(
        "{} are exactly equal, and {subject} {outcome}: a game of chance is due",
        groups.join(" and ")
    )
}

/// One line for a finding: its severity, the text, and the code to give on the telephone.
pub(crate) fn finding_line(finding: &Finding, wording: &Wording) -> String {
    let severity = match finding.severity() {
        Severity::Error => "wrong",
        Severity::Warning => "odd",
        Severity::Evidence => "note",
    };
    // The sentence of a form's own check does not say which figures it is about.
    let is_form_check = matches!(
        finding.code,
        FindingCode::RequiredSumDiffers | FindingCode::ExpectedSumDiffers
    );
    let figures = if is_form_check {
        format!(" ({})", finding.detail)
    } else {
        String::new()
    };
    // The sentences are a released format. They end with the ids of candidates, and two of them say "unit".
    let sentence = finding
        .for_chair()
        .replace("the unit elects", "the precinct elects");
    let sentence = match sentence.rsplit_once(" (") {
        Some((text, ids)) => format!("{text} ({}", wording.replace_ids(ids)),
        None => sentence,
    };
    format!("{severity}: {sentence}{figures} [{}]", finding.code)
}
