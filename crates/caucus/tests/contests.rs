//! Rules, rosters and sheets with several contests.

use std::fmt::Write as _;

use caucus::{
    Cell, ColumnId, ContestId, ContestRules, Edit, EditSubject, ElectionRules, GroupId,
    RawWorksheet, Roster, SheetFingerprints, SheetRules, Telephone, Unit, Worksheet, findings,
};

const RULES: &str = "\
precinct-tally/rules/v1
title Example Party straw polls
room ballots Ballots cast
each rejected Blank or rejected
column votes Votes
result votes
must votes + rejected = ballots
contest governor Governor
group ash Ash
group elm Elm
contest house12 House district 12
group fir Fir
group oak Oak
contest dues Raise the dues?
group no No
group yes Yes
sheet s12 governor house12
sheet s13 governor dues
";

const ROSTER: &str = "\
precinct-tally/roster/v1
county alder - - - Alder
county birch - - - Birch
unit alder-1 precinct alder/s13 924 Northfield 1
unit birch-1 precinct birch/s12 - Southfield
";

fn rules() -> ElectionRules {
    ElectionRules::parse(RULES).unwrap()
}

fn alder() -> Unit {
    Unit::parse_line("unit alder-1 precinct alder/s13 924 Northfield 1").unwrap()
}

fn group(id: &str) -> GroupId {
    GroupId::parse(id).unwrap()
}

fn part<'r>(rules: &'r SheetRules, id: &str) -> &'r ContestRules {
    rules.contest_rules(ContestId::parse(id).unwrap()).unwrap()
}

/// Ballots; Ash, Elm, rejected; No, Yes, rejected.
fn sheet(numbers: [u64; 7]) -> Worksheet {
    Worksheet::new(rules().of_unit(&alder()).cells().zip(numbers), Vec::new())
}

fn names(cells: impl Iterator<Item = Cell>) -> String {
    let names: Vec<String> = cells.map(|cell| cell.to_string()).collect();
    names.join(", ")
}

#[test]
fn rules_and_roster_with_contests_have_one_text() {
    assert_eq!(rules().to_string(), RULES);
    let roster = Roster::parse(ROSTER).unwrap();
    assert_eq!(roster.to_string(), ROSTER);
    assert_eq!(roster.check(&rules()), Ok(()));
}

#[test]
fn parse_refuses_wrong_contests_at_their_line() {
    let long = format!("group {} Long", "z".repeat(24));
    for (from, to, line, what) in [
        ("contest dues", "contest Dues", 14, "is not an id"),
        ("contest dues", "contest governor", 14, "listed twice"),
        ("Raise the dues?", "Governor", 14, "is called `Governor`"),
        ("group no No\ngroup yes Yes\n", "", 15, "`group` lines"),
        ("group elm Elm", &long, 10, "longer than 32 bytes"),
        ("group elm Elm", "group elm Ash", 10, "is called `Ash`"),
        ("governor dues\n", "dues governor\n", 18, "not in the order"),
        ("governor dues\n", "dues dues\n", 18, "not in the order"),
        ("governor dues\n", "mayor\n", 18, "not a contest"),
        ("s13 governor dues", "s13", 18, "a contest is missing"),
        ("sheet s13", "sheet s12", 18, "must ascend"),
        ("governor dues\n", "governor\n", 14, "on no `sheet` line"),
        ("contest governor Governor\n", "", 8, "has `each` lines"),
        (
            "contest house12 House district 12\n",
            "sheet a b\n",
            11,
            "a second",
        ),
        ("each rejected", "each ballots", 4, "listed twice"),
    ] {
        let error = ElectionRules::parse(&RULES.replacen(from, to, 1)).unwrap_err();
        assert!(
            error.line == line && error.what.contains(what),
            "{to}: {error}"
        );
    }
}

#[test]
fn parse_limits_contests_groups_and_the_cells_of_each_sheet() {
    let parse = |contests: usize, groups: usize, has_sheets: bool| {
        let mut text = RULES.split("contest ").next().unwrap().to_owned();
        for contest in 0..contests {
            writeln!(text, "contest c{contest} Contest {contest}").unwrap();
            for group in 0..groups {
                writeln!(text, "group g{group:02} Group {group}").unwrap();
            }
        }
        for contest in (0..contests).filter(|_| has_sheets) {
            writeln!(text, "sheet s{contest:03} c{contest}").unwrap();
        }
        ElectionRules::parse(&text)
            .map(drop)
            .map_err(|error| error.what)
    };
    assert_eq!(parse(128, 4, true), Ok(()));
    assert!(parse(129, 1, true).unwrap_err().contains("at most 128"));
    assert!(parse(57, 9, true).unwrap_err().contains("at most 512"));
    assert_eq!(parse(85, 2, false), Ok(()));
    assert!(parse(86, 2, false).unwrap_err().contains("259 cells"));
}

#[test]
fn roster_check_needs_a_known_sheet_exactly_if_the_rules_have_sheets() {
    let check = |roster: &str, rules: &str| {
        let rules = ElectionRules::parse(rules).unwrap();
        Roster::parse(roster).unwrap().check(&rules).unwrap_err()
    };
    assert!(check(&ROSTER.replace("/s13", ""), RULES).contains("names no sheet"));
    assert!(check(&ROSTER.replace("/s13", "/s14"), RULES).contains("no sheet `s14`"));
    assert!(check(ROSTER, RULES.split("sheet ").next().unwrap()).contains("no sheet `s13`"));
}

