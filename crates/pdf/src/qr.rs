//! The pattern of a QR code.

use qrcode::{Color, EcLevel, QrCode};

/// The text is too long for any code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct QrTooLarge;

/// The dark squares of a code, by column and row from the upper left, and how many squares a side
/// has. With level M, a scanner can read the code if up to 15 % of it is dirty.
pub(crate) fn dark_squares(text: &str) -> Result<(Vec<(u16, u16)>, u16), QrTooLarge> {
    let qr = QrCode::with_error_correction_level(text, EcLevel::M).map_err(|_| QrTooLarge)?;
    let side = u16::try_from(qr.width()).map_err(|_| QrTooLarge)?;
    let positions = (0..side).flat_map(|row| (0..side).map(move |column| (column, row)));
    let colors = qr.into_colors();
    let dark_squares = positions
        .zip(colors)
        .filter(|(_, color)| *color == Color::Dark)
        .map(|(position, _)| position);
    Ok((dark_squares.collect(), side))
}
