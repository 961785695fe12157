//! An open state: written at once, synced when asked.

use std::io;
use std::ops::ControlFlow;
use std::sync::Mutex;

use bytes::Bytes;
use ledger::{Changes, Command, Fault, Memory, Table, Tables, UnixMillis, Value, View};
use replica::interfaces::State;

use super::super::has_mutant;
use super::image::{SimImage, SimIncoming};
use super::{Rows, SimDisk};

pub struct SimState {
    view: Mutex<Rows>,
    disk: SimDisk,
}

impl SimState {
    pub(super) fn open(disk: SimDisk) -> Self {
        let view = Mutex::new(disk.lock().state.clone());
        Self { view, disk }
    }

    pub fn rows(&self) -> Memory {
        self.view.lock().unwrap().memory.clone()
    }
}

impl Tables for SimState {
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Value>, Fault> {
        self.view.lock().unwrap().memory.read(table, key)
    }

    fn scan(
        &self,
        table: Table,
        prefix: &[u8],
        visit: &mut dyn FnMut(&[u8], &[u8]) -> ControlFlow<()>,
    ) -> Result<(), Fault> {
        self.view.lock().unwrap().memory.scan(table, prefix, visit)
    }
}

impl State for SimState {
    type Image = SimImage;
    type IncomingImage = SimIncoming;

    fn applied(&self) -> io::Result<Option<Bytes>> {
        Ok(self.view.lock().unwrap().applied.clone())
    }

    fn commit(&self, mut changes: Changes, applied: Bytes) -> io::Result<()> {
        if has_mutant("dedupe-off") {
            changes.rows.retain(|row| row.table != Table::Text);
        }
        let mut view = self.view.lock().unwrap();
        let mut data = self.disk.lock();
        let mut commits = vec![(changes, applied.clone())];
        view.apply(&commits[0]);
        if has_mutant("system-time-in-apply") {
            let local_time = View::new(&view.memory).latest_command_time().unwrap().get()
                + 1
                + data.random.below(1_000);
            let empty_note = Command::note(UnixMillis::new(local_time), Vec::new());
            let (_, changes) = ledger::apply(&view.memory, &empty_note).unwrap();
            commits.push((changes, applied));
            view.apply(&commits[1]);
        }
        data.unsynced.extend(commits);
        Ok(())
    }

    fn sync(&self) -> io::Result<()> {
        let mut data = self.disk.lock();
        let unsynced = std::mem::take(&mut data.unsynced);
        for commit in &unsynced {
            data.state.apply(commit);
        }
        Ok(())
    }

    fn make_image(&self) -> io::Result<SimImage> {
        // Copying a database also flushes it, and the log may be purged after that.
        self.sync()?;
        let view = self.view.lock().unwrap();
        let image = SimImage::of(&view);
        self.disk.lock().image = Some(image.clone());
        Ok(image)
    }

    fn image(&self) -> io::Result<Option<SimImage>> {
        Ok(self.disk.lock().image.clone())
    }

    fn receive(&self) -> io::Result<SimIncoming> {
        Ok(SimIncoming { files: Vec::new() })
    }

    fn install(&self, image: SimImage) -> io::Result<()> {
        let rows = image.rows()?;
        let mut data = self.disk.lock();
        data.unsynced.clear();
        data.state = rows.clone();
        data.image = Some(image);
        data.snapshots_installed += 1;
        data.purged_at_state_loss = None;
        *self.view.lock().unwrap() = rows;
        Ok(())
    }
}
