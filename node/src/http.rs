//! HTTP on the port of the API: the pages, and JSON, files and texts for monitors, mirrors and programs without gRPC.
//! `routes.rs` has each route, and `/v1/openapi.json` describes them. The formats of the public log are those of
//! c2sp.org/tlog-tiles, tlog-proof and tlog-witness.

mod checklist;
mod compressed_json;
mod election;
mod events;
mod feed;
mod log;
mod node_status;
mod receipts;
mod results;
mod results_page;
mod routes;
mod static_files;
mod submit;
mod unit_search;
mod units;

use std::sync::Arc;

use ::results::canvass::PaperStates;
use axum::Router;
use axum::extract::{Extension, Request};
use axum::response::{IntoResponse, Response};
use headquarters::readiness::DoctorChecks;
use ledger::{Fault, Tables, View};
use parking_lot::{Mutex, MutexGuard};
use tonic::Status;

use self::events::EventCache;
use self::results::ResultsCache;
use self::results_page::PageCache;
use crate::Core;
use crate::figures::export_cache::ExportCache;
use crate::figures::result_cache::ResultCache;
use crate::figures::timeline::TimelineReader;
use crate::front::is_grpc;
use crate::front::policy::RoutePolicies;
use crate::front::problem::Problem;
use crate::headquarters::http::desk_cache::DeskCache;
use crate::headquarters::security_keys::Challenges;
use crate::identity::tls::TlsIdentity;

/// The description of the routes. Tests keep the file equal to the code.
const OPENAPI: &str = include_str!("../../client/web/openapi.json");

/// What the handlers of the API keep between calls.
#[derive(Debug, Default)]
pub(crate) struct ApiState {
    pub(crate) result: ResultCache,
    pub(crate) exports: ExportCache,
    pub(crate) timeline: TimelineReader,
    pub(crate) desk_cache: DeskCache,
    pub(crate) challenges: Challenges,
    results: ResultsCache,
    events: EventCache,
    page: PageCache,
    paper_states: Mutex<PaperStates>,
    machine_checks: Mutex<DoctorChecks>,
}

impl ApiState {
    /// The state of every unit's paper, at least as new as `view`, which must show recorded leaves only, not a preview.
    pub(crate) fn paper_states<T: Tables>(
        &self,
        view: &View<'_, T>,
    ) -> Result<MutexGuard<'_, PaperStates>, Fault> {
        let mut states = self.paper_states.lock();
        states.update(view)?;
        Ok(states)
    }
}

/// All routes, with the admission rules for each.
pub(crate) fn router(core: &Arc<Core>, certificate: TlsIdentity) -> (Router, RoutePolicies) {
    let mut router = Router::new();
    let mut policies = RoutePolicies::new();
    for route in routes::for_programs().chain(routes::pages()) {
        router = router.route(route.path, route.handler);
        policies.insert(route.path, route.policy);
    }
    let router = router.layer(Extension(certificate));
    (router.with_state(Arc::clone(core)), policies)
}

/// The response for an unknown path. Callers of gRPC get a gRPC error.
pub(crate) async fn unknown_path(request: Request) -> Response {
    if is_grpc(request.headers()) {
        return Status::unimplemented("this node has no such service").into_http();
    }
    let path = request.uri().path();
    let message = format!("there is nothing at `{path}`; /v1/openapi.json lists what there is");
    Problem::not_found(message).into_response()
}

#[cfg(test)]
mod tests {
    mod description;
    mod descriptions;
    mod openapi;

    use std::collections::BTreeSet;

    use axum::body::Body;
    use axum::http::{StatusCode, header};

    use super::*;

    /// The cluster test `embargo` calls everything in that file, with every parameter.
    #[test]
    fn decisions_list_every_route_and_method() {
        let routes = descriptions::all().map(|route| {
            let names = route.query.iter().flat_map(|it| [" ", it.name]);
            let call = format!("{}{}", route.path, names.collect::<String>());
            (route.policy, route.method, call)
        });
        let pages = routes::pages()
            .into_iter()
            .map(|page| (page.policy, page.method, page.path.to_owned()));
        let methods =
            crate::front::policy::METHODS.map(|(path, policy)| (policy, "grpc", path.to_owned()));
        let calls = routes.chain(pages).chain(methods);
        let served: BTreeSet<String> = calls
            .map(|(policy, method, call)| format!("{:?} {method} {call}", policy.disclosure))
            .collect();
        let lines = include_str!("../../tests/cluster/embargo/decisions.txt").lines();
        let decided = lines
            .filter(|line| !line.starts_with('#'))
            .map(str::to_owned)
            .collect();
        let different: Vec<_> = served.symmetric_difference(&decided).collect();
        assert!(
            different.is_empty(),
            "decide what these calls show under an embargo: {different:#?}"
        );
    }

    async fn response_to(content_type: Option<&str>) -> Response {
        let mut request = Request::new(Body::empty());
        *request.uri_mut() = "/tiles/0/000".parse().unwrap();
        if let Some(content_type) = content_type {
            let value = content_type.parse().unwrap();
            request.headers_mut().insert(header::CONTENT_TYPE, value);
        }
        unknown_path(request).await
    }

    #[tokio::test]
    async fn an_unknown_path_is_said_in_the_callers_own_words() {
        let answer = response_to(None).await;
        assert_eq!(answer.status(), StatusCode::NOT_FOUND);
        let body = axum::body::to_bytes(answer.into_body(), 1_000).await;
        let message = String::from_utf8(body.unwrap().to_vec()).unwrap();
        assert!(message.contains("`/tiles/0/000`"), "{message}");

        let answer = response_to(Some("application/grpc+proto")).await;
        assert_eq!(answer.status(), StatusCode::OK);
        assert_eq!(answer.headers().get("grpc-status").unwrap(), "12");
    }
}
