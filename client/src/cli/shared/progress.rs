//! Shows that a long step is still running.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use super::Output;

/// The time before the first line, and between two lines.
const PAUSE: Duration = Duration::from_secs(2);

/// A step with fewer items is slow only on an overloaded machine, and its output stays the same there.
const FEW: usize = 100;

/// Prints a line every two seconds until it is dropped.
#[derive(Debug)]
pub(crate) struct Progress {
    done: Arc<AtomicUsize>,
    _running: mpsc::Sender<()>,
}

impl Progress {
    /// Begins a step, such as `making the keys of`, for this many `things`.
    pub(crate) fn start(output: Output, step: &str, items: usize, things: &str) -> Self {
        let (running, ended) = mpsc::channel();
        let done = Arc::new(AtomicUsize::new(0));
        let (step, counted) = (format!("{step} {items} {things}"), Arc::clone(&done));
        let begun = Instant::now();
        let show = move || {
            while ended.recv_timeout(PAUSE) == Err(RecvTimeoutError::Timeout) {
                let seconds = begun.elapsed().as_secs();
                output.say(&match counted.load(Ordering::Relaxed) {
                    0 => format!("{step}: {seconds} s so far"),
                    done => format!("{step}: {done} done after {seconds} s"),
                });
            }
        };
        if items >= FEW {
            // Without the thread the step still runs.
            drop(std::thread::Builder::new().spawn(show));
        }
        Self {
            done,
            _running: running,
        }
    }

    /// Begins the step that makes the keys of a roster's units.
    pub(crate) fn of_keys(output: Output, roster: &caucus::Roster) -> Self {
        Self::start(output, "making the keys of", roster.unit_count(), "units")
    }

    /// Sets how many items are done.
    pub(crate) fn set(&self, done: usize) {
        self.done.store(done, Ordering::Relaxed);
    }
}
