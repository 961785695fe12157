//! Runs the next steps that the program prints in a shell, unchanged, in folders whose names have spaces and quotes.

use std::path::Path;

use testkit::Program;

use crate::tally;

const FOLDER: &str = "Ann's caucus night";

fn run(folder: &Path, words: &[&str]) -> String {
    output_of(tally().without_variables().folder(folder).args(words))
}

/// Runs a line in a shell with the program in its path and with these variables.
fn paste(folder: &Path, line: &str, variables: &[(&str, String)]) -> String {
    let programs = Path::new(env!("CARGO_BIN_EXE_tally")).parent().unwrap();
    let path = format!("{}:{}:/usr/bin:/bin", folder.display(), programs.display());
    let mut shell = Program::new("sh")
        .without_variables()
        .variable("PATH", path);
    for (name, value) in variables {
        shell = shell.variable(name, value);
    }
    output_of(shell.args(["-c", line]).folder(folder))
}

/// The output of a command that must succeed.
fn output_of(program: Program) -> String {
    let answer = program.run().exits(0);
    answer.stdout + &answer.stderr
}

/// Puts a replacement for a program first in the path. It reports whether the file in its last argument exists.
fn write_stub(folder: &Path, name: &str) {
    use std::os::unix::fs::PermissionsExt as _;
    let file = folder.join(name);
    let script = "#!/bin/sh\nfor last; do :; done\ntest -f \"$last\" && echo \"found $last\"\n";
    std::fs::write(&file, script).unwrap();
    std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o755)).unwrap();
}

fn text_after<'t>(text: &'t str, label: &str) -> &'t str {
    let mut lines = text
        .lines()
        .filter_map(|line| line.trim().strip_prefix(label));
    lines.next().unwrap().trim()
}

#[test]
fn the_steps_after_a_new_election_can_be_pasted() {
    let folder = tempfile::tempdir().unwrap();
    let words = ["election", "new", "--development", FOLDER, "--units", "3"];
    let output = run(folder.path(), &words);
    // The client does not start nodes, so a replacement is enough.
    write_stub(folder.path(), "tally-node");
    write_stub(folder.path(), "tally");
    for (label, file) in [
        ("start each node:", "nodes/n1/node.toml"),
        ("then:", "keys/admin/admin-1.key"),
    ] {
        let found = paste(folder.path(), text_after(&output, label), &[]);
        assert_eq!(found, format!("found {FOLDER}/{file}\n"));
    }
}

#[test]
fn the_next_signer_pastes_what_the_first_was_told() {
    let folder = tempfile::tempdir().unwrap();
    let words = ["election", "new", "--development", FOLDER, "--units", "3"];
    run(folder.path(), &words);
    let in_folder = |name: &str| format!("{FOLDER}/{name}");
    let first = in_folder("keys/publisher/publisher-1.key");
    let note = in_folder("all.note");
    let bundle = in_folder("bundle");
    let outbox = in_folder("box");
    let output = run(
        folder.path(),
        &[
            "publish",
            "--all",
            "--reason",
            "first results",
            "--yes",
            "--key",
            &first,
            "--sign-only",
            &note,
            "--bundle",
            &bundle,
            "--outbox",
            &outbox,
        ],
    );
    let next = text_after(&output, "next").split('`').nth(1).unwrap();
    let line = next.replace("FILE", "\"$SECOND\" --dry-run");
    let variables = [
        ("SECOND", in_folder("keys/publisher/publisher-2.key")),
        ("TALLY_BUNDLE", bundle),
        ("TALLY_OUTBOX", outbox),
    ];
    let output = paste(folder.path(), &line, &variables);
    assert!(output.contains("publisher-1 and "), "{output}");
}
