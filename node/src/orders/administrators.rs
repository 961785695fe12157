//! Checks whether an administrator has signed a note.

use ledger::{Fault, Tables, View};
use receipt::leaf::Role;
use tlog::{SignedNote, VerifierKey};

/// Whether an active administrator has signed, according to this state.
pub(crate) fn have_signed<T: Tables>(view: &View<'_, T>, note: &SignedNote) -> Result<bool, Fault> {
    let keys = view.keys_of(Role::Admin)?;
    let keys = keys.iter().filter_map(|key| VerifierKey::parse(key).ok());
    Ok(signed_by(note, &keys.collect::<Vec<_>>()))
}

pub(crate) fn signed_by<'k>(
    note: &SignedNote,
    keys: impl IntoIterator<Item = &'k VerifierKey>,
) -> bool {
    let lines = note.signatures();
    keys.into_iter().any(|key| {
        let mut key_lines = lines.iter().filter(|line| key.is_claimed_by(line));
        key_lines.any(|line| key.verifies(note.text(), line))
    })
}

#[cfg(test)]
mod tests {
    use tlog::{KeyName, SignerKey};

    use super::*;

    #[test]
    fn only_a_signature_that_verifies_counts() {
        let key = |seed| SignerKey::from_seed(KeyName::parse("e/hq/admin-1").unwrap(), [seed; 32]);
        let admin = key(1);
        let other = key(2);
        let note = |line| SignedNote::assemble("one\n", vec![line]).unwrap();
        let keys = [admin.verifier().clone()];
        assert!(signed_by(&note(admin.sign("one\n")), &keys));
        assert!(!signed_by(&note(admin.sign("two\n")), &keys));
        assert!(!signed_by(&note(other.sign("one\n")), &keys));
        assert!(!signed_by(&note(admin.sign("one\n")), &[]));
    }
}
