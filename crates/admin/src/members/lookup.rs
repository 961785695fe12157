//! Finds the node that is meant. Ids and ordinals come from the manifests that the election's fingerprint
//! pins, and the node's own report must match them. So a node cannot attract an order with a false name,
//! and no text from a node reaches a shell.

use cluster_client::bundle;
use receipt::{Election, NodeLine};

use super::view::{RespondingNode, View};
use super::{Controls, Error};

impl Controls<'_> {
    /// The node that reports this id and the ordinal that the manifest gives it.
    pub(super) async fn node<'v>(
        &self,
        view: &'v View,
        id: &str,
    ) -> Result<RespondingNode<'v>, Error> {
        let ordinal = self.ordinal(id).await?;
        let node = view.node(id)?;
        if node.status.ordinal == ordinal {
            return Ok(node);
        }
        Err(Error::WrongNode(format!(
            "the node at {} says that it is `{id}` with ordinal {}; the manifest gives `{id}` ordinal {ordinal}",
            node.address, node.status.ordinal
        )))
    }

    /// The ordinal that a manifest gives this id: of a node, of a spare, or of one that has left.
    pub(super) async fn ordinal(&self, id: &str) -> Result<u64, Error> {
        if let Some(ordinal) = ordinal_of(self.election, id) {
            return Ok(ordinal);
        }
        // The nodes may have a newer version than the local bundle.
        let fetched = bundle::fetch_newer(self.connections, self.election).await;
        let fetched = fetched.ok().flatten();
        let ordinal = fetched.and_then(|(_, election)| ordinal_of(&election, id));
        ordinal.ok_or_else(|| Error::NotInManifest(id.to_owned()))
    }
}

/// An id is never given to another node, so any version will do.
fn ordinal_of(election: &Election, id: &str) -> Option<u64> {
    let manifests = election.versions().iter().map(receipt::Version::manifest);
    let mut lines = manifests.flat_map(|manifest| manifest.nodes.iter().chain(&manifest.spares));
    let line = lines.find(|line: &&NodeLine| line.id.as_str() == id)?;
    Some(line.ordinal)
}
