//! How messages that were taken are marked. A recovered log has none of the photographs that the previous
//! log took. So it has its own marks, and every message is taken again.

use receipt::Election;
use tlog::{Origin, sha256};

/// The keyword and the folder of a log that was never recovered.
const DEFAULT_KEYWORD: &str = "$TallyTaken";
const DEFAULT_FOLDER: &str = "Tally taken";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TakenMarks {
    pub(super) keyword: String,
    pub(super) folder: String,
    /// The folders of the logs that this one was recovered from.
    pub(super) earlier_folders: Vec<String>,
}

impl Default for TakenMarks {
    fn default() -> Self {
        Self {
            keyword: DEFAULT_KEYWORD.to_owned(),
            folder: DEFAULT_FOLDER.to_owned(),
            earlier_folders: Vec::new(),
        }
    }
}

impl TakenMarks {
    pub fn of(election: &Election) -> Self {
        let manifests = election.versions().iter().map(receipt::Version::manifest);
        let recoveries = manifests.filter(|manifest| manifest.recovered_prefix.is_some());
        recoveries.fold(Self::default(), |marks, manifest| {
            marks.after_recovery(&manifest.origin)
        })
    }

    pub(super) fn after_recovery(mut self, origin: &Origin) -> Self {
        let hash = sha256(origin.as_str().as_bytes()).to_hex();
        self.earlier_folders.push(self.folder);
        self.keyword = format!("{DEFAULT_KEYWORD}-{hash:.8}");
        self.folder = format!("{DEFAULT_FOLDER} {hash:.8}");
        self
    }

    /// Whether these flags have the keyword. Some servers change its case.
    pub(super) fn has_keyword(&self, flags: &[String]) -> bool {
        let is_keyword = |flag: &String| flag.eq_ignore_ascii_case(&self.keyword);
        flags.iter().any(is_keyword)
    }
}
