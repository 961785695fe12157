//! Saves the answers to the questions in a draft file while they are typed, so that a typing error, a "no" at the end
//! or an empty battery does not lose them.
//!
//! Each unit has one file in the folder `drafts` of the outbox. It is deleted only when the report is in the outbox.

use std::path::{Path, PathBuf};

use caucus::{RawWorksheet, UnitId};
use cluster_client::disk::{Directory, Disk as _, write_durably};
use cluster_client::sheet::Sheet;

use crate::cli::shared::{Advise, CliResult, Exit, OrFail};

#[derive(Debug)]
pub(crate) struct Draft {
    folder: Directory,
    name: String,
}

impl Draft {
    pub(crate) fn open(outbox: &Path, unit: &UnitId) -> CliResult<Draft> {
        let folder = outbox.join("drafts");
        let what = format!("cannot open the folder of drafts `{}`", folder.display());
        let folder = Directory::open(&folder)
            .or_fail(Exit::Failed, what)
            .advise("give another outbox with --outbox DIR, or the sheet as a file")?;
        Ok(Draft {
            folder,
            name: format!("{unit}.toml"),
        })
    }

    pub(crate) fn path(&self) -> PathBuf {
        self.folder.path().join(&self.name)
    }

    /// Reads the earlier answers, if there are any. A draft that cannot be read is renamed and ignored.
    pub(crate) fn load(&self) -> Option<RawWorksheet> {
        let bytes = self.folder.read(&self.name).ok()?;
        let text = String::from_utf8(bytes).ok();
        let sheet = text.and_then(|text| Sheet::parse(&text).ok()?.to_raw().ok());
        if sheet.is_none() {
            let new_name = format!("{}.unreadable", self.name);
            let _ = self.folder.rename(&self.name, &new_name);
        }
        sheet
    }

    pub(crate) fn save(&self, answers: &RawWorksheet) -> CliResult<()> {
        let text = Sheet::of_raw(answers)
            .to_toml()
            .or_fail(Exit::Failed, "cannot write the draft")?;
        let what = format!("cannot write the draft `{}`", self.path().display());
        write_durably(&self.folder, &self.name, text.as_bytes()).or_fail(Exit::Failed, what)
    }

    /// Deletes the draft. Call it when the report is in the outbox.
    pub(crate) fn delete(self) {
        // If the file cannot be deleted, its answers are offered again, which is harmless.
        let _ = self.folder.remove(&self.name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn draft_keeps_typed_figures_until_it_is_done() {
        let outbox = tempfile::tempdir().unwrap();
        let unit = UnitId::parse("P-1").unwrap();
        let draft = Draft::open(outbox.path(), &unit).unwrap();
        assert_eq!(draft.load(), None);
        let answers = RawWorksheet {
            unit: "P-1".to_owned(),
            room: [("attendees".to_owned(), 60)].into(),
            ..RawWorksheet::default()
        };
        draft.save(&answers).unwrap();
        assert_eq!(
            Draft::open(outbox.path(), &unit).unwrap().load(),
            Some(answers)
        );
        draft.delete();
        assert_eq!(Draft::open(outbox.path(), &unit).unwrap().load(), None);
    }

    #[test]
    fn a_draft_that_cannot_be_read_is_put_aside_and_not_lost() {
        let outbox = tempfile::tempdir().unwrap();
        let unit = UnitId::parse("P-1").unwrap();
        let draft = Draft::open(outbox.path(), &unit).unwrap();
        std::fs::write(draft.path(), "half a she").unwrap();
        assert_eq!(draft.load(), None);
        let new_name = outbox.path().join("drafts/P-1.toml.unreadable");
        assert_eq!(std::fs::read_to_string(new_name).unwrap(), "half a she");
    }
}
