//! Parses the place of a key on the command line: a unit's slot, or a role.

use caucus::{Slot, UnitId};
use receipt::leaf::{KeyPurpose, Role};

use super::{CliError, CliResult};

pub(crate) fn purpose(slot: Option<(UnitId, Slot)>, role: Option<Role>) -> CliResult<KeyPurpose> {
    let slot = slot.map(|(unit, slot)| KeyPurpose::Slot { unit, slot });
    slot.or_else(|| role.map(KeyPurpose::Role))
        .ok_or_else(no_owner)
}

/// The parser of the command line refuses this case first.
pub(crate) fn no_owner() -> CliError {
    CliError::usage("the owner of the key was not given")
}

pub(crate) fn parse_slot(text: &str) -> Result<Slot, String> {
    Slot::parse(text).ok_or_else(|| "a slot is a, b or s".to_owned())
}

pub(crate) fn parse_role(text: &str) -> Result<Role, String> {
    Role::parse(text)
        .filter(|role| *role != Role::Authority)
        .ok_or_else(|| {
            "a role is admin, observer, operator, publisher, reader, registrar or reviewer"
                .to_owned()
        })
}
