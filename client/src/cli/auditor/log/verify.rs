//! `tally log verify`: recomputes everything from the log's tiles and bundle.

use std::path::Path;

use admin::auditor::log::download::{ActivationProof, fetch_bundle};
use admin::auditor::log::folder::{BUNDLE_FOLDER, Folder, RESULTS_FOLDER};
use admin::auditor::log::folder_bundle;
use admin::auditor::log::source::LogLocation;
use admin::auditor::log::verify::{ValidLog, verify, verify_failure};
use caucus::{ContestRules, ResultRow};
use clap::Args;
use receipt::{Bundle, Election, Fingerprint, ReceiptLevel};
use serde::Serialize;
use spreadsheet::past_results::Equivalents;
use tlog::TreeSize;

use super::source;
use crate::cli::auditor::results::{RowJson, contest_totals, row_json};
use crate::cli::shared::args::{BundleFlags, NetworkAndBundleFlags};
use crate::cli::shared::{Advise, CliResult, Exit, OrFail, Output, ReadKeyFlag, trust, warn};

pub(in crate::cli) const LATER_LEAVES_WARNING: &str = "The archive has later entries than its checkpoint covers, and they were not \
    checked. An earlier copy was put over a later one, or a copy was interrupted; `tally log archive` completes it.";

/// Verify the whole log from its entries: every signature, every rule, every total.
#[derive(Debug, Args)]
#[command(after_help = "\
The entries are read from a folder that `tally log archive` wrote, from a web server that has such a
folder, or from the nodes. The command compares them with the tree that a majority of the nodes has
cosigned, and applies them by the same rules as the nodes. Each error names the file.

The log's own bundle is used, because it has all manifest versions. It must belong to the same
election as the one in --bundle, if that is given. Give the fingerprint as it was published before
the night: without it the bundle itself is not checked.

Exit codes: 0 if the log is valid, 10 if signed content is wrong, 11 if a file is missing or cut
short, if the folder has later entries than its checkpoint covers, or without a fingerprint.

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
        let (folder, bundle, election) = self.source.open(output).await?;
        let progress = source::progress(output, "verifying", &election);
        let log = verify(&folder, &bundle, &election)
            .map_err(|error| verify_failure(folder.path(), &error))?;
        drop(progress);
        let trust = &self.source.remote.bundle_flags;
        let mut verdict = Verdict::new(&log, &election, trust);
        let has_later_leaves = self.source.has_later_leaves(log.size);
        let remark = has_later_leaves.then(|| format!("\u{2013} {LATER_LEAVES_WARNING}"));
        verdict.sentences.extend(remark);
        output.print_result("tally.log-verified/v1", &verdict, || verdict.text())?;
        if let Some(archive) = self.source.local_folder() {
            say_what_else_is_there(output, archive);
        }
        let exit = trust.exit_after_check();
        if has_later_leaves {
            return Ok(Exit::CannotVerify);
        }
        Ok(exit)
    }
}

/// A valid log does not make its archive whole, or the archive's results true.
fn say_what_else_is_there(output: Output, archive: &Path) {
    if !archive.join(BUNDLE_FOLDER).is_dir() {
        warn(
            "the archive has no bundle, so that of --bundle was used; others cannot verify it until `tally log archive` completes it",
        );
    } else if archive.join(files::whole::UNFINISHED).exists() {
        warn("the archive is unfinished; `tally log archive` completes it");
    }
    if archive.join(RESULTS_FOLDER).is_dir() {
        output
            .say("not checked: the pages and files in `results`; compare their totals with these");
    }
}

impl LogSource {
    fn local_folder(&self) -> Option<&Path> {
        let from = self.from.as_deref();
        from.filter(|from| !source::is_web_address(from))
            .map(Path::new)
    }

    /// Whether the archive that was given goes on after its checkpoint of this size.
    pub(in crate::cli) fn has_later_leaves(&self, size: TreeSize) -> bool {
        let folder = self.local_folder();
        folder.is_some_and(|path| Folder::at(path).has_leaves_after(size))
    }

    /// The log, not yet verified, and its election. The log's own bundle is used if it has one, because it has all
    /// manifest versions. Another given bundle then only says which election is expected.
    pub(in crate::cli) async fn open(
        &self,
        output: Output,
    ) -> CliResult<(Folder, Bundle, Election)> {
        let trust = &self.remote.bundle_flags;
        trust.warn_if_short_fingerprint(output);
        let Some(path) = self.local_folder() else {
            return self.fetch(output).await;
        };
        let folder = std::fs::read_dir(path)
            .map(|_| Folder::at(path))
            .or_unreadable(path)
            .advise("give a folder that `tally log archive` wrote")?;
        let open_result = if folder.has_folder(BUNDLE_FOLDER) || trust.bundle.is_none() {
            folder_bundle::open(&folder, trust::expected_fingerprint(trust)?)
        } else {
            let saved = trust::open_bundle(trust)?;
            let fingerprint = Fingerprint::of(*saved.election.genesis());
            folder_bundle::open_with(&folder, &saved.bundle, fingerprint)
                .map(|election| (saved.bundle, election))
        };
        let (bundle, election) =
            open_result.map_err(|error| verify_failure(folder.path(), &error))?;
        Ok((folder, bundle, election))
    }

