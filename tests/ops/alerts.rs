//! Checks the alert rules and the dashboards. Every metric that they use must exist, every alert must have a runbook,
//! and every runbook an alert.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::fs;
use std::time::Duration;

use assets::runbooks::limits;
use testkit::Program;
use tests::figures::TestMeasurements;
use tests::stage::Stage;
use tests::watching::{Monitoring, Notification};

#[test]
#[ignore = "needs Prometheus"]
fn promtool_and_amtool_accept_rules_routes_and_dashboards() {
    let check = Program::new(xtask::root().join("ops/prometheus/check.sh"));
    check.run().exits(0);
}

/// Every metric that a dashboard or an alert rule names, without the suffixes that a histogram adds.
fn referenced_metrics() -> BTreeSet<String> {
    let root = xtask::root();
    let mut expressions = xtask::dashboards::all_expressions();
    for entry in fs::read_dir(root.join("ops/prometheus/rules")).unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_some_and(|it| it == "yml") {
            let rules = fs::read_to_string(path).unwrap();
            let lines = rules.lines().map(str::trim);
            let found = lines.filter_map(|line| line.strip_prefix("expr:"));
            expressions.extend(found.map(str::to_owned));
        }
    }
    expressions
        .join(" ")
        .split(|c: char| !(c.is_ascii_alphanumeric() || matches!(c, '_' | ':')))
        // Names with colons come from recording rules, whose own metrics are checked there.
        .filter(|word| word.starts_with("tally_") || word.starts_with("process_"))
        .map(|word| word.strip_suffix("_bucket").unwrap_or(word).to_owned())
        .collect()
}

/// Every metric in use must come from a node or from one of `tally`'s services.
#[test]
fn every_metric_asked_for_exists() {
    let root = xtask::root();
    let catalogue = fs::read_to_string(root.join("node/metrics.txt")).unwrap();
    let known_metrics: BTreeSet<&str> = catalogue
        .lines()
        .filter_map(|line| line.split(' ').next())
        .collect();
    let sources = [
        "crates/admin/src/canary.rs",
        "crates/admin/src/auditor/backup/keep.rs",
        "crates/admin/src/health/metrics.rs",
    ]
    .map(|file| fs::read_to_string(root.join(file)).unwrap());
    let written = sources.iter().flat_map(|text| {
        let shipped_code = text.split("#[cfg(test)]").next().unwrap();
        shipped_code
            .split('"')
            .filter(|word| word.starts_with("tally_"))
    });
    let written: BTreeSet<&str> = written.collect();
    let manual = fs::read_to_string(root.join("docs/metrics.md")).unwrap();
    for name in &written {
        assert!(
            manual.contains(&format!("`{name}`")),
            "{name} is not in the manual"
        );
    }
    let known_metrics: BTreeSet<&str> = written.into_iter().chain(known_metrics).collect();
    let referenced = referenced_metrics();
    assert!(referenced.len() > 10, "{referenced:?}");
    let missing: Vec<&String> = referenced
        .iter()
        .filter(|name| !known_metrics.contains(name.as_str()))
        .collect();
    assert_eq!(missing, Vec::<&String>::new());
}

/// The text of each rule, by the alert's name.
fn alert_rules() -> BTreeMap<String, String> {
    let rules = fs::read_to_string(xtask::root().join("ops/prometheus/rules/alerts.yml")).unwrap();
    let rules = rules.split("- alert: ").skip(1);
    rules
        .map(|it| (it.lines().next().unwrap().to_owned(), it.to_owned()))
        .collect()
}

/// An alert without a runbook wakes people who do not know what to do. A runbook without an alert is never read.
#[test]
fn every_alert_has_a_first_step_and_a_runbook() {
    let folder = xtask::root().join("ops/runbooks");
    let index = fs::read_to_string(folder.join("README.md")).unwrap();
    let mut files = BTreeSet::from([OsString::from("README.md")]);
    for (alert, rule) in alert_rules() {
        let (_, file) = rule.split_once("runbook: ops/runbooks/").unwrap();
        let file = file.lines().next().unwrap();
        for part in [
            "description: ",
            "first_step: ",
            &format!("{{{{ end }}}}/runbooks/{file}"),
        ] {
            assert!(rule.contains(part), "{alert} lacks `{part}`");
        }
        assert!(index.contains(&format!("]({file})")), "{file}");
        let page = fs::read_to_string(folder.join(file)).unwrap();
        let opening = page.split("\n\n").nth(1).unwrap();
        assert!(
            opening.starts_with("**You see.**") && opening.contains(&format!("`{alert}`")),
            "{file}"
        );
        for part in [
            "Impact on the night",
            "Diagnose",
            "Act",
            "Verify",
            "Escalate",
        ] {
            assert!(
                page.contains(&format!("**{part}.**")),
                "{file} does not say: {part}"
            );
        }
        assert!(!page.contains("tally_"), "{file} needs Prometheus");
        files.insert(file.into());
    }
    let present_files = fs::read_dir(folder)
        .unwrap()
        .map(|it| it.unwrap().file_name());
    assert_eq!(files, present_files.collect());
}

