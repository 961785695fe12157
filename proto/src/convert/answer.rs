//! The answer to a submission: whether the note was recorded, and its receipt if it has one.

use bytes::Bytes;
use caucus::Refusal;
use ledger::{Effect, Head, LeafRef, Outcome};
use tlog::{Hash, LeafHash, LeafIndex};

use crate::v1::{self, submit_response};

/// The result of submitting a note. On a client, `R` is a refusal in the node's words. A client verifies the receipt
/// before it trusts the other fields.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SubmitAnswer<R = Refusal> {
    /// Whether the ledger recorded the note, and with what effect.
    pub outcome: Outcome<R>,
    /// The `.tlog-proof` file of its leaf. `None` for a refusal, or if a majority did not cosign in time.
    pub receipt: Option<Bytes>,
}

impl From<SubmitAnswer> for v1::SubmitResponse {
    fn from(answer: SubmitAnswer) -> Self {
        let head = answer.outcome.head().map(v1::Head::from);
        let result = match answer.outcome {
            Outcome::Refused { refusal, .. } => {
                submit_response::Result::Refused(v1::Refusal::from(&refusal))
            }
            Outcome::Recorded { effect, leaf, .. } => {
                let effect = v1::Effect::from(effect).into();
                let leaf_index = leaf.index.get();
                let leaf_hash = Bytes::copy_from_slice(leaf.hash.as_bytes());
                match answer.receipt {
                    Some(receipt) => submit_response::Result::Receipted(v1::Receipted {
                        effect,
                        leaf_index,
                        leaf_hash,
                        receipt,
                    }),
                    None => submit_response::Result::Recorded(v1::RecordedNotReceipted {
                        effect,
                        leaf_index,
                        leaf_hash,
                    }),
                }
            }
        };
        Self {
            result: Some(result),
            head,
        }
    }
}

impl<R: From<v1::Refusal>> SubmitAnswer<R> {
    /// Reads the answer from a response. `None` if a part is missing or a hash has the wrong length.
    pub fn read(response: v1::SubmitResponse) -> Option<Self> {
        let head = response.head.as_ref().and_then(read_head);
        let recorded = |effect: i32, index: u64, hash: &[u8]| {
            Some(Outcome::Recorded {
                effect: read_effect(effect)?,
                leaf: LeafRef {
                    index: LeafIndex::new(index),
                    hash: LeafHash::from_hash(Hash::from_slice(hash)?),
                },
                head,
            })
        };
        let (outcome, receipt) = match response.result? {
            submit_response::Result::Receipted(body) => (
                recorded(body.effect, body.leaf_index, &body.leaf_hash)?,
                Some(body.receipt),
            ),
            submit_response::Result::Recorded(body) => (
                recorded(body.effect, body.leaf_index, &body.leaf_hash)?,
                None,
            ),
            submit_response::Result::Refused(refusal) => {
                let refusal = refusal.into();
                (Outcome::Refused { refusal, head }, None)
            }
        };
        Some(Self { outcome, receipt })
    }
}

impl From<Head> for v1::Head {
    fn from(head: Head) -> Self {
        Self {
            leaf_index: head.index.get(),
            leaf_hash: Bytes::copy_from_slice(head.hash.as_bytes()),
            seq: head.seq,
        }
    }
}

/// Reads the head from a message. `None` if its hash has the wrong length.
pub fn read_head(head: &v1::Head) -> Option<Head> {
    Some(Head {
        index: LeafIndex::new(head.leaf_index),
        hash: LeafHash::from_hash(Hash::from_slice(&head.leaf_hash)?),
        seq: head.seq,
    })
}

impl From<Effect> for v1::Effect {
    fn from(effect: Effect) -> Self {
        match effect {
            Effect::Recorded | Effect::Applied => Self::Recorded,
            Effect::Corrected => Self::Corrected,
            Effect::Rival => Self::Rival,
            Effect::Superseded => Self::Superseded,
            Effect::AlreadyRecorded => Self::AlreadyRecorded,
            Effect::Stray => Self::Stray,
            Effect::Trial => Self::Trial,
            Effect::Repeated => Self::Repeated,
        }
    }
}

/// Reads an effect from the wire, where [`Effect::Applied`] is sent as [`Effect::Recorded`].
fn read_effect(effect: i32) -> Option<Effect> {
    let mut effects = Effect::ALL.into_iter();
    effects.find(|it| i32::from(v1::Effect::from(*it)) == effect)
}

impl From<&Refusal> for v1::Refusal {
    fn from(refusal: &Refusal) -> Self {
        Self {
            code: refusal.code().to_owned(),
            message: refusal.to_string(),
            advice: refusal.advice().to_owned(),
            leaf_index: if let Refusal::VoucherUsed { leaf } = refusal {
                Some(*leaf)
            } else {
                None
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_half_answer_is_no_answer() {
        let read = |response| SubmitAnswer::<v1::Refusal>::read(response);
        assert_eq!(read(v1::SubmitResponse::default()), None);
        let with_short_hash = submit_response::Result::Recorded(v1::RecordedNotReceipted {
            effect: v1::Effect::Recorded.into(),
            leaf_index: 1,
            leaf_hash: vec![1, 2, 3].into(),
        });
        let result = Some(with_short_hash);
        assert_eq!(read(v1::SubmitResponse { result, head: None }), None);
    }

    #[test]
    fn every_effect_comes_back_from_the_wire() {
        let hash = tlog::leaf_hash(b"a note");
        let index = LeafIndex::new(7);
        let head = Some(Head {
            index,
            hash,
            seq: 2,
        });
        for effect in Effect::ALL {
            let leaf = LeafRef { index, hash };
            let sent = SubmitAnswer {
                outcome: Outcome::Recorded { effect, leaf, head },
                receipt: None,
            };
            let SubmitAnswer { outcome, .. } =
                SubmitAnswer::<v1::Refusal>::read(sent.into()).unwrap();
            let effect = if effect == Effect::Applied {
                Effect::Recorded
            } else {
                effect
            };
            assert_eq!(outcome, Outcome::Recorded { effect, leaf, head });
        }
    }

    #[test]
    fn a_refusal_keeps_its_code_and_its_leaf() {
        let wire = v1::Refusal::from(&Refusal::VoucherUsed { leaf: 12 });
        assert_eq!(wire.code, "voucher_used");
        assert_eq!(wire.leaf_index, Some(12));
        assert!(!wire.message.is_empty() && !wire.advice.is_empty());
        assert_eq!(v1::Refusal::from(&Refusal::Stale).leaf_index, None);
    }
}
