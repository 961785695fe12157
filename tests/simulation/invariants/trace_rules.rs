//! The traces of the nodes satisfy the rules of Raft and of cosigning (`tests::trace`).

use tests::trace::{self, Line};

use super::{Invariant, RunResults};

#[derive(Default)]
pub struct TraceRules {
    evaluations: u64,
}

impl Invariant for TraceRules {
    fn name(&self) -> &'static str {
        "I8 the trace keeps the rules"
    }

    fn check_end(&mut self, run: &RunResults<'_>) -> Result<(), String> {
        let lines = run.trace.iter().map(|(at, node, incarnation, event)| {
            // The event is converted to text and parsed again, like a line from a real node.
            Line::parse(&event.line(*at, *node, *incarnation)).unwrap()
        });
        let mut checker = trace::Checker::new(run.stage.node_count as usize);
        let mut tears = run.cluster.tears.iter().peekable();
        for (number, line) in lines.enumerate() {
            while let Some(tear) = tears.next_if(|tear| tear.trace_lines_before == number) {
                checker.record_tear(tear.node, tear.last_kept_entry, tear.vote);
            }
            checker
                .check_line(&line)
                .map_err(|violation| violation.to_string())?;
        }
        self.evaluations += checker.counts().evaluations;
        Ok(())
    }

    fn evaluations(&self) -> u64 {
        self.evaluations
    }
}
