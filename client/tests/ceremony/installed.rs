//! Sets up a node's folder below `/etc/tally` from the files of the ceremony.

use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;

use crate::ceremony::steps::CeremonyStage;

use testkit::Program;

const INSTALL: &str = "node install n2 --root root --from n2 --bundle bundle --host n2.example";

/// An election whose node n2 has encrypted keys and certificates, and a root folder with the
/// package.
fn stage() -> (CeremonyStage, String) {
    let stage = CeremonyStage::new();
    let fingerprint = stage.create_election().to_string();
    for key in ["log", "cosigner"] {
        stage.tally(&format!(
            "key encrypt n2/{key}.key --passphrase-file passphrase"
        ));
    }
    stage.write("of-ca", "the authority's own passphrase\n");
    stage.tally("cert init ca --election caucus --passphrase-file of-ca");
    stage.tally(&format!("cert issue n2 --ca ca --election caucus --id n2 --ordinal 2 --host n2.example {BOTH_PASSPHRASES}"));
    std::fs::create_dir_all(stage.path("root/etc/tally")).unwrap();
    (stage, fingerprint)
}

const BOTH_PASSPHRASES: &str = "--passphrase-file of-ca --passphrase-file passphrase";

fn mode(path: &Path) -> u32 {
    std::fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn one_command_sets_up_a_nodes_folder_and_never_twice() {
    let (stage, fingerprint) = stage();
    std::fs::copy(stage.path("ca/ca.crt"), stage.path("n2/ca.crt")).unwrap();
    let install = format!("{INSTALL} --fingerprint {fingerprint} --passphrase-file passphrase");
    let printed = stage.tally(&format!("{install} --time-zone America/Chicago"));
    assert_eq!(printed[0]["folder"], "root/etc/tally/n2");

    let folder = stage.path("root/etc/tally/n2");
    let owner = std::fs::metadata(stage.path("root/etc/tally")).unwrap();
    assert_eq!(mode(&folder), 0o750);
    let mut names = Vec::new();
    for entry in std::fs::read_dir(&folder).unwrap() {
        let file = entry.unwrap();
        let metadata = file.metadata().unwrap();
        assert_eq!(mode(&file.path()), 0o640, "{:?}", file.path());
        assert_eq!((metadata.uid(), metadata.gid()), (owner.uid(), owner.gid()));
        names.push(file.file_name().into_string().unwrap());
    }
    names.sort();
    let expected =
        "api.crt api.key ca.crt cosigner.key log.key node.toml passphrase peer.crt peer.key";
    assert_eq!(names.join(" "), expected);

    let settings: toml::Table = stage.text("root/etc/tally/n2/node.toml").parse().unwrap();
    assert_eq!(settings["data_dir"].as_str(), Some("/var/lib/tally/n2"));
    assert_eq!(
        settings["api"]["advertise"].as_str(),
        Some("n2.example:7100")
    );
    // The caucuses open at seven in the evening local time, which is the next day in UTC.
    assert_eq!(settings["publisher"]["day"].as_str(), Some("2028-01-31"));
    let full_fingerprint = &stage.tally("election fingerprint --bundle bundle")[0]["genesis"];
    assert_eq!(
        settings["election"]["fingerprint"].as_str(),
        full_fingerprint.as_str()
    );

    let second_refusal = stage.refusal_of(&install);
    assert!(
        second_refusal.contains("exists") && second_refusal.contains("nothing was changed"),
        "{second_refusal}"
    );
}

/// All faults are reported at once, each with a way to fix it.
#[test]
fn install_names_each_fault_with_its_remedy_and_writes_nothing() {
    let (stage, fingerprint) = stage();
    let install = format!("{INSTALL} --fingerprint {fingerprint} --passphrase-file passphrase");
    let missing = stage.refusal_of(&install);
    assert!(
        missing.contains("`ca.crt` is missing: `tally cert init`"),
        "{missing}"
    );

    std::fs::copy(stage.path("ca/ca.crt"), stage.path("n2/ca.crt")).unwrap();
    let other_host = stage.refusal_of(&install.replace("n2.example", "n9.example"));
    assert!(
        other_host.contains("not valid for `n9.example`"),
        "{other_host}"
    );
    assert!(
        other_host.contains("tally cert issue --host n9.example"),
        "{other_host}"
    );

    std::fs::copy(stage.path("n3/cosigner.key"), stage.path("n2/cosigner.key")).unwrap();
    std::fs::copy(stage.path("n2/api.key"), stage.path("n2/peer.key")).unwrap();
    let refusal = stage.refusal_of(&install);
    assert!(
        refusal.contains("`cosigner.key` is not the key on the manifest's line of n2"),
        "{refusal}"
    );
    assert!(
        refusal.contains("`peer.crt` cannot be used: the key belongs to another"),
        "{refusal}"
    );

    stage.write("other", "another passphrase\n");
    std::fs::copy(stage.path("n2/log.key"), stage.path("n3/log.key")).unwrap();
    stage.tally("cert issue n3 --ca ca --election caucus --id n3 --ordinal 3 --host n3.example --passphrase-file of-ca --plain");
    std::fs::copy(stage.path("ca/ca.crt"), stage.path("n3/ca.crt")).unwrap();
    let wrong = install
        .replace("n2", "n3")
        .replace("file passphrase", "file other");
    let wrong = stage.refusal_of(&wrong);
    assert!(
        wrong.contains("the passphrase does not open the node's keys"),
        "{wrong}"
    );

    let stranger = install.replace("install n2", "install n7");
    assert!(
        stage
            .refusal_of(&stranger)
            .contains("the manifest has no node `n7`")
    );
    let remaining_files = std::fs::read_dir(stage.path("root/etc/tally")).unwrap();
    assert_eq!(remaining_files.count(), 0);
}

/// Certbot runs its deploy hook with the folder of the new files in an environment variable.
#[test]
fn a_renewed_public_certificate_is_put_into_place_by_certbots_hook() {
    let (stage, fingerprint) = stage();
    std::fs::copy(stage.path("ca/ca.crt"), stage.path("n2/ca.crt")).unwrap();
    let passphrase = "--passphrase-file passphrase";
    stage.tally(&format!(
        "{INSTALL} --fingerprint {fingerprint} {passphrase}"
    ));

    // The public authority. This machine is configured to trust it.
    stage.tally("cert init public --election caucus --plain");
    let run_hook = |host: &str| {
        let _ = std::fs::remove_dir_all(stage.path("live"));
        stage.tally(&format!(
            "cert issue live --plain --ca public --election caucus --id n2 --ordinal 2 --host {host}"
        ));
        for (from, to) in [("api.crt", "fullchain.pem"), ("api.key", "privkey.pem")] {
            std::fs::rename(stage.path("live").join(from), stage.path("live").join(to)).unwrap();
        }
        for peer in ["peer.crt", "peer.key"] {
            std::fs::remove_file(stage.path("live").join(peer)).unwrap();
        }
        let programs = Path::new(env!("CARGO_BIN_EXE_tally")).parent().unwrap();
        let path = format!("{}:/usr/bin:/bin", programs.display());
        let hook = Path::new(env!("CARGO_MANIFEST_DIR")).join("../ops/certbot-hook");
        let hook = Program::new(hook)
            .without_variables()
            .variable("PATH", path);
        let hook = hook.variable("RENEWED_LINEAGE", stage.path("live"));
        let hook = hook.variable("TALLY_ROOT", stage.path("root"));
        let hook = hook.variable("SSL_CERT_FILE", stage.path("public/ca.crt"));
        let answer = hook.run();
        (answer.code == 0, answer.stderr)
    };

    let before = stage.text("root/etc/tally/n2/api.crt");
    let (succeeded, output) = run_hook("n9.example");
    assert!(
        !succeeded && output.contains("not valid for `n2.example`"),
        "{output}"
    );
    assert_eq!(stage.text("root/etc/tally/n2/api.crt"), before);

    expect_both_pairs_or_none(&stage, &before);

    let (succeeded, output) = run_hook("n2.example");
    assert!(succeeded, "{output}");
    for (from, to) in [("fullchain.pem", "api.crt"), ("privkey.pem", "api.key")] {
        let path = stage.path("root/etc/tally/n2").join(to);
        assert_eq!(
            std::fs::read(&path).unwrap(),
            std::fs::read(stage.path("live").join(from)).unwrap()
        );
        assert_eq!(mode(&path), 0o640);
    }
    let remaining_files = std::fs::read_dir(stage.path("root/etc/tally/n2")).unwrap();
    assert_eq!(remaining_files.count(), 9);
}

/// If the second pair of files is not valid, the first one is not installed either.
fn expect_both_pairs_or_none(stage: &CeremonyStage, before: &str) {
    for (folder, authority) in [("both", "ca"), ("other", "public")] {
        stage.tally(&format!(
            "cert issue {folder} --ca {authority} --election caucus --id n2 --ordinal 2 --host n2.example {BOTH_PASSPHRASES}"
        ));
    }
    for file in ["peer.crt", "peer.key"] {
        std::fs::copy(
            stage.path("other").join(file),
            stage.path("both").join(file),
        )
        .unwrap();
    }
    let refused = stage.refusal_of("node renew n2 --root root --from both");
    assert!(
        refused.contains("peer.crt") && refused.contains("nothing was changed"),
        "{refused}"
    );
    assert_eq!(stage.text("root/etc/tally/n2/api.crt"), before);
}

/// The canary and the backup find their files below `/etc/tally`, whatever else is there.
#[test]
fn the_services_beside_the_nodes_are_set_up_with_the_same_owners() {
    let (stage, fingerprint) = stage();
    let common = format!(
        "--root root --nodes report.example:443 --ca ca/ca.crt --fingerprint {fingerprint}"
    );
    stage.tally(&format!(
        "node service canary --key sealed/chairs/P-0001.key {common}"
    ));
    stage.tally(&format!("node service backup {common}"));
    let settings = stage.text("root/etc/tally/canary.env");
    let expected = format!(
        "TALLY_NODES=report.example:443\nTALLY_CA=/etc/tally/ca.crt\nTALLY_FINGERPRINT={fingerprint}\n"
    );
    assert_eq!(stage.text("root/etc/tally/backup.env"), expected);
    assert_eq!(
        settings,
        format!("{expected}TALLY_KEY=/etc/tally/canary.key\n")
    );
    for name in ["canary.env", "canary.key", "backup.env", "ca.crt"] {
        assert_eq!(
            mode(&stage.path("root/etc/tally").join(name)),
            0o640,
            "{name}"
        );
    }
    assert!(
        stage
            .refusal_of(&format!("node service backup {common}"))
            .contains("exists")
    );
}
