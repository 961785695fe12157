//! What is drawn on one page, before `file.rs` stores it.

use pdf_writer::{Content, Name};
use qrcode::canvas::{Canvas, MaskPattern};
use qrcode::types::QrResult;
use qrcode::{Color, EcLevel, bits, ec};

pub(crate) struct Drawing {
    /// The part that is being drawn.
    pub(crate) content: Content,
    /// The finished parts. A viewer reads them as one, so a colour or a line width lasts into the next.
    pub(crate) parts: Vec<Vec<u8>>,
    /// The codes, under the names by which the parts refer to them.
    pub(crate) qr_images: Vec<(String, QrImage)>,
}

impl Drawing {
    pub(crate) fn new() -> Self {
        Self {
            content: Content::new(),
            parts: Vec::new(),
            qr_images: Vec::new(),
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
        let name = format!("Q{}", self.qr_images.len());
        self.content
            .save_state()
            .transform([side, 0.0, 0.0, side, x, y])
            .x_object(Name(name.as_bytes()))
            .restore_state();
        self.qr_images.push((name, code));
    }
}

/// With level M, a scanner can read a code if up to 15 % of it is dirty.
pub(crate) const EC_LEVEL: EcLevel = EcLevel::M;

/// Some viewers smooth every picture that they enlarge. With four pixels, the middle of a square stays sharp.
const PIXELS_PER_SQUARE: u8 = 4;

/// A QR code as a picture with one bit for each pixel.
pub(crate) struct QrImage {
    /// The width and the height in pixels.
    pub(crate) side: i32,
    /// The rows from the top, each in whole bytes. A dark pixel is 0.
    pub(crate) rows: Vec<u8>,
}

impl QrImage {
    pub(crate) fn of_text(text: &str) -> QrResult<Self> {
        Self::of_bits(bits::encode_auto(text.as_bytes(), EC_LEVEL)?)
    }

    /// The mask is fixed. Scanners read all eight masks, and rating them would take most of the time of drawing a card
    /// or a sheet. This is the mask that the rating prefers most often for cards.
    pub(crate) fn of_bits(bits: bits::Bits) -> QrResult<Self> {
        let version = bits.version();
        let (data, correction) = ec::construct_codewords(&bits.into_bytes(), version, EC_LEVEL)?;
        let mut canvas = Canvas::new(version, EC_LEVEL);
        canvas.draw_all_functional_patterns();
        canvas.draw_data(&data, &correction);
        canvas.apply_mask(MaskPattern::LargeCheckerboard);
        let squares = canvas.into_colors();
        let half_byte = |square: Option<&Color>| square.map_or(0xF, |it| it.select(0, 0xF));
        let mut rows = Vec::new();
        for row in squares.chunks(version.width().unsigned_abs().into()) {
            let pairs = row.chunks(2);
            let bytes = pairs.map(|pair| half_byte(pair.first()) << 4 | half_byte(pair.get(1)));
            rows.extend(bytes.collect::<Vec<u8>>().repeat(PIXELS_PER_SQUARE.into()));
        }
        let side = i32::from(version.width()) * i32::from(PIXELS_PER_SQUARE);
        Ok(Self { side, rows })
    }
}
