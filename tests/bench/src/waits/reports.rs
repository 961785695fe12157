//! Every chair of a rehearsal reports once, as her page does.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use caucus::{ElectionRules, Worksheet};
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::random::SeededRandom;
use cluster_client::{bundle, chair};
use futures::{StreamExt, TryStreamExt, stream};
use receipt::{Election, Fingerprint};
use reqwest::StatusCode;
use tests::chairs::Report;
use tlog::SignerKey;

/// No sheet has more ballots.
pub(super) const MOST_BALLOTS: u32 = 400;

const CHAIRS_AT_ONCE: usize = 32;

/// How often a chair sends her report, while the nodes elect a leader or are busy.
const MAX_ATTEMPTS: usize = 300;

pub(super) fn http_client() -> reqwest::Result<reqwest::Client> {
    reqwest::Client::builder().no_proxy().build()
}

pub(super) fn open_election(rehearsal: &Path) -> anyhow::Result<Election> {
    let bundle = bundle::read_folder(&rehearsal.join("bundle"))?;
    let manifest = bundle.manifests.first().context("no manifest")?;
    let fingerprint = Fingerprint::of(manifest.note.text_hash());
    Ok(Election::open(&bundle, fingerprint)?)
}

pub(super) fn read_key(file: &Path) -> anyhow::Result<SignerKey> {
    let text = fs::read_to_string(file)?;
    Ok(SignerKey::from_secret_text(text.trim())?)
}

/// Saves the receipts in `receipts`. Returns the time from the first report to the last receipt.
pub(super) async fn send_all(folder: &Path, pages: &str) -> anyhow::Result<Duration> {
    let rehearsal = folder.join("r");
    let election = open_election(&rehearsal)?;
    let version = election.latest_version();
    let now = SystemClock::start().unix();
    let mut random = SeededRandom::new(1);
    let mut notes = Vec::new();
    for (unit, number) in version.roster().real_units().zip(0..) {
        let key = read_key(&rehearsal.join(format!("chairs/{}.key", unit.id)))?;
        let report = Report::first(unit.id.clone(), sheet(version.rules(), number));
        let header = chair::new_header(&election, &mut random, now);
        notes.push(report.sign(header, &key)?);
    }
    let client = http_client()?;
    let address = format!("{pages}/v1/submissions");
    let started = Instant::now();
    let sends = stream::iter(&notes).map(|note| send(&client, &address, note.bytes()));
    let sends = sends.buffer_unordered(CHAIRS_AT_ONCE);
    let receipts: Vec<String> = sends.try_collect().await?;
    let time = started.elapsed();
    fs::create_dir(folder.join("receipts"))?;
    for (receipt, number) in receipts.iter().zip(1_u32..) {
        fs::write(folder.join(format!("receipts/{number}.receipt")), receipt)?;
    }
    Ok(time)
}

/// The first 17,947 sheets all differ, so that none comes under review as a copy.
fn sheet(rules: &ElectionRules, number: u64) -> Worksheet {
    let ruiz = 70 + number % 131;
    let park = 40 + number / 131 % 137;
    let cells = rules.cells().map(|cell| {
        let count = match &cell.group {
            None if cell.column.as_str() == "ballots" => ruiz + park,
            Some(group) if group.as_str().ends_with("ruiz") => ruiz,
            Some(group) if group.as_str().ends_with("park") => park,
            None | Some(_) => 0,
        };
        (cell, count)
    });
    Worksheet::new(cells, Vec::new())
}

/// Returns the receipt.
async fn send(client: &reqwest::Client, address: &str, note: &[u8]) -> anyhow::Result<String> {
    for _attempt in 0..MAX_ATTEMPTS {
        let answer = client.post(address).body(note.to_vec()).send().await?;
        let status = answer.status();
        let text = answer.text().await?;
        if status == StatusCode::OK {
            return Ok(text);
        }
        let may_pass = !status.is_client_error() || status == StatusCode::TOO_MANY_REQUESTS;
        ensure!(may_pass, "a report was refused with {status}: {text}");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    anyhow::bail!("a report has no receipt after {MAX_ATTEMPTS} attempts")
}
