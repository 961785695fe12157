//! People type at desks while chairs report. Headquarters' entries change the state without adding a leaf. Nodes must
//! therefore compare their states at the same log position, or they find differences that do not exist.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::ensure;
use futures::future::try_join_all;
use headquarters::{ChairRequestKind, DeskAction, Queue, Role};
use tests::desks::{Headquarters, Person};
use tests::figures::{TestMeasurements, usual_or_nightly};
use tests::load::Load;
use tests::metrics::metric;
use tests::stage::Stage;

const DESKS: usize = 3;

/// Chairs who report at the same time, each a few times a second.
const CHAIR_LOAD: Load = Load {
    chairs: 4,
    pause: Duration::from_millis(200),
};

/// Metrics that count differences between nodes.
const DIFFERENCES: [&str; 4] = [
    "tally_state_mismatch_total",
    "tally_root_mismatch_total",
    "tally_split_view_evidence_total",
    "tally_cosigning_stopped",
];

/// Signs in three people, each with an assigned call.
async fn sign_in_typists(stage: &Stage) -> anyhow::Result<Vec<Person>> {
    let headquarters =
        Headquarters::open(&stage.cluster, &[("Ana", Role::Operator); DESKS]).await?;
    let mut desks = Vec::new();
    for number in 0..DESKS {
        let (unit, _) = stage.unit(2 * CHAIR_LOAD.chairs + number)?;
        let call = ChairRequestKind::Call {
            phone: "515 555 0100".to_owned(),
            caller: "the chair".to_owned(),
        };
        headquarters
            .send_chair_request(&stage.cluster, &unit, call)
            .await?;
        let person = headquarters.sign_in(number + 1, "desk").await?;
        person.next_item(Queue::Calls).await?;
        desks.push(person);
    }
    Ok(desks)
}

/// Everyone types as fast as the nodes answer. Returns the number of saved keystrokes.
async fn type_for(desks: &[Person], duration: Duration) -> anyhow::Result<usize> {
    let started = Instant::now();
    let typists = desks.iter().map(|person| async move {
        let item = person.screen().await?.item.map(|item| item.id);
        let Some(item) = item else {
            anyhow::bail!("no item is assigned");
        };
        let mut saved_count = 0_usize;
        while started.elapsed() < duration {
            let cells = BTreeMap::from([("attendees".to_owned(), saved_count.to_string())]);
            person.act(DeskAction::Keep { item, cells }).await?;
            saved_count += 1;
        }
        Ok(saved_count)
    });
    Ok(try_join_all(typists).await?.into_iter().sum())
}

/// Checks that no node has found a difference from another one.
async fn check_nodes_agree(stage: &Stage) -> anyhow::Result<()> {
    for ordinal in stage.cluster.ordinals() {
        for name in DIFFERENCES {
            let figure = metric(stage, ordinal, name).await?;
            ensure!(figure == 0, "node {ordinal}: {name} is {figure}");
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn desks_type_while_chairs_report_and_every_node_goes_on_signing() {
    let seconds = usual_or_nightly(15, 600);
    let duration = Duration::from_secs(seconds.try_into().unwrap());
    let stage = Stage::open(12).await.unwrap();
    let desks = sign_in_typists(&stage).await.unwrap();
    let load_future = CHAIR_LOAD.during(&stage, async |_| type_for(&desks, duration).await);
    let (acts, measurements) = load_future.await.unwrap();
    check_nodes_agree(&stage).await.unwrap();
    TestMeasurements::of("desks that type")
        .count("desks", DESKS)
        .count("seconds", seconds)
        .count("acts", acts)
        .count("receipts", measurements.receipt_times.len())
        .print();
    // The short run shares the machine with other tests, so it requires only a few acts.
    assert!(
        acts >= usual_or_nightly(100, 20_000),
        "{acts} acts in {seconds} s"
    );
}

/// Each node reports an applied entry 20 ms after it was written.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_position_that_is_told_late_is_taken_for_no_difference() {
    let stage = Stage::prepare(12, 3).unwrap();
    for ordinal in stage.cluster.ordinals() {
        let late = ["env", "TALLY_MUTANT=told-late"];
        stage.cluster.start_with_prefix(ordinal, &late).unwrap();
    }
    stage.cluster.open_log().await.unwrap();
    let desks = sign_in_typists(&stage).await.unwrap();
    // Nodes compare their states every second.
    type_for(&desks, Duration::from_secs(8)).await.unwrap();
    check_nodes_agree(&stage).await.unwrap();
    stage.send_report(0).await.unwrap();
}
