//! Iowa's Democratic primary of 2018: 1,681 precincts with 21 contests.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{Cell, ColumnId, Decision, Outlook, Refusal, Score, UnitInput};
use ledger::Outcome;
use results::page::{Colours, Totals};
use serde_json::json;
use testkit::{Night, shared_data};

use super::{Ledger, files};

fn night() -> Night {
    Night::read(&shared_data("ia-2018-dem").unwrap()).unwrap()
}

/// The night with only the reports of precincts that have one of these contests.
fn night_of(contests: &[&str]) -> Night {
    let mut night = night();
    let reports = std::mem::take(&mut night.reports).into_iter();
    let reports = reports.filter(|it| {
        let own_contests = contests_of(&night, it.unit.as_str());
        own_contests.iter().any(|id| contests.contains(id))
    });
    night.reports = reports.collect();
    night
}

fn contests_of<'n>(night: &'n Night, unit: &str) -> Vec<&'n str> {
    let unit = night.roster.unit(&unit.parse().unwrap()).unwrap();
    let parts = night.rules.of_unit(unit).contests_in_order();
    parts
        .map(|it| it.contest_heading().unwrap().id.as_str())
        .collect()
}

pub(super) fn published_totals(data: &str) -> files::Totals {
    let folder = shared_data(data).unwrap();
    let read = |name| files::rows(&std::fs::read(folder.join(name)).unwrap());
    let contests = read("contests.csv");
    let names: BTreeMap<_, _> = contests
        .iter()
        .map(|it| (&it["contest"], &it["name"]))
        .collect();
    let totals = read("totals.csv").into_iter().map(|row| {
        let key = (names[&row["contest"]].clone(), row["candidate"].clone());
        (key, row["votes"].parse().unwrap())
    });
    totals.collect()
}

pub(super) fn outlook_of(ledger: &Ledger, contest: &str) -> Outlook {
    let view = ledger.contest(contest);
    let rules = view.rules().unwrap().unwrap();
    let roster = view.roster().unwrap().unwrap();
    let units: Vec<_> = roster
        .units()
        .map(|it| view.unit(&it.id).unwrap().unwrap())
        .collect();
    let states = units.iter().map(|it| UnitInput {
        unit: &it.unit,
        worksheet: it.worksheet.as_ref(),
        open_reason: (it.standing == caucus::Standing::UnderReview)
            .then_some(caucus::OpenReason::UnderReview),
    });
    let claims = BTreeMap::new();
    let decisions = view.party_decisions().unwrap();
    let outlooks = caucus::outlook(rules.first_contest(), &roster, states, &claims, &decisions);
    outlooks.unwrap().remove(0)
}

/// The two numbers of "27 of 27 precincts" on the results page.
fn reporting_counts(ledger: &Ledger, contest: &str) -> [u64; 2] {
    let page = json!(Totals::new(&ledger.result_of(contest), &Colours::default()));
    ["reported_once", "units"].map(|name| page["whole"]["progress"][name].as_u64().unwrap())
}

#[test]
#[ignore = "needs the shared data"]
fn every_export_has_all_57_totals_and_no_unit_is_under_review() {
    let ledger = Ledger::of(night());
    let Night { rules, roster, .. } = &ledger.fixture.night;
    assert_eq!(
        (rules.contests_in_order().count(), rules.sheets().count()),
        (21, 21)
    );
    let counts = ledger.whole().unit_counts().unwrap();
    assert_eq!((counts.reported, counts.held), (1_681, 0));
    let findings = roster
        .units()
        .flat_map(|it| ledger.unit(it.id.as_str()).findings);
    let codes: Vec<_> = findings.map(|it| it.finding.code.as_str()).collect();
    assert_eq!(codes, ["W_no_votes"; 6]);
    let published = published_totals("ia-2018-dem");
    assert_eq!(published.len(), 57);
    for download in files::downloads() {
        assert_eq!(files::totals(&ledger, download), published, "{download:?}");
    }
}

#[test]
#[ignore = "needs the shared data"]
fn house_district_is_decided_by_its_own_precincts() {
    let mut night = night_of(&["hd57", "hd72"]);
    let is_of_hd72 = |it: &testkit::Report| contests_of(&night, it.unit.as_str()).contains(&"hd72");
    let last = night.reports.iter().position(is_of_hd72).unwrap();
    let last = night.reports.remove(last);
    let mut ledger = Ledger::of(night);
    assert_eq!(reporting_counts(&ledger, "hd72"), [26, 27]);
    assert_eq!(
        outlook_of(&ledger, "hd72").lead_decision,
        Decision::NotDecidableYet
    );
    assert_eq!(outlook_of(&ledger, "hd57").lead_decision, Decision::Decided);

    ledger.report(&last.unit, last.worksheet);
    assert_eq!(reporting_counts(&ledger, "hd72"), [27, 27]);
    let hd72 = outlook_of(&ledger, "hd72");
    assert_eq!(
        (hd72.leader.as_str(), hd72.lead_decision),
        ("mindy-benson", Decision::Decided)
    );
    assert_eq!(Score::decimal(&hd72.rivals[0].margin, 1), "10.0");
}

#[test]
#[ignore = "needs the shared data"]
fn precinct_reports_exactly_the_contests_of_its_sheet() {
    let mut night = night();
    assert_eq!(
        contests_of(&night, "dubuque-021"),
        ["governor", "secretary", "us1", "hd57", "hd99"]
    );
    assert_eq!(
        contests_of(&night, "adair-001"),
        ["governor", "secretary", "us3"]
    );
    let wanted = BTreeSet::from(["adair-001", "dubuque-021"]);
    night.reports.retain(|it| wanted.contains(it.unit.as_str()));
    let adair = night.reports.remove(0);
    let mut ledger = Ledger::of(night);
    assert_eq!(reporting_counts(&ledger, "hd57"), [1, 13]);
    assert_eq!(reporting_counts(&ledger, "hd99"), [1, 11]);

    let votes = ColumnId::parse("votes").unwrap();
    let foreign = Cell::of(votes, &"hd57.nancy-fett".parse().unwrap());
    let outcome = ledger.report(&adair.unit, adair.worksheet.clone().with([(foreign, 1)]));
    let refusal = Refusal::WrongGroups;
    assert_eq!(
        outcome,
        Outcome::Refused {
            refusal,
            head: None
        }
    );
    assert!(ledger.report(&adair.unit, adair.worksheet).leaf().is_some());
}
