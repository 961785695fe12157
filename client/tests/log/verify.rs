//! Verifies a log from the files of its folder alone.

use std::path::{Path, PathBuf};

use admin::auditor::log::folder::{CHECKPOINT_FILE, Folder};
use admin::auditor::log::folder_bundle;
use admin::auditor::log::hashes::HashTree;
use admin::auditor::log::verify::{ValidLog, VerifyError, verify};
use ledger::{Command, Memory, UnixMillis, View, apply};
use receipt::leaf::{Close, Role, StatedReason};
use receipt::{Leaf, UnverifiedReceipt};
use testkit::{Fixture, Person};
use tlog::{InclusionProof, LeafIndex, TreeSize};

use crate::log::made::{Writer, fixture, for_each_leaf, write_log};
use crate::tally;

fn verify_folder(path: &Path, fixture: &Fixture) -> Result<ValidLog, VerifyError> {
    let folder = Folder::at(path);
    let (bundle, election) = folder_bundle::open(&folder, Some(fixture.fingerprint()))?;
    verify(&folder, &bundle, &election)
}

/// Replays these leaves in memory. Returns the state, and all its leaves, including the derived ones.
fn replay_entries(fixture: &Fixture, entries: &[Vec<u8>]) -> (Memory, Vec<Vec<u8>>) {
    let mut state = Memory::new();
    for (index, entry) in entries.iter().enumerate() {
        let at = UnixMillis::default();
        let command = match index {
            0 => Command::manifest(at, entry.clone(), fixture.files.clone()),
            _ => Command::note(at, entry.clone()),
        };
        let (outcome, changes) = apply(&state, &command).unwrap();
        assert!(outcome.leaf().is_some(), "{outcome:?}");
        state.absorb(changes);
    }
    let view = View::new(&state);
    let size = view.tree_size().unwrap().get();
    let leaf = |index| view.leaf(LeafIndex::new(index)).unwrap().unwrap();
    let all = (0..size).map(leaf).collect();
    (state, all)
}

fn entries(fixture: &Fixture, count: u64) -> Vec<Vec<u8>> {
    let mut entries = Vec::new();
    for_each_leaf(fixture, count, |entry| entries.push(entry.to_vec()));
    entries
}

fn write(fixture: &Fixture, entries: &[Vec<u8>], path: &Path) {
    let mut writer = Writer::at(path);
    for entry in entries {
        writer.push(entry);
    }
    writer.finish(fixture);
}

/// The end of the night, signed by two publishers. The totals are derived afterwards.
fn close(fixture: &Fixture) -> Vec<u8> {
    let close = Close {
        header: fixture.header("close"),
        reason: StatedReason::parse("every unit has reported").unwrap(),
    };
    let publishers = [1, 2].map(|number| Person::Staff(Role::Publisher, number));
    fixture
        .sign(&Leaf::Close(close), &publishers)
        .bytes()
        .to_vec()
}

/// 20 units with 35 reports each, and the totals after the end of the night. Verifying the files must give the same
/// state as a replay in memory.
#[test]
fn a_night_in_files_is_the_night_in_memory() {
    let fixture = fixture(20);
    let mut notes = entries(&fixture, 700);
    notes.push(close(&fixture));
    let (memory, all) = replay_entries(&fixture, &notes);
    assert!(all.len() > notes.len(), "no totals were derived");
    let folder = tempfile::tempdir().unwrap();
    write(&fixture, &all, folder.path());
    let verified = verify_folder(folder.path(), &fixture).unwrap();
    let view = View::new(&memory);
    assert_eq!(verified.root, view.root().unwrap());
    assert_eq!(
        verified.reported_units,
        view.precinct_counts().unwrap().reported
    );
    assert_eq!(
        verified.units_under_review,
        view.precinct_counts().unwrap().held
    );
    let results = view.results(caucus::Basis::Reported).unwrap().unwrap();
    assert_eq!(verified.statewide, results.statewide);
    assert!(!verified.statewide.is_empty());
}

/// If the nodes cosigned totals that do not follow from the leaves, the log is refused.
#[test]
fn totals_that_do_not_follow_are_refused() {
    let fixture = fixture(20);
    let mut notes = entries(&fixture, 21);
    notes.push(close(&fixture));
    let (_, mut all) = replay_entries(&fixture, &notes);
    let last = all.last_mut().unwrap();
    let text = String::from_utf8(last.clone()).unwrap();
    let at = text.rfind(|c: char| c.is_ascii_digit()).unwrap();
    last[at] = if last[at] == b'1' { b'2' } else { b'1' };
    let folder = tempfile::tempdir().unwrap();
    write(&fixture, &all, folder.path());
    let error = verify_folder(folder.path(), &fixture).unwrap_err();
    assert!(
        matches!(error, VerifyError::RulesBroken { .. }),
        "{error:?}"
    );
}

