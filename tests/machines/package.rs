//! Puts the Debian package on machines.

use std::path::PathBuf;
use std::process::Command;

use crate::machine::Machine;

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
        .args(["client/web/dist", "crates/assets"].map(|folder| root.join(folder)))
        .status();
    assert!(packed.unwrap().success(), "run ops/pages");
    machine.copy(archive.path(), "pages.tar");
    // The checkout may be in root's home.
    machine.run("tar -xPf pages.tar; chmod a+x /root");
}

pub(crate) fn package() -> PathBuf {
    tests::package::build().unwrap()
}
