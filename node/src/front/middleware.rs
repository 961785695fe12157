//! Every call passes through here. Its policy is looked up, its request arrives, and it takes a permit. It keeps the
//! permit until the client has taken the last byte of the response.
//!
//! If a request does not arrive within [`ARRIVAL_TIMEOUT`], the caller gets an error. If a response is not taken in time, its
//! connection is closed. Services receive complete requests, except for streams, which they read themselves.

use std::sync::Arc;
use std::time::Instant;

use crate::telemetry::RejectReason;
use crate::telemetry::traces::TARGET;
use axum::body::{Body, Bytes};
use axum::extract::{MatchedPath, Request, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, Uri, header};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use tokio::time::timeout;
use tonic::{Code, Status};
use tracing::{Instrument as _, trace_span};

use super::access::Access;
use super::connections::Connection;
use super::cross_origin::{self, EXPOSED_HEADERS};
use super::freshness::{Freshness, check_recovery, is_current};
use super::origin::is_own_page;
use super::policy::{
    ARRIVAL_TIMEOUT, CallPolicy, Class, Disclosure, NoteTransport, OPERATIONS, RequestBody,
    RoutePolicies, UNKNOWN,
};
use super::problem::Problem;
use super::redirect::{Redirector, Visit};
use super::request_id::REQUEST_ID;
use super::response_body::ResponseBody;
use super::source::CallerNetwork;
use super::{CallError, Claim, Permit, claim};
use crate::Core;
use crate::identity::tls::TlsIdentity;

const GRPC_PREFIX_BYTES: usize = 5;

#[derive(Debug, Clone)]
pub(super) enum PortKind {
    /// The public port, with its certificate if it uses TLS.
    Api(
        Arc<Core>,
        Option<TlsIdentity>,
        Arc<Redirector>,
        Arc<RoutePolicies>,
    ),
    Operations(Arc<Core>),
}

/// Admits a call, or rejects it with an error in the caller's protocol.
pub(super) async fn admit_call(
    State(port): State<PortKind>,
    request: Request,
    next: Next,
) -> Response {
    let id = port.core().request_ids.get_or_create(request.headers());
    let path = request.uri().path();
    let request_id = id.to_str().unwrap_or_default();
    let span =
        trace_span!(target: TARGET, "call", otel.kind = "server", path, request = request_id);
    handle(&port, id, request, next).instrument(span).await
}

async fn handle(port: &PortKind, id: HeaderValue, request: Request, next: Next) -> Response {
    let policy = port.policy(&request);
    let is_grpc = is_grpc(request.headers());
    let uri = request.uri().clone();
    let core = port.core();
    let origin =
        cross_origin::trusted_origin(request.headers(), &core.page_origins, || port.addresses());
    if let Some(preflight) = cross_origin::preflight_response(request.method(), origin.as_ref()) {
        return preflight;
    }
    let connection = request.extensions().get::<Arc<Connection>>().cloned();
    let source = connection.as_ref();
    let source = source.map_or(CallerNetwork::UNKNOWN, |connection| connection.source);
    let deadline = policy.total_timeout;
    let deadline = deadline.and_then(|limit| Instant::now().checked_add(limit));
    let connection = connection.inspect(|it| it.record_class(policy.class));
    let call = connection.map(|connection| connection.start_call(deadline));
    let visit = Visit::from_request(&policy, &request);
    let admitted = if origin.is_some() || port.allows_calling_page(&policy, &request) {
        port.core().admit(&policy, source, request).await
    } else {
        Err(CallError::CrossSiteRequest)
    };
    let result = match admitted {
        Ok((request, permit)) => {
            let answer = call_service(core, &policy, request, next).await;
            answer.map(|answer| answer.map(|body| Body::new(ResponseBody::new(body, call, permit))))
        }
        Err(rejection) => Err(rejection),
    };
    let mut response = result.unwrap_or_else(|reason| rejection_response(reason, &policy, is_grpc));
    if let (PortKind::Api(_, _, redirector, _), Some(visit)) = (port, visit)
        && response.status() == StatusCode::SERVICE_UNAVAILABLE
        && !is_current(core)
    {
        response = redirector.redirect(core, visit).await.unwrap_or(response);
    }
    log_call(&id, &uri, &response);
    let headers = response.headers_mut();
    headers.insert(REQUEST_ID, id);
    if let Ok(genesis) = tlog::b64::encode_hash(&core.whoami.genesis).parse() {
        headers.insert("tally-genesis", genesis);
    }
    // Responses contain text that other people have signed or sent. With this header, browsers show it as text, also in
    // errors, and do not guess its type.
    let nosniff = HeaderValue::from_static("nosniff");
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, nosniff);
    headers.append(header::ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED_HEADERS);
    if policy.allows_any_origin {
        let any_origin = HeaderValue::from_static("*");
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, any_origin);
    } else if let Some(origin) = origin {
        cross_origin::allow_origin(&origin, headers);
    }
    response
}

