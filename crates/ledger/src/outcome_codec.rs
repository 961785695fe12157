//! The encoding of an outcome, for answers that one node forwards to another. Outcomes are not stored: the log stores
//! commands.
//!
//! ```text
//! outcome   byte kind (1 recorded, 2 corrected, 3 rival, 4 superseded, 5 already recorded,
//!           6 applied, 7 refused, 8 stray, 9 trial), then leaf, head or option head, refusal as the kind has them
//! leaf      number index, hash
//! head      number index, hash, number seq
//! refusal   byte index of its code in `Refusal::ALL_CODES`, then its fields in order
//! ```

use alloc::vec::Vec;

use caucus::{ReadValue, Refusal, WriteValue};

use crate::codec::{Codec, DecodeError, Reader, Writer};
use crate::outcome::{Effect, Head, LeafRef, Outcome};

/// Which head follows the leaf.
#[derive(Clone, Copy)]
enum HeadForm {
    Required,
    Optional,
    None,
}

const REFUSED_KIND: u8 = 7;

fn wire_form(effect: Effect) -> (u8, HeadForm) {
    match effect {
        Effect::Recorded => (1, HeadForm::Required),
        Effect::Corrected => (2, HeadForm::Required),
        Effect::Rival => (3, HeadForm::Optional),
        Effect::Superseded => (4, HeadForm::Required),
        Effect::AlreadyRecorded => (5, HeadForm::Optional),
        Effect::Applied => (6, HeadForm::Optional),
        Effect::Stray => (8, HeadForm::None),
        Effect::Trial => (9, HeadForm::None),
        Effect::Repeated => (10, HeadForm::Required),
    }
}

impl Outcome {
    pub fn encode(&self) -> Vec<u8> {
        let mut writer = Writer::new();
        match self {
            Self::Recorded { effect, leaf, head } => {
                let (kind, form) = wire_form(*effect);
                leaf.write(writer.byte(kind));
                match (form, head) {
                    (HeadForm::Required, Some(head)) => head.write(&mut writer),
                    (HeadForm::None, _) => {}
                    // Without its head a report cannot be decoded; the reader reports that.
                    (HeadForm::Required | HeadForm::Optional, head) => head.write(&mut writer),
                }
            }
            Self::Refused { refusal, head } => {
                refusal.write(writer.byte(REFUSED_KIND));
                head.write(&mut writer);
            }
        }
        writer.finish()
    }

    /// Decodes the bytes of [`Outcome::encode`]. The error describes what is wrong with other bytes.
    pub fn decode(bytes: &[u8]) -> Result<Self, &'static str> {
        Reader::read_all(bytes, |reader| {
            let number = reader.byte()?;
            if number == REFUSED_KIND {
                return Ok(Self::Refused {
                    refusal: Codec::read(reader)?,
                    head: Codec::read(reader)?,
                });
            }
            let (effect, (_, head_form)) = Effect::ALL
                .into_iter()
                .map(|effect| (effect, wire_form(effect)))
                .find(|(_, (wire_number, _))| *wire_number == number)
                .ok_or("an unknown outcome")?;
            Ok(Self::Recorded {
                effect,
                leaf: LeafRef::read(reader)?,
                head: match head_form {
                    HeadForm::Required => Some(Head::read(reader)?),
                    HeadForm::Optional => Codec::read(reader)?,
                    HeadForm::None => None,
                },
            })
        })
    }
}

impl Codec for Refusal {
    fn write(&self, writer: &mut Writer) {
        let mut codes = Self::ALL_CODES.iter();
        let position = codes.position(|code| *code == self.code());
        let position = position.and_then(|position| u8::try_from(position).ok());
        // A code outside the list cannot be decoded; the reader reports that.
        self.write_values(writer.byte(position.unwrap_or(u8::MAX)));
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let position = usize::from(reader.byte()?);
        let code = Self::ALL_CODES.get(position).copied().unwrap_or_default();
        Self::read_values(code, reader)
    }
}

impl<V: Codec> WriteValue<V> for Writer {
    fn write_value(&mut self, value: &V) {
        value.write(self);
    }
}

impl<V: Codec> ReadValue<V> for Reader<'_> {
    fn read_value(&mut self) -> Result<V, DecodeError> {
        V::read(self)
    }
}

#[cfg(test)]
mod tests {
    use caucus::UnitId;
    use tlog::{LeafHash, LeafIndex};

    use super::*;

