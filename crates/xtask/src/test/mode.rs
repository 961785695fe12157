//! The kinds of runs: which tests each has, and which tools it needs.

use xshell::{Shell, cmd};

use super::Options;
use super::changes::Changes;
use crate::lint::tools::{self, Unavailable};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    FirstTier,
    Ci,
    All,
    Nightly,
    Only(Subject),
    Quick,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Subject {
    Receipts,
    Interop,
    Fuzz,
    Cluster,
    Simulation,
    Mutants,
    Night,
    Pages,
    Headquarters,
    Ops,
}

/// Whether tests take their long forms.
pub(super) fn is_nightly(shell: &Shell) -> bool {
    shell.var_os("TALLY_NIGHTLY").is_some()
}

impl Mode {
    pub(super) fn of(options: &Options) -> Self {
        let flags = [
            (options.ci, Self::Ci),
            (options.all, Self::All),
            (options.nightly, Self::Nightly),
            (options.quick, Self::Quick),
        ];
        let flagged = flags.into_iter().find(|(is_set, _)| *is_set);
        let otherwise = options.only.map_or(Self::FirstTier, Self::Only);
        flagged.map_or(otherwise, |(_, mode)| mode)
    }

    /// A filterset of nextest. `default()` is the filter of the [profile](Self::profile).
    pub(super) fn filter(self, changes: &Changes) -> String {
        let mode_filter = match self {
            Self::FirstTier | Self::Ci => Some("default()"),
            Self::All | Self::Nightly => Some("all()"),
            Self::Only(subject) => Some(subject.filter()),
            Self::Quick => None,
        };
        let changed = changes.filters.iter().map(String::as_str);
        Vec::from_iter(mode_filter.into_iter().chain(changed)).join(" | ")
    }

    /// A profile of `.config/nextest.toml`.
    pub(super) fn profile(self, shell: &Shell) -> &'static str {
        match self {
            Self::FirstTier => "first",
            Self::Ci => "ci",
            Self::Only(Subject::Ops) => "ops",
            Self::All | Self::Quick | Self::Only(Subject::Night) if !is_nightly(shell) => "default",
            Self::All | Self::Quick | Self::Nightly | Self::Only(_) => "alone",
        }
    }

    /// The variables that make tests longer in this mode.
    pub(super) fn variables_to_set(self, shell: &Shell) -> &'static [&'static str] {
        match self {
            Self::Nightly | Self::Only(Subject::Fuzz | Subject::Headquarters) => &["TALLY_NIGHTLY"],
            // All mutants run unless some are named.
            Self::Only(Subject::Mutants) if shell.var_os("TALLY_MUTANTS").is_none() => {
                &["TALLY_NIGHTLY"]
            }
            Self::Only(Subject::Cluster) => &["TALLY_ALL_FAULTS"],
            Self::Only(Subject::Pages) => &["TALLY_FIREFOX", "TALLY_WEBKIT"],
            Self::FirstTier | Self::Ci | Self::All | Self::Only(_) | Self::Quick => &[],
        }
    }

    pub(super) fn has_doc_tests(self) -> bool {
        matches!(self, Self::Ci | Self::All | Self::Nightly)
    }

    /// Downloads must not count against the time limit of a test.
    pub(super) fn install_tools(
        self,
        shell: &Shell,
        filter: &str,
        only_lists: bool,
    ) -> anyhow::Result<()> {
        use_nextest(shell)?;
        if only_lists {
            return Ok(());
        }
        let is_ops = self == Self::Only(Subject::Ops);
        let needs_system = self != Self::Quick || filter.contains("tests::");
        let groups: &[&str] = match self {
            Self::FirstTier => &["first"],
            Self::Quick if !needs_system => &["paper"],
            Self::Only(Subject::Ops) if is_nightly(shell) => &["ops", "firefox", "webkit"],
            Self::Only(Subject::Ops) => &["ops"],
            Self::Only(Subject::Pages) => &["test", "firefox", "webkit"],
            Self::Ci | Self::All | Self::Nightly | Self::Only(_) | Self::Quick => &["test"],
        };
        cmd!(shell, "ops/dev/install.sh {groups...}")
            .quiet()
            .run()?;
        cmd!(shell, "ops/pages tools").quiet().run()?;
        cmd!(shell, "ops/dev/verifier.sh build").quiet().run()?;
        if needs_system && self != Self::FirstTier {
            cmd!(shell, "tests/grafana/install.sh").quiet().run()?;
            if tools::prebuilt(shell, "mdbook").is_ok() {
                cmd!(shell, "ops/manual").read()?;
            }
        }
        if is_ops && cmd!(shell, "id -u").read()? == "0" {
            cmd!(shell, "ops/dev/machine.sh").read()?;
        }
        if is_ops || self == Self::Only(Subject::Cluster) {
            let releases = shell.read_file("tests/released/releases.txt")?;
            let newest = releases.lines().last();
            cmd!(shell, "ops/dev/released.sh {newest...}").read()?;
        }
        Ok(())
    }
}

impl Subject {
    pub(super) fn filter(self) -> &'static str {
        match self {
            Self::Receipts => {
                "package(tlog) | package(receipt) | package(witness) | binary_id(tests::receipts) \
                 | binary_id(tests::night) | binary_id(tests::cluster) & test(#recovery::*) \
                 | binary_id(client::client) & (test(#log::*) | test(#night::*)) \
                 | binary_id(tests::scripts) & test(=javascript::verifier)"
            }
            Self::Interop => "binary_id(tests::interop)",
            Self::Fuzz => "package(fuzz) | binary_id(tests::scripts) & test(=tools::fuzzing)",
            Self::Cluster => {
                "binary_id(tests::cluster) | binary_id(tests::scripts) & test(=browser::address_faults)"
            }
            Self::Simulation => {
                "binary_id(tests) & (test(#history::*) | test(#trace::*)) \
                 | binary_id(tests::simulation) & test(#fresh_seeds*)"
            }
            Self::Mutants => "binary_id(tests::simulation) & test(#mutants::*)",
            Self::Night => "binary_id(tests::night) | binary_id(client::client) & test(#night::*)",
            Self::Pages => {
                "binary_id(tests::scripts) & (test(#browser::*) | test(=javascript::pages))"
            }
            Self::Headquarters => {
                "package(headquarters) | binary_id(tests::headquarters) \
                 | binary_id(tests::scripts) & (test(=browser::arrival) | test(#browser::desk*))"
            }
            // The run adds the tests whose `#[ignore]` names it.
            Self::Ops => "binary_id(tests::ops) | binary_id(tests::machines)",
        }
    }
}

/// Puts nextest on the PATH if it is missing.
fn use_nextest(shell: &Shell) -> anyhow::Result<()> {
    if cmd!(shell, "cargo nextest --version").output().is_ok() {
        return Ok(());
    }
    let program = match tools::prebuilt(shell, "cargo-nextest") {
        Err(error) if error.is::<Unavailable>() => {
            let compile = cmd!(shell, "ops/dev/cargo-tool.sh cargo-nextest 0.9.143");
            compile.read()?.into()
        }
        downloaded => downloaded?,
    };
    let folder = program.with_file_name("");
    shell.set_var(
        "PATH",
        format!("{}:{}", folder.display(), shell.var("PATH")?),
    );
    Ok(())
}
