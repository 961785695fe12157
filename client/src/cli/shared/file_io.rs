//! Reads and writes the files that are named on the command line.

use std::fs::Permissions;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use caucus::LineError;
use cluster_client::disk::{LARGEST_INPUT, create_new, read_input};
use files::text;
use tlog::VerifierKey;

use super::{Advise, CliError, CliResult, Exit, OrFail, Output};

/// Reads all bytes of a file; `-` is standard input.
pub(crate) fn read(path: &Path) -> CliResult<Vec<u8>> {
    read_input(path).or_unreadable(path)?.ok_or_else(|| {
        let path = path.display();
        let max_mib = LARGEST_INPUT >> 20;
        CliError::usage(format!("`{path}` is larger than {max_mib} MiB"))
            .advise("check that it is the right file; no file of an election is so large")
    })
}

/// Reads a file that a person wrote as text; see [`files::text::decode`] for the encodings. Read signed or hashed files with
/// [`read`] instead, because their bytes must not change.
pub(crate) fn read_text(path: &Path) -> CliResult<String> {
    text::decode(&read(path)?).or_unreadable(path)
}

/// Reads a file whose grammar has lines, such as a roster. An error has the line number that an editor shows.
pub(crate) fn parse_lines<T>(
    path: &Path,
    parse: impl FnOnce(&str) -> Result<T, LineError>,
) -> CliResult<Result<T, LineError>> {
    let lines = text::normalize_lines(&read_text(path)?);
    Ok(parse(&lines.text).map_err(|error| LineError {
        line: lines.file_line(error.line),
        what: error.what,
    }))
}

/// The SHA-256 of a file in hexadecimal digits.
pub(crate) fn hash(path: &Path) -> CliResult<String> {
    Ok(tlog::sha256(&read(path)?).to_hex())
}

pub(crate) fn read_verifier(file: &Path) -> CliResult<VerifierKey> {
    let what = format!("`{}` is not a public key", file.display());
    VerifierKey::parse(read_text(file)?.trim())
        .or_fail(Exit::Usage, what)
        .advise("`tally key show FILE` prints the public half of a secret key")
}

/// Tells the user if the election's copy of a file differs from the file in line ends, spaces or accents. The copy is
/// signed, and anyone who compares the two would find a difference.
pub(crate) fn say_if_normalised(output: Output, path: &Path, stored_text: &str) -> CliResult<()> {
    if path != Path::new("-") && read(path)? != stored_text.as_bytes() {
        output.say(&format!(
            "`{}` has other line ends, spaces or accents than the election's copy of it; both say the same, \
             and the copy is what is signed",
            path.display()
        ));
    }
    Ok(())
}

/// A folder that file systems create in their root.
const LOST_AND_FOUND: &str = "lost+found";

/// An empty folder to fill. It may exist before, for example as the mount point of a disk.
pub(crate) struct EmptyFolder<'p> {
    path: &'p Path,
    existed: bool,
}

impl<'p> EmptyFolder<'p> {
    /// Refuses a folder that contains files.
    pub(crate) fn require(path: &'p Path) -> CliResult<EmptyFolder<'p>> {
        let existed = path.exists();
        if existed && !Self::contents(path).is_ok_and(|files| files.is_empty()) {
            let what = format!("`{}` is not empty", path.display());
            return Err(CliError::usage(what).advise("give a new folder, or an empty one"));
        }
        Ok(EmptyFolder { path, existed })
    }

    /// Removes everything that was written, as far as possible. A folder that existed before is kept.
    pub(crate) fn clear(&self) {
        for path in Self::contents(self.path).unwrap_or_default() {
            let _ = if path.is_dir() {
                std::fs::remove_dir_all(path)
            } else {
                std::fs::remove_file(path)
            };
        }
        if !self.existed {
            let _ = std::fs::remove_dir(self.path);
        }
    }

    fn contents(path: &Path) -> std::io::Result<Vec<PathBuf>> {
        let entries = std::fs::read_dir(path)?.map(|entry| Ok(entry?.path()));
        let mut paths: Vec<PathBuf> = entries.collect::<std::io::Result<_>>()?;
        paths.retain(|path| path.file_name().is_some_and(|name| name != LOST_AND_FOUND));
        Ok(paths)
    }
}

/// Creates a folder and its parents, unless they exist.
pub(crate) fn make_folder(path: &Path) -> CliResult<()> {
    std::fs::create_dir_all(path)
        .or_fail(Exit::Failed, format!("cannot create `{}`", path.display()))
}

/// Creates a folder unless it exists, and lets only its owner open it.
pub(crate) fn make_private_folder(path: &Path) -> CliResult<()> {
    make_folder(path)?;
    std::fs::set_permissions(path, Permissions::from_mode(0o700)).or_unwritable(path)
}

/// The file in which a folder keeps the mode that it had before an embargo closed it.
const SAVED_MODE_FILE: &str = ".mode-before-embargo";

/// Lets only its owner open a folder that gets figures under an embargo.
pub(crate) fn restrict_folder(path: &Path) -> CliResult<()> {
    make_folder(path)?;
    let mode_file = path.join(SAVED_MODE_FILE);
    if !mode_file.exists() {
        let mode = path.metadata().or_unreadable(path)?.permissions().mode();
        write_new(&mode_file, format!("{:o}\n", mode & 0o7777).as_bytes())?;
    }
    make_private_folder(path)
}

/// Undoes [`restrict_folder`], so that a web server can read the folder after the release.
pub(crate) fn unrestrict_folder(path: &Path) -> CliResult<()> {
    let mode_file = path.join(SAVED_MODE_FILE);
    let Ok(mode) = std::fs::read_to_string(&mode_file) else {
        return Ok(());
    };
    let mode = Permissions::from_mode(u32::from_str_radix(mode.trim(), 8).unwrap_or(0o700));
    std::fs::set_permissions(path, mode).or_unwritable(path)?;
    std::fs::remove_file(&mode_file).or_unwritable(&mode_file)
}

pub(crate) fn expect_absent(path: &Path, advice: &str) -> CliResult<()> {
    if path.exists() {
        return Err(CliError::usage(format!("`{}` exists", path.display())).advise(advice));
    }
    Ok(())
}

/// Writes a new file; fails if it exists.
pub(crate) fn write_new(path: &Path, bytes: &[u8]) -> CliResult<()> {
    write(path, bytes, 0o666)
}

/// Writes a new file that only its owner can read; fails if it exists.
pub(crate) fn write_private(path: &Path, bytes: &[u8]) -> CliResult<()> {
    write(path, bytes, 0o600)
}

fn write(path: &Path, bytes: &[u8], mode: u32) -> CliResult<()> {
    create_new(path, mode)
        .and_then(|mut file| file.write_all(bytes))
        .or_unwritable(path)
}
