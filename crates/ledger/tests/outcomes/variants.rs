//! Everything that the product can sign. A new variant of these enums does not compile until it has a name here, and a
//! run fails until its nights record a leaf with that name.

use std::collections::BTreeSet;

use caucus::{EditSubject, Slot};
use receipt::leaf::{Channel, DecisionWord, RosterEdit, Scope};
use receipt::{Leaf, LeafKind};
use tlog::SignedNote;

/// Defines a function that names each variant of an enum, and the list of these names.
macro_rules! variants {
    ($function:ident, $names:ident: $type:ty { $($pattern:pat => $name:literal,)+ }) => {
        const $names: &[&str] = &[$($name),+];
        const fn $function(value: &$type) -> &'static str {
            match value { $($pattern => $name,)+ }
        }
    };
}

variants!(scope_name, SCOPES: Scope {
    Scope::All => "all",
    Scope::County(_) => "county",
    Scope::Unit(_) => "unit",
});

variants!(edit_name, EDITS: EditSubject {
    EditSubject::NewGroup(_) => "add",
    EditSubject::County(_) => "county",
    EditSubject::District(_) => "district",
    EditSubject::Group(_) => "group",
    EditSubject::Telephone => "telephone",
    EditSubject::Title => "title",
    EditSubject::Unit(_) => "unit",
});

variants!(roster_edit_name, ROSTER_EDITS: RosterEdit {
    RosterEdit::Add(_) => "add",
    RosterEdit::Close(_) => "close",
    RosterEdit::Merge { .. } => "merge",
    RosterEdit::Withdraw(_) => "withdraw",
});

/// What a run must record.
pub(super) fn all() -> BTreeSet<String> {
    let mut names: BTreeSet<String> = LeafKind::ALL.iter().map(ToString::to_string).collect();
    // The nodes derive totals, and only a secretary sends an entry from the room.
    names.remove("totals");
    for channel in Channel::ALL {
        names.insert(format!("attest {channel}"));
        names.extend((channel != Channel::Room).then(|| format!("submission {channel}")));
    }
    names.extend(Slot::ALL.map(|slot| format!("slot {slot}")));
    names.extend(DecisionWord::ALL.map(|word| format!("review {word}")));
    for (kind, variants) in [
        ("publish", SCOPES),
        ("hold", SCOPES),
        ("amend", EDITS),
        ("roster", ROSTER_EDITS),
    ] {
        names.extend(variants.iter().map(|name| format!("{kind} {name}")));
    }
    names.insert("submission without a code".to_owned());
    names
}

pub(super) fn names_of(note: &SignedNote) -> Vec<String> {
    let leaf = Leaf::parse_text(note.text()).unwrap();
    let variant = match &leaf {
        Leaf::Submission(it) if it.is_call_without_code() => Some("without a code"),
        Leaf::Submission(it) => it.channel.map(Channel::as_str),
        Leaf::Attest(it) => Some(it.channel.as_str()),
        Leaf::Review(it) => Some(it.decision.word().as_str()),
        Leaf::Publish(it) | Leaf::Hold(it) => Some(scope_name(&it.scope)),
        Leaf::Amend(it) => Some(edit_name(it.edits[0].subject())),
        Leaf::Roster(it) => Some(roster_edit_name(&it.edit)),
        _ => None,
    };
    let signer = note.signatures()[0].name.as_str();
    let slot = signer.rsplit('/').next().and_then(Slot::parse);
    let names = [
        Some(leaf.kind().to_string()),
        variant.map(|it| format!("{} {it}", leaf.kind())),
        slot.map(|it| format!("slot {it}")),
    ];
    names.into_iter().flatten().collect()
}
