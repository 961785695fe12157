//! Recognizes common errors of the operating system, and says what to do and whether a later start can succeed.
//! RocksDB and consensus pass these errors on as text, so the text is searched.

use SystemErrorKind::{Disk, Setup};

/// What an error of the operating system means for the next start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SystemErrorKind {
    /// The disk or its file system has failed, and may work again.
    Disk,
    /// A path or its rights are wrong. Every start fails until a person corrects them.
    Setup,
}

const CHECK_DISK: &str = "check the disk, then start the node again";
const MAKE_ROOM: &str = "make room on the disk";
const REMOUNT: &str = "mount the file system for writing, or change `data_dir`";
const CHOWN: &str = "the user that runs the node may not use it; `chown` gives it to that user";
const MOVE_FOLDER: &str = "this is a folder and should be a file; move it away";
const MOVE_FILE: &str = "a file is in the place of a folder; move it away";
const CHECK_PATH: &str = "check the path";

/// The system's text, its cause, and what to do.
const KNOWN_ERRORS: [(&str, SystemErrorKind, Option<&str>); 13] = [
    ("Input/output error", Disk, Some(CHECK_DISK)),
    ("No such device", Disk, Some(CHECK_DISK)),
    ("Stale file handle", Disk, Some(CHECK_DISK)),
    ("Read-only file system", Disk, Some(REMOUNT)),
    ("No space left on device", Disk, Some(MAKE_ROOM)),
    ("Disk quota exceeded", Disk, Some(MAKE_ROOM)),
    ("Permission denied", Setup, Some(CHOWN)),
    ("Is a directory", Setup, Some(MOVE_FOLDER)),
    ("Not a directory", Setup, Some(MOVE_FILE)),
    ("Too many levels of symbolic links", Setup, Some(CHECK_PATH)),
    ("Operation not permitted", Setup, None),
    ("No such file or directory", Setup, None),
    // RocksDB's binding reports "File exists" without the number if it fails to examine its own folder.
    ("File exists (os error", Setup, None),
];

pub(crate) fn cause(text: &str) -> Option<SystemErrorKind> {
    known_error(text).map(|(_, cause, _)| cause)
}

/// Adds to `text` what to do about the system's error in it.
pub(crate) fn with_advice(text: String) -> String {
    match known_error(&text) {
        Some((.., Some(advice))) => format!("{text}; {advice}"),
        Some((.., None)) | None => text,
    }
}

fn known_error(text: &str) -> Option<(&'static str, SystemErrorKind, Option<&'static str>)> {
    let mut errors = KNOWN_ERRORS.into_iter();
    errors.find(|(pattern, ..)| text.contains(pattern))
}