#[test]
fn part_is_an_ordinary_count_of_its_own_precincts() {
    let rules = rules();
    assert_eq!(
        names(rules.of_unit(&alder()).cells()),
        "ballots, governor.ash votes, governor.elm votes, governor rejected, \
         dues.no votes, dues.yes votes, dues rejected"
    );
    let dues = part(&rules, "dues");
    assert_eq!(
        names(dues.cells()),
        "ballots, rejected, no votes, yes votes"
    );
    let whole = sheet([57, 16, 36, 5, 20, 30, 7]);
    let dues_sheet = whole.of_contest(dues).unwrap();
    assert_eq!(
        dues_sheet,
        Worksheet::new(dues.cells().zip([57, 7, 20, 30]), Vec::new())
    );
    assert_eq!(whole.of_contest(part(&rules, "house12")), None);
    for cell in dues.cells() {
        assert_eq!(
            dues.cell_in_contest(&dues.cell_in_report(&cell)),
            Some(cell)
        );
    }
    let other = Cell::of(ColumnId::parse("rejected").unwrap(), &group("governor"));
    assert_eq!(dues.cell_in_contest(&other), None);

    let roster = Roster::parse(ROSTER).unwrap().of_contest(&rules, dues);
    assert_eq!(roster.units().collect::<Vec<_>>(), [&alder()]);
    assert_eq!(roster.sections().count(), 1);
}

#[test]
fn findings_name_the_contest_that_does_not_add_up() {
    assert_eq!(
        findings(&alder(), &rules(), &sheet([57, 16, 36, 5, 20, 30, 7])),
        []
    );
    let found = findings(&alder(), &rules(), &sheet([57, 16, 36, 5, 21, 30, 7]));
    assert_eq!(found.len(), 1);
    assert_eq!(
        found[0].detail,
        "Raise the dues?: Votes + Blank or rejected 58, Ballots cast 57: they must be equal"
    );
    let cells = names(found[0].cells.iter().cloned());
    assert_eq!(cells, "dues votes, dues rejected, ballots");
}

#[test]
fn raw_check_names_missing_cells_and_contests_of_other_sheets() {
    let mut raw = RawWorksheet {
        unit: "alder-1".to_owned(),
        ..RawWorksheet::default()
    };
    let whole = sheet([57, 16, 36, 5, 20, 30, 7]);
    for (cell, number) in whole.cells() {
        let row = match &cell.group {
            Some(row) => raw.groups.entry(row.to_string()).or_default(),
            None => &mut raw.room,
        };
        row.insert(cell.column.to_string(), (*number).try_into().unwrap());
    }
    assert_eq!(raw.check(&alder(), &rules()), Ok(whole));
    let row = raw.groups.remove("dues").unwrap();
    raw.groups.insert("house12".to_owned(), row);
    let problems = raw.check(&alder(), &rules()).unwrap_err();
    assert_eq!(
        problems.iter().map(ToString::to_string).collect::<Vec<_>>(),
        [
            "house12: this precinct does not have that contest",
            "dues rejected: is missing; write 0 where there is nobody"
        ]
    );
}

#[test]
fn prints_cover_the_whole_sheet_unless_it_may_be_chance() {
    let fingerprint =
        |numbers| SheetFingerprints::of(rules().of_unit(&alder()), &sheet(numbers)).whole;
    let large = fingerprint([570, 162, 403, 5, 200, 363, 7]);
    assert!(large.is_some());
    assert_ne!(large, fingerprint([570, 162, 403, 5, 201, 362, 7]));
    assert_eq!(fingerprint([30, 16, 14, 0, 20, 10, 0]), None);
}

#[test]
fn edits_and_a_new_heading_reach_every_part_and_sheet() {
    let mut rules = rules();
    let mut roster = Roster::parse(ROSTER).unwrap();
    let mut applied_edits = Vec::new();
    for (subject, text, error) in [
        (EditSubject::Group(group("governor.ash")), "Fir", ""),
        (
            EditSubject::Group(group("governor.elm")),
            "ASH",
            "of candidate `governor.ash`",
        ),
        (EditSubject::NewGroup(group("governor.birch")), "Birch", ""),
        (
            EditSubject::NewGroup(group("governor.ash")),
            "Other",
            "has the id",
        ),
        (
            EditSubject::NewGroup(group("birch")),
            "Birch",
            "contest's id and a dot",
        ),
        (EditSubject::Group(group("dues")), "Dues", ""),
        (
            EditSubject::Group(group("house12")),
            "Raise the dues",
            "of contest `dues`",
        ),
        (EditSubject::Title, "Polls", ""),
    ] {
        match Edit::new(subject, text)
            .unwrap()
            .apply(&mut rules, &mut roster, &applied_edits)
        {
            Ok(applied) if error.is_empty() => applied_edits.push(applied),
            other => assert!(
                other.unwrap_err().contains(error) && !error.is_empty(),
                "{text}"
            ),
        }
    }
    let rules = rules.with_telephone(Telephone::parse("515-555-0100").unwrap());
    assert_eq!(
        ElectionRules::parse(&rules.to_string()).as_ref(),
        Ok(&rules)
    );
    let unit_rules = rules.of_unit(&alder());
    assert_eq!(unit_rules.row_name(&group("dues.yes")), Some("Dues: Yes"));
    assert_eq!(
        unit_rules.row_name(&group("governor.birch")),
        Some("Governor: Birch")
    );
}
