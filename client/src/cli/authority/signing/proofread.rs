//! The part of a manifest that key holders can check without technical knowledge.

use caucus::{ContestRules, ElectionRules, Roster, Telephone};
use jiff::tz::TimeZone;
use receipt::{ElectionKind, Manifest};

use crate::cli::authority::{embargo, safeguards};
use crate::cli::shared::Facts;
use crate::cli::shared::contests::{candidates, how_won_lines, with_contests};
use crate::cli::shared::delegate_plan::delegate_plans;
use crate::cli::shared::time::in_words;

const HEADING: &str = "Proofread what chairs and the public will read:";

/// The screen before a signature: first the lines in plain words, then all others.
pub(super) fn screen_text(summary: &[String], details: &[String]) -> String {
    let details = section("Technical details, for the administrator:", details);
    let sections = [summary.join("\n"), details.join("\n")];
    sections.join("\n\n").trim_start().to_owned()
}

/// The first version, with names and without ids.
pub(super) fn screen_lines(
    manifest: &Manifest,
    rules: &ElectionRules,
    roster: &Roster,
    zone: &TimeZone,
) -> Vec<String> {
    let kind = match manifest.kind {
        ElectionKind::Live => "the real election",
        ElectionKind::Rehearsal => "a REHEARSAL",
    };
    let precincts = roster.real_units().count();
    let has_test_line = roster.units().count() > precincts;
    let test_line = if has_test_line {
        ", and a test line that counts in no result"
    } else {
        ""
    };
    let names = rules.parts().map(|contest_rules| {
        let groups = contest_rules.groups().iter();
        let names: Vec<&str> = groups.map(|it| it.name.as_str()).collect();
        match contest_rules.contest() {
            Some(contest) => format!("{}:\n  {}", contest.name, names.join("\n  ")),
            None => names.join("\n"),
        }
    });
    let other_lines = rules.form().room().iter().chain(rules.form().each());
    let other_lines: Vec<&str> = other_lines.map(|it| it.name.as_str()).collect();
    let awards = |it: &ContestRules| it.award().is_some() || it.delegate_rule_of_count().is_some();
    let delegates = (!rules.parts().any(awards)).then_some("NONE, and they cannot be added later");
    let facts = Facts::default()
        .with("title", rules.title())
        .with("this_is", kind)
        .with("precincts", format!("{precincts}{test_line}"))
        .with("opens", in_words(manifest.opens, zone))
        .with("closes", in_words(manifest.closes, zone))
        .with("telephone", telephone(rules))
        .with("candidates", names.collect::<Vec<_>>().join("\n"))
        .with_nonempty("other_lines", other_lines)
        .with_nonempty("delegates", delegates);
    let mut lines = with_rule_facts(facts, rules, roster).lines();
    for plan in delegate_plans(rules, roster) {
        lines.extend(plan.lines().map(str::to_owned));
    }
    section(HEADING, &lines)
}

/// The first version, for the field `says` of the JSON output.
pub(super) fn json_lines(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    let facts = Facts::default()
        .with("title", rules.title())
        .with("telephone", telephone(rules))
        .with("candidates", candidates(rules));
    let facts = with_contests(facts, rules, roster);
    section(HEADING, &with_rule_facts(facts, rules, roster).lines())
}

pub(super) fn changes(manifest: &Manifest, differences: &[String]) -> Vec<String> {
    let heading = format!("Check what version {} changes:", manifest.version);
    section(&heading, differences)
}

fn telephone(rules: &ElectionRules) -> &str {
    rules.telephone().map_or("none", Telephone::as_str)
}

fn with_rule_facts(facts: Facts, rules: &ElectionRules, roster: &Roster) -> Facts {
    const NO_EMBARGO: &str =
        "none, and it cannot be added later: anybody can read each report at once";
    let embargo = embargo::in_words(rules);
    facts
        .with_nonempty("how_won", how_won_lines(rules, roster))
        .with("embargo", embargo.as_deref().unwrap_or(NO_EMBARGO))
        .with("safeguards", safeguards::in_words(rules))
}

fn section(heading: &str, lines: &[String]) -> Vec<String> {
    let lines = lines.iter().map(|line| format!("  {line}"));
    std::iter::once(heading.to_owned()).chain(lines).collect()
}
