//! Checks the signature lines of a checkpoint: who signed, and whether that is enough.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use tlog::{KeyName, SignatureLine, SignedCheckpoint, VerifierKey};

use super::check::{Check, CheckName, Reason};
use super::receipt::{Cosigner, CosignerKind, ReceiptLevel};
use crate::election::{Election, Version};
use crate::leaf::manifest::NodeLine;

pub(super) struct CheckedLines {
    pub(super) log_signature: Check,
    pub(super) cosignatures: Check,
    /// Nodes by ordinal, then witnesses.
    pub(super) signers: Vec<Cosigner>,
    pub(super) level: ReceiptLevel,
    /// A sentence for each line that was not counted.
    pub(super) ignored_lines: Vec<String>,
    /// Whether lines name nodes of this log that the version in force does not have.
    pub(super) has_new_nodes: bool,
}

/// The result if the log is not this election's. Then no line can be checked.
pub(super) fn not_checked() -> CheckedLines {
    const SENTENCE: &str = "Not checked: the log is not this election's.";
    CheckedLines {
        log_signature: Check::not_checked(CheckName::LogSignature, SENTENCE),
        cosignatures: Check::not_checked(CheckName::Cosignatures, SENTENCE),
        signers: Vec::new(),
        level: ReceiptLevel::Receipt,
        ignored_lines: Vec::new(),
        has_new_nodes: false,
    }
}

/// Verifies every line with the keys of the version in force, counting distinct keys.
pub(super) fn check_lines(
    signed: &SignedCheckpoint,
    election: &Election,
    version: &Version,
) -> CheckedLines {
    let mut checker = LineChecker::default();
    for line in signed.lines() {
        checker.check_line(line, signed, election, version);
    }
    let uncounted_lines = signed.uncounted_lines().map(|_| UNUSABLE_LINE.to_string());
    checker.ignored.extend(uncounted_lines);
    checker
        .signers
        .sort_by(|a, b| (a.kind, &a.id).cmp(&(b.kind, &b.id)));
    let ids: BTreeSet<&str> = checker.signers.iter().map(|it| it.id.as_str()).collect();
    let is_final = version
        .final_policy()
        .is_some_and(|policy| policy.quorum_met(&ids));
    let has_quorum = version.receipt_policy().quorum_met(&ids);
    CheckedLines {
        log_signature: checker.log_check(),
        cosignatures: checker.cosignature_check(version, has_quorum),
        level: if is_final {
            ReceiptLevel::Final
        } else {
            ReceiptLevel::Receipt
        },
        signers: checker.signers,
        ignored_lines: checker.ignored,
        has_new_nodes: checker.has_new_nodes,
    }
}

/// The sentence for a line that no key here can have made. It does not show the line's name, because the name
/// is untrusted text.
const UNUSABLE_LINE: &str =
    "A line was ignored: it has a name that no key here can have, or repeats another line's.";

#[derive(Default)]
struct LineChecker {
    /// Who signed for the log, or with which key, in words.
    log_signers: Vec<String>,
    bad_log_key: Option<KeyName>,
    signers: Vec<Cosigner>,
    bad_cosigner: Option<KeyName>,
    ignored: Vec<String>,
    has_new_nodes: bool,
}

impl LineChecker {
    fn check_line(
        &mut self,
        line: &SignatureLine,
        signed: &SignedCheckpoint,
        election: &Election,
        version: &Version,
    ) {
        let manifest = version.manifest();
        let checkpoint = signed.checkpoint();
        let nodes = manifest.nodes.iter();
        if let Some(node) = nodes.clone().find(|node| node.log_key.is_claimed_by(line)) {
            if node.log_key.verifies(&checkpoint.text(), line)
                && !signed.has_second_line_of(&node.log_key)
            {
                self.log_signers.push(match manifest.log_key() {
                    Some(_) => "with the log's own key".to_string(),
                    None => format!("by node {}", node.id),
                });
            } else {
                self.bad_log_key = Some(line.name.clone());
            }
            return;
        }
        let nodes = nodes.map(|node| (&node.cosigner, &node.id, CosignerKind::Node(node.ordinal)));
        let witnesses = manifest.witnesses.iter();
        let witnesses = witnesses.map(|it| (&it.key, &it.id, CosignerKind::Witness));
        let mut cosigners = nodes.chain(witnesses);
        match cosigners.find(|(key, _, _)| key.is_claimed_by(line)) {
            Some((key, id, kind)) => match key.verify_cosignature(checkpoint, line) {
                Some(time) if !signed.has_second_line_of(key) => self.signers.push(Cosigner {
                    id: id.clone(),
                    kind,
                    time,
                }),
                Some(_) | None => self.bad_cosigner = Some(line.name.clone()),
            },
            None => self.check_foreign_key(line, signed, election, version),
        }
    }

