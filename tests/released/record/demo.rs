//! Records a night of the demo: 240 precincts, a killed leader, and work that waits at headquarters.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use admin::desks::{DeskClient, Session};
use anyhow::{Context, ensure};
use cluster_client::connection::NodeAddress;
use headquarters::DeskAction;
use receipt::VoucherCode;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;
use tests::programs;

use super::files::{self, write_json};
use crate::cards::{Cards, StaffCard, waiting_items};
use crate::night::{election_in, json_of, output_of, tally_in};
use crate::phone;
use crate::release::sorted_paths;
use crate::surface::{Surface, metric_names};

const KIND: &str = "iowa-2020";

/// The commands whose answers are stored.
const STORED_COMMANDS: [&str; 4] = ["results", "outlook", "trace c01-001", "trace c03-001"];

/// The unit whose chair's card and correction are stored.
const UNIT: &str = "c01-002";

const PIN: &str = "4711";

/// A node must end within this time after SIGTERM.
const SHUTDOWN: Duration = Duration::from_secs(30);

/// A node shows the same queues for half a second. After this time they include the demo's last photograph.
const QUEUE_DELAY: Duration = Duration::from_secs(1);

/// Writes the night, and the routes and metrics of its nodes, into the folder of a release.
pub(super) async fn record(release: &Path) -> anyhow::Result<()> {
    let night = release.join(KIND);
    fs::create_dir(&night)?;
    let mut demo = Demo::run()?;
    phone::record(demo.of_first_node("pages")?, &demo.folder, &night)?;
    write_json(&night.join("cards.json"), &demo.use_cards().await?)?;
    files::write_answers(&demo.folder, &STORED_COMMANDS, &night)?;
    let blank = output_of(tally_in(&demo.folder)?.args(["sheet", UNIT]))?;
    fs::write(night.join("sheet.toml"), with_one_supporter(&blank))?;
    demo.record_surface(release).await?;
    demo.stop()?;
    files::pack(&demo.folder, &night)
}

/// The cluster that the demo leaves running after a short night. Dropping it stops the nodes.
#[derive(Debug)]
struct Demo {
    /// The field `kept` of the demo's summary.
    kept_cluster: Value,
    processes: Vec<i32>,
    folder: PathBuf,
    _parent: TempDir,
}

impl Demo {
    fn run() -> anyhow::Result<Self> {
        let parent = tempfile::tempdir()?;
        let mut demo = Command::new(programs::path("demo")?);
        demo.args(["--quick", "--keep", "--kind", KIND]);
        let kept_cluster = json_of(demo.env("TMPDIR", parent.path()))?["kept"].take();
        let folder = sorted_paths(parent.path())?.pop();
        Ok(Self {
            processes: serde_json::from_value(kept_cluster["processes"].clone())?,
            kept_cluster,
            folder: folder.context("the demo kept no folder")?,
            _parent: parent,
        })
    }

    /// Signs every person in and out, so that the nodes store their PINs.
    async fn use_cards(&self) -> anyhow::Result<Cards> {
        let election = election_in(&self.folder)?;
        let node = NodeAddress::parse(self.of_first_node("apis")?)?;
        let desks = DeskClient::open(&[node], &fs::read(self.folder.join("election/ca.crt"))?)?;
        let mut staff = Vec::new();
        for code in self.card_codes() {
            let card = VoucherCode::parse(code)?;
            let session = Session::begin(&desks, &election, &card, PIN, "desk 1").await?;
            let person = session
                .fetch_desk()
                .await?
                .me
                .context("the desk has no person")?;
            session.act(DeskAction::SignOut).await?;
            staff.push(StaffCard {
                name: person.name,
                role: person.role,
                code: code.to_owned(),
                pin: Some(PIN.to_owned()),
                has_keys: person.proven,
            });
        }
        ensure!(!staff.is_empty(), "the demo printed no cards");
        tokio::time::sleep(QUEUE_DELAY).await;
        Ok(Cards {
            chair: files::chair_card(&self.folder, UNIT)?,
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
            let links = &self.kept_cluster["headquarters"][role];
            let one = std::slice::from_ref(links);
            links.as_array().map_or(one, Vec::as_slice)
        });
        links
            .filter_map(|link| Some(link.as_str()?.split_once("#card=")?.1))
            .collect()
    }

    async fn record_surface(&self, release: &Path) -> anyhow::Result<()> {
        let client = reqwest::Client::builder().no_proxy().build()?;
        let get = async |url: &str| {
            let answer = client.get(url).send().await?;
            answer.error_for_status()?.text().await
        };
        let routes = get(&format!("{}/v1/openapi.json", self.of_first_node("pages")?)).await?;
        fs::write(release.join("openapi.json"), routes)?;
        let mut surface = Surface::current()?;
        surface.metrics = metric_names(&get(self.of_first_node("operations")?).await?);
        write_json(&release.join("surface.json"), &surface)
    }

    /// The first node's entry in a list of the demo's summary.
    fn of_first_node(&self, list: &str) -> anyhow::Result<&str> {
        let entry = self.kept_cluster[list][0].as_str();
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
