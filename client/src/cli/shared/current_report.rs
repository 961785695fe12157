//! Fetches a unit's current report from the nodes, unless `--of` names it.

use caucus::{Cell, ElectionRules, Standing, Unit, UnitId, Worksheet};
use clap::Args;
use cluster_client::connection::{Connections, Error};
use ledger::UnitEvent;
use proto::v1;
use receipt::{Leaf, LeafKind};
use tlog::{LeafHash, leaf_hash};

use super::describe::{self, row};
use super::leaf_name::{LeafName, parse_leaf_name};
use super::{CliError, CliResult, SigningSession, Wording, findings, trust, warn};

/// A unit's current report and the figures that count for it, as the nodes report them. A false answer can only make an
/// act stale or a rival, because the act names the report by its hash.
#[derive(Debug, Clone)]
pub(crate) struct CurrentReport {
    pub(crate) leaf_index: u64,
    pub(crate) hash: LeafHash,
    pub(crate) seq: u64,
    /// The leaf with its figures. It is another one if reviewers have taken that.
    pub(crate) figures_leaf: u64,
    pub(crate) standing: Standing,
    /// Whether the publishers have released its figures.
    pub(crate) is_published: bool,
    /// The open findings, which a review would settle.
    pub(crate) open_findings: Vec<v1::Finding>,
    /// The unit's other reports and records: each leaf, and its relation to the current report.
    pub(crate) other_records: Vec<v1::Beside>,
    /// The leaves of the unit, with the effects that each had when it was recorded.
    trail: Vec<v1::TrailEntry>,
    pub(crate) worksheet: Worksheet,
}

impl CurrentReport {
    /// The current figures of the cells that corrections have changed after the entry with this hash.
    pub(crate) fn cells_corrected_since(&self, hash: &LeafHash) -> Vec<(Cell, u64)> {
        let is_earlier = |entry: &&v1::TrailEntry| leaf_hash(&entry.note) != *hash;
        let mut corrected_cells = Vec::new();
        for entry in self.trail.iter().skip_while(is_earlier) {
            if let Ok((Leaf::CellCorrection(correction), _)) = Leaf::parse_entry(&entry.note) {
                corrected_cells.extend(correction.was.into_iter().map(|(cell, _)| cell));
            }
        }
        let mut cells = self.worksheet.cells().to_vec();
        cells.retain(|(cell, _)| corrected_cells.contains(cell));
        cells
    }

    /// Whether a leaf had one of these effects on the unit when it was recorded.
    pub(crate) fn leaf_had_effect(&self, leaf: u64, effects: &[UnitEvent]) -> bool {
        let entry = self.trail.iter().rfind(|entry| entry.leaf_index == leaf);
        let mut events = entry.into_iter().flat_map(|entry| &entry.effects);
        events.any(|event| effects.iter().any(|it| it.as_str() == event))
    }

    /// The names of the keys that have signed reports of the unit.
    pub(crate) fn report_signers(&self) -> impl Iterator<Item = &str> {
        let is_report = |entry: &&v1::TrailEntry| entry.r#type == LeafKind::Submission.as_str();
        let reports = self.trail.iter().filter(is_report);
        reports.flat_map(|it| &it.signers).map(String::as_str)
    }

    /// The newest signed notes about the unit.
    pub(crate) fn signed_acts(&self) -> impl Iterator<Item = &[u8]> {
        self.trail.iter().map(|entry| &*entry.note)
    }

    /// The current report in words, to read before a decision about it.
    pub(crate) fn describe(&self, rules: &ElectionRules) -> String {
        let mut lines = vec![format!(
            "Current report: {}, report {} of the precinct, {}",
            describe::leaf_code(&self.hash),
            self.seq,
            self.standing.in_words()
        )];
        lines.extend(describe::column_lines(rules, &self.worksheet));
        for other in &self.other_records {
            let relation = describe::other_record_text(&other.standing);
            // `tally review --take` needs this number.
            let entry = format!("entry {}, {relation}", other.leaf_index);
            lines.push(row("also recorded", entry));
        }
        let wording = Wording::from_rules(rules);
        for finding in &self.open_findings {
            lines.push(row("open", findings::describe(finding, &wording)));
        }
        if self.is_published {
            lines.push(row("published", "yes"));
        }
        lines.join("\n")
    }
}

