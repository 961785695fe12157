//! Photographs as phones and mail programs send them.

use std::io::Cursor;
use std::process::Command;

use image::{ImageFormat, Rgb, RgbImage};

use super::super::tnef::tests::winmail;
use super::*;

/// A sheet with one dark corner, so that no two shades give the same picture.
fn sheet(width: u32, height: u32, shade: u8) -> Vec<u8> {
    let picture = RgbImage::from_fn(width, height, |x, y| {
        Rgb([if x < width / 4 && y < height / 4 {
            10
        } else {
            shade
        }; 3])
    });
    let mut bytes = Cursor::new(Vec::new());
    picture.write_to(&mut bytes, ImageFormat::Png).unwrap();
    bytes.into_inner()
}

/// The photograph as an iPhone saves it.
fn heic(picture: &[u8]) -> Vec<u8> {
    let folder = tempfile::tempdir().unwrap();
    let png = folder.path().join("a.png");
    let heic = folder.path().join("a.heic");
    std::fs::write(&png, picture).unwrap();
    let encoder = Command::new("heif-enc")
        .arg(&png)
        .arg("-o")
        .arg(&heic)
        .output();
    assert!(
        encoder.unwrap().status.success(),
        "install libheif-examples"
    );
    std::fs::read(&heic).unwrap()
}

/// A PDF whose pages are empty, each of another width. Narrow pages are converted faster.
fn pdf(pages: usize) -> Vec<u8> {
    let numbers = 3..3 + pages;
    let kids: Vec<String> = numbers.clone().map(|page| format!("{page} 0 R")).collect();
    let kids = kids.join(" ");
    let page = |page: usize| {
        let size = format!("0 0 {} 700", 150 + page);
        format!("{page} 0 obj <</Type/Page/Parent 2 0 R/MediaBox[{size}]>> endobj\n")
    };
    let pages_text: Vec<String> = numbers.map(page).collect();
    [
        "%PDF-1.4\n1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj\n",
        &format!("2 0 obj <</Type/Pages/Count {pages}/Kids[{kids}]>> endobj\n"),
        &pages_text.concat(),
        "trailer <</Root 1 0 R>>\n%%EOF\n",
    ]
    .concat()
    .into_bytes()
}

/// How many pictures of these attachments are shown, and the remarks on the others.
fn select_pictures(attachments: &[(&str, &[u8])]) -> (usize, String) {
    let mut pictures = Pictures::new();
    for (name, bytes) in attachments {
        pictures.add(name, bytes);
    }
    let (images, remarks) = pictures.into_shown_and_remarks();
    for (info, jpeg) in &images {
        assert_eq!(info.media_type, "image/jpeg");
        assert!(image::load_from_memory(jpeg).is_ok());
    }
    (images.len(), remarks.join("\n"))
}

#[test]
#[ignore = "needs libheif; needs Poppler"]
fn photographs_of_iphones_pages_of_pdfs_and_attachments_of_outlook_are_shown() {
    let one = sheet(800, 600, 200);
    let other = sheet(800, 600, 220);
    let outlook = winmail(&[("IMG_1.HEIC", &heic(&one)), ("sheet.png", &other)]);
    for (name, bytes, expected) in [
        ("IMG_0412.HEIC", heic(&one), 1),
        ("scan.pdf", pdf(3), 3),
        ("winmail.dat", outlook, 2),
    ] {
        assert_eq!(
            select_pictures(&[(name, &bytes)]),
            (expected, String::new()),
            "{name}"
        );
    }
}

#[test]
#[ignore = "needs libheif; needs Poppler"]
fn damaged_picture_is_named_and_requested_again() {
    let whole = heic(&sheet(800, 600, 200));
    let damaged = &whole[..whole.len() / 2];
    for (name, bytes, why) in [
        (
            "IMG_1.HEIC",
            damaged,
            "is a photograph in the format HEIC that cannot be read",
        ),
        (
            "scan.pdf",
            b"%PDF-1.4 a scan",
            "is a PDF that cannot be read (Syntax Error",
        ),
        (
            "winmail.dat",
            &winmail(&[]),
            "comes from Outlook and contains no photograph",
        ),
        ("film.mov", b"\0\0\0\x14ftypqt  ", "is a video"),
    ] {
        let (images, remarks) = select_pictures(&[(name, bytes)]);
        assert_eq!(images, 0, "{name}");
        assert!(remarks.contains(&format!("“{name}” {why}")), "{remarks}");
        assert!(remarks.contains("ask the sender"), "{remarks}");
    }
    let (images, remarks) = select_pictures(&[("long.pdf", &pdf(14))]);
    assert_eq!(images, MAX_IMAGES);
    assert!(
        remarks.contains("more than 12 photographs: “long.pdf”"),
        "{remarks}"
    );
}

/// Logos hide no sheet, and a photograph that was made small before it was sent is shown if there is no other.
#[test]
fn small_pictures_hide_no_sheet_and_do_not_vanish() {
    let logos: Vec<Vec<u8>> = (0..14).map(|shade| sheet(640, 400, 100 + shade)).collect();
    let mut attachments: Vec<(&str, &[u8])> =
        logos.iter().map(|logo| ("logo.png", &**logo)).collect();
    let large = sheet(1600, 1200, 240);
    attachments.push(("sheet.jpg", &large));
    let (images, remarks) = select_pictures(&attachments);
    assert_eq!(images, MAX_IMAGES);
    assert!(
        remarks.contains("logo.png") && !remarks.contains("sheet.jpg"),
        "{remarks}"
    );

    let small = sheet(320, 240, 200);
    assert_eq!(
        select_pictures(&[("IMG_1.jpg", &small)]),
        (1, String::new())
    );
    let icon = sheet(40, 40, 200);
    let (images, remarks) = select_pictures(&[
        ("sheet.jpg", &large),
        ("IMG_1.jpg", &small),
        ("icon.png", &icon),
    ]);
    assert_eq!(images, 1);
    assert!(
        remarks.contains("they are small: “IMG_1.jpg”;"),
        "{remarks}"
    );
}
