//! The reasons of `#[ignore]` that affect which run has a test. `requirement.rs` lists the others.

/// The test takes long, or needs programs that only this mode builds.
pub(crate) const OPS: &str = "runs with ./ops/test --only ops";
/// The test takes long, and checks times. That mode sets `TALLY_ALL_FAULTS`.
pub(crate) const CLUSTER: &str = "runs with ./ops/test --only cluster";
/// The test is the long form of another one.
pub(crate) const NIGHTLY: &str = "runs with ./ops/test --nightly";
pub(crate) const MODES: [&str; 3] = [OPS, CLUSTER, NIGHTLY];

/// A fresh clone lacks these data, so the first tier leaves the test to CI.
pub(crate) const SHARED: &str = "needs the shared data";
/// `./ops/test` runs the test in `ops/dev/namespaces.sh`.
pub(crate) const NAMESPACES: &str = "needs network namespaces";
