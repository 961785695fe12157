//! Marks lines for the systemd journal. The journal reads a line's priority from a number in front of
//! it (`sd-daemon(3)`), so that `journalctl -p warning` displays warnings and errors.

use std::fs::File;
use std::os::fd::AsFd;
use std::os::unix::fs::MetadataExt as _;

/// How urgent a line is, by the names of `syslog(3)`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Priority {
    Error,
    Warning,
    Info,
    Debug,
}

impl Priority {
    pub const fn prefix(self) -> &'static str {
        match self {
            Self::Error => "<3>",
            Self::Warning => "<4>",
            Self::Info => "<6>",
            Self::Debug => "<7>",
        }
    }

    /// The text with the priority in front of each of its lines.
    pub fn prefix_lines(self, text: &str) -> String {
        let lines = text.split_inclusive('\n');
        lines.flat_map(|line| [self.prefix(), line]).collect()
    }
}

/// Whether this stream of the process goes to the journal. The service manager identifies its stream
/// in `JOURNAL_STREAM`. Child processes inherit the variable even if their streams are different ones.
pub fn is_journal(stream: &impl AsFd) -> bool {
    let expected = std::env::var("JOURNAL_STREAM").ok();
    expected.is_some() && expected == stream_id(stream)
}

/// Device and inode, in the format of `JOURNAL_STREAM`.
fn stream_id(stream: &impl AsFd) -> Option<String> {
    let stream = stream.as_fd().try_clone_to_owned().ok()?;
    let metadata = File::from(stream).metadata().ok()?;
    Some(format!("{}:{}", metadata.dev(), metadata.ino()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_has_its_priority() {
        let text = Priority::Error.prefix_lines("error: no node\n  now: start one\n");
        assert_eq!(text, "<3>error: no node\n<3>  now: start one\n");
        assert_eq!(Priority::Warning.prefix_lines(""), "");
    }

    #[test]
    fn a_stream_is_known_by_device_and_inode() {
        let (one, other) = std::os::unix::net::UnixStream::pair().unwrap();
        assert_eq!(stream_id(&one), stream_id(&one));
        assert_ne!(stream_id(&one), stream_id(&other));
        assert!(!is_journal(&one));
    }
}
