//! Conversions between wire types and domain types; no other module converts them. Signed data passes through as bytes
//! and is parsed by the crate that owns its format.

pub mod answer;
pub mod bundle;
pub mod words;

use prost::Message as _;
use prost::bytes::Bytes;

use crate::v1::SubmitRequest;

/// Reads the note from the body of a gRPC call to `Submit`, for code that runs before the service decodes the call. The
/// body is one gRPC frame: a flag for compression, the length in four bytes, and the message. `None` if it is
/// compressed or malformed.
pub fn submitted_note(body: &Bytes) -> Option<Bytes> {
    const HEADER_LEN: usize = 5;
    if body.len() < HEADER_LEN || body.first() != Some(&0) {
        return None;
    }
    let request = SubmitRequest::decode(body.slice(HEADER_LEN..)).ok()?;
    Some(request.note)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_note_of_a_call_is_found_in_its_frame() {
        let request = SubmitRequest {
            note: Bytes::from_static(b"a note"),
            wait_ms: 7,
        };
        let message = request.encode_to_vec();
        let framed = |compressed: u8| {
            let length = u32::try_from(message.len()).unwrap().to_be_bytes();
            Bytes::from([&[compressed], length.as_slice(), &message].concat())
        };
        assert_eq!(submitted_note(&framed(0)).unwrap(), "a note");
        assert_eq!(submitted_note(&framed(1)), None);
        assert_eq!(submitted_note(&Bytes::from_static(&[0; 4])), None);
        assert_eq!(
            submitted_note(&Bytes::from_static(&[0, 0, 0, 0, 1, 255])),
            None
        );
    }
}
