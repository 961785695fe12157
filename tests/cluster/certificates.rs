//! Certificates are replaced while nodes run. New connections get the new certificate. An unusable
//! certificate is reported and changes nothing. No report is lost.

use std::path::Path;
use std::time::Duration;

use admin::certificate::{CertificateAndKey, CertificateAuthority, NodeName};
use caucus::ElectionId;
use cluster_client::clock::{Clock, SystemClock};
use tests::metrics::metric;
use tests::stage::Stage;
use tlog::UnixSeconds;

/// Enough time for several checks of the files, on a busy machine.
const WAIT_LIMIT: Duration = Duration::from_mins(1);

fn now() -> UnixSeconds {
    SystemClock::start().unix()
}

fn write_pair(folder: &Path, kind: &str, pair: &CertificateAndKey) {
    std::fs::write(folder.join(format!("{kind}.crt")), &pair.certificate).unwrap();
    std::fs::write(folder.join(format!("{kind}.key")), &pair.key).unwrap();
}

fn node_name<'a>(election: &'a ElectionId, ordinal: u64, id: &'a str) -> NodeName<'a> {
    NodeName {
        election,
        id,
        ordinal,
    }
}

async fn is_signed_by(stage: &Stage, ca: &str) -> bool {
    let ca = reqwest::Certificate::from_pem(ca.as_bytes()).unwrap();
    let http = reqwest::Client::builder()
        .tls_certs_only([ca])
        .build()
        .unwrap();
    let api = stage.cluster.keyed_election.plan.nodes[0].api_address;
    http.get(format!("https://{api}/livez"))
        .send()
        .await
        .is_ok()
}

/// New connections get a new API certificate, even one of another authority. If the new certificate
/// is broken, this is counted in a metric, and the previous one stays in use.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_api_certificate_is_shown_and_a_broken_one_is_not() {
    let stage = Stage::open(4).await.unwrap();
    let folder = stage.cluster.node_folder(1).unwrap();
    let election = stage.cluster.keyed_election.plan.election.clone();
    let old_ca = std::fs::read_to_string(&stage.cluster.paths.ca_file).unwrap();
    let authority = CertificateAuthority::new(&election, now()).unwrap();
    let new_ca = authority.certificate_and_key().certificate.clone();
    let hosts = ["127.0.0.1".to_owned()];
    let pair = authority
        .issue_api(&node_name(&election, 1, "n1"), &hosts, now())
        .unwrap();
    assert!(is_signed_by(&stage, &old_ca).await && !is_signed_by(&stage, &new_ca).await);

    write_pair(&folder, "api", &pair);
    let has_new_certificate = async || is_signed_by(&stage, &new_ca).await.then_some(());
    stage
        .cluster
        .wait("the new one", WAIT_LIMIT, has_new_certificate)
        .await
        .unwrap();
    assert!(!is_signed_by(&stage, &old_ca).await);
    // Open connections continue. Other calls go to another node.
    stage.send_report(0).await.unwrap();

    std::fs::write(folder.join("api.crt"), "no certificate").unwrap();
    let failure_metric = "tally_certificate_reload_failed{use=\"api\"}";
    let metric_equals = async |expected| {
        let figure = metric(&stage, 1, failure_metric).await.ok()?;
        (figure == expected).then_some(())
    };
    let observation = stage
        .cluster
        .wait("the fault", WAIT_LIMIT, async || metric_equals(1).await);
    observation.await.unwrap();
    assert!(is_signed_by(&stage, &new_ca).await);
    write_pair(&folder, "api", &pair);
    let repaired = stage
        .cluster
        .wait("the reload", WAIT_LIMIT, async || metric_equals(0).await);
    repaired.await.unwrap();
    stage.send_report(1).await.unwrap();
}

