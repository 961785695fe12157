//! Scripted volunteers. They work only on what the desks give them, and learn a true sheet only from a photograph
//! without a blot or from a player.

use std::collections::BTreeMap;

use caucus::UnitId;
use cluster_client::chair;
use cluster_client::clock::Clock as _;
use cluster_client::random::SystemRandom;
use drill::{Plan, UnitPlan};
use headquarters::{DeskAction, Ending, ItemId, Queue, Role};
use receipt::leaf::{Attest, Channel, Evidence, Figures, MediaType, Submission};
use receipt::{Header, Leaf};
use tests::desks::{Headquarters, Person};
use tlog::{LeafHash, sha256};

use super::{tally, text_of};
use crate::laptop::{Laptop, key_files};

const PEOPLE: [(&str, Role); 4] = [
    ("Ana", Role::Operator),
    ("Ben", Role::Operator),
    ("Rita", Role::Reviewer),
    ("Sam", Role::Supervisor),
];

pub(super) struct Volunteers<'a> {
    laptop: &'a Laptop<'a>,
    plan: &'a Plan,
    headquarters: Headquarters,
    /// The second entries from photographs.
    second_entries: BTreeMap<UnitId, LeafHash>,
}

impl<'a> Volunteers<'a> {
    pub(super) async fn arrive(laptop: &'a Laptop<'a>, plan: &'a Plan) -> Self {
        let headquarters = Headquarters::open(&laptop.stage.cluster, &PEOPLE)
            .await
            .unwrap();
        headquarters
            .admit_signing_keys(&laptop.stage.cluster)
            .await
            .unwrap();
        tally(
            laptop,
            "headquarters chairs @drill/chairs.csv --yes --key @election/keys/registrar/registrar-1.key",
            0,
        );
        Self {
            laptop,
            plan,
            headquarters,
            second_entries: BTreeMap::new(),
        }
    }

    /// Empties all queues. The reviewers leave the figures of `overlooked_unit` as they are.
    pub(super) async fn work(&mut self, overlooked_unit: &UnitId) {
        let operator = self.headquarters.sign_in(1, "desk 1").await.unwrap();
        let unreported = self.unreported_units();
        while let Some((item, unit_plan)) = self.next(&operator, Queue::Photos).await {
            self.type_photograph(
                &operator,
                unit_plan,
                unreported.contains(&unit_plan.unit.id.to_string()),
            )
            .await;
            end(&operator, item).await;
        }
        self.take_calls(&operator).await;
        let supervisor = self.headquarters.sign_in(4, "desk 4").await.unwrap();
        supervisor
            .act(DeskAction::CallChairs {
                units: self.unreported_units(),
            })
            .await
            .unwrap();
        self.take_calls(&operator).await;
        let reviewer = self.headquarters.sign_in(3, "desk 3").await.unwrap();
        while let Some((item, unit_plan)) = self.next(&reviewer, Queue::Review).await {
            let unit = &unit_plan.unit.id;
            if unit != overlooked_unit && self.second_entries.contains_key(unit) {
                self.take_photographed_figures(unit);
            } else {
                self.accept(unit);
            }
            end(&reviewer, item).await;
        }
    }

    pub(super) fn take_photographed_figures(&self, unit: &UnitId) {
        self.review(
            unit,
            &format!("--take {}", self.second_entries[unit].to_hex()),
        );
    }

    fn accept(&self, unit: &UnitId) {
        let trace = tally(self.laptop, &format!("trace {unit}"), 0);
        let open = trace["findings"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|it| it["state"] == "open");
        let codes: Vec<&str> = open.filter_map(|it| it["code"].as_str()).collect();
        self.review(unit, &format!("--accept {}", codes.join(" ")));
    }

    fn review(&self, unit: &UnitId, decision: &str) {
        let keys = key_files(self.laptop.stage, "reviewer").join(" --key ");
        tally(
            self.laptop,
            &format!("review {unit} {decision} --reason checked --yes --key {keys}"),
            0,
        );
    }

    /// The drill's units that have no report.
    fn unreported_units(&self) -> Vec<String> {
        let results = tally(self.laptop, "results --units", 0);
        let rows = results["units"].as_array().unwrap();
        let units = self
            .plan
            .units
            .iter()
            .map(|unit_plan| unit_plan.unit.id.to_string());
        units
            .filter(|unit| {
                !rows
                    .iter()
                    .any(|row| row["unit"] == *unit && row["standing"] != "silent")
            })
            .collect()
    }

