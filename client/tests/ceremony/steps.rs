//! The whole ceremony of an election, with the program as people run it. Keys are created where they are used, a plan
//! is written, an authority of three people signs on separate machines, and successors and the next manifest version
//! follow.

use std::path::{Path, PathBuf};

use files::keyfile;
use receipt::{Election, Fingerprint, VersionStart};
use serde_json::Value;
use testkit::ProgramOutput;

use super::sheets::run_poppler;
use crate::tally;

/// The folder in which the program runs.
pub(crate) struct CeremonyStage {
    folder: tempfile::TempDir,
}

impl CeremonyStage {
    pub(crate) fn new() -> CeremonyStage {
        let stage = CeremonyStage {
            folder: tempfile::tempdir().unwrap(),
        };
        stage.write("passphrase", "correct horse battery\n");
        stage
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), text).unwrap();
    }

    pub(crate) fn text(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    fn run(&self, line: &str) -> ProgramOutput {
        self.run_with(line, "")
    }

    /// Runs the program with `input` on its standard input.
    fn run_with(&self, line: &str, input: &str) -> ProgramOutput {
        let tally = tally().without_variables().folder(&self.folder);
        tally.arg_line(line).input(input).run()
    }

    /// Runs a command that must succeed. Returns its JSON objects, one from each line.
    pub(crate) fn tally(&self, line: &str) -> Vec<Value> {
        let text = self.run(&format!("--json {line}")).exits(0).stdout;
        text.lines()
            .map(|line| serde_json::from_str(line).unwrap())
            .collect()
    }

    /// Runs a command that must be refused. Returns its output.
    pub(crate) fn refusal_of(&self, line: &str) -> String {
        let answer = self.run(&format!("--json {line}"));
        assert_ne!(answer.code, 0, "{answer:?}");
        answer.stdout
    }

    /// Creates everything that the plan names: six people, the authority, four machines and two units.
    fn prepare(&self) {
        self.write(
            "roster.txt",
            &setup::small_roster(2, &caucus::ElectionRules::iowa_2020())
                .unwrap()
                .to_string(),
        );
        self.write("rules.txt", &caucus::ElectionRules::iowa_2020().to_string());
        let mut people = String::new();
        for (role, count) in [
            ("authority", 3),
            ("admin", 2),
            ("operator", 2),
            ("publisher", 2),
            ("registrar", 2),
            ("reviewer", 2),
        ] {
            for number in 1..=count {
                // The authority's keys are encrypted. For the others this is not necessary in this test.
                let flags = if role == "authority" {
                    "--encrypt --passphrase-file passphrase"
                } else {
                    "--plain"
                };
                let printed = self.tally(&format!(
                    "key new --election caucus --person {role}-{number} --out {role}-{number}.key {flags}"
                ));
                let key = printed[0]["verifier"].as_str().unwrap();
                people.extend(["key ", role, " ", key, "\n"]);
            }
        }
        self.write("people.txt", &people);
        let mut machines = String::from("# as the nodes printed them\n");
        for (number, flags) in [
            (1, "--plain"),
            (2, "--plain --log-key n1/log.key"),
            (3, "--plain --log-key n1/log.key"),
            (4, "--plain --log-key n1/log.key --spare"),
            (5, "--plain --log-key n2/log.key --spare"),
        ] {
            let printed = self.tally(&format!(
                "node keygen --id n{number} --origin tally.example/caucus --out n{number} {flags}"
            ));
            machines.push_str(printed[0]["line"].as_str().unwrap());
            machines.push('\n');
        }
        self.write("machines.txt", &machines);
        self.tally("election chairs --election caucus --roster roster.txt --out sealed");
        let example = self.run("election plan --example").stdout;
        let plan = example
            .replace("caucus-2028-ia", "caucus")
            .replace("\"roll.txt\"", "\"sealed/roll.txt\"");
        self.write("election.toml", &plan);
    }

    /// Adds the signature of one member of the authority to these manifests.
    fn sign(&self, manifests: &str, member: u8, flags: &str) {
        self.tally(&format!(
            "election sign {manifests} --key authority-{member}.key --passphrase-file passphrase --yes \
             {flags}"
        ));
    }

    /// Creates version 1, with the signatures of two members of the authority.
    pub(crate) fn create_election(&self) -> Fingerprint {
        self.prepare();
        self.tally("election new --plan election.toml --out one");
        self.sign("one/manifest.txt", 1, "");
        self.sign("one/manifest.txt", 3, "");
        let printed = self.tally(
            "election assemble one/manifest.authority-1.note one/manifest.authority-3.note \
             --out-bundle bundle",
        );
        assert_eq!(printed[0]["missing"], 0);
        Fingerprint::parse(printed[0]["fingerprint"].as_str().unwrap()).unwrap()
    }

    fn open(&self, fingerprint: Fingerprint) -> Election {
        let bundle = cluster_client::bundle::read_folder(&self.path("bundle")).unwrap();
        Election::open(&bundle, fingerprint).unwrap()
    }
}

