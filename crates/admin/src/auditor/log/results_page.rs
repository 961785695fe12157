//! Adds the results page to an archive, so that the results stay online on any web server.
//!
//! ```text
//! index.html, assets/   the page
//! results/              its documents, two tables and the recount's `results.json`, computed from the folder's own leaves
//! results/contest/ID/   the same for each contest, if the election has several
//! results/codes/X.json  the precinct and leaf of each receipt whose code begins with X
//! check/index.html      leads from the address on the sheets to the page's search for a code
//! ```

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use assets::pages::{PageFiles, security_policy};
use caucus::{ContestId, Unit};
use files::whole::{self, Access, Unfinished};
use ledger::{Fault, Tables, View, WorthInputs};
use rayon::iter::{IntoParallelRefIterator as _, ParallelIterator as _};
use receipt::{Election, ShortCode};
use results::canvass::{PaperCounts, PaperStates};
use results::page::{
    Colours, Contests, CorrectionLog, Counties, DisputeLog, Precinct, Precincts, Totals,
};
use results::{
    Download, DownloadFault, ElectionResult, Format, Issuer, Moment, Publication, PublicationInfo,
    Visibility,
};
use serde::Serialize;
use tlog::LeafIndex;

use super::folder::{Folder, RESULTS_FOLDER};
use super::folder_bundle;
use super::verify::{State, VerifyError, verify_and_read};
use crate::page_files::uncompressed_files;

const PAGE: &str = "index.html";

const CHECK_REDIRECT: &str = "<!doctype html>\n<meta charset=\"utf-8\">\n<title>Check a receipt</title>\n\
    <meta http-equiv=\"refresh\" content=\"0; url=../index.html#check\">\n\
    <a href=\"../index.html#check\">Check a receipt</a>\n";

/// Browsers run the page's script only if a web server sends it. The script removes this text.
const OPENED_AS_FILE_NOTICE: &str = "<p id=\"from-file\">Loading the results. If you have opened this page as a file, put its folder on a web server, \
    or read <a href=\"results/press.csv\">the results as a table</a>.</p>";

