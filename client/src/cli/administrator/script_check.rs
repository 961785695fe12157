//! Compares the pages and scripts at an address with those inside this program. A changed script can steal the key of
//! every card that is opened with it.

use std::collections::BTreeMap;

use admin::health;
use admin::health::{Comparison, Download, FileResponse, WebSite};
use admin::members::View;
use admin::members::checkup::{Check, Verdict};
use cluster_client::connection::{Connections, NodeAddress};

use crate::cli::shared::page_files::{self, exported_file, exported_nodes};

pub(super) const SCRIPTS_CHECK: &str = "scripts";

const CHANGED_ADVICE: &str = "if the pages were exported by another version, export them again; otherwise take that server \
                       out of use and replace the cards that were opened there, as docs/SECURITY.md says";
const NOT_COMPARED_ADVICE: &str =
    "run the `tally` of the nodes' package, from a machine that reaches this address";

/// How a machine's files differ from this program's.
#[derive(Debug, PartialEq, Eq)]
enum Difference {
    /// The paths of files that are changed or missing.
    Files(Vec<String>),
    /// Why they could not be compared.
    Unknown(String),
}

/// Compares every machine behind these addresses. `None` without addresses.
pub(super) async fn check(page_hosts: &[NodeAddress], ca_pem: &[u8], view: &View) -> Option<Check> {
    if page_hosts.is_empty() {
        return None;
    }
    let sites = page_hosts
        .iter()
        .map(|page| (format!("https://{page}"), page.as_str().parse()));
    let differences = differences(sites.collect(), ca_pem).await;
    // One node cannot turn a failure into a warning by naming another version.
    let mut versions = view.statuses().map(|it| it.version.as_str());
    let must_match = versions.any(|version| version == files::VERSION);
    Some(to_check(&differences, must_match))
}

/// Other scripts are expected during an upgrade.
pub(super) async fn compare_once(
    sites: &[WebSite],
    ca_pem: &[u8],
    connections: &Connections,
) -> Comparison {
    let named_sites = sites.iter().map(|it| (it.to_string(), Ok(it.clone())));
    let comparing = differences(named_sites.collect(), ca_pem);
    let (view_before, differences) = futures::join!(View::fetch(connections), comparing);
    let files_differ = differences
        .iter()
        .any(|(_, it)| matches!(it, Difference::Files(_)));
    let must_match = files_differ
        && must_serve_our_scripts(&view_before)
        && must_serve_our_scripts(&View::fetch(connections).await);
    let check = to_check(&differences, must_match);
    match check.verdict {
        Verdict::Passed => Comparison::Same(format!("those of version {}", files::VERSION)),
        Verdict::Failed => Comparison::Differs(check.message),
        Verdict::Warning if files_differ => {
            Comparison::Unknown("the canary and the nodes do not all run one version".to_owned())
        }
        Verdict::Warning => Comparison::Unknown("not every machine has sent them".to_owned()),
    }
}

/// Whether all nodes must serve this program's scripts. Under a freeze, one node that names another version is no excuse.
fn must_serve_our_scripts(view: &View) -> bool {
    let statuses = || view.statuses();
    let frozen = statuses().filter(|it| it.allowed_builds == [files::VERSION]);
    let is_own_version =
        statuses().next().is_some() && statuses().all(|it| it.version == files::VERSION);
    is_own_version || frozen.count() > view.nodes.len() / 2
}

/// The machines behind these named sites whose files differ or could not be compared.
async fn differences(
    sites: Vec<(String, Result<WebSite, &'static str>)>,
    ca_pem: &[u8],
) -> Vec<(String, Difference)> {
    let expected: BTreeMap<String, Vec<u8>> = page_files::uncompressed_files().collect();
    let paths: Vec<String> = expected.keys().map(|name| url_path(name)).collect();
    let mut differences = Vec::new();
    for (name, site) in sites {
        let machines = match site {
            Ok(_) if expected.is_empty() => Err("this program was built without pages".to_owned()),
            Ok(site) => health::download(&site, ca_pem, &paths).await,
            Err(cause) => Err(cause.to_owned()),
        };
        match machines {
            Ok(machines) => {
                differences.extend(machines.into_iter().filter_map(|(machine, files)| {
                    let server = format!("{name} on {}", machine.ip());
                    Some((server, compare(&expected, files)?))
                }));
            }
            Err(cause) => differences.push((name, Difference::Unknown(cause))),
        }
    }
    differences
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
        Err(cause) => return Some(Difference::Unknown(cause)),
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
    let changed = expected.iter().filter(|(name, file)| differs(name, file));
    let changed: Vec<String> = changed.map(|(name, _)| url_path(name)).collect();
    (!changed.is_empty()).then_some(Difference::Files(changed))
}

/// Other files are a failure if a node runs the version of this program.
fn to_check(differences: &[(String, Difference)], must_match: bool) -> Check {
    let version = files::VERSION;
    let mut sentences = Vec::new();
    let mut verdict = Verdict::Warning;
    let mut remedy = NOT_COMPARED_ADVICE;
    for (server, difference) in differences {
        sentences.push(match difference {
            Difference::Unknown(cause) => {
                format!("the scripts of {server} were not compared: {cause}")
            }
            Difference::Files(_) if !must_match => format!(
                "{server} serves other scripts than version {version}, which no node that responds runs"
            ),
            Difference::Files(paths) => {
                verdict = Verdict::Failed;
remedy = CHANGED_ADVICE;
                let first_path = paths.first().map_or("", String::as_str);
                let more = match paths.len().saturating_sub(1) {
                    0 => String::new(),
                    more => format!(" and {more} more"),
                };
                format!("{server} serves other files than version {version}: {first_path}{more}")
            }
        });
    }
    let passed = format!("pages and scripts are those of version {version}");
    Check::passed(SCRIPTS_CHECK, passed).unless_problems(verdict, sentences, remedy)
}

#[cfg(test)]
mod tests {
    use super::*;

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
            Some(Difference::Files(paths)) => paths,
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
            let node = |version: &str| proto::v1::NodeStatus {
                version: version.to_owned(),
                allowed_builds: allowed.iter().map(ToString::to_string).collect(),
                ..Default::default()
            };
            let nodes = versions.map(|it| ("h:1".parse().unwrap(), Ok(node(it))));
            must_serve_our_scripts(&View {
                nodes: nodes.into(),
            })
        };
        let our_version = files::VERSION;
        assert!(check([our_version; 3], &[]));
        assert!(!check([our_version, our_version, "9"], &[]));
        assert!(!check([our_version, our_version, "9"], &[our_version, "9"]));
        assert!(check([our_version, our_version, "9"], &[our_version]));
    }

    #[test]
    fn judge_fails_only_for_the_version_of_the_nodes() {
        let changed = [("a".into(), Difference::Files(vec!["/a.js".into()]))];
        let unknown = [("a".into(), Difference::Unknown("no answer".into()))];
        assert_eq!(to_check(&changed, true).verdict, Verdict::Failed);
        assert_eq!(to_check(&changed, false).verdict, Verdict::Warning);
        assert_eq!(to_check(&unknown, true).verdict, Verdict::Warning);
        assert_eq!(to_check(&[], true).verdict, Verdict::Passed);
    }
}
