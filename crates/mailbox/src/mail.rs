//! Takes a message from the mailbox apart: its photographs, its other contents, and the precinct that it
//! seems to be from.

use std::collections::VecDeque;

use caucus::Roster;
use headquarters::Mail;
use mail_parser::decoders::html::html_to_text;
use mail_parser::{MessageParser, MessageRef, PartKind};
use tlog::{b64, sha256};

use super::pictures::Pictures;

const MAX_REMARKS: usize = 12;

/// The most bytes that are searched for a precinct. People write less than this with a photograph.
const MAX_SEARCHED_BYTES: usize = 20_000;

const MAX_DISPLAYED_BYTES: usize = 2_000;

/// How deep messages within messages are read. A message that was forwarded twice has two levels.
const MAX_DEPTH: usize = 5;

/// A message in the form that headquarters accepts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParsedMail {
    pub mail: Mail,
    /// Its photographs, in the order in which `mail` names them.
    pub images: Vec<Vec<u8>>,
}

/// The item for a message that cannot be taken apart.
pub fn unreadable_mail(raw: &[u8]) -> ParsedMail {
    ParsedMail {
        mail: Mail {
            hash: b64::encode_hash(&sha256(raw)),
            sender: String::new(),
            subject: String::new(),
            text: String::new(),
            unit: None,
            images: Vec::new(),
            remarks: vec!["the message cannot be read; open it in the mailbox".to_owned()],
        },
        images: Vec::new(),
    }
}

/// A message without its precinct, and the words from which the precinct is guessed.
pub(super) fn parse_message(raw: &[u8]) -> (ParsedMail, String) {
    let mut parsed = unreadable_mail(raw);
    let parser = MessageParser::new().max_encoded_nesting(MAX_DEPTH);
    let Some(message) = parser.parse(raw) else {
        return (parsed, String::new());
    };
    parsed.mail.remarks.clear();
    let sender = message.from().and_then(|list| list.first());
    let sender = sender.map(|sender| {
        let name = sender.name().unwrap_or_default();
        format!("{name} {}", sender.address().unwrap_or_default())
    });
    parsed.mail.sender = one_line(&sender.unwrap_or_default());
    parsed.mail.subject = one_line(message.subject().unwrap_or_default());
    let text = message.body_text(0).unwrap_or_default();
    let (text, _) = text.split_at(text.floor_char_boundary(MAX_DISPLAYED_BYTES));
    text.trim().clone_into(&mut parsed.mail.text);
    let mut search_text = vec![parsed.mail.subject.clone()];
    parsed.collect_contents(message.root(), &mut search_text);
    if parsed.images.is_empty() {
        let sentence = "there is no photograph in this message";
        parsed.mail.remarks.insert(0, sentence.to_owned());
    }
    (parsed, search_text.join("\n"))
}

impl ParsedMail {
    /// Collects the contents of a message, and then those of the messages that were forwarded with it.
    fn collect_contents(&mut self, message: MessageRef<'_>, search_text: &mut Vec<String>) {
        let mut pictures = Pictures::new();
        let mut text_budget = MAX_SEARCHED_BYTES;
        let mut messages = VecDeque::from([(message, 0_usize)]);
        while let Some((message, depth)) = messages.pop_front() {
            if depth == MAX_DEPTH {
                self.add_remark("messages within messages are not shown from the fifth on; open it in the mailbox".to_owned());
                continue;
            }
            for part in message.parts() {
                if let Some(forwarded_message) = part.nested() {
                    messages.push_back((forwarded_message, depth.saturating_add(1)));
                }
                let name = one_line(part.attachment_name().unwrap_or("an attachment"));
                let text = match part.kind() {
                    PartKind::Text | PartKind::Html if text_budget == 0 => continue,
                    PartKind::Text => part.text().unwrap_or_default().into_owned(),
                    PartKind::Html => html_to_text(&part.text().unwrap_or_default()),
                    PartKind::Binary | PartKind::InlineBinary => {
                        pictures.add(&name, &part.decoded());
                        name
                    }
                    PartKind::Message(_) | PartKind::Multipart => continue,
                };
                text_budget = text_budget.saturating_sub(text.len());
                search_text.push(text);
            }
        }
        let (images, remarks) = pictures.into_shown_and_remarks();
        (self.mail.images, self.images) = images.into_iter().unzip();
        for sentence in remarks {
            self.add_remark(sentence);
        }
    }

