//! A precinct's trace in words for people.

use caucus::{Roster, Slot};
use ledger::{PaperState, UnitEvent};
use proto::v1;
use receipt::{Election, Leaf};
use tlog::UnixSeconds;

use super::{TracedUnit, story};
use crate::cli::auditor::results::has_figures;
use crate::cli::shared::{Joined, Wording, describe, findings, table};

impl TracedUnit {
    /// Nodes send the names of candidates and contests. Those of columns and counties need the bundle's `election`.
    pub(super) fn to_text(&self, election: Option<&Election>, wording: Wording) -> String {
        let wire = &self.wire;
        let wording = &wording
            .with_row_names(self.unit.groups.iter().map(|it| (&it.group, &it.name)))
            .with_row_names(wire.contests.iter().map(|it| (&it.id, &it.name)));
        let story = wire.story.as_ref().map(|it| story::lines(it, wording));
        let sections = [
            Some(self.heading(election)),
            self.contests(),
            Some(self.figures(wording)),
            section("What happened", &story.unwrap_or_default(), String::clone),
            section("The award, step by step", &wire.worked, |it| {
                wording.replace_ids(it)
            }),
            section("Findings", &wire.findings, |it| finding_text(it, wording)),
            self.other_records(),
            self.paper_text(),
            section("Disputes", &wire.disputes, |it| dispute_text(it, wording)),
            section("Sheets from reviewers", &wire.counted_again, |it| {
                recount_text(it, wording)
            }),
            section("Notes", &wire.trail, |it| {
                entry_text(it, &self.unit.unit, wording)
            }),
            Some(format!("Receipt: {}", self.receipt)),
        ];
        sections.into_iter().flatten().joined("\n\n")
    }

    fn other_records(&self) -> Option<String> {
        let line = |it: &v1::Beside| match (it.leaf_index, it.standing.as_str()) {
            (leaf, "agrees" | "differs") if self.wire.head.is_none() => format!(
                "leaf {leaf}: a report that does not count; `tally recanvass --from {leaf} --adopt` shows it to two reviewers"
            ),
            (leaf, standing) => format!("leaf {leaf}: {}", describe::other_record_text(standing)),
        };
        section("Other reports and records", &self.wire.beside, line)
    }

    /// The contests on the unit's sheet, and which of them are shown.
    fn contests(&self) -> Option<String> {
        let name = &self.wire.contest_name;
        let title = match self.wire.contest.as_str() {
            "" => "Contests".to_owned(),
            _ => format!("Contests; only the figures of {name} are shown"),
        };
        section(&title, &self.wire.contests, |contest| {
            format!("{} (--contest {})", contest.name, contest.id)
        })
    }

    fn paper_text(&self) -> Option<String> {
        let state = PaperState::parse(&self.wire.paper)?;
        (state != PaperState::Missing).then(|| format!("Paper: {state}"))
    }

    fn heading(&self, election: Option<&Election>) -> String {
        let wire = &self.wire;
        let rehearsal = if wire.rehearsal { "REHEARSAL " } else { "" };
        let area = match (wire.county.as_str(), wire.pool.as_str()) {
            ("", pool) => format!("{} of pool {pool}", wire.kind),
            (id, _) => {
                let rosters = election.iter().map(|it| it.latest_version().roster());
                let mut counties = rosters.flat_map(Roster::counties);
                let county = counties.find(|it| it.id.as_str() == id);
                let name = county.map_or(id, |it| &it.name);
                format!("{} of county {name}", wire.kind)
            }
        };
        let roster_suffix = if wire.open {
            ""
        } else {
            "; no longer on the roster"
        };
        let publication = if self.unit.released {
            "published"
        } else {
            "not published"
        };
        let mut state = vec![describe::state_text(&self.unit.standing)];
        state.extend(self.unit.marks.iter().map(String::as_str));
        format!(
            "{rehearsal}{}  {} ({area}){roster_suffix}\n{}; {publication}; log of {} leaves",
            self.unit.unit,
            self.unit.name,
            state.join(", "),
            self.wire.tree_size
        )
    }

    /// Where the figures that count come from.
    fn source_text(&self) -> String {
        let mut recounts = self.wire.counted_again.iter();
        let is_recount =
            recounts.any(|it| it.kind == "recount" && it.leaf_index == self.wire.figures_leaf);
        let source = match self.wire.origin.as_str() {
            "submitted" => "as reported",
            "taken" => "chosen by reviewers",
            "adopted" if is_recount => "counted again",
            "adopted" => "decided by reviewers",
            "corrected" => "corrected by reviewers",
            "changed_call" => "a call without a code, changed by reviewers",
            other => other,
        };
        let leaf = self.wire.figures_leaf;
        let number = self.unit.seq;
        format!("Figures of leaf {leaf} ({source}, report {number})")
    }

