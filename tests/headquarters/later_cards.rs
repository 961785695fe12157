//! Cards that are printed after the election was signed, used as their holders would: typed from the paper.

use serde_json::json;
use testkit::Program;

use crate::slips::{LiveNight, OPERATORS, PAGES, REGISTRAR_1, REGISTRAR_2, REGISTRARS};

const ADD: &str = "roster add --name Annex --county Birch --reason hall --yes";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn later_cards_are_complete_and_work() {
    let night = LiveNight::open().await;
    added_unit_reports_with_its_cards(&night).await;
    replacement_has_name_and_address(&night).await;
    cards_follow_a_plain_addition_once(&night).await;
    refused_addition_enrols_no_key(&night).await;
    telephone_code_works_once(&night).await;
    printed_sheets_follow_the_roster(&night).await;
    night.run_ok("backup save --out log.tar").await;
    night.run_ok("backup verify log.tar").await;
    let unknown = night
        .run("key cards election/chairs --unit 1 --unit 99 --out none.pdf")
        .await;
    assert_eq!(unknown.json["error"], "no card was printed");
}

async fn added_unit_reports_with_its_cards(night: &LiveNight) {
    night
        .run_ok(&format!("{ADD} 5 --print-cards 5.pdf {REGISTRARS}"))
        .await;
    assert_eq!(night.run_ok("sheet 5").await.json["name"], "Annex");
    let pages = pdf_page_texts(night, "5.pdf");
    for (page, slot) in pages.iter().step_by(2).zip(["a", "b", "s"]) {
        type_card(night, page, &format!("5/{slot}"), &format!("{slot}.key"));
    }
    write_sheet(night, "5", 3);
    night.run_ok("submit sheet.json --key a.key --yes").await;
    night
        .run_ok("attest sheet.json --channel room --key s.key --yes")
        .await;
    assert_eq!(
        night.run_ok("trace 5").await.json["unit"]["standing"],
        "verified"
    );
}

async fn replacement_has_name_and_address(night: &LiveNight) {
    night
        .run_ok(&format!(
            "key replace --unit 5 --print-card new.pdf --reason lost {REGISTRARS} --yes"
        ))
        .await;
    type_card(
        night,
        &pdf_page_texts(night, "new.pdf")[0],
        "5/a",
        "new.key",
    );
    for (key, votes, code) in [("a", 4, 4), ("new", 5, 0), ("b", 6, 0), ("new", 7, 6)] {
        write_sheet(night, "5", votes);
        let sent = night
            .run(&format!("correct sheet.json --key {key}.key --yes"))
            .await;
        assert_eq!(sent.code, code, "{key}: {sent:?}");
        let is_warned = sent.stderr.contains("has reported with its spare card");
        assert_eq!(is_warned, code == 6, "{key}: {sent:?}");
    }
}

async fn cards_follow_a_plain_addition_once(night: &LiveNight) {
    night.run_ok(&format!("{ADD} 6 {REGISTRARS}")).await;
    let other = night
        .run(&format!(
            "{ADD} 6 --voters 7 --print-cards 6.pdf {REGISTRARS}"
        ))
        .await;
    assert_eq!(other.json["error"], "`6` is already on the roster");
    night
        .run_ok(&format!("{ADD} 6 --print-cards 6.pdf {REGISTRAR_1}"))
        .await;
    night
        .run_ok(&format!(
            "sign 6.1.note 6.2.note 6.3.note 6.4.note {REGISTRAR_2} --yes"
        ))
        .await;
    let second_answer = night
        .run(&format!("{ADD} 6 --print-cards again.pdf {REGISTRARS}"))
        .await;
    assert_eq!(second_answer.json["why"][0], "Annex has a key already");
}

async fn refused_addition_enrols_no_key(night: &LiveNight) {
    night
        .run_offline(&format!("{ADD} 5 --print-cards twin.pdf {REGISTRAR_1}"))
        .await
        .exits(0);
    let before = night.run_ok("trace 5").await.json["trail"].take();
    let refused = night
        .run(&format!("sign twin.1.note twin.2.note {REGISTRAR_2} --yes"))
        .await;
    assert_eq!(refused.code, 4, "{refused:?}");
    assert!(before.is_array());
    assert_eq!(night.run_ok("trace 5").await.json["trail"], before);
}