fn rejection_response(reason: CallError, policy: &CallPolicy, is_grpc: bool) -> Response {
    let problem = Problem::of_call(reason, policy.request_body);
    if is_grpc {
        Status::from(problem).into_http()
    } else {
        problem.into_response()
    }
}

async fn call_service(
    core: &Core,
    policy: &CallPolicy,
    request: Request,
    next: Next,
) -> Result<Response, CallError> {
    let access = request.extensions().get::<Access>().cloned();
    let answer = next.run(request);
    let mut response = match policy.response_timeout {
        None => answer.await,
        Some(limit) => timeout(limit, answer).await.or(Err(CallError::TimedOut))?,
    };
    if access.as_ref().is_some_and(|it| it.predates_embargo(core)) {
        // The answer may have embargoed figures. This reason makes the caller try again.
        return Err(RejectReason::Backlog.into());
    }
    if access.is_some_and(|it| it.is_private()) {
        let private = HeaderValue::from_static("private, no-store");
        let headers = response.headers_mut();
        headers.insert(header::CACHE_CONTROL, private);
    }
    Ok(response)
}

/// Logs the result of a call. Errors of the node itself are warnings, because callers may ask operators about the id.
fn log_call(id: &HeaderValue, uri: &Uri, response: &Response) {
    let request = id.to_str().unwrap_or_default();
    let path = uri.path();
    let status = response.status();
    let grpc = response.headers().get(Status::GRPC_STATUS);
    let grpc = grpc.map(|code| Code::from_bytes(code.as_bytes()));
    let is_failure = match grpc {
        Some(code) => matches!(code, Code::Internal | Code::DataLoss | Code::Unknown),
        None => status == StatusCode::INTERNAL_SERVER_ERROR,
    };
    if is_failure {
        tracing::warn!(request, path, %status, ?grpc, "a call failed");
    } else {
        tracing::debug!(request, path, %status, ?grpc, "a call was answered");
    }
}

impl PortKind {
    const fn core(&self) -> &Arc<Core> {
        match self {
            Self::Api(core, ..) | Self::Operations(core) => core,
        }
    }

    fn policy(&self, request: &Request) -> CallPolicy {
        match self {
            Self::Api(.., policies) => {
                let route = request.extensions().get::<MatchedPath>();
                let route_policy = || policies.get(route?.as_str()).copied();
                let policy = CallPolicy::for_method(request.uri().path()).or_else(route_policy);
                policy.unwrap_or(UNKNOWN)
            }
            Self::Operations(_) => OPERATIONS,
        }
    }

    /// Whether the web page that sent this call may do so. Pages of other web sites may read public data and submit
    /// notes, because notes are signed.
    fn allows_calling_page(&self, policy: &CallPolicy, request: &Request) -> bool {
        let is_open_to_all = !policy.writes_to_log || policy.allows_any_origin;
        is_open_to_all || is_own_page(request.headers(), request.uri(), || self.addresses())
    }

    /// The addresses at which this election's nodes serve their pages: each node's own address, and the public names in
    /// the certificate.
    fn addresses(&self) -> Vec<String> {
        let mut addresses = self.core().api_addresses();
        if let Self::Api(_, identity, ..) = self {
            let certificate = identity.as_ref().map(TlsIdentity::current);
            addresses.extend(certificate.iter().flat_map(|it| it.hosts.iter().cloned()));
        }
        addresses
    }
}

