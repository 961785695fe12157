//! A node's data directory: its lock, its owner and its files.

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{Read as _, Seek as _, Write as _};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use rustix::fs::{FlockOperation, flock, statvfs};
use rustix::io::Errno;

use crate::error::Error;
use crate::files::{self, DurableFile};
use crate::identity::{Identity, describe_owner, parse_with_level, to_text_with_level};
use crate::options::BlockCache;

/// The data directory of one node, locked against every other process as long as this value lives.
///
/// The lock is the kernel's (`flock`), so a killed process leaves none behind.
#[derive(Debug)]
pub struct DataDir {
    root: PathBuf,
    cache: BlockCache,
    /// Kept open for its lock.
    _lock: File,
}

impl DataDir {
    /// Locks the directory for this process, and creates it (mode 0700) if it does not exist.
    pub fn lock(root: &Path) -> Result<Self, Error> {
        if !files::is_directory(root)? {
            let created = DirBuilder::new().recursive(true).mode(0o700).create(root);
            created.map_err(|error| Error::file("create", root, error))?;
        }
        let path = root.join("lock");
        let mut lock = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(&path)
            .map_err(|error| Error::file("open", &path, error))?;
        match flock(&lock, FlockOperation::NonBlockingLockExclusive) {
            Ok(()) => {}
            Err(Errno::WOULDBLOCK) => {
                return Err(Error::Locked {
                    path: root.to_owned(),
                    holder: lock_holder(&mut lock),
                });
            }
            Err(error) => return Err(Error::file("lock", &path, error.into())),
        }
        // The process id is for the error message of a second process. The lock itself is the
        // kernel's.
        lock.set_len(0)
            .and_then(|()| lock.rewind())
            .and_then(|()| writeln!(lock, "{}", std::process::id()))
            .map_err(|error| Error::file("write", &path, error))?;
        Ok(Self {
            root: root.to_owned(),
            cache: BlockCache::new(),
            _lock: lock,
        })
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    /// The owner of this directory; `None` if it has never been used.
    ///
    /// A directory with databases but without an identity is damaged. If the owner of its votes
    /// were guessed, one node could vote as another.
    pub fn identity(&self) -> Result<Option<Identity>, Error> {
        Ok(self.read_identity()?.map(|(identity, _)| identity))
    }

    /// The rule level that a release must know to use the directory.
    pub fn rule_level(&self) -> Result<u32, Error> {
        Ok(self.read_identity()?.map_or(0, |(_, level)| level))
    }

    /// From now on, only releases that know this rule level can use the directory.
    pub fn require_rule_level(&self, level: u32) -> Result<(), Error> {
        match self.read_identity()? {
            Some((identity, stored_level)) if stored_level < level => {
                let text = to_text_with_level(&identity, level)?;
                self.identity_file().replace_checksummed(&text)
            }
            Some(_) | None => Ok(()),
        }
    }

    fn read_identity(&self) -> Result<Option<(Identity, u32)>, Error> {
        let file = self.identity_file();
        let path = file.path().display();
        let Some(text) = file.read_checksummed()? else {
            if self.log_path().exists() || self.states_path().exists() {
                return Err(Error::damaged(
                    format!("`{path}` is missing, but the databases exist"),
                    "put the node's own identity file back, or start with an empty directory as a new member",
                ));
            }
            return Ok(None);
        };
        parse_with_level(&text).map(Some).ok_or_else(|| {
            Error::damaged(
                format!("`{path}` is not an identity of this version"),
                "run the version of the node that wrote it",
            )
        })
    }

    /// The identity, if it matches. Otherwise `ForeignDirectory`, or `None` for an unused
    /// directory.
    pub fn check_identity(
        &self,
        genesis: &str,
        origin: &str,
        ordinal: u64,
    ) -> Result<Option<Identity>, Error> {
        let identity = self.identity()?;
        if let Some(found) = &identity
            && (found.genesis != genesis || found.origin != origin || found.ordinal != ordinal)
        {
            return Err(Error::ForeignDirectory {
                path: self.root.clone(),
                found: found.owner_text(),
                expected: describe_owner(ordinal, origin, genesis),
            });
        }
        Ok(identity)
    }

    /// Writes the identity into an unused directory. From here on it is that node's for good.
    pub fn write_identity(&self, identity: &Identity) -> Result<(), Error> {
        if let Some(found) = self.identity()? {
            return Err(Error::ForeignDirectory {
                path: self.root.clone(),
                found: found.owner_text(),
                expected: identity.owner_text(),
            });
        }
        self.identity_file()
            .replace_checksummed(&identity.to_text()?)
    }

    /// A small durable file of the caller's in the directory, such as the last tree head that a
    /// cosigner signed.
    pub fn file(&self, name: &str) -> DurableFile {
        DurableFile::new(self.root.join(name))
    }

    /// The folder for copies of the state that are sent to other nodes. It is created if necessary.
    pub fn snapshots_folder(&self) -> Result<PathBuf, Error> {
        let path = self.root.join("snapshots");
        make_directory(&path)?;
        Ok(path)
    }

    /// The copies of the state that exist now, each in a folder of its own.
    pub fn list_snapshots(&self) -> Result<BTreeSet<PathBuf>, Error> {
        files::list(&self.snapshots_folder()?).map(BTreeSet::from_iter)
    }

    /// Space on the directory's file system, for an unprivileged process.
    pub fn free_bytes(&self) -> Result<u64, Error> {
        let stats = statvfs(&self.root)
            .map_err(|error| Error::file("read the free space of", &self.root, error.into()))?;
        Ok(stats.f_bavail.saturating_mul(stats.f_frsize))
    }

    pub(crate) fn block_cache(&self) -> &BlockCache {
        &self.cache
    }

    pub(crate) fn log_mark_file(&self) -> DurableFile {
        self.file("log.mark")
    }

    pub(crate) fn log_path(&self) -> PathBuf {
        self.root.join("log")
    }

    pub(crate) fn current_state_file(&self) -> DurableFile {
        self.file("CURRENT_STATE")
    }

    pub(crate) fn states_path(&self) -> PathBuf {
        self.root.join("state")
    }

    pub(crate) fn set_aside_path(&self) -> PathBuf {
        self.root.join("damaged")
    }

    fn identity_file(&self) -> DurableFile {
        self.file("identity")
    }
}

/// Creates a directory, and makes its name durable, unless it exists.
pub(crate) fn make_directory(path: &Path) -> Result<(), Error> {
    if files::is_directory(path)? {
        return Ok(());
    }
    fs::create_dir(path).map_err(|error| Error::file("create", path, error))?;
    files::fsync(files::parent(path))
}

/// The process that has the lock, from the process id that it wrote into the file.
fn lock_holder(lock: &mut File) -> String {
    let mut text = String::new();
    match lock.read_to_string(&mut text) {
        Ok(_) if !text.trim().is_empty() => format!("process {}", text.trim()),
        Ok(_) | Err(_) => "another process".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::identity::Incarnation;

    fn identity(ordinal: u64) -> Identity {
        Identity {
            genesis: "47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=".to_owned(),
            origin: "tally.example/caucus".to_owned(),
            ordinal,
            incarnation: Incarnation::from_bytes([1; 16]),
        }
    }

    #[test]
    fn a_second_holder_is_told_who_is_first() {
        let folder = tempfile::tempdir().unwrap();
        let first = DataDir::lock(folder.path()).unwrap();
        let error = DataDir::lock(folder.path()).unwrap_err();
        assert_eq!(
            error.to_string(),
            format!(
                "data directory `{}` is in use by process {}",
                folder.path().display(),
                std::process::id()
            )
        );
        drop(first);
        DataDir::lock(folder.path()).unwrap();
    }

    #[test]
    fn a_directory_of_another_node_is_refused_with_both_names() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        let genesis = identity(1).genesis;
        let origin = identity(1).origin;
        assert_eq!(
            directory.check_identity(&genesis, &origin, 1).unwrap(),
            None
        );
        directory.write_identity(&identity(1)).unwrap();
        assert_eq!(
            directory.check_identity(&genesis, &origin, 1).unwrap(),
            Some(identity(1))
        );

        let error = directory.check_identity(&genesis, &origin, 2).unwrap_err();
        assert!(matches!(error, Error::ForeignDirectory { .. }));
        let sentence = error.to_string();
        assert!(
            sentence.contains("belongs to node 1 of tally.example/caucus"),
            "{sentence}"
        );
        assert!(sentence.contains("but this is node 2 of"), "{sentence}");
        assert!(directory.check_identity("another", &origin, 1).is_err());
        assert!(directory.check_identity(&genesis, "another", 1).is_err());
    }

    #[test]
    fn an_identity_is_written_once() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        directory.write_identity(&identity(1)).unwrap();
        assert!(matches!(
            directory.write_identity(&identity(1)),
            Err(Error::ForeignDirectory { .. })
        ));
    }

    #[test]
    fn databases_without_an_identity_are_not_guessed_at() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        fs::create_dir(folder.path().join("log")).unwrap();
        assert!(matches!(directory.identity(), Err(Error::Damaged { .. })));
        assert!(matches!(
            directory.write_identity(&identity(1)),
            Err(Error::Damaged { .. })
        ));
    }

    #[test]
    fn room_is_reported() {
        let folder = tempfile::tempdir().unwrap();
        let directory = DataDir::lock(folder.path()).unwrap();
        assert!(directory.free_bytes().unwrap() > 0);
    }
}
