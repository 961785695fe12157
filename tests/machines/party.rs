//! A party's volunteer with her computer, who has rented machines and runs `tally election setup`.

use std::collections::BTreeMap;

use cluster_client::clock::{Clock as _, SystemClock};
use files::keyfile;
use headquarters::{ChairRequest, ChairRequestKind, text_to_sign};
use serde_json::{Value, json};
use tlog::SignedNote;

use crate::guide::{RESTORE_SHELL, run_blocks, run_in_shell};
use crate::internet::Internet;
use crate::machine::{Host, Machine};
use crate::package;

/// Stands in for the people who type passphrases.
pub(crate) const PASSPHRASES: &str = "(umask 077; mkdir typed; cd typed
echo 'correct horse battery' | tee ana ben cleo machines tally-passphrase)
export CREDENTIALS_DIRECTORY=~/typed";

/// Stands in for the answers at the terminal. The night is today, so that reports are no trials.
pub(crate) const SETUP_ANSWERS: &str = "--election poll --time-zone America/Chicago \
    --opens \"$(date --date '11 hours' --iso-8601=seconds)\" --pages report.example --second-pages report2.example --readers results.example \
    --machines n1.example,n2.example,n3.example --spare n4.example --holder Ana --holder Ben --holder Cleo";

pub(crate) const PRECINCTS: &str = "County,Precinct\nAlder,Library\nBirchwood,Library\n";

/// The first command, without a rehearsal before it.
pub(crate) const LIST_ARGUMENTS: &str =
    "precincts.csv --night vote --candidate 'Ana Ruiz' --candidate 'Jo Park'";

pub(crate) const NODES: [&str; 3] = ["n1", "n2", "n3"];

/// The machines that send alerts, unless a fourth one watches.
pub(crate) const WATCHERS: [&str; 2] = ["n3", "n2"];

/// The volunteer's network lets only these ports out.
const FIREWALL: &str = "apt-get install --yes -qq nftables
nft 'table inet home { chain out { type filter hook output priority 0; oif host0 ct state new tcp dport != { 22, 80, 443 } reject; }; }'";

/// A provider's image, in which the volunteer has opened the ports of `docs/install.md`.
const UFW: &str = "apt-get install --yes -qq ufw
for port in 22 80 443 7101 7102; do ufw allow $port/tcp; done
ufw --force enable";

/// The machine keeps the address of its name, and calls from another.
const RESERVED_ADDRESS: &str = "sed --in-place 's,^Address=.*,Address=10.32.0.13/32\\nAddress=10.32.0.23/24,' /etc/systemd/network/10-host0.network
networkctl reload
timeout 20 sh -c 'until ip route get 10.32.0.11 2>&1 | grep -q \"src 10.32.0.23\"; do sleep 0.1; done'";

/// The fields are dropped in this order, and the host ends all machines.
pub(crate) struct Party {
    pub(crate) laptop: Machine,
    pub(crate) machines: BTreeMap<&'static str, Machine>,
    pub(crate) internet: Internet,
    pub(crate) host: Host,
}

/// A text of the manual, with options in place of what people type at prompts.
pub(crate) fn without_prompts(text: &str) -> String {
    text.replace(
        "setup rehearsal",
        &format!("setup rehearsal {SETUP_ANSWERS} --ssh-user admin"),
    )
    .replace(
        "election setup ",
        "election setup --yes --passphrases ~/typed ",
    )
    .replace("election sign ", "election sign --yes ")
    .replace(
        " --key=holders/{ana,ben}/admin",
        " --key holders/ana/admin.key --key holders/ben/admin",
    )
    .replace(" --key=holders/{", " --yes --key=holders/{")
}

impl Party {
    /// Three bare machines. The spare's name is not in the DNS yet.
    pub(crate) fn rent() -> Self {
        let host = Host::open();
        let internet = Internet::start(&host);
        let laptop = internet.rent(&host, "desk");
        package::install(&laptop);
        laptop.run("mv tally.deb tally_1.deb; sed --in-place /n4.example/d /etc/hosts 2>/dev/null");
        laptop.run(FIREWALL);
        laptop.write("precincts.csv", PRECINCTS);
        run_in_shell(&laptop, PASSPHRASES);
        let machines = NODES.map(|name| (name, internet.rent(&host, name))).into();
        Self {
            laptop,
            machines,
            internet,
            host,
        }
    }

    /// As `rent`, but n1 has `ufw`, and n3 has a reserved address.
    pub(crate) fn rent_from_providers() -> Self {
        let party = Self::rent();
        party.machines["n1"].run(UFW);
        party.machines["n3"].run(RESERVED_ADDRESS);
        party
    }

    /// Runs setup with these words. Returns its exit code and all that it has printed.
    pub(crate) fn try_setup(&self, words: &str) -> (Option<i32>, String) {
        let command = without_prompts(&format!("tally election setup {words} 2>&1"));
        let output = self.laptop.try_run(&format!("{RESTORE_SHELL}{command}"));
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        println!("$ tally election setup {words}\n{text}");
        (output.status.code(), text)
    }

