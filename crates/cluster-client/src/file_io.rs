//! Reads and writes the files that are named on the command line.

use std::fs::{File, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use caucus::LineError;
use files::text;
use files::whole::{self, Access, Unfinished};
use receipt::Election;
use tlog::VerifierKey;

use crate::disk::{self, LARGEST_INPUT};
use crate::{Advise, CliError, CliResult, Exit, Narrator, OrFail};

/// Reads all bytes of a file; `-` is standard input.
pub fn read(path: &Path) -> CliResult<Vec<u8>> {
    read_up_to(path, LARGEST_INPUT)
}

pub fn read_up_to(path: &Path, max_bytes: u64) -> CliResult<Vec<u8>> {
    let bytes = disk::read_up_to(path, max_bytes).or_unreadable(path)?;
    bytes.ok_or_else(|| {
        let path = path.display();
        let max_mib = max_bytes >> 20;
        CliError::usage(format!("`{path}` is larger than {max_mib} MiB"))
            .advise("check that it is the right file; `docs/commands.md` lists the limits")
    })
}

/// Reads a file that a person wrote as text; see [`files::text::decode`] for the encodings. Read signed or hashed files with
/// [`read`] instead, because their bytes must not change.
pub fn read_text(path: &Path) -> CliResult<String> {
    text::decode(&read(path)?).or_unreadable(path)
}

/// Reads a file whose grammar has lines, such as a roster. An error has the line number that an editor shows.
pub fn parse_lines<T>(
    path: &Path,
    parse: impl FnOnce(&str) -> Result<T, LineError>,
) -> CliResult<Result<T, LineError>> {
    let saved = read_text(path)?;
    let parsed = parse(&text::normalize_lines(&saved));
    Ok(parsed.map_err(|error| LineError {
        line: text::line_before_normalizing(&saved, error.line),
        what: error.what,
    }))
}

/// The SHA-256 of a file in hexadecimal digits.
pub fn sha256_hex(path: &Path) -> CliResult<String> {
    Ok(tlog::sha256(&read(path)?).to_hex())
}

pub fn read_verifier(file: &Path) -> CliResult<VerifierKey> {
    let what = format!("`{}` is not a public key", file.display());
    VerifierKey::parse(read_text(file)?.trim())
        .or_fail(Exit::Usage, what)
        .advise("`tally key show FILE` prints the public half of a secret key")
}

/// Tells the user if the election's copy of a file differs from the file in line ends, spaces or accents. The copy is
/// signed, and anyone who compares the two would find a difference.
pub fn say_if_normalised(narrator: impl Narrator, path: &Path, stored_text: &str) -> CliResult<()> {
    if path != Path::new("-") && read(path)? != stored_text.as_bytes() {
        narrator.say(&format!(
            "`{}` has other line ends, spaces or accents than the election's copy of it; both say the same, \
             and the copy is what is signed",
            path.display()
        ));
    }
    Ok(())
}

/// Refuses a folder that contains files, before the work begins. It may exist, for example as a mount point.
pub fn expect_empty(path: &Path) -> CliResult<()> {
    let failure = |error: io::Error| CliError::usage(error.to_string());
    whole::expect_empty(path)
        .map_err(failure)
        .advise("give a new folder, or an empty one")
}

/// Fills a new or empty folder. `fill` gets a hidden folder, whose contents appear only if it succeeds.
pub fn write_folder<T>(
    path: &Path,
    access: Access,
    fill: impl FnOnce(&Path) -> CliResult<T>,
) -> CliResult<T> {
    let folder = Unfinished::begin_empty_folder(path, access).map_err(write_error_for(path))?;
    let value = fill(folder.path())?;
    folder.finish().map_err(write_error_for(path))?;
    Ok(value)
}

/// Writes a file into the hidden folder of [`write_folder`].
pub fn write_inside(path: &Path, bytes: impl AsRef<[u8]>) -> CliResult<()> {
    whole::write_in_unfinished(path, bytes, Access::Everyone).map_err(write_error_for(path))
}

/// Adds all these files to a folder, or none. Creates the folder; fails if a file exists.
pub fn add_files(
    folder: &Path,
    files: impl IntoIterator<Item = (impl AsRef<Path>, impl AsRef<[u8]>, Access)>,
) -> CliResult<()> {
    let add = || {
        let unfinished_folder = Unfinished::begin_folder(folder, Access::Everyone)?;
        for (name, bytes, access) in files {
            whole::write_in_unfinished(&unfinished_folder.path().join(name), bytes, access)?;
        }
        unfinished_folder.finish()
    };
    add().map_err(write_error_for(folder))
}

/// Keeps a second command out of a folder until the result is dropped.
pub fn lock_folder(path: &Path) -> CliResult<File> {
    let what = format!("`tally` is running in `{}` already", path.display());
    let failure = CliError::usage(what).advise("stop it with Ctrl-C in its terminal first");
    whole::lock(File::open(path).or_unreadable(path)?).or(Err(failure))
}

/// Creates its parents too. The folder may exist.
pub fn make_folder(path: &Path) -> CliResult<()> {
    whole::create_folder(path).or_fail(Exit::Failed, format!("cannot create `{}`", path.display()))
}

/// Creates a folder unless it exists, and lets only its owner open it.
pub fn make_private_folder(path: &Path) -> CliResult<()> {
    make_folder(path)?;
    std::fs::set_permissions(path, Permissions::from_mode(0o700)).or_unwritable(path)
}

/// The file in which a folder keeps the mode that it had before an embargo closed it.
const SAVED_MODE_FILE: &str = ".mode-before-embargo";

/// Lets only its owner open a folder that gets figures under an embargo.
pub fn restrict_folder(path: &Path) -> CliResult<()> {
    make_folder(path)?;
    let mode_file = path.join(SAVED_MODE_FILE);
    if !mode_file.exists() {
        let mode = path.metadata().or_unreadable(path)?.permissions().mode();
        write_new(&mode_file, format!("{:o}\n", mode & 0o7777).as_bytes())?;
    }
    make_private_folder(path)
}

/// Whether [`restrict_folder`] has closed the folder.
pub fn is_restricted(path: &Path) -> bool {
    path.join(SAVED_MODE_FILE).exists()
}

/// Undoes [`restrict_folder`], so that a web server can read the folder after the release.
pub fn unrestrict_folder(path: &Path) -> CliResult<()> {
    let mode_file = path.join(SAVED_MODE_FILE);
    let Ok(mode) = std::fs::read_to_string(&mode_file) else {
        return Ok(());
    };
    let mode = Permissions::from_mode(u32::from_str_radix(mode.trim(), 8).unwrap_or(0o700));
    std::fs::set_permissions(path, mode).or_unwritable(path)?;
    std::fs::remove_file(&mode_file).or_unwritable(&mode_file)
}

/// Removes a folder that has no files, except the one that [`restrict_folder`] writes. Any other folder stays as it is.
pub fn remove_empty_folder(path: &Path) {
    let is_empty = std::fs::read_dir(path).is_ok_and(|mut entries| {
        entries.all(|entry| entry.is_ok_and(|it| it.file_name() == SAVED_MODE_FILE))
    });
    if is_empty {
        // The caller reports its own failure, and an empty folder does no harm.
        let _ = std::fs::remove_file(path.join(SAVED_MODE_FILE));
        let _ = std::fs::remove_dir(path);
    }
}

pub fn expect_absent(path: &Path, advice: &str) -> CliResult<()> {
    if path.exists() {
        return Err(CliError::usage(format!("`{}` exists", path.display())).advise(advice));
    }
    Ok(())
}

/// Writes a new file; fails if it exists.
pub fn write_new(path: &Path, bytes: &[u8]) -> CliResult<()> {
    whole::write_new(path, bytes, Access::Everyone).map_err(write_error_for(path))
}

/// Writes a new file that only its owner can read; fails if it exists.
pub fn write_private(path: &Path, bytes: &[u8]) -> CliResult<()> {
    whole::write_new(path, bytes, Access::Owner).map_err(write_error_for(path))
}

/// Writes a new file with a report's figures. If the election has an embargo, only its owner can read it.
pub fn write_figures(path: &Path, bytes: &[u8], election: &Election) -> CliResult<()> {
    if election.latest_version().rules().has_embargo() {
        return write_private(path, bytes);
    }
    write_new(path, bytes)
}

/// Writes or replaces a file, and creates its folder.
pub fn replace(path: &Path, bytes: &[u8]) -> CliResult<()> {
    whole::replace(path, bytes, Access::Everyone).map_err(write_error_for(path))
}

/// Writes a new file under a hidden name, until [`finish_files`] names it together with others.
pub fn begin_file(path: &Path, bytes: &[u8], access: Access) -> CliResult<Unfinished> {
    whole::expect_absent(path).map_err(write_error_for(path))?;
    Unfinished::begin_file(path, bytes, access).map_err(write_error_for(path))
}

/// Gives all files their names, or none.
pub fn finish_files(files: &[Unfinished]) -> CliResult<()> {
    Unfinished::finish_all(files)
        .map_err(|error| write_failure("the files were not written", &error))
}

pub fn write_error_for(path: &Path) -> impl Fn(io::Error) -> CliError {
    move |error| write_failure(format!("cannot write `{}`", path.display()), &error)
}

/// The failure of a write, with the advice for its cause.
pub fn write_failure(what: impl Into<String>, error: &io::Error) -> CliError {
    const RENAME: &str = "give another name; nothing is overwritten";
    const GIVE_EMPTY: &str = "give a folder that is empty or does not exist yet";
    const MAKE_ROOM: &str = "make room on the disk, and run the command again";
    const ADVICE: [(ErrorKind, &str); 6] = [
        (ErrorKind::AlreadyExists, RENAME),
        (ErrorKind::DirectoryNotEmpty, GIVE_EMPTY),
        (ErrorKind::ResourceBusy, "wait until that command has ended"),
        (ErrorKind::StorageFull, MAKE_ROOM),
        (ErrorKind::QuotaExceeded, MAKE_ROOM),
        (ErrorKind::FileTooLarge, MAKE_ROOM),
    ];
    let failure = CliError::new(Exit::Failed, what).caused_by(error);
    match ADVICE.iter().find(|(kind, _)| *kind == error.kind()) {
        Some((_, advice)) => failure.advise(*advice),
        None => failure,
    }
}
