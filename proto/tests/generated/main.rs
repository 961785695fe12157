//! Checks that the code under `src/gen` matches the `.proto` files.
//!
//! Set `UPDATE_GEN=1` to write the files instead of comparing them.

mod schema;

use std::error::Error;
use std::fs;
use std::path::Path;

use prost::Message;

const FILES: [&str; 15] = [
    "tally/v1/refusal.proto",
    "tally/v1/submission.proto",
    "tally/v1/receipt.proto",
    "tally/v1/results.proto",
    "tally/v1/trace.proto",
    "tally/v1/effect.proto",
    "tally/v1/export.proto",
    "tally/v1/canvass.proto",
    "tally/v1/transparency.proto",
    "tally/v1/election.proto",
    "tally/v1/status.proto",
    "tally/v1/activity.proto",
    "tally/v1/cluster.proto",
    "tally/raft/v1/raft.proto",
    "tally/log/v1/command.proto",
];

/// Messages of `tally.v1` that are shown as JSON. Their fields keep their names, except those in [`FIELD_ATTRIBUTES`].
const JSON_MESSAGES: [&str; 37] = [
    "PartyQuestion",
    "DelegatePart",
    "DelegateLine",
    "ContestName",
    "ActEffect",
    "Warning",
    "ActToSign",
    "NightState",
    "UnitEffect",
    "TotalEffect",
    "LeadEffect",
    "Exception",
    "EarlyReport",
    "ResultsSnapshot",
    "Summary",
    "Outcome",
    "ContraryRecord",
    "Ranking",
    "Progress",
    "Certification",
    "NationalResult",
    "GroupResult",
    "AreaResult",
    "UnitResult",
    "Outlook",
    "ContestOutlook",
    "RivalOutlook",
    "OpenUnit",
    "UnitTrace",
    "Finding",
    "Beside",
    "Dispute",
    "CountedAgain",
    "TrailEntry",
    "Story",
    "StoryEvent",
    "CellPair",
];

const HEX: &str = r#"serialize_with = "crate::json::hex""#;
const AS_CONFIRMED: &str = r#"rename = "confirmed_by_majority""#;
const UNLESS_EMPTY: &str = r#"skip_serializing_if = "Vec::is_empty""#;
const UNLESS_BLANK: &str = r#"skip_serializing_if = "String::is_empty""#;
const UNLESS_ZERO: &str = r#"skip_serializing_if = "crate::json::is_zero""#;
const IF_TRUE: &str = r#"skip_serializing_if = "::std::ops::Not::not""#;
const IF_SOME: &str = r#"skip_serializing_if = "Option::is_none""#;

