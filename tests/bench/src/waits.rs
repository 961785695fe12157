//! Times the commands and routes of a night, with the election that `tally rehearse` makes: safeguards, an embargo and
//! enrolled volunteers. It uses the programs only as people do, so it can also measure those of another release.

mod figures;
mod reports;
mod routes;
mod timed;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use tests::process::ChildProcess;
use tests::programs;

pub use figures::Waits;

use super::{BenchOptions, say};
use figures::{Run, Wait};
use timed::Workplace;

/// As many as Iowa has.
const COUNTIES: u32 = 99;

const TWO_PUBLISHERS: &str =
    "--key r/keys/publisher/publisher-1.key --key r/keys/publisher/publisher-2.key --yes";

/// The commands before the first report, each with its name in the table.
const PREPARATION: [(&str, &str); 2] = [
    ("key cards", "key cards r/chairs --out cards.pdf"),
    ("election sheets", "election sheets --out sheets.pdf"),
];

/// The commands after the last report. `UNIT` is a precinct, and `SIGNERS` are two publishers.
const NIGHT: [(&str, &str); 10] = [
    ("publish", "publish --all --reason counted SIGNERS"),
    ("status", "status"),
    ("results", "results"),
    ("trace", "trace UNIT"),
    ("outlook", "outlook"),
    ("canvass", "canvass"),
    ("doctor", "doctor"),
    ("export press", "export --format press --out press.csv"),
    ("export json", "export --format json --out results.json"),
    ("export nist", "export --format nist --out nist.json"),
];

const CERTIFICATION: [(&str, &str); 6] = [
    ("close", "close --reason counted SIGNERS"),
    ("certify", "certify SIGNERS"),
    ("statement", "statement --out statement.pdf"),
    ("backup save", "backup save --out night.tar"),
    ("log verify", "log verify"),
    ("log archive", "log archive archive"),
];

/// The programs of one release.
#[derive(Debug)]
struct Programs {
    tally: PathBuf,
    node: PathBuf,
    recount: PathBuf,
}

impl Programs {
    fn own() -> anyhow::Result<Self> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        Ok(Self {
            tally: programs::path("tally")?,
            node: programs::path("tally-node")?,
            recount: root.join("client/verifier/bin/recount.mjs"),
        })
    }

    fn in_folder(folder: &Path) -> anyhow::Result<Self> {
        let found = folder.canonicalize();
        let folder = found.with_context(|| format!("find `{}`", folder.display()))?;
        Ok(Self {
            tally: folder.join("tally"),
            node: folder.join("tally-node"),
            recount: folder.join("verifier/bin/recount.mjs"),
        })
    }
}

/// Plays one night for each number of contests and of precincts. Those of the compared programs follow at once.
pub(super) async fn run(folder: &Path, options: &BenchOptions) -> anyhow::Result<Waits> {
    let mut releases = vec![(false, Programs::own()?)];
    if let Some(other) = &options.compare {
        releases.push((true, Programs::in_folder(other)?));
    }
    let limit = Duration::from_secs(options.limit_seconds.into());
    let mut runs = Vec::new();
    for &contests in &options.contests {
        for &precincts in &options.precincts {
            for (is_compared, programs) in &releases {
                let tally = programs.tally.display();
                say(&format!(
                    "{precincts} precincts, {contests} contests, `{tally}`"
                ));
                let night_folder = tempfile::tempdir_in(folder)?;
                let mut workplace = Workplace::new(night_folder.path(), limit)?;
                let played = play(&mut workplace, programs, precincts, contests).await;
                if let Err(error) = played {
                    workplace.add("the rest", Wait::Failed(format!("{error:#}")));
                }
                runs.push(Run {
                    contests,
                    precincts,
                    is_compared: *is_compared,
                    waits: workplace.into_waits(),
                });
            }
        }
    }
    Ok(Waits(runs))
}

