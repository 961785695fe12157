//! Small nights whose sheets have ballots, and rejected ballots for each contest.

use caucus::{Basis, Cell, ColumnId, Standing, Worksheet};
use drill::sheets::generate;
use ledger::FindingState;
use testkit::Night;

use super::{Ledger, files};

/// The straw polls with generated figures.
fn generated_night(seed: u64) -> Night {
    let mut night = Night::straw_polls();
    let units = night.reports.iter().map(|it| night.unit(it).clone());
    let sheets = generate(seed, &night.rules, units.collect()).unwrap();
    for (report, (_, sheet)) in night.reports.iter_mut().zip(sheets) {
        report.worksheet = sheet;
    }
    night
}

fn add_votes(sheet: Worksheet, row: &str, added_votes: i64) -> Worksheet {
    let cell = Cell::of(ColumnId::parse("votes").unwrap(), &row.parse().unwrap());
    let votes = sheet
        .get(&cell)
        .unwrap()
        .checked_add_signed(added_votes)
        .unwrap();
    sheet.with([(cell, votes)])
}

#[test]
fn one_vote_too_many_starts_a_review_that_names_the_contest() {
    let mut ledger = Ledger::of(generated_night(1));
    let counts = ledger.whole().unit_counts().unwrap();
    assert_eq!((counts.reported, counts.held), (12, 0));

    let unit = ledger.unit("alder-001");
    ledger.report(
        &unit.unit.id,
        add_votes(unit.worksheet.unwrap(), "house13.yew", 1),
    );
    let unit = ledger.unit("alder-001");
    assert_eq!(unit.standing, Standing::UnderReview);
    assert_eq!(ledger.whole().unit_counts().unwrap().held, 1);
    let open = unit
        .findings
        .iter()
        .filter(|it| it.state == FindingState::Open);
    let [detail] = open.map(|it| &it.finding.detail).collect::<Vec<_>>()[..] else {
        panic!("{:?}", unit.findings);
    };
    assert!(detail.starts_with("House district 13: "), "{detail}");
}

#[test]
fn correction_of_one_contest_changes_no_total_of_another() {
    let mut ledger = Ledger::of(Night::straw_polls());
    let others = |ledger: &Ledger| {
        ["governor", "house12", "levy"]
            .map(|id| ledger.contest(id).results(Basis::Reported).unwrap())
    };
    let before = others(&ledger);
    let mut expected = files::totals(&ledger, results::Download::Press);

    let unit = ledger.unit("alder-001");
    let sheet = add_votes(unit.worksheet.unwrap(), "house13.pine", -30);
    ledger.report(&unit.unit.id, add_votes(sheet, "house13.yew", 30));
    assert_eq!(others(&ledger), before);
    for (name, votes) in [("Pine", 784 - 30), ("Yew", 524 + 30)] {
        expected.insert(("House district 13".to_owned(), name.to_owned()), votes);
    }
    for download in files::downloads() {
        assert_eq!(files::totals(&ledger, download), expected, "{download:?}");
    }
    ledger::check(&ledger.state).unwrap();
}

#[test]
fn folder_with_contests_names_the_line_that_does_not_fit() {
    for (file, line, problem) in [
        (
            "votes.csv",
            "alder-001,house12,Oak,1",
            "does not have the contest `house12`",
        ),
        (
            "votes.csv",
            "alder-001,governor,Oak,1",
            "`Oak` is not a candidate",
        ),
        ("votes.csv", "alder-001,governor,Ash,1", "has `Ash` twice"),
        (
            "votes.csv",
            "elder-001,governor,Ash,1",
            "`elder-001` is not listed",
        ),
        ("turnout.csv", "alder-001,levy,570,7", "has `levy` twice"),
        (
            "precincts.csv",
            "Alder,alder-009,Ninth,senate",
            "`senate` is not the id of a contest",
        ),
    ] {
        let folder = tempfile::tempdir().unwrap();
        for entry in std::fs::read_dir(Night::STRAW_POLLS)
            .unwrap()
            .map(Result::unwrap)
        {
            let text = std::fs::read_to_string(entry.path()).unwrap();
            let added = if entry.file_name() == file { line } else { "" };
            std::fs::write(folder.path().join(entry.file_name()), text + added).unwrap();
        }
        let error = Night::read(folder.path()).unwrap_err().to_string();
        assert!(error.contains(file) && error.contains(problem), "{error}");
    }
}

#[test]
fn every_file_reads_a_split_contest_without_blank_ballots() {
    let mut night = Night::straw_polls();
    let text = night.rules.to_string().replace(" levy\n", " (levy)\n");
    let heading = text
        .lines()
        .find(|it| it.starts_with("contest levy "))
        .unwrap();
    night.rules = caucus::ElectionRules::parse(
        &text.replace(heading, &format!("{heading}\nwithout rejected")),
    )
    .unwrap();
    for report in &mut night.reports {
        let cells = report
            .worksheet
            .cells()
            .iter()
            .filter(|(cell, _)| night.rules.has_cell(cell));
        let fewer = |(cell, number): &(Cell, u64)| {
            let is_of_levy = cell
                .group
                .as_ref()
                .is_some_and(|it| it.as_str().starts_with("levy."));
            (cell.clone(), if is_of_levy { number / 2 } else { *number })
        };
        report.worksheet = Worksheet::new(cells.map(fewer), Vec::new());
    }
    let ledger = Ledger::of(night);
    assert_eq!(ledger.whole().unit_counts().unwrap().held, 0);
    let totals: Vec<files::Totals> = files::downloads()
        .map(|it| files::totals(&ledger, it))
        .collect();
    assert!(totals.iter().all(|it| *it == totals[0]));
    let ballots = |contest| {
        let rows = files::rows(&super::export_file(
            &ledger.contest(contest),
            results::Download::Press,
        ));
        rows[0]["Ballots cast"].clone()
    };
    assert_eq!(ballots("levy"), "");
    assert_ne!(ballots("governor"), "");
}
