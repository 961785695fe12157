//! The options and the questions about the national delegates of a plain vote.

use std::path::Path;

use caucus::{
    ContestRules, DelegateRounding, DelegateRule, DistrictId, ElectionRules, Method, Roster,
    SheetRules, Unit, count_with_noun,
};
use clap::Args;
use import::delegate_file;
use import::election::{DelegateSettings, ParsedPrecincts, RuleName, Threshold};
use import::table::describe_lines;

use crate::cli::shared::contests::{delegate_plan, district_sizes, headings};
use crate::cli::shared::dialogue::Dialogue;
use crate::cli::shared::{CliError, CliResult, Output, warn};

#[derive(Debug, Clone, Default, PartialEq, Eq, Args)]
pub(super) struct DelegateOptions {
    /// With one contest: its national delegates, as `40`, as parts such as `25 at large, 3 in each district`, or as a
    /// table with a row for each part.
    #[arg(long, value_name = "PARTS|FILE", conflicts_with = "contests")]
    delegates: Option<String>,
    /// The rule that divides them: `democratic`, or `other`, which the next three options give [default: other].
    #[arg(long, value_name = "NAME", value_parser = RuleName::parse, conflicts_with = "contests")]
    delegate_rule: Option<RuleName>,
    /// The share of the votes that a candidate needs for any delegate, such as `15%` or `more than 10%` [default: none].
    #[arg(long, value_name = "SHARE", value_parser = DelegateSettings::parse_share, conflicts_with = "contests")]
    delegate_threshold: Option<Threshold>,
    /// What takes all delegates: a share such as `majority`, `most votes`, or `most votes in each district` [default: never].
    #[arg(long, value_name = "SHARE", value_parser = DelegateSettings::parse_takes_all, conflicts_with = "contests")]
    winner_takes_all: Option<DelegateSettings>,
    /// How shares become whole delegates: `largest-fraction`, or `up-from-top` [default: largest-fraction].
    #[arg(long, value_name = "HOW", value_parser = DelegateSettings::parse_rounding, conflicts_with = "contests")]
    delegate_rounding: Option<DelegateRounding>,
}

impl DelegateOptions {
    pub(super) fn flag_values(&self) -> DelegateSettings {
        let takes_all = self.winner_takes_all.clone().unwrap_or_default();
        takes_all.or(DelegateSettings {
            allocation: self.delegates.clone(),
            rule_name: self.delegate_rule,
            threshold: self.delegate_threshold,
            takes_all_threshold: None,
            rounding: self.delegate_rounding,
        })
    }

    pub(super) fn parts_file(&self) -> Option<&Path> {
        delegate_file::path_in(self.delegates.as_deref()?)
    }

    /// If `--delegates` names a table, replaces its name in the `settings` of the only contest with its parts.
    pub(super) fn read_parts_file(
        &self,
        rules: &ElectionRules,
        roster: &Roster,
        settings: &mut [DelegateSettings],
    ) -> CliResult<()> {
        if let (Some(file), [settings]) = (self.parts_file(), settings) {
            let districts = Vec::from_iter(roster.districts_of(rules, rules.first_contest()));
            settings.allocation = Some(delegate_file::read(file, &districts, warn)?);
        }
        Ok(())
    }
}

/// The rules with the delegates of `settings`, which has one entry for each count. They change those of the earlier
/// rules.
pub(super) fn apply(
    rules: ElectionRules,
    roster: &Roster,
    settings: &[DelegateSettings],
    old_rules: Option<&ElectionRules>,
) -> CliResult<ElectionRules> {
    let rules = with_settings(rules, roster, settings, old_rules)
        .map_err(|why| CliError::usage("cannot divide the delegates by this rule").why(why))?;
    let has_rule = |contest_rules: &ContestRules| contest_rules.delegate_rule_of_count().is_some();
    let has_delegates = |rules: &ElectionRules| rules.contests_in_order().any(has_rule);
    if old_rules.is_some_and(has_delegates) && !has_delegates(&rules) {
        warn(
            "this election awards NO national delegates, unlike the earlier one; to keep them, give the table of contests a column `delegates`, and columns for the rest of the rule",
        );
    } else if !has_delegates(&rules)
        && settings.iter().all(|it| it.allocation.is_none())
        && let Some(contest) =
            headings(&rules).find(|it| it.name.to_lowercase().starts_with("president"))
    {
        warn(&format!(
            "`{}` awards no national delegates; if it should, give the table of contests a column `delegates`",
            contest.name
        ));
    }
    for part in rules.contests_in_order() {
        let takes_state_as_one = districts(part).any(DistrictId::is_statewide);
        if takes_state_as_one && roster.districts_of(&rules, part).len() > 1 {
            warn(
                "the list has several districts, but the rule takes the state as one; for delegates by district write `3 in each district`",
            );
        }
    }
    for contest_rules in rules.contests_in_order().filter(|it| goes_by_district(it)) {
        warn_of_districts(contest_rules, &roster.of_contest(&rules, contest_rules));
    }
    Ok(rules)
}

