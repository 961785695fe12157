//! The files of an election with several contests.

use caucus::ContestId;
use receipt::Leaf;
use receipt::leaf::Scope;
use results::{Download, Format, Issuer, Moment, ProblemKind, Publication, PublicationInfo, feed};
use serde_json::{Value, json};
use testkit::Night;
use tlog::LeafIndex;

use crate::poll::Poll;

/// The straw polls, published, without the reports of the units whose id begins with `missing_prefix`.
fn straw_polls(missing_prefix: &str) -> Poll {
    let night = Night::straw_polls();
    let mut poll = Poll::empty(night.rules, night.roster);
    for report in night.reports {
        if !report.unit.as_str().starts_with(missing_prefix) {
            poll.submit(report.unit.as_str(), report.worksheet);
        }
    }
    poll.set_gate(Leaf::Publish, Scope::All);
    poll
}

fn complete_poll() -> Poll {
    straw_polls("none")
}

/// The publication of a contest, or with `""` of the whole election.
fn publication(poll: &Poll, contest: &str) -> Publication {
    let generated = Moment::from_unix(1_832_954_400).unwrap();
    let info = PublicationInfo {
        issuer: Issuer {
            name: "A party".to_owned(),
            abbreviation: "AP".to_owned(),
            state: "A state".to_owned(),
        },
        day: generated.utc_day(),
        generated_at: generated,
        build: "tally".to_owned(),
    };
    let view = poll.view().of_contest(ContestId::parse(contest));
    Publication::of(&view, info).unwrap().unwrap()
}

fn text(download: Download, publication: &Publication) -> String {
    String::from_utf8(download.write_checked(publication).unwrap()).unwrap()
}

fn nist(publication: &Publication) -> Value {
    serde_json::from_str(&text(Download::Data(Format::Nist), publication)).unwrap()
}

/// The object with this `@id` in a list.
fn by_id<'v>(list: &'v mut Value, id: &str) -> &'v mut Value {
    let mut all = list.as_array_mut().unwrap().iter_mut();
    all.find(|one| one["@id"] == id).unwrap()
}

fn contest<'v>(file: &'v mut Value, id: &str) -> &'v mut Value {
    by_id(
        &mut file["Election"][0]["Contest"],
        &format!("contest-{id}"),
    )
}

/// The cell with a group's result at a place.
fn total<'v>(file: &'v mut Value, group: &str, place: &str) -> &'v mut Value {
    let selections = &mut contest(file, group.split_once('.').unwrap().0)["ContestSelection"];
    let cells = &mut by_id(selections, &format!("sel-{group}"))["VoteCounts"];
    let mut cells = cells.as_array_mut().unwrap().iter_mut();
    let cell = cells.find(|cell| cell["GpUnitId"] == place && cell["Type"] == "total");
    &mut cell.unwrap()["Count"]
}

#[test]
fn files_of_a_contest_have_its_precincts_and_name_it() {
    let house = publication(&complete_poll(), "house13");
    let file: Value = serde_json::from_str(&text(Download::Data(Format::Json), &house)).unwrap();
    assert_eq!(file["contest"], "house13");
    assert_eq!(file["contest_name"], "House district 13");
    let state = &file["areas"][0];
    assert_eq!(
        (&state["units"], &state["reported"]),
        (&json!(5), &json!(5))
    );
    assert_eq!(
        state["results"]["reported"][0],
        json!({ "group": "pine", "votes": 784 })
    );

    let tidy = text(Download::Data(Format::CsvTidy), &house);
    let single = Poll::new().file(Download::Data(Format::CsvTidy));
    assert_eq!(tidy.lines().next(), single.lines().next());
    assert!(tidy.contains(",reported,yew,votes,524,") && !tidy.contains("cedar"));
    let wide = text(Download::Data(Format::CsvWide), &house);
    assert_eq!(wide.lines().count(), 6);
    assert!(wide.contains(",570,7,337,226,"), "{wide}");
    let press = text(Download::Press, &house);
    let mut lines = press.lines();
    assert!(lines.next().unwrap().contains(",As of,Contest,"));
    assert!(lines.all(|line| line.contains(",House district 13,")));

    let name = Download::Press.file_name(&house);
    let election = &house.election;
    let size = house.log_head.size;
    assert_eq!(name, format!("{election}-house13-{size}.press.csv"));
    let page = feed::page(&house, &[], LeafIndex::new(0), LeafIndex::new(1));
    let page: Value = serde_json::from_slice(&page.unwrap()).unwrap();
    assert_eq!(page["contest"], "house13");
}

#[test]
fn reimport_refuses_json_that_names_another_contest() {
    let house = publication(&complete_poll(), "house13");
    let file = text(Download::Data(Format::Json), &house);
    for (right, wrong) in [("\"house13\"", "\"levy\""), ("district 13", "district 12")] {
        let changed = file.replace(right, wrong);
        assert!(results::check_file(Format::Json, &house, changed.as_bytes()).is_err());
    }
}

