//! Publishers with cards. What they sign changes the results page, until a card is lost.

use std::sync::Arc;
use std::time::Duration;

use cluster_client::answer::Effect;
use cluster_client::random::SystemRandom;
use cluster_client::retry::Delivery;
use cluster_client::{Client, chair};
use headquarters::{
    DeskAction, DeskRequest, Forget, PersonNumber, Role, ScanRelease, Signable, text_to_sign,
};
use receipt::leaf::{Close, Gate, Role as KeyRole, Scope, StatedReason};
use receipt::{Leaf, Receipt};
use tests::desks::Headquarters;
use tests::stage::Stage;
use tlog::{SignedNote, SignerKey, UnixSeconds, b64};

/// Publishes or withholds all results.
async fn send(stage: &Stage, leaf: fn(Gate) -> Leaf, keys: &[SignerKey]) -> Delivery<Receipt> {
    let election = &stage.cluster.election;
    let leaf = leaf(Gate {
        header: chair::new_header(election, &mut SystemRandom, UnixSeconds::new(1_580_774_400)),
        scope: Scope::All,
        reason: StatedReason::parse("first results").unwrap(),
    });
    let note = chair::sign(&leaf, &[&keys[0], &keys[1]]).unwrap();
    let client = Client::new(stage.cluster.connections.clone(), Arc::clone(election));
    client.submit_signed(&note).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_cards_publish_and_a_lost_one_does_not() {
    let stage = Stage::open(2).await.unwrap();
    let people = [
        ("Sam", Role::Supervisor),
        ("Paula", Role::Publisher),
        ("Pedro", Role::Publisher),
    ];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    unadmitted_card_removes_no_proposal(&headquarters).await;
    let admitted = headquarters.admit_signing_keys(&stage.cluster).await;
    admitted.unwrap();
    let election = &stage.cluster.election;
    let keys = [1, 2].map(|at: usize| headquarters.cards[at].signing_key(election).unwrap());
    let published = send(&stage, Leaf::Publish, &keys).await;
    let Delivery::Receipted(published) = published else {
        panic!("{published:?}");
    };
    assert_eq!(published.effect, Effect::Recorded);

    let sam = headquarters.sign_in(1, "desk 1").await.unwrap();
    let person = PersonNumber(2);
    sam.act(DeskAction::Dismiss { person }).await.unwrap();
    assert_revoked(send(&stage, Leaf::Hold, &keys).await);

    let id = election.id().to_string();
    let genesis = b64::encode_hash(election.genesis());
    let scan = ScanRelease {
        election: id.clone(),
        genesis: genesis.clone(),
        unit: stage.unit_id(0).unwrap().to_string(),
        original: genesis.clone(),
        copy: None,
        time: 1,
    };
    let note = signed(&scan, &keys);
    let refused = headquarters
        .desks
        .ask(None, &DeskRequest::Scan { note })
        .await;
    assert!(refused.unwrap_err().to_string().contains("out of use"));

    // The deletion also removes the record that the card was lost.
    let close = |Gate { header, reason, .. }| Leaf::Close(Close { header, reason });
    let closed = send(&stage, close, stage.keys_of(KeyRole::Publisher).unwrap()).await;
    assert!(matches!(closed, Delivery::Receipted(_)), "{closed:?}");
    let forget = Forget {
        election: id,
        genesis,
        time: 1,
    };
    let note = signed(&forget, stage.keys_of(KeyRole::Registrar).unwrap());
    headquarters
        .desks
        .ask(None, &DeskRequest::Forget { note })
        .await
        .unwrap();
    let deleted = async || {
        let mut desks = headquarters.desks.desk_of_each_node().await.into_iter();
        desks.all(|desk| desk.forgotten.is_some()).then_some(())
    };
    let wait_limit = Duration::from_secs(20);
    let deletion_wait = stage.cluster.wait("the deletion", wait_limit, deleted);
    deletion_wait.await.unwrap();
    assert_revoked(send(&stage, Leaf::Hold, &keys).await);
}

async fn unadmitted_card_removes_no_proposal(headquarters: &Headquarters) {
    let paula = headquarters.sign_in(2, "desk 2").await.unwrap();
    let id = "any".to_owned();
    let refused = paula
        .act(DeskAction::DropProposal { id })
        .await
        .unwrap_err();
    assert!(refused.to_string().contains("does not allow"), "{refused}");
}

fn assert_revoked(sent: Delivery<Receipt>) {
    let Delivery::Refused { refusal, .. } = sent else {
        panic!("a lost card has signed: {sent:?}");
    };
    assert_eq!(refusal.code, "revoked_key");
}

/// A request with the signatures of the first two keys.
fn signed(content: &impl Signable, keys: &[SignerKey]) -> String {
    let text = text_to_sign(content);
    let lines = keys[..2].iter().map(|key| key.sign(&text)).collect();
    String::from_utf8(SignedNote::assemble(&text, lines).unwrap().bytes().to_vec()).unwrap()
}
