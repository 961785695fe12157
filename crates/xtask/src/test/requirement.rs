//! The reasons that an `#[ignore]` may give, and whether this run meets them. Rust's test harness cannot skip a test at
//! run time. Any other reason is an error, so every test is run by some mode of `./ops/test`.

use std::collections::BTreeSet;

use anyhow::{bail, ensure};
use xshell::{Shell, cmd};

use super::catalog::Test;
use super::mode::{self, Mode, Subject};

/// The test takes long, or needs programs that only this mode builds.
pub(super) const OPS_ONLY: &str = "runs with ./ops/test --only ops";
/// The test takes long, and checks times.
const CLUSTER_ONLY: &str = "runs with ./ops/test --only cluster";
/// The test is the long form of another one.
const NIGHTLY_ONLY: &str = "runs with ./ops/test --nightly";
const MODES: [&str; 3] = [OPS_ONLY, CLUSTER_ONLY, NIGHTLY_ONLY];

/// A fresh clone lacks these data, so the first tier leaves the test to CI.
pub(super) const NEEDS_SHARED_DATA: &str = "needs the shared data";
/// The test runs in `ops/dev/namespaces.sh`.
pub(super) const NEEDS_NAMESPACES: &str = "needs network namespaces";

/// The tools that `ops/dev/install.sh` looks for. A test that uses one has the reason `needs TOOL`.
const TOOLS: [&str; 12] = [
    "Chromium",
    "Dovecot",
    "faketime",
    "HAProxy",
    "libheif",
    "mdBook",
    "nginx",
    "Poppler",
    "Prometheus",
    "ShellCheck",
    "systemd",
    "WebKit",
];

/// Something else outside the checkout that a test needs.
struct Prerequisite {
    reason: &'static str,
    /// What a contributor does to run the skipped tests.
    remedy: &'static str,
    /// A command of the shell that succeeds if the prerequisite is met.
    probe: &'static str,
}

static PREREQUISITES: [Prerequisite; 5] = [
    Prerequisite {
        reason: NEEDS_SHARED_DATA,
        remedy: "docs/testing.md says what it is; put it in ../shared, or set TALLY_SHARED",
        probe: r#"test -d "${TALLY_SHARED:-../shared}/data""#,
    },
    Prerequisite {
        reason: "needs Python 3.12",
        remedy: "install it, or set PYTHON to its path",
        probe: "ops/dev/interop.sh --python",
    },
    Prerequisite {
        reason: NEEDS_NAMESPACES,
        remedy: "run `ops/dev/namespaces.sh true`, which names the missing tool or permission",
        probe: "ops/dev/namespaces.sh true",
    },
    // Some containers forbid new namespaces even to root.
    Prerequisite {
        reason: "needs root and a loop device",
        remedy: "run ./ops/test as root on Linux with /dev/loop-control",
        probe: "test -e /dev/loop-control && unshare --mount true",
    },
    Prerequisite {
        reason: "needs root to run containers",
        remedy: "run ./ops/test as root on Linux",
        probe: "unshare --mount true",
    },
];

#[derive(Debug, Default)]
pub(super) struct Environment {
    /// The reasons that name other modes than this run's.
    other_modes: Vec<&'static str>,
    /// The reasons of the prerequisites that this machine does not meet.
    unmet: BTreeSet<String>,
    /// A missing prerequisite is an error. `.ci/run` asks for that if it has the shared data.
    is_strict: bool,
}

impl Environment {
    /// Looks only for the prerequisites of these tests.
    pub(super) fn probe(shell: &Shell, mode: Mode, tests: &[&Test]) -> Self {
        let is_nightly = mode::is_nightly(shell);
        let is_other_mode = |reason: &&str| match *reason {
            OPS_ONLY => mode != Mode::Only(Subject::Ops),
            CLUSTER_ONLY => mode != Mode::Only(Subject::Cluster) && !is_nightly,
            _ => !is_nightly,
        };
        let reasons = tests.iter().flat_map(|test| test.ignore_reasons.clone());
        let mut unmet: BTreeSet<String> = reasons.collect();
        unmet.retain(|reason| is_missing(shell, reason));
        Self {
            other_modes: MODES.into_iter().filter(is_other_mode).collect(),
            unmet,
            is_strict: shell.var_os("TALLY_STRICT").is_some(),
        }
    }

