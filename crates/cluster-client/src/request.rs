//! Everything that a node can be asked, each with the type of its answer. No other file makes a gRPC stub.

use proto::convert::words::NodeRole;
use proto::health::SELF_TEST_HEADER;
use proto::v1;
use receipt::leaf::Scope;
use tlog::Hash;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use tonic::{Code, Extensions, Streaming};

use crate::cause;

/// The largest message; a bundle with the roll of the largest contest fits.
const MAX_MESSAGE_BYTES: usize = 256 * 1024 * 1024;

/// The answer or the refusal of one node.
pub type CallResult<T> = Result<tonic::Response<T>, tonic::Status>;

/// What a request asks for. That decides its headers and how long a node may take.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    /// Nothing that an embargo covers.
    Public,
    /// Figures. Under an embargo the request is signed with the reading key.
    Figures,
    /// Figures that the node computes by trying an act, which may touch every precinct.
    Preview,
    /// Figures in a file that the node may have to write first.
    File,
}

pub trait Request: Sync {
    type Answer: Send;
    const SUBJECT: Subject;

    /// Calls one node, once.
    fn send(
        &self,
        channel: Channel,
        headers: MetadataMap,
    ) -> impl Future<Output = CallResult<Self::Answer>> + Send;
}

macro_rules! stub {
    ($module:ident::$client:ident, $channel:expr) => {
        v1::$module::$client::new($channel)
            .max_decoding_message_size(MAX_MESSAGE_BYTES)
            .max_encoding_message_size(MAX_MESSAGE_BYTES)
    };
}

/// The methods whose answer is used as it arrives.
macro_rules! requests {
    ($($subject:ident $request:ident => $module:ident::$client:ident.$method:ident -> $answer:ty;)*) => {$(
        impl Request for v1::$request {
            type Answer = $answer;
            const SUBJECT: Subject = Subject::$subject;

            async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<$answer> {
                stub!($module::$client, channel).$method(with_headers(Clone::clone(self), headers)).await
            }
        }
    )*};
}

requests! {
    Public GetActivityRequest => activity_client::ActivityClient.get_activity -> v1::NodeActivity;
    Public GetBundleRequest => election_client::ElectionClient.get_bundle -> v1::Bundle;
    Public GetCheckpointRequest => transparency_client::TransparencyClient.get_checkpoint -> v1::GetCheckpointResponse;
    Public GetConsistencyProofRequest => transparency_client::TransparencyClient.get_consistency_proof -> v1::ProofResponse;
    Public InitRequest => election_client::ElectionClient.init -> v1::InitResponse;
    Public JoinRequest => cluster_client::ClusterClient.join -> v1::JoinResponse;
    Public OrderRequest => cluster_client::ClusterClient.obey -> v1::OrderResponse;
    Public RetireRequest => election_client::ElectionClient.retire -> v1::RetireResponse;
    Public SubmitRequest => submissions_client::SubmissionsClient.submit -> v1::SubmitResponse;
    Public SucceedRequest => cluster_client::ClusterClient.succeed -> v1::SucceedResponse;
    Figures GetEntriesRequest => transparency_client::TransparencyClient.get_entries -> v1::GetEntriesResponse;
    Figures GetOutlookRequest => results_client::ResultsClient.get_outlook -> v1::Outlook;
    Figures GetReceiptRequest => receipts_client::ReceiptsClient.get_receipt -> v1::GetReceiptResponse;
    Figures GetResultsRequest => results_client::ResultsClient.get_results -> v1::ResultsSnapshot;
    Figures GetUnitRequest => trace_client::TraceClient.get_unit -> v1::UnitTrace;
    Figures WatchResultsRequest => results_client::ResultsClient.watch_results -> Streaming<v1::ResultsSnapshot>;
    File GetCanvassRequest => canvass_client::CanvassClient.get_canvass -> v1::CanvassDocument;
    File GetFeedRequest => exports_client::ExportsClient.get_feed -> v1::FeedPage;
}

fn with_headers<T>(message: T, headers: MetadataMap) -> tonic::Request<T> {
    tonic::Request::from_parts(headers, Extensions::default(), message)
}

/// The error of `parse` names the part of the answer that is missing or invalid. The call has then failed.
pub(crate) fn parse_answer<W, T>(
    response: tonic::Response<W>,
    parse: impl FnOnce(W) -> Result<T, &'static str>,
) -> CallResult<T> {
    let (headers, message, extensions) = response.into_parts();
    match parse(message) {
        Ok(answer) => Ok(tonic::Response::from_parts(headers, answer, extensions)),
        Err(part) => {
            let why = format!("it has no valid {part}");
            Err(tonic::Status::with_metadata(Code::DataLoss, why, headers))
        }
    }
}

impl Request for v1::GetEffectRequest {
    type Answer = v1::ActEffect;
    const SUBJECT: Subject = Subject::Preview;

    async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<Self::Answer> {
        let mut client = stub!(effects_client::EffectsClient, channel);
        let response = client.get_effect(with_headers(self.clone(), headers)).await;
        parse_answer(response?, check_effect)
    }
}

/// An empty effect would read as an act without warnings. An act that names no leaf could undo a later one.
fn check_effect(effect: v1::ActEffect) -> Result<v1::ActEffect, &'static str> {
    if effect.before.is_none() || effect.after.is_none() {
        return Err("state of the night");
    }
    for act in &effect.acts {
        Hash::from_hex(&act.leaf).ok_or("hash for the act to name")?;
        if !act.scope.is_empty() {
            Scope::parse(&act.scope).ok_or("scope")?;
        }
    }
    Ok(effect)
}

