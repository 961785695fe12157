//! Tests the NIST file with the official schema, and with this crate's own checker, which must find what the
//! schema accepts.

use std::fs;

use caucus::{ElectionRules, GroupId, Roster, Standing};
use receipt::Leaf;
use receipt::leaf::{Role, RosterChange, RosterEdit, Scope};
use results::{
    Download, Format, OfficialStatus, Problem, ProblemKind, Publication, check_nist, write_checked,
};
use serde_json::{Value, json};
use testkit::{Night, NightSize, shared_data};

use crate::common::{UnitStage, all_confirmed, mixed_stages, publication};
use crate::poll::{Poll, reason};

pub(crate) fn schema() -> jsonschema::Validator {
    let folder = shared_data("nist-schema").unwrap();
    let path = folder.join("NIST_V2_election_results_reporting.json");
    let schema: Value = serde_json::from_slice(&fs::read(path).unwrap()).unwrap();
    let validator = jsonschema::options()
        .with_draft(jsonschema::Draft::Draft4)
        .should_validate_formats(true)
        .build(&schema);
    validator.unwrap()
}

pub(crate) fn assert_valid(schema: &jsonschema::Validator, publication: &Publication) {
    let bytes = write_checked(Format::Nist, publication).unwrap();
    let file: Value = serde_json::from_slice(&bytes).unwrap();
    let errors = schema.iter_errors(&file).take(3);
    let errors: Vec<String> = errors
        .map(|error| format!("{error} at {}", error.instance_path()))
        .collect();
    assert_eq!(errors, Vec::<String>::new());
}

#[test]
#[ignore = "needs the shared data"]
fn a_whole_generated_night_is_valid_by_the_official_schema() {
    let schema = schema();
    let night = Night::generate(2030, &NightSize::iowa_2020());
    assert_valid(&schema, &mixed_stages(&night));
    assert_valid(&schema, &all_confirmed(&Night::small(100)));
    assert_valid(
        &schema,
        &publication(&Night::small(4), |_| UnitStage::NotReported),
    );
}

#[test]
#[ignore = "needs the shared data"]
fn the_real_night_of_2020_is_valid_by_the_official_schema() {
    let schema = schema();
    let folder = shared_data("iowa2020").unwrap();
    let night = Night::from_published(&folder).unwrap();
    assert_valid(
        &schema,
        &publication(&night, |_| UnitStage::Released(Standing::ReportedOnce)),
    );
}

/// A question with a line for write-ins and a withdrawn answer, in an election without contests. The test line has a district
/// of its own and has reported; so have these precincts.
fn question_file(precincts: &[&str]) -> Value {
    let rules = "precinct-tally/rules/v1\ntitle Dues\nroom ballots Ballots cast\ncolumn votes Votes\nresult votes\n\
        group against Against\ngroup for For\ngroup write-ins Write-ins\n";
    let roster = "precinct-tally/roster/v1\ncounty canary - 0 9 Test line\ncounty polk - - 1 Polk\n\
        unit canary precinct canary - Test line\nunit p1 precinct polk 5000 Polk 1\n";
    let mut poll = Poll::empty(
        ElectionRules::parse(rules).unwrap(),
        Roster::parse(roster).unwrap(),
    );
    poll.report("canary", 777, [777, 0, 0]);
    for unit in precincts {
        poll.report(unit, 12, [5, 7, 0]);
    }
    let withdrawal = RosterChange {
        header: poll.header(),
        edit: RosterEdit::Withdraw(GroupId::parse("against").unwrap()),
        reason: reason("by mistake"),
    };
    poll.record_by_role(&Leaf::Roster(withdrawal), Role::Registrar);
    poll.set_gate(Leaf::Publish, Scope::All);
    serde_json::from_str(&poll.file(Download::Data(Format::Nist))).unwrap()
}

#[test]
fn nist_file_has_no_test_line() {
    let file = question_file(&["p1"]);
    let units = file["GpUnit"].as_array().unwrap();
    let ids: Vec<&Value> = units.iter().map(|it| &it["@id"]).collect();
    assert_eq!(
        ids,
        ["gp-state", "gp-district-1", "gp-county-polk", "gp-unit-p1"]
    );
    assert_eq!(units[0]["TotalSubUnits"], 1);
    assert_eq!(file["Status"], "unofficial-complete");
    let votes = |file: &Value| {
        file["Election"][0]["Contest"][0]["ContestSelection"][0]["VoteCounts"].clone()
    };
    assert_eq!(votes(&file)[0]["Count"], 5);
    assert_eq!(votes(&question_file(&[])), json!([]));
}

