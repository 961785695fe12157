//! A comparison as text and as JSON. The text shortens long lists of what was not compared; the JSON has all.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;

use caucus::{Difference, ElectionRules, GroupId, Ranking, Score, Unit, UnitId, count_with_noun};
use files::text::joined;
use results::page::area_name;
use serde::{Serialize, Serializer};

use super::{
    AddedRows, Comparison, DifferingUnit, Layout, LeftOut, PublishedSheets, Shift, UnitImpact,
    cell_name,
};

/// How many causes or precincts the text names in one list, and how many lines for one cause.
const MAX_LISTED: usize = 30;
const MAX_LINES: usize = 5;

/// Everything that `tally compare` shows.
#[derive(Debug)]
pub struct Listing<'a> {
    /// The size of the log that the published figures are from.
    pub tree_size: u64,
    /// How the campaign's table was read.
    pub layout: &'a Layout<'a>,
    pub left_out: &'a [LeftOut],
    pub added_rows: &'a [AddedRows],
    /// One for each contest that the file has; only one in an election without contests.
    pub contests: Vec<ContestListing<'a>>,
}

#[derive(Debug)]
pub struct ContestListing<'a> {
    published: &'a PublishedSheets,
    comparison: &'a Comparison<'a>,
    listed_units: &'a [DifferingUnit<'a>],
}

#[derive(Serialize)]
struct ListingJson<'a> {
    tree_size: u64,
    /// The facts of a single comparison stand at the top level. Those of contests are also in `contests`.
    #[serde(flatten)]
    only: Option<ContestJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    contests: Option<Vec<ContestJson<'a>>>,
    unread_columns: Vec<String>,
    left_out: &'a [LeftOut],
    added: &'a [AddedRows],
}

#[derive(Serialize)]
struct ContestJson<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    contest: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    contest_name: Option<&'a str>,
    units_compared: usize,
    cells_compared: usize,
    units_differing: usize,
    measure: &'static str,
    lead: LeadJson,
    claimed_lead: LeadJson,
    delegate_moves: Option<String>,
    differences: Vec<UnitJson<'a>>,
    withheld: Vec<&'a str>,
    unreported: Vec<&'a str>,
}

#[derive(Serialize)]
struct LeadJson {
    leaders: Vec<String>,
    margin: String,
    /// The precincts whose figures cannot be right and decide who leads. With any, no leader may be named.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    being_checked: Vec<String>,
}

#[derive(Serialize)]
struct UnitJson<'a> {
    cells: Vec<CellJson<'a>>,
    county: &'a str,
    delegate_sums: Option<(u64, u64)>,
    effect: String,
    name: &'a str,
    shifts: BTreeMap<&'a str, String>,
    undecided: u64,
    unit: &'a str,
}

#[derive(Serialize)]
struct CellJson<'a> {
    claimed: u64,
    column: &'a str,
    group: Option<&'a str>,
    published: u64,
}

impl Serialize for Listing<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let contests = || self.contests.iter().map(ContestListing::to_json);
        let is_contest = |it: &ContestListing<'_>| it.rules().contest_heading().is_some();
        let has_contests = self.contests.iter().any(is_contest);
        let json = ListingJson {
            tree_size: self.tree_size,
            only: contests().next().filter(|_| self.contests.len() == 1),
            contests: has_contests.then(|| contests().collect()),
            unread_columns: self.layout.unread_columns(),
            left_out: self.left_out,
            added: self.added_rows,
        };
        json.serialize(serializer)
    }
}

impl<'a> Listing<'a> {
    /// The listed differences of each unit in all its contests, with the cells of its report.
    pub fn differences(&self) -> Vec<(&'a Unit, Vec<Difference>)> {
        let mut units: Vec<(&Unit, Vec<Difference>)> = Vec::new();
        let mut indexes: BTreeMap<&UnitId, usize> = BTreeMap::new();
        for contest in &self.contests {
            for DifferingUnit { unit, cells, .. } in contest.listed_units {
                let cells = cells.iter().map(|it| Difference {
                    cell: contest.rules().cell_in_report(&it.cell),
                    ..*it
                });
                let index = *indexes.entry(&unit.id).or_insert(units.len());
                match units.get_mut(index) {
                    Some((_, unit_cells)) => unit_cells.extend(cells),
                    None => units.push((unit, cells.collect())),
                }
            }
        }
        units
    }

    /// The text, and how to dispute the differences.
    pub fn text_with_next_step(&self) -> String {
        let text = self.text();
        if self.contests.iter().all(|it| it.listed_units.is_empty()) {
            return text;
        }
        let next_step = "To dispute them, add `--dispute REASON --key FILE`.";
        format!("{text}\n{next_step} --top and --unit choose precincts.")
    }

