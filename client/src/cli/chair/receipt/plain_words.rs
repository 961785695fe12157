//! What a chair reads about a valid receipt. The verifier's own sentences name leaves and nodes, and stand in `--json`.

use receipt::leaf::KeyPurpose;
use receipt::{
    Author, Check, CheckName, CheckResult, CosignerKind, Election, Leaf, Receipt, ReceiptLevel,
};

use crate::cli::shared::{Joined, describe};

/// The sentence for a check that has passed.
pub(super) fn passed_check_text(
    check: &Check,
    receipt: &Receipt,
    election: &Election,
) -> Option<String> {
    if check.result != CheckResult::Passed {
        return None;
    }
    let sentence = match check.name {
        CheckName::Index => "The receipt names a place in the log.",
        CheckName::Origin => "The log is that of this election.",
        CheckName::LogSignature => "The log's signature is valid.",
        CheckName::Cosignatures => "Enough nodes confirm that they have stored it.",
        CheckName::Inclusion => &format!(
            "The log has it exactly as it was signed, under the code {}.",
            receipt.code()
        ),
        CheckName::Entry => &format!("It is a {}.", subject(receipt.leaf(), election)),
        CheckName::Author => &format!("Signed by {}.", signers(receipt, election)?),
    };
    Some(sentence.to_owned())
}

pub(super) fn verdict(receipt: &Receipt, election: &Election) -> String {
    let level = match receipt.level() {
        ReceiptLevel::Receipt => "",
        ReceiptLevel::Final => ", final",
    };
    let caveat = match receipt.author() {
        Author::Known(_) => "",
        Author::NotKnown { .. } => " This bundle does not show who signed it.",
    };
    let cosigners = receipt.cosigners().iter();
    let nodes = cosigners.filter(|it| it.kind != CosignerKind::Witness);
    format!(
        "RECORDED{level}: the {} is in the log, confirmed by {}.{caveat}",
        subject(receipt.leaf(), election),
        caucus::count_with_noun(nodes.count(), "node")
    )
}

/// What a receipt is for, such as `report of Polk 2 (P-0002)`.
pub(super) fn subject(leaf: &Leaf, election: &Election) -> String {
    let kind = if let Leaf::Submission(report) = leaf {
        report.supersedes.map_or("report", |_| "correction")
    } else {
        &format!("signed act `{}`", leaf.kind())
    };
    let precinct = leaf.unit().map(|it| describe::unit(election, it));
    let precinct = precinct.map_or_default(|it| format!(" of {it}"));
    format!("{kind}{precinct}")
}

fn signers(receipt: &Receipt, election: &Election) -> Option<String> {
    let Author::Known(people) = receipt.author() else {
        return None;
    };
    let holders = people.iter().map(|person| match &person.purpose {
        KeyPurpose::Slot { unit, slot } => {
            let precinct = describe::unit(election, unit);
            format!("{} of {precinct}", describe::slot_holder(*slot))
        }
        KeyPurpose::Role(role) => format!("{role} {}", person.name),
    });
    Some(holders.joined(" and ")).filter(|it| !it.is_empty())
}
