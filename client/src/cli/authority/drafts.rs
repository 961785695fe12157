//! Preparation before the night: the unsigned text of a version, the chairs' keys, and the successor versions that
//! replace a lost node. The files are then carried to the authority's offline machines.

use std::path::{Path, PathBuf};

use caucus::{ElectionId, ElectionRules, Roster};
use clap::Args;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::shell;
use files::whole::{self, Access, Unfinished};
use receipt::Fingerprint;
use serde::Serialize;
use setup::Draft;
use tlog::b64;

use super::manifest::read_version;
use super::safeguards::ProtectionOptions;
use super::{embargo, immutable_files, plan};
use crate::cli::shared::{
    Advise, BundleFlags, CliError, CliResult, Exit, Output, Progress, Rows, container, file_io,
    input_files, names, trust,
};

/// Write the next version's unsigned text from an edited plan.
#[derive(Debug, Args)]
#[command(after_help = "\
Edit the plan and the files it names; this command writes version n + 1. Only differences from the
text of the previous version take effect; changes that signed acts made during the night persist.
The command lists the differences, and `tally election sign` shows them to everyone who signs.
It refuses other rules or another roster: use `tally election amend` or `tally roster`.

Example:
  tally election next --plan election.toml --bundle caucus-bundle --out version-2")]
pub(crate) struct NextVersion {
    /// The edited plan.
    #[arg(long, value_name = "FILE")]
    plan: PathBuf,
    /// The folder to write to; it must be empty or not exist yet.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    #[command(flatten)]
    trust: BundleFlags,
}

/// Make the keys and vouchers of every precinct, and the roll of their public keys.
#[derive(Debug, Args)]
#[command(after_help = "\
Run this on the offline machine that prints the cards. DIR/chairs contains every chair's secret
keys, and DIR/roll.txt their public keys for the plan. `tally key cards` prints the cards; delete
the folder when the envelopes are sealed.

Example:
  tally election chairs --election caucus-2028-ia --roster roster.txt --out sealed")]
pub(crate) struct MakeChairKeys {
    /// The election's name.
    #[arg(long, value_name = "NAME")]
    election: ElectionId,
    /// The roster file.
    #[arg(long, value_name = "FILE")]
    roster: PathBuf,
    /// The number of paper vouchers for each precinct.
    #[arg(long, value_name = "NUMBER", default_value_t = 3)]
    vouchers: u8,
    /// The folder to write to; it must not contain chairs' keys yet.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
}

/// Write the manifest versions that replace a lost node, to be signed before the night.
#[derive(Debug, Args)]
#[command(after_help = "\
One version for each node and each spare that may replace it, and after each of them every further
replacement. The authority signs them before the night like the manifest itself. None takes effect
until two administrators activate it. They are written to DIR/successors, each with its two
policies.

Example:
  tally election successors ceremony
  tally election sign ceremony/successors/2-n1-by-n4/manifest.txt --bundle ceremony --key A1.key")]
pub(crate) struct WriteSuccessors {
    /// The folder of the version that they replace, as `tally election new` or `next` wrote it.
    folder: PathBuf,
    /// How many replacements in a row to prepare.
    #[arg(id = "deep", long = "deep", value_name = "NUMBER", default_value_t = 2, value_parser = clap::value_parser!(u8).range(1..=3))]
    depth: u8,
}

pub(super) fn write_first_version(
    output: Output,
    file: &Path,
    protections: ProtectionOptions,
    folder: &Path,
) -> CliResult {
    let mut plan = plan::read(output, file, names::parse_roster, names::parse_rules)?;
    plan.rules = protections.apply(plan.rules);
    names::warn_of_unprintable_roster(&plan.roster);
    embargo::check_ends_after_opening(&plan.rules, plan.opens)
        .advise("correct `first-results` in the rule file")?;
    let now = SystemClock::start().unix();
    let draft = setup::draft(&plan, None, SystemRandom.id(), now)?;
    plan::warn_of_separate_log_keys(&draft.manifest);
    save_and_print(output, &draft, folder, Vec::new())
}

impl NextVersion {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let verified_election = trust::open_bundle(&self.trust)?;
        let previous = verified_election.election.latest_version().manifest();
        let plan = plan::read(output, &self.plan, Roster::parse, ElectionRules::parse)?;
        let plan = immutable_files::checked_plan(plan, &verified_election)?;
        let now = SystemClock::start().unix();
        let draft = setup::draft(&plan, Some(previous), SystemRandom.id(), now)?;
        let differences = setup::differences(previous, &draft.manifest);
        if differences.is_empty() {
            let what = "this plan changes nothing of the version in force";
            let advice = "edit the plan or the files that it names, then run the command again";
            return Err(CliError::usage(what).advise(advice));
        }
        save_and_print(output, &draft, &self.out, differences)
    }
}

