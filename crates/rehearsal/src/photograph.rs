//! Simulates a chair's photograph: the printed sheet with a report's figures, lying on a table. Poppler does all work
//! on pixels.

use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;
use std::process::Command;

use caucus::{Cell, Unit, UnitId, Worksheet};
use cluster_client::{CliResult, Exit, OrFail};
use pdf_writer::{Content, Name, Pdf, Rect, Ref};
use print::pdf;
use print::pdf::{Paper, ReportingSheet};
use receipt::Election;
use receipt::leaf::{Evidence, MediaType};
use tlog::sha256;

pub(crate) const JPEG: &str = "image/jpeg";

/// The pixels of a sheet at 100 dpi.
const PAGE_PX: (i16, i16) = (850, 1100);

/// The sides of a photograph in pixels. A sheet fits if it is tilted up to 15°.
const SHORT_SIDE: f32 = 1120.0;
const LONG_SIDE: f32 = 1300.0;

/// The darkest and the lightest red, green and blue under a lamp.
const LAMP_RANGES: [f32; 6] = [0.08, 0.95, 0.08, 0.93, 0.08, 0.87];

/// Whether this machine has the programs of Poppler.
pub fn can_photograph() -> bool {
    ["pdftoppm", "pdftocairo"]
        .iter()
        .all(|program| Command::new(program).arg("-v").output().is_ok())
}

/// The files of each unit's photographs.
#[derive(Debug, Default)]
pub struct Album(pub BTreeMap<UnitId, Vec<PathBuf>>);

impl Album {
    pub(crate) fn read(&self, unit: &UnitId) -> CliResult<Vec<Vec<u8>>> {
        let files = self.0.get(unit).into_iter().flatten();
        files
            .map(std::fs::read)
            .collect::<io::Result<_>>()
            .or_fail(Exit::Failed, "cannot read a photograph")
    }

    /// The lines by which a report names them, so that reviewers see them at once.
    pub(crate) fn evidence(&self, unit: &UnitId) -> CliResult<Vec<Evidence>> {
        let files = self.read(unit)?.into_iter().filter_map(|picture| {
            Some(Evidence {
                hash: sha256(&picture),
                media_type: MediaType::parse(JPEG)?,
                byte_count: picture.len().try_into().ok()?,
            })
        });
        let mut evidence: Vec<Evidence> = files.collect();
        evidence.sort_by_key(|it| tlog::b64::encode_hash(&it.hash));
        Ok(evidence)
    }
}

/// A JPEG of each page of a unit's sheet, turned clockwise by `degrees`. Without a unit, the sheet is a spare.
pub fn photograph(
    election: &Election,
    unit: Option<&Unit>,
    figures: &Worksheet,
    blotted_cell: Option<&Cell>,
    degrees: i16,
) -> io::Result<Vec<Vec<u8>>> {
    let sheet = ReportingSheet {
        unit,
        county: unit.and_then(|it| election.latest_version().roster().county_of(it)),
        figures: Some(figures),
        blotted_cell,
        site_url: None,
    };
    let sheet_pdf = pdf::sheets(Paper::Letter, election, &[sheet]).map_err(io::Error::other)?;
    let header = format!("P6\n{} {}\n255\n", PAGE_PX.0, PAGE_PX.1);
    let pages = (1..=sheet_pdf.page_count).map(|number| {
        let arguments = ["-f", &number.to_string(), "-r", "100", "-"];
        let page = run_poppler("pdftoppm", &arguments, &sheet_pdf.pdf)?;
        let pixels = page.strip_prefix(header.as_bytes());
        let pixels = pixels
            .ok_or_else(|| io::Error::other("`pdftoppm` has drawn a page of another size"))?;
        let scene = table_scene(pixels, degrees);
        // Unlike `pdftoppm`, this program smooths a picture that it turns.
        run_poppler("pdftocairo", &["-jpeg", "-r", "72", "-", "-"], &scene)
    });
    pages.collect()
}

/// Draws one page of a PDF.
fn run_poppler(program: &str, arguments: &[&str], pdf: &[u8]) -> io::Result<Vec<u8>> {
    let file = tempfile::NamedTempFile::new()?;
    std::fs::write(&file, pdf)?;
    let output = Command::new(program)
        .arg("-singlefile")
        .args(arguments)
        .stdin(file.reopen()?)
        .output()?;
    if !output.status.success() {
        let stderr = String::from_utf8_lossy(&output.stderr);
        let what = format!("`{program}` has failed: {}", stderr.trim());
        return Err(io::Error::other(what));
    }
    Ok(output.stdout)
}

/// A PDF of a brown table with the turned sheet in its middle. One point is one pixel.
fn table_scene(pixels: &[u8], degrees: i16) -> Vec<u8> {
    let (sin, cos) = f32::from(degrees).to_radians().sin_cos();
    let (width, height) = if sin.abs() > cos.abs() {
        (LONG_SIDE, SHORT_SIDE)
    } else {
        (SHORT_SIDE, LONG_SIDE)
    };
    let page_w = f32::from(PAGE_PX.0);
    let page_h = f32::from(PAGE_PX.1);
    let name = Name(b"Sheet");
    let mut scene = Content::new();
    scene
        .set_fill_rgb(0.41, 0.32, 0.24)
        .rect(0.0, 0.0, width, height)
        .fill_nonzero()
        .transform([cos, -sin, sin, cos, width / 2.0, height / 2.0])
        .transform([page_w, 0.0, 0.0, page_h, -page_w / 2.0, -page_h / 2.0])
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
        .width(PAGE_PX.0.into())
        .height(PAGE_PX.1.into())
        .bits_per_component(8)
        .decode(LAMP_RANGES)
        .interpolate(true)
        .color_space()
        .device_rgb();
    pdf.finish()
}
