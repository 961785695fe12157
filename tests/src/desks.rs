//! Headquarters as a program uses it: valid cards, signed-in people, and chairs who ask for help.

use std::sync::Arc;
use std::time::Duration;

use admin::desks::{
    Card, DeskClient, Session, chair_lists, chair_request, enrolment_leaf, lists_with_codes,
    lists_with_keys,
};
use anyhow::{Context, bail};
use caucus::UnitId;
use cluster_client::clock::{Clock as _, SystemClock};
use cluster_client::connection::Connections;
use cluster_client::random::SystemRandom;
use cluster_client::retry::Delivery;
use cluster_client::{Client, chair};
use headquarters::{
    ChairContact, ChairRequestKind, Desk, DeskAction, ImageInfo, ListedChair, Queue, QueueView,
    Role,
};
use receipt::Election;
use receipt::leaf::Role as KeyRole;
use tlog::{SignerKey, sha256};

use crate::cluster::Cluster;

/// The headquarters of a cluster, with people who have cards.
#[derive(Debug)]
pub struct Headquarters {
    pub desks: DeskClient,
    /// The cards, in the order of their numbers, which start at 1.
    pub cards: Vec<Card>,
    /// The signed lists that make the cards valid, as `tally headquarters cards` keeps them.
    pub card_lists: Vec<String>,
    election: Arc<Election>,
    clock: SystemClock,
}

/// A person who is signed in.
#[derive(Debug, Clone)]
pub struct Person {
    desks: DeskClient,
    session: Session,
}

impl Headquarters {
    /// Issues cards for these people, and has a registrar list them. The lists have the cards' keys, with which every
    /// node checks proofs.
    pub async fn open(cluster: &Cluster, people: &[(&str, Role)]) -> anyhow::Result<Self> {
        let authority = std::fs::read(&cluster.paths.ca_file)?;
        let addresses: Vec<_> = cluster.connections.addresses().cloned().collect();
        let desks = DeskClient::open(&addresses, &authority)?;
        let cards = (1..).zip(people).map(|(number, (name, role))| {
            Card::new(number, (*name).to_owned(), *role, &mut SystemRandom)
        });
        let cards: Vec<Card> = cards.collect();
        let registrar = registrar(cluster)?;
        let desk = desks.desk(None).await?;
        let time = desk.time.filter(|_| desk.proofs);
        let lists = match time {
            Some(time) => lists_with_keys(&cluster.election, &cards, time, registrar)?,
            None => lists_with_codes(&cluster.election, &cards, registrar)?,
        };
        for list in &lists {
            desks.ask(None, list).await?;
        }
        Ok(Self {
            desks,
            cards,
            card_lists: lists
                .iter()
                .map(serde_json::to_string)
                .collect::<Result<_, _>>()?,
            election: Arc::clone(&cluster.election),
            clock: SystemClock::start(),
        })
    }

    /// Connects to the desks of other nodes of this election.
    pub fn desks_at(nodes: &Connections, cluster: &Cluster) -> anyhow::Result<DeskClient> {
        let authority = std::fs::read(&cluster.paths.ca_file)?;
        let addresses: Vec<_> = nodes.addresses().cloned().collect();
        Ok(DeskClient::open(&addresses, &authority)?)
    }

    /// Adds a person whose card is listed in the format of the previous release. Returns the card's number.
    pub async fn add_unproven_person(
        &mut self,
        cluster: &Cluster,
        name: &str,
        role: Role,
    ) -> anyhow::Result<usize> {
        let number = self.cards.len() + 1;
        let card = Card::new(
            u32::try_from(number)?,
            name.to_owned(),
            role,
            &mut SystemRandom,
        );
        for list in lists_with_codes(
            &cluster.election,
            std::slice::from_ref(&card),
            registrar(cluster)?,
        )? {
            self.desks.ask(None, &list).await?;
        }
        self.cards.push(card);
        Ok(number)
    }

