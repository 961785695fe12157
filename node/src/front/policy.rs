//! The admission rules for each kind of call, and the table of gRPC methods. A test fails if a method has no row. The
//! rules for HTTP routes are next to their handlers (`http/routes.rs`).

use std::collections::BTreeMap;
use std::time::Duration;

/// How a call is treated, from its headers to the last byte of its response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the independent columns of a table"
)]
pub(crate) struct CallPolicy {
    /// The class whose permits the call uses.
    pub(crate) class: Class,
    pub(crate) request_body: RequestBody,
    /// How long the response may take to begin after the request has arrived.
    pub(crate) response_timeout: Option<Duration>,
    /// How long the call may take from its headers to the last byte of its response.
    pub(crate) total_timeout: Option<Duration>,
    /// Whether the call can be answered only after the node has its election.
    pub(crate) needs_election: bool,
    /// Whether it adds to the log. Such calls are rejected while the node accepts no notes.
    pub(crate) writes_to_log: bool,
    /// Whether pages of every web site may show the response. It is then public and does not depend on the caller.
    pub(crate) allows_any_origin: bool,
    /// Which figures its response can contain. Only an embargo makes a difference of it.
    pub(crate) disclosure: Disclosure,
    /// Whether a node that may be behind lets the call in although it can show figures.
    pub(super) is_admitted_if_behind: bool,
    /// Whether senders of lost notes need the call, so that a recovered node lets it in before these are back.
    pub(super) is_needed_for_refill: bool,
}

/// The figures that a response can contain. `tests/cluster/embargo/decisions.txt` lists this for every call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Disclosure {
    /// None, except those that the caller has sent, and the work of a desk that has signed in.
    NoFigures,
    /// Published figures. The handler checks requests for more.
    Released,
    /// Published figures in a file. An embargo without `level 5` keeps them closed.
    Files,
    /// Those of one unit or leaf. The handler checks whether the caller may read it.
    OneUnit,
    /// Any. Every policy starts with this, so that a new call is closed until its row says otherwise.
    Figures,
}

pub(crate) type RoutePolicies = BTreeMap<&'static str, CallPolicy>;