/// The nodes move to certificates of a new authority in the steps that an operator would use: first
/// all nodes trust both authorities, then each uses its new certificate, then the old authority is
/// removed. A restart at the end forces new connections that use only the new certificates. A
/// certificate of another node is rejected.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_nodes_change_over_to_a_new_authority_without_a_restart() {
    let mut stage = Stage::open(4).await.unwrap();
    let election = stage.cluster.keyed_election.plan.election.clone();
    let authority = CertificateAuthority::new(&election, now()).unwrap();
    let new_ca = authority.certificate_and_key().certificate.clone();
    let folders: Vec<_> = (1..=3)
        .map(|ordinal| stage.cluster.node_folder(ordinal).unwrap())
        .collect();
    let old_ca = std::fs::read_to_string(folders[0].join("ca.crt")).unwrap();
    let wait_for_reloads = async |stage: &Stage, times: usize| {
        let have_all_reloaded = async || {
            let logs = folders.iter().map(|folder| folder.join("node.log"));
            let mut logs = logs.map(|log| std::fs::read_to_string(log).unwrap());
            let has_message = |log: String| {
                let lines = log.lines().filter(|line| {
                    line.contains("a new certificate is in use") && line.contains("peers")
                });
                lines.count() >= times
            };
            logs.all(has_message).then_some(())
        };
        let wait = stage
            .cluster
            .wait("the nodes to take it up", WAIT_LIMIT, have_all_reloaded);
        wait.await.unwrap();
    };

    for folder in &folders {
        std::fs::write(folder.join("ca.crt"), format!("{old_ca}{new_ca}")).unwrap();
    }
    wait_for_reloads(&stage, 1).await;
    for (folder, ordinal) in folders.iter().zip(1..) {
        let id = format!("n{ordinal}");
        let pair = authority
            .issue_peer(&node_name(&election, ordinal, &id), now())
            .unwrap();
        write_pair(folder, "peer", &pair);
    }
    wait_for_reloads(&stage, 2).await;
    for folder in &folders {
        std::fs::write(folder.join("ca.crt"), &new_ca).unwrap();
    }
    wait_for_reloads(&stage, 3).await;
    stage.send_report(0).await.unwrap();
    restart(&mut stage, 3).await;
    stage.send_report(1).await.unwrap();
    stage.cluster.wait_for_same_tree(3).await.unwrap();

    let other = authority
        .issue_peer(&node_name(&election, 1, "n1"), now())
        .unwrap();
    write_pair(&folders[1], "peer", &other);
    let failure_metric = "tally_certificate_reload_failed{use=\"peers\"}";
    let refused = async || {
        let figure = metric(&stage, 2, failure_metric).await.ok()?;
        (figure == 1).then_some(())
    };
    stage
        .cluster
        .wait("the refusal", WAIT_LIMIT, refused)
        .await
        .unwrap();
    stage.send_report(2).await.unwrap();
}

/// The node's own certificate is valid. The one of its issuer, which follows it in the file, has expired.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expired_certificate_in_a_chain_is_named() {
    let mut stage = Stage::open(2).await.unwrap();
    let election = &stage.cluster.keyed_election.plan.election;
    let expired = CertificateAuthority::new(election, UnixSeconds::new(1_000_000_000)).unwrap();
    let file = stage.cluster.node_folder(2).unwrap().join("api.crt");
    let own_pem = std::fs::read_to_string(&file).unwrap();
    std::fs::write(
        file,
        format!("{own_pem}{}", expired.certificate_and_key().certificate),
    )
    .unwrap();
    // A running node would keep its last certificate.
    restart(&mut stage, 2).await;
    let expiry_check = async || {
        let status = stage.cluster.tally().arg_line("--json status");
        let status = status.run_async().await;
        let check = &status.json["nodes"][1]["checks"][0];
        (check["cause"] == "certificate_expired").then(|| (status.code, check["node"].clone()))
    };
    let expiry_check = stage
        .cluster
        .wait("the check", WAIT_LIMIT, expiry_check)
        .await;
    assert_eq!(expiry_check.unwrap(), (5, "n2".into()));
}

async fn restart(stage: &mut Stage, ordinal: u64) {
    let exit_status = stage.cluster.stop(ordinal).await.unwrap();
    assert!(exit_status.success());
    stage.cluster.start_node(ordinal).unwrap();
}
