//! Scans of sheets for the public: copies of photographs with the names covered. Two people must sign to release a
//! copy; one can withdraw it. The photograph itself is never published.
//!
//! ```text
//! precinct-tally/scan/v1 LF
//! JSON of ScanRelease LF
//! ```
//! A copy that one person has signed waits for a second person, who signs the same text. Publishers and reviewers can
//! sign.

use std::collections::{BTreeMap, BTreeSet};

use ledger::{Fault, Tables};
use receipt::Leaf;
use receipt::leaf::Role as KeyRole;
use serde::{Deserialize, Serialize};
use tlog::{Hash, b64};

use crate::answer::{CommandError, DeskReply, Refusal};
use crate::command::ImageInfo;
use crate::people::staff::MAX_CLOCK_SKEW_MS;
use crate::queries::Headquarters;
use crate::signed_requests::Signable;
use crate::state::item::{DisplaySettings, Ending, ItemContent};
use crate::state::rows::{ENDED_ITEMS, IMAGES, KnownImage, RowKind, Rows};

/// The signed notes about a photographed sheet, by its unit and its hash.
pub(crate) const SCANS: RowKind<Scan> = RowKind::new("work/scan/");
/// The key of a released copy's row in [`SCANS`], by the copy's hash.
pub(crate) const SCAN_COPIES: RowKind<String> = RowKind::new("work/scan-copy/");

const SIGNERS_TO_RELEASE: usize = 2;

const MAX_COPY_BYTES: u64 = 8 << 20;

/// The media types that a copy may have: images that browsers display without running anything in them.
pub const COPY_MEDIA_TYPES: [&str; 3] = ["image/jpeg", "image/png", "image/webp"];

/// The value of `KnownImage::from` for images of copies.
const COPY_SOURCE: &str = "scan";

/// Releases a copy of a photographed sheet to the public, or withdraws it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScanRelease {
    /// The election's id.
    pub election: String,
    /// The hash of its first manifest, in base64.
    pub genesis: String,
    /// The precinct.
    pub unit: String,
    /// SHA-256 of the photograph, in base64, as in the `evidence` lines of the log.
    pub original: String,
    /// The copy with names covered. None withdraws the released copy.
    pub copy: Option<ImageInfo>,
    /// When it was signed, in Unix milliseconds. The latest text about a photograph counts.
    pub time: u64,
}

impl Signable for ScanRelease {
    const FIRST_LINE: &'static str = "precinct-tally/scan/v1";
}

/// The signed notes about one photograph.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scan {
    pub unit: String,
    /// SHA-256 of the photograph, in base64.
    pub original: String,
    /// When the latest text was signed, in Unix milliseconds.
    time: u64,
    pub released: Option<SignedCopy>,
    /// The copy that waits for a second person's signature.
    pub waiting: Option<SignedCopy>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedCopy {
    pub copy: ImageInfo,
    /// A signed [`ScanRelease`].
    pub note: String,
}

/// A photographed sheet, as displayed to people who cover names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScanView {
    /// The precinct.
    pub unit: String,
    /// SHA-256 of the photograph, in base64.
    pub original: String,
    /// Its media type. Empty if headquarters does not have the photograph.
    pub media_type: String,
    /// The state of its copy.
    pub state: ScanState,
    /// The latest note about it.
    pub note: Option<String>,
    /// The copy in that note.
    pub copy: Option<ImageInfo>,
}

/// The state of the copy of a photographed sheet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ScanState {
    /// There is no copy.
    Uncovered,
    /// One person has signed it.
    Waiting,
    /// It is released to the public.
    Released,
    /// It was withdrawn.
    Withdrawn,
}

impl Scan {
    /// The key of its row. The rows of one unit are next to each other.
    pub(crate) fn key(&self) -> String {
        format!("{}/{}", self.unit, self.original)
    }

    /// Whether this repeats the latest signed text about the photograph.
    fn is_repeat(&self, release: &ScanRelease) -> bool {
        let latest = self.waiting.as_ref().or(self.released.as_ref());
        release.time == self.time && latest.map(|latest| &latest.copy) == release.copy.as_ref()
    }