    /// The summary is last, where it stays on the screen.
    pub fn text(&self) -> String {
        let mut sections = Vec::new();
        for contest in &self.contests {
            sections.extend(contest.listed_units.iter().map(|it| contest.unit_lines(it)));
        }
        sections.extend([self.added_lines(), self.not_compared_lines()]);
        let key_columns = self.layout.precinct_column_labels().join("`, `");
        sections.extend(self.contests.iter().map(|it| it.summary(&key_columns)));
        sections.retain(|lines| !lines.is_empty());
        joined(sections.iter().map(|lines| lines.join("\n")), "\n\n")
    }

    fn added_lines(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(self.added_rows.first().map(|_| "Added up:".to_owned()));
        for added_rows in self.added_rows {
            let numbers = line_numbers(&added_rows.lines);
            let column = &added_rows.column;
            lines.push(format!("  {numbers}: rows that differ in `{column}`"));
            if !added_rows.totals.is_empty() {
                let totals = line_numbers(&added_rows.totals);
                lines.push(format!("  {totals}: their totals, not counted again"));
            }
        }
        lines
    }

    fn not_compared_lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (state, units) in [
            ("not published", self.units(|it| &it.withheld_units)),
            ("not reported", self.units(|it| &it.unreported_units)),
        ] {
            if !units.is_empty() {
                let names = units.iter().map(|it| format!("{} ({})", it.name, it.id));
                let names = truncate_list(names, MAX_LISTED).join(", ");
                let count = count_with_noun(units.len(), "precinct");
                lines.push(format!("{count} {state}: {names}"));
            }
        }
        let columns = self.layout.unread_columns();
        if !columns.is_empty() {
            let count = count_with_noun(columns.len(), "column");
            let names = columns.join("`, `");
            lines.push(format!("{count} that no cell of the sheet fits: `{names}`"));
        }
        let line = |LeftOut { lines, why }: &LeftOut| format!("{}: {why}", line_numbers(lines));
        lines.extend(truncate_list(self.left_out.iter().map(line), MAX_LISTED));
        let heading = lines.first().map(|_| "Not compared:".to_owned());
        let indented = lines.iter().map(|line| format!("  {line}"));
        heading.into_iter().chain(indented).collect()
    }

    /// The units that any comparison has in one of its lists, ascending by id.
    fn units(&self, list: for<'c> fn(&'c Comparison<'a>) -> &'c Vec<&'a Unit>) -> Vec<&'a Unit> {
        let units = self.contests.iter().flat_map(|it| list(it.comparison));
        let units: BTreeMap<_, _> = units.map(|unit| (&unit.id, *unit)).collect();
        units.into_values().collect()
    }
}

impl<'a> ContestListing<'a> {
    /// Lists the first `top` units that differ, or all.
    pub fn new(
        published: &'a PublishedSheets,
        comparison: &'a Comparison<'a>,
        top: Option<NonZeroUsize>,
    ) -> Self {
        let top = top.and_then(|top| comparison.differing_units.get(..top.get()));
        Self {
            published,
            comparison,
            listed_units: top.unwrap_or(&comparison.differing_units),
        }
    }

