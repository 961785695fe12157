//! The chairs: their phone list, their progress, and messages to them.

pub(crate) mod messages;
pub(crate) mod phone_list;
