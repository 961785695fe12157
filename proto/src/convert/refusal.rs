//! Refusals on the wire: the code, the texts and the leaf that a refusal is about.

use caucus::Refusal;

use crate::v1;

impl From<&Refusal> for v1::Refusal {
    fn from(refusal: &Refusal) -> Self {
        Self {
            code: refusal.code().to_owned(),
            message: refusal.to_string(),
            advice: refusal.advice().to_owned(),
            leaf_index: leaf_of(refusal),
        }
    }
}

fn leaf_of(refusal: &Refusal) -> Option<u64> {
    if let Refusal::VoucherUsed { leaf } = refusal {
        Some(*leaf)
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_keeps_its_code_and_its_leaf() {
        let wire = v1::Refusal::from(&Refusal::VoucherUsed { leaf: 12 });
        assert_eq!(wire.code, "voucher_used");
        assert_eq!(wire.leaf_index, Some(12));
        assert!(!wire.message.is_empty() && !wire.advice.is_empty());
        assert_eq!(v1::Refusal::from(&Refusal::Stale).leaf_index, None);
    }
}
