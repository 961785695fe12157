//! The reasons that an `#[ignore]` may give, and whether this run meets them. Any other reason is an error, so every
//! test is run by some mode of `./ops/test`.

use std::collections::BTreeSet;
use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{bail, ensure};

use crate::catalog::Test;
use crate::command::succeeds;
use crate::reason::{CLUSTER, MODES, NAMESPACES, NIGHTLY, OPS, SHARED};

/// The tools that `ops/dev/install.sh` looks for. A test that uses one has the reason `needs TOOL`.
const TOOLS: [&str; 11] = [
    "Chromium",
    "Dovecot",
    "faketime",
    "HAProxy",
    "libheif",
    "mdBook",
    "nginx",
    "Poppler",
    "Prometheus",
    "systemd",
    "WebKit",
];

/// Something else outside the checkout that a test needs.
struct Prerequisite {
    reason: &'static str,
    /// What a contributor does to run the skipped tests.
    remedy: &'static str,
    /// Gets the root of the workspace.
    is_met: fn(&Path) -> bool,
}

static PREREQUISITES: [Prerequisite; 5] = [
    Prerequisite {
        reason: SHARED,
        remedy: "docs/testing.md says what it is; put it in ../shared, or set TALLY_SHARED",
        is_met: |root| {
            let shared = env::var_os("TALLY_SHARED");
            let shared = shared.map_or_else(|| root.join("../shared"), PathBuf::from);
            shared.join("data").is_dir()
        },
    },
    Prerequisite {
        reason: "needs Python 3.12",
        remedy: "install it, or set PYTHON to its path",
        is_met: |root| succeeds(Command::new(root.join("ops/dev/interop.sh")).arg("--python")),
    },
    Prerequisite {
        reason: NAMESPACES,
        remedy: "run `ops/dev/namespaces.sh true`, which names the missing tool or permission",
        is_met: |root| succeeds(Command::new(root.join("ops/dev/namespaces.sh")).arg("true")),
    },
    Prerequisite {
        reason: "needs root and a loop device",
        remedy: "run ./ops/test as root on Linux with /dev/loop-control",
        is_met: |_| Path::new("/dev/loop-control").exists() && can_unshare("--mount"),
    },
    Prerequisite {
        reason: "needs root to run containers",
        remedy: "run ./ops/test as root on Linux",
        is_met: |_| can_unshare("--mount"),
    },
];

/// The mode of this run, and what its machine lacks.
#[derive(Debug, Default)]
pub(crate) struct Environment {
    pub(crate) is_ops: bool,
    pub(crate) is_nightly: bool,
    /// A missing prerequisite is an error. `.ci/run` asks for that if it has the shared data.
    is_strict: bool,
    /// The reasons of the prerequisites that are not met.
    unmet: BTreeSet<String>,
}

impl Environment {
    /// Looks only for the prerequisites of these tests.
    pub(crate) fn probe(root: &Path, is_ops: bool, tests: &[&Test]) -> Self {
        let reasons: BTreeSet<&str> = tests.iter().flat_map(|test| test.reasons()).collect();
        let unmet = reasons
            .into_iter()
            .filter(|reason| is_missing(root, reason));
        Self {
            is_ops,
            is_nightly: env::var_os("TALLY_NIGHTLY").is_some(),
            is_strict: env::var_os("TALLY_STRICT").is_some(),
            unmet: unmet.map(str::to_owned).collect(),
        }
    }

    /// Why this run skips a test, or `None` if it runs the test.
    pub(crate) fn reason_to_skip<'t>(&self, test: &'t Test) -> anyhow::Result<Option<&'t str>> {
        let id = &test.id;
        for reason in test.reasons() {
            ensure!(
                MODES.contains(&reason) || remedy(reason).is_some(),
                "no mode runs {id}: its #[ignore] must give a reason from {}, not `{reason}`",
                file!()
            );
        }
        let is_other_mode = |reason: &&str| match *reason {
            OPS => !self.is_ops,
            CLUSTER => env::var_os("TALLY_ALL_FAULTS").is_none() && !self.is_nightly,
            NIGHTLY => !self.is_nightly,
            _ => false,
        };
        if let Some(mode) = test.reasons().find(is_other_mode) {
            return Ok(Some(mode));
        }
        match test.reasons().find(|reason| self.unmet.contains(*reason)) {
            Some(reason) if self.is_strict => {
                let remedy = remedy(reason).unwrap_or_default();
                bail!("{id} {reason}, and a strict run skips no such test: {remedy}")
            }
            reason => Ok(reason),
        }
    }
}

/// Whether only a special mode runs the test.
pub(crate) fn needs_mode(test: &Test) -> bool {
    test.reasons().any(|reason| MODES.contains(&reason))
}

/// How to meet the prerequisite that a reason names.
pub(crate) fn remedy(reason: &str) -> Option<&'static str> {
    match prerequisite(reason) {
        Some(prerequisite) => Some(prerequisite.remedy),
        None => tool(reason).map(|_| "./ops/test installs it if the system has a package of it"),
    }
}

fn is_missing(root: &Path, reason: &str) -> bool {
    let mut install = Command::new(root.join("ops/dev/install.sh"));
    match prerequisite(reason) {
        Some(prerequisite) => !(prerequisite.is_met)(root),
        None => tool(reason).is_some_and(|tool| !succeeds(install.args(["--has", tool]))),
    }
}

fn prerequisite(reason: &str) -> Option<&'static Prerequisite> {
    PREREQUISITES.iter().find(|one| one.reason == reason)
}

fn tool(reason: &str) -> Option<&str> {
    reason
        .strip_prefix("needs ")
        .filter(|it| TOOLS.contains(it))
}

/// Whether this process may create a namespace. That needs root, and some containers forbid it even then.
fn can_unshare(kind: &str) -> bool {
    succeeds(Command::new("unshare").args([kind, "true"]))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reason(environment: &Environment, ignore: &str) -> anyhow::Result<Option<String>> {
        let test = Test::new("tests::ops", "image", Some(ignore));
        Ok(environment.reason_to_skip(&test)?.map(str::to_owned))
    }

    fn without_shared_data(is_strict: bool) -> Environment {
        Environment {
            is_strict,
            unmet: BTreeSet::from([SHARED.to_owned()]),
            ..Environment::default()
        }
    }

    #[test]
    fn reason_to_skip_is_the_unmet_prerequisite() {
        assert_eq!(reason(&Environment::default(), SHARED).unwrap(), None);
        let skipped = reason(&without_shared_data(false), SHARED).unwrap();
        assert_eq!(skipped.as_deref(), Some(SHARED));
    }

    #[test]
    fn reason_to_skip_fails_in_a_strict_run_only_for_tests_of_this_mode() {
        let mut strict = without_shared_data(true);
        let both = format!("{OPS}; {SHARED}");
        assert!(reason(&strict, SHARED).is_err());
        assert_eq!(reason(&strict, &both).unwrap().as_deref(), Some(OPS));
        strict.is_ops = true;
        assert!(reason(&strict, &both).is_err());
    }

    #[test]
    fn reason_to_skip_rejects_a_test_that_no_mode_runs() {
        for ignore in ["", "flaky", "needs luck", &format!("{NIGHTLY}; flaky")] {
            assert!(reason(&Environment::default(), ignore).is_err(), "{ignore}");
        }
    }
}