fn sorted_paths(folder: &Path) -> Vec<PathBuf> {
    let mut found: Vec<PathBuf> = std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .collect();
    found.sort();
    found
}

/// Keys are created and encrypted separately, and two of three members sign separately. The resulting bundle verifies.
#[test]
fn an_authority_that_signs_apart_makes_an_election_that_verifies() {
    let stage = CeremonyStage::new();
    let fingerprint = stage.create_election();
    let election = stage.open(fingerprint);
    let manifest = election.latest_version().manifest();
    assert_eq!(manifest.nodes.len(), 3);
    assert_eq!(manifest.authority.threshold, 2);
    assert_eq!(election.kind(), receipt::ElectionKind::Live);
    assert!(manifest.log_key().is_some(), "{}", manifest.text());
    assert!(
        stage
            .text("one/fingerprint.txt")
            .starts_with(&fingerprint.to_string())
    );
    // Git and mail programs on Windows change the line ends like this.
    for file in sorted_paths(&stage.path("bundle")) {
        let text = std::fs::read_to_string(&file).unwrap();
        std::fs::write(&file, text.replace('\n', "\r\n")).unwrap();
    }
    assert_eq!(stage.open(fingerprint).genesis(), election.genesis());
    // The same key cannot sign twice.
    let second_refusal = stage.refusal_of(
        "election sign one/manifest.authority-1.note --key authority-1.key \
         --passphrase-file passphrase --yes --out x.note",
    );
    assert!(
        second_refusal.contains("has already signed it"),
        "{second_refusal}"
    );
    let stranger = stage.refusal_of(
        "election sign one/manifest.txt --key admin-1.key --passphrase-file passphrase --yes \
         --out x.note",
    );
    assert!(
        stranger.contains("is not a key of the authority"),
        "{stranger}"
    );
}

/// The log's key is transferred in encrypted form from the first node to the next, and stored there with another
/// passphrase. A key of another log is refused. If nodes have different log keys, the program warns.
#[test]
fn the_logs_key_is_carried_from_node_to_node_under_its_passphrase() {
    let stage = CeremonyStage::new();
    stage.write("second", "battery staple horse\n");
    let keygen = |id: &str, flags: &str| {
        format!("node keygen --id {id} --origin tally.example/caucus --out {id} {flags}")
    };
    let log_key = |printed: &[Value]| {
        let line = printed[0]["line"].as_str().unwrap();
        line.split(' ').nth(3).unwrap().to_owned()
    };
    let first = stage.tally(&keygen("n1", "--passphrase-file passphrase"));
    let log_key_flags = "--log-key n1/log.key --passphrase-file second";
    let refusal = stage.refusal_of(&keygen("n2", log_key_flags));
    assert!(refusal.contains("was not opened"), "{refusal}");
    let flags_with_passphrase = format!("{log_key_flags} --passphrase-file passphrase");
    let second = stage.tally(&keygen("n2", &flags_with_passphrase));
    assert_eq!(log_key(&first), log_key(&second));
    for (file, passphrase) in [("n2/log.key", "second"), ("n2/cosigner.key", "second")] {
        let key = keyfile::read(&stage.path(file)).unwrap();
        let passphrase = keyfile::Passphrase::read(&stage.path(passphrase)).unwrap();
        assert!(key.is_sealed() && key.open(Some(&passphrase)).is_ok());
    }
    stage.tally(&keygen("n4", "--plain"));
    let foreign = "node keygen --id n3 --origin tally.example/other --out n3 --plain";
    let foreign = stage.refusal_of(&format!("{foreign} --log-key n4/log.key"));
    assert!(foreign.contains("is not the key of"), "{foreign}");
    assert!(!stage.path("n3").exists());

    let stage = CeremonyStage::new();
    stage.prepare();
    let own_keys =
        stage.tally("node keygen --id n7 --origin tally.example/caucus --out n7 --plain");
    let machines = stage.text("machines.txt");
    let line = own_keys[0]["line"].as_str().unwrap();
    let nodes = machines.lines().filter(|line| line.starts_with("node 1 "));
    let nodes: Vec<&str> = nodes.chain([line]).collect();
    stage.write("machines.txt", &format!("{}\n", nodes.join("\n")));
    let draft_output = stage.run("election new --plan election.toml --out own");
    let errors = draft_output.exits(0).stderr;
    assert!(errors.contains("--log-key FILE"), "{errors}");
}

