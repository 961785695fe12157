//! Brings the authority's amendments to commands that read a saved bundle.

use std::sync::Arc;
use std::time::Duration;

use admin::auditor::log::fetch;
use admin::auditor::log::folder::CHECKPOINT_FILE;
use caucus::{EditSubject, UnitId};
use cluster_client::bundle;
use cluster_client::connection::Connections;
use receipt::leaf::RosterEdit;
use receipt::{Bundle, Election, Fingerprint, Leaf};

use super::send::SendResult;
use super::{CliResult, NetworkAndBundleFlags, SigningSession, trust, warn};
use crate::cli::block_on;

/// How long a command that also works offline waits for the nodes.
const FETCH_TIMEOUT: Duration = Duration::from_secs(2);

/// Copies the receipt of an amendment into the folder of `--bundle`, from which cards and guides are printed. Returns
/// what the user must know about saved bundles.
pub(crate) fn update_bundle(session: &SigningSession, result: &SendResult) -> String {
    const FETCH_ADVICE: &str =
        "`tally election bundle DIR` updates a saved bundle. Printed cards stay valid.";
    let folder = session.options.remote.bundle_flags.bundle.as_ref();
    // The bundle of an archive must not be ahead of its log.
    let folder = folder.filter(|folder| !folder.join("..").join(CHECKPOINT_FILE).exists());
    let updated_folder = folder.and_then(|folder| {
        let outbox = session.outbox.disk().path();
        let receipt = std::fs::read(outbox.join(format!("{}.receipt", result.outbox_name))).ok()?;
        let name = bundle::amendment_name(Bundle::amendment_in(&receipt)?.index());
        files::whole::replace_if_changed(&folder.join(name), &receipt).ok()?;
        Some(folder.display())
    });
    match updated_folder {
        Some(folder) => {
            format!("The bundle in `{folder}` has the change.\nOn other machines, {FETCH_ADVICE}")
        }
        None => FETCH_ADVICE.to_owned(),
    }
}

/// What to do about the printed sheets, if an act has outdated them.
pub(crate) fn reprint_advice(leaf: &Leaf) -> Option<String> {
    const PRINT_ADVICE: &str = "`tally election sheets --out FILE` prints new ones.";
    if let Leaf::Roster(change) = leaf {
        return match &change.edit {
            RosterEdit::Add(unit) => Some(unit_sheet_advice(&unit.id)),
            RosterEdit::Merge { into, .. } => Some(unit_sheet_advice(into)),
            RosterEdit::Close(_) | RosterEdit::Withdraw(_) => None,
        };
    }
    let Leaf::Amend(amend) = leaf else {
        return None;
    };
    let mut subjects = amend.edits.iter().map(caucus::Edit::subject);
    let is_new_group = |subject: &EditSubject| matches!(subject, EditSubject::NewGroup(_));
    if subjects.clone().any(is_new_group) {
        return Some(format!(
            "Printed sheets lack a candidate now, and have one spare row. {PRINT_ADVICE}"
        ));
    }
    let is_printed =
        subjects.any(|it| !matches!(it, EditSubject::Telephone | EditSubject::District(_)));
    is_printed.then(|| format!("Printed sheets still work, with the old names. {PRINT_ADVICE}"))
}

pub(crate) fn unit_sheet_advice(unit: &UnitId) -> String {
    format!(
        "`tally election sheets --unit {unit} --out FILE` prints the precinct's reporting sheet."
    )
}

/// The log's leaves from the first node that sends them. They are not verified.
pub(crate) async fn fetch_leaves(connections: &Connections) -> Option<Vec<Leaf>> {
    for (node, _) in connections.addresses().enumerate() {
        if let Ok(entries) = fetch::fetch_log(connections, node).await {
            let parsed = entries.iter().map(|entry| Leaf::parse_entry(entry));
            return Some(parsed.flatten().map(|(leaf, _)| leaf).collect());
        }
    }
    None
}

/// Opens the bundle of `--bundle`. If nodes were given and have more amendments, it uses their bundle.
pub(crate) fn open_latest(remote: &NetworkAndBundleFlags) -> CliResult<Arc<Election>> {
    let saved_election = trust::open_bundle(&remote.bundle_flags)?.election;
    let answer = block_on(async {
        let connections = remote.network.connect()?;
        let fingerprint = Fingerprint::of(*saved_election.genesis());
        let request = bundle::fetch_reusing(&connections, fingerprint, Some(&*saved_election));
        Ok(tokio::time::timeout(FETCH_TIMEOUT, request).await)
    });
    match answer {
        Ok(Ok(Ok((_, newer)))) if newer.edits().len() > saved_election.edits().len() => {
            warn(
                "the saved bundle lacks changes of names or candidates, so that of the nodes is used; `tally election bundle DIR` updates it",
            );
            Ok(Arc::new(newer))
        }
        Ok(Err(_) | Ok(Err(bundle::FetchError::NoAnswer(_)))) => {
            warn(
                "not checked whether the saved bundle has all changes of names and candidates, because no node has answered",
            );
            Ok(saved_election)
        }
        Ok(_) | Err(_) => Ok(saved_election),
    }
}
