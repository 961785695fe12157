//! Responses that are encoded once for all callers. The encoded results with every unit have several megabytes, and
//! thousands of clients may request them at the same time.

use std::marker::PhantomData;

use bytes::{BufMut, Bytes};
use prost::Message;
use proto::v1::ResultsSnapshot;
use tonic::Status;
use tonic::codec::{Codec, EncodeBuf, Encoder};
use tonic_prost::ProstCodec;

/// The results in two parts: the encoded part that is the same for everyone, and the fields for this caller. Protobuf
/// fields have no order, so the two parts can simply be concatenated.
#[derive(Debug, Clone)]
pub(super) struct SharedAnswer {
    pub(super) common: Bytes,
    pub(super) per_caller: ResultsSnapshot,
}

/// Decodes requests of type `R`, and encodes responses in two parts.
#[derive(Debug, Default)]
pub(super) struct SharedCodec<R>(PhantomData<R>);

impl<R: Message + Default + 'static> Codec for SharedCodec<R> {
    type Encode = SharedAnswer;
    type Decode = R;
    type Encoder = SharedEncoder;
    type Decoder = <ProstCodec<ResultsSnapshot, R> as Codec>::Decoder;

    fn encoder(&mut self) -> SharedEncoder {
        SharedEncoder
    }

    fn decoder(&mut self) -> Self::Decoder {
        ProstCodec::<ResultsSnapshot, R>::default().decoder()
    }
}

#[derive(Debug)]
pub(super) struct SharedEncoder;

impl Encoder for SharedEncoder {
    type Item = SharedAnswer;
    type Error = Status;

    fn encode(&mut self, answer: SharedAnswer, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put(answer.common);
        let written = answer.per_caller.encode(buffer);
        written.map_err(|error| Status::internal(error.to_string()))
    }
}
