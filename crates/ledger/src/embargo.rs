//! The embargo: it begins with the rules' line, and ends for good with the first publish of everything. The gate of
//! that scope remembers the publish, so the embargo needs no row.

use caucus::{LocalTime, Refusal, Rules};
use receipt::Leaf;
use receipt::leaf::{Place, Role, Scope};

use crate::rows::{self, GateRow};
use crate::tables::{Fault, Tables};

/// When the figures are expected, while the embargo lasts.
pub(crate) fn expected_end<T: Tables>(tables: &T) -> Result<Option<LocalTime>, Fault> {
    let rules = rows::rules(tables)?;
    let Some(expected_time) = rules.as_deref().and_then(Rules::embargo) else {
        return Ok(None);
    };
    let gate = rows::GATES.get(tables, &Scope::All)?;
    let has_ended = gate.is_some_and(GateRow::was_released);
    Ok((!has_ended).then(|| expected_time.clone()))
}

/// The refusal of a leaf that names a reader in an election without an embargo. Earlier versions cannot parse the role,
/// so no node may record anything about such a note.
pub(crate) fn reader_role_refusal<T: Tables>(
    tables: &T,
    leaf: &Leaf,
) -> Result<Option<Refusal>, Fault> {
    let manifest = leaf.manifest();
    let listed_key = manifest.and_then(|it| it.keys_of(Role::Reader).next());
    let enrols_reader =
        matches!(leaf, Leaf::Enrol(enrol) if enrol.place == Place::Role(Role::Reader));
    let is_misplaced = (listed_key.is_some() || enrols_reader)
        && rows::rules(tables)?.is_some_and(|it| it.embargo().is_none());
    Ok(is_misplaced.then(|| Refusal::Malformed {
        line: 1,
        what: "only an election with an embargo has readers".into(),
    }))
}
