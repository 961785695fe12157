//! The real effect of an act, as the nodes compute it: before the signature what changes and what stays, afterwards the
//! state. The desk shows the same answer of the nodes. `warnings.rs` has the words for their warnings.

use std::fmt::Display;

use caucus::Standing;
use cluster_client::connection::Connections;
use proto::convert::words::Certification;
use proto::v1::{self, ActEffect, NightState, UnitEffect};
use receipt::Leaf;
use receipt::leaf::{Close, Gate, Role, Scope};
use results::OfficialStatus;

use super::describe::row;
use super::{Output, Wording, trust, warnings};

/// Makes later requests carry the reading key's signature, if `leaf` publishes or withholds. Under an embargo nodes
/// answer about these acts without it, but leave out the totals. Requests are signed only after a refusal, and the effect
/// of a close is refused.
pub(crate) async fn authenticate_reader(connections: &Connections, leaf: &Leaf) {
    if let Some(Gate { header, reason, .. }) = as_publish_or_hold(leaf).cloned() {
        let close = Leaf::Close(Close { header, reason });
        // The request that needs the signature reports its own failure.
        let _ = connections.effect_of(&close.text()).await;
    }
}

/// Prints the state after acts that were signed earlier, and warns of the scopes that each has left as they were.
pub(crate) async fn print_state(output: Output, connections: &Connections, acts: &[Leaf]) {
    let is_multi_unit = |leaf: &Leaf| {
        as_publish_or_hold(leaf).is_some_and(|it| !matches!(it.scope, Scope::Unit(_)))
    };
    let mut remaining = acts.len();
    for leaf in acts {
        remaining = remaining.saturating_sub(1);
        if remaining > 0 && !is_multi_unit(leaf) {
            continue;
        }
        let answer = connections.effect_of(&leaf.text()).await;
        let Some(answer) = trust::or_warn(answer, "what the state is now") else {
            return;
        };
        for warning in &answer.warnings {
            warnings::print(warning, &Wording::default());
        }
        if remaining == 0 {
            output.say(&state_lines(&answer).join("\n"));
        }
    }
}

pub(crate) const fn as_publish_or_hold(leaf: &Leaf) -> Option<&Gate> {
    if let Leaf::Publish(gate) | Leaf::Hold(gate) = leaf {
        Some(gate)
    } else {
        None
    }
}

pub(crate) fn change_lines(leaf: &Leaf, answer: &ActEffect, wording: &Wording) -> Vec<String> {
    if answer.recorded {
        return vec!["The log has this act already; sending it again changes nothing.".into()];
    }
    let (Some(before), Some(after), true) =
        (&answer.before, &answer.after, answer.refusal.is_empty())
    else {
        return Vec::new();
    };
    let mut rows = night_changes(before, after, wording);
    let is_publish_or_hold = as_publish_or_hold(leaf).is_some();
    if is_publish_or_hold && before.published == after.published {
        let text = format!("stays at {}", published_text(after));
        rows.push(row("published", text));
    }
    rows.extend(unit_rows(answer, wording));
    rows.extend(answer.totals.iter().map(total_row));
    if answer.totals.iter().any(|it| it.counts_doubtful_sheets) {
        let text = "the numbers above include a sheet that cannot be right for as long as it counts; the headline has the delegates that stand";
        rows.push(row("in doubt", text));
    }
    // Headlines say who leads after a publisher's act. Other signers also read who led before.
    let leads = answer.leads.iter().filter(|_| !is_publish_or_hold);
    let changed_leads = leads.filter(|lead| lead.before != lead.after);
    rows.extend(changed_leads.map(|lead| lead_row(lead, wording)));
    rows.extend(answer.summaries.iter().filter_map(headline_row));
    if is_publish_or_hold && !answer.leads.is_empty() && after.under_review > 0 {
        let units = after.under_review;
        let text = format!("{units} of all precincts; if published, they count above");
        rows.push(row("under review", text));
    }
    // The authority has no key that reads, so the nodes leave out what its amendment moves.
    if rows.is_empty() && after.embargoed && matches!(leaf, Leaf::Amend(_)) {
        rows.push(row("results", "not shown under the embargo"));
    } else if rows.is_empty() {
        rows.push(row("results", "no figure changes"));
    }
    rows.insert(0, "Effect, as the nodes compute it:".to_owned());
    rows
}

/// The state after the act was recorded.
pub(crate) fn state_lines(answer: &ActEffect) -> Vec<String> {
    let Some(night) = &answer.before else {
        return Vec::new();
    };
    let wording = &Wording::default();
    let mut rows = vec!["The state now:".to_owned()];
    rows.extend(unit_rows(answer, wording));
    let reported = night.reported;
    let units = night.units;
    let review = night.under_review;
    let progress = format!("{reported} of {units} precincts, {review} under review");
    rows.push(row("reported", progress));
    rows.push(row("published", published_text(night)));
    rows.push(row("night", phase_text(night, wording)));
    rows.extend(answer.summaries.iter().filter_map(headline_row));
    // Only elections with an embargo have this role.
    if night.keys.contains_key(Role::Reader.as_str()) {
        rows.push(row("embargo", embargo_text(night)));
    }
    let line = |warning| format!("  {}", warnings::describe(warning, wording));
    rows.extend(answer.warnings.iter().map(line));
    rows
}