/// Fields of these messages that serde writes differently.
const FIELD_ATTRIBUTES: [(&str, &str); 64] = [
    ("UnitResult.voters", "skip"),
    ("ResultsSnapshot.national_being_checked", UNLESS_ZERO),
    ("ResultsSnapshot.terms", "skip"),
    ("ResultsSnapshot.pool_attendees", "skip"),
    ("Outcome.party_questions", UNLESS_EMPTY),
    ("Outlook.delegates", UNLESS_EMPTY),
    ("DelegatePart.votes_to_move", IF_SOME),
    ("ResultsSnapshot.contest", UNLESS_BLANK),
    ("ResultsSnapshot.contest_name", UNLESS_BLANK),
    ("Outlook.contest", UNLESS_BLANK),
    ("Outlook.contest_name", UNLESS_BLANK),
    ("UnitTrace.contest", UNLESS_BLANK),
    ("UnitTrace.contest_name", UNLESS_BLANK),
    ("ResultsSnapshot.other_contests", "skip"),
    ("Outlook.other_contests", "skip"),
    ("UnitTrace.contests", UNLESS_EMPTY),
    ("ResultsSnapshot.root", HEX),
    ("ResultsSnapshot.linearizable", AS_CONFIRMED),
    ("ResultsSnapshot.national", UNLESS_EMPTY),
    ("ResultsSnapshot.national_open", IF_SOME),
    ("ResultsSnapshot.districts", UNLESS_EMPTY),
    ("ResultsSnapshot.counties", UNLESS_EMPTY),
    ("ResultsSnapshot.pools", UNLESS_EMPTY),
    ("ResultsSnapshot.units", UNLESS_EMPTY),
    ("ResultsSnapshot.certification", IF_SOME),
    ("ResultsSnapshot.summary", IF_SOME),
    ("Summary.ranking", IF_SOME),
    ("Summary.outcome", IF_SOME),
    ("Outcome.passed", IF_SOME),
    ("Outcome.contest", UNLESS_BLANK),
    ("Outcome.contest_name", UNLESS_BLANK),
    ("AreaResult.ranking", IF_SOME),
    ("AreaResult.test_line", IF_TRUE),
    ("ResultsSnapshot.units_impossible", IF_SOME),
    ("ResultsSnapshot.embargoed", IF_TRUE),
    ("NightState.embargoed", IF_TRUE),
    (
        "ResultsSnapshot.first_results",
        r#"skip_serializing_if = "String::is_empty""#,
    ),
    (
        "ResultsSnapshot.rules_hash",
        r#"serialize_with = "crate::json::hex", skip_serializing_if = "::prost::bytes::Bytes::is_empty""#,
    ),
    (
        "GroupResult.numbers",
        r#"skip_serializing_if = "::std::collections::BTreeMap::is_empty""#,
    ),
    ("GroupResult.result", UNLESS_ZERO),
    ("ContestOutlook.units_unbounded", UNLESS_ZERO),
    ("ContestOutlook.outcome_decided", IF_SOME),
    ("Ranking.seats", UNLESS_EMPTY),
    ("AreaResult.units_held", "skip"),
    (
        "AreaResult.withheld_because",
        r#"skip_serializing_if = "String::is_empty""#,
    ),
    ("Outlook.linearizable", AS_CONFIRMED),
    (
        "OpenUnit.pool",
        r#"skip_serializing_if = "String::is_empty""#,
    ),
    ("UnitTrace.root", HEX),
    ("UnitTrace.linearizable", AS_CONFIRMED),
    ("UnitTrace.result", "skip"),
    ("UnitTrace.head", "skip"),
    ("UnitTrace.roster_line", "skip"),
    ("Warning.findings", UNLESS_EMPTY),
    ("Finding.settled_by", IF_SOME),
    ("Finding.units", UNLESS_EMPTY),
    ("Finding.differences", UNLESS_EMPTY),
    ("Finding.details", UNLESS_BLANK),
    ("UnitTrace.story", IF_SOME),
    ("Beside.leaf_hash", HEX),
    ("Dispute.leaf_hash", HEX),
    ("Dispute.of", "skip"),
    ("Dispute.answered_by", IF_SOME),
    ("TrailEntry.leaf_hash", HEX),
    ("TrailEntry.note", r#"serialize_with = "crate::json::text""#),
];

/// Fields of [`NodeStatus`](proto::v1::NodeStatus) that serde writes differently. Only `tally` shows it as JSON, not
/// the nodes, so it has no schema.
const STATUS_ATTRIBUTES: [(&str, &str); 13] = [
    ("genesis", HEX),
    ("root", HEX),
    ("leaf_digest", HEX),
    ("side_digest", HEX),
    ("members", "skip"),
    ("has_leader", IF_SOME),
    ("time", IF_SOME),
    ("free_bytes", IF_SOME),
    ("certificate_expires", IF_SOME),
    ("way_back_seconds", IF_SOME),
    ("embargo", IF_SOME),
    ("path_works", IF_SOME),
    ("waited_ms", IF_SOME),
];

#[test]
fn generated_code_is_what_the_proto_files_say() -> Result<(), Box<dyn Error>> {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let output = tempfile::tempdir()?;
    let descriptors = protox::compile(FILES, [package])?;
    let mut without_comments = descriptors.clone();
    // Positions and comments would make the file four times as large; reflection needs neither.
    for file in &mut without_comments.file {
        file.source_code_info = None;
    }
    fs::write(
        output.path().join("descriptors.bin"),
        without_comments.encode_to_vec(),
    )?;

    let mut schemas = serde_json::to_string_pretty(&schema::for_messages(
        &descriptors,
        &JSON_MESSAGES,
        &FIELD_ATTRIBUTES,
    ))?;
    schemas.push('\n');
    fs::write(output.path().join("schemas.json"), schemas)?;

    let mut config = tonic_prost_build::Config::new();
    // With `Bytes`, notes, log entries and snapshot chunks are shared instead of copied.
    config.bytes(["."]);
    let mut builder = tonic_prost_build::configure()
        .out_dir(output.path())
        .btree_map(".");
    for message in JSON_MESSAGES {
        let path = format!("tally.v1.{message}");
        builder = builder.type_attribute(path, "#[derive(serde::Serialize)]");
    }
    for (field, attribute) in FIELD_ATTRIBUTES {
        let path = format!("tally.v1.{field}");
        builder = builder.field_attribute(path, format!("#[serde({attribute})]"));
    }
    for part in ["", ".Embargo", ".Check"] {
        let path = format!("tally.v1.NodeStatus{part}");
        builder = builder.type_attribute(path, "#[derive(serde::Serialize)]");
    }
    for (field, attribute) in STATUS_ATTRIBUTES {
        let path = format!("tally.v1.NodeStatus.{field}");
        builder = builder.field_attribute(path, format!("#[serde({attribute})]"));
    }
    builder.compile_fds_with_config(descriptors, config)?;

    let checked_in = package.join("src/gen");
    let names = sorted_names(output.path())?;
    if std::env::var_os("UPDATE_GEN").is_some() {
        for name in &names {
            fs::copy(output.path().join(name), checked_in.join(name))?;
        }
    }
    assert_eq!(
        names,
        sorted_names(&checked_in)?,
        "run: UPDATE_GEN=1 cargo test -p proto"
    );
    for name in &names {
        assert!(
            fs::read(output.path().join(name))? == fs::read(checked_in.join(name))?,
            "`src/gen/{name}` differs from the .proto files; run: UPDATE_GEN=1 cargo test -p proto"
        );
    }
    Ok(())
}

fn sorted_names(folder: &Path) -> Result<Vec<String>, Box<dyn Error>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}
