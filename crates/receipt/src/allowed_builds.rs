//! The builds of the node that may take part in a cluster. An administrator signs a freeze like an order.
//! Unlike an order, every node keeps it until a newer freeze arrives.
//!
//! ```abnf
//! freeze = %s"precinct-tally/freeze/v1" LF header
//!          %s"builds " ("*" / build *("," build)) LF     ; "*": any; ascending
//! build  = 1*64(ALPHA / DIGIT / "." / "_" / "-" / "+" / "~")
//! ```

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use caucus::LineError;

use crate::leaf::Header;
use crate::lines::{Lines, check_canonical};

const HEADING: &str = "precinct-tally/freeze/v1";
const ANY_BUILD: &str = "*";
const MAX_NAME_LEN: usize = 64;

/// The name of a build, as `tally-node --version` prints it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
pub struct BuildName(String);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AllowedBuilds {
    Any,
    /// Only these builds. The set is never empty.
    Only(BTreeSet<BuildName>),
}

/// Freezes the build, or ends the freeze. The freeze with the latest time in its header applies.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{HEADING}\n{header}builds {builds}\n")]
pub struct BuildFreeze {
    pub header: Header,
    pub builds: AllowedBuilds,
}

impl BuildName {
    pub fn parse(text: &str) -> Option<Self> {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-+~".contains(&byte);
        let is_valid = (1..=MAX_NAME_LEN).contains(&text.len()) && text.bytes().all(is_allowed);
        is_valid.then(|| Self(text.to_string()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl AllowedBuilds {
    pub fn allow(&self, build: &str) -> bool {
        match self {
            Self::Any => true,
            Self::Only(names) => names.iter().any(|name| name.as_str() == build),
        }
    }

    /// The names of the allowed builds. Empty if every build is allowed.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let names = match self {
            Self::Any => None,
            Self::Only(names) => Some(names),
        };
        names.into_iter().flatten().map(BuildName::as_str)
    }

    fn parse(text: &str) -> Option<Self> {
        if text == ANY_BUILD {
            return Some(Self::Any);
        }
        let names = text.split(',').map(BuildName::parse);
        names.collect::<Option<_>>().map(Self::Only)
    }
}

impl fmt::Display for AllowedBuilds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Any => f.write_str(ANY_BUILD),
            Self::Only(_) => f.write_str(&self.names().collect::<Vec<_>>().join(",")),
        }
    }
}

impl BuildFreeze {
    pub fn parse(text: &str) -> Result<Self, LineError> {
        let mut lines = Lines::new(text)?;
        lines.expect_line(HEADING)?;
        let freeze = Self {
            header: Header::read(&mut lines)?,
            builds: lines.value("builds", "<build>,<build>", AllowedBuilds::parse)?,
        };
        lines.end()?;
        check_canonical(&freeze.text(), text).map(|()| freeze)
    }

    /// Whether the bytes begin like a freeze. They may still be malformed.
    pub fn has_heading(bytes: &[u8]) -> bool {
        bytes.starts_with(HEADING.as_bytes())
    }

    pub fn text(&self) -> String {
        self.to_string()
    }

    /// Whether this freeze replaces `other`: it is newer. Freezes of the same second are ordered by their
    /// text, so that all nodes keep the same one.
    pub fn replaces(&self, other: &Self) -> bool {
        let sort_key = |freeze: &Self| (freeze.header.time, freeze.text());
        sort_key(self) > sort_key(other)
    }
}

#[cfg(test)]
mod tests {
    use caucus::{ElectionId, SubmissionId};
    use tlog::{UnixSeconds, sha256};

    use super::*;

    fn freeze(time: u64, builds: &str) -> BuildFreeze {
        BuildFreeze {
            header: Header {
                election: ElectionId::parse("e").unwrap(),
                genesis: Some(sha256(b"manifest")),
                id: SubmissionId::from_bytes([7; 16]),
                time: UnixSeconds::new(time),
            },
            builds: AllowedBuilds::parse(builds).unwrap(),
        }
    }

    #[test]
    fn every_freeze_is_read_as_it_was_written() {
        for builds in ["*", "1.0.0", "1.0.0+20281103.0a1b2c3,1.0.1~rc1"] {
            let freeze = freeze(100, builds);
            assert!(BuildFreeze::has_heading(freeze.text().as_bytes()));
            assert_eq!(BuildFreeze::parse(&freeze.text()), Ok(freeze));
        }
    }

    #[test]
    fn freeze_refuses_an_invalid_list_of_builds() {
        let text = freeze(100, "1.0.0,1.0.1").text();
        for builds in [
            "",
            "1.0.1,1.0.0",
            "1.0.0,",
            "1.0.0,*",
            "1.0.0 1.0.1",
            "1.0.0\nx",
        ] {
            let changed = text.replace("1.0.0,1.0.1", builds);
            assert!(BuildFreeze::parse(&changed).is_err(), "{builds}");
        }
    }

    #[test]
    fn the_later_one_holds_and_two_of_one_second_have_an_order() {
        let early = freeze(100, "1.0.0");
        let late = freeze(101, "*");
        assert!(late.replaces(&early) && !early.replaces(&late));
        let one = freeze(100, "1.0.0");
        let two = freeze(100, "1.0.1");
        assert_ne!(one.replaces(&two), two.replaces(&one));
        assert!(!one.replaces(&one));
    }

    #[test]
    fn only_a_named_build_may_take_part() {
        let frozen = freeze(1, "1.0.0,1.0.2").builds;
        assert!(frozen.allow("1.0.2") && !frozen.allow("1.0.1"));
        assert!(freeze(1, "*").builds.allow("anything at all"));
    }
}
