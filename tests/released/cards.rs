//! The printed cards of a stored night, and the check that their owners can still work at headquarters.

use std::collections::BTreeMap;

use admin::desks::{Card, DeskClient, DeskError, Session};
use anyhow::{Context, ensure};
use headquarters::{Desk, DeskAction, ItemContent, Queue, Role};
use receipt::{Election, VoucherCode};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tlog::{b64, sha256};

use super::cluster::{StoredCluster, body_of};

/// A PIN that no stored card has.
const OTHER_PIN: &str = "2580";

const STATION: &str = "desk 9";

/// The contents of `cards.json`.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Cards {
    pub(super) chair: ChairCard,
    /// Empty for rehearsals, and for the first release, which had no headquarters.
    pub(super) staff: Vec<StaffCard>,
    /// The number of waiting items in each queue.
    pub(super) waiting: BTreeMap<Queue, u64>,
}

/// The card of the chair who sends `sheet.toml`.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ChairCard {
    pub(super) unit: String,
    #[serde(rename = "groups")]
    pub(super) printed_key: String,
}

/// The card of a person at headquarters.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StaffCard {
    pub(super) name: String,
    pub(super) role: Role,
    pub(super) code: String,
    /// `None` if the card was never used. Its first use chooses the PIN.
    pub(super) pin: Option<String>,
    /// Whether the card was listed with keys, and the log has its signing key.
    pub(super) has_keys: bool,
}

impl Cards {
    /// The queues must have their items, and every person must be able to sign in.
    pub(super) async fn check_headquarters(&self, cluster: &StoredCluster) -> anyhow::Result<()> {
        if self.staff.is_empty() {
            return Ok(());
        }
        let desks = cluster.desks()?;
        let election = cluster.night.election()?;
        let waiting = waiting_items(&desks.desk(None).await?);
        ensure!(
            waiting == self.waiting,
            "the queues had {:?} and have {waiting:?}",
            self.waiting
        );
        let mut sessions = Vec::new();
        for card in &self.staff {
            let session = card.check_sign_in(cluster, &desks, &election).await;
            sessions.push(session.with_context(|| format!("sign in {}", card.name))?);
        }
        check_photograph(&desks, &sessions[0]).await
    }
}

/// The number of waiting items in each queue.
pub(super) fn waiting_items(desk: &Desk) -> BTreeMap<Queue, u64> {
    let queues = desk.queues.iter();
    queues.map(|view| (view.queue, view.waiting)).collect()
}

impl StaffCard {
    async fn check_sign_in(
        &self,
        cluster: &StoredCluster,
        desks: &DeskClient,
        election: &Election,
    ) -> anyhow::Result<Session> {
        let code = VoucherCode::parse(&self.code)?;
        if self.pin.is_some() {
            // A node that had lost the stored PIN would accept any.
            let wrong_pin_result = Session::begin(desks, election, &code, OTHER_PIN, STATION).await;
            ensure!(
                matches!(&wrong_pin_result, Err(DeskError::Refused { code, .. }) if code == "wrong_pin"),
                "a wrong PIN was not refused as such: {:?}",
                wrong_pin_result.err()
            );
        }
        let pin = self.pin.as_deref().unwrap_or(OTHER_PIN);
        if !self.has_keys {
            self.check_sign_in_without_keys(cluster, pin).await?;
        }
        let session = Session::begin(desks, election, &code, pin, STATION).await?;
        let person = session
            .fetch_desk()
            .await?
            .me
            .context("the desk has no person")?;
        ensure!(
            (&person.name, person.role, person.proven) == (&self.name, self.role, self.has_keys),
            "the card signs in as {person:?}"
        );
        if self.has_keys {
            let card = Card {
                number: person.number,
                name: person.name,
                role: person.role,
                code,
            };
            check_signing_key(cluster, election, &card).await?;
        }
        Ok(session)
    }

    /// Sends the request that the pages of 0dfe35f send.
    async fn check_sign_in_without_keys(
        &self,
        cluster: &StoredCluster,
        pin: &str,
    ) -> anyhow::Result<()> {
        let session = sha256(self.code.as_bytes()).to_hex().split_off(32);
        let body = json!({
            "sign_in": { "card": self.code, "pin": pin, "session": session, "station": STATION }
        });
        let url = cluster.url("pages", "/v1/headquarters/acts");
        let request = cluster.http_client()?.post(url).body(body.to_string());
        let answer = body_of(request.header("content-type", "application/json")).await?;
        let desk: Value = serde_json::from_slice(&answer)?;
        ensure!(desk["me"]["name"] == self.name, "the answer is {desk}");
        Ok(())
    }
}

/// This build must derive the key from the card that the release enrolled in the log.
async fn check_signing_key(
    cluster: &StoredCluster,
    election: &Election,
    card: &Card,
) -> anyhow::Result<()> {
    let key = card.signing_key(election).context("the card has no key")?;
    let key = key.verifier().to_string();
    let checkpoint = String::from_utf8(cluster.get("api", "/checkpoint").await?)?;
    let size = checkpoint.lines().nth(1).context("read the tree size")?;
    let tile = format!("/tile/entries/000.p/{size}");
    let entries = cluster.get("api", &tile).await?;
    ensure!(
        String::from_utf8_lossy(&entries).contains(&key),
        "the log does not have the key `{key}`"
    );
    Ok(())
}

/// An operator takes the next photograph, and gets the stored bytes.
async fn check_photograph(desks: &DeskClient, operator: &Session) -> anyhow::Result<()> {
    let queue = Some(Queue::Photos);
    let item = operator.act(DeskAction::Next { queue }).await?.item;
    let Some(ItemContent::Photo { images, .. }) = item.map(|item| item.matter) else {
        anyhow::bail!("the operator gets no photograph");
    };
    let hash = images
        .first()
        .and_then(|image| b64::decode_hash(&image.hash));
    let hash = hash.context("the item names no image")?;
    let bytes = desks.image(operator.token(), &hash).await?;
    ensure!(sha256(&bytes) == hash, "the image has other bytes");
    Ok(())
}
