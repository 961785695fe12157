//! Carries out the manual of an election: `docs/ceremony.md`, then recovery and operations. The test writes the files
//! of these pages, runs their commands in order, and starts and kills nodes where they say so. Only the addresses and
//! passphrases are replaced. At the end every disk is lost, and the backup can be verified with any version of the
//! bundle.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use files::whole::{Access, write_new};
use testkit::Program;
use tests::manual::{self, Step};
use tests::ports;
use tests::process::ChildProcess;
use tests::programs;

/// Prompts and editors of the manual, replaced by options that need no terminal.
const SCRIPTED_COMMANDS: [(&str, &str); 7] = [
    (
        "tally cert init",
        "tally cert init --passphrase-file tally-passphrase",
    ),
    (
        "tally key new",
        "tally key new --passphrase-file tally-passphrase",
    ),
    (
        "tally cert issue",
        "tally cert issue --passphrase-file tally-passphrase",
    ),
    (
        "tally node keygen",
        "tally node keygen --passphrase-file tally-passphrase",
    ),
    ("tally election sign", "tally election sign --yes"),
    (
        "tally node install",
        "tally node install --root root --passphrase-file tally-passphrase",
    ),
    ("tally node renew", "tally node renew --root root"),
];

/// The pages on the election, on a lost node, and on expiring certificates and backups.
const PAGES: [&str; 3] = [
    include_str!("../../docs/ceremony.md"),
    include_str!("../../docs/by-hand.md"),
    include_str!("../../docs/operations.md"),
];

/// The folder in which the commands of the manual run.
struct Workstation {
    folder: tempfile::TempDir,
    /// The client, peer and operations ports of `n1.example` and the other machines of the manual.
    machines: Vec<[SocketAddr; 3]>,
    /// The variables exported so far.
    exported: String,
    processes: Vec<ChildProcess>,
}

