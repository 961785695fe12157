//! Measures the cost of verifying a receipt, relative to the cost of its signatures in the same run.

use std::hint::black_box;
use std::time::{Duration, Instant};

use tlog::SignedNote;

use crate::log::Log;

/// Number of receipts for one measurement.
const ROUNDS: u32 = 400;
/// The log's signature, two cosignatures and the chair's signature.
const SIGNATURES: u32 = 4;

fn fastest_time(mut work: impl FnMut(u32)) -> Duration {
    // The fastest round counts, because other load on the machine can only add time.
    let times = (0..ROUNDS).cycle().take(2_000).map(|round| {
        let started = Instant::now();
        work(round);
        started.elapsed()
    });
    times.min().unwrap_or_default()
}

#[test]
fn a_receipt_costs_little_more_than_its_signatures() {
    let log = Log::of_night(1_765, 3);
    let files: Vec<_> = (1..=u64::from(ROUNDS))
        .map(|index| log.receipt(index, &[1, 2]).to_bytes())
        .collect();
    let receipt_time = fastest_time(|round| {
        let bytes = &files[usize::try_from(round).unwrap()];
        let receipt = receipt::UnverifiedReceipt::parse(bytes).unwrap();
        assert!(black_box(receipt.verify(&log.election)).receipt().is_some());
    });
    let note = SignedNote::parse(log.fixture.manifest_note.bytes()).unwrap();
    let line = &note.signatures()[0];
    let keys: Vec<_> = log
        .fixture
        .parsed_manifest
        .keys_of(receipt::leaf::Role::Authority)
        .collect();
    let key = keys.iter().find(|key| key.is_claimed_by(line)).unwrap();
    let signature_time = fastest_time(|_| assert!(black_box(key.verifies(note.text(), line))));
    println!(
        "one receipt of a night of 1,765 units: {} us to read and verify; one signature of a manifest: {} us",
        receipt_time.as_micros(),
        signature_time.as_micros()
    );
    // Parsing, hashing and messages must cost less than twice the time of the signatures.
    assert!(
        receipt_time < signature_time * SIGNATURES * 3,
        "{receipt_time:?} for four signatures of {signature_time:?}"
    );
}
