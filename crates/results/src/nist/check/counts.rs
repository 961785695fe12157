//! Checks the cells of a contest and of the ballots, and whether children add up to their parents.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::iter;

use caucus::ColumnId;

use super::tree::UnitTree;
use super::{Problem, ProblemKind};
use crate::nist::input::{Contest, DeviceClass, Election, Selection};
use crate::nist::{ATTENDEES, other_type};

/// What is counted: the `Type` and `OtherType` of a cell.
type CountType<'a> = (&'a str, &'a str);

/// The part of a count that a cell contains. By default the whole.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Breakdown<'a> {
    round: Option<i64>,
    /// Type, `OtherType`, maker and model.
    devices: Option<[&'a str; 4]>,
}

/// Cells by kind, part and unit.
type Cells<'a> = BTreeMap<CountType<'a>, CellsOfType<'a>>;

/// The cells of one kind, by part and unit.
#[derive(Default)]
struct CellsOfType<'a>(BTreeMap<Breakdown<'a>, HashMap<&'a str, TenThousandths>>);

/// The units at which any selection of a contest has a cell of each kind.
type UnitsByType<'a> = BTreeMap<CountType<'a>, HashSet<&'a str>>;

impl<'a> Breakdown<'a> {
    fn new(round: Option<i64>, devices: Option<&'a DeviceClass>) -> Self {
        let devices = devices.map(|it| {
            [&it.r#type, &it.other_type, &it.manufacturer, &it.model].map(String::as_str)
        });
        Self { round, devices }
    }
}

impl CellsOfType<'_> {
    /// Whether a unit has any part of what is counted.
    fn has(&self, unit: &str) -> bool {
        self.0.values().any(|counts| counts.contains_key(unit))
    }
}

fn number_kind(count_type: CountType<'_>) -> NumberKind {
    if count_type.1 == other_type(&ColumnId::SDE) {
        NumberKind::Decimal
    } else {
        NumberKind::Whole
    }
}

