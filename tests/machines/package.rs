//! Builds the Debian package from the programs that were built with the tests.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use tests::cluster::beside_this_program;

use crate::machine::Machine;

/// The content of the package, besides the programs.
const CONTENTS: [&str; 6] = [
    "ops",
    "docs",
    "README.md",
    "node/node.example.toml",
    "Cargo.lock",
    "LICENSE-MIT",
];

/// Installs the package on a machine.
pub(crate) fn install(machine: &Machine) {
    machine.copy(&package(), "tally.deb");
    machine.run("apt-get install --yes -qq --no-install-recommends ./tally.deb");
}

/// Copies the pages to where a debug build reads them. A release build contains them.
pub(crate) fn add_pages(machine: &Machine) {
    let root = crate::root().canonicalize().unwrap();
    let archive = tempfile::NamedTempFile::new().unwrap();
    let packed = Command::new("tar")
        .arg("-cPf")
        .arg(archive.path())
        .args(["client/web/dist", "crates/pages"].map(|folder| root.join(folder)))
        .status();
    assert!(packed.unwrap().success(), "run ops/pages");
    machine.copy(archive.path(), "pages.tar");
    // The checkout may be in root's home.
    machine.run("tar -xPf pages.tar; chmod a+x /root");
}

/// Builds the package, unless there is one that is newer than its content.
pub(crate) fn package() -> PathBuf {
    let tally = beside_this_program("tally").unwrap();
    let programs = tally.parent().unwrap();
    let folder = programs.join("machines");
    let made = std::fs::read_dir(&folder)
        .ok()
        .and_then(|mut files| files.next());
    if let Some(file) = made {
        let package = file.unwrap().path();
        if !is_outdated(&package, programs) {
            return package;
        }
        std::fs::remove_file(package).unwrap();
    }
    let made = Command::new(crate::root().join("ops/package"))
        .arg("--programs")
        .arg(programs)
        .arg("--out")
        .arg(&folder)
        .stderr(Stdio::inherit())
        .output()
        .unwrap();
    assert!(made.status.success(), "the package is not made");
    PathBuf::from(String::from_utf8(made.stdout).unwrap().trim())
}

fn is_outdated(package: &Path, programs: &Path) -> bool {
    let binaries = ["tally", "tally-node", "tally-witness"].map(|name| programs.join(name));
    let newer = Command::new("find")
        .args(binaries)
        .args(CONTENTS.map(|path| crate::root().join(path)))
        .arg("-newer")
        .arg(package)
        .output()
        .unwrap();
    assert!(
        newer.status.success(),
        "{}",
        String::from_utf8_lossy(&newer.stderr)
    );
    !newer.stdout.is_empty()
}