fn districts(contest_rules: &ContestRules) -> impl Iterator<Item = &DistrictId> {
    let rule = contest_rules.delegate_rule_of_count().into_iter();
    rule.flat_map(|it| &it.districts).map(|(id, _)| id)
}

fn goes_by_district(contest_rules: &ContestRules) -> bool {
    districts(contest_rules).any(|id| !id.is_statewide())
}

/// Warns of precincts without a district, and of districts so small that they may be typing errors.
fn warn_of_districts(rules: &SheetRules, roster: &Roster) {
    const MAX_RATIO: u64 = 5;
    // A typing error moves only a few precincts. A real district can have a fifth of the precincts of another.
    const MAX_MISTYPED_PRECINCTS: u64 = 10;
    let precincts_in = |district: Option<&DistrictId>| -> Vec<&Unit> {
        let is_in = |unit: &&Unit| roster.district_of(rules, unit) == district;
        roster.real_units().filter(is_in).collect()
    };
    let no_district = precincts_in(None);
    if let Some(example) = no_district.first() {
        let count = count_with_noun(no_district.len(), "precinct");
        warn(&format!(
            "no district has the votes of {count}, such as {}; they count only for the whole state",
            example.name
        ));
    }
    let sizes = district_sizes(rules, roster);
    let has_voters = sizes.values().all(|(_, voters)| voters.is_some());
    let size = |&(precincts, voters): &(u64, Option<u64>)| {
        voters.filter(|_| has_voters).unwrap_or(precincts)
    };
    let largest = sizes.values().map(size).max().unwrap_or(0);
    for (district, district_size) in &sizes {
        let (precinct_count, _) = *district_size;
        if let Some(id) = district.map(DistrictId::as_str)
            && precinct_count <= MAX_MISTYPED_PRECINCTS
            && size(district_size).saturating_mul(MAX_RATIO) < largest
            && let Some(example) = precincts_in(*district).first()
        {
            let count = count_with_noun(precinct_count, "precinct");
            warn(&format!(
                "district {id} is far smaller than another, with {count}, such as {}; check that it is no typing error",
                example.name
            ));
        }
    }
}

/// If districts have delegates, refuses a guess between their columns, and a cell with no single district.
pub(super) fn check_district_cells(
    rules: &ElectionRules,
    parsed_list: &ParsedPrecincts,
) -> CliResult<()> {
    if !rules.contests_in_order().any(goes_by_district) {
        return Ok(());
    }
    if !parsed_list.rival_district_columns.is_empty() {
        return Err(CliError::usage("delegates go by district, but several columns could have the districts; nothing was written")
            .why(parsed_list.rival_district_columns.join(", "))
            .advise("name one with --column district=HEADER"));
    }
    if parsed_list.unclear_districts.is_empty() {
        return Ok(());
    }
    Err(CliError::usage("delegates go by district, but some precincts have no single one; nothing was written")
        .why(describe_lines(&parsed_list.unclear_districts))
        .advise("write one district; give a precinct that lies in two a line and a name for each part; write `-` if its votes count only for the whole state"))
}

fn with_settings(
    rules: ElectionRules,
    roster: &Roster,
    settings: &[DelegateSettings],
    old_rules: Option<&ElectionRules>,
) -> Result<ElectionRules, String> {
    let mut delegate_rules: Vec<(ContestRules, DelegateRule)> = Vec::new();
    for (contest_rules, settings) in rules.contests_in_order().zip(settings) {
        let id = |contest_rules: &ContestRules| contest_rules.contest_heading().map(|it| it.id);
        let is_same = |other: &&ContestRules| id(other) == id(contest_rules);
        let old_contest = old_rules.and_then(|it| it.contests_in_order().find(is_same));
        let old_rule = old_contest.and_then(|it| it.delegate_rule_of_count());
        let districts = Vec::from_iter(roster.districts_of(&rules, contest_rules));
        let in_contest = |why: String| match contest_rules.contest_heading() {
            Some(contest) => format!("in `{}`, {why}", contest.name),
            None => why,
        };
        let rule = settings.apply_to_rule(old_rule, &districts);
        let rule = rule.map_err(in_contest)?;
        delegate_rules.extend(rule.map(|it| (contest_rules.clone(), it)));
    }
    if delegate_rules.is_empty() {
        return Ok(rules);
    }
    let rule_of = |contest_rules: &ContestRules| {
        let found = delegate_rules.iter().find(|(it, _)| it == contest_rules);
        found.map(|(_, rule)| rule.clone())
    };
    let rules = rules.with_delegate_rules(rule_of)?;
    rules
        .contests_in_order()
        .try_for_each(|contest_rules| roster.check_delegate_districts(&rules, contest_rules))?;
    Ok(rules)
}