    fn figures(&self, wording: &Wording) -> String {
        let unit = &self.unit;
        if unit.groups.is_empty() {
            return "this precinct has no current report".to_owned();
        }
        if unit.groups.iter().all(|row| !row.sde.is_empty()) {
            return self.award_table(wording);
        }
        // The room first, then the groups.
        let (precinct_totals, groups): (Vec<_>, Vec<_>) =
            unit.groups.iter().partition(|row| row.group.is_empty());
        // A contest's own row has numbers, but no result.
        let is_contest = |id: &str| self.wire.contests.iter().any(|it| it.id == id);
        let is_all_contests = self.wire.contest.is_empty();
        let groups = groups.into_iter();
        let groups =
            groups.filter(|row| has_figures(row) || is_all_contests && is_contest(&row.group));
        let rows = precinct_totals.into_iter().chain(groups);
        let rows = rows.map(|row| numbers_text(row, wording)).joined("\n  ");
        format!("{}\n  {rows}", self.source_text())
    }

    /// The alignments and the delegates, as reported and by the rules.
    fn award_table(&self, wording: &Wording) -> String {
        let unit = &self.unit;
        let header = [
            "name",
            "first",
            "final",
            "delegates",
            "by the rules",
            "worth",
        ];
        let row = |row: &v1::GroupResult| {
            let recomputed = unit.recomputed.iter().find(|it| it.group == row.group);
            [
                wording.row_name(&row.group).to_owned(),
                row.first_alignment.to_string(),
                row.final_alignment.to_string(),
                row.delegates.to_string(),
                recomputed.map_or_else(|| "-".to_owned(), |it| it.delegates.to_string()),
                row.sde.clone(),
            ]
        };
        let rows = unit.groups.iter().filter(|row| has_figures(row)).map(row);
        let undecided = match unit.undecided {
            0 => String::new(),
            count => {
                format!("; {count} undecided, because no game of chance or decision is recorded")
            }
        };
        format!(
            "{}: {} people elect {}{undecided}\n{}",
            self.source_text(),
            unit.attendees,
            unit.elects,
            table(header, rows)
        )
    }
}

fn finding_text(finding: &v1::Finding, wording: &Wording) -> String {
    let settled_by = finding.settled_by;
    let settlement = settled_by.map_or_default(|leaf| format!(" by leaf {leaf}"));
    let text = findings::describe(finding, wording);
    format!("{}{settlement}: {text}", finding.state)
}

fn dispute_text(dispute: &v1::Dispute, wording: &Wording) -> String {
    let claim = |claim: &String| match claim.rsplit_once(' ') {
        Some((cell, number)) => format!("{} should be {number}", wording.cell_name(cell)),
        None => claim.clone(),
    };
    let claims = dispute.claims.iter().map(claim).joined("; ");
    let v1::Dispute { state, reason, .. } = dispute;
    format!("leaf {} ({state}): {claims}; {reason}", dispute.leaf_index)
}

fn recount_text(recount: &v1::CountedAgain, wording: &Wording) -> String {
    let effect = if recount.adopted {
        "replaced the report"
    } else {
        "does not count"
    };
    let groups = recount.groups.iter().filter(|row| has_figures(row));
    let groups = groups.map(|row| row_summary(row, wording)).joined(", ");
    let kind = &recount.kind;
    let leaf = recount.leaf_index;
    format!("{kind} in leaf {leaf} ({effect}): {groups}")
}

/// A note about the precinct `own_unit`, or about one with the same figures.
fn entry_text(entry: &v1::TrailEntry, own_unit: &str, wording: &Wording) -> String {
    let signers: Vec<String> = entry.signers.iter().map(|it| signer_name(it)).collect();
    let signer_text = match signers.as_slice() {
        [] => "the nodes".to_owned(),
        signers => signers.join(" and "),
    };
    let leaf = entry.leaf_index;
    let act = act_name(entry);
    let parsed_leaf = Leaf::parse_entry(&entry.note).ok().map(|(it, _)| it);
    let unit = parsed_leaf.as_ref().and_then(Leaf::unit);
    let other_unit = unit.filter(|unit| unit.as_str() != own_unit);
    let unit_text = other_unit.map_or_default(|unit| format!(" of precinct {unit}"));
    // A certification's reason is a hash.
    let parsed_leaf = parsed_leaf.filter(|_| act != "certification");
    let reason = parsed_leaf.as_ref().and_then(Leaf::reason);
    let reason = reason.map(|reason| format!("\"{reason}\""));
    let effects = entry.effects.iter().map(|it| effect_text(it));
    let details: Vec<&str> = effects.chain(reason.as_deref()).collect();
    let time_text = match entry.claimed_time {
        0 => String::new(),
        seconds => format!(" ({})", wording.time_text(UnixSeconds::new(seconds))),
    };
    let colon = if details.is_empty() { "" } else { ": " };
    let details = details.join(", ");
    format!("leaf {leaf} {act}{unit_text} by {signer_text}{time_text}{colon}{details}")
}

