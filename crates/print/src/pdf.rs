//! Makes the printed sheets as PDF. Cards have a code to scan, the same secret to type, and instructions. Guides and
//! reporting sheets contain no secret. This module uses no files, clocks or random numbers, so the same cards always give
//! the same bytes.
//!
//! Names can have Latin, Greek, Cyrillic and Vietnamese letters (see `fonts`). A card with other letters is refused,
//! and the error lists them. No card therefore has a misspelt name.

mod card_sides;
mod drawing;
mod file;
mod fonts;
mod guide;
mod page;
mod sheet;
pub mod statement;

use std::borrow::Cow;

use flate2::Compression;
use qrcode::types::QrResult;

use self::drawing::Drawing;
use self::file::File;
use self::fonts::Fonts;

pub use guide::{Guide, GuideSection};
pub use sheet::{PrintedSheets, ReportingSheet, banner, sheets, sheets_with_spare_kinds};

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Paper {
    /// 210 by 297 mm.
    A4,
    /// 8.5 by 11 inches.
    Letter,
}

impl Paper {
    /// Its name as `--paper` takes it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::A4 => "a4",
            Self::Letter => "letter",
        }
    }

    /// Width and height in points.
    fn size(self) -> (f32, f32) {
        match self {
            Self::A4 => (595.0, 842.0),
            Self::Letter => (612.0, 792.0),
        }
    }
}

/// A telephone code in groups of three, as it is printed for reading aloud.
pub fn split_in_threes(code: &str) -> String {
    let symbols: Vec<char> = code.chars().filter(|symbol| *symbol != '-').collect();
    let chunks = symbols.chunks(3).map(String::from_iter);
    chunks.collect::<Vec<_>>().join(" ")
}

/// One card, which is printed on one sheet.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Card {
    /// Text in the largest type at the top, such as `REHEARSAL`. Empty for the real night.
    pub banner: String,
    /// The kind of card, for example `Chair's key card`.
    pub title: String,
    /// How to handle the card, in large type.
    pub notice: Option<Notice>,
    /// Names and values under the title.
    pub details: Vec<(String, String)>,
    /// The content of the code to scan. If it is missing, no code is drawn.
    pub qr_text: Option<String>,
    /// A code for the same secret at another address.
    pub second_qr: Option<SecondQr>,
    /// The text to type, in groups. Several groups are numbered. A single one is not, because people would type the
    /// number too.
    pub secret_chunks: Vec<String>,
    /// Instructions, with a paragraph for each language.
    pub advice: Vec<String>,
    /// The names that programs use, in small type below the details.
    pub small_print: String,
}

/// The smaller code at the foot of a card. It is far from the first, so that a camera sees one at a time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SecondQr {
    pub qr_text: String,
    /// When to use it, with a sentence for each language.
    pub advice: Vec<String>,
    pub address: String,
}

/// A rule that people must see before anything else on a sheet. The two kinds look different from afar.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notice {
    /// Whether people may say the secret or the codes below aloud.
    pub kind: NoticeKind,
    /// The rule, a line for each language.
    pub lines: Vec<String>,
}

/// Whether people may say the text of a sheet aloud.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoticeKind {
    /// Never. The rule is printed white on black.
    Secret,
    /// It is meant to be read aloud. The rule is printed in a frame.
    ReadAloud,
}

trait PageContent {
    /// Level 6 saves a tenth of the bytes, and takes three times as long.
    const COMPRESSION: Option<Compression> = Some(Compression::new(2));

    /// The texts that are refused if no font has their letters.
    fn texts_to_check(&self) -> Vec<&str>;
    fn draw(&self, paper: Paper, fonts: &mut Fonts) -> QrResult<Drawing>;
}

impl PageContent for Cow<'_, Card> {
    fn texts_to_check(&self) -> Vec<&str> {
        let details = self.details.iter().flat_map(|(name, value)| [name, value]);
        let notice = self.notice.iter().flat_map(|notice| &notice.lines);
        let second_qr = self.second_qr.iter();
        [&self.banner, &self.title, &self.small_print]
            .into_iter()
            .chain(details)
            .chain(second_qr.flat_map(|it| it.advice.iter().chain([&it.address])))
            .chain(notice)
            .chain(&self.secret_chunks)
            .chain(&self.advice)
            .map(String::as_str)
            .collect()
    }

    fn draw(&self, paper: Paper, fonts: &mut Fonts) -> QrResult<Drawing> {
        page::draw(self, paper, fonts)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("the code on page {page} would be too large to scan")]
    QrTooLarge {
        /// From 1.
        page: usize,
    },
    #[error(
        "`{text}` cannot be printed: there are no letters for {}; cards have those of Latin, Greek, Cyrillic and \
         Vietnamese",
        quoted_list(characters)
    )]
    Unprintable { text: String, characters: Vec<char> },
    #[error("the fonts in this program cannot be used")]
    Font,
    #[error("too many cards for one file")]
    TooMany,
}