impl Workstation {
    fn new() -> Self {
        let free_ports = ports::reserve(12).unwrap();
        let machines = free_ports.chunks(3).map(|ports| ports.try_into().unwrap());
        let workstation = Self {
            folder: tempfile::Builder::new()
                .prefix("tally-test-")
                .tempdir()
                .unwrap(),
            machines: machines.collect(),
            exported: String::new(),
            processes: Vec::new(),
        };
        write_new(
            &workstation.path("tally-passphrase"),
            b"correct horse battery\n",
            Access::Owner,
        )
        .unwrap();
        std::fs::create_dir_all(workstation.path("root/etc/tally")).unwrap();
        workstation
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Replaces the manual's addresses with those of this machine.
    fn with_local_addresses(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for (number, ports) in (1..).zip(&self.machines) {
            for (port, address) in (7100..).zip(ports) {
                text = text.replace(&format!("n{number}.example:{port}"), &address.to_string());
            }
        }
        text
    }

    /// Runs a command that must succeed, and returns its output.
    async fn run(&mut self, command: &str) -> String {
        let mut command = self.with_local_addresses(command);
        for (manual, scripted) in SCRIPTED_COMMANDS {
            command = command.replace(manual, scripted);
        }
        let programs = programs::path("tally").unwrap();
        let programs = programs.parent().unwrap().display();
        let path = std::env::var("PATH").unwrap();
        let bash = Program::new("bash")
            .args(["-euc", &format!("{}{command}", self.exported)])
            .folder(&self.folder)
            .without_variables()
            .variable("PATH", format!("{programs}:{path}"))
            .variable("CREDENTIALS_DIRECTORY", self.folder.path())
            .variable("TALLY_OUTBOX", self.path("outbox"));
        let printed = bash.run_async().await.exits(0).stdout;
        if command.starts_with("export ") {
            self.exported.extend([command.as_str(), "\n"]);
        }
        printed
    }

    /// Starts a node from its installed configuration, with this machine's ports, and waits until it answers.
    async fn start(&mut self, number: usize) {
        let folder = self.path(&format!("root/etc/tally/n{number}"));
        let config = folder.join("node.toml");
        let mut text = self.with_local_addresses(&std::fs::read_to_string(&config).unwrap());
        let ports = self.machines[number - 1];
        for (port, address) in (7100..).zip(ports) {
            text = text.replace(&format!("0.0.0.0:{port}"), &address.to_string());
        }
        let data = self.path("data").display().to_string();
        std::fs::write(&config, text.replace("/var/lib/tally", &data)).unwrap();
        let binary = programs::path("tally-node").unwrap();
        let log = folder.join("node.log");
        let node = ChildProcess::start(&[], &binary, &config, &log).unwrap();
        self.processes.push(node);
        let port_wait = async {
            while tokio::net::TcpStream::connect(ports[0]).await.is_err() {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        let port_wait = tokio::time::timeout(Duration::from_secs(20), port_wait).await;
        assert!(
            port_wait.is_ok(),
            "{}",
            std::fs::read_to_string(log).unwrap()
        );
    }

    /// The backup must verify with the first version of the bundle alone, with every signed successor, and with the
    /// newest version.
    async fn expect_valid_backup(&mut self) {
        self.run("tally backup restore night.tar --out copy --receipts outbox")
            .await;
        for bundle in ["first", "bundle", "newest"] {
            let verification = format!("tally --json backup verify night.tar --bundle {bundle}");
            let verification: serde_json::Value =
                serde_json::from_str(&self.run(&verification).await).unwrap();
            assert_eq!(verification["manifest"], 2, "{bundle}");
            self.run(&format!("tally log verify --from copy --bundle {bundle}"))
                .await;
        }
        // The chair who reported through the spare has a receipt that shows why the spare's signature counts.
        self.run("tally receipt verify outbox/*.receipt --bundle newest")
            .await;
    }

    /// Reports for a precinct of the manual. Afterwards the receipt is in the outbox.
    async fn report(&mut self, unit: &str, [birch, cedar]: [u8; 2]) {
        let sheet = format!(
            "unit = \"{unit}\"\nattendees = 60\n[groups]\n\
             birch = {{ first = 30, final = 33, delegates = {birch} }}\n\
             cedar = {{ first = 25, final = 27, delegates = {cedar} }}\n\
             uncommitted = {{ first = 5, final = 0, delegates = 0 }}\n"
        );
        std::fs::write(self.path("sheet.toml"), sheet).unwrap();
        self.run(&format!(
            "tally submit sheet.toml --key sealed/chairs/{unit}.key --yes --outbox outbox --wait 60"
        ))
        .await;
    }
}

fn copy_folder(from: &Path, to: &Path) {
    std::fs::create_dir(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let file = entry.unwrap();
        std::fs::copy(file.path(), to.join(file.file_name())).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_election_goes_as_its_manual_says_and_its_backup_outlives_it() {
    let mut workstation = Workstation::new();
    let steps = PAGES.iter().flat_map(|page| manual::steps(page));
    for step in steps {
        let command = match step {
            Step::File { path, text } => {
                // Reports from before the opening would be trials.
                let text = text.replace("2028-01-31T19:00", "2026-01-31T19:00");
                std::fs::write(workstation.path(&path), text).unwrap();
                continue;
            }
            Step::Command(command) => command,
        };
        if command.starts_with("tally election successors") {
            copy_folder(&workstation.path("bundle"), &workstation.path("first"));
        } else if command.starts_with("tally cluster init") {
            for number in 1..=3 {
                workstation.start(number).await;
            }
        } else if command.starts_with("tally cluster replace") {
            workstation.report("P-0001", [4, 3]).await;
            workstation.processes.remove(2).kill().await.unwrap();
            workstation.start(4).await;
        } else if command.starts_with("tally backup save") {
            workstation.report("P-0002", [3, 2]).await;
        } else if command.starts_with("tally backup verify") {
            for node in workstation.processes.drain(..) {
                node.kill().await.unwrap();
            }
        }
        workstation.run(&command).await;
    }
    workstation.expect_valid_backup().await;
}
