//! Limits for photographs: from one precinct, from one sender, by mail and in total. A person who has one chair's key
//! or knows the mailbox's address therefore cannot fill the nodes' disks, and mail leaves room for chairs.

use ledger::{Fault, Tables};

use crate::answer::{CommandError, Refusal};
use crate::command::ImageInfo;
use crate::state::item::Message;
use crate::state::rows::{IMAGES, KNOWN_SENDERS, Rows};

/// A limit on the number of photographs and on their bytes.
#[derive(Debug, Clone, Copy)]
struct Quota {
    images: usize,
    bytes: u64,
}

/// For one precinct or one sender. A volunteer may send the sheets of a whole county.
const SENDER_QUOTA: Quota = Quota {
    images: 200,
    bytes: 256 << 20,
};

/// For all photographs that come by mail.
const MAIL_QUOTA: Quota = Quota {
    images: 10_000,
    bytes: 8 << 30,
};

/// In total: ten for each of 2,000 precincts.
const TOTAL_QUOTA: Quota = Quota {
    images: 20_000,
    bytes: 16 << 30,
};

/// The prefix of `KnownImage::from` for photographs that came by mail.
const MAIL_PREFIX: &str = "mail ";

impl<T: Tables> Rows<'_, T> {
    pub(crate) fn check_quotas(
        &self,
        quota_owner: &str,
        new_images: &[ImageInfo],
    ) -> Result<(), CommandError> {
        let known_images = self.all(IMAGES)?;
        let exceeds = |quota: Quota, is_counted: &dyn Fn(&str) -> bool| {
            let images = known_images.iter();
            let counted_images =
                images.filter(|it| is_counted(it.from.as_deref().unwrap_or_default()));
            let mut sizes: Vec<u64> = counted_images.map(|image| image.bytes).collect();
            sizes.extend(new_images.iter().map(|image| image.bytes));
            let bytes = sizes.iter().copied().fold(0, u64::saturating_add);
            sizes.len() > quota.images || bytes > quota.bytes
        };
        let is_mailed = |owner: &str| owner.starts_with(MAIL_PREFIX);
        let why = if exceeds(SENDER_QUOTA, &|owner| owner == quota_owner) {
            "headquarters cannot accept more photographs from this sender; ask to be called instead"
        } else if is_mailed(quota_owner) && exceeds(MAIL_QUOTA, &is_mailed) {
            "headquarters cannot accept more photographs by mail; ask to be called instead"
        } else if exceeds(TOTAL_QUOTA, &|_| true) {
            "headquarters cannot accept more photographs; ask to be called instead"
        } else {
            return Ok(());
        };
        Err(Refusal::malformed(why).into())
    }

    /// Whether an item's sender is known: a chair's page, or an address whose earlier message became a report.
    pub(crate) fn knows_sender_of(&self, mail: Option<&Message>) -> Result<bool, Fault> {
        let Some(mail) = mail else { return Ok(true) };
        let address = sender_address(&mail.sender);
        Ok(self.get(KNOWN_SENDERS, &address)?.is_some())
    }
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
