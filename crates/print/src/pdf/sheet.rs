//! The reporting sheet: the form on which a precinct writes and signs its figures. It contains no secret.
//!
//! Programs find the cells in a photograph from four corner marks and a code. `layout.rs` has the places and `qr_code.rs`
//! the code's text. Printed sheets outlive releases, so a change of either needs a new first word in the code.

mod canvas;
mod contests;
mod header_footer;
mod layout;
mod qr_code;
mod table;
mod voting_rules;
mod words;

use caucus::{Cell, County, ElectionRules, Unit, Worksheet};
use qrcode::types::QrResult;
use receipt::{Election, ElectionKind};

use self::canvas::Canvas;
use self::layout::Grid;
use crate::pdf::drawing::Drawing;
use crate::pdf::fonts::Fonts;
use crate::pdf::{Error, PageContent, Paper};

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
    pub blotted_cell: Option<&'s Cell>,
    /// The address of the pages, such as `https://report.example`, for the stub that the chair keeps.
    pub site_url: Option<&'s str>,
}

impl ReportingSheet<'_> {
    /// The rules of each copy. A blank spare is drawn once for each kind of sheet.
    fn rules_of_variants<'r>(
        &self,
        all_rules: &'r ElectionRules,
        sheet_rules: &[&'r ElectionRules],
    ) -> Vec<&'r ElectionRules> {
        if let Some(unit) = self.unit {
            return vec![all_rules.of_unit(unit)];
        }
        if let Some(figures) = self.figures {
            let rules = sheet_rules.iter().find(|it| figures.lists_cells_of(it));
            return vec![rules.copied().unwrap_or(all_rules)];
        }
        if sheet_rules.is_empty() {
            vec![all_rules]
        } else {
            sheet_rules.to_vec()
        }
    }
}

#[derive(Debug)]
pub struct PrintedSheets {
    pub pdf: Vec<u8>,
    /// The number of its pages. A long form takes several for each sheet.
    pub page_count: usize,
}

/// Draws the sheets. In a name with letters that no font has, these become `?`, and the id follows.
///
/// A unit's sheet has only its contests. If precincts have different contests, a spare has those of its figures, and a
/// blank spare is drawn once for each kind of sheet.
pub fn sheets(
    paper: Paper,
    election: &Election,
    sheets: &[ReportingSheet<'_>],
) -> Result<PrintedSheets, Error> {
    let sheet_rules = election.latest_version().rules().sheets();
    let sheet_rules: Vec<&ElectionRules> = sheet_rules.map(|(_, rules)| rules).collect();
    sheets_with_spare_kinds(paper, election, sheets, &sheet_rules)
}

/// Like [`sheets`], with spares of only these kinds of sheets. Without any, a spare has all contests.
pub fn sheets_with_spare_kinds(
    paper: Paper,
    election: &Election,
    sheets: &[ReportingSheet<'_>],
    sheet_rules: &[&ElectionRules],
) -> Result<PrintedSheets, Error> {
    let all_rules = election.latest_version().rules();
    let fonts = Fonts::new();
    let sheets = sheets.iter().flat_map(|&sheet| {
        let variants = sheet.rules_of_variants(all_rules, sheet_rules).into_iter();
        variants.map(move |rules| (sheet, rules))
    });
    let mut pages = Vec::new();
    for (sheet, rules) in sheets {
        let footnotes = words::footnotes(&fonts, rules, sheet.unit);
        let footnotes_height = if rules.has_contests() && footnotes.is_empty() {
            0
        } else {
            header_footer::footnotes_height(&fonts, &footnotes)
        };
        let grids = layout::grids(rules, footnotes_height);
        pages.extend(grids.into_iter().map(|grid| SheetPage {
            election,
            rules,
            sheet,
            footnotes: footnotes.clone(),
            grid,
        }));
    }
    Ok(PrintedSheets {
        pdf: crate::pdf::document(paper, &pages)?,
        page_count: pages.len(),
    })
}

/// The first line of everything that is printed for a rehearsal. Empty for the real night.
pub fn banner(election: &Election) -> String {
    match election.kind() {
        ElectionKind::Rehearsal => "REHEARSAL / ENSAYO".to_owned(),
        ElectionKind::Live => String::new(),
    }
}

struct SheetPage<'s> {
    election: &'s Election,
    rules: &'s ElectionRules,
    sheet: ReportingSheet<'s>,
    /// The sentences under the table of the last page.
    footnotes: Vec<String>,
    grid: Grid,
}

impl PageContent for SheetPage<'_> {
    /// No text is refused, because an election may have candidates whose names no font has.
    fn texts_to_check(&self) -> Vec<&str> {
        Vec::new()
    }

    fn draw(&self, paper: Paper, fonts: &mut Fonts) -> QrResult<Drawing> {
        let mut canvas = Canvas::new(paper, fonts);
        self.draw_marks_and_qr(&mut canvas)?;
        self.draw_heading(&mut canvas);
        canvas.drawing.end_part();
        self.draw_figures(&mut canvas);
        canvas.drawing.end_part();
        self.draw_foot(&mut canvas);
        Ok(canvas.drawing)
    }
}
