//! Runs the queries of the dashboards on a Prometheus that watches a real cluster.

use std::fs;
use std::time::Duration;

use tests::stage::Stage;
use tests::watching::Watching;

/// The longest time until a panel has data. Some need two scrapes or the changes of a minute.
const PATIENCE: Duration = Duration::from_mins(1);

#[test]
fn the_files_are_what_the_code_says() {
    for (file, text) in xtask::dashboards::generated(&xtask::root()).unwrap() {
        let written = fs::read_to_string(&file).unwrap_or_default();
        assert!(
            written == text,
            "`{}` is old: run `cargo xtask dashboards`",
            file.display()
        );
    }
}

/// Every panel must have data, so that broken ones are found before the night.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs the tools that ./ops/test installs"]
async fn every_panel_has_data_while_a_cluster_runs() {
    let stage = Stage::open(6).await.unwrap();
    let folder = stage.folder().join("watching");
    let watching = Watching::start(&stage.cluster, &folder).await.unwrap();
    for n in 0..3 {
        stage.report(n).await.unwrap();
    }
    let mut asked = xtask::dashboards::all_expressions(&xtask::root()).unwrap();
    // These queries have no result as long as no alert fires.
    asked.retain(|expression| !expression.contains("ALERTS{"));
    assert!(asked.len() > 40, "{asked:?}");
    let all_answered = stage.cluster.wait("every panel", PATIENCE, async || {
        let mut empty = Vec::new();
        for expression in std::mem::take(&mut asked) {
            let series = watching.query(&expression).await;
            if series.unwrap_or_default().is_empty() {
                empty.push(expression);
            }
        }
        asked = empty;
        asked.is_empty().then_some(())
    });
    let answered = all_answered.await;
    assert!(answered.is_ok(), "nothing for {asked:#?}");
}
