//! Converts files that need other programs: photographs of iPhones (HEIC) and PDFs. The programs come
//! from Debian's packages `libheif-examples` and `poppler-utils`. They are started by the process that
//! reads one message, and end with it or earlier.

use std::ffi::OsStr;
use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use tempfile::TempDir;

use super::photo::Unfit;
use crate::disk::files_ending;

/// The exit code of `timeout` if there is no such program.
const NO_PROGRAM: i32 = 127;

/// A kind of file that another program has to read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Foreign {
    Heif,
    Pdf,
}

impl Foreign {
    /// The kind of a file, according to its first bytes; `None` if no other program is needed or known.
    pub(super) fn of(bytes: &[u8]) -> Option<Self> {
        const BRANDS: [&[u8; 4]; 8] = [
            b"heic", b"heix", b"heim", b"heis", b"hevc", b"mif1", b"msf1", b"avif",
        ];
        if bytes.starts_with(b"%PDF") {
            return Some(Self::Pdf);
        }
        let brand = bytes.get(4..)?.strip_prefix(b"ftyp")?.get(..4)?;
        BRANDS
            .iter()
            .any(|known| *known == brand)
            .then_some(Self::Heif)
    }

    /// Its name in a sentence.
    const fn name(self) -> &'static str {
        match self {
            Self::Heif => "a photograph in the format HEIC",
            Self::Pdf => "a PDF",
        }
    }

    /// The Debian package with the program.
    const fn package(self) -> &'static str {
        match self {
            Self::Heif => "libheif-examples",
            Self::Pdf => "poppler-utils",
        }
    }

    /// Converts a file to JPEG pictures, at most this many. Gives up after `most`.
    pub(super) fn pictures(
        self,
        bytes: &[u8],
        pictures: usize,
        most: Duration,
    ) -> Result<Vec<Vec<u8>>, Unfit> {
        let folder = private_folder().map_err(|_| Unfit::Unread(self.name()))?;
        let converted = self.convert(folder.path(), bytes, pictures, most);
        match converted.map_err(|_| Unfit::Unread(self.name()))? {
            Some(files) if !files.is_empty() => Ok(files),
            Some(_) => Err(Unfit::Unread(self.name())),
            None => Err(Unfit::NeedsProgram(self.name(), self.package())),
        }
    }

    /// The pictures; `None` if no program for them is installed.
    fn convert(
        self,
        folder: &Path,
        bytes: &[u8],
        pictures: usize,
        most: Duration,
    ) -> io::Result<Option<Vec<Vec<u8>>>> {
        let (input, output) = (folder.join("in"), folder.join("out"));
        fs::write(&input, bytes)?;
        let most_pages = pictures.to_string();
        let jpeg = folder.join("out.jpg");
        let heif = [
            OsStr::new("-q"),
            "90".as_ref(),
            input.as_ref(),
            jpeg.as_ref(),
        ];
        let pdf = ["-jpeg", "-scale-to", "2600", "-l", &most_pages].map(OsStr::new);
        let pdf = [&pdf[..], &[input.as_ref(), output.as_ref()]].concat();
        let is_there = match self {
            // Newer releases of libheif call it `heif-dec`.
            Self::Heif => run("heif-dec", &heif, most)? || run("heif-convert", &heif, most)?,
            Self::Pdf => run("pdftoppm", &pdf, most)?,
        };
        if !is_there {
            return Ok(None);
        }
        let files = files_ending(folder, "jpg")?;
        let files = files.iter().take(pictures).map(fs::read);
        files.collect::<io::Result<Vec<_>>>().map(Some)
    }
}

/// Runs a program for at most this time. Returns false if it is not installed. The files that it has
/// written show whether it succeeded.
fn run(program: &str, words: &[&OsStr], most: Duration) -> io::Result<bool> {
    let ended = Command::new("timeout")
        .args([
            "--kill-after=1",
            &most.as_secs().max(1).to_string(),
            program,
        ])
        .args(words)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status()?;
    Ok(ended.code() != Some(NO_PROGRAM))
}

/// A private folder of this process, which is removed when it is dropped.
fn private_folder() -> io::Result<TempDir> {
    tempfile::Builder::new()
        .prefix("tally-picture-")
        .permissions(fs::Permissions::from_mode(0o700))
        .tempdir()
}