/// Lets a node take part in the cluster that this request would start.
#[derive(Debug)]
pub struct Admit<'r>(pub &'r v1::InitRequest);

impl Request for Admit<'_> {
    type Answer = v1::InitResponse;
    const SUBJECT: Subject = Subject::Public;

    async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<Self::Answer> {
        let mut client = stub!(election_client::ElectionClient, channel);
        client.admit(with_headers(self.0.clone(), headers)).await
    }
}

/// Asks for the published figures of every precinct in every contest. They are as large as a file.
#[derive(Debug, Clone, Copy)]
pub struct GetAllSheets;

impl Request for GetAllSheets {
    type Answer = v1::ResultsSnapshot;
    const SUBJECT: Subject = Subject::File;

    async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<Self::Answer> {
        let request = v1::GetResultsRequest {
            units: true,
            all_contests: true,
            ..v1::GetResultsRequest::default()
        };
        request.send(channel, headers).await
    }
}

/// The start of a recovered cluster, and then its leaves.
impl Request for Vec<v1::RecoverRequest> {
    type Answer = v1::InitResponse;
    const SUBJECT: Subject = Subject::Public;

    async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<Self::Answer> {
        let parts = futures::stream::iter(self.clone());
        let mut client = stub!(election_client::ElectionClient, channel);
        client.recover(with_headers(parts, headers)).await
    }
}

/// A file as a node has sent it.
pub type ExportFile = (v1::ExportHead, Vec<u8>);

/// A stream that breaks is a failure of that node, so the next one is asked.
impl Request for v1::GetExportRequest {
    type Answer = Vec<ExportFile>;
    const SUBJECT: Subject = Subject::File;

    async fn send(&self, channel: Channel, headers: MetadataMap) -> CallResult<Self::Answer> {
        let mut client = stub!(exports_client::ExportsClient, channel);
        let response = client.get_export(with_headers(self.clone(), headers)).await;
        let (headers, mut chunks, extensions) = response?.into_parts();
        let mut files: Vec<ExportFile> = Vec::new();
        while let Some(chunk) = chunks.message().await? {
            files.extend(chunk.head.map(|head| (head, Vec::new())));
            if let Some((_, bytes)) = files.last_mut() {
                bytes.extend_from_slice(&chunk.data);
            }
        }
        if files.is_empty() {
            return Err(tonic::Status::data_loss("it sent no file"));
        }
        Ok(tonic::Response::from_parts(headers, files, extensions))
    }
}

/// Asks for a node's status. Each text in the answer is on one line, and cannot imitate a line of a program's output.
#[derive(Debug, Clone, Copy, Default)]
pub struct GetStatus {
    /// The node first tests the path of a report, unless it has passed that test within so many seconds.
    pub self_test_age_seconds: Option<u64>,
}

impl Request for GetStatus {
    type Answer = v1::NodeStatus;
    const SUBJECT: Subject = Subject::Public;

    async fn send(&self, channel: Channel, mut headers: MetadataMap) -> CallResult<Self::Answer> {
        if let Some(seconds) = self.self_test_age_seconds {
            headers.insert(SELF_TEST_HEADER, seconds.into());
        }
        let request = with_headers(v1::GetStatusRequest {}, headers);
        let mut client = stub!(status_client::StatusClient, channel);
        parse_answer(client.get_status(request).await?, check_status)
    }
}

fn check_status(status: v1::NodeStatus) -> Result<v1::NodeStatus, &'static str> {
    NodeRole::parse(&status.role).ok_or("role")?;
    Hash::from_slice(&status.genesis).ok_or("hash of the election")?;
    Hash::from_slice(&status.root).ok_or("hash of the log")?;
    status.has_leader.ok_or("state of the leader")?;
    status.time.ok_or("time")?;
    Ok(sanitise_status(status))
}

fn sanitise_status(mut status: v1::NodeStatus) -> v1::NodeStatus {
    let fields = [
        &mut status.election,
        &mut status.origin,
        &mut status.node,
        &mut status.cosigning_stopped,
        &mut status.version,
        &mut status.installed_build,
        &mut status.incarnation,
        &mut status.peer_address,
        &mut status.api_address,
    ];
    let members = status.members.iter_mut().flat_map(|member| {
        [
            &mut member.name,
            &mut member.peer_address,
            &mut member.api_address,
            &mut member.line,
            &mut member.connection_error,
        ]
    });
    let checks = status.checks.iter_mut();
    let checks = checks.flat_map(|it| [&mut it.name, &mut it.node, &mut it.sentence]);
    let sentences = status.problems.iter_mut().chain(&mut status.warnings);
    let texts = fields.into_iter().chain(members).chain(checks);
    for text in texts.chain(sentences).chain(&mut status.allowed_builds) {
        *text = cause::sanitise(text);
    }
    status
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn check_status_rejects_an_unknown_role_and_keeps_an_unknown_check() {
        let status = |role: &str| v1::NodeStatus {
            role: role.to_owned(),
            genesis: vec![1; 32].into(),
            root: vec![2; 32].into(),
            has_leader: Some(true),
            time: Some(1),
            checks: vec![v1::node_status::Check::default()],
            ..v1::NodeStatus::default()
        };
        assert_eq!(check_status(status("leader")), Ok(status("leader")));
        assert_eq!(check_status(status("")), Err("role"));
    }

    #[test]
    fn check_effect_rejects_an_empty_answer() {
        assert!(check_effect(v1::ActEffect::default()).is_err());
    }
}
