//! Blocking work, on threads that serve no calls.
//!
//! Tokio's code for a blocking task is compiled again for every type of closure. This crate has dozens of them, so all
//! are boxed into one type, which shortens compilation considerably.

use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::oneshot;

/// The work panicked, or the node is shutting down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Interrupted;

/// Does `work`. It runs to its end even if the caller stops waiting.
pub(crate) async fn run<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Interrupted> {
    let (sender, receiver) = oneshot::channel();
    let work: Box<dyn FnOnce() + Send> = Box::new(move || {
        // This fails if the caller no longer waits.
        let _ = sender.send(work());
    });
    drop(tokio::task::spawn_blocking(work));
    receiver.await.map_err(|_dropped| Interrupted)
}

/// Does rare disk work for a caller that cannot await. If this thread serves calls, another thread takes them over
/// first. Not for the thread of consensus, whose successor would lack its priority.
pub(crate) fn in_place<T>(work: impl FnOnce() -> T) -> T {
    let flavor = Handle::try_current().map(|runtime| runtime.runtime_flavor());
    if matches!(flavor, Ok(RuntimeFlavor::MultiThread)) {
        tokio::task::block_in_place(work)
    } else {
        work()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn work_that_panics_is_cut_short() {
        assert_eq!(run(|| 7).await, Ok(7));
        let panicking_task = run(|| std::panic::resume_unwind(Box::new("on purpose")));
        assert_eq!(panicking_task.await.map(|()| 0), Err(Interrupted));
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 1)]
    async fn in_place_lets_other_tasks_of_the_only_worker_run() {
        let task = tokio::spawn(async {
            let (sender, receiver) = std::sync::mpsc::channel();
            tokio::spawn(async move { sender.send(7) });
            in_place(|| receiver.recv())
        });
        assert_eq!(task.await.unwrap(), Ok(7));
    }

    #[tokio::test]
    async fn work_goes_on_when_nobody_waits() {
        let (sender, receiver) = oneshot::channel();
        let (start_sender, start_receiver) = std::sync::mpsc::channel::<()>();
        let task = tokio::spawn(run(move || {
            start_receiver.recv().ok();
            sender.send(7).ok();
        }));
        tokio::task::yield_now().await;
        task.abort();
        start_sender.send(()).unwrap();
        assert_eq!(receiver.await, Ok(7));
    }
}
