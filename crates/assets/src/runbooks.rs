//! The runbooks as pages, and the limits at which they apply. Nodes serve the pages for the links in alerts. The health
//! page serves them too, so they open when no node does.

pub mod limits;

use axum::extract::{Path, RawQuery};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

macro_rules! embedded {
    ($($name:ident)+) => {
        &[$((stringify!($name), include_str!(concat!("../../../ops/runbooks/", stringify!($name), ".md")))),+]
    };
}

const RUNBOOKS: &[(&str, &str)] = embedded! {
    README TallyAddressUnreachable TallyBackupStale TallyBuildExcluded TallyCardsUnopened TallyCertificateExpiring
    TallyChairsTurnedAway TallyDiskFilling TallyDiskSlow TallyEmbargoOverdue TallyExportFailing TallyLeaderSlow
    TallyLinkBroken TallyLogLost TallyLogTimeAhead TallyMailboxUnread TallyNoLeader TallyNodeDown TallyNodeUnwell
    TallyQueueUnattended TallyReceiptsPending TallyReportsRefused TallyReportsStopped TallyResultsStale
    TallyRootMismatch TallyScriptsChanged TallySignInsFailing TallyStateMismatch TallyStateSetAside TallyTotalsDiffer
    TallyWatcherMissing TallyWitnessConflict TallyWitnessLagging
};

const STYLE: &str = concat!(
    include_str!("../../../client/web/src/shared/tokens.css"),
    include_str!("runbooks/runbook.css")
);

/// The address of a runbook about this node, relative to a server's root.
pub fn address(name: &str, node: Option<&str>) -> String {
    match node {
        Some(node) => format!("runbooks/{name}.md?node={node}"),
        None => format!("runbooks/{name}.md"),
    }
}

/// Answers `GET /runbooks/{name}`. The name is that of a runbook or of an alert.
#[expect(clippy::unused_async, reason = "axum takes only async handlers")]
pub async fn serve(Path(name): Path<String>, RawQuery(query): RawQuery) -> Response {
    if name == "style.css" {
        return ([(header::CONTENT_TYPE, "text/css")], STYLE).into_response();
    }
    let node = query.as_deref().and_then(|it| it.strip_prefix("node="));
    let Some(page) = page(name.trim_end_matches(".md"), node) else {
        return (StatusCode::NOT_FOUND, "there is no such runbook\n").into_response();
    };
    let headers = [
        (header::CONTENT_TYPE, "text/html; charset=utf-8"),
        (
            header::CONTENT_SECURITY_POLICY,
            "default-src 'none'; style-src 'self'",
        ),
    ];
    (headers, page).into_response()
}

/// A runbook with the id of `node` in the place of `ID`. Each runbook names its alerts as code.
fn page(name: &str, node: Option<&str>) -> Option<String> {
    let has_alert = |text: &str| is_node_id(name) && text.contains(&format!("`{name}`"));
    let file = RUNBOOKS.iter().find(|(it, _)| *it == name);
    let (_, text) = file.or_else(|| RUNBOOKS.iter().find(|(_, text)| has_alert(text)))?;
    let node = node.filter(|node| is_node_id(node)).unwrap_or("ID");
    let words = text.split_inclusive(|c: char| !c.is_alphanumeric());
    let pieces = words.map(|word| match word.strip_prefix("ID") {
        Some(end) if !end.contains(char::is_alphanumeric) => format!("{node}{end}"),
        Some(_) | None => word.to_owned(),
    });
    let mut article = String::new();
    pulldown_cmark::html::push_html(&mut article, markdown_events(&pieces.collect::<String>()));
    let title = text.lines().next()?.trim_start_matches("# ");
    Some(format!(
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content='width=device-width'>\
         <title>{title}</title><link rel=stylesheet href=style.css><main>{article}</main>\
         <footer>ID stands for a node's id, such as n2. Run <code>tally</code> in the election's folder, after \
         <code>. ./tally.env</code>. <a href=README.md>All runbooks</a></footer>"
    ))
}

/// Whether this can be a node's id. People paste a runbook's commands, so nothing else gets into them.
pub fn is_node_id(text: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || c == '-';
    text.starts_with(|first: char| first.is_ascii_alphanumeric()) && text.chars().all(is_plain)
}

/// The manual is not served here, so a link to it becomes the name of its file.
fn markdown_events(text: &str) -> impl Iterator<Item = Event<'_>> {
    let mut link_hint = None;
    Parser::new_ext(text, Options::ENABLE_TABLES).map(move |event| {
        if let Event::Start(Tag::Link { dest_url, .. }) = &event
            && let Some(path) = dest_url.strip_prefix("../../docs/")
        {
            link_hint = Some(format!(" (see {path} in the manual, /usr/share/doc/tally)"));
            return Event::Text("".into());
        }
        match link_hint.take_if(|_| event == Event::End(TagEnd::Link)) {
            Some(hint) => Event::Text(hint.into()),
            None => event,
        }
    })
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;

    #[test]
    fn page_exists_for_every_file_and_alert() {
        let ops = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../ops");
        for file in fs::read_dir(ops.join("runbooks")).unwrap() {
            let name = file.unwrap().path().file_stem().unwrap().to_owned();
            assert!(RUNBOOKS.iter().any(|(it, _)| *it == name), "{name:?}");
        }
        let rules = fs::read_to_string(ops.join("prometheus/rules/alerts.yml")).unwrap();
        for rule in rules.split("- alert: ").skip(1) {
            let alert = rule.lines().next().unwrap();
            let (_, file) = rule.split_once("runbook: ops/runbooks/").unwrap();
            let (file, _) = file.split_once(".md").unwrap();
            assert_eq!(
                page(alert, None),
                Some(page(file, None).unwrap()),
                "{alert}"
            );
        }
    }

    #[test]
    fn page_has_the_id_of_a_node_in_its_commands_and_nothing_else() {
        for (node, shown_name) in [("n2", "n2"), ("n2;reboot", "ID"), ("<b>", "ID"), ("", "ID")] {
            let html = page("TallyNodeDown", Some(node)).unwrap();
            assert!(
                html.contains(&format!("restart tally-node@{shown_name}\n")),
                "{html}"
            );
        }
    }

    #[test]
    fn page_names_the_manual_and_links_other_runbooks() {
        let html = page("TallyNodeDown", None).unwrap();
        assert!(html.contains("href=\"TallyLinkBroken.md\""), "{html}");
        assert!(html.contains("(see recovery.md#replace-a-lost-node in the manual"));
        assert!(!html.contains("href=\"../../"), "{html}");
    }
}
