//! Kinds of night, each with a template of its rule file.

use caucus::{ContestId, ElectionRules, Group, GroupId, MAX_GROUPS, SheetId};
use files::text::joined;
use setup::size::check_size;

use super::candidates::{
    groups_from_names, is_blank_ballots, is_blank_or_sum, is_question, is_write_ins,
    make_ids_ascend, shorten_ids,
};
use super::districts::District;
use super::{ColumnKind, Contest, ContestsBySheet, WinningRule};

caucus::words! {
    /// What the precincts report, in the order in which the kinds are offered.
    pub NightTemplate {
        Vote "vote",
        /// The same, and early votes.
        EarlyVote "early-vote",
        /// A parallel count by observers.
        Observers "observers",
        /// Delegates by the rules of Nevada's Democrats in 2020.
        Nevada2020 "nevada-2020",
        /// Delegates by the rules of Iowa's Democrats in 2020.
        Iowa2020 "iowa-2020",
    }
}

/// What a party chooses about its sheet, apart from the candidates.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a choice of its own")]
pub struct BallotOptions {
    /// The title of pages and guides, in place of the template's.
    pub title: Option<String>,
    pub has_blank_line: bool,
    pub has_write_ins: bool,
    /// Whether candidates stay in the given order. Otherwise they are sorted by last name.
    pub keeps_order: bool,
    /// Whether a count leaves out the numbers of ballots, and the checks that need them.
    pub has_votes_only: bool,
}

impl BallotOptions {
    /// A list with a line such as `Under Votes` gets the line for blank ballots in its place.
    fn with_blank_from<'n>(&self, mut names: impl Iterator<Item = &'n String>) -> Self {
        Self {
            has_blank_line: self.has_blank_line || names.any(|name| is_blank_ballots(name)),
            ..self.clone()
        }
    }
}

impl NightTemplate {
    pub const fn description(self) -> &'static str {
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

    pub const fn elects_delegates(self) -> bool {
        match self {
            Self::Vote | Self::EarlyVote | Self::Observers => false,
            Self::Nevada2020 | Self::Iowa2020 => true,
        }
    }

