//! 700 mails with photographs in Debian's Dovecot. Each becomes exactly one item, even if the program that fetches them
//! is killed in between.

use std::io::Cursor;
use std::time::Duration;

use headquarters::{Queue, Role};
use image::{ImageFormat, Rgb, RgbImage};
use rustix::process::Signal;
use tests::desks::Headquarters;
use tests::figures::TestMeasurements;
use tests::nightly::is_nightly;
use tests::process::ChildProcess;
use tests::stage::Stage;
use tlog::b64;

use super::dovecot::Dovecot;

/// Number of mails: all 700 with `TALLY_NIGHTLY`, otherwise enough for every special one.
fn mail_count() -> u32 {
    if is_nightly() { 700 } else { 50 }
}

pub(crate) fn photograph(number: u32) -> Vec<u8> {
    let image = RgbImage::from_fn(480, 360, |x, y| {
        let is_dark = number >> (x / 24) & 1 == 1 && y > 100;
        Rgb([if is_dark { 20 } else { 235 }; 3])
    });
    let mut bytes = Cursor::new(Vec::new());
    image.write_to(&mut bytes, ImageFormat::Jpeg).unwrap();
    bytes.into_inner()
}

pub(crate) fn mail(unit: &str, number: u32) -> String {
    if number == 20 {
        // A malicious mail: a hundred thousand nested messages.
        return "Content-Type: message/rfc822\r\n\r\n".repeat(100_000);
    }
    // One mail in fifty has a file that is no photograph.
    let attachment = if number % 50 == 49 {
        b"%PDF-1.4 a scan".to_vec()
    } else {
        photograph(number)
    };
    format!(
        "From: Chair {number} <chair{number}@example.org>\r\nSubject: {unit} results\r\n\
         Message-ID: <{number}@example.org>\r\nMIME-Version: 1.0\r\nContent-Type: image/jpeg; name=\"IMG_{number}.jpg\"\r\n\
         Content-Transfer-Encoding: base64\r\n\r\n{}\r\n",
        b64::encode(attachment)
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs Dovecot"]
async fn every_mail_becomes_one_item_none_is_lost_and_none_comes_twice() {
    let mails = mail_count();
    let stage = Stage::open(20).await.unwrap();
    let people = [("Mailbox", Role::Mailbox), ("Ana", Role::Operator)];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    let folder = tempfile::Builder::new()
        .prefix("tally-mail-")
        .tempdir()
        .unwrap();
    let units = (0..20).map(|index| stage.unit_id(index).unwrap().to_string());
    let units: Vec<String> = units.collect();
    let mailed = (0..mails).zip(units.iter().cycle());
    let server = Dovecot::serve(
        folder.path(),
        mailed.map(|(number, unit)| mail(unit, number)),
    )
    .await;
    let secrets = stage.folder();
    std::fs::write(secrets.join("password"), "secret\n").unwrap();
    std::fs::write(secrets.join("card"), headquarters.cards[0].code.to_string()).unwrap();
    let fetch_mail = || {
        let tally = stage
            .cluster
            .tally()
            .args(["--json", "headquarters", "mailbox", "--once"])
            .arg(format!("imap://sheets@127.0.0.1:{}", server.port))
            .arg("--password-file")
            .arg(secrets.join("password"))
            .arg("--card-file")
            .arg(secrets.join("card"));
        ChildProcess::spawn(tally.into_command().into(), &secrets.join("brought")).unwrap()
    };

    let started = std::time::Instant::now();
    // The program is killed at a random point.
    let first = fetch_mail();
    loop {
        let waiting_count = headquarters.desks.desk(None).await.unwrap().queues[1].waiting;
        if waiting_count > u64::from(mails / 3) {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    first.signal(Signal::KILL).unwrap();
    let desk_after_kill = headquarters.desks.desk(None).await.unwrap();
    assert!(desk_after_kill.mailbox_silent_seconds.is_some());
    let mut second = fetch_mail();
    let has_succeeded = wait_for_success(&mut second).await;
    assert!(has_succeeded, "{}", second.printed().unwrap());
    let waiting_count = headquarters.queues().await.unwrap()[1].waiting;
    TestMeasurements::of("mailbox")
        .count("mails", usize::try_from(mails).unwrap())
        .count("items", usize::try_from(waiting_count).unwrap())
        .time("took", started.elapsed())
        .print();
    assert_eq!(waiting_count, u64::from(mails));
    let desk_at_end = headquarters.desks.desk(None).await.unwrap();
    assert_eq!(desk_at_end.mailbox_silent_seconds, None);

    let ana = headquarters.sign_in(2, "desk 1").await.unwrap();
    let item = ana.next_item(Queue::Photos).await.unwrap().item.unwrap();
    assert_eq!(item.unit, units.first().cloned());
    server.stop();
}

/// Whether a program has exited successfully. Waits for its end.
pub(crate) async fn wait_for_success(program: &mut ChildProcess) -> bool {
    loop {
        if let Some(status) = program.exit_status().unwrap() {
            return status.success();
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Waits until a condition is true. The time limit of the test applies.
pub(crate) async fn wait_until(mut condition: impl AsyncFnMut() -> bool) {
    while !condition().await {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}