/// A fault before the new leaf is still found, so the leaf cannot hide it.
#[test]
fn verify_asks_for_an_update_at_a_leaf_of_an_invented_kind() {
    let fixture = fixture(20);
    let genesis = tlog::b64::encode_hash(&fixture.genesis());
    let election = &fixture.election;
    let text = format!(
        "precinct-tally/coin-toss/v1\nelection {election}\ngenesis {genesis}\nside heads\n"
    );
    let mut all = entries(&fixture, 8);
    all.push(text.into_bytes());
    let folder = tempfile::tempdir().unwrap();
    write(&fixture, &all, folder.path());
    let mut tree = HashTree::new();
    for entry in &all {
        tree.push(tlog::leaf_hash(entry));
    }
    let signed = Folder::at(folder.path()).checkpoint().unwrap().unwrap();
    let hashes = vec![tree.root_at(TreeSize::new(8)).unwrap()];
    let proof = InclusionProof { hashes };
    let receipt = UnverifiedReceipt::build(all[8].clone(), LeafIndex::new(8), proof, signed);
    std::fs::write(
        folder.path().join("bundle/coin-toss.receipt"),
        receipt.to_bytes(),
    )
    .unwrap();

    let verify = tally().arg_line("log verify --from").arg(folder.path());
    let text = verify.run().exits(11).stderr;
    assert!(
        text.contains("leaf 8 is of the kind `coin-toss/v1`"),
        "{text}"
    );
    assert!(text.contains("update this program"), "{text}");

    change_a_figure(&mut all[3]);
    let folder = tempfile::tempdir().unwrap();
    write(&fixture, &all, folder.path());
    let error = verify_folder(folder.path(), &fixture).unwrap_err();
    assert!(
        matches!(error, VerifyError::RulesBroken { .. }),
        "{error:?}"
    );
}

/// Adds one to a digit of the first suitable number in a report's votes.
fn change_a_figure(report: &mut [u8]) {
    let text = String::from_utf8(report.to_vec()).unwrap();
    let (before, votes) = text.split_once("\nvotes ").unwrap();
    let mut numbers = votes.match_indices(' ').map(|(space, _)| space + 1);
    let is_low = |at: &usize| matches!(votes.as_bytes()[*at], b'1'..=b'8');
    let digit = numbers.find(is_low).unwrap();
    report[before.len() + "\nvotes ".len() + digit] += 1;
}

/// Changes a few bits of the signature. It remains a valid line of base64.
fn change_the_signature(report: &mut [u8]) {
    let offset = report.len() - 20;
    report[offset] = if report[offset] == b'A' { b'B' } else { b'A' };
}

/// A majority of nodes cosigned a report with changed figures or a changed signature. The log is refused, and the
/// message names the file with the leaf.
#[test]
fn a_leaf_that_nobody_signed_is_refused_although_it_was_cosigned() {
    let fixture = fixture(20);
    for change in [change_a_figure, change_the_signature] {
        let mut all = entries(&fixture, 300);
        change(&mut all[280]);
        let folder = tempfile::tempdir().unwrap();
        write(&fixture, &all, folder.path());
        let error = verify_folder(folder.path(), &fixture).unwrap_err();
        let VerifyError::RulesBroken { file, source } = &error else {
            panic!("{error:?}")
        };
        assert_eq!(file, "tile/entries/001.p/44");
        let message = source.to_string();
        let expected = format!("leaf 280: {}", caucus::Refusal::BadSignature);
        assert_eq!(message, expected);
    }
}

pub(crate) fn files(path: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(path).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(files(&path));
        } else {
            found.push(path);
        }
    }
    found.sort();
    found
}

/// Tests every file that is needed for the verification, once with a changed byte and once without the file. 700 leaves
/// have three files of entries, three tiles of leaf hashes and one tile above them.
#[test]
fn a_byte_changed_in_any_file_is_refused_and_the_file_named() {
    let fixture = fixture(20);
    let folder = tempfile::tempdir().unwrap();
    write_log(&fixture, 700, folder.path());
    verify_folder(folder.path(), &fixture).unwrap();
    let mut files_checked = 0;
    for path in files(folder.path()) {
        let name = path
            .strip_prefix(folder.path())
            .unwrap()
            .display()
            .to_string();
        if name == "README.txt" || name == "index.html" {
            continue;
        }
        files_checked += 1;
        let bytes = std::fs::read(&path).unwrap();
        let last = bytes.len() - 1;
        for at in [0, last / 3, last / 2, last] {
            let mut changed = bytes.clone();
            changed[at] ^= 1;
            std::fs::write(&path, changed).unwrap();
            let error = verify_folder(folder.path(), &fixture)
                .expect_err(&name)
                .to_string();
            assert!(
                error.contains(&format!("`{name}`")),
                "{name} at {at}: {error}"
            );
        }
        if !name.starts_with("bundle/") {
            std::fs::remove_file(&path).unwrap();
            let error = verify_folder(folder.path(), &fixture)
                .expect_err(&name)
                .to_string();
            let names_file = error.contains(&format!("`{name}`")) || name == CHECKPOINT_FILE;
            assert!(names_file, "{name} gone: {error}");
        }
        std::fs::write(&path, bytes).unwrap();
    }
    // The checkpoint, 3 + 3 + 1 files of the log, and 7 of the bundle.
    assert_eq!(files_checked, 15, "{:?}", files(folder.path()));
    verify_folder(folder.path(), &fixture).unwrap();
}

/// With just enough cosignatures, every byte of the checkpoint matters.
#[test]
fn no_byte_of_the_checkpoint_can_change() {
    let fixture = fixture(20);
    let folder = tempfile::tempdir().unwrap();
    write_log(&fixture, 40, folder.path());
    let path = folder.path().join(CHECKPOINT_FILE);
    let bytes = std::fs::read(&path).unwrap();
    for at in 0..bytes.len() {
        let mut changed = bytes.clone();
        changed[at] ^= 1;
        std::fs::write(&path, changed).unwrap();
        assert!(verify_folder(folder.path(), &fixture).is_err(), "byte {at}");
    }
}

#[test]
fn another_election_is_refused_by_its_fingerprint() {
    let fixture = fixture(20);
    let folder = tempfile::tempdir().unwrap();
    write_log(&fixture, 40, folder.path());
    let error = verify_folder(folder.path(), &Fixture::small()).unwrap_err();
    assert!(matches!(error, VerifyError::Bundle(_)), "{error:?}");
}
