//! Results as files and as a feed. A publication is computed once for each size of the log and each contest that a
//! caller asks for. Each of its files is written and checked once, for all callers and protocols.
//!
//! A file that fails its check is not offered. The failure counts in a metric, and the log names the place in the file.
//! Nothing else is affected.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use caucus::ContestId;
use ledger::{Fault, LeafChange, Tables, View};
use parking_lot::Mutex;
use proto::v1::FeedPage;
use replica::rocks::TablesSnapshot;
use results::{Download, DownloadFault, Issuer, Moment, Publication, PublicationInfo, Visibility};
use tlog::LeafIndex;

use crate::figures::compressed::CompressedBytes;
use crate::figures::contest::{self, ContestNames};
use crate::figures::response_cache::ResponseCache;
use crate::front::problem::Problem;
use crate::process::blocking;
use crate::{Core, ReadError};

/// The largest number of leaves on one page of the feed. It is also the default.
const MAX_PAGE_LEAVES: u64 = 500;

/// The number of contests whose publication and files are kept. Each has a copy of its precincts.
const CACHED_CONTESTS: usize = 32;

const WRITE_FAILED: &str = "the page could not be written";

/// The publications, with the newest ones cached.
#[derive(Debug)]
pub(crate) struct ExportCache {
    /// Under `None` the publication of the whole election.
    by_contest: ResponseCache<Option<ContestId>, ExportSet>,
    /// One publication for each contest, all from one size of the log.
    all_contests: ResponseCache<(), Vec<Arc<ExportSet>>>,
    /// Only one file is written at a time, because checking the largest takes gigabytes of memory.
    write_lock: Arc<tokio::sync::Mutex<()>>,
}

/// The publication at one size of the log, with the files written so far.
#[derive(Debug)]
pub(crate) struct ExportSet {
    pub(crate) publication: Publication,
    pub(crate) contests: ContestNames,
    files: Mutex<BTreeMap<Download, CompressedBytes>>,
}

impl Default for ExportCache {
    fn default() -> Self {
        Self {
            by_contest: ResponseCache::with_capacity(CACHED_CONTESTS),
            all_contests: ResponseCache::default(),
            write_lock: Arc::default(),
        }
    }
}

/// The current publication from which this contest's file is made.
pub(crate) async fn export_set_for(
    core: &Arc<Core>,
    format: Download,
    contest: Option<ContestId>,
) -> Result<Arc<ExportSet>, Problem> {
    newest(core, contest.filter(|_| !format.has_all_contests())).await
}

/// The current publication of one contest, or of the whole election.
async fn newest(core: &Arc<Core>, contest: Option<ContestId>) -> Result<Arc<ExportSet>, Problem> {
    let cache = &core.api.exports.by_contest;
    let compute = async {
        let read = core
            .read_low_priority(move |core, view| ExportSet::read(core, &view.of_contest(contest)));
        let export_set = read.await?.ok_or_else(undated_error)?;
        Ok((export_set.publication.log_head.size.get(), export_set))
    };
    let size = core.applied_size().get();
    cache.get(contest, size, Duration::ZERO, compute).await
}

/// The current publications from which the files of all contests are made. They are read from one state.
pub(crate) async fn all_export_sets(
    core: &Arc<Core>,
    format: Download,
) -> Result<Vec<Arc<ExportSet>>, Problem> {
    if format.has_all_contests() {
        return Ok(vec![newest(core, None).await?]);
    }
    let compute = async {
        let read = core.read_low_priority(|core, view| {
            let views = view.contest_views()?;
            let exports = views.iter().map(|view| ExportSet::read(core, view));
            let exports: Option<Vec<ExportSet>> = exports.collect::<Result<_, _>>()?;
            Ok((view.tree_size()?.get(), exports))
        });
        let (size, exports) = read.await?;
        let exports = exports.ok_or_else(undated_error)?.into_iter();
        Ok::<_, Problem>((size, exports.map(Arc::new).collect()))
    };
    let size = core.applied_size().get();
    let cache = &core.api.exports.all_contests;
    let exports = cache.get((), size, Duration::ZERO, compute);
    Ok(Arc::unwrap_or_clone(exports.await?))
}

/// A file of an export set. It is written and checked when it is first requested.
pub(crate) async fn file(
    core: &Arc<Core>,
    export_set: &Arc<ExportSet>,
    format: Download,
) -> Result<CompressedBytes, Problem> {
    if let Some(file) = export_set.written_file(format) {
        return Ok(file);
    }
    let guard = Arc::clone(&core.api.exports.write_lock).lock_owned().await;
    // Another caller may have written the file while this one waited for the lock.
    if let Some(file) = export_set.written_file(format) {
        return Ok(file);
    }
    let core = Arc::clone(core);
    let export_set = Arc::clone(export_set);
    // The task owns the lock and caches the file, because it continues if the request is cancelled.
    let write_task = blocking::run(move || {
        let _guard = guard;
        export_set.write_file(&core, format)
    });
    let interrupted = |_panicked| ReadError::Interrupted;
    write_task.await.map_err(interrupted)?
}

