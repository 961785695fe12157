//! The seed that all draws of a test run follow.

use anyhow::Context;

/// The number in `TALLY_SEED`, which the scheduled runs set to the date, or else that in `tests/seed.txt`.
pub fn of_this_run() -> anyhow::Result<u64> {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/seed.txt");
    let text = std::env::var("TALLY_SEED").or_else(|_| std::fs::read_to_string(file))?;
    let seed = text.trim().parse();
    seed.with_context(|| format!("read the seed `{text}`"))
}
