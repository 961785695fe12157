//! `tally log verify`: recomputes everything from the log's tiles and bundle.

use std::path::Path;

use admin::auditor::log::folder::{FileError, Folder, RESULTS};
use admin::auditor::log::folder_bundle;
use admin::auditor::log::verify::{ValidLog, VerifyError, verify};
use caucus::{ContestRules, ResultRow};
use clap::Args;
use receipt::{Bundle, Election, Fingerprint, ReceiptLevel};
use serde_json::{Value, json};
use spreadsheet::past_results::Equivalents;

use super::archive;
use super::source::{self, ActivationProof};
use crate::cli::auditor::results::{contest_totals, row_json};
use crate::cli::shared::args::{BundleFlags, NetworkAndBundleFlags};
use crate::cli::shared::{
    CliError, CliResult, Exit, Output, ReadKeyFlag, trust, warn, without_nulls,
};

/// Verify the whole log from its leaves: every signature, every rule, every total.
#[derive(Debug, Args)]
#[command(after_help = "\
The leaves are read from a folder that `tally log archive` wrote, from a web server that has such a
folder, or from the nodes. The command compares them with the tree that a majority of the nodes has
cosigned, and applies them by the same rules as the nodes. Each error names the file.

The log's own bundle is used, because it has all manifest versions. It must belong to the same
election as the one in --bundle, if that is given. Give the fingerprint as it was published before
the night: without it the bundle itself is not checked.

Exit codes: 0 if the log is valid, 10 if it is not, 11 if data or the fingerprint are missing.

Examples:
  tally log verify --from night-log --fingerprint CODE
  tally log verify --fingerprint CODE")]
pub(crate) struct VerifyLog {
    #[command(flatten)]
    source: LogSource,
}

/// Where a command reads the whole log.
#[derive(Debug, Clone, Args)]
pub(in crate::cli) struct LogSource {
    /// A folder or a web server with an archived log. Without it the nodes are asked.
    #[arg(long, value_name = "DIR|URL")]
    pub(in crate::cli) from: Option<String>,
    #[command(flatten)]
    pub(in crate::cli) remote: NetworkAndBundleFlags,
    #[command(flatten)]
    pub(in crate::cli) reader: ReadKeyFlag,
}

impl VerifyLog {
    pub(super) async fn run(self, output: Output) -> CliResult {
        let log = self.source.read(output, verify_folder).await?;
        let trust = &self.source.remote.trust;
        output.result("tally.log-verified/v1", &log.verdict_json(trust), || {
            log.describe(trust)
        })?;
        if let Some(archive) = self.source.local_folder() {
            say_what_else_is_there(output, archive);
        }
        Ok(trust.exit_after_check())
    }
}

/// A valid log does not make its archive whole, or the archive's results true.
fn say_what_else_is_there(output: Output, archive: &Path) {
    if !Folder::at(archive).bundle_path().is_dir() {
        warn(
            "the archive has no bundle, so that of --bundle was used; others cannot verify it until `tally log archive` completes it",
        );
    } else if archive.join(files::whole::UNFINISHED).exists() {
        warn("the archive is unfinished; `tally log archive` completes it");
    }
    if archive.join(RESULTS).is_dir() {
        output
            .say("not checked: the pages and files in `results`; compare their totals with these");
    }
}

impl LogSource {
    fn local_folder(&self) -> Option<&Path> {
        let from = self.from.as_deref();
        from.filter(|from| !source::is_web(from)).map(Path::new)
    }

    /// Calls `read` with a folder that has the log. A log from the network is deleted afterwards.
    pub(in crate::cli) async fn read<R>(
        &self,
        output: Output,
        read: impl FnOnce(&Path, &BundleFlags) -> CliResult<R>,
    ) -> CliResult<R> {
        let trust = &self.remote.trust;
        trust.warn_if_short_fingerprint(output);
        if let Some(folder) = self.local_folder() {
            return read(folder, trust);
        }
        let temporary = source::temporary_folder()?;
        let path = temporary.path();
        let fingerprint = source::expected_fingerprint(trust, path)?;
        let addresses = self.from.as_slice();
        let sources = source::sources(output, addresses, &self.remote.network, &self.reader)?;
        archive::download_log(path, &sources, fingerprint, ActivationProof::ByReplay).await?;
        read(path, trust)
    }
}

pub(in crate::cli) struct VerifiedLog {
    pub(in crate::cli) verified: ValidLog,
    pub(in crate::cli) election: Election,
}

impl VerifiedLog {
    pub(in crate::cli) fn verdict_json(&self, trust: &BundleFlags) -> Value {
        let verified = &self.verified;
        let rules = self.election.latest().rules();
        let row = |row: &ResultRow| row_json(rules, row);
        let contests = rules.parts().filter_map(|contest_rules| {
            let contest = contest_rules.contest()?;
            let rows: Value = self.rows_of(contest_rules).map(|row| row_json(contest_rules, &row)).collect();
            Some(json!({ "contest": contest.id.as_str(), "contest_name": contest.name, "statewide": rows }))
        });
        without_nulls(json!({
            "holds": true,
            "leaves": verified.size.get(),
            "root": verified.root.to_hex(),
            "checkpoint_size": verified.size.get(),
            "level": verified.level.as_str(),
            "signers": self.signers(),
            "manifest": verified.manifest_version,
            "pinned": trust.fingerprint.is_some(),
            "units_reported": verified.reported_units,
            "units_held": verified.held_units,
            "statewide": verified.statewide.iter().map(row).collect::<Vec<_>>(),
            "sentences": self.verdict_lines(trust),
            "contests": rules.has_contests().then(|| contests.collect::<Value>()),
        }))
    }

