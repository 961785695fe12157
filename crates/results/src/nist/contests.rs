//! The contests of the document, with their candidates and districts. An election without contests has one.

use std::cmp::Ordering;

use caucus::{
    Base, Basis, ColumnId, ContestHeading, ContestRules, Group, GroupId, Method, SheetRules,
};

use super::output::{
    OutputCandidate, OutputContest, OutputGpUnit, OutputSelection, OutputVoteCounts, PARTY_ID,
    STATE_ID, count_type, gp_id, identifier, text,
};
use super::{CONTEST_DISTRICT, other_type};
use crate::areas::{Area, area_rows};
use crate::cells::{ExportCell, area_cells, unit_group_cells};
use crate::decimal::Decimal;
use crate::place::{Level, PlaceId};
use crate::publication::{Publication, UnitRow};

pub(super) struct Contest<'a> {
    publication: &'a Publication,
    rules: &'a ContestRules,
    /// The units whose sheet has it.
    units: Vec<&'a UnitRow>,
}

impl<'a> Contest<'a> {
    /// The contests in the order of the paper.
    pub(super) fn all(publication: &'a Publication) -> Vec<Self> {
        let contest = |rules| Self {
            publication,
            rules,
            units: publication.units_of(rules).collect(),
        };
        publication.rules.contests_in_order().map(contest).collect()
    }

