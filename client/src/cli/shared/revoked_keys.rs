//! Finds the revoked keys among the signers of an act of headquarters, and words the refusal.
//!
//! No call returns a key's state. But the nodes never enrol a revoked key again, so the preview of its enrolment tells.
//! The preview records nothing, and needs no key under an embargo.

use caucus::Refusal;
use cluster_client::connection::Connections;
use receipt::leaf::{Enrol, KeyPurpose, Role, Signers, StatedReason};
use receipt::{Election, Leaf};
use tlog::{SignatureLine, SignedNote, VerifierKey};

use super::{CliError, CliResult, Exit, SigningSession, signers, trust};

impl SigningSession {
    /// Fails if the nodes say that one of the act's keys is revoked. `earlier` are the signatures that it already has.
    pub(super) async fn check_revoked_keys(
        &self,
        leaf: &Leaf,
        earlier: &[SignatureLine],
    ) -> CliResult<()> {
        let (Some(connections), Signers::Role { role, .. }) =
            (self.reachable_connections(), leaf.signers())
        else {
            return Ok(());
        };
        let mut keys = known_keys(&self.election, earlier);
        keys.extend(self.keys.iter().map(|key| key.verifier().clone()));
        let Some(name) = first_revoked(connections, leaf, role, keys).await else {
            return Ok(());
        };
        let what = format!("the key `{name}` is revoked, so nothing was signed");
        Err(CliError::new(Exit::Refused, what).advise(advice(role)))
    }
}

/// What to do if the nodes have refused an act of headquarters for a revoked key. Their own advice is for chairs.
pub(super) async fn advice_after_refusal(
    connections: &Connections,
    election: &Election,
    note: &SignedNote,
) -> Option<String> {
    let leaf = Leaf::parse(note).ok()?;
    let Signers::Role { role, .. } = leaf.signers() else {
        return None;
    };
    let keys = known_keys(election, note.signatures());
    let cause = match (first_revoked(connections, &leaf, role, keys).await, &leaf) {
        (Some(name), _) => format!("the key `{name}` is revoked"),
        (None, Leaf::Enrol(_)) => {
            return Some("the key to enrol or a registrar's key is revoked; enrol a new key, and sign with keys in force".to_owned());
        }
        (None, _) => {
            let lines = note.signatures().iter();
            let names: Vec<String> = lines.map(|line| format!("`{}`", line.name)).collect();
            format!("the key {} is no longer in force", names.join(" or "))
        }
    };
    Some(format!("{cause}; {}", advice(role)))
}

fn advice(role: Role) -> String {
    format!("have another {role} sign, or ask two registrars to enrol a new key with `tally enrol`")
}

/// A signature does not contain its key, and keys that were enrolled on the night are not in the bundle.
fn known_keys(election: &Election, signatures: &[SignatureLine]) -> Vec<VerifierKey> {
    let key_of = |line: &SignatureLine| {
        let (key, _) = signers::find_key(election, line.name.as_str())?;
        key.is_claimed_by(line).then_some(key)
    };
    signatures.iter().filter_map(key_of).collect()
}

/// The name of the first key that the nodes call revoked. Without an answer, it warns.
async fn first_revoked(
    connections: &Connections,
    act: &Leaf,
    role: Role,
    keys: Vec<VerifierKey>,
) -> Option<String> {
    for key in keys {
        let name = key.name().to_string();
        let enrolment = Leaf::Enrol(Enrol {
            header: act.header()?.clone(),
            purpose: KeyPurpose::Role(role),
            key,
            replaces: None,
            reason: StatedReason::parse("preview")?,
        });
        let answer = connections.effect_of(&enrolment.text()).await;
        let warn = |error: &_| trust::warn_not_checked("whether a key is revoked", error);
        if answer.inspect_err(warn).ok()?.refusal == Refusal::RevokedKey.to_string() {
            return Some(name);
        }
    }
    None
}
