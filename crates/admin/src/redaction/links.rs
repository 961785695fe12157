//! Removes the secret parts of links. After the host there may be a card's key, a session, or the secret
//! part of a webhook's address. Before it there may be a name and a password.

use super::PLACEHOLDER;

/// The scheme that our certificates use to name a node. Such a name is not a link.
const NODE_SCHEME: &str = "tally";

/// The line with only the schemes, hosts and ports of its links.
pub(super) fn redact(line: &str) -> String {
    let Some((before, link)) = line.split_once("://") else {
        return line.to_owned();
    };
    let end = link.find(|c: char| c.is_whitespace() || "\"'`<>\\,;)}".contains(c));
    let (link, after) = link
        .split_at_checked(end.unwrap_or(link.len()))
        .unwrap_or_default();
    let after = redact(after);
    if before.ends_with(NODE_SCHEME) {
        return [before, "://", link, &after].concat();
    }
    let host_end = link.find(['/', '?', '#']).unwrap_or(link.len());
    let (user_and_host, path) = link.split_at_checked(host_end).unwrap_or_default();
    let (user, host) = match user_and_host.rsplit_once('@') {
        Some((_, host)) => ([PLACEHOLDER, "@"].concat(), host),
        None => (String::new(), user_and_host),
    };
    let path = match path {
        "" | "/" => path.to_owned(),
        _ => ["/", PLACEHOLDER].concat(),
    };
    [before, "://", &user, host, &path, &after].concat()
}
