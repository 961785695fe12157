//! Writes lines on a thread of its own, so that a reader that hangs stops no other work. If too many lines wait, new
//! ones are dropped and counted.

use std::io::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{self, SyncSender};
use std::thread;
use std::time::Duration;

/// Lines that may wait. They take about a megabyte.
const QUEUE_LINES: usize = 4_096;

/// How long a process that ends waits for its last lines.
const FINISH_TIMEOUT: Duration = Duration::from_secs(1);

/// The lines of this process that were dropped and are not in the metric yet.
static DROPPED: AtomicU64 = AtomicU64::new(0);

/// A stream whose writes never wait. Each write is one line. Clones share the queue.
#[derive(Debug, Clone)]
pub struct QueuedOutput(SyncSender<Message>);

#[derive(Debug)]
enum Message {
    Line(Vec<u8>),
    /// Dropped when all earlier lines are written.
    Marker(#[expect(dead_code, reason = "its receiver waits for the drop")] SyncSender<()>),
}

impl QueuedOutput {
    pub fn start(mut stream: impl Write + Send + 'static) -> io::Result<Self> {
        let (queue, messages) = mpsc::sync_channel(QUEUE_LINES);
        let write_loop = move || {
            for message in messages {
                if let Message::Line(line) = message
                    && stream.write_all(&line).is_err()
                {
                    DROPPED.fetch_add(1, Ordering::Relaxed);
                }
            }
        };
        let builder = thread::Builder::new().name("output".to_owned());
        builder.spawn(write_loop).map(|_detached| Self(queue))
    }

    /// Waits at most a second until all lines so far are written.
    pub fn finish(&self) {
        let (marker, written) = mpsc::sync_channel(0);
        if self.0.try_send(Message::Marker(marker)).is_ok() {
            let _ = written.recv_timeout(FINISH_TIMEOUT);
        }
    }
}

impl Write for QueuedOutput {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.0.try_send(Message::Line(line.to_vec())).is_err() {
            DROPPED.fetch_add(1, Ordering::Relaxed);
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub(crate) fn take_dropped_count() -> u64 {
    DROPPED.swap(0, Ordering::Relaxed)
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;

    use super::*;

    #[test]
    fn queued_output_drops_and_counts_lines_that_nobody_reads() {
        let (mut reader, writer) = io::pipe().unwrap();
        let mut output = QueuedOutput::start(writer).unwrap();
        let line = [b'x'; 1_000];
        let lines = 3 * QUEUE_LINES;
        for _ in 0..lines {
            output.write_all(&line).unwrap();
        }
        output.finish();
        drop(output);
        let written = reader.read_to_end(&mut Vec::new()).unwrap() / line.len();
        assert!((QUEUE_LINES..lines).contains(&written), "{written}");
        assert_eq!(
            take_dropped_count(),
            u64::try_from(lines - written).unwrap()
        );
    }
}