    /// The columns of a list of precincts that it can use.
    pub const fn column_kinds(self) -> &'static [ColumnKind] {
        use ColumnKind::{
            Convention, County, Delegates, District, Id, Name, StateDelegates, Voters,
        };
        if self.elects_delegates() {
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

    /// The kind of night and the ballot from which these rules were made. `None` for a form of a party's own.
    pub fn detect(rules: &ElectionRules) -> Option<(Self, BallotOptions)> {
        let form = rules.form();
        let mut total_columns = form.room_columns().iter().chain(form.per_contest_columns());
        let mut groups = rules.contests_in_order().flat_map(|it| it.groups());
        let ballot = BallotOptions {
            title: Some(rules.title().to_owned()),
            has_blank_line: total_columns.any(|it| it.id.as_str() == "rejected"),
            has_write_ins: groups.any(|it| it.id.is_write_ins()),
            keeps_order: true,
            has_votes_only: form.room_columns().is_empty(),
        };
        let makes_same_rules = |night_kind: &Self| {
            let text = if rules.has_contests() {
                night_kind.contests_form_text(&ballot)
                    + "contest a A\ngroup a A\ncontest b B\ngroup b B\n"
            } else {
                night_kind.form_text(&ballot) + "group a A\n"
            };
            ElectionRules::parse(&text)
                .is_ok_and(|it| it.form() == form && it.award() == rules.award())
        };
        let night_kind = Self::ALL.into_iter().find(makes_same_rules)?;
        Some((night_kind, ballot))
    }

    /// The template with the ballot's title and its line for blank ballots. Observers always have such a line.
    fn form_text(self, ballot: &BallotOptions) -> String {
        let adds_blank = ballot.has_blank_line && matches!(self, Self::Vote | Self::EarlyVote);
        let line = |line: &str| match (line.split_once(' '), &ballot.title) {
            (Some(("title", _)), Some(title)) => format!("title {title}\n"),
            (Some(("room" | "must" | "should", _)), _) if ballot.has_votes_only => String::new(),
            (Some(("room", _)), _) if adds_blank => {
                format!("{line}\nroom rejected Blank or rejected ballots\n")
            }
            (Some(("must", _)), _) if adds_blank => {
                format!("{}\n", line.replace(" = ", " + rejected = "))
            }
            _ => format!("{line}\n"),
        };
        self.template().lines().map(line).collect()
    }

    /// The form for several contests. A ballot may be blank in one of them, so such ballots are counted for each.
    /// If they are not counted, a contest may have fewer votes than ballots.
    fn contests_form_text(self, ballot: &BallotOptions) -> String {
        let line = |line: &str| {
            if line.starts_with("room rejected ") {
                "each rejected Blank or rejected ballots\n".to_owned()
            } else if line.starts_with("must ") && !line.contains("rejected") {
                format!("{}\n", line.replace(" = ", " <= "))
            } else {
                format!("{line}\n")
            }
        };
        self.form_text(ballot).lines().map(line).collect()
    }

    /// The rules for these candidates. People at a caucus may be uncommitted, so rules that award delegates
    /// have that group too.
    pub fn rules(
        self,
        candidates: &[String],
        ballot: &BallotOptions,
        winning_rule: WinningRule,
    ) -> Result<ElectionRules, String> {
        let takes_write_ins =
            !is_question(candidates) || candidates.iter().any(|name| is_write_ins(name));
        let write_ins = ballot.has_write_ins && takes_write_ins;
        let groups = self.groups(candidates, write_ins, ballot.keeps_order)?;
        let form = self.form_text(&ballot.with_blank_from(candidates.iter()));
        let method = winning_rule.method(&form)?;
        if self.elects_delegates() && !method.is_plurality() {
            let what = "a caucus that elects delegates has no seats and no threshold of this kind";
            return Err(what.to_owned());
        }
        let text = format!("{form}{method}{}", group_lines(groups));
        let rules = ElectionRules::parse(&text).map_err(|error| error.what)?;
        check_size(&rules).map_err(|error| error.to_string())?;
        Ok(rules)
    }

    /// The rules of a count with these contests. A question has no write-ins, unless it lists them.
    pub fn rules_of_contests(
        self,
        contests: &[Contest],
        sheets: &ContestsBySheet,
        ballot: &BallotOptions,
    ) -> Result<ElectionRules, String> {
        let default_ballot = ballot.with_blank_from(contests.iter().flat_map(|it| &it.candidates));
        let blank_by_default = default_ballot.has_blank_line || self == Self::Observers;
        let has_blank = |it: &Contest| it.has_blank_line.unwrap_or(blank_by_default);
        let form = self.contests_form_text(&BallotOptions {
            has_blank_line: contests.iter().any(has_blank),
            ..default_ballot
        });
        let mut lines = vec![form.clone()];
        for contest in contests {
            let Contest { id, name, .. } = contest;
            let candidates = &contest.candidates;
            let (omit_line, form) = if form.contains("\neach rejected ") && !has_blank(contest) {
                ("without rejected\n", form.replace("\neach rejected ", "\n"))
            } else {
                ("", form.clone())
            };
            let write_ins = candidates.iter().any(|name| is_write_ins(name))
                || ballot.has_write_ins && !is_question(candidates);
            let mut groups = self.groups(candidates, write_ins, ballot.keeps_order)?;
            if groups.len() > MAX_GROUPS {
                return Err(format!(
                    "`{name}` has more than {MAX_GROUPS} candidates with its write-ins"
                ));
            }
            shorten_ids(*id, &mut groups)?;
            let method = contest.winning_rule.method(&form);
            let method = method.map_err(|what| format!("in `{name}`, {what}"))?;
            let groups = group_lines(groups);
            lines.push(format!("contest {id} {name}\n{omit_line}{method}{groups}"));
        }
        for (sheet, ids) in sheets {
            lines.push(sheet_line(sheet, ids, contests));
        }
        let text = lines.concat();
        let rules = ElectionRules::parse(&text).map_err(|error| {
            let mut numbered_lines = (1..).zip(text.lines());
            let line = numbered_lines.find(|(number, _)| *number == error.line);
            format!("{}, at `{}`", error.what, line.map_or("", |(_, line)| line))
        })?;
        check_size(&rules).map_err(|error| error.to_string())?;
        Ok(rules)
    }

    /// The groups, in the order in which the sheet lists them.
    fn groups(
        self,
        candidates: &[String],
        has_write_ins: bool,
        keeps_order: bool,
    ) -> Result<Vec<Group>, String> {
        let names = candidates.iter().filter(|it| !is_blank_or_sum(it)).cloned();
        let (write_ins, people): (Vec<_>, Vec<_>) =
            names.partition(|name| has_write_ins && is_write_ins(name));
        let mut groups = groups_from_names(&people)?;
        if self.elects_delegates() && groups.iter().all(|group| group.id.as_str() != UNCOMMITTED) {
            groups.push(new_group(UNCOMMITTED, "Uncommitted")?);
        }
        if has_write_ins {
            let name = write_ins.first().map_or("Write-ins", String::as_str);
            groups.push(new_group("write-ins", name)?);
        }
        if keeps_order {
            make_ids_ascend(&mut groups)?;
        }
        groups.sort_by(|one, other| one.id.cmp(&other.id));
        Ok(groups)
    }
}

/// Split contests stand in brackets, and neighbouring districts of one office in the same pair.
fn sheet_line(sheet: &SheetId, ids: &[ContestId], contests: &[Contest]) -> String {
    let split_contest = |id: &ContestId| {
        let mut split = contests.iter().filter(|it| it.split_sheets.contains(sheet));
        split.find(|it| it.id == *id)
    };
    let office = |id: &ContestId| Some(District::from_name(&split_contest(id)?.name)?.shared_words);
    let office_runs =
        ids.chunk_by(|one, other| office(one).is_some() && office(one) == office(other));
    let words = office_runs.map(|run| {
        let words = joined(run, " ");
        if run.iter().any(|id| split_contest(id).is_some()) {
            format!("({words})")
        } else {
            words
        }
    });
    format!("sheet {sheet} {}\n", joined(words, " "))
}

fn group_lines(mut groups: Vec<Group>) -> String {
    groups.sort_by(|one, other| one.id.cmp(&other.id));
    let line = |group: &Group| format!("group {} {}\n", group.id, group.name);
    joined(groups.iter().map(line), "")
}

fn new_group(id: &str, name: &str) -> Result<Group, String> {
    let id = GroupId::parse(id).map_err(|error| error.to_string())?;
    let name = name.to_owned();
    Ok(Group { id, name })
}

const UNCOMMITTED: &str = "uncommitted";

#[cfg(test)]
mod tests {
    use super::*;
    use caucus::{ElectionRules, SheetRules};

