//! The parts of a sheet above and below its figures: the heading, the footnotes, the receipt's code, the signatures
//! and the stub.

use caucus::{AwardRules, Unit, UnitKind};

use super::canvas::{Canvas, GREY, fit_text};
use super::layout::{
    BODY_BOTTOM, MAX_FOOTNOTES_HEIGHT, QR_AREA, Rect, SIGNATURES_TOP, TIEBREAK_HEIGHT, WIDTH,
    len_u16,
};
use super::words::{self, printable_name};
use super::{SheetPage, banner};
use crate::pdf::fonts::{Fonts, Typeface};

/// The type size of instructions.
const SMALL_TYPE: f32 = 8.0;

/// The distance from a mark's centre to anything beside it.
const CORNER_CLEARANCE: f32 = 22.0;

/// The symbols in each group of a receipt's code.
const RECEIPT_CHUNKS: [u16; 5] = [4, 4, 4, 4, 2];

const STUB_WIDTH: f32 = 284.0;

pub(super) fn footnotes_height(fonts: &Fonts, footnotes: &[String]) -> u16 {
    let area = Rect::full_width(0, u16::MAX);
    let (_, lines) = fit_text(fonts, SMALL_TYPE, area, &footnotes.join("\n"));
    len_u16(&lines)
        .saturating_add(1)
        .saturating_mul(10)
        .min(MAX_FOOTNOTES_HEIGHT)
}

impl SheetPage<'_> {
    pub(super) fn draw_heading(&self, canvas: &mut Canvas<'_>) {
        let banner = banner(self.election);
        let grid = self.grid;
        let subtitle = format!(
            "Reporting sheet / Hoja de resultados   ·   Page / Página {}/{}",
            grid.page, grid.page_count
        );
        let next_to_corner = |y, height| heading_line(y, height).split_left(CORNER_CLEARANCE).1;
        if banner.is_empty() {
            canvas.text(Typeface::Bold, 11.0, next_to_corner(-9.0, 18.0), &subtitle);
        } else {
            canvas.text(Typeface::Bold, 15.0, next_to_corner(-9.0, 18.5), &banner);
            canvas.text(Typeface::Plain, 9.0, next_to_corner(9.0, 12.0), &subtitle);
        }
        let election_id = self.election.id().as_str();
        let title = printable_name(canvas.fonts, self.rules.title(), election_id);
        canvas.text(Typeface::Plain, 12.0, heading_line(23.0, 19.0), &title);
        if let Some(unit) = self.sheet.unit {
            self.draw_unit(canvas, unit);
        } else {
            let line = heading_line(46.0, 19.0);
            draw_field(canvas, line, 100.0, "Precinct / Precinto");
            draw_field(canvas, heading_line(68.0, 19.0), 100.0, "County / Condado");
            let all_rules = self.election.latest_version().rules();
            if all_rules.sheets().next().is_some() {
                let line = heading_line(89.0, 20.0);
                canvas.text(Typeface::Bold, SMALL_TYPE, line, words::SPARE_SHEET_WARNING);
            }
        }
        if self.rules.award().is_some() {
            let line = heading_line(89.0, 18.0);
            let label = "Delegates to elect / Delegados por elegir";
            match self.sheet.unit.and_then(Unit::delegates_or_voters) {
                Some(delegates) => {
                    canvas.text(Typeface::Bold, 11.0, line, &format!("{label}: {delegates}"));
                }
                None => draw_field(canvas, line, 210.0, label),
            }
        }
        let line = heading_line(110.0, 21.0);
        canvas.text(Typeface::Plain, SMALL_TYPE, line, words::HOW_TO_FILL);
    }

    fn draw_unit(&self, canvas: &mut Canvas<'_>, unit: &Unit) {
        let name = printable_name(canvas.fonts, &unit.name, unit.id.as_str());
        canvas.text(Typeface::Bold, 22.0, heading_line(42.0, 29.0), &name);
        let (label, area_name) = match &unit.kind {
            UnitKind::Precinct { .. } => (
                "County / Condado",
                self.sheet.county.map(|it| (&it.name, it.id.as_str())),
            ),
            UnitKind::Satellite { pool } => (
                "Satellite / Satélite",
                self.rules.pool(pool).map(|it| (&it.name, it.id.as_str())),
            ),
        };
        let area_name = area_name.map(|(name, id)| printable_name(canvas.fonts, name, id));
        let area = area_name.map(|name| format!("{label}: {name}   ·   "));
        let location = format!("{}ID: {}", area.unwrap_or_default(), unit.id);
        canvas.text(Typeface::Plain, 11.0, heading_line(71.0, 18.0), &location);
    }

    pub(super) fn draw_foot(&self, canvas: &mut Canvas<'_>) {
        let last_line = Rect::full_width(BODY_BOTTOM + 6, 24);
        if self.grid.is_last_page() {
            let height = footnotes_height(canvas.fonts, &self.footnotes);
            let (footnotes, rest) = self.grid.below_totals().split_top(height.into());
            let text = self.footnotes.join("\n");
            canvas.text(Typeface::Plain, SMALL_TYPE, footnotes, &text);
            if let Some(award) = self.rules.award() {
                let (line, _) = rest.split_top(TIEBREAK_HEIGHT.into());
                draw_tiebreak(canvas, line.inset(0.0, 2.0), award);
            }
            draw_receipt(canvas, last_line);
        } else {
            let text = words::CONTINUES_ON_NEXT_PAGE;
            canvas.text(Typeface::Bold, 9.0, last_line, text);
        }
        let (officer_boxes, rest) =
            Rect::new(0.0, SIGNATURES_TOP + 1.0, WIDTH.into(), 107.0).split_top(40.0);
        let mut observer_box = rest.inset(CORNER_CLEARANCE, 3.0);
        if self.grid.is_last_page() {
            let stub;
            (observer_box, stub) = observer_box.split_left(observer_box.width - STUB_WIDTH);
            self.draw_stub(canvas, stub.split_left(6.0).1);
        }
        draw_signatures(canvas, officer_boxes.columns(2).chain([observer_box]));
    }

    /// The stub lies between the lower marks, so that a sheet without it can still be photographed.
    fn draw_stub(&self, canvas: &mut Canvas<'_>, area: Rect) {
        canvas.draw_cutting_line(area);
        let (advice, rest) = area.inset(5.0, 2.0).split_top(22.0);
        let (address, code) = rest.split_top(14.0);
        let instructions = words::STUB_INSTRUCTIONS;
        canvas.text(Typeface::Plain, SMALL_TYPE, advice, instructions);
        let check_text = match self.sheet.site_url {
            Some(url) => format!("{url}/check"),
            None => words::CHECK_WITHOUT_HOST.to_owned(),
        };
        canvas.text(Typeface::Bold, 10.0, address, &check_text);
        draw_code_boxes(canvas, code.inset(0.0, 2.0), 14.0, 4.0);
    }
}

