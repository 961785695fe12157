//! What the count leaves to the party, and the party's answers. A ruling repeats its question, so it lapses if other
//! figures raise another one.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::id::{ContestId, DistrictId, GroupId};
use crate::phrases::{count_with_noun, list_in_words};
use crate::ranking::Ranking;
use crate::rules::{ContestRules, ElectionRules, SheetRules};

/// The acts that change an outcome without changing a figure. Groups have the ids of one contest.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PartyDecisions {
    pub withdrawn: Vec<GroupId>,
    /// The oldest first. Only the first for a question counts.
    pub rulings: Vec<Ruling>,
}

/// Seats or delegates that are given together. `Display` gives the words of a ruling's text.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub enum Part {
    /// The seats of a contest that elects people.
    #[display("seats")]
    Seats,
    #[display("district {_0}")]
    District(DistrictId),
    #[display("at-large")]
    AtLarge,
    /// Pledged party leaders and elected officials.
    #[display("leaders")]
    PartyLeaders,
}

/// Seats or delegates that the count does not give to a person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartyQuestion {
    pub part: Part,
    /// Ascending: the tied groups, or one line for several people that has won them. Empty if no group qualifies.
    pub among: Vec<GroupId>,
    pub count: u64,
}

/// The party's answer to a [`PartyQuestion`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ruling {
    pub part: Part,
    /// As in the question.
    pub among: Vec<GroupId>,
    /// How many seats or delegates each group gets. None is 0.
    pub shares: BTreeMap<GroupId, u64>,
}

impl Part {
    pub fn parse(text: &str) -> Option<Self> {
        Some(match text {
            "seats" => Self::Seats,
            "at-large" => Self::AtLarge,
            "leaders" => Self::PartyLeaders,
            _ => Self::District(text.strip_prefix("district ")?.parse().ok()?),
        })
    }

    /// Its name as a heading.
    pub fn name(&self) -> String {
        match self {
            Self::Seats => "Seats".into(),
            Self::District(id) if id.is_statewide() => "The state as one district".into(),
            Self::District(id) => format!("District {id}"),
            Self::AtLarge => "At large".into(),
            Self::PartyLeaders => "Party leaders".into(),
        }
    }
}

impl PartyQuestion {
    /// `1 delegate (President, District 3), for which Ash and Elm are tied`. `rules` are those of its contest.
    pub fn in_words(&self, rules: &SheetRules) -> String {
        let is_seat = self.part == Part::Seats;
        let count = count_with_noun(self.count, if is_seat { "seat" } else { "delegate" });
        let mut places = Vec::from_iter(rules.contest_heading().map(|it| it.name.clone()));
        places.extend((!is_seat).then(|| self.part.name()));
        let place = (!places.is_empty()).then(|| format!(" ({})", places.join(", ")));
        let name = |id: &GroupId| String::from(rules.row_name(id).unwrap_or(id.as_str()));
        let names: Vec<String> = self.among.iter().map(name).collect();
        let cause = match names.as_slice() {
            [] => "for which no candidate qualifies".into(),
            [line] => format!("which “{line}” won"),
            tied => format!("for which {} are tied", list_in_words(tied, "and")),
        };
        format!("{count}{}, {cause}", place.unwrap_or_default())
    }
}

impl Ranking {
    /// Whether this ruling settles one of its questions.
    pub fn follows(&self, ruling: &Ruling) -> bool {
        let mut rulings = self.allocations().flat_map(|it| &it.rulings);
        self.tie_ruling.as_ref() == Some(ruling) || rulings.any(|it| it == ruling)
    }
}

impl ElectionRules {
    /// The rules of a listed contest. `None` names the only contest of an election that lists none.
    pub fn rules_of(&self, contest: Option<ContestId>) -> Option<&ContestRules> {
        self.contests_in_order()
            .find(|it| it.contest_heading().map(|heading| heading.id) == contest)
    }
}

impl Ruling {
    pub fn question(&self) -> PartyQuestion {
        PartyQuestion {
            part: self.part.clone(),
            among: self.among.clone(),
            count: self.shares.values().copied().fold(0, u64::saturating_add),
        }
    }

    /// Checks what does not depend on the figures. Stored logs rely on these refusals, so they must not change.
    pub fn check(&self, rules: &ContestRules) -> Result<(), String> {
        let mut groups = self.among.iter().chain(self.shares.keys());
        if let Some(id) = groups.find(|id| rules.group(id).is_none() || id.is_abstention()) {
            return Err(format!("there is no candidate `{id}`"));
        }
        let is_tie = self.among.len() > 1;
        if is_tie && !self.shares.keys().all(|id| self.among.contains(id)) {
            return Err("a tie can be broken only for those who are tied".into());
        }
        if self.part == Part::Seats {
            let is_valid = is_tie && self.shares.values().all(|it| *it == 1);
            let what = "a ruling on seats breaks a tie, and gives a candidate one seat";
            return is_valid.then_some(()).ok_or_else(|| what.into());
        }
        let parts = rules.national_rule().map_or_default(|it| it.parts());
        let has_part = parts.iter().any(|(part, _)| *part == self.part);
        let what = || format!("the contest has no delegates `{}`", self.part);
        has_part.then_some(()).ok_or_else(what)
    }
}
