//! Removes the secret parts of links. After the host there may be a card's key, a session, or the secret
//! part of a webhook's address. Before it there may be a name and a password.

use std::borrow::Cow;

use super::CUT;

/// The scheme that our certificates use to name a node. Such a name is not a link.
const NODE: &str = "tally";

/// The line with only the schemes, hosts and ports of its links.
pub(super) fn cut(line: &str) -> Cow<'_, str> {
    let Some((before, link)) = line.split_once("://") else {
        return Cow::Borrowed(line);
    };
    let end = link.find(|sign: char| sign.is_whitespace() || "\"'`<>\\,;)}".contains(sign));
    let (link, after) = link
        .split_at_checked(end.unwrap_or(link.len()))
        .unwrap_or_default();
    let after = cut(after);
    if before.ends_with(NODE) {
        return Cow::Owned([before, "://", link, &after].concat());
    }
    let host_ends = link.find(['/', '?', '#']).unwrap_or(link.len());
    let (authority, rest) = link.split_at_checked(host_ends).unwrap_or_default();
    let host = authority
        .rsplit_once('@')
        .map_or(authority, |(_, host)| host);
    let user = if host.len() < authority.len() {
        [CUT, "@"].concat()
    } else {
        String::new()
    };
    let rest = match rest {
        "" | "/" => rest.to_owned(),
        _ => ["/", CUT].concat(),
    };
    Cow::Owned([before, "://", &user, host, &rest, &after].concat())
}
