//! Notices that files of the data directory were deleted. Writes to an open file still succeed then, but the next start
//! finds nothing. The state and the published checkpoints are not watched, because a start makes them again.

use std::sync::Arc;
use std::time::Duration;

use super::open::Disk;
use crate::Core;
use crate::cosigning::stop::StopKind;
use crate::process::tasks::every;

const PERIOD: Duration = Duration::from_secs(1);

/// Watches for as long as the node runs. The node then signs no more receipts, and keeps serving the log for a backup.
pub(crate) async fn watch(core: Arc<Core>) {
    let mut tick = every(PERIOD);
    let mut last_missing = None;
    loop {
        tick.tick().await;
        let missing = core.run_blocking(|core| missing_file(&core.disk)).await;
        let missing = missing.ok().flatten();
        if let Some(file) = missing.as_ref().filter(|_| missing == last_missing) {
            core.observations().are_files_deleted = true;
            let reason = format!("`{file}` was deleted from its data directory");
            core.stop_cosigning(StopKind::FilesDeleted, &reason);
        }
        last_missing = missing;
    }
}

fn missing_file(disk: &Disk) -> Option<String> {
    let admitted = disk.membership.is_admitted().then_some("admitted");
    let mut names = ["identity", "cosigner.state"].into_iter().chain(admitted);
    let is_missing =
        |name: &&str| matches!(disk.directory.root().join(name).try_exists(), Ok(false));
    let small_file = names.find(is_missing).map(str::to_owned);
    small_file.or_else(|| disk.log.missing_file())
}
