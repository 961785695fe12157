//! One page, drawn from the top down.

use qrcode::types::QrResult;

use crate::pdf::drawing::{Drawing, QrImage};
use crate::pdf::fonts::{Fonts, Typeface};
use crate::pdf::{Card, Notice, NoticeKind, Paper};

/// The margin at every edge, because printers cannot print there.
pub(crate) const MARGIN: f32 = 50.0;

/// The side of a QR code: 60 mm. A phone can read it at arm's length.
pub(crate) const QR_SIDE: f32 = 170.0;

/// The side of a second code: 39 mm, with squares of more than half a millimetre.
const SMALL_QR_SIDE: f32 = 110.0;

/// The type size of the banner, if the paper is wide enough for it.
const BANNER_SIZE: f32 = 44.0;

const TITLE_SIZE: f32 = 22.0;

/// Space for a chunk's number in front of the chunk.
const NUMBER_WIDTH: f32 = 22.0;

/// Chunks in one column. Among so few, readers find their place again at a glance.
const CHUNKS_PER_COLUMN: usize = 7;

const COLUMN_GAP: f32 = 30.0;

/// The largest type size of chunks. Long codes in several columns get a smaller one, so that none runs off the paper.
const CHUNK_TYPE_SIZE: f32 = 20.0;

/// The width of a character relative to its height. All characters of Courier have the same width.
const COURIER_WIDTH: f32 = 0.6;

pub(crate) fn draw(card: &Card, paper: Paper, fonts: &mut Fonts) -> QrResult<Drawing> {
    let mut page = Page::new(paper, fonts);
    if !card.banner.is_empty() {
        // The banner must not be cut off at the edge.
        let size = BANNER_SIZE.min(page.width / text_width(page.fonts, &card.banner));
        page.line(Typeface::Bold, size, MARGIN, &card.banner);
    }
    let size = TITLE_SIZE.min(page.width / text_width(page.fonts, &card.title));
    page.line(Typeface::Bold, size, MARGIN, &card.title);
    page.y -= 6.0;
    if let Some(notice) = &card.notice {
        page.draw_notice(notice);
    }
    page.drawing.end_part();
    for (index, (name, value)) in card.details.iter().enumerate() {
        // The first detail says whose card it is, which people must see from afar.
        let (font, size) = if index == 0 {
            (Typeface::Bold, 15.0)
        } else {
            (Typeface::Plain, 12.0)
        };
        page.paragraph(font, size, 0.0, &format!("{name}: {value}"));
    }
    page.paragraph(Typeface::Plain, 8.0, 0.0, &card.small_print);
    page.y -= 14.0;
    let top = page.y;
    let mut left = MARGIN;
    if let Some(qr_text) = &card.qr_text {
        page.draw_qr(qr_text, QR_SIDE)?;
        left += QR_SIDE + COLUMN_GAP;
    }
    let columns = card.secret_chunks.chunks(CHUNKS_PER_COLUMN);
    let characters: f32 = columns.clone().map(max_length).sum();
    let gaps = columns.clone().map(|_| NUMBER_WIDTH + COLUMN_GAP);
    let gaps = gaps.sum::<f32>() - COLUMN_GAP;
    let available = MARGIN + page.width - left - gaps;
    let size = CHUNK_TYPE_SIZE.min(available / (characters.max(1.0) * COURIER_WIDTH));
    let mut bottom = page.y;
    for (offset, column) in (0..).step_by(CHUNKS_PER_COLUMN).zip(columns) {
        page.y = top;
        for (number, chunk) in (offset + 1..).zip(column) {
            // The number is in another typeface, so that people don't read or type it with the chunk.
            let chunk_x = left + NUMBER_WIDTH;
            page.line(Typeface::Monospace, size, chunk_x, chunk);
            if card.secret_chunks.len() > 1 {
                page.write_inline(Typeface::Plain, 10.0, left, &format!("{number}."));
            }
        }
        left += NUMBER_WIDTH + max_length(column) * size * COURIER_WIDTH + COLUMN_GAP;
        bottom = bottom.min(page.y);
    }
    page.y = bottom;
    page.drawing.end_part();
    draw_foot(&mut page, card)?;
    Ok(page.drawing)
}

/// Draws the instructions and the second code. They need a smaller type to share the page.
fn draw_foot(page: &mut Page<'_>, card: &Card) -> QrResult<()> {
    let (size, gap) = if card.second_qr.is_some() {
        (10.5, 4.0)
    } else {
        (12.5, 10.0)
    };
    page.y -= 2.0 * gap;
    for paragraph in &card.advice {
        page.paragraph(Typeface::Plain, size, 0.0, paragraph);
        page.y -= gap;
    }
    let Some(second_qr) = &card.second_qr else {
        return Ok(());
    };
    page.y -= gap;
    page.draw_divider(MARGIN, page.width);
    page.y -= 10.0;
    let top = page.y;
    let indent = SMALL_QR_SIDE + 16.0;
    page.draw_qr(&second_qr.qr_text, SMALL_QR_SIDE)?;
    page.y = top;
    for sentence in &second_qr.advice {
        page.paragraph(Typeface::Bold, 12.0, indent, sentence);
        page.y -= gap;
    }
    let size = 13.0_f32.min((page.width - indent) / text_width(page.fonts, &second_qr.address));
    page.line(Typeface::Plain, size, MARGIN + indent, &second_qr.address);
    Ok(())
}

