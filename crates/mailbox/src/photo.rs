//! Prepares a photograph for other readers. It is turned upright and made no larger than reading
//! requires. The data that a camera adds are removed: the place, the time, and the owner of the phone.

use std::io::Cursor;

use image::codecs::jpeg::JpegEncoder;
use image::imageops::FilterType;
use image::{DynamicImage, ImageDecoder as _, ImageError, ImageReader, Limits, Rgba};

pub const MEDIA_TYPE: &str = "image/jpeg";

/// The longer side, in pixels. Handwritten digits on a whole sheet are then 40 pixels high.
const MAX_SIDE: u32 = 2_600;

/// The JPEG quality, out of 100. Below this, the edges of digits begin to blur.
const JPEG_QUALITY: u8 = 82;

/// No phone's camera has more pixels.
const MAX_PIXELS: u64 = 220_000_000;

/// The most bytes that unpacking may use at a time: those pixels in three colours.
const MAX_BYTES: u64 = 3 * MAX_PIXELS;

/// A picture with a shorter side than this is not a sheet, but for example a logo in a signature.
pub(super) const MIN_SHEET_SIDE: u32 = 300;

/// Why a file is not shown. Each text completes a sentence that begins with the file's name.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PhotoError {
    #[error("is {0}, not a photograph")]
    OtherKind(&'static str),
    #[error("is not a photograph")]
    Unknown,
    #[error("would be larger than any photograph when unpacked")]
    TooLarge,
    #[error("is too small to show a sheet")]
    TooSmall,
    #[error("is damaged or cut off")]
    Broken,
}

/// A picture's width and height according to its header; `None` if the header cannot be read.
pub(super) fn dimensions(bytes: &[u8]) -> Option<(u32, u32)> {
    let reader = ImageReader::new(Cursor::new(bytes)).with_guessed_format();
    reader.ok()?.into_dimensions().ok()
}

/// The photograph in these bytes, as a JPEG file.
pub fn upright_jpeg(bytes: &[u8]) -> Result<Vec<u8>, PhotoError> {
    upright_with_min_side(bytes, MIN_SHEET_SIDE)
}

/// The same for pictures whose shorter side has at least this many pixels.
pub(super) fn upright_with_min_side(bytes: &[u8], min_side: u32) -> Result<Vec<u8>, PhotoError> {
    to_jpeg(bytes, min_side, |image| image)
}

/// As [`upright_jpeg`], for a copy on which names are covered. Every pixel that is not opaque becomes black, because an
/// eraser leaves the colours in the file and only hides them.
pub fn covered_jpeg(bytes: &[u8]) -> Result<Vec<u8>, PhotoError> {
    to_jpeg(bytes, MIN_SHEET_SIDE, |image| {
        if !image.has_alpha() {
            return image;
        }
        let mut pixels = image.into_rgba8();
        for pixel in pixels.pixels_mut() {
            if !matches!(*pixel, Rgba([.., u8::MAX])) {
                *pixel = Rgba([0, 0, 0, u8::MAX]);
            }
        }
        pixels.into()
    })
}

/// Whether two results of this module show the same. Saving a picture again or in another size changes a small copy of
/// it by a few of its 256 shades; covering a name changes it by many.
pub fn look_alike(one: &[u8], other: &[u8]) -> bool {
    const THUMBNAIL_SIDE: u32 = 200;
    const MAX_SHADE_CHANGE: u8 = 12;
    let thumbnail = |jpeg| {
        let image = image::load_from_memory(jpeg).ok()?;
        let small = image.resize_exact(THUMBNAIL_SIDE, THUMBNAIL_SIDE, FilterType::Triangle);
        Some(small.into_rgb8())
    };
    let (Some(one), Some(other)) = (thumbnail(one), thumbnail(other)) else {
        return false;
    };
    let mut pairs = one.iter().zip(other.iter());
    pairs.all(|(one, other)| one.abs_diff(*other) <= MAX_SHADE_CHANGE)
}

