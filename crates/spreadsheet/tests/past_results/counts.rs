//! A release with counts of people and without equivalents, like the one of 10 February 2020.

use std::fs;

use caucus::FindingCode;
use spreadsheet::past_results::{Audit, Equivalents, RosterFiles, Series};
use tempfile::TempDir;

use super::{SNAPSHOT_2, edited_folder, rules};

/// Removes the last column.
fn without_sdes(text: &str) -> String {
    let shorter = |line: &str| line.rsplit_once(',').unwrap().0.to_owned() + "\n";
    text.lines().map(shorter).collect()
}

/// A series in which the second release is followed by one with only counts, and then by a complete
/// one.
fn series(third: &str, fourth: &str) -> (TempDir, RosterFiles, Series) {
    let dir = edited_folder("counties.csv", "Adair", "Adair");
    let snapshots = dir.path().join("snapshots");
    fs::write(snapshots.join("03_counts.csv"), third).unwrap();
    fs::write(snapshots.join("04_whole.csv"), fourth).unwrap();
    let roster_files = RosterFiles::read(dir.path(), &rules()).unwrap();
    let series = Series::read(dir.path(), &roster_files, &rules()).unwrap();
    (dir, roster_files, series)
}

#[test]
fn counts_alone_are_audited_for_what_they_are() {
    let empty = SNAPSHOT_2.lines().map(|line| match line.rsplit_once(',') {
        Some((counts, "sde")) => format!("{counts},sde\n"),
        Some((counts, _)) => format!("{counts},\n"),
        None => String::new(),
    });
    // The final alignment has two people fewer, and a viable group has lost them.
    let lose_two_people = |text: &str| text.replace("Sanders,30,30", "Sanders,30,28");
    for third in [
        lose_two_people(&without_sdes(SNAPSHOT_2)),
        lose_two_people(&empty.collect::<String>()),
    ] {
        let (_dir, roster_files, mut series) = series(&third, SNAPSHOT_2);
        series.steps.pop();
        let audit = Audit::of(&rules(), &roster_files.roster, &series)
            .unwrap()
            .unwrap();
        assert_eq!(audit.equivalents, Equivalents::Absent);
        let found = audit
            .findings
            .iter()
            .filter(|(_, entries)| !entries.is_empty());
        let found: Vec<FindingCode> = found.map(|(code, _)| *code).collect();
        let expected = [
            FindingCode::TotalsDiffer,
            FindingCode::ViableLostVotes,
            FindingCode::ChangedAfterPublication,
        ];
        assert_eq!(found, expected);
        assert_eq!(
            (
                audit.reproduced_awards.all_precincts.total,
                audit.exact_sdes.precincts.total
            ),
            (0, 0)
        );
        assert!(
            audit
                .unanswerable_checks
                .contains_key(&FindingCode::InvalidAward)
        );
        let rows = audit.results.statewide.iter();
        let people: u64 = rows.filter_map(|row| row.numbers.first()).sum();
        assert_eq!(people, 148);
    }
}

/// A release without equivalents does not withdraw them, and they are not new in the next release.
#[test]
fn missing_equivalents_are_no_change() {
    let (_dir, _, same) = series(&without_sdes(SNAPSHOT_2), SNAPSHOT_2);
    assert_eq!(same.changed_units().count(), 0);
    let (_dir, _, other) = series(
        &without_sdes(SNAPSHOT_2),
        &SNAPSHOT_2.replace("0.3922", "0.3138"),
    );
    let changed: Vec<String> = other
        .changed_units()
        .map(|(unit, finding)| format!("{unit}: {}", finding.detail))
        .collect();
    assert_eq!(changed, ["19001-2SE: sanders sde: 0.3922, now 0.3138"]);
    let (with_sdes, left_out) = other.only_with_equivalents();
    assert_eq!(left_out, ["03_counts"]);
    assert_eq!(
        (with_sdes.steps.len(), with_sdes.changed_units().count()),
        (3, 1)
    );
}
