//! Simple counts as public files have them: with totals, without ids, with turnout that matches badly.

use spreadsheet::TableError;
use spreadsheet::past_results::NightCount;

const VOTES: &str = "\
county,precinct_id,precinct,candidate,votes
Alder,1,North,Ash,30
Alder,1,North,Elm,20
Alder,2,South,Ash,10
Alder,2,South,Elm,15
";

/// Reads the count of the first file. Returns the numbers of each sheet, and the warnings.
fn read(files: &[(&str, &str)], office: Option<&str>) -> Result<(String, String), TableError> {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    let count = NightCount::of_file(
        folder.path(),
        &folder.path().join(files.first().unwrap().0),
        office,
    )?;
    let snapshot = count.snapshots.first().unwrap();
    let sheets = snapshot.sheets.iter().map(|(unit, sheet)| {
        let numbers = count
            .rules
            .cells()
            .map(|cell| sheet.number(cell.column, cell.group.as_ref()));
        format!("{unit} {:?}", numbers.collect::<Vec<_>>())
    });
    Ok((
        sheets.collect::<Vec<_>>().join(" "),
        snapshot.warnings.join("\n"),
    ))
}

#[test]
fn of_file_leaves_out_totals_and_names_them() {
    for rows in [
        "Alder,Total,Total,Ash,40\nAlder,Total,Total,Elm,35",
        "Alder,99,Alder County Totals,Ash,41\nAlder,99,Alder County Totals,Elm,35",
        "TOTAL,,,Ash,40\nTOTAL,,,Elm,35",
        "Alder,,,Ash,40\nAlder,,,Elm,35",
        "Iowa,0,Statewide,Ash,40\nIowa,0,Statewide,Elm,35",
        "Alder,1,North,Total Votes,50\nAlder,2,South,Ballots Cast,25",
    ] {
        let (sheets, warnings) = read(&[("votes-1.csv", &format!("{VOTES}{rows}"))], None).unwrap();
        assert_eq!(sheets, "1 [30, 20] 2 [10, 15]", "{rows}");
        assert_eq!(warnings, "`votes-1`, lines 6, 7: left out as totals");
    }
}

#[test]
fn of_file_takes_a_named_precinct_for_a_total_only_beyond_chance() {
    let small = format!("{VOTES}Alder,3,Total Wine,Ash,40\nAlder,3,Total Wine,Elm,35");
    let (sheets, warnings) = read(&[("votes-1.csv", &small)], None).unwrap();
    assert!(
        sheets.ends_with("3 [40, 35]") && warnings.contains("line 6: counted"),
        "{warnings}"
    );
    let large = format!("{small}\nAlder,4,Alder,Ash,80\nAlder,4,Alder,Elm,70");
    assert_eq!(read(&[("votes-1.csv", &large)], None).unwrap().0, sheets);
}

#[test]
fn of_file_matches_turnout_or_warns() {
    let matched = "1 [52, 30, 20] 2 [9, 10, 15]";
    let votes_only = "1 [30, 20] 2 [10, 15]";
    for (snapshot, turnout, expected, warning) in [
        (
            "final",
            "precinct_id,attended\nAlder,01,52\nAlder,02,9\nAlder,03,4",
            matched,
            "line 4: not used",
        ),
        (
            "final",
            "precinct,attended\nAlder,SOUTH,9\nAlder,North,52\nAlder,Total,61",
            matched,
            "line 4: left out",
        ),
        (
            "final",
            "attended\nAlder,61",
            votes_only,
            "line 2: not used",
        ),
        (
            "final",
            "precinct_id,attended\nBirch,1,52",
            votes_only,
            "line 2: not used",
        ),
        (
            "final",
            "precinct_id,precinct,attended\nAlder,1,South,9",
            votes_only,
            "line 2: not used",
        ),
        (
            "final",
            "precinct_id,people\nAlder,1,52",
            votes_only,
            "lines 2, 4: not checked",
        ),
        (
            "early",
            "precinct_id,attended\nAlder,1,5",
            votes_only,
            "no file of turnout",
        ),
    ] {
        let name = format!("turnout-{snapshot}.csv");
        let text = format!("county,{turnout}");
        let (sheets, warnings) = read(&[("votes-final.csv", VOTES), (&name, &text)], None).unwrap();
        assert_eq!(sheets, expected, "{turnout}");
        assert!(warnings.contains(warning), "{warnings}");
    }
    let twice = "county,precinct_id,attended\nAlder,1,52\nAlder,01,9";
    let error = read(&[("votes-1.csv", VOTES), ("turnout-1.csv", twice)], None).unwrap_err();
    assert!(
        error.to_string().contains("line 3: `North` is already"),
        "{error}"
    );
}

#[test]
fn of_file_keeps_counties_long_names_and_offices_apart() {
    let repeated = VOTES.replace("Alder,2", "Birch,1");
    let (sheets, _) = read(&[("votes-1.csv", &repeated)], None).unwrap();
    assert_eq!(sheets, "alder-1 [30, 20] birch-1 [10, 15]");
    let two_offices = "\
county,precinct,office,candidate,votes
Alder,1,President,Alexandra Example and Christopher Sample,30
Alder,1,President,Alexandra Example and Christopher Simple,2
Alder,1,Senate,Oak,7
";
    let files = [("general.csv", two_offices)];
    assert_eq!(
        read(&files, Some("president")).unwrap().0,
        "alder-1 [30, 2]"
    );
    for office in [None, Some("Mayor")] {
        let error = read(&files, office).unwrap_err();
        assert!(
            error.to_string().contains("`President`, `Senate`"),
            "{error}"
        );
    }
}