/// Classes of calls. Calls of one class share their permits, and no class can use another's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Class {
    /// A signed note. Notes that name active keys and notes of strangers have separate permits.
    Submission(NoteTransport),
    /// A page or a part of one that is embedded in this program.
    Page,
    /// Requests of a chair's page before and after a report, and data for checking a receipt.
    ChairRead,
    /// Public data: results, entries, proofs.
    PublicRead,
    ResultsStream,
    /// Requests of people at headquarters, and chairs' requests to them.
    Desk,
    /// A part of a photograph that has been announced.
    Photograph,
    /// Sends manifests, which are large and need a check for every key.
    Manifest,
    Order,
    /// Starts a cluster. This happens once and may take any time.
    Founding,
    /// Health and reflection.
    Probe,
    /// All requests on the operations port.
    Operations,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NoteTransport {
    Grpc,
    /// As the body of an HTTP request, or in JSON.
    Http,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestBody {
    /// At most this many bytes. The call takes its permit after all of them have arrived.
    UpToBytes(usize),
    /// A stream, which the service reads.
    Stream,
}

/// The largest request of most kinds. It has room for a note of 8,192 bytes with its frame.
pub(crate) const SMALL_BODY_BYTES: usize = 16 * 1024;

/// The largest part of a photograph. It is so small that a bad network loses little with one part.
pub(crate) const IMAGE_PART_BYTES: usize = 64 * 1024;

/// The largest request: a manifest with roster and roll, as large as the largest command, and its frame.
pub(crate) const LARGE_BODY_BYTES: usize = replica::codec::MAX_COMMAND_BYTES.saturating_add(1024);

pub(crate) const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(20);

/// How long a response may take to begin. This is longer than the longest wait for a receipt.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// The same for a change of members, which waits for a majority and for the previous change.
const ORDER_TIMEOUT: Duration = Duration::from_secs(45);

/// The same for a file that the node must first write. The client waits as long.
const FILE_TIMEOUT: Duration = Duration::from_mins(5);

/// How long a slow client may take to read the response.
const TOTAL_TIMEOUT: Duration = Duration::from_mins(1);

const READ: CallPolicy = CallPolicy {
    class: Class::PublicRead,
    request_body: RequestBody::UpToBytes(SMALL_BODY_BYTES),
    response_timeout: Some(RESPONSE_TIMEOUT),
    total_timeout: Some(TOTAL_TIMEOUT),
    needs_election: false,
    writes_to_log: false,
    allows_any_origin: false,
    disclosure: Disclosure::Figures,
    is_admitted_if_behind: false,
    is_needed_for_refill: false,
};

const RESULTS: CallPolicy = CallPolicy {
    needs_election: true,
    ..READ
};

/// Requests that chairs need while many people read results.
pub(crate) const CHAIR_READ: CallPolicy = CallPolicy {
    class: Class::ChairRead,
    allows_any_origin: true,
    ..READ
};

/// A receipt is as true on a node that is behind, and a chair must get it from any node.
pub(crate) const RECEIPT: CallPolicy = CallPolicy {
    is_admitted_if_behind: true,
    ..CHAIR_READ.one_unit().needed_for_refill()
};

/// A method whose request has the field `local`. Without it, the service asks a majority for each call.
const CONFIRMED_BY_SERVICE: CallPolicy = CallPolicy {
    is_admitted_if_behind: true,
    ..RESULTS
};

const RESULTS_STREAM: CallPolicy = CallPolicy {
    class: Class::ResultsStream,
    total_timeout: None,
    ..RESULTS
};

/// Data that people at headquarters read.
pub(crate) const DESK: CallPolicy = CallPolicy {
    class: Class::Desk,
    ..RESULTS
};

pub(crate) const DESK_WRITE: CallPolicy = CallPolicy {
    writes_to_log: true,
    ..DESK
};

const NOTE: CallPolicy = CallPolicy {
    class: Class::Submission(NoteTransport::Grpc),
    writes_to_log: true,
    ..RESULTS
};

const MANIFESTS: CallPolicy = CallPolicy {
    class: Class::Manifest,
    request_body: RequestBody::UpToBytes(LARGE_BODY_BYTES),
    response_timeout: Some(ORDER_TIMEOUT),
    ..READ
};

const ORDER: CallPolicy = CallPolicy {
    class: Class::Order,
    response_timeout: Some(ORDER_TIMEOUT),
    ..READ
};

const FOUNDING: CallPolicy = CallPolicy {
    class: Class::Founding,
    request_body: RequestBody::UpToBytes(LARGE_BODY_BYTES),
    response_timeout: None,
    total_timeout: None,
    ..READ
};

pub(crate) const PROBE: CallPolicy = CallPolicy {
    class: Class::Probe,
    ..READ
};

/// The log and its files over HTTP.
pub(crate) const PUBLIC_LOG: CallPolicy = CallPolicy {
    allows_any_origin: true,
    ..READ
};

/// Results, which exist only with an election.
pub(crate) const PUBLIC_RESULTS: CallPolicy = CallPolicy {
    needs_election: true,
    ..PUBLIC_LOG
};

/// A page or a part of one. It is available even if the node has no election.
pub(crate) const PAGE: CallPolicy = CallPolicy {
    class: Class::Page,
    ..READ
};

/// Streams of results for programs and for pages of other web sites.
pub(crate) const EVENT_STREAM: CallPolicy = CallPolicy {
    allows_any_origin: true,
    ..RESULTS_STREAM
};

/// Data that a chair's page needs to fill in a sheet.
pub(crate) const CHAIR_FORM: CallPolicy = CallPolicy {
    needs_election: true,
    ..CHAIR_READ
};

pub(crate) const PHOTOGRAPH: CallPolicy = CallPolicy {
    class: Class::Photograph,
    request_body: RequestBody::UpToBytes(IMAGE_PART_BYTES),
    ..DESK_WRITE
};

/// A note over HTTP. If the node that served a page is unreachable, the page sends its note to another node.
pub(crate) const POSTED_NOTE: CallPolicy = CallPolicy {
    class: Class::Submission(NoteTransport::Http),
    allows_any_origin: true,
    ..NOTE
};

pub(crate) const OPERATIONS: CallPolicy = CallPolicy {
    class: Class::Operations,
    ..READ.no_figures()
};

/// The rules for unknown paths, which get an error response.
pub(super) const UNKNOWN: CallPolicy = PROBE.no_figures();

pub(crate) const METHODS: [(&str, CallPolicy); 27] = [
    ("/tally.v1.Submissions/Submit", NOTE.no_figures()),
    ("/tally.v1.Receipts/GetReceipt", RECEIPT),
    (
        "/tally.v1.Results/GetResults",
        CONFIRMED_BY_SERVICE.published_only(),
    ),
    (
        "/tally.v1.Results/WatchResults",
        RESULTS_STREAM.published_only(),
    ),
    ("/tally.v1.Results/GetOutlook", CONFIRMED_BY_SERVICE),
    (
        "/tally.v1.Exports/GetExport",
        CONFIRMED_BY_SERVICE.published_files().writing_a_file(),
    ),
    ("/tally.v1.Exports/GetFeed", RESULTS.published_files()),
    ("/tally.v1.Canvass/GetCanvass", CONFIRMED_BY_SERVICE),
    (
        "/tally.v1.Effects/GetEffect",
        RESULTS.published_only().needed_for_refill(),
    ),
    (
        "/tally.v1.Trace/GetUnit",
        CONFIRMED_BY_SERVICE.one_unit().needed_for_refill(),
    ),
    ("/tally.v1.Transparency/GetCheckpoint", READ.no_figures()),
    (
        "/tally.v1.Transparency/GetEntries",
        READ.needed_for_refill(),
    ),
    (
        "/tally.v1.Transparency/GetInclusionProof",
        READ.no_figures(),
    ),
    (
        "/tally.v1.Transparency/GetConsistencyProof",
        READ.no_figures(),
    ),
    ("/tally.v1.Status/GetStatus", CHAIR_READ.no_figures()),
    ("/tally.v1.Activity/GetActivity", CHAIR_READ.no_figures()),
    ("/tally.v1.Election/GetBundle", CHAIR_READ.no_figures()),
    ("/tally.v1.Election/Admit", MANIFESTS.no_figures()),
    ("/tally.v1.Election/Init", FOUNDING.no_figures()),
    (
        "/tally.v1.Election/Recover",
        CallPolicy {
            request_body: RequestBody::Stream,
            ..FOUNDING.no_figures()
        },
    ),
    ("/tally.v1.Election/Retire", MANIFESTS.no_figures()),
    ("/tally.v1.Cluster/Obey", ORDER.no_figures()),
    ("/tally.v1.Cluster/Join", MANIFESTS.no_figures()),
    (
        "/tally.v1.Cluster/Succeed",
        CallPolicy {
            writes_to_log: true,
            ..MANIFESTS.no_figures()
        },
    ),
    ("/grpc.health.v1.Health/Check", PROBE.no_figures()),
    (
        "/grpc.health.v1.Health/Watch",
        CallPolicy {
            total_timeout: None,
            ..PROBE.no_figures()
        },
    ),
    (
        "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
        CallPolicy {
            request_body: RequestBody::Stream,
            total_timeout: None,
            ..PROBE.no_figures()
        },
    ),
];

impl CallPolicy {
    pub(crate) const fn no_figures(self) -> Self {
        self.disclosing(Disclosure::NoFigures)
    }

    pub(crate) const fn published_only(self) -> Self {
        self.disclosing(Disclosure::Released)
    }

    pub(crate) const fn published_files(self) -> Self {
        self.disclosing(Disclosure::Files)
    }

    pub(crate) const fn one_unit(self) -> Self {
        self.disclosing(Disclosure::OneUnit)
    }

    const fn disclosing(self, disclosure: Disclosure) -> Self {
        Self { disclosure, ..self }
    }

    pub(crate) const fn writing_a_file(mut self) -> Self {
        self.response_timeout = Some(FILE_TIMEOUT);
        self.total_timeout = Some(FILE_TIMEOUT.saturating_add(TOTAL_TIMEOUT));
        self
    }

    const fn needed_for_refill(mut self) -> Self {
        self.is_needed_for_refill = true;
        self
    }

    /// Whether a node that may be behind refuses the call. That is so for every new call that can show figures.
    pub(crate) fn needs_current_state(&self) -> bool {
        self.disclosure != Disclosure::NoFigures && !self.is_admitted_if_behind
    }

    pub(super) fn for_method(path: &str) -> Option<Self> {
        let mut rows = METHODS.iter();
        rows.find(|(row, _)| *row == path)
            .map(|(_, policy)| *policy)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use prost::Message as _;
    use prost_types::FileDescriptorSet;

    use super::*;

    /// All methods that this program describes and serves on the API's port.
    fn described_methods() -> BTreeSet<String> {
        let sets = [
            proto::FILE_DESCRIPTOR_SET,
            tonic_health::pb::FILE_DESCRIPTOR_SET,
            tonic_reflection::pb::v1::FILE_DESCRIPTOR_SET,
        ];
        let mut methods = BTreeSet::new();
        for set in sets {
            for file in FileDescriptorSet::decode(set).unwrap().file {
                let package = file.package().to_owned();
                for service in &file.service {
                    let path = |method: &prost_types::MethodDescriptorProto| {
                        format!("/{package}.{}/{}", service.name(), method.name())
                    };
                    methods.extend(service.method.iter().map(path));
                }
            }
        }
        methods
            .into_iter()
            .filter(|method| !method.starts_with("/tally.raft."))
            .collect()
    }

    #[test]
    fn every_method_has_a_row_and_every_row_a_method() {
        let rows: BTreeSet<String> = METHODS.iter().map(|(path, _)| (*path).to_owned()).collect();
        assert_eq!(rows, described_methods());
    }
}
