//! What is drawn on one page, before `file.rs` stores it.

use pdf_writer::{Content, Name};

use crate::pdf::qr_image::QrImage;

pub(crate) struct Drawing {
    /// The part that is being drawn.
    pub(crate) content: Content,
    /// The finished parts. A viewer reads them as one, so a colour or a line width lasts into the next.
    pub(crate) parts: Vec<Vec<u8>>,
    /// The codes, under the names by which the parts refer to them.
    pub(crate) codes: Vec<(String, QrImage)>,
}

impl Drawing {
    pub(crate) fn new() -> Self {
        Self {
            content: Content::new(),
            parts: Vec::new(),
            codes: Vec::new(),
        }
    }

    /// A file stores equal parts once. So end a part between what differs from page to page and what repeats.
    pub(crate) fn end_part(&mut self) {
        let content = std::mem::replace(&mut self.content, Content::new());
        let mut part = content.finish().into_vec();
        // Some printers join the parts without a separator.
        part.push(b'\n');
        self.parts.push(part);
    }

    /// Draws a code with its lower left corner at this point.
    pub(crate) fn draw_qr(&mut self, code: QrImage, (x, y): (f32, f32), side: f32) {
        let name = format!("Q{}", self.codes.len());
        self.content
            .save_state()
            .transform([side, 0.0, 0.0, side, x, y])
            .x_object(Name(name.as_bytes()))
            .restore_state();
        self.codes.push((name, code));
    }
}
