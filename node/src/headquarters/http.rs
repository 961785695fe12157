//! The handlers of headquarters' routes. `crate::http` lists the routes with their limits.

mod access_log;
pub(crate) mod acts;
pub(crate) mod calls;
pub(crate) mod desk;
pub(crate) mod desk_cache;
pub(crate) mod desk_user;
pub(crate) mod images;
pub(crate) mod overview;
pub(crate) mod preview;
mod refusal;
pub(crate) mod scans;
pub(crate) mod sheets;
pub(crate) mod sign_in;
pub(crate) mod statement;
