//! A laptop with the program `tally`, an outbox, the election's bundle and the nodes' addresses.

use std::path::{Path, PathBuf};

use cluster_client::sheet::Sheet;
use serde_json::Value;
use testkit::{Program, ProgramOutput};
use tests::stage::Stage;

/// A laptop with its own outbox.
pub(crate) struct Laptop<'a> {
    pub(crate) stage: &'a Stage,
    pub(crate) outbox: PathBuf,
}

impl Laptop<'_> {
    /// Runs `tally` with these arguments.
    pub(crate) fn tally(&self, words: &[&str]) -> ProgramOutput {
        self.program(words).run()
    }

    /// Runs `tally --json`, with `input` on its standard input.
    pub(crate) fn run_with_input(&self, words: &[&str], input: &str) -> ProgramOutput {
        self.program(words).arg("--json").input(input).run()
    }

    pub(crate) fn program(&self, words: &[&str]) -> Program {
        let tally = self.stage.cluster.tally().args(words);
        tally.variable("TALLY_OUTBOX", &self.outbox)
    }

    /// Runs `tally --json`, expects this exit code, and parses the answer.
    pub(crate) fn run_json(&self, words: &[&str], code: i32) -> Value {
        let answer = self.program(words).arg("--json").run();
        answer.exits(code).only_json()
    }
}

/// Writes the sheet of the unit with index `n`. Returns its path and that of its chair's key.
pub(crate) fn write_sheet(stage: &Stage, n: usize, folder: &Path) -> (PathBuf, PathBuf) {
    let (unit, worksheet) = stage.unit(n).unwrap();
    let path = folder.join(format!("{unit}.json"));
    let sheet =
        serde_json::to_string(&Sheet::of_raw(&testkit::raw_sheet(&unit, &worksheet))).unwrap();
    std::fs::write(&path, sheet).unwrap();
    let key = stage
        .cluster
        .paths
        .folder
        .join("chairs")
        .join(format!("{unit}.key"));
    (path, key)
}

/// The key files of the people with a role, in the order of their names.
pub(crate) fn key_files(stage: &Stage, role: &str) -> Vec<String> {
    let folder = stage.cluster.paths.folder.join("keys").join(role);
    let mut keys: Vec<String> = std::fs::read_dir(folder)
        .unwrap()
        .map(|file| file.unwrap().path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "key"))
        .map(|path| path.display().to_string())
        .collect();
    keys.sort();
    keys
}

/// The unit's row in the results, including unreleased ones.
pub(crate) fn results_row(laptop: &Laptop<'_>, unit: &str) -> Value {
    let results = laptop.run_json(&["results", "--units", "--unreleased"], 0);
    let mut units = results["units"].as_array().unwrap().iter();
    units.find(|row| row["unit"] == unit).unwrap().clone()
}
