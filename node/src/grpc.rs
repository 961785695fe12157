//! The public API: one file for each service. All services use one TLS port, together with the standard health and
//! reflection services.

mod activity;
mod canvass;
pub(crate) mod cluster;
mod effects;
pub(crate) mod election;
pub(crate) mod exports;
pub(crate) mod node_status;
pub(crate) mod peer_service;
pub(crate) mod receipts;
pub(crate) mod results;
pub(crate) mod status;
pub(crate) mod submit;
pub(crate) mod trace;
pub(crate) mod transparency;

use std::sync::Arc;

use ::results::Visibility;
use proto::v1::activity_server::ActivityServer;
use proto::v1::canvass_server::CanvassServer;
use proto::v1::cluster_server::ClusterServer;
use proto::v1::effects_server::EffectsServer;
use proto::v1::election_server::ElectionServer;
use proto::v1::exports_server::ExportsServer;
use proto::v1::receipts_server::ReceiptsServer;
use proto::v1::status_server::StatusServer;
use proto::v1::submissions_server::SubmissionsServer;
use proto::v1::trace_server::TraceServer;
use proto::v1::transparency_server::TransparencyServer;
use proto::v1::{CanvassDocument, NodeActivity};
use tokio::sync::Mutex;
use tonic::server::NamedService;
use tonic::service::Routes;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;

use crate::Core;
use crate::figures::response_cache::ResponseCache;
use crate::front::policy::LARGE_BODY_BYTES;

type Reply<T> = Result<tonic::Response<T>, tonic::Status>;

/// The shared data of the services. Each file of this folder implements one generated trait for it.
#[derive(Debug)]
pub(crate) struct Service {
    core: Arc<Core>,
    canvass: ResponseCache<Visibility, CanvassDocument>,
    activity: ResponseCache<(), NodeActivity>,
    /// Allows only one start of a cluster at a time.
    start_lock: Mutex<()>,
}

/// All services, and the handle for reporting their health.
pub(crate) fn routes(
    core: &Arc<Core>,
) -> Result<(Routes, HealthReporter), tonic_reflection::server::Error> {
    let (reporter, health) = tonic_health::server::health_reporter();
    let reflection = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(proto::FILE_DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
        .build_v1()?;
    let service = Arc::new(Service {
        core: Arc::clone(core),
        canvass: ResponseCache::default(),
        activity: ResponseCache::default(),
        start_lock: Mutex::default(),
    });
    let service = || Arc::clone(&service);
    // Admission has already limited the size of requests, so the services accept the largest size.
    let routes = Routes::new(health)
        .add_service(reflection)
        .add_service(SubmissionsServer::from_arc(service()))
        .add_service(ReceiptsServer::from_arc(service()))
        .add_service(results::ResultsService::new(Arc::clone(core)))
        .add_service(ExportsServer::from_arc(service()))
        .add_service(CanvassServer::from_arc(service()))
        .add_service(EffectsServer::from_arc(service()))
        .add_service(TraceServer::from_arc(service()))
        .add_service(TransparencyServer::from_arc(service()))
        .add_service(
            ElectionServer::from_arc(service()).max_decoding_message_size(LARGE_BODY_BYTES),
        )
        .add_service(ClusterServer::from_arc(service()).max_decoding_message_size(LARGE_BODY_BYTES))
        .add_service(ActivityServer::from_arc(service()))
        .add_service(StatusServer::from_arc(service()));
    Ok((routes, reporter))
}

/// Reports to the health service whether the node is ready. `Status` and `Election` are always available. The other
/// services, and the node as a whole, are available only if it is ready.
pub(crate) async fn report_health(reporter: &HealthReporter, ready: bool) {
    let status = if ready {
        ServingStatus::Serving
    } else {
        ServingStatus::NotServing
    };
    for service in [
        "",
        SubmissionsServer::<Service>::NAME,
        ReceiptsServer::<Service>::NAME,
        results::ResultsService::NAME,
        ExportsServer::<Service>::NAME,
        CanvassServer::<Service>::NAME,
        EffectsServer::<Service>::NAME,
        TraceServer::<Service>::NAME,
        TransparencyServer::<Service>::NAME,
    ] {
        reporter.set_service_status(service, status).await;
    }
}