fn to_jpeg(
    bytes: &[u8],
    min_side: u32,
    preprocess: fn(DynamicImage) -> DynamicImage,
) -> Result<Vec<u8>, PhotoError> {
    let reader = ImageReader::new(Cursor::new(bytes)).with_guessed_format();
    let mut reader = reader.map_err(|_| PhotoError::Broken)?;
    if reader.format().is_none() {
        return Err(other_file_kind(bytes));
    }
    let mut limits = Limits::default();
    limits.max_alloc = Some(MAX_BYTES);
    reader.limits(limits);
    let mut decoder = reader.into_decoder()?;
    let (width, height) = decoder.dimensions();
    if u64::from(width).saturating_mul(u64::from(height)) > MAX_PIXELS {
        return Err(PhotoError::TooLarge);
    }
    if width.min(height) < min_side {
        return Err(PhotoError::TooSmall);
    }
    // If the orientation cannot be read, the picture is not turned; the person who reads the sheet can
    // turn it.
    let orientation = decoder.orientation();
    let mut image = preprocess(DynamicImage::from_decoder(decoder)?);
    if width.max(height) > MAX_SIDE {
        image = image.resize(MAX_SIDE, MAX_SIDE, FilterType::Triangle);
    }
    if let Ok(orientation) = orientation {
        image.apply_orientation(orientation);
    }
    let mut jpeg = Vec::new();
    let encoder = JpegEncoder::new_with_quality(&mut jpeg, JPEG_QUALITY);
    image.to_rgb8().write_with_encoder(encoder)?;
    Ok(jpeg)
}

/// The kind of a file that people send instead of a photograph, according to its first bytes.
pub(super) fn other_file_kind(bytes: &[u8]) -> PhotoError {
    let brand = bytes.get(4..).and_then(|rest| rest.strip_prefix(b"ftyp"));
    PhotoError::OtherKind(match brand {
        _ if bytes.starts_with(b"%PDF") => "a PDF",
        Some(brand) if brand.starts_with(b"hei") || brand.starts_with(b"mif1") => {
            "an HEIC picture of an iPhone, which few programs can read"
        }
        Some(brand) if brand.starts_with(b"avif") => "an AVIF picture, which few programs can read",
        Some(_) => "a video",
        None if bytes.starts_with(b"PK\x03\x04") => "a document or an archive",
        None if bytes.starts_with(b"\xd0\xcf\x11\xe0") => "an old document of an office program",
        None if bytes.starts_with(b"<") => "a web page",
        None => return PhotoError::Unknown,
    })
}

impl From<ImageError> for PhotoError {
    fn from(error: ImageError) -> Self {
        match error {
            ImageError::Limits(_) => Self::TooLarge,
            ImageError::Unsupported(_) => Self::Unknown,
            ImageError::Decoding(_)
            | ImageError::Encoding(_)
            | ImageError::Parameter(_)
            | ImageError::IoError(_) => Self::Broken,
        }
    }
}

#[cfg(test)]
mod tests {
    use image::{ImageFormat, Rgb, RgbImage};

    use super::*;

    /// A picture whose left upper corner is red.
    fn picture(width: u32, height: u32) -> RgbImage {
        RgbImage::from_fn(width, height, |x, y| {
            let corner = x < width / 4 && y < height / 4;
            Rgb(if corner { [250, 0, 0] } else { [240, 240, 240] })
        })
    }

    fn encode(image: &RgbImage, format: ImageFormat) -> Vec<u8> {
        let mut bytes = Cursor::new(Vec::new());
        image.write_to(&mut bytes, format).unwrap();
        bytes.into_inner()
    }

    #[test]
    fn covered_draws_erased_pixels_black() {
        let original = picture(600, 400);
        let mut erased = DynamicImage::from(original).into_rgba8();
        for (_, y, pixel) in erased.enumerate_pixels_mut() {
            pixel.0[3] = [0, 128, 255, 255][usize::try_from(y / 100).unwrap()];
        }
        let mut png = Cursor::new(Vec::new());
        erased.write_to(&mut png, ImageFormat::Png).unwrap();
        let copy = covered_jpeg(png.get_ref()).unwrap();
        let upright_image = image::load_from_memory(&copy).unwrap().into_luma8();
        let shades = [50, 150, 250].map(|y| upright_image.get_pixel(400, y).0[0] / 16);
        assert_eq!(shades, [0, 0, 15]);
    }

    #[test]
    fn look_alike_sees_a_small_cover_but_not_another_format() {
        let original = picture(1200, 800);
        let mut with_cover = original.clone();
        for (x, y) in (700..760).flat_map(|x| (500..515).map(move |y| (x, y))) {
            with_cover.put_pixel(x, y, Rgb([0, 0, 0]));
        }
        let copy = |image, format| covered_jpeg(&encode(image, format)).unwrap();
        let jpeg = copy(&original, ImageFormat::Jpeg);
        assert!(look_alike(&jpeg, &copy(&original, ImageFormat::Png)));
        assert!(!look_alike(&jpeg, &copy(&with_cover, ImageFormat::Png)));
    }

