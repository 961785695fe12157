//! Draws into given rectangles of a sheet. A text never leaves its rectangle: it is wrapped, then made smaller.

use pdf_writer::Content;
use pdf_writer::types::LineCapStyle;

use super::layout::{HEIGHT, Rect, WIDTH, len_u16};
use crate::pdf::Paper;
use crate::pdf::drawing::Drawing;
use crate::pdf::fonts::{Fonts, Typeface};
use crate::pdf::page::{text_width, wrap_lines};

pub(super) const BLACK: f32 = 0.0;

/// The shade of boxes and lines. It is lighter than ink, so that the edge of a box is not read as a 1.
pub(super) const GREY: f32 = 0.5;

/// The height of a line relative to its type.
pub(super) const LEADING: f32 = 1.2;

/// Longer words are broken. Every id is shorter.
const MAX_WORD_LENGTH: usize = 36;

pub(super) struct Canvas<'f> {
    pub(super) fonts: &'f mut Fonts,
    pub(super) drawing: Drawing,
}

impl<'f> Canvas<'f> {
    pub(super) fn new(paper: Paper, fonts: &'f mut Fonts) -> Self {
        let (width, height) = paper.size();
        let left = (width - f32::from(WIDTH)) / 2.0;
        let top = height.midpoint(HEIGHT.into());
        let mut drawing = Drawing::new();
        drawing
            .content
            .transform([1.0, 0.0, 0.0, 1.0, left, top])
            .set_line_width(0.6);
        Self { fonts, drawing }
    }

    pub(super) fn fill(&mut self, shade: f32, areas: impl IntoIterator<Item = Rect>) {
        self.drawing.content.set_fill_gray(shade);
        self.add_rects(areas).fill_nonzero().set_fill_gray(BLACK);
    }

    pub(super) fn draw_boxes(&mut self, areas: impl IntoIterator<Item = Rect>) {
        self.drawing
            .content
            .set_fill_gray(1.0)
            .set_stroke_gray(GREY);
        self.add_rects(areas)
            .fill_nonzero_and_stroke()
            .set_fill_gray(BLACK);
    }

    pub(super) fn draw_cutting_line(&mut self, area: Rect) {
        self.drawing
            .content
            .save_state()
            .set_stroke_gray(BLACK)
            .set_dash_pattern([4.0, 3.0], 0.0);
        self.add_rects([area]).stroke().restore_state();
    }

    /// Draws the lower edge of an area.
    pub(super) fn underline(&mut self, shade: f32, area: Rect) {
        let y = -area.y - area.height;
        self.drawing
            .content
            .set_stroke_gray(shade)
            .move_to(area.x, y)
            .line_to(area.x + area.width, y)
            .stroke();
    }

    /// Writes a text at the left of an area, centred in its height. A line feed begins a new line.
    pub(super) fn text(&mut self, typeface: Typeface, max_size: f32, area: Rect, text: &str) {
        let (size, lines) = fit_text(self.fonts, max_size, area, text);
        let mut top = area.y + (area.height - f32::from(len_u16(&lines)) * size * LEADING) / 2.0;
        for line in lines {
            self.write_at(typeface, size, area.x, top + 0.93 * size, &line);
            top += size * LEADING;
        }
    }

    pub(super) fn write_digits(&mut self, area: Rect, digits: &str) {
        let width = 0.556 * f32::from(len_u16(digits.as_bytes()));
        let size = (0.85 * area.height).min(area.width / width);
        let x = area.x + (area.width - width * size) / 2.0;
        let y = area.y + area.height / 2.0 + 0.35 * size;
        self.drawing.content.set_fill_rgb(0.08, 0.16, 0.55);
        self.write_at(Typeface::Plain, size, x, y, digits);
        self.drawing.content.set_fill_gray(BLACK);
    }

    /// Covers most of an area with a slanted smear of ink.
    pub(super) fn draw_blot(&mut self, area: Rect) {
        let inner = area.inset(area.height / 2.0, area.height * 0.42);
        self.drawing
            .content
            .save_state()
            .set_stroke_rgb(0.08, 0.16, 0.55)
            .set_line_cap(LineCapStyle::RoundCap)
            .set_line_width(0.8 * area.height)
            .move_to(inner.x, -inner.y)
            .line_to(inner.x + inner.width, -inner.y - inner.height)
            .stroke()
            .restore_state();
    }

    fn write_at(&mut self, typeface: Typeface, size: f32, x: f32, baseline: f32, text: &str) {
        let content = &mut self.drawing.content;
        self.fonts
            .write_text(content, typeface, size, (x, -baseline), text);
    }

    fn add_rects(&mut self, areas: impl IntoIterator<Item = Rect>) -> &mut Content {
        let content = &mut self.drawing.content;
        for area in areas {
            content.rect(area.x, -area.y - area.height, area.width, area.height);
        }
        content
    }
}

/// The largest type in which a text fits into an area, and its lines.
pub(super) fn fit_text(fonts: &Fonts, mut size: f32, area: Rect, text: &str) -> (f32, Vec<String>) {
    loop {
        let width = area.width / size;
        let is_narrow = |line: &str| text_width(fonts, line) <= width;
        let mut lines = Vec::new();
        let mut all_fit = true;
        for paragraph in text.lines() {
            if is_narrow(paragraph) {
                lines.push(paragraph.to_owned());
            } else {
                let wrapped_lines = wrap_lines(fonts, &break_long_words(paragraph), width);
                all_fit &= wrapped_lines.iter().all(|line| is_narrow(line));
                lines.extend(wrapped_lines);
            }
        }
        if size < 1.0 || all_fit && f32::from(len_u16(&lines)) * size * LEADING <= area.height {
            return (size, lines);
        }
        size -= 0.5;
    }
}

fn break_long_words(text: &str) -> String {
    let letters: Vec<char> = text.chars().collect();
    let words = letters
        .split(|letter| *letter == ' ')
        .flat_map(|word| word.chunks(MAX_WORD_LENGTH));
    words.map(String::from_iter).collect::<Vec<_>>().join(" ")
}
