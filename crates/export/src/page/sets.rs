//! The data sets from which a reader chooses. An award has three; a count has its result and its columns.

use caucus::{ColumnId, ResultRow, Rules};
use serde::Serialize;

use crate::number::PLACES;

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
    pub(super) fn all(rules: &Rules) -> Vec<Self> {
        let set = |id: &str, name: &str, decimals| Self {
            id: id.to_owned(),
            name: name.to_owned(),
            decimals,
        };
        if rules.award().is_some() {
            return vec![
                set("delegates", "", PLACES),
                set("final", "", 0),
                set("first", "", 0),
            ];
        }
        let columns = rules.form().columns();
        let whole = columns.iter().find(|column| is_result(rules, column.id));
        let result = set("result", whole.map_or("", |column| &column.name), 0);
        let others = columns.iter().filter(|it| !is_result(rules, it.id));
        let others = others.map(|column| set(column.id.as_str(), &column.name, 0));
        std::iter::once(result).chain(others).collect()
    }
}

/// A group's values, in the order of [`DataSet::all`].
pub(super) fn values(rules: &Rules, row: &ResultRow) -> Vec<u64> {
    if let Some(award) = rules.award() {
        let digits = row.sde.decimal(PLACES).replace('.', "");
        return vec![
            digits.parse().unwrap_or(u64::MAX),
            row.of(rules, &award.reads().last),
            row.of(rules, &award.reads().first),
        ];
    }
    let columns = rules.form().columns().iter().zip(&row.numbers);
    let others = columns.filter(|(column, _)| !is_result(rules, column.id));
    let result = row.of(rules, rules.form().result());
    std::iter::once(result)
        .chain(others.map(|(_, number)| *number))
        .collect()
}

/// Whether this column alone ranks the groups.
fn is_result(rules: &Rules, column: ColumnId) -> bool {
    rules.form().result().columns().eq([column])
}
