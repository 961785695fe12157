//! The printed cards as a viewer shows them, and the size of a state's PDFs.

use super::sheets::run_poppler;
use super::steps::CeremonyStage;

const CARDS: &str = "key cards desk/chairs --bundle desk/bundle --out cards.pdf \
                     --pages https://report.example --second-pages https://report2.example";

fn election(units: u64) -> CeremonyStage {
    let stage = CeremonyStage::new();
    stage.tally(&format!("election new --development desk --units {units}"));
    stage
}

/// 30 MB for the cards of 1,765 precincts are 17,000 bytes for each.
#[test]
fn cards_and_sheets_take_few_bytes_for_each_further_precinct() {
    let sizes = |units| {
        let stage = election(units);
        stage.tally(CARDS);
        stage.tally("election sheets --bundle desk/bundle --out sheets.pdf");
        ["cards.pdf", "sheets.pdf"].map(|file| stage.path(file).metadata().unwrap().len())
    };
    let [few_cards, few_sheets] = sizes(10);
    let [cards, sheets] = sizes(30);
    let card_bytes = (cards - few_cards) / 20;
    let sheet_bytes = (sheets - few_sheets) / 20;
    assert!(card_bytes < 13_000, "{card_bytes} bytes of cards");
    assert!(sheet_bytes < 1_800, "{sheet_bytes} bytes of a sheet");
}

/// The pages share their unchanging parts, but none shows the code of another.
#[test]
fn both_codes_of_each_card_scan_back_to_its_key() {
    let stage = election(2);
    stage.tally(CARDS);
    for (page, file) in [(1, "1.key"), (3, "1.b.key"), (5, "1.s.key"), (7, "2.key")] {
        let secret = stage.text(&format!("desk/chairs/P-000{file}"));
        let key = tlog::SignerKey::from_secret_text(secret.trim_end()).unwrap();
        let fingerprint = stage.text("desk/fingerprint.txt");
        let fingerprint = receipt::Fingerprint::parse(fingerprint.lines().nth(1).unwrap()).unwrap();
        let expected = ["https://report.example", "https://report2.example"]
            .map(|address| cluster_client::chair::page_url_with_key(address, &key, fingerprint));
        assert_eq!(scan_codes(&stage, page), expected, "page {page}");
    }
}

/// The sorted texts of the codes at the left of a page, at 200 dpi.
fn scan_codes(stage: &CeremonyStage, page: usize) -> Vec<String> {
    let command = format!("pdftoppm -gray -r 200 -f {page} -l {page} -W 660 -H 2200 cards.pdf");
    let picture = run_poppler(stage, &command);
    let pixels = picture.strip_prefix(b"P5\n660 2200\n255\n").unwrap();
    let mut image =
        rqrr::PreparedImage::prepare_from_greyscale(660, 2200, |x, y| pixels[y * 660 + x]);
    let grids = image.detect_grids();
    let decoded = grids.iter().filter_map(|grid| grid.decode().ok());
    let mut texts: Vec<String> = decoded.map(|(_, text)| text).collect();
    texts.sort();
    texts
}
