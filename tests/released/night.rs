//! A stored night, unpacked into a temporary folder.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use anyhow::{Context, ensure};
use receipt::{Election, Fingerprint};
use serde_json::Value;
use tempfile::TempDir;
use tests::program::tally;

use super::release::{files_below, read_json};

/// A rehearsal with an embargo has this key.
const READER_KEY: &str = "election/keys/reader/reader-1.key";

/// A copy of a night that a test may change.
#[derive(Debug)]
pub(super) struct StoredNight {
    /// The folder of the night in `data`.
    pub(super) original_folder: PathBuf,
    copy: TempDir,
}

impl StoredNight {
    pub(super) fn unpack(source: &Path) -> anyhow::Result<Self> {
        let copy = tempfile::Builder::new().prefix("tally-test-").tempdir()?;
        let mut tar = Command::new("tar");
        tar.args(["--extract", "--xz", "--file"])
            .arg(source.join("night.tar.xz"))
            .current_dir(copy.path());
        output_of(&mut tar)?;
        Ok(Self {
            original_folder: source.to_owned(),
            copy,
        })
    }

    pub(super) fn path(&self, relative: &str) -> PathBuf {
        self.copy.path().join(relative)
    }

    pub(super) fn election(&self) -> anyhow::Result<Election> {
        election_in(self.copy.path())
    }

    /// What `tally --json` of the release printed, by the words of the command.
    pub(super) fn answers(&self) -> anyhow::Result<BTreeMap<String, Value>> {
        read_json(&self.original_folder.join("answers.json"))
    }

    /// For each contest, the options that select it and the votes that a reader saw.
    pub(super) fn stored_votes(&self) -> anyhow::Result<Vec<(String, Vec<u64>)>> {
        let contests = self.answers()?.into_iter().filter_map(|(words, answer)| {
            let options = words.strip_prefix("results --unreleased ")?;
            Some((options.to_owned(), votes(&answer)))
        });
        let contests: Vec<_> = contests.collect();
        ensure!(!contests.is_empty(), "the night has no stored figures");
        Ok(contests)
    }

    /// The receipts in the outboxes of chairs and publishers.
    pub(super) fn receipts(&self) -> anyhow::Result<Vec<PathBuf>> {
        let receipts = files_below(self.copy.path(), "receipt")?;
        ensure!(!receipts.is_empty(), "the night has no receipts");
        Ok(receipts)
    }

    /// The program `tally`, set up for this night's election.
    pub(super) fn tally(&self) -> anyhow::Result<Command> {
        tally_in(self.copy.path())
    }
}

pub(super) fn election_in(folder: &Path) -> anyhow::Result<Election> {
    let bundle = cluster_client::bundle::read_folder(&folder.join("election/bundle"))?;
    let fingerprint = Fingerprint::parse(&env_variable(folder, "TALLY_FINGERPRINT")?)?;
    Ok(Election::open(&bundle, fingerprint)?)
}

/// The program `tally`, set up for the election below `folder`. It reads with the reader's key, if there is one.
pub(super) fn tally_in(folder: &Path) -> anyhow::Result<Command> {
    let mut tally = tally()
        .folder(folder)
        .variable("TALLY_BUNDLE", "election/bundle")
        .variable("TALLY_CA", "election/ca.crt")
        .variable("TALLY_OUTBOX", "election/outbox");
    for name in ["TALLY_NODES", "TALLY_FINGERPRINT"] {
        tally = tally.variable(name, env_variable(folder, name)?);
    }
    if folder.join(READER_KEY).exists() {
        tally = tally.variable("TALLY_READ_KEY", READER_KEY);
    }
    Ok(tally.into_command())
}

/// A variable from `tally.env` of the election below `folder`.
pub(super) fn env_variable(folder: &Path, name: &str) -> anyhow::Result<String> {
    let text = fs::read_to_string(folder.join("election/tally.env"))?;
    let prefix = format!("export {name}=");
    let value = text.lines().find_map(|line| line.strip_prefix(&prefix));
    let value = value.with_context(|| format!("`tally.env` does not set `{name}`"))?;
    Ok(value.trim_matches('\'').to_owned())
}

/// Runs a command and returns its standard output. Fails unless the exit code is 0.
pub(super) fn output_of(command: &mut Command) -> anyhow::Result<String> {
    let words = [command.get_program()].into_iter();
    let words = words.chain(command.get_args().take(4));
    let words: Vec<_> = words.map(|word| word.to_string_lossy()).collect();
    let name = words.join(" ");
    let output = command.output().with_context(|| format!("run `{name}`"))?;
    checked_stdout(&name, output)
}

/// The standard output of the command `name`. Fails unless the exit code is 0.
pub(super) fn checked_stdout(name: &str, output: Output) -> anyhow::Result<String> {
    let printed = String::from_utf8(output.stdout)?;
    ensure!(
        output.status.success(),
        "`{name}` ended with {}: {} {printed:.2000}",
        output.status,
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(printed)
}

/// Runs `tally` with `--json` and returns its answer. Fails unless the exit code is 0.
pub(super) fn json_of(tally: &mut Command) -> anyhow::Result<Value> {
    Ok(serde_json::from_str(&output_of(tally.arg("--json"))?)?)
}

/// The statewide votes of each candidate.
pub(super) fn votes(results: &Value) -> Vec<u64> {
    let rows = results["statewide"].as_array().into_iter().flatten();
    rows.filter_map(|row| row["numbers"]["votes"].as_u64())
        .collect()
}
