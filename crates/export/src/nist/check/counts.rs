//! Checks the cells of a contest and of the ballots, and whether children add up to their parents.

use std::collections::{BTreeMap, BTreeSet};

use caucus::ColumnId;

use super::number::{NumberKind, TenThousandths, read};
use super::tree::{Tree, total_status};
use super::{Problem, ProblemKind};
use crate::nist::file::{Contest, DeviceClass, Election, Selection};
use crate::nist::{ATTENDEES, other_type};

/// What is counted: the `Type` and `OtherType` of a cell.
type Kind<'a> = (&'a str, &'a str);

/// The part of a count that a cell contains. By default the whole.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Part<'a> {
    round: Option<i64>,
    /// Type, `OtherType`, maker and model.
    devices: Option<[&'a str; 4]>,
}

/// Cells by unit, kind and part.
#[derive(Default)]
struct Cells<'a>(BTreeMap<(&'a str, Kind<'a>, Part<'a>), TenThousandths>);

impl<'a> Part<'a> {
    fn new(round: Option<i64>, devices: Option<&'a DeviceClass>) -> Self {
        let devices = devices.map(|it| {
            [&it.r#type, &it.other_type, &it.manufacturer, &it.model].map(String::as_str)
        });
        Self { round, devices }
    }
}

impl<'a> Cells<'a> {
    fn cell(&self, unit: &'a str, kind: Kind<'a>, part: Part<'a>) -> Option<TenThousandths> {
        self.0.get(&(unit, kind, part)).copied()
    }

    /// Whether a unit has any part of what is counted.
    fn has(&self, unit: &'a str, kind: Kind<'a>) -> bool {
        let mut from = self.0.range((unit, kind, Part::default())..);
        from.next()
            .is_some_and(|((other, same, _), _)| (*other, *same) == (unit, kind))
    }

    fn kinds(&self) -> BTreeSet<Kind<'a>> {
        self.0.keys().map(|(_, kind, _)| *kind).collect()
    }

