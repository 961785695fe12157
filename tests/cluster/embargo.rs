//! An embargo on real nodes. `tests/night/recovery.rs` has its recovery from a backup.

mod cache;
mod calls;
mod commands;
mod contests;
mod marked_night;
mod marks;
mod night;
mod stranger;
mod walk;

use cluster_client::chair;
use cluster_client::clock::Clock as _;
use cluster_client::random::SystemRandom;
use receipt::leaf::Role;
use receipt::{Header, Leaf, ReadRequest, Receipt};
use tests::stage::Stage;
use tlog::{SignedNote, SignerKey, UnixSeconds, b64};

fn header(stage: &Stage, age_seconds: u64) -> Header {
    let time = UnixSeconds::new(stage.client.clock.unix().get() - age_seconds);
    chair::new_header(&stage.cluster.election, &mut SystemRandom, time)
}

/// The header `authorization` with a request that this key signed some time ago.
fn signed_request(stage: &Stage, key: &SignerKey, age_seconds: u64) -> String {
    let text = ReadRequest::new(header(stage, age_seconds)).to_string();
    let note = SignedNote::assemble(&text, vec![key.sign(&text)]).unwrap();
    format!("Note {}", b64::encode(note.bytes()))
}

fn leaf(stage: &Stage, kind: &str, lines: &str) -> Leaf {
    let header = header(stage, 0);
    Leaf::parse_text(&format!("precinct-tally/{kind}/v1\n{header}{lines}\n")).unwrap()
}

/// Records an act that all people of a role sign.
async fn record_act(stage: &Stage, role: Role, kind: &str, lines: &str) -> Receipt {
    let keys: Vec<_> = stage.keys_of(role).unwrap().iter().collect();
    let sent = stage.send_act(&leaf(stage, kind, lines), &keys).await;
    sent.unwrap().expect_receipt().unwrap().receipt
}

/// A client that unpacks compressed answers.
fn web_client(stage: &Stage) -> reqwest::Client {
    let pem = std::fs::read(&stage.cluster.paths.ca_file).unwrap();
    let authority = reqwest::Certificate::from_pem(&pem).unwrap();
    reqwest::Client::builder()
        .tls_certs_only([authority])
        .build()
        .unwrap()
}

/// Runs a command of `tally` in the election's folder.
fn run(stage: &Stage, line: &str) -> testkit::ProgramOutput {
    let tally = stage.cluster.tally().variable("TALLY_OUTBOX", "laptop");
    tally
        .folder(&stage.cluster.paths.folder)
        .arg_line(line)
        .run()
}

/// Runs a command that must end with this code, and returns all that it prints.
#[track_caller]
fn run_expecting_exit(stage: &Stage, line: &str, code: i32) -> String {
    run(stage, line).exits(code).printed()
}