    /// The heading, if the publication has several contests.
    fn heading(&self) -> Option<&'a ContestHeading> {
        let has_several = self.publication.rules.has_contests();
        self.rules.contest_heading().filter(|_| has_several)
    }

    /// The place of its own district, if some units do not have it.
    fn own_district(&self) -> Option<PlaceId<'a>> {
        let is_partial = self.units.len() < self.publication.units.len();
        let heading = self.heading().filter(|_| is_partial)?;
        Some(Level::Contest.with_id(heading.id.as_str()))
    }

    fn row_id(&self, group: &Group) -> GroupId {
        match self.heading() {
            Some(_) => self.rules.group_in_report(&group.id),
            None => group.id.clone(),
        }
    }

    /// How many of its units have figures, and how many it has.
    fn unit_counts(&self) -> (u64, u64) {
        let reported = self.units.iter().filter(|it| it.report.figures().is_some());
        let count = |units: usize| u64::try_from(units).unwrap_or(u64::MAX);
        (count(reported.count()), count(self.units.len()))
    }

    /// Its own district, if it needs one.
    pub(super) fn district(&self) -> Option<OutputGpUnit<'a>> {
        let place = self.own_district()?;
        let (reported, total) = self.unit_counts();
        let units = self.units.iter();
        let units = units.map(|row| gp_id(Level::Unit.with_id(row.unit.as_str())));
        Some(OutputGpUnit {
            id: gp_id(place),
            r#type: "other",
            other_type: Some(CONTEST_DISTRICT),
            name: text(&self.heading()?.name),
            composing_gp_unit_ids: units.collect(),
            sub_units_reported: Some(reported),
            total_sub_units: Some(total),
            external_identifier: vec![identifier("state-level", place.id)],
            ..OutputGpUnit::default()
        })
    }

    pub(super) fn candidates(&self) -> Vec<OutputCandidate<'a>> {
        if self.rules.is_question() {
            return Vec::new();
        }
        let withdrawn = &self.publication.withdrawn_groups;
        let winners = self.publication.certified_winners(self.rules);
        let candidate = |group: &'a Group| {
            let id = self.row_id(group);
            // These groups are not people, so they are no party's candidates.
            let is_person = !matches!(group.id.as_str(), "other" | "uncommitted");
            OutputCandidate {
                id: format!("cand-{id}"),
                ballot_name: text(&group.name),
                party_id: (self.rules.can_lead(&group.id) && is_person).then_some(PARTY_ID),
                pre_election_status: withdrawn.contains(&id).then_some("withdrawn"),
                post_election_status: winners.contains(&id).then_some("winner"),
            }
        };
        self.rules.groups().iter().map(candidate).collect()
    }

    pub(super) fn to_output(&self, areas: &[Area<'_>]) -> OutputContest<'a> {
        let award = self.rules.award();
        let (reported, total) = self.unit_counts();
        let has_candidates = !self.rules.is_question();
        let method = self.rules.method();
        let district = self.own_district();
        let threshold = self.rules.method_in_words().pop();
        let variation = vote_variation(method, has_candidates).filter(|_| award.is_none());
        let other_variation = || match award {
            Some(_) => "caucus-alignment-viability".to_owned(),
            None => self.rules.method_in_words().join("; "),
        };
        OutputContest {
            class: if has_candidates {
                "ElectionResults.CandidateContest"
            } else {
                "ElectionResults.BallotMeasureContest"
            },
            id: match self.heading() {
                Some(heading) => format!("contest-{}", heading.id),
                None => "contest-preference".to_owned(),
            },
            name: contest_name(self.rules),
            election_district_id: district.map_or_else(|| STATE_ID.to_owned(), gp_id),
            votes_allowed: has_candidates.then(|| method.marks_per_ballot().into()),
            number_elected: (method.seats() > 1).then(|| method.seats().into()),
            passage_threshold: threshold.filter(|_| !has_candidates).map(text),
            vote_variation: variation.unwrap_or("other"),
            other_vote_variation: variation.is_none().then(other_variation),
            primary_party_ids: has_candidates.then_some([PARTY_ID]),
            sub_units_reported: reported,
            total_sub_units: total,
            contest_selection: self.selections(areas),
        }
    }

    fn selections(&self, areas: &[Area<'_>]) -> Vec<OutputSelection<'a>> {
        let rules = &self.publication.rules;
        let groups = self.rules.groups().iter();
        let ids: Vec<GroupId> = groups.clone().map(|it| self.row_id(it)).collect();
        let mut selections: Vec<_> = groups.map(|it| self.area_selection(areas, it)).collect();
        // Unit by unit, because the sheets of a large election do not fit into the processor's cache.
        for row in &self.units {
            let Some(figures) = row.report.figures() else {
                continue;
            };
            let place = Level::Unit.with_id(row.unit.as_str());
            for (selection, group) in selections.iter_mut().zip(&ids) {
                let result_sum = rules.form().result_sum();
                let result = figures.worksheet.sum_of_group(result_sum, group);
                let result = rules.award().is_none().then(|| result.to_string());
                let cells = unit_group_cells(rules, figures, group);
                let counts = vote_counts(place, cells, result);
                selection.vote_counts.extend(counts);
            }
        }
        selections
    }

    /// A selection with the sums of the areas, and without the units.
    fn area_selection(&self, areas: &[Area<'_>], group: &'a Group) -> OutputSelection<'a> {
        let id = self.row_id(group);
        let is_answer = self.rules.is_question();
        OutputSelection {
            class: if is_answer {
                "ElectionResults.BallotMeasureSelection"
            } else {
                "ElectionResults.CandidateSelection"
            },
            id: format!("sel-{id}"),
            candidate_ids: (!is_answer).then(|| [format!("cand-{id}")]),
            selection: is_answer.then(|| text(&group.name)),
            is_write_in: !is_answer && group.id.is_write_ins(),
            vote_counts: self.area_votes(areas, &id),
        }
    }

    fn area_votes(&self, areas: &[Area<'_>], group: &GroupId) -> Vec<OutputVoteCounts> {
        let mut counts = Vec::new();
        let rules = &self.publication.rules;
        let is_vote_count = rules.award().is_none();
        let areas = areas.iter().map(|area| (area.place, area.place));
        // The contest's district has all its units, so it has the sums of the state.
        let district = self.own_district().map(|place| (place, PlaceId::STATE));
        for (place, sum_place) in areas.chain(district) {
            let rows = area_rows(self.publication, Basis::Reported, sum_place).unwrap_or_default();
            if let Some(row) = rows.iter().find(|row| row.group.as_ref() == Some(group)) {
                let result = is_vote_count.then(|| row.sde.decimal(0));
                let cells = area_cells(rules, Basis::Reported, row);
                counts.extend(vote_counts(place, cells, result));
            }
        }
        counts
    }
}

/// The name of a contest, or the title of an election without contests.
pub(super) fn contest_name(rules: &SheetRules) -> &str {
    let heading = rules.contest_heading();
    heading.map_or_else(|| rules.title(), |it| &it.name)
}

/// `None` if the standard's word would lose the threshold. Only a question has a field of its own for it.
fn vote_variation(method: Method, has_candidates: bool) -> Option<&'static str> {
    let Some(threshold) = method.threshold() else {
        let is_multi_seat = method.seats() > 1;
        return Some(if is_multi_seat { "n-of-m" } else { "plurality" });
    };
    let is_simple_majority =
        method.seats() == 1 && !threshold.is_inclusive && threshold.base == Base::Votes;
    match (u128::from(threshold.share.numerator()) * 2).cmp(&threshold.share.denominator().into()) {
        Ordering::Greater if !has_candidates => Some("super-majority"),
        Ordering::Equal if is_simple_majority || !has_candidates => Some("majority"),
        Ordering::Greater | Ordering::Equal | Ordering::Less => None,
    }
}

/// One group's cells at one place, and in a count its result.
fn vote_counts(
    place: PlaceId<'_>,
    cells: Vec<ExportCell>,
    result: Option<String>,
) -> impl Iterator<Item = OutputVoteCounts> {
    let total = result.map(|count| OutputVoteCounts {
        gp_unit_id: gp_id(place),
        r#type: "total",
        other_type: None,
        round: None,
        count: Decimal(count),
    });
    let cells = cells.into_iter();
    let reported = cells.filter(|(basis, ..)| *basis == Basis::Reported);
    let reported = reported.map(move |(_, column, count)| {
        let (r#type, other_type) = count_type(other_type(&column));
        OutputVoteCounts {
            gp_unit_id: gp_id(place),
            r#type,
            other_type,
            round: match column {
                ColumnId::FIRST => Some(1),
                ColumnId::FINAL => Some(2),
                _ => None,
            },
            count: Decimal(count),
        }
    });
    reported.chain(total)
}