    fn rules(night_kind: NightTemplate) -> ElectionRules {
        let names = ["Joe Biden", "Bernie Sanders"].map(str::to_owned);
        night_kind
            .rules(&names, &BallotOptions::default(), WinningRule::default())
            .unwrap()
    }

    #[test]
    fn every_kind_of_night_has_rules() {
        for night_kind in NightTemplate::ALL {
            let rules = rules(night_kind);
            assert_eq!(
                rules.award().is_some(),
                night_kind.elects_delegates(),
                "{night_kind:?}"
            );
            let groups: Vec<&str> = rules
                .groups()
                .iter()
                .map(|group| group.id.as_str())
                .collect();
            let expected: &[&str] = if night_kind.elects_delegates() {
                &["biden", "sanders", "uncommitted"]
            } else {
                &["biden", "sanders"]
            };
            assert_eq!(groups, expected, "{night_kind:?}");
        }
    }

    /// The template awards delegates as the program's built-in rules do.
    #[test]
    fn iowa_2020_awards_as_it_did() {
        let rules = rules(NightTemplate::Iowa2020);
        let built_in = ElectionRules::iowa_2020();
        let award = |rules: &SheetRules| {
            let text = rules.award().unwrap().to_string();
            let lines = text.lines().filter(|line| !line.starts_with("pool "));
            lines.collect::<Vec<_>>().join("\n")
        };
        assert_eq!(award(&rules), award(&built_in));
    }

    #[test]
    fn more_groups_than_fit_on_a_sheet_are_refused() {
        let names: Vec<String> = (1..=65)
            .map(|number| format!("Candidate {number}"))
            .collect();
        let why = NightTemplate::Vote
            .rules(&names, &BallotOptions::default(), WinningRule::default())
            .unwrap_err();
        assert!(why.contains("at most 64"), "{why}");
    }
}
