//! The embargo: it begins with the rules' line, and ends for good with the first publish of everything. The gate of
//! that scope remembers the publish, so the embargo needs no row.

use caucus::Refusal;
use receipt::Leaf;
use receipt::leaf::{Place, Role, Scope};

use crate::rows::{self, GateRow};
use crate::tables::{Fault, Tables};

/// Whether the public may read only published figures, and not the log.
pub(crate) fn is_in_force<T: Tables>(tables: &T) -> Result<bool, Fault> {
    if !rows::rules(tables)?.is_some_and(|rules| rules.has_embargo()) {
        return Ok(false);
    }
    let gate = rows::GATES.get(tables, &Scope::All)?;
    Ok(!gate.is_some_and(GateRow::was_released))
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
        && rows::rules(tables)?.is_some_and(|it| !it.has_embargo());
    Ok(is_misplaced.then(|| Refusal::Malformed {
        line: 1,
        what: "only an election with an embargo has readers".into(),
    }))
}
