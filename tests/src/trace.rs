//! Checks traces of nodes after a run. Each line is an event of `replica::trace`. The rules are
//! those of Raft and of cosigning, written independently of the code that implements them.

mod line;
mod rules;

pub use line::{Line, LineError};
pub use rules::{CheckCounts, Checker, Violation};

/// Checks the lines of all nodes of a run. They may be in any order. `voters` is the number of
/// voting nodes.
pub fn check(mut lines: Vec<Line>, voters: usize) -> Result<CheckCounts, Violation> {
    lines.sort_by_key(|line| line.at_micros);
    let mut checker = Checker::new(voters);
    for line in &lines {
        checker.check_line(line)?;
    }
    Ok(checker.counts())
}

#[cfg(test)]
mod tests;
