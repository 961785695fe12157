//! Everything that is published at one size of the log, as plain facts. It is the only input of every format.
//!
//! The code that fills a [`Publication`] only copies; it decides nothing. Two rules apply, and
//! [`crate::write_checked`] enforces them before anything is written: every unit of the roster has its row, and the
//! results are the sums of the *released* units. If a sum included a withheld unit, anyone could compute its
//! figures by subtracting the other units.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use caucus::{
    AwardByRules, Basis, ColumnId, ContestRules, CountyId, Delegates, ElectionId, ElectionRules,
    FindingCode, GroupId, Results, Roster, Score, SheetRules, Standing, Unit, UnitId, Worksheet,
    words,
};
use ledger::{Head, Mark, RemovedUnit};
use receipt::ElectionKind;
use tlog::{Hash, TreeSize};

use crate::announcement::Announcement;
use crate::day::{Day, Moment};
use crate::map::CountyMap;
use crate::place::{Level, PlaceId};
use crate::summary::OfficialStatus;

/// Everything that is published about one contest at one size of the log. For NIST's file it may also be about a whole
/// election with contests: its `rules` say which.
#[derive(Debug, Clone, PartialEq)]
pub struct Publication {
    pub election: ElectionId,
    pub title: String,
    /// Every file says if this is a rehearsal, so that it is never mistaken for the real election.
    pub mode: ElectionKind,
    pub issuer: Issuer,
    /// The day of the caucuses in the local calendar.
    pub day: Day,
    /// When the publication was created. It is an argument, because this crate reads no clock.
    pub generated_at: Moment,
    pub build: String,
    /// SHA-256 of the rule file in force.
    pub rules_hash: Hash,
    pub log_head: LogHead,
    /// Counties and units in force, without the test line.
    pub roster: Arc<Roster>,
    pub rules: ElectionRules,
    /// The groups that have withdrawn, ascending.
    pub withdrawn_groups: Vec<GroupId>,
    /// Every unit of the roster, ascending by id.
    pub units: Vec<UnitRow>,
    /// The units that were closed or merged, ascending by id.
    pub removed_units: Vec<RemovedUnit>,
    /// The sums of the released units without the test line, on every basis.
    pub results: BTreeMap<Basis, Results>,
    /// National delegates, on every basis that has them, in the order of the rules.
    pub national_delegates: BTreeMap<Basis, Vec<NationalRow>>,
    /// By part, the national delegates that no row has because they are in doubt.
    pub national_in_doubt: BTreeMap<String, Delegates>,
    pub official: OfficialStatus,
    /// When two publishers certified the results, according to themselves.
    pub certified_at: Option<Moment>,
    /// The outcome of each contest. Under an embargo there is none.
    pub outcomes: Vec<Announcement>,
    /// The counties' FIPS codes, if they are those of one US state.
    pub county_map: Option<CountyMap>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Issuer {
    pub name: String,
    pub abbreviation: String,
    pub state: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LogHead {
    pub size: TreeSize,
    pub root: Hash,
}

#[derive(Debug, Clone, PartialEq)]
pub struct UnitRow {
    pub unit: UnitId,
    pub standing: Standing,
    /// Whether it has no report because registrars have voided it.
    pub is_voided: bool,
    pub marks: BTreeSet<Mark>,
    /// Its findings: errors, and facts worth knowing.
    pub findings: BTreeSet<FindingCode>,
    pub report: ShownReport,
}

/// What is shown of a unit's sheet. A withheld report has no field for figures, so they cannot be published
/// by mistake.
#[derive(Debug, Clone, PartialEq)]
pub enum ShownReport {
    /// The unit has no current report.
    NotReported,
    /// The unit has a current report, and its figures are not released.
    Withheld(Head),
    Released(Head, Box<Figures>),
}

#[derive(Debug, Clone, PartialEq)]
pub struct Figures {
    pub worksheet: Worksheet,
    /// The worth of the reported delegates.
    pub sde: UnitSdes,
    pub recomputed_award: AwardByRules,
    /// Empty in a count, which has nothing to recompute.
    pub recomputed_sde: UnitSdes,
}

/// The worth of a unit's results, ascending by group. A map would take over a kilobyte for each unit, even with two
/// groups.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct UnitSdes(Box<[(GroupId, Score)]>);

impl UnitSdes {
    pub fn get(&self, group: &GroupId) -> Option<&Score> {
        let index = self.0.binary_search_by(|(id, _)| id.cmp(group)).ok()?;
        self.0.get(index).map(|(_, sde)| sde)
    }
}

impl From<BTreeMap<GroupId, Score>> for UnitSdes {
    fn from(sdes: BTreeMap<GroupId, Score>) -> Self {
        Self(sdes.into_iter().collect())
    }
}

/// One group's national delegates in one part of the delegation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NationalRow {
    /// The part, as the rules name it: a district's id, `at-large`, `leaders`.
    pub category: String,
    pub group: GroupId,
    pub delegates: Delegates,
}

words! {
    /// What is shown of a unit, as a word.
    pub PublishState {
        NotReported "silent",
        /// Reported, but not shown.
        Withheld "withheld",
        Released "released",
    }
}

impl Figures {
    /// A column's number on a basis. The rules may give other delegates; all other numbers are those
    /// reported.
    pub fn number(
        &self,
        rules: &SheetRules,
        basis: Basis,
        column: ColumnId,
        group: Option<&GroupId>,
    ) -> u64 {
        let is_result = || rules.form().result_sum().columns().eq([column]);
        match group {
            Some(group) if basis == Basis::Recomputed && is_result() => {
                self.recomputed_award.by_group.get(group).get()
            }
            Some(_) | None => self.worksheet.number(column, group),
        }
    }
}

impl Publication {
    /// How official the results are, as data files state it. They call results unofficial while a part of them is withheld.
    pub(crate) const fn file_status(&self) -> &'static str {
        match self.official {
            OfficialStatus::Withheld => OfficialStatus::Unofficial.as_str(),
            other @ (OfficialStatus::Unofficial
            | OfficialStatus::Certified
            | OfficialStatus::Corrected) => other.as_str(),
        }
    }

