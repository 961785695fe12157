//! The data sets from which a reader chooses. An award has three; a count has its result and its columns.

use caucus::{ColumnId, ContestRules, Ranking, ResultRow, Score, SheetRules};
use serde::Serialize;

use crate::decimal::SDE_DECIMALS;

/// One number for each group. The first set of an election ranks the groups.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageSet"))]
pub(super) struct DataSet {
    /// In an award `delegates`, `final` or `first`; in a count `result` or the id of a column.
    id: String,
    /// The column's name in the rule file; empty for a sum of columns.
    name: String,
    /// Its values are whole numbers. This many of their digits are decimals.
    decimals: u8,
}

impl DataSet {
    pub(super) fn all(rules: &SheetRules) -> Vec<Self> {
        let set = |id: &str, name: &str, decimals| Self {
            id: id.to_owned(),
            name: name.to_owned(),
            decimals,
        };
        if rules.award().is_some() {
            return vec![
                set("delegates", "", SDE_DECIMALS),
                set("final", "", 0),
                set("first", "", 0),
            ];
        }
        let columns = rules.form().group_columns();
        let result_column = columns.iter().find(|column| is_result(rules, column.id));
        let result = set("result", result_column.map_or("", |column| &column.name), 0);
        let other_sets = columns.iter().filter(|it| !is_result(rules, it.id));
        let other_sets = other_sets.map(|column| set(column.id.as_str(), &column.name, 0));
        std::iter::once(result).chain(other_sets).collect()
    }
}

/// The order of an area's groups in one data set.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageRanking"))]
pub(super) struct GroupOrder {
    /// Positions in `groups`: the best first, write-ins and abstentions last.
    #[serde(rename = "order")]
    positions: Vec<usize>,
    /// How many of them share first place; 0 without a vote.
    leaders: usize,
    /// The distance between the two best candidates, in the unit of the set's values.
    margin: u64,
}

impl GroupOrder {
    /// One for each of [`DataSet::all`]. `result` is the ranking of the first.
    pub(super) fn all(rules: &ContestRules, result: &Ranking, rows: &[ResultRow]) -> Vec<Self> {
        let sets = DataSet::all(rules).into_iter().enumerate();
        let orders = sets.map(|(index, set)| {
            let value =
                |row: &ResultRow| data_set_values(rules, row).get(index).copied().unwrap_or(0);
            let ranking = match index {
                0 => result.clone(),
                _ => Ranking::by_number(rules, rows, value),
            };
            let (leaders, margin) = ranking.first_place();
            Self {
                positions: ranking.lines().iter().map(|it| it.group_index).collect(),
                leaders: leaders.len(),
                margin: to_fixed_point(&margin, set.decimals),
            }
        });
        orders.collect()
    }
}

/// A value as a whole number, of which `decimals` digits are decimals.
pub(super) fn to_fixed_point(value: &Score, decimals: u8) -> u64 {
    let scaled = value.decimal(decimals).replace('.', "");
    scaled.parse().unwrap_or(u64::MAX)
}

/// A group's values, in the order of [`DataSet::all`].
pub(super) fn data_set_values(rules: &SheetRules, row: &ResultRow) -> Vec<u64> {
    if let Some(award) = rules.award() {
        return vec![
            to_fixed_point(&row.sde, SDE_DECIMALS),
            row.sum_of(rules, &award.inputs().last),
            row.sum_of(rules, &award.inputs().first),
        ];
    }
    let columns = rules.form().group_columns().iter().zip(&row.numbers);
    let other_columns = columns.filter(|(column, _)| !is_result(rules, column.id));
    let result = row.sum_of(rules, rules.form().result_sum());
    std::iter::once(result)
        .chain(other_columns.map(|(_, number)| *number))
        .collect()
}

/// Whether this column alone ranks the groups.
fn is_result(rules: &SheetRules, column: ColumnId) -> bool {
    rules.form().result_sum().columns().eq([column])
}
