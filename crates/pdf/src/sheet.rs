//! The reporting sheet: the form on which a precinct writes and signs its figures. It contains no secret.
//!
//! Programs find the cells in a photograph from four corner marks and a code. `layout.rs` has the places and `code.rs`
//! the code's text. Printed sheets outlive releases, so a change of either needs a new first word in the code.

mod canvas;
mod code;
mod frame;
mod layout;
mod table;
mod words;

use caucus::{Cell, County, Kind, Rules, Unit, Worksheet};
use receipt::{Election, ElectionKind};

use self::canvas::Canvas;
use self::layout::Grid;
use crate::fonts::Fonts;
use crate::qr::TooLarge;
use crate::{Error, Paper, Sheet};

/// The sheet of one unit. The default is a blank spare.
#[derive(Debug, Clone, Copy, Default)]
pub struct ReportingSheet<'s> {
    /// The unit. A spare has lines to write it on.
    pub unit: Option<&'s Unit>,
    /// The county to name in the heading.
    pub county: Option<&'s County>,
    /// Figures to write into the boxes, for an example.
    pub figures: Option<&'s Worksheet>,
    /// A candidate's cell that an ink blot covers, for a drill. The total of its column stays empty.
    pub blot: Option<&'s Cell>,
}

/// Reporting sheets as one file.
#[derive(Debug)]
pub struct PrintedSheets {
    /// The file.
    pub pdf: Vec<u8>,
    /// The number of its pages. A long form takes several for each sheet.
    pub pages: usize,
}

/// Draws the sheets. In a name with letters that no font has, these become `?`, and the id follows.
pub fn sheets(
    paper: Paper,
    election: &Election,
    sheets: &[ReportingSheet<'_>],
) -> Result<PrintedSheets, Error> {
    let (rules, fonts) = (election.latest().rules(), Fonts::new());
    let mut pages = Vec::new();
    for &sheet in sheets {
        let notes = words::notes(&fonts, rules, sheet.unit);
        let grids = layout::grids(rules, frame::notes_height(&fonts, &notes));
        pages.extend(grids.into_iter().map(|grid| SheetPage {
            election,
            rules,
            sheet,
            notes: notes.clone(),
            grid,
        }));
    }
    Ok(PrintedSheets {
        pdf: crate::document(paper, &pages)?,
        pages: pages.len(),
    })
}

/// The first line of everything that is printed for a rehearsal. Empty for the real night.
pub fn banner(election: &Election) -> String {
    match election.kind() {
        ElectionKind::Rehearsal => "REHEARSAL / ENSAYO".to_owned(),
        ElectionKind::Live => String::new(),
    }
}

/// One page of a sheet.
struct SheetPage<'s> {
    election: &'s Election,
    rules: &'s Rules,
    sheet: ReportingSheet<'s>,
    /// The sentences under the table of the last page.
    notes: Vec<String>,
    grid: Grid,
}

impl Sheet for SheetPage<'_> {
    /// No text is refused, because an election may have candidates whose names no font has.
    fn texts(&self) -> Vec<&str> {
        Vec::new()
    }

    fn draw(&self, paper: Paper, fonts: &mut Fonts) -> Result<Vec<u8>, TooLarge> {
        let mut canvas = Canvas::new(paper, fonts);
        self.draw_code(&mut canvas)?;
        self.draw_heading(&mut canvas);
        self.draw_figures(&mut canvas);
        self.draw_foot(&mut canvas);
        Ok(canvas.finish())
    }
}

/// The delegates or the voters of a unit, if the roster has them.
fn roster_size(unit: Option<&Unit>) -> Option<u64> {
    match unit?.kind {
        Kind::Precinct { size, .. } => size,
        Kind::Satellite { .. } => None,
    }
}