#[test]
fn nist_file_has_only_question_as_ballot_measure() {
    let election = &question_file(&["p1"])["Election"][0];
    let class = &election["Contest"][0]["@type"];
    assert_eq!(class, "ElectionResults.BallotMeasureContest");
    assert_eq!(election["Candidate"], json!([]));
}

#[test]
#[ignore = "needs the shared data"]
fn official_schema_accepts_question() {
    let schema = schema();
    assert!(schema.is_valid(&question_file(&["p1"])) && schema.is_valid(&question_file(&[])));
}

#[test]
fn nist_status_follows_certification_despite_missing_precinct() {
    let night = Night::small(4);
    for (first, official, status) in [
        (
            UnitStage::NotReported,
            OfficialStatus::Certified,
            "certified",
        ),
        (
            UnitStage::NotReported,
            OfficialStatus::Corrected,
            "correction",
        ),
        (
            UnitStage::Withheld(Standing::Confirmed),
            OfficialStatus::Withheld,
            "unofficial-partial",
        ),
    ] {
        let mut publication = publication(&night, |position| match position {
            0 => first,
            _ => UnitStage::Released(Standing::Confirmed),
        });
        publication.official = official;
        publication.certified_at = Some(publication.generated_at);
        let file = write_checked(Format::Nist, &publication).unwrap();
        let file: Value = serde_json::from_slice(&file).unwrap();
        assert_eq!(file["Status"], status);
    }
}

/// A small file of this crate, as values that a test can change.
fn file() -> Value {
    let night = Night::small(12);
    let publication = publication(&night, |position| match position {
        0 => UnitStage::NotReported,
        1 => UnitStage::Released(Standing::UnderReview),
        _ => UnitStage::Released(Standing::Confirmed),
    });
    serde_json::from_slice(&write_checked(Format::Nist, &publication).unwrap()).unwrap()
}

fn problems(file: &Value) -> Vec<Problem> {
    check_nist(&serde_json::to_vec(file).unwrap())
}

fn assert_problem(file: &Value, kind: ProblemKind) {
    let problems = problems(file);
    assert!(
        problems.iter().any(|problem| problem.kind == kind),
        "{kind}: {problems:?}"
    );
}

/// The cell of a selection in a file, by their positions.
fn cell(file: &mut Value, selection: usize, cell: usize) -> &mut Value {
    &mut file["Election"][0]["Contest"][0]["ContestSelection"][selection]["VoteCounts"][cell]
}

#[test]
fn a_sound_file_has_no_problem() {
    assert_eq!(problems(&file()), []);
}

/// The official schema accepts each of these (a date only if the validator does not check formats).
#[test]
fn check_finds_faults_that_the_official_schema_accepts() {
    type Mutation = fn(&mut Value);
    let mutations: [(ProblemKind, Mutation); 8] = [
        (ProblemKind::Dangling, |file| {
            cell(file, 0, 0)["GpUnitId"] = json!("gp-nowhere");
        }),
        (ProblemKind::DoubleId, |file| {
            let id = file["GpUnit"][1]["@id"].clone();
            file["GpUnit"][2]["@id"] = id;
        }),
        (ProblemKind::DoubleCell, |file| {
            let duplicate_cell = cell(file, 0, 0).clone();
            let cells = &mut file["Election"][0]["Contest"][0]["ContestSelection"][0]["VoteCounts"];
            cells.as_array_mut().unwrap().push(duplicate_cell);
        }),
        (ProblemKind::OtherMissing, |file| {
            cell(file, 0, 0)
                .as_object_mut()
                .unwrap()
                .remove("OtherType");
        }),
        (ProblemKind::Negative, |file| {
            cell(file, 0, 0)["Count"] = json!(-3);
        }),
        (ProblemKind::BadDate, |file| {
            file["Election"][0]["StartDate"] = json!("03/02/2030");
        }),
        (ProblemKind::BadDate, |file| {
            file["GeneratedDate"] = json!("2030-02-04T03:15:00.250Z");
        }),
        (ProblemKind::Unreadable, |file| {
            file.as_object_mut().unwrap().remove("VendorApplicationId");
        }),
    ];
    for (kind, mutation) in mutations {
        let mut file = file();
        mutation(&mut file);
        assert_problem(&file, kind);
    }
}

