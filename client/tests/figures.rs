//! Measures the time and memory for verifying a log. `TALLY_LOG_LEAVES` sets the number of leaves. The default is that
//! of a night, or a million with `TALLY_NIGHTLY=1`.
//!
//! `cargo test -p client --test figures -- --nocapture` prints the figures. Add `--release` to measure the program as
//! people run it. This test has its own process, because the memory of the whole process is measured.

/// Generates logs from a seed.
#[cfg(test)]
#[path = "log/made.rs"]
mod made;

use std::time::Instant;

use admin::auditor::log::folder::Folder;
use admin::auditor::log::folder_bundle;
use admin::auditor::log::verify::verify;
use mimalloc::MiMalloc;

/// The same allocator as in `tally`.
#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// Number of units, as on a real night.
const UNITS: u64 = 1_765;
/// A report of each unit, and a correction of most: twice as many leaves as a real night had.
const NIGHT_LEAVES: u64 = 4_000;
/// The largest log that must be verifiable.
const LARGE_LOG_LEAVES: u64 = 1_000_000;

/// The memory that a verification may use for a log of any length: for the roster, the roll with its keys, the files in
/// transfer and the newest leaves.
const MAX_BASE_KIB: u64 = 160 * 1_024;
/// Additional memory for each leaf: its hashes, its position, and the id that its signer used.
const MAX_KIB_PER_LEAF: u64 = 1;

/// A log is verified with less than one more KiB of memory for each leaf.
#[test]
fn a_log_is_verified_in_bounded_memory() {
    let wanted_count = std::env::var("TALLY_LOG_LEAVES").ok();
    let nightly = std::env::var_os("TALLY_NIGHTLY").is_some();
    let leaves = match wanted_count {
        Some(text) => text.parse().unwrap(),
        None if nightly => LARGE_LOG_LEAVES,
        None => NIGHT_LEAVES,
    };
    let log_dir = tempfile::tempdir().unwrap();
    let fixture = made::fixture(UNITS);
    let started = Instant::now();
    made::write_log(&fixture, leaves, log_dir.path());
    let build_time = started.elapsed();
    let fingerprint = fixture.fingerprint();
    drop(fixture);

    forget_peak();
    let started = Instant::now();
    let folder = Folder::at(log_dir.path());
    let (bundle, election) = folder_bundle::open(&folder, Some(fingerprint)).unwrap();
    let verified = verify(&folder, &bundle, &election).unwrap();
    let elapsed = started.elapsed();
    let peak = peak_kib();

    assert_eq!(verified.size.get(), leaves);
    assert_eq!(verified.reported_units, UNITS.min(leaves.saturating_sub(1)));
    // Each report has one signature, and the manifest has two.
    println!(
        "{leaves} leaves, {} signatures: {:.2} s, {} \u{b5}s a leaf, at most {} MiB (made in {:.1} s)",
        leaves + 1,
        elapsed.as_secs_f64(),
        elapsed.as_micros() / u128::from(leaves),
        peak.map_or_else(|| "?".to_owned(), |kib| (kib / 1_024).to_string()),
        build_time.as_secs_f64(),
    );
    if let Some(peak) = peak {
        let max_kib = MAX_BASE_KIB + leaves * MAX_KIB_PER_LEAF;
        assert!(peak <= max_kib, "{peak} KiB of {max_kib}");
    }
}

/// Resets the kernel's peak value. If this is not possible, the memory for creating the log counts as well.
fn forget_peak() {
    let _ = std::fs::write("/proc/self/clear_refs", "5");
}

/// The peak memory of this process, if the kernel reports it.
fn peak_kib() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find(|line| line.starts_with("VmHWM:"))?;
    line.split_whitespace().nth(1)?.parse().ok()
}
