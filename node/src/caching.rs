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
use crate::front::answer::SHARED;
use crate::front::problem::Problem;

/// The time since a leader last confirmed this node's state, in milliseconds.
pub(crate) const HEARD: HeaderName = HeaderName::from_static("tally-leader-heard-ms-ago");

/// When that was, in Unix seconds. A cache keeps this header, so a page can tell how old its figures are.
const AS_OF: HeaderName = HeaderName::from_static("tally-as-of");

/// After this time without a leader, a node may have missed a hold. It is longer than an election of a leader.
const CUT_OFF_MS: u64 = 4_000;

/// The headers of a response with published results.
///
/// A node that is cut off refuses caches. They then ask another node or keep their copy, and never go back to older
/// results. Readers who call it directly still get its figures, with their age.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Published {
    heard_ms: u64,
    as_of_seconds: u64,
    cache_control: Option<&'static str>,
}

impl Published {
    /// The same headers with another `Cache-Control`; with `None` the response keeps its own.
    pub(crate) const fn kept(self, cache_control: Option<&'static str>) -> Self {
        Self {
            cache_control,
            ..self
        }
    }

    /// Keeps the response out of caches unless it has only published figures.
    pub(crate) const fn only_if(self, is_published: bool) -> Self {
        if is_published { self } else { self.kept(None) }
    }
}

impl<S: Sync> FromRequestParts<S> for Published
where
    Arc<Core>: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let core = Arc::<Core>::from_ref(state);
        let heard_ms = confirmed_ms_ago(&core);
        let is_cache = ["via", "cdn-loop"].map(|name| parts.headers.contains_key(name));
        if heard_ms > CUT_OFF_MS && is_cache.contains(&true) {
            let sentence = "this node has no leader, and its results may be old; use another node";
            return Err(Problem::unavailable(sentence));
        }
        Ok(Self {
            heard_ms,
            as_of_seconds: core.clock.millis().get().saturating_sub(heard_ms) / 1000,
            cache_control: Some(SHARED),
        })
    }
}

impl IntoResponseParts for Published {
    type Error = Infallible;

    fn into_response_parts(self, mut parts: ResponseParts) -> Result<ResponseParts, Infallible> {
        let headers = parts.headers_mut();
        headers.insert(HEARD, self.heard_ms.into());
        headers.insert(AS_OF, self.as_of_seconds.into());
        if let Some(kept) = self.cache_control {
            headers.insert(header::CACHE_CONTROL, HeaderValue::from_static(kept));
        }
        Ok(parts)
    }
}
