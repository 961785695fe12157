//! The sentences about the national delegates of a count.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};

use crate::count::Delegates;
use crate::headline::Sentence;
use crate::id::{DistrictId, GroupId};
use crate::national::{Division, NationalDelegates, OpenSeats};
use crate::phrases::{counted_as, with_commas};
use crate::ranking::{Line, Ranking};
use crate::sde::Sde;

/// Why seats are open.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Cause<'d> {
    Tie(&'d [GroupId]),
    Threshold(Option<&'d DistrictId>),
    NoVotes(Option<&'d DistrictId>),
}

impl Ranking {
    /// Who has how many delegates, and which are open. Empty without delegates, and without a vote.
    pub fn words_of_delegates(&self, is_final: bool) -> Vec<Sentence> {
        let Some(division) = self
            .division
            .as_ref()
            .filter(|it| it.statewide.values().any(|count| *count > Sde::zero()))
        else {
            return Vec::new();
        };
        let Some(delegates) = self.delegates() else {
            let number = with_commas(&self.delegates_being_checked);
            let text = format!(
                "No delegates yet: {} being checked",
                counted_as(&number, "precinct is", "precincts are")
            );
            return vec![Sentence::new("national_being_checked", [], number, text)];
        };
        let mut holders: Vec<&Line> = self
            .lines()
            .iter()
            .filter(|it| delegates.of(&it.group) > Delegates::ZERO)
            .collect();
        holders.sort_by_key(|it| core::cmp::Reverse(delegates.of(&it.group)));
        let mut sentences =
            Vec::from_iter(self.holders_sentence(division, &delegates, &holders, is_final));
        sentences.extend(self.open_sentences(division, &delegates));
        sentences.extend(holders.into_iter().filter(|it| it.group.has_several_people()).map(|line| {
            let text = format!(
                "“{}” has the votes of several people. They are not counted by name; the party must decide",
                line.name
            );
            Sentence::new("national_unnamed", [line], String::new(), text)
        }));
        sentences
    }

    fn holders_sentence(
        &self,
        division: &Division,
        delegates: &NationalDelegates,
        lines: &[&Line],
        is_final: bool,
    ) -> Option<Sentence> {
        let (leader, rule) = (*lines.first()?, &division.rule);
        let (start, [shared_kind, sweep_kind]) = if is_final {
            ("Delegates", ["national", "takes_all"])
        } else {
            (
                "Delegates if these results stand",
                ["national_so_far", "takes_all_so_far"],
            )
        };
        let (kind, further, text) = if rule.winner(&division.statewide).is_some() {
            let votes: Sde = division.statewide.values().cloned().sum();
            let share = rule
                .takes_all?
                .percent(leader.total.floor(), votes.floor())?;
            let text = format!(
                "{} takes all {}, with {share}% of the votes",
                self.join_names([leader], ""),
                rule.total()
            );
            (sweep_kind, vec![share], text)
        } else {
            let numbers: Vec<String> = lines
                .iter()
                .map(|it| delegates.of(&it.group).to_string())
                .collect();
            let entries = lines
                .iter()
                .zip(&numbers)
                .map(|(line, number)| format!("{} {number}", self.join_names([*line], "")));
            let text = entries.collect::<Vec<_>>().join(", ");
            (shared_kind, numbers, text)
        };
        Some(Sentence {
            further,
            ..Sentence::new(
                kind,
                lines.iter().copied(),
                rule.total().to_string(),
                format!("{start}: {text}"),
            )
        })
    }

    fn open_sentences(&self, division: &Division, delegates: &NationalDelegates) -> Vec<Sentence> {
        let share = division
            .rule
            .threshold
            .map(crate::Needs::in_words)
            .unwrap_or_default();
        let sentences = open_by_cause(division, delegates)
            .into_iter()
            .map(|(cause, seats)| {
                let (kind, tied, district, text) = match cause {
                    Cause::Tie(groups) => {
                        let tied: Vec<&Line> = self
                            .lines()
                            .iter()
                            .filter(|it| groups.contains(&it.group))
                            .collect();
                        let (names, suffix) = (
                            self.join_names(tied.iter().copied(), "and"),
                            if seats == 1 { "for it" } else { "for them" },
                        );
                        (
                            "national_tied",
                            tied,
                            None,
                            format!("{names} are tied {suffix}"),
                        )
                    }
                    Cause::Threshold(id) => (
                        "national_unqualified",
                        Vec::new(),
                        id,
                        format!("nobody has {share}"),
                    ),
                    Cause::NoVotes(id) => (
                        "national_no_votes",
                        Vec::new(),
                        id,
                        "no votes are in the sums".into(),
                    ),
                };
                let location = district
                    .map(|id| format!(" in district {id}"))
                    .unwrap_or_default();
                let text = format!(
                    "{} open{location}: {text}",
                    counted_as(seats, "delegate is", "delegates are")
                );
                Sentence {
                    further: district.iter().map(ToString::to_string).collect(),
                    ..Sentence::new(kind, tied, seats.to_string(), text)
                }
            });
        sentences.collect()
    }
}

fn open_by_cause<'d>(
    division: &'d Division,
    delegates: &'d NationalDelegates,
) -> BTreeMap<Cause<'d>, u64> {
    let districts = delegates
        .districts
        .iter()
        .map(|(id, it)| (division.districts.get_key_value(id), it));
    let parts = districts.chain([(None, &delegates.at_large), (None, &delegates.leaders)]);
    let mut open: BTreeMap<Cause<'_>, u64> = BTreeMap::new();
    for (district, allocation) in parts {
        let (id, has_votes) = (
            district.map(|(id, _)| id),
            district.is_none_or(|(_, it)| it.values().any(|count| *count > Sde::zero())),
        );
        let cause = match &allocation.open {
            OpenSeats::None => continue,
            OpenSeats::Tied { groups, .. } => Cause::Tie(groups),
            OpenSeats::NobodyQualifies if has_votes => Cause::Threshold(id),
            OpenSeats::NobodyQualifies => Cause::NoVotes(id),
        };
        let seats = open.entry(cause).or_default();
        *seats = seats.saturating_add(allocation.open_seats().get());
    }
    open
}

impl Sentence {
    /// Says that open precincts can change the delegates, and perhaps who leads.
    pub fn delegates_can_change(includes_lead: bool) -> Self {
        if includes_lead {
            Self::plain(
                "lead_and_national_can_change",
                "The lead and the delegates can still change",
            )
        } else {
            Self::plain("national_can_change", "The delegates can still change")
        }
    }
}