    async fn fetch(&self, output: Output) -> CliResult<(Folder, Bundle, Election)> {
        let fingerprint = source::expected_fingerprint(&self.remote.bundle_flags, None)?;
        let addresses = self.from.as_slice();
        let sources = source::sources(output, addresses, &self.remote.network, &self.reader)?;
        let (bundle, election) =
            fetch_bundle(&sources, fingerprint, ActivationProof::ByReplay).await?;
        let _progress = source::progress(output, "fetching", &election);
        let names: Vec<String> = sources.iter().map(LogLocation::name).collect();
        let folder = Folder::in_memory(names.join(","));
        let archive = source::download_newest(folder, &sources, &bundle, &election).await?;
        let folder = archive.folder();
        let (bundle, election) = folder_bundle::open_reusing(folder, &election)
            .map_err(|error| verify_failure(folder.path(), &error))?;
        Ok((folder.clone(), bundle, election))
    }
}

/// What a command says of a valid log.
#[derive(Serialize)]
pub(in crate::cli) struct Verdict {
    holds: bool,
    leaves: u64,
    root: String,
    checkpoint_size: u64,
    level: &'static str,
    signers: Vec<String>,
    manifest: u64,
    pinned: bool,
    units_reported: u64,
    units_held: u64,
    statewide: Vec<RowJson>,
    sentences: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    contests: Vec<ContestJson>,
    /// One table, or one for each contest below its name.
    #[serde(skip)]
    tables: Vec<String>,
}

#[derive(Serialize)]
struct ContestJson {
    contest: String,
    contest_name: String,
    statewide: Vec<RowJson>,
}

impl Verdict {
    pub(in crate::cli) fn new(log: &ValidLog, election: &Election, trust: &BundleFlags) -> Self {
        let rules = election.latest_version().rules();
        let cosigners = log.cosignatures.cosigners.iter();
        let mut contests = Vec::new();
        let mut tables = Vec::new();
        for part in rules.contests_in_order() {
            let rows = rows_of(log, part);
            let mut table = contest_totals(part, &rows, Equivalents::Present);
            if let Some(contest) = part.contest_heading() {
                table = format!("\n{} ({})\n{table}", contest.name, contest.id);
                contests.push(ContestJson {
                    contest: contest.id.to_string(),
                    contest_name: contest.name.clone(),
                    statewide: rows.iter().map(|row| row_json(part, row)).collect(),
                });
            }
            tables.push(table);
        }
        Self {
            holds: true,
            leaves: log.size.get(),
            root: log.root.to_hex(),
            checkpoint_size: log.size.get(),
            level: log.cosignatures.level.as_str(),
            signers: cosigners.map(|(name, _)| name.clone()).collect(),
            manifest: log.cosignatures.manifest_version,
            pinned: trust.fingerprint.is_some(),
            units_reported: log.reported_units,
            units_held: log.units_under_review,
            statewide: log.statewide.iter().map(|it| row_json(rules, it)).collect(),
            sentences: sentences(log, election, trust),
            contests,
            tables,
        }
    }

    pub(in crate::cli) fn text(&self) -> String {
        format!(
            "{}\nroot hash {}\nsigned by {}\n{} precincts reported, {} under review\n{}",
            self.sentences.join("\n"),
            self.root,
            self.signers.join(", "),
            self.units_reported,
            self.units_held,
            self.tables.join("\n"),
        )
    }
}

fn sentences(log: &ValidLog, election: &Election, trust: &BundleFlags) -> Vec<String> {
    let size = log.size;
    let manifest = log.cosignatures.manifest_version;
    let cosigners = match log.cosignatures.level {
        ReceiptLevel::Receipt => "a majority of the nodes",
        ReceiptLevel::Final => "a final quorum of nodes and outside witnesses",
    };
    let mut sentences = vec![
        format!(
            "\u{2713} All {size} entries of the log comply with the rules, and all their signatures are valid."
        ),
        format!(
            "\u{2713} The log was signed by {cosigners}, with the keys in version {manifest} of the manifest."
        ),
    ];
    let rules = election.latest_version().rules();
    let edits = log.amendment_edits.iter().map(|edit| edit.in_words(rules));
    sentences.extend(edits.map(|edit| format!("\u{2013} Amended by the authority, {edit}.")));
    if trust.fingerprint.is_none() {
        let remark = "\u{2013} No fingerprint was given: whether this is the election you mean was not checked.";
        sentences.push(remark.to_owned());
    }
    sentences
}

/// The totals of one part's candidates, with the ids that they have there.
fn rows_of(log: &ValidLog, part: &ContestRules) -> Vec<ResultRow> {
    let rows = log.statewide.iter().filter_map(|row| {
        Some(ResultRow {
            group: Some(part.group_in_contest(row.group.as_ref()?)?),
            ..row.clone()
        })
    });
    rows.collect()
}
