//! Reads and writes `/etc/tally`, where the package's services have their settings. All files get the folder's owner
//! and group, `root:tally`: programs of the group can read them, and only root can write them.

use std::fs::{File, Permissions};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _, chown};
use std::path::{Path, PathBuf};

use cluster_client::disk::create_new;
use cluster_client::shell;

use crate::cli::shared::{Advise, CliError, CliResult, Exit, OrFail};

const FOLDER_MODE: u32 = 0o750;
const FILE_MODE: u32 = 0o640;

/// A new file: its name and its content.
pub(crate) type NewFile = (&'static str, Vec<u8>);

/// The folder `/etc/tally` of this machine, or below another root folder.
#[derive(Debug)]
pub(crate) struct EtcFolder {
    folder: PathBuf,
    user: u32,
    group: u32,
}

impl EtcFolder {
    pub(crate) fn open(root: &Path) -> CliResult<Self> {
        let folder = root.join("etc/tally");
        let path = folder.display();
        let metadata = std::fs::metadata(&folder)
            .or_fail(Exit::Usage, format!("cannot use `{path}`"))
            .advise("install the Debian package `tally` on this machine: it creates the folder")?;
        let user = metadata.uid();
        let group = metadata.gid();
        if root == Path::new("/") && group == 0 {
            let what = format!("`{path}` belongs to the group root");
            return Err(CliError::usage(what)
                .why("nodes run as the user tally and could not read their keys")
                .advise(format!("run `chown root:tally {path}`")));
        }
        Ok(Self {
            folder,
            user,
            group,
        })
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    pub(crate) fn require_absent(&self, name: &str) -> CliResult<()> {
        let path = self.path(name);
        if !path.exists() {
            return Ok(());
        }
        let from = shell::path(&path);
        let to = shell::path(self.path(&format!("{name}.old")));
        let what = format!("`{}` exists", path.display());
        Err(CliError::usage(what).advise(format!(
            "nothing was changed; to set it up again, run `mv {from} {to}` first"
        )))
    }

    /// Adds a folder with all its files, or nothing.
    pub(crate) fn add_folder(&self, name: &str, files: &[NewFile]) -> CliResult<PathBuf> {
        self.require_absent(name)?;
        let path = self.path(name);
        let temporary = self.path(&format!(".{name}.unfinished"));
        let written = self.write_folder(&temporary, files);
        let added = written.and_then(|()| {
            std::fs::rename(&temporary, &path)?;
            File::open(&self.folder)?.sync_all()
        });
        added.map(|()| path.clone()).map_err(|error| {
            let _ = std::fs::remove_dir_all(&temporary);
            cannot_write(&path, &error)
        })
    }

    pub(crate) fn add(&self, name: &str, bytes: &[u8]) -> CliResult<PathBuf> {
        self.require_absent(name)?;
        let path = self.path(name);
        self.replace(&path, bytes)?;
        Ok(path)
    }

    /// Replaces a file atomically.
    pub(crate) fn replace(&self, path: &Path, bytes: &[u8]) -> CliResult<()> {
        let temporary = path.with_added_extension("unfinished");
        let _ = std::fs::remove_file(&temporary);
        let written = self.write(&temporary, bytes);
        let replaced = written.and_then(|()| std::fs::rename(&temporary, path));
        replaced.map_err(|error| cannot_write(path, &error))
    }

    fn write_folder(&self, path: &Path, files: &[NewFile]) -> io::Result<()> {
        if path.exists() {
            std::fs::remove_dir_all(path)?;
        }
        std::fs::DirBuilder::new().mode(0o700).create(path)?;
        for (name, bytes) in files {
            self.write(&path.join(name), bytes)?;
        }
        self.set_owner_and_mode(path, FOLDER_MODE)?;
        File::open(path)?.sync_all()
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        let mut file = create_new(path, 0o600)?;
        file.write_all(bytes)?;
        self.set_owner_and_mode(path, FILE_MODE)?;
        file.sync_all()
    }

    /// Sets the owner before the permissions, so that the file is never readable for the group of the user who runs
    /// this.
    fn set_owner_and_mode(&self, path: &Path, mode: u32) -> io::Result<()> {
        chown(path, Some(self.user), Some(self.group))?;
        std::fs::set_permissions(path, Permissions::from_mode(mode))
    }
}

fn cannot_write(path: &Path, error: &io::Error) -> CliError {
    let failure = CliError::new(Exit::Failed, format!("cannot write `{}`", path.display()));
    let failure = failure.caused_by(error);
    if error.kind() == io::ErrorKind::PermissionDenied {
        return failure.advise("run the command as root, for example with `sudo`");
    }
    failure
}
