//! Figures that two reviewers take by telephone from a chair who has no card and no code. They count until any other
//! report comes, and nothing confirms them.

use receipt::Leaf;

use crate::rows::{self, StatusRow};
use crate::rule_level::RuleLevel;
use crate::tables::{Fault, Tables};

/// Whether figures count for a unit that are more than a call without a code.
pub(crate) fn has_proper_report<T: Tables>(tables: &T, status: &StatusRow) -> Result<bool, Fault> {
    let Some(head) = &status.head else {
        return Ok(false);
    };
    if !RuleLevel::CALLS_WITHOUT_CODE.is_in_rule_file(tables)? {
        return Ok(true);
    }
    let leaf = rows::parsed_leaf(tables, head.leaf.index)?;
    Ok(!matches!(&*leaf, Leaf::Submission(report) if report.is_call_without_code()))
}
