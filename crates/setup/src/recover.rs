//! Makes the version that continues a lost log. It follows the last version among the recovered leaves,
//! and has a new origin and new nodes. The authority signs the text elsewhere, except in a `practice`.

pub(crate) mod practice;

use std::collections::BTreeSet;
use std::path::Path;

use cluster_client::random::Random;
use cluster_client::{CliError, CliResult, file_io};
use receipt::leaf::{Enrol, KeyPurpose, KeyReference, Role};
use receipt::{
    Election, Header, Leaf, Manifest, NodeLine, PersonKey, RecoveredPrefix, VersionStart,
};
use tlog::{Frontier, Origin, UnixSeconds, leaf_hash, sha256};

use super::draft::{policy_files, set_policy_hashes};

/// Makes the version that continues the log after these leaves.
///
/// It follows the last manifest among the leaves. Versions of the bundle that came into force after the
/// leaves are listed as lost. Administrators whom the leaves have enrolled are listed too, because the
/// nodes check the order to begin against this version before they have any leaf.
pub fn recovery_version<L: AsRef<[u8]>>(
    election: &Election,
    leaves: &[L],
    origin: Origin,
    nodes: Vec<NodeLine>,
    random: &mut impl Random,
    now: UnixSeconds,
) -> CliResult<Manifest> {
    let refusal = CliError::usage("cannot write a version that continues this log");
    let mut frontier = Frontier::new();
    let mut last_manifest = None;
    for leaf in leaves {
        frontier.push(leaf_hash(leaf.as_ref()));
        if let Ok((Leaf::Manifest(manifest), _)) = Leaf::parse_entry(leaf.as_ref()) {
            last_manifest = Some(*manifest);
        }
    }
    let Some(previous) = last_manifest.filter(|it| it.genesis() == *election.genesis()) else {
        let why = "the recovered leaves do not begin with the first manifest of this election";
        return Err(refusal.why(why));
    };
    let uses_origin = |version: &receipt::Version| version.manifest().origin == origin;
    if election.versions().iter().any(uses_origin) {
        return Err(refusal.why(format!("`{origin}` is the name of a log of this election already; a recovered log has a new one")));
    }
    let text = previous.text();
    let size = frontier.size();
    let is_lost = |version: &&receipt::Version| {
        let index = version.leaf_index();
        let is_after_leaves = index.is_some_and(|leaf| leaf.get() >= size.get());
        is_after_leaves && version.manifest().origin == previous.origin
    };
    let lost_versions = election.versions().iter().filter(is_lost);
    let mut lost_versions: Vec<_> = lost_versions.map(|version| *version.hash()).collect();
    lost_versions.sort_by_key(tlog::b64::encode_hash);
    let mut manifest = Manifest {
        header: Header {
            genesis: Some(*election.genesis()),
            id: caucus::SubmissionId::from_bytes(random.id()),
            time: now,
            ..previous.header.clone()
        },
        version: previous.version.saturating_add(1),
        previous_hash: Some(sha256(text.as_bytes())),
        takes_effect: VersionStart::WithItsLeaf,
        recovered_prefix: Some(RecoveredPrefix {
            origin: previous.origin.clone(),
            size,
            root: frontier.root(),
        }),
        lost_versions,
        origin,
        keys: restored_keys(&previous, leaves),
        nodes,
        spares: Vec::new(),
        ..previous
    };
    set_policy_hashes(&mut manifest);
    Ok(manifest)
}

/// Writes the text of a later version and its two policies into an unfinished folder, for the authority to sign.
pub fn write_unsigned(folder: &Path, manifest: &Manifest) -> CliResult<()> {
    let [receipt_policy, final_policy] = policy_files(manifest);
    file_io::write_inside(&folder.join("policy.receipt.txt"), receipt_policy)?;
    file_io::write_inside(&folder.join("policy.final.txt"), final_policy)?;
    file_io::write_inside(&folder.join("manifest.txt"), manifest.text())
}

/// The keys that a version lists if it continues these leaves. `previous` is the last version among them.
///
/// Only the administrators change. The nodes import the leaves, so every other enrolment and replacement stays
/// in force without a line. The keys of a large headquarters would not fit into a manifest.
pub fn restored_keys<L: AsRef<[u8]>>(previous: &Manifest, leaves: &[L]) -> Vec<PersonKey> {
    let entries = leaves.iter().map(|leaf| Leaf::parse_entry(leaf.as_ref()));
    let changes = entries.filter_map(|entry| match entry {
        Ok((Leaf::Manifest(manifest), _)) => Some(KeyChange::Version(manifest.keys)),
        Ok((Leaf::Enrol(enrol), _)) => Some(KeyChange::Enrolment(Box::new(enrol))),
        Ok((Leaf::Revoke(revoke), _)) => Some(KeyChange::Revocation(revoke.key)),
        Ok(_) | Err(_) => None,
    });
    apply_enrolments(previous.keys.clone(), lasting_enrolments(changes))
}

/// A leaf that gives or takes a person's role.
#[derive(Debug)]
enum KeyChange {
    Version(Vec<PersonKey>),
    Enrolment(Box<Enrol>),
    Revocation(KeyReference),
}

