//! The id of a call. It is in the response and in the log of the node that answered, so that operators can find the log
//! lines for a caller's id.

use std::sync::atomic::{AtomicU64, Ordering};

use axum::http::{HeaderMap, HeaderName, HeaderValue};

/// The header for the id, in requests from proxies and in responses.
pub(crate) const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");

const MAX_LENGTH: usize = 64;

#[derive(Debug)]
pub(crate) struct RequestIds {
    /// The node and its run. They show which log to search.
    prefix: String,
    next: AtomicU64,
}

impl RequestIds {
    pub(crate) fn new(node: &str, run_id: u64) -> Self {
        Self {
            prefix: format!("{node}-{run_id:x}"),
            next: AtomicU64::new(1),
        }
    }

    /// The id from the call, if a proxy has set one, or a new id.
    pub(crate) fn get_or_create(&self, headers: &HeaderMap) -> HeaderValue {
        let id = headers.get(REQUEST_ID);
        let from_proxy = id.filter(|id| is_valid_id(id.as_bytes()));
        from_proxy.cloned().unwrap_or_else(|| self.create())
    }

    fn create(&self) -> HeaderValue {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let id = format!("{}-{number:x}", self.prefix);
        // The certificate ensures that a node's name is plain ASCII.
        HeaderValue::try_from(id).unwrap_or_else(|_| HeaderValue::from(number))
    }
}

fn is_valid_id(text: &[u8]) -> bool {
    let is_allowed = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.:+/=".contains(byte);
    (1..=MAX_LENGTH).contains(&text.len()) && text.iter().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proxys_id_is_kept_and_anything_else_gets_a_new_one() {
        let ids = RequestIds::new("n1", 0x19b);
        let get_or_create = |from_proxy: &str| {
            let mut headers = HeaderMap::new();
            headers.insert(REQUEST_ID, HeaderValue::from_str(from_proxy).unwrap());
            ids.get_or_create(&headers)
        };
        assert_eq!(get_or_create("7f3a-41"), "7f3a-41");
        assert_eq!(ids.get_or_create(&HeaderMap::new()), "n1-19b-1");
        assert_eq!(get_or_create("two words"), "n1-19b-2");
        assert_eq!(get_or_create(&"a".repeat(65)), "n1-19b-3");
    }
}
