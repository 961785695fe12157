//! This build computes the same state from a stored Raft log as the release did. A node with a damaged state relies on
//! that, and no other test runs the old rules of headquarters.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, ensure};
use ledger::{Table, Tables};
use replica::rocks::{RocksLog, RocksState};
use store::{BootId, DataDir, LogDb, LogOptions};

use super::night::StoredNight;
use super::release::Release;
use super::restart::check_contains;

#[tokio::test]
async fn stored_logs_of_every_release_give_the_stored_rows() -> anyhow::Result<()> {
    for release in Release::all() {
        check_release(&release).await?;
    }
    Ok(())
}

pub(super) async fn check_release(release: &Release) -> anyhow::Result<()> {
    for source in release.nights()? {
        let night = StoredNight::unpack(&source)?;
        let checked = check_node(&night.path("election/nodes/n1/data")).await;
        checked.with_context(|| format!("replay `{}`", source.display()))?;
    }
    Ok(())
}

async fn check_node(data: &Path) -> anyhow::Result<()> {
    let directory = DataDir::lock(data)?;
    let identity = directory.identity()?.context("read the identity")?;
    let options = LogOptions {
        boot: BootId::current()?,
        observer: Arc::new(()),
    };
    let log = RocksLog::new(Arc::new(LogDb::open(&directory, &identity, options)?));
    let stored = RocksState::open(&directory)?;
    let last_index = replica::applied_index(&stored)?.context("the state is empty")?;

    let scratch = tempfile::tempdir()?;
    let replayed = RocksState::open(&DataDir::lock(scratch.path())?)?;
    replica::replay(&log, &replayed, last_index).await?;

    let mut row_count = 0;
    for table in Table::ALL {
        let before = rows(&stored, *table)?;
        let now = rows(&replayed, *table)?;
        for key in before.keys().chain(now.keys()) {
            let [before, now] = [&before, &now].map(|rows| rows.get(key));
            ensure!(
                before == now || has_only_gained_fields(before, now),
                "the row `{}` of `{table}` was {:?} and is {:?}",
                key.escape_ascii(),
                before.map(|row| row.escape_ascii().to_string()),
                now.map(|row| row.escape_ascii().to_string()),
            );
        }
        row_count += before.len();
    }
    ensure!(row_count > 0, "the state has no rows");
    Ok(())
}

/// The rows of headquarters are JSON, and later releases write more fields.
fn has_only_gained_fields(before: Option<&Vec<u8>>, now: Option<&Vec<u8>>) -> bool {
    let [before, now] = [before, now].map(|row| serde_json::from_slice(row?).ok());
    before
        .zip(now)
        .is_some_and(|(before, now)| check_contains(&now, &before, "").is_ok())
}

fn rows(state: &RocksState, table: Table) -> anyhow::Result<BTreeMap<Vec<u8>, Vec<u8>>> {
    let mut rows = BTreeMap::new();
    state.scan(table, &[], &mut |key, value| {
        rows.insert(key.to_vec(), value.to_vec());
        ControlFlow::Continue(())
    })?;
    Ok(rows)
}
