//! The digest of the state after each of the last log entries. With these, nodes can be compared at one log position
//! while they keep applying.

use std::collections::VecDeque;

use parking_lot::Mutex;
use tlog::Hash;

/// How many digests are kept: those of some seconds of a busy headquarters, in 160 KiB.
const CAPACITY: usize = 4_096;

#[derive(Debug, Default)]
pub(crate) struct RecentDigests {
    // INVARIANT: the indexes follow each other without a gap.
    digests: Mutex<VecDeque<(u64, Hash)>>,
}

impl RecentDigests {
    /// The digest of the state after this entry, if it is still kept.
    pub(crate) fn after_entry(&self, index: u64) -> Option<Hash> {
        let digests = self.digests.lock();
        let (first, _) = digests.front()?;
        let offset = usize::try_from(index.checked_sub(*first)?).ok()?;
        digests.get(offset).map(|(_, digest)| *digest)
    }

    /// Adds the digests after these entries, which were applied in this order.
    pub(crate) fn extend(&self, entries: Vec<(u64, Hash)>) {
        let mut digests = self.digests.lock();
        for (index, digest) in entries {
            let is_predecessor = |(last, _): &(u64, Hash)| last.checked_add(1) == Some(index);
            // After a snapshot or a start, the indexes begin elsewhere.
            if !digests.back().is_some_and(is_predecessor) {
                digests.clear();
            }
            if digests.len() >= CAPACITY {
                digests.pop_front();
            }
            digests.push_back((index, digest));
        }
    }
}

#[cfg(test)]
mod tests {
    use tlog::sha256;

    use super::*;

    fn digest(index: u64) -> Hash {
        sha256(&index.to_be_bytes())
    }

    #[test]
    fn the_last_entries_are_remembered_and_a_snapshot_begins_anew() {
        let recent = RecentDigests::default();
        let add_digests = |range: std::ops::Range<u64>| {
            recent.extend(range.map(|index| (index, digest(index))).collect());
        };
        assert_eq!(recent.after_entry(3), None);
        add_digests(3..5_000);
        assert_eq!(recent.after_entry(903), None);
        assert_eq!(recent.after_entry(904), Some(digest(904)));
        assert_eq!(recent.after_entry(4_999), Some(digest(4_999)));
        assert_eq!(recent.after_entry(5_000), None);
        add_digests(9_000..9_001);
        assert_eq!(recent.after_entry(4_999), None);
        assert_eq!(recent.after_entry(9_000), Some(digest(9_000)));
    }
}
