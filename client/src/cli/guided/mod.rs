//! Commands that run many others in order: `tally rehearse` and `tally election setup`.

mod changes;
mod cluster;
mod folder;
mod print;
mod rehearse;
mod setup;
mod step;

pub(crate) use rehearse::Rehearse;
pub(crate) use setup::Setup;