    fn add_remark(&mut self, sentence: String) {
        if self.mail.remarks.len() < MAX_REMARKS {
            self.mail.remarks.push(sentence);
        }
    }
}

/// The one unit that the text names by its id or its name; `None` if there are several.
pub(super) fn guess_unit(text: &str, roster: &Roster) -> Option<String> {
    let (text, _) = text.split_at(text.floor_char_boundary(MAX_SEARCHED_BYTES));
    let text = uppercase_words(text);
    let names = roster.units().flat_map(|unit| {
        let names = [unit.id.as_str(), &unit.name];
        names.map(|name| (uppercase_words(name), &unit.id))
    });
    let mentions = names.filter(|(name, _)| name.len() > 2 && text.contains(name));
    let mentions: Vec<_> = mentions.collect();
    // "Ames" is a part of "Ames 3", which is more precise.
    let is_in_longer_name = |name: &String| {
        let mut others = mentions.iter().map(|(other, _)| other);
        others.any(|other| other.len() > name.len() && other.contains(name))
    };
    let mut units = mentions.iter().filter(|(name, _)| !is_in_longer_name(name));
    let (_, first_unit) = units.next()?;
    let is_unique = units.all(|(_, unit)| unit == first_unit);
    is_unique.then(|| first_unit.to_string())
}

/// The words of a text in capitals, with a space before and after each.
fn uppercase_words(text: &str) -> String {
    let words = text.split(|character: char| !character.is_alphanumeric());
    let words = words.filter(|word| !word.is_empty()).map(str::to_uppercase);
    words.fold(" ".to_owned(), |all, word| all + &word + " ")
}

/// The longest line, in characters and in bytes: headquarters accepts 200 bytes.
const MAX_LINE_SIZE: (usize, usize) = (60, 180);

