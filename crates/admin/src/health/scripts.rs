//! Compares the pages and scripts at an address with those inside this program. A changed script can steal the key of
//! every card that is opened with it.

use std::collections::BTreeMap;

use cluster_client::connection::{Connections, NodeAddress};

use crate::health::browser::{Download, FileResponse, WebSite, download};
use crate::health::checks::{self, Check, CheckName};
use crate::health::diagnosis::Diagnosis;
use crate::health::observation::Comparison;
use crate::members::{View, contact};
use crate::page_files::{exported_file, exported_nodes, uncompressed_files};

/// How a machine's files differ from this program's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Difference {
    /// The paths of files that are changed or missing.
    ChangedFiles(Vec<String>),
    /// Why they could not be compared.
    NotCompared(String),
}

/// The machines behind a site whose files differ or could not be compared.
pub(super) type SiteDifferences = (WebSite, Vec<(String, Difference)>);

/// The doctor's check of every machine behind these addresses. It downloads only what the verdict has not compared.
pub(super) async fn check(
    page_hosts: &[NodeAddress],
    ca_pem: &[u8],
    view: &View,
    diagnosis: &mut Diagnosis,
) {
    // One node cannot turn a failure into a warning by naming another version.
    let must_match = view.statuses().any(|it| it.version == files::VERSION);
    for host in page_hosts {
        let differences = match host.as_str().parse::<WebSite>() {
            Ok(site) => match diagnosis.compared_sites.iter().find(|(it, _)| *it == site) {
                Some((_, known)) => known.clone(),
                None => differences(&site, ca_pem).await,
            },
            Err(cause) => vec![(host.to_string(), Difference::NotCompared(cause.to_owned()))],
        };
        for (server, difference) in &differences {
            let (check, message) = difference.judge(server, must_match);
            diagnosis.add(check, message);
        }
    }
    if !page_hosts.is_empty() {
        let message = format!("pages and scripts are those of version {}", files::VERSION);
        diagnosis.pass(CheckName::Scripts, message);
    }
}

/// Other scripts are expected during an upgrade. The second value has the details, for the doctor.
pub(super) async fn compare_sites(
    sites: &[WebSite],
    ca_pem: &[u8],
    connections: &Connections,
) -> (Comparison, Vec<SiteDifferences>) {
    let comparing = async {
        let mut by_site = Vec::new();
        for site in sites {
            by_site.push((site.clone(), differences(site, ca_pem).await));
        }
        by_site
    };
    let (view_before, by_site) = futures::join!(View::fetch(connections), comparing);
    let mut found: Vec<_> = by_site.iter().flat_map(|(_, it)| it.clone()).collect();
    let is_same = found.is_empty();
    found.retain(|(_, it)| matches!(it, Difference::ChangedFiles(_)));
    let comparison = if is_same {
        Comparison::Same(format!("those of version {}", files::VERSION))
    } else if found.is_empty() {
        Comparison::Unknown("not every machine has sent them".to_owned())
    } else if must_serve_our_scripts(&view_before)
        && must_serve_our_scripts(&View::fetch(connections).await)
    {
        let sentences = found.iter().map(|(server, it)| it.judge(server, true).1);
        Comparison::Differs(sentences.collect::<Vec<_>>().join("; "))
    } else {
        Comparison::Unknown("the canary and the nodes do not all run one version".to_owned())
    };
    (comparison, by_site)
}

/// The canary's check of every machine behind these addresses.
pub async fn compare_once(
    sites: &[WebSite],
    ca_pem: &[u8],
    connections: &Connections,
) -> Comparison {
    let (comparison, _) = compare_sites(sites, ca_pem, connections).await;
    comparison
}

