//! A log in which a spare has replaced a node. It was archived by an early release, without receipts of the manifest
//! versions. The leaves show where each version took effect.

use std::path::Path;

use admin::auditor::log::folder::Folder;
use admin::auditor::log::folder_bundle;
use admin::auditor::log::verify::{VerifyError, verify};
use cluster_client::bundle::write_folder;
use receipt::leaf::{Activate, Role, StatedReason};
use receipt::{Bundle, BundledManifest, Election, Leaf, Manifest, Policy, VersionStart};
use serde_json::Value;
use testkit::{Fixture, Night, NightSize, Person};
use tlog::{LeafIndex, SignedNote, sha256};

use crate::log::backup::save;
use crate::log::made::Writer;
use crate::tally;

/// Version 1 has four nodes. In version 2, n4 is a spare. In version 3, it replaces n3.
struct ReplacedNodeLog {
    fixture: Fixture,
    versions: [SignedNote; 3],
    bundle: Bundle,
}

impl ReplacedNodeLog {
    fn new() -> Self {
        let fixture = Fixture::new(Night::generate(7, &NightSize::with_units(8)), 4, 7);
        let mut bundle = fixture.bundle();
        let mut second = next_version(&fixture, &fixture.parsed_manifest);
        second.spares = second.nodes.split_off(3);
        let (second, second_note) = sign_version(&fixture, second, &mut bundle);
        let mut third = next_version(&fixture, &second);
        third.takes_effect = VersionStart::OnceActivated;
        third.nodes.truncate(2);
        third.nodes.append(&mut third.spares);
        let (_, third_note) = sign_version(&fixture, third, &mut bundle);
        Self {
            versions: [fixture.manifest_note.clone(), second_note, third_note],
            fixture,
            bundle,
        }
    }

    /// Writes a folder with a log that has the three versions, signed by the nodes of the third one.
    fn write_log(&self, activated: bool, path: &Path) {
        let [first, second, third] = &self.versions;
        let reports = &self.fixture.night.reports;
        let report = |n: usize| self.fixture.first_report_note(&reports[n]).bytes().to_vec();
        let activate = Leaf::Activate(Activate {
            header: self.fixture.header("activate"),
            manifest: third.text_hash(),
            reason: StatedReason::parse("n3 burnt").unwrap(),
        });
        let admins = [1, 2].map(|number| Person::Staff(Role::Admin, number));
        let activate = self.fixture.sign(&activate, &admins);
        let mut leaves = vec![first.bytes().to_vec(), report(0), second.bytes().to_vec()];
        if activated {
            leaves.push(activate.bytes().to_vec());
        }
        leaves.extend([third.bytes().to_vec(), report(1), report(2)]);
        let mut bundle = self.bundle.clone();
        for version in &mut bundle.manifests {
            let index = leaves.iter().position(|leaf| leaf == version.note.bytes());
            let index = u64::try_from(index.unwrap()).unwrap();
            version.leaf_index = Some(LeafIndex::new(index));
        }
        let election = Election::open(&bundle, self.fixture.fingerprint()).unwrap();
        let mut writer = Writer::at(path);
        for leaf in &leaves {
            writer.push(leaf);
        }
        writer.finish_as(&self.fixture, &[1, 4], &bundle, &election);
    }
}

fn next_version(fixture: &Fixture, before: &Manifest) -> Manifest {
    let mut next = before.clone();
    next.header = fixture.header(&format!("manifest {}", before.version + 1));
    next.version = before.version + 1;
    next.previous_hash = Some(sha256(before.text().as_bytes()));
    next
}

/// Signs the version as the authority would, and adds it and its policies to the bundle.
fn sign_version(
    fixture: &Fixture,
    mut next: Manifest,
    bundle: &mut Bundle,
) -> (Manifest, SignedNote) {
    let policies = [
        Policy::of_receipt_level(&next).to_string(),
        Policy::final_policy_file(&next),
    ];
    [next.receipt_policy_hash, next.final_policy_hash] =
        policies.each_ref().map(|it| sha256(it.as_bytes()));
    for policy in policies {
        let hash = sha256(policy.as_bytes());
        bundle.files.insert(hash, policy.into_bytes());
    }
    let authority = [1, 2].map(|number| Person::Staff(Role::Authority, number));
    let note = fixture.sign(&Leaf::from(next.clone()), &authority);
    bundle.manifests.push(BundledManifest {
        note: note.clone(),
        leaf_index: None,
        receipt: None,
    });
    (next, note)
}