/// Text from other people, on one line.
pub(super) fn one_line(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    let text = words.join(" ");
    let (characters, bytes) = MAX_LINE_SIZE;
    let end = text.char_indices().nth(characters);
    let end = end.map_or(text.len(), |(end, _)| end);
    let end = end.min(text.floor_char_boundary(bytes));
    match text.split_at(end) {
        (_, "") => text,
        (beginning, _) => format!("{beginning}…"),
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use testkit::Night;

    use super::*;

    fn parse_mail(raw: &[u8], roster: &Roster) -> ParsedMail {
        let (mut parsed, search_text) = parse_message(raw);
        parsed.mail.unit = guess_unit(&search_text, roster);
        parsed
    }

    fn photograph(shade: u8) -> Vec<u8> {
        let image = image::RgbImage::from_pixel(640, 480, image::Rgb([shade; 3]));
        let mut bytes = std::io::Cursor::new(Vec::new());
        image.write_to(&mut bytes, image::ImageFormat::Png).unwrap();
        bytes.into_inner()
    }

    fn message(subject: &str, attachments: &[(&str, &[u8])]) -> Vec<u8> {
        let mut text = format!(
            "From: =?utf-8?q?Ana_N=C3=BA=C3=B1ez?= <ana@example.org>\r\nSubject: {subject}\r\nMIME-Version: 1.0\r\n\
             Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: text/plain\r\n\r\nour sheet\r\n"
        );
        for (name, bytes) in attachments {
            write!(
                text,
                "--b\r\nContent-Type: image/jpeg; name=\"{name}\"\r\nContent-Transfer-Encoding: base64\r\n\r\n{}\r\n",
                b64::encode(bytes)
            )
            .unwrap();
        }
        text.push_str("--b--\r\n");
        text.into_bytes()
    }

    #[test]
    fn a_photograph_comes_with_its_sender_and_a_guess_at_its_precinct() {
        let roster = Night::small(20).roster;
        let unit = roster.units().nth(4).unwrap().id.to_string();
        let raw = message(
            &format!("results of {}", unit.to_lowercase()),
            &[("IMG_1.jpg", &photograph(200))],
        );
        let parsed = parse_mail(&raw, &roster);
        assert_eq!(parsed.mail.sender, "Ana Núñez ana@example.org");
        assert_eq!(parsed.mail.unit, Some(unit));
        assert_eq!((parsed.images.len(), parsed.mail.remarks.len()), (1, 0));
    }

    /// Headquarters accepts lines of 200 bytes, and one message that it refused would stop all others.
    #[test]
    fn a_subject_of_smileys_fits_on_its_line() {
        let parsed = parse_mail(&message(&"😀".repeat(90), &[]), &Night::small(20).roster);
        assert!(parsed.mail.subject.starts_with("😀😀"));
        assert!(
            parsed.mail.subject.len() <= 200,
            "{}",
            parsed.mail.subject.len()
        );
    }

    #[test]
    fn a_precinct_is_known_by_its_id_and_by_what_people_call_it() {
        let roster = Night::small(20).roster;
        let units: Vec<_> = roster.units().collect();
        let one = units[3];
        let other = units[7];
        let id = one.id.to_string();
        let name = one.name.clone();
        for text in [
            id.clone(),
            format!("({})", id.to_lowercase()),
            format!("Results of {}, our caucus", name.to_uppercase()),
            format!("{name}\nprecinct {id}"),
        ] {
            assert_eq!(guess_unit(&text, &roster), Some(id.clone()), "{text}");
        }
        for text in [
            "our sheet".to_owned(),
            format!("{name}9"),
            format!("{name} and {}", other.name),
        ] {
            assert_eq!(guess_unit(&text, &roster), None, "{text}");
        }
    }

    /// A recursive reader would need a stack frame for each of them, to read it and to drop it.
    #[test]
    fn a_hundred_thousand_messages_within_each_other_are_one_item() {
        let mut raw = "Content-Type: message/rfc822\r\n\r\n".repeat(100_000);
        raw.push_str("Subject: the innermost\r\n\r\nhello");
        let parsed = parse_mail(raw.as_bytes(), &Night::small(20).roster);
        let remarks = parsed.mail.remarks.join("\n");
        assert!(remarks.contains("messages within messages"), "{remarks}");
    }

    #[test]
    fn unreadable_attachment_is_named_and_keeps_no_picture_back() {
        let roster = Night::small(20).roster;
        let pictures: Vec<Vec<u8>> = (0..14).map(|shade| photograph(shade * 9)).collect();
        let mut attachments: Vec<(&str, &[u8])> = vec![("scan.jpg", b"%PDF-1.4 a scan")];
        attachments.extend(pictures.iter().map(|bytes| ("sheet.png", bytes.as_slice())));
        let parsed = parse_mail(&message("=HYPERLINK(1)", &attachments), &roster);
        assert_eq!((parsed.images.len(), parsed.mail.images.len()), (12, 12));
        let remarks = parsed.mail.remarks.join("\n");
        assert!(remarks.contains("“scan.jpg” is a PDF"), "{remarks}");
        assert!(remarks.contains("more than 12"), "{remarks}");
        assert_eq!(parsed.mail.subject, "=HYPERLINK(1)");
        assert_eq!(parsed.mail.unit, None);

        for raw in [&message("hello", &[])[..], b"", b"\0\xff junk"] {
            let parsed = parse_mail(raw, &roster);
            assert!(parsed.images.is_empty());
            assert!(!parsed.mail.remarks.is_empty());
        }
    }
}