#[derive(Debug, thiserror::Error)]
pub enum PageError {
    #[error("this program was built without the pages")]
    NotBuilt,
    #[error(transparent)]
    Log(#[from] VerifyError),
    #[error(transparent)]
    State(#[from] Fault),
    #[error(transparent)]
    Table(#[from] DownloadFault),
    #[error(transparent)]
    Write(#[from] io::Error),
}

/// The new documents. They replace the archive's old ones when all are written.
struct Documents<'f> {
    archive: &'f Folder,
    staging_folder: &'f Path,
}

impl Documents<'_> {
    fn write(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let file = format!("{RESULTS_FOLDER}/{name}");
        let [old, new] = [self.archive.path(), self.staging_folder].map(|it| it.join(&file));
        // An unchanged document needs no room, and keeps its time for caches and for programs that upload.
        if !self.archive.record_change(&file, bytes) {
            std::fs::create_dir_all(whole::folder_of(&new))?;
            if std::fs::hard_link(old, &new).is_ok() {
                return Ok(());
            }
        }
        whole::write_in_unfinished(&new, bytes, Access::Everyone)
    }

    fn write_json(&self, name: &str, document: &impl Serialize) -> io::Result<()> {
        self.write(&format!("{name}.json"), &serde_json::to_vec(document)?)
    }
}

/// Whether a file of the archive appears only when the whole page is written.
pub fn is_page_file(file: &str) -> bool {
    file == PAGE || file.starts_with(RESULTS_FOLDER)
}

/// Verifies the log in the folder, and writes the page with its published results.
pub fn write(folder: &Folder, election: &Election) -> Result<(), PageError> {
    let page = Unfinished::begin_folder(folder.path(), Access::Everyone)?;
    let documents = Documents {
        archive: folder,
        staging_folder: page.path(),
    };
    let (bundle, election) = folder_bundle::open_reusing(folder, election)?;
    let as_of = verify_and_read(folder, &bundle, &election, |verified, state| {
        // When the first signer cosigned the checkpoint.
        let cosigners = verified.cosignatures.cosigners.iter();
        let times = cosigners.map(|(_, time)| time.get());
        let as_of = times.min().unwrap_or_default();
        let (overviews, precincts) = rayon::join(
            || write_overviews(&documents, state, as_of),
            || write_precincts(&documents, &View::new(state)),
        );
        overviews.and(precincts).map(|()| as_of)
    })??;
    let Some(html) = PageFiles::get("board.html") else {
        page.replace_without_flush()?;
        return Err(PageError::NotBuilt);
    };
    for (name, file) in uncompressed_files().filter(|(name, _)| name.starts_with("assets/")) {
        folder.write(&name, &file)?;
    }
    let html = archive_page(&String::from_utf8_lossy(&html.data), as_of);
    folder.write("check/index.html", CHECK_REDIRECT.as_bytes())?;
    folder.record_change(PAGE, html.as_bytes());
    whole::write_in_unfinished(&page.path().join(PAGE), html, Access::Everyone)?;
    Ok(page.replace_without_flush()?)
}

/// Writes all documents but those of single precincts.
fn write_overviews(
    documents: &Documents<'_>,
    state: &State<'_>,
    as_of: u64,
) -> Result<(), PageError> {
    let view = &View::new(state);
    let mut colours = Colours::default();
    colours.update(view)?;
    let mut papers = PaperStates::default();
    papers.update(view)?;
    let history = History {
        colours,
        paper: papers.counts(),
        corrections: corrections(view)?,
        disputes: DisputeLog::read(view)?,
    };
    let Some(result) = ElectionResult::read(view, Visibility::Released)? else {
        return Ok(());
    };
    if result.rules.has_contests() {
        documents.write_json("contests", &Contests::new(&result, &history.colours))?;
    }
    let contests: Vec<_> = result.contests().map(|it| it.id()).collect();
    let write_whole_election = || {
        write_lists(documents, "", (view, &result), &history)?;
        write_codes(documents, state)
    };
    let write_contest = |contest: &Option<ContestId>| {
        let view = &view.of_contest(*contest);
        let Some(result) = &result.of_contest(*contest) else {
            return Ok(());
        };
        let prefix = contest.map_or_default(|id| format!("contest/{id}/"));
        if contest.is_some() {
            write_lists(documents, &prefix, (view, result), &history)?;
        }
        // As on a node, a table without the name of a contest is that of the first.
        let is_default = contest.is_some() && Some(contest) == contests.first();
        write_tables(documents, &prefix, is_default, (view, result), as_of)
    };
    let (whole_election, parts) = rayon::join(write_whole_election, || {
        contests.par_iter().try_for_each(write_contest)
    });
    whole_election.and(parts)
}

fn write_precincts(documents: &Documents<'_>, view: &View<'_, State<'_>>) -> Result<(), PageError> {
    let Some(worth) = WorthInputs::read(view)? else {
        return Ok(());
    };
    let removed_units = view.removed_units()?;
    let mut units: Vec<&Unit> = worth.roster.units().collect();
    units.extend(removed_units.iter().map(|it| &it.unit));
    units.par_iter().try_for_each(|unit| {
        let precinct = Precinct::read_with_worth(view, &worth, &unit.id)?;
        Ok(documents.write_json(&format!("precinct/{}", unit.id), &precinct)?)
    })
}

/// Writes the codes of all leaves about a precinct, and those of certifications with an empty precinct. They are split
/// by their first symbol, so that a phone reads few.
fn write_codes(documents: &Documents<'_>, state: &State<'_>) -> Result<(), PageError> {
    let mut files: BTreeMap<String, BTreeMap<String, (String, u64)>> = BTreeMap::new();
    for (index, (hash, unit)) in (0_u64..).zip(state.leaf_hashes_and_units()) {
        if unit.is_some() || View::new(state).is_certification(LeafIndex::new(index))? {
            let code = ShortCode::of_leaf(&hash).to_string();
            let unit = unit.map_or_default(ToString::to_string);
            let file = files.entry(code.chars().take(1).collect()).or_default();
            file.insert(code.replace('-', ""), (unit, index));
        }
    }
    for (initial, codes) in files {
        documents.write_json(&format!("codes/{initial}"), &codes)?;
    }
    Ok(())
}

/// The data that needs a pass over all leaves. All contests share one pass.
struct History {
    colours: Colours,
    paper: Option<PaperCounts>,
    corrections: CorrectionLog,
    disputes: DisputeLog,
}

/// Writes the documents of the whole election or of one contest. Their names begin with `prefix`.
fn write_lists<T: Tables>(
    documents: &Documents<'_>,
    prefix: &str,
    (view, result): (&View<'_, T>, &ElectionResult),
    history: &History,
) -> Result<(), PageError> {
    let path_of = |name: &str| format!("{prefix}{name}");
    let mut totals = Totals::new(result, &history.colours);
    totals.paper = history.paper;
    documents.write_json(&path_of("totals"), &totals)?;
    documents.write_json(&path_of("counties"), &Counties::new(result))?;
    documents.write_json(&path_of("precincts"), &Precincts::read(view, result)?)?;
    let corrections = history.corrections.newest(view, usize::MAX)?;
    documents.write_json(&path_of("corrections"), &corrections)?;
    let disputes = history.disputes.list(view, Visibility::Released)?;
    Ok(documents.write_json(&path_of("disputes"), &disputes)?)
}

/// The two tables of the default contest are also written without `prefix`.
fn write_tables<T: Tables>(
    documents: &Documents<'_>,
    prefix: &str,
    is_default: bool,
    (view, result): (&View<'_, T>, &ElectionResult),
    as_of: u64,
) -> Result<(), PageError> {
    if let Some(time) = Moment::from_unix(as_of) {
        let publication = Publication::new(result, result.read_rows(view)?, publication_info(time));
        for table in [Download::Press, Download::Data(Format::CsvWide)] {
            let name = format!("{}.csv", table.as_str());
            let bytes = table.write_checked(&publication)?;
            documents.write(&format!("{prefix}{name}"), &bytes)?;
            if is_default {
                documents.write(&name, &bytes)?;
            }
        }
        let results = Download::Data(Format::Json).write_checked(&publication)?;
        documents.write(&format!("{prefix}results.json"), &results)?;
    }
    Ok(())
}

/// An archive has only the newest checkpoint, so each change has the time that its signer states.
fn corrections<T: Tables>(view: &View<'_, T>) -> Result<CorrectionLog, Fault> {
    let mut log = CorrectionLog::default();
    for leaf in (0..view.tree_size()?.get()).map(LeafIndex::new) {
        let changes = view.unit_changes(leaf)?;
        for change in changes.iter().filter(|it| it.before.head.is_some()) {
            let leaf_change = view.leaf_changes_from(leaf, 1)?.pop();
            let claimed_time = leaf_change.and_then(|it| it.signed_at);
            log.add(view, (leaf, claimed_time.unwrap_or_default().get()), change)?;
        }
    }
    Ok(log)
}

/// The files name neither the publisher nor the day.
fn publication_info(generated_at: Moment) -> PublicationInfo {
    PublicationInfo {
        issuer: Issuer {
            name: String::new(),
            abbreviation: String::new(),
            state: String::new(),
        },
        day: generated_at.utc_day(),
        generated_at,
        build: String::new(),
    }
}

/// Makes the page work in any folder of a web server, and tells it that it is an archive.
fn archive_page(html: &str, as_of: u64) -> String {
    let is_for_nodes =
        |line: &&str| line.contains("rel=\"preload\"") || line.contains("rel=\"manifest\"");
    let lines: Vec<&str> = html.lines().filter(|line| !is_for_nodes(line)).collect();
    let charset = "<meta charset=\"utf-8\">";
    let head = format!(
        "{charset}\n<meta http-equiv=\"Content-Security-Policy\" content=\"{}\">\n\
         <meta name=\"tally-archive\" content=\"{as_of}\">",
        security_policy(&[])
    );
    lines
        .join("\n")
        .replacen(charset, &head, 1)
        .replacen("<body>", &format!("<body>\n{OPENED_AS_FILE_NOTICE}"), 1)
        .replace("=\"/assets/", "=\"assets/")
        .replace("/v1/exports/press", &format!("{RESULTS_FOLDER}/press.csv"))
}