    fn view(&self, media_type: String) -> ScanView {
        let (state, latest) = match (&self.waiting, &self.released) {
            (Some(waiting_item), _) => (ScanState::Waiting, Some(waiting_item)),
            (None, Some(release)) => (ScanState::Released, Some(release)),
            (None, None) => (ScanState::Withdrawn, None),
        };
        ScanView {
            unit: self.unit.clone(),
            original: self.original.clone(),
            media_type,
            state,
            note: latest.map(|latest| latest.note.clone()),
            copy: latest.map(|latest| latest.copy.clone()),
        }
    }
}

impl<T: Tables> Rows<'_, T> {
    /// The rows of released copies, which remain when personal data is deleted. Waiting copies are dropped.
    pub(crate) fn keep_released_scans(&mut self) -> Result<BTreeSet<String>, Fault> {
        let mut kept_rows = BTreeSet::new();
        for mut scan in self.all(SCANS)? {
            scan.waiting = None;
            let Some(release) = &scan.released else {
                continue;
            };
            let copy = &release.copy.hash;
            kept_rows.extend([
                SCANS.full_key(&scan.key()),
                SCAN_COPIES.full_key(copy),
                IMAGES.full_key(copy),
            ]);
            self.put(SCANS, &scan.key(), &scan);
        }
        Ok(kept_rows)
    }

    /// Applies a note about a copy. With one signature the copy waits, with two it is released.
    pub(crate) fn apply_scan_note(&mut self, note: &str) -> Result<DeskReply, CommandError> {
        let mut keys = self.ledger().keys_of_role(KeyRole::Publisher)?;
        keys.extend(self.ledger().keys_of_role(KeyRole::Reviewer)?);
        let (release, signer_count) = self.verify_signers::<ScanRelease>(note, 1, |_| Ok(keys))?;
        let unit = self.known_unit(&release.unit)?.to_string();
        let key = format!("{unit}/{}", release.original);
        let mut scan = self.get(SCANS, &key)?.unwrap_or_else(|| Scan {
            unit,
            original: release.original.clone(),
            ..Scan::default()
        });
        if !scan.is_repeat(&release) {
            self.check_scan(&scan, &release)?;
        }
        scan.time = release.time;
        let Some(copy) = release.copy else {
            if let Some(old_copy) = scan.released.take() {
                self.remove(SCAN_COPIES, &old_copy.copy.hash);
            }
            scan.waiting = None;
            self.put(SCANS, &key, &scan);
            return Ok(DeskReply::DONE);
        };
        self.announce_copy(&copy)?;
        let signed_copy = SignedCopy {
            copy,
            note: note.to_owned(),
        };
        if signer_count >= SIGNERS_TO_RELEASE {
            if let Some(old_copy) = scan.released.take() {
                self.remove(SCAN_COPIES, &old_copy.copy.hash);
            }
            self.put(SCAN_COPIES, &signed_copy.copy.hash, &key);
            scan.released = Some(signed_copy);
            scan.waiting = None;
        } else if scan.released.as_ref().map(|it| &it.copy) != Some(&signed_copy.copy) {
            // The released copy remains until two people have signed the new one.
            scan.waiting = Some(signed_copy);
        }
        self.put(SCANS, &key, &scan);
        Ok(DeskReply::DONE)
    }

    /// Refuses a text that is older than the latest one, or about a photograph that the log does not have.
    fn check_scan(&self, scan: &Scan, release: &ScanRelease) -> Result<(), CommandError> {
        if release.time <= scan.time || release.time > self.now.saturating_add(MAX_CLOCK_SKEW_MS) {
            let what =
                "something newer was signed about this photograph, or a clock is wrong; sign again";
            return Err(Refusal::malformed(what).into());
        }
        match b64::decode_hash(&release.original) {
            Some(original) if self.is_evidence(scan, &original)? => Ok(()),
            Some(_) | None => Err(Refusal::NotRecorded.into()),
        }
    }

    /// Whether a leaf of the unit refers to the photograph.
    fn is_evidence(&self, scan: &Scan, original: &Hash) -> Result<bool, CommandError> {
        let ledger = self.ledger();
        let unit = self.known_unit(&scan.unit)?;
        for change in ledger.trail(&unit)? {
            let entry = ledger.leaf(change.leaf.index)?.unwrap_or_default();
            let Ok((leaf, _)) = Leaf::parse_entry(&entry) else {
                continue;
            };
            let mut images = leaf.evidence().iter();
            if images.any(|image| {
                image.hash == *original && image.media_type.as_str().starts_with("image/")
            }) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Announces a copy, so that the nodes accept its bytes. Refuses photographs that came to headquarters, because
    /// their names are not covered.
    fn announce_copy(&mut self, copy: &ImageInfo) -> Result<(), CommandError> {
        let is_valid = b64::decode_hash(&copy.hash).is_some()
            && (1..=MAX_COPY_BYTES).contains(&copy.bytes)
            && COPY_MEDIA_TYPES.contains(&copy.media_type.as_str());
        if !is_valid {
            let what = "a copy is a JPEG, PNG or WebP picture of at most 8 MiB";
            return Err(Refusal::malformed(what).into());
        }
        match self.get(IMAGES, &copy.hash)? {
            None => self.put_image(&KnownImage {
                hash: copy.hash.clone(),
                bytes: copy.bytes,
                stored: false,
                from: Some(COPY_SOURCE.to_owned()),
                shown: DisplaySettings::default(),
            }),
            Some(known_image) if known_image.is_copy() => {}
            Some(_) => {
                let what = "this is the original photograph; cover the names on a copy of it";
                return Err(Refusal::malformed(what).into());
            }
        }
        Ok(())
    }
}

impl<T: Tables> Headquarters<'_, T> {
    /// The released copies of a unit's sheets that a majority of the nodes has stored.
    pub fn released_scans(&self, unit: &str) -> Result<Vec<Scan>, Fault> {
        let mut scans = Vec::new();
        for scan in self.rows.with_prefix(SCANS, &format!("{unit}/"))? {
            if let Some(release) = &scan.released
                && self.rows.is_image_stored(&release.copy.hash)?
            {
                scans.push(scan);
            }
        }
        Ok(scans)
    }

    /// The scan whose released copy has this hash, in base64.
    pub fn scan_of_copy(&self, copy: &str) -> Result<Option<Scan>, Fault> {
        match self.rows.get(SCAN_COPIES, copy)? {
            Some(key) if self.rows.is_image_stored(copy)? => self.rows.get(SCANS, &key),
            Some(_) | None => Ok(None),
        }
    }

    /// Every photographed sheet whose report is in the log, with the state of its copy.
    pub fn scans(&self) -> Result<Vec<ScanView>, Fault> {
        let mut media_types = BTreeMap::new();
        for item in self.rows.all(ENDED_ITEMS)? {
            let (ItemContent::Photo { images, .. }, Some(unit), Some(Ending::Recorded { .. })) =
                (item.content, item.unit, item.end.map(|end| end.how))
            else {
                continue;
            };
            for image in images {
                let photograph = (unit.clone(), image.hash);
                media_types.entry(photograph).or_insert(image.media_type);
            }
        }
        let mut views = Vec::new();
        for scan in self.rows.all(SCANS)? {
            let media_type = media_types.remove(&(scan.unit.clone(), scan.original.clone()));
            views.push(scan.view(media_type.unwrap_or_default()));
        }
        for ((unit, original), media_type) in media_types {
            views.push(ScanView {
                unit,
                original,
                media_type,
                state: ScanState::Uncovered,
                note: None,
                copy: None,
            });
        }
        views.sort_by(|one, other| (&one.unit, &one.original).cmp(&(&other.unit, &other.original)));
        Ok(views)
    }
}

impl KnownImage {
    pub(crate) fn is_copy(&self) -> bool {
        self.from.as_deref() == Some(COPY_SOURCE)
    }
}
