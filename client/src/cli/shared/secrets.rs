//! Opens plain and encrypted key files. A passphrase comes from a file, the service manager, or a person at the
//! terminal, never from an argument or an environment variable.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use clap::Args;
use files::keyfile::{self, KeyFile, Passphrase, SecretKey};
use setup::secrets::warn_if_exposed;
pub(crate) use setup::secrets::{key_file_error, open_pem, read_without_warning, seal, seal_pem};
use tlog::{SignerKey, VerifierKey};

use super::{
    CliError, CliResult, Exit, OrFail, Output, container, file_io, unanswered_failure, warn,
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

    /// Writes a new key to a new file that only its owner can read.
    pub(crate) fn write_key(
        self,
        output: Output,
        passphrases: &Passphrases,
        file: &Path,
        key: &SecretKey,
    ) -> CliResult<()> {
        let passphrase = self.passphrase(output, passphrases, CHOOSE_PASSPHRASE)?;
        container::expect_persistent(file)?;
        file_io::write_private(file, key_text(key, passphrase.as_ref())?.as_bytes())
    }
}

impl Passphrases {
    /// Opens the secret key in a plain or encrypted file.
    pub(crate) fn open_key(&self, output: Output, path: &Path) -> CliResult<SecretKey> {
        let file = read(path)?;
        let failure = |error| key_file_error(path, &error);
        if !file.is_sealed() {
            return file.open(None).map_err(failure);
        }
        let mut sources = self.files.clone();
        if sources.is_empty() {
            sources.extend(keyfile::credential_file());
        }
        if sources.is_empty() {
            return ask_and_open(output, path, &file);
        }
        let mut last_error = None;
        for source in sources {
            let passphrase = read_passphrase(&source)?;
            match read_without_warning(path)?.open(Some(&passphrase)) {
                Err(error @ keyfile::Error::WrongPassphrase { .. }) => last_error = Some(error),
                opened => return opened.map_err(failure),
            }
        }
        Err(last_error.map_or_else(|| passphrase_needed(path, &file), failure))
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
        Ok(prompt.interact().map_err(unanswered_failure)? + "\n")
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

    pub(crate) fn open_signer(&self, output: Output, path: &Path) -> CliResult<SignerKey> {
        self.open_key(output, path)?
            .into_signer()
            .map_err(|error| key_file_error(path, &error))
    }

    pub(crate) fn open_signers(
        &self,
        output: Output,
        paths: &[PathBuf],
    ) -> CliResult<Vec<SignerKey>> {
        let open = |path: &PathBuf| self.open_signer(output, path);
        paths.iter().map(open).collect()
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
                    .map_err(unanswered_failure)?;
                let repetition = dialoguer::Password::new().with_prompt("once more");
                if repetition.interact().map_err(unanswered_failure)? == input {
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

pub(crate) fn key_text(key: &SecretKey, passphrase: Option<&Passphrase>) -> CliResult<String> {
    passphrase.map_or_else(|| Ok(key.to_plain()), |it| seal(key, it))
}

pub(crate) fn read(path: &Path) -> CliResult<KeyFile> {
    setup::secrets::read(path, warn)
}

pub(crate) fn read_text(path: &Path) -> CliResult<String> {
    setup::secrets::read_text(path, warn)
}

fn read_passphrase(path: &Path) -> CliResult<Passphrase> {
    let what = format!("there is no passphrase in `{}`", path.display());
    let passphrase = Passphrase::read(path).or_fail(Exit::Usage, what)?;
    warn_if_exposed(path, passphrase.exposure(), warn);
    Ok(passphrase)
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
            .map_err(unanswered_failure)?;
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

/// A key that signs. If a person must type its passphrase, it stays locked until it is needed, so that refusals and the
/// question come first.
#[derive(Debug)]
pub(crate) struct SessionKey {
    verifier: VerifierKey,
    file: PathBuf,
    secret: OnceLock<SignerKey>,
}

impl SessionKey {
    /// Reads a key file, and opens it unless that needs a person.
    pub(crate) fn read(output: Output, passphrases: &Passphrases, path: &Path) -> CliResult<Self> {
        let file = read_without_warning(path)?;
        if !(file.is_sealed() && passphrases.needs_prompt() && output.can_ask()) {
            return passphrases.open_signer(output, path).map(Self::from);
        }
        Ok(Self {
            verifier: file.verifier().clone(),
            file: path.to_owned(),
            secret: OnceLock::new(),
        })
    }

    pub(crate) const fn verifier(&self) -> &VerifierKey {
        &self.verifier
    }

    pub(crate) fn is_locked(&self) -> bool {
        self.secret.get().is_none()
    }

    /// The secret key. The first call may ask for the passphrase.
    pub(crate) fn open(&self, output: Output) -> CliResult<&SignerKey> {
        if let Some(key) = self.secret.get() {
            return Ok(key);
        }
        let key = Passphrases::default().open_signer(output, &self.file)?;
        Ok(self.secret.get_or_init(|| key))
    }
}

impl From<SignerKey> for SessionKey {
    fn from(key: SignerKey) -> Self {
        Self {
            verifier: key.verifier().clone(),
            file: PathBuf::new(),
            secret: OnceLock::from(key),
        }
    }
}
