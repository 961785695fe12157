//! Audits releases in which all precincts have the same figures.

use std::fs;

use caucus::FindingCode;
use spreadsheet::past_results::Audit;

use super::{COUNTIES, PRECINCTS, SNAPSHOT_1, read, rules};

/// The text of each precinct's finding about its duplicates.
fn duplicate_details(precinct_count: usize) -> Vec<String> {
    let mut precincts = vec![PRECINCTS.lines().next().unwrap().to_owned()];
    let mut snapshot = vec![SNAPSHOT_1.lines().next().unwrap().to_owned()];
    for id in (100..).take(precinct_count) {
        precincts.push(format!(
            "{id},Adair,19001,1,precinct,{id},Ward,4,2020-02-04T03:21:29"
        ));
        snapshot.push(format!("{id},Adair,{id},Biden,20,22,0.1569"));
        snapshot.push(format!("{id},Adair,{id},Sanders,20,18,0.1569"));
    }
    let dir = tempfile::tempdir().unwrap();
    fs::create_dir(dir.path().join("snapshots")).unwrap();
    for (name, text) in [
        ("counties.csv", COUNTIES.to_owned()),
        ("precincts.csv", precincts.join("\n") + "\n"),
        ("snapshots/01_all.csv", snapshot.join("\n") + "\n"),
    ] {
        fs::write(dir.path().join(name), text).unwrap();
    }
    let (roster_files, series) = read(dir.path()).unwrap();
    let audit = Audit::of(&rules(), &roster_files.roster, &series).unwrap();
    let mut by_code = audit.unwrap().findings;
    let findings = by_code.remove(&FindingCode::DuplicateSheet).unwrap();
    findings.into_iter().map(|it| it.finding.detail).collect()
}

#[test]
fn audit_names_eight_duplicates_and_counts_the_others() {
    for (precinct_count, named_count, ending) in [
        (2, 1, " as 19001-101"),
        (9, 8, ", 19001-108"),
        (10, 8, ", 19001-108 and 1 more"),
        (100, 8, ", 19001-108 and 91 more"),
    ] {
        let details = duplicate_details(precinct_count);
        assert_eq!(details.len(), precinct_count);
        let first = details.first().unwrap();
        assert!(first.ends_with(ending), "{first}");
        for detail in &details {
            assert_eq!(detail.matches("19001-").count(), named_count, "{detail}");
        }
    }
}
