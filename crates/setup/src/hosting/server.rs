//! A machine of the cluster, as one run has found it.

use super::dns::DnsName;
use super::machine_facts::MachineFacts;
use super::ssh::Ssh;

#[derive(Debug)]
pub struct Server {
    /// Its node; `None` for the machine that only watches.
    pub(super) node_id: Option<String>,
    /// False for a spare, and for a new node that does not vote yet.
    pub(super) is_required: bool,
    pub(super) dns_name: DnsName,
    /// `None` until it has answered.
    pub(super) session: Option<(Ssh, MachineFacts)>,
    pub has_other_election: bool,
    pub(super) is_prepared: bool,
    pub(super) faults: Vec<String>,
}

impl Server {
    pub(super) fn new(id: Option<String>, host: &str, is_required: bool) -> Self {
        Self {
            node_id: id,
            is_required,
            dns_name: DnsName::resolve(host),
            session: None,
            has_other_election: false,
            is_prepared: false,
            faults: Vec::new(),
        }
    }

    pub fn host(&self) -> &str {
        &self.dns_name.text
    }

    pub fn label(&self) -> &str {
        self.node_id.as_deref().unwrap_or(&self.dns_name.text)
    }

    pub fn ssh(&self) -> Option<&Ssh> {
        self.session.as_ref().map(|(ssh, _)| ssh)
    }

    pub(super) fn facts(&self) -> Option<&MachineFacts> {
        self.session.as_ref().map(|(_, facts)| facts)
    }

    /// Whether a run prepares it. A new machine with a fault is left out.
    pub(super) fn is_usable(&self) -> bool {
        self.session.is_some() && (!self.is_new() || self.faults.is_empty())
    }

    /// Whether this run gives it its node or its firewall.
    pub fn awaits_install(&self) -> bool {
        self.is_usable() && self.is_new()
    }

    /// Whether it has answered, and lacks this election's node or its firewall.
    pub(super) fn is_new(&self) -> bool {
        let id = self.node_id.as_ref();
        let lacks_node = |it: &MachineFacts| id.is_some_and(|id| !it.installed_nodes.contains(id));
        let is_bare = |it: &MachineFacts| !it.has_firewall || lacks_node(it);
        self.has_other_election || self.facts().is_some_and(is_bare)
    }
}