/// One signature of two is counted, but does not complete the bundle.
#[test]
fn too_few_signatures_make_no_bundle() {
    let stage = CeremonyStage::new();
    stage.prepare();
    stage.tally("election new --plan election.toml --out one");
    stage.sign("one/manifest.txt", 2, "");
    let printed =
        stage.tally("election assemble one/manifest.authority-2.note --out-bundle bundle");
    assert_eq!(printed[0]["missing"], 1);
    assert!(!stage.path("bundle").exists());
}

/// If any bit of the signed note is changed, the note is refused: it cannot be parsed, a signature is invalid, or it is
/// not the pinned manifest. If a file that the manifest names is changed, the program refuses to sign.
#[test]
fn a_manifest_with_a_flipped_bit_is_refused() {
    let stage = CeremonyStage::new();
    let fingerprint = stage.create_election();
    let intact = cluster_client::bundle::read_folder(&stage.path("bundle")).unwrap();
    let bytes = intact.manifests[0].note.bytes().to_vec();
    for offset in 0..bytes.len() {
        let mut flipped = bytes.clone();
        flipped[offset] ^= 1 << (offset % 8);
        let Ok(note) = tlog::SignedNote::parse_within(&flipped, tlog::Limits::MANIFEST) else {
            continue;
        };
        let mut bundle = intact.clone();
        bundle.manifests[0].note = note;
        assert!(
            Election::open(&bundle, fingerprint).is_err(),
            "byte {offset}"
        );
    }
    let roll = stage.text("one/roll.txt");
    stage.write("one/roll.txt", &roll.replacen("P-0001", "P-0002", 1));
    let why = stage.refusal_of(
        "election sign one/manifest.txt --key authority-2.key --passphrase-file passphrase --yes",
    );
    assert!(
        why.contains("the roll file is missing from the manifest's folder"),
        "{why}"
    );
}

/// The first replacement has 3 x 2 possibilities, and the second has 3 x 1 for each of these.
#[test]
fn every_replacement_two_deep_is_signed_beforehand_and_takes_no_effect_by_itself() {
    let stage = CeremonyStage::new();
    let fingerprint = stage.create_election();
    let printed = stage.tally("election successors one");
    let versions = printed[0]["versions"].as_array().unwrap();
    assert_eq!(versions.len(), 6 + 6 * 3);
    let folders = sorted_paths(&stage.path("one/successors"));
    let list = |file: &str| {
        let paths = folders.iter().map(|folder| folder.join(file));
        paths
            .map(|path| path.display().to_string())
            .collect::<Vec<_>>()
            .join(" ")
    };
    for signer in [1, 2] {
        stage.sign(&list("manifest.txt"), signer, "--bundle bundle");
    }
    stage.tally(&format!(
        "election assemble {} {} --bundle bundle --out-bundle bundle",
        list("manifest.authority-1.note"),
        list("manifest.authority-2.note")
    ));
    let election = stage.open(fingerprint);
    assert_eq!(election.versions().len(), 25);
    assert_eq!(election.latest_version().manifest().version, 1);
    for version in election.versions().iter().skip(1) {
        let manifest = version.manifest();
        assert_eq!(manifest.takes_effect, VersionStart::OnceActivated);
        assert_eq!(manifest.nodes.len(), 3);
        assert_eq!(version.leaf_index(), None);
    }
}

