//! Kinds of night, each with a template of its rule file.

use caucus::{Group, GroupId, Rules};

use super::column_kind::ColumnKind;
use crate::size::check_size;

/// What the precincts report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Night {
    /// Ballots and votes.
    Vote,
    /// The same, and early votes.
    EarlyVote,
    /// A parallel count by observers.
    Observers,
    /// Delegates by the rules of Nevada's Democrats in 2020.
    Nevada2020,
    /// Delegates by the rules of Iowa's Democrats in 2020.
    Iowa2020,
}

impl Night {
    /// In the order in which they are offered.
    pub const ALL: [Self; 5] = [
        Self::Vote,
        Self::EarlyVote,
        Self::Observers,
        Self::Nevada2020,
        Self::Iowa2020,
    ];

    /// The name on the command line.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Vote => "vote",
            Self::EarlyVote => "early-vote",
            Self::Observers => "observers",
            Self::Nevada2020 => "nevada-2020",
            Self::Iowa2020 => "iowa-2020",
        }
    }

    /// A description for people who choose one.
    pub const fn about(self) -> &'static str {
        match self {
            Self::Vote => "a straw poll or a party-run vote: ballots cast, votes",
            Self::EarlyVote => {
                "the same with early votes: ballots cast, early votes, votes in the room"
            }
            Self::Observers => {
                "observers count in parallel: registered voters, ballots, rejected ballots, votes"
            }
            Self::Nevada2020 => {
                "a caucus that elects delegates by the Nevada Democratic rules of 2020"
            }
            Self::Iowa2020 => "a caucus that elects delegates by the Iowa Democratic rules of 2020",
        }
    }

    /// Whether precincts elect delegates.
    pub const fn awards(self) -> bool {
        match self {
            Self::Vote | Self::EarlyVote | Self::Observers => false,
            Self::Nevada2020 | Self::Iowa2020 => true,
        }
    }

    /// The columns of a list of precincts that it can use.
    pub const fn columns(self) -> &'static [ColumnKind] {
        use ColumnKind::{
            Convention, County, Delegates, District, Id, Name, StateDelegates, Voters,
        };
        if self.awards() {
            &[
                Name,
                Id,
                County,
                Delegates,
                Convention,
                StateDelegates,
                District,
            ]
        } else {
            &[Name, Id, County, Voters, District]
        }
    }

    const fn template(self) -> &'static str {
        match self {
            Self::Vote => include_str!("nights/vote.txt"),
            Self::EarlyVote => include_str!("nights/early-vote.txt"),
            Self::Observers => include_str!("nights/observers.txt"),
            Self::Nevada2020 => include_str!("nights/nevada-2020.txt"),
            Self::Iowa2020 => include_str!("nights/iowa-2020.txt"),
        }
    }

    /// The rules with these groups. People at a caucus may be uncommitted, so rules that award delegates
    /// have that group too.
    pub fn rules(self, mut groups: Vec<Group>) -> Result<Rules, String> {
        if self.awards() && groups.iter().all(|group| group.id.as_str() != UNCOMMITTED) {
            groups.push(Group {
                id: GroupId::parse(UNCOMMITTED).map_err(|error| error.to_string())?,
                name: "Uncommitted".to_owned(),
            });
        }
        groups.sort_by(|one, other| one.id.cmp(&other.id));
        let lines = groups
            .iter()
            .map(|group| format!("group {} {}\n", group.id, group.name));
        let text: String = std::iter::once(self.template().to_owned())
            .chain(lines)
            .collect();
        let rules = Rules::parse(&text).map_err(|error| error.what)?;
        check_size(&rules).map_err(|error| error.to_string())?;
        Ok(rules)
    }
}

const UNCOMMITTED: &str = "uncommitted";

#[cfg(test)]
mod tests {
    use super::*;
    use crate::import::groups;

    fn rules(night: Night) -> Rules {
        let names = ["Joe Biden", "Bernie Sanders"].map(str::to_owned);
        night.rules(groups(&names).unwrap()).unwrap()
    }

    #[test]
    fn every_kind_of_night_has_rules() {
        for night in Night::ALL {
            let rules = rules(night);
            assert_eq!(rules.award().is_some(), night.awards(), "{night:?}");
            let groups: Vec<&str> = rules
                .groups()
                .iter()
                .map(|group| group.id.as_str())
                .collect();
            let expected: &[&str] = if night.awards() {
                &["biden", "sanders", "uncommitted"]
            } else {
                &["biden", "sanders"]
            };
            assert_eq!(groups, expected, "{night:?}");
        }
    }

    /// The template awards delegates as the program's built-in rules do.
    #[test]
    fn iowa_2020_awards_as_it_did() {
        let (rules, before) = (rules(Night::Iowa2020), Rules::iowa_2020());
        let award = |rules: &Rules| {
            let text = rules.award().unwrap().to_string();
            let lines = text.lines().filter(|line| !line.starts_with("pool "));
            lines.collect::<Vec<_>>().join("\n")
        };
        assert_eq!(award(&rules), award(&before));
    }

    #[test]
    fn more_groups_than_fit_on_a_sheet_are_refused() {
        let names: Vec<String> = (1..=65)
            .map(|number| format!("Candidate {number}"))
            .collect();
        let why = Night::Vote.rules(groups(&names).unwrap()).unwrap_err();
        assert!(why.contains("at most 64"), "{why}");
    }
}
