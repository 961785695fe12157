//! The precincts of one contest or of a whole election: the state of each, how many are in, and how official that is.

use std::collections::BTreeSet;
use std::sync::Arc;

use caucus::{ElectionRules, GroupId, Roster, Standing, Unit, UnitId};
use ledger::{Fault, Release, RemovedUnit, Tables, View};
use serde::Serialize;

use crate::election_state::{ElectionState, Visibility};

/// The part of a result that needs no sums.
#[derive(Debug)]
pub struct Summary {
    pub state: Arc<ElectionState>,
    pub rules: Arc<ElectionRules>,
    pub roster: Arc<Roster>,
    /// The groups that have withdrawn, ascending.
    pub withdrawn: Vec<GroupId>,
    pub official: OfficialStatus,
    /// If everything is shown, no precinct counts as not published.
    pub progress: Progress,
    /// How many precincts have a dispute without an answer.
    pub disputed_count: u64,
    /// The precincts whose figures contradict each other only in other contests.
    impossible_elsewhere: BTreeSet<UnitId>,
}

/// One precinct, as a result's reader sees it.
#[derive(Debug, Clone, Copy)]
pub struct PrecinctState<'r> {
    pub unit: &'r Unit,
    pub standing: Standing,
    pub release: Release,
    /// Whether it has reported, and its figures are in the sums.
    pub is_shown: bool,
    /// Whether it is shown, and its figures contradict each other, even if reviewers have accepted them.
    pub is_impossible: bool,
    pub is_test_line: bool,
    pub(crate) hold: Option<usize>,
}

impl Summary {
    /// The summary of the contests that `view` shows. `None` before the first manifest.
    pub fn read<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
    ) -> Result<Option<Self>, Fault> {
        let state = ElectionState::read(&view.of_contest(None), visibility)?;
        state.map_or(Ok(None), |state| Self::read_with(view, Arc::new(state)))
    }

    pub(crate) fn read_with<T: Tables>(
        view: &View<'_, T>,
        state: Arc<ElectionState>,
    ) -> Result<Option<Self>, Fault> {
        let (Some(roster), Some(rules)) = (view.shared_roster()?, view.shared_rules()?) else {
            return Ok(None);
        };
        let mut summary = Self {
            withdrawn: view.withdrawn_groups()?,
            disputed_count: view.precinct_counts()?.disputed,
            official: OfficialStatus::Unofficial,
            progress: Progress::default(),
            impossible_elsewhere: BTreeSet::new(),
            state,
            rules,
            roster,
        };
        let mut progress = Progress::default();
        let mut impossible_elsewhere = BTreeSet::new();
        let mut is_any_withheld = false;
        for mut precinct in summary.precincts() {
            if precinct.is_impossible && !view.has_impossible_cells(precinct.unit)? {
                impossible_elsewhere.insert(precinct.unit.id.clone());
                precinct.is_impossible = false;
            }
            progress.add(&precinct);
            is_any_withheld |= precinct.has_reported() && precinct.release == Release::Withheld;
        }
        let certification = summary.state.certification;
        summary.official = match certification.map(|it| it.has_changed_since) {
            None => OfficialStatus::Unofficial,
            Some(true) => OfficialStatus::Corrected,
            Some(false) if is_any_withheld => OfficialStatus::Withheld,
            Some(false) => OfficialStatus::Certified,
        };
        summary.progress = progress;
        summary.impossible_elsewhere = impossible_elsewhere;
        Ok(Some(summary))
    }

    /// The precincts, ascending by id. The test line is none.
    pub fn precincts(&self) -> impl Iterator<Item = PrecinctState<'_>> + Clone {
        self.units().filter(|it| !it.is_test_line)
    }

    /// The precincts and the test line, ascending by id.
    pub fn units(&self) -> impl Iterator<Item = PrecinctState<'_>> + Clone {
        let state = &*self.state;
        let has_all = self.roster.unit_count() == state.units.len();
        let units = state.whole_roster.units().zip(&state.units);
        let units = units.filter(move |(unit, _)| has_all || self.includes(unit));
        units.map(|(unit, it)| {
            let may_show =
                state.visibility == Visibility::Everything || it.release == Release::Released;
            let is_shown = may_show && it.standing != Standing::NotReported;
            PrecinctState {
                unit,
                standing: it.standing,
                release: it.release,
                is_shown,
                is_impossible: is_shown
                    && it.is_impossible
                    && !self.impossible_elsewhere.contains(&unit.id),
                is_test_line: it.is_test_line,
                hold: it.hold,
            }
        })
    }

    /// The precincts that were closed or merged, ascending by id.
    pub fn removed_units(&self) -> impl Iterator<Item = &RemovedUnit> {
        let units = self.state.removed_units.iter();
        units.filter(|it| self.includes(&it.unit))
    }

    /// The precincts that were closed without a report, ascending by id.
    pub fn closed_units(&self) -> impl Iterator<Item = &Unit> {
        let units = self.removed_units().filter(|it| it.merged_into.is_none());
        units.map(|it| &it.unit)
    }

    pub(crate) fn includes(&self, unit: &Unit) -> bool {
        let sheet = self.state.whole_rules.of_unit(unit);
        let heading = self.rules.contest_heading();
        heading.is_none_or(|it| sheet.contest_rules(it.id).is_some())
    }
}

impl PrecinctState<'_> {
    pub fn has_reported(&self) -> bool {
        self.standing != Standing::NotReported
    }
}

/// How official the results are. `Display` gives the words that people read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub enum OfficialStatus {
    /// The publishers have not certified them.
    Unofficial,
    /// They have certified these figures under these names, and withhold none.
    Certified,
    /// A figure, a name, the roster, a withdrawal or an outcome has changed since the certification.
    #[display("Corrected since certification")]
    Corrected,
    /// The results are certified, but the figures of a precinct are not published.
    #[display("Unofficial while the totals are incomplete")]
    Withheld,
}

impl OfficialStatus {
    const ALL: [Self; 4] = [
        Self::Unofficial,
        Self::Certified,
        Self::Corrected,
        Self::Withheld,
    ];

    /// The word in page documents and messages.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Unofficial => "unofficial",
            Self::Certified => "certified",
            Self::Corrected => "corrected",
            Self::Withheld => "withheld",
        }
    }

    pub fn parse(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.as_str() == word)
    }
}

/// How many precincts of an area are in each state. The test line is no precinct.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageProgress"))]
pub struct Progress {
    /// All precincts.
    pub units: u64,
    /// Without a report.
    pub not_reported: u64,
    /// Published, and verified by a second record or a review.
    pub confirmed: u64,
    /// Published, with one record.
    pub reported_once: u64,
    /// Published, and under review.
    pub under_review: u64,
    /// Reported, and not published.
    pub unpublished: u64,
    /// Of the published units: those whose figures cannot be right.
    pub impossible: u64,
}

impl Progress {
    /// How many precincts have figures in the sums.
    pub const fn included_count(&self) -> u64 {
        self.confirmed + self.reported_once + self.under_review
    }

    pub(crate) fn add(&mut self, precinct: &PrecinctState<'_>) {
        self.units += 1;
        match precinct.standing {
            Standing::NotReported => self.not_reported += 1,
            _ if !precinct.is_shown => self.unpublished += 1,
            Standing::Confirmed => self.confirmed += 1,
            Standing::ReportedOnce => self.reported_once += 1,
            Standing::UnderReview => self.under_review += 1,
        }
        self.impossible += u64::from(precinct.is_impossible);
    }
}
