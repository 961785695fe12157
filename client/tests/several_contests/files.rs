//! Reads the candidates' totals from each kind of export, with no code of the exporter.

use std::collections::BTreeMap;

use caucus::ContestRules;
use results::{Download, Format};
use serde_json::Value;

use super::{Ledger, export_file};

/// Votes by the names of contest and candidate.
pub(super) type Totals = BTreeMap<(String, String), u64>;

pub(super) fn downloads() -> impl Iterator<Item = Download> {
    let formats = Format::ALL.into_iter().map(Download::Data);
    formats.chain([Download::Press])
}

/// The totals of all contests in the files of one kind.
pub(super) fn totals(ledger: &Ledger, download: Download) -> Totals {
    if download.has_all_contests() {
        return nist_totals(&export_file(&ledger.whole(), download));
    }
    let mut totals = Totals::new();
    for view in ledger.whole().contest_views().unwrap() {
        let part = view.rules().unwrap().unwrap();
        for (name, votes) in contest_totals(
            part.first_contest(),
            download,
            &export_file(&view, download),
        ) {
            totals.insert((part.contest_heading().unwrap().name.clone(), name), votes);
        }
    }
    totals
}

pub(super) fn rows(csv: &[u8]) -> Vec<BTreeMap<String, String>> {
    let rows = csv::Reader::from_reader(csv).into_deserialize();
    rows.map(Result::unwrap).collect()
}

fn contest_totals(part: &ContestRules, download: Download, file: &[u8]) -> Vec<(String, u64)> {
    let number = |text: &str| text.parse::<u64>().unwrap();
    let (table, json) = match download {
        Download::Data(Format::Json) => (Vec::new(), serde_json::from_slice(file).unwrap()),
        Download::Data(_) | Download::Press => (rows(file), Value::Null),
    };
    let votes = |id: &str, name: &str| match download {
        Download::Press => number(&table[0][&format!("{name}, Votes")]),
        Download::Data(Format::CsvTidy) => {
            let key = |row: &BTreeMap<String, String>| {
                ["level", "basis", "group", "set"].map(|column| row[column].clone())
            };
            let row = table
                .iter()
                .find(|row| key(row) == ["state", "reported", id, "votes"]);
            number(&row.unwrap()["figure"])
        }
        Download::Data(Format::CsvWide) => {
            let column = format!("{id} votes");
            table.iter().map(|row| number(&row[&column])).sum()
        }
        Download::Data(_) => {
            let state = find(&json["areas"], &[("level", "state")]);
            let row = find(&state["results"]["reported"], &[("group", id)]);
            row["votes"].as_u64().unwrap()
        }
    };
    let groups = part.groups().iter();
    groups
        .map(|group| (group.name.clone(), votes(group.id.as_str(), &group.name)))
        .collect()
}

fn nist_totals(file: &[u8]) -> Totals {
    let report: Value = serde_json::from_slice(file).unwrap();
    let election = &report["Election"][0];
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let mut totals = Totals::new();
    for contest in election["Contest"].as_array().unwrap() {
        let district = text(&contest["ElectionDistrictId"]);
        for selection in contest["ContestSelection"].as_array().unwrap() {
            // The answers to a question are no candidates.
            let name = selection["CandidateIds"][0]
                .as_str()
                .map_or(&selection["Selection"], |id| {
                    &find(&election["Candidate"], &[("@id", id)])["BallotName"]
                });
            let name = text(&name["Text"][0]["Content"]);
            let total = find(
                &selection["VoteCounts"],
                &[("GpUnitId", &district), ("Type", "total")],
            );
            totals.insert(
                (text(&contest["Name"]), name),
                total["Count"].as_u64().unwrap(),
            );
        }
    }
    totals
}

/// The first object of a list that has these members.
fn find<'v>(list: &'v Value, members: &[(&str, &str)]) -> &'v Value {
    let mut objects = list.as_array().unwrap().iter();
    let found = objects.find(|it| members.iter().all(|(name, value)| it[name] == *value));
    found.unwrap_or_else(|| panic!("no object has {members:?}"))
}