    /// Handles a line whose key this version does not count.
    fn check_foreign_key(
        &mut self,
        line: &SignatureLine,
        signed: &SignedCheckpoint,
        election: &Election,
        version: &Version,
    ) {
        let checkpoint = signed.checkpoint();
        let manifest_version = version.manifest().version;
        if let Some((key, is_node)) = find_in_any_version(election, line) {
            if !key.signs_checkpoint(checkpoint, line) || signed.has_second_line_of(key) {
                self.bad_cosigner = Some(line.name.clone());
                return;
            }
            self.has_new_nodes |= is_node;
            self.ignored.push(format!(
                "`{}` signed too; manifest {manifest_version} does not count it.",
                line.name
            ));
            return;
        }
        // No version of this bundle has the key. If its name begins with the origin, it claims to be a
        // node's.
        let rest = line.name.as_str().strip_prefix(checkpoint.origin.as_str());
        let is_node = rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        self.has_new_nodes |= is_node;
        self.ignored.push(format!(
            "A line of `{}` was ignored: this bundle does not know its key {}.",
            line.name, line.id
        ));
    }

    fn log_check(&self) -> Check {
        let name = CheckName::LogSignature;
        match (&self.bad_log_key, self.log_signers.as_slice()) {
            (Some(key), _) => {
                let sentence = format!("The signature of the log, `{key}`, is not valid.");
                Check::failed(name, Reason::BadLine { name: key.clone() }, sentence)
            }
            (None, []) => {
                let sentence = "No node that this bundle knows signed for the log.";
                Check::failed(name, Reason::NoLogSignature, sentence)
            }
            (None, log_signers) => {
                let signers = log_signers.join(", ");
                Check::passed(name, format!("The state of the log is signed {signers}."))
            }
        }
    }

    fn cosignature_check(&self, version: &Version, has_quorum: bool) -> Check {
        let name = CheckName::Cosignatures;
        if let Some(key) = &self.bad_cosigner {
            let sentence = format!("The cosignature of `{key}` is not valid.");
            return Check::failed(name, Reason::BadLine { name: key.clone() }, sentence);
        }
        let names_where = |is_wanted: fn(CosignerKind) -> bool| -> Vec<&str> {
            let signers = self.signers.iter().filter(|signer| is_wanted(signer.kind));
            signers.map(|signer| signer.id.as_str()).collect()
        };
        let nodes = names_where(|kind| kind != CosignerKind::Witness);
        let witnesses = names_where(|kind| kind == CosignerKind::Witness);
        let node_count = nodes.len();
        let total = version.manifest().nodes.len();
        let quorum = version.manifest().receipt_quorum();
        let node_names = if nodes.is_empty() {
            String::new()
        } else {
            format!(" ({})", nodes.join(", "))
        };
        let witness_text = match witnesses.as_slice() {
            [] => "No outside witness has signed yet.".to_string(),
            ids => format!("Outside witnesses that signed: {}.", ids.join(", ")),
        };
        let sentence = format!(
            "{node_count} of {total} nodes{node_names} confirm that they have every leaf up to there; {quorum} are needed. {witness_text}"
        );
        if has_quorum {
            Check::passed(name, sentence)
        } else {
            let reason = Reason::TooFewNodes {
                need: quorum,
                got: node_count,
            };
            Check::failed(name, reason, sentence)
        }
    }
}

/// Finds the key of a line in every version, including spares. Also returns whether it is a node's key.
fn find_in_any_version<'e>(
    election: &'e Election,
    line: &SignatureLine,
) -> Option<(&'e VerifierKey, bool)> {
    let claims = |key: &&VerifierKey| key.is_claimed_by(line);
    election.versions().iter().find_map(|version| {
        let manifest = version.manifest();
        let keys = |node: &'e NodeLine| [&node.log_key, &node.cosigner];
        let node_key = manifest.nodes_and_spares().flat_map(keys).find(claims);
        let node = node_key.map(|key| (key, true));
        let witness = || manifest.witnesses.iter().map(|it| &it.key).find(claims);
        node.or_else(|| witness().map(|key| (key, false)))
    })
}
