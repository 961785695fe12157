//! A backup is restored byte for byte, or refused with the name of its damaged part.

use std::path::{Path, PathBuf};

use admin::auditor::backup::{Damage, Inventory, ReadError, read, write};
use admin::auditor::log::folder::Folder;
use admin::auditor::log::folder_bundle;
use admin::auditor::log::verify::verify;
use cluster_client::CliResult;
use testkit::Fixture;
use tlog::{TreeSize, UnixSeconds};

use crate::log::made::{fixture, write_log};
use crate::log::verify::files;
use crate::tally;

/// Creates a log with this many leaves and a backup of it, in one folder.
fn log_with_backup(fixture: &Fixture, leaves: u64) -> (tempfile::TempDir, PathBuf, Inventory) {
    let folder = tempfile::tempdir().unwrap();
    let log = folder.path().join("log");
    write_log(fixture, leaves, &log);
    let file = folder.path().join("night.tar");
    let inventory = save(fixture, &log, &file).unwrap();
    (folder, file, inventory)
}

pub(crate) fn save(fixture: &Fixture, log: &Path, file: &Path) -> CliResult<Inventory> {
    let folder = Folder::in_memory(log);
    for path in files(log) {
        let name = path.strip_prefix(log).unwrap().to_str().unwrap();
        folder.write(name, &std::fs::read(&path).unwrap()).unwrap();
    }
    write(
        &folder,
        fixture.fingerprint(),
        UnixSeconds::new(1_800_000_000),
        file,
    )
}

/// Reads a damaged backup. Returns the damaged part and the kind of damage.
fn damage_of(file: &Path) -> (String, Damage) {
    match read(file, None).unwrap_err() {
        ReadError::Damaged { part, damage } => (part, damage),
        ReadError::Disk(error) => panic!("{error}"),
    }
}

#[test]
fn backup_reads_back_and_its_log_verifies() {
    let fixture = fixture(20);
    let (folder, file, inventory) = log_with_backup(&fixture, 300);
    let copy = Folder::in_memory(&file);
    let read = read(&file, Some(&copy)).unwrap();
    assert_eq!(read, inventory);
    assert_eq!(read.leaf_count, TreeSize::new(300));
    for item in &inventory.files {
        assert_eq!(
            copy.read(&item.path).unwrap(),
            std::fs::read(folder.path().join("log").join(&item.path)).unwrap(),
            "{}",
            item.path
        );
    }
    let (bundle, election) = folder_bundle::open(&copy, Some(fixture.fingerprint())).unwrap();
    let verified = verify(&copy, &bundle, &election).unwrap();
    assert_eq!(verified.root, inventory.root);
}

/// The file is a standard tar archive, so other programs can unpack it.
#[test]
fn another_program_unpacks_it() {
    let fixture = fixture(8);
    let (folder, file, inventory) = log_with_backup(&fixture, 9);
    let out = folder.path().join("out");
    std::fs::create_dir(&out).unwrap();
    let tar = std::process::Command::new("tar")
        .arg("-xf")
        .arg(&file)
        .arg("-C")
        .arg(&out)
        .status()
        .unwrap();
    assert!(tar.success());
    let text = std::fs::read_to_string(out.join("inventory")).unwrap();
    assert_eq!(Inventory::parse(&text), Some(inventory));
    let leaves = Folder::at(&out).leaves().unwrap();
    assert_eq!(leaves.len(), 9);
}

/// Programs that transfer backups may compress them.
#[test]
fn one_that_was_compressed_since_is_what_was_saved() {
    let fixture = fixture(20);
    let (_folder, file, inventory) = log_with_backup(&fixture, 300);
    let gzip = |file: &Path| {
        let status = std::process::Command::new("gzip").arg(file).status();
        assert!(status.unwrap().success());
        PathBuf::from(format!("{}.gz", file.display()))
    };
    let compressed = gzip(&file);
    assert_eq!(read(&compressed, None).unwrap(), inventory);
    // A truncated or changed compressed file is refused as well.
    let original_bytes = std::fs::read(&compressed).unwrap();
    std::fs::write(&file, &original_bytes[..original_bytes.len() / 2]).unwrap();
    assert_eq!(damage_of(&file).1, Damage::Truncated);
    let mut flipped = original_bytes;
    let middle = flipped.len() / 2;
    flipped[middle] ^= 1;
    std::fs::write(&file, flipped).unwrap();
    damage_of(&file);
}

