//! All desks work while thousands of items wait. The number of waiting items must not slow down the work.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use futures::future::try_join_all;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use headquarters::{Desk, DeskAction, ItemId, Mail, Queue, Role};
use tests::desks::{Headquarters, Person};
use tests::figures::times;
use tests::stage::Stage;
use tlog::{b64, sha256};

/// The number of desks on the night of 2020.
const DESKS: usize = 24;

/// The mails of that night at the same time. With `TALLY_NIGHTLY`, its calls too.
const WAITING: (usize, usize) = (700, 700 + 1_765);

/// Length of a measurement. The nodes and the desks share two cores here.
const LASTS: Duration = Duration::from_secs(4);

fn mail(number: usize) -> DeskAction {
    DeskAction::Mail(Mail {
        hash: b64::encode_hash(&sha256(&number.to_be_bytes())),
        sender: "Ana Núñez <ana@example.org>".to_owned(),
        subject: format!("sheet {number}"),
        text: String::new(),
        unit: None,
        images: Vec::new(),
        remarks: vec!["there is no photograph in this message".to_owned()],
    })
}

/// Everyone types as fast as the nodes answer. Returns the number of keystrokes that were shown as saved.
async fn keystrokes(desks: &[(Person, ItemId)]) -> usize {
    let begun = Instant::now();
    let typing = desks.iter().map(|(person, item)| async move {
        let mut kept = 0_usize;
        while begun.elapsed() < LASTS {
            let cells = BTreeMap::from([("attendees".to_owned(), kept.to_string())]);
            let item_view = person.act(DeskAction::Keep { item: *item, cells }).await?;
            assert_eq!(held(&item_view), Some(*item));
            kept += 1;
        }
        Ok::<_, anyhow::Error>(kept)
    });
    try_join_all(typing).await.unwrap().into_iter().sum()
}

fn held(desk: &Desk) -> Option<ItemId> {
    desk.item.as_ref().map(|item| item.id)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_queue_slows_no_desk() {
    let stage = Stage::open(4).await.unwrap();
    let mut people = vec![("the mailbox", Role::Mailbox)];
    people.extend([("Ana", Role::Operator); DESKS]);
    let place = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let mailbox = place.sign_in(1, "mailbox").await.unwrap();
    let mut desks = Vec::new();
    for number in 0..DESKS {
        mailbox.act(mail(number)).await.unwrap();
        let person = place.sign_in(number + 2, "desk").await.unwrap();
        let item = held(&person.next(Queue::Photos).await.unwrap()).unwrap();
        desks.push((person, item));
    }
    let waiting = times(WAITING.0, WAITING.1);
    let before = keystrokes(&desks).await;
    // Eight requests at a time are faster than one after the other.
    let mails = stream::iter(DESKS..DESKS + waiting).map(|number| mailbox.act(mail(number)));
    let brought: Vec<_> = mails.buffer_unordered(8).try_collect().await.unwrap();
    assert_eq!(brought.len(), waiting);
    let beside = keystrokes(&desks).await;
    println!(
        "figures {{\"desks\":{DESKS},\"waiting\":{waiting},\"kept\":{before},\"kept_while_all_waits\":{beside}}}"
    );
    assert!(beside * 2 > before, "{before}, then {beside}");
}