pub(super) fn check_ballots(
    tree: &UnitTree<'_>,
    election: &Election<'_>,
    problems: &mut Vec<Problem>,
) {
    let mut cells = Cells::new();
    let mut rejected = Cells::new();
    for ballots in &election.ballot_counts {
        let count_type = (&*ballots.r#type, &*ballots.other_type);
        let breakdown = Breakdown::new(ballots.round, ballots.device_class.as_deref());
        let key = (&*ballots.gp_unit_id, count_type, breakdown);
        if let Some(count) = ballots.ballots_rejected {
            add_cell(&mut rejected, "BallotsRejected", key, count.get(), problems);
        }
        if let Some(count) = ballots.ballots_cast {
            add_cell(&mut cells, "BallotCounts", key, count.get(), problems);
        }
    }
    check_sums(tree, "BallotCounts", None, &cells, problems);
    check_sums(tree, "BallotsRejected", None, &rejected, problems);
    let attendees = cells.get(&("other", ATTENDEES));
    let attendees = attendees.and_then(|it| it.0.get(&Breakdown::default()));
    for unit in tree.units() {
        let Some(participant_count) = unit.voters_participated else {
            continue;
        };
        let cast = attendees.and_then(|it| it.get(unit.id.as_str())).copied();
        if cast != Some(TenThousandths::from(participant_count) * 10_000) {
            let what = format!(
                "VotersParticipated is `{participant_count}`, but BallotCounts has no such {ATTENDEES}"
            );
            problems.push(Problem::new(ProblemKind::Sum, &unit.id, what));
        }
    }
}

pub(super) fn check_votes(tree: &UnitTree<'_>, contest: &Contest<'_>, problems: &mut Vec<Problem>) {
    let selections = contest.contest_selection.iter();
    let selections: Vec<_> = selections.map(|it| (it, cells_of(it, problems))).collect();
    let mut units_by_type = UnitsByType::new();
    for (count_type, cells) in selections.iter().flat_map(|(_, cells)| cells) {
        let units = cells.0.values().flat_map(HashMap::keys).copied();
        units_by_type.entry(*count_type).or_default().extend(units);
    }
    let district = contest.election_district_id.as_str();
    for (selection, cells) in &selections {
        let mut missing = BTreeSet::new();
        for (count_type, units) in &units_by_type {
            let own_cells = cells.get(count_type);
            // `units` includes the selection's own, so a part with as many lacks none.
            if own_cells.is_some_and(|it| it.0.values().any(|part| part.len() == units.len())) {
                continue;
            }
            let units = units.iter().copied();
            let units = units.filter(|unit| own_cells.is_none_or(|it| !it.has(unit)));
            missing.extend(units.map(|unit| (unit, *count_type)));
        }
        for (unit, count_type) in missing {
            let place = format!("{} at {unit}", selection.id);
            let what = format!("has no {} where others have", count_type.1);
            problems.push(Problem::new(ProblemKind::MissingCell, place, what));
        }
        check_sums(tree, &selection.id, Some(district), cells, problems);
    }
    check_complete(tree, district, &units_by_type, problems);
}

fn cells_of<'a>(selection: &'a Selection<'_>, problems: &mut Vec<Problem>) -> Cells<'a> {
    let mut cells = Cells::new();
    for cell in &selection.vote_counts {
        let count_type = (&*cell.r#type, &*cell.other_type);
        let breakdown = Breakdown::new(cell.round, cell.device_class.as_deref());
        let key = (&*cell.gp_unit_id, count_type, breakdown);
        add_cell(&mut cells, &selection.id, key, cell.count.get(), problems);
    }
    cells
}

fn add_cell<'a>(
    cells: &mut Cells<'a>,
    owner: &str,
    key: (&'a str, CountType<'a>, Breakdown<'a>),
    digits: &str,
    problems: &mut Vec<Problem>,
) {
    let (unit, count_type, breakdown) = key;
    let mut report = |kind: ProblemKind| {
        let what = format!("{} `{digits}`", type_name(count_type));
        problems.push(Problem::new(kind, format!("{owner} at {unit}"), what));
    };
    match parse_count(digits, number_kind(count_type)) {
        Ok(count) => {
            let parts = &mut cells.entry(count_type).or_default().0;
            let counts = parts.entry(breakdown).or_default();
            if counts.insert(unit, count).is_some() {
                report(ProblemKind::DoubleCell);
            }
        }
        Err(kind) => report(kind),
    }
}

fn type_name((r#type, other): CountType<'_>) -> &str {
    if other.is_empty() { r#type } else { other }
}

/// Checks that each unit with parts has the sum of its parts. Of the contests' districts only `district` must
/// have one.
fn check_sums(
    tree: &UnitTree<'_>,
    owner: &str,
    district: Option<&str>,
    cells: &Cells<'_>,
    problems: &mut Vec<Problem>,
) {
    for (parent, all_children) in &tree.parents {
        let is_optional = tree.exists_only_as_district(&parent.id) && district != Some(&parent.id);
        for (count_type, cells) in cells {
            if is_optional && !cells.has(&parent.id) {
                continue;
            }
            let children = all_children.iter().copied();
            let children: Vec<&str> = children.filter(|child| cells.has(child)).collect();
            if children.is_empty() {
                continue;
            }
            let place = format!("{owner} at {}", parent.id);
            if !cells.has(&parent.id) {
                let what = format!("has no {}, but its parts do", type_name(*count_type));
                problems.push(Problem::new(ProblemKind::MissingCell, place, what));
                continue;
            }
            for by_unit in cells.0.values() {
                let counts = children.iter().map(|id| by_unit.get(*id).copied());
                let counts = counts.collect::<Option<Vec<_>>>();
                // If the children are divided in another way, they do not add up to this part.
                let (Some(&total), Some(counts)) = (by_unit.get(parent.id.as_str()), counts) else {
                    continue;
                };
                if let Some(what) = sum_mismatch(*count_type, total, &counts) {
                    problems.push(Problem::new(ProblemKind::Sum, &place, what));
                }
            }
        }
    }
}

/// How a total differs from the sum of its parts, if it does.
fn sum_mismatch(
    count_type: CountType<'_>,
    total: TenThousandths,
    children: &[TenThousandths],
) -> Option<String> {
    let sum: TenThousandths = children.iter().sum();
    // The limit is half a ten-thousandth for each. To avoid fractions, twice the difference is compared.
    let tolerance = match number_kind(count_type) {
        NumberKind::Whole => 0,
        NumberKind::Decimal => TenThousandths::try_from(children.len()).unwrap_or(0) + 1,
    };
    ((total - sum).abs() * 2 > tolerance).then(|| {
        let name = type_name(count_type);
        let total = decimal(total);
        let sum = decimal(sum);
        format!("{name} is {total}, but its parts add up to {sum}")
    })
}

fn decimal(count: TenThousandths) -> String {
    format!("{}.{:04}", count / 10_000, count % 10_000)
}

/// Checks that a completed unit of the district has every set, and that a unit that is not processed has none.
fn check_complete(
    tree: &UnitTree<'_>,
    district: &str,
    units_by_type: &UnitsByType<'_>,
    problems: &mut Vec<Problem>,
) {
    let district_units = tree.leaf_units(district).unwrap_or_default();
    let units = tree.units().enumerate();
    for (position, unit) in units.filter(|(_, unit)| tree.is_leaf(unit)) {
        let is_in_district = district_units.contains(&position);
        for (count_type, units) in units_by_type {
            let has_cell = units.contains(unit.id.as_str());
            let (problem, what) = match unit.total_status() {
                Some("completed") if is_in_district && !has_cell => {
                    (ProblemKind::MissingCell, "is completed and has no")
                }
                Some("not-processed") if has_cell => {
                    (ProblemKind::StrayCell, "is not processed and has")
                }
                _ => continue,
            };
            let what = format!("{what} {}", type_name(*count_type));
            problems.push(Problem::new(problem, &unit.id, what));
        }
    }
}

/// A count in ten-thousandths. The sum of a million counts below 2^64 is far below its maximum.
type TenThousandths = i128;

#[derive(Clone, Copy, PartialEq, Eq)]
enum NumberKind {
    /// People or delegates: whole numbers.
    Whole,
    /// State delegate equivalents: at most four decimals.
    Decimal,
}

/// Reads the digits of a count, never as a float. Returns the kind of problem if they are not valid.
fn parse_count(digits: &str, kind: NumberKind) -> Result<TenThousandths, ProblemKind> {
    let unsigned = digits.strip_prefix('-').unwrap_or(digits);
    let (whole, decimals) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let is_short_digits =
        |text: &str| text.len() <= 20 && text.bytes().all(|it| it.is_ascii_digit());
    if whole.is_empty() || !is_short_digits(whole) || !is_short_digits(decimals) {
        return Err(ProblemKind::BadNumber);
    }
    if unsigned != digits {
        return Err(ProblemKind::Negative);
    }
    let significant = decimals.trim_end_matches('0');
    match kind {
        NumberKind::Whole if !significant.is_empty() => return Err(ProblemKind::Fraction),
        NumberKind::Decimal if significant.len() > 4 => return Err(ProblemKind::BadNumber),
        NumberKind::Whole | NumberKind::Decimal => {}
    }
    let decimals = significant.bytes().chain(iter::repeat(b'0')).take(4);
    let values = whole.bytes().chain(decimals).map(|digit| digit - b'0');
    Ok(values.fold(0, |count, value| count * 10 + TenThousandths::from(value)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_are_read_exactly_or_not_at_all() {
        for (digits, value) in [
            ("0", 0),
            ("0.4133", 4133),
            ("0.42", 4200),
            ("12", 120_000),
            ("2107.0000", 21_070_000),
        ] {
            assert_eq!(parse_count(digits, NumberKind::Decimal), Ok(value));
        }
        assert_eq!(
            parse_count("18446744073709551615", NumberKind::Whole),
            Ok(184_467_440_737_095_516_150_000)
        );
        for (digits, kind) in [
            ("-1", ProblemKind::Negative),
            ("-0", ProblemKind::Negative),
            ("1.5", ProblemKind::Fraction),
            ("1e3", ProblemKind::BadNumber),
            ("\"1\"", ProblemKind::BadNumber),
            ("true", ProblemKind::BadNumber),
            ("", ProblemKind::BadNumber),
        ] {
            assert_eq!(
                parse_count(digits, NumberKind::Whole),
                Err(kind),
                "{digits}"
            );
        }
        assert_eq!(
            parse_count("0.41335", NumberKind::Decimal),
            Err(ProblemKind::BadNumber)
        );
    }
}
