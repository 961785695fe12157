//! The first page of a statement: the outcomes and what they rest on. Also the names behind its numbers of precincts.

use std::collections::BTreeMap;

use crate::pdf::statement::{Block, LabelledRow};
use caucus::{OpenReason, Standing, count_with_noun, count_with_plural, with_commas};
use ledger::{Fault, PaperState, Release, Tables};
use results::canvass::Canvass;
use results::{Announcement, Summary};

use crate::statement::differing_records::DifferingRecords;
use crate::statement::history::History;
use crate::statement::source::{Contest, StatementFacts};

/// `new_outcomes` are the outcomes after a correction.
pub(crate) fn outcome_section(
    source: &StatementFacts<'_, impl Tables>,
    new_outcomes: &[Announcement],
) -> [Block; 2] {
    let rows = source.contests.iter().map(|contest| {
        let announcement = &contest.announcement;
        let ranking = &announcement.ranking;
        let winners = ranking.winners();
        let update = new_outcomes.iter().find(|it| it.contest == announcement.contest);
        let correction = update.map_or_default(Announcement::correction_text);
        let prefix = if correction.is_empty() { "" } else { "OUT OF DATE: " };
        let is_unresolved = winners.write_ins_could_win || !winners.withdrawn.is_empty();
        let prompt = if announcement.is_certified && !ranking.party_questions().is_empty() {
            "Write here how this was settled. Key holders can record it with “tally election amend --ruling”"
        } else if is_unresolved && announcement.is_certified && ranking.elects_winners() {
            "For the publishers to fill in by hand: who is elected, and how that was settled"
        } else {
            ""
        };
        // The line is bold like the outcome, because publishers may certify with few reports.
        let progress = contest.result.progress;
        let missing = (progress.not_reported > 0).then(|| {
            let precincts = count_with_noun(with_commas(&progress.units), "precinct");
            format!("\nNo report from {} of {precincts}", with_commas(&progress.not_reported))
        });
        LabelledRow {
            label: contest.result.name().to_owned(),
            caption: match contest.result.contest_rules.national_rule() {
                Some(it) => count_with_noun(it.total(), "national delegate"),
                None => contest.result.contest_rules.method_in_words().join("; "),
            },
            title: format!("{prefix}{}{}", announcement.title(), missing.unwrap_or_default()),
            text: format!("{}\n{correction}", announcement.details()).trim().to_owned(),
            handwriting_prompt: prompt.to_owned(),
        }
    });
    [
        Block::Heading("The result".to_owned()),
        Block::LabelledRows(rows.collect()),
    ]
}

pub(crate) fn evidence_section(
    source: &StatementFacts<'_, impl Tables>,
    canvass: &Canvass,
    differing_records: &DifferingRecords,
    history: &History,
) -> Result<[Block; 2], Fault> {
    let rows = [
        ("Precincts", precincts_text(&source.result)),
        ("Without a code", calls_text(source)?),
        ("Signed paper", paper_text(source, canvass)),
        ("Other figures", differing_records.summary(source)),
        ("Earlier statements", history.predecessor_text.clone()),
        ("Stolen keys", history.stolen_keys_text()),
    ];
    let rows = rows.into_iter().filter(|(_, text)| !text.is_empty());
    Ok(labelled_section("What it rests on", rows))
}

fn labelled_section(
    heading: &str,
    rows: impl Iterator<Item = (impl Into<String>, String)>,
) -> [Block; 2] {
    let rows = rows.map(|(label, text)| LabelledRow {
        label: label.into(),
        text,
        ..LabelledRow::default()
    });
    let heading = Block::Heading(heading.to_owned());
    [heading, Block::LabelledRows(rows.collect())]
}

fn precincts_text(summary: &Summary) -> String {
    let all = summary.progress;
    let withheld = summary
        .precincts()
        .filter(|it| it.has_reported() && it.release == Release::Withheld);
    let [included, units] = [all.included_count(), all.units].map(|it| with_commas(&it));
    let [confirmed, reported_once, under_review] =
        [all.confirmed, all.reported_once, all.under_review].map(|it| with_commas(&it));
    let mut sentences = vec![
        if all.confirmed == all.included_count() && all.confirmed > 0 {
            format!(
                "{included} of {units} precincts have reported. A second person has confirmed every report"
            )
        } else {
            format!(
                "{included} of {units} precincts have reported: {confirmed} confirmed, {reported_once} reported once, {under_review} under review"
            )
        },
    ];
    let nonzero = |count: u64| (count > 0).then(|| with_commas(&count));
    let [closed_count, withheld_count] = [summary.closed_units().count(), withheld.count()]
        .map(|it| u64::try_from(it).unwrap_or(u64::MAX));
    sentences.extend(nonzero(closed_count).map(|it| format!("Another {it} did not meet")));
    for removed in summary.removed_units().filter(|it| it.may_be_uncounted()) {
        sentences.push(format!(
            "The totals may lack the votes of {}: its report was voided, and the one that counts for it is from before its merge",
            removed.unit.name
        ));
    }
    let impossible = nonzero(all.impossible);
    sentences.extend(impossible.map(|it| format!("The figures of {it} of them cannot be right")));
    sentences.extend(
        nonzero(withheld_count)
            .map(|it| format!("The totals include {it} of them that were not published")),
    );
    caucus::with_full_stops(sentences)
}

