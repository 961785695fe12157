//! The health page. The server draws all of it; its script only fetches it again, and hides it when it gets old.

mod chart;

use std::time::Duration;

use assets::runbooks;
use caucus::with_commas;
use maud::{DOCTYPE, Html, html};

use crate::health::summary::{
    Badge, Health, NO_FIGURE, NodePanel, PROGRESS_TITLE, Progress, QUEUES_TITLE, RECEIPTS_TITLE,
    Row, SERVICES_TITLE, State, WAIT_TITLE,
};
use crate::health::verdict::{Problem, UNKNOWN_HEADLINE};

/// An older poll is not shown. A poll takes up to ten seconds if names and machines do not answer.
pub(crate) const MAX_AGE: Duration = Duration::from_secs(15);

pub(crate) const STYLE: &str = concat!(
    include_str!("../../../../client/web/src/shared/tokens.css"),
    include_str!("page/health.css")
);
pub(crate) const SCRIPT: &str = include_str!("page/health.js");

/// The page for a poll of this age, or the page that says that there is no current one.
pub(crate) fn render(current: Option<(&Health, Duration)>) -> Html {
    let remaining = current.map_or(Duration::ZERO, |(_, age)| MAX_AGE.saturating_sub(age));
    let headline = current.map_or(UNKNOWN_HEADLINE, |(health, _)| health.verdict.headline);
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (headline) " – Tally health" }
                link rel="stylesheet" href="health.css";
                script type="module" src="health.js" {}
                noscript { meta http-equiv="refresh" content="10"; }
            }
            body {
                div #view data-valid-ms=(remaining.as_millis()) {
                    @match current {
                        Some((health, _)) => (health_view(health)),
                        None => (unknown_view()),
                    }
                }
                template #unknown { (unknown_view()) }
            }
        }
    }
}

/// The script replaces each element with `data-part` by the one with the same id.
fn frame(state: State, headline: &str, [heading, problems, details]: [Html; 3]) -> Html {
    html! {
        header #place data-part { b { "Tally health" } (heading) }
        main {
            section #banner class=(css_class(state)) {
                h1 #headline data-part aria-live="polite" { (headline) }
                div #problems data-part { (problems) }
            }
            div #details data-part { (details) }
        }
    }
}

fn unknown_view() -> Html {
    let problem = Problem {
        message: "This page has no current data. Its program has stopped or has just started, or this device has lost its \
               connection. The page keeps trying."
            .to_owned(),
        runbook: "TallyWatcherMissing",
        node: None,
    };
    let parts = [html! {}, problems(&[problem]), html! {}];
    frame(State::NotChecked, UNKNOWN_HEADLINE, parts)
}

fn health_view(health: &Health) -> Html {
    let heading = html! {
        span { (health.title) @if health.is_rehearsal { " " mark { "Rehearsal" } } }
        span.time { "Checked at " (health.time) }
    };
    let details = html! {
        p #leader { b { (health.leader) } }
        ul.nodes aria-label="Nodes" { @for node in &health.nodes { (node_panel(node)) } }
        div.columns {
            div {
                (progress(health.progress))
                (chart::render(RECEIPTS_TITLE, &health.charts, |it| it.receipts, chart::bars))
                (chart::render(WAIT_TITLE, &health.charts, |it| it.longest_wait_ms, chart::line))
            }
            div {
                (rows(SERVICES_TITLE, &health.services))
                (rows(QUEUES_TITLE, &health.headquarters))
                p { a #runbooks href="runbooks/README.md" { "All runbooks" } }
            }
        }
    };
    let verdict = &health.verdict;
    let parts = [heading, problems(&verdict.problems), details];
    frame(verdict.state, verdict.headline, parts)
}

fn problems(problems: &[Problem]) -> Html {
    html! {
        @if problems.is_empty() {
            p { "No check has found a problem." }
        } @else {
            ul {
                @for (index, problem) in problems.iter().enumerate() {
                    li {
                        span #{ "says-" (index) } { (problem.message) }
                        a #{ "do-" (index) } aria-describedby={ "says-" (index) }
                            href=(runbooks::address(problem.runbook, problem.node.as_deref())) { "What to do" }
                    }
                }
            }
        }
    }
}

fn node_panel(node: &NodePanel) -> Html {
    html! {
        li class=(css_class(node.badge.state)) {
            div.title { h2 { (node.name) } (badge(node.badge)) }
            @for line in &node.lines { p { (line) } }
        }
    }
}

fn progress(progress: Option<Progress>) -> Html {
    html! {
        div.title {
            h2 #reported { (PROGRESS_TITLE) }
            @match progress {
                Some(it) => span { b { (with_commas(&it.reported)) } " of " (with_commas(&it.precincts)) },
                None => b { (NO_FIGURE) },
            }
        }
        @if let Some(it) = progress {
            progress aria-labelledby="reported" value=(it.reported) max=(it.precincts.max(1)) {}
        }
    }
}

fn rows(title: &str, rows: &[Row]) -> Html {
    html! {
        h2 { (title) }
        ul.rows {
            @for row in rows { li { span.name { (row.name) } span.says { (row.message) } (badge(row.badge)) } }
        }
    }
}

fn badge(Badge { state, label }: Badge) -> Html {
    html! {
        span class={ "badge " (css_class(state)) } {
            @if state != State::NotChecked { span aria-hidden="true" { (state.symbol()) " " } }
            (label)
        }
    }
}

const fn css_class(state: State) -> &'static str {
    match state {
        State::Good => "good",
        State::NotChecked => "unchecked",
        State::Warning => "warning",
        State::Failed => "failed",
    }
}
