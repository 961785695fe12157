//! Lets the second verifier recount the night as an outsider would: from an archive, the published JSON and the
//! fingerprint.

use std::ffi::OsString;
use std::fmt;
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};

use anyhow::{Context, ensure};
use receipt::Fingerprint;
use serde::Serialize;
use tokio::process::Command;
use tokio_util::task::AbortOnDropHandle;

use crate::cluster::Cluster;
use crate::programs;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// The recount's exit code if the archive lacks leaves. A node's checkpoint can be a moment behind its results.
const ARCHIVE_IS_BEHIND: i32 = 11;
const ATTEMPTS: usize = 5;

#[derive(Debug, Serialize)]
#[serde(tag = "result", rename_all = "snake_case")]
pub(super) enum Recount {
    Confirmed { files: usize },
    Failed { output: String },
    Skipped { reason: &'static str },
}

/// The environment that points `tally` at the cluster.
type Variables = [(&'static str, OsString)];

/// Writes the archive and the results into `folder` in the background, and recounts them. Dropping the handle ends
/// the programs that it has started.
pub(super) fn start(
    cluster: &Cluster,
    folder: PathBuf,
) -> AbortOnDropHandle<anyhow::Result<Recount>> {
    let variables = cluster.variables();
    let fingerprint = cluster.keyed_election.fingerprint;
    let recount = async move { run(&variables, fingerprint, &folder).await };
    AbortOnDropHandle::new(tokio::spawn(recount))
}

async fn run(
    variables: &Variables,
    fingerprint: Fingerprint,
    folder: &Path,
) -> anyhow::Result<Recount> {
    if let Some(reason) = reason_to_skip().await {
        return Ok(Recount::Skipped { reason });
    }
    let archive = folder.join("archive");
    let results = folder.join("results");
    let export = ["export", "--format", "json", "--all-contests", "--out"];
    write_with_tally(variables, &export, &results).await?;
    let files = std::fs::read_dir(&results)?.map(|file| file.map(|file| file.path()));
    let files = files.collect::<Result<Vec<_>, _>>()?;

    let mut recount = Command::new("node");
    recount.arg(Path::new(ROOT).join("client/verifier/bin/recount.mjs"));
    recount.arg(&archive).args(&files).arg("--fingerprint");
    recount.arg(fingerprint.to_string());
    let mut printed = String::new();
    for _ in 0..ATTEMPTS {
        write_with_tally(variables, &["log", "archive"], &archive).await?;
        let output = output_of(&mut recount).await.context("start the recount")?;
        if output.status.success() {
            return Ok(Recount::Confirmed { files: files.len() });
        }
        printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        if output.status.code() != Some(ARCHIVE_IS_BEHIND) {
            break;
        }
    }
    Ok(Recount::Failed { output: printed })
}

/// Builds the verifier if Node.js is installed.
async fn reason_to_skip() -> Option<&'static str> {
    if !succeeds(Command::new("node").arg("--version")).await {
        return Some("Node.js is not installed");
    }
    let mut build = Command::new(Path::new(ROOT).join("ops/dev/verifier.sh"));
    let is_built = succeeds(build.arg("build")).await;
    (!is_built).then_some("`ops/dev/verifier.sh build` failed")
}

async fn succeeds(command: &mut Command) -> bool {
    let output = output_of(command).await;
    output.is_ok_and(|output| output.status.success())
}

async fn write_with_tally(
    variables: &Variables,
    words: &[&str],
    path: &Path,
) -> anyhow::Result<()> {
    let mut tally = Command::new(programs::path("tally")?);
    tally.envs(variables.iter().cloned());
    let output = output_of(tally.args(words).arg(path)).await;
    let output = output.context("start `tally`")?;
    let message = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "`tally {}`: {message}",
        words.join(" ")
    );
    Ok(())
}

async fn output_of(command: &mut Command) -> std::io::Result<Output> {
    let command = command.stdin(Stdio::null()).kill_on_drop(true);
    command.output().await
}

impl fmt::Display for Recount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Confirmed { .. } => f.write_str(
                "✓ the second verifier's recount confirms every published figure and total",
            ),
            Self::Failed { output } => {
                write!(f, "✗ the second verifier's recount failed:\n{output}")
            }
            Self::Skipped { reason } => {
                write!(f, "– the second verifier's recount was skipped: {reason}")
            }
        }
    }
}
