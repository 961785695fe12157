//! Breaks the blocks of a statement into lines and pages.

use super::{Block, Column, LabelledRow};
use crate::pdf::Paper;
use crate::pdf::fonts::{Fonts, Typeface};
use crate::pdf::page::{MARGIN, text_width, wrap_lines};

const TITLE: Style = Style::new(Typeface::Bold, 19.0);
const HEADING: Style = Style::new(Typeface::Bold, 12.5);
const TEXT: Style = Style::new(Typeface::Plain, 10.0);
const TABLE_BOLD: Style = Style::new(Typeface::Bold, 8.5);
const CELL: Style = Style::new(Typeface::Plain, 8.5);
const ROW_TITLE: Style = Style::new(Typeface::Bold, 11.5);
const ROW_TEXT: Style = Style::new(Typeface::Plain, 9.0);
const SMALL_PRINT: Style = Style::new(Typeface::Plain, 7.5);

/// The side of the code beside the signatures: 25 mm.
pub(super) const QR_SIDE: f32 = 70.0;

const WRITING_HEIGHT: f32 = 24.0;

/// Space between columns, and below a paragraph.
const GAP: f32 = 6.0;

/// Space between a row's last line and the divider below it.
const PADDING: f32 = 4.0;

/// Space that a heading needs below it: a sentence, a table's header and a row.
const HEADING_SPACE: f32 = 100.0;

/// A row that is higher may continue on the next page.
const MAX_UNBROKEN_HEIGHT: f32 = 250.0;

/// A table with more rows may continue on the next page.
const MAX_UNBROKEN_ROWS: usize = 40;

#[derive(Debug, Clone, Copy)]
pub(super) struct Style {
    pub(super) typeface: Typeface,
    pub(super) size: f32,
}

/// Something to draw at one height of a page.
#[derive(Debug, Clone)]
pub(super) enum Element {
    /// A text, and its distance from the left edge.
    Text(Style, f32, String),
    Divider {
        x: f32,
        width: f32,
    },
    Qr(String),
}

type Line = Vec<Element>;

pub(super) struct Layout {
    fonts: Fonts,
    width: f32,
    top: f32,
    y: f32,
    /// The heading for the next page of the current section.
    continued_heading: Option<String>,
    page: Vec<(f32, Element)>,
    full_pages: Vec<Vec<(f32, Element)>>,
}

impl Layout {
    /// The marks of each page, with their distance from the lower edge.
    pub(super) fn pages(paper: Paper, blocks: &[Block]) -> Vec<Vec<(f32, Element)>> {
        let (width, height) = paper.size();
        let mut layout = Self {
            fonts: Fonts::new(),
            width: width - 2.0 * MARGIN,
            top: height - MARGIN,
            y: height - MARGIN,
            continued_heading: None,
            page: Vec::new(),
            full_pages: Vec::new(),
        };
        for (index, block) in blocks.iter().enumerate() {
            match block {
                Block::Title(text) => {
                    layout.continued_heading = None;
                    if index > 0 {
                        layout.ensure_space(height);
                    }
                    layout.paragraph(TITLE, MARGIN, text);
                }
                Block::Heading(text) => {
                    layout.continued_heading = None;
                    layout.y -= GAP;
                    // People must see what they sign.
                    let has_signatures =
                        matches!(blocks.get(index + 2), Some(Block::Signatures { .. }));
                    layout.ensure_space(
                        HEADING_SPACE + if has_signatures { WRITING_HEIGHT } else { 0.0 },
                    );
                    layout.paragraph(HEADING, MARGIN, text);
                    layout.continued_heading = Some(format!("{text} (continued)"));
                }
                Block::Paragraph(text) => layout.paragraph(TEXT, MARGIN, text),
                Block::SmallPrint(text) => layout.paragraph(SMALL_PRINT, MARGIN, text),
                Block::PageBreak => {
                    layout.continued_heading = None;
                    layout.ensure_space(height);
                }
                Block::LabelledRows(rows) => layout.labelled_rows(rows),
                Block::Table { columns, rows } => {
                    layout.table(columns, rows.iter().map(|it| (false, it)));
                }
                Block::TableWithBold { columns, rows } => {
                    // A heading must not be left alone at the end of its page.
                    let previous = index.checked_sub(1).and_then(|it| blocks.get(it));
                    if !matches!(previous, Some(Block::Heading(_))) {
                        layout.ensure_space_for_table(columns, rows, blocks.get(index + 1));
                    }
                    layout.table(columns, rows.iter().map(|(is_bold, it)| (*is_bold, it)));
                }
                Block::Signatures { qr_text, signers } => layout.signatures(qr_text, signers),
            }
        }
        layout.full_pages.push(layout.page);
        layout.full_pages
    }

