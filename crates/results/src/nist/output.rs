//! The objects of the document that a caucus needs, in the order in which they are written. Each has its
//! class as `@type`.

use std::borrow::Cow;

use serde::Serialize;

use super::EARLY;
use crate::decimal::Decimal;
use crate::place::PlaceId;

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.ElectionReport")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputReport<'a> {
    pub(super) format: &'static str,
    pub(super) generated_date: String,
    pub(super) issuer: String,
    pub(super) issuer_abbreviation: &'a str,
    pub(super) sequence_start: u64,
    pub(super) sequence_end: u64,
    pub(super) status: &'static str,
    pub(super) vendor_application_id: String,
    pub(super) is_test: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) test_type: Option<&'static str>,
    pub(super) notes: String,
    pub(super) external_identifier: Vec<OutputIdentifier<'a>>,
    pub(super) gp_unit: Vec<OutputGpUnit<'a>>,
    pub(super) party: [Party<'a>; 1],
    pub(super) election: [OutputElection<'a>; 1],
}

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.ExternalIdentifier")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputIdentifier<'a> {
    pub(super) r#type: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) other_type: Option<&'static str>,
    pub(super) value: Cow<'a, str>,
}

#[derive(Default, Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.InternationalizedText")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputText<'a> {
    pub(super) text: [OutputString<'a>; 1],
}

#[derive(Default, Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.LanguageString")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputString<'a> {
    pub(super) content: Cow<'a, str>,
    pub(super) language: &'static str,
}

#[derive(Default, Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.ReportingUnit")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputGpUnit<'a> {
    #[serde(rename = "@id")]
    pub(super) id: String,
    pub(super) r#type: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) other_type: Option<&'static str>,
    pub(super) name: OutputText<'a>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) composing_gp_unit_ids: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) sub_units_reported: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) total_sub_units: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) voters_participated: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) voters_registered: Option<u64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) count_status: Vec<OutputStatus>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) external_identifier: Vec<OutputIdentifier<'a>>,
}

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.CountStatus")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputStatus {
    pub(super) r#type: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) other_type: Option<String>,
    pub(super) status: &'static str,
}

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.Party")]
#[serde(rename_all = "PascalCase")]
pub(super) struct Party<'a> {
    #[serde(rename = "@id")]
    pub(super) id: &'static str,
    pub(super) name: OutputText<'a>,
}

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.Election")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputElection<'a> {
    pub(super) name: OutputText<'a>,
    pub(super) start_date: String,
    pub(super) end_date: String,
    pub(super) r#type: &'static str,
    pub(super) other_type: &'static str,
    pub(super) election_scope_id: &'static str,
    pub(super) external_identifier: [OutputIdentifier<'a>; 1],
    pub(super) candidate: Vec<OutputCandidate<'a>>,
    pub(super) ballot_counts: Vec<OutputBallotCounts>,
    pub(super) contest: Vec<OutputContest<'a>>,
}

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.Candidate")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputCandidate<'a> {
    #[serde(rename = "@id")]
    pub(super) id: String,
    pub(super) ballot_name: OutputText<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) party_id: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) pre_election_status: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) post_election_status: Option<&'static str>,
}

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.BallotCounts")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputBallotCounts {
    pub(super) gp_unit_id: String,
    pub(super) r#type: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) other_type: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) ballots_cast: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) ballots_rejected: Option<u64>,
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputContest<'a> {
    #[serde(rename = "@type")]
    pub(super) class: &'static str,
    #[serde(rename = "@id")]
    pub(super) id: String,
    pub(super) name: &'a str,
    pub(super) election_district_id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) votes_allowed: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) number_elected: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) passage_threshold: Option<OutputText<'a>>,
    pub(super) vote_variation: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) other_vote_variation: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) primary_party_ids: Option<[&'static str; 1]>,
    pub(super) sub_units_reported: u64,
    pub(super) total_sub_units: u64,
    pub(super) contest_selection: Vec<OutputSelection<'a>>,
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputSelection<'a> {
    #[serde(rename = "@type")]
    pub(super) class: &'static str,
    #[serde(rename = "@id")]
    pub(super) id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) candidate_ids: Option<[String; 1]>,
    /// The answer to a yes-or-no question.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) selection: Option<OutputText<'a>>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_write_in: bool,
    pub(super) vote_counts: Vec<OutputVoteCounts>,
}

#[derive(Serialize)]
#[serde(tag = "@type", rename = "ElectionResults.VoteCounts")]
#[serde(rename_all = "PascalCase")]
pub(super) struct OutputVoteCounts {
    pub(super) gp_unit_id: String,
    pub(super) r#type: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) other_type: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) round: Option<u64>,
    pub(super) count: Decimal,
}

pub(super) const STATE_ID: &str = "gp-state";
pub(super) const PARTY_ID: &str = "party";

pub(super) fn identifier<'a>(kind: &'static str, value: &'a str) -> OutputIdentifier<'a> {
    OutputIdentifier {
        r#type: kind,
        other_type: None,
        value: Cow::Borrowed(value),
    }
}

pub(super) fn text<'a>(content: impl Into<Cow<'a, str>>) -> OutputText<'a> {
    let string = OutputString {
        content: content.into(),
        language: "en",
    };
    OutputText { text: [string] }
}

/// The id of a geopolitical unit (`GpUnit`). It is also valid in the standard's XML, because it begins with a letter.
pub(super) fn gp_id(place: PlaceId<'_>) -> String {
    match place.id {
        "" => STATE_ID.to_owned(),
        id => ["gp-", place.level.as_str(), "-", id].concat(),
    }
}

pub(super) fn count_type(name: &str) -> (&'static str, Option<String>) {
    if name == EARLY {
        (EARLY, None)
    } else {
        ("other", Some(name.to_owned()))
    }
}