    fn parts(&self, kind: Kind<'a>) -> BTreeSet<Part<'a>> {
        let of_kind = self.0.keys().filter(|(_, other, _)| *other == kind);
        of_kind.map(|(_, _, part)| *part).collect()
    }
}

fn number_kind(kind: Kind<'_>) -> NumberKind {
    if kind.1 == other_type(&ColumnId::SDE) {
        NumberKind::Decimal
    } else {
        NumberKind::Whole
    }
}

/// Checks attendance.
pub(super) fn check_ballots(tree: &Tree<'_>, election: &Election<'_>, problems: &mut Vec<Problem>) {
    let (mut cells, mut rejected) = (Cells::default(), Cells::default());
    for ballots in &election.ballot_counts {
        let kind = (ballots.r#type.as_str(), ballots.other_type.as_str());
        let part = Part::new(ballots.round, ballots.device_class.as_ref());
        let key = (ballots.gp_unit_id.as_str(), kind, part);
        if let Some(count) = ballots.ballots_rejected {
            add(&mut rejected, "BallotsRejected", key, count.get(), problems);
        }
        if let Some(count) = ballots.ballots_cast {
            add(&mut cells, "BallotCounts", key, count.get(), problems);
        }
    }
    check_sums(tree, "BallotCounts", None, &cells, problems);
    check_sums(tree, "BallotsRejected", None, &rejected, problems);
    for unit in tree.units() {
        let Some(participated) = unit.voters_participated else {
            continue;
        };
        let cast = cells.cell(&unit.id, ("other", ATTENDEES), Part::default());
        if cast != Some(TenThousandths::from(participated) * 10_000) {
            let what = format!(
                "VotersParticipated is `{participated}`, but BallotCounts has no such {ATTENDEES}"
            );
            problems.push(Problem::new(ProblemKind::Sum, &unit.id, what));
        }
    }
}

/// Checks the votes of a contest.
pub(super) fn check_votes(tree: &Tree<'_>, contest: &Contest<'_>, problems: &mut Vec<Problem>) {
    let selections: Vec<(&Selection<'_>, Cells<'_>)> = contest
        .contest_selection
        .iter()
        .map(|selection| (selection, cells_of(selection, problems)))
        .collect();
    let all: BTreeSet<(&str, Kind<'_>)> = selections
        .iter()
        .flat_map(|(_, cells)| cells.0.keys())
        .map(|(unit, kind, _)| (*unit, *kind))
        .collect();
    let district = contest.election_district_id.as_str();
    for (selection, cells) in &selections {
        for (unit, kind) in all.iter().filter(|(unit, kind)| !cells.has(unit, *kind)) {
            let place = format!("{} at {unit}", selection.id);
            let what = format!("has no {} where others have", kind.1);
            problems.push(Problem::new(ProblemKind::MissingCell, place, what));
        }
        check_sums(tree, &selection.id, Some(district), cells, problems);
    }
    check_complete(tree, district, &all, problems);
}

fn cells_of<'a>(selection: &'a Selection<'_>, problems: &mut Vec<Problem>) -> Cells<'a> {
    let mut cells = Cells::default();
    for cell in &selection.vote_counts {
        let kind = (cell.r#type.as_str(), cell.other_type.as_str());
        let part = Part::new(cell.round, cell.device_class.as_ref());
        let key = (cell.gp_unit_id.as_str(), kind, part);
        add(&mut cells, &selection.id, key, cell.count.get(), problems);
    }
    cells
}

fn add<'a>(
    cells: &mut Cells<'a>,
    owner: &str,
    key: (&'a str, Kind<'a>, Part<'a>),
    digits: &str,
    problems: &mut Vec<Problem>,
) {
    let (unit, kind, _) = key;
    let mut problem = |what: ProblemKind| {
        let place = format!("{owner} at {unit}");
        problems.push(Problem::new(
            what,
            place,
            format!("{} `{digits}`", name(kind)),
        ));
    };
    match read(digits, number_kind(kind)) {
        Ok(count) => {
            if cells.0.insert(key, count).is_some() {
                problem(ProblemKind::DoubleCell);
            }
        }
        Err(what) => problem(what),
    }
}

fn name((r#type, other): Kind<'_>) -> &str {
    if other.is_empty() { r#type } else { other }
}

/// Checks that each unit with parts has the sum of its parts. Of the contests' districts only `district` must
/// have one.
fn check_sums(
    tree: &Tree<'_>,
    owner: &str,
    district: Option<&str>,
    cells: &Cells<'_>,
    problems: &mut Vec<Problem>,
) {
    let sets: Vec<_> = cells
        .kinds()
        .into_iter()
        .map(|kind| (kind, cells.parts(kind)))
        .collect();
    for parent in tree.units() {
        let is_optional = tree.is_only_district(&parent.id) && district != Some(&parent.id);
        for (kind, parts) in &sets {
            if is_optional && !cells.has(&parent.id, *kind) {
                continue;
            }
            let children: Vec<&str> = tree
                .parts(parent)
                .filter(|child| cells.has(child, *kind))
                .collect();
            if children.is_empty() {
                continue;
            }
            let place = format!("{owner} at {}", parent.id);
            if !cells.has(&parent.id, *kind) {
                let what = format!("has no {}, but its parts do", name(*kind));
                problems.push(Problem::new(ProblemKind::MissingCell, place, what));
                continue;
            }
            for part in parts {
                let counts = children.iter().map(|id| cells.cell(id, *kind, *part));
                let counts = counts.collect::<Option<Vec<_>>>();
                // If the children are divided in another way, they do not add up to this part.
                let (Some(total), Some(counts)) = (cells.cell(&parent.id, *kind, *part), counts)
                else {
                    continue;
                };
                problems.extend(
                    sum_mismatch(*kind, total, &counts)
                        .map(|what| Problem::new(ProblemKind::Sum, &place, what)),
                );
            }
        }
    }
}

/// How a total differs from the sum of its parts, if it does.
fn sum_mismatch(kind: Kind<'_>, total: TenThousandths, parts: &[TenThousandths]) -> Option<String> {
    let sum: TenThousandths = parts.iter().sum();
    // The limit is half a ten-thousandth for each. To avoid fractions, twice the difference is compared.
    let allowed = match number_kind(kind) {
        NumberKind::Whole => 0,
        NumberKind::Decimal => TenThousandths::try_from(parts.len()).unwrap_or(0) + 1,
    };
    ((total - sum).abs() * 2 > allowed).then(|| {
        format!(
            "{} is {}, but its parts add up to {}",
            name(kind),
            decimal(total),
            decimal(sum)
        )
    })
}

fn decimal(count: TenThousandths) -> String {
    format!("{}.{:04}", count / 10_000, count % 10_000)
}

/// Checks that a completed unit of the district has every set, and that a unit that is not processed has none.
fn check_complete(
    tree: &Tree<'_>,
    district: &str,
    all: &BTreeSet<(&str, Kind<'_>)>,
    problems: &mut Vec<Problem>,
) {
    let kinds: BTreeSet<Kind<'_>> = all.iter().map(|(_, kind)| *kind).collect();
    let within = tree.leaves(district).unwrap_or_default();
    for unit in tree.units().filter(|unit| tree.is_leaf(unit)) {
        let is_in_district = within.contains(unit.id.as_str());
        for kind in &kinds {
            let has = all.contains(&(unit.id.as_str(), *kind));
            let (problem, what) = match total_status(unit) {
                Some("completed") if is_in_district && !has => {
                    (ProblemKind::MissingCell, "is completed and has no")
                }
                Some("not-processed") if has => {
                    (ProblemKind::StrayCell, "is not processed and has")
                }
                _ => continue,
            };
            problems.push(Problem::new(
                problem,
                &unit.id,
                format!("{what} {}", name(*kind)),
            ));
        }
    }
}
