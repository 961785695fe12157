//! Runs the linters. The head of `ops/lint` says what each one checks.

pub(crate) mod files;
#[cfg(test)]
mod tests;
pub(crate) mod tools;

use std::fmt;
use std::time::Instant;

use anyhow::ensure;
use clap::ValueEnum;
use xshell::{Shell, cmd};

use tools::{Linter, Unavailable};

#[derive(Debug, Default, clap::Args)]
pub(crate) struct Options {
    /// Without a name, all checks run
    pub(crate) checks: Vec<Check>,
    /// Limit `format` and `clippy` to this crate
    #[arg(long = "package", short)]
    pub(crate) packages: Vec<String>,
    /// Format all languages, and apply the safe fixes of Biome and Ruff
    #[arg(long, exclusive = true)]
    pub(crate) fix: bool,
}

/// The cheapest checks come first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum Check {
    Shellcheck,
    Workflow,
    Ruff,
    Biome,
    Format,
    Links,
    PythonTypes,
    VerifierTypes,
    PageTypes,
    Dependencies,
    Clippy,
    Documentation,
}

const BIOME: [&str; 3] = [
    "check",
    "--config-path=.config/biome.jsonc",
    "--error-on-warnings",
];

pub(crate) fn run(shell: &Shell, options: &Options) -> anyhow::Result<()> {
    cmd!(shell, "ops/dev/install.sh lint").quiet().run()?;
    if options.fix {
        return fix(shell);
    }
    let checks = match options.checks.as_slice() {
        [] => Check::value_variants(),
        named => named,
    };
    let started = Instant::now();
    let mut passed_count = 0;
    let mut failed_checks = Vec::new();
    for check in checks {
        anstream::eprintln!("\n== lint {check} ({} s)", started.elapsed().as_secs());
        match check.run(shell, &options.packages) {
            Ok(()) => passed_count += 1,
            Err(error) if error.is::<Unavailable>() && shell.var_os("TALLY_STRICT").is_none() => {
                anstream::eprintln!("skipped: {error}");
            }
            Err(error) => {
                anstream::eprintln!("error: {error:#}");
                failed_checks.push(check.to_string());
            }
        }
    }
    let seconds = started.elapsed().as_secs();
    let total = checks.len();
    anstream::eprintln!("\nlint: {passed_count} of {total} checks passed in {seconds} s");
    ensure!(
        failed_checks.is_empty(),
        "to repeat the failed checks, run `./ops/lint {}`; `./ops/lint --fix` fixes the format and simple findings",
        failed_checks.join(" ")
    );
    ensure!(
        passed_count > 0,
        "this machine can run none of these checks"
    );
    Ok(())
}

impl Check {
    fn run(self, shell: &Shell, packages: &[String]) -> anyhow::Result<()> {
        let package_args = |all: &str| match packages {
            [] => vec![all.to_owned()],
            _ => packages.iter().map(|name| format!("-p{name}")).collect(),
        };
        let command = match self {
            Self::Shellcheck => {
                let options = ["--norc", "--external-sources", "--source-path=SCRIPTDIR"];
                return Linter::Shellcheck.run(shell, &options);
            }
            Self::Ruff => {
                let rules = ruff(shell, "check", &[]);
                let format = ruff(shell, "format", &["--diff"]);
                return rules.and(format);
            }
            Self::Biome => return Linter::Biome.run(shell, &BIOME),
            Self::PythonTypes => {
                let config = "--config-file=.config/ty.toml";
                return Linter::Ty.run(shell, &["check", config, "--error-on-warning"]);
            }
            Self::Links => return check_links(shell),
            Self::Documentation => return check_documentation(shell),
            Self::Workflow => {
                let actionlint = tools::prebuilt(shell, "actionlint")?;
                cmd!(shell, "{actionlint}").args(shell.read_dir(".github/workflows")?)
            }
            Self::Format => cmd!(shell, "cargo fmt --check").args(package_args("--all")),
            Self::VerifierTypes => cmd!(shell, "ops/dev/verifier.sh types"),
            Self::PageTypes => cmd!(shell, "ops/pages check"),
            Self::Dependencies => {
                cmd!(shell, "ops/dev/verifier.sh lock").quiet().run()?;
                cmd!(shell, "ops/dev/dependencies.sh")
            }
            Self::Clippy => {
                let package_args = package_args("--workspace");
                cmd!(
                    shell,
                    "cargo clippy {package_args...} --all-targets --locked"
                )
                .args(["--", "-D", "warnings"])
            }
        };
        Ok(command.quiet().run()?)
    }
}

impl fmt::Display for Check {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.to_possible_value().ok_or(fmt::Error)?.get_name())
    }
}

fn fix(shell: &Shell) -> anyhow::Result<()> {
    cmd!(shell, "cargo fmt --all").quiet().run()?;
    ruff(shell, "check", &["--fix-only"])?;
    ruff(shell, "format", &[])?;
    Linter::Biome.run(shell, &[BIOME.as_slice(), &["--write"]].concat())
}

fn ruff(shell: &Shell, action: &str, options: &[&str]) -> anyhow::Result<()> {
    let common = [action, "--config=.config/ruff.toml", "--no-cache"];
    Linter::Ruff.run(shell, &[&common, options].concat())
}

fn check_links(shell: &Shell) -> anyhow::Result<()> {
    let lychee = tools::prebuilt(shell, "lychee")?;
    tools::prebuilt(shell, "mdbook")?;
    let check = || {
        cmd!(
            shell,
            "{lychee} --offline --include-fragments --no-progress"
        )
        .quiet()
    };
    let documents = cmd!(shell, "git ls-files *.md").read()?;
    check().args(documents.lines()).run()?;
    let folder = shell.create_temp_dir()?;
    let manual = folder.path();
    cmd!(shell, "ops/manual {manual}").read()?;
    Ok(check().arg("--root-dir").args([manual, manual]).run()?)
}

fn check_documentation(shell: &Shell) -> anyhow::Result<()> {
    let sysroot = cmd!(shell, "rustc --print sysroot").read()?;
    // With --examples, Cargo selects the same features as for Clippy. The pattern leaves out the program xtask, whose
    // pages would overwrite those of its library.
    let command = cmd!(shell, "cargo doc --workspace --lib --bin [!x]* --examples")
        .args(["--no-deps", "--locked", "--quiet", "--keep-going"])
        .env("RUSTDOC", shell.current_dir().join("ops/dev/rustdoc.sh"))
        .env("RUSTDOCFLAGS", "-D warnings")
        // `cargo clippy` sets these two. With the same values, Cargo reuses the crates that Clippy has checked.
        .env("RUSTC_WORKSPACE_WRAPPER", sysroot + "/bin/clippy-driver")
        .env(
            "CLIPPY_ARGS",
            "-D__CLIPPY_HACKERY__warnings__CLIPPY_HACKERY__",
        );
    Ok(command.quiet().run()?)
}
