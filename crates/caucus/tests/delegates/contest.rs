//! A vote whose figures, doubts and decisions a test can change. It is written out, drawn, or Minnesota's of 2016.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use caucus::{
    Cell, ColumnId, DelegateRounding, DelegateRule, Delegates, DistrictId, ElectionRules, GroupId,
    NationalDelegates, PartyDecisions, Ranking, Roster, Totals, Worksheet, allocate_national,
    unit_sdes,
};

use super::{parse_counts, results, sheet};

const FORM: &str = "room ballots Ballots\ncolumn votes Votes\nresult votes\n";

/// The lines of a drawn vote, each with a bound for its votes in one precinct.
pub(super) const DRAWN_LINES: [(&str, u64); 5] =
    [("ash", 14), ("elm", 14), ("fir", 8), ("oak", 4), ("yew", 2)];

#[derive(Debug, Clone)]
pub(super) struct Contest {
    pub(super) rules: ElectionRules,
    roster: Roster,
    pub(super) precincts: Vec<Precinct>,
    pub(super) decisions: PartyDecisions,
}

#[derive(Debug, Clone)]
pub(super) struct Precinct {
    pub(super) name: String,
    pub(super) district: String,
    pub(super) votes: BTreeMap<GroupId, u64>,
    ballots: u64,
    is_doubtful: bool,
}

impl Precinct {
    /// Each of its ballots has a vote.
    fn new(district: &str, votes: BTreeMap<GroupId, u64>) -> Self {
        Self {
            name: String::new(),
            district: district.to_owned(),
            ballots: votes.values().sum(),
            is_doubtful: false,
            votes,
        }
    }

    /// Changes one figure and not the ballots, which puts the sheet in doubt.
    pub(super) fn mistype(&mut self, group: &str, votes: u64) {
        self.votes.insert(id(group), votes);
        self.is_doubtful = true;
    }

    fn sheet(&self) -> Worksheet {
        let ballots = Cell::total(ColumnId::parse("ballots").unwrap());
        sheet(self.votes.clone()).with([(ballots, self.ballots)])
    }
}

impl Contest {
    /// `lines` of the rule file are separated by `|`. Each of the `votes` is a precinct of district 1.
    pub(super) fn new(lines: &str, votes: &[&str]) -> Self {
        let precincts = votes.iter().map(|it| Precinct::new("1", parse_counts(it)));
        Self::of_precincts(lines, precincts.collect())
    }

    /// It has rule level 5. Its rule file must read back as it is written.
    fn of_precincts(lines: &str, precincts: Vec<Precinct>) -> Self {
        let mut rules = format!("precinct-tally/rules/v1\ntitle Vote\nsafeguards\nlevel 5\n{FORM}");
        writeln!(rules, "{}", lines.trim_end().replace('|', "\n")).unwrap();
        for group in precincts[0].votes.keys() {
            writeln!(rules, "group {group} {group}").unwrap();
        }
        let mut roster = "precinct-tally/roster/v1\n".to_owned();
        let districts: BTreeSet<&String> = precincts.iter().map(|it| &it.district).collect();
        for district in districts {
            writeln!(roster, "county c{district} - - {district} C{district}").unwrap();
        }
        for (index, Precinct { district, .. }) in precincts.iter().enumerate() {
            writeln!(roster, "unit u{index:03} precinct c{district} - U{index}").unwrap();
        }
        let contest = Self {
            rules: ElectionRules::parse(&rules).unwrap(),
            roster: Roster::parse(&roster).unwrap(),
            decisions: PartyDecisions::default(),
            precincts,
        };
        assert_eq!(contest.rules.to_string(), rules);
        contest
    }

    /// Two precincts in district 1 and one in district 2, with few votes and any clauses.
    pub(super) fn drawn(random: &mut Random, rounding: DelegateRounding) -> Self {
        let percent = 15 * random.below(4);
        let [lowers, takes_all, passes_on, has_never, has_districts] =
            [2, 4, 2, 4, 2].map(|odds| random.below(odds) == 0);
        let at_large = format!("delegates at-large {}", 1 + random.below(9));
        let threshold = format!("delegates qualify at-least {percent}/100");
        let rounding = format!("delegates rounding {rounding}");
        let lines = [
            has_districts.then_some("delegates district 1 2|delegates district 2 3"),
            Some(at_large.as_str()),
            (percent > 0).then_some(threshold.as_str()),
            takes_all.then_some("delegates all more-than 1/2"),
            (lowers && percent > 0).then_some("delegates otherwise half-of-leader"),
            passes_on.then_some("delegates withdrawn passed-on"),
            Some(rounding.as_str()),
            has_never.then_some("line fir never"),
        ];
        let lines: Vec<&str> = lines.into_iter().flatten().collect();
        let precincts = ["1", "1", "2"].map(|district| {
            let votes = DRAWN_LINES.map(|(group, bound)| (id(group), random.below(bound)));
            Precinct::new(district, votes.into())
        });
        let mut contest = Self::of_precincts(&lines.join("|"), precincts.into());
        if random.below(3) == 0 {
            contest.decisions.withdrawn.push(id("ash"));
        }
        contest
    }

