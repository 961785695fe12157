//! Evidence of contradictions between two views of one log, kept as files for people. The program neither reads the
//! files again nor acts on them.
//!
//! A node that contradicts others repeatedly must neither fill the disk nor prevent evidence about other nodes. So each
//! kind of evidence has its own limit. Evidence of a split view also proves who signed both sides, so there each such
//! node has its own limit: the first file that names a node is always kept.

use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::telemetry::Counter;
use parking_lot::Mutex;

use crate::process::blocking;

/// The kind of evidence for two histories. Its file is named by the tree size and the nodes that signed both:
/// `40-n1-n3`.
const SPLIT_VIEW: &str = "split-view";

/// The largest number of files of one kind that one run writes.
const MAX_PER_KIND: usize = 64;

/// The largest number of split views that one run writes for one node, unless they also name a node below this limit.
/// One proves that the node cheated; more show how long it continued.
const MAX_PER_NODE: usize = 16;

#[derive(Debug)]
pub(crate) struct Evidence {
    folder: PathBuf,
    /// The number of files written by this run, by the limit that they count towards.
    file_counts: Mutex<BTreeMap<String, usize>>,
    counter: Counter,
}

impl Evidence {
    pub(crate) fn new(folder: PathBuf, counter: Counter) -> Self {
        Self {
            folder,
            file_counts: Mutex::default(),
            counter,
        }
    }

    /// Saves `text` durably as `<kind>-<about>.txt`, unless that file exists. A failure is only logged, because the
    /// caller's reaction to the contradiction must not depend on a file.
    pub(crate) fn save(&self, kind: &str, label: &str, text: &str) {
        let path = self.folder.join(format!("{kind}-{label}.txt"));
        if path.exists() {
            return;
        }
        let (limits, max_files) = limits_for(kind, label);
        if !self.reserve(&limits, max_files) {
            tracing::debug!(
                kind,
                about = label,
                "the limit for this kind of evidence is reached"
            );
            return;
        }
        self.counter.increment();
        let result = blocking::in_place(|| {
            std::fs::create_dir_all(&self.folder).map_err(|error| error.to_string())?;
            store::write_durably(&path, text.as_bytes()).map_err(|error| error.to_string())
        });
        match result {
            Ok(()) => tracing::error!(evidence = %path.display(), "two views of the log differ"),
            Err(error) => {
                self.release(&limits);
                tracing::error!(error, text, "evidence could not be saved");
            }
        }
    }

    /// Counts a file towards each of these limits, if at least one of them is not reached.
    fn reserve(&self, limits: &[String], max_files: usize) -> bool {
        let mut file_counts = self.file_counts.lock();
        let has_space = |name: &String| file_counts.get(name).is_none_or(|it| *it < max_files);
        if !limits.iter().any(has_space) {
            return false;
        }
        for name in limits {
            let count = file_counts.entry(name.clone()).or_default();
            *count = count.saturating_add(1);
        }
        true
    }

    fn release(&self, limits: &[String]) {
        let mut file_counts = self.file_counts.lock();
        for name in limits {
            if let Some(count) = file_counts.get_mut(name) {
                *count = count.saturating_sub(1);
            }
        }
    }
}

/// The names of the limits that a file counts towards, and how many files each allows. A node whose id has a hyphen has
/// one limit for each part of the id.
fn limits_for(kind: &str, label: &str) -> (Vec<String>, usize) {
    match label.split_once('-') {
        Some((_size, signers)) if kind == SPLIT_VIEW => {
            let names = signers.split('-').map(|node| format!("{kind}-{node}"));
            (names.collect(), MAX_PER_NODE)
        }
        Some(_) | None => (vec![kind.to_owned()], MAX_PER_KIND),
    }
}

#[cfg(test)]
mod tests {
    use crate::telemetry::Metrics;

    use super::*;

    fn open() -> (tempfile::TempDir, Metrics, Evidence) {
        let folder = tempfile::tempdir().unwrap();
        let metrics = Metrics::new().unwrap();
        let counter = metrics.split_view_evidence.clone();
        let evidence = Evidence::new(folder.path().join("evidence"), counter);
        (folder, metrics, evidence)
    }

    /// The number of files in the folder whose names begin with `prefix`.
    fn saved_files(evidence: &Evidence, prefix: &str) -> usize {
        let files = std::fs::read_dir(&evidence.folder).unwrap();
        let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
        names.filter(|name| name.starts_with(prefix)).count()
    }

    #[test]
    fn one_contradiction_is_kept_once() {
        let (_folder, metrics, evidence) = open();
        for text in ["first", "second"] {
            evidence.save("mismatch", "2-40", text);
        }
        let result = std::fs::read_to_string(evidence.folder.join("mismatch-2-40.txt"));
        assert_eq!(result.unwrap(), "first");
        let text = metrics.encode().unwrap();
        assert!(text.contains("\ntally_split_view_evidence_total 1\n"));
    }

    /// A node asks others to cosign invented trees, size after size, and then shows two histories.
    #[test]
    fn no_number_of_wrong_questions_takes_the_room_of_a_split_view() {
        let (_folder, _metrics, evidence) = open();
        for size in 0..300 {
            evidence.save("mismatch", &format!("2-{size}"), "a question");
        }
        evidence.save("split-view", "300-n2", "two histories");
        assert_eq!(saved_files(&evidence, "split-view"), 1);
        assert_eq!(saved_files(&evidence, "mismatch"), MAX_PER_KIND);
    }

    /// A node that signs two histories at every size cannot prevent it either, nor can contradictions without a named
    /// node.
    #[test]
    fn the_first_accused_node_is_named_by_a_file() {
        let (_folder, _metrics, evidence) = open();
        for size in 0..300 {
            evidence.save("split-view", &size.to_string(), "one side lies");
            evidence.save("split-view", &format!("{size}-n2"), "two histories");
            evidence.save("split-view", &format!("{size}-n2-n4"), "two histories");
        }
        evidence.save("split-view", "7-n1-n2", "two histories");
        assert_eq!(saved_files(&evidence, "split-view-7-n1-n2"), 1);
        let all = saved_files(&evidence, "split-view");
        assert!(all <= MAX_PER_KIND + 3 * MAX_PER_NODE, "{all}");
    }

    #[test]
    fn evidence_that_was_not_written_counts_against_no_limit() {
        let (_folder, _metrics, evidence) = open();
        std::fs::write(&evidence.folder, "no folder").unwrap();
        for size in 0..100 {
            evidence.save("split-view", &format!("{size}-n2"), "two histories");
        }
        std::fs::remove_file(&evidence.folder).unwrap();
        evidence.save("split-view", "100-n2", "two histories");
        assert_eq!(saved_files(&evidence, "split-view"), 1);
    }
}
