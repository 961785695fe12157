//! The facts of one poll, before they are judged.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use crate::members::View;
use crate::members::contact::{self, Contact};
use cluster_client::clock::{Clock as _, SystemClock};
use proto::v1::{NodeActivity, NodeStatus};

use crate::health::WebSite;

/// All answers at one time.
#[derive(Debug)]
pub(crate) struct Observation {
    /// In Unix seconds, by this machine's clock.
    pub(crate) now: u64,
    pub(crate) view: View,
    /// In the order of the view. Some may be missing.
    pub(crate) activities: Vec<Option<NodeActivity>>,
    /// The id of the node that has last answered at each address.
    pub(crate) last_id_by_address: BTreeMap<String, String>,
    pub(crate) external: ExternalChecks,
    pub(crate) canary: Option<CanaryState>,
    pub(crate) comparisons: Comparisons,
}

/// The results of checks that the monitor's caller makes. Each is `None` if it makes no such check.
#[derive(Debug, Clone, Default)]
pub struct Comparisons {
    /// Whether the log still begins with every checkpoint that the caller has seen.
    pub log: Option<Comparison>,
    /// Whether the addresses on the cards serve the caller's own scripts.
    pub scripts: Option<Comparison>,
    /// Whether all nodes publish the same totals.
    pub totals: Option<Comparison>,
    /// Whether every machine that should send alerts can do so.
    pub watchers: Option<Comparison>,
}

/// The result of one check, with its sentence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Comparison {
    Same(String),
    /// It could not be made.
    Unknown(String),
    Differs(String),
}

impl Comparison {
    pub const fn differs(&self) -> bool {
        matches!(self, Self::Differs(_))
    }
}

/// The answers from outside the nodes. Each is `None` if it was not asked for.
#[derive(Debug, Clone, Default)]
pub(crate) struct ExternalChecks {
    /// The first and the second address on the cards.
    pub(crate) card_sites: [Option<SiteProbe>; 2],
    pub(crate) results_url: String,
    /// The certificates behind the readers' address.
    pub(crate) results_probe: Option<SiteProbe>,
    /// The age of the results at the readers' address in seconds, or why there are none.
    pub(crate) results_age: Option<Result<u64, String>>,
    pub(crate) backup: Option<BackupState>,
}

impl ExternalChecks {
    /// The addresses whose certificates are watched.
    pub(crate) fn card_and_results_sites(&self) -> impl Iterator<Item = &SiteProbe> {
        let sites = self.card_sites.iter().chain([&self.results_probe]);
        sites.flatten()
    }
}

#[derive(Debug, Clone)]
pub(crate) struct SiteProbe {
    pub(crate) site: WebSite,
    /// The machines behind its name, or why the name leads to none.
    pub(crate) machines: Result<Vec<MachineProbe>, String>,
}

#[derive(Debug, Clone)]
pub(crate) struct MachineProbe {
    pub(crate) address: SocketAddr,
    /// The node that last served the page there.
    pub(crate) node: Option<String>,
    /// Why the chairs' page does not load.
    pub(crate) fault: Option<String>,
    /// The last second in which its certificate is valid; `None` if it has shown no valid one.
    pub(crate) certificate_expiry: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum BackupState {
    Unreadable,
    Missing,
    AgeSeconds(u64),
}

/// What a canary knows of its own reports.
#[derive(Debug, Clone, Copy, Default)]
pub struct CanaryState {
    /// The number of seconds between two of them.
    pub every_seconds: u64,
    /// When the last receipt came, in Unix seconds.
    pub last_receipt_at: Option<u64>,
    /// How many have failed since.
    pub failure_streak: u64,
}

impl Observation {
    /// The nodes' statuses, and nothing from around them.
    pub(crate) fn of_nodes(view: View) -> Self {
        Self {
            now: SystemClock::start().unix().get(),
            view,
            activities: Vec::new(),
            last_id_by_address: BTreeMap::new(),
            external: ExternalChecks::default(),
            canary: None,
            comparisons: Comparisons::default(),
        }
    }

    pub(crate) fn contacts(&self) -> Vec<Contact<'_>> {
        let ids = &self.last_id_by_address;
        contact::list_with_earlier_ids(&self.view, |it| ids.get(it.as_str()).map(String::as_str))
    }

    /// The nodes that have sent both their status and their activity.
    pub(crate) fn activities(&self) -> impl Iterator<Item = (&NodeStatus, &NodeActivity)> {
        let nodes = self.view.distinct_responding();
        nodes.filter_map(|node| Some((node.status, self.activities.get(node.index)?.as_ref()?)))
    }

    /// The activity of the node with the newest state. The leader is preferred, because only it calls the witnesses.
    pub(crate) fn newest_activity(&self) -> Option<&NodeActivity> {
        let started = self.activities().filter(|(status, _)| status.tree_size > 0);
        let newest = started.max_by_key(|(it, _)| (it.ready, it.is_leader(), it.applied_index));
        newest.map(|(_, activity)| activity)
    }

    /// The answers of all nodes in the last minute, if any node has told them.
    pub(crate) fn answer_counts(&self) -> Option<AnswerCounts> {
        let minutes = self.activities();
        let minutes = minutes.filter_map(|(_, activity)| activity.last_minute.as_ref());
        minutes.fold(None, |sum: Option<AnswerCounts>, minute| {
            let mut sum = sum.unwrap_or_default();
            sum.receipts = sum.receipts.saturating_add(minute.receipts);
            sum.unanswered = sum.unanswered.saturating_add(minute.unanswered);
            sum.longest_wait_ms = sum.longest_wait_ms.max(minute.longest_wait_ms);
            for refusals in &minute.refusals {
                let count = sum.refusals.entry(refusals.code.clone()).or_default();
                *count = count.saturating_add(refusals.count);
            }
            Some(sum)
        })
    }
}

/// The nodes' answers to signed notes.
#[derive(Debug, Default)]
pub(crate) struct AnswerCounts {
    pub(crate) receipts: u64,
    pub(crate) longest_wait_ms: u64,
    pub(crate) unanswered: u64,
    /// By the code of the refusal.
    pub(crate) refusals: BTreeMap<String, u64>,
}