async fn play(
    workplace: &mut Workplace,
    programs: &Programs,
    precincts: u32,
    contests: u8,
) -> anyhow::Result<()> {
    let list = write_lists(workplace.folder(), precincts, contests)?;
    let import = format!("election import {list} --out imported");
    workplace
        .time("election import", &programs.tally, &import)
        .await?;
    let rehearse = format!("rehearse {list} --out r");
    workplace
        .time_until("rehearse", &programs.tally, &rehearse, "Ctrl-C stops")
        .await?;
    workplace.load_variables("r/tally.env")?;
    for (name, arguments) in PREPARATION {
        workplace.time(name, &programs.tally, arguments).await?;
    }

    let pages = first_node_pages(workplace.folder())?;
    let nodes = start_nodes(workplace, programs, &pages).await?;
    let (unit, time) = reports::send_all(&workplace.folder().join("r"), &pages).await?;
    workplace.add("all reports", Wait::of_nodes(time, &nodes));
    let complete = |arguments: &str| {
        arguments
            .replace("UNIT", &unit)
            .replace("SIGNERS", TWO_PUBLISHERS)
    };
    for (name, arguments) in NIGHT {
        workplace
            .time(name, &programs.tally, &complete(arguments))
            .await?;
    }
    routes::time_all(workplace, &pages, &unit, &nodes).await?;
    for (name, arguments) in CERTIFICATION {
        workplace
            .time(name, &programs.tally, &complete(arguments))
            .await?;
    }
    drop(nodes);
    if programs.recount.is_file() {
        let fingerprint = workplace.variable("TALLY_FINGERPRINT")?;
        let arguments = format!("archive --fingerprint {fingerprint}");
        workplace
            .time("the recount", &programs.recount, &arguments)
            .await?;
    }
    Ok(())
}

/// Writes the precincts and the contests. Returns the arguments that name them.
fn write_lists(folder: &Path, precincts: u32, contests: u8) -> anyhow::Result<&'static str> {
    let precinct_rows = (0..precincts).map(|number| {
        let county = number % COUNTIES + 1;
        let voters = reports::MOST_BALLOTS + number * 37 % 900;
        format!("Shire {county},Ward {} School,{voters}\n", number + 1)
    });
    let rows: String = precinct_rows.collect();
    fs::write(
        folder.join("precincts.csv"),
        format!("county,precinct,voters\n{rows}"),
    )?;
    if contests == 1 {
        return Ok(
            "precincts.csv --title Poll --yes --night vote --candidate Ruiz --candidate Park",
        );
    }
    let contest_rows = (1..=contests).flat_map(|number| {
        ["Ruiz", "Park"].map(|name| format!("office{number},Office {number},{name}\n"))
    });
    let rows: String = contest_rows.collect();
    fs::write(
        folder.join("contests.csv"),
        format!("contest,name,candidate\n{rows}"),
    )?;
    Ok("precincts.csv --title Poll --yes --night vote --contests contests.csv")
}

/// The address of the first node's own pages. That in `tally.env` works only while `tally rehearse` runs.
fn first_node_pages(folder: &Path) -> anyhow::Result<String> {
    let config = fs::read_to_string(folder.join("r/nodes/n1/node.toml"))?;
    let mut lines = config.lines().skip_while(|line| *line != "[pages]");
    let address = lines.find_map(|line| line.strip_prefix("listen = "));
    let address = address.context("the first node serves no pages")?;
    Ok(format!("http://{}", address.trim_matches('"')))
}

/// Starts the rehearsal's nodes without the command, which may still be drawing cards. Waits until they serve a sheet.
async fn start_nodes(
    workplace: &mut Workplace,
    programs: &Programs,
    pages: &str,
) -> anyhow::Result<Vec<ChildProcess>> {
    let started = Instant::now();
    let start = |id| {
        let folder = workplace.folder().join("r/nodes").join(id);
        ChildProcess::start(
            &[],
            &programs.node,
            &folder.join("node.toml"),
            &folder.join("bench.log"),
        )
    };
    let nodes: Vec<_> = ["n1", "n2", "n3"]
        .map(start)
        .into_iter()
        .collect::<Result<_, _>>()?;
    let sheet = format!("{pages}/v1/units/canary/sheet");
    let client = reports::http_client()?;
    while !client
        .get(&sheet)
        .send()
        .await
        .is_ok_and(|answer| answer.status().is_success())
    {
        if started.elapsed() > workplace.limit() {
            bail!("the nodes have not started within the limit");
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    workplace.add(
        "the nodes' restart",
        Wait::of_nodes(started.elapsed(), &nodes),
    );
    Ok(nodes)
}
