//! What the installer decides about lost and old nodes. No test reaches a machine.

use admin::certificate::CertificateAuthority;
use caucus::{ElectionId, ElectionRules};
use cluster_client::random::SeededRandom;
use cluster_client::{CliResult, Narrator};
use receipt::{ElectionKind, Manifest, NodeId, RecoveredPrefix};
use tlog::{Frontier, Origin, UnixSeconds};

use super::{HostingSettings, Installer};
use crate::deployment::{Deployment, MACHINES, parse_passphrase};
use crate::folder::Folder;
use crate::{NodePlan, Plan, make, small_roster};

const PASSPHRASE: &str = "the words of the machines\n";

#[derive(Debug, Clone, Copy)]
struct Silent;

impl Narrator for Silent {
    fn say(self, _: &str) {}

    fn warn(self, _: &str) {}
}

/// It has the nodes n1 to n3.
fn first_manifest() -> Manifest {
    let rules = ElectionRules::iowa_2020();
    let plan = Plan {
        election: ElectionId::parse("poll").unwrap(),
        origin: Origin::parse_election("tally.example/poll").unwrap(),
        kind: ElectionKind::Rehearsal,
        roster: small_roster(9, &rules).unwrap(),
        rules,
        nodes: NodePlan::on_loopback(3, 7100).unwrap(),
        opens: UnixSeconds::new(100),
        closes: UnixSeconds::new(200),
        vouchers_per_unit: 3,
        witnesses: Vec::new(),
    };
    let election = make(plan, &mut SeededRandom::new(1), UnixSeconds::new(50));
    election.unwrap().parsed_manifest
}

fn recovery_of(previous: &Manifest, ids: [&str; 3]) -> Manifest {
    let mut manifest = previous.clone();
    manifest.origin = Origin::parse_election(&format!("tally.example/poll/{}", ids[0])).unwrap();
    manifest.recovered_prefix = Some(RecoveredPrefix {
        origin: previous.origin.clone(),
        size: Frontier::new().size(),
        root: Frontier::new().root(),
    });
    for (line, id) in manifest.nodes.iter_mut().zip(ids) {
        line.id = NodeId::parse(id).unwrap();
    }
    manifest
}

/// Only n1 gets a folder, because each key takes a moment to encrypt.
fn deployment(folder: Folder) -> Deployment {
    Deployment {
        folder,
        election: "poll".to_owned(),
        origin: "tally.example/poll".to_owned(),
        time_zone: "UTC".to_owned(),
        is_drill: false,
        page_addresses: vec!["https://report.example".to_owned()],
        readers_address: None,
        hosts: vec!["n1.example".to_owned()],
        spare_host: None,
    }
}

fn installer<'r>(deployment: &'r Deployment, nodes: [&str; 3]) -> Installer<'r, Silent> {
    Installer {
        narrator: Silent,
        deployment,
        hosting: HostingSettings::new("admin".to_owned(), nodes.map(str::to_owned).into()),
        genesis: tlog::sha256(b"ours"),
        is_interactive: false,
        environment_text: &|_| Ok(String::new()),
    }
}

#[test]
fn add_node_drops_the_lost_node_and_can_run_again() {
    let temporary = tempfile::tempdir().unwrap();
    let deployment = deployment(Folder::at(temporary.path()));
    let folder = &deployment.folder;
    let installer = installer(&deployment, ["n1", "n2", "n3"]);
    folder.write("bundle/roster.txt", "").unwrap();
    deployment
        .write_machines(&parse_passphrase(PASSPHRASE).unwrap())
        .unwrap();
    deployment.pack_machines(installer.fingerprint()).unwrap();
    deployment.machine_folder("n3").create().unwrap();
    let manifest = first_manifest();
    let add = |host: &str, lost: &str| {
        let unlock = || -> CliResult<(String, CertificateAuthority)> {
            let election = ElectionId::parse("poll").unwrap();
            let ca = CertificateAuthority::new(&election, UnixSeconds::new(1_800_000_000))?;
            Ok((PASSPHRASE.to_owned(), ca))
        };
        installer.add_node(&manifest, host, Some(lost), unlock)
    };
    assert!(
        add("new.example", "n9")
            .unwrap_err()
            .what
            .contains("no node `n9`")
    );
    assert!(
        add("n1.example", "n1")
            .unwrap_err()
            .what
            .contains("the name of n1")
    );
    assert_eq!(folder.names_in(MACHINES), ["n1", "n3"]);

    let mut new_lines = Vec::new();
    for (lost, expected) in [("n2", ["n1", "n3", "n4"]), ("n1", ["n2", "n3", "n4"])] {
        assert_eq!(add("new.example", lost).unwrap(), "n4");
        let text = folder.read("machines.txt").unwrap();
        let ids = text.lines().map(|line| line.split(' ').nth(2).unwrap());
        assert_eq!(ids.collect::<Vec<_>>(), expected);
        new_lines.push(text.lines().last().unwrap().to_owned());
    }
    assert_eq!(new_lines[0], new_lines[1]);
}

#[test]
fn old_node_ids_needs_the_signed_recovery_of_the_present_nodes() {
    let deployment = deployment(Folder::at("unused"));
    let first = first_manifest();
    let second = recovery_of(&first, ["n5", "n6", "n7"]);
    let old_ids = |versions: &[&Manifest], nodes: [&str; 3]| {
        let ids = installer(&deployment, nodes).old_node_ids(versions);
        ids.ok().map(|ids| ids.join(" "))
    };
    assert_eq!(old_ids(&[&first], ["n1", "n2", "n3"]), None);
    assert_eq!(old_ids(&[&first], ["n5", "n6", "n7"]), None);
    assert_eq!(old_ids(&[&first, &second], ["n8", "n9", "n10"]), None);
    assert_eq!(
        old_ids(&[&first, &second], ["n5", "n6", "n7"]).unwrap(),
        "n1 n2 n3"
    );
}

#[test]
fn nodes_to_stop_leaves_new_nodes_and_other_elections() {
    let deployment = deployment(Folder::at("unused"));
    let installer = installer(&deployment, ["n5", "n6", "n7"]);
    let ours = tlog::b64::encode_hash(&installer.genesis);
    let other = tlog::b64::encode_hash(&tlog::sha256(b"other"));
    let listing = format!("n1 {ours}\nn2 {other}\nn3 \nn5 {ours}\n");
    assert_eq!(
        installer.nodes_to_stop(&listing, &["n1", "n2", "n3"]),
        ["n1"]
    );
}