    fn to_json(&self) -> ContestJson<'_> {
        let contest = self.rules().contest_heading();
        let comparison = self.comparison;
        let [lead, claimed_lead] = comparison.rankings.each_ref().map(|ranking| {
            let (top_lines, margin) = ranking.as_ref().map_or_default(Ranking::first_place);
            let doubtful_units = ranking.iter().flat_map(Ranking::doubtful_units);
            LeadJson {
                being_checked: doubtful_units.map(|it| it.id.to_string()).collect(),
                leaders: top_lines.iter().map(|it| it.group.to_string()).collect(),
                margin: self.amount_text(&margin),
            }
        });
        let differences = self.listed_units.iter().map(|it| self.unit_json(it));
        let withheld = comparison.withheld_units.iter().map(|it| it.id.as_str());
        let unreported_ids = comparison.unreported_units.iter().map(|it| it.id.as_str());
        ContestJson {
            contest: contest.map(|it| it.id.as_str()),
            contest_name: contest.map(|it| it.name.as_str()),
            units_compared: comparison.unit_count,
            cells_compared: comparison.cell_count,
            units_differing: comparison.differing_units.len(),
            measure: self.measure_name(),
            lead,
            claimed_lead,
            delegate_moves: comparison.delegate_moves_text(),
            differences: differences.collect(),
            withheld: withheld.collect(),
            unreported: unreported_ids.collect(),
        }
    }

    fn unit_json<'j>(&'j self, differing_unit: &'j DifferingUnit<'_>) -> UnitJson<'j> {
        let unit = differing_unit.unit;
        let effect = &differing_unit.effect;
        let cells = differing_unit.cells.iter().map(|difference| CellJson {
            claimed: difference.other_figure,
            column: difference.cell.column.as_str(),
            group: difference.cell.group.as_ref().map(GroupId::as_str),
            published: difference.head_figure,
        });
        let shifts = effect.shifts.iter();
        let shifts = shifts.map(|(group, shift)| (group.as_str(), self.shift_text(shift)));
        UnitJson {
            cells: cells.collect(),
            county: area_name(&self.published.roster, self.rules(), unit),
            delegate_sums: effect.delegate_sums,
            effect: self.amount_text(&effect.margin_change),
            name: &unit.name,
            shifts: shifts.collect(),
            undecided: effect.undecided_delegates,
            unit: unit.id.as_str(),
        }
    }

    fn unit_lines(&self, differing_unit: &DifferingUnit<'_>) -> Vec<String> {
        let unit = differing_unit.unit;
        let effect = &differing_unit.effect;
        let area = area_name(&self.published.roster, self.rules(), unit);
        let area = (area != unit.name).then(|| format!(", {area}"));
        let heading = self.rules().contest_heading();
        let contest = heading.map(|it| format!(": {}", it.name));
        let title = format!("{}{} ({})", unit.name, area.unwrap_or_default(), unit.id);
        let mut lines = vec![title + &contest.unwrap_or_default()];
        for difference in &differing_unit.cells {
            let name = cell_name(self.rules(), &difference.cell);
            let head = difference.head_figure;
            let other = difference.other_figure;
            lines.push(format!("  {name}: published {head}, yours {other}"));
        }
        let measure = self.measure_name();
        let change = self.effect_text(effect);
        lines.push(format!("  effect on {measure}: {change}"));
        lines.extend(effect.delegate_sums.map(|(published, claimed)| {
            format!("  check your row: with it the delegates add up to {claimed}, not {published}")
        }));
        lines
    }

    fn effect_text(&self, effect: &UnitImpact) -> String {
        let shifts = effect.shifts.iter().map(|(group, shift)| {
            let known_group = self.rules().group(group);
            let name = known_group.map_or_else(|| group.as_str(), |it| &it.name);
            format!("{name} {}", self.shift_text(shift))
        });
        let undecided_text = (effect.undecided_delegates > 0).then(|| {
            count_with_noun(effect.undecided_delegates, "delegate")
                + " left to chance or to the room"
        });
        let phrases: Vec<String> = shifts.chain(undecided_text).collect();
        if phrases.is_empty() {
            "none".to_owned()
        } else {
            phrases.join(", ")
        }
    }

    fn summary(&self, key_columns: &str) -> Vec<String> {
        let contest = self.rules().contest_heading();
        let mut lines = Vec::from_iter(contest.map(|it| format!("{} ({})", it.name, it.id)));
        let comparison = self.comparison;
        let differing_units = &self.comparison.differing_units;
        if comparison.unit_count == 0 {
            lines.push("Nothing was compared: none of your precincts is published.".to_owned());
            return lines;
        }
        let figures_text = |cells: usize, units: usize| {
            count_with_noun(cells, "figure") + " in " + &count_with_noun(units, "precinct")
        };
        let scope_text = figures_text(comparison.cell_count, comparison.unit_count);
        lines.push(format!("Compared: {scope_text}, found by `{key_columns}`."));
        if differing_units.is_empty() {
            lines.push("None of them differs.".to_owned());
            return lines;
        }
        let differing_cells = differing_units.iter().map(|it| it.cells.len()).sum();
        let different = figures_text(differing_cells, differing_units.len());
        let top_remark = (self.listed_units.len() < differing_units.len())
            .then(|| format!("; --top lists {}", self.listed_units.len()));
        let published = self.published.terms().map_or("", |it| &it.headline);
        let [_, claimed] = &comparison.rankings;
        let claimed = claimed.as_ref().map_or_default(Ranking::headline_text);
        lines.extend([
            format!("Different: {different}{}.", top_remark.unwrap_or_default()),
            format!("Published: {published}"),
            format!("With your figures: {claimed}"),
        ]);
        let moves = comparison.delegate_moves_text();
        lines.extend(moves.map(|it| format!("With them, {it}.")));
        lines
    }

    fn shift_text(&self, shift: &Shift) -> String {
        match shift {
            Shift::Gain(increase) => format!("+{}", self.amount_text(increase)),
            Shift::Loss(decrease) => format!("-{}", self.amount_text(decrease)),
        }
    }

    fn amount_text(&self, amount: &Score) -> String {
        amount.decimal(self.rules().award().map_or(0, |_| 4))
    }

    fn measure_name(&self) -> &'static str {
        let award = self.rules().award();
        award.map_or("votes", |_| "delegate equivalents")
    }

    const fn rules(&self) -> &ElectionRules {
        &self.published.rules
    }
}

fn line_numbers(lines: &BTreeSet<u64>) -> String {
    let noun = if lines.len() == 1 { "line" } else { "lines" };
    let numbers = truncate_list(lines.iter().map(u64::to_string), MAX_LINES);
    format!("{noun} {}", numbers.join(", "))
}

fn truncate_list(all: impl ExactSizeIterator<Item = String>, max: usize) -> Vec<String> {
    let omitted_count = all.len().saturating_sub(max);
    all.take(max)
        .chain((omitted_count > 0).then(|| format!("and {omitted_count} more (see --json)")))
        .collect()
}
