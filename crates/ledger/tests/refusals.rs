//! Every refusal occurs, in the documented order, and changes no row derived from leaves. A note with any changed byte
//! is refused.

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use caucus::{Alignments, FinalAlignment, Refusal, Slot, UnitId};
    use ledger::{Command, Outcome, UnixMillis, View};
    use proptest::prelude::*;
    use receipt::leaf::{Attest, Channel, Enrol, KeyPurpose, StatedReason};
    use receipt::{Leaf, VersionStart};
    use tlog::{SignatureLine, SignedNote};

    use crate::common::CheckedNight;
    use crate::common::election::{Election, node_line, note_command, photograph, voucher};
    use crate::common::timed::TimedNight;

    fn refusal(outcome: Outcome) -> Refusal {
        match outcome {
            Outcome::Refused { refusal, .. } => refusal,
            Outcome::Recorded { .. } => panic!("not refused: {outcome:?}"),
        }
    }

    fn refusal_code(night: &mut CheckedNight, bytes: &[u8]) -> &'static str {
        refusal(night.apply_unchecked(&Command::note(UnixMillis::new(5), bytes))).code()
    }

    fn night() -> (Election, CheckedNight) {
        let election = Election::new("night");
        let night = CheckedNight::of(&election);
        (election, night)
    }

    /// With one flipped bit, the signature no longer fits, the bytes are not a note, or the note belongs to another
    /// key, unit or election. It is always refused, and no row derived from leaves changes.
    #[test]
    fn a_report_with_one_flipped_bit_is_refused_wherever_it_is() {
        let (election, mut night) = night();
        let note = election.report("a", "P-1", &[50, 30, 20]);
        let mut refusal_codes = BTreeSet::new();
        for byte_index in 0..note.bytes().len() {
            for bit in [0, 3, 7] {
                let mut bytes = note.bytes().to_vec();
                bytes[byte_index] ^= 1 << bit;
                refusal_codes.insert(refusal_code(&mut night, &bytes));
            }
        }
        for expected in [
            "malformed",
            "bad_signature",
            "wrong_election",
            "unknown_key",
        ] {
            assert!(
                refusal_codes.contains(expected),
                "{expected} was not among {refusal_codes:?}"
            );
        }
        let recorded = night.apply(&note_command(&note));
        assert_eq!(recorded.name(), "recorded");
    }

    #[test]
    fn a_report_for_another_election_or_a_rehearsal_is_refused() {
        let (_, mut night) = night();
        let other = Election::new("another-night");
        let note = other.report("a", "P-1", &[50, 30, 20]);
        assert_eq!(refusal_code(&mut night, note.bytes()), "wrong_election");
        let ours = Election::new("night");
        let mut submission = ours.submission("a", "P-1", &[50, 30, 20]);
        submission.header.genesis = Some(tlog::sha256(b"a rehearsal"));
        let note = ours.sign(&submission.into(), &["P-1/a"]);
        assert_eq!(refusal_code(&mut night, note.bytes()), "wrong_election");
        // A first manifest with the same name but another text does not create a second election.
        let repeated_command = other.first_command();
        assert_eq!(
            refusal(night.apply(&repeated_command)).code(),
            "wrong_election"
        );
    }

    #[test]
    fn a_note_over_its_limit_is_refused_before_it_is_read() {
        let (election, mut night) = night();
        let mut bytes = election.report("a", "P-1", &[50, 30, 20]).bytes().to_vec();
        bytes.resize(8_193, b'x');
        let refused = refusal(night.apply(&Command::note(UnixMillis::new(5), bytes)));
        assert_eq!(
            refused,
            Refusal::TooLarge {
                bytes: 8_193,
                limit: 8_192
            }
        );
    }

    #[test]
    fn a_blank_line_trailing_bytes_and_other_spellings_are_malformed() {
        let (election, mut night) = night();
        let note = election.report("a", "P-1", &[50, 30, 20]);
        let text = String::from_utf8(note.bytes().to_vec()).unwrap();
        for wrong in [
            text.replacen("unit ", "\nunit ", 1),
            text.replacen("unit P-1\n", "unit P-1\n\n", 1),
            format!("\n{text}"),
            format!("{text}\n"),
            format!("{text}x"),
            text.trim_end().to_string(),
            text.replacen('\n', "\r\n", 1),
            text.replacen("seq 1", "seq 01", 1),
            text.replacen("seq 1\n", "", 1),
            String::new(),
        ] {
            assert_eq!(
                refusal_code(&mut night, wrong.as_bytes()),
                "malformed",
                "{wrong:?}"
            );
        }
        assert_eq!(refusal_code(&mut night, &[0xff, 0xfe]), "malformed");
    }

    /// A note with one fault is refused for that fault; one with several is refused for the first in the order.
    #[test]
    fn refusals_come_in_their_order() {
        let (election, mut night) = night();
        let first = election.report("used", "P-1", &[50, 30, 20]);
        assert_eq!(night.apply(&note_command(&first)).name(), "recorded");

        // Add the faults one by one, from the last in the order to the first.
        let mut submission = election.submission("fresh", "P-2", &[10, 20, 30]);
        let alignments = Alignments::of(&election.rules, &submission.figures.worksheet);
        let last = FinalAlignment::default();
        submission.figures.worksheet = Alignments { last, ..alignments }.into();
        let sign = |submission: &receipt::leaf::Submission, keys: &[&str]| {
            election.sign(&submission.clone().into(), keys)
        };
        let note = sign(&submission, &["P-2/a"]);
        assert_eq!(refusal_code(&mut night, note.bytes()), "wrong_groups");

        submission.voucher = Some(voucher(9));
        let note = sign(&submission, &["P-2/a"]);
        assert_eq!(refusal_code(&mut night, note.bytes()), "voucher_unknown");

        let forged = forge(&note);
        assert_eq!(refusal_code(&mut night, forged.bytes()), "bad_signature");

        let note = sign(&submission, &["P-1/a"]);
        assert_eq!(refusal_code(&mut night, forge(&note).bytes()), "wrong_role");
        let note = sign(&submission, &["P-1/a", "P-2/a/9"]);
        assert_eq!(
            refusal_code(&mut night, forge(&note).bytes()),
            "unknown_key"
        );

        submission.unit = UnitId::parse("P-9").unwrap();
        let note = sign(&submission, &["P-2/a/9"]);
        assert_eq!(
            refusal_code(&mut night, forge(&note).bytes()),
            "unknown_unit"
        );

        submission.header.genesis = Some(tlog::sha256(b"another"));
        let note = sign(&submission, &["P-2/a/9"]);
        assert_eq!(
            refusal_code(&mut night, forge(&note).bytes()),
            "wrong_election"
        );
    }

    /// The same text with another signature is answered with the existing leaf, for any signer.
    #[test]
    fn a_known_text_is_its_leaf_with_any_signature() {
        let (election, mut night) = night();
        let note = election.report("a", "P-1", &[50, 30, 20]);
        let recorded = night.apply(&note_command(&note));
        let stranger = election.key("P-1/a/9").sign(note.text());
        let resigned = SignedNote::assemble(note.text(), vec![stranger]).unwrap();
        let outcome = night.apply(&note_command(&resigned));
        assert_eq!(outcome.name(), "already_recorded");
        assert_eq!(outcome.leaf(), recorded.leaf());
        assert_eq!(outcome.head(), recorded.head());
    }

    #[test]
    fn a_surplus_bad_signature_refuses_the_note_and_its_text_may_be_signed_anew() {
        let (election, mut night) = night();
        let mut submission = election.submission("a", "P-1", &[50, 30, 20]);
        submission.channel = Some(Channel::Paper);
        submission.figures.evidence = vec![photograph()];
        let leaf: Leaf = submission.into();
        let note = election.sign(&leaf, &["operator1", "operator2", "operator3"]);
        let bytes = String::from_utf8(note.bytes().to_vec()).unwrap();
        let (rest, last) = bytes.trim_end().rsplit_once('\n').unwrap();
        let mut forged = SignatureLine::parse(last).unwrap();
        forged.body[10] ^= 1;
        let forged = format!("{rest}\n{forged}\n");
        assert_eq!(refusal_code(&mut night, forged.as_bytes()), "bad_signature");
        let signed_again = election.sign(&leaf, &["operator1", "operator2"]);
        assert_eq!(night.apply(&note_command(&signed_again)).name(), "recorded");
    }

    /// Two signers may use the same id. One signer may not use an id again, not even for another unit.
    #[test]
    fn an_id_is_used_once_by_a_signer() {
        let (election, mut night) = night();
        let first = election.report("same", "P-1", &[50, 30, 20]);
        let other = election.report("same", "P-2", &[10, 20, 30]);
        assert_eq!(night.apply(&note_command(&first)).name(), "recorded");
        assert_eq!(night.apply(&note_command(&other)).name(), "recorded");
        let by_operators = |unit: &str| {
            let mut submission = election.submission("operators'", unit, &[5, 5]);
            submission.channel = Some(Channel::Photo);
            submission.figures.evidence = vec![photograph()];
            election.sign(&submission.into(), &["operator1", "operator2"])
        };
        assert_eq!(
            night.apply(&note_command(&by_operators("P-4"))).name(),
            "recorded"
        );
        assert_eq!(
            refusal_code(&mut night, by_operators("P-5").bytes()),
            "id_reuse"
        );
        // Two texts with one id mean that a key is shared or stolen, so the second is kept as evidence.
        let view = View::new(&night.state);
        assert_eq!(
            view.refusal_counts().unwrap(),
            [("id_reuse".to_string(), 1)]
        );
        assert_eq!(night.state.rows(ledger::Table::Refused).count(), 1);
    }

    #[test]
    fn nothing_is_recorded_before_the_first_manifest() {
        let election = Election::new("night");
        let mut night = CheckedNight::empty();
        let note = election.report("a", "P-1", &[50, 30, 20]);
        assert_eq!(refusal_code(&mut night, note.bytes()), "no_manifest");
        let Command { body: act, .. } = election.first_command();
        let ledger::CommandBody::Manifest { note, mut files } = act else {
            panic!("the first command is not a manifest");
        };
        assert_eq!(refusal_code(&mut night, &note), "missing_file");
        files.pop();
        let command = Command::manifest(UnixMillis::new(5), note, files);
        assert_eq!(refusal(night.apply(&command)).code(), "missing_file");
        assert_eq!(View::new(&night.state).tree_size().unwrap().get(), 0);
        assert_eq!(night.apply(&election.first_command()).name(), "applied");
        assert_eq!(
            night.apply(&election.first_command()).name(),
            "already_recorded"
        );
    }

    #[test]
    fn a_manifest_needs_its_authority_and_must_follow() {
        let (election, mut night) = night();
        let mut second = election.manifest.clone();
        second.version = 2;
        second.header.genesis = Some(election.genesis());
        second.previous_hash = Some(election.genesis());
        second.header.id = crate::common::election::note_id("second");
        let refusal_for =
            |night: &mut CheckedNight, manifest: &receipt::Manifest, signers: &[&str]| {
                refusal(night.apply(&election.manifest_command(manifest, signers))).code()
            };
        assert_eq!(refusal_for(&mut night, &second, &["A1"]), "too_few_signers");
        assert_eq!(
            refusal_for(&mut night, &second, &["A1", "A4"]),
            "unknown_key"
        );

        let with_change = |change: &dyn Fn(&mut receipt::Manifest)| {
            let mut manifest = second.clone();
            change(&mut manifest);
            manifest
        };
        for wrong in [
            with_change(&|manifest| manifest.version = 3),
            with_change(&|manifest| manifest.previous_hash = Some(tlog::sha256(b"another"))),
            with_change(&|manifest| manifest.kind = receipt::ElectionKind::Live),
            with_change(&|manifest| manifest.roster = manifest.roll),
            with_change(&|manifest| manifest.rules_hash = manifest.roll.hash),
            with_change(&|manifest| manifest.roll.count += 1),
            with_change(&|manifest| manifest.receipt_policy_hash = manifest.final_policy_hash),
            with_change(&|manifest| manifest.final_policy_hash = manifest.receipt_policy_hash),
            with_change(&|manifest| {
                let mut line = node_line(&manifest.origin, 5);
                line.ordinal = 3;
                manifest.nodes[2] = line;
            }),
        ] {
            assert_eq!(
                refusal_for(&mut night, &wrong, &["A1", "A3"]),
                "bad_manifest"
            );
        }
        let missing = with_change(&|manifest| manifest.roll.hash = tlog::sha256(b"not sent"));
        assert_eq!(
            refusal_for(&mut night, &missing, &["A1", "A2"]),
            "missing_file"
        );
        let successor =
            with_change(&|manifest| manifest.takes_effect = VersionStart::OnceActivated);
        assert_eq!(
            refusal_for(&mut night, &successor, &["A1", "A2"]),
            "not_activated"
        );
        let outcome = night.apply(&election.manifest_command(&second, &["A2", "A3"]));
        assert_eq!(outcome.name(), "applied");
    }

    /// Every outcome of a note about a unit contains the unit's head.
    #[test]
    fn every_answer_about_a_unit_carries_its_head() {
        let (election, mut night) = night();
        let attest = |id: &str, unit: &str| {
            let leaf = Leaf::Attest(Box::new(Attest {
                header: election.header(id),
                unit: UnitId::parse(unit).unwrap(),
                channel: Channel::Photo,
                figures: election
                    .submission(id, unit, &[50, 30, 20])
                    .figures
                    .to_attested(),
            }));
            note_command(&election.sign(&leaf, &["operator1"]))
        };
        let report = election.report("a", "P-1", &[50, 30, 20]);
        let head = night.apply(&note_command(&report)).head();
        assert!(head.is_some());
        assert_eq!(night.apply(&attest("b", "P-1")).head(), head);
        assert_eq!(night.apply(&attest("b", "P-1")).head(), head);
        assert_eq!(night.apply(&attest("c", "P-2")).head(), None);
        let enrol = Leaf::Enrol(Enrol {
            header: election.header("d"),
            purpose: KeyPurpose::Slot {
                unit: UnitId::parse("P-1").unwrap(),
                slot: Slot::A,
            },
            key: election.key("P-1/a/2").verifier().clone(),
            replaces: None,
            reason: StatedReason::parse("the phone was lost").unwrap(),
        });
        let enrol = election.sign(&enrol, &["registrar1", "registrar2"]);
        assert_eq!(night.apply(&note_command(&enrol)).head(), head);
        let mut reused = election.submission("a", "P-1", &[50, 30, 21]);
        reused.seq = 2;
        let reused = election.sign(&reused.into(), &["P-1/a"]);
        let refused = night.apply(&note_command(&reused));
        assert_eq!((refused.name(), refused.head()), ("refused", head));
    }

    /// Refused notes are kept and counted if they are authentic.
    #[test]
    fn refused_authentic_notes_are_counted_by_reason() {
        let (election, mut night) = night();
        let note = election.report("a", "P-1", &[50, 30, 20]);
        assert_eq!(night.apply(&note_command(&note)).name(), "recorded");
        for attempt in 0..40_u64 {
            let mut next_attempt = election.submission(&format!("{attempt}"), "P-2", &[1]);
            next_attempt.voucher = Some(voucher(9));
            let note = election.sign(&next_attempt.into(), &["P-2/a"]);
            assert_eq!(refusal_code(&mut night, note.bytes()), "voucher_unknown");
            assert_eq!(
                refusal_code(&mut night, forge(&note).bytes()),
                "bad_signature"
            );
        }
        let view = View::new(&night.state);
        assert_eq!(
            view.refusal_counts().unwrap(),
            [("voucher_unknown".to_string(), 40)]
        );
        let refusal_rows = night.state.rows(ledger::Table::Refused).count();
        assert_eq!(
            u64::try_from(refusal_rows).unwrap(),
            ledger::KEPT_REFUSALS_PER_KEY
        );
    }

    /// The note with an invalid first signature.
    fn forge(note: &SignedNote) -> SignedNote {
        let mut lines = note.signatures().to_vec();
        lines[0].body[20] ^= 1;
        SignedNote::assemble(note.text(), lines).unwrap()
    }

    #[test]
    fn cards_of_publishers_close_the_night_but_do_not_certify() {
        let cards = ["person/1/x", "person/2/x"];
        let mut night = TimedNight::new(receipt::ElectionKind::Live, 5);
        for card in cards {
            let key = night.election.key(card).verifier().clone();
            let lines = format!("role publisher\nvkey {key}\nreason test");
            night.act("enrol", &lines, &["registrar1", "registrar2"]);
        }
        assert_eq!(night.act("close", "reason test", &cards), "applied");
        let totals = night.view().newest_totals().unwrap().unwrap();
        let reason = format!("reason {}", totals.reason());
        assert_eq!(night.act("close", &reason, &cards), "key_files_only");
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        /// Random bytes are refused without a panic.
        #[test]
        fn bytes_that_nobody_signed_are_refused(bytes in prop::collection::vec(any::<u8>(), 0..600)) {
            let (_, mut night) = night();
            let outcome = night.apply_unchecked(&Command::note(UnixMillis::new(1), bytes));
            prop_assert_eq!(outcome.name(), "refused");
        }

        /// A signed report with two swapped lines is refused.
        #[test]
        fn a_note_with_its_lines_moved_is_refused(from in 0_usize..40, to in 0_usize..40) {
            let (election, mut night) = night();
            let note = election.report("a", "P-1", &[50, 30, 20]);
            let text = String::from_utf8(note.bytes().to_vec()).unwrap();
            let mut lines: Vec<&str> = text.lines().collect();
            let (from, to) = (from % lines.len(), to % lines.len());
            lines.swap(from, to);
            let moved = format!("{}\n", lines.join("\n"));
            prop_assume!(moved != text);
            let outcome = night.apply_unchecked(&Command::note(UnixMillis::new(1), moved));
            prop_assert_eq!(outcome.name(), "refused");
        }
    }
}
