//! The part of a manifest that key holders can check without technical knowledge.

use std::path::{Path, PathBuf};

use admin::auditor::log::folder::Folder;
use caucus::{ContestRules, ElectionRules, Roster, Telephone};
use jiff::tz::TimeZone;
use receipt::{ElectionKind, Leaf, Manifest, RecoveredPrefix};

use crate::cli::auditor::log::time_zone;
use crate::cli::authority::{embargo, safeguards};
use crate::cli::shared::contests::{ContestsJson, candidates, delegate_plans, how_won_lines};
use crate::cli::shared::time::in_words;
use crate::cli::shared::{CliError, CliResult, Rows};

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
    let names = rules.contests_in_order().map(|contest_rules| {
        let groups = contest_rules.groups().iter();
        let names: Vec<&str> = groups.map(|it| it.name.as_str()).collect();
        match contest_rules.contest_heading() {
            Some(contest) => format!("{}:\n  {}", contest.name, names.join("\n  ")),
            None => names.join("\n"),
        }
    });
    let form = rules.form();
    let other_lines = form.room_columns().iter().chain(form.per_contest_columns());
    let other_lines: Vec<&str> = other_lines.map(|it| it.name.as_str()).collect();
    let awards = |it: &ContestRules| it.award().is_some() || it.delegate_rule_of_count().is_some();
    let mut rows = Rows::default()
        .row("title", rules.title())
        .row("this is", kind)
        .row("precincts", format!("{precincts}{test_line}"))
        .row("opens", in_words(manifest.opens_at, zone))
        .row("closes", in_words(manifest.closes_at, zone))
        .row("telephone", telephone(rules))
        .row("candidates", names.collect::<Vec<_>>().join("\n"));
    // An empty row would still widen the column of names.
    if !other_lines.is_empty() {
        rows = rows.row("other lines", other_lines);
    }
    if !rules.contests_in_order().any(awards) {
        rows = rows.row("delegates", "NONE, and they cannot be added later");
    }
    let mut lines = with_rule_rows(rows, rules, roster).lines();
    for plan in delegate_plans(rules, roster) {
        lines.extend(plan.lines().map(str::to_owned));
    }
    section(HEADING, &lines)
}

/// The first version, for the field `says` of the JSON output.
pub(super) fn json_lines(rules: &ElectionRules, roster: &Roster) -> Vec<String> {
    let description = ContestsJson::of(rules, roster).unwrap_or_default();
    let rows = Rows::default()
        .row("title", rules.title())
        .row("telephone", telephone(rules))
        .row("candidates", candidates(rules))
        .row("contests", description.contests)
        .row("sheets", description.sheets);
    section(HEADING, &with_rule_rows(rows, rules, roster).lines())
}

fn telephone(rules: &ElectionRules) -> &str {
    rules.telephone().map_or("none", Telephone::as_str)
}

fn with_rule_rows(rows: Rows, rules: &ElectionRules, roster: &Roster) -> Rows {
    const NO_EMBARGO: &str =
        "none, and it cannot be added later: anybody can read each report at once";
    let embargo = embargo::in_words(rules);
    rows.row("how won", how_won_lines(rules, roster))
        .row("embargo", embargo.as_deref().unwrap_or(NO_EMBARGO))
        .row("safeguards", safeguards::in_words(rules))
}

pub(super) fn section(heading: &str, lines: &[String]) -> Vec<String> {
    let lines = lines.iter().map(|line| format!("  {line}"));
    std::iter::once(heading.to_owned()).chain(lines).collect()
}

/// What the version changes. The copy of a recovered log is in `copy_flag`, or else around one of the bundles.
///
/// A recovering version lists the people whom the log has admitted. Without the copy, a signer cannot tell them from
/// keys that an administrator has added.
pub(super) fn changes(
    (previous, next): (&Manifest, &Manifest),
    copy_flag: Option<&Path>,
    bundles: &[PathBuf],
) -> CliResult<Vec<String>> {
    let Some(recovery) = &next.recovered_prefix else {
        return Ok(setup::differences(previous, next));
    };
    let read = |folder: PathBuf| recovered_leaves(&folder, recovery).map(|leaves| (folder, leaves));
    let copy = match copy_flag {
        Some(folder) => Some(read(folder.to_owned()).ok_or_else(|| {
            let folder = folder.display();
            let what = format!("`{folder}` is not the copy that this version recovers");
            CliError::invalid(what).advise("do not sign; ask the administrator for that copy")
        })?),
        None => bundles.iter().find_map(|bundle| read(bundle.join(".."))),
    };
    let Some((folder, leaves)) = copy else {
        let mut lines = setup::differences(previous, next);
        let warning = "WARNING: it is not checked whether the log has admitted the added keys; give its copy with --from";
        lines.extend((previous.keys != next.keys).then(|| warning.to_owned()));
        return Ok(lines);
    };
    let restored = Manifest {
        keys: setup::restored_keys(previous, &leaves),
        ..previous.clone()
    };
    let mut lines = setup::differences(&restored, next);
    let time_of = |entry: &Vec<u8>| Some(Leaf::parse_entry(entry).ok()?.0.header()?.time);
    let times = leaves.iter().filter_map(time_of);
    let zone = time_zone::from_folder(&folder).unwrap_or(TimeZone::UTC);
    let newest = times.max().map(|time| in_words(time, &zone));
    lines.extend(newest.map(|time| format!("the copy's newest entry was signed {time}")));
    for person in next.keys.iter().filter(|it| !previous.keys.contains(it)) {
        let role = person.role;
        let name = person.key.name();
        lines.push(if restored.keys.contains(person) {
            format!("{role} {name} is restored: the log had admitted this key")
        } else {
            format!("WARNING: {role} {name} is NEW: the log never admitted this key; sign only if you know who has it")
        });
    }
    Ok(lines)
}

/// The leaves of a folder, if they are the recovered ones.
fn recovered_leaves(folder: &Path, recovery: &RecoveredPrefix) -> Option<Vec<Vec<u8>>> {
    let leaves = Folder::at(folder).leaves().ok()?;
    (admin::recovery::root_of(&leaves) == recovery.root).then_some(leaves)
}
