//! Puts photographs into headquarters' queue. The program signs in with a card of the role `mailbox`.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use admin::desks::{DeskClient, DeskError, MALFORMED, Session, reported_images};
use cluster_client::bundle::fetch_newer;
use cluster_client::connection::Connections;
use headquarters::DeskAction;
use mailbox::mail::{ParsedMail, unreadable_mail};
use mailbox::subprocess::parse_mail;
use receipt::{Election, VoucherCode};

use super::desk_failure;
use crate::cli::shared::{Advise, CliResult, Exit, NetworkAndBundleFlags, OrFail, secrets, trust};

/// The PIN of the program. Its card is in a file, so a secret PIN would protect nothing.
const MAILBOX_PIN: &str = "0000";

pub(super) struct Uploader {
    pub(super) desks: DeskClient,
    pub(super) election: Arc<Election>,
    session: Session,
    /// The hashes of photographs whose sheets are in a recovered log.
    reported_hashes: BTreeSet<String>,
}

impl Uploader {
    /// Signs in with the card in this file. Under an embargo, `connections` need a key to read a recovered log.
    pub(super) async fn open(
        card: &Path,
        remote: &NetworkAndBundleFlags,
        connections: Connections,
    ) -> CliResult<Self> {
        let desks = remote.network.desk_client()?;
        let saved_election = trust::open_bundle(&remote.bundle_flags)?.election;
        // The bundle of a service may be older than a recovery of the log.
        let election = match fetch_newer(&connections, &saved_election).await {
            Ok(Some((_, newer))) => Arc::new(newer),
            Ok(None) | Err(_) => saved_election,
        };
        let is_recovered =
            |version: &receipt::Version| version.manifest().recovered_prefix.is_some();
        let reported_hashes = if election.versions().iter().any(is_recovered) {
            let reported = reported_images(&connections, &election).await;
            let action = "check which photographs are in the log";
            reported.map_err(|error| trust::no_answer_failure(action, &error))?
        } else {
            BTreeSet::new()
        };
        Ok(Self {
            session: sign_in(card, &desks, &election).await?,
            desks,
            election,
            reported_hashes,
        })
    }

    /// Puts a message into the queue. Returns the number of its photographs.
    pub(super) async fn enqueue_message(&self, bytes: &[u8]) -> Result<usize, DeskError> {
        let roster = self.election.latest_version().roster();
        let mut parsed = parse_mail(bytes, roster).await.map_err(|error| {
            let why = format!("a message cannot be read now: {error}");
            DeskError::Unavailable(why)
        })?;
        if self.is_reported(&parsed) {
            return Ok(0);
        }
        // If headquarters refuses a message, it gets a note about it instead, so that later messages are not delayed.
        if let Some(why) = self.try_enqueue(parsed.mail.clone()).await? {
            parsed.images.clear();
            parsed.mail.images.clear();
            parsed.mail.remarks = vec![format!("{why}; open it in the mailbox")];
            if self.try_enqueue(parsed.mail).await?.is_some() {
                self.send_action(DeskAction::Mail(unreadable_mail(bytes).mail))
                    .await?;
            }
        }
        for image in &parsed.images {
            self.desks.send_image(image).await?;
        }
        Ok(parsed.images.len())
    }

    pub(super) async fn send_action(&self, act: DeskAction) -> Result<(), DeskError> {
        self.session.act(act).await?;
        Ok(())
    }

    /// Whether the log has the sheet on this photograph. `image` is the photograph's hash in base64.
    pub(super) fn has_report_with_image(&self, image: &str) -> bool {
        self.reported_hashes.contains(image)
    }

    /// Whether the log had the sheets of all photographs in a message before it was recovered.
    fn is_reported(&self, parsed: &ParsedMail) -> bool {
        let mut images = parsed.mail.images.iter();
        !parsed.images.is_empty()
            && parsed.mail.remarks.is_empty()
            && images.all(|image| self.has_report_with_image(&image.hash))
    }

    /// Puts an item into the queue. Returns the reason if headquarters refuses it as malformed.
    async fn try_enqueue(&self, mail: headquarters::Mail) -> Result<Option<String>, DeskError> {
        match self.send_action(DeskAction::Mail(mail)).await {
            Err(DeskError::Refused { code, message }) if code == MALFORMED => Ok(Some(message)),
            answer => answer.map(|()| None),
        }
    }
}

async fn sign_in(file: &Path, desks: &DeskClient, election: &Election) -> CliResult<Session> {
    let advice =
        "print a card of the role `mailbox` and write its code into the file for --card-file";
    let text = secrets::read_text(file)?;
    let card = VoucherCode::parse(text.lines().next().unwrap_or_default().trim())
        .or_fail(Exit::Refused, "the card's code cannot be read")
        .advise(advice)?;
    let session = Session::begin(desks, election, &card, MAILBOX_PIN, "mailbox").await;
    session.map_err(|error| desk_failure("the program cannot sign in", &error).advise(advice))
}