async fn telephone_code_works_once(night: &LiveNight) {
    let code = card_chunks(&pdf_page_texts(night, "6.pdf")[1])[0].replace(' ', "");
    let call = format!("submit sheet.json --channel phone --voucher {code} {OPERATORS} --yes");
    write_sheet(night, "6", 8);
    night.run_ok(&call).await;
    write_sheet(night, "6", 9);
    let second_answer = night
        .run(&call.replace("submit", "correct"))
        .await
        .json
        .to_string();
    assert!(second_answer.contains("voucher_used"), "{second_answer}");
    let answer = night
        .run(&format!("sign twin.5.note {REGISTRAR_2} --yes"))
        .await
        .json
        .to_string();
    assert!(answer.contains("has telephone codes already"), "{answer}");
}

async fn printed_sheets_follow_the_roster(night: &LiveNight) {
    for unit in 7..=9 {
        night.run_ok(&format!("{ADD} {unit} {REGISTRARS}")).await;
    }
    night
        .run_ok("election sheets --unit 7 --out small.pdf")
        .await;
    for change in ["merge 8 7 --voters 100000", "close 9"] {
        night
            .run_ok(&format!("roster {change} --reason snow {REGISTRARS} --yes"))
            .await;
    }
    night.run_ok("election sheets --out all.pdf").await;
    let all = pdf_page_texts(night, "all.pdf").concat();
    let printed = [1, 7, 8, 9].map(|unit| all.contains(&format!("ID: {unit}\n")));
    assert_eq!(printed, [true, true, false, false]);
    // More voters need a further box for each figure.
    night
        .run_ok("election sheets --unit 7 --out large.pdf")
        .await;
    let boxes = |pdf| {
        let convert = Program::new("pdftops").args([pdf, "-"]);
        let postscript = convert.folder(&night.folder).run().exits(0).stdout;
        // `h` closes the outline of a box.
        postscript.lines().filter(|line| *line == "h").count()
    };
    assert!(boxes("large.pdf") > boxes("small.pdf"));
}

fn write_sheet(night: &LiveNight, unit: &str, votes: u32) {
    let sheet = json!({
        "unit": unit, "registered": 20, "ballots": votes + 1, "rejected": 0,
        "groups": { "ada": { "early": 0, "hall": votes }, "ben": { "early": 0, "hall": 1 } },
    });
    night.write("sheet.json", &sheet.to_string());
}

/// The text of each sheet of a PDF, with a line for each piece that is drawn.
fn pdf_page_texts(night: &LiveNight, pdf: &str) -> Vec<String> {
    let convert = Program::new("pdftotext").args(["-raw", pdf, "-"]);
    let text = convert.folder(&night.folder).run().exits(0).stdout;
    text.split_terminator('\u{c}').map(str::to_owned).collect()
}

/// The groups or codes of a sheet. Each is drawn just before its number.
fn card_chunks(page: &str) -> Vec<&str> {
    let is_number = |line: &str| {
        line.strip_suffix('.')
            .is_some_and(|it| it.parse::<u8>().is_ok())
    };
    let pairs = page.lines().zip(page.lines().skip(1));
    pairs
        .filter(|(_, next)| is_number(next))
        .map(|(group, _)| group)
        .collect()
}

/// Checks a card's name and address, and turns its groups into a key file.
fn type_card(night: &LiveNight, page: &str, name_suffix: &str, file: &str) {
    assert!(
        page.contains("Annex, Birch") && page.contains(&format!("{PAGES}/report")),
        "{page}"
    );
    let name = page
        .split_whitespace()
        .find(|word| word.ends_with(name_suffix));
    let tally = night.cluster.tally().folder(&night.folder);
    let tally = tally.args([
        "key",
        "from-card",
        "--plain",
        "--name",
        name.unwrap(),
        "--out",
        file,
    ]);
    let (_, after_label) = page.split_once("key id:").expect(page);
    let tally = tally.args(["--key-id", after_label.split_whitespace().next().unwrap()]);
    let typed_card = card_chunks(page).join(" ") + "\n";
    tally.arg("--quiet").input(&typed_card).run().exits(0);
}
