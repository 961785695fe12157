//! Continues an election from a copy of its log, after a majority of the nodes was lost for good.

mod list;
mod lost_notes;
mod rebuild;
mod refill;
mod start;

use std::path::Path;
use std::sync::Arc;

use cluster_client::{Advise, CliError, CliResult, Exit, Narrator, OrFail, bundle};
use receipt::{Bundle, BundledManifest, Election, Fingerprint, Manifest};
use tlog::{Frontier, Hash, LeafIndex, leaf_hash};

use crate::auditor::log::folder::{BUNDLE_FOLDER, Folder};

pub use list::CopySummary;
pub use lost_notes::{ParsedNote, SurvivingData, certifies, describe};
pub use rebuild::{RebuiltLog, rebuild};
pub use refill::{Refill, RefillSummary};
pub use start::{Publication, Recovered, start};

pub const GAP_ADVICE: &str = "some entries of the old log were not handed in; ask the chairs of all precincts without a report";

/// The leaves to continue from, and their election.
#[derive(Debug)]
pub struct LogCopy {
    pub bundle: Bundle,
    pub election: Arc<Election>,
    pub leaves: Vec<Vec<u8>>,
}

impl LogCopy {
    /// Without a folder the copy is only the first manifest, with which every log begins.
    pub fn open(bundle: Bundle, election: Arc<Election>, folder: Option<&Path>) -> CliResult<Self> {
        let leaves = match folder {
            Some(folder) => read_leaves(folder)?,
            None => vec![first_leaf(&bundle, &election)?],
        };
        let mut copy = Self {
            bundle,
            election,
            leaves,
        };
        let own_bundle = folder.map(|it| it.join(BUNDLE_FOLDER));
        if let Some(own_bundle) = own_bundle.filter(|it| it.is_dir()) {
            copy.add_bundle(&own_bundle)?;
        }
        Ok(copy)
    }

    /// A copy has the manifest versions that came into force before the loss. A bundle from elsewhere may be older.
    fn add_bundle(&mut self, folder: &Path) -> CliResult<()> {
        let added_bundle = bundle::read_folder(folder).or_unreadable(folder)?;
        self.bundle.files.extend(added_bundle.files);
        for bundled in added_bundle.manifests {
            let is_same = |other: &BundledManifest| other.note == bundled.note;
            if !self.bundle.manifests.iter().any(is_same) {
                self.bundle.manifests.push(bundled);
            }
        }
        let mut indexed_bundle = self.bundle.clone();
        for bundled in &mut indexed_bundle.manifests {
            let mut leaves = (0..).zip(&self.leaves);
            if let Some((index, _)) = leaves.find(|(_, it)| it.as_slice() == bundled.note.bytes()) {
                bundled.leaf_index = Some(LeafIndex::new(index));
                bundled.receipt = None;
            }
        }
        let advice = "check the copy with `tally log verify --from DIR`, and use the bundle in it";
        let election = Election::open(&indexed_bundle, Fingerprint::of(*self.election.genesis()))
            .or_fail(Exit::Invalid, "the bundle does not fit the copy of the log")
            .advise(advice)?;
        self.election = Arc::new(election);
        Ok(())
    }

    /// The notes that the copy lacks, in their order.
    pub fn lost_notes(
        &self,
        sources: &SurvivingData,
        narrator: impl Narrator,
    ) -> CliResult<Vec<ParsedNote>> {
        let leaves = &self.leaves;
        sources.read_notes(&self.bundle, &self.election, leaves, leaves.len(), narrator)
    }

    /// The version that continues from this copy. The nodes store the leaves before they can compare them with the
    /// version, so a wrong copy would spoil them.
    pub fn continuing_version(&self) -> CliResult<&Manifest> {
        let manifest = recovering_version(&self.election)?;
        let recovered_prefix = manifest.recovered_prefix.as_ref();
        let Some(other) = recovered_prefix.filter(|it| it.root != root_of(&self.leaves)) else {
            return Ok(manifest);
        };
        let signed_size = other.size;
        let size = self.leaves.len();
        let failure = CliError::invalid("this is not the copy that the authority has signed");
        let why = format!(
            "that copy has {signed_size} entries; this one has {size}, and differs from it"
        );
        let advice = "nothing was sent; give --from the folder that `tally recover manifest` got";
        Err(failure.why(why).advise(advice))
    }
}

/// The newest version that continues a lost log.
pub fn recovering_version(election: &Election) -> CliResult<&Manifest> {
    let mut manifests = election.versions().iter().map(receipt::Version::manifest);
    manifests.rfind(|it| it.recovered_prefix.is_some()).ok_or_else(|| {
        CliError::usage("the bundle has no version that recovers a log").advise(
            "`tally recover manifest` writes it; let the authority sign it, and put it into the bundle's folder",
        )
    })
}

/// Reads the leaves of an archived log in order, without verifying them.
pub fn read_leaves(folder: &Path) -> CliResult<Vec<Vec<u8>>> {
    let what = format!("cannot read the log in `{}`", folder.display());
    Folder::at(folder)
        .leaves()
        .or_fail(Exit::Usage, what)
        .advise("give a folder that `tally log archive` wrote")
}

pub fn root_of(leaves: &[Vec<u8>]) -> Hash {
    let mut tree = Frontier::new();
    for leaf in leaves {
        tree.push(leaf_hash(leaf));
    }
    tree.root()
}

fn first_leaf(bundle: &Bundle, election: &Election) -> CliResult<Vec<u8>> {
    let mut notes = bundle.manifests.iter().map(|it| &it.note);
    let first = notes.find(|note| note.text_hash() == *election.genesis());
    first.map(|note| note.bytes().to_vec()).ok_or_else(|| {
        CliError::usage("the bundle has no first manifest")
            .advise("`tally election bundle DIR` fetches a complete one")
    })
}
