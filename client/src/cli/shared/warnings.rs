//! Puts the nodes' warnings into words for a terminal. The nodes decide which apply, and how much each weighs.

use admin::health::EARLY_REMEDY;
use proto::v1::{ActEffect, Warning};
use proto::warning::Code;
use tlog::UnixSeconds;

use super::{CliError, Exit, Joined, Wording, findings, warn};

/// What to do if there are no current totals to certify.
pub(crate) const CLOSE_FIRST_ADVICE: &str = "two publishers must run `tally close --reason TEXT` first; then begin again with `tally certify`";

pub(super) const NOT_RECORDABLE: &str = "this act cannot be recorded, so nothing was signed";

/// Prints a warning with what to do about it, also with `--quiet`.
pub(crate) fn print(warning: &Warning, wording: &Wording) {
    warn(&describe(warning, wording));
}

pub(crate) fn describe(warning: &Warning, wording: &Wording) -> String {
    let sentence = sentence(warning, wording);
    match Code::parse(&warning.code).map(remedy) {
        Some(remedy) if sentence.ends_with('.') => format!("{sentence} {remedy}"),
        Some(remedy) => format!("{sentence}; {remedy}"),
        None => sentence,
    }
}

/// The reason why an act must not be signed, also with `--yes`.
pub(crate) fn blocking_warning(answer: &ActEffect) -> Option<&Warning> {
    answer.warnings.iter().find(|it| it.forbids_signing())
}

/// A warning as the reason why nothing was signed.
pub(crate) fn failure(warning: &Warning, wording: &Wording) -> CliError {
    let failure = if warning.has_code(Code::TotalsOutdated) || warning.has_code(Code::TestLineVotes)
    {
        CliError::usage(sentence(warning, wording))
    } else {
        CliError::new(Exit::Refused, NOT_RECORDABLE).why(sentence(warning, wording))
    };
    let advice = Code::parse(&warning.code).map(|code| remedy(code).to_owned());
    CliError { advice, ..failure }
}

fn sentence(warning: &Warning, wording: &Wording) -> String {
    let text = &warning.text;
    let time = UnixSeconds::new(warning.time);
    if warning.has_code(Code::BeforePlannedTime) {
        let planned_time = wording.time_text(time);
        format!("this is EARLY: the release is planned for {planned_time}")
    } else if warning.has_code(Code::Refused) {
        format!("the nodes will refuse this: {text}")
    } else if warning.has_code(Code::BreaksRule) && !warning.findings.is_empty() {
        let describe = |finding| findings::describe(finding, wording);
        let broken_rules = warning.findings.iter().map(describe).joined("; ");
        format!("the new figures break a rule: {broken_rules}")
    } else if warning.has_code(Code::UnderReviewFor) {
        let codes = warning.names.iter();
        let reasons = codes.map(|it| findings::describe_code(it)).joined("; ");
        format!("the precinct is under review afterwards: {reasons}")
    } else if warning.time > 0 {
        format!("{text} ({})", wording.time_text(time))
    } else {
        text.clone()
    }
}

/// What a person at a terminal can do about a warning.
#[expect(clippy::too_many_lines, reason = "one table of all warnings")]
const fn remedy(code: Code) -> &'static str {
    match code {
        Code::Overtaken => {
            "look at the current state, and if the act is still right, begin again with the first signer"
        }
        Code::TotalsOutdated => CLOSE_FIRST_ADVICE,
        Code::Embargoed => caucus::Refusal::Embargoed.advice(),
        Code::AmendmentRefused => {
            "`tally election amend --help` says what can be changed, and until when"
        }
        Code::TestLineVotes => {
            "two registrars void its report with `tally void`, if it still counts; then close the night again"
        }
        Code::KeyFilesOnly | Code::KeyHoldersCertify => "give each holder's file with --key",
        Code::PrivateData => caucus::Refusal::PrivateData.advice(),
        Code::Refused => "correct the command, or change the state first",
        Code::MayUndo => "it would undo that, so talk to the first signer",
        Code::SignedAhead => "let the first signer make it again while the nodes answer",
        Code::EndsEmbargo => "That includes those that stay left out of the totals.",
        Code::BeforePlannedTime => "sign only if you mean to release earlier",
        Code::ClosesNight => "later reports are marked as late",
        Code::TotalsGuessable => "if that matters, wait until the release",
        Code::BreaksRule | Code::ChangesLeader | Code::ClaimDecides => {
            "compare the figures with the paper once more"
        }
        Code::ChangesCertified | Code::EndsCertification => {
            "publishers must then close and certify again"
        }
        Code::HidesCertified => "`tally publish --all --lift-holds` makes them certified again",
        Code::MergedAfterReport => "if it lacks that room's figures, its chair must correct it",
        Code::MergesOpen => "if it does, its chair corrects it, or reviewers use `tally recanvass`",
        Code::NoLeader | Code::DecisionsWaiting => "let reviewers settle them first",
        Code::NoPaper => "docs/paper.md says how to check them",
        Code::PaperUnchecked => "`tally canvass` lists them",
        Code::Unreported | Code::UnderReview => "`tally outlook` shows whether they matter",
        Code::OutcomesOpen => "`tally outlook` says which precincts",
        Code::ContraryRecords => {
            "the statement will list them; reviewers settle one with `tally recanvass`, as \"Contrary records\" in docs/results.md says"
        }
        Code::Settles => "the statement will say so",
        Code::StaysOpen => "`tally trace` shows them",
        Code::UndoesCorrection => "to keep the correction, put its figures into the sheet",
        Code::StaysCall => "to confirm them, type the paper sheet first",
        Code::Withheld => {
            "the results page says \"certified\" only once `tally publish` shows them"
        }
        Code::EarlyReports => EARLY_REMEDY,
        Code::Trials => {
            "if they are real and the election's date is wrong, two publishers run `tally hold --all --reason 'the night is open'`"
        }
        Code::OpensNight => "sign only if the election takes place now",
        Code::LateReports => "`tally trace` shows their figures",
        Code::RivalsWaiting => "reviewers find them in their queue, or with `tally trace`",
        Code::DisputesOpen => "`tally answer` closes a dispute",
        Code::CallsOpen | Code::PhotographsOpen => "ask the supervisor at headquarters",
        Code::FewKeys | Code::NoReader => "`tally enrol` adds a key",
        Code::OtherKeyStays => "`tally revoke --key-id ID` ends a key",
        Code::StaysPublic => "run `tally hold` again to include them",
        Code::StaysWithheld => "`tally publish --all --lift-holds` shows them and all others",
        Code::UnderReviewFor => "`tally review` can accept that afterwards",
        Code::TakesSameFigures => {
            "it also ends the chair's receipt, so use `tally review --accept`"
        }
        Code::HoldNotSecret => "`tally hold --help` says when a hold closes the log",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stop_obeys_the_weight_of_an_unknown_code() {
        let answer = |weight: &str| ActEffect {
            warnings: vec![Warning {
                code: "of_a_later_release".to_owned(),
                weight: weight.to_owned(),
                text: "the nodes' own words".to_owned(),
                ..Warning::default()
            }],
            ..ActEffect::default()
        };
        assert!(blocking_warning(&answer("confirm")).is_none());
        let wording = Wording::default();
        let note = describe(&answer("note").warnings[0], &wording);
        assert_eq!(note, "the nodes' own words");
        let failure = failure(blocking_warning(&answer("stop")).unwrap(), &wording);
        assert!(failure.to_string().contains("the nodes' own words"));
    }
}
