//! Opens plain and encrypted key files. A passphrase comes from a file, the service manager, or a person at the
//! terminal, never from an argument or an environment variable.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use clap::Args;
use cluster_client::random::{Random as _, SystemRandom};
use files::keyfile;
use files::keyfile::{ExposedSecret, KeyFile, Passphrase, SaltAndIv, SecretFile, SecretKey};
use tlog::SignerKey;

use super::{
    Advise, CliError, CliResult, Exit, OrFail, Output, container, file_io, unanswered, warn,
};

/// The passphrases of encrypted keys.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Encrypted keys")]
pub(crate) struct Passphrases {
    /// A file with the passphrase of an encrypted key, on one line. Repeat it for each passphrase. Without it, the
    /// command uses the service manager's credential `tally-passphrase`, or asks at the terminal.
    #[arg(long = "passphrase-file", value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
}

// A doc comment here would replace the command's own in `--help`.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct Encryption {
    /// Write the secret key without a passphrase, for a service or a test.
    #[arg(long)]
    plain: bool,
    /// Encrypt the secret key with a passphrase. This is the default.
    #[arg(long, conflicts_with = "plain")]
    encrypt: bool,
}

/// The usual hint before a new passphrase.
pub(crate) const CHOOSE_PASSPHRASE: &str = "choose a passphrase for the new key";

impl Encryption {
    /// The passphrase for a new key; none with `--plain`. A person who must type it reads `hint` first.
    pub(crate) fn passphrase(
        self,
        output: Output,
        passphrases: &Passphrases,
        hint: &str,
    ) -> CliResult<Option<Passphrase>> {
        if self.plain {
            return Ok(None);
        }
        if passphrases.files.is_empty() && !output.can_ask() {
            return Err(CliError::usage("no passphrase to encrypt the new key with").advise(
                "run the command at a terminal, or give a file with the passphrase (see --help); --plain writes the key unencrypted",
            ));
        }
        if passphrases.files.is_empty() {
            output.with_quiet(false).say(hint);
        }
        passphrases.new_passphrase(output).map(Some)
    }
}

impl Passphrases {
    /// Opens the secret key in a plain or encrypted file.
    pub(crate) fn open(&self, output: Output, path: &Path) -> CliResult<SecretKey> {
        let file = read(path)?;
        if !file.is_sealed() {
            return file
                .open(None)
                .map_err(|error| key_file_error(path, &error));
        }
        let mut sources = self.files.clone();
        if sources.is_empty() {
            sources.extend(keyfile::credential_file());
        }
        if sources.is_empty() {
            return ask_and_open(output, path, &file);
        }
        let mut last_failure = None;
        for source in sources {
            let passphrase = read_passphrase(&source)?;
            match read_without_warning(path)?.open(Some(&passphrase)) {
                Err(error @ keyfile::Error::WrongPassphrase { .. }) => {
                    last_failure = Some(key_file_error(path, &error));
                }
                opened => return opened.map_err(|error| key_file_error(path, &error)),
            }
        }
        Err(last_failure.unwrap_or_else(|| passphrase_needed(path, &file)))
    }

    /// Whether a person must type them, because no file has one.
    pub(crate) fn needs_prompt(&self) -> bool {
        self.files.is_empty() && keyfile::credential_file().is_none()
    }

    /// The passphrase as text, for a service that opens its keys by itself. It comes from the given file, else from the
    /// first file in `default_files`, else from the service manager or the terminal.
    pub(crate) fn passphrase_text(
        &self,
        output: Output,
        default_files: impl Iterator<Item = PathBuf>,
    ) -> CliResult<String> {
        let files = self.files.iter().cloned().chain(default_files);
        if let Some(file) = files.chain(keyfile::credential_file()).next() {
            read_passphrase(&file)?;
            return read_text(&file);
        }
        if !output.can_ask() {
            return Err(CliError::usage("the keys are encrypted")
                .advise("give --passphrase-file FILE, or run the command at a terminal"));
        }
        let prompt = dialoguer::Password::new().with_prompt("passphrase of the machines' keys");
        Ok(format!("{}\n", prompt.interact().map_err(unanswered)?))
    }

    /// Opens the plain or encrypted key of a certificate.
    pub(crate) fn open_pem_file(&self, output: Output, path: &Path) -> CliResult<String> {
        let text = read_text(path)?;
        if !keyfile::is_sealed_pem(&text) {
            return Ok(text);
        }
        let passphrase = self.passphrase_text(output, std::iter::empty())?;
        open_pem(path, &text, &passphrase)
    }

    pub(crate) fn signer(&self, output: Output, path: &Path) -> CliResult<SignerKey> {
        self.open(output, path)?
            .into_signer()
            .map_err(|error| key_file_error(path, &error))
    }

    pub(crate) fn signers(&self, output: Output, paths: &[PathBuf]) -> CliResult<Vec<SignerKey>> {
        paths.iter().map(|path| self.signer(output, path)).collect()
    }