    /// Begins a new page if this one has too little space left, and returns whether it did.
    fn ensure_space(&mut self, height: f32) -> bool {
        let is_full = self.y - height < MARGIN;
        if is_full {
            self.full_pages.push(std::mem::take(&mut self.page));
            self.y = self.top;
            if let Some(heading) = self.continued_heading.take() {
                self.paragraph(HEADING, MARGIN, &heading);
                self.continued_heading = Some(heading);
            }
        }
        is_full
    }

    /// Keeps a short table on one page, together with the small print that follows it.
    fn ensure_space_for_table(
        &mut self,
        columns: &[Column],
        rows: &[(bool, Vec<String>)],
        next: Option<&Block>,
    ) {
        if rows.len() > MAX_UNBROKEN_ROWS {
            return;
        }
        let height_of = |cells: &[String]| {
            let lines = self.row_lines(TABLE_BOLD, columns, cells.iter());
            lines.iter().map(|_| CELL.height()).sum::<f32>() + PADDING
        };
        let headings: Vec<String> = columns.iter().map(Column::heading).cloned().collect();
        // Each row asks for the space of a header too.
        let mut height = 2.0 * height_of(&headings) + GAP;
        height += rows.iter().map(|(_, cells)| height_of(cells)).sum::<f32>();
        if let Some(Block::SmallPrint(text)) = next {
            let lines = self.wrap(SMALL_PRINT, self.width, text);
            height += lines.iter().map(|_| SMALL_PRINT.height()).sum::<f32>();
        }
        self.ensure_space(height.min(self.top - MARGIN - HEADING_SPACE));
    }

    fn paragraph(&mut self, style: Style, x: f32, text: &str) {
        for text in self.wrap(style, MARGIN + self.width - x, text) {
            self.ensure_space(style.height());
            self.write_text(style, x, text);
        }
        self.y -= GAP;
    }

    /// A row stays on one page, unless it is too high for that.
    fn labelled_rows(&mut self, rows: &[LabelledRow]) {
        let label_width = self.width * 0.27;
        let body_width = self.width * 0.73;
        let styled_lines =
            |layout: &Self, width, parts: [(Style, &String); 2]| -> Vec<(Style, String)> {
                let lines = |(style, text): (Style, &String)| {
                    let lines = layout.wrap(style, width, text);
                    lines.into_iter().map(move |it| (style, it))
                };
                parts.into_iter().flat_map(lines).collect()
            };
        for row in rows {
            let label = [(ROW_TEXT, &row.label), (SMALL_PRINT, &row.caption)];
            let body = [(ROW_TITLE, &row.title), (ROW_TEXT, &row.text)];
            let left = styled_lines(self, label_width - GAP, label);
            let right = styled_lines(self, body_width, body);
            let [left_height, right_height] =
                [&left, &right].map(|lines| lines.iter().map(|it| it.0.height()).sum::<f32>());
            let prompt_height = if row.handwriting_prompt.is_empty() {
                0.0
            } else {
                WRITING_HEIGHT + SMALL_PRINT.height()
            };
            let height = left_height.max(right_height + prompt_height);
            self.ensure_space(height.min(MAX_UNBROKEN_HEIGHT) + 2.0 * PADDING);
            let top = self.y;
            let page = self.full_pages.len();
            for (style, text) in left {
                self.write_text(style, MARGIN, text);
            }
            let bottom = std::mem::replace(&mut self.y, top);
            for (style, text) in right {
                self.ensure_space(style.height() + prompt_height + PADDING);
                self.write_text(style, MARGIN + label_width, text);
            }
            if !row.handwriting_prompt.is_empty() {
                self.y -= WRITING_HEIGHT - PADDING;
                self.divider(MARGIN + label_width);
                let prompt = row.handwriting_prompt.clone();
                self.write_text(SMALL_PRINT, MARGIN + label_width, prompt);
            }
            if page == self.full_pages.len() {
                self.y = self.y.min(bottom);
            }
            self.divider(MARGIN);
        }
        self.y -= GAP;
    }

