//! Brings the authority's amendments to commands that read a saved bundle.

use std::sync::Arc;
use std::time::Duration;

use auditor::log::folder::CHECKPOINT;
use client_core::bundle;
use receipt::{Bundle, Election, Fingerprint};

use super::send::SendResult;
use super::{Outcome, Remote, SigningSession, trust, warn};
use crate::cli::on_network;

/// How long a command that also works offline waits for the nodes.
const PATIENCE: Duration = Duration::from_secs(2);

/// Copies the receipt of an amendment into the folder of `--bundle`, from which cards and guides are printed. Returns
/// what the user must know about saved bundles.
pub(crate) fn update_bundle(session: &SigningSession, sent: &SendResult) -> String {
    const FETCH: &str =
        "`tally election bundle DIR` updates a saved bundle. Printed cards stay valid.";
    let folder = session.options.remote.trust.bundle.as_ref();
    // The bundle of an archive must not be ahead of its log.
    let folder = folder.filter(|folder| !folder.join("..").join(CHECKPOINT).exists());
    let copied = folder.and_then(|folder| {
        let outbox = session.outbox.disk().path();
        let receipt = std::fs::read(outbox.join(format!("{}.receipt", sent.entry))).ok()?;
        let name = bundle::amendment_name(Bundle::amendment_in(&receipt)?.index());
        std::fs::write(folder.join(name), receipt).ok()?;
        Some(folder.display())
    });
    match copied {
        Some(folder) => {
            format!("The bundle in `{folder}` has the change.\nOn other machines, {FETCH}")
        }
        None => FETCH.to_owned(),
    }
}

/// Opens the bundle of `--bundle`. If nodes were given and have more amendments, it uses their bundle.
pub(crate) fn open(remote: &Remote) -> Outcome<Arc<Election>> {
    let saved = trust::open_folder(&remote.trust)?.election;
    let fetched = on_network(async {
        let connections = remote.network.connect()?;
        let fetching = bundle::fetch(&connections, Fingerprint::of(*saved.genesis()));
        Ok(tokio::time::timeout(PATIENCE, fetching).await)
    });
    match fetched {
        Ok(Ok(Ok((_, newer)))) if newer.edits().len() > saved.edits().len() => {
            warn(
                "the saved bundle lacks changes of names or candidates, so that of the nodes is used; `tally election bundle DIR` updates it",
            );
            Ok(Arc::new(newer))
        }
        Ok(_) | Err(_) => Ok(saved),
    }
}
