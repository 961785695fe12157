//! The listener for metrics and health checks: HTTP, with TLS and a token if configured. All requests are read-only.

pub(crate) mod canary_reports;
pub(crate) mod gauges;
pub(crate) mod leader_watchdog;
pub(crate) mod observations;
pub(crate) mod readiness;
pub(crate) mod recent_answers;
pub(crate) mod self_test;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use tlog::{Hash, sha256};
use tokio::time::timeout;

use crate::Core;
use crate::config::Operations;
use crate::process::node_error::NodeError;
use crate::process::secrets::SecretFilePolicy;

const PROMETHEUS_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// How long `/livez` waits. The shipped probe of Kubernetes waits five seconds.
const LIVENESS_TIMEOUT: Duration = Duration::from_secs(3);

/// The token that callers must send to read metrics. Only its hash is kept. Comparing hashes also takes the same time
/// for every wrong token.
#[derive(Debug, Clone, Copy)]
pub(crate) struct MetricsToken(Hash);

impl MetricsToken {
    pub(crate) fn load(
        config: &Operations,
        secret_policy: SecretFilePolicy,
    ) -> Result<Option<Self>, NodeError> {
        let Some(file) = &config.token_file else {
            return Ok(None);
        };
        let secret = secret_policy.read("operations token", file)?;
        let token = secret.bytes().trim_ascii();
        if token.is_empty() {
            return Err(NodeError::credential("operations token", file, "is empty"));
        }
        Ok(Some(Self(sha256(token))))
    }

    fn is_sent_in(self, headers: &HeaderMap) -> bool {
        let authorization = headers.get(header::AUTHORIZATION);
        let bearer = authorization.and_then(|it| it.as_bytes().strip_prefix(b"Bearer "));
        bearer.is_some_and(|token| sha256(token.trim_ascii()) == self.0)
    }
}

#[derive(Clone)]
struct OperationsState {
    core: Arc<Core>,
    token: Option<MetricsToken>,
}

impl OperationsState {
    /// Whether this caller may read more than the health status.
    fn trusts(&self, headers: &HeaderMap) -> bool {
        self.token.is_none_or(|token| token.is_sent_in(headers))
    }
}

pub(crate) fn router(core: Arc<Core>, token: Option<MetricsToken>) -> Router {
    Router::new()
        .route("/metrics", get(metrics))
        .route("/livez", get(livez))
        .route("/readyz", get(readyz))
        .route("/version", get(version))
        .with_state(OperationsState { core, token })
}

async fn metrics(State(state): State<OperationsState>, headers: HeaderMap) -> Response {
    if !state.trusts(&headers) {
        let challenge = [(header::WWW_AUTHENTICATE, "Bearer")];
        return (StatusCode::UNAUTHORIZED, challenge, "send the token\n").into_response();
    }
    gauges::measure(&state.core).await;
    match state.core.metrics.encode() {
        Ok(text) => ([(header::CONTENT_TYPE, PROMETHEUS_TYPE)], text).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

/// Succeeds if consensus and the database answer. It does not depend on other nodes.
async fn livez(State(state): State<OperationsState>) -> Response {
    let problem = match timeout(LIVENESS_TIMEOUT, state.core.ping()).await {
        Ok(Ok(())) => return "ok\n".into_response(),
        Ok(Err(error)) => error.to_string(),
        Err(_elapsed) => "consensus or the database does not answer".to_owned(),
    };
    (StatusCode::SERVICE_UNAVAILABLE, format!("{problem}\n")).into_response()
}

/// `?verbose` lists every check. Without it, the answer lists the checks only if one has failed. A caller without the
/// token, such as Kubernetes, learns only whether the node is ready. `?alone` does not ask for a majority.
async fn readyz(
    State(state): State<OperationsState>,
    Query(options): Query<BTreeMap<String, String>>,
    headers: HeaderMap,
) -> Response {
    let checks = if options.contains_key("alone") {
        readiness::local_only(readiness::checks(&state.core))
    } else {
        readiness::refresh(&state.core).await
    };
    let ready = readiness::all_passed(&checks);
    let status = if ready {
        StatusCode::OK
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    let wants_details = options.contains_key("verbose") || !ready;
    let text = match (wants_details && state.trusts(&headers), ready) {
        (true, _) => readiness::format_checks(&checks),
        (false, true) => "ok\n".to_owned(),
        (false, false) => "not ready\n".to_owned(),
    };
    (status, text).into_response()
}

async fn version() -> Response {
    let version = serde_json::json!({ "name": "tally-node", "version": files::VERSION });
    axum::Json(version).into_response()
}
