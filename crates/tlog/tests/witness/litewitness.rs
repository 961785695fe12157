//! The requests with which `torchwood` tests its `litewitness`: the log of another implementation,
//! and the answers that a witness must give.

use std::path::{Path, PathBuf};

use serde_json::Value;
use tlog::witness::{AddCheckpoint, Decline, LastSeen, RequestError, Witness};
use tlog::{Algorithm, CheckpointError, KeyName, NoteError, Origin, VerifierKey};

/// The vectors next to the checkout, or below `TALLY_SHARED`.
fn vectors() -> Value {
    let default_folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared");
    let shared = std::env::var_os("TALLY_SHARED").map_or(default_folder, PathBuf::from);
    let file = shared.join("data/vectors/tlog_witness_litewitness.json");
    assert!(file.is_file(), "no `{}`: set TALLY_SHARED", file.display());
    serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap()
}

/// Sends nine requests in a row to one witness that keeps its state. The vectors are from 2025;
/// since then, the status for an unknown log has become 404. Where the second request's signature
/// is wrong there, its base64 is already refused here, because it is not canonical.
#[test]
#[ignore = "needs the shared data"]
fn nine_requests_of_another_log_are_answered_as_there() {
    let file = vectors();
    let origin =
        "sigsum.org/v1/tree/4d6d8825a6bb689d459628312889dfbb0bcd41b5211d9e1ce768b0ff0309e562";
    let public = tlog::Hash::from_hex(file["log_public_key_hex"].as_str().unwrap()).unwrap();
    let name = KeyName::parse(origin).unwrap();
    let log = VerifierKey::new(name, Algorithm::Ed25519, public.as_bytes()).unwrap();
    let witness = Witness::new(Origin::parse(origin).unwrap(), vec![log], vec![], 0).unwrap();

    let mut last: Option<LastSeen> = None;
    let mut answers = vec![];
    for step in file["steps"].as_array().unwrap() {
        let body = step["request_body"].as_str().unwrap().as_bytes();
        let request = match AddCheckpoint::parse(body) {
            Ok(request) => request,
            Err(error) => {
                let expected =
                    RequestError::Checkpoint(CheckpointError::Note(NoteError::Malformed {
                        line: 5,
                        what: "a signature is canonical base64",
                    }));
                assert_eq!(error, expected);
                answers.push(400);
                continue;
            }
        };
        assert_eq!(request.to_bytes(), body);
        match witness.decide_cosigning(last.as_ref(), &request) {
            Ok(()) => {
                let head = request.checkpoint.checkpoint();
                last = Some(LastSeen {
                    size: head.size,
                    root: head.root,
                });
                answers.push(200);
            }
            Err(decline) => {
                if let Decline::WrongOldSize { seen } = decline {
                    assert_eq!(Some(seen), last.map(|last| last.size));
                }
                answers.push(decline.status());
            }
        }
    }
    assert_eq!(answers, [200, 400, 404, 422, 422, 200, 409, 200, 409]);
}
