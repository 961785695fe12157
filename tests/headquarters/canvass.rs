//! A canvass with `tally`, on the night of `slips`: three published precincts, and a tie.

use serde_json::{Value, json};

use crate::slips::{LiveNight, OPERATOR_1, PUBLISHERS, REGISTRARS, REVIEWERS};

/// Hilltop's report is voided, and its paper arrives.
pub(crate) async fn paper_without_a_report_is_adopted(night: &LiveNight) {
    warns_that_no_paper_is_typed(night).await;
    night
        .run_ok(&format!("void 4 --reason lost {REGISTRARS} --yes"))
        .await;
    let adopt = |entry| format!("recanvass --from {entry} --adopt --reason mail {REVIEWERS} --yes");
    let unreadable = type_paper(night, json!("-")).await;
    for (entry, why) in [(unreadable, "unreadable"), (json!(0), "manifest")] {
        let refused = night.run(&adopt(entry)).await;
        assert!(
            refused.code == 2 && refused.json.to_string().contains(why),
            "{refused:?}"
        );
    }
    night
        .run_ok(&adopt(type_paper(night, json!(31)).await))
        .await;
    assert_eq!(night.run_ok("trace 4").await.json["paper"], "agrees");

    let lines = "Paper sheets: 1 of 3 equal to the report, 2 not typed yet.\n\
        Certified: Nobody is elected. A correction in Hilltop gives another outcome, which is not certified. \
        Ada leads Ben by 2 votes. The missing paper sheets could change the outcome.\n";
    let list = printed(night, "canvass").await;
    assert!(list.ends_with(lines), "{list}");
    assert!(
        list.contains("Lakeside") && !list.contains(" 4  Hilltop"),
        "{list}"
    );
    let table = printed(night, "canvass --state agrees --csv").await;
    assert!(table.contains("\r\nBirch,4,Hilltop,agrees,"), "{table}");
    night
        .run_ok(&format!("close --reason canvass {PUBLISHERS} --yes"))
        .await;
    let canvass = before_certifying(night).await;
    assert!(canvass.contains(lines), "{canvass}");
}

/// Types Hilltop's sheet with this number for Ada, and returns the entry that the canvass lists.
async fn type_paper(night: &LiveNight, ada_votes: Value) -> Value {
    let sheet = json!({
        "unit": "4", "registered": 200, "ballots": 66, "rejected": 4,
        "groups": { "ada": { "early": 1, "hall": ada_votes }, "ben": { "early": 1, "hall": 29 } },
    });
    night.write("paper.json", &sheet.to_string());
    night
        .run_ok(&format!(
            "attest paper.json --channel paper {OPERATOR_1} --yes"
        ))
        .await;
    night.run_ok("canvass --state only-paper").await.json["units"][0]["entry"].clone()
}

async fn warns_that_no_paper_is_typed(night: &LiveNight) {
    let canvass = before_certifying(night).await;
    assert!(
        canvass.contains("no paper sheet has been typed"),
        "{canvass}"
    );
    assert!(!canvass.contains("Paper sheets"), "{canvass}");
}

async fn before_certifying(night: &LiveNight) -> String {
    let words = "certify --dry-run --outbox outbox --key election/keys/publisher/publisher-1.key";
    printed(night, words).await
}

/// The messages and the result of a command, as people see them.
async fn printed(night: &LiveNight, line: &str) -> String {
    let tally = night.cluster.tally().folder(&night.folder);
    tally.arg_line(line).run_async().await.exits(0).printed()
}
