//! Parses the place of a key on the command line: a unit's slot, or a role.

use caucus::Slot;
use receipt::leaf::Role;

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