fn unit_rows(answer: &ActEffect, wording: &Wording) -> Vec<String> {
    let units = &answer.units;
    let unit_row = |unit| row("precinct", unit_change(unit, wording));
    let row_count = u64::try_from(units.len()).unwrap_or(u64::MAX);
    let unlisted_count = answer.unit_count.saturating_sub(row_count);
    let remainder =
        (unlisted_count > 0).then(|| row("", format!("and {unlisted_count} more precincts")));
    units.iter().map(unit_row).chain(remainder).collect()
}

fn total_row(total: &v1::TotalEffect) -> String {
    let v1::TotalEffect { before, after, .. } = total;
    let name = &total.name;
    let earlier = (before != after).then(|| format!(" instead of {before}"));
    let earlier = earlier.unwrap_or_default();
    let national = match (total.national_before, total.national_after) {
        (before, after) if before == after => String::new(),
        (before, after) => format!("; national delegates {after} instead of {before}"),
    };
    row("total", format!("{name} {after}{earlier}{national}"))
}

fn headline_row(summary: &v1::Summary) -> Option<String> {
    let headline = &summary.outcome.as_ref()?.text;
    Some(match summary.contest_name.as_str() {
        "" => row("headline", headline),
        contest => row("headline", format!("{contest}: {headline}")),
    })
}

fn lead_row(lead: &v1::LeadEffect, wording: &Wording) -> String {
    let [before, after] = [&lead.before, &lead.after].map(|names| match names.as_slice() {
        [] => "no candidate".to_owned(),
        names => caucus::list_in_words(names, "and"),
    });
    // In the whole election it may be about a last seat or a threshold.
    let (name, area) = match lead.area.as_str() {
        "" => (wording.screen_or_json("outcome", "lead"), "the election"),
        county => ("lead", county),
    };
    row(name, format!("{after} instead of {before}, in {area}"))
}

fn night_changes(before: &NightState, after: &NightState, wording: &Wording) -> Vec<String> {
    let counts = [
        ("on the roster", before.units, after.units),
        ("reported", before.reported, after.reported),
        ("confirmed", before.verified, after.verified),
        ("under review", before.under_review, after.under_review),
    ];
    let changed_counts = counts.into_iter().filter(|(_, old, new)| old != new);
    let mut rows: Vec<String> = changed_counts
        .map(|(name, old, new)| row(name, format!("{old} -> {new} precincts")))
        .collect();
    if before.published != after.published {
        let change = format!("{} -> {}", before.published, published_text(after));
        rows.push(row("published", change));
    }
    let [old, new] = [before, after].map(|night| phase_text(night, wording));
    if old != new {
        rows.push(row("night", change_text(old, new)));
    }
    if before.embargoed != after.embargoed {
        let change = change_text(embargo_text(before), embargo_text(after));
        rows.push(row("embargo", change));
    }
    for (role, new) in &after.keys {
        let old = before.keys.get(role).filter(|old| *old != new);
        rows.extend(old.map(|old| row(&format!("{role} keys"), change_text(old, new))));
    }
    rows
}

fn published_text(night: &NightState) -> String {
    let published = night.published;
    let reported = night.reported;
    format!("{published} of {reported} reported precincts")
}

const fn embargo_text(night: &NightState) -> &'static str {
    if night.embargoed {
        "in force"
    } else {
        "ended; anybody can read every report"
    }
}

fn phase_text(night: &NightState, wording: &Wording) -> &'static str {
    match (night.closed, Certification::parse(&night.certification)) {
        // The night may not have opened yet.
        (false, _) => wording.screen_or_json("not closed", "open"),
        _ if OfficialStatus::parse(&night.official) == Some(OfficialStatus::Withheld) => {
            "closed, and unofficial while the totals are incomplete"
        }
        (true, Some(Certification::Certified)) => "closed and certified",
        (true, Some(Certification::Corrected)) => "closed, and corrected since certification",
        (true, Some(Certification::Uncertified) | None) => "closed",
    }
}

fn unit_change(unit: &UnitEffect, wording: &Wording) -> String {
    let is_replacement =
        |report: u64| report > 0 && unit.report_before > 0 && report != unit.report_before;
    let state = |standing: &str, report: u64| match Standing::parse(standing) {
        None if standing == "absent" => "not on the roster".to_owned(),
        None => standing.to_owned(),
        Some(standing @ Standing::NotReported) => standing.in_words().to_owned(),
        Some(standing) if wording.is_json() => format!("leaf {report}, {}", standing.in_words()),
        Some(standing) if is_replacement(report) => {
            format!("{}, with a new current report", standing.in_words())
        }
        Some(standing) => standing.in_words().to_owned(),
    };
    let before = state(&unit.standing_before, unit.report_before);
    let after = state(&unit.standing_after, unit.report_after);
    let suffix = match (unit.report_after, unit.published) {
        (0, _) => "",
        (_, true) => "; published",
        (_, false) => "; not published",
    };
    let change = change_text(&before, &after);
    format!("{} ({}): {change}{suffix}", unit.name, unit.unit)
}

fn change_text<T: Display + PartialEq + Copy>(before: T, after: T) -> String {
    if before == after {
        after.to_string()
    } else {
        format!("{before} -> {after}")
    }
}
