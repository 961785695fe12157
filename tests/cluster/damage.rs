//! A disk that alters its data. The data directory of one node is damaged in many ways and places while the other two
//! nodes run. The node must either refuse to start and name the damage, or serve correct data.
//!
//! ```text
//! the log, its mark, the identity, cosigner.state    exit code 78: a node that lost its votes must not vote
//! keys, certificates, configuration                  exit code 64
//! the state, its pointer                             set aside and rebuilt from the log, or fetched from
//!                                                    another member if the log lacks its first entries
//! RocksDB's own IDENTITY, snapshots, an older mark   no effect: no decision depends on them
//! checkpoints.log                                    the damaged part is cut off; the other nodes have it
//! ```
//! The tests of `replica` check the hashes of transferred snapshots. The membership tests cover an old copy of the
//! whole directory.

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Duration;

use ledger::RuleLevel;
use tests::figures::TestMeasurements;
use tests::metrics::metric;
use tests::stage::Stage;

use super::identity::copy_folder;

/// The kind of damage to a file.
#[derive(Debug, Clone, Copy)]
enum Harm {
    /// One bit in the middle.
    Flip,
    /// One bit 40 bytes before the end.
    FlipLast,
    /// Zeros one page in the middle, or the whole file if it is smaller.
    Zero,
    /// Removes the second half.
    Cut,
    /// Swaps two pages in the middle, or the two halves if the file has fewer than three pages.
    Swap,
    Delete,
}

impl Harm {
    fn inflict(self, file: &Path) {
        const PAGE: usize = 4096;
        let mut bytes = fs::read(file).unwrap();
        let length = bytes.len();
        let middle = bytes.len() / 2;
        match self {
            Harm::Flip => bytes[middle] ^= 0x10,
            Harm::FlipLast => bytes[length - 40.min(length)] ^= 0x10,
            Harm::Zero => {
                let start = middle.saturating_sub(PAGE / 2);
                let end = (start + PAGE).min(length);
                bytes[start..end].fill(0);
            }
            Harm::Cut => bytes.truncate(middle),
            Harm::Swap => {
                let size = if length >= 3 * PAGE { PAGE } else { middle };
                let (one, two) = bytes.split_at_mut(size);
                one.swap_with_slice(&mut two[..size]);
            }
            Harm::Delete => return fs::remove_file(file).unwrap(),
        }
        fs::write(file, bytes).unwrap();
    }
}

/// The expected reaction of the node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reaction {
    /// It exits with this code and one line of explanation.
    Refuses(i32),
    /// It starts and has the same tree as the others.
    Starts,
    /// It sets its state aside, rebuilds it, and has the same tree as the others.
    Rebuilds,
    /// It exits with code 78 or starts with the correct tree, depending on the damaged byte.
    NeverWrong,
}
use Reaction::{NeverWrong, Rebuilds, Refuses, Starts};

/// A cluster whose first node is damaged repeatedly.
struct DamageRig {
    stage: Stage,
    folder: PathBuf,
    size: u64,
    cases: usize,
    refused: usize,
    rebuilt: usize,
}

impl DamageRig {
    async fn set_up() -> DamageRig {
        Self::set_up_with("").await
    }

    /// Starts the cluster with these lines at the end of every node's configuration.
    async fn set_up_with(lines: &str) -> DamageRig {
        const REPORTS: u64 = 12;
        let stage = Stage::prepare(2 * REPORTS, 3).unwrap();
        stage.append_config(lines).unwrap();
        let stage = stage.start().await.unwrap();
        for n in 0..12 {
            stage.send_report(n).await.unwrap();
        }
        let size = REPORTS + 1;
        stage.cluster.wait_for_same_tree(size).await.unwrap();
        stage.cluster.stop(1).await.unwrap();
        let folder = stage.cluster.node_folder(1).unwrap();
        DamageRig {
            stage,
            folder,
            size,
            cases: 0,
            refused: 0,
            rebuilt: 0,
        }
    }

    /// Starts node 1, records one report and stops the node again.
    async fn record_one_more(&mut self) {
        self.record(12..13).await;
        self.stage.cluster.stop(1).await.unwrap();
    }