    /// Reads a passphrase for new keys: from a file, or typed twice.
    pub(crate) fn new_passphrase(&self, output: Output) -> CliResult<Passphrase> {
        match self.files.as_slice() {
            [file] => read_passphrase(file),
            // The first entry may be the mistyped one, so both are asked for again.
            [] if output.can_ask() => loop {
                let input = dialoguer::Password::new()
                    .with_prompt("passphrase")
                    .validate_with(|input: &String| Passphrase::parse(input).map(drop))
                    .interact()
                    .map_err(unanswered)?;
                let repetition = dialoguer::Password::new().with_prompt("once more");
                if repetition.interact().map_err(unanswered)? == input {
                    return Passphrase::parse(&input)
                        .or_fail(Exit::Usage, "this passphrase cannot be used");
                }
                warn("the passphrases differ; type both again");
            },
            [] => Err(CliError::usage("no passphrase to encrypt with")
                .advise("give --passphrase-file FILE, or run the command at a terminal")),
            [..] => {
                Err(CliError::usage("one key has one passphrase")
                    .advise("give --passphrase-file once"))
            }
        }
    }
}

/// Encrypts a key with a passphrase and a new salt; returns the text of its file.
pub(crate) fn seal(key: &SecretKey, passphrase: &Passphrase) -> CliResult<String> {
    key.to_sealed(passphrase, &new_salt_and_iv())
        .or_fail(Exit::Failed, "cannot encrypt the key")
}

/// Writes a new key to a new file that only its owner can read. Without a passphrase it is not encrypted.
pub(crate) fn write_key(
    file: &Path,
    key: &SecretKey,
    passphrase: Option<&Passphrase>,
) -> CliResult<()> {
    container::expect_persistent(file)?;
    file_io::write_private(file, key_text(key, passphrase)?.as_bytes())
}

pub(crate) fn key_text(key: &SecretKey, passphrase: Option<&Passphrase>) -> CliResult<String> {
    passphrase.map_or_else(|| Ok(key.to_plain()), |it| seal(key, it))
}

/// As [`seal`], for the key of a certificate.
pub(crate) fn seal_pem(pem: &str, passphrase: &Passphrase) -> CliResult<String> {
    keyfile::seal_pem(pem, passphrase, &new_salt_and_iv())
        .or_fail(Exit::Failed, "cannot encrypt the key")
}

/// Decrypts the key of a certificate, which was read from `path`.
pub(crate) fn open_pem(path: &Path, sealed_pem: &str, passphrase_text: &str) -> CliResult<String> {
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
pub(crate) fn read(path: &Path) -> CliResult<KeyFile> {
    let file = read_without_warning(path)?;
    warn_if_exposed(path, file.exposure());
    Ok(file)
}

pub(crate) fn read_without_warning(path: &Path) -> CliResult<KeyFile> {
    keyfile::read(path).map_err(|error| key_file_error(path, &error))
}

/// Reads another secret, such as a certificate authority's key or a voucher.
pub(crate) fn read_text(path: &Path) -> CliResult<String> {
    let file = SecretFile::read(path).or_unreadable(path)?;
    warn_if_exposed(path, file.exposure());
    let text = file.text().or_unreadable(path)?;
    Ok(text.to_owned())
}

fn read_passphrase(path: &Path) -> CliResult<Passphrase> {
    let what = format!("there is no passphrase in `{}`", path.display());
    let passphrase = Passphrase::read(path).or_fail(Exit::Usage, what)?;
    warn_if_exposed(path, passphrase.exposure());
    Ok(passphrase)
}

/// Warns if other users can read a secret file, and how to fix it. The file is still accepted: a chair's key may be on
/// a memory stick without file permissions, and the report must be sent.
fn warn_if_exposed(path: &Path, exposed: Option<&ExposedSecret>) {
    /// How many warnings are printed, for example for a whole folder of keys.
    const MAX_WARNINGS: usize = 3;
    static WARNING_COUNT: AtomicUsize = AtomicUsize::new(0);
    if let Some(exposed) = exposed
        && WARNING_COUNT.fetch_add(1, Ordering::Relaxed) < MAX_WARNINGS
    {
        warn(&format!("`{}`: {exposed}", path.display()));
    }
}

/// Asks again after a mistyped passphrase, so that the other signers need not type theirs again.
fn ask_and_open(output: Output, path: &Path, file: &KeyFile) -> CliResult<SecretKey> {
    const RETRIES: usize = 2;
    if !output.can_ask() {
        return Err(passphrase_needed(path, file));
    }
    let attempt = || -> CliResult<Result<SecretKey, keyfile::Error>> {
        let input = dialoguer::Password::new()
            .with_prompt(format!("passphrase of {}", file.verifier().name()))
            .interact()
            .map_err(unanswered)?;
        let file = read_without_warning(path)?;
        Ok(Passphrase::parse(&input).and_then(|passphrase| file.open(Some(&passphrase))))
    };
    for _ in 0..RETRIES {
        match attempt()? {
            Err(keyfile::Error::WrongPassphrase { .. } | keyfile::Error::BadPassphrase) => {
                warn("wrong passphrase; type it again");
            }
            opened => return opened.map_err(|error| key_file_error(path, &error)),
        }
    }
    attempt()?.map_err(|error| {
        if !matches!(error, keyfile::Error::BadPassphrase) {
            return key_file_error(path, &error);
        }
        let what = format!("the key in `{}` was not opened", path.display());
        CliError::usage(what).why("the passphrase is wrong")
    })
}

fn passphrase_needed(path: &Path, file: &KeyFile) -> CliError {
    CliError::usage(format!("the key in `{}` is encrypted", path.display()))
        .why(format!("it is the key of {}", file.verifier().name()))
        .advise("give --passphrase-file FILE, or run the command at a terminal")
}

pub(crate) fn key_file_error(path: &Path, error: &keyfile::Error) -> CliError {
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
