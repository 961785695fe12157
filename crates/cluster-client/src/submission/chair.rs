//! Writes the notes that chairs, operators and registrars sign, as exact bytes.
//!
//! Store a note in the outbox before you send it.

use caucus::{SubmissionId, UnitId, Worksheet};
use receipt::leaf::{Figures, Submission};
use receipt::{Election, Fingerprint, Header, Leaf, ReadRequest};
use tlog::{NoteError, SignedNote, SignerKey, UnixSeconds};

use crate::clock::{Clock as _, SystemClock};
use crate::random::{Random, SystemRandom};

pub fn new_header(election: &Election, random: &mut impl Random, now: UnixSeconds) -> Header {
    Header {
        election: election.id().clone(),
        genesis: Some(*election.genesis()),
        id: SubmissionId::from_bytes(random.id()),
        time: now,
    }
}

/// A header with a random id and this machine's time.
pub fn header_now(election: &Election) -> Header {
    new_header(election, &mut SystemRandom, SystemClock::start().unix())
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

/// A unit's first report as a chair sends it: without photographs, a channel or a voucher.
pub fn first_report(header: Header, unit: &UnitId, worksheet: Worksheet) -> Submission {
    Submission {
        header,
        unit: unit.clone(),
        seq: 1,
        supersedes: None,
        channel: None,
        voucher: None,
        figures: Figures {
            worksheet,
            evidence: Vec::new(),
        },
    }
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
