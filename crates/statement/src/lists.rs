//! The lists of a statement: precincts without agreeing paper, late changes, open disputes and amendments.

use std::collections::BTreeMap;

use caucus::{Cell, Rules, Standing, Unit, Worksheet};
use client_core::clock::in_words;
use export::canvass::{Canvass, CanvassUnit};
use export::page::{DisputeLog, area_name};
use export::{Night, Shown, with_commas};
use jiff::tz::TimeZone;
use ledger::{Fault, Head, Memory, PaperState, UnitChange, UnitEvent, View};
use merkle::LeafIndex;
use pdf::statement::{Block, Column};
use receipt::Leaf;
use receipt::leaf::Amendment;

/// The precincts without agreeing paper, and then the others that are under review.
pub(crate) fn unsettled(canvass: &Canvass, night: &Night) -> Vec<Block> {
    let units = night.units.iter().flatten();
    let standings: BTreeMap<&str, Standing> = units
        .map(|it| (it.row.unit.as_str(), it.row.standing))
        .collect();
    let (mut without_paper, mut under_review) = (Vec::new(), Vec::new());
    for unit in &canvass.units {
        let standing = standings.get(unit.unit.as_str());
        let standing = standing.copied().unwrap_or(Standing::Silent);
        let row = vec![
            precinct(&unit.county, &unit.name, &unit.unit),
            paper(unit),
            standing.in_words().to_owned(),
        ];
        if unit.paper != PaperState::Agrees {
            without_paper.push(row);
        } else if standing == Standing::Held {
            under_review.push(row);
        }
    }
    let columns = [("Precinct", 5), ("Paper", 4), ("Report", 2)];
    let mut blocks = list("Precincts without agreeing paper", columns, without_paper);
    if !under_review.is_empty() {
        blocks.extend(list(
            "Precincts with agreeing paper that are under review",
            columns,
            under_review,
        ));
    }
    blocks
}

fn paper(unit: &CanvassUnit) -> String {
    let meaning = match unit.paper {
        PaperState::Agrees | PaperState::Missing => "",
        PaperState::Differs => ": reviewers have not decided",
        PaperState::Overruled => ": it differs, and the report was kept",
        PaperState::OnlyPaper => ": the precinct has no report",
        PaperState::Photograph => ": only a photograph was checked",
    };
    let reason = unit.reason.as_ref().map(|it| format!("\nReviewers: {it}"));
    format!("{}{meaning}{}", unit.paper, reason.unwrap_or_default())
}

pub(crate) fn changes_after_close(
    view: &View<'_, Memory>,
    night: &Night,
    zone: &TimeZone,
) -> Result<Vec<Block>, Fault> {
    let Some(closed) = view.closed()? else {
        return Ok(Vec::new());
    };
    let mut rows = Vec::new();
    for leaf in (closed.get()..night.log.size.get()).map(LeafIndex::new) {
        for change in view.unit_changes(leaf)? {
            if change.before.head != change.after.head {
                rows.extend(change_row(view, night, leaf, &change)?);
            }
        }
    }
    // The sort is stable, so a precinct's changes stay in their order.
    rows.sort_by(|a, b| a.first().cmp(&b.first()));
    let columns = [("Precinct", 3), ("Before and after", 4), ("Reason", 3)];
    let mut blocks = list("Changes after the close", columns, rows);
    if let Some(time) = view.changes(closed, 1)?.pop().and_then(|it| it.claimed) {
        let time = in_words(time, zone);
        let text = format!(
            "The night was closed on {time}, by entry {closed} of the log. The results page lists earlier changes."
        );
        blocks.insert(1, Block::Paragraph(text));
    }
    Ok(blocks)
}

/// `None` if the figures stayed the same, and for the test line.
fn change_row(
    view: &View<'_, Memory>,
    night: &Night,
    leaf: LeafIndex,
    change: &UnitChange,
) -> Result<Option<Vec<String>>, Fault> {
    let figures = |head: Option<Head>| head.map_or(Ok(None), |it| view.figures_of(&it));
    let (before, after) = (figures(change.before.head)?, figures(change.after.head)?);
    // The roster no longer has a precinct that was closed.
    let unit = view.unit(&change.unit)?.map(|it| it.unit);
    let Some(unit) = unit
        .as_ref()
        .filter(|it| before != after && !night.roster.is_test_line(it))
    else {
        return Ok(None);
    };
    let reason = view.reason_of(leaf)?;
    let reason = reason
        .map(|it| format!(": {}", it.as_str()))
        .unwrap_or_default();
    Ok(Some(vec![
        name_of(night, unit),
        changed_cells(night.rules.of_unit(unit), before.as_ref(), after.as_ref()),
        format!("{}, entry {leaf}{reason}", cause(change)),
    ]))
}

fn cause(change: &UnitChange) -> &'static str {
    let recanvass = change
        .before
        .head
        .map_or("First figures, decided by reviewers", |_| "Recanvass");
    let causes = [
        (UnitEvent::Voided, "Report voided"),
        (UnitEvent::Recounted, "Recount"),
        (UnitEvent::Recanvassed, recanvass),
        (UnitEvent::Taken, "Review"),
        (UnitEvent::Corrected, "Corrected report"),
        (UnitEvent::Reported, "Late report"),
    ];
    let cause = causes
        .into_iter()
        .find(|(event, _)| change.deeds.contains(event));
    cause.map_or("Changed", |(_, words)| words)
}

