//! The limits at which the nodes, the verdict and the alerts call something a problem. A test in `tests/ops/alerts.rs`
//! compares the alerts' rules with them.

/// The least time that a certificate must have left. People need some days to renew one.
pub const MIN_VALIDITY_SECONDS: u64 = 14 * 86_400;
/// The least room on a node's disk. A whole night needs less than a tenth of it.
pub const MIN_FREE_BYTES: u64 = 1 << 30;
/// A disk that finishes no write for this long has stalled. So has a log in which nothing is committed.
pub const STALL_SECONDS: u64 = 3;
/// A receipt that takes longer is slow.
pub const SLOW_RECEIPT_SECONDS: u64 = 5;
/// The longest time in which recorded reports may all wait for cosignatures.
pub const PENDING_SECONDS: u64 = 10;
/// So many test reports in a row must fail. One may fail during a change of leader.
pub const FAILED_TESTS: u64 = 2;
/// Fewer refusals in a minute may be those of one chair with a wrong card.
pub const REFUSALS_TO_WARN: u64 = 10;
/// The longest time without a further precinct, while many are due.
pub const NO_REPORT_SECONDS: u64 = 900;
/// The greatest age of the readers' results. Pages warn their readers after the same time.
pub const RESULTS_AGE_SECONDS: u64 = 30;
pub const BACKUP_AGE_SECONDS: u64 = 3_600;
/// The longest time that new entries may wait for a witness.
pub const WITNESS_LAG_SECONDS: u64 = 120;
pub const CALL_WAIT_SECONDS: u64 = 900;
/// The longest wait of a photograph or a review at headquarters.
pub const SHEET_WAIT_SECONDS: u64 = 600;
/// The longest time in which the mailbox may stay unread.
pub const UNREAD_SECONDS: u64 = 120;
