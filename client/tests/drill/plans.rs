//! Plans for many rules and rosters.

use std::net::TcpListener;

use caucus::{ElectionRules, Roster, Worksheet};
use drill::sheets::{complete_sheet, first_error, generate};
use drill::{Channel, Mistake, Plan};
use import::comparison::{ClaimedFigures, Headings, Layout};
use import::election::{BallotOptions, NightTemplate as Template, WinningRule};
use testkit::{Night, NightKind, NightSize, shared_data};

use super::{generated_sheets, plan_of};
use crate::tally;

fn roster(night_kind: NightKind, units: u64) -> Roster {
    Night::generate_of_kind(night_kind, 1, &NightSize::with_units(units)).roster
}

fn rules_with_form(lines: &str) -> ElectionRules {
    ElectionRules::parse(&format!(
        "precinct-tally/rules/v1\ntitle Vote\n{lines}\ngroup park Jo Park\ngroup ruiz Ana Ruiz\n"
    ))
    .unwrap()
}

/// Every true sheet follows the rules, every mistake is what its name says, and headquarters can learn the truth.
pub(super) fn check_plan(rules: &ElectionRules, plan: &Plan) {
    for unit_plan in &plan.units {
        assert!(
            unit_plan
                .paper
                .lists_cells_of(rules.of_unit(&unit_plan.unit)),
            "{unit_plan:?}"
        );
        assert_eq!(
            first_error(&unit_plan.unit, rules, &unit_plan.paper),
            None,
            "{unit_plan:?}"
        );
        let has_source = unit_plan.player.is_some()
            || unit_plan.photograph.is_some() && unit_plan.blotted_cell().is_none();
        let Channel::Page { typed, .. } = &unit_plan.channel else {
            assert!(has_source, "{unit_plan:?}");
            continue;
        };
        assert_eq!(
            *typed != unit_plan.paper,
            unit_plan.mistake.is_some(),
            "{unit_plan:?}"
        );
        assert_eq!(
            has_source,
            unit_plan.mistake.is_some_and(Mistake::needs_review),
            "{unit_plan:?}"
        );
        if unit_plan.mistake != Some(Mistake::WrongPrecinct) {
            let is_broken = first_error(&unit_plan.unit, rules, typed).is_some();
            assert_eq!(
                is_broken,
                unit_plan.mistake == Some(Mistake::Contradiction),
                "{unit_plan:?}"
            );
        }
    }
    let mistakes = plan
        .units
        .iter()
        .filter(|unit_plan| unit_plan.mistake.is_some())
        .count();
    assert!(mistakes.abs_diff(plan.units.len() / 6) <= 1);
    assert!(plan.steps().iter().all(|step| step.at < plan.duration()));
}

#[test]
fn plan_of_every_night_has_every_kind_of_mistake() {
    let candidates = ["Ana Ruiz", "Jo Park", "Bo Best"].map(str::to_owned);
    for template in Template::ALL {
        let ballot = BallotOptions {
            has_blank_line: true,
            has_write_ins: !template.elects_delegates(),
            ..BallotOptions::default()
        };
        let rules = template
            .rules(&candidates, &ballot, WinningRule::default())
            .unwrap();
        let roster = roster(
            if template.elects_delegates() {
                NightKind::Nevada2020
            } else {
                NightKind::Count
            },
            120,
        );
        let sheets = generated_sheets(5, &rules, &roster);
        let plan = plan_of(5, &rules, &sheets, true);
        check_plan(&rules, &plan);
        for kind in Mistake::ALL {
            assert!(
                plan.units.iter().any(|it| it.mistake == Some(kind)),
                "{template:?}: {kind:?}"
            );
        }
        let no_photos = plan_of(5, &rules, &sheets, false);
        check_plan(&rules, &no_photos);
        assert!(no_photos.units.iter().all(|it| it.photograph.is_none()));
    }
}

#[test]
fn plan_follows_from_its_seed_and_survives_its_file() {
    let Night { rules, roster, .. } = Night::small(40);
    let [one, again, other] =
        [1, 1, 2].map(|seed| plan_of(seed, &rules, &generated_sheets(seed, &rules, &roster), true));
    assert_eq!(one, again);
    assert_ne!(one.units, other.units);
    assert_eq!(
        serde_json::from_slice::<Plan>(&serde_json::to_vec(&one).unwrap()).unwrap(),
        one
    );
}

#[test]
fn plan_of_a_count_has_swaps_that_change_the_leader() {
    let rules = rules_with_form("column votes Votes\nresult votes");
    let roster = roster(NightKind::Count, 150);
    let lead = |sheet: &Worksheet| i128::from(sheet.cells()[0].1) - i128::from(sheet.cells()[1].1);
    for seed in 0..10 {
        let plan = plan_of(seed, &rules, &generated_sheets(seed, &rules, &roster), true);
        let true_lead: i128 = plan.units.iter().map(|it| lead(&it.paper)).sum();
        let swapped = plan.units.iter().map(|it| match (&it.channel, it.mistake) {
            (Channel::Page { typed, .. }, Some(Mistake::Swapped)) => lead(typed),
            _ => lead(&it.paper),
        });
        assert!(true_lead * swapped.sum::<i128>() < 0, "seed {seed}");
    }
}

