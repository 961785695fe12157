//! Simulates a power cut at any moment of a real process. Its writes are recorded, disks are made as a power
//! cut could have left them, and the log is opened on each. Everything that was acknowledged before that moment must be
//! there.
//!
//! ```text
//! disk     what a power cut may leave: names and contents, durable or not
//! journal  what the process did, from the shim in journal.c
//! opening  the same for a process that opens a torn log and is stopped on the way
//! sealed   the same for a small file that is written over in place
//! ```
//! A disk keeps what was fsynced. Of the rest it keeps nothing (`Drop`), the first half in order (`Prefix`), everything
//! with the last write torn at a sector (`Torn`), or some sectors in no order (`Scattered`). New directories count as
//! durable.

#![expect(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    reason = "a test ends where something fails"
)]

mod disk;
mod journal;
mod opening;
mod sealed;

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use store::{
    BootId, DataDir, Entry, Error, GroupCommit, Identity, Incarnation, LogDb, LogObserver,
    LogOptions,
};

use disk::{Disk, SurvivingData};
use journal::{Journal, Record};

const FOLDER_VARIABLE: &str = "STORE_POWER_TEST_FOLDER";

/// How many groups the process appends, each of one to four entries.
const GROUPS: u64 = 40;

/// The lazy saves after each group. They fill some sectors, as on a node after a busy second.
const LAZY_SAVES: u64 = 12;

fn open(folder: &Path, boot: &str) -> Result<(LogDb, DataDir), Error> {
    open_with(folder, boot, Arc::new(()))
}

fn open_with(
    folder: &Path,
    boot: &str,
    observer: Arc<dyn LogObserver>,
) -> Result<(LogDb, DataDir), Error> {
    let directory = DataDir::lock(folder)?;
    let identity = Identity {
        genesis: "47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=".to_owned(),
        origin: "tally.example/caucus".to_owned(),
        ordinal: 1,
        incarnation: Incarnation::from_bytes([1; 16]),
    };
    if directory.identity()?.is_none() {
        directory.write_identity(&identity)?;
    }
    let options = LogOptions {
        boot: BootId::parse(boot)?,
        observer,
    };
    Ok((LogDb::open(&directory, &identity, options)?, directory))
}

fn entry(index: u64) -> Entry {
    Entry {
        index,
        term: index / 50,
        payload: Bytes::from(index.to_be_bytes().repeat(120)),
    }
}

/// Reports when a lazy save, which is not fsynced, was handed to the kernel.
struct LazySaveObserver(Mutex<Sender<()>>);

impl LogObserver for LazySaveObserver {
    fn on_group_written(&self, group: &GroupCommit) {
        if !group.synced {
            let sender = self.0.lock().expect("one thread at a time");
            sender.send(()).expect("the child waits");
        }
    }
}

/// In the child process: appends group after group, prints the durable index, and writes some notes that may be lost.
/// Half-way it opens the log again, as after a restart.
fn write_groups(folder: &Path) {
    let mut next = 0;
    for _run in 0..2 {
        let (save_sender, saves) = channel();
        let observer = Arc::new(LazySaveObserver(Mutex::new(save_sender)));
        let (log, _directory) = open_with(folder, "before", observer).expect("open");
        for group in 0..GROUPS / 2 {
            let entries: Vec<Entry> = (next..next + 1 + group % 4).map(entry).collect();
            next += 1 + group % 4;
            let (done, wait) = channel();
            log.append(
                entries,
                Box::new(move |result| {
                    result.expect("append");
                    done.send(()).expect("the child waits");
                }),
            );
            wait.recv().expect("an answer");
            std::io::stdout()
                .write_all(format!("acked {next}\n").as_bytes())
                .expect("stdout");
            for number in 0..LAZY_SAVES {
                log.save_meta_lazily("note", number.to_be_bytes().repeat(12).into());
                saves.recv().expect("a note is written");
            }
        }
        log.close().expect("close");
    }
}

/// The journal of a child of this program that works in `folder`, and the child's data directory.
fn journal_of(test_name: &str, folder: &Path) -> (Journal, PathBuf) {
    let shim = folder.join("journal.so");
    let compiled = Command::new("cc")
        .args([
            "-shared", "-fPIC", "-O1", "-Wall", "-Werror", "-pthread", "-o",
        ])
        .arg(&shim)
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/power/journal.c"))
        .status()
        .expect("cc");
    assert!(compiled.success());
    let data = folder.join("data");
    let file = folder.join("journal");
    let exit_status = Command::new(std::env::current_exe().expect("own path"))
        .args(["--exact", test_name, "--nocapture"])
        .env(FOLDER_VARIABLE, &data)
        .env("LD_PRELOAD", &shim)
        .env("TALLY_JOURNAL", &file)
        .env("TALLY_JOURNAL_ROOT", &data)
        .stdout(Stdio::null())
        .status()
        .expect("start");
    assert!(exit_status.success());
    let journal = Journal::parse(&std::fs::read(file).expect("journal"));
    (journal, data)
}