fn quoted_list(characters: &[char]) -> String {
    let quoted = characters.iter().map(|character| format!("`{character}`"));
    quoted.collect::<Vec<_>>().join(", ")
}

/// The letters of a text that cannot be printed, each once.
pub fn unprintable_chars(text: &str) -> Vec<char> {
    Fonts::new().missing_letters(text)
}

/// Returns the cards as one PDF that is safe on a printer that prints on both sides: no sheet has two people's secrets.
pub fn cards(paper: Paper, cards: &[Card]) -> Result<Vec<u8>, Error> {
    document(paper, &card_sides::pages(cards))
}

/// Returns the guides as one PDF, with one sheet for each guide.
pub fn guides(paper: Paper, guides: &[Guide]) -> Result<Vec<u8>, Error> {
    document(paper, guides)
}

/// An error names a text with letters that no font has.
fn document<P: PageContent>(paper: Paper, pages: &[P]) -> Result<Vec<u8>, Error> {
    let mut fonts = Fonts::new();
    for text in pages.iter().flat_map(PageContent::texts_to_check) {
        let characters = fonts.missing_letters(text);
        if !characters.is_empty() {
            let text = text.to_owned();
            return Err(Error::Unprintable { text, characters });
        }
    }
    let mut file = File::new(paper, P::COMPRESSION);
    for (number, page) in (1..).zip(pages) {
        let drawing = page.draw(paper, &mut fonts);
        file.add_page(drawing.map_err(|_| Error::QrTooLarge { page: number })?);
    }
    file.finish(&fonts)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn card(qr_text: &str) -> Card {
        Card {
            banner: "REHEARSAL".to_owned(),
            title: "Chair's key card (a)".to_owned(),
            notice: Some(Notice {
                kind: NoticeKind::Secret,
                lines: vec!["Never say it.".to_owned()],
            }),
            details: vec![("unit".to_owned(), "Adair 1 (P-0001)".to_owned())],
            qr_text: Some(qr_text.to_owned()),
            second_qr: None,
            secret_chunks: (0..13).map(|number| format!("AB{number:02}X")).collect(),
            advice: vec![
                "Keep this card closed.".to_owned(),
                "Guárdela cerrada.".to_owned(),
            ],
            small_print: String::new(),
        }
    }

    /// The operators that draw a page.
    pub(super) fn pdf_operators(paper: Paper, page: &impl PageContent) -> String {
        let mut drawing = page.draw(paper, &mut Fonts::new()).unwrap();
        drawing.end_part();
        String::from_utf8(drawing.parts.concat()).unwrap()
    }

    #[test]
    fn every_group_stands_on_the_page_with_its_number_and_the_banner_above() {
        let text = pdf_operators(Paper::Letter, &Cow::Owned(card("x")));
        for number in 1..=13 {
            let group = format!("(AB{:02}X) Tj", number - 1);
            assert_eq!(text.matches(&group).count(), 1, "{group}");
            let number = format!("({number}.) Tj");
            assert_eq!(text.matches(&number).count(), 1, "{number}");
        }
        assert_eq!(text.matches("(REHEARSAL) Tj").count(), 1);
        let pdf = cards(Paper::Letter, &[card("x"), card("y")]).unwrap();
        let pdf = String::from_utf8_lossy(&pdf);
        assert_eq!(pdf.matches("/MediaBox[0 0 612 792]").count(), 3);
    }

    /// Where each line of text begins and how wide it is at most, by the page's own numbers.
    fn lines_of(text: &str) -> Vec<(f32, f32, String)> {
        let mut size = 0.0_f32;
        let mut x = 0.0_f32;
        let mut lines = Vec::new();
        for line in text.lines() {
            let words: Vec<&str> = line.split(' ').collect();
            match words.as_slice() {
                [_, number, "Tf"] => size = number.parse().unwrap(),
                [number, _, "Td"] => x = number.parse().unwrap(),
                [.., "Tj"] => {
                    let shown_text = line.trim_start_matches('(').trim_end_matches(") Tj");
                    lines.push((x, size, shown_text.to_owned()));
                }
                _ => {}
            }
        }
        lines
    }

    /// A long place name, a long banner and many long groups: nothing runs off the paper or into the next column.
    /// Courier's characters are 0.6 of the type's height wide. Helvetica's bold capitals with the spaces between them
    /// are 0.63 on average, and the small letters of this place name 0.505.
    #[test]
    fn nothing_is_cut_off_at_the_edge() {
        let long = Card {
            banner: "REHEARSAL / ENSAYO".to_owned(),
            details: vec![("unit".to_owned(), "Cedar Rapids precinct ".repeat(9))],
            qr_text: None,
            secret_chunks: (0..10)
                .map(|n| format!("3K7Q-9M2X-7Q0W-1KZZ-{n:02}"))
                .collect(),
            ..card("x")
        };
        for (paper, width) in [(Paper::A4, 595.0_f32), (Paper::Letter, 612.0)] {
            let lines = lines_of(&pdf_operators(paper, &Cow::Borrowed(&long)));
            let (_, size, _) = lines.iter().find(|line| line.2.contains("ENSAYO")).unwrap();
            assert!(18.0 * 0.65 * size < width - 100.0, "{size}");
            let details = lines.iter().filter(|line| line.2.contains("Cedar"));
            assert!(details.clone().count() > 1);
            for (_, size, text) in details {
                let characters = f32::from(u16::try_from(text.len()).unwrap());
                assert!(characters * 0.51 * size < width - 100.0, "{text}");
            }
            let starts: Vec<f32> = lines
                .iter()
                .filter(|line| line.2.contains("3K7Q"))
                .map(|line| line.0)
                .collect();
            let first = starts[0];
            let last = starts[9];
            assert!(
                first + 22.0 * 9.6 < last && last + 22.0 * 9.6 < width,
                "{starts:?}"
            );
        }
    }

    /// The PDF says which letter each glyph is. Viewers need this to search and copy text.
    fn reads_back(pdf: &[u8], text: &str) -> bool {
        let pdf = String::from_utf8_lossy(pdf);
        let letters = text.chars().filter(|letter| *letter != ' ');
        let is_mapped = |letter: char| pdf.contains(&format!("<{:04X}>", u32::from(letter)));
        letters.into_iter().all(is_mapped)
    }

    #[test]
    fn names_print_as_they_are_written() {
        for name in [
            "Łucja Żółć",
            "Dvořák",
            "Ελένη Παππά",
            "Юлия Щербак",
            "Nguyễn Thị Ánh",
            "Ștefan Țurcanu",
        ] {
            let named_card = Card {
                details: vec![("unit / precinto".to_owned(), name.to_owned())],
                ..card("x")
            };
            let pdf = cards(Paper::A4, std::slice::from_ref(&named_card)).unwrap();
            assert!(reads_back(&pdf, name), "{name}");
            assert_eq!(pdf, cards(Paper::A4, &[named_card]).unwrap(), "{name}");
            assert!(pdf.len() < 60_000, "{} bytes for {name}", pdf.len());
            assert!(unprintable_chars(name).is_empty());
        }
    }

    #[test]
    fn a_name_that_cannot_be_printed_is_refused_with_its_letters() {
        let named_card = Card {
            title: "東京 East 東".to_owned(),
            ..card("x")
        };
        let refused = cards(Paper::A4, &[card("x"), named_card]).unwrap_err();
        assert_eq!(unprintable_chars("東京 East 東"), ['京', '東']);
        assert!(
            refused
                .to_string()
                .starts_with("`東京 East 東` cannot be printed"),
            "{refused}"
        );
    }

    #[test]
    fn the_same_cards_give_the_same_bytes_and_too_long_a_code_is_refused() {
        let one = cards(Paper::A4, &[card("x")]).unwrap();
        assert_eq!(one, cards(Paper::A4, &[card("x")]).unwrap());
        assert_ne!(one, cards(Paper::A4, &[card("y")]).unwrap());
        let long = "x".repeat(3000);
        assert_eq!(
            cards(Paper::A4, &[card("x"), card(&long)]),
            Err(Error::QrTooLarge { page: 3 })
        );
    }
}