/// Version 2 is created from an edited plan. It differs only in the edited part, and the program lists the changes.
#[test]
fn the_next_version_says_what_it_changes_and_the_old_authority_signs_it() {
    let stage = CeremonyStage::new();
    let fingerprint = stage.create_election();
    let refusal = stage.refusal_of("election next --plan election.toml --bundle bundle --out two");
    assert!(refusal.contains("changes nothing"), "{refusal}");
    let plan = stage.text("election.toml");
    stage.write("election.toml", &plan.replace("1:00 AM", "2:00 AM"));
    let printed = stage.tally("election next --plan election.toml --bundle bundle --out two");
    let changes = printed[0]["differences"].as_array().unwrap();
    assert_eq!(changes.len(), 1, "{changes:?}");
    assert!(changes[0].as_str().unwrap().starts_with("closes: "));
    for signer in [2, 3] {
        stage.sign("two/manifest.txt", signer, "--bundle bundle");
    }
    stage.tally(
        "election assemble two/manifest.authority-2.note two/manifest.authority-3.note \
         --bundle bundle --out-bundle bundle",
    );
    assert_eq!(stage.open(fingerprint).versions().len(), 2);
}

#[test]
fn sign_shows_the_names_and_next_refuses_to_change_them() {
    let stage = CeremonyStage::new();
    stage.create_election();
    let signed = stage.tally(
        "election sign one/manifest.txt --key authority-2.key --passphrase-file passphrase --yes --out read.note",
    );
    let content = signed[0]["says"].to_string();
    for expected_text in [
        "Iowa Democratic caucuses 2020",
        "telephone   none",
        "Joe Biden (biden)",
    ] {
        assert!(content.contains(expected_text), "{content}");
    }
    for (file, remedy) in [
        ("roster.txt", "`tally roster` adds"),
        ("rules.txt", "adds a candidate"),
    ] {
        let text = stage.text(file);
        let name_line = text.lines().nth(1).unwrap();
        stage.write(
            file,
            &text.replacen(name_line, &format!("{name_line} East"), 1),
        );
        let output =
            stage.refusal_of("election next --plan election.toml --bundle bundle --out two");
        assert!(
            output.contains(remedy) && output.contains("tally election amend"),
            "{output}"
        );
        assert!(!stage.path("two").exists());
    }
}

