//! Reads files that contain a secret, and checks who else may read them.
//!
//! The check applies to the opened file, not to its name. So links are followed, and the file cannot be
//! exchanged between the check and the reading. Its group may read it, because services get root's files that
//! way (mode 0640), and so do credentials of the service manager. Other users must not. Pipes and terminals
//! are not checked, because their permissions mean nothing.

use std::fs::{File, Metadata};
use std::io::{self, Read as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use pkcs8::der::zeroize::Zeroizing;
use rustix::fs::{StatVfsMountFlags, fstatvfs};
use rustix::process::geteuid;

/// The permissions that other users must not have on a secret file: reading and writing.
const OTHERS_RW: u32 = 0o006;

/// Maximum size of a secret file. A key with its chain of certificates has about ten thousand bytes.
const MAX_BYTES: u64 = 1024 * 1024;

/// The content of a secret file; wiped from memory when dropped.
#[derive(derive_more::Debug)]
#[debug("SecretFile({exposure:?})")]
pub struct SecretFile {
    bytes: Zeroizing<Vec<u8>>,
    exposure: Option<ExposedSecret>,
}

/// A secret file that every user of the machine may read or change, and how to fix that.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("everybody on this machine may read or change it; {remedy}")]
pub struct ExposedSecret {
    remedy: String,
    read_only: bool,
}

impl SecretFile {
    pub fn read(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        let metadata = file.metadata()?;
        let exposure = ExposedSecret::detect(path, &file, &metadata);
        // Space for the whole file is reserved first, because a growing buffer would leave copies in memory.
        let capacity = metadata.len().min(MAX_BYTES).saturating_add(1);
        let mut bytes = Zeroizing::new(Vec::new());
        bytes.reserve_exact(usize::try_from(capacity).unwrap_or_default());
        file.take(MAX_BYTES.saturating_add(1))
            .read_to_end(&mut bytes)?;
        if u64::try_from(bytes.len()).is_ok_and(|length| length <= MAX_BYTES) {
            Ok(Self { bytes, exposure })
        } else {
            Err(io::Error::from(io::ErrorKind::FileTooLarge))
        }
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    pub fn text(&self) -> io::Result<&str> {
        str::from_utf8(&self.bytes)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
    }

    /// Set if every user of the machine may read or change the file.
    pub const fn exposure(&self) -> Option<&ExposedSecret> {
        self.exposure.as_ref()
    }
}

impl ExposedSecret {
    fn detect(path: &Path, file: &File, metadata: &Metadata) -> Option<Self> {
        if !metadata.is_file() || metadata.mode() & OTHERS_RW == 0 {
            return None;
        }
        let mount = fstatvfs(file);
        let read_only = mount.is_ok_and(|it| it.f_flag.contains(StatVfsMountFlags::RDONLY));
        let user = geteuid().as_raw();
        let remedy = if read_only {
            "it is mounted read-only: give it the mode 0400 where it is mounted".to_owned()
        } else {
            remedy(&path.display().to_string(), metadata.uid(), user)
        };
        Some(Self { remedy, read_only })
    }

    /// Whether the file system of the file is mounted read-only, as it is for secrets of containers. Then
    /// nothing inside the container can change the file's mode, and its access was decided outside.
    pub const fn is_read_only(&self) -> bool {
        self.read_only
    }
}

/// The command that fixes the permissions, for the process's own user or for root. The process that reads the
/// file must still be able to read it afterwards.
fn remedy(path: &str, owner: u32, user: u32) -> String {
    let path = shell_word(path);
    if user == 0 || user == owner {
        format!("`chmod 600 {path}` fixes that")
    } else {
        format!("`chown {user} {path} && chmod 600 {path}` fixes that, as root")
    }
}

/// A path as one word of a POSIX shell that is never taken for an option.
fn shell_word(path: &str) -> String {
    let is_safe = |byte: u8| byte.is_ascii_alphanumeric() || b"/._-+,:@%".contains(&byte);
    let prefix = if path.starts_with('-') { "./" } else { "" };
    if !path.is_empty() && path.bytes().all(is_safe) {
        format!("{prefix}{path}")
    } else {
        format!("{prefix}'{}'", path.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{PermissionsExt as _, symlink};
    use std::process::Command;

    use super::*;

    fn set_mode(path: &Path, mode: u32) {
        std::fs::set_permissions(path, std::fs::Permissions::from_mode(mode)).unwrap();
    }

    #[test]
    fn a_secret_is_its_owners_and_its_groups_and_nobody_elses() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("log.key");
        let link = folder.path().join("link");
        std::fs::write(&path, "secret\n").unwrap();
        symlink(&path, &link).unwrap();
        for (mode, is_exposed) in [
            (0o600, false),
            (0o400, false),
            (0o640, false),
            (0o440, false),
            (0o644, true),
            (0o444, true),
            (0o604, true),
            (0o602, true),
        ] {
            set_mode(&path, mode);
            for name in [&path, &link] {
                let read = SecretFile::read(name).unwrap();
                assert_eq!(read.exposure().is_some(), is_exposed, "{mode:o}");
                assert_eq!(read.text().unwrap(), "secret\n");
            }
        }
    }

    /// Runs the command exactly as the message shows it, also for names that a shell would split.
    #[test]
    fn the_command_that_is_said_mends_it() {
        let folder = tempfile::tempdir().unwrap();
        for name in ["log.key", "Ann's key $(date).txt", "-f"] {
            let path = folder.path().join(name);
            std::fs::write(&path, "secret\n").unwrap();
            set_mode(&path, 0o644);
            let file = SecretFile::read(&path).unwrap();
            let warning = file.exposure().unwrap().to_string();
            let command = warning.split('`').nth(1).unwrap();
            let status = Command::new("sh").args(["-c", command]).status().unwrap();
            assert!(status.success(), "{command}");
            assert!(SecretFile::read(&path).unwrap().exposure().is_none());
        }
    }

    #[test]
    fn remedy_changes_the_owner_if_another_user_has_the_file() {
        assert_eq!(remedy("a.key", 7, 7), "`chmod 600 a.key` fixes that");
        assert_eq!(remedy("-a b", 7, 0), "`chmod 600 ./'-a b'` fixes that");
        assert_eq!(
            remedy("a.key", 0, 7),
            "`chown 7 a.key && chmod 600 a.key` fixes that, as root"
        );
    }

    #[test]
    fn a_file_that_is_no_secret_by_its_length_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("photo");
        let largest = usize::try_from(MAX_BYTES).unwrap();
        std::fs::write(&path, vec![b'x'; largest]).unwrap();
        assert_eq!(SecretFile::read(&path).unwrap().bytes().len(), largest);
        std::fs::write(&path, vec![b'x'; largest + 1]).unwrap();
        let error = SecretFile::read(&path).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::FileTooLarge);
    }
}
