//! The builds of the node that the Debian package keeps on this machine.
//!
//! ```text
//! /usr/bin/tally-node                        the installed build
//! /usr/lib/tally/builds/BUILD/tally-node     it and earlier ones
//! /usr/lib/tally/builds/installed            a link to the installed build's folder
//! ```
//!
//! A node that a freeze excludes runs the kept program of an allowed build instead. So a node that restarts after
//! `apt upgrade` still runs the frozen build. Without the package there are no kept builds.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

/// The folder of kept builds, relative to the folder that contains `bin`.
const BUILDS: &str = "lib/tally/builds";

const INSTALLED: &str = "installed";

/// The program's name, also in the folder of its build.
const PROGRAM: &str = "tally-node";

/// The folder of builds that are kept for this program.
#[derive(Debug, Clone)]
pub struct SavedBuilds(PathBuf);

impl SavedBuilds {
    /// The builds that belong to the running program, if it was installed with a package.
    pub fn for_this_program() -> Option<Self> {
        Self::near_program(&std::env::current_exe().ok()?)
    }

    /// `program` is `/usr/bin/tally-node` or one of the kept programs.
    fn near_program(program: &Path) -> Option<Self> {
        let folder = program.parent()?;
        let parent = folder.parent()?;
        let candidates = [parent.to_owned(), parent.join(BUILDS)];
        let found = candidates.into_iter().find(|path| path.ends_with(BUILDS));
        found.filter(|path| path.is_dir()).map(Self)
    }

    /// The kept program of the newest of these builds.
    pub fn program_of(&self, builds: &[String]) -> Option<PathBuf> {
        let mut builds: Vec<&String> = builds.iter().collect();
        builds.sort();
        let programs = builds.into_iter().rev();
        let mut programs = programs.map(|build| self.0.join(build).join(PROGRAM));
        programs.find(|program| program.is_file())
    }

    pub fn installed(&self) -> Option<String> {
        let link = std::fs::read_link(self.0.join(INSTALLED)).ok()?;
        link.file_name().and_then(OsStr::to_str).map(str::to_owned)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kept_builds_are_found_from_each_of_them() {
        let root = tempfile::tempdir().unwrap();
        let builds = root.path().join(BUILDS);
        for build in ["1.0+1", "1.0+2"] {
            std::fs::create_dir_all(builds.join(build)).unwrap();
            std::fs::write(builds.join(build).join(PROGRAM), build).unwrap();
        }
        std::os::unix::fs::symlink("1.0+2", builds.join(INSTALLED)).unwrap();
        for program in ["bin/tally-node", "lib/tally/builds/1.0+1/tally-node"] {
            let saved_builds = SavedBuilds::near_program(&root.path().join(program)).unwrap();
            assert_eq!(saved_builds.installed().as_deref(), Some("1.0+2"));
            let allowed =
                |names: &[&str]| names.iter().map(ToString::to_string).collect::<Vec<_>>();
            for (names, expected) in [
                (allowed(&["1.0+1"]), Some("1.0+1")),
                (allowed(&["1.0+2", "1.0+1"]), Some("1.0+2")),
                (allowed(&["1.0+1", "1.0+3"]), Some("1.0+1")),
                (allowed(&["1.0+3"]), None),
                (allowed(&[]), None),
            ] {
                let program = expected.map(|build| builds.join(build).join(PROGRAM));
                assert_eq!(saved_builds.program_of(&names), program);
            }
        }
        assert!(
            SavedBuilds::near_program(Path::new("/home/ada/tally/target/debug/tally-node"))
                .is_none()
        );
    }
}
