//! Results as files and as a feed. A publication is computed once for each size of the log and each
//! contest that a caller asks for. Each of its files is
//! written and checked once, for all callers and protocols.
//!
//! A file that fails its check is not offered. The failure counts in a metric, and the log names the place in the file.
//! Nothing else is affected.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use caucus::ContestId;
use export::feed::Page;
use export::{Download, DownloadFault, Edition, Format, Issuer, Moment, Publication};
use ledger::{Fault, LeafChange, Tables, View};
use merkle::LeafIndex;
use telemetry::ExportFormat;

use crate::config::Publisher;
use crate::figures::Compressed;
use crate::figures::contest::{self, ContestNames};
use crate::figures::newest::Newest;
use crate::process::lock;
use crate::{Core, ReadError};

/// The largest number of leaves on one page of the feed. It is also the default.
const PAGE: u64 = 500;

/// The number of contests whose publication and files are kept. Each has a copy of its precincts.
const KEPT_CONTESTS: usize = 32;

/// The publications, with the newest ones cached.
#[derive(Debug)]
pub(crate) struct Issues {
    core: Arc<Core>,
    /// Under `None` the publication of the whole election.
    newest: Newest<Option<ContestId>, Issue>,
    /// One publication for each contest, all from one size of the log.
    together: Newest<(), Vec<Arc<Issue>>>,
    /// Only one file is written at a time, because checking the largest takes a hundred megabytes of memory.
    writing: tokio::sync::Mutex<()>,
}

/// The publication at one size of the log, with the files written so far.
#[derive(Debug)]
pub(crate) struct Issue {
    pub(crate) publication: Publication,
    supplement: export::Supplement,
    pub(crate) contests: ContestNames,
    files: Mutex<BTreeMap<Download, Compressed>>,
}

/// One page of the feed.
#[derive(Debug)]
pub(crate) struct FeedPage {
    /// The page as JSON.
    pub(crate) json: Bytes,
    /// The cursor of the next page.
    pub(crate) next: u64,
    /// The size of the log that its figures come from.
    pub(crate) size: u64,
}

/// Why a file or page is not available.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotIssued {
    /// The state cannot be read.
    #[error(transparent)]
    Read(#[from] ReadError),
    /// There is no manifest yet, or the clock's date is out of range.
    #[error("this node cannot date a publication")]
    Undated,
    /// The file failed its check.
    #[error("the file failed its check and is not offered: {0}")]
    Unsound(DownloadFault),
    /// The cursor is after the end of the log.
    #[error("the cursor is after the end of this node's log")]
    BeyondLog,
    /// The page cannot be written.
    #[error("the page could not be written")]
    Unwritten,
}

impl Issues {
    pub(crate) fn new(core: Arc<Core>) -> Self {
        Self {
            core,
            newest: Newest::at_most(KEPT_CONTESTS),
            together: Newest::default(),
            writing: tokio::sync::Mutex::default(),
        }
    }

    /// The current publication from which this contest's file is made.
    pub(crate) async fn for_file(
        &self,
        format: Download,
        contest: Option<ContestId>,
    ) -> Result<Arc<Issue>, NotIssued> {
        self.newest(contest.filter(|_| !format.has_all_contests()))
            .await
    }

    /// The current publication of one contest, or of the whole election.
    async fn newest(&self, contest: Option<ContestId>) -> Result<Arc<Issue>, NotIssued> {
        let make = async {
            let made = self
                .core
                .read_for_caller(move |core, view| Issue::read(core, &view.of_contest(contest)));
            let issue = made.await?.ok_or(NotIssued::Undated)?;
            Ok((issue.publication.log.size.get(), issue))
        };
        let size = self.core.applied_size().get();
        self.newest.get(contest, size, Duration::ZERO, make).await
    }

    /// The current publications from which the files of all contests are made. They are read from one state.
    pub(crate) async fn for_all_files(
        &self,
        format: Download,
    ) -> Result<Vec<Arc<Issue>>, NotIssued> {
        if format.has_all_contests() {
            return Ok(vec![self.newest(None).await?]);
        }
        let make = async {
            let made = self.core.read_for_caller(|core, view| {
                let views = view.contests()?;
                let issues = views.iter().map(|view| Issue::read(core, view));
                let issues: Option<Vec<Issue>> = issues.collect::<Result<_, _>>()?;
                Ok((view.tree_size()?.get(), issues))
            });
            let (size, issues) = made.await?;
            let issues = issues.ok_or(NotIssued::Undated)?.into_iter();
            Ok::<_, NotIssued>((size, issues.map(Arc::new).collect()))
        };
        let size = self.core.applied_size().get();
        let issues = self.together.get((), size, Duration::ZERO, make).await?;
        Ok(Vec::clone(&issues))
    }