/// Whether all nodes must serve this program's scripts. Under a freeze, one node that names another version is no excuse.
fn must_serve_our_scripts(view: &View) -> bool {
    let statuses = || view.statuses();
    let frozen_nodes = statuses().filter(|it| it.allowed_builds == [files::VERSION]);
    let is_own_version =
        statuses().next().is_some() && statuses().all(|it| it.version == files::VERSION);
    is_own_version || frozen_nodes.count() > contact::list(view).len() / 2
}

/// Downloads the files from each machine behind a site.
async fn differences(site: &WebSite, ca_pem: &[u8]) -> Vec<(String, Difference)> {
    let unknown = |cause| vec![(site.to_string(), Difference::NotCompared(cause))];
    let expected: BTreeMap<String, Vec<u8>> = uncompressed_files().collect();
    if expected.is_empty() {
        return unknown("this program was built without pages".to_owned());
    }
    let paths: Vec<String> = expected.keys().map(|name| url_path(name)).collect();
    let machines = match download(site, ca_pem, &paths).await {
        Ok(machines) => machines.into_iter(),
        Err(cause) => return unknown(cause),
    };
    let differences = machines.filter_map(|(machine, files)| {
        let server = format!("{site} on {}", machine.ip());
        Some((server, compare(&expected, files)?))
    });
    differences.collect()
}

fn url_path(name: &str) -> String {
    match name {
        "board.html" => "/".to_owned(),
        _ => format!("/{}", name.trim_end_matches(".html")),
    }
}

fn compare(expected: &BTreeMap<String, Vec<u8>>, download: Download) -> Option<Difference> {
    let responses = match download {
        Ok(responses) => responses,
        Err(cause) => return Some(Difference::NotCompared(cause)),
    };
    let nodes = match responses.get("/report") {
        Some(FileResponse::File(html)) => exported_nodes(&String::from_utf8_lossy(html)),
        Some(FileResponse::Missing | FileResponse::Forbidden) | None => None,
    };
    let differs = |name: &str, file: &[u8]| match (responses.get(&url_path(name)), &nodes) {
        (Some(FileResponse::File(bytes)), None) => bytes != file,
        (Some(FileResponse::File(bytes)), Some(nodes)) => {
            *bytes != exported_file(name, file, nodes)
        }
        // Nodes may show the desks only to the networks of headquarters.
        (Some(FileResponse::Forbidden), _) => name != "desk.html",
        (Some(FileResponse::Missing) | None, _) => true,
    };
    let changed_files = expected.iter().filter(|(name, file)| differs(name, file));
    let changed_files: Vec<String> = changed_files.map(|(name, _)| url_path(name)).collect();
    (!changed_files.is_empty()).then_some(Difference::ChangedFiles(changed_files))
}

