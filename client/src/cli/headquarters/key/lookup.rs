//! Finds the current keys of a place. The roll and the manifest have the keys from before the night, and the log has
//! all changes since. The bundle does not have keys of the night. Without the log, a lost key of the night would stay
//! valid, because its predecessor would be replaced.

use caucus::Slot;
use cluster_client::connection::Connections;
use receipt::leaf::{Earlier, KeyPurpose, KeyReference, Role};
use receipt::{Election, Leaf};

use crate::cli::shared::{Output, amendments};

/// The keys of a place by the bundle and these leaves, in the order in which they were added.
pub(crate) fn current_keys(
    election: &Election,
    leaves: &[Leaf],
    owner: &KeyPurpose,
) -> Vec<KeyReference> {
    let latest = election.latest_version();
    let mut owner_keys: Vec<KeyReference> = match owner {
        KeyPurpose::Slot { unit, slot } => {
            let key = latest.key_of_slot(unit, *slot);
            key.iter().map(KeyReference::from).collect()
        }
        KeyPurpose::Role(role) => {
            let keys = latest.manifest().keys_of(*role);
            keys.map(KeyReference::from).collect()
        }
    };
    for leaf in leaves {
        if let Leaf::Enrol(enrol) = leaf
            && enrol.purpose == *owner
        {
            let new_key = KeyReference::from(&enrol.key);
            owner_keys.retain(|key| Some(key) != enrol.replaces.as_ref() && *key != new_key);
            owner_keys.push(new_key);
        }
        if let Leaf::Revoke(revoke) = leaf {
            owner_keys.retain(|key| *key != revoke.key);
        }
    }
    owner_keys
}

/// The keys of the bundle, and those that these leaves enrol or replace.
pub(crate) fn known_keys(election: &Election, leaves: &[Leaf]) -> Vec<KeyReference> {
    let latest = election.latest_version();
    let manifest = latest.manifest();
    let role_keys = Role::ALL.iter().flat_map(|role| manifest.keys_of(*role));
    let mut keys: Vec<KeyReference> = role_keys.map(KeyReference::from).collect();
    for unit in latest.roster().units() {
        let slots = Slot::ALL.map(|slot| latest.key_of_slot(&unit.id, slot));
        keys.extend(slots.iter().flatten().map(KeyReference::from));
    }
    for leaf in leaves {
        if let Leaf::Enrol(enrol) = leaf {
            keys.push(KeyReference::from(&enrol.key));
            keys.extend(enrol.replaces.clone());
        }
    }
    keys
}

/// The key that `key` has replaced, unless its signatures are in doubt already.
pub(crate) fn undoubted_predecessor(leaves: &[Leaf], key: &KeyReference) -> Option<KeyReference> {
    let mut predecessor = None;
    for leaf in leaves {
        if let Leaf::Enrol(enrol) = leaf
            && KeyReference::from(&enrol.key) == *key
        {
            predecessor.clone_from(&enrol.replaces);
        }
        if let Leaf::Revoke(revoke) = leaf {
            predecessor.take_if(|it| *it == revoke.key && revoke.earlier == Earlier::Doubt);
        }
    }
    predecessor
}

/// Fetches the log's leaves from the first node that sends them. If none does, tells the user that only the bundle is
/// used. That is safe, because the nodes check the note against the log.
pub(crate) async fn fetch_leaves(output: Output, connections: Option<&Connections>) -> Vec<Leaf> {
    if let Some(connections) = connections
        && let Some(leaves) = amendments::fetch_leaves(connections).await
    {
        return leaves;
    }
    output.say("not checked against the log, which no node has sent; using the keys in the bundle");
    Vec::new()
}