    /// A file of an issue. It is written and checked when it is first requested.
    pub(crate) async fn file(
        &self,
        issue: &Arc<Issue>,
        format: Download,
    ) -> Result<Compressed, NotIssued> {
        let _turn = self.writing.lock().await;
        if let Some(file) = issue.written(format) {
            return Ok(file);
        }
        let of = Arc::clone(issue);
        let writing = crate::process::blocking::run(move || {
            format
                .checked_with(&of.publication, &of.supplement)
                .map(Compressed::new)
        });
        let written = writing.await.map_err(|_panicked| ReadError::CutShort)?;
        let file = written.map_err(|fault| self.failed(format, fault))?;
        let file = file.map_err(|_| NotIssued::Unwritten)?;
        let mut files = lock(&issue.files);
        files.insert(format, file.clone());
        Ok(file)
    }

    /// The changes of a contest's units from leaf `cursor` on, for at most `limit` leaves. 0 means the largest page.
    pub(crate) async fn page(
        &self,
        contest: Option<ContestId>,
        cursor: u64,
        limit: u64,
    ) -> Result<FeedPage, NotIssued> {
        let limit = if limit == 0 { PAGE } else { limit.min(PAGE) };
        let issue = self.newest(contest).await?;
        let size = issue.publication.log.size.get();
        if cursor > size {
            return Err(NotIssued::BeyondLog);
        }
        let next = cursor.saturating_add(limit).min(size);
        let leaves = usize::try_from(next.saturating_sub(cursor)).unwrap_or(0);
        let from = LeafIndex::new(cursor);
        let changes = self
            .core
            .read_for_caller(move |_, view| within(view, contest, view.changes(from, leaves)?))
            .await?;
        let publication = &issue.publication;
        let logged = export::logged(&changes, &publication.roster);
        let page = Page::of(publication, &logged, from, LeafIndex::new(next));
        let json = page.to_json().map_err(|error| {
            tracing::error!(%error, "a page of the feed could not be written");
            NotIssued::Unwritten
        })?;
        let json = json.into();
        Ok(FeedPage { json, next, size })
    }

    /// Counts and logs a file that failed its check.
    fn failed(&self, format: Download, fault: DownloadFault) -> NotIssued {
        self.core.metrics.exports_failed.increment(counted(format));
        let (place, cell) = match &fault {
            DownloadFault::Data(fault) => (Some(fault.place.as_str()), Some(fault.cell.as_str())),
            DownloadFault::Press(_) => (None, None),
        };
        tracing::error!(
            format = format.as_str(),
            place,
            cell,
            error = %fault,
            "an export failed its check and is not offered"
        );
        NotIssued::Unsound(fault)
    }
}

/// Leaves out the changes of units that do not have the contest.
fn within<T: Tables>(
    view: &View<'_, T>,
    contest: Option<ContestId>,
    mut changes: Vec<LeafChange>,
) -> Result<Vec<LeafChange>, Fault> {
    let Some(contest) = contest else {
        return Ok(changes);
    };
    for change in &mut changes {
        for unit in std::mem::take(&mut change.units) {
            if contest::of_unit(view, &unit.unit)?.contains(&contest) {
                change.units.push(unit);
            }
        }
    }
    Ok(changes)
}

impl Issue {
    fn read<T: Tables>(core: &Core, view: &View<'_, T>) -> Result<Option<Self>, Fault> {
        let contests = ContestNames::read(view)?;
        let supplement = export::Supplement::read(view)?;
        Ok(publication(core, view)?.map(|publication| Self {
            publication,
            supplement,
            contests,
            files: Mutex::default(),
        }))
    }

    fn written(&self, format: Download) -> Option<Compressed> {
        let files = lock(&self.files);
        files.get(&format).cloned()
    }
}

fn publication<T: Tables>(core: &Core, view: &View<'_, T>) -> Result<Option<Publication>, Fault> {
    let Some(active) = core.manifests.at(view, view.tree_size()?)? else {
        return Ok(None);
    };
    let Some(generated) = Moment::from_unix(core.clock.seconds().get()) else {
        return Ok(None);
    };
    let opens = || Moment::from_unix(active.manifest.opens.get()).map(Moment::day);
    let day = core.publisher.day.map(|day| day.0).or_else(opens);
    let Some(day) = day else { return Ok(None) };
    let Publisher {
        name,
        abbreviation,
        state,
        day: _,
        time_zone: _,
    } = &core.publisher;
    let or_election =
        |text: &Option<String>| text.clone().unwrap_or_else(|| core.whoami.election.clone());
    let issuer = Issuer {
        name: or_election(name),
        abbreviation: or_election(abbreviation),
        state: match state {
            Some(state) => state.clone(),
            None => view
                .rules()?
                .map_or_else(String::new, |it| it.title().to_owned()),
        },
    };
    Publication::of(
        view,
        Edition {
            issuer,
            day,
            generated,
            build: format!("tally {}", crate::VERSION),
        },
    )
}

fn counted(format: Download) -> ExportFormat {
    match format {
        Download::Data(Format::CsvTidy) => ExportFormat::CsvTidy,
        Download::Data(Format::CsvWide) => ExportFormat::CsvWide,
        Download::Data(Format::Json) => ExportFormat::Json,
        Download::Data(Format::Nist) => ExportFormat::Nist,
        Download::Press => ExportFormat::Press,
    }
}
