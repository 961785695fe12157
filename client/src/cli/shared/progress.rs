//! Shows that a long step is still running.

use std::io::{self, IsTerminal as _};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use super::Output;

const FIRST_REPORT_DELAY: Duration = Duration::from_secs(1);
const REPORT_INTERVAL: Duration = Duration::from_secs(2);

/// A step with fewer items is slow only on an overloaded machine, and its output stays the same there.
pub(crate) const MIN_ITEMS: usize = 100;

/// Prints a line after a second, and then every two seconds until it is dropped.
#[derive(Debug)]
pub(crate) struct Progress {
    done: Arc<AtomicUsize>,
    _running: mpsc::Sender<()>,
}

impl Progress {
    /// Begins a step, such as `making the keys of`, for this many items. `noun` names them.
    pub(crate) fn start(output: Output, step: &str, items: usize, noun: &str) -> Self {
        let (stop_sender, stop_signal) = mpsc::channel();
        let done_count = Arc::new(AtomicUsize::new(0));
        let step = format!("{step} {items} {noun}");
        let counter = Arc::clone(&done_count);
        let start = Instant::now();
        let output = output.with_quiet(output.hides_progress);
        let report = move || {
            let mut delay = FIRST_REPORT_DELAY;
            while stop_signal.recv_timeout(delay) == Err(RecvTimeoutError::Timeout) {
                delay = REPORT_INTERVAL;
                let seconds = start.elapsed().as_secs();
                output.say(&match counter.load(Ordering::Relaxed) {
                    0 => format!("{step}: {seconds} s so far"),
                    done_count => format!("{step}: {done_count} done after {seconds} s"),
                });
            }
        };
        if items >= MIN_ITEMS {
            // Without the thread the step still runs.
            drop(std::thread::Builder::new().spawn(report));
        }
        Self {
            done: done_count,
            _running: stop_sender,
        }
    }

    /// Runs a command that waits for the nodes' answers. Any such wait can be slow, so only a terminal gets the lines,
    /// and scripts always get the same output. No line interrupts a question, because that blocks this task.
    pub(crate) async fn while_waiting<T>(output: Output, command: impl Future<Output = T>) -> T {
        let output = output.with_quiet(output.hides_progress || !io::stderr().is_terminal());
        let start = Instant::now();
        let mut command = Box::pin(command);
        let mut delay = FIRST_REPORT_DELAY;
        loop {
            if let Ok(result) = tokio::time::timeout(delay, &mut command).await {
                return result;
            }
            delay = REPORT_INTERVAL;
            let seconds = start.elapsed().as_secs();
            output.say(&format!("waiting for the nodes: {seconds} s so far"));
        }
    }

    pub(crate) fn for_precincts(output: Output, step: &str, roster: &caucus::Roster) -> Self {
        Self::start(output, step, roster.real_units().count(), "precincts")
    }

    pub(crate) fn set_done(&self, done_count: usize) {
        self.done.store(done_count, Ordering::Relaxed);
    }
}
