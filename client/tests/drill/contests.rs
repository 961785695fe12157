//! Plans for elections with several contests.

use std::collections::{BTreeMap, BTreeSet};

use caucus::{Cell, ColumnId, ElectionRules, Roster, Worksheet};
use drill::sheets::{complete_sheet, first_error};
use drill::{Channel, Mistake};
use testkit::Night;

use super::plans::check_plan;
use super::{generated_sheets, plan_of};

/// The rules of the straw polls, with 120 precincts on their two sheets.
pub(super) fn night() -> Night {
    let mut night = Night::straw_polls();
    let copies = (0..10).flat_map(|copy| {
        night.roster.units().cloned().map(move |mut unit| {
            unit.id = format!("{}-{copy}", unit.id).parse().unwrap();
            unit
        })
    });
    night.roster = Roster::new(night.roster.sections().cloned(), copies).unwrap();
    night.reports.clear();
    night
}

#[test]
fn plan_with_contests_has_every_kind_of_mistake_and_each_in_one_contest() {
    let Night { rules, roster, .. } = night();
    let plan = plan_of(3, &rules, &generated_sheets(3, &rules, &roster), true);
    check_plan(&rules, &plan);
    for kind in Mistake::ALL {
        assert!(
            plan.units.iter().any(|it| it.mistake == Some(kind)),
            "{kind:?}"
        );
    }
    let mut with_mistakes = BTreeSet::new();
    for unit in &plan.units {
        let (Channel::Page { typed, .. }, Some(mistake)) = (&unit.channel, unit.mistake) else {
            continue;
        };
        assert!(typed.lists_cells_of(rules.of_unit(&unit.unit)), "{unit:?}");
        if mistake != Mistake::WrongPrecinct {
            let wrong_contests = rules
                .contests_in_order()
                .filter(|it| typed.of_contest(it) != unit.paper.of_contest(it));
            let wrong_contests: Vec<_> = wrong_contests
                .map(|it| it.contest_heading().unwrap().id)
                .collect();
            assert_eq!(wrong_contests.len(), 1, "{unit:?}");
            with_mistakes.extend(wrong_contests);
        }
    }
    assert!(with_mistakes.len() >= 3, "{with_mistakes:?}");
}

#[test]
fn generate_satisfies_each_form_in_every_contest() {
    let Night { rules, roster, .. } = night();
    let text = rules.to_string();
    let (_, contests) = text.split_at(text.find("contest ").unwrap());
    for form in [
        "column votes Votes\nresult votes",
        "room ballots Ballots\ncolumn votes Votes\nresult votes\nmust votes = ballots",
        "each valid Valid\ncolumn votes Votes\nresult votes\nmust votes = valid",
        "room mailed Mailed\nroom present Present\ncolumn early Early\ncolumn hall Hall\nresult early + hall\n\
         must early = mailed\nmust hall = present",
    ] {
        let text = format!("precinct-tally/rules/v1\ntitle Vote\n{form}\n{contests}");
        let rules = ElectionRules::parse(&text).unwrap();
        for (unit, sheet) in generated_sheets(1, &rules, &roster) {
            assert!(sheet.lists_cells_of(rules.of_unit(&unit)), "{form}");
            assert_eq!(first_error(&unit, &rules, &sheet), None, "{form}");
        }
    }
}

#[test]
fn complete_takes_the_ballots_from_the_contest_with_the_most_votes() {
    let night = Night::straw_polls();
    let unit = night.unit(&night.reports[0]);
    let cell =
        |column, row: &str| Cell::of(ColumnId::parse(column).unwrap(), &row.parse().unwrap());
    let known_cells = [("governor.ash", 7), ("house13.yew", 9), ("levy.no", 4)];
    let known_cells = BTreeMap::from(known_cells.map(|(row, votes)| (cell("votes", row), votes)));
    let sheet: Worksheet = complete_sheet(night.rules.of_unit(unit), &known_cells);
    assert!(sheet.lists_cells_of(night.rules.of_unit(unit)));
    assert_eq!(first_error(unit, &night.rules, &sheet), None);
    let rejected = ["governor", "house13", "levy"].map(|row| sheet.get(&cell("rejected", row)));
    assert_eq!(rejected, [Some(&2), Some(&0), Some(&5)]);
}

#[test]
fn generate_deals_several_marks_and_makes_seat_and_threshold_close() {
    let Night { rules, roster, .. } = night();
    let ids = rules
        .sheets()
        .map(|(id, _)| format!("sheet {id} board bylaw (house)\n"));
    let text = format!(
        "precinct-tally/rules/v1\ntitle Vote\nroom ballots Ballots\neach rejected Blank\ncolumn votes Votes\n\
         result votes\nmust votes + rejected = ballots\n\
         contest board Board\nseats 2\ngroup ash Ash\ngroup elm Elm\ngroup fir Fir\ngroup oak Oak\n\
         contest bylaw Bylaw\nneeds at-least 2/3 of votes\ngroup no No\ngroup yes Yes\n\
         contest house House\ngroup best Best\ngroup wu Wu\n{}",
        ids.collect::<String>()
    );
    let rules = ElectionRules::parse(&text).unwrap();
    let sheets = generated_sheets(3, &rules, &roster);
    let mut sums: BTreeMap<String, u64> = BTreeMap::new();
    for (unit, sheet) in &sheets {
        assert_eq!(first_error(unit, &rules, sheet), None);
        for (cell, number) in sheet.cells() {
            let row = cell.group.as_ref().map(ToString::to_string);
            *sums.entry(row.unwrap_or_default()).or_default() += number;
        }
    }
    let mut board = ["ash", "elm", "fir", "oak"].map(|id| sums[&format!("board.{id}")]);
    board.sort_unstable();
    let ballots = sums[""];
    let yes = sums["bylaw.yes"];
    let no_votes = sums["bylaw.no"];
    assert!(board.iter().sum::<u64>() > ballots * 5 / 4, "{sums:?}");
    assert!(board[2] - board[1] < ballots / 100, "{sums:?}");
    assert!(yes.abs_diff(2 * no_votes) < ballots / 50, "{sums:?}");
    assert!(
        sums["house.best"] + sums["house.wu"] <= ballots / 2,
        "{sums:?}"
    );
}
