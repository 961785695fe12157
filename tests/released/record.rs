//! Records the data of this build as a release. `ops/dev/add-release.sh` runs it, and adds the library paths.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use client_core::connection::NodeAddress;
use desk_client::{Desks, Session};
use headquarters::Act;
use receipt::{Election, Fingerprint, VoucherCode};
use rustix::process::{Pid, Signal, kill_process};
use serde::Serialize;
use serde_json::Value;
use tempfile::TempDir;
use tests::cluster::beside_this_program;

use super::cards::{Cards, ChairCard, StaffCard, waiting_items};
use super::night::{json_of, output_of, tally_in, variable};
use super::release::{Release, entries};
use super::surface::{Surface, metric_names};
use super::{receipts, restart};

/// The kinds of night that the demo holds for a release.
const KINDS: [&str; 2] = ["iowa-2020", "count"];

/// The commands whose answers are stored.
const QUESTIONS: [&str; 4] = ["results", "outlook", "trace c01-001", "trace c03-001"];

/// The unit whose chair's card and correction are stored.
const UNIT: &str = "c01-002";

const PIN: &str = "4711";

/// A node must end within this time after SIGTERM.
const SHUTDOWN: Duration = Duration::from_secs(30);

/// A node shows the same queues for half a second. After this time they include the demo's last photograph.
const QUEUE_DELAY: Duration = Duration::from_secs(1);

/// Keeps the data if `TALLY_RECORD_FOLDER` names a new folder.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn record_release_writes_data_that_passes_every_check() -> anyhow::Result<()> {
    let scratch = tempfile::tempdir()?;
    let folder = std::env::var_os("TALLY_RECORD_FOLDER");
    let release = Release {
        folder: folder.map_or_else(|| scratch.path().join("release"), PathBuf::from),
    };
    record_release(&release.folder).await?;
    Surface::current()?.check_keeps(&release)?;
    receipts::check_release(&release)?;
    restart::check_release(&release).await
}

async fn record_release(folder: &Path) -> anyhow::Result<()> {
    fs::create_dir(folder).with_context(|| format!("create `{}`", folder.display()))?;
    for kind in KINDS {
        let night = folder.join(kind);
        fs::create_dir(&night)?;
        let mut demo = Demo::run(kind)?;
        write_json(&night.join("cards.json"), &demo.use_cards().await?)?;
        demo.record_answers(&night)?;
        if kind == KINDS[0] {
            demo.record_surface(folder).await?;
        }
        demo.stop()?;
        demo.pack(&night.join("night.tar.xz"))?;
    }
    Ok(())
}

/// The cluster that the demo leaves running after a short night. Dropping it stops the nodes.
#[derive(Debug)]
struct Demo {
    /// The field `kept` of the demo's summary.
    kept: Value,
    processes: Vec<i32>,
    folder: PathBuf,
    _parent: TempDir,
}

impl Demo {
    fn run(kind: &str) -> anyhow::Result<Self> {
        let parent = tempfile::tempdir()?;
        let mut demo = Command::new(beside_this_program("demo")?);
        demo.args(["--quick", "--keep", "--kind", kind]);
        let kept = json_of(demo.env("TMPDIR", parent.path()))?["kept"].take();
        let folder = entries(parent.path())?.pop();
        Ok(Self {
            processes: serde_json::from_value(kept["processes"].clone())?,
            kept,
            folder: folder.context("the demo kept no folder")?,
            _parent: parent,
        })
    }

    /// Signs every person in and out, so that the nodes store their PINs.
    async fn use_cards(&self) -> anyhow::Result<Cards> {
        let fingerprint = Fingerprint::parse(&variable(&self.folder, "TALLY_FINGERPRINT")?)?;
        let bundle = client_core::bundle::read_folder(&self.folder.join("election/bundle"))?;
        let election = Election::open(&bundle, fingerprint)?;
        let node = NodeAddress::parse(self.first("apis")?)?;
        let desks = Desks::open(&[node], &fs::read(self.folder.join("election/ca.crt"))?)?;
        let mut staff = Vec::new();
        for code in self.card_codes() {
            let card = VoucherCode::parse(code)?;
            let session = Session::begin(&desks, &election, &card, PIN, "desk 1").await?;
            let me = session.look().await?.me.context("the desk has no person")?;
            session.act(Act::SignOut).await?;
            staff.push(StaffCard {
                name: me.name,
                role: me.role,
                code: code.to_owned(),
                pin: Some(PIN.to_owned()),
                has_keys: me.proven,
            });
        }
        ensure!(!staff.is_empty(), "the demo printed no cards");
        let key = keyfile::read(&self.folder.join(format!("election/chairs/{UNIT}.key")))?;
        let seed = key.open(None)?.into_signer()?.seed();
        let chair = ChairCard {
            unit: UNIT.to_owned(),
            groups: keyfile::typed(&seed, election.genesis().as_bytes()).join(" "),
        };
        tokio::time::sleep(QUEUE_DELAY).await;
        Ok(Cards {
            chair,
            staff,
            waiting: waiting_items(&desks.desk(None).await?),
        })
    }

