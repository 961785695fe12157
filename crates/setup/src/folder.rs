//! The folder in which a guided command keeps its files between two runs.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use cluster_client::{CliError, CliResult, OrFail, file_io, shell};
use files::whole::{self, Access};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Has a file for each finished step, with the hash of the step's inputs.
const DONE_FOLDER: &str = ".done";

/// The bits of a mode for all users but the owner.
const NON_OWNER_BITS: u32 = 0o077;

/// A folder, and the record of the steps that were finished in it.
#[derive(Debug, Clone)]
pub struct Folder(PathBuf);

impl Folder {
    pub fn at(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    pub fn root(&self) -> &Path {
        &self.0
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.join(name)
    }

    /// A file's path as a word of a command.
    pub fn quoted_path(&self, name: &str) -> String {
        shell::quote_path(self.path(name))
    }

    pub fn has(&self, name: &str) -> bool {
        self.path(name).exists()
    }

    /// Creates the folder for its owner alone, unless it exists.
    pub fn create(&self) -> CliResult<()> {
        let mut builder = fs::DirBuilder::new();
        let created = builder.recursive(true).mode(0o700).create(&self.0);
        created.or_unwritable(&self.0)
    }

    /// Fills the folder, which must be new or empty, whole or not at all.
    pub fn fill<T>(&self, work: impl FnOnce(&Self) -> CliResult<T>) -> CliResult<T> {
        file_io::write_folder(&self.0, Access::Owner, |temporary_folder| {
            work(&Self::at(temporary_folder))
        })
    }

    /// Fails if other users could read a secret file here, as on a Windows drive under WSL. The folder need not exist.
    pub fn expect_private(&self) -> CliResult<()> {
        let path = std::path::absolute(&self.0).or_unwritable(&self.0)?;
        let parent = path.ancestors().find(|it| it.is_dir()).unwrap_or(&path);
        let probe = tempfile::NamedTempFile::new_in(parent).and_then(|it| it.as_file().metadata());
        if probe.or_unwritable(&self.0)?.permissions().mode() & NON_OWNER_BITS == 0 {
            return Ok(());
        }
        let what = format!("the folder `{}` cannot keep secrets", parent.display());
        Err(CliError::usage(what)
            .why("its disk lets every user read every file, as Windows drives and memory sticks do")
            .advise(
                "work in your Linux home: copy your list there, run `cd ~`, and repeat the command",
            ))
    }

    /// Keeps a second command out until the result is dropped.
    pub fn lock(&self) -> CliResult<File> {
        file_io::lock_folder(&self.0)
    }

    pub fn read(&self, name: &str) -> CliResult<String> {
        file_io::read_text(&self.path(name))
    }

    pub fn read_toml<T: DeserializeOwned>(&self, name: &str) -> CliResult<T> {
        toml::from_str(&self.read(name)?).or_unreadable(&self.path(name))
    }

    /// Writes or replaces a whole file, which only its owner can read.
    pub fn write(&self, name: &str, bytes: impl AsRef<[u8]>) -> CliResult<()> {
        let path = self.path(name);
        whole::replace(&path, bytes.as_ref(), Access::Owner)
            .map_err(file_io::write_error_for(&path))
    }

    pub fn write_toml(&self, name: &str, value: &impl Serialize) -> CliResult<()> {
        let text = toml::to_string(value).or_unwritable(&self.path(name))?;
        self.write(name, text)
    }

    /// Removes a file or a folder, if it exists.
    pub fn remove(&self, name: &str) -> CliResult<()> {
        let path = self.path(name);
        let removed = if path.is_dir() {
            fs::remove_dir_all(&path)
        } else {
            fs::remove_file(&path)
        };
        match removed {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            removed => removed.or_unwritable(&path),
        }
    }

    /// The names in an inner folder, sorted. There are none if it does not exist.
    pub fn names_in(&self, name: &str) -> Vec<String> {
        let entries = fs::read_dir(self.path(name)).into_iter().flatten();
        let names = entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok());
        let mut names: Vec<String> = names.collect();
        names.retain(|it| !it.ends_with(whole::UNFINISHED));
        names.sort();
        names
    }

    /// Copies an inner file or folder to the same name in another folder.
    pub fn copy(&self, name: &str, to: &Folder) -> CliResult<()> {
        if !self.path(name).is_dir() {
            return to.write(name, file_io::read(&self.path(name))?);
        }
        self.names_in(name)
            .iter()
            .try_for_each(|child| self.copy(&format!("{name}/{child}"), to))
    }

    /// Does the work, unless it was finished before with the same inputs. The work may find the remains of an
    /// interrupted run.
    pub fn run_if_changed(
        &self,
        step: &str,
        inputs: &str,
        work: impl FnOnce() -> CliResult<()>,
    ) -> CliResult<()> {
        let marker = format!("{DONE_FOLDER}/{step}");
        let hash = tlog::sha256(inputs.as_bytes()).to_hex();
        if self.read(&marker).is_ok_and(|saved| saved == hash) {
            return Ok(());
        }
        self.mark_step_undone(step)?;
        work()?;
        self.write(&marker, hash)
    }

    pub fn is_step_done(&self, step: &str) -> bool {
        self.has(&format!("{DONE_FOLDER}/{step}"))
    }

    /// Lets [`Folder::run_if_changed`] do a step again.
    pub fn mark_step_undone(&self, step: &str) -> CliResult<()> {
        self.remove(&format!("{DONE_FOLDER}/{step}"))
    }
}

#[cfg(test)]
mod tests {
    use cluster_client::Exit;

    use super::*;

    #[test]
    fn once_repeats_work_after_a_failure_or_with_other_inputs() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = Folder::at(temporary.path());
        let mut executed_steps = Vec::new();
        for (run, inputs) in ["a", "a", "fails", "a", "b", "b"].into_iter().enumerate() {
            let _ = folder.run_if_changed("step", inputs, || {
                executed_steps.push(run);
                if inputs == "fails" {
                    Err(CliError::new(Exit::Failed, "stopped"))
                } else {
                    Ok(())
                }
            });
        }
        assert_eq!(executed_steps, [0, 2, 3, 4]);
    }
}
