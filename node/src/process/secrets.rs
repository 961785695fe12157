//! How a node treats secret files that every user of its machine can read. `keyfile` finds such files: keys, keys of
//! certificates and passphrases.

use std::path::Path;

use files::keyfile::{ExposedSecret, SecretFile};

use crate::process::node_error::NodeError;

/// Whether the node starts with such files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SecretFilePolicy {
    /// The node does not start. A node that has never run serves nobody yet, so refusing is safe.
    Refuse,
    /// The node starts, and logs a warning each time. A node that has run must not fail to start on the night of the
    /// caucuses.
    Warn,
}

impl SecretFilePolicy {
    /// The rule for the node with this data directory.
    pub(crate) fn for_data_dir(data_dir: &Path) -> Self {
        if data_dir.join("identity").exists() {
            Self::Warn
        } else {
            Self::Refuse
        }
    }

    /// Judges one file that has been read.
    pub(crate) fn check(
        self,
        what: &'static str,
        file: &Path,
        exposed_secret: Option<&ExposedSecret>,
    ) -> Result<(), NodeError> {
        let Some(exposed_secret) = exposed_secret else {
            return Ok(());
        };
        // Containers get their secrets as files that are mounted read-only. The operator who starts the container
        // chooses their mode, and often no other user exists in it.
        if self == Self::Refuse && !exposed_secret.is_read_only() {
            return Err(NodeError::credential(what, file, exposed_secret));
        }
        let file = file.display();
        tracing::warn!(what, %file, reason = %exposed_secret, "every user of this machine can read a secret");
        Ok(())
    }

    /// Reads the key of a certificate and checks its file.
    pub(crate) fn read(self, what: &'static str, file: &Path) -> Result<SecretFile, NodeError> {
        let secret = SecretFile::read(file);
        let secret = secret.map_err(|error| NodeError::credential(what, file, &error))?;
        self.check(what, file, secret.exposure())?;
        Ok(secret)
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn only_a_node_that_ran_before_goes_on_with_a_secret_that_everybody_may_read() {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        let key = folder.path().join("api.key");
        std::fs::write(&key, "secret").unwrap();
        std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o644)).unwrap();
        let read = || SecretFilePolicy::for_data_dir(&data).read("api key", &key);
        let refused = read().unwrap_err();
        assert_eq!(refused.exit_code(), 64);
        let message = refused.to_string();
        assert!(message.contains("`chmod 600 /"), "{message}");
        std::fs::create_dir(&data).unwrap();
        assert!(read().is_err(), "an empty directory is no node");
        std::fs::write(data.join("identity"), "n1").unwrap();
        assert_eq!(read().unwrap().bytes(), b"secret");
    }
}
