//! One signature line: the key's name and id, and the signature's bytes. It is not verified here;
//! [`VerifierKey`](crate::note::VerifierKey) does that.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::{self, Write as _};

use crate::note::{KeyId, KeyName, UnixSeconds, b64};

/// The em dash (U+2014) and space with which every signature line begins.
const DASH: &str = "\u{2014} ";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignatureLine {
    pub name: KeyName,
    pub id: KeyId,
    /// The signature's bytes without the key id, at least one byte. Their length and meaning depend on the
    /// key's algorithm.
    pub body: Vec<u8>,
}

impl SignatureLine {
    /// Reads a line, given without its LF. The error text is meant for a [`NoteError`](crate::note::NoteError).
    pub fn parse(line: &str) -> Result<Self, &'static str> {
        Self::parse_any(line)?.ok_or("a signature line's name is malformed")
    }

    /// The first signature line of a note, for callers that do not need the rest yet. The rest is not
    /// checked.
    pub fn first_of(note: &[u8]) -> Option<Self> {
        let (_text, lines) = core::str::from_utf8(note).ok()?.split_once("\n\n")?;
        Self::parse(lines.lines().next()?).ok()
    }

    /// Reads a line of any key. `None` if the specification allows the key's name but [`KeyName`] does not:
    /// then no known key can have signed it.
    pub(crate) fn parse_any(line: &str) -> Result<Option<Self>, &'static str> {
        let rest = line
            .strip_prefix(DASH)
            .ok_or("a signature line begins with a dash")?;
        let (name, bytes) = rest
            .split_once(' ')
            .ok_or("a signature line has a name and bytes")?;
        let is_allowed =
            |character: char| !character.is_whitespace() && character >= ' ' && character != '+';
        if name.is_empty() || !name.chars().all(is_allowed) {
            return Err("a signature line's name is malformed");
        }
        let bytes = b64::decode(bytes).ok_or("a signature is canonical base64")?;
        match bytes.split_first_chunk() {
            Some((id, body)) if !body.is_empty() => {
                Ok(KeyName::parse(name).ok().map(|name| Self {
                    name,
                    id: KeyId::from_bytes(*id),
                    body: body.to_vec(),
                }))
            }
            _ => Err("a signature has a key id and at least one byte more"),
        }
    }

    /// The time that a cosignature states. `None` for a line of another form. The time is not verified;
    /// [`verify_cosignature`](crate::note::VerifierKey::verify_cosignature) does that.
    pub fn claimed_time(&self) -> Option<UnixSeconds> {
        let (time, signature) = self.body.split_first_chunk()?;
        let time = UnixSeconds::new(u64::from_be_bytes(*time));
        (signature.len() == 64 && time <= UnixSeconds::MAX_COSIGNED).then_some(time)
    }

    /// Whether two lines claim the same key. A second line of a key is never counted.
    pub fn same_key(&self, other: &Self) -> bool {
        self.name == other.name && self.id == other.id
    }
}

/// The line without its LF.
impl fmt::Display for SignatureLine {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut bytes = self.id.as_bytes().to_vec();
        bytes.extend_from_slice(&self.body);
        write!(formatter, "{DASH}{} {}", self.name, b64::encode(bytes))
    }
}

/// The bytes of a note: its text, a blank line, its signature lines.
pub(crate) fn assemble_note(
    text: &str,
    lines: impl IntoIterator<Item = impl fmt::Display>,
) -> String {
    let mut note = String::from(text);
    note.push('\n');
    for line in lines {
        // Writing to a `String` cannot fail.
        let _ = writeln!(note, "{line}");
    }
    note
}
