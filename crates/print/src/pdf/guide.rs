//! Guides: one page of instructions for people who are in a hurry.

use qrcode::types::QrResult;

use crate::pdf::drawing::Drawing;
use crate::pdf::fonts::{Fonts, Typeface};
use crate::pdf::page::{MARGIN, Page};
use crate::pdf::{PageContent, Paper};

/// The tasks of one role on caucus night, on one page in one language.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Guide {
    /// Text in the largest type at the top, such as `REHEARSAL`. Empty for the real night.
    pub banner: String,
    pub title: String,
    /// The election, addresses and telephone numbers.
    pub details: Vec<(String, String)>,
    /// The instructions, in the order in which people need them.
    pub sections: Vec<GuideSection>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GuideSection {
    pub title: String,
    /// Steps or answers, each with a number or a word in front of it.
    pub items: Vec<(String, String)>,
}

/// The largest type size of the text. A longer guide gets a smaller one, so that it fits on one
/// page.
const MAX_TYPE_SIZE: f32 = 12.5;

/// The smallest type size that people can read at arm's length.
const MIN_TYPE_SIZE: f32 = 8.0;

impl PageContent for Guide {
    fn texts_to_check(&self) -> Vec<&str> {
        let details = self.details.iter();
        let items = self.sections.iter().flat_map(|section| &section.items);
        let pairs = details.chain(items).flat_map(|(name, text)| [name, text]);
        let titles = self.sections.iter().map(|section| &section.title);
        let texts = [&self.banner, &self.title].into_iter().chain(pairs);
        texts.chain(titles).map(String::as_str).collect()
    }

    fn draw(&self, paper: Paper, fonts: &mut Fonts) -> QrResult<Drawing> {
        let mut size = MAX_TYPE_SIZE;
        loop {
            let mut page = Page::new(paper, fonts);
            self.write(&mut page, size);
            if page.y >= MARGIN || size <= MIN_TYPE_SIZE {
                return Ok(page.drawing);
            }
            size -= 0.5;
        }
    }
}

impl Guide {
    fn write(&self, page: &mut Page<'_>, size: f32) {
        if !self.banner.is_empty() {
            page.paragraph(Typeface::Bold, 2.0 * size, 0.0, &self.banner);
        }
        page.paragraph(Typeface::Bold, 1.7 * size, 0.0, &self.title);
        page.y -= 0.5 * size;
        for (name, value) in &self.details {
            page.paragraph(Typeface::Bold, 1.1 * size, 0.0, &format!("{name}: {value}"));
        }
        for section in &self.sections {
            page.y -= size;
            page.paragraph(Typeface::Bold, 1.2 * size, 0.0, &section.title);
            for (name, text) in &section.items {
                page.y -= 0.3 * size;
                let is_number = name.chars().all(|ch| ch.is_ascii_digit());
                if is_number {
                    let top = page.y;
                    page.line(Typeface::Bold, size, MARGIN, name);
                    page.y = top;
                } else {
                    page.paragraph(Typeface::Bold, size, 0.0, name);
                }
                page.paragraph(Typeface::Plain, size, 1.8 * size, text);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pdf::tests::pdf_operators;

    fn guide(steps: usize) -> Guide {
        let step = |number: usize| (number.to_string(), "Copy the numbers. ".repeat(6));
        Guide {
            title: "How to report".to_owned(),
            sections: vec![GuideSection {
                title: "Report".to_owned(),
                items: (1..=steps).map(step).collect(),
            }],
            ..Guide::default()
        }
    }

    /// Every line is above the lower margin.
    #[test]
    fn a_long_guide_stays_on_its_page() {
        for steps in [3, 20, 35] {
            let text = pdf_operators(Paper::Letter, &guide(steps));
            let heights = text.lines().filter_map(|line| {
                let coordinates = line.strip_suffix(" Td")?;
                coordinates.split(' ').next_back()?.parse::<f32>().ok()
            });
            let lowest = heights.fold(f32::MAX, f32::min);
            assert!((MARGIN..800.0).contains(&lowest), "{steps}: {lowest}");
        }
    }
}
