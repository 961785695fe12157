//! The fonts of a sheet. Text that Windows-1252 can encode is set in the standard fonts of every PDF viewer.
//! Names with other letters are set in Noto Sans, and the file contains only the glyphs that it needs.

use std::collections::BTreeMap;

use files::text::to_windows_1252;
use pdf_writer::types::{CidFontType, FontFlags, SystemInfo, UnicodeCmap};
use pdf_writer::{Content, Name, Pdf, Rect, Ref, Str};
use subsetter::GlyphRemapper;
use ttf_parser::{Face, GlyphId};

use crate::pdf::Error;

const REGULAR_TTF: &[u8] = include_bytes!("../../fonts/NotoSans-Regular.ttf");
const BOLD_TTF: &[u8] = include_bytes!("../../fonts/NotoSans-Bold.ttf");

/// The encoding of an embedded font: a character's code is the number of its glyph.
const IDENTITY: SystemInfo<'static> = SystemInfo {
    registry: Str(b"Adobe"),
    ordering: Str(b"Identity"),
    supplement: 0,
};

const STANDARD_FONTS: [(Typeface, &str); 3] = [
    (Typeface::Plain, "Helvetica"),
    (Typeface::Bold, "Helvetica-Bold"),
    (Typeface::Monospace, "Courier-Bold"),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Typeface {
    /// Helvetica.
    Plain,
    Bold,
    /// Courier, for texts that people type.
    Monospace,
}

impl Typeface {
    const fn name(self) -> Name<'static> {
        Name(match self {
            Self::Plain => b"P",
            Self::Bold => b"B",
            Self::Monospace => b"T",
        })
    }
}

/// Noto Sans, regular and bold, with the glyphs that were used.
pub(crate) struct Fonts {
    regular: EmbeddedFont,
    bold: EmbeddedFont,
}

impl Fonts {
    pub(crate) fn new() -> Self {
        Self {
            regular: EmbeddedFont::new(b"N", b"NotoSans", REGULAR_TTF),
            bold: EmbeddedFont::new(b"M", b"NotoSans-Bold", BOLD_TTF),
        }
    }

    pub(crate) fn missing_letters(&self, text: &str) -> Vec<char> {
        if fits_standard_fonts(text) {
            return Vec::new();
        }
        let mut missing: Vec<char> = text.chars().collect();
        missing.retain(|character| self.regular.glyph(*character).is_none());
        missing.sort_unstable();
        missing.dedup();
        missing
    }

    /// Writes a text from this point on. Characters that no font has are omitted, but such texts were refused before.
    pub(crate) fn write_text(
        &mut self,
        page: &mut Content,
        typeface: Typeface,
        size: f32,
        (x, y): (f32, f32),
        text: &str,
    ) {
        let (font, bytes) = match (to_windows_1252(text), typeface) {
            (Some(bytes), _) => (typeface.name(), bytes),
            (None, Typeface::Plain) => (self.regular.name, self.regular.encode(text)),
            (None, Typeface::Bold | Typeface::Monospace) => {
                (self.bold.name, self.bold.encode(text))
            }
        };
        page.begin_text()
            .set_font(font, size)
            .next_line(x, y)
            .show(Str(&bytes))
            .end_text();
    }

    /// The width of a text relative to the height of its type, if it needs an embedded font.
    pub(crate) fn width(&self, text: &str) -> Option<f32> {
        if fits_standard_fonts(text) {
            return None;
        }
        // The bold font is the wider one.
        let widths = text.chars().filter_map(|character| {
            let glyph = self.bold.glyph(character)?;
            Some(self.bold.width(glyph) / 1_000.0)
        });
        Some(widths.sum())
    }

    /// Writes the standard fonts, and the embedded ones that were used. Returns the name and the id of each.
    pub(crate) fn write(
        &self,
        pdf: &mut Pdf,
        next_id: &mut Ref,
    ) -> Result<Vec<(Name<'_>, Ref)>, Error> {
        let mut ids = Vec::new();
        for (typeface, base) in STANDARD_FONTS {
            let id = next_id.bump();
            pdf.type1_font(id)
                .base_font(Name(base.as_bytes()))
                .encoding_predefined(Name(b"WinAnsiEncoding"));
            ids.push((typeface.name(), id));
        }
        for font in [&self.regular, &self.bold] {
            if !font.characters.is_empty() {
                ids.push((font.name, font.write(pdf, next_id).ok_or(Error::Font)?));
            }
        }
        Ok(ids)
    }
}