/// A line for each number that differs. A precinct without a report has added 0 to the totals.
fn changed_cells(rules: &Rules, before: Option<&Worksheet>, after: Option<&Worksheet>) -> String {
    let line = |cell: Cell| {
        let [before, after] =
            [before, after].map(|sheet| sheet.and_then(|it| it.get(&cell)).unwrap_or(&0));
        let group = cell.group.as_ref().and_then(|id| rules.row_name(id));
        let name = cell_name(rules, cell.column.as_str(), group.unwrap_or_default());
        (before != after).then(|| format!("{name}: {before} to {after}"))
    };
    let lines: Vec<String> = rules.cells().filter_map(line).collect();
    match (lines.is_empty(), before.and(after)) {
        (false, _) => lines.join("\n"),
        (true, Some(_)) => "Only a game of chance changed.".to_owned(),
        (true, None) => "All figures are 0.".to_owned(),
    }
}

pub(crate) fn open_disputes(view: &View<'_, Memory>, night: &Night) -> Result<Vec<Block>, Fault> {
    let disputes = DisputeLog::read(view)?
        .list(view, Shown::Everything)?
        .disputes;
    let open = disputes.iter().rev().filter(|it| it.answer.is_none());
    let rows = open.map(|dispute| {
        let (about, act) = (&dispute.about, &dispute.act);
        let cells = dispute.cells.iter().map(|cell| {
            let name = cell_name(&night.rules, &cell.column, &cell.group);
            format!(
                "{name}: {} claimed, {} counted",
                cell.claimed,
                cell.now.unwrap_or(0)
            )
        });
        let reason = act.reason.as_deref().unwrap_or_default();
        vec![
            precinct(&about.county, &about.name, &about.unit),
            cells.collect::<Vec<_>>().join("\n"),
            format!("{}, entry {}: {reason}", act.by.join(", "), act.leaf),
        ]
    });
    let columns = [("Precinct", 3), ("Claim", 4), ("Reason", 3)];
    Ok(list("Open disputes", columns, rows.collect()))
}

/// What the authority and the registrars have changed since the election was signed, the oldest first.
pub(crate) fn amendments(
    view: &View<'_, Memory>,
    night: &Night,
    zone: &TimeZone,
) -> Result<Vec<Block>, Fault> {
    let mut changes = Vec::new();
    for it in view.amendments()? {
        let edits = it.edits.iter().map(|edit| edit.words(&night.rules));
        changes.extend(edits.map(|words| (it.leaf.index, it.claimed, words, it.reason.clone())));
    }
    for leaf in (0..night.log.size.get()).map(LeafIndex::new) {
        let entry = view.leaf(leaf)?.unwrap_or_default();
        if let Ok((Leaf::Roster(it), _)) = Leaf::parse_entry(&entry) {
            changes.push((
                leaf,
                it.header.time,
                roster_change(night, &it.amendment),
                it.reason,
            ));
        }
    }
    changes.sort_by_key(|(leaf, ..)| *leaf);
    let rows = changes.into_iter().map(|(leaf, time, words, reason)| {
        vec![
            in_words(time, zone),
            words,
            format!("Entry {leaf}: {reason}"),
        ]
    });
    let columns = [("Signed", 3), ("Change", 4), ("Reason", 3)];
    Ok(list("Amendments and withdrawals", columns, rows.collect()))
}

fn roster_change(night: &Night, amendment: &Amendment) -> String {
    match amendment {
        Amendment::Add(unit) => format!("{} was added", name_of(night, unit)),
        Amendment::Close(unit) => format!("precinct {unit} was closed"),
        Amendment::Merge { from, into, .. } => format!("precinct {from} was merged into {into}"),
        Amendment::Withdraw(group) => {
            let name = night.rules.row_name(group);
            format!("{} withdrew", name.unwrap_or(group.as_str()))
        }
    }
}

/// `candidate` is empty for a number about the whole room, and names the contest for a number that each one has.
fn cell_name(rules: &Rules, column: &str, candidate: &str) -> String {
    let form = rules.form();
    let found = form
        .room()
        .iter()
        .chain(form.each())
        .chain(form.columns())
        .find(|it| it.id.as_str() == column);
    let name = found.map_or(column, |it| &it.name);
    match (candidate, form.columns()) {
        ("", _) => name.to_owned(),
        (_, [only]) if only.id.as_str() == column => candidate.to_owned(),
        _ => format!("{candidate}, {name}"),
    }
}

fn name_of(night: &Night, unit: &Unit) -> String {
    let area = area_name(&night.roster, &night.rules, unit);
    precinct(area, &unit.name, unit.id.as_str())
}

fn precinct(county: &str, name: &str, id: &str) -> String {
    format!("{county}: {name} ({id})")
}

fn list(heading: &str, columns: [(&str, u8); 3], rows: Vec<Vec<String>>) -> Vec<Block> {
    let count = if rows.is_empty() {
        "none".to_owned()
    } else {
        with_commas(&rows.len())
    };
    let columns = columns
        .map(|(name, shares)| Column::Text(name.to_owned(), shares))
        .into();
    vec![
        Block::Heading(format!("{heading}: {count}")),
        Block::Table { columns, rows },
    ]
}
