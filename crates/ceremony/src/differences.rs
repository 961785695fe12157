//! Describes how a version of a manifest differs from the previous one. Only the differences take effect,
//! so the people who sign must read them.

use receipt::{Effect, Manifest, NodeLine, PersonKey, WitnessLine};

/// One line for each difference; none if the versions have the same contents.
pub fn differences(before: &Manifest, after: &Manifest) -> Vec<String> {
    let mut lines = Vec::new();
    if after.effect == Effect::OnceActivated {
        lines.push("takes effect only after two admins activate it".to_owned());
    }
    if let Some(recovered) = &after.recovered {
        lines.push(format!(
            "recovers {} at {} leaves",
            recovered.origin, recovered.size
        ));
    }
    fields(before, after, &mut lines);
    lists(&before.keys, &after.keys, person, &mut lines);
    machines(before, after, &mut lines);
    lists(&before.witnesses, &after.witnesses, witness, &mut lines);
    lines
}

fn fields(before: &Manifest, after: &Manifest, lines: &mut Vec<String>) {
    let in_words = |manifest: &Manifest| {
        let (all, receipt) = (manifest.nodes.len(), manifest.receipt_quorum());
        let quorums = format!(
            "{receipt} of {all} for a receipt, {} of {all} for final level",
            manifest.final_quorum()
        );
        [
            ("origin", manifest.origin.to_string()),
            ("kind", manifest.kind.to_string()),
            ("authority", authority_words(manifest)),
            ("opens", manifest.opens.to_string()),
            ("closes", manifest.closes.to_string()),
            ("quorums", quorums),
        ]
    };
    for ((what, old), (_, new)) in in_words(before).into_iter().zip(in_words(after)) {
        if old != new {
            lines.push(format!("{what}: {old} becomes {new}"));
        }
    }
    for (what, old, new) in [
        ("roll", before.roll, after.roll),
        ("roster", before.roster, after.roster),
    ] {
        if old.hash != new.hash {
            lines.push(format!(
                "{what}: another file, {} lines become {}",
                old.count, new.count
            ));
        }
    }
    if before.rules != after.rules {
        lines.push("rules: another file".to_owned());
    }
}

/// How many of the authority's keys must sign, such as `2 of 3`.
pub fn authority_words(manifest: &Manifest) -> String {
    let authority = &manifest.authority;
    format!("{} of {}", authority.threshold, authority.names.len())
}

/// A spare that becomes a node is one line, and not a removal and an addition.
fn machines(before: &Manifest, after: &Manifest, lines: &mut Vec<String>) {
    let named = |node: &NodeLine| format!("{} (ordinal {})", node.id, node.ordinal);
    for node in &after.nodes {
        if before.spares.contains(node) {
            lines.push(format!("spare {} becomes a node", named(node)));
        } else if !before.nodes.contains(node) {
            lines.push(format!("node {} is added", named(node)));
        }
    }
    for node in &before.nodes {
        if !after.nodes.contains(node) {
            lines.push(format!("node {} is removed permanently", named(node)));
        }
    }
    for spare in &after.spares {
        if !before.spares.contains(spare) {
            lines.push(format!("spare {} is added", named(spare)));
        }
    }
    for spare in &before.spares {
        if !after.spares.contains(spare) && !after.nodes.contains(spare) {
            lines.push(format!("spare {} is removed permanently", named(spare)));
        }
    }
}

fn person(person: &PersonKey) -> String {
    let key = &person.key;
    format!("{} {} (key id {})", person.role, key.name(), key.id())
}

fn witness(witness: &WitnessLine) -> String {
    format!("witness {} (key id {})", witness.id, witness.key.id())
}

fn lists<T: PartialEq>(before: &[T], after: &[T], say: fn(&T) -> String, lines: &mut Vec<String>) {
    let gone = before.iter().filter(|old| !after.contains(old));
    let come = after.iter().filter(|new| !before.contains(new));
    lines.extend(gone.map(|old| format!("{} is removed", say(old))));
    lines.extend(come.map(|new| format!("{} is added", say(new))));
}
