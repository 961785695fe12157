//! Converts files that need other programs: photographs of iPhones (HEIC) and PDFs. The programs come
//! from Debian's packages `libheif-examples` and `poppler-utils`. They are started by the process that
//! reads one message, and end with it or earlier.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;
use std::{fs, io};

use cluster_client::disk::files_with_extension;
use tempfile::TempDir;

/// The exit code of `timeout` if there is no such program.
const NOT_FOUND_CODE: i32 = 127;

const ERROR_FILE: &str = "errors";

const MAX_ERROR_CHARS: usize = 120;

/// The first libheif that reads the HDR photographs of iOS 18.
const MIN_LIBHEIF: (u32, u32) = (1, 18);

/// A kind of file that another program has to read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ExternalFormat {
    Heif,
    Pdf,
}

impl ExternalFormat {
    /// The kind of a file, according to its first bytes; `None` if no other program is needed or known.
    pub(super) fn detect(bytes: &[u8]) -> Option<Self> {
        const HEIF_BRANDS: [&[u8; 4]; 8] = [
            b"heic", b"heix", b"heim", b"heis", b"hevc", b"mif1", b"msf1", b"avif",
        ];
        if bytes.starts_with(b"%PDF") {
            return Some(Self::Pdf);
        }
        let brand = bytes.get(4..)?.strip_prefix(b"ftyp")?.get(..4)?;
        let is_heif = HEIF_BRANDS.iter().any(|heif_brand| *heif_brand == brand);
        is_heif.then_some(Self::Heif)
    }

    /// Converts a file to JPEG pictures, at most this many. Gives up after `time_limit`. The error completes a sentence that
    /// begins with the file's name.
    pub(super) fn to_jpegs(
        self,
        bytes: &[u8],
        max_pictures: usize,
        time_limit: Duration,
    ) -> Result<Vec<Vec<u8>>, String> {
        let (name, package) = match self {
            Self::Heif => ("a photograph in the format HEIC", "libheif-examples"),
            Self::Pdf => ("a PDF", "poppler-utils"),
        };
        let unreadable = format!("is {name} that cannot be read");
        let folder = private_folder().map_err(|_| unreadable.clone())?;
        let outcome = self.convert(folder.path(), bytes, max_pictures, time_limit);
        match outcome.map_err(|_| unreadable.clone())? {
            Some(files) if !files.is_empty() => Ok(files),
            Some(_) => {
                let is_old = self == Self::Heif && heic_problem().is_some();
                let hint = is_old.then(|| "newer iPhones need libheif 1.18".to_owned());
                let causes = last_error(folder.path()).into_iter().chain(hint);
                Err(causes.fold(unreadable, |message, cause| format!("{message} ({cause})")))
            }
            None => Err(format!(
                "is {name}; the mailbox program needs the package `{package}` to show it"
            )),
        }
    }

    /// The pictures; `None` if no program for them is installed.
    fn convert(
        self,
        folder: &Path,
        bytes: &[u8],
        max_pictures: usize,
        time_limit: Duration,
    ) -> io::Result<Option<Vec<Vec<u8>>>> {
        let input = folder.join("in");
        fs::write(&input, bytes)?;
        let max_pages = max_pictures.to_string();
        let seconds = time_limit.as_secs().max(1).to_string();
        // Returns false if the program is not installed. The files that it has written show whether it succeeded.
        let run = |program: &str, options: &[&str], output: &str| -> io::Result<bool> {
            let status = Command::new("timeout")
                .args(["--kill-after=1", &seconds, program])
                .args(options)
                .args([&input, &folder.join(output)])
                .stdin(Stdio::null())
                .stdout(Stdio::null())
                .stderr(fs::File::create(folder.join(ERROR_FILE))?)
                .status()?;
            Ok(status.code() != Some(NOT_FOUND_CODE))
        };
        let pdf_options = ["-jpeg", "-scale-to", "2600", "-l", &max_pages];
        let run_heif = |program: &str| run(program, &["-q", "90"], "out.jpg");
        let is_installed = match self {
            // Newer releases of libheif call it `heif-dec`.
            Self::Heif => run_heif("heif-dec")? || run_heif("heif-convert")?,
            Self::Pdf => run("pdftoppm", &pdf_options, "out")?,
        };
        if !is_installed {
            return Ok(None);
        }
        let files = files_with_extension(folder, "jpg")?;
        let files = files.iter().take(max_pictures).map(fs::read);
        files.collect::<io::Result<Vec<_>>>().map(Some)
    }
}

/// The last error message of a program that worked in this folder.
fn last_error(folder: &Path) -> Option<String> {
    let errors = fs::read(folder.join(ERROR_FILE)).ok()?;
    let errors = String::from_utf8_lossy(&errors);
    let last_line = errors.lines().rfind(|line| !line.trim().is_empty())?;
    let printable = last_line.trim().chars().filter(|it| !it.is_control());
    Some(printable.take(MAX_ERROR_CHARS).collect())
}

/// Why photographs of iPhones may not be shown on this machine; `None` if the installed libheif reads them.
pub fn heic_problem() -> Option<String> {
    let mut programs = ["heif-dec", "heif-convert"].into_iter();
    let version = programs.find_map(|program| {
        // Older releases do not know the flag, and print their version with the usage.
        let mut command = Command::new(program);
        command.arg("--version").stdin(Stdio::null());
        let output = command.output().ok()?;
        let output_bytes = [output.stdout, output.stderr].concat();
        version_in(&String::from_utf8_lossy(&output_bytes))
    });
    let remedy = "install `libheif-examples` 1.18 or newer, from bookworm-backports or Debian 13";
    match version {
        Some(version) if version >= MIN_LIBHEIF => None,
        Some((major, minor)) => Some(format!(
            "libheif {major}.{minor} cannot read the photographs of iPhone 15 and later; {remedy}"
        )),
        None => Some(format!(
            "photographs of iPhones (HEIC) cannot be shown; {remedy}"
        )),
    }
}

fn version_in(output: &str) -> Option<(u32, u32)> {
    output.split_whitespace().find_map(|word| {
        let mut numbers = word.split('.').map(str::parse);
        Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
    })
}

/// A private folder of this process, which is removed when it is dropped.
fn private_folder() -> io::Result<TempDir> {
    tempfile::Builder::new()
        .prefix("tally-picture-")
        .permissions(fs::Permissions::from_mode(0o700))
        .tempdir()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_in_reads_old_and_new_programs() {
        let old = "heif-convert: unrecognized option '--version'\n\n heif-convert  libheif version: 1.15.1\n";
        assert_eq!(version_in(old), Some((1, 15)));
        assert_eq!(version_in("1.19.8\nlibheif: 1.19.8\n"), Some((1, 19)));
        assert_eq!(version_in("no such option"), None);
    }
}
