//! Where randomness comes from: the operating system, or a seed.
//!
//! Every key, submission id and voucher is drawn through [`Random`], so that a rehearsal of the
//! tooling can be repeated from a seed, byte for byte. No signature needs randomness: Ed25519 is
//! deterministic.

use files::keyfile;
use tlog::sha256;

pub trait Random {
    fn fill(&mut self, bytes: &mut [u8]);

    fn array<const N: usize>(&mut self) -> [u8; N] {
        let mut bytes = [0; N];
        self.fill(&mut bytes);
        bytes
    }

    fn seed(&mut self) -> [u8; 32] {
        self.array()
    }

    /// The seed of a key that people may have to type from a card.
    fn card_seed(&mut self) -> [u8; 32] {
        keyfile::card_seed(self.array())
    }

    /// The id of a submission.
    fn id(&mut self) -> [u8; 16] {
        self.array()
    }
}

/// The operating system's generator. Real keys must come from it.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemRandom;

impl Random for SystemRandom {
    #[expect(
        clippy::expect_used,
        reason = "a machine whose kernel gives no randomness must not make keys, and there is nothing to fall back on"
    )]
    fn fill(&mut self, bytes: &mut [u8]) {
        getrandom::fill(bytes).expect("the operating system gives random bytes");
    }
}

/// SHA-256 in counter mode over a seed: the same seed gives the same bytes on every machine.
///
/// Anyone who knows the seed can make every key again, so this is for tests and demonstrations.
#[derive(Clone, derive_more::Debug)]
#[debug("SeededRandom({counter})")]
pub struct SeededRandom {
    seed: [u8; 32],
    counter: u64,
}

impl SeededRandom {
    pub fn new(seed: u64) -> SeededRandom {
        let mut text = b"precinct-tally/seed\0".to_vec();
        text.extend_from_slice(&seed.to_be_bytes());
        SeededRandom {
            seed: *sha256(&text).as_bytes(),
            counter: 0,
        }
    }
}

impl Random for SeededRandom {
    fn fill(&mut self, bytes: &mut [u8]) {
        for chunk in bytes.chunks_mut(32) {
            let mut block = self.seed.to_vec();
            block.extend_from_slice(&self.counter.to_be_bytes());
            self.counter = self.counter.wrapping_add(1);
            for (byte, random_byte) in chunk.iter_mut().zip(sha256(&block).as_bytes()) {
                *byte = *random_byte;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_seed_repeats_and_another_does_not() {
        let mut one = SeededRandom::new(7);
        let mut same_seed = SeededRandom::new(7);
        let mut other = SeededRandom::new(8);
        let first = one.seed();
        assert_eq!(first, same_seed.seed());
        assert_ne!(first, other.seed());
        assert_ne!(first, one.seed(), "a generator never repeats within itself");
    }

    #[test]
    fn every_byte_of_a_long_request_is_filled() {
        let mut bytes = [0_u8; 100];
        SeededRandom::new(1).fill(&mut bytes);
        assert!(
            bytes
                .chunks(10)
                .all(|chunk| chunk.iter().any(|byte| *byte != 0))
        );
    }
}