/// Flips one bit in every byte of the first blocks, and in a sample of the other bytes.
#[test]
fn a_flipped_bit_anywhere_is_refused_by_name() {
    let fixture = fixture(8);
    let (folder, file, inventory) = log_with_backup(&fixture, 300);
    let original_bytes = std::fs::read(&file).unwrap();
    let bad = folder.path().join("bad.tar");
    let names: Vec<String> = std::iter::once("inventory".to_owned())
        .chain(inventory.files.iter().map(|item| item.path.clone()))
        .chain(std::iter::once("end".to_owned()))
        .map(|name| format!("`{name}`"))
        .collect();
    let sample = (0..1536)
        .chain((1536..original_bytes.len()).step_by(397))
        .chain(original_bytes.len() - 1024..original_bytes.len());
    let mut parts_hit = std::collections::BTreeSet::new();
    let mut flips = 0;
    for byte in sample {
        let mut flipped = original_bytes.clone();
        flipped[byte] ^= 1 << (byte % 8);
        std::fs::write(&bad, &flipped).unwrap();
        let (part, _) = damage_of(&bad);
        assert!(names.contains(&part), "byte {byte}: {part}");
        parts_hit.insert(part);
        flips += 1;
    }
    assert!(
        parts_hit.len() > 4,
        "the sample met too few parts of the file: {parts_hit:?}"
    );
    println!(
        "{{\"backup_bytes\":{},\"flips\":{flips},\"parts_hit\":{}}}",
        original_bytes.len(),
        parts_hit.len()
    );
}

#[test]
fn a_cut_anywhere_is_refused_and_so_is_a_tail() {
    let fixture = fixture(8);
    let (folder, file, _) = log_with_backup(&fixture, 12);
    let original_bytes = std::fs::read(&file).unwrap();
    let bad = folder.path().join("bad.tar");
    for length in (0..original_bytes.len())
        .step_by(211)
        .chain([original_bytes.len() - 1])
    {
        std::fs::write(&bad, &original_bytes[..length]).unwrap();
        let (part, damage) = damage_of(&bad);
        assert_eq!(damage, Damage::Truncated, "{length} bytes: {part}");
    }
    let mut longer_bytes = original_bytes;
    longer_bytes.push(0);
    std::fs::write(&bad, longer_bytes).unwrap();
    assert_eq!(damage_of(&bad), ("`end`".to_owned(), Damage::TrailingBytes));
}

/// Each kind of damage has its own message: damage to a header differs from damage to the content.
#[test]
fn the_damage_is_said_as_what_it_is() {
    let fixture = fixture(8);
    let (folder, file, inventory) = log_with_backup(&fixture, 12);
    let original_bytes = std::fs::read(&file).unwrap();
    let bad = folder.path().join("bad.tar");
    let inventory_blocks = inventory.text().len().div_ceil(512) + 1;
    let header_start = inventory_blocks * 512;
    let name = format!("`{}`", inventory.files[0].path);
    let padding_start =
        header_start + 512 + usize::try_from(inventory.files[0].byte_count).unwrap();
    for (byte, damage) in [
        (header_start + 300, Damage::Header),
        (header_start + 512, Damage::Contents),
        (padding_start, Damage::Padding),
    ] {
        let mut flipped = original_bytes.clone();
        flipped[byte] ^= 1;
        std::fs::write(&bad, &flipped).unwrap();
        assert_eq!(damage_of(&bad), (name.clone(), damage));
    }
}

