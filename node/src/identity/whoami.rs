//! This node's identity, and whether it matches the manifest. The id, the ordinal and both keys are compared with the
//! node's line.

use receipt::Manifest;
use tlog::{Hash, Origin, VerifierKey};

use crate::config::HostPort;
use crate::process::node_error::NodeError;

#[derive(Debug, Clone)]
pub(crate) struct NodeIdentity {
    /// The id in the manifest, such as `n1`.
    pub(crate) id: String,
    /// The ordinal of its line, which is its Raft id.
    pub(crate) ordinal: u64,
    pub(crate) election: String,
    pub(crate) origin: Origin,
    /// The hash of the election's first manifest, as pinned in the configuration.
    pub(crate) genesis: Hash,
    pub(crate) api_address: HostPort,
    pub(crate) peer_address: HostPort,
}

#[derive(Debug, Clone)]
pub(crate) struct PublicKeys {
    /// Signs a checkpoint in the name of the log.
    pub(crate) log_key: VerifierKey,
    /// Signs a checkpoint in the name of this node. A receipt needs a majority of these signatures.
    pub(crate) cosigner: VerifierKey,
}

/// Checks this node against its line in the manifest. The line of a spare counts as well, because a spare runs with it.
pub(crate) fn check_manifest_entry(
    whoami: &NodeIdentity,
    keys: &PublicKeys,
    manifest: &Manifest,
) -> Result<(), NodeError> {
    let mismatch = |what: String, advice| Err(NodeError::Identity { what, advice });
    let NodeIdentity { id, ordinal, .. } = whoami;
    let mut lines = manifest.nodes.iter().chain(&manifest.spares);
    let Some(line) = lines.find(|line| line.ordinal == *ordinal) else {
        let advice = "check which certificate this node was given in `[peers]`";
        return mismatch(format!("the manifest has no node {ordinal}"), advice);
    };
    if line.id.as_str() != id {
        let manifest_id = &line.id;
        let what =
            format!("the manifest calls node {ordinal} `{manifest_id}`, the configuration `{id}`");
        return mismatch(what, "check `id` and the certificate in `[peers]`");
    }
    if manifest.origin != whoami.origin {
        let what = format!(
            "the manifest's log is `{}`, the log key's `{}`",
            manifest.origin, whoami.origin
        );
        return mismatch(what, "put this election's key at `keys.log`");
    }
    if line.log_key != keys.log_key {
        return mismatch(
            format!("the log key is not the one the manifest names for `{id}`"),
            "put the key at `keys.log` that all nodes have, or in an older election this node's own",
        );
    }
    if line.cosigner != keys.cosigner {
        let what = format!("the cosigner key is not the one the manifest names for `{id}`");
        return mismatch(what, "put this node's own key at `keys.cosigner`");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use receipt::leaf::Role;
    use testkit::{Fixture, Person};

    use super::*;

    fn address() -> HostPort {
        HostPort::try_from("n1.example:7101".to_owned()).unwrap()
    }

    fn first_node(fixture: &Fixture) -> (NodeIdentity, PublicKeys) {
        let line = &fixture.parsed_manifest.nodes[0];
        let whoami = NodeIdentity {
            id: line.id.to_string(),
            ordinal: line.ordinal,
            election: fixture.election.to_string(),
            origin: fixture.parsed_manifest.origin.clone(),
            genesis: fixture.genesis(),
            api_address: address(),
            peer_address: address(),
        };
        (
            whoami,
            PublicKeys {
                log_key: line.log_key.clone(),
                cosigner: line.cosigner.clone(),
            },
        )
    }

    #[test]
    fn a_node_is_who_its_line_says() {
        let fixture = Fixture::small();
        let (whoami, keys) = first_node(&fixture);
        check_manifest_entry(&whoami, &keys, &fixture.parsed_manifest).unwrap();
    }

    #[test]
    fn another_id_ordinal_or_key_is_refused_with_a_sentence_that_names_it() {
        let fixture = Fixture::small();
        let (whoami, keys) = first_node(&fixture);
        let other = &fixture.parsed_manifest.nodes[1];
        let refused = |whoami: &NodeIdentity, keys: &PublicKeys| {
            let error = check_manifest_entry(whoami, keys, &fixture.parsed_manifest).unwrap_err();
            assert_eq!(error.exit_code(), 78);
            error.to_string()
        };
        let stranger = NodeIdentity {
            ordinal: 60,
            ..whoami.clone()
        };
        assert!(refused(&stranger, &keys).starts_with("the manifest has no node 60;"));
        let renamed = NodeIdentity {
            id: "n9".to_owned(),
            ..whoami.clone()
        };
        assert!(refused(&renamed, &keys).contains("the configuration `n9`"));
        let admin = fixture.key(&Person::Staff(Role::Admin, 1));
        let swapped = PublicKeys {
            log_key: admin.verifier().clone(),
            ..keys.clone()
        };
        assert!(refused(&whoami, &swapped).starts_with("the log key is not the one"));
        let swapped = PublicKeys {
            cosigner: other.cosigner.clone(),
            ..keys
        };
        assert!(refused(&whoami, &swapped).starts_with("the cosigner key is not the one"));
    }
}
