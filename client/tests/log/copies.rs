//! What computers do to an archive on its way is no forgery, but a change of its signed content still is.

use std::fs;
use std::path::Path;

use testkit::Fixture;

use crate::log::made::{Writer, fixture, for_each_leaf, write_log};
use crate::log::serve::{START_PAGE_FILE, ZONE_FAULT_FILE, serve};
use crate::log::verify::files;
use crate::tally;

/// Two files of leaves, with corrections that make the verifier read earlier leaves again.
const LEAVES: u64 = 300;

fn archive() -> (Fixture, tempfile::TempDir) {
    let fixture = fixture(20);
    let folder = tempfile::tempdir().unwrap();
    write_log(&fixture, LEAVES, folder.path());
    (fixture, folder)
}

/// Runs `tally log verify`, expects this exit code, and returns all that it printed.
fn verify(from: &str, fixture: &Fixture, exit: i32) -> String {
    let fingerprint = fixture.fingerprint();
    let line = format!("log verify --fingerprint {fingerprint} --from");
    tally()
        .arg_line(&line)
        .arg(from)
        .run()
        .exits(exit)
        .printed()
}

#[test]
fn verify_names_what_a_valid_log_does_not_prove() {
    let (fixture, folder) = archive();
    let path = folder.path().to_str().unwrap();
    fs::create_dir_all(folder.path().join("results")).unwrap();
    fs::create_dir(folder.path().join(".unfinished")).unwrap();
    let text = verify(path, &fixture, 0);
    assert!(text.contains("not checked: the pages and files"), "{text}");
    assert!(text.contains("the archive is unfinished"), "{text}");

    let other_folder = tempfile::tempdir().unwrap();
    let bundle = other_folder.path().join("bundle");
    fs::rename(folder.path().join("bundle"), &bundle).unwrap();
    let command = tally().arg_line("log verify --from").arg(path);
    let text = command.arg("--bundle").arg(bundle).run().printed();
    assert!(text.contains("the archive has no bundle"), "{text}");
}

fn add_files(archive: &Path) {
    let bundle = archive.join("bundle");
    for folder in [archive, &bundle, &archive.join("tile/entries")] {
        fs::create_dir(folder.join("@eaDir")).unwrap();
        for name in [
            ".DS_Store",
            "._manifest-1.note",
            "._manifest-1.receipt",
            "Thumbs.db",
            "desktop.ini",
            "manifest-1.note:Zone.Identifier",
        ] {
            fs::write(folder.join(name), b"\0\x05\x16\x07Mac OS X").unwrap();
        }
    }
    std::os::unix::fs::symlink("missing", bundle.join(".#roster.txt")).unwrap();
    for (name, copy) in [
        ("manifest-1.note", "manifest-1 (1).note"),
        ("manifest-1.receipt", "manifest-1 - Copy.receipt"),
    ] {
        fs::copy(bundle.join(name), bundle.join(copy)).unwrap();
    }
}

/// Git leaves a file alone if it has a carriage return already.
fn change_line_ends(archive: &Path) {
    for file in files(archive) {
        let bytes = fs::read(&file).unwrap();
        if !bytes.windows(2).any(|pair| pair == b"\r\n") {
            let lines: Vec<&[u8]> = bytes.split(|byte| *byte == b'\n').collect();
            fs::write(file, lines.join(b"\r\n".as_slice())).unwrap();
        }
    }
}

