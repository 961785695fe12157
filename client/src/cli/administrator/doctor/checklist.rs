//! Prints the checklist for people and as JSON.

use files::printable;
use headquarters::readiness::{
    Check, CountyChairs, Readiness, State, Topic, Verdict, age_in_words,
};
use serde::Serialize;

use crate::cli::authority::safeguards::NO_SAFEGUARDS_RISKS;
use crate::cli::shared::table;

/// The most counties that are printed, so that the list fits on a screen.
const MAX_COUNTIES: usize = 10;

/// The checklist with its election, if a node has named it.
#[derive(Serialize)]
pub(super) struct Checklist<'l> {
    pub(super) election: Option<&'l str>,
    pub(super) rehearsal: Option<bool>,
    #[serde(flatten)]
    pub(super) readiness: &'l Readiness,
}

impl Checklist<'_> {
    /// The verdict comes last, where it stays on the screen.
    pub(super) fn text(&self, now: u64) -> String {
        let mut lines = Vec::new();
        for check in &self.readiness.checks {
            lines.push(headline(check, now));
            let mut details = vec![check.says.clone()];
            if check.topic == Topic::Chairs {
                details.extend(county_table(&self.readiness.counties));
            }
            details.extend(check.caveat.clone());
            details.extend(check.remedy.iter().map(|remedy| format!("now: {remedy}")));
            for line in &details {
                lines.push(format!("    {}", printable::line(line)));
            }
        }
        lines.push(String::new());
        if let (Some(election), Some(true)) = (self.election, self.rehearsal) {
            lines.push(format!(
                "election `{election}` is a REHEARSAL; check the live one separately"
            ));
        }
        if self.readiness.lacks_safeguards {
            lines.push(format!(
                "the election has NO safeguards, and they cannot be added: {NO_SAFEGUARDS_RISKS}"
            ));
        }
        lines.push(verdict_line(self.readiness));
        lines.join("\n")
    }
}

pub(crate) const fn title(topic: Topic) -> &'static str {
    match topic {
        Topic::Nodes => "a healthy cluster",
        Topic::Phones => "certificates that phones accept",
        Topic::Build => "a frozen build",
        Topic::Backup => "a recent backup",
        Topic::Canary => "a canary",
        Topic::Alerts => "alerts that reach somebody",
        Topic::Chairs => "chairs who have practised",
        Topic::Staff => "people for each role",
    }
}

fn headline(check: &Check, now: u64) -> String {
    let (mark, state) = match check.state {
        State::Proven => ('✓', "proven"),
        State::Missing => ('✗', "MISSING"),
        State::NotChecked => ('?', "not checked"),
    };
    let title = title(check.topic);
    let age = check
        .checked
        .map(|time| format!(" (as of {} ago)", age_in_words(now.saturating_sub(time))));
    format!("{mark} {title}: {state}{}", age.unwrap_or_default())
}

fn county_table(counties: &[CountyChairs]) -> Vec<String> {
    let lagging: Vec<_> = counties.iter().filter(|it| it.lacking > 0).collect();
    if lagging.is_empty() {
        return Vec::new();
    }
    let rows = lagging.iter().take(MAX_COUNTIES).map(|it| {
        let counts =
            [it.chairs, it.opened, it.practised, it.lacking].map(|count| count.to_string());
        let cells = [it.name.clone()].into_iter().chain(counts);
        cells.collect::<Vec<_>>()
    });
    let header = ["county", "chairs", "opened", "practised", "more needed"];
    let table = table(header, rows);
    let remainder = lagging.len().saturating_sub(MAX_COUNTIES);
    let remainder = (remainder > 0)
        .then(|| format!("and {remainder} more; --json and the supervisor's page list all"));
    table.lines().map(str::to_owned).chain(remainder).collect()
}

fn verdict_line(list: &Readiness) -> String {
    let verdict = match list.verdict {
        Verdict::Ready => "READY",
        Verdict::NotProven => "NOT PROVEN READY",
        Verdict::NotReady => "NOT READY",
    };
    let [proven, missing, unchecked] =
        [State::Proven, State::Missing, State::NotChecked].map(|it| list.count(it));
    format!("{verdict}: {proven} proven, {missing} missing, {unchecked} not checked")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counties_prints_ten_of_those_behind_and_counts_the_rest() {
        let county = |lacking| CountyChairs {
            name: format!("County {lacking}"),
            lacking,
            ..CountyChairs::default()
        };
        let lines = county_table(&(0..99).rev().map(county).collect::<Vec<_>>());
        assert_eq!(lines.len(), 12);
        assert!(lines[1].contains("County 98"), "{lines:?}");
        assert!(lines[11].contains("and 88 more"), "{lines:?}");
        assert!(county_table(&[county(0)]).is_empty());
    }
}