#[test]
fn checked_refuses_to_mix_contests_in_a_file_for_one() {
    let whole = publication(&complete_poll(), "");
    for word in ["press", "csv", "csv-wide", "json"] {
        let refused = Download::parse(word)
            .unwrap()
            .write_checked(&whole)
            .unwrap_err();
        assert!(refused.to_string().contains("has one contest"), "{refused}");
    }
}

#[test]
fn nist_file_has_all_contests_with_their_districts() {
    let mut file = nist(&publication(&complete_poll(), ""));
    for (group, votes) in [
        ("governor.ash", 1700),
        ("house12.oak", 971),
        ("house13.yew", 524),
        ("levy.yes", 1838),
    ] {
        assert_eq!(*total(&mut file, group, "gp-state"), votes, "{group}");
    }
    assert_eq!(*total(&mut file, "house13.yew", "gp-contest-house13"), 524);
    let house = contest(&mut file, "house13");
    assert_eq!(house["ElectionDistrictId"], "gp-contest-house13");
    assert_eq!(house["TotalSubUnits"], 5);
    let levy = contest(&mut file, "levy");
    assert_eq!(levy["@type"], "ElectionResults.BallotMeasureContest");
    assert_eq!(levy["ElectionDistrictId"], "gp-state");
    let election = &mut file["Election"][0];
    let ash = by_id(&mut election["Candidate"], "cand-governor.ash");
    assert_eq!(ash["BallotName"]["Text"][0]["Content"], "Ash");
    let mut ballots = election["BallotCounts"].as_array().unwrap().iter();
    let rejected = ballots
        .find(|it| it["GpUnitId"] == "gp-unit-alder-001" && it["OtherType"] == "governor.rejected");
    assert_eq!(rejected.unwrap()["BallotsRejected"], 9);
    assert_eq!(rejected.unwrap().get("BallotsCast"), None);
}

#[test]
fn nist_file_is_partial_while_only_one_contest_is_complete() {
    let mut poll = straw_polls("cedar");
    let mut file = nist(&publication(&poll, ""));
    assert_eq!(file["Status"], "unofficial-partial");
    assert_eq!(contest(&mut file, "house13")["SubUnitsReported"], 5);
    assert_eq!(contest(&mut file, "house12")["SubUnitsReported"], 3);

    poll.set_gate(Leaf::Hold, Scope::County("alder".parse().unwrap()));
    let mut file = nist(&publication(&poll, ""));
    assert_eq!(contest(&mut file, "house13")["SubUnitsReported"], 1);
    let birch = total(&mut file, "house13.yew", "gp-unit-birch-001").clone();
    assert_eq!(
        *total(&mut file, "house13.yew", "gp-contest-house13"),
        birch
    );
}

#[test]
fn reimport_finds_changes_in_the_contests_of_a_nist_file() {
    let whole = publication(&complete_poll(), "");
    let changes: [fn(&mut Value); 6] = [
        |file| *total(file, "levy.no", "gp-unit-alder-001") = json!(1),
        |file| *total(file, "house12.fir", "gp-contest-house12") = json!(1),
        |file| contest(file, "house12")["Name"] = json!("House district 13"),
        |file| contest(file, "house12")["ElectionDistrictId"] = json!("gp-state"),
        |file| {
            let district = by_id(&mut file["GpUnit"], "gp-contest-house12");
            district["ComposingGpUnitIds"][0] = json!("gp-unit-alder-001");
        },
        |file| {
            let answer = &mut contest(file, "levy")["ContestSelection"][0];
            answer["Selection"]["Text"][0]["Content"] = json!("Yes");
        },
    ];
    let valid_file = nist(&whole);
    let reimport =
        |file: &Value| results::check_file(Format::Nist, &whole, file.to_string().as_bytes());
    reimport(&valid_file).unwrap();
    let as_cast = valid_file
        .to_string()
        .replace("BallotsRejected", "BallotsCast");
    assert!(results::check_file(Format::Nist, &whole, as_cast.as_bytes()).is_err());
    for (number, change) in changes.into_iter().enumerate() {
        let mut file = valid_file.clone();
        change(&mut file);
        assert!(reimport(&file).is_err(), "change {number}");
    }
}

#[test]
fn check_nist_adds_up_the_district_of_a_contest() {
    let mut file = nist(&publication(&complete_poll(), ""));
    *total(&mut file, "house12.fir", "gp-contest-house12") = json!(1);
    let problems = results::check_nist(file.to_string().as_bytes());
    let kinds: Vec<ProblemKind> = problems.iter().map(|problem| problem.kind).collect();
    assert_eq!(kinds, [ProblemKind::Sum]);
}

#[test]
#[ignore = "needs the shared data"]
fn nist_file_with_contests_is_valid_by_the_official_schema() {
    let schema = crate::nist::schema();
    for missing_prefix in ["none", "cedar", ""] {
        crate::nist::assert_valid(&schema, &publication(&straw_polls(missing_prefix), ""));
    }
}
