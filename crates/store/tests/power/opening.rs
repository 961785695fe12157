//! Opens a torn log and stops the process at every step. The next start must still report the log
//! as torn, because the lost part may have been acknowledged.

use std::path::{Path, PathBuf};

use store::TailState;

use crate::power::disk::{Disk, SurvivingData};
use crate::power::journal::{Journal, Record};
use crate::power::{FOLDER_VARIABLE, journal_of, open, record_journal};

/// In the child process: opens the log after a power cut, and closes it.
fn open_and_close(folder: &Path) {
    let (log, _directory) = open(folder, "after").expect("open");
    assert_eq!(log.tail_state(), TailState::TornTail);
    log.close().expect("close");
}

/// Writes to `to` the first disk of the journal whose log opens as torn.
fn write_torn_image(journal: &Journal, data: &Path, to: &Path) {
    let scratch = tempfile::tempdir().expect("folder");
    let mut disk = Disk::default();
    for (number, record) in journal.records.iter().enumerate() {
        let syncs = matches!(record, Record::Synced(path) if path.extension().is_some_and(|ending| ending == "log"));
        // Just before an fsync, several sectors are being written, and one of them is missing.
        if syncs {
            let surviving = SurvivingData::Scattered(3);
            let image = scratch.path().join(number.to_string());
            disk.write_image(surviving, data, &image)
                .expect("write an image");
            if open(&image, "after").is_ok_and(|(log, _)| log.tail_state() == TailState::TornTail) {
                disk.write_image(surviving, data, to)
                    .expect("write an image");
                return;
            }
        }
        disk.apply(record);
    }
    panic!("no disk has a torn log");
}

/// What is wrong with the next start on this image, if anything.
fn flaw(image: &Path, boot: &str) -> Option<String> {
    match open(image, boot) {
        Ok((log, _)) if log.tail_state() == TailState::TornTail => None,
        Ok(_) => Some("it is taken for whole".to_owned()),
        Err(error) => Some(format!("refused: {error}")),
    }
}

#[test]
fn a_torn_log_stays_torn_wherever_its_opening_was_stopped() {
    // The child process is this test again.
    if let Some(folder) = std::env::var_os(FOLDER_VARIABLE) {
        return open_and_close(Path::new(&folder));
    }
    let (journal, data, _folder) = record_journal();
    let folder = tempfile::tempdir().expect("folder");
    let torn: PathBuf = folder.path().join("data");
    write_torn_image(&journal, &data, &torn);
    let mut disk = Disk::from_folder(&torn).expect("read");
    let (opening, _) = journal_of(
        "power::opening::a_torn_log_stays_torn_wherever_its_opening_was_stopped",
        folder.path(),
    );
    let synced = |record: &Record| matches!(record, Record::Synced(_));
    assert!(
        opening.records.iter().any(synced),
        "the child opened nothing"
    );
    let scratch = tempfile::tempdir().expect("folder");
    let mut flaws = Vec::new();
    for (number, record) in opening.records.iter().enumerate() {
        disk.apply(record);
        // The process is killed, or the power fails again.
        for (surviving, boot) in [
            (SurvivingData::All, "after"),
            (SurvivingData::Nothing, "later"),
        ] {
            let image = scratch.path().join(format!("{number}-{surviving:?}"));
            disk.write_image(surviving, &torn, &image)
                .expect("write an image");
            if let Some(flaw) = flaw(&image, boot) {
                flaws.push(format!("after record {number}, {surviving:?}: {flaw}"));
            }
            std::fs::remove_dir_all(&image).expect("remove an image");
        }
    }
    assert!(flaws.is_empty(), "{flaws:#?}");
    println!(
        "figures {{\"scenario\":\"a torn log opened\",\"steps\":{}}}",
        opening.records.len()
    );
}