    /// The same with the camera's data about the orientation and the place.
    fn with_exif_orientation(jpeg: &[u8], orientation: u8) -> Vec<u8> {
        let mut exif = b"Exif\0\0MM\0\x2a\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0".to_vec();
        exif.extend_from_slice(&[orientation, 0, 0, 0, 0, 0, 0]);
        exif.extend_from_slice(b"at the chair's home");
        let length = u16::try_from(exif.len() + 2).unwrap().to_be_bytes();
        [&jpeg[..2], b"\xff\xe1", &length, &exif, &jpeg[2..]].concat()
    }

    fn corner_is_red(jpeg: &[u8]) -> bool {
        let image = image::load_from_memory(jpeg).unwrap().to_rgb8();
        let Rgb([red, green, _]) = image.get_pixel(10, 10);
        *red > 180 && *green < 90
    }

    /// Each of the eight ways in which a phone can be held gives the same upright picture.
    #[test]
    fn a_picture_is_upright_however_the_phone_was_held() {
        let upright_one = DynamicImage::from(picture(800, 600));
        for orientation in 1..=8 {
            let inverse = [1, 2, 3, 4, 5, 8, 7, 6][usize::from(orientation) - 1];
            let mut turned = upright_one.clone();
            turned.apply_orientation(image::metadata::Orientation::from_exif(inverse).unwrap());
            let jpeg = encode(&turned.to_rgb8(), ImageFormat::Jpeg);
            let upright_image = upright_jpeg(&with_exif_orientation(&jpeg, orientation)).unwrap();
            let decoded = image::load_from_memory(&upright_image).unwrap();
            assert_eq!(
                (decoded.width(), decoded.height()),
                (800, 600),
                "{orientation}"
            );
            assert!(corner_is_red(&upright_image), "{orientation}");
            let has_metadata = upright_image.windows(5).any(|bytes| bytes == b"chair");
            assert!(!has_metadata, "it says where it was taken");
        }
    }

    #[test]
    fn upright_shrinks_a_wide_photograph() {
        check_becomes_a_small_file(8_000, 400);
    }

    #[test]
    #[ignore = "runs with ./ops/test --nightly"]
    fn upright_shrinks_a_photograph_of_50_megapixels() {
        check_becomes_a_small_file(8_000, 6_250);
    }

    fn check_becomes_a_small_file(width: u32, height: u32) {
        let large = encode(&picture(width, height), ImageFormat::Jpeg);
        let upright_image = upright_jpeg(&large).unwrap();
        let image = image::load_from_memory(&upright_image).unwrap();
        assert_eq!(image.width(), MAX_SIDE);
        assert!(upright_image.len() < 1 << 20, "{}", upright_image.len());
    }

    /// Fifty thousand pixels each way in a few hundred bytes: this must be refused before anything is
    /// unpacked.
    #[test]
    fn a_bomb_is_said_and_not_unpacked() {
        let mut png = encode(&picture(400, 400), ImageFormat::Png);
        let size = 50_000_u32.to_be_bytes();
        png[16..20].copy_from_slice(&size);
        png[20..24].copy_from_slice(&size);
        let checksum = crc(&png[12..29]);
        png[29..33].copy_from_slice(&checksum.to_be_bytes());
        assert_eq!(upright_jpeg(&png), Err(PhotoError::TooLarge));
    }

    /// The checksum of PNG.
    fn crc(bytes: &[u8]) -> u32 {
        let bit = |crc: u32| (crc >> 1) ^ (0xedb8_8320 & 0_u32.wrapping_sub(crc & 1));
        let byte = |crc: u32, byte: &u8| (0..8).fold(crc ^ u32::from(*byte), |crc, _| bit(crc));
        !bytes.iter().fold(u32::MAX, byte)
    }

    #[test]
    fn other_files_are_refused_with_their_kind() {
        for (bytes, expected) in [
            (&b"%PDF-1.7 ..."[..], PhotoError::OtherKind("a PDF")),
            (
                b"PK\x03\x04....",
                PhotoError::OtherKind("a document or an archive"),
            ),
            (b"hello", PhotoError::Unknown),
            (b"", PhotoError::Unknown),
        ] {
            assert_eq!(upright_jpeg(bytes), Err(expected));
        }
        let thumbnail = encode(&picture(120, 40), ImageFormat::Png);
        assert_eq!(upright_jpeg(&thumbnail), Err(PhotoError::TooSmall));
        let whole = encode(&picture(800, 600), ImageFormat::Png);
        assert_eq!(
            upright_jpeg(&whole[..whole.len() / 2]),
            Err(PhotoError::Broken)
        );
    }
}
