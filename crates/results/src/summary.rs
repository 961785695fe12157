//! What the sums mean: who leads, how official that is, and how many precincts are in. Screens and files only print it.

use std::collections::BTreeMap;
use std::sync::Arc;

use caucus::{
    Basis, ContestRules, CountyId, DistrictId, ElectionRules, GroupId, NationalDelegates,
    OpenReason, PoolId, Ranking, ResultRow, Results, Roster, Score, SheetRules, Standing, Unit,
    UnitId, Worksheet,
};
use ledger::{Fault, Release, Tables, UnitSummary, View};
use serde::Serialize;

use crate::night::Visibility;

/// What a report adds to each group's total, and its sheet.
type SheetWithSdes = (BTreeMap<GroupId, Score>, Worksheet);

/// The summary of one contest, or of a whole election.
#[derive(Debug, Clone, PartialEq)]
pub struct Summary {
    rules: Arc<ElectionRules>,
    pub(crate) roster: Arc<Roster>,
    /// The precincts that are missing, not shown, under review or in doubt.
    pub(crate) open_units: Vec<(UnitId, OpenReason)>,
    /// `None` if nothing may be ranked: for several contests, and for the public under an embargo.
    results: Option<Results>,
    withdrawn: Vec<GroupId>,
    /// The precincts in the sums that are in doubt, with their worth.
    doubtful_units: Vec<(Unit, SheetWithSdes)>,
    official: OfficialStatus,
    progress: Progress,
}

impl Summary {
    /// The summary of the view's contest. `None` before the first manifest.
    pub fn read<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
    ) -> Result<Option<Self>, Fault> {
        let Some(roster) = view.shared_roster()? else {
            return Ok(None);
        };
        Self::from_precincts(view, visibility, &precinct_summaries(view, &roster)?)
    }

    /// One summary for each contest in the order of the paper; one in all if the election has no contests.
    pub fn of_contests<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
    ) -> Result<Vec<Self>, Fault> {
        let Some(roster) = view.shared_roster()? else {
            return Ok(Vec::new());
        };
        Self::of_contests_from(view, visibility, &precinct_summaries(view, &roster)?)
    }

    /// As [`Self::of_contests`], for a caller that has the [`precinct_summaries`] of this view.
    pub(crate) fn of_contests_from<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
        precincts: &[UnitSummary<'_>],
    ) -> Result<Vec<Self>, Fault> {
        let contests = view.contest_views()?.into_iter();
        let summaries = contests.map(|view| Self::from_precincts(&view, visibility, precincts));
        summaries.filter_map(Result::transpose).collect()
    }

    /// As [`Self::read`], for a caller that has the [`precinct_summaries`] of this view or of the whole election.
    pub fn from_precincts<T: Tables>(
        view: &View<'_, T>,
        visibility: Visibility,
        precincts: &[UnitSummary<'_>],
    ) -> Result<Option<Self>, Fault> {
        let (Some(roster), Some(rules)) = (view.shared_roster()?, view.shared_rules()?) else {
            return Ok(None);
        };
        let is_included = |id: &UnitId| view.contest().is_none() || roster.unit(id).is_some();
        let contest_units = precincts.iter().filter(|it| is_included(&it.unit.id));
        let results = match visibility {
            _ if rules.has_contests() => None,
            Visibility::Everything => view.results_for_readers(Basis::Reported)?,
            Visibility::Released if view.is_wholly_embargoed()? => None,
            Visibility::Released => view.released_results(Basis::Reported)?.map(|it| it.results),
        };
        let contest = rules.only_contest();
        let counts_ballots = contest.is_some_and(|it| it.threshold_counts_ballots());
        let mut progress = Progress::default();
        let mut doubtful_units = Vec::new();
        let mut open_units = Vec::new();
        for precinct in contest_units.clone() {
            let is_shown =
                visibility == Visibility::Everything || precinct.release == Release::Released;
            let is_impossible = is_shown && precinct.is_impossible;
            let is_impossible = is_impossible && view.has_impossible_cells(precinct.unit)?;
            progress.add_unit(precinct.standing, is_shown, is_impossible);
            let may_be_doubted = is_impossible || is_shown && counts_ballots;
            let is_doubtful =
                may_be_doubted && results.is_some() && view.is_in_doubt(precinct.unit)?;
            if is_doubtful {
                let sheet = sheet_with_sdes(view, precinct.unit, &roster, &rules)?;
                doubtful_units.extend(sheet.map(|it| (precinct.unit.clone(), it)));
            }
            let reason = match precinct.standing {
                Standing::NotReported => OpenReason::Missing,
                _ if !is_shown => OpenReason::Unpublished,
                Standing::ReportedOnce | Standing::Confirmed if !is_doubtful => continue,
                Standing::UnderReview | Standing::ReportedOnce | Standing::Confirmed => {
                    OpenReason::UnderReview
                }
            };
            open_units.push((precinct.unit.id.clone(), reason));
        }
        let mut reported_units = contest_units.filter(|it| it.standing != Standing::NotReported);
        let is_corrected = view.certification()?.map(|it| it.has_changed_since);
        let is_any_withheld = reported_units.any(|it| it.release == Release::Withheld);
        Ok(Some(Self {
            official: OfficialStatus::new(is_corrected, is_any_withheld),
            withdrawn: view.withdrawn_groups()?,
            rules,
            roster,
            open_units,
            results,
            doubtful_units,
            progress,
        }))
    }

    pub fn rules(&self) -> &ElectionRules {
        &self.rules
    }

    /// `None` in the summary of a whole election with contests.
    pub fn contest_rules(&self) -> Option<&ContestRules> {
        self.rules.only_contest().map(Arc::as_ref)
    }

    /// The sums as reported, without the test line. `None` where there is no ranking.
    pub const fn results(&self) -> Option<&Results> {
        self.results.as_ref()
    }

    pub const fn official_status(&self) -> OfficialStatus {
        self.official
    }

    /// How many precincts are in each state. If everything is shown, none counts as not published.
    pub const fn progress(&self) -> Progress {
        self.progress
    }

    /// The ranking of the whole contest. `None` for several contests, and for the public under an embargo.
    pub fn ranking(&self) -> Option<Ranking> {
        let contest = (self.contest_rules()?, &*self.roster);
        let doubtful_sheets = self.doubtful_sheets();
        let ranking =
            Ranking::of_contest(contest, self.results()?, &self.withdrawn, doubtful_sheets);
        Some(ranking.omitting_reports(self.progress.unpublished > 0))
    }

    /// The national delegates of a caucus or a count. There are none while sheets that cannot be right decide them.
    pub fn national_delegates(&self) -> Option<NationalDelegates> {
        self.ranking()?.delegates()
    }

    pub fn district_ranking(&self, id: &DistrictId) -> Option<Ranking> {
        let is_inside = |unit: &Unit| self.roster.district_of(&self.rules, unit) == Some(id);
        self.rank(self.results()?.districts.get(id), is_inside)
    }

    pub fn county_ranking(&self, id: &CountyId) -> Option<Ranking> {
        let is_inside = |unit: &Unit| self.roster.is_in_county(unit, id);
        self.rank(self.results()?.counties.get(id), is_inside)
    }

    pub fn pool_ranking(&self, id: &PoolId) -> Option<Ranking> {
        let is_inside =
            |unit: &Unit| matches!(&unit.kind, caucus::UnitKind::Satellite { pool } if pool == id);
        self.rank(self.results()?.pools.get(id), is_inside)
    }

    fn rank(
        &self,
        rows: Option<&Vec<ResultRow>>,
        is_inside: impl Fn(&Unit) -> bool,
    ) -> Option<Ranking> {
        let rows = rows.map_or(&[][..], Vec::as_slice);
        let rules = self.contest_rules()?;
        let ranking = Ranking::of_county_or_district(rules, rows, &self.withdrawn);
        let ranking = ranking.omitting_reports(self.progress.unpublished > 0);
        let doubtful_sheets = self.doubtful_sheets().filter(|(unit, ..)| is_inside(unit));
        Some(ranking.with_doubtful_sheets(rules, doubtful_sheets))
    }

    fn doubtful_sheets(
        &self,
    ) -> impl Iterator<Item = (&Unit, &BTreeMap<GroupId, Score>, &Worksheet)> + Clone {
        let units = self.doubtful_units.iter();
        units.map(|(unit, (sdes, sheet))| (unit, sdes, sheet))
    }
}

