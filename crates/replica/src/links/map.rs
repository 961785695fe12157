//! Judges the members' reports about their links. It has no clock and makes no call.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::link_report::{LinkReport, WatchdogStatus};
use crate::types::Vote;

/// The links between all members, as far as one node knows them. Nodes are named by their ordinals.
#[derive(Debug, Default)]
pub struct LinkMap {
    /// One set of voters, or two while the membership changes.
    voter_sets: Vec<BTreeSet<u64>>,
    /// The recent reports, with this node's own.
    reports: BTreeMap<u64, LinkReport>,
    /// The largest set of able voters in which each has whole links to a majority. The one with the
    /// longest log can win an election and then record, without the other nodes.
    linked_voters: BTreeSet<u64>,
    /// The node that a majority accuses, if the accusers can elect a leader that is fit.
    pub(crate) deposed_leader: Option<u64>,
}

impl LinkMap {
    pub(super) fn new(voter_sets: Vec<BTreeSet<u64>>, reports: BTreeMap<u64, LinkReport>) -> Self {
        let mut map = Self {
            voter_sets,
            reports,
            ..Self::default()
        };
        map.linked_voters = map.linked_among(|_| true);
        let deposed_node = map.voters().find(|node| {
            // A voter without a link to the leader cannot help it, and may not know who leads.
            let accuses = |voter| map.watchdog(voter).accused_leader == Some(*node);
            let opponents = map.linked_among(|it| accuses(it) || !map.is_linked(it, *node));
            opponents.iter().any(|it| accuses(*it)) && opponents.iter().any(|it| map.can_lead(*it))
        });
        map.deposed_leader = deposed_node;
        map
    }

    fn linked_among(&self, is_counted: impl Fn(u64) -> bool) -> BTreeSet<u64> {
        let voters = self.voters().filter(|it| is_counted(*it));
        let mut linked: BTreeSet<u64> = voters.filter(|it| self.can_vote(*it)).collect();
        while let Some(weak_node) = linked.iter().copied().find(|node| {
            !self.is_majority(|voter| linked.contains(&voter) && self.is_linked(*node, voter))
        }) {
            linked.remove(&weak_node);
        }
        linked
    }

    pub fn probes_fail(&self, from: u64, to: u64) -> bool {
        let caller = self.link_report(from);
        let callee = self.link_report(to);
        caller.is_some_and(|it| it.unreached.contains(&to))
            || callee.is_some_and(|it| it.unreached_by.contains(&from))
    }

    /// Whether each of the two nodes reaches the other. A link about which neither end reports is not whole.
    pub fn is_linked(&self, one: u64, other: u64) -> bool {
        let is_known = self.has_link_report(one) || self.has_link_report(other);
        one == other || (is_known && !self.probes_fail(one, other) && !self.probes_fail(other, one))
    }

    /// Whether `node` has sent a report lately, so that it is known to run.
    pub fn has_link_report(&self, node: u64) -> bool {
        self.reports.contains_key(&node)
    }

    /// Whether `node` and the voters to which it has whole links are no majority.
    pub fn is_cut_off(&self, node: u64) -> bool {
        !self.is_majority(|voter| self.is_linked(node, voter))
    }

    /// Whether the calls of `node` reach a majority, even if the others cannot call it.
    pub fn reaches_majority(&self, node: u64) -> bool {
        self.is_majority(|voter| !self.probes_fail(node, voter))
    }

    /// Whether `node` could not record as the leader, while another node could.
    pub fn should_not_lead(&self, node: u64) -> bool {
        let helps = |voter| self.can_vote(voter) && self.is_linked(node, voter);
        let lacks_majority = !self.linked_voters.contains(&node) && !self.is_majority(helps);
        self.deposed_leader == Some(node) || (lacks_majority && !self.linked_voters.is_empty())
    }

    /// Whether `node` could use the lead, as far as it has said.
    pub(crate) fn can_lead(&self, node: u64) -> bool {
        !self.watchdog(node).cannot_lead
    }

    /// Whether a report waits at any node.
    pub(crate) fn has_waiting_submission(&self) -> bool {
        let mut reports = self.reports.values();
        reports.any(|it| it.watchdog.has_waiting_report)
    }

    fn watchdog(&self, node: u64) -> WatchdogStatus {
        self.link_report(node).map_or_default(|it| it.watchdog)
    }

    /// How long the disk of `node` has lately taken for a flush; zero if that is unknown.
    pub(crate) fn flush_time(&self, node: u64) -> Duration {
        self.link_report(node).map_or_default(|it| it.flush_time)
    }

    /// Whether `node` votes and stores entries, by its own word or by that of a node that hears it.
    pub(crate) fn can_vote(&self, node: u64) -> bool {
        let mut reports = self.reports.values();
        match self.link_report(node) {
            Some(report) => report.can_vote(),
            None => !reports.any(|it| it.unable_to_vote.contains(&node)),
        }
    }

    pub(crate) fn has_torn_log(&self, node: u64) -> bool {
        self.link_report(node).is_some_and(|it| it.has_torn_log)
    }

    pub(crate) fn votes(&self) -> impl Iterator<Item = Vote> {
        self.reports.values().filter_map(|report| report.vote)
    }

    pub(super) fn link_report(&self, node: u64) -> Option<&LinkReport> {
        self.reports.get(&node)
    }

    fn voters(&self) -> impl Iterator<Item = u64> {
        self.voter_sets.iter().flatten().copied()
    }

