//! `tally doctor --readiness` on the canary's cluster: each remedy turns its item to proven.

use std::fs;
use std::time::Duration;

use admin::desks;
use admin::desks::DeskClient;
use cluster_client::connection::NodeAddress;
use headquarters::ChairRequestKind;
use headquarters::readiness::State::{Missing, NotChecked, Proven};
use headquarters::readiness::{Readiness, State, Topic};
use testkit::ProgramOutput;
use tests::cluster::Cluster;
use tests::nightly::is_nightly;
use tests::watching::Monitoring;
use tlog::UnixSeconds;

const ADMIN: &str = "--key keys/admin/admin-1.key";
const REGISTRAR: &str = "--key keys/registrar/registrar-1.key";

/// Prometheus may repeat its first alert only after a minute.
const WAIT_LIMIT: Duration = Duration::from_mins(2);

/// Needs a cluster whose canary runs.
pub(crate) async fn remedies_prove_each_item(cluster: &Cluster) {
    let (exit, list) = doctor(cluster, "--backups .").await;
    assert_eq!(
        topics(&list, Missing),
        [Topic::Build, Topic::Backup, Topic::Chairs, Topic::Staff]
    );
    assert_eq!(topics(&list, Proven), [Topic::Nodes, Topic::Canary]);
    assert_eq!(exit, 5);

    follow_remedies(cluster).await;
    let flags = format!(
        "--backups . --page {} {ADMIN}",
        cluster.keyed_election.plan.nodes[0].api_address
    );
    let list = until_exit(cluster, &flags, 11).await;
    assert_eq!(topics(&list, NotChecked), [Topic::Alerts]);

    // Only an administrator adds findings, and callers without a key or a card do not see them.
    let refused = run_tally(cluster, &format!("doctor --readiness {REGISTRAR}")).await;
    refused.exits(4);
    let (_, list) = doctor(cluster, "").await;
    assert_eq!(
        topics(&list, NotChecked),
        [Topic::Phones, Topic::Backup, Topic::Alerts]
    );
    if is_nightly() {
        a_test_alert_completes_the_list(cluster).await;
    }

    let backup = cluster.paths.folder.join("backup.tar");
    let bytes = fs::read(&backup).unwrap();
    fs::write(backup, &bytes[..bytes.len() / 2]).unwrap();
    let (_, list) = doctor(cluster, &flags).await;
    assert_eq!(topics(&list, Missing), [Topic::Backup]);
    assert!(list.checks[3].says.contains("is damaged"), "{list:?}");
}

async fn follow_remedies(cluster: &Cluster) {
    let nodes = [
        NodeAddress::parse(&cluster.keyed_election.plan.nodes[0].api_address.to_string()).unwrap(),
    ];
    let desks = DeskClient::open(&nodes, &fs::read(&cluster.paths.ca_file).unwrap()).unwrap();
    for (unit, keys) in cluster
        .keyed_election
        .units
        .iter()
        .filter(|(unit, _)| !unit.is_canary())
    {
        let chair_request = ChairRequestKind::Progress {
            practised: true,
            read: 0,
        };
        let request = desks::chair_request(
            &cluster.election,
            unit,
            chair_request,
            UnixSeconds::new(1),
            &keys.chair,
        );
        desks.ask(None, &request.unwrap()).await.unwrap();
    }
    let people = "name,role\nAl,operator\nBo,operator\nCy,reviewer\nDi,reviewer\nEd,supervisor\n";
    fs::write(cluster.paths.folder.join("people.csv"), people).unwrap();
    for remedy in [
        "backup save --out backup.tar".to_owned(),
        format!(
            "headquarters cards people.csv --out cards.pdf --yes {REGISTRAR} --key keys/registrar/registrar-2.key"
        ),
        format!("cluster freeze {ADMIN}"),
    ] {
        run_tally(cluster, &remedy).await.exits(0);
    }
}

async fn a_test_alert_completes_the_list(cluster: &Cluster) {
    let folder = cluster.paths.folder.join("watching");
    let monitoring = Monitoring::start(cluster, &folder).await.unwrap();
    let prometheus = format!(
        "--prometheus {}",
        monitoring.alerts_url().trim_end_matches("alerts")
    );
    let watchdog =
        monitoring.wait_for_alert("the watchdog", WAIT_LIMIT, |it| it.alert == "Watchdog");
    watchdog.await.unwrap();
    until_exit(cluster, &format!("{prometheus} --test-alert"), 11).await;
    let pager_alert =
        monitoring.wait_for_alert("the test", WAIT_LIMIT, |it| it.alert == "TallyTestAlert");
    let pager_alert = pager_alert.await.unwrap();
    assert_eq!(pager_alert.receiver, "pager");
    let code = pager_alert
        .summary
        .trim_end_matches('.')
        .rsplit(' ')
        .next()
        .unwrap();
    for (code, expected) in [("1", 11), (code, 0)] {
        let (exit, list) = doctor(
            cluster,
            &format!("{prometheus} --alert-code {code} {ADMIN}"),
        )
        .await;
        assert_eq!(exit, expected, "{list:?}");
    }
}

/// Repeats the command, because nodes and Prometheus answer with slightly older counts.
async fn until_exit(cluster: &Cluster, flags: &str, expected: i32) -> Readiness {
    let fetch_state = async || {
        let (exit, list) = doctor(cluster, flags).await;
        println!("missing: {:?}", topics(&list, Missing));
        (exit == expected).then_some(list)
    };
    cluster
        .wait("the verdict", Duration::from_secs(30), fetch_state)
        .await
        .unwrap()
}

async fn doctor(cluster: &Cluster, flags: &str) -> (i32, Readiness) {
    let answer = run_tally(cluster, &format!("--json doctor --readiness {flags}")).await;
    let list = serde_json::from_str(&answer.stdout).unwrap_or_else(|_| panic!("{answer:?}"));
    (answer.code, list)
}

/// Runs `tally` in the election's folder. The nodes' authority stands in for a public one.
async fn run_tally(cluster: &Cluster, line: &str) -> ProgramOutput {
    let tally = cluster.tally().folder(&cluster.paths.folder).arg_line(line);
    let tally = tally.variable("SSL_CERT_FILE", &cluster.paths.ca_file);
    tally.variable("TALLY_OUTBOX", "outbox").run_async().await
}

fn topics(list: &Readiness, state: State) -> Vec<Topic> {
    let checks = list.checks.iter().filter(|it| it.state == state);
    checks.map(|it| it.topic).collect()
}