/// The changes of a contest's units from leaf `cursor` on, for at most `limit` leaves. 0 means the largest page.
pub(crate) async fn feed_page(
    core: &Arc<Core>,
    contest: Option<ContestId>,
    cursor: u64,
    limit: u64,
) -> Result<FeedPage, Problem> {
    let limit = match limit {
        0 => MAX_PAGE_LEAVES,
        limit => limit.min(MAX_PAGE_LEAVES),
    };
    let export_set = newest(core, contest).await?;
    let size = export_set.publication.log_head.size.get();
    if cursor > size {
        let message = "the cursor is after the end of this node's log";
        return Err(Problem::invalid(message));
    }
    let next = cursor.saturating_add(limit).min(size);
    let leaf_count = usize::try_from(next.saturating_sub(cursor)).unwrap_or(0);
    let from = LeafIndex::new(cursor);
    let lookup = core.read_low_priority(move |_, view| {
        filter_by_contest(view, contest, view.leaf_changes_from(from, leaf_count)?)
    });
    let changes = lookup.await?;
    let publication = &export_set.publication;
    let feed_changes = results::feed_changes(&changes, &publication.roster);
    let page = results::feed::page(publication, &feed_changes, from, LeafIndex::new(next));
    let json = page.map_err(|error| {
        tracing::error!(%error, "a page of the feed could not be written");
        Problem::internal(WRITE_FAILED)
    })?;
    Ok(FeedPage {
        page: json.into(),
        cursor: next,
        tree_size: size,
    })
}

fn report_failure(core: &Core, format: Download, fault: &DownloadFault) -> Problem {
    core.metrics.exports_failed.increment(format.as_str());
    let (place, cell) = match fault {
        DownloadFault::Data(fault) => (Some(fault.place.as_str()), Some(fault.cell.as_str())),
        DownloadFault::Press(_) => (None, None),
    };
    let format = format.as_str();
    tracing::error!(format, place, cell, error = %fault, "an export failed its check and is not offered");
    let message = format!("the file failed its check and is not offered: {fault}");
    Problem::internal(message).with_code(tonic::Code::DataLoss)
}

/// Leaves out the changes of units that do not have the contest.
fn filter_by_contest<T: Tables>(
    view: &View<'_, T>,
    contest: Option<ContestId>,
    mut changes: Vec<LeafChange>,
) -> Result<Vec<LeafChange>, Fault> {
    let Some(contest) = contest else {
        return Ok(changes);
    };
    for change in &mut changes {
        for unit in std::mem::take(&mut change.units) {
            if contest::unit_contests(view, &unit.unit)?.contains(&contest) {
                change.units.push(unit);
            }
        }
    }
    Ok(changes)
}

impl ExportSet {
    fn read(core: &Core, view: &View<'_, TablesSnapshot<'_>>) -> Result<Option<Self>, Fault> {
        let contests = ContestNames::read(view)?;
        Ok(publication(core, view)?.map(|publication| Self {
            publication,
            contests,
            files: Mutex::default(),
        }))
    }

    fn written_file(&self, format: Download) -> Option<CompressedBytes> {
        self.files.lock().get(&format).cloned()
    }

    fn write_file(&self, core: &Core, format: Download) -> Result<CompressedBytes, Problem> {
        let bytes = format.write_checked(&self.publication);
        let bytes = bytes.map_err(|fault| report_failure(core, format, &fault))?;
        let file = CompressedBytes::new(bytes).map_err(|_| Problem::internal(WRITE_FAILED))?;
        self.files.lock().insert(format, file.clone());
        Ok(file)
    }
}

fn publication(
    core: &Core,
    view: &View<'_, TablesSnapshot<'_>>,
) -> Result<Option<Publication>, Fault> {
    let result = core.api.result.read(view, Visibility::Released)?;
    let Some((active, result)) = core.manifests.current(view)?.zip(result) else {
        return Ok(None);
    };
    let Some(generated_at) = Moment::from_unix(core.clock.seconds().get()) else {
        return Ok(None);
    };
    let opening_day = || Moment::from_unix(active.manifest.opens_at.get()).map(Moment::utc_day);
    let config = &core.config.publisher;
    let Some(day) = config.day.map(|day| day.0).or_else(opening_day) else {
        return Ok(None);
    };
    let or_election_id =
        |text: &Option<String>| text.clone().unwrap_or_else(|| core.whoami.election.clone());
    let issuer = Issuer {
        name: or_election_id(&config.name),
        abbreviation: or_election_id(&config.abbreviation),
        state: match &config.state {
            Some(state) => state.clone(),
            None => result.rules.title().to_owned(),
        },
    };
    let info = PublicationInfo {
        issuer,
        day,
        generated_at,
        build: format!("tally {}", files::VERSION),
    };
    Ok(Some(Publication::new(
        &result,
        result.read_rows(view)?,
        info,
    )))
}

/// There is no manifest yet, or the clock's date is out of range.
fn undated_error() -> Problem {
    Problem::unavailable("this node cannot date a publication").with_advice("use another node")
}
