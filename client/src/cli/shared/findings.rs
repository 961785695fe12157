//! Words a finding: for reviewers and organisers from its code and its cells, and for the chair before she signs.

use caucus::{Finding, FindingCode, Severity};
use proto::v1;

use super::{Joined, Wording};

/// What was found, about whom, with which numbers, and the code that `tally review` takes.
pub(crate) fn describe(finding: &v1::Finding, wording: &Wording) -> String {
    let raw_details = &finding.details;
    let Some(code) = FindingCode::parse(&finding.code) else {
        return finding.for_headquarters.clone();
    };
    let details = if code == FindingCode::AttestDiffers {
        differences(finding, "second entry", wording)
    } else if code == FindingCode::RivalDiffers {
        differences(finding, "other report", wording)
    } else if matches!(code, FindingCode::QuestionOpen | FindingCode::HeldByReview) {
        format!("\"{raw_details}\"")
    } else {
        let mut rows: Vec<&str> = Vec::new();
        for (row, _) in finding.cells.iter().filter_map(|it| it.split_once(' ')) {
            let is_named = raw_details.split(' ').any(|word| word == row);
            if !is_named && !rows.contains(&wording.row_name(row)) {
                rows.push(wording.row_name(row));
            }
        }
        let named_details = wording.replace_ids(raw_details);
        rows.retain(|row| !named_details.starts_with(&format!("{row}: ")));
        let parts = [rows.join(", "), named_details];
        parts.iter().filter(|it| !it.is_empty()).joined(": ")
    };
    match details.as_str() {
        "" => format!("{} [{code}]", sentence(code)),
        details => format!("{} ({details}) [{code}]", sentence(code)),
    }
}

/// As [`describe`], for a finding of which only the code is known.
pub(crate) fn describe_code(code: &str) -> String {
    match FindingCode::parse(code) {
        Some(known_code) => format!("{} [{code}]", sentence(known_code)),
        None => code.to_owned(),
    }
}

/// What a code means, without the advice for the chair.
#[expect(clippy::wildcard_enum_match_arm, reason = "the others share a rule")]
pub(crate) fn sentence(code: FindingCode) -> String {
    let text = match code {
        FindingCode::AttestDiffers => "a second entry differs from the report",
        FindingCode::RivalDiffers => "another report had other figures",
        FindingCode::QuestionOpen => "a reviewer has asked the chair",
        FindingCode::HeldByReview => "a reviewer keeps it under review",
        FindingCode::TotalsDiffer => "the two alignments have different totals",
        FindingCode::OverAwarded => "more delegates were given than the precinct elects",
        FindingCode::UnderAwarded => "fewer delegates were given than the precinct elects",
        FindingCode::SilentWhileNeighboursReport => {
            "nearly all other precincts of the county have reported"
        }
        _ => {
            let chair_text = Finding::new(code, Vec::new(), String::new()).fixed_text_for_chair();
            return chair_text.split(';').next().unwrap_or_default().to_owned();
        }
    };
    text.to_owned()
}

/// The name of a cell, such as `Joe Biden, final alignment`.
pub(crate) fn cell_name(cell: &v1::CellPair, wording: &Wording) -> String {
    match cell.group.as_str() {
        "" => wording.column_name(&cell.column).to_owned(),
        group => wording.cell_name(&format!("{group} {}", cell.column)),
    }
}

/// Each cell with its two numbers.
fn differences(finding: &v1::Finding, other_label: &str, wording: &Wording) -> String {
    if finding.differences.is_empty() {
        return wording.replace_ids(&finding.details);
    }
    let line = |it: &v1::CellPair| {
        let cell = cell_name(it, wording);
        format!("{cell}: report {}, {other_label} {}", it.before, it.after)
    };
    finding.differences.iter().map(line).joined("; ")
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

#[cfg(test)]
mod tests {
    use caucus::ElectionRules;

    use super::*;

    #[test]
    fn words_gives_both_numbers_of_a_second_entry_by_name() {
        let finding = v1::Finding {
            code: FindingCode::AttestDiffers.to_string(),
            differences: vec![v1::CellPair {
                column: "final".to_owned(),
                group: "biden".to_owned(),
                before: 30,
                after: 21,
            }],
            ..v1::Finding::default()
        };
        assert_eq!(
            describe(&finding, &Wording::from_rules(&ElectionRules::iowa_2020())),
            "a second entry differs from the report \
             (Joe Biden, final alignment: report 30, second entry 21) [E_attest_differs]"
        );
    }

    #[test]
    fn of_code_keeps_an_unknown_code() {
        assert_eq!(
            describe_code("E_viable_unrewarded"),
            "a viable group was given no delegate [E_viable_unrewarded]"
        );
        assert_eq!(describe_code("E_later"), "E_later");
    }
}
