//! Policies: which signatures on a checkpoint are enough. Reads, writes and evaluates the files of `docs/formats.md`.
//!
//! An election's policies follow from its manifest: [`Policy::of_receipt_level`] and [`Policy::of_final_level`]. The files exist so
//! that other programs can check the same rules.

mod from_manifest;
mod parse;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use tlog::{SignatureLine, SignedCheckpoint, UnixSeconds, VerifierKey};

/// Trusted keys and how many of them must have signed.
///
/// INVARIANT: names are unique, members and the quorum are defined above their use, and no public key appears
/// twice among the logs or among the witnesses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Policy {
    logs: Vec<PolicyLog>,
    witnesses: Vec<PolicyWitness>,
    groups: Vec<SignerGroup>,
    quorum: Quorum,
}

/// A log whose checkpoints count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyLog {
    /// Its key; the key's name is the log's origin.
    pub key: VerifierKey,
    /// Its URL, if the file has one. It is not used here.
    pub url: Option<String>,
}

/// Any cosigner: the policy format calls nodes witnesses too.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyWitness {
    pub name: String,
    pub key: VerifierKey,
    /// Its URL, if the file has one. It is not used here.
    pub url: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("group {name} {needed} {}\n", members.join(" "))]
struct SignerGroup {
    name: String,
    needed: Threshold,
    members: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
enum Threshold {
    #[display("all")]
    All,
    #[display("any")]
    Any,
    Count(usize),
}

#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
enum Quorum {
    /// The log's own signature is enough.
    #[display("none")]
    NoWitness,
    Named(String),
}

/// The result of checking a checkpoint's signature lines against one policy.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Evaluation {
    pub verified_log_keys: BTreeSet<VerifierKey>,
    /// Witnesses whose cosignature verifies, by the policy's names, and when they signed.
    pub cosigners: BTreeMap<String, UnixSeconds>,
    /// Lines of keys that the policy names, but that do not verify or are repeated.
    pub failing_lines: Vec<SignatureLine>,
    pub unknown_lines: Vec<SignatureLine>,
    /// Whether a log signed and the quorum is met. Failing lines are ignored here.
    pub has_log_and_quorum: bool,
}

impl Policy {
    pub fn logs(&self) -> &[PolicyLog] {
        &self.logs
    }

    pub fn witnesses(&self) -> &[PolicyWitness] {
        &self.witnesses
    }

    /// Verifies every line of the checkpoint against the keys of this policy. A key that has more than one
    /// line is not counted.
    pub fn evaluate(&self, signed: &SignedCheckpoint) -> Evaluation {
        let checkpoint = signed.checkpoint();
        let text = checkpoint.text();
        let mut evaluation = Evaluation::default();
        for line in signed.lines() {
            if let Some(log) = self.logs.iter().find(|log| log.key.is_claimed_by(line)) {
                let is_origin = log.key.name() == checkpoint.origin.key_name();
                if is_origin
                    && log.key.verifies(&text, line)
                    && !signed.has_second_line_of(&log.key)
                {
                    evaluation.verified_log_keys.insert(log.key.clone());
                } else {
                    evaluation.failing_lines.push(line.clone());
                }
            } else if let Some(witness) =
                self.witnesses.iter().find(|it| it.key.is_claimed_by(line))
            {
                match witness.key.verify_cosignature(checkpoint, line) {
                    Some(time) if !signed.has_second_line_of(&witness.key) => {
                        evaluation.cosigners.insert(witness.name.clone(), time);
                    }
                    Some(_) | None => evaluation.failing_lines.push(line.clone()),
                }
            } else {
                evaluation.unknown_lines.push(line.clone());
            }
        }
        let signed_by: BTreeSet<&str> = evaluation.cosigners.keys().map(String::as_str).collect();
        let log_signed = self.logs.is_empty() || !evaluation.verified_log_keys.is_empty();
        evaluation.has_log_and_quorum = log_signed && self.quorum_met(&signed_by);
        evaluation
    }

    /// Whether the checkpoint satisfies this policy: a log signed, the quorum is met, and no line of a key of
    /// this policy fails.
    pub fn satisfied(&self, signed: &SignedCheckpoint) -> bool {
        let checkpoint = signed.checkpoint();
        self.satisfied_by(signed, |key, line| key.signs_checkpoint(checkpoint, line))
    }

    /// Like [`Policy::satisfied`], for callers that have verified some lines before. `signs` returns whether
    /// the key signed this checkpoint with this line.
    pub fn satisfied_by(
        &self,
        signed: &SignedCheckpoint,
        signs: impl Fn(&VerifierKey, &SignatureLine) -> bool,
    ) -> bool {
        let origin = signed.checkpoint().origin.key_name();
        let mut log_signed = self.logs.is_empty();
        let mut signed_by = BTreeSet::new();
        let mut claims = Vec::new();
        for line in signed.lines() {
            let log = self.logs.iter().find(|log| log.key.is_claimed_by(line));
            let witness = self.witnesses.iter().find(|it| it.key.is_claimed_by(line));
            let key = match (log, witness) {
                (Some(log), _) if log.key.name() == origin => {
                    log_signed = true;
                    &log.key
                }
                (Some(_of_another_log), _) => return false,
                (None, Some(witness)) => {
                    signed_by.insert(witness.name.as_str());
                    &witness.key
                }
                (None, None) => continue,
            };
            if signed.has_second_line_of(key) {
                return false;
            }
            claims.push((key, line));
        }
        // Counting is cheap, so it comes first: most checkpoints here do not have enough lines yet.
        log_signed
            && self.quorum_met(&signed_by)
            && claims.into_iter().all(|(key, line)| signs(key, line))
    }

    /// Whether these witnesses, by the policy's names, are a quorum.
    pub fn quorum_met(&self, signed_by: &BTreeSet<&str>) -> bool {
        let witnesses = self.witnesses.iter().map(|witness| witness.name.as_str());
        let mut met_names: BTreeSet<&str> =
            witnesses.filter(|name| signed_by.contains(name)).collect();
        // Members are defined above their group, so one pass in the file's order is enough.
        for group in &self.groups {
            let members = group.members.iter();
            let present = members
                .filter(|name| met_names.contains(name.as_str()))
                .count();
            if present >= group.threshold() {
                met_names.insert(&group.name);
            }
        }
        match &self.quorum {
            Quorum::NoWitness => true,
            Quorum::Named(name) => met_names.contains(name.as_str()),
        }
    }
}

impl SignerGroup {
    fn threshold(&self) -> usize {
        match self.needed {
            Threshold::All => self.members.len(),
            Threshold::Any => 1,
            Threshold::Count(count) => count,
        }
    }
}

impl fmt::Display for Policy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_keys(f)?;
        for group in &self.groups {
            write!(f, "{group}")?;
        }
        writeln!(f, "quorum {}", self.quorum)
    }
}

impl Policy {
    fn write_keys(&self, f: &mut impl fmt::Write) -> fmt::Result {
        for log in &self.logs {
            write!(f, "log {}", log.key)?;
            write_url(f, log.url.as_deref())?;
        }
        for witness in &self.witnesses {
            write!(f, "witness {} {}", witness.name, witness.key)?;
            write_url(f, witness.url.as_deref())?;
        }
        Ok(())
    }
}

fn write_url(f: &mut impl fmt::Write, url: Option<&str>) -> fmt::Result {
    match url {
        Some(url) => writeln!(f, " {url}"),
        None => writeln!(f),
    }
}

#[cfg(test)]
mod tests;