    /// The Democratic caucuses of 2016, from the shared data.
    pub(super) fn minnesota() -> Self {
        const GROUPS: &str = "clinton fuente omalley sanders uncommitted other";
        let default_folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared");
        let shared = std::env::var_os("TALLY_SHARED").map_or(default_folder, PathBuf::from);
        let table = std::fs::read_to_string(shared.join("data/mn-2016-dfl/results.csv"));
        let table = table.expect("set TALLY_SHARED");
        let precincts = table.lines().skip(1).map(|row| {
            let cells: Vec<&str> = row.split(',').collect();
            let votes = cells[3..].iter().map(|it| it.parse::<u64>().unwrap());
            Precinct {
                name: cells[0].to_owned(),
                ..Precinct::new(cells[1], GROUPS.split(' ').map(id).zip(votes).collect())
            }
        });
        let rule = democratic_rule(&[5, 6, 7, 7, 9, 5, 5, 6], 17, 10);
        Self::of_precincts(&rule.to_string(), precincts.collect())
    }

    /// The delegates by all sheets as they are.
    pub(super) fn counted_delegates(&self) -> NationalDelegates {
        let results = results(&self.rules, &self.roster, &self.sheets());
        allocate_national(self.rules.first_contest(), &results, &self.decisions).unwrap()
    }

    pub(super) fn ranking(&self) -> Ranking {
        let sheets = self.sheets();
        let mut doubtful_sheets = Vec::new();
        for ((unit, sheet), precinct) in self.roster.units().zip(&sheets).zip(&self.precincts) {
            if precinct.is_doubtful {
                let worth = unit_sdes(unit, sheet, &Totals::default(), &self.roster, &self.rules);
                doubtful_sheets.push((unit, worth, sheet));
            }
        }
        let doubtful_sheets = doubtful_sheets.iter();
        Ranking::of_contest(
            (self.rules.first_contest(), &self.roster),
            &results(&self.rules, &self.roster, &sheets),
            &self.decisions,
            doubtful_sheets.map(|(unit, worth, sheet)| (*unit, worth, *sheet)),
        )
    }

    /// The delegates of each part that has any: `district 1: ash 3; at-large: ash 5 elm 4 open 1`.
    pub(super) fn delegates_text(&self) -> String {
        let parts = self.ranking().delegate_table().into_iter().map(|table| {
            let allocation = table.allocation;
            let groups = allocation.by_group.iter();
            let others = [
                ("open", allocation.open_seats()),
                ("checked", allocation.in_doubt),
            ];
            let counts = groups.map(|(id, it)| (id.as_str(), *it)).chain(others);
            let counts = counts.filter(|(_, count)| count.get() > 0);
            let counts: Vec<String> = counts.map(|(name, it)| format!("{name} {it}")).collect();
            format!("{}: {}", table.part, counts.join(" "))
        });
        parts.collect::<Vec<_>>().join("; ")
    }

    fn sheets(&self) -> Vec<Worksheet> {
        self.precincts.iter().map(Precinct::sheet).collect()
    }
}

/// The districts are numbered from 1.
pub(super) fn democratic_rule(districts: &[u64], at_large: u64, leaders: u64) -> DelegateRule {
    let mut rule = DelegateRule::democratic();
    for (number, seats) in (1_u8..).zip(districts) {
        let district = DistrictId::parse(&number.to_string()).unwrap();
        rule.districts.push((district, Delegates::of_sum(*seats)));
    }
    rule.at_large = Delegates::of_sum(at_large);
    rule.party_leaders = Delegates::of_sum(leaders);
    rule
}

pub(super) fn id(text: &str) -> GroupId {
    GroupId::parse(text).unwrap()
}

/// A stream of numbers that depends only on its seed, and not on the version of a library.
pub(super) struct Random(pub(super) u64);

impl Random {
    pub(super) const fn below(&mut self, limit: u64) -> u64 {
        let product = self.0.wrapping_mul(6_364_136_223_846_793_005);
        self.0 = product.wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % limit
    }
}
