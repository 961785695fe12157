//! Serves the health page and the runbooks over HTTP. All requests are read-only.

use std::sync::Arc;
use std::time::Instant;

use assets::runbooks;
use axum::Router;
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use parking_lot::Mutex;

use crate::health::page::{self, MAX_AGE};
use crate::health::summary::Health;

const CSP: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; \
                      base-uri 'none'; form-action 'none'";
const HTML_TYPE: &str = "text/html; charset=utf-8";

#[derive(Debug, Clone, Default)]
pub struct LatestHealth(Arc<Mutex<Option<PollResult>>>);

#[derive(Debug, Clone)]
struct PollResult {
    at: Instant,
    health: Arc<Health>,
    metrics: String,
}

impl LatestHealth {
    pub fn routes(&self) -> Router {
        let style = async || response("text/css", page::STYLE);
        let script = async || response("text/javascript", page::SCRIPT);
        Router::new()
            .route("/", get(health_page))
            .route("/runbooks/{name}", get(runbooks::serve))
            .route("/health.css", get(style))
            .route("/health.js", get(script))
            .with_state(self.clone())
    }

    /// The metrics for Prometheus; empty without a current poll.
    pub fn metrics(&self) -> String {
        self.current().map_or_default(|it| it.metrics)
    }

    pub(crate) fn replace(&self, health: Health, metrics: String) -> Arc<Health> {
        let health = Arc::new(health);
        *self.0.lock() = Some(PollResult {
            at: Instant::now(),
            health: Arc::clone(&health),
            metrics,
        });
        health
    }

    fn current(&self) -> Option<PollResult> {
        let entry = self.0.lock();
        entry.clone().filter(|it| it.at.elapsed() <= MAX_AGE)
    }
}

async fn health_page(State(latest): State<LatestHealth>) -> Response {
    let current = latest.current();
    let with_age = current.as_ref().map(|it| (&*it.health, it.at.elapsed()));
    response(HTML_TYPE, page::render(with_age).into_string())
}

fn response(content_type: &'static str, body: impl IntoResponse) -> Response {
    let headers = [
        (header::CONTENT_TYPE, content_type),
        (header::CACHE_CONTROL, "no-store"),
        (header::CONTENT_SECURITY_POLICY, CSP),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, body).into_response()
}