/// The characters of the longest chunk in a column.
fn max_length(column: &[String]) -> f32 {
    let max_length = column.iter().map(|chunk| chunk.chars().count()).max();
    f32::from(u16::try_from(max_length.unwrap_or(0)).unwrap_or(u16::MAX))
}

/// A page that is written from the top down.
pub(crate) struct Page<'f> {
    fonts: &'f mut Fonts,
    pub(crate) drawing: Drawing,
    width: f32,
    /// The top of the next line.
    pub(crate) y: f32,
}

impl<'f> Page<'f> {
    pub(crate) fn new(paper: Paper, fonts: &'f mut Fonts) -> Self {
        let (width, height) = paper.size();
        Self {
            fonts,
            drawing: Drawing::new(),
            width: width - 2.0 * MARGIN,
            y: height - MARGIN,
        }
    }

    /// Draws a rule in a bar as wide as the page, in the largest type that fits.
    fn draw_notice(&mut self, notice: &Notice) {
        const MAX_TYPE_SIZE: f32 = 17.0;
        const PADDING: f32 = 8.0;
        let available = self.width - 2.0 * PADDING;
        let widths = notice.lines.iter().map(|line| text_width(self.fonts, line));
        let size = widths.fold(MAX_TYPE_SIZE, |size, width| size.min(available / width));
        let lines = u16::try_from(notice.lines.len()).unwrap_or(u16::MAX);
        let height = f32::from(lines) * size * 1.3 + 2.0 * PADDING;
        let bottom = self.y - height;
        let content = self.drawing.content.save_state();
        content.rect(MARGIN, bottom, self.width, height);
        match notice.kind {
            NoticeKind::Secret => content.fill_nonzero().set_fill_gray(1.0),
            NoticeKind::ReadAloud => content.set_line_width(2.0).stroke(),
        };
        // This leaves room below the text for its descenders.
        self.y -= PADDING - 3.0;
        for line in &notice.lines {
            self.line(Typeface::Bold, size, MARGIN + PADDING, line);
        }
        self.drawing.content.restore_state();
        self.y = bottom - 8.0;
    }

    pub(crate) fn line(&mut self, typeface: Typeface, size: f32, x: f32, text: &str) {
        self.y -= size * 1.3;
        self.write_inline(typeface, size, x, text);
    }

    /// Writes text on the same line as the last one.
    pub(crate) fn write_inline(&mut self, typeface: Typeface, size: f32, x: f32, text: &str) {
        let content = &mut self.drawing.content;
        self.fonts
            .write_text(content, typeface, size, (x, self.y), text);
    }

    /// Writes a paragraph at the distance `indent` from the margin, broken between words into lines.
    pub(crate) fn paragraph(&mut self, typeface: Typeface, size: f32, indent: f32, text: &str) {
        for line in wrap_lines(self.fonts, text, (self.width - indent) / size) {
            self.line(typeface, size, MARGIN + indent, &line);
        }
    }

    /// Draws a thin horizontal line at the current height.
    pub(crate) fn draw_divider(&mut self, x: f32, width: f32) {
        self.drawing
            .content
            .set_line_width(0.25)
            .move_to(x, self.y)
            .line_to(x + width, self.y)
            .stroke();
    }

    /// Draws a QR code with its upper left corner at the margin.
    pub(crate) fn draw_qr(&mut self, text: &str, side: f32) -> QrResult<()> {
        let code = QrImage::of_text(text)?;
        self.y -= side;
        self.drawing.draw_qr(code, (MARGIN, self.y), side);
        Ok(())
    }
}

/// Breaks a paragraph into lines. `width` is their greatest width relative to the height of the type.
pub(crate) fn wrap_lines(fonts: &Fonts, paragraph: &str, width: f32) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in paragraph.split_whitespace() {
        match lines.last_mut() {
            Some(line)
                if text_width(fonts, line) + SPACE_WIDTH + text_width(fonts, word) <= width =>
            {
                line.push(' ');
                line.push_str(word);
            }
            Some(_) | None => lines.push(word.to_owned()),
        }
    }
    lines
}

const SPACE_WIDTH: f32 = 0.28;

/// The greatest possible width of a text, bold or not, relative to the height of its type. Only PDF viewers have the
/// exact widths of Helvetica, so these are the largest in each group of characters.
pub(crate) fn text_width(fonts: &Fonts, text: &str) -> f32 {
    if let Some(width) = fonts.width(text) {
        return width;
    }
    let widths = text.chars().map(|character| match character {
        ' ' | '.' | ',' | ':' | ';' | '/' | '|' | '!' | '\'' => SPACE_WIDTH,
        'i' | 'j' | 'l' | 'f' | 't' | 'r' | 'I' | '(' | ')' | '-' => 0.39,
        'm' | 'w' | 'M' | 'W' | '@' => 0.95,
        'C' | 'D' | 'G' | 'H' | 'N' | 'O' | 'Q' | 'R' | 'U' => 0.78,
        _ if character.is_uppercase() => 0.72,
        _ => 0.61,
    });
    widths.sum()
}
