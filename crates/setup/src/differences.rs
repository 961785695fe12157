//! Describes how a version of a manifest differs from the previous one. Only the differences take effect,
//! so the people who sign must read them.

use receipt::{Manifest, NodeLine, PersonKey, VersionStart};

/// One line for each difference; none if the versions have the same contents.
pub fn differences(before: &Manifest, after: &Manifest) -> Vec<String> {
    let mut lines = Vec::new();
    if after.takes_effect == VersionStart::OnceActivated {
        lines.push("takes effect only after two admins activate it".to_owned());
    }
    if let Some(prefix) = &after.recovered_prefix {
        let origin = &prefix.origin;
        lines.push(format!("recovers {origin} at {} leaves", prefix.size));
    }
    diff_fields(before, after, &mut lines);
    lines.extend(diff_lists(&before.keys, &after.keys, describe_person));
    diff_nodes(before, after, &mut lines);
    lines.extend(diff_lists(&before.witnesses, &after.witnesses, |it| {
        format!("witness {} (key id {})", it.id, it.key.id())
    }));
    lines
}

fn diff_fields(before: &Manifest, after: &Manifest, lines: &mut Vec<String>) {
    let field_texts = |manifest: &Manifest| {
        let node_count = manifest.nodes.len();
        let receipt_quorum = manifest.receipt_quorum();
        let quorums = format!(
            "{receipt_quorum} of {node_count} for a receipt, {} of {node_count} for final level",
            manifest.final_quorum()
        );
        [
            ("origin", manifest.origin.to_string()),
            ("kind", manifest.kind.to_string()),
            ("authority", authority_threshold_text(manifest)),
            ("opens", manifest.opens_at.to_string()),
            ("closes", manifest.closes_at.to_string()),
            ("quorums", quorums),
        ]
    };
    for ((what, old), (_, new)) in field_texts(before).into_iter().zip(field_texts(after)) {
        if old != new {
            lines.push(format!("{what}: {old} becomes {new}"));
        }
    }
    for (what, old, new) in [
        ("roll", before.roll, after.roll),
        ("roster", before.roster, after.roster),
    ] {
        if old.hash != new.hash {
            let counts = format!("{} lines become {}", old.count, new.count);
            lines.push(format!("{what}: another file, {counts}"));
        }
    }
    if before.rules_hash != after.rules_hash {
        lines.push("rules: another file".to_owned());
    }
}

/// How many of the authority's keys must sign, such as `2 of 3`.
pub fn authority_threshold_text(manifest: &Manifest) -> String {
    let authority = &manifest.authority;
    format!("{} of {}", authority.threshold, authority.names.len())
}

/// A spare that becomes a node is one line, and not a removal and an addition.
fn diff_nodes(before: &Manifest, after: &Manifest, lines: &mut Vec<String>) {
    let label = |node: &NodeLine| format!("{} (ordinal {})", node.id, node.ordinal);
    for node in &after.nodes {
        if before.spares.contains(node) {
            lines.push(format!("spare {} becomes a node", label(node)));
        } else if !before.nodes.contains(node) {
            lines.push(format!("node {} is added", label(node)));
        }
    }
    for node in before.nodes.iter().filter(|it| !after.nodes.contains(it)) {
        lines.push(format!("node {} is removed permanently", label(node)));
    }
    for spare in after.spares.iter().filter(|it| !before.spares.contains(it)) {
        lines.push(format!("spare {} is added", label(spare)));
    }
    for spare in &before.spares {
        if !after.spares.contains(spare) && !after.nodes.contains(spare) {
            lines.push(format!("spare {} is removed permanently", label(spare)));
        }
    }
}

fn describe_person(person: &PersonKey) -> String {
    let key = &person.key;
    format!("{} {} (key id {})", person.role, key.name(), key.id())
}

fn diff_lists<T: PartialEq>(before: &[T], after: &[T], describe: fn(&T) -> String) -> Vec<String> {
    let removed = before.iter().filter(|old| !after.contains(old));
    let added = after.iter().filter(|new| !before.contains(new));
    removed
        .map(|old| format!("{} is removed", describe(old)))
        .chain(added.map(|new| format!("{} is added", describe(new))))
        .collect()
}
