//! A request to read figures under an embargo. It is signed like a note but is not a leaf.
//!
//! Its first line differs from that of every leaf and order. A copy of it works until it expires, so clients send it
//! only to nodes, over TLS.
//!
//! ```abnf
//! read = %s"precinct-tally/read/v1" LF header
//!        %s"until " num LF            ; seconds, at most 600 after `time`
//! ```

use caucus::{LineError, parse_number};
use tlog::UnixSeconds;

use crate::leaf::Header;
use crate::lines::Lines;

const HEADING: &str = "precinct-tally/read/v1";

const MAX_SECONDS: u64 = 600;

/// Clients take the time from one node. The clock of another may be this far behind.
const SKEW_SECONDS: u64 = 60;

/// A request to read. Its `Display` is the text that is signed.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{HEADING}\n{header}until {expires_at}\n")]
pub struct ReadRequest {
    pub header: Header,
    pub expires_at: UnixSeconds,
}

impl ReadRequest {
    /// A request that is valid for as long as possible.
    pub const fn new(header: Header) -> Self {
        let expires_at = UnixSeconds::new(header.time.get().saturating_add(MAX_SECONDS));
        Self { header, expires_at }
    }

    pub fn parse(text: &str) -> Result<Self, LineError> {
        let mut lines = Lines::new(text)?;
        lines.expect_line(HEADING)?;
        let header = Header::read(&mut lines)?;
        let expires_at = UnixSeconds::new(lines.value("until", "<seconds>", parse_number)?);
        lines.end()?;
        Ok(Self { header, expires_at })
    }

    /// Whether a node whose clock shows `now` accepts the request's times.
    pub fn is_valid_at(&self, now: UnixSeconds) -> bool {
        let time = self.header.time.get();
        let until = self.expires_at.get();
        until.saturating_sub(time) <= MAX_SECONDS
            && (time.saturating_sub(SKEW_SECONDS)..until).contains(&now.get())
    }
}