/// Whether the standard fonts have all letters of a text. Wrapping asks this for every word, so Latin-1 is not looked up.
fn fits_standard_fonts(text: &str) -> bool {
    let is_latin_1 = |letter| matches!(letter, '\0'..='\x7F' | '\u{A0}'..='\u{FF}');
    text.is_ascii() || text.chars().all(is_latin_1) || to_windows_1252(text).is_some()
}

struct EmbeddedFont {
    name: Name<'static>,
    base_name: &'static [u8],
    file: &'static [u8],
    /// Always present: the file is part of the program, and a test reads it.
    face: Option<Face<'static>>,
    glyphs: GlyphRemapper,
    /// The letter of each glyph that was used, by the glyph's number in the document.
    characters: BTreeMap<u16, char>,
}

impl EmbeddedFont {
    fn new(name: &'static [u8], base_name: &'static [u8], file: &'static [u8]) -> Self {
        Self {
            name: Name(name),
            base_name,
            file,
            face: Face::parse(file, 0).ok(),
            glyphs: GlyphRemapper::new(),
            characters: BTreeMap::new(),
        }
    }

    fn glyph(&self, character: char) -> Option<GlyphId> {
        self.face.as_ref()?.glyph_index(character)
    }

    /// The width of a glyph in thousandths of the type's height, which is the unit of both PDF and the font.
    fn width(&self, glyph: GlyphId) -> f32 {
        let face = self.face.as_ref();
        face.and_then(|face| face.glyph_hor_advance(glyph))
            .map_or(0.0, f32::from)
    }

    fn encode(&mut self, text: &str) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(text.len().saturating_mul(2));
        for character in text.chars() {
            if let Some(glyph) = self.glyph(character) {
                let number = self.glyphs.remap(glyph.0);
                self.characters.entry(number).or_insert(character);
                bytes.extend(number.to_be_bytes());
            }
        }
        bytes
    }

    /// Writes the font and returns its id. Returns none if the font cannot be reduced to the glyphs that were used.
    fn write(&self, pdf: &mut Pdf, next_id: &mut Ref) -> Option<Ref> {
        let [font, glyphs, descriptor, file, unicode_map] = std::array::from_fn(|_| next_id.bump());
        let face = self.face.as_ref()?;
        let subset = subsetter::subset(self.file, 0, &self.glyphs).ok()?;
        // The prefix marks a font that does not contain all its glyphs.
        let base_name = [b"TALLYN+", self.base_name].concat();
        let base_name = Name(&base_name);
        pdf.type0_font(font)
            .base_font(base_name)
            .encoding_predefined(Name(b"Identity-H"))
            .descendant_font(glyphs)
            .to_unicode(unicode_map);
        let mut cid = pdf.cid_font(glyphs);
        cid.subtype(CidFontType::Type2)
            .base_font(base_name)
            .system_info(IDENTITY)
            .font_descriptor(descriptor)
            .cid_to_gid_map_predefined(Name(b"Identity"));
        let glyph_ids = self.glyphs.remapped_gids();
        let widths = glyph_ids.map(|glyph| self.width(GlyphId(glyph)));
        cid.widths().consecutive(0, widths);
        drop(cid);
        let area = face.global_bounding_box();
        let [left, bottom, right, top] =
            [area.x_min, area.y_min, area.x_max, area.y_max].map(f32::from);
        pdf.font_descriptor(descriptor)
            .name(base_name)
            .flags(FontFlags::SYMBOLIC)
            .bbox(Rect::new(left, bottom, right, top))
            .italic_angle(0.0)
            .ascent(f32::from(face.ascender()))
            .descent(f32::from(face.descender()))
            .cap_height(f32::from(face.capital_height().unwrap_or_default()))
            .stem_v(80.0)
            .font_file2(file);
        pdf.stream(file, &subset)
            .pair(Name(b"Length1"), i32::try_from(subset.len()).ok()?);
        let mut map = UnicodeCmap::new(Name(b"Tally"), IDENTITY);
        for (number, character) in &self.characters {
            map.pair(*number, *character);
        }
        pdf.cmap(unicode_map, &map.finish());
        Some(font)
    }
}
