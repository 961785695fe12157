//! Commands of auditors and the press: results, exports and the log.

pub(crate) mod audit;
pub(crate) mod canvass;
mod contest;
pub(crate) mod export;
pub(crate) mod import;
pub(crate) mod log;
pub(crate) mod outlook;
pub(crate) mod results;
pub(crate) mod statement;
pub(crate) mod trace;
pub(crate) mod watch;
