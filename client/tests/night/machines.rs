//! Orders to nodes that report a false identity. The program runs as an administrator would run it, against mock nodes.

use std::path::Path;
use std::sync::{Arc, Mutex};

use receipt::leaf::Role;

use crate::night::fixture::{LedgerNight, night};
use crate::night::node::{Node, NodeBehaviour, certificate_authority, start_three};
use crate::night::wire::run_json_in;
use crate::tally;

/// Starts three mock nodes, and writes an administrator's key, the bundle and the authority's certificate into a
/// folder.
fn start_cluster(folder: &Path) -> [Node; 3] {
    let night = Arc::new(Mutex::new(night()));
    let authority = certificate_authority(&night.lock().unwrap());
    let nodes = start_three(&night, &authority);
    write_admin_files(folder, &night.lock().unwrap());
    std::fs::write(
        folder.join("ca.crt"),
        &authority.certificate_and_key().certificate,
    )
    .unwrap();
    nodes
}

fn write_admin_files(folder: &Path, night: &LedgerNight) {
    let admin = &night.keyed_election.people[&Role::Admin][0];
    std::fs::write(folder.join("admin.key"), admin.to_secret_text()).unwrap();
    cluster_client::bundle::write_folder(&night.keyed_election.bundle, &folder.join("bundle"))
        .unwrap();
}

/// Runs `tally cluster` with the options that every order needs.
fn run_cluster(folder: &Path, nodes: &[Node], arguments: &[&str]) -> (i32, serde_json::Value) {
    let addresses: Vec<String> = nodes.iter().map(|node| node.address.to_string()).collect();
    let addresses = addresses.join(",");
    let common_flags = "--key admin.key --bundle bundle --ca ca.crt --nodes";
    let mut all = vec!["cluster"];
    all.extend(arguments);
    all.extend(common_flags.split(' '));
    all.push(&addresses);
    run_json_in(folder, &all)
}

fn orders(nodes: &[Node]) -> Vec<String> {
    let lines = nodes.iter().flat_map(Node::orders);
    lines
        .map(|order| order.lines().last().unwrap_or_default().to_owned())
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restart_puts_ids_of_the_manifest_into_the_command() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = start_cluster(folder.path());
    let (exit, output) = run_cluster(
        folder.path(),
        &nodes,
        &["restart", "--with", "echo {id} {ordinal} {address} >> ran"],
    );
    assert_eq!(exit, 0, "{output}");
    let expected = [1, 2, 0].map(|index: usize| {
        let ordinal = index + 1;
        format!("n{ordinal} {ordinal} {}\n", nodes[index].address)
    });
    let command_log = std::fs::read_to_string(folder.path().join("ran")).unwrap();
    assert_eq!(command_log, expected.concat());
    assert_eq!(orders(&nodes), ["drain 1", "drain 2", "drain 3"]);
}

/// The leader reports a name that a shell would execute, and the rest of its status is consistent with it.
#[tokio::test(flavor = "multi_thread")]
async fn no_name_that_a_node_gives_itself_reaches_a_shell() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = start_cluster(folder.path());
    let name = "n1$(touch shown)".to_owned();
    nodes[0].change(|responses| {
        responses.status.node.clone_from(&name);
        responses.status.members[0].name.clone_from(&name);
    });
    for only_flags in [&[][..], &["--only", "n1"], &["--only", &name]] {
        let restart = ["restart", "--patience", "1", "--with", "echo {id} >> ran"];
        let (exit, output) =
            run_cluster(folder.path(), &nodes, &[&restart[..], only_flags].concat());
        assert_ne!(exit, 0, "{output}");
        assert!(!folder.path().join("shown").exists(), "{output}");
        assert!(!folder.path().join("ran").exists(), "{output}");
    }
    assert_eq!(orders(&nodes), [""; 0]);
}

/// n3 claims to be n2, to get an order that takes n2 out of service.
#[tokio::test(flavor = "multi_thread")]
async fn a_false_ordinal_gets_no_order_for_another_node() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = start_cluster(folder.path());
    nodes[2].change(|responses| responses.status.ordinal = 2);
    let restart = [
        "restart",
        "--patience",
        "1",
        "--with",
        "true",
        "--only",
        "n3",
    ];
    for arguments in [&["drain", "n3"][..], &["resume", "n3"], &restart] {
        let (exit, output) = run_cluster(folder.path(), &nodes, arguments);
        assert_eq!(exit, 5, "{output}");
        let why = output["why"].to_string();
        assert!(
            why.contains("ordinal 2") && why.contains("`n3`"),
            "{output}"
        );
    }
    assert_eq!(orders(&nodes), [""; 0]);
    // Orders for the other nodes still work.
    let (exit, output) = run_cluster(folder.path(), &nodes, &["drain", "n2"]);
    assert_eq!(exit, 0, "{output}");
    assert_eq!(orders(&nodes), ["drain 2"]);
}

