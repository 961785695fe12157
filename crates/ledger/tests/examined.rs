//! Examining a note beforehand saves work but skips no check: whichever keys were known, the result is the same as that
//! of `apply` on the bytes alone.

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::sync::Arc;

    use caucus::Refusal;
    use ledger::{
        Changes, Command, CommandBody, Effect, ExaminedNote, KnownKeys, Memory, Outcome, Replay,
        UnixMillis, apply, apply_examined,
    };
    use receipt::Leaf;
    use receipt::leaf::{Close, StatedReason};
    use tlog::{KeyError, SignedNote, VerifierKey};

    use crate::common::CheckedNight;
    use crate::common::election::{Election, note_command};

    /// A weak key, the identity of the curve: signatures that it never made can verify.
    const WEAK_KEY: &str = "night/P-1/a+0fa6edda+AQEAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
    const NOW: UnixMillis = UnixMillis::new(1_000);

    fn night() -> (Election, CheckedNight) {
        let election = Election::new("night");
        let night = CheckedNight::of(&election);
        (election, night)
    }

    fn keys(election: &Election, words: &[&str]) -> KnownKeys {
        KnownKeys::from_vkeys(words.iter().map(|word| vkey(election, word)))
    }

    fn vkey(election: &Election, word: &str) -> String {
        election.key(word).verifier().to_string()
    }

    /// The result with these known keys. It must equal the result without any.
    fn apply_both_ways(
        night: &CheckedNight,
        bytes: &[u8],
        known_keys: &KnownKeys,
    ) -> (Outcome, Changes) {
        let examined = ExaminedNote::of(bytes, known_keys);
        assert_eq!(examined.bytes(), bytes);
        assert_eq!(*examined.leaf_hash(), tlog::leaf_hash(bytes));
        let with_keys = apply_examined(&night.state, NOW, examined, &[]).unwrap();
        let without_keys = apply(&night.state, &Command::note(NOW, bytes)).unwrap();
        assert_eq!(with_keys, without_keys);
        with_keys
    }

    fn refusal_code(night: &CheckedNight, bytes: &[u8], known_keys: &KnownKeys) -> &'static str {
        let outcome = apply_both_ways(night, bytes, known_keys).0;
        let Outcome::Refused { refusal, .. } = outcome else {
            panic!("not refused: {outcome:?}");
        };
        refusal.code()
    }

    fn close(election: &Election, signers: &[&str]) -> SignedNote {
        let close = Close {
            header: election.header("close"),
            reason: StatedReason::parse("every unit has reported").unwrap(),
        };
        election.sign(&Leaf::Close(close), signers)
    }

    /// Two signers, of whom both, one or none are known. Every byte of the note is changed in turn. A signature must
    /// never count if it was not made for these bytes.
    #[test]
    fn no_byte_of_a_note_can_change_whichever_keys_are_known() {
        let (election, night) = night();
        let signers = ["publisher1", "publisher2"];
        let note = close(&election, &signers);
        for known_keys in [&signers[..], &signers[..1], &signers[1..], &[]] {
            let known_keys = keys(&election, known_keys);
            let (outcome, _) = apply_both_ways(&night, note.bytes(), &known_keys);
            assert!(outcome.effect() == Some(Effect::Applied), "{outcome:?}");
            let mut refusal_codes = BTreeSet::new();
            for byte_index in 0..note.bytes().len() {
                let mut bytes = note.bytes().to_vec();
                bytes[byte_index] ^= 1;
                refusal_codes.insert(refusal_code(&night, &bytes, &known_keys));
            }
            assert!(refusal_codes.contains("bad_signature"), "{refusal_codes:?}");
        }
    }

    /// One signature is valid, and the other was made for another text. The valid one must not cover the invalid one.
    #[test]
    fn a_good_signature_does_not_cover_for_a_bad_one() {
        let (election, night) = night();
        let signers = ["publisher1", "publisher2"];
        let note = close(&election, &signers);
        let text = note.text();
        for bad_signer in signers {
            let lines = signers.map(|word| {
                let signed = if word == bad_signer {
                    "another text\n"
                } else {
                    text
                };
                election.key(word).sign(signed)
            });
            let note = SignedNote::assemble(text, lines.to_vec()).unwrap();
            let known_keys = keys(&election, &signers);
            assert_eq!(
                refusal_code(&night, note.bytes(), &known_keys),
                "bad_signature"
            );
        }
    }

    /// A valid key with a valid signature may still not sign, because the state decides who may. Here the key was never
    /// enrolled, belongs to another role or another unit, or needs a second signer.
    #[test]
    fn a_known_key_may_sign_only_what_the_state_allows() {
        let (election, night) = night();
        let report = election.submission("a", "P-1", &[50, 30, 20]).into();
        for (kind, signer, refusal) in [
            ("report", "P-1/a/2", "unknown_key"),
            ("report", "operator1", "wrong_role"),
            ("report", "P-2/a", "wrong_role"),
            ("close", "P-1/a", "wrong_role"),
            ("close", "publisher1", "too_few_signers"),
        ] {
            let note = match kind {
                "report" => election.sign(&report, &[signer]),
                _ => close(&election, &[signer]),
            };
            let known_keys = keys(&election, &[signer]);
            assert_eq!(
                refusal_code(&night, note.bytes(), &known_keys),
                refusal,
                "{signer}"
            );
        }
    }

    /// An examined note may be a leaf already when it is applied.
    #[test]
    fn a_note_examined_before_it_was_recorded_is_recorded_once() {
        let (election, mut night) = night();
        let note = election.report("a", "P-1", &[50, 30, 20]);
        let examined = ExaminedNote::of(note.bytes(), &keys(&election, &["P-1/a"]));
        night.apply(&note_command(&note));
        let (outcome, _) = apply_examined(&night.state, NOW, examined, &[]).unwrap();
        assert!(
            outcome.effect() == Some(Effect::AlreadyRecorded),
            "{outcome:?}"
        );
    }

    /// A key about which verifiers disagree is never a known key, although [`VerifierKey::parse_unchecked`] can read it.
    #[test]
    fn an_unsound_key_is_never_known() {
        let election = Election::new("night");
        let valid_vkey = vkey(&election, "P-1/a");
        let known_keys = KnownKeys::from_vkeys([WEAK_KEY, valid_vkey.as_str(), "no key"]);
        assert!(known_keys.by_vkey(WEAK_KEY).is_none());
        assert_eq!(
            known_keys.by_vkey(&valid_vkey).unwrap().to_string(),
            valid_vkey
        );
        let stored = VerifierKey::parse_unchecked(WEAK_KEY).unwrap();
        assert_eq!(stored.to_string(), WEAK_KEY);
        assert_eq!(VerifierKey::parse(WEAK_KEY), Err(KeyError::Weak));
    }

    /// A replay with known keys refuses a leaf with a changed signature, and gives the reason.
    #[test]
    fn a_replay_that_knows_the_signer_takes_no_changed_signature() {
        let (election, _) = night();
        let Command { body: act, .. } = election.first_command();
        let CommandBody::Manifest { note: manifest, .. } = act else {
            panic!("the first command is not a manifest")
        };
        let report = election.report("a", "P-1", &[50, 30, 20]);
        let mut changed = report.bytes().to_vec();
        let byte_index = changed.len() - 20;
        changed[byte_index] = if changed[byte_index] == b'A' {
            b'B'
        } else {
            b'A'
        };
        let known_keys = Arc::new(keys(&election, &["A1", "A2", "P-1/a"]));
        let mut replay = Replay::new(&election.files, Memory::new());
        replay
            .push_examined(ExaminedNote::of(&manifest, &known_keys))
            .unwrap();
        let refused = replay.push_examined(ExaminedNote::of(&changed, &known_keys));
        let message = refused.unwrap_err().to_string();
        assert!(
            message.contains(&Refusal::BadSignature.to_string()),
            "{message}"
        );
    }
}