    fn table<'r>(
        &mut self,
        columns: &[Column],
        rows: impl Iterator<Item = (bool, &'r Vec<String>)>,
    ) {
        let header = self.row_lines(TABLE_BOLD, columns, columns.iter().map(Column::heading));
        for (index, (is_bold, row)) in rows.enumerate() {
            let lines =
                self.row_lines(if is_bold { TABLE_BOLD } else { CELL }, columns, row.iter());
            let height: f32 = lines.iter().chain(&header).map(|_| CELL.height()).sum();
            if self.ensure_space(height.min(MAX_UNBROKEN_HEIGHT) + 2.0 * PADDING) || index == 0 {
                self.header(&header);
            }
            for line in lines {
                if self.ensure_space(CELL.height() + PADDING) {
                    self.header(&header);
                }
                self.write(CELL, line);
            }
            self.divider(MARGIN);
        }
        self.y -= GAP;
    }

    fn header(&mut self, lines: &[Line]) {
        for line in lines {
            self.write(TABLE_BOLD, line.clone());
        }
        self.divider(MARGIN);
    }

    fn row_lines<'c>(
        &self,
        style: Style,
        columns: &[Column],
        cells: impl Iterator<Item = &'c String>,
    ) -> Vec<Line> {
        let base_width =
            (self.width + GAP) / columns.iter().map(Column::relative_width).sum::<f32>();
        let mut lines = Vec::<Line>::new();
        let mut left = MARGIN;
        for (column, cell) in columns.iter().zip(cells) {
            let width = base_width * column.relative_width() - GAP;
            // A word that is a little too wide gets smaller type, and stays whole.
            let widest = cell
                .split_whitespace()
                .map(|it| text_width(&self.fonts, it))
                .fold(1.0, f32::max);
            let size = Some((width - 0.01) / widest)
                .filter(|it| (0.7 * style.size..style.size).contains(it));
            let style = Style::new(style.typeface, size.unwrap_or(style.size));
            let texts = self.wrap(style, width, cell);
            lines.resize(lines.len().max(texts.len()), Line::new());
            for (line, text) in lines.iter_mut().zip(texts) {
                let indent = match column {
                    Column::Text(..) => 0.0,
                    Column::Numbers(_) => width - style.size * self.exact_width(&text),
                };
                line.push(Element::Text(style, left + indent, text));
            }
            left += width + GAP;
        }
        lines
    }

    /// The width of a text, exact for numbers, so that their digits stand below each other.
    fn exact_width(&self, text: &str) -> f32 {
        let widths = text.chars().map(|character| match character {
            '0'..='9' => Some(0.556),
            '.' | ',' => Some(0.278),
            '%' => Some(0.889),
            _ => None,
        });
        let width: Option<f32> = widths.sum();
        width.unwrap_or_else(|| text_width(&self.fonts, text))
    }

    fn signatures(&mut self, qr_text: &str, signers: &[String]) {
        const QUIET_ZONE: f32 = 12.0;
        self.ensure_space(QR_SIDE + QUIET_ZONE);
        self.y -= QUIET_ZONE - GAP;
        self.page.push((self.y, Element::Qr(qr_text.to_owned())));
        let mut bottom = self.y - QR_SIDE - QUIET_ZONE;
        let left = MARGIN + QR_SIDE + 2.0 * QUIET_ZONE;
        let width = (MARGIN + self.width - left - 2.0 * QUIET_ZONE) / 2.0;
        let right = left + width + 2.0 * QUIET_ZONE;
        for pair in signers.chunks(2) {
            let line_y = self.y - 1.5 * WRITING_HEIGHT;
            for (x, signer) in [left, right].into_iter().zip(pair) {
                self.y = line_y;
                self.page.push((line_y, Element::Divider { x, width }));
                for text in self.wrap(SMALL_PRINT, width, signer) {
                    self.write_text(SMALL_PRINT, x, text);
                }
                bottom = bottom.min(self.y);
            }
        }
        self.y = bottom;
    }

    fn write_text(&mut self, style: Style, x: f32, text: String) {
        self.write(style, vec![Element::Text(style, x, text)]);
    }

    fn write(&mut self, style: Style, line: Line) {
        self.y -= style.height();
        self.page
            .extend(line.into_iter().map(|element| (self.y, element)));
    }

    fn divider(&mut self, x: f32) {
        self.y -= PADDING;
        let width = MARGIN + self.width - x;
        self.page.push((self.y, Element::Divider { x, width }));
    }

    /// Breaks a text between words, and inside words that are longer than a line.
    fn wrap(&self, style: Style, width: f32, text: &str) -> Vec<String> {
        let width = width / style.size;
        let paragraphs = text.lines().map(|line| self.printable(line));
        let mut lines = Vec::new();
        for mut line in paragraphs.flat_map(|text| wrap_lines(&self.fonts, &text, width)) {
            while !line.is_empty() {
                let mut rest = String::new();
                while line.chars().nth(1).is_some()
                    && text_width(&self.fonts, &line) > width
                    && let Some(last) = line.pop()
                {
                    rest.insert(0, last);
                }
                lines.push(std::mem::replace(&mut line, rest));
            }
        }
        lines
    }

    fn printable(&self, text: &str) -> String {
        let missing = self.fonts.missing_letters(text).into_iter();
        missing.fold(text.to_owned(), |text, character| {
            text.replace(character, &format!("[U+{:04X}]", u32::from(character)))
        })
    }
}