/// A line between the left edge and the white space around the code.
fn heading_line(y: f32, height: f32) -> Rect {
    Rect::new(0.0, y, QR_AREA.x - 16.0, height)
}

fn draw_field(canvas: &mut Canvas<'_>, area: Rect, label_width: f32, label: &str) {
    let (left, line) = area.split_left(label_width);
    let is_two_lines = label.contains('\n');
    let size = if is_two_lines { SMALL_TYPE } else { 10.0 };
    canvas.text(Typeface::Plain, size, left, label);
    canvas.underline(GREY, line.inset(4.0, 0.0));
}

fn draw_tiebreak(canvas: &mut Canvas<'_>, area: Rect, award: &AwardRules) {
    let (tied_field, rest) = area.split_left(260.0);
    let label = "Game of chance between\nSorteo entre";
    draw_field(canvas, tied_field, 105.0, label);
    let (winner_field, games) = rest.split_left(160.0);
    draw_field(canvas, winner_field, 40.0, "It fell on\nLe tocó a");
    for (game_area, chance) in games.columns(2).zip(award.games_of_chance()) {
        let (tick, name) = game_area.split_left(16.0);
        canvas.draw_boxes([tick.inset(3.0, 7.0)]);
        let label = words::chance_label(*chance);
        canvas.text(Typeface::Plain, SMALL_TYPE, name, label);
    }
}

fn draw_receipt(canvas: &mut Canvas<'_>, area: Rect) {
    let (label, boxes) = area.split_left(164.0);
    let text = "After you report: the receipt's code\nTras reportar: el código del recibo";
    canvas.text(Typeface::Plain, SMALL_TYPE, label, text);
    draw_code_boxes(canvas, boxes, 18.0, 8.0);
}

/// One box of this width for each symbol of a receipt's code, with gaps between the groups.
fn draw_code_boxes(canvas: &mut Canvas<'_>, mut rest: Rect, width: f32, gap: f32) {
    for symbols in RECEIPT_CHUNKS {
        let chunk;
        (chunk, rest) = rest.split_left(width * f32::from(symbols));
        (_, rest) = rest.split_left(gap);
        canvas.draw_boxes(chunk.columns(symbols));
    }
}

fn draw_signatures(canvas: &mut Canvas<'_>, areas: impl Iterator<Item = Rect>) {
    for (area, label) in areas.zip(words::SIGNERS) {
        canvas.draw_boxes([area]);
        let height = if label.contains('\n') { 20.0 } else { 10.0 };
        let (label_area, _) = area.inset(4.0, 2.0).split_top(height);
        canvas.text(Typeface::Plain, 7.5, label_area, label);
    }
}
