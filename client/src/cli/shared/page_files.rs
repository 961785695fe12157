//! The pages that this program contains, and their content security policy.

use note::b64;
pub(crate) use pages::PageFiles;

use super::warn;

/// The content security policy of the pages. Nodes that serve pages send the same one.
const POLICY: &str = include_str!("../../../web/pages/policy.txt");

/// The inline script of every page. The policy has its hash.
const SECRET: &str = include_str!("../../../web/pages/secret.js");

/// The endings of compressed copies. They are not written, because web servers compress files themselves.
pub(crate) const PACKED: [&str; 2] = [".br", ".gz"];

/// The policy for pages that may send requests to these nodes.
pub(crate) fn policy(nodes: &[String]) -> String {
    let nodes: String = nodes.iter().flat_map(|node| [" ", node.as_str()]).collect();
    let secret = b64::encode_hash(&merkle::sha256(SECRET.as_bytes()));
    let policy = POLICY.trim().replace("{{nodes}}", &nodes);
    policy.replace("{{secret}}", &secret)
}

/// Warns if this program has no pages. The node that was built with it then has none either.
pub(crate) fn warn_if_missing() {
    if PageFiles::get("report.html").is_none() {
        warn(
            "this build has no pages, so no card will open; install the package of `ops/package`, or run `ops/pages` in its checkout",
        );
    }
}
