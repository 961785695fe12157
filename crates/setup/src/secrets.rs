//! Reads, encrypts and decrypts key files. Asking for a passphrase is left to the command.

use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use cluster_client::random::{Random as _, SystemRandom};
use cluster_client::{Advise, CliError, CliResult, Exit, OrFail};
use files::keyfile::{self, ExposedSecret, KeyFile, Passphrase, SaltAndIv, SecretFile, SecretKey};

/// Encrypts a key with a passphrase and a new salt; returns the text of its file.
pub fn seal(key: &SecretKey, passphrase: &Passphrase) -> CliResult<String> {
    key.to_sealed(passphrase, &new_salt_and_iv())
        .or_fail(Exit::Failed, "cannot encrypt the key")
}

/// As [`seal`], for the key of a certificate.
pub fn seal_pem(pem: &str, passphrase: &Passphrase) -> CliResult<String> {
    keyfile::seal_pem(pem, passphrase, &new_salt_and_iv())
        .or_fail(Exit::Failed, "cannot encrypt the key")
}

/// Decrypts the key of a certificate, which was read from `path`.
pub fn open_pem(path: &Path, sealed_pem: &str, passphrase_text: &str) -> CliResult<String> {
    let name = path.display().to_string();
    Passphrase::parse(passphrase_text)
        .and_then(|passphrase| keyfile::open_pem(&name, sealed_pem, &passphrase))
        .or_fail(Exit::Usage, "the key of a certificate was not opened")
        .advise("give the passphrase that was chosen for it in `tally cert`, or for the machines in `tally election setup`")
}

fn new_salt_and_iv() -> SaltAndIv {
    SaltAndIv {
        salt: SystemRandom.id(),
        iv: SystemRandom.id(),
    }
}

/// Reads a key file without decrypting it.
pub fn read(path: &Path, warn: impl Fn(&str)) -> CliResult<KeyFile> {
    let file = read_without_warning(path)?;
    warn_if_exposed(path, file.exposure(), warn);
    Ok(file)
}

pub fn read_without_warning(path: &Path) -> CliResult<KeyFile> {
    keyfile::read(path).map_err(|error| key_file_error(path, &error))
}

/// Reads another secret, such as a certificate authority's key or a voucher.
pub fn read_text(path: &Path, warn: impl Fn(&str)) -> CliResult<String> {
    let file = SecretFile::read(path).or_unreadable(path)?;
    warn_if_exposed(path, file.exposure(), warn);
    let text = file.text().or_unreadable(path)?;
    Ok(text.to_owned())
}

/// Warns if other users can read a secret file, and how to fix it. The file is still accepted: a chair's key may be on
/// a memory stick without file permissions, and the report must be sent.
pub fn warn_if_exposed(path: &Path, exposure: Option<&ExposedSecret>, warn: impl Fn(&str)) {
    /// How many warnings are printed, for example for a whole folder of keys.
    const MAX_WARNINGS: usize = 3;
    static WARNING_COUNT: AtomicUsize = AtomicUsize::new(0);
    if let Some(exposure) = exposure
        && WARNING_COUNT.fetch_add(1, Ordering::Relaxed) < MAX_WARNINGS
    {
        warn(&format!("`{}`: {exposure}", path.display()));
    }
}

pub fn key_file_error(path: &Path, error: &keyfile::Error) -> CliError {
    let file_name = path.display();
    match error {
        keyfile::Error::Read { source, .. } => {
            CliError::usage(format!("cannot read `{file_name}`")).caused_by(source)
        }
        keyfile::Error::WrongPassphrase { .. } | keyfile::Error::NeedsPassphrase { .. } => {
            CliError::usage(format!("the key in `{file_name}` was not opened"))
                .caused_by(error)
                .advise("check that the passphrase belongs to this key; `tally key show FILE` names the key")
        }
        keyfile::Error::BadPlainKey(_)
        | keyfile::Error::BadPublicKey(_)
        | keyfile::Error::Damaged(_)
        | keyfile::Error::OtherKey { .. }
        | keyfile::Error::OtherKind { .. }
        | keyfile::Error::BadPassphrase => {
            CliError::usage(format!("`{file_name}` is not a secret key"))
                .caused_by(error)
                .advise("a key is one line that begins with PRIVATE+KEY+, or a file that `tally key` encrypted")
        }
    }
}
