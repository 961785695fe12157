//! A file with every event of consensus and the cosigner on this node, one line of JSON each, so that the run can be
//! checked afterwards. It is off unless configured: it serves tests and the analysis of incidents, and costs one write
//! for each event.

use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use crate::telemetry::Metrics;
use parking_lot::Mutex;
use replica::trace::Event;

use crate::process::clock::Clock;

#[derive(Debug)]
pub(crate) struct TraceFile {
    path: PathBuf,
    file: Mutex<File>,
    clock: Clock,
    node: u64,
    start_number: u64,
}

const START_EVENT: &str = r#""event":"started""#;

impl TraceFile {
    /// Opens the file to append to it, and creates it if absent. The starts in the file are counted to give this one
    /// its number.
    pub(crate) fn open(path: &Path, node: u64, clock: Clock) -> io::Result<Self> {
        let start_count = match std::fs::read_to_string(path) {
            Ok(text) => text.matches(START_EVENT).count(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => 0,
            Err(error) => return Err(error),
        };
        let start_count = u64::try_from(start_count).unwrap_or(u64::MAX);
        Ok(Self {
            path: path.to_owned(),
            file: Mutex::new(append_to(path)?),
            clock,
            node,
            start_number: start_count.saturating_add(1),
        })
    }

    /// Opens the file of that name again, because a log rotation has moved the earlier file away.
    pub(crate) fn reopen(&self) {
        match append_to(&self.path) {
            Ok(new) => *self.file.lock() = new,
            Err(error) => {
                let file = self.path.display();
                tracing::error!(%file, %error, "the trace cannot be reopened; the node continues in the previous file");
            }
        }
    }

    fn write(&self, event: &Event) {
        let mut file = self.file.lock();
        // The time is read under the lock, so that times within the file never decrease.
        let micros = self.clock.since_epoch().as_micros();
        let micros = u64::try_from(micros).unwrap_or(u64::MAX);
        let mut line = event.line(micros, self.node, self.start_number);
        line.push('\n');
        if let Err(error) = file.write_all(line.as_bytes()) {
            tracing::warn!(%error, "an event is missing from the trace");
        }
    }
}

fn append_to(path: &Path) -> io::Result<File> {
    File::options().append(true).create(true).open(path)
}

/// Passes the durations of applying to the metrics, and events to the trace if there is one.
#[derive(Debug)]
pub(crate) struct TracingObserver {
    pub(crate) metrics: Arc<Metrics>,
    pub(crate) trace: Option<Arc<TraceFile>>,
}

impl replica::Observer for TracingObserver {
    fn on_applied(&self, _entries: usize, duration: Duration) {
        self.metrics.apply_duration.observe(duration);
    }

    fn on_accused(&self, leader: u64, term: u64, wait_time: Duration) {
        self.metrics.raft_leader_accusations.increment();
        let elapsed_seconds = wait_time.as_secs();
        tracing::warn!(
            leader,
            term,
            elapsed_seconds,
            "this node accuses the leader: reports wait"
        );
    }

    fn on_event(&self, event: &Event) {
        if let Some(trace) = &self.trace {
            trace.write(event);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIXED_CLOCK: Clock = Clock(|| Duration::from_micros(77));

    #[test]
    fn a_trace_goes_on_where_it_ended_and_counts_its_starts() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("trace.jsonl");
        for _ in 0..2 {
            let trace = TraceFile::open(&path, 2, FIXED_CLOCK).unwrap();
            trace.write(&Event::Started {
                applied: None,
                last: Some(4),
            });
            trace.write(&Event::Leads { term: 3 });
        }
        let text = std::fs::read_to_string(&path).unwrap();
        let last = text.lines().last();
        let expected = r#"{"at":77,"node":2,"incarnation":2,"event":"leads","term":3}"#;
        assert_eq!((text.lines().count(), last), (4, Some(expected)));
    }

    #[test]
    fn a_trace_goes_on_in_a_new_file_after_a_rotation() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("trace");
        let rotated = folder.path().join("trace.1");
        let trace = TraceFile::open(&path, 2, FIXED_CLOCK).unwrap();
        trace.write(&Event::Leads { term: 3 });
        std::fs::rename(&path, &rotated).unwrap();
        trace.write(&Event::Leads { term: 4 });
        trace.reopen();
        trace.write(&Event::Leads { term: 5 });
        let lines = |file| std::fs::read_to_string(file).unwrap().lines().count();
        assert_eq!((lines(&rotated), lines(&path)), (2, 1));
    }
}
