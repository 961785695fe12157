//! Tests of the library and the programs that need no running node.

mod ceremony;
mod compare;
mod conversations;
mod drill;
mod lists;
mod log;
mod night;
#[cfg(test)]
mod releases;
mod several_contests;

fn tally() -> testkit::Program {
    testkit::Program::new(env!("CARGO_BIN_EXE_tally"))
}