#[derive(Serialize)]
struct ChairKeysJson<'a> {
    election: &'a str,
    units: usize,
    folder: Option<&'a str>,
    roll: Option<&'a str>,
}

impl MakeChairKeys {
    pub(crate) fn run(self, output: Output) -> CliResult {
        container::expect_persistent(&self.out)?;
        let roster = input_files::read_roster(&self.roster)?;
        let chairs = self.out.join("chairs");
        let roll_file = self.out.join("roll.txt");
        if chairs.exists() || roll_file.exists() {
            let what = format!("`{}` already contains chairs' keys", self.out.display());
            let advice = "give another folder; keys are never overwritten";
            return Err(CliError::usage(what).advise(advice));
        }
        let progress = Progress::for_precincts(output, "making the keys of", &roster);
        let unit_keys =
            setup::make_unit_keys(&self.election, &roster, self.vouchers, &mut SystemRandom)?;
        let roll = setup::make_roll(&unit_keys)?;
        let write = || {
            let added = Unfinished::begin_folder(&self.out, Access::Everyone)?;
            setup::write_chairs(&unit_keys, added.path())?;
            let file = added.path().join("roll.txt");
            whole::write_in_unfinished(&file, roll.to_string(), Access::Everyone)?;
            added.finish()
        };
        write().map_err(file_io::write_error_for(&self.out))?;
        drop(progress);
        let result = ChairKeysJson {
            election: self.election.as_str(),
            units: unit_keys.len(),
            folder: chairs.to_str(),
            roll: roll_file.to_str(),
        };
        let rows = Rows::of(&result).replace("units", "precincts", roster.real_units().count());
        output.print_result("tally.chairs/v1", &result, || rows.text())
    }
}

#[derive(Serialize)]
struct SuccessorsJson<'a> {
    folder: Option<&'a str>,
    versions: &'a [String],
}

impl WriteSuccessors {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let manifest = read_version(&self.folder)?;
        if manifest.spares.is_empty() {
            let what = "this version names no spare node, so no node can be replaced";
            return Err(CliError::usage(what).advise(
                "add `spare` lines to the plan's machines, made with `tally node keygen --spare`",
            ));
        }
        let now = SystemClock::start().unix();
        let successors = setup::successors(&manifest, self.depth, &mut SystemRandom, now)?;
        let folder = self.folder.join("successors");
        let added = Unfinished::begin_folder(&folder, Access::Everyone)
            .map_err(file_io::write_error_for(&folder))?;
        let mut versions = Vec::new();
        for successor in &successors {
            let version_folder = added.path().join(successor.name());
            setup::write_unsigned(&version_folder, &successor.manifest)?;
            versions.push(successor.name());
        }
        added.finish().map_err(file_io::write_error_for(&folder))?;
        let result = SuccessorsJson {
            folder: folder.to_str(),
            versions: &versions,
        };
        output.print_result("tally.successors/v1", &result, || versions.join("\n"))?;
        output.say(&format!(
            "{} versions written to {}; sign each with `tally election sign`",
            versions.len(),
            folder.display()
        ));
        Ok(Exit::Done)
    }
}

#[derive(Serialize)]
struct DraftJson<'a> {
    election: &'a str,
    kind: String,
    version: u64,
    text_hash: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    fingerprint: Option<String>,
    authority: String,
    folder: Option<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    differences: Vec<String>,
}

fn save_and_print(
    output: Output,
    draft: &Draft,
    folder: &Path,
    differences: Vec<String>,
) -> CliResult {
    setup::write_draft(draft, folder).map_err(file_io::write_error_for(folder))?;
    let content = &draft.manifest;
    let hash = tlog::sha256(content.text().as_bytes());
    let result = DraftJson {
        election: content.header.election.as_str(),
        kind: content.kind.to_string(),
        version: content.version,
        text_hash: b64::encode_hash(&hash),
        fingerprint: (content.version == 1).then(|| Fingerprint::of(hash).to_string()),
        authority: setup::authority_threshold_text(content),
        folder: folder.to_str(),
        differences,
    };
    output.print_result("tally.drafted/v1", &result, || Rows::of(&result).text())?;
    output.say(&format!(
        "not signed yet\nnext, on the machine of each person who signs for the authority:\n  \
         tally election sign {} --key A1.key",
        shell::quote_path(folder.join("manifest.txt")),
    ));
    Ok(Exit::Done)
}
