//! Writes applied entries to the state's database, several together. No answer waits for this: an answer rests on the
//! logs of a majority, and a start applies again what the state lacks.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use crate::Core;
use crate::process::blocking;

const PAUSE: Duration = Duration::from_millis(200);

pub(crate) async fn run(core: Arc<Core>) {
    let mut applied = core.replica.applied_watch();
    loop {
        let state = Arc::clone(core.replica.state());
        if let Ok(Err(error)) = blocking::run(move || state.write_pending()).await {
            return core.fail_on_disk_error(&error);
        }
        sleep(PAUSE).await;
        if applied.changed().await.is_err() {
            return;
        }
    }
}