impl Difference {
    /// Other files are a failure if a node runs the version of this program.
    fn judge(&self, server: &str, must_match: bool) -> (Check, String) {
        let version = files::VERSION;
        match self {
            Self::NotCompared(cause) => {
                let message = format!("the scripts of {server} were not compared: {cause}");
                (checks::SCRIPTS_UNKNOWN, message)
            }
            Self::ChangedFiles(_) if !must_match => {
                let message = format!(
                    "{server} serves other scripts than version {version}, which no node that responds runs"
                );
                (checks::SCRIPTS_UNKNOWN, message)
            }
            Self::ChangedFiles(paths) => {
                let first_path = paths.first().map_or("", String::as_str);
                let others_suffix = match paths.len().saturating_sub(1) {
                    0 => String::new(),
                    count => format!(" and {count} more"),
                };
                let message = format!(
                    "{server} serves other files than version {version}: {first_path}{others_suffix}"
                );
                (checks::SCRIPTS_DIFFER, message)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::Severity;

    const HTML: &str = "<meta charset=\"utf-8\"><script src=\"/a.js\"></script>";

    fn expected() -> BTreeMap<String, Vec<u8>> {
        let files = [
            ("report.html", HTML),
            ("desk.html", HTML),
            ("worker.js", "w"),
            ("a.js", "a"),
        ];
        files.map(|(name, text)| (name.into(), text.into())).into()
    }

    /// The paths that differ on a server with exported pages for `nodes`, or on a node, after one change.
    fn differing_paths(nodes: &[&str], change: Option<(&str, FileResponse)>) -> Vec<String> {
        let nodes: Vec<String> = nodes.iter().map(ToString::to_string).collect();
        let mut responses = BTreeMap::new();
        for (name, mut file) in expected() {
            if !nodes.is_empty() {
                file = exported_file(&name, &file, &nodes);
            }
            responses.insert(url_path(&name), FileResponse::File(file));
        }
        responses.extend(change.map(|(path, file)| (path.to_owned(), file)));
        match compare(&expected(), Ok(responses)) {
            Some(Difference::ChangedFiles(paths)) => paths,
            None => Vec::new(),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn compare_names_changed_files_of_nodes_and_of_exported_pages() {
        for nodes in [&[][..], &["https://n1.example:443", "https://[::1]:7100"]] {
            assert_eq!(differing_paths(nodes, None), [""; 0]);
            let desk = Some(("/desk", FileResponse::Forbidden));
            assert_eq!(differing_paths(nodes, desk), [""; 0]);
            for file in [
                FileResponse::File("b".into()),
                FileResponse::Missing,
                FileResponse::Forbidden,
            ] {
                assert_eq!(differing_paths(nodes, Some(("/a.js", file))), ["/a.js"]);
            }
        }
    }

    #[test]
    fn compare_accepts_no_script_in_the_list_of_nodes() {
        let nodes = ["https://n1.example:443\nalert(1)//:1"];
        assert_eq!(
            differing_paths(&nodes, None),
            ["/desk", "/report", "/worker.js"]
        );
    }

    #[test]
    fn runs_our_version_excuses_an_upgrade_unless_a_freeze_forbids_it() {
        let check = |versions: [&str; 3], allowed: &[&str]| {
            let node = |id: u8, version: &str| proto::v1::NodeStatus {
                node: format!("n{id}"),
                version: version.to_owned(),
                allowed_builds: allowed.iter().map(ToString::to_string).collect(),
                ..Default::default()
            };
            let nodes = (1..).zip(versions);
            let nodes = nodes.map(|(id, it)| ("h:1".parse().unwrap(), Ok(node(id, it))));
            must_serve_our_scripts(&View {
                nodes: nodes.collect(),
            })
        };
        let our_version = files::VERSION;
        assert!(check([our_version; 3], &[]));
        assert!(!check([our_version, our_version, "9"], &[]));
        assert!(!check([our_version, our_version, "9"], &[our_version, "9"]));
        assert!(check([our_version, our_version, "9"], &[our_version]));
    }

    #[tokio::test]
    async fn check_downloads_nothing_that_the_verdict_has_compared() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let host = NodeAddress::parse(&listener.local_addr().unwrap().to_string()).unwrap();
        let known = ("a".to_owned(), Difference::NotCompared("no answer".into()));
        let site: WebSite = host.as_str().parse().unwrap();
        let mut diagnosis = Diagnosis::default();
        diagnosis.compared_sites.push((site, vec![known]));
        let view = View { nodes: Vec::new() };

        Box::pin(check(&[host], &[], &view, &mut diagnosis)).await;

        let expected = "the scripts of a were not compared: no answer";
        assert_eq!(diagnosis.findings.first().unwrap().message, expected);
        assert!(listener.accept().is_err());
    }

    #[test]
    fn judge_fails_only_for_the_version_of_the_nodes() {
        let changed = Difference::ChangedFiles(vec!["/a.js".into()]);
        let unknown = Difference::NotCompared("no answer".into());
        assert_eq!(changed.judge("a", true).0.severity, Severity::Failed);
        assert_eq!(changed.judge("a", false).0.severity, Severity::Warning);
        assert_eq!(unknown.judge("a", true).0.severity, Severity::Warning);
    }
}
