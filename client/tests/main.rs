//! Tests of the library and the programs that need no running node.

mod ceremony;
mod conversations;
mod lists;
mod log;
mod night;
mod released_paths;
mod releases;
