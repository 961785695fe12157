//! A small file that is overwritten within its one sector, as a cosigner's state is. It must have the text that was
//! acknowledged last or a newer one, and must never be damaged.

use std::io::Write as _;
use std::path::Path;

use store::DurableFile;

use crate::power::disk::{Disk, SurvivingData};
use crate::power::{FOLDER_VARIABLE, acked_count, journal_of};

const STATES: u64 = 30;

fn text(state: u64) -> String {
    // Some texts are longer, so that the file is replaced and not overwritten.
    let width = if state % 10 < 7 { 90 } else { 91 };
    format!("signed {state:0width$}\n")
}

/// In the child process: writes one state after the other, and prints which is durable.
fn write_states(folder: &Path) {
    std::fs::create_dir_all(folder).expect("folder");
    let file = DurableFile::new(folder.join("state"));
    for state in 1..=STATES {
        file.overwrite_checksummed(&text(state)).expect("overwrite");
        std::io::stdout()
            .write_all(format!("acked {state}\n").as_bytes())
            .expect("stdout");
    }
}

/// What is wrong with the file on this image, if anything.
fn flaw(image: &Path, acked: u64) -> Option<String> {
    let surviving_state = match DurableFile::new(image.join("state")).read_checksummed() {
        Ok(surviving_state) => surviving_state,
        Err(error) => return Some(format!("damaged: {error}")),
    };
    let newer = (acked.max(1)..=STATES).any(|state| surviving_state == Some(text(state)));
    let nothing_yet = acked == 0 && surviving_state.is_none();
    (!newer && !nothing_yet)
        .then(|| format!("{acked} was acknowledged, there is {surviving_state:?}"))
}

#[test]
fn a_state_written_over_in_place_outlives_a_power_cut_at_any_moment() {
    // The child process is this test again.
    if let Some(folder) = std::env::var_os(FOLDER_VARIABLE) {
        return write_states(Path::new(&folder));
    }
    let folder = tempfile::tempdir().expect("folder");
    let (journal, data) = journal_of(
        "power::sealed::a_state_written_over_in_place_outlives_a_power_cut_at_any_moment",
        folder.path(),
    );
    let scratch = tempfile::tempdir().expect("folder");
    let mut disk = Disk::default();
    let mut acked = 0;
    let mut flaws = Vec::new();
    for (number, record) in journal.records.iter().enumerate() {
        disk.apply(record);
        acked = acked.max(acked_count(record).unwrap_or(0));
        // A disk writes a sector whole or not at all.
        for surviving in [
            SurvivingData::Nothing,
            SurvivingData::Scattered(1),
            SurvivingData::Scattered(2),
            SurvivingData::All,
        ] {
            let image = scratch.path().join(format!("{number}-{surviving:?}"));
            disk.write_image(surviving, &data, &image)
                .expect("write an image");
            if let Some(flaw) = flaw(&image, acked) {
                flaws.push(format!("after record {number}, {surviving:?}: {flaw}"));
            }
        }
    }
    assert_eq!(acked, STATES);
    assert!(flaws.is_empty(), "{flaws:#?}");
}
