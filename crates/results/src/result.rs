//! The result of an election at one size of the log, for one reader's rights. Pages, files, messages, previews and the
//! statement are functions of it, so they cannot disagree.
//!
//! ```text
//! ElectionResult ── Summary         the precincts, their progress, how official it is
//!       │              └─ ElectionState   what all contests share: the log, the certification, the holds
//!       └─ ContestResult ── Summary       one for each contest, also if there is only one
//!                └─ sums, doubt, ranking, delegates, announcement
//! ```
//!
//! The precincts' figures are most of the size, so they are read on demand: see `precinct_rows.rs`.

use std::borrow::Cow;
use std::ops::Deref;
use std::sync::Arc;

use caucus::{Basis, ContestId, Results};
use ledger::{Fault, Tables, View};

use crate::announcement::Announcement;
use crate::contest_result::ContestResult;
use crate::election_state::Visibility;
use crate::summary::Summary;

/// The result of a whole election, or of one contest as if the election had no other. Clones share their content.
#[derive(Debug, Clone)]
pub struct ElectionResult {
    summary: Arc<Summary>,
    contests: Vec<Arc<ContestResult>>,
}

impl Deref for ElectionResult {
    type Target = Summary;

    fn deref(&self) -> &Summary {
        &self.summary
    }
}

impl ElectionResult {
    /// The result of the contests that `view` shows. `None` before the first manifest.
    pub fn read<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
    ) -> Result<Option<Self>, Fault> {
        let Some(summary) = Summary::read(view, visibility)?.map(Arc::new) else {
            return Ok(None);
        };
        let mut contests = Vec::new();
        for view in view.contest_views()? {
            let own_summary = if summary.rules.has_contests() {
                Summary::read_with(&view, Arc::clone(&summary.state))?.map(Arc::new)
            } else {
                Some(Arc::clone(&summary))
            };
            let contest = own_summary.map(|it| ContestResult::read(&view, it));
            contests.extend(contest.transpose()?.flatten().map(Arc::new));
        }
        Ok(Some(Self { summary, contests }))
    }

    /// In the order of the paper.
    pub fn contests(&self) -> impl Iterator<Item = &Arc<ContestResult>> + Clone {
        self.contests.iter()
    }

    /// `None` if it lists several contests, whose candidates must not be compared.
    pub fn only_contest(&self) -> Option<&ContestResult> {
        self.contests
            .first()
            .map(Arc::as_ref)
            .filter(|_| !self.rules.has_contests())
    }

    /// The result of one contest, or with `None` this whole result.
    pub fn of_contest(&self, id: Option<ContestId>) -> Option<Self> {
        if id.is_none() {
            return Some(self.clone());
        }
        let contest = self.contests.iter().find(|it| it.id() == id)?;
        Some(Self {
            summary: Arc::clone(&contest.summary),
            contests: vec![Arc::clone(contest)],
        })
    }

    /// The sums on one basis. With several contests the groups have the ids that reports use.
    pub fn sums(&self, basis: Basis) -> Cow<'_, Results> {
        if let Some(contest) = self.only_contest() {
            return Cow::Borrowed(contest.sums(basis));
        }
        let parts = self
            .contests()
            .map(|it| (&*it.contest_rules, it.sums(basis).clone()));
        Cow::Owned(Results::of_parts(basis, parts))
    }

    /// The outcome of each contest that may be ranked.
    pub fn announcements(&self) -> impl Iterator<Item = &Announcement> + Clone {
        self.contests().filter_map(|it| it.announcement.as_ref())
    }
}
