//! The judged state of the night. The page and the terminal only print it.

use serde::Serialize;

use crate::health::verdict::{State, Verdict};

/// The verdict, with the details behind it.
#[derive(Debug, Serialize)]
pub struct Health {
    #[serde(flatten)]
    pub(crate) verdict: Verdict,
    pub(crate) title: String,
    pub(crate) is_rehearsal: bool,
    /// The time of the poll, in the election's zone.
    pub(crate) time: String,
    /// Which node leads, as a sentence.
    pub(crate) leader: String,
    pub(crate) nodes: Vec<NodePanel>,
    pub(crate) progress: Option<Progress>,
    #[serde(rename = "around")]
    pub(crate) services: Vec<Row>,
    pub(crate) headquarters: Vec<Row>,
    #[serde(skip)]
    pub(crate) charts: ChartData,
}

#[derive(Debug, Serialize)]
pub(crate) struct NodePanel {
    pub(crate) name: String,
    pub(crate) badge: Badge,
    pub(crate) lines: Vec<String>,
}

#[derive(Debug, Serialize)]
pub(crate) struct Row {
    pub(crate) name: String,
    #[serde(rename = "says")]
    pub(crate) message: String,
    pub(crate) badge: Badge,
}

/// A state with a word, so that colour alone carries nothing.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Badge {
    pub(crate) state: State,
    pub(crate) label: &'static str,
}

#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Progress {
    pub(crate) reported: u64,
    pub(crate) precincts: u64,
}

#[derive(Debug, Default)]
pub(crate) struct ChartData {
    /// The oldest first; the last one is now.
    pub(crate) minutes: Vec<ChartMinute>,
    /// The times of day an hour and half an hour ago.
    pub(crate) time_labels: [String; 2],
}

/// The 60 seconds before the last poll in a minute. A figure is `None` if it is unknown.
#[derive(Debug, Clone)]
pub(crate) struct ChartMinute {
    /// In Unix seconds.
    pub(crate) start: u64,
    pub(crate) receipts: Option<u64>,
    pub(crate) longest_wait_ms: Option<u64>,
    pub(crate) stopped_nodes: Vec<String>,
}

impl State {
    pub(crate) const fn badge(self, label: &'static str) -> Badge {
        Badge { state: self, label }
    }
}

impl Badge {
    pub(crate) const GOOD: Self = State::Good.badge("Good");
    pub(crate) const NOT_CHECKED: Self = State::NotChecked.badge("Not checked");

    pub(crate) fn panel(self, name: &str, lines: Vec<String>) -> NodePanel {
        NodePanel {
            name: name.to_owned(),
            badge: self,
            lines,
        }
    }

    pub(crate) fn row(self, name: impl Into<String>, message: impl Into<String>) -> Row {
        Row {
            name: name.into(),
            message: message.into(),
            badge: self,
        }
    }
}
