//! Prints and revokes cards with `tally`, as registrars do.

use headquarters::Role;
use tests::desks::Headquarters;
use tests::stage::Stage;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_from_a_spreadsheet_becomes_cards_that_work() {
    let stage = Stage::open(4).await.unwrap();
    Headquarters::open(&stage.cluster, &[("Sam", Role::Supervisor)])
        .await
        .unwrap();
    let folder = stage.folder();
    let list = folder.join("people.csv");
    let pdf = folder.join("cards.pdf");
    std::fs::write(
        &list,
        "\u{feff}Name;Role\r\nZoë Núñez;Operator\r\nJo;revisor\r\n",
    )
    .unwrap();
    let keys = stage.cluster.paths.folder.join("keys/registrar");
    let as_registrars = |words: &[&str]| {
        let tally = stage.cluster.tally().args(words);
        let tally = tally.arg("--outbox").arg(folder.join("outbox"));
        let tally = tally.arg("--key").arg(keys.join("registrar-1.key"));
        tally.arg("--key").arg(keys.join("registrar-2.key"))
    };
    let cards = as_registrars(&["headquarters", "cards", "--json", "--first", "20"]);
    let cards = cards.arg(&list).arg("--out").arg(&pdf);
    let facts = cards.run_async().await.exits(0).stdout;
    assert!(std::fs::read(&pdf).unwrap().starts_with(b"%PDF"));
    assert!(facts.contains(r#""signing":true"#), "{facts}");

    // Jo loses the card: two registrars revoke its key by the number on it.
    for is_valid in [true, false] {
        let revoke = ["revoke", "--card-number", "21", "--reason", "card lost"];
        let answer = as_registrars(&revoke).arg("--yes").run_async().await;
        let errors = answer.stderr;
        assert_eq!(answer.code == 0, is_valid, "{errors}");
        let is_unknown = errors.contains("card 21 has no key that can sign");
        assert_eq!(is_unknown, !is_valid, "{errors}");
    }
}