#[test]
fn generate_gives_other_fewer_votes_than_each_candidate() {
    let rules = rules_with_form("column votes Votes\nresult votes\ngroup other Other");
    let roster = roster(NightKind::Count, 30);
    for seed in 0..10 {
        let sheets = generated_sheets(seed, &rules, &roster);
        let [other, park, ruiz] = [0, 1, 2].map(|row| {
            let votes = sheets.iter().map(|(_, sheet)| sheet.cells()[row].1);
            votes.sum::<u64>()
        });
        assert!(other * 3 < park.min(ruiz), "seed {seed}");
    }
}

#[test]
fn generate_satisfies_chained_checks_and_names_an_impossible_one() {
    let roster = roster(NightKind::Count, 30);
    let rules = rules_with_form(
        "room issued Issued\nroom cast Cast\nroom spoilt Spoilt\ncolumn mail Mail\ncolumn hall Hall\ncolumn votes Votes\nresult votes\n\
         must issued = cast + spoilt\nmust mail + hall = votes\nmust votes = cast",
    );
    check_plan(
        &rules,
        &plan_of(1, &rules, &generated_sheets(1, &rules, &roster), true),
    );
    let rules = rules_with_form(
        "room cast Cast\nroom more More\ncolumn votes Votes\nresult votes\nmust votes + cast = more\nmust more <= cast",
    );
    let error = generate(1, &rules, roster.units().cloned().collect())
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("E_must") && error.contains("More"),
        "{error}"
    );
}

#[test]
#[ignore = "needs the shared data"]
fn plan_of_iowa_2020_has_three_tenths_in_the_busiest_ten_minutes() {
    let Night { rules, roster, .. } = Night::read(&shared_data("iowa2020").unwrap()).unwrap();
    let plan = plan_of(1, &rules, &generated_sheets(1, &rules, &roster), true);
    check_plan(&rules, &plan);
    assert_eq!(plan.units.len(), 1765);
    let ten_minute_count = |minute: u64| {
        plan.units
            .iter()
            .filter(|it| (minute..minute + 10).contains(&(it.at_ms / 60_000)))
            .count()
    };
    let busiest = (0..50).map(ten_minute_count).max().unwrap();
    assert!((27..=34).contains(&(100 * busiest / 1765)), "{busiest}");
}

#[test]
#[ignore = "needs the shared data"]
fn plan_of_minnesota_2012_has_its_own_votes() {
    let folder = shared_data("nights").unwrap().join("mn-2012-gop");
    let Night {
        rules,
        roster,
        reports,
        ..
    } = Night::read(&folder).unwrap();
    let headings = Headings::of(&rules);
    let table = headings
        .read_table(&folder.join("votes-20120207.csv"), None, &[])
        .unwrap();
    let layout = Layout::of(&table, &headings, &rules, &[], None).unwrap();
    let cells_by_unit = ClaimedFigures::read(&layout, &roster).0.units;
    let sheets: Vec<_> = cells_by_unit
        .iter()
        .map(|(id, cells)| {
            (
                roster.unit(id).unwrap().clone(),
                complete_sheet(&rules, cells),
            )
        })
        .collect();
    let mut plan = plan_of(1, &rules, &sheets, true);
    check_plan(&rules, &plan);
    assert_eq!(plan.units.len(), 4088);
    plan.units.sort_by_key(|it| it.unit.id.clone());
    assert!(
        plan.units
            .iter()
            .map(|it| &it.paper)
            .eq(reports.iter().map(|report| &report.worksheet))
    );
}

#[test]
fn drill_refuses_a_live_election_before_it_connects() {
    let folder = tempfile::tempdir().unwrap();
    let run = |line: &str| tally().folder(&folder).arg_line(line).run();
    let Night { rules, roster, .. } = Night::small(2);
    std::fs::write(folder.path().join("rules.txt"), rules.to_string()).unwrap();
    std::fs::write(folder.path().join("roster.txt"), roster.to_string()).unwrap();
    let output = run(
        "election new --development e --live --election night --rules rules.txt --roster roster.txt",
    );
    output.exits(0);
    let node = TcpListener::bind("127.0.0.1:0").unwrap();
    node.set_nonblocking(true).unwrap();
    for verb in ["plan --chairs e/chairs", "run", "score"] {
        let refused = run(&format!(
            "drill {verb} --bundle e/bundle --ca e/ca.crt --nodes {}",
            node.local_addr().unwrap()
        ));
        let errors = refused.exits(2).stderr;
        assert!(errors.contains("is a live election"), "{errors}");
        assert!(node.accept().is_err());
    }
}