#[test]
fn backup_verify_ends_with_10_only_for_signed_content() {
    let fixture = fixture(8);
    let (folder, file, inventory) = log_with_backup(&fixture, 12);
    let original_bytes = std::fs::read(&file).unwrap();
    let flip = |byte: usize| {
        let mut flipped = original_bytes.clone();
        flipped[byte] ^= 1;
        flipped
    };
    let header_of = |path: &str| {
        let name = format!("{path}\0");
        let mut blocks = original_bytes.chunks(512);
        let block = blocks.position(|it| it.starts_with(name.as_bytes()));
        block.unwrap() * 512
    };
    let last_tile = &inventory.files.last().unwrap().path;
    for (bytes, code) in [
        (flip(header_of("checkpoint") + 512), 10),
        (flip(header_of(last_tile) + 512), 10),
        (flip(header_of("checkpoint") + 300), 11),
        (flip(header_of("README.txt") + 512), 11),
        (flip(header_of("inventory") + 512), 11),
        (original_bytes[..original_bytes.len() / 2].to_vec(), 11),
        ([original_bytes.as_slice(), &[0]].concat(), 11),
    ] {
        std::fs::write(folder.path().join("bad.tar"), bytes).unwrap();
        let tally = tally().without_variables().folder(folder.path());
        let refused = tally.arg_line("backup verify bad.tar").run().exits(code);
        assert!(refused.stderr.contains("is damaged"), "{refused:?}");
    }
}

#[test]
fn a_file_that_is_there_is_not_written_over() {
    let fixture = fixture(8);
    let (folder, file, _) = log_with_backup(&fixture, 9);
    let before = std::fs::read(&file).unwrap();
    let second_save = save(&fixture, &folder.path().join("log"), &file);
    assert!(second_save.unwrap_err().to_string().contains("exists"));
    assert_eq!(std::fs::read(&file).unwrap(), before);
}

/// A folder `backups` whose names are not in the order of the leaves. `b.tar` is the longest, but cut short.
fn folder_of_backups(fixture: &Fixture) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    let backups = folder.path().join("backups");
    std::fs::create_dir(&backups).unwrap();
    for (name, leaves) in [("a.tar", 12), ("b.tar", 15), ("c.tar", 9)] {
        let (_log, file, _) = log_with_backup(fixture, leaves);
        let mut bytes = std::fs::read(file).unwrap();
        if name == "b.tar" {
            bytes.truncate(bytes.len() / 2);
        }
        std::fs::write(backups.join(name), bytes).unwrap();
    }
    for other in ["checkpoints.json", "._a.tar"] {
        std::fs::write(backups.join(other), "no backup").unwrap();
    }
    folder
}

#[test]
fn restore_takes_the_best_valid_backup_of_a_folder_without_a_temporary_copy() {
    let fixture = fixture(8);
    let folder = folder_of_backups(&fixture);
    let tally = || {
        let tally = tally().without_variables().folder(folder.path());
        tally.variable("TMPDIR", folder.path().join("missing"))
    };
    let restore = |out: &str| tally().arg_line("backup restore backups --out").arg(out);
    let restored = restore("copy").run().exits(0);
    assert!(
        restored.stdout.contains("unpacked `backups/a.tar`"),
        "{restored:?}"
    );
    assert!(
        restored.stderr.contains("`backups/b.tar` is damaged"),
        "{restored:?}"
    );
    assert_eq!(restored.stderr.matches("passed over").count(), 1);
    assert_eq!(
        Folder::at(folder.path().join("copy"))
            .leaves()
            .unwrap()
            .len(),
        12
    );
    let fingerprint = format!("--fingerprint {}", fixture.fingerprint());
    let verify = tally().arg_line("backup verify backups/a.tar");
    verify.arg_line(&fingerprint).run().exits(0);

    let (_log, foreign, _) = log_with_backup(&crate::log::made::fixture(9), 20);
    std::fs::copy(foreign, folder.path().join("backups/d.tar")).unwrap();
    let refused = restore("second").run().exits(2);
    assert!(refused.stderr.contains("several elections"), "{refused:?}");
    let json = restore("second").arg_line(&fingerprint).arg("--json");
    let json = json.run().exits(0).only_json();
    assert_eq!(json["backup"]["file"], "backups/a.tar");
    assert_eq!(json["passed_over"].as_array().unwrap().len(), 2);

    for name in ["a.tar", "c.tar", "d.tar"] {
        std::fs::remove_file(folder.path().join("backups").join(name)).unwrap();
    }
    let refused = restore("third").run().exits(11);
    assert!(
        refused.stderr.contains("has no valid backup"),
        "{refused:?}"
    );
    assert!(!folder.path().join("third").exists());
}