    fn is_majority(&self, is_counted: impl Fn(u64) -> bool) -> bool {
        self.voter_sets.iter().all(|voters| {
            voters.iter().filter(|voter| is_counted(**voter)).count() > voters.len() / 2
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The map of a node that has the reports of `reporters`, if the calls `(from, to)` fail.
    fn map(voters: u64, reporters: &[u64], failing: &[(u64, u64)], torn: &[u64]) -> LinkMap {
        let report = |node: u64| LinkReport {
            unreached: failing
                .iter()
                .filter(|&&(from, _)| from == node)
                .map(|&(_, to)| to)
                .collect(),
            unreached_by: failing
                .iter()
                .filter(|&&(_, to)| to == node)
                .map(|&(from, _)| from)
                .collect(),
            has_torn_log: torn.contains(&node),
            unable_to_vote: torn.iter().copied().collect(),
            ..LinkReport::default()
        };
        let reports = reporters.iter().map(|node| (*node, report(*node)));
        LinkMap::new(vec![(1..=voters).collect()], reports.collect())
    }

    fn barred_leaders(map: &LinkMap) -> Vec<u64> {
        map.voters()
            .filter(|node| map.should_not_lead(*node))
            .collect()
    }

    #[test]
    fn is_ignored_names_the_node_that_all_broken_links_share() {
        for failing in [[(2, 1), (3, 1)], [(1, 2), (1, 3)], [(1, 2), (3, 1)]] {
            assert_eq!(barred_leaders(&map(3, &[1, 2, 3], &failing, &[])), [1]);
            assert_eq!(barred_leaders(&map(3, &[2, 3], &failing, &[])), [1]);
        }
    }

    #[test]
    fn is_ignored_spares_both_ends_of_a_single_broken_link() {
        assert!(barred_leaders(&map(3, &[2, 3], &[(1, 2), (2, 1)], &[])).is_empty());
        assert!(barred_leaders(&map(5, &[2, 3, 4, 5], &[(2, 1), (3, 1)], &[])).is_empty());
    }

    #[test]
    fn is_ignored_spares_a_node_if_no_other_can_lead() {
        let third_is_down = [(2, 1), (1, 3), (2, 3)];
        assert!(barred_leaders(&map(3, &[1, 2], &third_is_down, &[])).is_empty());
        assert!(barred_leaders(&map(3, &[1, 2, 3], &[(2, 1), (3, 1)], &[3])).is_empty());
        // Only node 5 has a majority, and its log may be too short to win.
        let pairs = (1..5).flat_map(|from| (from + 1..5).map(move |to| (from, to)));
        let star_links: Vec<_> = pairs.collect();
        assert!(barred_leaders(&map(5, &[1, 2, 3, 4, 5], &star_links, &[])).is_empty());
    }

    #[test]
    fn is_ignored_names_a_stalled_node_with_one_broken_link() {
        assert!(barred_leaders(&map(3, &[1, 2, 3], &[], &[1])).is_empty());
        for reporters in [&[1, 2, 3][..], &[2, 3]] {
            assert_eq!(barred_leaders(&map(3, reporters, &[(1, 2)], &[1])), [1]);
        }
    }

    #[test]
    fn is_ignored_counts_no_link_between_two_silent_nodes() {
        // Node 1 has a whole link only to node 2, and node 5 is down.
        let failing = [(3, 1), (4, 1), (2, 5), (3, 5), (4, 5)];
        assert_eq!(barred_leaders(&map(5, &[2, 3, 4], &failing, &[])), [1, 5]);
    }

    #[test]
    fn deposed_needs_a_majority_of_accusers_with_one_that_is_fit() {
        let deposed = |accusers: &[u64], unfit: &[u64], failing: &[(u64, u64)]| {
            let mut reports = map(3, &[1, 2, 3], failing, &[]).reports;
            for (node, report) in &mut reports {
                report.watchdog.accused_leader = accusers.contains(node).then_some(1);
                report.watchdog.cannot_lead = unfit.contains(node);
            }
            LinkMap::new(vec![(1..=3).collect()], reports).deposed_leader
        };
        assert_eq!(deposed(&[2, 3], &[], &[]), Some(1));
        assert_eq!(deposed(&[2, 3], &[3], &[]), Some(1));
        assert_eq!(deposed(&[2], &[], &[]), None);
        assert_eq!(deposed(&[2, 3], &[2, 3], &[]), None);
        assert_eq!(deposed(&[2, 3], &[], &[(2, 3)]), None);
    }

    #[test]
    fn deposed_counts_voters_without_a_link_to_the_accused() {
        let deposed = |accusers: &[u64]| {
            let failing = [(1, 5), (5, 1), (2, 5), (5, 2)];
            let mut reports = map(5, &[1, 2, 3, 4, 5], &failing, &[]).reports;
            for (node, report) in &mut reports {
                report.watchdog.accused_leader = accusers.contains(node).then_some(5);
            }
            LinkMap::new(vec![(1..=5).collect()], reports).deposed_leader
        };
        assert_eq!(deposed(&[3, 4]), Some(5));
        assert_eq!(deposed(&[]), None);
    }

    #[test]
    fn is_ignored_believes_no_single_node_about_the_others() {
        let failing = [(3, 1), (3, 2)];
        assert_eq!(barred_leaders(&map(3, &[1, 2, 3], &failing, &[])), [3]);
        assert!(barred_leaders(&map(3, &[3], &failing, &[])).is_empty());
    }
}