/// Runs the program with `--json`. Returns its exit code and its answer.
fn run_json(words: &[&str]) -> (i32, Value) {
    let answer = tally().without_variables().arg("--json").args(words).run();
    (answer.code, answer.only_json())
}

/// The backup is valid with version 1 alone, with all versions signed before the night, and without any bundle.
#[test]
fn an_old_backup_holds_whatever_bundle_was_kept() {
    let replaced = ReplacedNodeLog::new();
    let folder = tempfile::tempdir().unwrap();
    let log = folder.path().join("log");
    let file = folder.path().join("night.tar");
    replaced.write_log(true, &log);
    let fingerprint = replaced.fixture.fingerprint();
    save(&replaced.fixture, &log, &file).unwrap();
    let first_bundle = folder.path().join("first");
    let presigned_bundle = folder.path().join("waiting");
    write_folder(&replaced.fixture.bundle(), &first_bundle).unwrap();
    write_folder(&replaced.bundle, &presigned_bundle).unwrap();
    let path = |path: &Path| path.to_str().unwrap().to_owned();
    let log = path(&log);
    let file = path(&file);
    let fingerprint = fingerprint.to_string();
    for command_line in [["backup", "verify", &file], ["log", "verify", &log]] {
        let [command, verb, target] = command_line;
        for kept_bundle in [
            None,
            Some(path(&first_bundle)),
            Some(path(&presigned_bundle)),
        ] {
            let mut words = vec![command, verb];
            words.extend((command == "log").then_some("--from"));
            words.extend([target, "--fingerprint", &fingerprint]);
            if let Some(kept_bundle) = &kept_bundle {
                words.extend(["--bundle", kept_bundle]);
            }
            let (code, output) = run_json(&words);
            assert_eq!(
                (code, &output["manifest"]),
                (0, &3.into()),
                "{words:?}: {output}"
            );
        }
    }
    // With the fingerprint of another election, the backup is refused.
    let other = Fixture::small().fingerprint().to_string();
    let (code, output) = run_json(&["backup", "verify", &file, "--fingerprint", &other]);
    assert_eq!(code, 10, "{output}");
    assert!(
        output["error"]
            .as_str()
            .unwrap()
            .contains("another election")
    );
}

/// A mirror has only the tiles. If the bundle is older than the newest version in the log, the log cannot be verified.
/// The message must not blame the log.
#[test]
fn a_bundle_that_is_older_than_the_log_is_called_old() {
    let replaced = ReplacedNodeLog::new();
    let folder = tempfile::tempdir().unwrap();
    let log = folder.path().join("log");
    let first_bundle = folder.path().join("first");
    replaced.write_log(true, &log);
    std::fs::remove_dir_all(log.join("bundle")).unwrap();
    write_folder(&replaced.fixture.bundle(), &first_bundle).unwrap();
    let log = log.to_str().unwrap();
    let first_bundle = first_bundle.to_str().unwrap();
    let (code, output) = run_json(&["log", "verify", "--from", log, "--bundle", first_bundle]);
    assert_eq!(code, 11, "{output}");
    assert!(
        output["why"][0].as_str().unwrap().contains("newer"),
        "{output}"
    );
}

/// The leaves show where each version took effect, and the rules decide whether that was allowed. A successor that was
/// not activated by two administrators makes the log invalid.
#[test]
fn a_successor_that_nobody_activated_refutes_the_log() {
    let replaced = ReplacedNodeLog::new();
    let folder = tempfile::tempdir().unwrap();
    replaced.write_log(false, folder.path());
    let log = Folder::at(folder.path());
    let (bundle, election) =
        folder_bundle::open(&log, Some(replaced.fixture.fingerprint())).unwrap();
    let error = verify(&log, &bundle, &election).unwrap_err();
    let VerifyError::RulesBroken { source, .. } = &error else {
        panic!("{error:?}")
    };
    let message = source.to_string();
    assert!(message.starts_with("leaf 3: "), "{message}");
}
