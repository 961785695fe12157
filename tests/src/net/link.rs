//! The faults of a simulated link. Each direction between two parties is a separate link.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use super::filter::{Filter, Header};

/// The faults of one direction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Link {
    /// Whether all packets are lost.
    pub cut: bool,
    pub delay: Duration,
    /// The largest additional delay. It is random for each packet, so packets may arrive out of
    /// order.
    pub jitter: Duration,
    pub loss_per_mille: u32,
    pub duplicates_per_mille: u32,
    /// Bytes per second, if limited.
    pub bytes_per_second: Option<u64>,
}

impl Link {
    /// Adds no faults.
    pub const PERFECT: Self = Self {
        cut: false,
        delay: Duration::ZERO,
        jitter: Duration::ZERO,
        loss_per_mille: 0,
        duplicates_per_mille: 0,
        bytes_per_second: None,
    };
    /// Loses all packets.
    pub const CUT: Self = Self {
        cut: true,
        ..Self::PERFECT
    };

    pub const fn slow(delay: Duration) -> Self {
        Self {
            delay,
            ..Self::PERFECT
        }
    }

    /// Loses `losses_per_mille` of a thousand packets.
    pub const fn lossy(losses_per_mille: u32) -> Self {
        Self {
            loss_per_mille: losses_per_mille,
            ..Self::PERFECT
        }
    }
}

/// Packet counts, over all links.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct PacketCounts {
    pub delivered: u64,
    /// Dropped on purpose.
    pub dropped: u64,
    /// Delivered after a delay.
    pub delayed: u64,
    pub duplicated: u64,
}

/// What the network does with a packet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Delivery {
    Lost,
    Arrives {
        after: Duration,
        twice: bool,
        /// Whether it stays behind earlier packets.
        in_order: bool,
        rate: Option<u64>,
    },
}

#[derive(Debug)]
pub(super) struct Links {
    nodes: u64,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    links: BTreeMap<(u64, u64), Link>,
    filters: Vec<Filter>,
    random_bits: u64,
    count: PacketCounts,
}

impl Links {
    pub(super) fn new(nodes: u64, seed: u64) -> Self {
        let state = State {
            links: BTreeMap::new(),
            filters: Vec::new(),
            random_bits: seed | 1,
            count: PacketCounts::default(),
        };
        Self {
            nodes,
            state: Mutex::new(state),
        }
    }

    pub(super) fn nodes(&self) -> impl Iterator<Item = u64> + use<> {
        1..=self.nodes
    }

    pub(super) fn set(&self, from: u64, to: u64, link: Link) {
        self.state().links.insert((from, to), link);
    }

    pub(super) fn add_filter(&self, filter: Filter) {
        self.state().filters.push(filter);
    }

    pub(super) fn heal(&self) {
        let mut state = self.state();
        state.links.clear();
        state.filters.clear();
    }

    pub(super) fn packet_counts(&self) -> PacketCounts {
        self.state().count
    }

    /// Decides what happens to a packet, and counts it.
    pub(super) fn delivery(&self, header: Header) -> Delivery {
        let mut state = self.state();
        let link = state.links.get(&(header.from, header.to)).copied();
        let link = link.unwrap_or(Link::PERFECT);
        let is_filtered = state.filters.iter().any(|filter| filter.drops(header));
        if link.cut || is_filtered || state.below(1_000) < u64::from(link.loss_per_mille) {
            state.count.dropped += 1;
            return Delivery::Lost;
        }
        let jitter = u64::try_from(link.jitter.as_micros()).unwrap_or(u64::MAX);
        let after = link.delay + Duration::from_micros(state.below(jitter.saturating_add(1)));
        let twice = state.below(1_000) < u64::from(link.duplicates_per_mille);
        state.count.delivered += 1;
        state.count.delayed += u64::from(!after.is_zero());
        state.count.duplicated += u64::from(twice);
        Delivery::Arrives {
            after,
            twice,
            in_order: link.jitter.is_zero(),
            rate: link.bytes_per_second,
        }
    }

    fn state(&self) -> std::sync::MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    /// A pseudo-random number below `limit`, derived from the seed (xorshift64).
    fn below(&mut self, limit: u64) -> u64 {
        self.random_bits ^= self.random_bits << 13;
        self.random_bits ^= self.random_bits >> 7;
        self.random_bits ^= self.random_bits << 17;
        self.random_bits.checked_rem(limit).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ARRIVES: Delivery = Delivery::Arrives {
        after: Duration::ZERO,
        twice: false,
        in_order: true,
        rate: None,
    };

    fn packet(from: u64, to: u64) -> Header {
        Header::read(from, to, &[])
    }

    #[test]
    fn a_cut_is_one_way_until_it_is_healed() {
        let links = Links::new(3, 1);
        links.set(1, 2, Link::CUT);
        assert_eq!(links.delivery(packet(1, 2)), Delivery::Lost);
        assert_eq!(links.delivery(packet(2, 1)), ARRIVES);
        links.heal();
        assert_eq!(links.delivery(packet(1, 2)), ARRIVES);
        let count = links.packet_counts();
        assert_eq!((count.delivered, count.dropped), (2, 1));
    }

    #[test]
    fn as_many_are_lost_and_doubled_as_was_said() {
        let links = Links::new(3, 7);
        let link = Link {
            loss_per_mille: 200,
            duplicates_per_mille: 100,
            ..Link::PERFECT
        };
        links.set(1, 2, link);
        for _ in 0..10_000 {
            links.delivery(packet(1, 2));
        }
        let count = links.packet_counts();
        assert!((1_800..2_200).contains(&count.dropped), "{count:?}");
        assert!((700..900).contains(&count.duplicated), "{count:?}");
    }
}
