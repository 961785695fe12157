//! Chooses which pictures of a message are shown. The sheet must be among them, however many logos a
//! signature has.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use headquarters::ImageInfo;

use super::convert::ExternalFormat;
use super::mail::one_line;
use super::photo::{
    MEDIA_TYPE, MIN_SHEET_SIDE, PhotoError, dimensions, other_file_kind, upright_with_min_side,
};
use super::tnef;

/// The most photographs that one item shows; for more, people open the message.
pub(super) const MAX_IMAGES: usize = 12;

/// The most pixels that are unpacked for one message: fifty photographs of a usual phone.
const MAX_PIXELS: u64 = 600_000_000;

/// How long other programs may work on one message, which may take two minutes in all.
const CONVERT_TIMEOUT: Duration = Duration::from_mins(1);

/// A picture whose longer side is shorter than this is an icon, or a hidden picture that counts how often
/// a message is opened.
const MAX_ICON_SIDE: u32 = 100;

/// The pictures of a message, before it is decided which are shown.
#[derive(Debug)]
pub(super) struct Pictures {
    collected: Vec<Picture>,
    /// One sentence for each file that is not shown, with the reason.
    remarks: Vec<String>,
    started: Instant,
}

#[derive(Debug)]
struct Picture {
    name: String,
    bytes: Vec<u8>,
    width: u32,
    height: u32,
}

impl Picture {
    fn pixels(&self) -> u64 {
        u64::from(self.width).saturating_mul(u64::from(self.height))
    }

    fn is_small(&self) -> bool {
        self.width.min(self.height) < MIN_SHEET_SIDE
    }
}

impl Pictures {
    pub(super) fn new() -> Self {
        Self {
            collected: Vec::new(),
            remarks: Vec::new(),
            started: Instant::now(),
        }
    }

    /// Adds an attachment. If Outlook has packed other attachments into it, adds those.
    pub(super) fn add(&mut self, name: &str, bytes: &[u8]) {
        match tnef::attachments(bytes) {
            None => self.add_file(name, bytes),
            Some(attachments) if attachments.is_empty() => self.remarks.push(format!(
                "“{name}” comes from Outlook and contains no photograph; ask the sender to send the photographs again, as attachments"
            )),
            Some(attachments) => {
                for attachment in attachments {
                    self.add_file(&one_line(&attachment.name), attachment.bytes);
                }
            }
        }
    }

    fn add_file(&mut self, name: &str, bytes: &[u8]) {
        let Some(format) = ExternalFormat::detect(bytes) else {
            return match dimensions(bytes) {
                Some(size) => self.add_picture(name, bytes.to_vec(), size),
                None => self.remark_unshowable(name, &other_file_kind(bytes)),
            };
        };
        let time_left = CONVERT_TIMEOUT.saturating_sub(self.started.elapsed());
        // One more than is shown, so that people learn that there are more.
        let max_pictures = MAX_IMAGES.saturating_add(1);
        match format.to_jpegs(bytes, max_pictures, time_left) {
            Err(reason) => self.remark_unshowable(name, &reason),
            Ok(pictures) => {
                for picture in pictures {
                    let size = dimensions(&picture).unwrap_or_default();
                    self.add_picture(name, picture, size);
                }
            }
        }
    }

    fn add_picture(&mut self, name: &str, bytes: Vec<u8>, (width, height): (u32, u32)) {
        let is_known = self.collected.iter().any(|picture| picture.bytes == bytes);
        if width.max(height) >= MAX_ICON_SIDE && !is_known {
            self.collected.push(Picture {
                name: name.to_owned(),
                bytes,
                width,
                height,
            });
        }
    }

    fn remark_unshowable(&mut self, name: &str, reason: &impl std::fmt::Display) {
        self.remarks.push(format!(
            "“{name}” {reason}; open it in the mailbox, or ask the sender for a photograph"
        ));
    }

    /// The pictures that are shown, as JPEG files, and the remarks on the others. Small pictures are
    /// shown only if there are no others, because then they are what the sender meant.
    pub(super) fn into_shown_and_remarks(mut self) -> (Vec<(ImageInfo, Vec<u8>)>, Vec<String>) {
        let mut eligible = std::mem::take(&mut self.collected);
        let has_large = !eligible.iter().all(Picture::is_small);
        let small = eligible.extract_if(.., |it| has_large && it.is_small());
        self.remark_left_out(&small.collect::<Vec<_>>(), "they are small");
        // The largest are shown; of equal ones, the first.
        let mut largest: Vec<_> = eligible.into_iter().enumerate().collect();
        largest.sort_by_key(|(_, picture)| Reverse(picture.pixels()));
        let left_out = largest.split_off(MAX_IMAGES.min(largest.len()));
        let in_order = |part| BTreeMap::from_iter(part).into_values().collect::<Vec<_>>();
        let why = format!("there are more than {MAX_IMAGES} photographs");
        self.remark_left_out(&in_order(left_out), &why);
        let mut images = Vec::new();
        let mut pixels = 0_u64;
        for picture in in_order(largest) {
            pixels = pixels.saturating_add(picture.pixels());
            let jpeg = if pixels > MAX_PIXELS {
                Err(PhotoError::TooLarge)
            } else {
                upright_with_min_side(&picture.bytes, 1)
            };
            match jpeg {
                Ok(image) => images.push((ImageInfo::of(MEDIA_TYPE, &image), image)),
                Err(reason) => self.remark_unshowable(&picture.name, &reason),
            }
        }
        (images, self.remarks)
    }

    fn remark_left_out(&mut self, pictures: &[Picture], why: &str) {
        if !pictures.is_empty() {
            let names = pictures.iter().take(MAX_IMAGES);
            let names: Vec<String> = names.map(|picture| format!("“{}”", picture.name)).collect();
            let names = names.join(", ");
            self.remarks.push(format!(
                "not shown because {why}: {names}; open the message if the sheet is missing"
            ));
        }
    }
}
