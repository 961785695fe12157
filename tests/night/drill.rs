//! A drill on a cluster, from its plan to a score that passes.

mod lying_node;
mod volunteers;

use std::path::Path;
use std::time::Duration;

use drill::{Mistake, Plan};
use receipt::leaf::Role;
use serde_json::{Value, json};
use tests::stage::Stage;

use self::volunteers::Volunteers;
use crate::laptop::Laptop;
use testkit::Program;

/// Runs `tally --json`. A word that begins with `@` is a file in the stage's folder.
fn tally(laptop: &Laptop<'_>, line: &str, code: i32) -> Value {
    let folder = format!("{}/", laptop.stage.folder().display());
    let words: Vec<String> = line
        .split(' ')
        .map(|word| word.replace('@', &folder))
        .collect();
    laptop.run_json(&words.iter().map(String::as_str).collect::<Vec<_>>(), code)
}

fn text_of(pdf: &Path) -> String {
    Program::new("pdftotext").arg(pdf).arg("-").run().stdout
}

/// Plans all units but the first, which has reported, and the second, which is left to its chair.
async fn plan(laptop: &Laptop<'_>) -> Plan {
    let stage = laptop.stage;
    let folder = laptop.stage.folder();
    stage.send_report(0).await.unwrap();
    std::fs::write(
        folder.join("except.txt"),
        stage.unit_id(1).unwrap().as_str(),
    )
    .unwrap();
    std::fs::write(
        folder.join("players.csv"),
        "Name;Cell\r\n=Ana Núñez;(515) 555-0101\r\n",
    )
    .unwrap();
    let plan = "drill plan --chairs @election/chairs --out @drill --except @except.txt --players @players.csv --seed 1";
    tally(laptop, &format!("{plan} --faults 19"), 2);
    assert_eq!(tally(laptop, &format!("{plan} --faults 6"), 0)["units"], 18);
    tally(laptop, plan, 2);
    let saved: Value =
        serde_json::from_slice(&std::fs::read(folder.join("drill/plan.json")).unwrap()).unwrap();
    serde_json::from_value(saved["plan"].clone()).unwrap()
}

/// Kills a run after its first step. The journal then loses that step, and ends in half a line.
async fn run_and_kill(laptop: &Laptop<'_>) {
    let folder = laptop.stage.folder().join("drill");
    let mut run = laptop
        .program(&["drill", "run", "--at-once", folder.to_str().unwrap()])
        .into_command()
        .spawn()
        .unwrap();
    let read = || std::fs::read_to_string(folder.join("journal.jsonl")).unwrap_or_default();
    while !read().contains("\"report\"") && run.try_wait().unwrap().is_none() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    run.kill().unwrap();
    run.wait().unwrap();
    let journal = read();
    let (journal_prefix, _) = journal.split_once("\"report\"").unwrap();
    std::fs::write(folder.join("journal.jsonl"), journal_prefix).unwrap();
    // A note that was signed again would now have another time.
    tokio::time::sleep(Duration::from_secs(1)).await;
}

