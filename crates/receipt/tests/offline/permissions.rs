//! Tests that the manual lists who signs which leaf.

use receipt::leaf::{Leaf, LeafKind, Role, Signers};

use crate::samples::every_leaf;

/// The name of an act in the manual, and when it needs more signers than its type requires.
fn act_name(leaf: &Leaf) -> &'static str {
    match leaf {
        Leaf::Submission(report) if report.channel.is_some() => {
            "report taken by phone, photograph or paper"
        }
        Leaf::Submission(_) => "report, correction",
        Leaf::Attest(_) => "second entry of a sheet",
        Leaf::Review(_) => {
            "review; two if the figures are published, and [in other cases](guarantees.md#the-guarantees)"
        }
        Leaf::Void(_) => "void a report of the wrong precinct",
        Leaf::Answer(_) => "answer a dispute",
        Leaf::Hold(_) => "withhold results",
        Leaf::Publish(_) => "publish results",
        Leaf::Close(_) => "close the night, certify the results",
        Leaf::Enrol(_) => "enrol a key",
        Leaf::Vouchers(_) => "give an added precinct telephone codes",
        Leaf::Revoke(_) => "revoke a key",
        Leaf::Roster(_) => "change the roster",
        Leaf::Activate(_) => "activate a version of the manifest, such as one that replaces a node",
        Leaf::Manifest(_) => "sign a manifest",
        Leaf::Amend(_) => "correct a name, add a candidate",
        Leaf::Ruling(_) => "record the party's ruling on a tie or an open delegate",
        Leaf::Dispute(_) => "dispute",
        Leaf::CellCorrection(_) => "correct single figures",
        Leaf::Recanvass(_) => "recanvass",
        Leaf::Recount(_) => "recount",
        Leaf::Totals(_) => "totals",
    }
}

fn signers_text(signers: Signers) -> String {
    match signers {
        Signers::Authority => "as many of the authority as the manifest says".to_owned(),
        Signers::Chair => "the precinct's chair".to_owned(),
        Signers::OperatorOrSecretary => "one operator, or the precinct's secretary".to_owned(),
        Signers::Role { role, count } => {
            let role = if role == Role::Admin {
                "administrator".to_owned()
            } else {
                role.to_string()
            };
            match count {
                1 => format!("one {role}"),
                2 => format!("two {role}s"),
                more => format!("{more} {role}s"),
            }
        }
        Signers::Nobody => "nobody: every node computes it".to_owned(),
    }
}

#[test]
fn the_manual_says_who_signs_what() {
    let mut rows = String::from("| act | signed by |\n| --- | --- |\n");
    for leaf in every_leaf()
        .iter()
        .filter(|leaf| leaf.kind() != LeafKind::Totals)
    {
        let row = format!(
            "| {} | {} |\n",
            act_name(leaf),
            signers_text(leaf.signers())
        );
        if !rows.contains(&row) {
            rows.push_str(&row);
        }
    }
    xtask::manual::compare_part("docs/concepts.md", "who signs what", &rows).unwrap();
}