    /// Why this run skips a test, or `None` if it runs the test.
    pub(super) fn reason_to_skip<'t>(&self, test: &'t Test) -> anyhow::Result<Option<&'t str>> {
        let name = &test.name;
        let reasons = || test.ignore_reasons.iter().map(String::as_str);
        for reason in reasons() {
            ensure!(
                MODES.contains(&reason) || remedy(reason).is_some(),
                "no mode runs {name}: its #[ignore] must give a reason from {}, not `{reason}`",
                file!()
            );
        }
        if let Some(mode) = reasons().find(|reason| self.other_modes.contains(reason)) {
            return Ok(Some(mode));
        }
        match reasons().find(|reason| self.unmet.contains(*reason)) {
            Some(reason) if self.is_strict => {
                let remedy = remedy(reason).unwrap_or_default();
                bail!("{name} {reason}, and a strict run skips no such test: {remedy}")
            }
            reason => Ok(reason),
        }
    }
}

/// Whether only a special mode runs the test.
pub(super) fn needs_special_mode(test: &Test) -> bool {
    MODES.iter().any(|reason| test.has_reason(reason))
}

/// How to meet the prerequisite that a reason names.
pub(super) fn remedy(reason: &str) -> Option<&'static str> {
    match prerequisite(reason) {
        Some(prerequisite) => Some(prerequisite.remedy),
        None => tool(reason).map(|_| "./ops/test installs it if the system has a package of it"),
    }
}

fn is_missing(shell: &Shell, reason: &str) -> bool {
    let probe = match (prerequisite(reason), tool(reason)) {
        (Some(prerequisite), _) => cmd!(shell, "sh -c").arg(prerequisite.probe),
        (None, Some(tool)) => cmd!(shell, "ops/dev/install.sh --has {tool}"),
        (None, None) => return false,
    };
    probe.output().is_err()
}

fn prerequisite(reason: &str) -> Option<&'static Prerequisite> {
    PREREQUISITES.iter().find(|one| one.reason == reason)
}

fn tool(reason: &str) -> Option<&str> {
    let name = reason.strip_prefix("needs ")?;
    TOOLS.contains(&name).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::super::catalog::tests::test;
    use super::*;

    fn reason(environment: &Environment, reasons: &[&str]) -> anyhow::Result<Option<String>> {
        let test = test("image", reasons);
        Ok(environment.reason_to_skip(&test)?.map(str::to_owned))
    }

    fn without_shared_data(is_strict: bool) -> Environment {
        Environment {
            other_modes: MODES.to_vec(),
            unmet: BTreeSet::from([NEEDS_SHARED_DATA.to_owned()]),
            is_strict,
        }
    }

    #[test]
    fn reason_to_skip_is_the_unmet_prerequisite() {
        assert_eq!(
            reason(&Environment::default(), &[NEEDS_SHARED_DATA]).unwrap(),
            None
        );
        let skipped = reason(&without_shared_data(false), &[NEEDS_SHARED_DATA]).unwrap();
        assert_eq!(skipped.as_deref(), Some(NEEDS_SHARED_DATA));
    }

    #[test]
    fn reason_to_skip_fails_in_a_strict_run_only_for_tests_of_this_mode() {
        let mut strict = without_shared_data(true);
        assert!(reason(&strict, &[NEEDS_SHARED_DATA]).is_err());
        let skipped = reason(&strict, &[OPS_ONLY, NEEDS_SHARED_DATA]).unwrap();
        assert_eq!(skipped.as_deref(), Some(OPS_ONLY));
        strict.other_modes.clear();
        assert!(reason(&strict, &[OPS_ONLY, NEEDS_SHARED_DATA]).is_err());
    }

    #[test]
    fn reason_to_skip_rejects_a_test_that_no_mode_runs() {
        for reasons in [
            &[""][..],
            &["flaky"],
            &["needs luck"],
            &[NIGHTLY_ONLY, "flaky"],
        ] {
            assert!(
                reason(&Environment::default(), reasons).is_err(),
                "{reasons:?}"
            );
        }
    }
}