    /// Starts node 1 and records reports. Stops it when its log has dropped an entry that its state lacked before.
    async fn record_until_purged(&mut self) {
        let before = self
            .stage
            .cluster
            .wait_for_same_tree(self.size)
            .await
            .unwrap();
        let applied = before
            .iter()
            .map(|status| status.applied_index)
            .max()
            .unwrap();
        self.record(12..24).await;
        // The node drops entries only after a snapshot, which it writes in the background.
        let purged = async || {
            let purged = metric(&self.stage, 1, "tally_raft_purged_index").await;
            (purged.ok()? > applied).then_some(())
        };
        let cluster = &self.stage.cluster;
        let purged = cluster.wait("a purge", Duration::from_secs(30), purged);
        purged.await.unwrap();
        cluster.stop(1).await.unwrap();
    }

    /// Starts node 1 and records the reports of these units.
    async fn record(&mut self, units: Range<usize>) {
        assert!(matches!(self.start().await, Serves));
        for n in units {
            self.stage.send_report(n).await.unwrap();
            self.size += 1;
        }
        self.stage
            .cluster
            .wait_for_same_tree(self.size)
            .await
            .unwrap();
    }

    fn save_copy(&self, name: &str) -> PathBuf {
        let saved_copy = self.stage.folder().join(name);
        copy_folder(&self.folder, &saved_copy);
        saved_copy
    }

    fn put_back(&self, saved_copy: &Path) {
        fs::remove_dir_all(&self.folder).unwrap();
        copy_folder(saved_copy, &self.folder);
    }

    /// Restores the directory from `saved_copy`, damages it, starts the node and checks its reaction.
    async fn run_case(
        &mut self,
        saved_copy: &Path,
        what: &str,
        harm: impl FnOnce(&Path),
        expected: Reaction,
    ) {
        self.put_back(saved_copy);
        harm(&self.folder);
        self.cases += 1;
        let outcome = self.start().await;
        match (expected, &outcome) {
            (Refuses(expected), Ended(code, output)) => {
                assert_eq!((*code, output.len()), (expected, 1), "{what}: {output:?}");
                self.refused += 1;
            }
            (NeverWrong, Ended(code, output)) => {
                assert_eq!((*code, output.len()), (78, 1), "{what}: {output:?}");
                self.refused += 1;
            }
            (Starts | Rebuilds | NeverWrong, Serves) => {
                let is_set_aside = self.folder.join("data/damaged/1").is_dir();
                let is_expected = expected == NeverWrong || is_set_aside == (expected == Rebuilds);
                assert!(is_expected, "{what}: set aside {is_set_aside}");
                if is_set_aside {
                    self.rebuilt += 1;
                    self.expect_set_aside_metric(what).await;
                }
                self.stage.cluster.kill(1).await.unwrap();
            }
            (_, _) => panic!("{what}: {expected:?} was expected, the node {outcome:?}"),
        }
    }

    /// Like [`Self::run_case`]; the node must also log that it fetched a snapshot.
    async fn run_fetch_case(
        &mut self,
        saved_copy: &Path,
        what: &str,
        harm: impl FnOnce(&Path),
        expected: Reaction,
    ) {
        self.run_case(saved_copy, what, harm, expected).await;
        self.wait_for_message("a snapshot was fetched", 1).await;
    }

    /// Waits until node 1 has logged `words` this many times since its folder was restored.
    async fn wait_for_message(&self, words: &str, times: usize) {
        let log = self.folder.join("node.log");
        let saved_log = self.stage.folder().join("kept/node.log");
        let before = fs::read_to_string(saved_log)
            .unwrap()
            .matches(words)
            .count();
        let logged = async || {
            let printed = fs::read_to_string(&log).unwrap_or_default();
            (printed.matches(words).count() >= before + times).then_some(())
        };
        let cluster = &self.stage.cluster;
        let logged = cluster.wait(words, Duration::from_secs(30), logged).await;
        logged.unwrap();
    }

