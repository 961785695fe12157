//! The status of this node for pages and proxies: its identity, and whether it accepts reports.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::extract::{Extension, Query, State};
use axum::http::StatusCode;
use reqwest::Url;
use serde::Serialize;
use tlog::b64;

use crate::Core;
use crate::config::ZoneName;
use crate::front::response::{self, Reply};
use crate::identity::tls::TlsIdentity;
use crate::operations::readiness;

/// The data that a page shows about its node.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Node"))]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the independent fields of a JSON object"
)]
pub(super) struct NodeJson {
    election: String,
    /// The title in its rule file; empty before the first manifest.
    title: String,
    /// The hash of manifest version 1, in base64.
    genesis: String,
    rehearsal: bool,
    /// True while the figures are under embargo; absent otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    embargoed: bool,
    node: String,
    version: &'static str,
    /// Whether this node leads the others.
    leads: bool,
    /// Whether a leader with a majority exists, so that reports can be recorded.
    has_leader: bool,
    ready: bool,
    /// The number of leaves on this node.
    tree_size: u64,
    /// The number of leaves that receipts cover.
    checkpoint_size: u64,
    /// The node's clock, in Unix seconds.
    time: u64,
    /// The addresses of all nodes for clients. A page uses another one if its own node is unreachable.
    nodes: Vec<String>,
    /// If all nodes run on one machine: where each serves pages without TLS. Pages from there use these instead.
    plain_pages: Vec<String>,
    /// The host names that cards may have: those in the certificate that are not a node's own, and those of `api.pages`.
    page_hosts: Vec<String>,
    /// In a rehearsal: a hash for each member's data directory. If all of them change, the log was started again.
    rehearsal_directories: Vec<String>,
    /// The time zone of the caucuses for times on pages.
    #[cfg_attr(test, schemars(with = "Option<String>"))]
    time_zone: Option<ZoneName>,
}

/// `GET /readyz`: whether a proxy should send callers to this node. The operations port gives the details. With
/// `?alone`: whether it should if no node has a majority.
pub(super) async fn readyz(
    State(core): State<Arc<Core>>,
    Query(options): Query<BTreeMap<String, String>>,
) -> (StatusCode, &'static str) {
    let mut checks = readiness::checks(&core);
    if options.contains_key("alone") {
        checks = readiness::local_only(checks);
    }
    if readiness::all_passed(&checks) {
        (StatusCode::OK, "ok\n")
    } else {
        (StatusCode::SERVICE_UNAVAILABLE, "not ready\n")
    }
}

/// `GET /v1/status`
pub(super) async fn status(
    State(core): State<Arc<Core>>,
    Extension(certificate): Extension<TlsIdentity>,
) -> Reply {
    let checks = readiness::current_checks(&core).await;
    // The size is read before the manifest. Pages take a log with leaves and without `rehearsal` for a live election.
    let tree_size = core.applied_size().get();
    let active = core.active_manifest_now()?;
    let lookup = core.read_with(crate::ReadPriority::High, |_, view| {
        let title = view.shared_rules()?.map(|rules| rules.title().to_owned());
        Ok((title, view.is_embargoed()?))
    });
    // A node that cannot read its state still tells pages where the other nodes are.
    let (title, embargoed) = lookup.await.unwrap_or_default();
    let rehearsal = active.is_some_and(|active| active.is_rehearsal());
    let nodes = core.api_addresses();
    let node = NodeJson {
        election: core.whoami.election.clone(),
        title: title.unwrap_or_default(),
        genesis: b64::encode_hash(&core.whoami.genesis),
        rehearsal,
        embargoed,
        node: core.whoami.id.clone(),
        version: files::VERSION,
        leads: core.is_leader(),
        has_leader: core.has_leader(),
        ready: readiness::all_passed(&checks),
        tree_size,
        checkpoint_size: core.disk.checkpoints.newest_size().get(),
        time: core.clock.seconds().get(),
        plain_pages: core.config.local_page_origins(),
        page_hosts: page_hosts(&certificate.current().hosts, &core.page_origins, &nodes),
        nodes,
        rehearsal_directories: if rehearsal {
            directory_hashes(&core)
        } else {
            Vec::new()
        },
        time_zone: core.config.publisher.time_zone.clone(),
    };
    Ok(response::json(&node))
}

/// Identifies the members' data directories without publishing the incarnations by which peers recognise them.
fn directory_hashes(core: &Core) -> Vec<String> {
    core.replica.read_status(|status| {
        let nodes = status.members.nodes.values();
        let hashes = nodes.map(|node| tlog::sha256(node.incarnation.as_bytes()));
        hashes.map(|hash| b64::encode_hash(&hash)).collect()
    })
}

/// Security keys work only at domain names, so numeric addresses and wildcards are left out.
fn page_hosts(tls_hosts: &[String], pages: &[String], nodes: &[String]) -> Vec<String> {
    let domain = |address: &str| Some(Url::parse(address).ok()?.domain()?.to_owned());
    let domains = |hosts: &[String]| -> BTreeSet<String> {
        let addresses = hosts.iter().map(|host| format!("https://{host}"));
        addresses.filter_map(|it| domain(&it)).collect()
    };
    let mut hosts = &domains(tls_hosts) - &domains(nodes);
    hosts.extend(pages.iter().filter_map(|page| domain(page)));
    hosts.retain(|host| host.contains('.') && !host.contains('*'));
    hosts.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_hosts_are_the_names_that_no_node_owns() {
        let list = |text: &str| text.split(' ').map(str::to_owned).collect::<Vec<_>>();
        let tls_hosts = list("n1.example report.example *.example localhost 10.0.0.1 ::1");
        let pages = list("https://report2.example/ http://127.0.0.1:7104");
        let hosts = page_hosts(&tls_hosts, &pages, &list("n1.example:7100 n2.example:7100"));
        assert_eq!(hosts, ["report.example", "report2.example"]);
    }
}
