//! The judged state of the night, and its lines for a terminal. The health page has the same lines.

use std::fmt;

use caucus::with_commas;
use serde::Serialize;

use crate::health::verdict::Verdict;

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

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum State {
    Good,
    NotChecked,
    Warning,
    Failed,
}

impl State {
    pub(crate) const fn symbol(self) -> &'static str {
        match self {
            Self::Good => "✓",
            Self::NotChecked => "?",
            Self::Warning => "!",
            Self::Failed => "✕",
        }
    }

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

impl fmt::Display for Health {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.verdict)?;
        let rehearsal = self.is_rehearsal.then_some(" (rehearsal)");
        let rehearsal = rehearsal.unwrap_or_default();
        writeln!(f, "\n{}{rehearsal} · {}", self.title, self.time)?;
        writeln!(f, "{}", self.leader)?;
        for node in &self.nodes {
            write_row(f, &node.name, node.badge, &node.lines.join(" · "))?;
        }
        let newest = self.charts.minutes.last();
        let progress = self.progress.map(|it| {
            let reported_count = with_commas(&it.reported);
            format!("{reported_count} of {}", with_commas(&it.precincts))
        });
        let figure = |figure: Option<u64>| figure.map(|it| with_commas(&it));
        writeln!(f)?;
        for (name, figure) in [
            (PROGRESS_TITLE, progress),
            (RECEIPTS_TITLE, figure(newest.and_then(|it| it.receipts))),
            (WAIT_TITLE, figure(newest.and_then(|it| it.longest_wait_ms))),
        ] {
            writeln!(f, "{name}: {}", figure.as_deref().unwrap_or(NO_FIGURE))?;
        }
        for (title, rows) in [
            (SERVICES_TITLE, &self.services),
            (QUEUES_TITLE, &self.headquarters),
        ] {
            writeln!(f, "\n{title}")?;
            for row in rows {
                write_row(f, &row.name, row.badge, &row.message)?;
            }
        }
        Ok(())
    }
}

pub(crate) const PROGRESS_TITLE: &str = "Precincts that have reported";
pub(crate) const RECEIPTS_TITLE: &str = "Receipts a minute";
pub(crate) const WAIT_TITLE: &str = "Longest wait for a receipt, in ms";
pub(crate) const SERVICES_TITLE: &str = "Around the nodes";
pub(crate) const QUEUES_TITLE: &str = "Waiting at headquarters";
pub(crate) const NO_FIGURE: &str = "–";

fn write_row(f: &mut fmt::Formatter<'_>, name: &str, badge: Badge, message: &str) -> fmt::Result {
    let mark = badge.state.symbol();
    let label = badge.label;
    writeln!(f, "  {name:<21} {mark} {label:<16} {message}")
}
