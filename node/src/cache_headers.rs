//! Marks published results, so that a shared cache serves the readers. All other responses stay `no-cache`, unless they
//! never change.

use std::convert::Infallible;
use std::sync::Arc;

use axum::extract::{FromRef, FromRequestParts};
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue, header};
use axum::response::{IntoResponseParts, ResponseParts};

use crate::Core;
use crate::figures::snapshot::confirmed_ms_ago;
use crate::front::problem::Problem;
use crate::front::response::SHARED_CACHE;

/// The time since a leader last confirmed this node's state, in milliseconds.
pub(crate) const CONFIRMED_AGO: HeaderName = HeaderName::from_static("tally-leader-heard-ms-ago");

/// When that was, in Unix seconds. A cache keeps this header, so a page can tell how old its figures are.
const AS_OF: HeaderName = HeaderName::from_static("tally-as-of");

/// After this time without a leader, a node may have missed a hold. It is longer than an election of a leader.
const MAX_LEADER_AGE_MS: u64 = 4_000;

/// The headers of a response with published results.
///
/// A node that is cut off refuses caches. They then ask another node or keep their copy, and never go back to older
/// results. Readers who call it directly still get its figures, with their age.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ResultsCacheHeaders {
    age_ms: u64,
    as_of_seconds: u64,
    cache_control: Option<&'static str>,
}

impl ResultsCacheHeaders {
    /// The same headers with another `Cache-Control`; with `None` the response keeps its own.
    pub(crate) const fn with_cache_control(self, cache_control: Option<&'static str>) -> Self {
        Self {
            cache_control,
            ..self
        }
    }

    /// Keeps the response out of caches unless it has only published figures.
    pub(crate) const fn only_if(self, is_published: bool) -> Self {
        if is_published {
            self
        } else {
            self.with_cache_control(None)
        }
    }
}

impl<S: Sync> FromRequestParts<S> for ResultsCacheHeaders
where
    Arc<Core>: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let core = Arc::<Core>::from_ref(state);
        let age_ms = confirmed_ms_ago(&core);
        let cache_headers = ["via", "cdn-loop"].map(|name| parts.headers.contains_key(name));
        if age_ms > MAX_LEADER_AGE_MS && cache_headers.contains(&true) {
            let message = "this node has no leader, and its results may be old; use another node";
            return Err(Problem::unavailable(message));
        }
        Ok(Self {
            age_ms,
            as_of_seconds: core.clock.millis().get().saturating_sub(age_ms) / 1000,
            cache_control: Some(SHARED_CACHE),
        })
    }
}

impl IntoResponseParts for ResultsCacheHeaders {
    type Error = Infallible;

    fn into_response_parts(self, mut parts: ResponseParts) -> Result<ResponseParts, Infallible> {
        let headers = parts.headers_mut();
        headers.insert(CONFIRMED_AGO, self.age_ms.into());
        headers.insert(AS_OF, self.as_of_seconds.into());
        if let Some(value) = self.cache_control {
            headers.insert(header::CACHE_CONTROL, HeaderValue::from_static(value));
        }
        Ok(parts)
    }
}