/// Asks for what `settings` leave open about each count's delegates, until the person agrees with the rule. A single count
/// that could have delegates is asked for their number too.
pub(super) fn ask(
    rules: &ElectionRules,
    roster: &Roster,
    settings: &mut [DelegateSettings],
    dialogue: Dialogue,
    output: Output,
) -> CliResult<()> {
    let may_have_delegates = rules.only_contest().is_some_and(|it| {
        it.award().is_none() && !it.is_question() && it.method() == Method::default()
    });
    let parts = rules.contests_in_order().zip(settings);
    for (part, settings) in parts.filter(|(_, it)| may_have_delegates || it.allocation.is_some()) {
        let districts = Vec::from_iter(roster.districts_of(rules, part));
        let heading = part.contest_heading();
        let name = heading.map_or_default(|it| format!("{}: ", it.name));
        // `none` would drop the parts of a rule that options gave.
        let allocation = if *settings == DelegateSettings::default() {
            "none"
        } else {
            ""
        };
        let mut answers =
            [allocation, "other", "none", "never", "largest-fraction"].map(str::to_owned);
        if !ask_missing(&name, settings, &districts, &mut answers, dialogue)? {
            continue;
        }
        while let Ok(Some(rule)) = settings.apply_to_rule(None, &districts) {
            let plan = delegate_plan(&rule, part, &roster.of_contest(rules, part));
            output.say(&format!("{}\n{plan}", rule.in_words()));
            if dialogue.confirm("Is this your party's rule?")? {
                break;
            }
            if let Some(allocation) = std::mem::take(settings).allocation {
                answers[0] = allocation;
            }
            ask_missing(&name, settings, &districts, &mut answers, dialogue)?;
        }
    }
    Ok(())
}

/// Returns whether it has asked anything. `answers` are offered, and replaced by the new ones.
fn ask_missing(
    name: &str,
    settings: &mut DelegateSettings,
    districts: &[&DistrictId],
    answers: &mut [String; 5],
    dialogue: Dialogue,
) -> CliResult<bool> {
    let before = settings.clone();
    for (index, (prompt, answer)) in PROMPTS.into_iter().zip(answers).enumerate() {
        let with_answer = |input: &str| {
            let cells = std::array::from_fn(|it| if it == index { input.trim() } else { "" });
            Ok::<_, String>(settings.clone().or(DelegateSettings::from_cells(cells)?))
        };
        let has_clauses = [
            settings.threshold.is_some(),
            settings.takes_all_threshold.is_some(),
            settings.rounding.is_some(),
        ];
        let has_rule = settings.rule_name.is_some() || has_clauses.contains(&true);
        let is_democratic = settings.rule_name == Some(RuleName::Democratic);
        let is_answered = [settings.allocation.is_some(), has_rule].into_iter();
        let mut is_answered = is_answered.chain(has_clauses.map(|it| it || is_democratic));
        let has_no_delegates =
            index > 0 && !matches!(settings.apply_to_rule(None, districts), Ok(Some(_)));
        if has_no_delegates || is_answered.nth(index) == Some(true) {
            continue;
        }
        let question = format!("{name}{prompt}");
        (*answer, *settings) = dialogue.ask_text(None, &question, Some(answer), |input| {
            let settings = with_answer(input)?;
            settings.apply_to_rule(None, districts)?;
            Ok((input.to_owned(), settings))
        })?;
    }
    Ok(*settings != before)
}

/// In the order of [`DelegateSettings::from_cells`].
const PROMPTS: [&str; 5] = [
    "How many national delegates does this vote award? (40, or parts: 25 at large, 3 in each district)",
    "Which rule divides them: the Democratic Party's, or another that you give next? (democratic, other)",
    "The share of the votes that a candidate needs for any delegate (15%, more than 12.5%, none)",
    "What takes all delegates? (majority, 60%, most votes, most votes in each district, never)",
    "How shares become whole delegates (largest-fraction, up-from-top)",
];
