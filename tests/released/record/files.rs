//! Writes the files that every stored night has. `folder` contains the election, and `night` gets the files.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::Context;
use files::keyfile;
use serde::Serialize;
use serde_json::Value;

use crate::cards::ChairCard;
use crate::night::{election_in, env_variable, json_of, output_of, tally_in};

/// Writes the first node's answers to these commands, the export and a backup. Returns the answers.
pub(super) fn write_answers<'q>(
    folder: &Path,
    commands: &[&'q str],
    night: &Path,
) -> anyhow::Result<BTreeMap<&'q str, Value>> {
    let tally = || tally_in(folder);
    let nodes = env_variable(folder, "TALLY_NODES")?;
    let first_node = ["--nodes", nodes.split(',').next().context("find a node")?];
    let mut answers = BTreeMap::new();
    for words in commands {
        let answer = json_of(tally()?.args(words.split(' ')).args(first_node))?;
        answers.insert(*words, answer);
    }
    write_json(&night.join("answers.json"), &answers)?;
    let export = night.join("results.csv");
    let rows = output_of(tally()?.args(["export", "--format", "csv"]))?;
    fs::write(&export, rows)?;
    output_of(Command::new("xz").arg(export))?;
    let backup = night.join("backup.tar");
    output_of(tally()?.args(["backup", "save", "--out"]).arg(backup))?;
    Ok(answers)
}

pub(super) fn chair_card(folder: &Path, unit: &str) -> anyhow::Result<ChairCard> {
    let key = keyfile::read(&folder.join(format!("election/chairs/{unit}.key")))?;
    let seed = key.open(None)?.into_signer()?.seed();
    let groups = keyfile::card_chunks(&seed, election_in(folder)?.genesis().as_bytes());
    Ok(ChairCard {
        unit: unit.to_owned(),
        printed_key: groups.join(" "),
    })
}

/// Packs the folder of stopped nodes. Leaves out the large PDFs, and everything that names this machine: owners,
/// diagnostic logs, and the paths in `tally.env`.
pub(super) fn pack(folder: &Path, night: &Path) -> anyhow::Result<()> {
    let environment = folder.join("election/tally.env");
    let text = fs::read_to_string(&environment)?;
    let lines = text.split_inclusive('\n');
    let lines: String = lines.filter(|line| !line.contains('/')).collect();
    fs::write(environment, lines)?;
    let mut tar = Command::new("tar");
    tar.args(["--create", "--xz", "--sort=name", "--mtime=@0"])
        .args(["--owner=0", "--group=0", "--numeric-owner"])
        .args(["--exclude=LOG", "--exclude=LOG.old.*", "--exclude=node.log"])
        .args(["--exclude=nodes/n?/log", "--exclude=*.pdf", "--file"])
        .arg(night.join("night.tar.xz"))
        .arg(".")
        .current_dir(folder);
    output_of(&mut tar).map(drop)
}

pub(super) fn write_json(path: &Path, value: &impl Serialize) -> anyhow::Result<()> {
    let text = serde_json::to_string_pretty(value)?;
    Ok(fs::write(path, text + "\n")?)
}
