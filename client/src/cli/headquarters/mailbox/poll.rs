//! Reads the mailbox repeatedly. A message that causes errors does not delay the others.

use std::collections::{BTreeMap, BTreeSet};

use admin::desks::DeskError;
use headquarters::{DeskAction, Mail};
use mailbox::imap::{Mailbox, MailboxError};
use mailbox::mail::unreadable_mail;
use serde::Serialize;

use crate::cli::headquarters::uploader::Uploader;
use crate::cli::shared::warn;

/// After so many failed attempts, which take at least five minutes, headquarters is told that the server does not
/// deliver a message.
const MAX_ATTEMPTS: u32 = 30;

#[derive(Debug, Default, Serialize)]
pub(super) struct MailCounts {
    pub(super) messages: u64,
    pub(super) photographs: u64,
}

#[derive(derive_more::From)]
pub(super) enum PollError {
    Mail(MailboxError),
    Desk(DeskError),
}

/// Identifies a message: the state of its folder, and its number in it.
type MessageKey = (u32, u32);

/// Checks one mailbox, over several connections.
#[derive(Debug, Default)]
pub(super) struct Poller {
    pub(super) counts: MailCounts,
    /// Messages that are not fetched again, although the server has not marked them as taken.
    skipped: BTreeSet<MessageKey>,
    /// Failed attempts for each message that the server did not deliver.
    failure_counts: BTreeMap<MessageKey, u32>,
    /// The bytes that may still be downloaded before a warning, if the server has a daily limit.
    bytes_left: Option<usize>,
}

/// Gmail lets a mailbox download 2,500 MB a day.
const GMAIL_WARNING_BYTES: usize = 2_000_000_000;

impl Poller {
    pub(super) fn new(host: &str) -> Self {
        let is_gmail =
            ["imap.gmail.com", "imap.googlemail.com"].contains(&host.to_lowercase().as_str());
        Self {
            bytes_left: is_gmail.then_some(GMAIL_WARNING_BYTES),
            ..Self::default()
        }
    }

    /// Warns once if the downloads come near the server's limit. Returns whether it has warned now.
    fn count_download(&mut self, bytes: usize) -> bool {
        let Some(remaining) = self.bytes_left else {
            return false;
        };
        self.bytes_left = remaining.checked_sub(bytes);
        if self.bytes_left.is_none() {
            warn(
                "2,000 of the 2,500 MB that Gmail delivers in a day are used; at the limit it locks the mailbox for \
                 hours. Tell the chairs another address now, and run this program for that mailbox too",
            );
        }
        self.bytes_left.is_none()
    }

    /// Brings every message that is not marked. The nodes are told that the mailbox was read only if there was no
    /// error, because their alert for an unread mailbox depends on it.
    pub(super) async fn poll(
        &mut self,
        mailbox: &mut Mailbox,
        uploader: &Uploader,
    ) -> Result<(), PollError> {
        // A junk folder that cannot be read must not keep back the inbox.
        let junk_result = match mailbox.move_junk_to_inbox().await {
            Err(error) if error.backoff().is_some() => return Err(error.into()),
            other => other,
        };
        let uid_validity = mailbox.folder_state_id();
        let mut pending_uids = mailbox.untaken_uids().await?;
        pending_uids.retain(|uid| !self.skipped.contains(&(uid_validity, *uid)));
        pending_uids.sort_by_key(|uid| self.failure_counts.get(&(uid_validity, *uid)).copied());
        for uid in pending_uids {
            let key = (uid_validity, uid);
            let bytes = match mailbox.message(uid).await {
                Ok(Some(bytes)) => bytes,
                Ok(None) => continue,
                Err(error) => {
                    if error.backoff().is_none() {
                        self.record_failure(key, &error, uploader).await?;
                    }
                    return Err(error.into());
                }
            };
            self.count_download(bytes.len());
            let photographs = uploader.enqueue_message(&bytes).await?;
            self.counts.messages = self.counts.messages.saturating_add(1);
            let photographs = u64::try_from(photographs).unwrap_or(u64::MAX);
            self.counts.photographs = self.counts.photographs.saturating_add(photographs);
            if let Err(error) = mailbox.mark_taken(uid).await {
                self.record_unmarked(key, error)?;
            }
        }
        junk_result?;
        Ok(uploader.send_action(DeskAction::Stay).await?)
    }

    /// Records that headquarters has a message that the server has not marked. A server that cannot mark messages can
    /// still be used.
    fn record_unmarked(
        &mut self,
        key: MessageKey,
        error: MailboxError,
    ) -> Result<(), MailboxError> {
        if error.backoff().is_some() {
            return Err(error);
        }
        let is_first = self.skipped.is_empty();
        self.skipped.insert(key);
        let MailboxError::Refused { .. } = error else {
            return Err(error);
        };
        if is_first {
            warn(&format!(
                "{error}; messages stay unmarked. After a restart all of them are read again, and headquarters recognises \
                 those it has"
            ));
        }
        Ok(())
    }

    async fn record_failure(
        &mut self,
        key: MessageKey,
        error: &MailboxError,
        uploader: &Uploader,
    ) -> Result<(), DeskError> {
        let attempts = self.failure_counts.entry(key).or_default();
        *attempts = attempts.saturating_add(1);
        if *attempts < MAX_ATTEMPTS {
            return Ok(());
        }
        let (uid_validity, uid) = key;
        let name = format!("message {uid} of mailbox state {uid_validity}");
        let item = Mail {
            subject: name.clone(),
            remarks: vec![format!("{error}; open it in the mailbox")],
            ..unreadable_mail(name.as_bytes()).mail
        };
        uploader.send_action(DeskAction::Mail(item)).await?;
        self.skipped.insert(key);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn count_download_warns_once_near_the_limit_of_gmail() {
        for (host, expected) in [("imap.gmail.com", &[667][..]), ("mail.example.org", &[])] {
            let mut poller = Poller::new(host);
            let warned = (1..=900).filter(|_| poller.count_download(3_000_000));
            assert_eq!(warned.collect::<Vec<_>>(), expected);
        }
    }
}