/// What a leaf did to the precinct, from the name of the ledger's event.
fn effect_text(name: &str) -> &str {
    match UnitEvent::ALL.iter().find(|event| event.as_str() == name) {
        Some(UnitEvent::Rival) => "recorded beside the report that counts",
        Some(UnitEvent::Superseded) => "arrived after its own correction",
        Some(UnitEvent::Trial) => "a trial until publishers opened the night",
        Some(UnitEvent::Stray) => "arrived after the precinct was closed or merged",
        Some(UnitEvent::Attested) => "compared with the report",
        Some(UnitEvent::Accepted) => "findings accepted",
        Some(UnitEvent::Taken) => "another record's figures count",
        Some(UnitEvent::Asked) => "question to the chair",
        Some(UnitEvent::HeldByReview) => "put under review",
        Some(UnitEvent::Promoted) => "another report counts",
        Some(UnitEvent::Recanvassed) => "figures from reviewers",
        Some(UnitEvent::CellsCorrected) => "single figures corrected",
        Some(UnitEvent::Repeated) => "repeats the report that counts",
        Some(UnitEvent::Recounted) => "votes counted again",
        Some(UnitEvent::Adopted) => "its figures count",
        Some(UnitEvent::Released) => "published",
        Some(UnitEvent::Doubted) => "signed by a stolen key",
        Some(UnitEvent::Joined) => "another precinct was merged into it",
        Some(UnitEvent::Compared) => "compared with a precinct that has the same figures",
        Some(
            UnitEvent::Reported
            | UnitEvent::Corrected
            | UnitEvent::Voided
            | UnitEvent::Disputed
            | UnitEvent::Answered
            | UnitEvent::Withheld
            | UnitEvent::Enrolled
            | UnitEvent::Revoked
            | UnitEvent::Added
            | UnitEvent::Closed
            | UnitEvent::Merged,
        )
        | None => name,
    }
}

/// The person behind a key's name, which is `<election>/hq/<person>` or `<election>/<unit>/<slot>`.
fn signer_name(key: &str) -> String {
    match key.split('/').collect::<Vec<_>>().as_slice() {
        [_, "hq", person] => (*person).to_owned(),
        [_, "person" | "desk", number, ..] => format!("card {number}"),
        [_, _, slot] if let Some(slot) = Slot::parse(slot) => describe::slot_holder(slot).into(),
        _ => key.to_owned(),
    }
}

/// The name of a leaf's act. In the log a certification is a close that names totals.
fn act_name(entry: &v1::TrailEntry) -> &str {
    match Leaf::parse_entry(&entry.note) {
        Ok((Leaf::Close(close), _)) if close.certified_totals().is_some() => "certification",
        Ok((Leaf::Submission(_), _)) => "report",
        Ok((Leaf::Attest(_), _)) => "second entry",
        Ok((Leaf::Vouchers(_), _)) => "telephone codes",
        Ok(_) | Err(_) => &entry.r#type,
    }
}

/// A title with one line for each item; `None` if there are no items.
fn section<T>(title: &str, items: &[T], line: impl Fn(&T) -> String) -> Option<String> {
    let lines: Vec<String> = items.iter().map(line).collect();
    (!lines.is_empty()).then(|| format!("{title}\n  {}", lines.join("\n  ")))
}

/// A row of counted votes, such as `Romney: early 12, hall 17`. The row of the room has no name.
fn numbers_text(row: &v1::GroupResult, wording: &Wording) -> String {
    let numbers = row.numbers.iter();
    let numbers = numbers.map(|(id, number)| format!("{} {number}", wording.column_name(id)));
    let name = match row.group.as_str() {
        "" => String::new(),
        group => format!("{}: ", wording.row_name(group)),
    };
    format!("{name}{}", numbers.joined(", "))
}

/// `Biden 12/15/2` for first alignment, final alignment and delegates, or `Biden 12` for votes.
fn row_summary(row: &v1::GroupResult, wording: &Wording) -> String {
    let name = wording.row_name(&row.group);
    if row.sde.is_empty() {
        return format!("{name} {}", row.result);
    }
    let alignments = format!("{}/{}", row.first_alignment, row.final_alignment);
    format!("{name} {alignments}/{}", row.delegates)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn effect_words_every_event_and_keeps_that_of_a_later_release() {
        for event in UnitEvent::ALL {
            assert!(!effect_text(event.as_str()).contains('_'), "{event:?}");
        }
        assert_eq!(
            ["released", "new_act"].map(effect_text),
            ["published", "new_act"]
        );
    }

    #[test]
    fn signer_names_people_and_keeps_other_keys() {
        let keys = [
            "ia/P-1/s",
            "ia/hq/a",
            "ia/person/4",
            "ia/P-1/later",
            "other",
        ];
        assert_eq!(
            keys.map(signer_name),
            ["the secretary", "a", "card 4", "ia/P-1/later", "other"]
        );
    }
}
