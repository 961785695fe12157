//! Volunteers work at their desks while nodes of a release and of this build share a cluster and lead in turn.

use std::collections::BTreeMap;
use std::path::Path;

use admin::desks::DeskClient;
use caucus::UnitId;
use cluster_client::attested::AttestedSheet;
use cluster_client::chair;
use cluster_client::clock::Clock as _;
use cluster_client::random::SystemRandom;
use cluster_client::sheet::Sheet;
use headquarters::{ChairRequestKind, DeskAction, Ending, ItemId, Queue, Role};
use receipt::Leaf;
use receipt::leaf::{Attest, Channel};
use tests::desks::{Headquarters, Person};
use tests::figures::TestMeasurements;
use tests::load::{LoadProgress, RECEIPTS_TO_RESUME, STALL_LIMIT};
use tests::metrics::metric;
use tests::programs;
use tests::stage::Stage;
use tlog::SignedNote;

use super::super::{admin_controls, every_receipt_verifies, under_load};
use crate::released_node;

/// Chairs who report all the time. They use the first `2 * CHAIRS` units.
const CHAIRS: usize = 2;

/// Node 1 is upgraded first and node 3 last, so these two differ in their build in between.
const DESK_NODES: [u64; 2] = [1, 3];

/// Four steps of upgrade and downgrade leave a mixed cluster, and each of `DESK_NODES` then leads once.
const SHEETS: usize = 8;

/// Metrics that count differences between nodes.
const DIFFERENCES: [&str; 3] = [
    "tally_state_mismatch_total",
    "tally_root_mismatch_total",
    "tally_cosigning_stopped",
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "runs with ./ops/test --only ops"]
async fn desks_enter_sheets_while_released_and_current_nodes_lead_in_turn() {
    let released_binary = released_node::newest_binary();
    let current = programs::path("tally-node").unwrap();
    let units = u64::try_from(2 * CHAIRS + SHEETS).unwrap();
    let mut stage = Stage::prepare(units, 3).unwrap();
    stage.cluster.set_node_binary(released_binary.clone());
    let stage = stage.start().await.unwrap();
    let mut shift = Shift::begin(&stage).await;
    let ((), measurements) = under_load(&stage, CHAIRS, async |progress| {
        for (ordinals, program) in [([1, 2, 3], &current), ([3, 2, 1], &released_binary)] {
            for ordinal in ordinals {
                replace_program(&stage, ordinal, program).await;
                if ordinal != ordinals[2] {
                    shift.work_under_each_leader(progress).await;
                }
            }
        }
    })
    .await;
    assert_eq!(shift.sheets, SHEETS);
    shift.check_every_node().await;
    shift.check_equal_states().await;
    every_receipt_verifies(&stage, &stage.cluster.connections).await;
    TestMeasurements::of("desks in a mixed cluster")
        .count("sheets", shift.sheets)
        .count("receipts", measurements.receipt_times.len())
        .print();
}

async fn replace_program(stage: &Stage, ordinal: u64, program: &Path) {
    let status = stage.cluster.stop(ordinal).await.unwrap();
    assert!(status.success(), "n{ordinal}: {status}");
    stage.cluster.start_program(ordinal, program).unwrap();
    stage.cluster.wait_caught_up(ordinal).await.unwrap();
}

/// Two operators who take calls. Each desk is connected to one of `DESK_NODES` only.
struct Shift<'a> {
    stage: &'a Stage,
    headquarters: Headquarters,
    /// The number of sheets entered so far.
    sheets: usize,
}

impl<'a> Shift<'a> {
    async fn begin(stage: &'a Stage) -> Self {
        let people = [("Ana", Role::Operator), ("José", Role::Operator)];
        let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
        headquarters
            .admit_signing_keys(&stage.cluster)
            .await
            .unwrap();
        Self {
            stage,
            headquarters,
            sheets: 0,
        }
    }

    /// Each call is taken under one leader and finished under the other, so sessions and typed figures must pass from
    /// one build to the other.
    async fn work_under_each_leader(&mut self, progress: &LoadProgress) {
        let [one, other] = DESK_NODES;
        self.lead_with(one).await;
        for (card, next_leader) in [(1, other), (2, one)] {
            let typist = self.sign_in(card).await;
            let listener = self.sign_in(3 - card).await;
            let (unit, call) = self.take_call(&typist).await;
            self.lead_with(next_leader).await;
            self.check_status().await;
            let note = self.second_entry(card, unit);
            self.finish_call(call, &typist, &listener, &note).await;
            self.sheets += 1;
            assert!(
                progress
                    .wait_for_receipts(RECEIPTS_TO_RESUME, STALL_LIMIT)
                    .await,
                "chairs are stuck"
            );
        }
        self.check_every_node().await;
    }

    /// Current nodes test the path of a report under either leader, and released ones change no exit code.
    async fn check_status(&self) {
        let cluster = &self.stage.cluster;
        let wait = cluster.wait("a status without problems", STALL_LIMIT, async || {
            let status = cluster.tally().arg_line("--json status").run_async().await;
            (status.code == 0).then_some(status)
        });
        let status = wait.await.unwrap();
        for node in status.json_list("nodes") {
            let is_unchecked = status.json_list("not_checked").contains(&node["node"]);
            assert_eq!(node["path_works"] == true, !is_unchecked, "{status:?}");
        }
        assert_eq!(status.json["nodes"][0]["path_works"], true);
    }

    /// Repeats the order, because on a busy machine another node may be elected in the meantime.
    async fn lead_with(&self, ordinal: u64) {
        let cluster = &self.stage.cluster;
        let controls = admin_controls(self.stage, &cluster.connections, 0);
        let transfer = async || controls.transfer_lead(&format!("n{ordinal}")).await.ok();
        let wait = cluster.wait("the transfer of leadership", STALL_LIMIT, transfer);
        wait.await.unwrap();
    }

