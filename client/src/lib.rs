//! The program `tally`. [`cli`] has the commands, sorted by the person who runs them, and [`replay`] turns published
//! results of earlier nights into signed notes for `tally import`.

pub mod cli;
pub mod replay;