#[test]
fn check_finds_contradictions_within_a_file() {
    type Mutation = fn(&mut Value);
    let mutations: [(ProblemKind, Mutation); 15] = [
        (ProblemKind::BadId, |file| {
            file["GpUnit"][1]["@id"] = json!("19111-947310");
        }),
        (ProblemKind::WrongClass, |file| {
            cell(file, 0, 0)["GpUnitId"] = json!("cand-biden");
        }),
        (ProblemKind::OtherUnexpected, |file| {
            cell(file, 0, 0)["Type"] = json!("total");
        }),
        (ProblemKind::Fraction, |file| {
            cell(file, 0, 0)["Count"] = json!(1.5);
        }),
        (ProblemKind::BadNumber, |file| {
            cell(file, 0, 3)["Count"] = json!(0.413_35);
        }),
        (ProblemKind::BadNumber, |file| {
            cell(file, 0, 0)["Count"] = json!("24");
        }),
        (ProblemKind::Sum, |file| {
            cell(file, 0, 0)["Count"] = json!(7);
        }),
        (ProblemKind::MissingCell, |file| {
            let cells = &mut file["Election"][0]["Contest"][0]["ContestSelection"][0]["VoteCounts"];
            cells.as_array_mut().unwrap().pop();
        }),
        (ProblemKind::SubUnits, |file| {
            file["GpUnit"][0]["SubUnitsReported"] = json!(12);
        }),
        (ProblemKind::SubUnits, |file| {
            file["Election"][0]["Contest"][0]["TotalSubUnits"] = json!(11);
        }),
        (ProblemKind::Status, |file| {
            file["Status"] = json!("unofficial-complete");
        }),
        (ProblemKind::TestFlag, |file| file["IsTest"] = json!(false)),
        (ProblemKind::BadTree, |file| {
            file["GpUnit"][0]["ComposingGpUnitIds"] = json!(["gp-state"]);
        }),
        (ProblemKind::Sum, |file| {
            let ballots = file["Election"][0]["BallotCounts"].as_array_mut().unwrap();
            ballots.pop();
        }),
        (ProblemKind::StrayCell, |file| {
            let units = file["GpUnit"].as_array_mut().unwrap();
            let unit = units
                .iter_mut()
                .find(|unit| unit["CountStatus"][0]["Status"] == "completed");
            unit.unwrap()["CountStatus"][0]["Status"] = json!("not-processed");
        }),
    ];
    for (kind, mutation) in mutations {
        let mut file = file();
        mutation(&mut file);
        assert_problem(&file, kind);
    }
}

/// Divides each cell of a selection into two, with these values of a field. The two add up to the old
/// cell.
fn split_cells(file: &mut Value, field: &str, values: &[Value; 2]) {
    let selections = &mut file["Election"][0]["Contest"][0]["ContestSelection"];
    for selection in selections.as_array_mut().unwrap() {
        let cells = selection["VoteCounts"].as_array_mut().unwrap();
        let parts = cells.iter().flat_map(|cell| {
            let mut full_cell = cell.clone();
            let mut zero_cell = cell.clone();
            full_cell[field] = values[0].clone();
            zero_cell[field] = values[1].clone();
            zero_cell["Count"] = json!(0);
            [full_cell, zero_cell]
        });
        *cells = parts.collect();
    }
}

