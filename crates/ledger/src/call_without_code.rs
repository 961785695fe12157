//! Figures that two reviewers take by telephone from a chair who has no card and no code. They count until any other
//! report comes, and nothing confirms them.

use receipt::Leaf;

use crate::outcome::Head;
use crate::rows::{self, StatusRow};
use crate::rule_level::RuleLevel;
use crate::tables::{Fault, Tables};

/// Whether figures count for a unit that are more than a call without a code.
pub(crate) fn has_proper_report<T: Tables>(tables: &T, status: &StatusRow) -> Result<bool, Fault> {
    status
        .head()
        .map_or(Ok(false), |head| Ok(!is_one(tables, &head)?))
}

pub(crate) fn is_one<T: Tables>(tables: &T, report: &Head) -> Result<bool, Fault> {
    Ok(RuleLevel::CALLS_WITHOUT_CODE.is_in_rule_file(tables)?
        && matches!(&*rows::parsed_leaf(tables, report.index)?, Leaf::Submission(it) if it.is_call_without_code()))
}