/// Fetches a unit's current report; `None` if the unit has not reported.
pub(crate) async fn find(
    connections: &Connections,
    unit: &UnitId,
) -> CliResult<Option<CurrentReport>> {
    fetch(connections, unit, false).await
}

/// As [`find`]. With `allow_stale` the first node's answer counts, which needs no leader.
pub(crate) async fn fetch(
    connections: &Connections,
    unit: &UnitId,
    allow_stale: bool,
) -> CliResult<Option<CurrentReport>> {
    let trace = connections.unit_trace(unit, allow_stale).await;
    let trace =
        trace.map_err(|it| trust::no_answer_failure("fetch the precinct's current report", &it))?;
    let trace = trace.ok_or_else(|| {
        CliError::usage(format!("there is no precinct `{unit}` in this election"))
    })?;
    let Some(report) = trace.report else {
        return Ok(None);
    };
    let wire = trace.wire;
    let leaf_index = report.head.index.get();
    let entry_at = |index: u64| wire.trail.iter().find(|entry| entry.leaf_index == index);
    let mismatch = || inconsistent_node("the hash of the current report does not match its text");
    // The act signs this hash, so it is computed from the note that was shown.
    let hash = entry_at(leaf_index)
        .map(|entry| leaf_hash(&entry.note))
        .filter(|hash| *hash == report.head.hash)
        .ok_or_else(mismatch)?;
    let figures = match entry_at(wire.figures_leaf) {
        Some(entry) => entry.note.to_vec(),
        None => fetch_entry(connections, wire.figures_leaf).await?,
    };
    let figures = Leaf::parse_entry(&figures).ok();
    let worksheet = figures.and_then(|(leaf, _)| leaf.worksheet());
    let worksheet = worksheet
        .ok_or_else(|| inconsistent_node("the entry that should have the figures has none"))?;
    Ok(Some(CurrentReport {
        leaf_index,
        hash,
        seq: report.head.seq,
        figures_leaf: wire.figures_leaf,
        standing: report.standing,
        is_published: report.is_published,
        open_findings: trace.open_findings,
        other_records: wire.beside,
        trail: wire.trail,
        worksheet,
    }))
}

/// A unit as it is on the roster now, by the first node that answers. Warns if its reports no longer count.
pub(crate) async fn fetch_unit(
    connections: &Connections,
    id: &UnitId,
) -> Result<Option<Unit>, Error> {
    let Some(trace) = connections.unit_trace(id, true).await? else {
        return Ok(None);
    };
    if let Some(unit) = trace.unit.as_ref().filter(|_| !trace.wire.open) {
        warn(&format!(
            "{} ({id}) was closed or meets with another precinct; its figures do not count",
            unit.name
        ));
    }
    Ok(trace.unit)
}

/// What to say before a report is signed for a unit that [is settled](SigningSession::is_settled).
pub(crate) const SETTLED_WARNING: &str = "this precinct's figures were confirmed, or the results are certified: this report \
     changes no figure unless reviewers at headquarters decide so";

fn inconsistent_node(why: &str) -> CliError {
    CliError::invalid("a node contradicts itself about the precinct")
        .why(why)
        .advise("ask another node with --nodes, and tell headquarters")
}

pub(crate) async fn require(connections: &Connections, unit: &UnitId) -> CliResult<CurrentReport> {
    find(connections, unit).await?.ok_or_else(|| {
        CliError::usage(format!("`{unit}` has no report yet"))
            .advise("check the precinct's id; a first report is sent with `tally submit`, and `tally trace` shows one that waits for reviewers")
    })
}

