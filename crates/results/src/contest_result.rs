//! The result of one contest: its sums, the sheets in doubt, its rankings and its outcome.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use caucus::{
    Basis, ContestId, ContestRules, CountyId, DistrictId, GroupId, OpenReason, PartyDecisions,
    PoolId, Ranking, ResultRow, Results, Score, Standing, Totals, Unit, UnitKind, Worksheet,
};
use ledger::{Fault, Tables, View};

use crate::announcement::Announcement;
use crate::delegates::DelegatePart;
use crate::election_state::Visibility;
use crate::precinct_rows::current_sheet;
use crate::summary::Summary;

#[derive(Debug)]
pub struct ContestResult {
    pub(crate) summary: Arc<Summary>,
    pub contest_rules: Arc<ContestRules>,
    pub decisions: PartyDecisions,
    /// `None` for the public under an embargo that allows no part to be published.
    pub announcement: Option<Announcement>,
    reported: Results,
    recomputed: Results,
    verified: Results,
    /// Ascending by id.
    doubtful_sheets: Vec<DoubtfulSheet>,
    /// The sheets in the sums that contradict themselves, also if reviewers have accepted them.
    pub(crate) impossible_sheets: Vec<Worksheet>,
    /// Finding the closest moves takes milliseconds, and few outputs need them.
    delegate_parts: OnceLock<Vec<DelegatePart>>,
}

/// A sheet in the sums that must not decide an outcome.
#[derive(Debug)]
struct DoubtfulSheet {
    unit: Unit,
    /// What it adds to each group's total.
    worth: BTreeMap<GroupId, Score>,
    sheet: Worksheet,
}

impl Deref for ContestResult {
    type Target = Summary;

    fn deref(&self) -> &Summary {
        &self.summary
    }
}

impl ContestResult {
    /// `view` and `summary` show this contest alone.
    pub(crate) fn read<T: Tables>(
        view: &View<'_, T>,
        summary: Arc<Summary>,
    ) -> Result<Option<Self>, Fault> {
        let state = Arc::clone(&summary.state);
        let sums = |basis| match state.visibility {
            Visibility::Released => view.released_results(basis),
            Visibility::Everything => view.results_for_readers(basis),
        };
        let (Some(contest_rules), Some(reported), Some(recomputed), Some(verified)) = (
            view.contest_rules()?,
            sums(Basis::Reported)?,
            sums(Basis::Recomputed)?,
            sums(Basis::Verified)?,
        ) else {
            return Ok(None);
        };
        let mut impossible_sheets = Vec::new();
        for precinct in summary.precincts().filter(|it| it.is_impossible) {
            impossible_sheets.extend(current_sheet(view, &precinct.unit.id, &contest_rules)?);
        }
        let mut decisions = view.party_decisions()?;
        if summary.progress.unpublished > 0 {
            // A ruling names a tie in figures that this reader may not see.
            decisions.rulings.clear();
        }
        let mut contest = Self {
            impossible_sheets,
            delegate_parts: OnceLock::new(),
            doubtful_sheets: read_doubtful_sheets(view, &summary, &contest_rules)?,
            decisions,
            announcement: None,
            summary,
            contest_rules,
            reported,
            recomputed,
            verified,
        };
        if state.visibility == Visibility::Everything || !state.is_wholly_embargoed {
            let ranking = Ranking::of_contest(
                (&contest.contest_rules, &contest.roster),
                &contest.reported,
                &contest.decisions,
                contest.doubtful_sheets(),
            );
            let ranking = ranking.omitting_reports(contest.progress.unpublished > 0);
            contest.announcement = Some(Announcement::read(view, &contest, ranking)?);
        }
        Ok(Some(contest))
    }

    /// `None` in an election without contests.
    pub fn id(&self) -> Option<ContestId> {
        self.contest_rules.contest_heading().map(|it| it.id)
    }

    /// The name of the contest, or the title of an election without contests.
    pub fn name(&self) -> &str {
        let heading = self.contest_rules.contest_heading();
        heading.map_or_else(|| self.contest_rules.title(), |it| &it.name)
    }

    /// The sums without the test line.
    pub const fn sums(&self, basis: Basis) -> &Results {
        match basis {
            Basis::Reported => &self.reported,
            Basis::Recomputed => &self.recomputed,
            Basis::Verified => &self.verified,
        }
    }

