//! The lines of the health page, for a terminal.

use std::fmt;

use caucus::with_commas;

use crate::health::summary::{Badge, Health, Row};

impl fmt::Display for Health {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.verdict)?;
        let rehearsal = if self.is_rehearsal {
            " (rehearsal)"
        } else {
            ""
        };
        writeln!(f, "\n{}{rehearsal} · {}", self.title, self.time)?;
        writeln!(f, "{}", self.leader)?;
        for node in &self.nodes {
            write_row(f, &node.name, node.badge, &node.lines.join(" · "))?;
        }
        let newest = self.charts.minutes.last();
        let progress = self.progress.map(|it| {
            let reported = with_commas(&it.reported);
            format!("{reported} of {}", with_commas(&it.precincts))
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
        write_section(f, SERVICES_TITLE, &self.services)?;
        write_section(f, QUEUES_TITLE, &self.headquarters)
    }
}

pub(crate) const PROGRESS_TITLE: &str = "Precincts that have reported";
pub(crate) const RECEIPTS_TITLE: &str = "Receipts a minute";
pub(crate) const WAIT_TITLE: &str = "Longest wait for a receipt, in ms";
pub(crate) const SERVICES_TITLE: &str = "Around the nodes";
pub(crate) const QUEUES_TITLE: &str = "Waiting at headquarters";
pub(crate) const NO_FIGURE: &str = "–";

fn write_section(f: &mut fmt::Formatter<'_>, title: &str, rows: &[Row]) -> fmt::Result {
    writeln!(f, "\n{title}")?;
    rows.iter()
        .try_for_each(|row| write_row(f, &row.name, row.badge, &row.message))
}

fn write_row(f: &mut fmt::Formatter<'_>, name: &str, badge: Badge, message: &str) -> fmt::Result {
    let mark = badge.state.symbol();
    let label = badge.label;
    writeln!(f, "  {name:<21} {mark} {label:<16} {message}")
}
