//! What desks display. Nothing here changes the state.

pub(crate) mod card_holders;
pub(crate) mod desk;
pub(crate) mod forecast;
pub(crate) mod history;
pub(crate) mod item_view;
pub(crate) mod open_items;
pub(crate) mod photographs;
pub(crate) mod responses;
