//! An election as a verifier sees it: the verified versions of its manifest, the files that they name, and
//! the version in force at each point of the log. The module `bundle` creates it.

use alloc::sync::Arc;
use alloc::vec::Vec;

use caucus::{AppliedEdit, Edit, ElectionId, ElectionRules, Roll, Roster, Slot, UnitId};
use tlog::{Checkpoint, Hash, LeafIndex, Origin, TreeSize, VerifierKey};

use crate::leaf::manifest::{ElectionKind, Manifest, RecoveredPrefix};
use crate::leaf::parse_ed25519_key;
use crate::policy::Policy;

/// A verified manifest chain with its files.
#[derive(Debug, Clone)]
pub struct Election {
    genesis: Hash,
    /// Every version, ascending by number. INVARIANT: the first is version 1.
    versions: Vec<Version>,
    edits: Vec<AppliedEdit>,
}

#[derive(Debug, Clone)]
pub struct Version {
    pub(crate) manifest: Manifest,
    pub(crate) hash: Hash,
    pub(crate) leaf_index: Option<LeafIndex>,
    pub(crate) receipt_policy: Policy,
    pub(crate) final_policy: Option<Policy>,
    pub(crate) roll: Arc<Roll>,
    pub(crate) roster: Arc<Roster>,
    pub(crate) rules: Arc<ElectionRules>,
}

impl Election {
    /// Creates an election from versions in ascending order. Returns `None` if the first is not version 1.
    pub(crate) fn from_chain(versions: Vec<Version>) -> Option<Self> {
        let first = versions.first().filter(|it| it.manifest.version == 1)?;
        Some(Self {
            genesis: first.hash,
            versions,
            edits: Vec::new(),
        })
    }

    /// Sets the leaf of a version. A version with a leaf is in force.
    pub(crate) fn set_leaf_index(&mut self, hash: &Hash, leaf: Option<LeafIndex>) {
        let mut versions = self.versions.iter_mut();
        if let Some(version) = versions.find(|version| version.hash == *hash) {
            version.leaf_index = leaf;
        }
    }

    /// Applies a recorded edit to the latest version. An edit of a unit that registrars have added is only listed,
    /// because a bundle does not have that unit.
    pub(crate) fn apply_edit(&mut self, edit: &Edit) {
        let latest = self.latest_version().hash;
        let mut versions = self.versions.iter_mut();
        if let Some(Version { rules, roster, .. }) = versions.find(|it| it.hash == latest) {
            let applied_edit = edit.apply(Arc::make_mut(rules), Arc::make_mut(roster), &self.edits);
            self.edits
                .push(applied_edit.unwrap_or_else(|_| AppliedEdit {
                    edit: edit.clone(),
                    replaced_text: None,
                }));
        }
    }

    /// The authority's edits that the bundle proves, the oldest first. The rules and the roster of
    /// [`Election::latest_version`] include them, and then differ from the files that its manifest names.
    pub fn edits(&self) -> &[AppliedEdit] {
        &self.edits
    }

    /// SHA-256 of the text of version 1. Every note of the election carries it.
    pub const fn genesis(&self) -> &Hash {
        &self.genesis
    }

    pub fn id(&self) -> &ElectionId {
        &self.first_version().manifest.header.election
    }

    pub fn kind(&self) -> ElectionKind {
        self.first_version().manifest.kind
    }

    /// Every version, ascending by number, including versions that are not in force.
    pub fn versions(&self) -> &[Version] {
        &self.versions
    }

    #[expect(
        clippy::expect_used,
        reason = "from_chain refuses versions that do not begin with it"
    )]
    pub fn first_version(&self) -> &Version {
        self.versions
            .first()
            .expect("a chain begins with version 1")
    }

    /// How many versions are in force. Of two bundles of one election, the newer one has more.
    pub fn versions_in_force(&self) -> usize {
        self.in_force().count()
    }

    pub(crate) fn in_force(&self) -> impl DoubleEndedIterator<Item = &Version> {
        self.versions.iter().filter(|it| it.leaf_index.is_some())
    }

    /// The newest version that is in force and that no recovery dropped.
    pub fn latest_version(&self) -> &Version {
        let is_lost = |hash: &Hash| {
            let mut versions = self.versions.iter();
            versions.any(|version| version.manifest.lost_versions.contains(hash))
        };
        let latest = self.in_force().rfind(|version| !is_lost(&version.hash));
        latest.unwrap_or_else(|| self.first_version())
    }

    /// The version in force for a checkpoint of this log and size: the last version of this log whose leaf is
    /// in the tree.
    pub fn version_in_force(&self, origin: &Origin, size: TreeSize) -> Option<&Version> {
        let is_in_tree = |version: &&Version| {
            let leaf = version.leaf_index;
            version.manifest.origin == *origin && leaf.is_some_and(|it| it.get() < size.get())
        };
        let in_tree = self.versions.iter().filter(is_in_tree);
        in_tree.max_by_key(|version| version.leaf_index)
    }

    /// The version in force at a leaf of the checkpoint's tree. The search starts at the checkpoint's own
    /// version and goes back to the first version whose leaf is not after `leaf`. Leaves from before a
    /// recovery were recorded under versions of the old log.
    pub fn in_force_at_leaf(&self, checkpoint: &Checkpoint, leaf: LeafIndex) -> Option<&Version> {
        let mut version = self.version_in_force(&checkpoint.origin, checkpoint.size)?;
        while version.leaf_index.is_none_or(|start| start > leaf) {
            version = self.version_of(&version.manifest.previous_hash?)?;
        }
        Some(version)
    }

    /// The recovery that continued the log of this origin under another origin, if there was one.
    pub fn recovery_of(&self, origin: &Origin) -> Option<&RecoveredPrefix> {
        self.versions
            .iter()
            .filter_map(|version| version.manifest.recovered_prefix.as_ref())
            .find(|prefix| prefix.origin == *origin)
    }

    pub fn version_of(&self, hash: &Hash) -> Option<&Version> {
        self.versions.iter().find(|version| version.hash == *hash)
    }
}

impl Version {
    pub const fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// SHA-256 of its text.
    pub const fn hash(&self) -> &Hash {
        &self.hash
    }

    /// Its leaf. A version without a leaf is not in force.
    pub const fn leaf_index(&self) -> Option<LeafIndex> {
        self.leaf_index
    }

    pub const fn receipt_policy(&self) -> &Policy {
        &self.receipt_policy
    }

    /// The policy for final level. `None` if the manifest names no outside witness: then no checkpoint can
    /// reach final level.
    pub const fn final_policy(&self) -> Option<&Policy> {
        self.final_policy.as_ref()
    }

    /// The chairs' keys and the hashes of the vouchers.
    pub fn roll(&self) -> &Roll {
        &self.roll
    }

    pub fn roster(&self) -> &Roster {
        &self.roster
    }

    pub fn rules(&self) -> &ElectionRules {
        &self.rules
    }

    /// The key of a unit's slot from the roll. `None` also if the key is unsafe: nothing may be verified with
    /// such a key.
    pub fn key_of_slot(&self, unit: &UnitId, slot: Slot) -> Option<VerifierKey> {
        parse_ed25519_key(self.roll.key(unit, slot)?)
    }
}
