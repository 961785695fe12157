//! Checks bundles from callers that have not been authenticated.
//!
//! A call may contain fifteen megabytes of manifests, and every key in them needs its own check. Bundles are therefore
//! checked one at a time, on threads that serve no calls, for at most half of the time. Keys are only checked in
//! the pinned manifest, and in manifests that the authority it names has signed.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

use proto::v1;
use receipt::Manifest;
use receipt::leaf::Role;
use tlog::{Hash, SignedNote};
use tokio::sync::Mutex;
use tokio::time::Instant;
use tonic::Status;

use crate::Core;

/// The largest number of manifest versions in a bundle. Five nodes with four spares have 320 successors, two deep.
const MAX_VERSIONS: usize = 1_024;

/// The lock for the work, with the time from which it may start again.
#[derive(Debug, Clone)]
pub(crate) struct Throttle(Arc<Mutex<Instant>>);

impl Throttle {
    pub(crate) fn new() -> Self {
        Self(Arc::new(Mutex::new(Instant::now())))
    }

    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Status> {
        let mut next_start = Arc::clone(&self.0).lock_owned().await;
        tokio::time::sleep_until(*next_start).await;
        // The work itself keeps the lock, so that a caller that disconnects does not start the next work early.
        let task = crate::process::blocking::run(move || {
            let start = Instant::now();
            let result = work();
            let end = Instant::now();
            *next_start = end.checked_add(end - start).unwrap_or(end);
            result
        });
        task.await
            .map_err(|_interrupted| Status::unavailable("this node is shutting down"))
    }
}

/// Examines a caller's data when it is its turn.
pub(crate) async fn run_throttled<T, E>(
    core: &Arc<Core>,
    work: impl FnOnce(&Core) -> Result<T, E> + Send + 'static,
) -> Result<T, E>
where
    T: Send + 'static,
    E: From<Status> + Send + 'static,
{
    let task_core = Arc::clone(core);
    core.bundle_throttle.run(move || work(&task_core)).await?
}

/// Removes repeated versions from a bundle. The bundle is refused if a version is neither the pinned one nor signed by
/// the authority. This costs a hash and a signature check for each version.
pub(crate) fn dedup_and_verify(bundle: &mut v1::Bundle, genesis_hash: Hash) -> Result<(), Status> {
    if bundle.manifests.len() > MAX_VERSIONS {
        return Err(Status::invalid_argument(
            "the bundle has too many manifest versions",
        ));
    }
    let mut notes = BTreeMap::new();
    let mut unique = Vec::new();
    for version in std::mem::take(&mut bundle.manifests) {
        let note = SignedNote::parse(&version.note)
            .map_err(|_| Status::invalid_argument("a manifest of the bundle is not a note"))?;
        if let Entry::Vacant(slot) = notes.entry(note.text_hash()) {
            slot.insert(note);
            unique.push(version);
        }
    }
    bundle.manifests = unique;
    let first = notes.remove(&genesis_hash).ok_or_else(|| {
        Status::permission_denied(
            "the bundle does not belong to this node's election; see `election.fingerprint` in the \
             node's configuration",
        )
    })?;
    check_all_signed(parse_manifest(&first)?, notes.into_values().collect())
}

/// Checks that every version is signed by the authority of the first one, or by an authority that follows from it.
fn check_all_signed(
    first_manifest: Manifest,
    mut unverified: Vec<SignedNote>,
) -> Result<(), Status> {
    let mut authorities = vec![first_manifest];
    // The number of authorities that the remaining versions were already checked against.
    let mut tried_count = 0;
    while !unverified.is_empty() {
        let untried_authorities = authorities.get(tried_count..).unwrap_or_default();
        let (signed, still_unverified): (Vec<_>, Vec<_>) =
            unverified.into_iter().partition(|note| {
                let mut untried_authorities = untried_authorities.iter();
                untried_authorities.any(|version| version.check_endorsement(note).is_ok())
            });
        unverified = still_unverified;
        tried_count = authorities.len();
        let Some(unverified_note) = unverified.first() else {
            return Ok(());
        };
        for note in &signed {
            let version = parse_manifest(note)?;
            if !authorities.iter().any(|it| same_authority(it, &version)) {
                authorities.push(version);
            }
        }
        if authorities.len() == tried_count {
            let newest = authorities.last();
            let why = newest.and_then(|it| it.check_endorsement(unverified_note).err());
            let why = why.map_or_default(|why| format!(": {why}"));
            return Err(Status::permission_denied(format!(
                "the election's authority has not signed a version of the bundle{why}"
            )));
        }
    }
    Ok(())
}

