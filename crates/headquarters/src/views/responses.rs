//! The responses to requests for less than a whole desk.

use std::collections::BTreeMap;

use serde::Serialize;

use super::forecast::Forecast;
use super::open_items::OpenItem;
use crate::answer::Refusal;
use crate::calls::telephone_code::FoundCode;
use crate::items::comments::CommentView;
use crate::photos::scans::ScanView;
use crate::queries::CallProgress;
use crate::state::person::PersonNumber;

/// The status of the call for a unit.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Call"))]
pub struct CallStatus {
    /// The name of the log. After a recovery it is another, and messages are numbered from 1 again.
    pub origin: String,
    /// Whether the chair is waiting for a call.
    pub waits: bool,
    /// Her place in the queue.
    #[serde(flatten)]
    pub progress: CallProgress,
    /// The messages that she has not read yet.
    pub messages: Vec<MessageToChair>,
    /// The unit's newest report, if operators have entered it for her. Her page has no receipt for it.
    pub entered: Option<EnteredReport>,
}

/// A report that operators have entered from a call or a photograph.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct EnteredReport {
    /// The hash of its leaf, in hexadecimal digits.
    pub leaf_hash: String,
    /// Whether its figures are those that count.
    pub counts: bool,
}

/// A message, with the data that her page needs to verify it.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "ChairMessage"))]
pub struct MessageToChair {
    /// Its number, from 1.
    pub number: u64,
    /// The signed message.
    pub note: String,
    /// The hash of the leaf that enrolled the signer's key, in hexadecimal digits.
    pub enrolment: String,
}

/// The result of looking up a telephone code.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CodeLookup {
    /// The code that begins with the typed text, if there is one.
    pub found: Option<FoundCode>,
}

/// Why headquarters has refused a request.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ActRefusal<'a> {
    /// Always `refused`.
    pub status: &'static str,
    /// The name of the refusal.
    pub code: &'static str,
    /// The refusal as an English sentence.
    pub message: String,
    /// The refusal with its details, for translations.
    pub refusal: &'a Refusal,
}

/// The overview for supervisors.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Room"))]
pub struct Overview {
    /// All open items.
    pub items: Vec<OpenItem>,
    /// When the last precinct will have reported.
    pub forecast: Forecast,
    /// The nodes.
    pub machines: NodeCounts,
}

/// The nodes that record reports.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Machines"))]
pub struct NodeCounts {
    /// The number of nodes in the cluster.
    pub nodes: usize,
    /// The number of nodes that respond to this one.
    #[serde(rename = "answer")]
    pub responding: usize,
    /// Whether reports are recorded, which needs a leader with a majority.
    #[serde(rename = "record")]
    pub is_recording: bool,
}

/// All photographed sheets.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Scans"))]
pub struct ScanList {
    /// One for each photograph.
    pub scans: Vec<ListedScan>,
}

/// A photographed sheet, with the name of its precinct.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Scan"))]
pub struct ListedScan {
    /// The photograph and its copy.
    #[serde(flatten)]
    pub scan: ScanView,
    /// The name of the precinct.
    pub name: String,
    /// The name of the county; empty for a satellite.
    pub county: String,
}

/// The comments of people at headquarters on a precinct, and its open items.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SheetNotes {
    /// The comments.
    pub comments: Vec<CommentView>,
    /// The open items.
    pub items: Vec<OpenItem>,
    /// The names of people, by the numbers on their cards.
    #[cfg_attr(test, schemars(with = "BTreeMap<String, String>"))]
    pub people: BTreeMap<PersonNumber, String>,
}
