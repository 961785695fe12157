//! The runbooks as pages. They are part of the program, so they open when no other server does.

use maud::{Markup, PreEscaped, html};
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

macro_rules! embedded {
    ($($name:ident)+) => {
        &[$((stringify!($name), include_str!(concat!("../../../../ops/runbooks/", stringify!($name), ".md")))),+]
    };
}

const RUNBOOKS: &[(&str, &str)] = embedded! {
    README TallyAddressCertificateExpiring TallyLogLost TallyScriptsChanged TallyTotalsDiffer
    TallyAddressUnreachable TallyBackupStale TallyBuildExcluded TallyCanaryFailing TallyCardsUnopened
    TallyCertificateExpiring TallyCertificateUnusable TallyChairsTurnedAway TallyDiskFilling TallyDiskSlow
    TallyDiskStalled TallyEmbargoOverdue TallyExportFailing TallyLeaderFlapping TallyLinkBroken TallyLogTimeAhead
    TallyMailboxUnread TallyNoLeader TallyNoNodeReady TallyNodeDown TallyNodeUnwell TallyPhotographsRefused
    TallyQueueUnattended TallyQuorumAtRisk TallyReceiptsPending TallyReceiptsSlow TallyReportsRefused
    TallyReportsStopped TallyResultsStale TallyRootMismatch TallySignInsFailing TallyStateMismatch
    TallyStateSetAside TallySubmissionsFailing TallyWitnessConflict TallyWitnessLagging Watchdog
};

/// The address of a runbook, seen from the health page.
pub(super) fn address(name: &str, node: Option<&str>) -> String {
    match node.filter(|node| is_id(node)) {
        Some(node) => format!("runbooks/{name}.md?node={node}"),
        None => format!("runbooks/{name}.md"),
    }
}

/// A runbook with the id of `node` in the place of `ID`.
pub(crate) fn page(name: &str, node: Option<&str>) -> Option<Markup> {
    let (name, text) = RUNBOOKS.iter().find(|(it, _)| *it == name)?;
    let node = node.filter(|node| is_id(node)).unwrap_or("ID");
    let words = text.split_inclusive(|c: char| !c.is_alphanumeric());
    let pieces = words.map(|word| match word.strip_prefix("ID") {
        Some(end) if !end.contains(char::is_alphanumeric) => format!("{node}{end}"),
        Some(_) | None => word.to_owned(),
    });
    let mut article = String::new();
    pulldown_cmark::html::push_html(&mut article, markdown_events(&pieces.collect::<String>()));
    let body = html! {
        header { a href="../" { "Back to the health page" } }
        main { article { (PreEscaped(article)) } }
    };
    Some(super::document(name, "../", &html! {}, &body))
}

/// People paste a runbook's commands, so nothing but an id gets into them.
fn is_id(text: &str) -> bool {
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
    fn page_exists_for_every_file_and_every_runbook_that_a_problem_names() {
        let here = Path::new(env!("CARGO_MANIFEST_DIR"));
        let files = |folder| {
            fs::read_dir(here.join(folder))
                .unwrap()
                .map(|it| it.unwrap().path())
        };
        let runbooks = files("../../ops/runbooks");
        let mut names: Vec<String> = runbooks
            .map(|it| it.file_stem().unwrap().display().to_string())
            .collect();
        for source in files("src/diagnosis").map(|it| fs::read_to_string(it).unwrap()) {
            let named = source.split('"').filter(|it| it.starts_with("Tally"));
            names.extend(named.map(str::to_owned));
        }
        names.retain(|name| page(name, None).is_none());
        assert_eq!(names, [""; 0]);
    }

    #[test]
    fn page_has_the_id_of_a_node_in_its_commands_and_nothing_else() {
        for (node, shown) in [("n2", "n2"), ("n2;reboot", "ID"), ("<b>", "ID"), ("", "ID")] {
            let html = page("TallyNodeDown", Some(node)).unwrap().into_string();
            assert!(
                html.contains(&format!("restart tally-node@{shown}\n")),
                "{html}"
            );
        }
    }

    #[test]
    fn page_names_the_manual_and_links_other_runbooks() {
        let html = page("TallyNodeDown", None).unwrap().into_string();
        assert!(html.contains("href=\"TallyLinkBroken.md\""), "{html}");
        assert!(html.contains("(see recovery.md#replace-a-lost-node in the manual"));
        assert!(!html.contains("href=\"../../"), "{html}");
    }
}