fn verdicts(score: &Value) -> [&Value; 2] {
    [&score["system"], &score["headquarters"]]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Poppler"]
async fn drill_survives_a_kill_and_its_score_follows_headquarters_and_the_nodes() {
    let stage = &Stage::prepare_stable_leader(20)
        .unwrap()
        .start()
        .await
        .unwrap();
    let laptop = &Laptop {
        stage,
        outbox: stage.folder().join("laptop"),
    };
    stage
        .client
        .publish_all(stage.keys_of(Role::Publisher).unwrap())
        .await
        .unwrap();
    let plan = &plan(laptop).await;
    // A real chair reports between plan and run.
    let plain = plan.units.iter().find(|unit_plan| {
        unit_plan.mistake.is_none() && unit_plan.player.is_none() && unit_plan.photograph.is_none()
    });
    let early_report = stage
        .night
        .reports
        .iter()
        .position(|report| report.unit == plain.unwrap().unit.id);
    let size_before = stage
        .send_report(early_report.unwrap())
        .await
        .unwrap()
        .receipt
        .index()
        .get()
        + 1;
    tally(laptop, "log archive @early-log", 0);

    run_and_kill(laptop).await;
    let receipts = tally(laptop, "drill run @drill --at-once", 0)["receipts"]
        .as_u64()
        .unwrap();
    assert_eq!(
        stage.cluster.local_results(1).await.unwrap().tree_size,
        size_before + receipts,
        "a note was recorded twice"
    );
    assert_eq!(tally(laptop, "drill run @drill", 0)["steps_of_this_run"], 0);
    let score = tally(laptop, "drill score @drill", 1);
    assert_eq!(verdicts(&score), ["passed", "failed"], "{score}");
    assert_eq!(
        (&score["left_out"], &score["receipts"]["verified"]),
        (&json!(1), &json!(receipts))
    );
    let page = text_of(&stage.folder().join("drill/score.pdf"));
    assert!(
        page.contains("Page 1 of 1") && page.contains("10 right, 3 wrong, 4 missing"),
        "{page}"
    );

    second_plan_gets_only_the_unit_that_was_left(laptop);
    headquarters_passes_when_the_last_miss_is_repaired(laptop, plan).await;
    report_of_a_real_chair_is_no_miss(laptop, plan).await;
    system_fails_with_a_short_log_or_a_wrong_export(laptop);
}

/// Units that still wait for headquarters have no report, and belong to the first drill all the same.
fn second_plan_gets_only_the_unit_that_was_left(laptop: &Laptop<'_>) {
    let plan = "drill plan --chairs @election/chairs --out @second";
    assert_eq!(tally(laptop, plan, 0)["units"], 1);
}

async fn headquarters_passes_when_the_last_miss_is_repaired(laptop: &Laptop<'_>, plan: &Plan) {
    let contradicted_unit = plan
        .units
        .iter()
        .find(|unit_plan| unit_plan.mistake == Some(Mistake::Contradiction))
        .unwrap();
    let mut volunteers = Volunteers::arrive(laptop, plan).await;
    volunteers.work(&contradicted_unit.unit.id).await;
    let score = tally(laptop, "drill score @drill", 1);
    let miss = json!({ "unit": contradicted_unit.unit.id.as_str(), "name": contradicted_unit.unit.name, "kind": "contradiction", "state": "accepted" });
    assert_eq!(score["misses"], json!([miss]));
    volunteers.take_photographed_figures(&contradicted_unit.unit.id);
    assert_eq!(
        verdicts(&tally(laptop, "drill score @drill", 0)),
        ["passed", "passed"]
    );
}

async fn report_of_a_real_chair_is_no_miss(laptop: &Laptop<'_>, plan: &Plan) {
    let unit = &plan
        .units
        .iter()
        .find(|unit_plan| unit_plan.mistake.is_some())
        .unwrap()
        .unit
        .id;
    let index = laptop
        .stage
        .night
        .reports
        .iter()
        .position(|report| report.unit == *unit);
    laptop.stage.send_report(index.unwrap()).await.unwrap();
    assert_eq!(tally(laptop, "drill score @drill", 0)["left_out"], 2);
}

fn system_fails_with_a_short_log_or_a_wrong_export(laptop: &Laptop<'_>) {
    let score = tally(laptop, "drill score @drill --from @early-log", 10);
    assert!(
        score["receipts"]["problems"][0]
            .as_str()
            .unwrap()
            .contains("the log lacks"),
        "{score}"
    );
    let liar = lying_node::start(laptop);
    let honest = laptop.stage.cluster.keyed_election.plan.nodes[0].api_address;
    let score = tally(
        laptop,
        &format!("drill score @drill --nodes {liar},{honest}"),
        10,
    );
    assert_eq!(verdicts(&score), ["failed", "passed"], "{score}");
    assert!(
        score["totals"]["differences"][0]
            .as_str()
            .unwrap()
            .contains("the export has"),
        "{score}"
    );
}
