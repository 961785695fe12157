//! Compares this node's clock with those of the nodes that it has heard lately, and the log's time with theirs.

use std::time::Duration;

use ledger::View;
use proto::health::Cause;
use tlog::UnixSeconds;
use tlog::witness::gate::MAX_CLOCK_AHEAD_SECONDS;

use super::Verdict;
use crate::Core;
use crate::cosigning::cosigner;

/// The seconds by which this node's clock leads the two medians of all clocks, its own included. With an odd number of
/// clocks both are equal.
pub(super) struct ClockOffset {
    over_low_median: i128,
    over_high_median: i128,
}

impl ClockOffset {
    pub(super) fn measure(core: &Core) -> Self {
        Self::new(core.clock.seconds(), core.peer_clocks())
    }

    fn new(own_time: UnixSeconds, mut clocks: Vec<UnixSeconds>) -> Self {
        let high_median = cosigner::clocks(own_time, clocks.clone()).median;
        let middle = clocks.len() >> 1;
        clocks.push(own_time);
        clocks.sort_unstable();
        let low_median = clocks.get(middle).copied().unwrap_or(own_time);
        let lead =
            |other: UnixSeconds| i128::from(own_time.get()).saturating_sub(other.get().into());
        Self {
            over_low_median: lead(low_median),
            over_high_median: lead(high_median),
        }
    }

    pub(super) fn blocks_cosigning(&self) -> bool {
        self.over_high_median > i128::from(MAX_CLOCK_AHEAD_SECONDS)
    }

    /// Warns of a difference in either direction: a slow clock blocks nothing, but the node signs wrong times. Only a
    /// majority of clocks shows that this one is wrong.
    pub(super) fn check(&self) -> Verdict {
        let limit = i128::from(MAX_CLOCK_AHEAD_SECONDS);
        let own_fault = "the other nodes' clocks; set this machine's clock";
        let either_fault =
            "another node's clock; either side may be wrong, so check the time on every node";
        let (lead, detail) = if self.blocks_cosigning() {
            (self.over_high_median, own_fault)
        } else if self.over_low_median < -limit {
            (self.over_low_median, own_fault)
        } else if self.over_low_median > limit {
            (self.over_low_median, either_fault)
        } else if self.over_high_median < -limit {
            (self.over_high_median, either_fault)
        } else {
            return Verdict::Passed;
        };
        let direction = if lead > 0 { "ahead of" } else { "behind" };
        let why = format!("{} s {direction} {detail}", lead.unsigned_abs());
        Verdict::Warning(Cause::ClockDiffers, why)
    }
}

/// The log's time never goes back: while it is ahead of the cluster's, no time passes at headquarters.
/// Only warns, because reports and receipts do not depend on the log's time.
pub(super) fn check_log_time(core: &Core) -> Verdict {
    // If the state cannot be read, the read itself ends the node.
    let log_time = core.read_on_this_thread(|_, tables| View::new(tables).latest_command_time());
    let (Ok(log_time), Some(now)) = (log_time, core.cluster_time()) else {
        return Verdict::Passed;
    };
    let lead = Duration::from_millis(log_time.get()).saturating_sub(now);
    if lead.as_secs() <= MAX_CLOCK_AHEAD_SECONDS {
        return Verdict::Passed;
    }
    let why = format!(
        "headquarters' time is {} s ahead of the nodes' clocks and stands still; see \
         ops/runbooks/TallyLogTimeAhead.md",
        lead.as_secs()
    );
    Verdict::Warning(Cause::LogTimeAhead, why)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lead of a node whose peers are ahead by these seconds.
    fn lead_among(peers: &[i64]) -> ClockOffset {
        let at = |offset: &i64| UnixSeconds::new(10_000_u64.saturating_add_signed(*offset));
        ClockOffset::new(at(&0), peers.iter().map(at).collect())
    }

    #[test]
    fn check_passes_within_a_minute_of_the_majority() {
        for peers in [
            &[][..],
            &[60],
            &[-60],
            &[60, 60],
            &[-60, -60],
            &[0, 3_600],
            &[0, 0, -3_600],
        ] {
            assert_eq!(lead_among(peers).check(), Verdict::Passed, "{peers:?}");
        }
    }

    #[test]
    fn check_blames_own_clock_only_against_a_majority() {
        for (peers, start, is_blamed) in [
            (&[-3_600, -3_600][..], "3600 s ahead of", true),
            (&[61, 61], "61 s behind", true),
            (&[61, 61, 61], "61 s behind", true),
            (&[3_600], "3600 s behind", false),
            (&[-3_600], "3600 s ahead of", false),
            (&[0, 61, 61], "61 s behind", false),
        ] {
            let Verdict::Warning(_, text) = lead_among(peers).check() else {
                panic!("no warning among {peers:?}");
            };
            assert!(text.starts_with(start), "{peers:?}: {text}");
            assert_eq!(
                text.ends_with("set this machine's clock"),
                is_blamed,
                "{peers:?}"
            );
        }
    }

    #[test]
    fn only_leading_a_majority_blocks_cosigning() {
        assert!(lead_among(&[-61, -61]).blocks_cosigning());
        assert!(!lead_among(&[-61]).blocks_cosigning());
        assert!(!lead_among(&[61, 61]).blocks_cosigning());
    }
}