/// Names the precincts for which no card and no code vouches.
fn calls_text(source: &StatementFacts<'_, impl Tables>) -> Result<String, Fault> {
    let mut names = Vec::new();
    for unit in source.result.roster.real_units() {
        if let Some(report) = source.view.head(&unit.id)?
            && source.view.is_call_without_code(&report)?
        {
            names.push(source.unit_name(unit));
        }
    }
    Ok(match names.as_slice() {
        [] => String::new(),
        _ => format!(
            "Two reviewers took the figures of {} by telephone, without a code.",
            caucus::list_in_words(&names, "and")
        ),
    })
}

fn paper_text(source: &StatementFacts<'_, impl Tables>, canvass: &Canvass) -> String {
    let counts = canvass.counts;
    if !canvass.has_paper {
        return "No signed paper sheet was typed, so no report was checked against paper."
            .to_owned();
    }
    let agreement_text =
        count_with_plural(with_commas(&counts.agrees), "sheet agrees", "sheets agree");
    let mut sentences = vec![format!("{agreement_text} with the figures")];
    if counts.overruled > 0 {
        let sheets = count_with_noun(with_commas(&counts.overruled), "sheet");
        sentences.push(format!("Reviewers overruled {sheets}"));
    }
    if counts.checked < counts.units {
        let is_open = |contest: &&Contest| {
            let id = contest.announcement.contest;
            let mut contests = canvass.contests.iter();
            let contest = contests.find(|it| id.is_some_and(|id| id.as_str() == it.contest));
            let (counts, lead) =
                contest.map_or((counts, &canvass.lead), |it| (it.counts, &it.lead));
            counts.checked < counts.units && !lead.decided
        };
        let open_contests: Vec<_> = source.contests.iter().filter(is_open).collect();
        let consequence = match open_contests.as_slice() {
            [] => "cannot change an outcome".to_owned(),
            open_contests => format!("could change {}", source.outcome_phrase(open_contests)),
        };
        let unchecked = with_commas(&counts.units.saturating_sub(counts.checked));
        let unchecked_count = count_with_plural(unchecked, "precinct is", "precincts are");
        sentences.push(format!(
            "{unchecked_count} not checked against paper. That paper {consequence}"
        ));
    }
    caucus::with_full_stops(sentences)
}

/// The precincts that have not reported, are under review or disputed, or lack agreeing paper although others have it. Paper that
/// differs is among the contrary records.
pub(crate) fn unchecked_precincts(
    source: &StatementFacts<'_, impl Tables>,
    canvass: &Canvass,
) -> Result<Vec<Block>, Fault> {
    let mut names: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    let voided_units = source.view.voided_units()?;
    for (precinct, row) in source.result.precincts().zip(&canvass.units) {
        let unit = precinct.unit;
        let label = match (precinct.standing, row.paper) {
            _ if voided_units.contains(&unit.id) => "Report voided",
            (Standing::NotReported, _) => "No report",
            (Standing::UnderReview, _) => "Under review",
            (_, PaperState::Missing) if canvass.has_paper => "Without a signed sheet",
            (_, PaperState::Photograph) => "With only a photograph",
            _ => continue,
        };
        names.entry(label).or_default().push(source.unit_name(unit));
    }
    for removed in source.result.removed_units() {
        let label = removed.merged_into.as_ref();
        let label = label.map_or("Did not meet", |_| "Merged");
        let name = removed_unit_text(source, removed)?;
        names.entry(label).or_default().push(name);
    }
    for (unit, reason) in source.view.unsettled_units()? {
        if reason == OpenReason::Disputed {
            let disputed_names = names.entry("With an open dispute").or_default();
            disputed_names.push(source.unit_name(&unit));
        }
    }
    if names.is_empty() {
        return Ok(Vec::new());
    }
    let rows = names.into_iter().map(|(label, names)| {
        let count = with_commas(&names.len());
        (format!("{label}: {count}"), names.join("; "))
    });
    Ok(labelled_section("Precincts that are missing or not checked", rows).into())
}

/// The name of a closed or merged precinct, and what the log knows of its votes.
fn removed_unit_text(
    source: &StatementFacts<'_, impl Tables>,
    removed: &ledger::RemovedUnit,
) -> Result<String, Fault> {
    let mut parts = vec![source.unit_name(&removed.unit)];
    if let Some(host) = &removed.merged_into {
        let host = source.unit_name_by_id(host)?;
        parts.push(format!("only the report of {host} counts for both"));
    }
    if removed.has_older_report {
        parts.push("that report is from before the merge".to_owned());
    }
    if removed.is_voided {
        parts.push("its own report was voided".to_owned());
    }
    Ok(parts.join(" – "))
}
