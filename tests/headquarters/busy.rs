//! All desks work while thousands of items wait. The number of waiting items must not slow down the work.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use futures::future::try_join_all;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use headquarters::{Desk, DeskAction, ItemId, Mail, Queue, Role};
use tests::desks::{Headquarters, Person};
use tests::figures::usual_or_nightly;
use tests::stage::Stage;
use tlog::{b64, sha256};

/// The number of desks on the night of 2020.
const DESKS: usize = 24;

/// The mails of that night at the same time. With `TALLY_NIGHTLY`, its calls too.
const WAITING: (usize, usize) = (700, 700 + 1_765);

/// Length of a measurement. The nodes and the desks share two cores here.
const TYPING_TIME: Duration = Duration::from_secs(4);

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
async fn type_and_count(desks: &[(Person, ItemId)]) -> usize {
    let started = Instant::now();
    let typists = desks.iter().map(|(person, item)| async move {
        let mut saved_count = 0_usize;
        while started.elapsed() < TYPING_TIME {
            let cells = BTreeMap::from([("attendees".to_owned(), saved_count.to_string())]);
            let desk = person.act(DeskAction::Keep { item: *item, cells }).await?;
            assert_eq!(assigned_item(&desk), Some(*item));
            saved_count += 1;
        }
        Ok::<_, anyhow::Error>(saved_count)
    });
    try_join_all(typists).await.unwrap().into_iter().sum()
}

fn assigned_item(desk: &Desk) -> Option<ItemId> {
    desk.item.as_ref().map(|item| item.id)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_queue_slows_no_desk() {
    let stage = Stage::open(4).await.unwrap();
    let mut people = vec![("the mailbox", Role::Mailbox)];
    people.extend([("Ana", Role::Operator); DESKS]);
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let mailbox = headquarters.sign_in(1, "mailbox").await.unwrap();
    let mut desks = Vec::new();
    for number in 0..DESKS {
        mailbox.act(mail(number)).await.unwrap();
        let person = headquarters.sign_in(number + 2, "desk").await.unwrap();
        let item = assigned_item(&person.next_item(Queue::Photos).await.unwrap()).unwrap();
        desks.push((person, item));
    }
    let waiting_count = usual_or_nightly(WAITING.0, WAITING.1);
    let before = type_and_count(&desks).await;
    // Eight requests at a time are faster than one after the other.
    let mails = stream::iter(DESKS..DESKS + waiting_count).map(|number| mailbox.act(mail(number)));
    let replies: Vec<_> = mails.buffer_unordered(8).try_collect().await.unwrap();
    assert_eq!(replies.len(), waiting_count);
    let after = type_and_count(&desks).await;
    println!(
        "figures {{\"desks\":{DESKS},\"waiting\":{waiting_count},\"kept\":{before},\"kept_while_all_waits\":{after}}}"
    );
    assert!(after * 2 > before, "{before}, then {after}");
}
