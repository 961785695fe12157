//! Runs every command that reads from nodes, and searches its output and its files for marked figures.

use std::collections::BTreeSet;
use std::path::Path;

use testkit::Program;
use tests::help::flags_by_command;

use super::calls::{FORMATS, Targets};
use super::marks::MarkedFigures;

/// The commands that ask nodes and take no key to sign, each with the ways to call it. `UNIT`, `CODE` and `FORMAT` stand
/// for every target. A command without a way prints no figure: it sends, installs, or runs until it is stopped.
const COMMANDS: &[(&str, &[&str])] = &[
    ("backup keep", &[]),
    ("backup save", &["--out backup.tar"]),
    ("canvass", &["", "--json"]),
    ("cluster cosigning", &["", "--json"]),
    ("cluster status", &["--json"]),
    ("cluster succeed", &[]),
    ("debug bundle", &["--out debug.tar"]),
    ("drill plan", &[]),
    ("drill run", &[]),
    ("drill score", &[]),
    ("election bundle", &["bundle"]),
    ("election new", &[]),
    ("election sheets", &["--out sheets.pdf"]),
    ("election show", &["--json"]),
    ("export", &["--format FORMAT"]),
    ("feed", &[""]),
    ("headquarters mailbox", &[]),
    ("headquarters restore", &[]),
    ("import", &[]),
    ("log archive", &["archive"]),
    ("log monitor", &["watched --once"]),
    ("log verify", &["", "--json"]),
    ("outbox send", &[]),
    ("outlook", &["", "--json"]),
    ("pages export", &["pages"]),
    ("receipt current", &[]),
    ("receipt fetch", &["CODE --out fetched.receipt"]),
    ("receipt upgrade", &[]),
    ("recover refill", &[]),
    ("recover retire", &[]),
    ("results", &["", "--json", "--unreleased"]),
    ("sheet", &["UNIT"]),
    ("statement", &["--out statement.pdf"]),
    ("status", &["--json"]),
    ("top", &[]),
    ("trace", &["UNIT", "UNIT --json"]),
    ("watch", &["--changes 1", "--unreleased --changes 1"]),
];

/// It takes a key only to dispute.
const COMPARE: (&str, &[&str]) = ("compare", &["../counts.csv"]);

/// A wrong option would end every call before it asks a node.
const USAGE_ERROR: &str = "Usage:";

#[test]
fn table_has_every_command_that_reads_without_signing() {
    let commands = flags_by_command("tally", &[]).unwrap().into_iter();
    let read_commands =
        commands.filter(|(_, flags)| flags.contains("--nodes") && !flags.contains("--key"));
    let read_commands: BTreeSet<_> = read_commands.map(|(name, _)| name).collect();
    let listed_commands = COMMANDS.iter().map(|(name, _)| format!("tally {name}"));
    assert_eq!(read_commands, listed_commands.collect());
}

/// The commands that show a mark. `tally` has the caller's variables.
pub(super) fn run_all(
    tally: impl Fn() -> Program,
    targets: &Targets<'_>,
    marks: &MarkedFigures,
) -> BTreeSet<&'static str> {
    let mut found = BTreeSet::new();
    for (name, variants) in COMMANDS.iter().chain([&COMPARE]) {
        for words in variants
            .iter()
            .flat_map(|variant| with_targets(variant, targets))
        {
            let parent = tempfile::tempdir().unwrap();
            let folder = parent.path().join("work");
            std::fs::create_dir(&folder).unwrap();
            let candidate = &targets.stage.night.rules.groups()[0].name;
            let counts = targets.units.iter().map(|unit| [unit, ",1\n"].concat());
            let counts = format!("id,{candidate} final\n{}", counts.collect::<String>());
            std::fs::write(parent.path().join("counts.csv"), counts).unwrap();
            let line = format!("{name} {words}");
            let printed = tally().folder(&folder).arg_line(&line).run().printed();
            assert!(!printed.contains(USAGE_ERROR), "{line}: {printed}");
            if marks.are_in(printed.as_bytes()) || has_marked_file(&folder, marks) {
                found.insert(*name);
            }
        }
    }
    found
}

fn with_targets(variant: &str, targets: &Targets<'_>) -> Vec<String> {
    let codes = targets.receipts.iter().map(|it| it.code().to_string());
    let values = [
        ("UNIT", targets.units.clone()),
        ("CODE", codes.collect()),
        ("FORMAT", FORMATS.map(str::to_owned).into()),
    ];
    match values.iter().find(|(word, _)| variant.contains(word)) {
        Some((word, values)) => values.iter().map(|it| variant.replace(word, it)).collect(),
        None => vec![variant.to_owned()],
    }
}

fn has_marked_file(path: &Path, marks: &MarkedFigures) -> bool {
    if path.is_dir() {
        let mut entries = std::fs::read_dir(path).unwrap();
        entries.any(|entry| has_marked_file(&entry.unwrap().path(), marks))
    } else if path.extension().is_some_and(|it| it == "pdf") {
        let text = Program::new("pdftotext").arg(path).arg("-").run().exits(0);
        marks.are_in(text.stdout.as_bytes())
    } else {
        marks.are_in(&std::fs::read(path).unwrap())
    }
}