pub(crate) async fn fetch_entries(
    connections: &Connections,
    from: u64,
    limit: u64,
) -> CliResult<v1::GetEntriesResponse> {
    let request = v1::GetEntriesRequest { from, limit };
    trust::ask(connections, "fetch entries of the log", &request).await
}

pub(crate) async fn fetch_entry(connections: &Connections, index: u64) -> CliResult<Vec<u8>> {
    let page = fetch_entries(connections, index, 1).await?;
    let entry = page.entries.first().filter(|_| page.from == index);
    entry.map(|entry| entry.to_vec()).ok_or_else(|| {
        CliError::usage(format!("there is no entry {index} in the log"))
            .advise("`tally trace UNIT` shows the numbers of a precinct's entries")
    })
}

/// The cells in which two sheets differ, one line each.
pub(crate) fn change_lines(
    rules: &ElectionRules,
    before: &Worksheet,
    after: &Worksheet,
) -> Vec<String> {
    let mut differences = caucus::differences(rules, before, after);
    // Sorted by row, in the order in which a person compares sheets.
    differences.sort_by(|one, other| one.cell.group.cmp(&other.cell.group));
    let wording = Wording::from_rules(rules);
    let changes = differences.iter().map(|difference| {
        let cell = describe::cell(rules, &difference.cell, &wording);
        let change = format!("{} -> {}", difference.head_figure, difference.other_figure);
        format!("{cell}: {change}")
    });
    let ties = (before.ties != after.ties).then(|| "games of chance".to_owned());
    let added_groups = before.missing_groups(rules).into_iter();
    // Contests that the unit does not have are missing from both sheets.
    let missing_groups = after.missing_groups(rules);
    let added_groups =
        added_groups.filter(|group| !(rules.has_contests() && missing_groups.contains(group)));
    let added_groups = added_groups
        .map(|group| format!("{}: the row was missing", wording.row_name(group.as_str())));
    added_groups.chain(changes).chain(ties).collect()
}

/// The report that an act is about.
#[derive(Debug, Args)]
pub(crate) struct ChosenReport {
    /// The precinct's current report: its receipt, its hash, or its number in `tally trace`. Without it, a node is asked.
    #[arg(long, value_name = "ENTRY", value_parser = parse_leaf_name)]
    of: Option<LeafName>,
}

impl ChosenReport {
    /// Finds the hash of the report to name in the act, and the node's facts about it if a node was asked. Warns if the
    /// given report is not the current one, because the act would then be stale.
    pub(crate) async fn find(
        &self,
        session: &SigningSession,
        unit: &UnitId,
    ) -> CliResult<(LeafHash, Option<CurrentReport>)> {
        let given_hash = match &self.of {
            Some(name) => Some(name.find(session).await?.hash),
            None => None,
        };
        let Some(connections) = &session.connections else {
            let what =
                "this act must name the precinct's current report, and no node was given to ask";
            let advice = "give --nodes host:port,…, or --of with the report's receipt or hash";
            let hash = given_hash.ok_or_else(|| CliError::usage(what).advise(advice))?;
            return Ok((hash, None));
        };
        let name = describe::unit(&session.election, unit);
        let current = match given_hash {
            None => require(connections, unit).await?,
            // The hash was given, so the act can be signed even if no node responds.
            Some(hash) => match find(connections, unit).await {
                Ok(Some(current)) if current.hash == hash => current,
                lookup => {
                    warn(&match lookup {
                        Ok(_) => format!("that is not the current report of {name}"),
                        Err(_) => {
                            format!("not checked whether that is the current report of {name}")
                        }
                    });
                    return Ok((hash, None));
                }
            },
        };
        session.explain(&current.describe(session.rules()));
        Ok((current.hash, Some(current)))
    }
}
