//! Private keys, in each form in which the product or its deployment writes them.

use std::borrow::Cow;

/// Replaces a key.
const CUT: &str = "[a private key was here]";

/// The first and the last line of a key in PEM form.
const BEGIN: &str = "-----BEGIN";
const END: &str = "-----END";
const PRIVATE: &str = "PRIVATE KEY-----";

/// How a key on one line begins: plain, in a link, and in base64, as Kubernetes stores secrets. The last
/// is the beginning of any PEM file, which may also be a certificate.
const BEGINNINGS: [&str; 4] = [
    "PRIVATE+KEY+",
    "PRIVATE%2BKEY%2B",
    "UFJJVkFURStLRVkr",
    "LS0tLS1CRUdJTi",
];

/// The text without keys in PEM form. A key whose beginning is missing counts too.
pub(super) fn without_blocks(text: &str) -> String {
    let mut left = String::with_capacity(text.len());
    let mut within = false;
    for line in text.split_inclusive('\n') {
        let (begins, ends) = (is_edge(line, BEGIN), is_edge(line, END));
        if ends && !begins && !within {
            left.clear();
        }
        if begins || (ends && !within) {
            left.extend([CUT, "\n"]);
        } else if !within {
            left.push_str(line);
        }
        within = (within || begins) && !ends;
    }
    left
}

fn is_edge(line: &str, edge: &str) -> bool {
    line.contains(edge) && line.contains(PRIVATE)
}

/// The line without keys that are on one line. Their names contain slashes, so a key ends only at a
/// character that cannot be part of it.
pub(super) fn cut(line: &str) -> Cow<'_, str> {
    let found = BEGINNINGS
        .iter()
        .filter_map(|beginning| line.find(beginning));
    let Some((before, key)) = found.min().and_then(|at| line.split_at_checked(at)) else {
        return Cow::Borrowed(line);
    };
    let end = key.find(|sign: char| !(sign.is_alphanumeric() || "+/=%._:~-".contains(sign)));
    let after = end.and_then(|end| key.get(end..)).unwrap_or_default();
    Cow::Owned([before, CUT, &cut(after)].concat())
}
