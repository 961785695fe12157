//! Runs every block of `docs/api.md` against a rehearsal.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::{Child, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tests::manual::{Block, blocks};
use tests::ports;
use tests::programs;

/// The list of the quick start.
const PRECINCTS: &str =
    "County,Precinct,Voters\nAlder,Fire Station,420\nAlder,Library,615\nAlder,Millbrook,380\n";

/// A running `tally rehearse --embargo`. Dropping it stops the nodes.
struct Rehearsal {
    folder: tempfile::TempDir,
    port: u16,
    process: Child,
}

impl Rehearsal {
    fn start() -> Self {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("precincts.csv"), PRECINCTS).unwrap();
        let port = ports::reserve_range().unwrap();
        let script = format!(
            "exec tally --json rehearse precincts.csv --night vote --candidate Ash --candidate Elm \
             --embargo --yes --base-port {port}"
        );
        let mut process = shell(&folder, &script).spawn().unwrap();
        let first_output = first_line(&mut process, "");
        assert!(
            first_output.contains("tally.rehearsal/v1"),
            "{first_output}"
        );
        Self {
            folder,
            port,
            process,
        }
    }

    /// Only the port differs from the page, so that several tests can run at once.
    fn command(&self, script: &str) -> Command {
        let script = script.replace(":7100/", &format!(":{}/", self.port));
        shell(&self.folder, &script)
    }

    fn run(&self, script: &str) -> String {
        let output = self.command(script).output().unwrap();
        assert!(output.status.success(), "{script}\n{output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    /// The data of the first event. The stream itself never ends.
    fn first_event(&self, command: &str) -> String {
        let script = format!("exec timeout 30 {command}");
        let mut process = self.command(&script).spawn().unwrap();
        let data = first_line(&mut process, "data:");
        stop(&mut process);
        data
    }
}

impl Drop for Rehearsal {
    fn drop(&mut self) {
        stop(&mut self.process);
    }
}

fn shell(folder: &tempfile::TempDir, script: &str) -> Command {
    let tally = programs::path("tally").unwrap();
    let path = format!("{}:/usr/bin:/bin", tally.parent().unwrap().display());
    let mut shell = Command::new("bash");
    shell.args(["-eo", "pipefail", "-c", script]);
    shell.current_dir(folder).env_clear().env("PATH", path);
    shell.stdin(Stdio::null()).stdout(Stdio::piped());
    shell
}

/// The rest of the first line that begins with `prefix`.
fn first_line(process: &mut Child, prefix: &str) -> String {
    let mut lines = BufReader::new(process.stdout.take().unwrap()).lines();
    let line = lines.find_map(|line| Some(line.ok()?.strip_prefix(prefix)?.to_owned()));
    line.expect("the output has ended without that line")
}

fn stop(process: &mut Child) {
    let _ = kill_process(Pid::from_child(process), Signal::TERM);
    process.wait().unwrap();
}

fn units_reported(results: &str) -> Value {
    let parsed: Value = serde_json::from_str(results).expect(results);
    parsed["units_reported"].clone()
}

#[test]
fn api_page_examples_run_as_printed() {
    let blocks = blocks(include_str!("../../docs/api.md"));
    let Ok([results, events, submit, signer, read]) = <[Block<'_>; 5]>::try_from(blocks) else {
        panic!("docs/api.md has other blocks than this test runs");
    };
    let rehearsal = Rehearsal::start();

    let (_, script) = signer.fence_label.split_once(' ').unwrap();
    fs::write(rehearsal.folder.path().join(script), &signer.text).unwrap();
    let unsigned = read.text.replace("authorization:", "x-unused:");
    let refusal = rehearsal.run(&unsigned);
    assert!(refusal.starts_with("embargoed"), "{refusal}");
    assert_eq!(units_reported(&rehearsal.run(&read.text)), 0);

    // The other examples are for an election without an embargo, so the publishers end it.
    rehearsal.run(
        ". rehearsal/tally.env
         tally publish --all --reason open --yes --key=rehearsal/keys/publisher/publisher-{1,2}.key",
    );
    assert_eq!(units_reported(&rehearsal.run(&results.text)), 0);
    assert_eq!(units_reported(&rehearsal.first_event(&events.text)), 0);

    let receipt = rehearsal.run(&submit.text);
    let verdict = rehearsal.run(". rehearsal/tally.env; tally receipt verify report.receipt");
    assert!(
        verdict.contains("RECORDED") && verdict.contains("alder-library"),
        "{receipt}{verdict}"
    );
}
