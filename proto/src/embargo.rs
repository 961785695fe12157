//! The refusal of a read under an embargo. HTTP headers and gRPC metadata carry the same fields.

use std::fmt;

use caucus::LocalTime;
use tlog::{Hash, LeafIndex, UnixSeconds, b64, parse_decimal};
use tonic::codegen::http::{HeaderMap, HeaderName, HeaderValue};
use tonic::metadata::MetadataMap;
use tonic::{Code, Status};

/// The headers of a notice, in the order of its fields.
pub const HEADERS: [&str; 5] = [
    "tally-embargo",
    "tally-election",
    "tally-genesis",
    "tally-time",
    "tally-leaf-index",
];

/// The value of `tally-embargo` if no release is planned.
const NO_TIME: &str = "unplanned";

/// How the sentence of a notice begins.
pub const NOTICE_PREFIX: &str = "embargoed: ";

/// Tells a caller when the figures are expected, and all that a [`receipt::ReadRequest`] needs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EmbargoNotice {
    /// When the figures are expected, if that is known.
    pub figures_expected_at: Option<LocalTime>,
    pub election: String,
    /// The hash of its first manifest.
    pub genesis: Hash,
    /// The node's clock. Those of phones are often wrong.
    pub node_time: UnixSeconds,
    /// The leaf whose receipt was requested.
    pub requested_leaf: Option<LeafIndex>,
}

impl EmbargoNotice {
    pub fn from_headers(headers: &HeaderMap) -> Option<Self> {
        let [expected, election, genesis, time, leaf] =
            HEADERS.map(|name| headers.get(name)?.to_str().ok());
        Some(Self {
            figures_expected_at: LocalTime::parse(expected?),
            election: election?.to_owned(),
            genesis: b64::decode_hash(genesis?)?,
            node_time: UnixSeconds::new(parse_decimal(time?)?),
            requested_leaf: leaf.and_then(parse_decimal).map(LeafIndex::new),
        })
    }

    pub fn to_headers(&self) -> HeaderMap {
        let expected = self.figures_expected_at.as_ref();
        let values = [
            Some(expected.map_or_else(|| NO_TIME.to_owned(), ToString::to_string)),
            Some(self.election.clone()),
            Some(b64::encode_hash(&self.genesis)),
            Some(self.node_time.to_string()),
            self.requested_leaf.map(|leaf| leaf.get().to_string()),
        ];
        let pairs = HEADERS.map(HeaderName::from_static).into_iter().zip(values);
        pairs
            .filter_map(|(name, value)| Some((name, HeaderValue::try_from(value?).ok()?)))
            .collect()
    }

    /// The notice as the status of a gRPC call.
    pub fn to_status(&self) -> Status {
        let metadata = MetadataMap::from_headers(self.to_headers());
        Status::with_metadata(Code::PermissionDenied, self.to_string(), metadata)
    }
}

impl fmt::Display for EmbargoNotice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(NOTICE_PREFIX)?;
        if let Some(leaf) = self.requested_leaf {
            write!(f, "the node has this entry, as leaf {}; ", leaf.get())?;
        }
        match &self.figures_expected_at {
            Some(time) => write!(f, "the release of the figures is planned for {time}"),
            None => f.write_str("these figures are not published"),
        }
    }
}