    /// Starts node 1, and waits until it has the same tree as the others or has exited.
    async fn start(&mut self) -> StartOutcome {
        let log = self.folder.join("node.log");
        let before = fs::read_to_string(&log).unwrap_or_default().len();
        self.stage.cluster.start_node(1).unwrap();
        let size = self.size;
        let read_exit_message = || {
            let printed = fs::read_to_string(&log).unwrap_or_default();
            let lines = printed.get(before..).unwrap_or_default().lines();
            let output: Vec<String> = lines
                .filter(|line| line.starts_with("tally-node: "))
                .map(str::to_owned)
                .collect();
            (!output.is_empty()).then_some(output)
        };
        let cluster = &self.stage.cluster;
        let exit_message = cluster.wait(
            "node 1 to serve or end",
            Duration::from_secs(30),
            async || {
                if let Some(output) = read_exit_message() {
                    return Some(Some(output));
                }
                let statuses = cluster.statuses().await;
                let [Some(one), Some(other), ..] = statuses.as_slice() else {
                    return None;
                };
                let is_same = one.tree_size >= size
                    && (&one.root, &one.leaf_digest) == (&other.root, &other.leaf_digest);
                is_same.then_some(None)
            },
        );
        let exit_message = exit_message.await.unwrap();
        match exit_message {
            None => Serves,
            Some(output) => {
                let (status, _) = self.stage.cluster.wait_for_exit(1).await.unwrap();
                Ended(status.code().unwrap(), output)
            }
        }
    }

    fn print_figures(&self, scenario: &'static str) {
        TestMeasurements::of(scenario)
            .count("rows", self.cases)
            .count("refused", self.refused)
            .count("rebuilt", self.rebuilt)
            .print();
    }

    /// Checks the metric that an alert uses.
    async fn expect_set_aside_metric(&self, what: &str) {
        let operations = self.stage.cluster.operations_address(1).unwrap();
        let (_, metrics) = super::ports::get(operations, "/metrics").await.unwrap();
        assert!(metrics.contains("\ntally_states_set_aside 1"), "{what}");
    }
}

#[derive(Debug)]
enum StartOutcome {
    Serves,
    Ended(i32, Vec<String>),
}
use StartOutcome::{Ended, Serves};

/// The largest file in a folder of the data directory whose name starts or ends with `part`.
fn file_in(node: &Path, folder: &str, part: &str) -> PathBuf {
    let folder = node.join("data").join(folder);
    fs::read_dir(&folder)
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| {
            let name = path.file_name().unwrap().to_str().unwrap();
            name.ends_with(part) || name.starts_with(part)
        })
        .max_by_key(|path| path.metadata().unwrap().len())
        .unwrap_or_else(|| panic!("no `{part}` in `{}`", folder.display()))
}

fn state_folder(node: &Path) -> String {
    let folder = fs::read_dir(node.join("data/state")).unwrap();
    let names = folder.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    format!("state/{}", names.max().unwrap())
}