/// Files in forms that other publishers use and that version 2 of the standard allows.
fn forms_of_other_publishers() -> [Value; 5] {
    type Mutation = fn(&mut Value);
    let mutations: [Mutation; 5] = [
        |file| file["GeneratedDate"] = json!("2030-02-03T21:15:00-06:00"),
        |file| {
            file.as_object_mut().unwrap().remove("TestType");
        },
        |file| split_cells(file, "Round", &[json!(1), json!(2)]),
        |file| {
            let class = |device_type: &str| json!({ "@type": "ElectionResults.DeviceClass", "Type": device_type, "Model": "A1" });
            split_cells(
                file,
                "DeviceClass",
                &[class("opscan-precinct"), class("bmd")],
            );
        },
        |file| {
            let unit = file["GpUnit"].as_array_mut().unwrap().last_mut().unwrap();
            unit["ComposingGpUnitIds"] = json!(["device-1"]);
            let device = json!({ "@id": "device-1", "@type": "ElectionResults.ReportingDevice" });
            file["GpUnit"].as_array_mut().unwrap().push(device);
        },
    ];
    mutations.map(|mutation| {
        let mut file = file();
        mutation(&mut file);
        file
    })
}

#[test]
#[ignore = "needs the shared data"]
fn official_schema_accepts_forms_of_other_publishers() {
    let schema = schema();
    for (number, file) in forms_of_other_publishers().iter().enumerate() {
        assert!(schema.is_valid(file), "{number}");
    }
}

#[test]
fn check_nist_accepts_forms_of_other_publishers() {
    for (number, file) in forms_of_other_publishers().iter().enumerate() {
        assert_eq!(problems(file), [], "{number}");
    }
    // A repeated part, and a sum that is wrong, are still found.
    let mut file = file();
    split_cells(&mut file, "Round", &[json!(1), json!(1)]);
    assert_problem(&file, ProblemKind::DoubleCell);
    let mut file = self::file();
    split_cells(&mut file, "Round", &[json!(1), json!(2)]);
    cell(&mut file, 0, 1)["Count"] = json!(7);
    assert_problem(&file, ProblemKind::Sum);
}

#[test]
fn a_name_that_stands_twice_in_an_object_is_found() {
    let text = serde_json::to_string(&file()).unwrap();
    let text = text.replacen("\"Count\":", "\"Count\":3,\"Count\":", 1);
    let problems = check_nist(text.as_bytes());
    assert!(
        problems
            .iter()
            .any(|problem| problem.kind == ProblemKind::DoubleName),
        "{problems:?}"
    );
    assert_eq!(
        check_nist(b"{").first().unwrap().kind,
        ProblemKind::Unreadable
    );
}

/// A parent's equivalents may differ by half a ten-thousandth for each child and for itself, not by more.
#[test]
fn rounding_is_allowed_for_and_nothing_else_is() {
    let accepts_offset = |file: &mut Value, offset: i64| {
        let cell = cell(file, 0, 3);
        assert_eq!(cell["GpUnitId"], "gp-state");
        assert_eq!(cell["OtherType"], "state-delegate-equivalents");
        let digits = cell["Count"].to_string();
        let (whole, part) = digits.split_once('.').unwrap();
        let count: i64 = format!("{whole}{part:0<4}").parse().unwrap();
        let count = count + offset;
        let digits = format!("{}.{:04}", count / 10_000, count % 10_000);
        cell["Count"] = serde_json::from_str(&digits).unwrap();
        !problems(file)
            .iter()
            .any(|problem| problem.kind == ProblemKind::Sum)
    };
    assert!(accepts_offset(&mut file(), 1));
    assert!(!accepts_offset(&mut file(), 10));
}

/// The example next to the schema counts a unit as reported although its counts are in process. Its ballots
/// have the attendance of one unit, but not of the other unit and of the county.
#[test]
#[ignore = "needs the shared data"]
fn the_example_beside_the_schema_is_sound_but_for_five_counts() {
    let folder = shared_data("nist-schema").unwrap();
    let bytes = fs::read(folder.join("example-caucus-report.json")).unwrap();
    let found = check_nist(&bytes)
        .into_iter()
        .map(|problem| (problem.kind, problem.place));
    let expected = [
        (ProblemKind::SubUnits, "gp-county-test"),
        (ProblemKind::SubUnits, "gp-state-ia"),
        (ProblemKind::SubUnits, "contest-pres-pref"),
        (ProblemKind::MissingCell, "BallotCounts at gp-county-test"),
        (ProblemKind::Sum, "gp-ia-test-p2"),
    ];
    assert!(found.eq(expected.map(|(kind, place)| (kind, place.to_owned()))));
}
