//! The parts of the document that this crate reads, from any publisher.
//!
//! An optional part that is absent is empty or `None`. A number is kept as its digits. Counts are most of a file, so
//! they borrow their texts from it.
#![expect(clippy::struct_field_names, reason = "the names are the standard's")]

use std::borrow::Cow;

use serde::Deserialize;
use serde_json::value::RawValue;

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct File<'a> {
    pub(super) generated_date: String,
    pub(super) issuer: String,
    pub(super) status: String,
    pub(super) vendor_application_id: String,
    pub(super) is_test: Option<bool>,
    #[serde(default)]
    pub(super) test_type: String,
    #[serde(default)]
    pub(super) external_identifier: Vec<Identifier>,
    #[serde(default)]
    pub(super) gp_unit: Vec<GpUnit>,
    #[serde(borrow, default)]
    pub(super) election: Vec<Election<'a>>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Identifier {
    pub(super) r#type: String,
    pub(super) other_type: String,
    pub(super) value: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Text {
    text: Vec<LanguageString>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct LanguageString {
    content: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct GpUnit {
    #[serde(rename = "@id")]
    pub(super) id: String,
    #[serde(rename = "@type", default)]
    pub(super) class: String,
    #[serde(default)]
    pub(super) r#type: String,
    #[serde(default)]
    pub(super) other_type: String,
    #[serde(default)]
    pub(super) name: Text,
    #[serde(default)]
    pub(super) composing_gp_unit_ids: Vec<String>,
    pub(super) sub_units_reported: Option<u64>,
    pub(super) total_sub_units: Option<u64>,
    pub(super) voters_participated: Option<u64>,
    pub(super) voters_registered: Option<u64>,
    #[serde(default)]
    pub(super) count_status: Vec<Status>,
    #[serde(default)]
    pub(super) external_identifier: Vec<Identifier>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct Status {
    pub(super) r#type: String,
    pub(super) other_type: String,
    pub(super) status: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Election<'a> {
    #[serde(default)]
    pub(super) name: Text,
    pub(super) start_date: String,
    pub(super) end_date: String,
    #[serde(default)]
    pub(super) election_scope_id: String,
    #[serde(default)]
    pub(super) external_identifier: Vec<Identifier>,
    #[serde(default)]
    pub(super) candidate: Vec<Candidate>,
    #[serde(borrow, default)]
    pub(super) ballot_counts: Vec<BallotCounts<'a>>,
    #[serde(borrow, default)]
    pub(super) contest: Vec<Contest<'a>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Candidate {
    #[serde(rename = "@id")]
    pub(super) id: String,
    #[serde(default)]
    pub(super) ballot_name: Text,
    pub(super) pre_election_status: Option<String>,
    pub(super) post_election_status: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct BallotCounts<'a> {
    #[serde(borrow)]
    pub(super) gp_unit_id: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) r#type: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) other_type: Cow<'a, str>,
    pub(super) round: Option<i64>,
    pub(super) device_class: Option<Box<DeviceClass>>,
    #[serde(borrow)]
    pub(super) ballots_cast: Option<&'a RawValue>,
    #[serde(borrow)]
    pub(super) ballots_rejected: Option<&'a RawValue>,
}

/// The devices that a count comes from.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct DeviceClass {
    pub(super) r#type: String,
    pub(super) other_type: String,
    pub(super) manufacturer: String,
    pub(super) model: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Contest<'a> {
    #[serde(rename = "@id")]
    pub(super) id: String,
    #[serde(default)]
    pub(super) name: String,
    #[serde(default)]
    pub(super) election_district_id: String,
    pub(super) sub_units_reported: Option<u64>,
    pub(super) total_sub_units: Option<u64>,
    #[serde(borrow, default)]
    pub(super) contest_selection: Vec<Selection<'a>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Selection<'a> {
    #[serde(rename = "@id")]
    pub(super) id: String,
    #[serde(default)]
    pub(super) candidate_ids: Vec<String>,
    #[serde(rename = "Selection")]
    pub(super) answer: Option<Text>,
    #[serde(borrow, default)]
    pub(super) vote_counts: Vec<VoteCounts<'a>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct VoteCounts<'a> {
    #[serde(borrow)]
    pub(super) gp_unit_id: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) r#type: Cow<'a, str>,
    #[serde(borrow, default)]
    pub(super) other_type: Cow<'a, str>,
    pub(super) round: Option<i64>,
    pub(super) device_class: Option<Box<DeviceClass>>,
    #[serde(borrow)]
    pub(super) count: &'a RawValue,
}

impl GpUnit {
    /// The status of its counts as a whole.
    pub(super) fn total_status(&self) -> Option<&str> {
        let total = self.count_status.iter().find(|one| one.r#type == "total");
        total.map(|one| one.status.as_str())
    }
}

impl Text {
    pub(super) fn content(&self) -> &str {
        self.text.first().map_or("", |string| &string.content)
    }
}

pub(super) fn identifier_value<'a>(list: &'a [Identifier], kind: &str) -> Option<&'a str> {
    let mut others = list.iter().filter(|one| one.r#type == "other");
    Some(&others.find(|one| one.other_type == kind)?.value)
}
