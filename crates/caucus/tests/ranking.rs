//! Rankings, their sentences and the test line. The pages' translations are tested with the same `sentences.json`.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use caucus::{
    Basis, ContestId, Delegates, ElectionRules, GroupId, Ranking, ResultRow, Results, Roster,
    Score, Seat, Standing, Unit, Worksheet,
};
use serde_json::{Value, json};

const COUNT: &str = "precinct-tally/rules/v1\ntitle Poll\ncolumn votes Votes\nresult votes\n";

fn id(text: &str) -> GroupId {
    GroupId::parse(text).unwrap()
}

fn sde(number: u64, divisor: u64) -> Score {
    let [number, one, divisor] = [number, 1, divisor].map(|it| Delegates::parse(&it.to_string()));
    Score::precinct(number.unwrap(), one.unwrap(), divisor.unwrap())
}

fn ranking(case: &Value) -> Ranking {
    let is_award = case["hundredths"] == true;
    let iowa = ElectionRules::iowa_2020().to_string();
    let mut text = match iowa.split_once("group ") {
        Some((above_groups, _)) if is_award => above_groups.to_owned(),
        _ => format!("{COUNT}{}", case["method"].as_str().unwrap_or("")),
    };
    let mut rows = Vec::new();
    let mut withdrawn = Vec::new();
    for group in case["groups"].as_array().unwrap() {
        let [group_id, name] = ["id", "name"].map(|field| group[field].as_str().unwrap());
        writeln!(text, "group {group_id} {name}").unwrap();
        rows.push(ResultRow {
            group: Some(id(group_id)),
            numbers: Vec::new(),
            sde: sde(
                group["total"].as_u64().unwrap(),
                if is_award { 100 } else { 1 },
            ),
        });
        withdrawn.extend((group["withdrawn"] == true).then(|| id(group_id)));
    }
    let sheets = case["impossible"].as_array().into_iter().flatten();
    let sheets = sheets.map(|sheet| {
        let votes = sheet.as_object().unwrap().iter();
        let votes = votes.map(|(group, votes)| (id(group), sde(votes.as_u64().unwrap(), 1)));
        votes.collect()
    });
    let sheets: Vec<BTreeMap<GroupId, Score>> = sheets.collect();
    let unit = Unit::parse_line("unit mill precinct alder - Mill").unwrap();
    let rules = ElectionRules::parse(&text).unwrap();
    let empty = Worksheet::new([], Vec::new());
    let ranking = Ranking::of(rules.first_contest(), &rows, &withdrawn);
    let ranking = ranking.omitting_reports(case["unpublished"] == true);
    ranking.with_doubtful_sheets(
        rules.first_contest(),
        sheets.iter().map(|sheet| (&unit, sheet, &empty)),
    )
}

#[test]
fn headline_has_the_sentences_of_every_case() {
    let cases: Vec<Value> = serde_json::from_str(include_str!("sentences.json")).unwrap();
    assert!(!cases.is_empty());
    for case in &cases {
        let sentences = ranking(case).headline().into_iter().map(|it| {
            let groups: Vec<&str> = it.groups.iter().map(GroupId::as_str).collect();
            let mut sentence = json!({"kind": it.kind, "groups": groups, "number": it.number, "text": it.to_string()});
            if !it.template_args.is_empty() {
                sentence["further"] = json!(it.template_args);
            }
            sentence
        });
        assert_eq!(
            sentences.collect::<Value>(),
            case["headline"],
            "{}",
            case["case"]
        );
    }
}

#[test]
fn lines_descend_then_follow_the_paper_and_end_with_those_that_never_lead() {
    let totals = [
        ("01-yew", 5),
        ("02-ash", 0),
        ("03-elm", 5),
        ("04-abstain", 9),
        ("write-ins", 8),
    ];
    let groups = totals.map(|(id, total)| json!({"id": id, "name": id, "total": total}));
    let ranking = ranking(&json!({ "groups": groups }));
    let lines = ranking
        .lines()
        .iter()
        .map(|it| (it.group.as_str(), it.seat));
    let expected = [
        ("01-yew", Seat::Tied),
        ("03-elm", Seat::Tied),
        ("02-ash", Seat::Outranked),
        ("04-abstain", Seat::Ineligible),
        ("write-ins", Seat::Ineligible),
    ];
    assert_eq!(lines.collect::<Vec<_>>(), expected);
    let (leaders, margin) = ranking.first_place();
    assert_eq!((leaders.len(), margin), (2, Score::zero()));
}

#[test]
fn rules_with_several_contests_give_none_to_rank() {
    let contests =
        "contest mayor Mayor\ngroup ash Ash\ncontest levy Levy\ngroup no No\ngroup yes Yes\n";
    let rules = ElectionRules::parse(&format!("{COUNT}{contests}")).unwrap();
    assert_eq!(rules.only_contest(), None);
    let part = |id| rules.contest_rules(ContestId::parse(id).unwrap()).unwrap();
    assert_eq!(Ranking::of(part("levy"), &[], &[]).lines().len(), 2);
    assert!(part("levy").is_question() && !part("mayor").is_question());
}

#[test]
fn counted_leaves_the_test_line_out_of_state_and_district() {
    let rules =
        ElectionRules::parse(&format!("{COUNT}group park Park\ngroup ruiz Ruiz\n")).unwrap();
    let roster = "precinct-tally/roster/v1\ncounty alder - - 1 Alder\ncounty trial - 0 1 Trial\n\
                  unit mill precinct alder - Mill\nunit probe precinct trial - Probe\n";
    let roster = Roster::parse(roster).unwrap();
    let sheets = [[60, 90], [500, 0]].map(|it| Worksheet::new(rules.cells().zip(it), Vec::new()));
    let sheets = roster.units().zip(&sheets);
    let sheets = sheets.map(|(unit, sheet)| (unit, sheet, Standing::ReportedOnce));
    let raw = Results::of(Basis::Reported, &rules, &roster, sheets).unwrap();
    let counted = raw.clone().for_readers(&roster);
    let votes = |rows: &[ResultRow]| rows.iter().map(|it| it.numbers[0]).collect::<Vec<_>>();
    assert_eq!(votes(&raw.statewide), [560, 90]);
    assert_eq!(votes(&counted.statewide), [60, 90]);
    assert_eq!(votes(counted.districts.values().next().unwrap()), [60, 90]);
    assert_eq!(counted.counties, raw.counties);
    assert!(roster.real_units().map(|it| it.id.as_str()).eq(["mill"]));
}

#[test]
fn precincts_of_a_caucus_keep_a_real_county_without_delegates() {
    let roster = "precinct-tally/roster/v1\ncounty alder 5 0 - Alder\ncounty canary 1 0 - Test line\n\
                  unit canary precinct canary 1 Test line\nunit mill precinct alder 5 Mill\n";
    let roster = Roster::parse(roster).unwrap();
    assert!(roster.real_units().map(|it| it.id.as_str()).eq(["mill"]));
}
