//! Simulates a chair's photograph: the printed sheet with a report's figures, lying on a table. Poppler draws the PDF.

use std::process::Command;

use anyhow::{Context, ensure};
use caucus::{UnitId, Worksheet};
use image::codecs::jpeg::JpegEncoder;
use image::{ExtendedColorType, RgbImage};
use pdf::{Paper, ReportingSheet};
use receipt::Election;

const POPPLER: &str = "pdftoppm";

/// The sides of a photograph in pixels. At 100 dpi a sheet has 850 by 1,100, and fits if it is tilted up to 15°.
const SHORT: u16 = 1120;
const LONG: u16 = 1300;

const TABLE: [u8; 3] = [104, 82, 62];

/// What the lamp leaves of red, green and blue, in 256ths.
const LIGHT: [usize; 3] = [244, 238, 224];

/// Whether this machine has the program that draws PDFs.
pub fn can_photograph() -> bool {
    Command::new(POPPLER).arg("-v").output().is_ok()
}

/// A JPEG of the first page of a unit's sheet, turned clockwise by `degrees`. Without a unit, the sheet is a spare.
pub fn photograph(
    election: &Election,
    unit: Option<&UnitId>,
    figures: &Worksheet,
    degrees: i16,
) -> anyhow::Result<Vec<u8>> {
    let roster = election.latest().roster();
    let unit = unit
        .map(|id| roster.unit(id).context("find the sheet's unit"))
        .transpose()?;
    let sheet = ReportingSheet {
        unit,
        county: unit.and_then(|unit| roster.county(&unit.kind.area().parse().ok()?)),
        figures: Some(figures),
    };
    let page = first_page(&pdf::sheets(Paper::Letter, election, &[sheet])?.pdf)?;
    let (sin, cos) = f64::from(degrees).to_radians().sin_cos();
    let (width, height) = if sin.abs() > cos.abs() {
        (LONG, SHORT)
    } else {
        (SHORT, LONG)
    };
    let pixels = on_table(&page, (width, height), (sin, cos));
    let mut jpeg = Vec::new();
    JpegEncoder::new_with_quality(&mut jpeg, 80).encode(
        &pixels,
        width.into(),
        height.into(),
        ExtendedColorType::Rgb8,
    )?;
    Ok(jpeg)
}

fn first_page(pdf: &[u8]) -> anyhow::Result<RgbImage> {
    let file = tempfile::NamedTempFile::new()?;
    std::fs::write(&file, pdf)?;
    let drawn = Command::new(POPPLER)
        .args(["-r", "100", "-singlefile"])
        .arg(file.path())
        .output()
        .context("run `pdftoppm` of the package poppler-utils")?;
    ensure!(
        drawn.status.success(),
        "draw a sheet: {}",
        String::from_utf8_lossy(&drawn.stderr)
    );
    let pixels = drawn.stdout.strip_prefix(b"P6\n850 1100\n255\n");
    pixels
        .and_then(|pixels| RgbImage::from_raw(850, 1100, pixels.to_vec()))
        .context("read the picture of a sheet")
}

/// The pixels of a picture with the turned page in its middle.
#[expect(
    clippy::as_conversions,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    clippy::indexing_slicing,
    reason = "each place is checked to lie on the page; calls would take seconds in this unoptimised crate"
)]
fn on_table(page: &RgbImage, (width, height): (u16, u16), (sin, cos): (f64, f64)) -> Vec<u8> {
    let (right, bottom) = (f64::from(page.width() - 1), f64::from(page.height() - 1));
    let (source, line) = (page.as_raw().as_slice(), 3 * page.width() as usize);
    let mut pixels = TABLE.repeat(usize::from(width) * usize::from(height));
    for (row, target) in (0..height).zip(pixels.chunks_mut(3 * usize::from(width))) {
        let (across, down) = (
            -f64::from(width / 2),
            f64::from(row) - f64::from(height / 2),
        );
        let (mut x, mut y) = (
            right / 2.0 + across * cos + down * sin,
            bottom / 2.0 - across * sin + down * cos,
        );
        for pixel in target.as_chunks_mut::<3>().0 {
            if x >= 0.0 && y >= 0.0 && x < right && y < bottom {
                let corner = y as usize * line + x as usize * 3;
                let (east, south) = ((x * 16.0) as usize % 16, (y * 16.0) as usize % 16);
                let blend = |colour: usize| {
                    let pair = |at: usize| {
                        source[at] as usize * (16 - east) + source[at + 3] as usize * east
                    };
                    let mixed =
                        pair(corner + colour) * (16 - south) + pair(corner + line + colour) * south;
                    ((mixed * LIGHT[colour]) >> 16) as u8
                };
                *pixel = [blend(0), blend(1), blend(2)];
            }
            (x, y) = (x + cos, y - sin);
        }
    }
    pixels
}