/// The enrolments in the order of the log, without those whose key was later revoked or dropped by a version. A new
/// line in a version would give a dropped key its role again.
fn lasting_enrolments(changes: impl DoubleEndedIterator<Item = KeyChange>) -> Vec<Enrol> {
    let mut enrolments = Vec::new();
    let mut ended_keys = BTreeSet::<KeyReference>::new();
    let mut later_version: Option<Vec<PersonKey>> = None;
    for change in changes.rev() {
        match change {
            KeyChange::Version(people) => {
                if let Some(later_people) = &later_version {
                    let dropped = people.iter().filter(|it| !later_people.contains(it));
                    ended_keys.extend(dropped.map(|it| KeyReference::from(&it.key)));
                }
                later_version = Some(people);
            }
            // The key that it replaced must not return in its place.
            KeyChange::Enrolment(enrol) if ended_keys.contains(&KeyReference::from(&enrol.key)) => {
                ended_keys.extend(enrol.replaces);
            }
            KeyChange::Enrolment(enrol) => enrolments.push(*enrol),
            KeyChange::Revocation(key) => {
                ended_keys.insert(key);
            }
        }
    }
    enrolments.reverse();
    enrolments
}

/// Adds the enrolled administrators. Each takes the place of the administrator whom they replaced. A revoked
/// key that is listed may stay listed: that does not make it valid again, and each role needs enough people.
fn apply_enrolments(mut people: Vec<PersonKey>, enrolments: Vec<Enrol>) -> Vec<PersonKey> {
    for enrol in enrolments {
        let KeyPurpose::Role(role @ Role::Admin) = enrol.purpose else {
            continue;
        };
        let key = enrol.key;
        people.retain(|person| {
            let is_replaced = enrol.replaces == Some(KeyReference::from(&person.key));
            person.key.name() != key.name() && (!is_replaced || person.role != role)
        });
        people.push(PersonKey { role, key });
    }
    people.sort_by_cached_key(|person| format!("{} {}", person.role, person.key));
    people
}

#[cfg(test)]
mod tests {
    use caucus::SubmissionId;
    use receipt::leaf::StatedReason;
    use tlog::{KeyName, SignerKey};

    use super::*;

    fn person(role: Role, name: &str) -> PersonKey {
        let seed = *sha256(name.as_bytes()).as_bytes();
        person_with_seed(role, name, seed)
    }

    fn person_with_seed(role: Role, name: &str, seed: [u8; 32]) -> PersonKey {
        let name = KeyName::parse(name).unwrap();
        let key = SignerKey::from_seed(name, seed).verifier().clone();
        PersonKey { role, key }
    }

    fn enrol(person: &PersonKey, replaces: Option<&PersonKey>) -> Enrol {
        Enrol {
            header: Header {
                election: caucus::ElectionId::parse("desk").unwrap(),
                genesis: None,
                id: SubmissionId::from_bytes([1; 16]),
                time: UnixSeconds::new(1),
            },
            purpose: KeyPurpose::Role(person.role),
            key: person.key.clone(),
            replaces: replaces.map(|person| KeyReference::from(&person.key)),
            reason: StatedReason::parse("lost").unwrap(),
        }
    }

    /// Otherwise, if all administrators were replaced, no administrator could order the log to continue.
    #[test]
    fn recovering_lists_enrolled_keys_in_place_of_replaced_ones() {
        let one = person(Role::Admin, "desk/hq/admin-1");
        let two = person(Role::Admin, "desk/hq/admin-2");
        let rekeyed = person_with_seed(Role::Admin, "desk/hq/admin-1", [3; 32]);
        let other = person(Role::Admin, "desk/hq/admin-3");
        let enrolments = vec![enrol(&rekeyed, None), enrol(&other, Some(&two))];
        let people = apply_enrolments(vec![one, two], enrolments);
        assert_eq!(people, [rekeyed, other]);
    }

    #[test]
    fn lasting_enrolments_omit_dropped_and_revoked_administrators() {
        let [ana, ben, cleo] = ["ana", "ben", "cleo"].map(|name| person(Role::Admin, name));
        let version =
            |people: &[&PersonKey]| KeyChange::Version(people.iter().copied().cloned().collect());
        let enrolment = |key, replaces| KeyChange::Enrolment(Box::new(enrol(key, replaces)));
        let check = |later_changes: Vec<KeyChange>, expected: &[&PersonKey]| {
            let first_changes = [version(&[&ana]), enrolment(&ben, None)];
            let lasting = lasting_enrolments(first_changes.into_iter().chain(later_changes));
            let keys: Vec<_> = lasting.iter().map(|it| &it.key).collect();
            assert_eq!(keys, Vec::from_iter(expected.iter().map(|it| &it.key)));
        };
        // A version that never listed the key does not drop it.
        check(vec![version(&[&ana])], &[&ben]);
        let drop_ben = || vec![version(&[&ana, &ben]), version(&[&ana])];
        check(drop_ben(), &[]);
        let mut enrolled_again = drop_ben();
        enrolled_again.push(enrolment(&ben, None));
        check(enrolled_again, &[&ben]);
        let revoke = |person: &PersonKey| KeyChange::Revocation(KeyReference::from(&person.key));
        check(vec![revoke(&ben)], &[]);
        check(vec![enrolment(&cleo, Some(&ben)), revoke(&cleo)], &[]);
    }

    /// A line for each of these cards would exceed the size of a manifest.
    #[test]
    fn apply_enrolments_lists_no_card_of_a_large_headquarters() {
        let listed = vec![person(Role::Publisher, "desk/hq/publisher-1")];
        let roles = [Role::Operator, Role::Reviewer, Role::Publisher];
        let cards = (1..=1_000).zip(roles.into_iter().cycle());
        let enrolments = cards
            .map(|(number, role)| person(role, &format!("desk/person/{number}")))
            .map(|holder| enrol(&holder, None));
        let people = apply_enrolments(listed.clone(), enrolments.collect());
        assert_eq!(people, listed);
    }
}