impl Core {
    /// Waits for the request and takes a permit for it. Adds the caller to the request for the service.
    async fn admit(
        self: &Arc<Self>,
        policy: &CallPolicy,
        source: CallerNetwork,
        request: Request,
    ) -> Result<(Request, Permit), CallError> {
        let (mut parts, body) = request.into_parts();
        let (body, claim) = match policy.request_body {
            RequestBody::Stream => (body, Claim::Nothing),
            RequestBody::UpToBytes(max_bytes) => {
                let body_permit = self.admission.admit_body(max_bytes, source)?;
                let body = read_body(&parts.headers, body, max_bytes).await?;
                drop(body_permit);
                let claim = self.claim(policy.class, &parts.headers, &body);
                (Body::from(body), claim)
            }
        };
        let mut policy = *policy;
        if policy.class == Class::PublicRead && claim == Claim::DeskSecret {
            // Results that a desk reads use a permit for desks.
            policy.class = Class::Desk;
        }
        let caller = self.admission.classify_caller(policy.class, source, claim);
        let permit = self.admission.admit(&policy, caller).inspect_err(|_| {
            if matches!(policy.class, Class::Submission(_)) {
                self.metrics.submissions.increment("rejected");
                self.recent_answers.add_unanswered(self.uptime());
            }
        })?;
        if policy.needs_election && !self.is_initialized() {
            return Err(CallError::NoElection);
        }
        check_recovery(self, &policy)?;
        if policy.needs_current_state() {
            let freshness = Freshness::from_request(&parts)?;
            freshness.check(self).await?;
            parts.extensions.insert(freshness);
        }
        if policy.disclosure != Disclosure::NoFigures {
            let access = Access::from_request(self, source, &parts)?;
            match policy.disclosure {
                Disclosure::Figures => access.check_all_figures()?,
                Disclosure::Files => access.check_export_access(self)?,
                Disclosure::NoFigures | Disclosure::Released | Disclosure::OneUnit => {}
            }
            parts.extensions.insert(access);
        }
        parts.extensions.insert(caller);
        Ok((Request::from_parts(parts, body), permit))
    }

    /// The identity that a call claims, as far as this node can check it. This reads one or two rows that are almost
    /// always in memory. It therefore runs on the current thread instead of waiting for another.
    fn claim(&self, class: Class, headers: &HeaderMap, body: &Bytes) -> Claim {
        let state = self.replica.state();
        let claim = match class {
            Class::Submission(transport) => {
                let note = match transport {
                    NoteTransport::Grpc => proto::convert::submitted_note(body),
                    NoteTransport::Http => claim::submitted_note(headers, body.clone()).ok(),
                };
                let Some(note) = note else {
                    return Claim::Nothing;
                };
                state.read_snapshot(|tables| claim::signer_claim(tables, &note))
            }
            Class::Desk => state.read_snapshot(|tables| claim::desk_claim(tables, headers, body)),
            Class::PublicRead if headers.contains_key(header::AUTHORIZATION) => {
                state.read_snapshot(|tables| claim::desk_claim(tables, headers, &[]))
            }
            Class::PublicRead
            | Class::Page
            | Class::ChairRead
            | Class::ResultsStream
            | Class::Photograph
            | Class::Manifest
            | Class::Order
            | Class::Founding
            | Class::Probe
            | Class::Operations => Ok(Claim::Nothing),
        };
        // If the state cannot be read, the service that needs it reports the error.
        claim.unwrap_or(Claim::Nothing)
    }
}

async fn read_body(headers: &HeaderMap, body: Body, max_bytes: usize) -> Result<Bytes, CallError> {
    let max_bytes = max_bytes.saturating_add(GRPC_PREFIX_BYTES);
    let content_length = headers.get(header::CONTENT_LENGTH);
    let content_length =
        content_length.and_then(|length| length.to_str().ok()?.parse::<usize>().ok());
    if content_length.is_some_and(|length| length > max_bytes) {
        return Err(CallError::TooLarge);
    }
    match timeout(ARRIVAL_TIMEOUT, axum::body::to_bytes(body, max_bytes)).await {
        Ok(Ok(body)) => Ok(body),
        Ok(Err(_too_large)) => Err(CallError::TooLarge),
        Err(_elapsed) => Err(CallError::TimedOut),
    }
}

pub(crate) fn is_grpc(headers: &HeaderMap) -> bool {
    let content_type = headers.get(header::CONTENT_TYPE);
    content_type.is_some_and(|kind| kind.as_bytes().starts_with(b"application/grpc"))
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::*;

    async fn read_length(body: Body) -> Result<usize, CallError> {
        let body = read_body(&HeaderMap::new(), body, 100).await;
        body.map(|body| body.len())
    }

    #[tokio::test(start_paused = true)]
    async fn a_request_that_does_not_come_is_not_waited_for() {
        let silence = futures::stream::pending::<Result<Bytes, Infallible>>();
        let silent_result = read_length(Body::from_stream(silence)).await;
        assert_eq!(silent_result, Err(CallError::TimedOut));
    }

    #[tokio::test]
    async fn a_request_that_comes_goes_on_unless_it_is_too_large() {
        assert_eq!(read_length(Body::from(vec![0; 105])).await, Ok(105));
        let larger = read_length(Body::from(vec![0; 106])).await;
        assert_eq!(larger, Err(CallError::TooLarge));
        let mut headers = HeaderMap::new();
        headers.insert(header::CONTENT_LENGTH, HeaderValue::from_static("4194304"));
        let silence = futures::stream::pending::<Result<Bytes, Infallible>>();
        let result = read_body(&headers, Body::from_stream(silence), 100).await;
        assert_eq!(result, Err(CallError::TooLarge));
    }
}