    /// The codes in the demo's sign-in links, an operator's first.
    fn card_codes(&self) -> Vec<&str> {
        let roles = [
            "operators",
            "reviewers",
            "supervisor",
            "publishers",
            "unproven",
        ];
        let links = roles.into_iter().flat_map(|role| {
            let links = &self.kept["headquarters"][role];
            let one = std::slice::from_ref(links);
            links.as_array().map_or(one, Vec::as_slice)
        });
        links
            .filter_map(|link| Some(link.as_str()?.split_once("#card=")?.1))
            .collect()
    }

    fn record_answers(&self, night: &Path) -> anyhow::Result<()> {
        let tally = || tally_in(&self.folder);
        let mut answers = BTreeMap::new();
        for words in QUESTIONS {
            let first_node = ["--nodes", self.first("apis")?];
            let answer = json_of(tally()?.args(words.split(' ')).args(first_node))?;
            answers.insert(words, answer);
        }
        write_json(&night.join("answers.json"), &answers)?;
        let blank = output_of(tally()?.args(["sheet", UNIT]))?;
        fs::write(night.join("sheet.toml"), with_one_supporter(&blank))?;
        let export = night.join("results.csv");
        let rows = output_of(tally()?.args(["export", "--format", "csv"]))?;
        fs::write(&export, rows)?;
        output_of(Command::new("xz").arg(export))?;
        let backup = night.join("backup.tar");
        output_of(tally()?.args(["backup", "save", "--out"]).arg(backup)).map(drop)
    }

    async fn record_surface(&self, release: &Path) -> anyhow::Result<()> {
        let client = reqwest::Client::builder().no_proxy().build()?;
        let get = async |url: &str| {
            let answer = client.get(url).send().await?;
            answer.error_for_status()?.text().await
        };
        let routes = get(&format!("{}/v1/openapi.json", self.first("pages")?)).await?;
        fs::write(release.join("openapi.json"), routes)?;
        let mut surface = Surface::current()?;
        surface.metrics = metric_names(&get(self.first("operations")?).await?);
        write_json(&release.join("surface.json"), &surface)
    }

    /// The first node's entry in a list of the demo's summary.
    fn first(&self, list: &str) -> anyhow::Result<&str> {
        let entry = self.kept[list][0].as_str();
        entry.with_context(|| format!("the demo printed no `{list}`"))
    }

    /// The nodes are not children of this process, so it cannot wait for them in the usual way.
    fn stop(&mut self) -> anyhow::Result<()> {
        let is_running = |id: &i32| fs::read_link(format!("/proc/{id}/exe")).is_ok();
        let processes = std::mem::take(&mut self.processes);
        for id in processes.iter().filter(|id| is_running(id)) {
            kill_process(Pid::from_raw(*id).context("read an id")?, Signal::TERM)?;
        }
        let deadline = Instant::now() + SHUTDOWN;
        while processes.iter().any(is_running) {
            ensure!(Instant::now() < deadline, "{processes:?} did not all end");
            std::thread::sleep(Duration::from_millis(20));
        }
        Ok(())
    }

    /// Leaves out everything that names this machine: owners, diagnostic logs, and the paths in `tally.env`.
    fn pack(&self, archive: &Path) -> anyhow::Result<()> {
        let environment = self.folder.join("election/tally.env");
        let text = fs::read_to_string(&environment)?;
        let lines = text.split_inclusive('\n');
        let lines: String = lines.filter(|line| !line.contains('/')).collect();
        fs::write(environment, lines)?;
        let mut tar = Command::new("tar");
        tar.args(["--create", "--xz", "--sort=name", "--mtime=@0"])
            .args(["--owner=0", "--group=0", "--numeric-owner"])
            .args(["--exclude=LOG", "--exclude=LOG.old.*", "--exclude=node.log"])
            .arg("--file")
            .args([archive, Path::new(".")])
            .current_dir(&self.folder);
        output_of(&mut tar).map(drop)
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        if let Err(error) = self.stop() {
            eprintln!("stop the demo's nodes: {error:#}");
        }
    }
}

/// Sets the room's number and the first number of the first candidate to 1.
fn with_one_supporter(blank_sheet: &str) -> String {
    blank_sheet.replacen(" = 0", " = 1", 2)
}

fn write_json(path: &Path, value: &impl Serialize) -> anyhow::Result<()> {
    let text = serde_json::to_string_pretty(value)?;
    Ok(fs::write(path, text + "\n")?)
}
