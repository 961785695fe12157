//! Writes the notes that chairs, operators and registrars sign, as exact bytes.
//!
//! The functions are pure: the caller provides the id and the time. Store a note in the outbox before you
//! send it.

use caucus::{SubmissionId, UnitId, Worksheet};
use receipt::leaf::{Evidence, Figures, Submission};
use receipt::{Election, Fingerprint, Header, Leaf, ReadRequest};
use tlog::{LeafHash, NoteError, SignedNote, SignerKey, UnixSeconds};

use crate::random::Random;

pub fn new_header(election: &Election, random: &mut impl Random, now: UnixSeconds) -> Header {
    Header {
        election: election.id().clone(),
        genesis: Some(*election.genesis()),
        id: SubmissionId::from_bytes(random.id()),
        time: now,
    }
}

/// The address that opens a chair's page with her key. The secret comes after the `#`, so the browser
/// never sends it. With the fingerprint, the page can verify the election without trusting a node.
pub fn page_url_with_key(base_url: &str, key: &SignerKey, fingerprint: Fingerprint) -> String {
    let page = page_url(base_url);
    let secret = key.to_secret_text();
    format!("{page}#{secret}&election={fingerprint}")
}

/// The address of the chairs' page, to be typed by hand.
pub fn page_url(base_url: &str) -> String {
    format!("{}/report", base_url.trim_end_matches('/'))
}

/// The secret key in an address that [`page_url_with_key`] made, or in a text that is only the key.
pub fn secret_key_in(scanned: &str) -> Option<&str> {
    let (_, secret) = scanned.split_once('#').unwrap_or(("", scanned));
    let secret = secret.split('&').next().unwrap_or(secret);
    secret.starts_with("PRIVATE+KEY+").then_some(secret)
}

/// The contents of a report, without its header.
#[derive(Debug, Clone)]
pub struct Report {
    pub unit: UnitId,
    /// 1 for the first report of a unit; a correction has the number of the current report plus 1.
    pub seq: u64,
    /// The current report, if this one corrects it.
    pub supersedes: Option<LeafHash>,
    pub worksheet: Worksheet,
    /// Photographs of the sheet, by hash.
    pub evidence: Vec<Evidence>,
}

impl Report {
    pub fn first(unit: UnitId, worksheet: Worksheet) -> Report {
        Report {
            unit,
            seq: 1,
            supersedes: None,
            worksheet,
            evidence: Vec::new(),
        }
    }

    /// The submission as a chair sends it, without a channel or a voucher.
    pub fn with_header(self, header: Header) -> Submission {
        Submission {
            header,
            unit: self.unit,
            seq: self.seq,
            supersedes: self.supersedes,
            channel: None,
            voucher: None,
            figures: Figures {
                worksheet: self.worksheet,
                evidence: self.evidence,
            },
        }
    }
}

pub fn sign_report(
    header: Header,
    report: Report,
    key: &SignerKey,
) -> Result<SignedNote, NoteError> {
    sign(&Leaf::from(report.with_header(header)), &[key])
}

/// A signed request to read, for figures under an embargo and for headquarters' own data.
pub fn sign_read_request(header: Header, key: &SignerKey) -> Result<SignedNote, NoteError> {
    let text = ReadRequest::new(header).to_string();
    SignedNote::assemble(&text, vec![key.sign(&text)])
}

pub fn sign(leaf: &Leaf, keys: &[&SignerKey]) -> Result<SignedNote, NoteError> {
    let text = leaf.text();
    SignedNote::assemble(&text, keys.iter().map(|key| key.sign(&text)).collect())
}

#[cfg(test)]
mod tests {
    use tlog::KeyName;

    use super::*;

    #[test]
    fn the_secret_comes_back_from_the_address_of_a_page() {
        let name = KeyName::parse("caucus-2028-ia/P-0001/a").unwrap();
        let key = SignerKey::from_seed(name, [7; 32]);
        let secret = key.to_secret_text();
        let election = Fingerprint::of(tlog::sha256(b"a manifest"));
        let page = page_url_with_key("https://report.example/", &key, election);
        assert!(
            page.starts_with("https://report.example/report#PRIVATE+KEY+"),
            "{page}"
        );
        assert_eq!(secret_key_in(&page), Some(secret.as_str()));
        assert_eq!(secret_key_in(&secret), Some(secret.as_str()));
        assert_eq!(secret_key_in("https://report.example/report"), None);
    }
}