fn same_authority(one: &Manifest, other: &Manifest) -> bool {
    let keys = one.keys_of(Role::Authority);
    one.authority == other.authority && keys.eq(other.keys_of(Role::Authority))
}

fn parse_manifest(note: &SignedNote) -> Result<Manifest, Status> {
    let leaf = receipt::Leaf::parse(note)
        .map_err(|error| Status::invalid_argument(format!("a manifest of the bundle: {error}")))?;
    let manifest = leaf.manifest().cloned();
    manifest.ok_or_else(|| Status::invalid_argument("a note of the bundle is not a manifest"))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use receipt::VersionStart;
    use testkit::{Fixture, Person};

    use super::*;

    fn bundle(notes: &[&SignedNote]) -> v1::Bundle {
        let version = |note: &&SignedNote| v1::ManifestVersion {
            note: note.bytes().to_vec().into(),
            ..v1::ManifestVersion::default()
        };
        v1::Bundle {
            manifests: notes.iter().map(version).collect(),
            files: Vec::new(),
        }
    }

    fn authority() -> [Person; 2] {
        [1, 2].map(|number| Person::Staff(Role::Authority, number))
    }

    /// The version after `before`, with other people as its authority if they are given.
    fn next_version(fixture: &Fixture, before: &Manifest) -> Manifest {
        let mut next = before.clone();
        next.header.genesis = Some(fixture.genesis());
        next.version += 1;
        next.previous_hash = Some(tlog::sha256(before.text().as_bytes()));
        next.takes_effect = VersionStart::WithItsLeaf;
        next
    }

    fn error_text(result: Result<(), Status>) -> String {
        result.map_or_else(|why| why.message().to_owned(), |()| String::new())
    }

    /// A version without a valid signature is not even parsed, whether it is a manifest or not.
    #[test]
    fn a_version_counts_by_the_authoritys_signature_before_it_is_read() {
        let fixture = Fixture::small();
        let first = &fixture.manifest_note;
        let second = next_version(&fixture, &fixture.parsed_manifest);
        let second = fixture.sign(&second.into(), &authority());
        let key = fixture.key(&Person::Staff(Role::Admin, 1));
        let non_manifest = SignedNote::assemble("no manifest\n", vec![key.sign("no manifest\n")]);
        let non_manifest = non_manifest.unwrap();
        let verify_error = |notes: &[&SignedNote]| {
            error_text(dedup_and_verify(&mut bundle(notes), fixture.genesis()))
        };
        assert_eq!(verify_error(&[first, &second]), "");
        assert_eq!(verify_error(&[&second, first]), "");
        assert!(
            verify_error(&[&second, &non_manifest])
                .contains("does not belong to this node's election")
        );
        let unsigned = verify_error(&[first, &non_manifest, &second]);
        assert!(unsigned.contains("has not signed a version"), "{unsigned}");
    }

    #[test]
    fn a_version_that_comes_again_and_again_is_looked_at_once() {
        let fixture = Fixture::small();
        let mut many = bundle(&vec![&fixture.manifest_note; MAX_VERSIONS]);
        dedup_and_verify(&mut many, fixture.genesis()).unwrap();
        assert_eq!(many.manifests.len(), 1);
        let mut too_many = bundle(&vec![&fixture.manifest_note; MAX_VERSIONS + 1]);
        assert!(
            error_text(dedup_and_verify(&mut too_many, fixture.genesis()))
                .contains("too many manifest versions")
        );
    }

    /// The authority may change from one version to the next.
    #[test]
    fn an_authority_that_was_exchanged_signs_what_follows() {
        let fixture = Fixture::small();
        let mut second = next_version(&fixture, &fixture.parsed_manifest);
        second.authority.threshold = 1;
        let third = next_version(&fixture, &second);
        let [one, _] = authority();
        let third = fixture.sign(&third.into(), std::slice::from_ref(&one));
        let second = fixture.sign(&second.into(), &authority());
        let verify_error = |notes: &[&SignedNote]| {
            error_text(dedup_and_verify(&mut bundle(notes), fixture.genesis()))
        };
        assert_eq!(verify_error(&[&third, &fixture.manifest_note, &second]), "");
        let error = verify_error(&[&third, &fixture.manifest_note]);
        assert!(
            error.contains("1 of the authority's keys signed"),
            "{error}"
        );
    }

    #[tokio::test]
    async fn one_is_looked_at_at_a_time_and_for_half_of_the_time() {
        const WORK: Duration = Duration::from_millis(20);
        let throttle = Throttle::new();
        let start = Instant::now();
        let work = || std::thread::sleep(WORK);
        let (first, second) = tokio::join!(throttle.run(work), throttle.run(work));
        first.and(second).unwrap();
        assert!(start.elapsed() >= WORK * 3);
    }
}
