//! Seats, marks, thresholds and split contests. The pages and the second verifier are tested with the same `methods.json`.

use caucus::{
    Basis, ContestId, Decision, ElectionRules, OpenReason, Outlook, PartyDecisions, Ranking,
    Results, Roster, Seat, Standing, Unit, UnitInput, Worksheet, findings, outlook,
};
use serde_json::Value;

fn cases() -> Value {
    serde_json::from_str(include_str!("methods.json")).unwrap()
}

fn text(method: &str, is_split: bool) -> String {
    let cases = cases();
    let [form, other, groups] = ["form", "other", "groups"].map(|it| cases[it].as_str().unwrap());
    let board = if is_split { "(board)" } else { "board" };
    format!("{form}contest board Board\n{method}{groups}{other}sheet mill {board} mayor\n")
}

#[test]
fn parse_keeps_the_text_of_a_method_and_refuses_others() {
    for method in cases()["valid"].as_array().unwrap() {
        let text = text(method.as_str().unwrap(), false);
        let rules = ElectionRules::parse(&text).unwrap();
        assert_eq!(
            rules.with_safeguards().without_safeguards().to_string(),
            text
        );
    }
    for method in cases()["invalid"].as_array().unwrap() {
        assert!(
            ElectionRules::parse(&text(method.as_str().unwrap(), false)).is_err(),
            "{method}"
        );
    }
    assert!(ElectionRules::parse(&text("needs at-least 1/2 of ballots\n", true)).is_err());
}

#[test]
fn rules_of_a_unit_keep_their_brackets() {
    let text = text("seats 2\n", true);
    let rules = ElectionRules::parse(&text)
        .unwrap()
        .with_safeguards()
        .without_safeguards();
    let unit = Unit::parse_line("unit mill precinct alder/mill 120 Mill").unwrap();
    assert_eq!(
        [rules.to_string(), rules.of_unit(&unit).to_string()],
        [text.clone(), text]
    );
}

#[test]
fn findings_compare_the_ballots_behind_the_votes() {
    let unit = Unit::parse_line("unit mill precinct alder/mill 120 Mill").unwrap();
    for case in cases()["sheets"].as_array().unwrap() {
        let rules = ElectionRules::parse(&text(
            case["method"].as_str().unwrap(),
            case["split"] == true,
        ))
        .unwrap();
        let votes = case["votes"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it.as_u64().unwrap());
        let numbers = [100].into_iter().chain(votes).chain([0, 100, 0]);
        let sheet = Worksheet::new(rules.cells().zip(numbers), Vec::new());
        let found = findings(&unit, &rules, &sheet);
        assert_eq!(
            found.iter().map(|it| it.code.as_str()).collect::<Value>(),
            case["findings"],
            "{case}"
        );
        if let Some(message) = case["says"].as_str() {
            assert_eq!(found[0].detail, format!("Board: {message}"));
        }
        let board = rules
            .contest_rules(ContestId::parse("board").unwrap())
            .unwrap();
        assert_eq!(
            caucus::contest_findings(&unit, board, &sheet.of_contest(board).unwrap()).len(),
            found.len()
        );
    }
}

#[test]
fn findings_add_the_ballots_of_contests_in_one_pair_of_brackets() {
    let unit = Unit::parse_line("unit mill precinct alder/mill 120 Mill").unwrap();
    let text_with_sheet =
        |sheet: &Value| text("", false).replace("board mayor", sheet.as_str().unwrap());
    for case in cases()["districts"].as_array().unwrap() {
        let rules = ElectionRules::parse(&text_with_sheet(&case["sheet"])).unwrap();
        assert_eq!(rules.to_string(), text_with_sheet(&case["sheet"]));
        let [board, mayor] = [0, 1].map(|at| case["votes"][at].as_u64().unwrap());
        let sheet = Worksheet::new(
            rules.cells().zip([100, board, 0, 0, 0, 0, mayor, 0]),
            Vec::new(),
        );
        let found = findings(&unit, &rules, &sheet).into_iter();
        assert_eq!(found.map(|it| it.detail).collect::<Value>(), case["says"]);
    }
    for sheet in cases()["unclosed"].as_array().unwrap() {
        assert!(
            ElectionRules::parse(&text_with_sheet(sheet)).is_err(),
            "{sheet}"
        );
    }
}

