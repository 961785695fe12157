//! Checks the signers of a note before it is signed, as far as the bundle has their keys.
//!
//! Keys that were enrolled on the night are not in the bundle, so unknown keys are accepted here and the nodes check
//! them. A known key with the wrong role is refused.

use caucus::{Slot, UnitId};
use receipt::leaf::{KeyPurpose, Role, Signers};
use receipt::{Election, Leaf};
use tlog::{SignatureLine, VerifierKey};

use super::{CliError, CliResult, SessionKey, describe};

/// How two people sign one act.
pub(crate) const TWO_SIGNERS_ADVICE: &str = "give --key for each person; or use --sign-only FILE here and `tally sign FILE --key …` on the other person's machine";

/// The signers of a note: those who have signed, and those who sign now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct NoteSigners {
    pub(crate) names: Vec<String>,
    pub(crate) needed: usize,
}

impl NoteSigners {
    pub(crate) fn describe(&self) -> String {
        let names = self.names.join(" and ");
        match self.needed.saturating_sub(self.names.len()) {
            0 => names,
            1 => format!("{names}, one more person must sign"),
            missing => format!("{names}, {missing} more people must sign"),
        }
    }
}

/// Checks the existing signatures and the keys that will sign. If `may_be_partial`, the note is not sent yet, so
/// signatures may be missing.
pub(crate) fn check(
    election: &Election,
    leaf: &Leaf,
    signatures: &[SignatureLine],
    keys: &[SessionKey],
    may_be_partial: bool,
) -> CliResult<NoteSigners> {
    let required = leaf.signers();
    let text = leaf.text();
    for line in signatures {
        // A key of the same name that was enrolled on the night has another id and is not in the bundle.
        let known_key = find_key(election, line.name.as_str());
        if let Some((key, purpose)) = known_key.filter(|(key, _)| key.is_claimed_by(line)) {
            if !key.verifies(&text, line) {
                let what = format!("the signature by `{}` is not valid", line.name);
                let advice = "the file was changed after it was signed; create it again";
                return Err(CliError::invalid(what).advise(advice));
            }
            check_allowed(&required, leaf.unit(), &purpose, line.name.as_str())?;
        }
    }
    let mut names: Vec<String> = signatures.iter().map(|it| it.name.to_string()).collect();
    for key in keys {
        let name = key.verifier().name().as_str();
        if names.iter().any(|signer| signer == name) {
            return Err(CliError::usage(format!("`{name}` would sign twice"))
                .advise("the second person must sign with another key"));
        }
        let manifest_key =
            find_key(election, name).filter(|(verifier, _)| verifier == key.verifier());
        let by_name =
            || slot_of(election, name).map(|(unit, slot)| KeyPurpose::Slot { unit, slot });
        let purpose = manifest_key.map(|(_, purpose)| purpose).or_else(by_name);
        if let Some(purpose) = purpose {
            check_allowed(&required, leaf.unit(), &purpose, name)?;
        }
        names.push(name.to_owned());
    }
    let needed = needed_signatures(election, leaf);
    if names.len() > required.max_keys() {
        let plural_suffix = if required.max_keys() == 1 { "s" } else { "" };
        let why = format!("only {} sign{plural_suffix} it", required_text(&required));
        return Err(CliError::usage("too many signatures on this act").why(why));
    }
    if names.len() < needed && !may_be_partial {
        let what = format!("{} must sign this together", required_text(&required));
        let why = format!("{} of {needed} signatures", names.len());
        return Err(CliError::usage(what).why(why).advise(TWO_SIGNERS_ADVICE));
    }
    Ok(NoteSigners { names, needed })
}

fn needed_signatures(election: &Election, leaf: &Leaf) -> usize {
    if matches!(leaf, Leaf::Amend(_) | Leaf::Ruling(_)) {
        let threshold = election.latest_version().manifest().authority.threshold;
        return usize::try_from(threshold).unwrap_or(usize::MAX);
    }
    leaf.signers().min_keys()
}

fn check_allowed(
    required: &Signers,
    unit: Option<&UnitId>,
    purpose: &KeyPurpose,
    name: &str,
) -> CliResult<()> {
    if required.allows(unit, purpose) {
        return Ok(());
    }
    let owner = match purpose {
        KeyPurpose::Role(role) => format!("a key of role {role}"),
        KeyPurpose::Slot { unit, slot } => {
            format!("the key of {} of {unit}", describe::slot_holder(*slot))
        }
    };
    Err(CliError::usage(format!("`{name}` cannot sign this"))
        .why(format!("it is {owner}; {} may", required_text(required)))
        .advise("`tally key show FILE` shows who owns a key"))
}

/// The people who must sign an act.
fn required_text(required: &Signers) -> String {
    match required {
        Signers::Authority => "keys of the authority".to_owned(),
        Signers::Chair => "one chair of the precinct".to_owned(),
        Signers::OperatorOrSecretary => "one operator or the precinct's secretary".to_owned(),
        Signers::Role { role, count: 1 } => format!("one {role}"),
        Signers::Role { role, count: 2 } => format!("two {role}s"),
        Signers::Role { role, count } => format!("{count} {role}s"),
        Signers::Nobody => "nobody".to_owned(),
    }
}

/// Finds a key of the manifest or the roll by its name.
pub(crate) fn find_key(election: &Election, name: &str) -> Option<(VerifierKey, KeyPurpose)> {
    let manifest = election.latest_version().manifest();
    let key_of_role = |role: Role| {
        let key = manifest.keys_of(role).find(|it| it.name().as_str() == name);
        key.map(|key| (key.clone(), KeyPurpose::Role(role)))
    };
    Role::ALL.iter().copied().find_map(key_of_role).or_else(|| {
        let (unit, slot) = slot_of(election, name)?;
        let key = election.latest_version().key_of_slot(&unit, slot)?;
        Some((key, KeyPurpose::Slot { unit, slot }))
    })
}

/// The unit and slot in a key's name: `<election>/<unit>/<slot>`.
pub(crate) fn slot_of(election: &Election, name: &str) -> Option<(UnitId, Slot)> {
    let suffix = name.strip_prefix(election.id().as_str())?;
    let (unit, slot) = suffix.strip_prefix('/')?.split_once('/')?;
    Some((UnitId::parse(unit).ok()?, Slot::parse(slot)?))
}
