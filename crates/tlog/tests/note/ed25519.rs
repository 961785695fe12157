//! Tests the acceptance rule case by case. All nodes must agree on it, so these tests fail if a dependency or
//! a feature changes it.

use ed25519_dalek::{Signature, SigningKey, VerifyingKey};
use serde_json::Value;
use tlog::{Algorithm, KeyError, SignatureLine, VerifierKey};

use crate::fixtures::{hex, hex32, name, read_shared, signer, vectors};

/// Whether the rule accepts a signature. It does not check whether the key may be enrolled.
fn accepts(key: &str, message: &[u8], signature: &str) -> bool {
    let Ok(signature) = Signature::from_slice(&hex(signature)) else {
        return false;
    };
    VerifyingKey::from_bytes(&hex32(key))
        .is_ok_and(|key| key.verify_strict(message, &signature).is_ok())
}

/// Whether a note with this key and signature is accepted: the key may be enrolled, and the rule accepts the
/// signature.
fn note_accepts(key: &str, text: &str, signature: &str) -> Result<bool, KeyError> {
    let key = VerifierKey::new(name("vector"), Algorithm::Ed25519, &hex32(key))?;
    let line = SignatureLine {
        name: name("vector"),
        id: key.id(),
        body: hex(signature),
    };
    Ok(key.verifies(text, &line))
}

fn field<'a>(value: &'a Value, field: &str) -> &'a str {
    value[field].as_str().unwrap()
}

/// C2SP CCTV: all combinations of points of low order and encodings that are not canonical.
#[test]
#[ignore = "needs the shared data"]
fn of_914_edge_cases_the_43_that_every_implementation_accepts_are_accepted() {
    let cases = vectors("cctv_ed25519vectors.json");
    let cases = cases.as_array().unwrap();
    assert_eq!(cases.len(), 914);
    let mut accepted = 0;
    let mut enrolled = 0;
    let mut valid_notes = 0;
    for case in cases {
        let key = field(case, "key");
        let message = field(case, "msg");
        let signature = field(case, "sig");
        let harmless = case["flags"].as_array().is_none_or(|flags| {
            let known = ["low_order_component_A", "low_order_component_R"];
            flags
                .iter()
                .all(|flag| known.contains(&flag.as_str().unwrap()))
        });
        let accepts = accepts(key, message.as_bytes(), signature);
        assert_eq!(accepts, harmless, "case {}", case["number"]);
        accepted += usize::from(accepts);
        if let Ok(verified) = note_accepts(key, message, signature) {
            assert_eq!(verified, accepts, "case {}", case["number"]);
            enrolled += 1;
            valid_notes += usize::from(verified);
        }
    }
    assert_eq!((accepted, valid_notes), (43, 1));
    assert!(
        enrolled > valid_notes,
        "some signature of a sound key is refused"
    );
}

/// The table of "Taming the many EdDSAs": small and mixed order, S out of range, encodings. Cases 6 and 7
/// would become valid if the feature `legacy_compatibility` were enabled anywhere in the build.
#[test]
#[ignore = "needs the shared data"]
fn of_twelve_disputed_signatures_only_the_fourth_is_accepted() {
    let cases = vectors("speccheck_cases.json");
    let row: String = cases
        .as_array()
        .unwrap()
        .iter()
        .map(|case| {
            let message = hex(field(case, "message"));
            let accepted = accepts(field(case, "pub_key"), &message, field(case, "signature"));
            if accepted { 'V' } else { 'X' }
        })
        .collect();
    assert_eq!(row, "XXXVXXXXXXXX");
}

/// R is the identity and S is k times the secret scalar, so the equation is true. Only the holder of the key
/// can make such a signature. Verifiers disagree about it: a lenient one accepts it.
#[test]
fn a_signature_of_a_sound_key_with_r_of_small_order_is_refused() {
    let text = "first line\nsecond line\n";
    let s = "cb823e98f9cb2334bbfed0a92a99da0dd4bcff817204c4cf3bcd62caa0ed4804";
    let body = hex(&format!("01{}{s}", "00".repeat(31)));
    let key = signer("chair").verifier().clone();
    let lenient = VerifyingKey::from_bytes(key.public_bytes()).unwrap();
    let signature = Signature::from_slice(&body).unwrap();
    #[expect(clippy::disallowed_methods, reason = "shows what the one rule refuses")]
    let accepted = ed25519_dalek::Verifier::verify(&lenient, text.as_bytes(), &signature);
    assert!(accepted.is_ok());
    assert!(!key.verifies(
        text,
        &SignatureLine {
            name: name("chair"),
            id: key.id(),
            body
        }
    ));
}

#[test]
#[ignore = "needs the shared data"]
fn wycheproof_is_agreed_with_in_all_151_cases() {
    let file = vectors("wycheproof_ed25519_test.json");
    let mut cases = 0;
    for group in file["testGroups"].as_array().unwrap() {
        let key = field(&group["publicKey"], "pk");
        for case in group["tests"].as_array().unwrap() {
            let message = hex(field(case, "msg"));
            let signature = field(case, "sig");
            let valid = field(case, "result") == "valid";
            assert_eq!(
                accepts(key, &message, signature),
                valid,
                "case {}",
                case["tcId"]
            );
            if let Ok(text) = str::from_utf8(&message) {
                assert_eq!(
                    note_accepts(key, text, signature),
                    Ok(valid),
                    "case {}",
                    case["tcId"]
                );
            }
            cases += 1;
        }
    }
    assert_eq!(cases, 151);
}

/// Each line is secret and public key, public key, message, signature and message, in hex.
#[test]
#[ignore = "needs the shared data"]
fn the_first_128_reference_signatures_are_made_byte_for_byte_and_verify() {
    let file = read_shared("data/vectors/ed25519_sign_input_128.txt");
    let file = String::from_utf8(file).unwrap();
    assert_eq!(file.lines().count(), 128);
    for line in file.lines() {
        let fields: Vec<_> = line.split(':').collect();
        let (secret, _) = fields[0].split_at(64);
        let public = fields[1];
        let message = hex(fields[2]);
        let (signature, _) = fields[3].split_at(128);
        let signer = SigningKey::from_bytes(&hex32(secret));
        assert_eq!(signer.verifying_key().to_bytes(), hex32(public));
        let computed = ed25519_dalek::Signer::sign(&signer, &message);
        assert_eq!(computed.to_bytes().to_vec(), hex(signature));
        assert!(accepts(public, &message, signature));
    }
}