/// The journal of a child that writes, and its data directory.
fn record_journal() -> (Journal, PathBuf, tempfile::TempDir) {
    let folder = tempfile::tempdir().expect("folder");
    let (journal, data) = journal_of(
        "power::nothing_acknowledged_is_missing_after_a_power_cut_at_any_moment",
        folder.path(),
    );
    (journal, data, folder)
}

/// What is wrong with the log on this image, if anything. It must open and have the first `acked` entries.
fn flaw(image: &Path, acked: u64) -> Option<String> {
    let (log, _directory) = match open(image, "after") {
        Ok(opened) => opened,
        Err(error) => return (acked > 0).then(|| format!("refused: {error}")),
    };
    let surviving_entries = match log.read(0..u64::MAX, usize::MAX) {
        Ok(surviving_entries) => surviving_entries,
        Err(error) => return Some(format!("unreadable: {error}")),
    };
    let entry_count = u64::try_from(surviving_entries.len()).expect("a number");
    let is_intact = surviving_entries
        .iter()
        .zip(0..)
        .all(|(found, index)| *found == entry(index));
    if entry_count < acked {
        return Some(format!(
            "{acked} entries were acknowledged, {entry_count} are there"
        ));
    }
    (!is_intact).then(|| "an entry has other contents".to_owned())
}

/// The number of entries that a record reports as durable.
fn acked_count(record: &Record) -> Option<u64> {
    let Record::Stdout(text) = record else {
        return None;
    };
    let numbers = text.lines().filter_map(|line| line.split("acked ").nth(1));
    numbers.filter_map(|number| number.parse().ok()).max()
}

/// Opens the log on the disks that `journal` leaves, at moments spread over it and right after every acknowledgement.
/// Returns how many disks there were and what was wrong.
fn check_power_cuts(journal: &Journal, data: &Path, moments: usize) -> (usize, Vec<String>) {
    let scratch = tempfile::tempdir().expect("folder");
    let stride = (journal.records.len() / moments).max(1);
    let mut disk = Disk::default();
    let mut acked = 0;
    let mut images = 0;
    let mut flaws = Vec::new();
    for (number, record) in journal.records.iter().enumerate() {
        disk.apply(record);
        let newly_acked = acked_count(record);
        acked = acked.max(newly_acked.unwrap_or(0));
        if newly_acked.is_none() && number % stride != 0 {
            continue;
        }
        let modes: &[SurvivingData] = if newly_acked.is_some() {
            &[SurvivingData::Nothing]
        } else {
            &[
                SurvivingData::Nothing,
                SurvivingData::Prefix,
                SurvivingData::Torn,
                SurvivingData::Scattered(1),
                SurvivingData::Scattered(2),
            ]
        };
        for surviving in modes {
            let image = scratch.path().join(format!("{number}-{surviving:?}"));
            disk.write_image(*surviving, data, &image)
                .expect("write an image");
            images += 1;
            if let Some(flaw) = flaw(&image, acked) {
                flaws.push(format!("after record {number}, {surviving:?}: {flaw}"));
            }
            std::fs::remove_dir_all(&image).expect("remove an image");
        }
    }
    (images, flaws)
}

#[test]
fn nothing_acknowledged_is_missing_after_a_power_cut_at_any_moment() {
    // The child process is this test again.
    if let Some(folder) = std::env::var_os(FOLDER_VARIABLE) {
        return write_groups(Path::new(&folder));
    }
    let (journal, data, _folder) = record_journal();
    let acknowledged_writes = journal
        .records
        .iter()
        .filter(|record| acked_count(record).is_some())
        .count();
    assert_eq!(acknowledged_writes, usize::try_from(GROUPS).expect("small"));
    let is_nightly = std::env::var_os("TALLY_NIGHTLY").is_some();
    let (images, flaws) = check_power_cuts(&journal, &data, if is_nightly { 80 } else { 25 });
    assert!(flaws.is_empty(), "{flaws:#?}");
    println!(
        "figures {{\"scenario\":\"power cut\",\"records\":{},\"acknowledgements\":{acknowledged_writes},\"images\":{images}}}",
        journal.records.len()
    );
}

/// The control: if a disk ignores every fsync, entries are missing, and `check` must report that.
#[test]
fn a_disk_that_lies_about_fsync_is_found_out() {
    let (mut journal, data, _folder) = record_journal();
    journal
        .records
        .retain(|record| !matches!(record, Record::Synced(path) if path.extension().is_some_and(|ending| ending == "log")));
    let (_, flaws) = check_power_cuts(&journal, &data, 8);
    assert!(!flaws.is_empty(), "the check found nothing");
}
