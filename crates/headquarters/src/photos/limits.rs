//! Limits for photographs: from one precinct, from one sender, by mail and in total. A person who has one chair's key
//! or knows the mailbox's address therefore cannot fill the nodes' disks, and mail leaves room for chairs.

use std::collections::BTreeMap;

use ledger::{Fault, Tables};
use tlog::{Hash, sha256};

use crate::answer::{CommandError, Refusal};
use crate::command::ImageInfo;
use crate::state::item::Message;
use crate::state::rows::{IMAGES, KNOWN_SENDERS, KnownImage, Rows};

/// For one precinct or one sender. A volunteer may send the sheets of a whole county.
const SENDER_QUOTA: Usage = Usage {
    images: 200,
    bytes: 256 << 20,
};

/// For all photographs that come by mail.
const MAIL_QUOTA: Usage = Usage {
    images: 10_000,
    bytes: 8 << 30,
};

/// In total: ten for each of 2,000 precincts.
const TOTAL_QUOTA: Usage = Usage {
    images: 20_000,
    bytes: 16 << 30,
};

/// The prefix of `KnownImage::from` for photographs that came by mail.
const MAIL_PREFIX: &str = "mail ";

/// A number of photographs and their bytes: a quota, or how much of it is used.
#[derive(Debug, Clone, Copy, Default)]
struct Usage {
    images: usize,
    bytes: u64,
}

impl Usage {
    const fn add_image(&mut self, bytes: u64) {
        self.images = self.images.saturating_add(1);
        self.bytes = self.bytes.saturating_add(bytes);
    }
}

/// What each sender, all mail and all senders have used. A sender is kept as a hash, so that no address outlasts the
/// deletion of personal data.
#[derive(Debug, Default)]
pub(crate) struct QuotaUsage {
    by_owner: BTreeMap<Hash, Usage>,
    mail: Usage,
    total: Usage,
}

impl QuotaUsage {
    pub(crate) fn add(&mut self, image: &KnownImage) {
        let owner = image.from.as_deref().unwrap_or_default();
        let own = self.by_owner.entry(sha256(owner.as_bytes()));
        own.or_default().add_image(image.bytes);
        if is_mailed(owner) {
            self.mail.add_image(image.bytes);
        }
        self.total.add_image(image.bytes);
    }

    fn check(&self, quota_owner: &str, new_images: &[ImageInfo]) -> Result<(), Refusal> {
        let own = self.by_owner.get(&sha256(quota_owner.as_bytes()));
        let exceeds = |quota: Usage, mut usage: Usage| {
            for image in new_images {
                usage.add_image(image.bytes);
            }
            usage.images > quota.images || usage.bytes > quota.bytes
        };
        let why = if exceeds(SENDER_QUOTA, own.copied().unwrap_or_default()) {
            "headquarters cannot accept more photographs from this sender; ask to be called instead"
        } else if is_mailed(quota_owner) && exceeds(MAIL_QUOTA, self.mail) {
            "headquarters cannot accept more photographs by mail; ask to be called instead"
        } else if exceeds(TOTAL_QUOTA, self.total) {
            "headquarters cannot accept more photographs; ask to be called instead"
        } else {
            return Ok(());
        };
        Err(Refusal::malformed(why))
    }
}

impl<T: Tables> Rows<'_, T> {
    /// Call this before the command writes an image, because the index does not count that one yet.
    pub(crate) fn check_quotas(
        &self,
        quota_owner: &str,
        new_images: &[ImageInfo],
    ) -> Result<(), CommandError> {
        // The index may count too many, so only the rows can refuse.
        let fits = self.read_index(|index| index.usage.check(quota_owner, new_images).is_ok())?;
        if fits == Some(true) {
            return Ok(());
        }
        let mut usage = QuotaUsage::default();
        for image in self.all(IMAGES)? {
            usage.add(&image);
        }
        Ok(usage.check(quota_owner, new_images)?)
    }

    /// Whether an item's sender is known: a chair's page, or an address whose earlier message became a report.
    pub(crate) fn knows_sender_of(&self, mail: Option<&Message>) -> Result<bool, Fault> {
        let Some(mail) = mail else { return Ok(true) };
        let address = sender_address(&mail.sender);
        Ok(self.get(KNOWN_SENDERS, &address)?.is_some())
    }
}

fn is_mailed(quota_owner: &str) -> bool {
    quota_owner.starts_with(MAIL_PREFIX)
}

/// The sender's address or the precinct, whose limit the photographs count towards.
pub(crate) fn quota_owner(mail: Option<&Message>, unit: Option<&str>) -> String {
    match mail {
        Some(Message { sender, .. }) => format!("{MAIL_PREFIX}{}", sender_address(sender)),
        None => format!("unit {}", unit.unwrap_or_default()),
    }
}

/// The address of a sender: the last word, after any name.
pub(crate) fn sender_address(sender: &str) -> String {
    let last_word = sender.split_whitespace().next_back();
    last_word.unwrap_or_default().to_lowercase()
}
