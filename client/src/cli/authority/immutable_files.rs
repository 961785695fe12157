//! Keeps a later version of the manifest from naming other rules or another roster. The nodes would refuse it.

use caucus::{ElectionRules, Roster};
use receipt::Manifest;
use setup::ManifestParts;
use tlog::Hash;

use super::safeguards::{Protections, at_newest_level};
use crate::cli::shared::trust::VerifiedElection;
use crate::cli::shared::{CliError, CliResult};

/// Refuses other hashes of the rules or the roster than the version before has, and names the commands for a change.
pub(super) fn check_unchanged(previous: &Manifest, [rules, roster]: [Hash; 2]) -> CliResult<()> {
    let (file, remedies) = if previous.rules_hash != rules {
        let remedies = [
            "`tally election amend` corrects names, the title and the telephone number, and adds a candidate",
            "`tally roster withdraw` withdraws a candidate",
        ];
        ("rules", remedies)
    } else if previous.roster.hash != roster {
        let remedies = [
            "`tally roster` adds, closes and merges precincts",
            "`tally election amend` corrects the names of precincts and counties",
        ];
        ("roster", remedies)
    } else {
        return Ok(());
    };
    let what = format!("a later version cannot change the {file}");
    let why = format!("any other change of the {file} needs a new election, with new cards");
    let failure = CliError::usage(what).why_each(remedies).why(why);
    Err(failure.advise(format!(
        "copy `{file}.txt` from the bundle over the edited file, then use one of these commands"
    )))
}

/// As [`check_unchanged`], for a plan. If its files differ only by the recorded amendments, or lack the protections that
/// `tally election new` has added, the signed ones take their place.
pub(super) fn checked_plan(
    mut plan: ManifestParts,
    verified_election: &VerifiedElection,
) -> CliResult<ManifestParts> {
    let latest = verified_election.election.latest_version();
    let text = |hash: &Hash| std::str::from_utf8(verified_election.bundle.files.get(hash)?).ok();
    if let Some(Ok(original)) = text(&latest.manifest().rules_hash).map(ElectionRules::parse) {
        let protected_rules = Protections::of(&original).apply(plan.rules.clone());
        let adds_embargo = plan.rules.has_embargo() && !original.has_embargo();
        let adds_safeguards = (plan.rules.has_safeguards(), plan.rules.rule_level())
            > (original.has_safeguards(), original.rule_level());
        let is_same = [latest.rules(), &original]
            .map(at_newest_level)
            .contains(&protected_rules);
        if is_same && !adds_embargo && !adds_safeguards {
            plan.rules = original;
        }
    }
    if plan.roster == *latest.roster()
        && let Some(Ok(original)) = text(&latest.manifest().roster.hash).map(Roster::parse)
    {
        plan.roster = original;
    }
    let files = [plan.rules.to_string(), plan.roster.to_string()];
    let hashes = files.map(|file| tlog::sha256(file.as_bytes()));
    check_unchanged(latest.manifest(), hashes)?;
    Ok(plan)
}
