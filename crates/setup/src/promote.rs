//! From a rehearsal to the night: reuses what may be reused, and checks that nothing else is.
//!
//! A rehearsal's public log shows its vouchers, and many people have used its keys. If any of them were
//! valid in the live election, a rehearsal's secret would count there. So only the roster, the rules, the
//! names of people and the addresses are reused. Every key, voucher, log name and id is new.

use std::collections::BTreeSet;

use caucus::Roll;
use receipt::leaf::Role;
use receipt::{Manifest, Version};

use super::make::{KeyedElection, NamesByRole};

/// The people of a manifest by role, each by the last part of the key's name. The authority's keys
/// are named by the election, not by people.
pub fn person_names(manifest: &Manifest) -> NamesByRole {
    let mut names = NamesByRole::new();
    for person in &manifest.keys {
        if person.role != Role::Authority {
            let name = person.key.name().as_str();
            let last = name.rsplit('/').next().unwrap_or(name);
            names.entry(person.role).or_default().push(last.to_owned());
        }
    }
    names
}

/// What the live election would share with the rehearsal, as texts. The list must be empty.
pub fn shared_with_rehearsal(rehearsal: &[Version], live: &KeyedElection) -> Vec<String> {
    let mut shared = BTreeSet::new();
    let live_roll = Roll::parse(&live.files.roll).unwrap_or_default();
    let live_manifest = &live.parsed_manifest;
    let live_keys = public_keys(live_manifest, &live_roll);
    for version in rehearsal {
        let manifest = version.manifest();
        if manifest.header.election == live_manifest.header.election {
            shared.insert(format!("the name of the election, {}", live.plan.election));
        }
        if manifest.origin == live_manifest.origin {
            shared.insert(format!("the name of the log, {}", live_manifest.origin));
        }
        if manifest.header.id == live_manifest.header.id || *version.hash() == live.genesis {
            shared.insert("the manifest itself".to_owned());
        }
        let old_keys = public_keys(manifest, version.roll());
        let old_keys: BTreeSet<String> = old_keys.into_iter().map(|(key, _)| key).collect();
        let keys = live_keys.iter().filter(|(key, _)| old_keys.contains(key));
        shared.extend(keys.map(|(_, name)| format!("the key of {name}")));
        let old_vouchers: BTreeSet<_> = version.roll().vouchers().collect();
        let vouchers = live_roll.vouchers().filter(|it| old_vouchers.contains(it));
        shared.extend(vouchers.map(|(unit, _)| format!("a voucher of {unit}")));
    }
    shared.into_iter().collect()
}

/// The bytes of each public key of a version, in base64 with its type, and the key's name.
fn public_keys(manifest: &Manifest, roll: &Roll) -> Vec<(String, String)> {
    let people = manifest.keys.iter().map(|person| person.key.to_string());
    let machines = manifest.nodes_and_spares();
    let machines = machines.flat_map(|node| [node.log_key.to_string(), node.cosigner.to_string()]);
    let chairs = roll.keys().map(|(_, _, vkey)| vkey.to_owned());
    let split = |vkey: String| {
        let mut parts = vkey.splitn(3, '+').map(str::to_owned);
        let name = parts.next().unwrap_or_default();
        // Leave out the key id, which covers the name: the same key under another name counts as shared.
        (parts.nth(1).unwrap_or_default(), name)
    };
    people.chain(machines).chain(chairs).map(split).collect()
}

#[cfg(test)]
mod tests {
    use caucus::{ElectionId, ElectionRules};
    use receipt::{Election, ElectionKind};
    use tlog::{Origin, UnixSeconds};

    use super::*;
    use crate::{NodePlan, Plan, make, small_roster};
    use cluster_client::random::SeededRandom;

    fn test_election(name: &str, kind: ElectionKind, seed: u64) -> KeyedElection {
        let rules = ElectionRules::iowa_2020();
        let plan = Plan {
            election: ElectionId::parse(name).unwrap(),
            origin: Origin::parse_election(&format!("tally.example/{name}")).unwrap(),
            kind,
            roster: small_roster(2, &rules).unwrap(),
            rules,
            nodes: NodePlan::on_loopback(3, 7100).unwrap(),
            opens: UnixSeconds::new(100),
            closes: UnixSeconds::new(200),
            vouchers_per_unit: 2,
            witnesses: Vec::new(),
        };
        make(plan, &mut SeededRandom::new(seed), UnixSeconds::new(50)).unwrap()
    }

    /// The same seed under other names makes the same keys. Every key must be found in spite of its other
    /// name, and so must every voucher.
    #[test]
    fn every_key_and_voucher_that_would_be_carried_over_is_named() {
        let rehearsal = test_election("dry-run", ElectionKind::Rehearsal, 7);
        let opened = Election::open(&rehearsal.bundle, rehearsal.fingerprint).unwrap();
        let shared = shared_with_rehearsal(
            opened.versions(),
            &test_election("night", ElectionKind::Live, 7),
        );
        for expected in [
            "the key of night/hq/registrar-2",
            "the key of night/P-0001/b",
            "the key of tally.example/night/n3",
            "a voucher of P-0002",
        ] {
            assert!(
                shared.iter().any(|line| line == expected),
                "{expected}: {shared:?}"
            );
        }
        let other = test_election("night", ElectionKind::Live, 8);
        assert_eq!(
            shared_with_rehearsal(opened.versions(), &other),
            Vec::<String>::new()
        );
    }
}