    /// The ranking of the whole contest, with its national delegates. `None` without an announcement.
    pub fn ranking(&self) -> Option<&Ranking> {
        self.announcement.as_ref().map(|it| &it.ranking)
    }

    /// The table of the national delegates. Empty without any, and without a vote.
    pub fn delegate_parts(&self) -> &[DelegatePart] {
        let table = || self.ranking().map_or_default(DelegatePart::all);
        self.delegate_parts.get_or_init(table)
    }

    pub fn district_ranking(&self, id: &DistrictId) -> Option<Ranking> {
        let is_inside = |unit: &Unit| self.roster.district_of(&self.rules, unit) == Some(id);
        self.rank(self.reported.districts.get(id), is_inside)
    }

    pub fn county_ranking(&self, id: &CountyId) -> Option<Ranking> {
        let is_inside = |unit: &Unit| self.roster.is_in_county(unit, id);
        self.rank(self.reported.counties.get(id), is_inside)
    }

    pub fn pool_ranking(&self, id: &PoolId) -> Option<Ranking> {
        let is_inside = |unit: &Unit| unit.pool() == Some(id);
        self.rank(self.reported.pools.get(id), is_inside)
    }

    /// The precincts in the sums whose figures must not decide an outcome, ascending by id.
    pub fn doubtful_units(&self) -> impl Iterator<Item = &Unit> {
        self.doubtful_sheets.iter().map(|it| &it.unit)
    }

    /// The precincts that are missing, not shown, under review or in doubt.
    pub(crate) fn open_units(&self) -> impl Iterator<Item = (&Unit, OpenReason)> {
        let mut doubtful_units = self.doubtful_units().peekable();
        self.precincts().filter_map(move |it| {
            let is_doubtful = doubtful_units
                .next_if(|unit| unit.id == it.unit.id)
                .is_some();
            let reason = match it.standing {
                Standing::NotReported => OpenReason::Missing,
                _ if !it.is_shown => OpenReason::Unpublished,
                Standing::ReportedOnce | Standing::Confirmed if !is_doubtful => return None,
                Standing::UnderReview | Standing::ReportedOnce | Standing::Confirmed => {
                    OpenReason::UnderReview
                }
            };
            Some((it.unit, reason))
        })
    }

    fn rank(
        &self,
        rows: Option<&Vec<ResultRow>>,
        is_inside: impl Fn(&Unit) -> bool,
    ) -> Option<Ranking> {
        self.announcement.as_ref()?;
        let rows = rows.map_or(&[][..], Vec::as_slice);
        let rules = &self.contest_rules;
        let ranking = Ranking::of_county_or_district(rules, rows, &self.withdrawn);
        let ranking = ranking.omitting_reports(self.progress.unpublished > 0);
        let doubtful_sheets = self.doubtful_sheets().filter(|(unit, ..)| is_inside(unit));
        Some(ranking.with_doubtful_sheets(rules, doubtful_sheets))
    }

    fn doubtful_sheets(
        &self,
    ) -> impl Iterator<Item = (&Unit, &BTreeMap<GroupId, Score>, &Worksheet)> + Clone {
        let sheets = self.doubtful_sheets.iter();
        sheets.map(|it| (&it.unit, &it.worth, &it.sheet))
    }
}

fn read_doubtful_sheets<T: Tables>(
    view: &View<'_, T>,
    summary: &Summary,
    rules: &ContestRules,
) -> Result<Vec<DoubtfulSheet>, Fault> {
    let counts_ballots = rules.threshold_counts_ballots();
    let mut sheets = Vec::new();
    for precinct in summary.precincts() {
        let unit = precinct.unit;
        if (precinct.is_impossible || precinct.is_shown && counts_ballots)
            && view.is_in_doubt(unit)?
            && let Some(sheet) = current_sheet(view, &unit.id, rules)?
        {
            // Only a satellite's worth depends on other units.
            let totals = match unit.kind {
                UnitKind::Precinct { .. } => Totals::default(),
                UnitKind::Satellite { .. } => view.totals(Basis::Reported)?,
            };
            sheets.push(DoubtfulSheet {
                worth: caucus::unit_sdes(unit, &sheet, &totals, &summary.roster, rules),
                unit: unit.clone(),
                sheet,
            });
        }
    }
    Ok(sheets)
}