    pub(crate) fn setup(&self, words: &str) -> String {
        let (code, output) = self.try_setup(words);
        assert_eq!(code, Some(0), "{output}");
        output
    }

    /// Signs the election, installs the machines, and goes to the election's folder.
    pub(crate) fn install(&self) -> String {
        let output = self.setup(&format!(
            "{LIST_ARGUMENTS} {SETUP_ANSWERS} --ssh-user admin"
        ));
        run_in_shell(&self.laptop, "cd live; . ./tally.env");
        output
    }

    /// Pastes the blocks below these headings of a page.
    pub(crate) fn run_blocks(&self, page: &str, is_wanted: fn(&str) -> bool) {
        run_blocks(&self.laptop, "desk", &without_prompts(page), is_wanted);
        run_in_shell(&self.laptop, ". ./tally.env");
    }

    /// Edits the DNS, which is the file `hosts` of each machine.
    pub(crate) fn edit_dns(&self, script: &str) {
        for machine in self
            .machines
            .values()
            .chain([&self.laptop, &self.internet.outside])
        {
            machine.run(&format!("sed --in-place '{script}' /etc/hosts"));
        }
    }

    /// What a script prints on all rented machines.
    pub(crate) fn run_on_all(&self, script: &str) -> String {
        self.machines.values().map(|it| it.run(script)).collect()
    }

    pub(crate) fn add_machine(&mut self, name: &'static str) {
        self.machines
            .insert(name, self.internet.rent(&self.host, name));
    }

    pub(crate) fn destroy(&mut self, name: &str) {
        self.host.destroy(self.machines.remove(name).unwrap());
    }

    /// Returns the index of its leaf.
    pub(crate) fn send_test_report(&self) -> u64 {
        let sent = run_in_shell(
            &self.laptop,
            "tally canary --key canary.key --reports 1 --json",
        );
        serde_json::from_str::<Value>(&sent).unwrap()["leaf_index"]
            .as_u64()
            .unwrap()
    }

    /// Gives each chair a new card, whose page reports that she has practised.
    pub(crate) fn practise(&self) {
        let genesis = run_in_shell(&self.laptop, "tally election fingerprint | tail --lines 1");
        for unit in ["alder-library", "birchwood-library"] {
            let replace = format!(
                "tally key replace --unit {unit} --out {unit}.key --plain --reason lost --key=holders/{{ana,ben}}/registrar.key"
            );
            let file = tempfile::NamedTempFile::new().unwrap();
            let script = format!("{} >&2; cat {unit}.key", without_prompts(&replace));
            std::fs::write(&file, run_in_shell(&self.laptop, &script)).unwrap();
            let key = keyfile::read(file.path())
                .unwrap()
                .open(None)
                .unwrap()
                .into_signer()
                .unwrap();
            let text = text_to_sign(&ChairRequest {
                election: "poll".to_owned(),
                genesis: genesis.trim().to_owned(),
                unit: unit.to_owned(),
                time: SystemClock::start().unix().get(),
                wish: ChairRequestKind::Progress {
                    practised: true,
                    read: 0,
                },
            });
            let note = SignedNote::assemble(&text, vec![key.sign(&text)]).unwrap();
            let note = String::from_utf8_lossy(note.bytes());
            self.internet.outside.write(
                "request.json",
                &json!({ "chair": { "note": note } }).to_string(),
            );
            self.internet
                .browse("--json @request.json https://report.example/v1/headquarters/acts");
        }
    }

    /// Lets the chairs practise, and reads back the codes of the test alerts. One code is not enough.
    pub(crate) fn become_ready(&self, watchers: [&str; 2]) {
        self.practise();
        let [first, second] = self.alert_options(watchers);
        let output = self.setup(&format!(". {first}"));
        assert!(
            output.contains("NOT READY: 6 of 8") && output.contains("still on this disk"),
            "{output}"
        );
        run_in_shell(&self.laptop, "rm print/cards-*.pdf");
        let output = self.setup(".");
        assert!(output.contains("NOT READY: 7 of 8"), "{output}");
        self.expect_ready(&format!(". {second}"));
    }

    /// The options with the codes in the test alerts of these machines.
    fn alert_options(&self, watchers: [&str; 2]) -> [String; 2] {
        watchers.map(|name| {
            let code_prefix = format!("from {name}. The code is ");
            let alert =
                self.internet
                    .wait_for_alert(&["/tally-", "tpl=yes", "}}5{{else}}", &code_prefix]);
            let (_, rest) = alert.split_once(&code_prefix).unwrap();
            format!("--alert-code {}", rest.get(..6).unwrap())
        })
    }

    pub(crate) fn expect_ready(&self, words: &str) -> String {
        let output = self.setup(words);
        assert!(output.contains("\nREADY: 8 of 8"), "{output}");
        output
    }
}