    async fn sign_in(&mut self, card: usize) -> Person {
        self.headquarters.desks = self.desks_at(DESK_NODES[card - 1]);
        self.headquarters.sign_in(card, "desk").await.unwrap()
    }

    fn desks_at(&self, ordinal: u64) -> DeskClient {
        let cluster = &self.stage.cluster;
        let index = usize::try_from(ordinal - 1).unwrap();
        let address = cluster.connections.addresses().nth(index).unwrap();
        let authority = std::fs::read(&cluster.paths.ca_file).unwrap();
        DeskClient::open(std::slice::from_ref(address), &authority).unwrap()
    }

    /// The index of the unit whose sheet is next.
    fn unit_index(&self) -> usize {
        2 * CHAIRS + self.sheets
    }

    /// A chair reports and asks for a call. The typist takes it and starts to type.
    async fn take_call(&self, typist: &Person) -> (UnitId, ItemId) {
        self.stage.send_report(self.unit_index()).await.unwrap();
        let (unit, _) = self.stage.unit(self.unit_index()).unwrap();
        let request = ChairRequestKind::Call {
            phone: "515 555 0100".to_owned(),
            caller: "the chair".to_owned(),
        };
        let reply = self
            .headquarters
            .send_chair_request(&self.stage.cluster, &unit, request);
        reply.await.unwrap();
        let call = typist.next_item(Queue::Calls).await.unwrap().item.unwrap();
        assert_eq!(call.unit, Some(unit.to_string()));
        let item = call.id;
        let cells = self.cells();
        typist.act(DeskAction::Keep { item, cells }).await.unwrap();
        (unit, item)
    }

    fn cells(&self) -> BTreeMap<String, String> {
        BTreeMap::from([("attendees".to_owned(), self.unit_index().to_string())])
    }

    /// The unit's sheet, signed with the key of an operator's card.
    fn second_entry(&self, card: usize, unit: UnitId) -> SignedNote {
        let night = &self.stage.night;
        let election = &self.stage.cluster.election;
        let (_, worksheet) = self.stage.unit(self.unit_index()).unwrap();
        let text = Sheet::of_raw(&testkit::raw_sheet(&unit, &worksheet))
            .to_toml()
            .unwrap();
        let sheet = AttestedSheet::parse(&text).unwrap();
        let figures = sheet.check(night.roster.unit(&unit).unwrap(), &night.rules, Vec::new());
        let leaf = Leaf::Attest(Box::new(Attest {
            header: chair::new_header(election, &mut SystemRandom, self.stage.client.clock.unix()),
            unit,
            channel: Channel::Phone,
            figures: figures.unwrap(),
        }));
        let key = self.headquarters.cards[card - 1].signing_key(election);
        chair::sign(&leaf, &[&key.unwrap()]).unwrap()
    }

    /// Both people enter the same figures. The note is then recorded, and the call ends.
    async fn finish_call(
        &self,
        item: ItemId,
        typist: &Person,
        listener: &Person,
        note: &SignedNote,
    ) {
        let desk = typist.act(DeskAction::Listen { item }).await.unwrap();
        assert_eq!(desk.item.unwrap().typed.unwrap().cells, self.cells());
        let listen_item = listener
            .next_item(Queue::Calls)
            .await
            .unwrap()
            .item
            .unwrap();
        let text = String::from_utf8(note.bytes().to_vec()).unwrap();
        let read = |item, note| DeskAction::Read {
            item,
            figures: self.cells(),
            note,
        };
        typist.act(read(item, Some(text.clone()))).await.unwrap();
        let reply = listener.act(read(listen_item.id, None)).await.unwrap();
        assert_eq!(reply.item.unwrap().to_sign, Some(text));
        let sent = self.stage.client.send(note).await.unwrap();
        let leaf = sent.expect_receipt().unwrap().receipt.leaf_hash().to_hex();
        let ending = Ending::Recorded { leaf };
        let end_reply = typist.act(DeskAction::End { item, ending }).await.unwrap();
        assert_eq!(end_reply.item, None);
        for person in [typist, listener] {
            person.act(DeskAction::SignOut).await.unwrap();
        }
    }

    /// Every node must count the same finished calls, and none may have found a difference from another node.
    async fn check_every_node(&self) {
        let cluster = &self.stage.cluster;
        for ordinal in cluster.ordinals() {
            let desks = self.desks_at(ordinal);
            let has_all = async || {
                let queues = desks.desk(None).await.ok()?.queues;
                let calls = queues.iter().find(|view| view.queue == Queue::Calls)?;
                let sheets = u64::try_from(self.sheets).unwrap();
                ((calls.waiting, calls.held, calls.ended) == (0, 0, sheets)).then_some(())
            };
            let wait = cluster.wait("every finished call", STALL_LIMIT, has_all);
            wait.await.unwrap();
            for name in DIFFERENCES {
                let count = metric(self.stage, ordinal, name).await.unwrap();
                assert_eq!(count, 0, "n{ordinal}: {name}");
            }
        }
    }

    /// The digest covers headquarters' rows. Nodes have the same one only while no chair reports.
    async fn check_equal_states(&self) {
        let cluster = &self.stage.cluster;
        let same_state = async || {
            let statuses: Vec<_> = cluster
                .statuses()
                .await
                .into_iter()
                .collect::<Option<_>>()?;
            let has_same_digest =
                |status: &proto::v1::NodeStatus| status.side_digest == statuses[0].side_digest;
            statuses.iter().all(has_same_digest).then_some(())
        };
        let wait = cluster.wait("equal states", STALL_LIMIT, same_state);
        wait.await.unwrap();
    }
}
