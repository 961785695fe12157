//! A laptop with the program `tally`, an outbox, the election's bundle and the nodes' addresses.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use client_core::sheet::Sheet;
use serde_json::Value;
use tests::program;
use tests::stage::Stage;

/// A laptop with its own outbox.
pub(crate) struct Laptop<'a> {
    pub(crate) stage: &'a Stage,
    pub(crate) outbox: PathBuf,
}

impl Laptop<'_> {
    /// Runs `tally` with these arguments.
    pub(crate) fn tally(&self, words: &[&str]) -> Output {
        self.command(words).output().unwrap()
    }

    /// Runs `tally --json`, with `typed` on its standard input.
    pub(crate) fn typed(&self, words: &[&str], typed: &str) -> Output {
        let mut command = self.command(&[words, &["--json"]].concat());
        let pipes = command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut running = pipes.stderr(Stdio::piped()).spawn().unwrap();
        let mut input = running.stdin.take().unwrap();
        input.write_all(typed.as_bytes()).unwrap();
        drop(input);
        running.wait_with_output().unwrap()
    }

    pub(crate) fn command(&self, words: &[&str]) -> Command {
        let mut command = program::for_election_of(&self.stage.cluster).unwrap();
        command.args(words).env("TALLY_OUTBOX", &self.outbox);
        command
    }

    /// Runs `tally --json`, expects this exit code, and parses the answer.
    pub(crate) fn json(&self, words: &[&str], code: i32) -> Value {
        let words = [words, &["--json"]].concat();
        let output = self.tally(&words);
        let said = String::from_utf8_lossy(&output.stderr);
        let answer = String::from_utf8_lossy(&output.stdout);
        assert_eq!(
            output.status.code(),
            Some(code),
            "tally {words:?}: {answer}{said}"
        );
        serde_json::from_slice(&output.stdout)
            .unwrap_or_else(|error| panic!("tally {words:?}: {error}: {:?} {said}", output.stdout))
    }
}

/// Writes the sheet of the unit with index `n`. Returns its path and that of its chair's key.
pub(crate) fn sheet(stage: &Stage, n: usize, folder: &Path) -> (PathBuf, PathBuf) {
    let (unit, worksheet) = stage.unit(n).unwrap();
    let path = folder.join(format!("{unit}.json"));
    let sheet = serde_json::to_string(&Sheet::of(&unit, &worksheet)).unwrap();
    std::fs::write(&path, sheet).unwrap();
    let key = stage
        .cluster
        .written
        .folder
        .join("chairs")
        .join(format!("{unit}.key"));
    (path, key)
}

/// The key files of the people with a role, in the order of their names.
pub(crate) fn keys(stage: &Stage, role: &str) -> Vec<String> {
    let folder = stage.cluster.written.folder.join("keys").join(role);
    let mut keys: Vec<String> = std::fs::read_dir(folder)
        .unwrap()
        .map(|file| file.unwrap().path())
        .filter(|path| path.extension().is_some_and(|ending| ending == "key"))
        .map(|path| path.display().to_string())
        .collect();
    keys.sort();
    keys
}

/// The unit's row in the results, including unreleased ones.
pub(crate) fn row(laptop: &Laptop<'_>, unit: &str) -> Value {
    let results = laptop.json(&["results", "--units", "--unreleased"], 0);
    let mut units = results["units"].as_array().unwrap().iter();
    units.find(|row| row["unit"] == unit).unwrap().clone()
}