    fn refusals() -> Vec<Refusal> {
        vec![
            Refusal::TooLarge {
                bytes: 9000,
                limit: 8192,
            },
            Refusal::Malformed {
                line: 3,
                what: "expected `id`".into(),
            },
            Refusal::WrongElection {
                expected: "a".into(),
                found: "b".into(),
            },
            Refusal::UnknownUnit {
                unit: UnitId::parse("P-1").unwrap(),
            },
            Refusal::UnknownKey,
            Refusal::WrongRole,
            Refusal::TooFewSigners { need: 2, got: 1 },
            Refusal::RevokedKey,
            Refusal::BadSignature,
            Refusal::IdReuse,
            Refusal::VoucherMissing,
            Refusal::VoucherUnknown,
            Refusal::VoucherUsed { leaf: 7 },
            Refusal::Stale,
            Refusal::TooManyRecords,
            Refusal::WrongGroups,
            Refusal::EvidenceMissing,
            Refusal::HasHead,
            Refusal::NoManifest,
            Refusal::BadManifest {
                what: "the roll".into(),
            },
            Refusal::MissingFile,
            Refusal::FewRegistrars,
            Refusal::UnknownTarget,
            Refusal::NotActivated,
            Refusal::FindingNotOpen,
            Refusal::NotTakable,
            Refusal::AlreadyAnswered,
            Refusal::BadAmendment {
                what: "there is no county".into(),
            },
            Refusal::Embargoed,
            Refusal::PrivateData,
            Refusal::WrongCells,
            Refusal::NotInElection { what: "x".into() },
            Refusal::NeedsUpgrade { level: 5 },
            Refusal::KeyInUse,
            Refusal::SecondKey { name: "x".into() },
            Refusal::SumTooLarge,
            Refusal::TooManySigners,
            Refusal::KeyFilesOnly,
        ]
    }

    fn leaf_and_head() -> (LeafRef, Head) {
        let hash = LeafHash::from_bytes([7; 32]);
        let leaf = LeafRef {
            index: LeafIndex::new(3),
            hash,
        };
        let head = Head {
            index: LeafIndex::new(2),
            hash,
            seq: 5,
        };
        (leaf, head)
    }

    fn outcomes() -> Vec<Outcome> {
        let (leaf, head) = leaf_and_head();
        let mut outcomes = Vec::new();
        for effect in Effect::ALL {
            let (_, head_form) = wire_form(effect);
            let heads = match head_form {
                HeadForm::Required => vec![Some(head)],
                HeadForm::Optional => vec![Some(head), None],
                HeadForm::None => vec![None],
            };
            let recorded = |head| Outcome::Recorded { effect, leaf, head };
            outcomes.extend(heads.into_iter().map(recorded));
        }
        for refusal in refusals() {
            let refused = |head| Outcome::Refused {
                refusal: refusal.clone(),
                head,
            };
            outcomes.extend([refused(None), refused(Some(head))]);
        }
        outcomes
    }

    /// Nodes of other versions send these bytes.
    #[test]
    fn each_effect_keeps_its_bytes() {
        let (leaf, head) = leaf_and_head();
        let leaf_bytes = [&[0, 0, 0, 0, 0, 0, 0, 3][..], &[7; 32]].concat();
        let head_bytes = [
            &[0, 0, 0, 0, 0, 0, 0, 2][..],
            &[7; 32],
            &[0, 0, 0, 0, 0, 0, 0, 5],
        ]
        .concat();
        for (number, effect, before_head) in [
            (1, Effect::Recorded, &[][..]),
            (2, Effect::Corrected, &[]),
            (3, Effect::Rival, &[1]),
            (4, Effect::Superseded, &[]),
            (5, Effect::AlreadyRecorded, &[1]),
            (6, Effect::Applied, &[1]),
        ] {
            let head = Some(head);
            let bytes = Outcome::Recorded { effect, leaf, head }.encode();
            let expected = [&[number][..], &leaf_bytes, before_head, &head_bytes].concat();
            assert_eq!(bytes, expected, "{effect:?}");
        }
        let effect = Effect::Stray;
        let stray_outcome = Outcome::Recorded {
            effect,
            leaf,
            head: None,
        }
        .encode();
        assert_eq!(stray_outcome, [&[8][..], &leaf_bytes].concat());
        let refusal = Refusal::VoucherUsed { leaf: 3 };
        let refused = Outcome::Refused {
            refusal,
            head: None,
        }
        .encode();
        assert_eq!(refused, [7, 12, 0, 0, 0, 0, 0, 0, 0, 3, 0]);
    }

    #[test]
    fn every_refusal_is_among_those_tested() {
        let tested: Vec<_> = refusals().iter().map(Refusal::code).collect();
        assert_eq!(tested, Refusal::ALL_CODES);
    }

    #[test]
    fn every_outcome_reads_back() {
        for outcome in outcomes() {
            let bytes = outcome.encode();
            assert_eq!(Outcome::decode(&bytes), Ok(outcome));
            for length in 0..bytes.len() {
                assert!(Outcome::decode(&bytes[..length]).is_err());
            }
            assert!(Outcome::decode(&[bytes.as_slice(), &[0]].concat()).is_err());
        }
    }
}