    /// The name of its files, without their ending: the election, the contest if it is one of several, and the size of
    /// the log.
    pub(crate) fn file_stem(&self) -> String {
        let election = &self.election;
        let size = self.log_head.size;
        match self.rules.contest_heading() {
            Some(contest) => format!("{election}-{}-{size}", contest.id),
            None => format!("{election}-{size}"),
        }
    }

    /// The rows of the units that have this part of the rules on their sheet.
    pub(crate) fn units_of<'a>(
        &'a self,
        contest_rules: &'a ContestRules,
    ) -> impl Iterator<Item = &'a UnitRow> {
        let heading = contest_rules.contest_heading();
        let contest = heading.filter(|_| self.rules.has_contests());
        let units = self.unit_rows().filter(move |(unit, _)| {
            contest
                .is_none_or(|contest| self.rules.of_unit(unit).contest_rules(contest.id).is_some())
        });
        units.map(|(_, row)| row)
    }

    /// The units with their rows, ascending by id.
    pub(crate) fn unit_rows(&self) -> impl Iterator<Item = (&Unit, &UnitRow)> {
        self.roster.units().zip(&self.units)
    }

    pub(crate) fn outcome(&self, rules: &SheetRules) -> Option<&Announcement> {
        let contest = rules.contest_heading().map(|it| it.id);
        self.outcomes.iter().find(|it| it.contest == contest)
    }

    /// The cells of a table about the outcome: its words, the elected, whether it has passed, and whether it is final.
    pub(crate) fn outcome_cells(&self) -> [String; 4] {
        let Some(outcome) = self.outcome(&self.rules) else {
            return Default::default();
        };
        let elected_names = outcome.elected_names.join("; ");
        let passed = outcome.passed.map_or_default(|passed| passed.to_string());
        let is_final = outcome.is_final.to_string();
        [outcome.text(), elected_names, passed, is_final]
    }

    /// The ids that a contest's elected have in the publication's rules, if the certified outcome stands.
    pub(crate) fn certified_winners(&self, contest_rules: &ContestRules) -> Vec<GroupId> {
        let outcome = self.outcome(contest_rules);
        let ids = outcome.iter().flat_map(|it| &it.elected);
        let ids = ids.filter_map(|id| GroupId::parse(id).ok());
        if self.rules.has_contests() {
            ids.map(|id| contest_rules.group_in_report(&id)).collect()
        } else {
            ids.collect()
        }
    }

    pub(crate) fn county_or_pool_of<'a>(&'a self, unit: &'a Unit) -> PlaceId<'a> {
        let level = unit.section().map_or(Level::Pool, |_| Level::County);
        level.with_id(self.roster.area_of(unit))
    }

    /// The district of a precinct whose county lies in several.
    pub(crate) fn section_district_of(&self, unit: &Unit) -> Option<PlaceId<'_>> {
        let district = self.roster.district_if_divided(unit)?;
        Some(Level::District.with_id(district.as_str()))
    }

    pub(crate) fn fips(&self, place: PlaceId<'_>) -> Option<&'static str> {
        let id = (place.level == Level::County).then_some(place.id)?;
        let county = CountyId::parse(id).ok()?;
        self.county_map.as_ref()?.fips_code(&county)
    }
}

impl ShownReport {
    pub const fn publish_state(&self) -> PublishState {
        match self {
            Self::NotReported => PublishState::NotReported,
            Self::Withheld(_) => PublishState::Withheld,
            Self::Released(..) => PublishState::Released,
        }
    }

    pub const fn head(&self) -> Option<&Head> {
        match self {
            Self::NotReported => None,
            Self::Withheld(head) | Self::Released(head, _) => Some(head),
        }
    }

    pub fn figures(&self) -> Option<&Figures> {
        match self {
            Self::NotReported | Self::Withheld(_) => None,
            Self::Released(_, figures) => Some(figures),
        }
    }
}