/// The state of every precinct of `roster`, without the test line.
pub fn precinct_summaries<'r, T: Tables>(
    view: &View<'_, T>,
    roster: &'r Roster,
) -> Result<Vec<UnitSummary<'r>>, Fault> {
    let mut units = view.unit_summaries(roster)?;
    units.retain(|summary| !roster.is_test_line(summary.unit));
    Ok(units)
}

/// The worth of a unit's current report.
fn sheet_with_sdes<T: Tables>(
    view: &View<'_, T>,
    unit: &Unit,
    roster: &Roster,
    rules: &SheetRules,
) -> Result<Option<SheetWithSdes>, Fault> {
    let sheet = current_sheet(view, &unit.id, rules)?;
    // Only a satellite's worth depends on other units.
    let totals = match unit.kind {
        caucus::UnitKind::Precinct { .. } => caucus::Totals::default(),
        caucus::UnitKind::Satellite { .. } => view.totals(Basis::Reported)?,
    };
    Ok(sheet.map(|sheet| {
        let sdes = caucus::unit_sdes(unit, &sheet, &totals, roster, rules);
        (sdes, sheet)
    }))
}

/// The part of a unit's current report that these rules cover.
pub fn current_sheet<T: Tables>(
    view: &View<'_, T>,
    unit: &UnitId,
    rules: &SheetRules,
) -> Result<Option<Worksheet>, Fault> {
    let current_report = view.head(unit)?;
    let sheet = current_report.map_or(Ok(None), |report| view.figures_of(&report))?;
    Ok(sheet.and_then(|it| it.of_contest(rules)))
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

    /// `is_corrected` is `None` without a certification.
    pub(crate) const fn new(is_corrected: Option<bool>, is_any_withheld: bool) -> Self {
        match is_corrected {
            None => Self::Unofficial,
            Some(true) => Self::Corrected,
            Some(false) if is_any_withheld => Self::Withheld,
            Some(false) => Self::Certified,
        }
    }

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

    pub(crate) fn add_unit(&mut self, standing: Standing, is_shown: bool, is_impossible: bool) {
        self.units += 1;
        match standing {
            Standing::NotReported => self.not_reported += 1,
            _ if !is_shown => self.unpublished += 1,
            Standing::Confirmed => self.confirmed += 1,
            Standing::ReportedOnce => self.reported_once += 1,
            Standing::UnderReview => self.under_review += 1,
        }
        self.impossible += u64::from(is_shown && is_impossible);
    }
}