/// With any damage to the log, the node refuses to start, whether the entries are in the write-ahead log or in tables.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_log_or_mark_is_refused() {
    let mut rig = DamageRig::set_up().await;
    let old_copy = rig.save_copy("fresh");
    // One more entry makes the log in the first copy an older one.
    rig.record_one_more().await;
    // When the log was opened, the entries of the first run were moved into a table. The later entry is in the
    // write-ahead log.
    let saved_copy = rig.save_copy("kept");

    for harm in [
        Harm::Flip,
        Harm::FlipLast,
        Harm::Zero,
        Harm::Cut,
        Harm::Delete,
    ] {
        let what = format!("write-ahead log, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&file_in(node, "log", ".log"));
        rig.run_case(&saved_copy, &what, inflict, Refuses(78)).await;
    }
    for harm in [Harm::Flip, Harm::Zero, Harm::Cut, Harm::Swap, Harm::Delete] {
        let what = format!("table of the log, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&file_in(node, "log", ".sst"));
        rig.run_case(&saved_copy, &what, inflict, Refuses(78)).await;
    }
    for (file, harms) in [
        ("MANIFEST-", [Harm::Flip, Harm::Cut, Harm::Delete]),
        ("CURRENT", [Harm::Flip, Harm::Cut, Harm::Delete]),
    ] {
        for harm in harms {
            let what = format!("{file} of the log, {harm:?}");
            let inflict = |node: &Path| harm.inflict(&file_in(node, "log", file));
            rig.run_case(&saved_copy, &what, inflict, Refuses(78)).await;
        }
    }
    let older = |node: &Path| {
        fs::remove_dir_all(node.join("data/log")).unwrap();
        copy_folder(&old_copy.join("data/log"), &node.join("data/log"));
    };
    rig.run_case(&saved_copy, "an older log", older, Refuses(78))
        .await;
    let inflict = |node: &Path| fs::remove_file(file_in(node, "log", "IDENTITY")).unwrap();
    rig.run_case(&saved_copy, "IDENTITY of the log", inflict, Starts)
        .await;
    damage_small_files(&mut rig, &saved_copy, &old_copy).await;

    // The others continued in the meantime. The undamaged directory is still accepted.
    rig.stage.send_report(13).await.unwrap();
    rig.put_back(&saved_copy);
    rig.stage.cluster.start_node(1).unwrap();
    rig.stage
        .cluster
        .wait_for_same_tree(rig.size + 1)
        .await
        .unwrap();
    rig.print_figures("damage to the log and small files");
}

/// Damages the files next to the databases.
async fn damage_small_files(rig: &mut DamageRig, saved_copy: &Path, old_copy: &Path) {
    for file in ["log.mark", "identity", "cosigner.state"] {
        for harm in [Harm::Flip, Harm::Zero, Harm::Cut, Harm::Delete] {
            let what = format!("{file}, {harm:?}");
            let inflict = |node: &Path| harm.inflict(&node.join("data").join(file));
            rig.run_case(saved_copy, &what, inflict, Refuses(78)).await;
        }
    }
    // The mark is a lower bound, so an older mark is still correct.
    let inflict = |node: &Path| {
        let mark = "data/log.mark";
        fs::copy(old_copy.join(mark), node.join(mark)).unwrap();
    };
    rig.run_case(saved_copy, "an older mark", inflict, Starts)
        .await;
    // Published checkpoints are checked when they are read, and the other nodes have them too.
    for harm in [Harm::Flip, Harm::Cut, Harm::Delete] {
        let what = format!("checkpoints.log, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&node.join("data/checkpoints.log"));
        rig.run_case(saved_copy, &what, inflict, Starts).await;
    }
    for file in ["log.key", "cosigner.key", "node.toml"] {
        for harm in [Harm::Zero, Harm::Cut, Harm::Delete] {
            let what = format!("{file}, {harm:?}");
            let inflict = |node: &Path| harm.inflict(&node.join(file));
            rig.run_case(saved_copy, &what, inflict, Refuses(64)).await;
        }
    }
}

/// With any damage to the state, the node rebuilds it from the log, keeps the damaged state, and sets a metric for an
/// alert. If RocksDB can tell where the damage starts, only the entries after that point are applied again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_state_is_made_again_from_the_log() {
    let mut rig = DamageRig::set_up().await;
    let old_copy = rig.save_copy("fresh");
    rig.record_one_more().await;
    let saved_copy = rig.save_copy("kept");

    for harm in [Harm::Flip, Harm::Zero, Harm::Cut, Harm::Delete] {
        let what = format!("table of the state, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&file_in(node, &state_folder(node), ".sst"));
        rig.run_case(&saved_copy, &what, inflict, Rebuilds).await;
    }
    for harm in [Harm::Flip, Harm::Zero, Harm::Cut, Harm::Delete] {
        let what = format!("write-ahead log of the state, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&file_in(node, &state_folder(node), ".log"));
        rig.run_case(&saved_copy, &what, inflict, NeverWrong).await;
    }
    // A truncated manifest may still open, as a state with missing parts.
    for (file, harm, reaction) in [
        ("MANIFEST-", Harm::Cut, NeverWrong),
        ("MANIFEST-", Harm::Delete, Rebuilds),
        ("CURRENT", Harm::Cut, Rebuilds),
        ("CURRENT", Harm::Delete, Rebuilds),
    ] {
        let what = format!("{file} of the state, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&file_in(node, &state_folder(node), file));
        rig.run_case(&saved_copy, &what, inflict, reaction).await;
    }
    for harm in [Harm::Flip, Harm::Cut, Harm::Delete] {
        let what = format!("CURRENT_STATE, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&node.join("data/CURRENT_STATE"));
        rig.run_case(&saved_copy, &what, inflict, Rebuilds).await;
    }
    let inflict =
        |node: &Path| fs::remove_dir_all(node.join("data").join(state_folder(node))).unwrap();
    rig.run_case(&saved_copy, "the whole state", inflict, Rebuilds)
        .await;
    let inflict = |node: &Path| {
        let _ = fs::remove_dir_all(node.join("data/snapshots"));
    };
    rig.run_case(&saved_copy, "the snapshots", inflict, Starts)
        .await;
    // The state follows from the log, so an older state is brought up to date.
    let older = |node: &Path| {
        fs::remove_dir_all(node.join("data/state")).unwrap();
        copy_folder(&old_copy.join("data/state"), &node.join("data/state"));
        let pointer = "data/CURRENT_STATE";
        fs::copy(old_copy.join(pointer), node.join(pointer)).unwrap();
    };
    rig.run_case(&saved_copy, "an older state", older, Starts)
        .await;
    rig.print_figures("damage to the state");
}

/// If the log no longer has its first entries, the state cannot be rebuilt from it. The node then fetches a snapshot
/// from another member, and waits until one is available.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_state_whose_log_has_dropped_its_beginning_comes_from_another_member() {
    let mut rig = DamageRig::set_up_with("\n[raft]\nkeep_entries = 4\n").await;
    let old_copy = rig.save_copy("fresh");
    rig.record_until_purged().await;
    let saved_copy = rig.save_copy("kept");

    for harm in [Harm::Flip, Harm::Delete] {
        let what = format!("table of the state, {harm:?}");
        let inflict = |node: &Path| harm.inflict(&file_in(node, &state_folder(node), ".sst"));
        rig.run_fetch_case(&saved_copy, &what, inflict, Rebuilds)
            .await;
    }
    let inflict = |node: &Path| fs::remove_file(node.join("data/CURRENT_STATE")).unwrap();
    let what = "CURRENT_STATE, Delete";
    rig.run_fetch_case(&saved_copy, what, inflict, Rebuilds)
        .await;
    // A crash can leave this condition after the state was set aside and before the snapshot was fetched.
    let inflict = |node: &Path| {
        fs::remove_dir_all(node.join("data/state")).unwrap();
        fs::remove_file(node.join("data/CURRENT_STATE")).unwrap();
    };
    let what = "no state at all";
    rig.run_fetch_case(&saved_copy, what, inflict, Starts).await;
    let older = |node: &Path| {
        fs::remove_dir_all(node.join("data/state")).unwrap();
        copy_folder(&old_copy.join("data/state"), &node.join("data/state"));
        let pointer = "data/CURRENT_STATE";
        fs::copy(old_copy.join(pointer), node.join(pointer)).unwrap();
    };
    let what = "a state from before the log begins";
    rig.run_fetch_case(&saved_copy, what, older, Starts).await;

    // At first no other member is running.
    rig.put_back(&saved_copy);
    fs::remove_file(rig.folder.join("data/CURRENT_STATE")).unwrap();
    for other in [2, 3] {
        rig.stage.cluster.stop(other).await.unwrap();
    }
    rig.stage.cluster.start_node(1).unwrap();
    rig.wait_for_message("no snapshot from this member", 2)
        .await;
    for other in [2, 3] {
        rig.stage.cluster.start_node(other).unwrap();
    }
    let statuses = rig
        .stage
        .cluster
        .wait_for_same_tree(rig.size)
        .await
        .unwrap();
    rig.wait_for_message("a snapshot was fetched", 1).await;
    // The entry that raised the rule level is no longer in the log; the snapshot has the level.
    let level = RuleLevel::NEWEST.get();
    assert!(statuses.iter().all(|status| status.rule_level == level));
    rig.print_figures("damage to a state whose log has dropped its beginning");
}

/// A change that no checksum detects: a valid row with another content. The node finds that its tables do not match its
/// leaves, and stops. The others continue.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wrong_row_below_the_checksums_stops_its_node() {
    let mut rig = DamageRig::set_up().await;
    let saved_copy = rig.save_copy("kept");
    let rewrite = |node: &Path| {
        let directory = store::DataDir::lock(&node.join("data")).unwrap();
        let mut tables: Vec<&'static str> = ledger::Table::ALL
            .iter()
            .map(|table| table.name())
            .collect();
        tables.push("replica");
        let state = store::StateStore::open(&directory, &tables)
            .unwrap()
            .current();
        let leaf = ledger::Table::Leaf.name();
        let mut found = None;
        let mut nth = 0;
        state
            .scan(leaf, &[], &mut |key, value| {
                nth += 1;
                found = Some((key.to_vec(), value.to_vec()));
                if nth == 5 {
                    std::ops::ControlFlow::Break(())
                } else {
                    std::ops::ControlFlow::Continue(())
                }
            })
            .unwrap();
        let (key, mut value) = found.unwrap();
        let last = value.len() - 10;
        value[last] ^= 1;
        state.write([(leaf, &key[..], Some(&value[..]))]).unwrap();
        state.sync_wal().unwrap();
    };
    rig.run_case(&saved_copy, "another leaf", rewrite, Refuses(78))
        .await;
    rig.stage.send_report(12).await.unwrap();
    rig.print_figures("a wrong row below the checksums");
}
