//! The corner marks and the code of a page. The code is a hint for sorting photographs, and proves nothing.
//!
//! ```abnf
//! code     = %s"TALLY1 " election SP page pages groups check first rows top pitch width [SP unit]
//! election = 8(DIGIT / ALPHA)  ; the beginning of the fingerprint
//! page     = 2DIGIT            ; from 1
//! pages    = 2DIGIT
//! groups   = 2DIGIT            ; the candidates of the whole sheet
//! check    = 3DIGIT            ; the first byte of SHA-256 of their ids, joined by spaces
//! first    = 2DIGIT            ; this and the next four: see `Grid`
//! rows     = 2DIGIT
//! top      = 3DIGIT
//! pitch    = 2DIGIT
//! width    = 3DIGIT
//! ```
//!
//! A sheet with contests begins with `TALLY2`. There `groups` and `first` have three digits, and `first` and `rows` count
//! the rows of `contests.rs`. `check` has five digits for two bytes, because it also tells kinds of sheets apart.
//!
//! An added candidate moves the rows. `groups` and `check` tell a reader that a sheet was printed before. The text is
//! short and mostly digits, which keeps the squares at 1.2 mm or more, for blurred photographs.

use qrcode::Version;
use qrcode::bits::Bits;
use qrcode::types::QrResult;
use receipt::Fingerprint;

use super::SheetPage;
use super::canvas::{BLACK, Canvas};
use super::layout::{CORNER_MARK_SIDE, Grid, HEIGHT, QR_AREA, Rect, WIDTH};
use crate::pdf::drawing::{EC_LEVEL, QrImage};

impl SheetPage<'_> {
    pub(super) fn draw_marks_and_qr(&self, canvas: &mut Canvas<'_>) -> QrResult<()> {
        let corners = [(0, 0), (WIDTH, 0), (0, HEIGHT), (WIDTH, HEIGHT)];
        let mark = |(x, y)| {
            let [left, top] = [x, y].map(|centre: u16| f32::from(centre) - CORNER_MARK_SIDE / 2.0);
            Rect::new(left, top, CORNER_MARK_SIDE, CORNER_MARK_SIDE)
        };
        canvas.fill(BLACK, corners.map(mark));
        // Version 4 has room for the longest id of a unit.
        let code = QrImage::of_bits(self.qr_bits(3).or_else(|_| self.qr_bits(4))?)?;
        let corner = (QR_AREA.x, -QR_AREA.y - QR_AREA.height);
        canvas.drawing.draw_qr(code, corner, QR_AREA.width);
        Ok(())
    }

    fn qr_bits(&self, version: i16) -> QrResult<Bits> {
        let fingerprint = Fingerprint::of(*self.election.genesis())
            .to_string()
            .replace('-', "");
        let mut bits = Bits::new(Version::Normal(version));
        let prefix = if self.rules.has_contests() {
            "TALLY2"
        } else {
            "TALLY1"
        };
        bits.push_alphanumeric_data(format!("{prefix} {fingerprint:.8} ").as_bytes())?;
        bits.push_numeric_data(self.grid_digits().as_bytes())?;
        if let Some(unit) = self.sheet.unit {
            bits.push_byte_data(format!(" {}", unit.id).as_bytes())?;
        }
        bits.push_terminator(EC_LEVEL)?;
        Ok(bits)
    }

    fn grid_digits(&self) -> String {
        let groups = self.rules.groups();
        let ids: Vec<&str> = groups.iter().map(|group| group.id.as_str()).collect();
        let group_count = ids.len();
        let [hash_high, hash_low, ..] = *tlog::sha256(ids.join(" ").as_bytes()).as_bytes();
        let Grid {
            page,
            page_count: pages,
            first_row,
            rows_on_page: rows,
            top,
            row_height: pitch,
            column_width,
            ..
        } = self.grid;
        let list_digits = if self.rules.has_contests() {
            let checksum = u16::from_be_bytes([hash_high, hash_low]);
            format!("{group_count:03}{checksum:05}{first_row:03}")
        } else {
            format!("{group_count:02}{hash_high:03}{first_row:02}")
        };
        format!("{page:02}{pages:02}{list_digits}{rows:02}{top:03}{pitch:02}{column_width:03}")
    }
}