    pub(in crate::cli) fn describe(&self, trust: &BundleFlags) -> String {
        let verified = &self.verified;
        let mut units = self.election.latest().roster().units();
        let canary = if units.any(|unit| unit.id.is_canary()) {
            "; here the canary counts as a unit"
        } else {
            ""
        };
        format!(
            "{}\nroot {}\ncosigned by {}\n{} units reported, {} under review{canary}\n{}",
            self.verdict_lines(trust).join("\n"),
            verified.root.to_hex(),
            self.signers().join(", "),
            verified.reported_units,
            verified.held_units,
            self.totals(),
        )
    }

    /// One table, or one for each contest below its name.
    fn totals(&self) -> String {
        let tables = self.election.latest().rules().parts().map(|contest_rules| {
            let rows: Vec<ResultRow> = self.rows_of(contest_rules).collect();
            let table = contest_totals(
                contest_rules,
                &rows,
                Equivalents::Present,
                ToString::to_string,
            );
            match contest_rules.contest() {
                Some(contest) => format!("\n{} ({})\n{table}", contest.name, contest.id),
                None => table,
            }
        });
        tables.collect::<Vec<_>>().join("\n")
    }

    /// The totals of one part's candidates, with the ids that they have there.
    fn rows_of(&self, contest_rules: &ContestRules) -> impl Iterator<Item = ResultRow> {
        self.verified.statewide.iter().filter_map(|row| {
            let id_in_contest = Some(contest_rules.part_group(row.group.as_ref()?)?);
            Some(ResultRow {
                group: id_in_contest,
                ..row.clone()
            })
        })
    }

    fn signers(&self) -> Vec<&str> {
        let signers = self.verified.signers.iter();
        signers.map(|(name, _)| name.as_str()).collect()
    }

    fn verdict_lines(&self, trust: &BundleFlags) -> Vec<String> {
        let leaves = self.verified.size;
        let manifest = self.verified.manifest_version;
        let cosigners = match self.verified.level {
            ReceiptLevel::Receipt => "a majority of the nodes",
            ReceiptLevel::Final => "a final quorum of nodes and outside witnesses",
        };
        let mut sentences = vec![
            format!(
                "\u{2713} All {leaves} leaves comply with the rules, and all their signatures are valid."
            ),
            format!("\u{2713} Their root was cosigned by {cosigners}, as of manifest {manifest}."),
        ];
        let edits = self.verified.edits.iter();
        let edits = edits.map(|edit| edit.in_words(self.election.latest().rules()));
        sentences.extend(edits.map(|edit| format!("\u{2013} Amended by the authority, {edit}.")));
        if trust.fingerprint.is_none() {
            let remark = "\u{2013} No fingerprint was given: whether this is the election you mean was not checked.";
            sentences.push(remark.to_owned());
        }
        sentences
    }
}

/// Verifies an archived log with the bundle in its folder.
pub(in crate::cli) fn verify_folder(path: &Path, trust: &BundleFlags) -> CliResult<VerifiedLog> {
    let folder = Folder::at(path);
    let (bundle, election) = election_of(&folder, trust)?;
    let verified =
        verify(&folder, &bundle, &election).map_err(|error| verify_failure(path, &error))?;
    Ok(VerifiedLog { verified, election })
}

/// The election of a log. The log's own bundle is used if it has one, because it has all manifest versions. Another
/// given bundle then only says which election is expected.
pub(in crate::cli) fn election_of(
    folder: &Folder,
    trust: &BundleFlags,
) -> CliResult<(Bundle, Election)> {
    let opened = if folder.bundle_path().is_dir() || trust.bundle.is_none() {
        folder_bundle::open(folder, trust::expected_fingerprint(trust)?)
    } else {
        let saved = trust::open_bundle(trust)?;
        let fingerprint = Fingerprint::of(*saved.election.genesis());
        folder_bundle::open_with(folder, &saved.bundle, fingerprint)
            .map(|election| (saved.bundle, election))
    };
    opened.map_err(|error| verify_failure(folder.path(), &error))
}

pub(in crate::cli) fn verify_failure(path: &Path, error: &VerifyError) -> CliError {
    let failure = |exit: Exit, verdict: &str| {
        CliError::new(exit, format!("the log in `{}` {verdict}", path.display())).caused_by(error)
    };
    let unverifiable = failure(Exit::CannotVerify, "cannot be verified");
    match error {
        VerifyError::File(FileError::Unreadable { .. }) => unverifiable,
        VerifyError::NoCheckpoint => {
            unverifiable.advise("there is one when a majority of the nodes has cosigned; try again")
        }
        VerifyError::NeedsNewerBundle => {
            unverifiable.advise("`tally election bundle DIR` fetches the newest bundle")
        }
        VerifyError::NewerProgram { .. } => unverifiable.advise(trust::UPDATE_ADVICE),
        VerifyError::File(FileError::Wrong { .. })
        | VerifyError::RulesBroken { .. }
        | VerifyError::Bundle(_) => failure(Exit::Invalid, "is not valid")
            .advise("keep this log and your receipts; they prove what was changed"),
        VerifyError::Fault(_) => failure(Exit::Failed, "cannot be verified"),
    }
}