/// One contest with a precinct that has reported, and a second one of `voters`.
struct Poll {
    rules: ElectionRules,
    roster: Roster,
}

impl Poll {
    fn new(method: &str, groups: [&str; 3], voters: &str) -> Self {
        let form = "precinct-tally/rules/v1\ntitle Poll\nroom ballots Ballots\ncolumn votes Votes\nresult votes\n";
        let groups = groups.map(|id| format!("group {id} {id}\n")).concat();
        let roster = format!(
            "precinct-tally/roster/v1\ncounty alder - - - Alder\nunit a precinct alder - A\nunit b precinct alder {voters} B\n"
        );
        Self {
            rules: ElectionRules::parse(&format!("{form}{method}{groups}")).unwrap(),
            roster: Roster::parse(&roster).unwrap(),
        }
    }

    fn sheets(&self, numbers: &[[u64; 4]]) -> Vec<Worksheet> {
        let sheets = numbers
            .iter()
            .map(|it| Worksheet::new(self.rules.cells().zip(*it), Vec::new()));
        sheets.collect()
    }

    fn ranking(&self, numbers: &[[u64; 4]]) -> Ranking {
        let sheets = self.sheets(numbers);
        let sheets = self
            .roster
            .units()
            .zip(&sheets)
            .map(|(unit, it)| (unit, it, Standing::ReportedOnce));
        let results = Results::of(Basis::Reported, &self.rules, &self.roster, sheets).unwrap();
        Ranking::of(self.rules.first_contest(), &results.statewide, &[])
    }

    /// The second precinct is under review, or missing if it has no numbers.
    fn outlook(&self, numbers: &[[u64; 4]]) -> Outlook {
        let sheets = self.sheets(numbers);
        let units = self.roster.units().enumerate().map(|(at, unit)| UnitInput {
            unit,
            worksheet: sheets.get(at),
            open_reason: [None, Some(OpenReason::UnderReview)][at],
        });
        outlook(
            self.rules.first_contest(),
            &self.roster,
            units,
            &std::collections::BTreeMap::new(),
            &PartyDecisions::default(),
        )
        .unwrap()
        .remove(0)
    }
}

const ANSWERS: [&str; 3] = ["1-yes", "2-no", "3-abstain"];
const PEOPLE: [&str; 3] = ["ash", "elm", "fir"];

#[test]
fn threshold_counts_abstentions_only_among_ballots() {
    for (base, needed) in [("votes", 91), ("ballots", 151)] {
        let poll = Poll::new(&format!("needs more-than 1/2 of {base}\n"), ANSWERS, "0");
        assert_eq!(
            poll.ranking(&[[300, 105, 75, 120]])
                .votes_needed()
                .unwrap()
                .votes,
            needed
        );
    }
}

#[test]
fn a_tied_seat_is_undecided_although_first_place_is_decided() {
    let poll = Poll::new("seats 2\n", PEOPLE, "1");
    let sheet = [[2_000, 1_080, 1_000, 1_000]];
    let seats: Vec<Seat> = poll
        .ranking(&sheet)
        .lines()
        .iter()
        .map(|it| it.seat)
        .collect();
    assert_eq!(seats, [Seat::Winning, Seat::Tied, Seat::Tied]);
    let outlook = poll.outlook(&sheet);
    assert_eq!(outlook.lead_decision, Decision::Decided);
    assert_eq!(outlook.outcome_decision, Some(Decision::NotDecidableYet));
}

#[test]
fn threshold_is_decided_until_the_missing_voters_can_change_it() {
    for (voters, is_decided) in [("50", true), ("51", false), ("-", false)] {
        let poll = Poll::new("needs at-least 2/3 of votes\n", ANSWERS, voters);
        let decision = poll.outlook(&[[1_000, 700, 300, 0]]).outcome_decision();
        assert_eq!(decision == Decision::Decided, is_decided, "{voters}");
    }
}
