//! The node's two secret keys. They are read from their files and checked against each other.

use std::path::Path;

use files::keyfile;
use files::keyfile::Passphrase;
use tlog::{CosignerKey, Origin, SignerKey};

use crate::config::Config;
use crate::process::node_error::NodeError;
use crate::process::secrets::SecretFilePolicy;

/// The two keys, and the log that they belong to.
#[derive(Debug)]
pub(crate) struct NodeKeys {
    pub(crate) log: SignerKey,
    pub(crate) cosigner: CosignerKey,
    pub(crate) origin: Origin,
}

impl NodeKeys {
    pub(crate) fn load(config: &Config, policy: SecretFilePolicy) -> Result<Self, NodeError> {
        let read = |file: &Path| {
            let key = keyfile::read(file).map_err(|error| open_error(file, &error))?;
            policy.check("secret key", file, key.exposure())?;
            Ok::<_, NodeError>(key)
        };
        let log_file = read(&config.keys.log)?;
        let cosigner_file = read(&config.keys.cosigner)?;
        let passphrase = match &config.keys.passphrase_file {
            // The passphrase is read only if a key needs it, so that unencrypted keys work without it.
            Some(file) if log_file.is_sealed() || cosigner_file.is_sealed() => {
                let passphrase = Passphrase::read(file);
                let passphrase = passphrase
                    .map_err(|error| NodeError::credential("passphrase", file, cause(&error)))?;
                policy.check("passphrase", file, passphrase.exposure())?;
                Some(passphrase)
            }
            Some(_) | None => None,
        };
        let log = log_file
            .open(passphrase.as_ref())
            .and_then(keyfile::SecretKey::into_signer)
            .map_err(|error| open_error(&config.keys.log, &error))?;
        let cosigner = cosigner_file
            .open(passphrase.as_ref())
            .and_then(keyfile::SecretKey::into_cosigner)
            .map_err(|error| open_error(&config.keys.cosigner, &error))?;
        let origin = Origin::parse(log.verifier().name().as_str())
            .map_err(|error| key_error(&config.keys.log, &error))?;
        let expected = origin
            .cosigner_name(&config.id)
            .map_err(|error| key_error(&config.keys.cosigner, &error))?;
        let actual = cosigner.verifier().name();
        if *actual != expected {
            return Err(NodeError::Identity {
                what: format!(
                    "the cosigner key is named `{actual}`, but this node's is `{expected}`"
                ),
                advice: "put this node's own key at `keys.cosigner`, or correct `id`",
            });
        }
        if log.seed() == cosigner.seed() {
            return Err(NodeError::Identity {
                what: "the log key and the cosigner key are the same".to_owned(),
                advice: "make two keys: cosignatures by a log key do not count",
            });
        }
        Ok(Self {
            log,
            cosigner,
            origin,
        })
    }
}

/// Reports the last cause, because it is the most precise: the byte, the passphrase or the system's error.
fn open_error(file: &Path, error: &keyfile::Error) -> NodeError {
    if let keyfile::Error::NeedsPassphrase { .. } = error {
        let reason = "it is encrypted and there is no passphrase; name its file as `keys.passphrase_file`, \
                      or pass it as the service manager's credential `tally-passphrase`";
        return key_error(file, reason);
    }
    key_error(file, cause(error))
}

/// The cause of an error, or the error itself if it has none.
fn cause(error: &keyfile::Error) -> &dyn std::error::Error {
    std::error::Error::source(error).unwrap_or(error)
}

fn key_error(file: &Path, reason: &(impl ToString + ?Sized)) -> NodeError {
    NodeError::credential("secret key", file, reason)
}

#[cfg(test)]
mod tests {
    use files::keyfile::{SaltAndIv, SecretKey};
    use files::whole::{Access, write_new};
    use tlog::KeyName;

    use super::*;

    const ORIGIN: &str = "tally.example/desk";

    /// A node's folder with its configuration and both keys, which are encrypted with `correct horse`.
    fn node_folder(passphrase_file_name: &str) -> (tempfile::TempDir, Config) {
        let folder = tempfile::tempdir().unwrap();
        let name = |text: &str| KeyName::parse(text).unwrap();
        let log = SecretKey::Signer(SignerKey::from_seed(name(ORIGIN), [1; 32]));
        let cosigner_name = format!("{ORIGIN}/n1");
        let cosigner = SecretKey::Cosigner(CosignerKey::from_seed(name(&cosigner_name), [2; 32]));
        let passphrase = Passphrase::parse("correct horse").unwrap();
        let salt_and_iv = SaltAndIv {
            salt: [3; 16],
            iv: [4; 16],
        };
        for (file, key) in [("log.key", &log), ("cosigner.key", &cosigner)] {
            let text = key.to_sealed(&passphrase, &salt_and_iv).unwrap();
            write_new(&folder.path().join(file), text.as_bytes(), Access::Owner).unwrap();
        }
        for (file, line) in [("right", "correct horse\n"), ("wrong", "battery staple\n")] {
            write_new(&folder.path().join(file), line.as_bytes(), Access::Owner).unwrap();
        }
        let example =
            std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/node.example.toml"))
                .unwrap();
        let mut config = Config::parse(&example, Path::new("node.toml")).unwrap();
        config.id = "n1".to_owned();
        config.keys.log = folder.path().join("log.key");
        config.keys.cosigner = folder.path().join("cosigner.key");
        config.keys.passphrase_file =
            (!passphrase_file_name.is_empty()).then(|| folder.path().join(passphrase_file_name));
        (folder, config)
    }

    #[test]
    fn sealed_keys_open_with_the_passphrase_of_the_configuration() {
        let (_folder, config) = node_folder("right");
        let keys = NodeKeys::load(&config, SecretFilePolicy::Refuse).unwrap();
        assert_eq!(keys.origin.as_str(), ORIGIN);
        assert_eq!(keys.log.seed(), [1; 32]);
    }

    /// Each of these errors ends the start with 64 and says what to do.
    #[test]
    fn sealed_keys_without_the_right_passphrase_end_the_start_with_a_sentence() {
        for (passphrase, expected) in [
            ("", "name its file as `keys.passphrase_file`"),
            ("wrong", "wrong passphrase for the key `tally.example/desk`"),
            ("absent", "No such file"),
        ] {
            let (_folder, config) = node_folder(passphrase);
            let error = NodeKeys::load(&config, SecretFilePolicy::Refuse).unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
            assert_eq!(error.exit_code(), 64);
        }
    }

    /// A node does not start if every user can read a key or the passphrase.
    #[test]
    fn no_node_begins_with_a_secret_that_everybody_may_read() {
        use std::os::unix::fs::PermissionsExt as _;

        for exposed_file in ["log.key", "cosigner.key", "right"] {
            let (folder, config) = node_folder("right");
            let exposed_file = folder.path().join(exposed_file);
            std::fs::set_permissions(&exposed_file, std::fs::Permissions::from_mode(0o644))
                .unwrap();
            let error = NodeKeys::load(&config, SecretFilePolicy::Refuse).unwrap_err();
            assert!(error.to_string().contains("`chmod 600 "), "{error}");
            assert!(
                error
                    .to_string()
                    .contains(&exposed_file.display().to_string())
            );
            NodeKeys::load(&config, SecretFilePolicy::Warn).unwrap();
        }
    }
}
