//! The objects of a PDF file. Each page is compressed when it is added, and what pages have in common is stored once.

use std::collections::BTreeMap;
use std::io::Write as _;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use pdf_writer::{Filter, Name, Pdf, Rect, Ref, Settings, Stream};

use crate::pdf::drawing::{Drawing, QrImage};
use crate::pdf::fonts::Fonts;
use crate::pdf::{Error, Paper};

const CATALOG_ID: Ref = Ref::new(1);
const PAGE_TREE_ID: Ref = Ref::new(2);
const FONTS_ID: Ref = Ref::new(3);

pub(crate) struct File {
    pdf: Pdf,
    paper: Paper,
    /// One for all streams, because creating an encoder takes longer than compressing a page.
    encoder: Option<ZlibEncoder<Vec<u8>>>,
    next_id: Ref,
    page_ids: Vec<Ref>,
    part_ids: BTreeMap<tlog::Hash, Ref>,
}

impl File {
    pub(crate) fn new(paper: Paper, compression: Option<Compression>) -> Self {
        Self {
            pdf: Pdf::with_settings(Settings { pretty: false }),
            paper,
            encoder: compression.map(|level| ZlibEncoder::new(Vec::new(), level)),
            next_id: FONTS_ID.next(),
            page_ids: Vec::new(),
            part_ids: BTreeMap::new(),
        }
    }

    pub(crate) fn add_page(&mut self, mut drawing: Drawing) {
        drawing.end_part();
        let part_ids: Vec<Ref> = drawing.parts.iter().map(|it| self.add_part(it)).collect();
        let codes = drawing.qr_images.iter();
        let codes = codes.map(|(name, code)| (Name(name.as_bytes()), self.add_code(code)));
        let codes: Vec<_> = codes.collect();
        let id = self.next_id.bump();
        self.page_ids.push(id);
        let (width, height) = self.paper.size();
        let mut page = self.pdf.page(id);
        page.media_box(Rect::new(0.0, 0.0, width, height))
            .parent(PAGE_TREE_ID)
            .contents_array(part_ids);
        let mut resources = page.resources();
        resources.pair(Name(b"Font"), FONTS_ID);
        resources.x_objects().pairs(codes);
    }

    pub(crate) fn finish(mut self, fonts: &Fonts) -> Result<Vec<u8>, Error> {
        let count = i32::try_from(self.page_ids.len()).map_err(|_| Error::TooMany)?;
        self.pdf.catalog(CATALOG_ID).pages(PAGE_TREE_ID);
        let page_ids = self.page_ids;
        self.pdf.pages(PAGE_TREE_ID).kids(page_ids).count(count);
        let font_ids = fonts.write(&mut self.pdf, &mut self.next_id)?;
        self.pdf.indirect(FONTS_ID).dict().pairs(font_ids);
        Ok(self.pdf.finish())
    }

    fn add_part(&mut self, part: &[u8]) -> Ref {
        let next_id = self.next_id;
        let id = *self.part_ids.entry(tlog::sha256(part)).or_insert(next_id);
        if id == next_id {
            self.add_stream(part, |_| {});
        }
        id
    }

    fn add_code(&mut self, code: &QrImage) -> Ref {
        self.add_stream(&code.rows, |stream| {
            stream
                .pair(Name(b"Subtype"), Name(b"Image"))
                .pair(Name(b"ImageMask"), true)
                .pair(Name(b"Width"), code.side)
                .pair(Name(b"Height"), code.side);
        })
    }

    fn add_stream(&mut self, bytes: &[u8], describe: impl FnOnce(&mut Stream<'_>)) -> Ref {
        let id = self.next_id.bump();
        let compressed = self.encoder.as_mut().and_then(|it| compress(it, bytes));
        let mut stream = self.pdf.stream(id, compressed.as_deref().unwrap_or(bytes));
        if compressed.is_some() {
            stream.filter(Filter::FlateDecode);
        }
        describe(&mut stream);
        id
    }
}

fn compress(encoder: &mut ZlibEncoder<Vec<u8>>, bytes: &[u8]) -> Option<Vec<u8>> {
    encoder.write_all(bytes).ok()?;
    encoder.reset(Vec::new()).ok()
}