impl Style {
    const fn new(typeface: Typeface, size: f32) -> Self {
        Self { typeface, size }
    }

    fn height(self) -> f32 {
        self.size * 1.25
    }
}

impl Column {
    const fn heading(&self) -> &String {
        match self {
            Self::Text(heading, _) | Self::Numbers(heading) => heading,
        }
    }

    fn relative_width(&self) -> f32 {
        match self {
            Self::Text(_, relative_width) => f32::from(*relative_width),
            Self::Numbers(_) => 1.0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The texts of each page. Each must be inside the margins.
    fn texts(blocks: &[Block]) -> Vec<Vec<String>> {
        let fonts = Fonts::new();
        let text = |(y, element): (f32, Element)| {
            assert!(y >= MARGIN, "{element:?}");
            let Element::Text(style, x, text) = element else {
                return None;
            };
            let right = x + style.size * text_width(&fonts, &text);
            assert!(right <= Paper::A4.size().0 - MARGIN + 0.1, "{text}");
            Some(text)
        };
        let pages = Layout::pages(Paper::A4, blocks).into_iter();
        pages
            .map(|page| page.into_iter().filter_map(text).collect())
            .collect()
    }

    #[test]
    fn table_continues_row_higher_than_page_under_its_header() {
        let long = format!("{}{}", "W".repeat(200), "\nW".repeat(150));
        let pages = texts(&[Block::Table {
            columns: vec![Column::Text("Reason".to_owned(), 1)],
            rows: vec![vec![long], vec!["W".to_owned()]],
        }]);
        assert_eq!(pages.len(), 3);
        assert!(pages.iter().all(|page| page[0] == "Reason"));
        assert_eq!(pages.concat().concat().matches('W').count(), 351);
    }

    #[test]
    fn pages_repeat_heading_until_its_section_ends() {
        let table = Block::Table {
            columns: vec![Column::Text("Candidate".to_owned(), 1)],
            rows: vec![vec!["Ash".to_owned()]; 60],
        };
        let heading = Block::Heading("Governor".to_owned());
        let title = Block::Title("Annex".to_owned());
        let pages = texts(&[heading, table.clone(), title, table]);
        let tops: Vec<&str> = pages.iter().map(|page| page[0].as_str()).collect();
        assert_eq!(
            tops,
            ["Governor", "Governor (continued)", "Annex", "Candidate"]
        );
    }

    #[test]
    fn pages_keep_short_table_together_with_its_notes() {
        let table = Block::TableWithBold {
            columns: vec![Column::Text("District".to_owned(), 1)],
            rows: vec![(false, vec!["Ash".to_owned()]); 12],
        };
        let part = [table, Block::SmallPrint("Notes".to_owned())];
        let blocks: Vec<Block> = part.iter().cycle().take(24).cloned().collect();
        let pages = texts(&blocks);
        assert!(pages.len() > 1);
        let whole_part = format!("District{}Notes", "Ash".repeat(12));
        for page in pages {
            assert_eq!(page.concat().replace(&whole_part, ""), "");
        }
    }

    #[test]
    fn paragraph_prints_number_of_missing_letter() {
        let pages = texts(&[Block::Paragraph("Nguyễn 李".to_owned())]);
        assert_eq!(pages, [["Nguyễn [U+674E]"]]);
    }
}
