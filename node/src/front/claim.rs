//! The identity that a call to headquarters claims: a session, a card, or the name of an active key. The claim decides
//! which limits apply to the call. Whether it is true is checked later.

use axum::body::Bytes;
use axum::http::{HeaderMap, header};
use headquarters::{
    DeskRequest, Headquarters, NewSession, SecretHash, SignInWith, parse_signed_text,
};
use ledger::{Fault, Tables, View};
use receipt::VoucherCode;
use serde::Deserialize;
use tlog::{SignatureLine, SignedNote, b64};

use super::Claim;
use super::problem::Problem;

/// The claim of a call, if the state contains the session, card or key.
pub(crate) fn desk_claim<T: Tables>(
    tables: &T,
    headers: &HeaderMap,
    body: &[u8],
) -> Result<Claim, Fault> {
    let hq = Headquarters::new(tables, 0);
    if let Some(session) = session_hash(headers)
        && hq.signed_in_person(&session)?.is_some()
    {
        return Ok(Claim::DeskSecret);
    }
    if let Some(signed_request) = signed_request(headers) {
        return signer_claim(tables, signed_request.as_bytes());
    }
    let Ok(request) = serde_json::from_slice::<DeskRequest>(body) else {
        return Ok(Claim::Nothing);
    };
    match request {
        DeskRequest::SignIn { card, .. } => {
            let card = VoucherCode::parse(&card).ok();
            let card = card.map(|card| SecretHash::of_card(&card.to_string()));
            match card {
                Some(card) if hq.knows_card(&card)? => Ok(Claim::DeskSecret),
                Some(_) | None => Ok(Claim::Nothing),
            }
        }
        DeskRequest::ProvenSignIn { card, .. } if hq.knows_card(&card)? => Ok(Claim::DeskSecret),
        DeskRequest::ProvenSignIn { note, .. } => card_claim(&hq, &note),
        DeskRequest::Staff { note }
        | DeskRequest::RestoreStaff { note, .. }
        | DeskRequest::Forget { note }
        | DeskRequest::Scan { note }
        | DeskRequest::Chairs { note }
        | DeskRequest::Chair { note } => signer_claim(tables, note.as_bytes()),
        DeskRequest::Card { key, card } if hq.card_holder(Some(&key), &card)?.is_some() => {
            Ok(Claim::DeskSecret)
        }
        DeskRequest::Knock { .. }
        | DeskRequest::Card { .. }
        | DeskRequest::Challenge { .. }
        | DeskRequest::AddKey(_)
        | DeskRequest::Touch { .. }
        | DeskRequest::ProvenTouch { .. }
        | DeskRequest::ProvenAct { .. }
        | DeskRequest::FindCode { .. }
        | DeskRequest::Act(_) => Ok(Claim::Nothing),
    }
}

/// The key of a card that a person signs in with, if a registrar has listed it.
fn card_claim<T: Tables>(hq: &Headquarters<'_, T>, note: &str) -> Result<Claim, Fault> {
    let Ok(note) = SignedNote::parse(note.as_bytes()) else {
        return Ok(Claim::Nothing);
    };
    let method = parse_signed_text::<NewSession>(note.text()).map(|new| new.with);
    match (method, note.signatures().first()) {
        (Some(SignInWith::Card { key, .. }), Some(line)) if hq.knows_card_key(&key)? => {
            Ok(Claim::Key(line.id))
        }
        _ => Ok(Claim::Nothing),
    }
}

/// The key that a note names first, if that key is active.
pub(crate) fn signer_claim<T: Tables>(tables: &T, note: &[u8]) -> Result<Claim, Fault> {
    match SignatureLine::first_of(note) {
        Some(line) if View::new(tables).is_key_in_force(&line)? => Ok(Claim::Key(line.id)),
        Some(_) | None => Ok(Claim::Nothing),
    }
}

pub(crate) const JSON: &str = "application/json";

pub(crate) fn session_hash(headers: &HeaderMap) -> Option<SecretHash> {
    let value = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    let session = value.strip_prefix("Bearer ")?.trim();
    Some(SecretHash::of_session(session))
}

/// The signed request of a chair's page: the header `authorization: Note` with the note in base64.
pub(crate) fn signed_request(headers: &HeaderMap) -> Option<String> {
    let value = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    let note = b64::decode(value.strip_prefix("Note ")?.trim())?;
    String::from_utf8(note).ok()
}

/// The note in a request: the body itself, or the text in a JSON body.
pub(crate) fn submitted_note(headers: &HeaderMap, body: Bytes) -> Result<Bytes, Problem> {
    if is_json(headers) {
        note_from_json(&body)
    } else {
        Ok(body)
    }
}

/// A note in JSON, for programs that can only send JSON.
#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(crate) struct NoteJson {
    note: String,
}

fn note_from_json(body: &[u8]) -> Result<Bytes, Problem> {
    let wrapped: NoteJson = serde_json::from_slice(body).map_err(|error| {
        Problem::invalid(format!(
            "send the note itself, or JSON {{\"note\": \"…\"}}: {error}"
        ))
    })?;
    Ok(wrapped.note.into())
}

fn is_json(headers: &HeaderMap) -> bool {
    let content_type = headers.get(header::CONTENT_TYPE);
    content_type.is_some_and(|value| value.to_str().is_ok_and(|text| media_type(text) == JSON))
}

/// A media type without its parameters.
pub(crate) fn media_type(text: &str) -> String {
    let kind = text.split(';').next().unwrap_or_default();
    kind.trim().to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use axum::http::StatusCode;
    use axum::response::IntoResponse as _;

    use super::*;

    #[test]
    fn a_note_in_json_is_taken_out_unchanged_and_nothing_else_is_taken() {
        let note = "precinct-tally/submission/v1\n\n— a b\n";
        let body = serde_json::json!({ "note": note }).to_string();
        assert_eq!(note_from_json(body.as_bytes()).unwrap(), note.as_bytes());
        for body in [
            "",
            "{}",
            "\"note\"",
            "{\"note\":1}",
            "{\"note\":\"\",\"a\":1}",
        ] {
            let answer = note_from_json(body.as_bytes()).unwrap_err().into_response();
            assert_eq!(answer.status(), StatusCode::BAD_REQUEST, "{body}");
        }
    }

    #[test]
    fn a_body_is_json_by_its_content_type_alone() {
        for (kind, expected) in [
            ("application/json", true),
            ("application/json;charset=utf-8", true),
            ("text/plain", false),
            ("application/x-www-form-urlencoded", false),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(header::CONTENT_TYPE, kind.parse().unwrap());
            assert_eq!(is_json(&headers), expected, "{kind}");
        }
        assert!(!is_json(&HeaderMap::new()));
    }
}
