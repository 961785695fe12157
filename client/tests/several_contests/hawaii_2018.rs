//! Hawaii's general election of 2018: 249 precincts, two contests with several seats, and two thresholds.

use caucus::Decision;
use testkit::{Night, shared_data};

use super::iowa_2018::{outlook_of, published_totals};
use super::{Ledger, files};

fn ledger_without(unit: &str) -> Ledger {
    let mut night = Night::read(&shared_data("hi-2018").unwrap()).unwrap();
    night.reports.retain(|it| it.unit.as_str() != unit);
    Ledger::of(night)
}

fn assert_headline(ledger: &Ledger, contest: &str, expected: &str) {
    let result = ledger.result_of(contest);
    let ranking = result.only_contest().unwrap().ranking();
    let headline = ranking.unwrap().headline_text();
    assert!(headline.contains(expected), "{headline}");
}

#[test]
#[ignore = "needs the shared data"]
fn every_export_has_all_28_totals_and_no_sheet_has_a_finding() {
    let ledger = ledger_without("");
    assert_eq!(ledger.whole().unit_counts().unwrap().reported, 249);
    for unit in ledger.fixture.night.roster.units() {
        assert!(
            ledger.unit(unit.id.as_str()).findings.is_empty(),
            "{}",
            unit.id
        );
    }
    let published = published_totals("hi-2018");
    assert_eq!(published.len(), 28);
    for download in files::downloads() {
        assert_eq!(files::totals(&ledger, download), published, "{download:?}");
    }
    assert_headline(&ledger, "trustees", "Aila Jr. by 2,520 votes");
    assert_headline(
        &ledger,
        "convention",
        "94,579 of 398,657 ballots (23.7%); more than half is 199,329",
    );
    assert_headline(
        &ledger,
        "kauai-defender",
        "Enough to pass: “Yes” has 10,002 of 19,877 votes",
    );
    assert_headline(&ledger, "kauai-council", "Spindt by 352 votes");
}

#[test]
#[ignore = "needs the shared data"]
fn seventh_seat_is_decided_without_a_small_precinct_only() {
    let decision = |ledger| outlook_of(ledger, "kauai-council").outcome_decision();
    let [small, large] = ["kauai-16-06", "kauai-14-01"].map(ledger_without);
    assert_eq!(decision(&small), Decision::Decided);
    assert_eq!(decision(&large), Decision::NotDecidableYet);
    assert_headline(&large, "kauai-council", "Apalla leads");
    assert_headline(&large, "kauai-council", "by 68 votes");
}
