//! Reads messages, enums and services from the `.proto` files. The tests of the crate `proto` check that its code is
//! generated from them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use super::release::files_below;

/// The members of every definition, by its full name:
///
/// ```text
/// tally.v1.SubmitRequest   1 bytes note
/// tally.v1.Level           1 LEVEL_RECEIPT
/// tally.v1.Results         WatchResults WatchResultsRequest stream ResultsSnapshot
/// ```
pub(super) fn members_by_definition() -> anyhow::Result<BTreeMap<String, BTreeSet<String>>> {
    let mut found = BTreeMap::new();
    for file in files_below(&xtask::root().join("proto/tally"), "proto")? {
        found.extend(parse(&fs::read_to_string(file)?));
    }
    Ok(found)
}

fn parse(source: &str) -> BTreeMap<String, BTreeSet<String>> {
    let code = source.lines().filter_map(|line| line.split("//").next());
    let code = code.collect::<Vec<_>>().join(" ").replace(['(', ')'], " ");
    let mut found: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    // The package, then the definition that each open block belongs to.
    let mut scopes: Vec<String> = Vec::new();
    for statement in code.split_inclusive(['{', '}', ';']) {
        let words = statement.trim_end_matches(['{', '}', ';']);
        let words: Vec<&str> = words.split_whitespace().collect();
        let mut scope = scopes.last().cloned().unwrap_or_default();
        match words.as_slice() {
            ["package", name] => scopes.push((*name).to_owned()),
            ["message" | "enum" | "service", name] => {
                scope = format!("{scope}.{name}");
                found.insert(scope.clone(), BTreeSet::new());
            }
            _ => {
                if let Some(members) = found.get_mut(&scope) {
                    members.extend(member(&words));
                }
            }
        }
        if statement.ends_with('{') {
            scopes.push(scope);
        } else if statement.ends_with('}') {
            scopes.pop();
        }
    }
    found
}

/// A method, or a field or value with its number first.
fn member(words: &[&str]) -> Option<String> {
    if let ["rpc", signature @ ..] = words {
        return Some(signature.join(" ").replace(" returns ", " "));
    }
    let equals = words.iter().position(|word| *word == "=")?;
    let number: u32 = words.get(equals + 1)?.parse().ok()?;
    Some(format!("{number} {}", words[..equals].join(" ")))
}
