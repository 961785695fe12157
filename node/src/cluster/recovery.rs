//! Continues a log that was lost. An empty cluster imports the recovered leaves under a new origin that the authority
//! has signed.
//!
//! The recovered leaves are proposed again unchanged, one by one, and each must become the same leaf as before. The
//! state depends only on the leaves, so replaying them gives the old tree. Then the recovering version follows as leaf
//! number `size`. Until that leaf is applied, the node signs nothing and accepts no other notes. An interrupted import
//! can be repeated: leaves that already exist are only compared.

use std::sync::Arc;

use ledger::{Command, LeafRef, Outcome, RuleLevel};
use proto::v1;
use receipt::{Bundle, Election, Fingerprint, Leaf, Manifest, RecoveredPrefix};
use tlog::{LeafIndex, TreeSize, leaf_hash};
use tonic::Status;

use crate::cluster::bootstrap::InitialMembers;
use crate::cluster::bundles;
use crate::identity::whoami;
use crate::{Core, submission};

/// The content of a checked request to continue a log.
pub(crate) struct RecoveryPlan {
    pub(crate) members: InitialMembers,
    /// The version that recovers the log.
    pub(crate) manifest: Manifest,
    bundle: Bundle,
    note: Vec<u8>,
    recovered: RecoveredPrefix,
    /// The signed amendments that the bundle has and the recovered leaves lack.
    amendments: Vec<Vec<u8>>,
    /// The level that the rule file names.
    pub(crate) required_level: RuleLevel,
}

/// Opens the chain of versions in a bundle and checks it against the pinned manifest. This takes a while and should run
/// in [`bundles::run_throttled`].
pub(crate) fn open_bundle(
    core: &Core,
    mut bundle: v1::Bundle,
) -> Result<(Bundle, Election), Status> {
    bundles::dedup_and_verify(&mut bundle, core.whoami.genesis)?;
    let bundle = proto::convert::bundle::from_wire(bundle)
        .ok_or_else(|| Status::invalid_argument("a manifest of the bundle is not a note"))?;
    let fingerprint = Fingerprint::of(core.whoami.genesis);
    let election = Election::open(&bundle, fingerprint).map_err(|error| {
        Status::permission_denied(format!(
            "the bundle does not belong to the election that this node has pinned: {error}"
        ))
    })?;
    Ok((bundle, election))
}

/// Checks a request against the pinned manifest. It needs a version that recovers another log under this node's own
/// origin, signed by the authority of the version before it.
pub(crate) fn check(
    core: &Core,
    bundle: v1::Bundle,
    members: Vec<v1::Member>,
) -> Result<RecoveryPlan, Status> {
    let (bundle, election) = open_bundle(core, bundle)?;
    let origin = &core.whoami.origin;
    let recovery = election.versions().iter().find_map(|version| {
        let manifest = version.manifest();
        let recovered = manifest.recovered_prefix.clone()?;
        (manifest.origin == *origin).then_some((version, recovered))
    });
    let Some((version, recovered)) = recovery else {
        return Err(Status::failed_precondition(format!(
            "no version of the bundle recovers a log under this node's origin `{origin}`"
        )));
    };
    let manifest = version.manifest().clone();
    whoami::check_manifest_entry(&core.whoami, &core.disk.public_keys, &manifest)
        .map_err(|error| Status::failed_precondition(error.to_string()))?;
    let mut notes = bundle.manifests.iter().map(|it| &it.note);
    let note = notes.find(|note| note.text_hash() == *version.hash());
    let missing = || Status::invalid_argument("the recovering version is not in the bundle");
    let note = note.ok_or_else(missing)?.bytes().to_vec();
    let amendments = bundle.lost_amendments(&election).into_iter();
    Ok(RecoveryPlan {
        amendments: amendments.map(|it| it.entry().to_vec()).collect(),
        required_level: RuleLevel::new(election.latest_version().rules().rule_level()),
        members: InitialMembers::new(&manifest, members)?,
        bundle,
        manifest,
        note,
        recovered,
    })
}

impl RecoveryPlan {
    /// Records the next recovered leaf at its index.
    pub(crate) async fn import_leaf(
        &self,
        core: &Arc<Core>,
        index: LeafIndex,
        entry: Vec<u8>,
    ) -> Result<(), Status> {
        if index.get() >= self.recovered.size.get() {
            return Err(Status::invalid_argument(
                "there are more leaves than the recovering version names",
            ));
        }
        let expected = leaf_hash(&entry);
        let conflict = |what: &str| {
            Status::failed_precondition(format!(
                "leaf {index} cannot be recovered unchanged: {what}"
            ))
        };
        if let Some(existing) = core.read(move |_, view| view.leaf(index)).await? {
            return if leaf_hash(&existing) == expected {
                Ok(())
            } else {
                Err(conflict("another leaf is already there"))
            };
        }
        let (leaf, note) = Leaf::parse_entry(&entry)
            .map_err(|error| conflict(&format!("it is not a valid leaf: {error}")))?;
        if note.is_none() {
            return Err(conflict("no earlier leaf derives it"));
        }
        let time = core.command_time();
        let command = match leaf.manifest() {
            Some(manifest) => Command::manifest(time, entry, self.files_of(manifest)),
            None => Command::note(time, entry),
        };
        let outcome = submission::record_at_founding(core, command, RuleLevel::FIRST).await?;
        if let Outcome::Refused { refusal, .. } = &outcome {
            return Err(conflict(&refusal.to_string()));
        }
        let is_unchanged = |leaf: LeafRef| leaf.index == index && leaf.hash == expected;
        if !outcome.leaf().is_some_and(is_unchanged) {
            return Err(conflict("it became another leaf"));
        }
        wait_applied(core, index.min_tree_size()).await;
        Ok(())
    }

    /// Ends the recovery with the version that describes it. The log must be the one that this version names. The
    /// recovered leaves were judged by the first rules, which accept everything that later rules accept. New leaves are
    /// judged by the level that all members support.
    ///
    /// The lost amendments go into the same entry, so that no report comes between.
    pub(crate) async fn finish(
        &self,
        core: &Arc<Core>,
        imported_size: TreeSize,
        level: RuleLevel,
    ) -> Result<Outcome, Status> {
        // The stream of a caller that is interrupted just ends. A refused version would raise the level too, and the
        // remaining leaves would then meet rules that may refuse them.
        if imported_size != self.recovered.size {
            return Err(Status::invalid_argument(
                "there are fewer leaves than the recovering version names",
            ));
        }
        let mut files = self.files_of(&self.manifest);
        files.extend(self.amendments.iter().cloned());
        let command = Command::manifest(core.command_time(), self.note.clone(), files);
        Ok(submission::record_at_founding(core, command, level).await?)
    }

    fn files_of(&self, manifest: &Manifest) -> Vec<Vec<u8>> {
        let file = |hash| self.bundle.files.get(hash).cloned();
        let hashes = manifest.named_files();
        hashes.iter().filter_map(file).collect()
    }
}

/// If another node leads, this node applies the leaf a moment later.
async fn wait_applied(core: &Core, size: TreeSize) {
    let mut applied = core.replica.applied_watch();
    let _closed = applied.wait_for(|it| it.tree_size >= size.get()).await;
}
