//! `Results`: the figures of the night on each basis, once or as a stream. They are computed from one state and encoded
//! for all callers together, at most ten times a second.
//!
//! Generated code implements the other services. It would encode a snapshot for each caller.

use std::convert::Infallible;
use std::future::ready;
use std::marker::PhantomData;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::{BufMut as _, Bytes};
use caucus::ContestId;
use futures::future::BoxFuture;
use prost::Message;
use proto::v1::results_server::SERVICE_NAME;
use proto::v1::{
    GetOutlookRequest, GetResultsRequest, Outlook, ResultsSnapshot, WatchResultsRequest,
};
use results::Visibility;
use tokio_stream::wrappers::ReceiverStream;
use tonic::body::Body;
use tonic::codec::{Codec, EncodeBuf, Encoder};
use tonic::codegen::http;
use tonic::server::{Grpc, NamedService};
use tonic::{Request, Response, Status};
use tonic_prost::ProstCodec;
use tower::service_fn;

use super::Reply;
use crate::figures::outlook::{self, OpenUnitFilter};
use crate::figures::response_cache::{MIN_COMPUTE_GAP, ResponseCache};
use crate::figures::{CACHED_SNAPSHOTS, Detail, contest, snapshot, summary};
use crate::front::access::Access;
use crate::front::freshness::Freshness;
use crate::grpc::status;
use crate::{Core, ReadError};

/// The number of units that are listed for each area: the default and the maximum.
const DEFAULT_UNITS: usize = 50;
const MAX_UNITS: usize = 2_000;

#[derive(Debug, Clone)]
pub(crate) struct ResultsService {
    core: Arc<Core>,
    /// The newest snapshot of each kind, encoded.
    cache: Arc<ResponseCache<SnapshotKey, Bytes>>,
}

/// A kind of snapshot: its level of detail, which reports it contains, and its contest or `None` for all.
type SnapshotKey = (Detail, Visibility, Option<ContestId>);

/// The pause between two snapshots for one client grows by this for each client. All clients together therefore get at
/// most a thousand snapshots a second, which takes a small part of one core.
const PAUSE_PER_STREAM: Duration = Duration::from_millis(1);

impl ResultsService {
    pub(crate) fn new(core: Arc<Core>) -> Self {
        Self {
            core,
            cache: Arc::new(ResponseCache::with_capacity(CACHED_SNAPSHOTS)),
        }
    }

    async fn snapshot(
        &self,
        key @ (detail, visibility, contest): SnapshotKey,
        linearizable: bool,
    ) -> Result<SharedAnswer, ReadError> {
        let compute = self.core.read_low_priority(move |core, view| {
            let snapshot = snapshot::read(core, &view.of_contest(contest), detail, visibility)?;
            Ok((snapshot.tree_size, Bytes::from(snapshot.encode_to_vec())))
        });
        let size = self.core.applied_size().get();
        let common = self.cache.get(key, size, Duration::ZERO, compute).await?;
        Ok(SharedAnswer {
            common: Bytes::clone(&common),
            per_caller: ResultsSnapshot {
                linearizable,
                leader_heard_ms_ago: snapshot::confirmed_ms_ago(&self.core),
                ..ResultsSnapshot::default()
            },
        })
    }
}

fn snapshot_key(
    access: &Access,
    with_units: bool,
    unreleased: bool,
    contest: Option<ContestId>,
) -> Result<SnapshotKey, Status> {
    let detail = if with_units {
        Detail::Units
    } else {
        Detail::Areas
    };
    Ok((detail, access.visibility(unreleased)?, contest))
}

/// Lets a majority confirm that this node's state is current, unless the caller asked for local data.
pub(super) async fn catch_up_unless_local(core: &Arc<Core>, local: bool) -> Result<(), Status> {
    if local {
        return Ok(());
    }
    let confirmed = crate::consensus::read_barrier::wait(core).await;
    confirmed.map_err(|error| status::read_unconfirmed(&error).into())
}

impl NamedService for ResultsService {
    const NAME: &'static str = SERVICE_NAME;
}

impl tower::Service<http::Request<Body>> for ResultsService {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let service = self.clone();
        Box::pin(async move { Ok(service.answer(request).await) })
    }
}

impl ResultsService {
    async fn answer(self, request: http::Request<Body>) -> http::Response<Body> {
        let service = &self;
        match request.uri().path() {
            "/tally.v1.Results/GetResults" => {
                let get = service_fn(|request| service.get_results(request));
                let mut grpc = Grpc::new(SharedCodec::default());
                grpc.unary(get, request).await
            }
            "/tally.v1.Results/WatchResults" => {
                let watch = service_fn(|request| ready(service.watch_results(request)));
                let mut grpc = Grpc::new(SharedCodec::default());
                grpc.server_streaming(watch, request).await
            }
            "/tally.v1.Results/GetOutlook" => {
                let get = service_fn(|request| service.get_outlook(request));
                let mut grpc = Grpc::new(ProstCodec::default());
                grpc.unary(get, request).await
            }
            _ => Status::unimplemented("this node's `Results` has no such method").into_http(),
        }
    }