/// The live election has no secrets in common with its rehearsal, and the rehearsal's names are refused.
#[test]
fn a_rehearsal_becomes_the_night_with_nothing_secret_of_it() {
    let stage = CeremonyStage::new();
    stage.tally("election new --development rehearsal --election dry-run --units 3");
    let promote = "election promote rehearsal --opens 100 --closes 200";
    for (names, shared) in [
        (
            "--election dry-run --origin tally.example/live",
            "the name of the election",
        ),
        (
            "--election live --origin tally.example/dry-run",
            "the name of the log",
        ),
    ] {
        let why = stage.refusal_of(&format!("{promote} {names} --out live"));
        assert!(why.contains(shared), "{why}");
        assert!(!stage.path("live").exists());
    }
    let printed = stage.tally(&format!(
        "{promote} --election live --origin tally.example/live --out live"
    ));
    assert_eq!(printed[0]["kind"], "live");
    let open = |folder: &str| {
        let bundle = cluster_client::bundle::read_folder(&stage.path(folder)).unwrap();
        let genesis = bundle.manifests[0].note.text_hash();
        Election::open(&bundle, Fingerprint::of(genesis)).unwrap()
    };
    let old = open("rehearsal/bundle");
    let new = open("live/bundle");
    assert_eq!(old.latest_version().roster(), new.latest_version().roster());
    assert_eq!(
        setup::person_names(old.latest_version().manifest()),
        setup::person_names(new.latest_version().manifest())
    );
    let addresses = |folder: &str| {
        let text = stage.text(&format!("{folder}/nodes/n2/node.toml"));
        text.lines()
            .filter(|line| line.starts_with("listen"))
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    assert_eq!(addresses("rehearsal"), addresses("live"));
    let second_refusal = stage.refusal_of(
        "election promote live --opens 100 --closes 200 --election next --origin tally.example/next --out next",
    );
    assert!(second_refusal.contains("live already"), "{second_refusal}");
}

/// With a printer that prints on both sides, the only sheet with two secrets has the chair's card and her own codes.
#[test]
fn cards_on_both_sides_keep_people_apart() {
    let stage = CeremonyStage::new();
    stage.tally("election new --development desk --units 2");
    stage.tally("key cards desk/chairs --bundle desk/bundle --out cards.pdf");
    let text = String::from_utf8(run_poppler(&stage, "pdftotext -raw cards.pdf -")).unwrap();
    let kinds = [
        "Cover",
        "Chair's key card",
        "READ ONE OF THESE",
        "Sealed spare",
        "Secretary's key card",
    ];
    let kind_of = |page: &str| {
        kinds
            .into_iter()
            .find(|kind| page.lines().any(|line| line.starts_with(kind)))
    };
    let pages: Vec<&str> = text.split('\u{c}').filter_map(kind_of).collect();
    let unit = [1, 2, 3, 0, 4, 0].map(|index| kinds[index]);
    assert_eq!(pages, [unit, unit].concat()[..11]);
}

/// Each command that writes a secret key needs a passphrase or `--plain`.
#[test]
fn new_keys_are_encrypted_unless_plain_is_given() {
    let stage = CeremonyStage::new();
    stage.tally("election new --development desk --units 2");
    stage.tally("cert init ca --election caucus --plain");
    let card = stage.text("desk/chairs/P-0001.key");
    let replace = "key replace --unit P-0001 --out OUT --reason lost --yes --outbox box --bundle desk/bundle \
                   --key desk/keys/registrar/registrar-1.key";
    let commands = [
        (
            "key new --election caucus --person maria --out OUT",
            "",
            "--passphrase-file",
        ),
        ("key from-card --out OUT", "", "--passphrase-file"),
        (replace, "", "--new-passphrase-file"),
        (
            "cert init OUT --election caucus",
            "/ca.key",
            "--passphrase-file",
        ),
        (
            "cert issue OUT --ca ca --election caucus --id n1 --ordinal 1",
            "/peer.key",
            "--passphrase-file",
        ),
        (
            "node keygen --origin tally.example/caucus --id n1 --out OUT",
            "/log.key",
            "--passphrase-file",
        ),
    ];
    for (number, (command, file, flag)) in commands.into_iter().enumerate() {
        let run = |name: &str, option: &str| {
            let out = format!("{name}{number}");
            let answer =
                stage.run_with(&format!("{} {option}", command.replace("OUT", &out)), &card);
            let text = std::fs::read_to_string(stage.path(&format!("{out}{file}")));
            (answer.code, text.ok().map(|it| it.contains("ENCRYPTED")))
        };
        assert_eq!(run("none", ""), (2, None), "{command}");
        assert_eq!(run("plain", "--plain"), (0, Some(false)), "{command}");
        assert_eq!(
            run("sealed", &format!("{flag} passphrase")),
            (0, Some(true)),
            "{command}"
        );
    }
}

/// Cards are printed for every unit. Typing or scanning a card gives its key. If a group was misread, the program names
/// it.
#[test]
fn a_card_gives_its_key_back_typed_and_scanned() {
    let stage = CeremonyStage::new();
    stage.tally("election new --development desk --units 2");
    let printed =
        stage.tally("key cards desk/chairs --bundle desk/bundle --out cards.pdf --paper a4");
    assert_eq!(printed[0]["cards"], 8);
    let text = String::from_utf8(run_poppler(&stage, "pdftotext -raw cards.pdf -")).unwrap();
    assert_eq!(text.matches("REHEARSAL / ENSAYO").count(), 8);
    let secret = stage.text("desk/chairs/P-0001.s.key");
    let key = tlog::SignerKey::from_secret_text(secret.trim_end()).unwrap();
    let genesis = stage.text("desk/fingerprint.txt");
    let genesis = tlog::b64::decode_hash(genesis.lines().nth(1).unwrap()).unwrap();
    let card = |key: &tlog::SignerKey| keyfile::card_chunks(&key.seed(), genesis.as_bytes());
    let groups = card(&key);
    assert!(
        groups
            .iter()
            .all(|group| text.contains(&format!("{group}\n")))
    );
    let from_card = |input: &str, out: &str| {
        let name = key.verifier().name();
        let id = key.verifier().id();
        stage.run_with(
            &format!("--json key from-card --plain --name {name} --key-id {id} --out {out}"),
            input,
        )
    };
    for (input, out) in [
        (groups.join(" ").to_lowercase(), "typed.key"),
        (secret.clone(), "scanned.key"),
    ] {
        from_card(&input, out).exits(0);
        assert_eq!(stage.text(out), secret);
    }
    let shifted = format!("9{}", groups.concat());
    let refused = from_card(&shifted, "wrong.key");
    assert_ne!(refused.code, 0);
    assert!(!stage.path("wrong.key").exists());
    // The groups of another card with this card's name are refused, because the key id differs.
    let other = stage.text("desk/chairs/P-0001.b.key");
    let other = tlog::SignerKey::from_secret_text(other.trim_end()).unwrap();
    let why = from_card(&card(&other).join(" "), "other.key");
    assert!(why.stdout.contains("is not the card's key"));
}
