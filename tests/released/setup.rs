//! The folder in which a release's `tally election setup` has signed an election works with this build.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};
use serde_json::Value;
use tests::program::tally;

use super::night::{json_of, output_of};
use super::release::{Release, files_below, sorted_paths};

const FILE: &str = "setup.tar.xz";

const FIRST_RUN: &str = "election setup list.csv --night vote --candidate Ash --candidate Elm --election poll \
    --time-zone America/Chicago --opens 2099-01-31T19:00 --pages report.example \
    --machines 127.0.9.1,127.0.9.2,127.0.9.3 --holder Ana --holder Ben --holder Cleo --passphrases passphrases --yes";

#[test]
fn setup_continues_the_folder_of_every_release_unchanged() -> anyhow::Result<()> {
    let mut releases = Release::all();
    // Releases before 1.3.0 have none.
    releases.retain(|release| release.folder.join(FILE).exists());
    ensure!(!releases.is_empty(), "no release has a folder of setup");
    releases.iter().try_for_each(check_release)
}

/// Setup reaches the same step, changes no key and nothing that is signed, and the holders' keys still sign.
pub(super) fn check_release(release: &Release) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let mut tar = Command::new("tar");
    tar.args(["--extract", "--xz", "--file"]);
    output_of(tar.arg(release.folder.join(FILE)).current_dir(folder))?;
    let stored = keys_and_bundle(folder)?;
    let setup_command = "election setup live --passphrases passphrases --yes";
    let answer = run(folder, setup_command)?;
    ensure!(answer["next"] == "machines", "setup answers {answer}");
    ensure!(
        keys_and_bundle(folder)? == stored,
        "setup has changed a key or the bundle"
    );
    let fingerprint = fs::read_to_string(folder.join("live/ceremony/fingerprint.txt"))?;
    let fingerprint = fingerprint.lines().next().context("read the fingerprint")?;
    let hold = format!(
        "hold --all --reason test --sign-only hold.note --yes --bundle live/bundle --fingerprint {} \
        --key live/holders/ana/publisher.key --passphrase-file passphrases/ana",
        fingerprint.replace(' ', "-")
    );
    run(folder, &hold)?;
    ensure!(folder.join("hold.note").exists(), "a holder cannot sign");
    Ok(())
}

/// Writes the folder into the folder of a release. It leaves out the PDFs, and `tally.env`, which names this machine.
pub(super) fn record(release: &Path) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let precincts = "County,Precinct\nAlder,North\nAlder,South\n";
    fs::write(folder.join("list.csv"), precincts)?;
    fs::create_dir(folder.join("passphrases"))?;
    for owner in ["ana", "ben", "cleo", "machines"] {
        let file = folder.join("passphrases").join(owner);
        fs::write(&file, format!("the words of {owner}\n"))?;
        fs::set_permissions(file, fs::Permissions::from_mode(0o600))?;
    }
    run(folder, FIRST_RUN)?;
    let mut tar = Command::new("tar");
    tar.args(["--create", "--xz", "--sort=name", "--mtime=@0"])
        .args(["--owner=0", "--group=0", "--numeric-owner"])
        .args(["--exclude=*.pdf", "--exclude=tally.env", "--file"])
        .arg(release.join(FILE))
        .args(["live", "passphrases"])
        .current_dir(folder);
    output_of(&mut tar).map(drop)
}

fn run(folder: &Path, line: &str) -> anyhow::Result<Value> {
    let mut tally = tally().folder(folder).into_command();
    json_of(tally.args(line.split_whitespace()))
}

fn keys_and_bundle(folder: &Path) -> anyhow::Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut files = files_below(&folder.join("live"), "key")?;
    files.extend(sorted_paths(&folder.join("live/bundle"))?);
    files.retain(|path| path.is_file());
    let read = |path: PathBuf| Ok((path.clone(), fs::read(path)?));
    files.into_iter().map(read).collect()
}