    async fn get_results(&self, request: Request<GetResultsRequest>) -> Reply<SharedAnswer> {
        let access = Access::from_grpc(&request)?;
        let request = request.into_inner();
        status::check_contest_choice(&request.contest, request.all_contests)?;
        let contest = contest::choose(&self.core, &request.contest)?;
        let contest = contest.filter(|_| !request.all_contests);
        let key = snapshot_key(&access, request.units, request.unreleased, contest)?;
        catch_up_unless_local(&self.core, request.local).await?;
        let snapshot = self.snapshot(key, !request.local).await?;
        Ok(Response::new(snapshot))
    }

    async fn get_outlook(&self, request: Request<GetOutlookRequest>) -> Reply<Outlook> {
        let request = request.into_inner();
        let wants_all = request.contest.is_empty();
        let contest = contest::choose(&self.core, &request.contest)?;
        catch_up_unless_local(&self.core, request.local).await?;
        let limit = match usize::try_from(request.units).unwrap_or(MAX_UNITS) {
            0 => DEFAULT_UNITS,
            requested => requested.min(MAX_UNITS),
        };
        let lookup = self.core.read_low_priority(move |core, view| {
            let read = |contest| {
                core.api
                    .result
                    .read(&view.of_contest(contest), Visibility::Everything)
            };
            // The whole result comes first, because it has that of each contest.
            let whole = wants_all.then(|| read(None)).transpose()?.flatten();
            let listed = (OpenUnitFilter::All, limit);
            let mut outlook =
                outlook::read(&view.of_contest(contest), read(contest)?.as_ref(), listed)?;
            if let Some(whole) = whole {
                outlook.outcomes = whole
                    .contests()
                    .filter_map(|it| summary::outcome(it))
                    .collect();
            }
            Ok(outlook)
        });
        let mut outlook = lookup.await?;
        outlook.linearizable = !request.local;
        Ok(Response::new(outlook))
    }

    fn watch_results(
        &self,
        request: Request<WatchResultsRequest>,
    ) -> Reply<ReceiverStream<Result<SharedAnswer, Status>>> {
        let access = Access::from_grpc(&request)?;
        let freshness = request.extensions().get().copied();
        let freshness = freshness.unwrap_or(Freshness::Current);
        let request = request.into_inner();
        let contest = contest::choose(&self.core, &request.contest)?;
        let key = snapshot_key(&access, request.units, request.unreleased, contest)?;
        let service = self.clone();
        // The channel holds one snapshot for a slow reader. The next one is made after that has been taken.
        let (sender, receiver) = tokio::sync::mpsc::channel(1);
        // The task ends when its reader disconnects, or the node drains or falls behind.
        tokio::spawn(async move {
            tokio::select! {
                () = watch(&service, &access, key, &sender) => {}
                error = freshness.wait_until_behind(&service.core) => drop(sender.send(Err(error.into())).await),
            }
        });
        Ok(Response::new(ReceiverStream::new(receiver)))
    }
}

/// Sends a snapshot immediately and after each change, until the reader disconnects or the node drains.
async fn watch(
    service: &ResultsService,
    access: &Access,
    key: SnapshotKey,
    sender: &tokio::sync::mpsc::Sender<Result<SharedAnswer, Status>>,
) {
    let core = &service.core;
    let mut applied = core.replica.applied_watch();
    let (_, visibility, _) = key;
    let mut sent_size = None;
    loop {
        let size = applied.borrow_and_update().tree_size;
        if sent_size != Some(size) {
            let snapshot = service.snapshot(key, false).await.map_err(Status::from);
            let allowed = access.recheck_access(core, visibility);
            let snapshot = allowed.map_err(Status::from).and(snapshot);
            let failed = snapshot.is_err();
            if sender.send(snapshot).await.is_err() || failed {
                return;
            }
            sent_size = Some(size);
        }
        let next_change = async {
            tokio::time::sleep(snapshot_pause(core.admission.stream_count())).await;
            applied.changed().await.is_ok()
        };
        tokio::select! {
            is_running = next_change => if !is_running { return },
            () = sender.closed() => return,
            () = core.shutdown.cancelled() => return,
        }
    }
}

/// The pause between two snapshots for one of this many clients.
fn snapshot_pause(streams: usize) -> Duration {
    let streams = u32::try_from(streams).unwrap_or(u32::MAX);
    MIN_COMPUTE_GAP.max(PAUSE_PER_STREAM.saturating_mul(streams))
}

/// The results with every unit have several megabytes, and thousands of clients may request them at the same time. So
/// they are in two parts: the encoded part that is the same for everyone, and the fields for this caller. Protobuf
/// fields have no order, so the two parts can simply be concatenated.
#[derive(Debug, Clone)]
struct SharedAnswer {
    common: Bytes,
    per_caller: ResultsSnapshot,
}

/// Decodes requests of type `R`, and encodes responses in two parts.
#[derive(Debug, Default)]
struct SharedCodec<R>(PhantomData<R>);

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
struct SharedEncoder;

impl Encoder for SharedEncoder {
    type Item = SharedAnswer;
    type Error = Status;

    fn encode(&mut self, answer: SharedAnswer, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put(answer.common);
        let written = answer.per_caller.encode(buffer);
        written.map_err(|error| Status::internal(error.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn few_follow_closely_and_many_get_a_thousand_snapshots_a_second_together() {
        assert_eq!(snapshot_pause(1), MIN_COMPUTE_GAP);
        assert_eq!(snapshot_pause(100), MIN_COMPUTE_GAP);
        assert_eq!(snapshot_pause(1_500), Duration::from_millis(1_500));
    }
}
