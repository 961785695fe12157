//! Judges a look. The faults of nodes are those that the nodes report themselves. The other limits are those of the
//! alerts in `ops/prometheus/rules`, so that the page and the pager agree.

mod addresses;
mod night;
mod nodes;
mod services;
#[cfg(test)]
mod tests;

use admin::members::health::awaits_init;

use crate::health::{Health, Hour, Problem, Progress, State};
use crate::history::{History, MINUTES};
use crate::look::Look;
use crate::words;

/// The problems so far, and the worst effect on chairs.
#[derive(Debug, Default)]
struct Findings {
    problems: Vec<Problem>,
    effect: Effect,
}

/// What chairs meet, from the best to the worst.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
    #[default]
    Receipts,
    Stalled,
    SomeCannotOpen,
    NoMargin,
    SomeUnanswered,
    TestsFail,
    Refused,
    NoPage,
    NoReceipts,
    NoAnswer,
    ChangedScripts,
    LogLost,
}

impl Findings {
    fn add(&mut self, runbook: &'static str, says: &str) {
        self.add_about(None, runbook, says);
    }

    fn add_about(&mut self, node: Option<&str>, runbook: &'static str, says: &str) {
        self.problems.push(Problem {
            says: words::sentence(says),
            runbook,
            node: node.map(str::to_owned),
        });
    }

    fn worsen(&mut self, effect: Effect) {
        self.effect = self.effect.max(effect);
    }

    fn headline(&self, look: &Look) -> (State, &'static str) {
        let (warning, failed) = (State::Warning, State::Failed);
        match self.effect {
            Effect::Receipts if self.problems.is_empty() => (State::Good, "Chairs get receipts"),
            Effect::Receipts => (
                warning,
                "Chairs get receipts, but something needs attention",
            ),
            Effect::Stalled => (warning, "Chairs can get receipts, but reports have stopped"),
            Effect::SomeCannotOpen => (
                warning,
                "Chairs get receipts, but some need their card's other address",
            ),
            Effect::NoMargin => (warning, "Chairs get receipts, but no further node may fail"),
            Effect::SomeUnanswered => (failed, "Some chairs wait for their receipts"),
            Effect::TestsFail => (failed, "Chairs may get no receipts: the test reports fail"),
            Effect::Refused => (failed, "Most reports are refused and get no receipt"),
            Effect::NoPage => (
                failed,
                "Chairs get no receipts unless they have opened the page before",
            ),
            Effect::NoReceipts if awaits_init(&look.view) => (
                failed,
                "Chairs get no receipts: the cluster has not been started",
            ),
            Effect::NoReceipts => (failed, "Chairs get no receipts"),
            Effect::NoAnswer => (failed, "Chairs probably get no receipts: no node answers"),
            Effect::ChangedScripts => (
                failed,
                "Phones get a changed page, which could steal their keys",
            ),
            Effect::LogLost => (failed, "The log has lost entries that had receipts"),
        }
    }
}

pub(crate) fn health(look: &Look, history: &History) -> Health {
    let findings = &mut Findings::default();
    let [log, scripts] = services::comparisons(&look.comparisons, findings);
    let nodes = nodes::judge(look, history, findings);
    let mut around = addresses::judge(&look.outside, findings);
    addresses::certificates(look, findings);
    around.extend([
        scripts,
        log,
        nodes::path(&look.view),
        night::refusals(look, findings),
        services::test_report(look, findings),
        services::readers(&look.outside, findings),
        services::backup(&look.outside, findings),
    ]);
    around.extend(services::witnesses(look, findings));
    night::stall(look, findings);
    let headquarters = night::headquarters(look, findings);
    let (state, headline) = findings.headline(look);
    let zone = history.zone();
    let ago = |minutes: u64| words::time(look.now.saturating_sub(minutes * 60), &zone, "%-I:%M");
    Health {
        state,
        headline: headline.to_owned(),
        problems: std::mem::take(&mut findings.problems),
        title: history.title.clone(),
        is_rehearsal: history.is_rehearsal,
        time: words::time(look.now, &zone, "%-I:%M:%S %p %Z"),
        leader: nodes::leader(&look.view),
        nodes,
        progress: look.newest_activity().map(|it| Progress {
            reported: it.reported,
            precincts: it.precincts,
        }),
        around,
        headquarters,
        hour: Hour {
            minutes: history.minutes.iter().cloned().collect(),
            labels: [MINUTES, MINUTES / 2].map(ago),
        },
    }
}
