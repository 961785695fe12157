//! Statements: paragraphs and tables that run over as many pages as they need.

mod layout;

use flate2::Compression;
use qrcode::types::QrResult;

use self::layout::{Element, Layout};
use crate::pdf::drawing::Drawing;
use crate::pdf::fonts::{Fonts, Typeface};
use crate::pdf::page::{MARGIN, Page};
use crate::pdf::{Error, PageContent, Paper};

/// A document of several pages. Its texts were signed and cannot be changed, so no text is refused: a letter that no
/// font has is printed as its Unicode number.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Statement {
    /// Text at the top of every page, such as `DRAFT`.
    pub banner: String,
    /// A short text at the bottom of every page, after the page's number.
    pub footer: String,
    /// The content, in reading order.
    pub blocks: Vec<Block>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Block {
    /// A title. It begins a page.
    Title(String),
    /// The heading of a section. It is never the last line of a page, and is repeated on the section's other pages.
    Heading(String),
    Paragraph(String),
    SmallPrint(String),
    PageBreak,
    LabelledRows(Vec<LabelledRow>),
    /// As [`Block::Table`], with the rows that are marked `true` in bold.
    TableWithBold {
        /// The columns, from the left.
        columns: Vec<Column>,
        rows: Vec<(bool, Vec<String>)>,
    },
    /// A table. Its header is repeated on every page.
    Table {
        /// The columns, from the left.
        columns: Vec<Column>,
        /// A cell for each column. A cell may have several lines.
        rows: Vec<Vec<String>>,
    },
    /// A code to scan, and beside it lines to sign on.
    Signatures {
        qr_text: String,
        /// The name under each line.
        signers: Vec<String>,
    },
}

/// One row of [`Block::LabelledRows`]. Empty parts take no room.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LabelledRow {
    pub label: String,
    /// Small text under the label.
    pub caption: String,
    /// Bold text beside the label.
    pub title: String,
    /// The text under the title.
    pub text: String,
    /// The caption of a line to write on.
    pub handwriting_prompt: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Column {
    /// Text, and its width as a multiple of the width of a column of numbers.
    Text(String, u8),
    /// Numbers, aligned to the right.
    Numbers(String),
}

impl Block {
    /// A table of texts. Each column has its heading and its relative width.
    pub fn text_table<const N: usize>(
        columns: [(&str, u8); N],
        rows: impl IntoIterator<Item = [String; N]>,
    ) -> Self {
        let columns = columns.map(|(heading, width)| Column::Text(heading.to_owned(), width));
        Self::Table {
            columns: columns.into(),
            rows: rows.into_iter().map(Vec::from).collect(),
        }
    }
}

impl Statement {
    pub fn page_count(&self, paper: Paper) -> usize {
        Layout::pages(paper, &self.blocks).len()
    }

    pub fn to_pdf(&self, paper: Paper) -> Result<Vec<u8>, Error> {
        let pages = Layout::pages(paper, &self.blocks);
        let pages: Vec<NumberedPage<'_>> = (1..)
            .zip(&pages)
            .map(|(number, elements)| NumberedPage {
                banner: &self.banner,
                footer: format!("Page {number} of {}. {}", pages.len(), self.footer),
                elements,
            })
            .collect();
        crate::pdf::document(paper, &pages)
    }
}

struct NumberedPage<'s> {
    banner: &'s str,
    footer: String,
    elements: &'s [(f32, Element)],
}

impl PageContent for NumberedPage<'_> {
    /// Nodes and auditors must get the same bytes, and the compressor differs from one build to another.
    const COMPRESSION: Option<Compression> = None;

    fn texts_to_check(&self) -> Vec<&str> {
        vec![self.banner, &self.footer]
    }

    fn draw(&self, paper: Paper, fonts: &mut Fonts) -> QrResult<Drawing> {
        let mut page = Page::new(paper, fonts);
        page.y += 4.0;
        page.write_inline(Typeface::Bold, 18.0, MARGIN, self.banner);
        for (y, element) in self.elements {
            page.y = *y;
            match element {
                Element::Text(style, x, text) => {
                    page.write_inline(style.typeface, style.size, *x, text);
                }
                Element::Divider { x, width } => page.draw_divider(*x, *width),
                Element::Qr(text) => page.draw_qr(text, layout::QR_SIDE)?,
            }
        }
        page.y = MARGIN - 18.0;
        page.write_inline(Typeface::Plain, 8.0, MARGIN, &self.footer);
        Ok(page.drawing)
    }
}