#[test]
fn alerts_have_the_limits_of_the_verdict() {
    let rules = alert_rules();
    for (alert, comparison, limit) in [
        (
            "TallyCertificateExpiring",
            "<",
            limits::MIN_VALIDITY_SECONDS,
        ),
        (
            "TallyAddressCertificateExpiring",
            "<",
            limits::MIN_VALIDITY_SECONDS,
        ),
        ("TallyDiskFilling", "<", limits::MIN_FREE_BYTES),
        ("TallyDiskStalled", ">=", limits::STALL_SECONDS),
        ("TallyReceiptsSlow", ">", limits::SLOW_RECEIPT_SECONDS),
        ("TallyReceiptsPending", ">", limits::PENDING_SECONDS),
        ("TallyCanaryFailing", ">=", limits::FAILED_TESTS),
        ("TallyReportsRefused", ">=", limits::REFUSALS_TO_WARN),
        ("TallyReportsStopped", ">", limits::NO_REPORT_SECONDS),
        ("TallyResultsStale", ">", limits::RESULTS_AGE_SECONDS),
        ("TallyBackupStale", ">", limits::BACKUP_AGE_SECONDS),
        ("TallyWitnessLagging", ">", limits::WITNESS_LAG_SECONDS),
        (
            "TallyQueueUnattended",
            "calls\"}) >",
            limits::CALL_WAIT_SECONDS,
        ),
        (
            "TallyQueueUnattended",
            "review\"}) >",
            limits::SHEET_WAIT_SECONDS,
        ),
        ("TallyMailboxUnread", ">", limits::UNREAD_SECONDS),
    ] {
        let expression = rules[alert]
            .lines()
            .nth(1)
            .unwrap()
            .replace(&format!("{limit})"), &format!("{limit} "))
            + " ";
        assert!(
            expression.contains(&format!("{comparison} {limit} ")),
            "{alert}: {limit}"
        );
    }
}

/// Prometheus serves the folder in `--web.user-assets` to everyone who can reach it. The guide once named the folder
/// that has the webhooks' addresses and the nodes' keys.
#[test]
fn prometheus_serves_runbooks_alone() {
    let ops = xtask::root().join("ops");
    let script = fs::read_to_string(ops.join("prepare-machine")).unwrap();
    let served: BTreeSet<&str> = script
        .split("--web.user-assets=")
        .skip(1)
        .filter_map(|rest| {
            rest.split(|c: char| c.is_whitespace() || "\"`".contains(c))
                .next()
        })
        .collect();
    assert_eq!(served, BTreeSet::from(["$share/prometheus/assets"]));
    let folder = |path: &str| {
        fs::read_dir(ops.join(path))
            .unwrap()
            .map(|entry| entry.unwrap().file_name())
    };
    assert_eq!(
        folder("prometheus/assets").collect::<Vec<_>>(),
        ["runbooks"]
    );
    let runbooks: BTreeSet<_> = folder("runbooks").collect();
    assert_eq!(
        folder("prometheus/assets/runbooks").collect::<BTreeSet<_>>(),
        runbooks
    );
}

/// Starts Prometheus and Alertmanager for a cluster without running nodes.
async fn watch_nothing() -> (Stage, Monitoring) {
    let stage = Stage::prepare(3, 3).unwrap();
    let folder = stage.folder().join("watching");
    let monitoring = Monitoring::start(&stage.cluster, &folder).await.unwrap();
    (stage, monitoring)
}

/// If the monitoring cannot reach the cluster, the alert must say so instead of reporting a missing leader.
#[tokio::test]
#[ignore = "needs Prometheus"]
async fn an_unreachable_cluster_is_called_unreachable() {
    let (_stage, monitoring) = watch_nothing().await;
    let pager_call = monitoring.wait_for_alert("a page", Duration::from_mins(1), |notification| {
        notification.receiver == "pager" && notification.alert == "TallyNoLeader"
    });
    let pager_call = pager_call.await.unwrap();
    assert_eq!(pager_call.summary, "Prometheus reaches no node.");
}

/// A service that expects a message every minute would raise false alarms if messages came less often.
#[tokio::test]
#[ignore = "runs with ./ops/test --only ops"]
async fn the_dead_mans_switch_hears_each_minute() {
    let (_stage, monitoring) = watch_nothing().await;
    let after = |last: Duration| {
        move |notification: &Notification| {
            notification.receiver == "dead-mans-switch" && notification.at > last
        }
    };
    // When Prometheus sends the first message, it has not found Alertmanager yet. It repeats the message after a
    // minute.
    let wait_limit = Duration::from_secs(90);
    let first = monitoring.wait_for_alert("a first sign", wait_limit, after(Duration::ZERO));
    let first = first.await.unwrap().at;
    let second = monitoring.wait_for_alert("a second sign", wait_limit, after(first));
    let second = second.await.unwrap().at;
    TestMeasurements::of("dead man's switch")
        .time("between", second.saturating_sub(first))
        .print();
}

/// Every alert must occur in the tests of the rules. The watchdog is excluded, because it always fires.
#[test]
fn every_alert_is_tested() {
    let root = xtask::root();
    let rules = fs::read_to_string(root.join("ops/prometheus/rules/alerts.yml")).unwrap();
    let tests: String = fs::read_dir(root.join("ops/prometheus/tests"))
        .unwrap()
        .map(|file| fs::read_to_string(file.unwrap().path()).unwrap())
        .collect();
    for alert in rules
        .lines()
        .filter_map(|line| line.trim().strip_prefix("- alert: "))
    {
        let cases: Vec<&str> = tests
            .split("alertname: ")
            .filter(|case| case.starts_with(alert))
            .collect();
        let has_firing_case = cases.iter().any(|case| case.contains("exp_labels"));
        let is_quiet = cases.iter().any(|case| {
            case.lines()
                .nth(1)
                .is_some_and(|l| l.trim() == "exp_alerts: []")
        });
        assert!(
            has_firing_case && (is_quiet || alert == "Watchdog"),
            "{alert}: fires {has_firing_case}, quiet {is_quiet}"
        );
        assert!(!cases[0].is_empty());
    }
}
