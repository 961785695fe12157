//! Reads and writes `/etc/tally`, where the package's services have their settings. All files get the folder's owner
//! and group, `root:tally`: programs of the group can read them, and only root can write them.

use std::fs::{File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};

use cluster_client::{Advise, CliError, CliResult, Exit, OrFail, file_io, shell};
use files::whole::{self, Access, Unfinished};

const FOLDER_MODE: u32 = 0o750;
const FILE_MODE: u32 = 0o640;

/// A new file: its name and its content.
pub(super) type NewFile = (&'static str, Vec<u8>);

/// The folder `/etc/tally` of this machine, or below another root folder.
#[derive(Debug)]
pub struct EtcFolder {
    folder: PathBuf,
    user: u32,
    group: u32,
}

impl EtcFolder {
    pub fn open(root: &Path) -> CliResult<Self> {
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

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    pub fn require_absent(&self, name: &str) -> CliResult<()> {
        let path = self.path(name);
        if !path.exists() {
            return Ok(());
        }
        let from = shell::quote_path(&path);
        let to = shell::quote_path(self.path(&format!("{name}.old")));
        let what = format!("`{}` exists", path.display());
        Err(CliError::usage(what).advise(format!(
            "nothing was changed; to set it up again, run `mv {from} {to}` first"
        )))
    }

    /// Adds a folder with all its files, or nothing.
    pub(super) fn add_folder(&self, name: &str, files: &[NewFile]) -> CliResult<PathBuf> {
        self.require_absent(name)?;
        let path = self.path(name);
        let add = || {
            let folder = Unfinished::begin_empty_folder(&path, Access::Owner)?;
            for (name, bytes) in files {
                let file = folder.path().join(name);
                whole::write_in_unfinished(&file, bytes, Access::Owner)?;
                self.set_owner_and_mode(&File::open(file)?, FILE_MODE)?;
            }
            self.set_owner_and_mode(folder.handle(), FOLDER_MODE)?;
            folder.finish()
        };
        add().map_err(|error| cannot_write(&path, &error))?;
        Ok(path)
    }

    /// Adds all these files, or none.
    pub(super) fn add(&self, files: &[(&str, Vec<u8>)]) -> CliResult<()> {
        let begin = |(name, bytes): &(&str, Vec<u8>)| {
            self.require_absent(name)?;
            self.begin(&self.path(name), bytes)
        };
        file_io::finish_files(&files.iter().map(begin).collect::<CliResult<Vec<_>>>()?)
    }

    /// Replaces files when all new ones are written, so that a full disk does not part a key from its certificate.
    pub(super) fn replace(&self, files: &[(PathBuf, String)]) -> CliResult<()> {
        let begin = |(path, text): &(PathBuf, String)| self.begin(path, text.as_bytes());
        let unfinished_files = files.iter().map(begin).collect::<CliResult<Vec<_>>>()?;
        for (file, (path, _)) in unfinished_files.into_iter().zip(files) {
            file.replace().map_err(|error| cannot_write(path, &error))?;
        }
        Ok(())
    }

    fn begin(&self, path: &Path, bytes: &[u8]) -> CliResult<Unfinished> {
        let failure = |error| cannot_write(path, &error);
        let file = Unfinished::begin_file(path, bytes, Access::Owner).map_err(failure)?;
        self.set_owner_and_mode(file.handle(), FILE_MODE)
            .map_err(failure)?;
        Ok(file)
    }

    /// Sets the owner before the permissions, so that the file is never readable for the group of the user who runs
    /// this.
    fn set_owner_and_mode(&self, file: &File, mode: u32) -> io::Result<()> {
        fchown(file, Some(self.user), Some(self.group))?;
        file.set_permissions(Permissions::from_mode(mode))
    }
}

fn cannot_write(path: &Path, error: &io::Error) -> CliError {
    let failure = file_io::write_failure(format!("cannot write `{}`", path.display()), error);
    if error.kind() == io::ErrorKind::PermissionDenied {
        return failure.advise("run the command as root, for example with `sudo`");
    }
    failure
}
