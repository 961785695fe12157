//! Marks published results, so that a shared cache serves the readers. All other responses stay `no-cache`, unless they
//! never change.

use std::convert::Infallible;
use std::sync::Arc;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue, header};
use axum::response::{IntoResponseParts, ResponseParts};
use results::Visibility;

use crate::Core;
use crate::figures::snapshot::confirmed_ms_ago;
use crate::front::freshness::is_current;
use crate::front::response::SHARED_CACHE;

/// The time since a leader last confirmed this node's state, in milliseconds.
pub(crate) const STATE_AGE_HEADER: HeaderName =
    HeaderName::from_static("tally-leader-heard-ms-ago");

/// When that was, in Unix seconds. A cache keeps this header, so a page can tell how old its figures are.
const AS_OF: HeaderName = HeaderName::from_static("tally-as-of");

/// For files and for the answers to programs, which nobody warns of their age. A cache serves them for a second, and
/// for two more while it fetches the next.
const BRIEF_CACHE: &str = "public, max-age=1, stale-while-revalidate=2";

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

    /// For a document of the results page. The page says how old it is, so a cache may serve it while no node answers.
    pub(crate) fn for_page(self) -> Self {
        self.with_cache_control(self.cache_control.and(Some(SHARED_CACHE)))
    }

    /// Keeps the response out of caches unless it has only published figures.
    pub(crate) const fn only_if_released(self, visibility: Visibility) -> Self {
        match visibility {
            Visibility::Released => self,
            Visibility::Everything => self.with_cache_control(None),
        }
    }
}

impl FromRequestParts<Arc<Core>> for ResultsCacheHeaders {
    type Rejection = Infallible;

    async fn from_request_parts(_: &mut Parts, core: &Arc<Core>) -> Result<Self, Infallible> {
        let age_ms = confirmed_ms_ago(core);
        Ok(Self {
            age_ms,
            as_of_seconds: core.clock.millis().get().saturating_sub(age_ms) / 1000,
            cache_control: is_current(core).then_some(BRIEF_CACHE),
        })
    }
}

impl IntoResponseParts for ResultsCacheHeaders {
    type Error = Infallible;

    fn into_response_parts(self, mut parts: ResponseParts) -> Result<ResponseParts, Infallible> {
        let headers = parts.headers_mut();
        headers.insert(STATE_AGE_HEADER, self.age_ms.into());
        headers.insert(AS_OF, self.as_of_seconds.into());
        if let Some(value) = self.cache_control {
            headers.insert(header::CACHE_CONTROL, HeaderValue::from_static(value));
        }
        Ok(parts)
    }
}
