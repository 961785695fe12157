//! The metrics that Prometheus reads from a running node.

use std::fs::{self, Permissions};
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use tests::figures::TestMeasurements;
use tests::load::Times;
use tests::stage::Stage;
use tests::watching::Monitoring;

/// The most time series of one node, without those about its process.
const MAX_SERIES: usize = 300;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Prometheus"]
async fn a_scrape_is_small_and_promtool_finds_nothing_wrong_with_it() {
    let mut series_counts = Vec::new();
    for units in [3, 300] {
        let stage = Stage::open(units).await.unwrap();
        for n in 0..3 {
            stage.send_report(n).await.unwrap();
        }
        let operations = stage.cluster.operations_address(1).unwrap();
        let prometheus = reqwest::Client::new();
        let scrape = async || {
            let address = format!("http://{operations}/metrics");
            let answer = prometheus.get(address).send().await;
            answer.unwrap().text().await.unwrap()
        };
        let text = scrape().await;
        let is_ours = |line: &&str| !line.starts_with('#') && !line.starts_with("process_");
        series_counts.push(text.lines().filter(is_ours).count());
        assert_eq!(run_promtool(&text), (true, String::new()));
        let mut scrapes = Times::default();
        for _ in 0..50 {
            let started = Instant::now();
            scrape().await;
            scrapes.push(started.elapsed());
        }
        TestMeasurements::of("scrape")
            .count("units", usize::try_from(units).unwrap())
            .count("series", *series_counts.last().unwrap())
            .times("scrape", &scrapes)
            .print();
    }
    assert_eq!(
        series_counts[0], series_counts[1],
        "it grows with the units"
    );
    assert!(series_counts[0] < MAX_SERIES, "{} series", series_counts[0]);
}

/// Metrics may cross a shared network. With a token file they cannot be read without the token, and Prometheus can read
/// them with the shipped configuration.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Prometheus"]
async fn protected_metrics_are_read_with_the_token_alone() {
    let stage = Stage::prepare(3, 3).unwrap();
    let token = "correct horse battery staple";
    for config in &stage.cluster.paths.node_configs {
        let text = fs::read_to_string(config).unwrap();
        let protected = "[operations]\ntls = true\ntoken_file = \"metrics.token\"";
        fs::write(config, text.replace("[operations]", protected)).unwrap();
        let file = config.with_file_name("metrics.token");
        fs::write(&file, format!("{token}\n")).unwrap();
        fs::set_permissions(&file, Permissions::from_mode(0o600)).unwrap();
    }
    let stage = stage.start().await.unwrap();

    let authority = fs::read(&stage.cluster.paths.ca_file).unwrap();
    let client = reqwest::Client::builder()
        .tls_certs_only([reqwest::Certificate::from_pem(&authority).unwrap()])
        .build()
        .unwrap();
    let operations = stage.cluster.operations_address(1).unwrap();
    for (page, sent, expected) in [
        ("metrics", None, 401),
        ("metrics", Some("wrong"), 401),
        ("metrics", Some(token), 200),
        // Kubernetes sends no token to these pages.
        ("livez", None, 200),
        ("readyz", None, 200),
    ] {
        let mut call = client.get(format!("https://{operations}/{page}"));
        if let Some(token) = sent {
            call = call.bearer_auth(token);
        }
        let status = call.send().await.unwrap().status();
        assert_eq!(status, expected, "{page} with {sent:?}");
    }
    let checks = client.get(format!("https://{operations}/readyz?verbose"));
    let reply = checks.send().await.unwrap().text().await.unwrap();
    assert_eq!(reply, "ok\n", "details are shown without the token");

    let folder = stage.folder().join("watching");
    let monitoring = Monitoring::start(&stage.cluster, &folder).await.unwrap();
    fs::write(folder.join("token"), token).unwrap();
    fs::write(folder.join("ca.crt"), authority).unwrap();
    fs::rename(folder.join("nodes.yml"), folder.join("protected-nodes.yml")).unwrap();
    let quiet_result = monitoring.wait_until_quiet(3, Duration::from_mins(2)).await;
    quiet_result.unwrap();
}

/// Runs `promtool check metrics`. Returns whether it succeeded, and its output.
fn run_promtool(text: &str) -> (bool, String) {
    let mut promtool = Command::new("promtool")
        .args(["check", "metrics"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("this test needs promtool: ops/dev/install.sh test");
    let mut input = promtool.stdin.take().unwrap();
    input.write_all(text.as_bytes()).unwrap();
    drop(input);
    let output = promtool.wait_with_output().unwrap();
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    (output.status.success(), errors)
}