    /// Two registrars admit the signing keys of the cards, as `tally headquarters cards` does with two keys.
    pub async fn admit_signing_keys(&self, cluster: &Cluster) -> anyhow::Result<()> {
        let registrars = cluster.keyed_election.people.get(&KeyRole::Registrar);
        let registrars: Vec<&SignerKey> = registrars.into_iter().flatten().take(2).collect();
        let client = Client::new(cluster.connections.clone(), Arc::clone(&self.election));
        for card in &self.cards {
            let Some(key) = card.signing_key(&self.election) else {
                continue;
            };
            let header = chair::new_header(&self.election, &mut SystemRandom, self.clock.unix());
            let leaf = enrolment_leaf(header, card.role, key.verifier().clone());
            let note = chair::sign(&leaf, &registrars)?;
            let Delivery::Receipted(_) = client.submit_signed(&note).await else {
                bail!("the key of {} was not let in", card.name);
            };
        }
        Ok(())
    }

    /// Signs in the owner of a card, with the PIN 1234.
    pub async fn sign_in(&self, number: usize, station: &str) -> anyhow::Result<Person> {
        let card = number
            .checked_sub(1)
            .and_then(|index| self.cards.get(index));
        let card = card.context("there is no such card")?;
        let session_future =
            Session::begin(&self.desks, &self.election, &card.code, "1234", station);
        Ok(Person {
            desks: self.desks.clone(),
            session: session_future.await?,
        })
    }

    /// The current queues. Waits first, because desks may show a state that is half a second old.
    pub async fn queues(&self) -> anyhow::Result<Vec<QueueView>> {
        tokio::time::sleep(Duration::from_millis(600)).await;
        Ok(self.desks.desk(None).await?.queues)
    }

    /// A registrar uploads the chairs' phone list, with one person for each of these precincts.
    pub async fn upload_chair_list(
        &self,
        cluster: &Cluster,
        chairs: impl Iterator<Item = (&UnitId, ChairContact)>,
    ) -> anyhow::Result<()> {
        let chairs = chairs.map(|(unit, contact)| ListedChair {
            unit: unit.to_string(),
            people: vec![contact],
            ends: None,
        });
        let time = self.desks.desk(None).await?.time.unwrap_or_default();
        let registrar = registrar(cluster)?;
        for part in chair_lists(&cluster.election, chairs.collect(), time, registrar)? {
            self.desks.ask(None, &part).await?;
        }
        Ok(())
    }

    /// The chair of a precinct sends a request.
    pub async fn send_chair_request(
        &self,
        cluster: &Cluster,
        unit: &UnitId,
        request: ChairRequestKind,
    ) -> anyhow::Result<Desk> {
        let keys = cluster.keyed_election.units.get(unit);
        let key = &keys.context("a unit without keys")?.chair;
        let desk_request = chair_request(&cluster.election, unit, request, self.clock.unix(), key)?;
        Ok(self.desks.ask(None, &desk_request).await?)
    }

    /// The chair of a precinct sends a photograph of her sheet.
    pub async fn send_photograph(
        &self,
        cluster: &Cluster,
        unit: &UnitId,
        media_type: &str,
        image: &[u8],
    ) -> anyhow::Result<()> {
        let images = vec![ImageInfo::of(media_type, image)];
        self.send_chair_request(cluster, unit, ChairRequestKind::Photo { images })
            .await?;
        self.desks.send_image(image).await?;
        Ok(())
    }
}

fn registrar(cluster: &Cluster) -> anyhow::Result<&SignerKey> {
    let registrars = cluster.keyed_election.people.get(&KeyRole::Registrar);
    let registrar = registrars.and_then(|keys| keys.first());
    registrar.context("there is no registrar")
}

impl Person {
    /// The session's token. Every node has seen it.
    pub fn token(&self) -> &str {
        self.session.token()
    }

    /// Does something at the desk.
    pub async fn act(&self, act: DeskAction) -> anyhow::Result<Desk> {
        Ok(self.session.act(act).await?)
    }

    /// Takes the next item of a queue.
    pub async fn next_item(&self, queue: Queue) -> anyhow::Result<Desk> {
        self.act(DeskAction::Next { queue: Some(queue) }).await
    }

    /// Reads the current screen.
    pub async fn screen(&self) -> anyhow::Result<Desk> {
        Ok(self.session.fetch_desk().await?)
    }

    /// Fetches an image. `bytes` is the image that is expected; its hash names it.
    pub async fn fetch_image(&self, bytes: &[u8]) -> anyhow::Result<Vec<u8>> {
        Ok(self.desks.image(self.token(), &sha256(bytes)).await?)
    }
}
