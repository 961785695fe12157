//! Simulates a chair's photograph: the printed sheet with a report's figures, lying on a table. Poppler does all work
//! on pixels, which would take a second for each picture in this unoptimised crate.

use std::process::Command;

use anyhow::{Context, ensure};
use caucus::{UnitId, Worksheet};
use pdf::{Paper, ReportingSheet};
use pdf_writer::{Content, Name, Pdf, Rect, Ref};
use receipt::Election;

/// The pixels of a sheet at 100 dpi.
const PAGE: (i16, i16) = (850, 1100);

/// The sides of a photograph in pixels. A sheet fits if it is tilted up to 15°.
const SHORT: f32 = 1120.0;
const LONG: f32 = 1300.0;

/// The darkest and the lightest red, green and blue under a lamp.
const LIGHT: [f32; 6] = [0.08, 0.95, 0.08, 0.93, 0.08, 0.87];

/// Whether this machine has the program that draws PDFs.
pub fn can_photograph() -> bool {
    Command::new("pdftoppm").arg("-v").output().is_ok()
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
    let printed = pdf::sheets(Paper::Letter, election, &[sheet])?;
    let page = poppler("pdftoppm", &["-r", "100", "-"], &printed.pdf)?;
    let header = format!("P6\n{} {}\n255\n", PAGE.0, PAGE.1);
    let pixels = page
        .strip_prefix(header.as_bytes())
        .context("read the picture of a sheet")?;
    // Unlike `pdftoppm`, this program smooths a picture that it turns.
    poppler(
        "pdftocairo",
        &["-jpeg", "-r", "72", "-", "-"],
        &on_table(pixels, degrees),
    )
}

/// Draws the first page of a PDF.
fn poppler(program: &str, arguments: &[&str], pdf: &[u8]) -> anyhow::Result<Vec<u8>> {
    let file = tempfile::NamedTempFile::new()?;
    std::fs::write(&file, pdf)?;
    let drawn = Command::new(program)
        .arg("-singlefile")
        .args(arguments)
        .stdin(file.reopen()?)
        .output()
        .with_context(|| format!("run `{program}` of the package poppler-utils"))?;
    ensure!(
        drawn.status.success(),
        "draw a sheet: {}",
        String::from_utf8_lossy(&drawn.stderr)
    );
    Ok(drawn.stdout)
}

/// A PDF of a brown table with the turned sheet in its middle. One point is one pixel.
fn on_table(pixels: &[u8], degrees: i16) -> Vec<u8> {
    let (sin, cos) = f32::from(degrees).to_radians().sin_cos();
    let (width, height) = if sin.abs() > cos.abs() {
        (LONG, SHORT)
    } else {
        (SHORT, LONG)
    };
    let (across, down, name) = (f32::from(PAGE.0), f32::from(PAGE.1), Name(b"Sheet"));
    let mut scene = Content::new();
    scene
        .set_fill_rgb(0.41, 0.32, 0.24)
        .rect(0.0, 0.0, width, height)
        .fill_nonzero()
        .transform([cos, -sin, sin, cos, width / 2.0, height / 2.0])
        .transform([across, 0.0, 0.0, down, -across / 2.0, -down / 2.0])
        .x_object(name);
    let [catalog, pages, page, content, sheet] = [1, 2, 3, 4, 5].map(Ref::new);
    let mut pdf = Pdf::new();
    pdf.catalog(catalog).pages(pages);
    pdf.pages(pages).kids([page]).count(1);
    pdf.page(page)
        .parent(pages)
        .media_box(Rect::new(0.0, 0.0, width, height))
        .contents(content)
        .resources()
        .x_objects()
        .pair(name, sheet);
    pdf.stream(content, &scene.finish());
    pdf.image_xobject(sheet, pixels)
        .width(PAGE.0.into())
        .height(PAGE.1.into())
        .bits_per_component(8)
        .decode(LIGHT)
        .interpolate(true)
        .color_space()
        .device_rgb();
    pdf.finish()
}
