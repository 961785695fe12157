//! Checks the report itself: whether it is well-formed, and whether it belongs to this election.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use caucus::{Alignments, Column, ElectionRules, Worksheet};
use tlog::SignedNote;

use super::check::{Check, CheckName, Reason};
use crate::election::Election;
use crate::leaf::{Leaf, Submission, UnknownKind};

pub(super) struct ParsedEntry {
    pub(super) check: Check,
    /// The content, if it is a leaf of this election.
    pub(super) leaf: Option<Leaf>,
    /// The signed note around it; derived totals have none.
    pub(super) note: Option<SignedNote>,
}

pub(super) fn read(entry: Option<&[u8]>, election: &Election) -> ParsedEntry {
    let name = CheckName::Entry;
    let unparsed_entry = |check| ParsedEntry {
        check,
        leaf: None,
        note: None,
    };
    let Some(entry) = entry else {
        let sentence = "Not checked: the receipt names the report by its hash alone.";
        return unparsed_entry(Check::not_checked(name, sentence));
    };
    let (leaf, note) = match Leaf::parse_entry(entry) {
        Ok(parsed) => parsed,
        Err(malformed) => {
            if let Some(kind) = UnknownKind::of(entry, election.id(), election.genesis()) {
                let sentence = format!(
                    "Not checked: the entry is of the kind `{kind}`, which this program does not know."
                );
                return unparsed_entry(Check::not_checked(name, sentence));
            }
            let sentence = format!("The report is not one that the log accepts: {malformed}.");
            let reason = Reason::MalformedEntry(malformed);
            return unparsed_entry(Check::failed(name, reason, sentence));
        }
    };
    if !leaf.is_of_election(election.id(), election.genesis()) {
        let sentence = format!(
            "The report is of another election, or of a rehearsal: it does not carry the fingerprint of {}.",
            election.id()
        );
        return unparsed_entry(Check::failed(name, Reason::WrongElection, sentence));
    }
    ParsedEntry {
        check: Check::passed(name, describe(&leaf, election)),
        leaf: Some(leaf),
        note,
    }
}

fn describe(leaf: &Leaf, election: &Election) -> String {
    if let Leaf::Submission(report) = leaf {
        return describe_report(report, election);
    }
    let kind = leaf.kind();
    let id = election.id();
    match leaf.unit() {
        Some(unit) => format!("It is a note of type {kind} about unit {unit}, of election {id}."),
        None => format!("It is a note of type {kind} of election {id}."),
    }
}

fn describe_report(report: &Submission, election: &Election) -> String {
    let roster = election.latest_version().roster();
    let precinct = match roster.unit(&report.unit) {
        Some(unit) => format!("{} ({})", report.unit, unit.name),
        None => format!("{}", report.unit),
    };
    let kind = match &report.supersedes {
        None => "the first report".into(),
        Some(_) => format!("report {}, a correction,", report.seq),
    };
    let rules = election.latest_version().rules();
    let sheet = &report.figures.worksheet;
    let figures = if rules.award().is_some() {
        let counts = Alignments::of(rules, sheet);
        format!(
            "{} people signed in, {} stood at first alignment, {} at final alignment",
            counts.attendees,
            counts.first.total(),
            counts.last.total()
        )
    } else {
        totals(rules, sheet).join(", ")
    };
    format!(
        "It is {kind} of unit {precinct} for election {}: {figures}.",
        election.id()
    )
}

/// The numbers of the room, and the sum of each column in each contest of the sheet.
fn totals(rules: &ElectionRules, sheet: &Worksheet) -> Vec<String> {
    let total = |sheet: &Worksheet, column: &Column| {
        let cells = sheet.column(column.id).iter();
        let total = cells.fold(0, |sum: u64, (_, number)| sum.saturating_add(*number));
        format!("{} {total}", column.name)
    };
    let room_columns = rules.form().room_columns().iter();
    let mut totals: Vec<String> = room_columns.map(|column| total(sheet, column)).collect();
    let parts = rules.contests_in_order();
    for (part, part_sheet) in parts.filter_map(|it| Some((it, sheet.of_contest(it)?))) {
        let heading = part.contest_heading();
        let contest = heading.map_or_default(|it| format!("{}: ", it.name));
        let columns = part.form().group_columns().iter();
        totals.extend(columns.map(|column| format!("{contest}{}", total(&part_sheet, column))));
    }
    totals
}