    async fn next(&self, person: &Person, queue: Queue) -> Option<(ItemId, &'a UnitPlan)> {
        loop {
            let item = person.next_item(queue).await.unwrap().item?;
            let unit = UnitId::parse(&item.unit.unwrap()).unwrap();
            if let Some(unit_plan) = self
                .plan
                .units
                .iter()
                .find(|unit_plan| unit_plan.unit.id == unit)
            {
                return Some((item.id, unit_plan));
            }
            self.accept(&unit);
            end(person, item.id).await;
        }
    }

    async fn type_photograph(&mut self, operator: &Person, unit_plan: &UnitPlan, is_silent: bool) {
        let unit = unit_plan.unit.id.clone();
        let picture = std::fs::read(
            self.laptop
                .stage
                .folder()
                .join(format!("drill/photographs/{unit}.1.jpg")),
        )
        .unwrap();
        assert_eq!(operator.fetch_image(&picture).await.unwrap(), picture);
        if unit_plan.blotted_cell().is_some() {
            return;
        }
        let media_type = MediaType::parse("image/jpeg").unwrap();
        let evidence = vec![Evidence {
            hash: sha256(&picture),
            media_type,
            byte_count: picture.len().try_into().unwrap(),
        }];
        let figures = Figures {
            worksheet: unit_plan.paper.clone(),
            evidence,
        };
        if is_silent {
            self.sign_and_send(
                Submission {
                    figures,
                    ..self.submission(unit_plan, Channel::Photo)
                }
                .into(),
                2,
            )
            .await;
        } else {
            let attest = Attest {
                header: self.header(),
                unit: unit.clone(),
                channel: Channel::Photo,
                figures: figures.to_attested(),
            };
            self.second_entries.insert(
                unit,
                self.sign_and_send(Leaf::Attest(Box::new(attest)), 1).await,
            );
        }
    }

    async fn take_calls(&self, operator: &Person) {
        let pages = text_of(&self.laptop.stage.folder().join("drill/callers.pdf"));
        while let Some((item, unit_plan)) = self.next(operator, Queue::Calls).await {
            let page = pages
                .split('\u{c}')
                .find(|page| page.contains(unit_plan.unit.id.as_str()))
                .unwrap();
            assert!(page.contains("=Ana Núñez"), "{page}");
            let code = page
                .lines()
                .find_map(|line| line.strip_prefix("Telephone code 1: "))
                .unwrap();
            assert_eq!(code.find(' '), Some(3), "groups of three: {code}");
            let voucher = Some(receipt::VoucherCode::parse(code).unwrap());
            self.sign_and_send(
                Submission {
                    voucher,
                    ..self.submission(unit_plan, Channel::Phone)
                }
                .into(),
                2,
            )
            .await;
            end(operator, item).await;
        }
    }

    fn submission(&self, unit_plan: &UnitPlan, channel: Channel) -> Submission {
        let figures = Figures {
            worksheet: unit_plan.paper.clone(),
            evidence: Vec::new(),
        };
        Submission {
            header: self.header(),
            unit: unit_plan.unit.id.clone(),
            seq: 1,
            supersedes: None,
            channel: Some(channel),
            voucher: None,
            figures,
        }
    }

    fn header(&self) -> Header {
        let stage = self.laptop.stage;
        chair::new_header(
            &stage.cluster.election,
            &mut SystemRandom,
            stage.client.clock.unix(),
        )
    }

    /// So many operators sign with their cards.
    async fn sign_and_send(&self, leaf: Leaf, operators: usize) -> LeafHash {
        let stage = self.laptop.stage;
        let keys: Vec<_> = self.headquarters.cards[..operators]
            .iter()
            .filter_map(|card| card.signing_key(&stage.cluster.election))
            .collect();
        let sent = stage
            .send_act(&leaf, &keys.iter().collect::<Vec<_>>())
            .await;
        sent.unwrap().expect_receipt().unwrap().receipt.leaf_hash()
    }
}

async fn end(person: &Person, item: ItemId) {
    person
        .act(DeskAction::End {
            item,
            ending: Ending::Settled,
        })
        .await
        .unwrap();
}
