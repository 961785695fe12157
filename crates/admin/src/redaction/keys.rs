//! Private keys, in each form in which the product or its deployment writes them.

const PLACEHOLDER: &str = "[a private key was here]";

const PEM_BEGIN: &str = "-----BEGIN";
const PEM_END: &str = "-----END";
const PEM_LABEL: &str = "PRIVATE KEY-----";

/// How a key on one line begins: plain, in a link, and in base64, as Kubernetes stores secrets. The last
/// is the beginning of any PEM file, which may also be a certificate.
const PREFIXES: [&str; 4] = [
    "PRIVATE+KEY+",
    "PRIVATE%2BKEY%2B",
    "UFJJVkFURStLRVkr",
    "LS0tLS1CRUdJTi",
];

/// The text without keys in PEM form. A key whose beginning is missing counts too.
pub(super) fn redact_pem(text: &str) -> String {
    let mut output = String::with_capacity(text.len());
    let mut in_block = false;
    for line in text.split_inclusive('\n') {
        let begins = is_boundary(line, PEM_BEGIN);
        let ends = is_boundary(line, PEM_END);
        if ends && !begins && !in_block {
            output.clear();
        }
        if begins || (ends && !in_block) {
            output.extend([PLACEHOLDER, "\n"]);
        } else if !in_block {
            output.push_str(line);
        }
        in_block = (in_block || begins) && !ends;
    }
    output
}

fn is_boundary(line: &str, marker: &str) -> bool {
    line.contains(marker) && line.contains(PEM_LABEL)
}

/// The line without keys that are on one line. Their names contain slashes, so a key ends only at a
/// character that cannot be part of it.
pub(super) fn redact(line: &str) -> String {
    let starts = PREFIXES.iter().filter_map(|prefix| line.find(prefix));
    let Some((before, key)) = starts.min().and_then(|at| line.split_at_checked(at)) else {
        return line.to_owned();
    };
    let end = key.find(|c: char| !(c.is_alphanumeric() || "+/=%._:~-".contains(c)));
    let after = end.and_then(|end| key.get(end..)).unwrap_or_default();
    [before, PLACEHOLDER, &redact(after)].concat()
}
