//! A backup is restored byte for byte, or refused with the name of its damaged part.

use std::path::{Path, PathBuf};

use admin::auditor::backup::{
    BackupFacts, Damage, FileRetention, Inventory, ReadError, WriteError, read, write,
};
use admin::auditor::log::folder::Folder;
use admin::auditor::log::folder_bundle;
use admin::auditor::log::verify::{verify, verify_checkpoint};
use testkit::Fixture;
use tlog::{TreeSize, UnixSeconds};

use crate::log::made::{election, fixture, write_log};

/// Creates a log with this many leaves and a backup of it, in one folder.
fn log_with_backup(fixture: &Fixture, leaves: u64) -> (tempfile::TempDir, PathBuf, Inventory) {
    let folder = tempfile::tempdir().unwrap();
    let log = folder.path().join("log");
    write_log(fixture, leaves, &log);
    let file = folder.path().join("night.tar");
    let inventory = save(fixture, &log, &file).unwrap();
    (folder, file, inventory)
}

fn save(fixture: &Fixture, log: &Path, file: &Path) -> Result<Inventory, WriteError> {
    let signed = Folder::at(log).checkpoint().unwrap().unwrap();
    let election = election(fixture);
    let cosignatures = verify_checkpoint(&signed, &election).unwrap();
    let facts = BackupFacts {
        election: &election,
        checkpoint: signed.checkpoint(),
        cosignatures: &cosignatures,
        taken_at: UnixSeconds::new(1_800_000_000),
    };
    write(log, file, &facts)
}

/// Reads a damaged backup. Returns the damaged part and the kind of damage.
fn damage_of(file: &Path) -> (String, Damage) {
    match read(file, FileRetention::Discard).unwrap_err() {
        ReadError::Damaged { part, damage } => (part, damage),
        error @ (ReadError::Disk(_) | ReadError::Unpack(_)) => panic!("{error}"),
    }
}

#[test]
fn backup_reads_back_and_its_log_verifies() {
    let fixture = fixture(20);
    let (folder, file, inventory) = log_with_backup(&fixture, 300);
    let out = folder.path().join("out");
    let read = read(&file, FileRetention::Write(&out)).unwrap();
    assert_eq!(read, inventory);
    assert_eq!(read.size, TreeSize::new(300));
    for item in &inventory.files {
        assert_eq!(
            std::fs::read(out.join(&item.path)).unwrap(),
            std::fs::read(folder.path().join("log").join(&item.path)).unwrap(),
            "{}",
            item.path
        );
    }
    let copy = Folder::at(&out);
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
    let (folder, file, inventory) = log_with_backup(&fixture, 300);
    let gzip = |file: &Path| {
        let done = std::process::Command::new("gzip").arg(file).status();
        assert!(done.unwrap().success());
        PathBuf::from(format!("{}.gz", file.display()))
    };
    let compressed = gzip(&file);
    let out = folder.path().join("out");
    assert_eq!(
        read(&compressed, FileRetention::Write(&out)).unwrap(),
        inventory
    );
    // A truncated or changed compressed file is refused as well.
    let whole = std::fs::read(&compressed).unwrap();
    std::fs::write(&file, &whole[..whole.len() / 2]).unwrap();
    assert_eq!(damage_of(&file).1, Damage::Truncated);
    let mut flipped = whole;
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
    let whole = std::fs::read(&file).unwrap();
    let bad = folder.path().join("bad.tar");
    let names: Vec<String> = std::iter::once("inventory".to_owned())
        .chain(inventory.files.iter().map(|item| item.path.clone()))
        .chain(std::iter::once("end".to_owned()))
        .map(|name| format!("`{name}`"))
        .collect();
    let sample = (0..1536)
        .chain((1536..whole.len()).step_by(397))
        .chain(whole.len() - 1024..whole.len());
    let mut parts_hit = std::collections::BTreeSet::new();
    let mut flips = 0;
    for byte in sample {
        let mut flipped = whole.clone();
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
        whole.len(),
        parts_hit.len()
    );
}

#[test]
fn a_cut_anywhere_is_refused_and_so_is_a_tail() {
    let fixture = fixture(8);
    let (folder, file, _) = log_with_backup(&fixture, 12);
    let whole = std::fs::read(&file).unwrap();
    let bad = folder.path().join("bad.tar");
    for length in (0..whole.len()).step_by(211).chain([whole.len() - 1]) {
        std::fs::write(&bad, &whole[..length]).unwrap();
        let (part, damage) = damage_of(&bad);
        assert_eq!(damage, Damage::Truncated, "{length} bytes: {part}");
    }
    let mut longer = whole;
    longer.push(0);
    std::fs::write(&bad, longer).unwrap();
    assert_eq!(damage_of(&bad), ("`end`".to_owned(), Damage::TrailingBytes));
}

/// Each kind of damage has its own message: damage to a header differs from damage to the content.
#[test]
fn the_damage_is_said_as_what_it_is() {
    let fixture = fixture(8);
    let (folder, file, inventory) = log_with_backup(&fixture, 12);
    let whole = std::fs::read(&file).unwrap();
    let bad = folder.path().join("bad.tar");
    let inventory_blocks = inventory.text().len().div_ceil(512) + 1;
    let header_start = inventory_blocks * 512;
    let name = format!("`{}`", inventory.files[0].path);
    let padding_start = header_start + 512 + usize::try_from(inventory.files[0].bytes).unwrap();
    for (byte, damage) in [
        (header_start + 300, Damage::Header),
        (header_start + 512, Damage::Contents),
        (padding_start, Damage::Padding),
    ] {
        let mut flipped = whole.clone();
        flipped[byte] ^= 1;
        std::fs::write(&bad, &flipped).unwrap();
        assert_eq!(damage_of(&bad), (name.clone(), damage));
    }
}

#[test]
fn a_file_that_is_there_is_not_written_over() {
    let fixture = fixture(8);
    let (folder, file, _) = log_with_backup(&fixture, 9);
    let before = std::fs::read(&file).unwrap();
    let again = save(&fixture, &folder.path().join("log"), &file);
    assert!(matches!(again, Err(WriteError::Exists(_))), "{again:?}");
    assert_eq!(std::fs::read(&file).unwrap(), before);
}
