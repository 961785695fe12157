//! Checks many public keys for a torsion component at once.
//!
//! Checking one point costs a multiplication by the group's order, which is about 300 additions. A sum of points
//! without torsion has none. If one point has some, then at most one of two sums that differ only in that point is free
//! of it. So a random subset shows the torsion with a chance of at least a half, and 128 subsets miss it with a chance
//! of at most 2^-128. The subsets follow from a hash of all keys, so they are the same on every machine, and no key can
//! be chosen to fit them.

use alloc::vec::Vec;

use curve25519_dalek::EdwardsPoint;
use ed25519_dalek::VerifyingKey;

use crate::merkle::{Hash, sha256};

/// Each round checks eight subsets, with one byte of a key's hash.
const ROUNDS: usize = 16;

/// Fewer keys are checked more quickly one by one.
const MIN_KEYS: usize = 256;

pub(super) fn are_all_torsion_free(keys: &[&VerifyingKey]) -> bool {
    let points: Vec<EdwardsPoint> = keys.iter().map(|key| key.to_edwards()).collect();
    if points.len() < MIN_KEYS {
        return points.iter().all(EdwardsPoint::is_torsion_free);
    }
    let all_bytes: Vec<u8> = keys.iter().flat_map(|key| key.to_bytes()).collect();
    let seed = sha256(&all_bytes);
    let hash_of = |position: u64| sha256(&[&seed.as_bytes()[..], &position.to_be_bytes()].concat());
    let hashes: Vec<Hash> = (0..).map(hash_of).take(points.len()).collect();
    (0..ROUNDS).all(|round| {
        let memberships = hashes.iter().filter_map(|hash| hash.as_bytes().get(round));
        are_subsets_free(points.iter().zip(memberships.copied()))
    })
}

/// Each bit of a point's byte says whether the point is in one subset. Points with equal bytes are added first, so
/// eight subsets cost one addition for each point.
fn are_subsets_free<'p>(points: impl Iterator<Item = (&'p EdwardsPoint, u8)>) -> bool {
    let mut sums = alloc::vec![EdwardsPoint::default(); 1 << u8::BITS];
    for (point, membership) in points {
        if let Some(sum) = sums.get_mut(usize::from(membership)) {
            *sum += point;
        }
    }
    (0..u8::BITS).all(|bit| {
        let numbered = sums.iter().enumerate();
        let members = numbered.filter(|(membership, _)| membership & (1 << bit) != 0);
        let sum: EdwardsPoint = members.map(|(_, sum)| sum).sum();
        sum.is_torsion_free()
    })
}