fn replace_in(file: &Path, old: &[u8], new: &[u8]) {
    let mut bytes = fs::read(file).unwrap();
    let at = bytes.windows(old.len()).position(|it| it == old).unwrap();
    bytes.splice(at..at + old.len(), new.iter().copied());
    fs::write(file, bytes).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_says_the_same_of_a_copy_with_added_files_and_other_line_ends() {
    let (fixture, folder) = archive();
    let path = folder.path().to_str().unwrap();
    let expected = verify(path, &fixture, 0);
    let server = serve(folder.path()).await;
    for change in [change_line_ends, add_files] {
        change(folder.path());
        assert_eq!(verify(path, &fixture, 0), expected);
        assert_eq!(verify(&server.url, &fixture, 0), expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_refuses_changed_content_in_such_a_copy() {
    let (fixture, folder) = archive();
    change_line_ends(folder.path());
    add_files(folder.path());
    let server = serve(folder.path()).await;
    for (name, old, new) in [
        ("checkpoint", "\n300\r", "\n3x0\r"),
        ("bundle/roster.txt", "unit ", "unit x"),
        ("tile/entries/001.p/44", "\nvotes ", "\nvoted "),
    ] {
        let file = folder.path().join(name);
        let original_bytes = fs::read(&file).unwrap();
        replace_in(&file, old.as_bytes(), new.as_bytes());
        let text = verify(folder.path().to_str().unwrap(), &fixture, 10);
        assert!(text.contains(&format!("`{name}`")), "{text}");
        verify(&server.url, &fixture, 10);
        fs::write(file, original_bytes).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_reads_a_pasted_address_on_a_host_with_a_start_page() {
    let (fixture, folder) = archive();
    let server = serve(folder.path()).await;
    fs::write(folder.path().join(START_PAGE_FILE), "\n<!DOCTYPE html>\n").unwrap();
    for end in ["", "/", "/index.html", "/index.html?lang=es#polk"] {
        verify(&format!("{}{end}", server.url), &fixture, 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_does_not_call_a_wrong_address_or_a_partial_upload_invalid() {
    let (fixture, folder) = archive();
    let server = serve(folder.path()).await;
    let text = verify(&format!("{}/elsewhere", server.url), &fixture, 3);
    assert!(text.contains("not have `bundle/manifest-1.note`"), "{text}");
    fs::remove_file(folder.path().join("tile/entries/000")).unwrap();
    let text = verify(&server.url, &fixture, 3);
    assert!(text.contains("not have `tile/entries/000`"), "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_does_not_call_a_missing_or_short_file_invalid() {
    let (fixture, folder) = archive();
    let path = folder.path().to_str().unwrap();
    let server = serve(folder.path()).await;
    for (name, length) in [
        ("checkpoint", 0),
        ("bundle/roster.txt", 10),
        ("bundle/roll.txt", 0),
        ("bundle/policy.receipt.txt", 2),
        ("tile/entries/000", 20_000),
    ] {
        let file = folder.path().join(name);
        let original_bytes = fs::read(&file).unwrap();
        fs::write(&file, &original_bytes[..length]).unwrap();
        let text = verify(path, &fixture, 11);
        assert!(text.contains(&format!("`{name}` is cut short")), "{text}");
        verify(&server.url, &fixture, 3);
        fs::remove_file(&file).unwrap();
        let text = verify(path, &fixture, 11);
        assert!(text.contains(name) && !text.contains("try again"), "{text}");
        fs::write(file, original_bytes).unwrap();
    }
    let text = verify(&format!("{path}/nowhere"), &fixture, 2);
    assert!(text.contains("cannot read"), "{text}");
}

#[test]
fn verify_refuses_a_changed_size_and_a_longer_entry() {
    let (fixture, folder) = archive();
    for (name, old, new) in [
        ("checkpoint", "\n300\n", "\n301\n"),
        ("checkpoint", "\n300\n", "\n3000000000000000\n"),
        ("tile/entries/001.p/44", "\nvotes ", "\nvotes 1"),
    ] {
        let file = folder.path().join(name);
        let original_bytes = fs::read(&file).unwrap();
        replace_in(&file, old.as_bytes(), new.as_bytes());
        let text = verify(folder.path().to_str().unwrap(), &fixture, 10);
        assert!(text.contains(&format!("`{name}`")), "{text}");
        fs::write(file, original_bytes).unwrap();
    }
}

#[test]
fn verify_notices_an_early_archive_over_a_later_one() {
    let (fixture, folder) = archive();
    for leaves in [280, 256, 40] {
        write_log(&fixture, leaves, folder.path());
        let text = verify(folder.path().to_str().unwrap(), &fixture, 11);
        assert!(
            text.contains("has later entries than its checkpoint"),
            "{text}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_makes_no_temporary_copy_of_a_log_from_the_network() {
    let (fixture, folder) = archive();
    let server = serve(folder.path()).await;
    let line = format!(
        "log verify --fingerprint {} --from {}",
        fixture.fingerprint(),
        server.url
    );
    let tally = tally().variable("TMPDIR", folder.path().join("missing"));
    tally.arg_line(&line).run().exits(0);
}

#[tokio::test(flavor = "multi_thread")]
async fn statement_and_archive_fail_if_the_request_for_the_zone_fails() {
    let fixture = fixture(20);
    let [source, work] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    write_log(&fixture, 10, source.path());
    let server = serve(source.path()).await;
    let run = |command: &str, exit: i32| {
        let fingerprint = fixture.fingerprint();
        let line = format!(
            "{command} --fingerprint {fingerprint} --from {}",
            server.url
        );
        let program = tally().folder(work.path()).arg_line(&line);
        program.run().exits(exit).stderr
    };
    fs::write(source.path().join(ZONE_FAULT_FILE), "").unwrap();
    let text = run("statement", 3);
    assert!(text.contains("give --time-zone"), "{text}");
    assert!(!work.path().join("statement.pdf").exists());
    run("statement --time-zone America/Chicago", 0);
    let text = run("log archive copy", 3);
    assert!(text.contains("time zone"), "{text}");

    // The server answers now, and has no zone.
    fs::remove_file(source.path().join(ZONE_FAULT_FILE)).unwrap();
    run("log archive copy", 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn archive_keeps_the_log_and_fails_if_it_cannot_write_its_first_page() {
    let fixture = fixture(20);
    let [source, copy] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let mut writer = Writer::at(source.path());
    for_each_leaf(&fixture, 5, |entry| writer.push(entry));
    writer.push(b"no results follow from this leaf\n");
    writer.finish(&fixture);
    let server = serve(source.path()).await;
    let line = format!(
        "log archive --fingerprint {} --from {}",
        fixture.fingerprint(),
        server.url
    );
    let archive = tally().arg_line(&line).arg(copy.path());
    let text = archive.run().exits(1).stderr;
    assert!(text.contains("the results page was not written"), "{text}");
    assert!(copy.path().join("checkpoint").exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn archive_names_the_files_that_it_replaces() {
    let fixture = fixture(20);
    let [source, copy] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let server = serve(source.path()).await;
    let line = format!(
        "log archive --fingerprint {} --from {}",
        fixture.fingerprint(),
        server.url
    );
    let archive = || {
        tally()
            .arg_line(&line)
            .arg(copy.path())
            .run()
            .exits(0)
            .stderr
    };
    for leaves in [10, 10, 15] {
        write_log(&fixture, leaves, source.path());
        let text = archive();
        assert!(!text.contains("replaced"), "{text}");
    }
    fs::write(copy.path().join("results/press.csv"), "forged").unwrap();
    fs::remove_file(copy.path().join("bundle/roll.txt")).unwrap();
    let text = archive();
    assert!(
        text.contains("replaced: `bundle/roll.txt` and `results/press.csv`\n"),
        "{text}"
    );

    write_log(&fixture, 20, source.path());
    fs::write(copy.path().join("bundle/roster.txt"), "forged\n").unwrap();
    let text = archive();
    assert!(text.contains("replaced: `bundle/roster.txt`\n"), "{text}");
}
