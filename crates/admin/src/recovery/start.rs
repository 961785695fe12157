//! Gives new, empty nodes a copy of the log, and then the lost notes. After an interruption it continues.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use cluster_client::connection::Connections;
use cluster_client::{
    Advise, CliError, CliResult, Client, Exit, Narrator, OrFail, bundle, file_io,
};
use receipt::Fingerprint;
use serde::Serialize;
use tlog::SignerKey;

use super::{LogCopy, ParsedNote, Refill, RefillSummary, describe};
use crate::cluster::{self, ClusterStart};
use crate::desks::images_of;

const RUN_AGAIN: &str = "fix the problem and run this command again; it continues where it stopped";

#[derive(Debug, Serialize)]
pub struct Recovered {
    pub origin: String,
    pub leaves: usize,
    pub nodes: usize,
    /// The photographs that are named by reports in the copy.
    pub photographs: usize,
    /// The lost amendments that are in force again.
    pub amendments: usize,
    pub refill: RefillSummary,
    #[serde(skip)]
    pub publication: Publication,
    /// The photographs that the recovered log names; `None` if no node has sent it.
    #[serde(skip)]
    pub reported_images: Option<BTreeSet<String>>,
}

/// What the public sees after a recovery.
#[derive(Debug, derive_more::Display)]
pub enum Publication {
    #[display("nothing is published; publishers check the results, then run `tally publish`")]
    Nothing,
    #[display(
        "results are published as in the copy; if publishers have withheld any since, they must run `tally hold` again now"
    )]
    AsInCopy,
    #[display("not checked which figures are published; look at the results page now")]
    NotChecked,
}

/// Recovers the log, with an administrator's key. The nodes take only the lost `notes` until each has got an answer. The
/// new receipts are saved in `output_folder`. `name` names a note for the reader.
pub async fn start(
    copy: &LogCopy,
    connections: &Connections,
    key: &SignerKey,
    notes: Vec<ParsedNote>,
    output_folder: &Path,
    narrator: impl Narrator,
    name: impl Fn(&ParsedNote) -> String,
) -> CliResult<Recovered> {
    let bundle = &copy.bundle;
    let election = &*copy.election;
    let leaves = &copy.leaves;
    let manifest = copy.continuing_version()?;
    file_io::make_folder(output_folder)?;
    let nodes = ClusterStart {
        connections,
        bundle,
        election,
        key,
    };
    let check = |step: Result<(), cluster::Error>| {
        step.or_fail(Exit::Unhealthy, "the log was not recovered")
            .advise(RUN_AGAIN)
    };
    let hashes: Vec<_> = notes.iter().map(|it| it.note.leaf_hash()).collect();
    check(nodes.accept_only(manifest, &hashes).await)?;
    check(nodes.recover(manifest, leaves).await)?;
    let newest = bundle::fetch(connections, Fingerprint::of(*election.genesis())).await;
    let (_, newest) = newest.or_fail(Exit::NoAnswer, "no node sent the new bundle")?;
    let refill = Refill::begin(Client::new(connections.clone(), Arc::new(newest))).await;
    let what = "cannot check whether the results are certified";
    let refill = refill.or_fail(Exit::NoAnswer, what).advise(RUN_AGAIN)?;
    let summary = refill.send(notes, output_folder, name).await?;
    // The next run finds the recorded notes in the log, so only this run can say what people must check about them.
    let with_findings = |failure: CliError| failure.why(summary.to_string());
    summary.expect_all_answered().map_err(with_findings)?;
    // An empty list lifts the restriction.
    check(nodes.accept_only(manifest, &[]).await).map_err(with_findings)?;
    Ok(Recovered {
        origin: manifest.origin.to_string(),
        leaves: leaves.len(),
        nodes: manifest.nodes.len(),
        photographs: images_of(leaves).len(),
        refill: summary,
        amendments: count_amendments(copy, connections, narrator).await,
        publication: match connections.night_state().await {
            Ok(state) if state.published == 0 && !state.shows_reports => Publication::Nothing,
            Ok(_) => Publication::AsInCopy,
            Err(_) => Publication::NotChecked,
        },
        reported_images: refill.longest_log.as_deref().map(images_of),
    })
}

/// Counts the lost amendments that are in force again, and warns of the others.
async fn count_amendments(
    copy: &LogCopy,
    connections: &Connections,
    narrator: impl Narrator,
) -> usize {
    let mut count = 0_usize;
    for receipt in copy.bundle.lost_amendments(&copy.election) {
        let name = describe(receipt.leaf(), copy.election.latest_version().roster());
        match connections.effect_of(&receipt.leaf().text()).await {
            Ok(effect) if effect.recorded => count = count.saturating_add(1),
            Ok(effect) => narrator.warn(&format!(
                "{name} is not in force again, so `tally recover refill` sends it: {}",
                effect.refusal
            )),
            Err(error) => narrator.warn(&format!(
                "not checked whether {name} is in force again: {error}"
            )),
        }
    }
    count
}
