//! Tests of the library and the programs that need no running node.

mod ceremony;
mod compare;
mod conversations;
mod drill;
mod lists;
mod log;
mod night;
mod released_paths;
mod releases;
mod several_contests;