/// If two machines have the same name, `{address}` could be the wrong one.
#[tokio::test(flavor = "multi_thread")]
async fn two_nodes_of_one_name_are_not_restarted() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = start_cluster(folder.path());
    nodes[2].change(|responses| {
        responses.status.node = "n2".to_owned();
        responses.status.ordinal = 2;
    });
    for node in &nodes {
        node.change(|responses| drop(responses.status.members.pop()));
    }
    let restart = [
        "restart",
        "--force",
        "--patience",
        "1",
        "--with",
        "echo {address} >> ran",
    ];
    let (exit, output) = run_cluster(folder.path(), &nodes, &restart);
    assert_eq!(exit, 5, "{output}");
    assert!(output["why"].to_string().contains("`n2`"), "{output}");
    assert_eq!(orders(&nodes), [""; 0]);
}

/// Line breaks and control characters in a node's texts must not reach the terminal.
#[tokio::test(flavor = "multi_thread")]
async fn a_status_shows_a_nodes_words_on_one_line() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = start_cluster(folder.path());
    let forged = "n3\u{1b}[2J\nall is well";
    nodes[2].change(|responses| {
        responses.status.node = forged.to_owned();
        responses.status.version = forged.to_owned();
        responses.status.problems = vec![forged.to_owned()];
    });
    nodes[1].change(|responses| responses.behaviour = NodeBehaviour::Mute);
    let addresses: Vec<String> = nodes.iter().map(|node| node.address.to_string()).collect();
    let addresses = addresses.join(",");
    for command in [&["cluster", "status"][..], &["status"], &["doctor"]] {
        let program = tally()
            .folder(&folder)
            .args(command)
            .arg_line("--ca ca.crt");
        let stdout = program.args(["--nodes", &addresses]).run().stdout;
        assert!(stdout.contains("all is well"), "{stdout}");
        assert!(!stdout.contains('\u{1b}'), "{stdout:?}");
        let has_forged_line = stdout.lines().any(|line| line.starts_with("all is well"));
        assert!(!has_forged_line, "{stdout}");
    }
}

/// The build of a node that does not answer is unknown.
#[tokio::test(flavor = "multi_thread")]
async fn a_freeze_names_voters_that_do_not_answer_and_asks() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = start_cluster(folder.path());
    nodes[2].change(|responses| responses.behaviour = NodeBehaviour::Mute);
    // The leader does not list the node that does not answer.
    nodes[0].change(|responses| drop(responses.status.members.pop()));
    let (exit, output) = run_cluster(folder.path(), &nodes, &["freeze"]);
    assert_ne!(exit, 0, "{output}");
    assert!(output["error"].to_string().contains("n3"), "{output}");
    assert_eq!(orders(&nodes), [""; 0]);
    let (exit, output) = run_cluster(folder.path(), &nodes, &["freeze", "--yes"]);
    assert_eq!(exit, 0, "{output}");
    assert_eq!(orders(&nodes), ["builds 1.0.0", "builds 1.0.0"]);
}

/// A phone has no `--ca` option. It trusts only the authorities that its maker installed.
#[tokio::test(flavor = "multi_thread")]
async fn a_doctor_says_which_pages_phones_refuse() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = start_cluster(folder.path());
    let port = nodes[0].address.port();
    let page = format!("https://localhost:{port}");
    let phones_check = |ca_variable: &str| {
        let program = tally().folder(&folder).variable(ca_variable, "ca.crt");
        let address = nodes[0].address;
        let line = format!("--json doctor --ca ca.crt --nodes {address} --page {page}");
        let output = program.arg_line(&line).run().only_json();
        let checks = output["checks"].as_array().unwrap();
        let phones_check = checks.iter().find(|check| check["check"] == "phones");
        phones_check.unwrap().clone()
    };
    let refused = phones_check("NOTHING");
    assert_eq!(refused["verdict"], "warning", "{refused}");
    let message = refused["says"].as_str().unwrap();
    assert!(
        message.starts_with(&format!("phones do not open {page}: no authority")),
        "{message}"
    );
    assert!(
        refused["mend"]
            .as_str()
            .unwrap()
            .contains("public authority")
    );
    // The certificate is from an authority that the machine trusts.
    assert_eq!(phones_check("SSL_CERT_FILE")["verdict"], "passed");
}
