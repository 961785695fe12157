//! Tests nights that were simple counts: real ones from their original files, and generated ones.

use std::collections::BTreeMap;
use std::path::Path;

use caucus::{
    Basis, CountyId, FindingCode, ResultRow, Results, Severity, Standing, UnitKind, findings,
};
use testkit::{Night, NightKind, NightSize, Program, shared_data};

/// Precincts, corrections and votes of each night, from the files' own sums.
#[test]
#[ignore = "needs the shared data"]
fn real_nights_have_every_precinct_and_every_vote() {
    let nights = shared_data("nights").unwrap();
    for (name, precincts, votes) in [
        ("ia-2008-gop", 1_781, 118_691),
        ("ia-2012-gop", 99, 122_120),
        ("mn-2012-gop", 4_088, 48_279),
    ] {
        let night = Night::from_vote_files(&nights.join(name)).unwrap();
        let unit_votes = night.reports.iter().map(|report| {
            let result = night.rules.form().result_sum();
            report.worksheet.total(result)
        });
        assert_eq!(night.reports.len(), precincts, "{name}");
        assert_eq!(unit_votes.sum::<u64>(), votes, "{name}");
    }
}

/// The newest report of each precinct, added up here and by a script that shares no code with this project.
#[test]
#[ignore = "needs the shared data"]
fn every_sum_of_a_real_night_is_that_of_an_independent_script() {
    let nights = shared_data("nights").unwrap();
    for name in [
        "ia-2008-gop",
        "ia-2012-gop",
        "mn-2012-gop",
        "nv-2020-dem",
        "bo-2019-potosi",
    ] {
        let folder = nights.join(name);
        let night = Night::from_vote_files(&folder).unwrap();
        let newest: BTreeMap<_, _> = night
            .report_batches()
            .flatten()
            .map(|it| (&it.unit, it))
            .collect();
        let sheets = newest.values().map(|report| {
            (
                night.unit(report),
                &report.worksheet,
                Standing::ReportedOnce,
            )
        });
        let results = Results::of(Basis::Reported, &night.rules, &night.roster, sheets).unwrap();
        let mut sums = Vec::new();
        let mut add = |county: &str, rows: &[ResultRow]| {
            for row in rows {
                let Some(group) = row.group.as_ref().and_then(|id| night.rules.group(id)) else {
                    continue;
                };
                let votes = row.sum_of(&night.rules, night.rules.form().result_sum());
                if votes > 0 {
                    sums.push(format!("{county}\t{}\t{votes}", group.name));
                }
            }
        };
        add("", &results.statewide);
        for county in night.roster.sections() {
            add(
                &county.name,
                results.counties.get(&county.id).map_or(&[], Vec::as_slice),
            );
        }
        sums.sort();
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/sums.py");
        let python = Program::new("python3").arg(script).arg(&folder);
        let output = python.run().stdout;
        let mut expected: Vec<&str> = output.lines().collect();
        expected.sort_unstable();
        assert!(expected.len() > 5 && sums == expected, "{name}");
    }
}

#[test]
fn a_generated_count_and_nevada_obey_their_rules_but_for_the_slips() {
    for night_kind in [NightKind::Count, NightKind::Nevada2020] {
        let size = NightSize::with_units(300).with_slips_per_mille(100);
        let night = Night::generate_of_kind(night_kind, 5, &size);
        assert_eq!(night.reports.len(), 300);
        night.roster.check(&night.rules).unwrap();
        let mut slips = 0;
        for report in &night.reports {
            let found = findings(night.unit(report), &night.rules, &report.worksheet);
            let errors: Vec<FindingCode> = found
                .into_iter()
                .filter(|finding| finding.severity() == Severity::Error)
                .map(|finding| finding.code)
                .collect();
            assert_eq!(
                errors.is_empty(),
                report.slip.is_none(),
                "{errors:?} {report:?}"
            );
            slips += usize::from(report.slip.is_some());
        }
        assert!((15..50).contains(&slips), "{slips}");
    }
}

/// Clark County was in three districts.
#[test]
fn a_county_in_two_districts_is_two_lines() {
    let night = Night::generate_of_kind(NightKind::Nevada2020, 5, &NightSize::with_units(200));
    let mut sections_by_name: BTreeMap<&str, Vec<&CountyId>> = BTreeMap::new();
    for county in night.roster.sections() {
        sections_by_name
            .entry(&county.name)
            .or_default()
            .push(&county.id);
    }
    let county_ids = sections_by_name
        .values()
        .find(|lines| lines.len() == 2)
        .unwrap();
    for county_id in county_ids {
        let is_in_county = |unit: &&caucus::Unit| matches!(&unit.kind, UnitKind::Precinct { county, .. } if county == *county_id);
        assert!(night.roster.units().filter(is_in_county).count() > 5);
    }
}
