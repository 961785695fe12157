//! The shipped cache in front of nodes under embargo.

use std::process::{Child, Command};
use std::time::Duration;

use receipt::leaf::Role;
use rustix::process::{Pid, Signal, kill_process};

use super::marked_night::{embargoed_stage, record_marked_night};
use super::{record_act, signed_request, web_client};

/// Stops nginx with its workers, also if the test fails.
struct Nginx(Child);

impl Drop for Nginx {
    fn drop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.0), Signal::TERM);
        let _ = self.0.wait();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs nginx"]
async fn cache_gets_no_figure_with_a_readers_key_and_keeps_no_refusal() {
    let stage = &embargoed_stage().start().await.unwrap();
    let (_, marks) = record_marked_night(stage).await;
    let address = tests::ports::reserve(1).unwrap()[0];
    let folder = tempfile::tempdir().unwrap();
    let mut script = Command::new(xtask::root().join("ops/dev/cache.sh"));
    script
        .arg(&stage.cluster.paths.folder)
        .arg(address.port().to_string())
        .arg(folder.path());
    let _nginx = Nginx(script.spawn().unwrap());
    let client = web_client(stage);
    let signed = signed_request(stage, &stage.keys_of(Role::Reader).unwrap()[0], 0);
    let ask = async |path: &str| {
        let request = client
            .get(format!("https://{address}/v1/{path}"))
            .header("authorization", &signed);
        let answer = request.send().await.ok()?;
        Some((
            answer.status().as_u16(),
            marks.are_in(&answer.bytes().await.ok()?),
        ))
    };
    let paths = [
        ("results?unreleased=true", 200),
        ("page/totals", 200),
        ("exports/json", 403),
    ];
    let wait_limit = Duration::from_secs(20);
    for (path, status) in paths {
        let answer = stage
            .cluster
            .wait(path, wait_limit, async || ask(path).await)
            .await;
        assert_eq!(answer.unwrap(), (status, false), "{path}");
    }
    record_act(stage, Role::Publisher, "publish", "scope all\nreason end").await;
    for (path, _) in paths {
        let has_figures = async || ask(path).await.filter(|answer| *answer == (200, true));
        stage
            .cluster
            .wait(path, wait_limit, has_figures)
            .await
            .unwrap();
    }
}
