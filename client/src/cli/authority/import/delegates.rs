//! The options and the questions about the national delegates of a plain vote.

use caucus::{DelegateRounding, DelegateRule, Method, Roster, Rules, counted};
use clap::Args;
use dialoguer::{Confirm, Input};
use lists::import::{DelegateSettings, Threshold};

use super::questions::NO_ANSWER;
use crate::cli::shared::{Exit, Failure, OrFail as _, Outcome, Output, warn};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct DelegateOptions {
    /// With one contest: its national delegates, as `40` or as parts such as `25 at large, 3 in each district`.
    #[arg(long, value_name = "PARTS", conflicts_with = "contests")]
    delegates: Option<String>,
    /// The share of the votes that a candidate needs for any delegate, such as `15%` or `more than 10%` [default: none].
    #[arg(long, value_name = "SHARE", value_parser = DelegateSettings::parse_share, conflicts_with = "contests")]
    delegate_threshold: Option<Threshold>,
    /// The share of the votes that takes all delegates, such as `majority` or `60%` [default: never].
    #[arg(long, value_name = "SHARE", value_parser = DelegateSettings::parse_share, conflicts_with = "contests")]
    winner_takes_all: Option<Threshold>,
    /// How shares become whole delegates: `largest-fraction`, or `up-from-top` [default: largest-fraction].
    #[arg(long, value_name = "HOW", value_parser = DelegateSettings::parse_rounding, conflicts_with = "contests")]
    delegate_rounding: Option<DelegateRounding>,
}

impl DelegateOptions {
    pub(super) fn flag_values(&self) -> DelegateSettings {
        DelegateSettings {
            parts: self.delegates.clone(),
            threshold: self.delegate_threshold,
            takes_all: self.winner_takes_all,
            rounding: self.delegate_rounding,
        }
    }
}

/// The rules with the delegates of `settings`, which has one entry for each count. They change those of the earlier
/// rules.
pub(super) fn apply(
    rules: Rules,
    roster: &Roster,
    settings: &[DelegateSettings],
    old_rules: Option<&Rules>,
) -> Outcome<Rules> {
    let rules = with_settings(rules, roster, settings, old_rules)
        .map_err(|why| Failure::usage("cannot divide the delegates by this rule").why(why))?;
    let has_delegates = |rules: &Rules| rules.parts().any(|it| it.delegate_rule().is_some());
    if old_rules.is_some_and(has_delegates) && !has_delegates(&rules) {
        warn(
            "this election awards NO national delegates, unlike the earlier one; to keep them, give the table of contests a column `delegates`, and columns for the rest of the rule",
        );
    } else if !has_delegates(&rules)
        && settings.iter().all(|it| it.parts.is_none())
        && let Some(contest) = (rules.parts().filter_map(Rules::contest))
            .find(|it| it.name.to_lowercase().starts_with("president"))
    {
        warn(&format!(
            "`{}` awards no national delegates; if it should, give the table of contests a column `delegates`",
            contest.name
        ));
    }
    for contest_rules in rules.parts() {
        let delegation = contest_rules.delegate_rule();
        let mut districts = delegation.into_iter().flat_map(|it| &it.districts);
        if districts.any(|(id, _)| !id.is_state()) {
            let contest_roster = roster.part(&rules, contest_rules);
            let no_district: Vec<_> = contest_roster
                .precincts()
                .filter(|it| contest_roster.district_of(contest_rules, it).is_none())
                .collect();
            if let Some(example) = no_district.first() {
                let count = counted(no_district.len(), "precinct");
                warn(&format!(
                    "no district has the votes of {count}, such as {}; they count only for the whole state",
                    example.name
                ));
            }
        }
    }
    Ok(rules)
}

fn with_settings(
    rules: Rules,
    roster: &Roster,
    settings: &[DelegateSettings],
    old_rules: Option<&Rules>,
) -> Result<Rules, String> {
    let mut delegations: Vec<(Rules, DelegateRule)> = Vec::new();
    for (contest_rules, settings) in rules.parts().zip(settings) {
        let id = |contest_rules: &Rules| contest_rules.contest().map(|it| it.id);
        let is_same = |other: &&Rules| id(other) == id(contest_rules);
        let old_delegation = old_rules.and_then(|it| it.parts().find(is_same)?.delegate_rule());
        let districts = Vec::from_iter(roster.districts_of(&rules, contest_rules));
        let in_contest = |why: String| match contest_rules.contest() {
            Some(contest) => format!("in `{}`, {why}", contest.name),
            None => why,
        };
        let delegation = settings
            .delegation(old_delegation, &districts)
            .map_err(in_contest)?;
        delegations.extend(delegation.map(|it| (contest_rules.clone(), it)));
    }
    if delegations.is_empty() {
        return Ok(rules);
    }
    let delegation_of = |contest_rules: &Rules| {
        let found = delegations.iter().find(|(owner, _)| owner == contest_rules);
        found.map(|(_, it)| it.clone())
    };
    let rules = rules.with_delegate_rules(delegation_of)?;
    rules
        .parts()
        .try_for_each(|contest_rules| roster.check_delegate_districts(&rules, contest_rules))?;
    Ok(rules)
}

/// Asks for the delegates of one count that could have some, until the person agrees with the rule.
pub(super) fn ask(rules: &Rules, roster: &Roster, output: Output) -> Outcome<DelegateSettings> {
    let mut settings = DelegateSettings::default();
    if rules.has_contests()
        || rules.award().is_some()
        || rules.is_question()
        || rules.method() != Method::default()
    {
        return Ok(settings);
    }
    let build_rules = |settings: &DelegateSettings| {
        with_settings(rules.clone(), roster, std::slice::from_ref(settings), None)
    };
    let mut answers = ["none", "none", "never", "largest-fraction"].map(str::to_owned);
    let mut question_count = 1;
    loop {
        for (index, prompt) in PROMPTS.into_iter().enumerate().take(question_count) {
            let with_answer = |input: &str| {
                let mut cells = answers.each_ref().map(String::as_str);
                if let Some(cell) = cells.get_mut(index) {
                    *cell = input;
                }
                DelegateSettings::from_cells(cells)
            };
            let input = Input::<String>::new()
                .with_prompt(prompt)
                .default(answers.get(index).cloned().unwrap_or_default())
                .validate_with(|input: &String| build_rules(&with_answer(input)?).map(drop))
                .interact_text()
                .or_fail(Exit::Interrupted, NO_ANSWER)?;
            settings = with_answer(&input).unwrap_or_default();
            if let Some(answer) = answers.get_mut(index) {
                *answer = input;
            }
        }
        let new_rules = build_rules(&settings).ok();
        let Some(delegation) = new_rules.as_ref().and_then(Rules::delegate_rule) else {
            return Ok(settings);
        };
        output.say(&delegation.in_words());
        let question = Confirm::new()
            .with_prompt("Is this your party's rule?")
            .wait_for_newline(true);
        if question.interact().or_fail(Exit::Interrupted, NO_ANSWER)? {
            return Ok(settings);
        }
        question_count = PROMPTS.len();
    }
}

/// In the order of [`DelegateSettings::from_cells`].
const PROMPTS: [&str; 4] = [
    "How many national delegates does this vote award? (40, or parts: 25 at large, 3 in each district)",
    "The share of the votes that a candidate needs for any delegate (15%, more than 10%, none)",
    "The share of the votes that takes all delegates (majority, 60%, never)",
    "How shares become whole delegates (largest-fraction, up-from-top)",
];
