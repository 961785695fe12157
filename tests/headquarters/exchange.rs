//! A mail server that behaves like Exchange Online. An unreadable mailbox is never reported as read, and each message
//! becomes one item. The time that the nodes report decides whether the alert for an unread mailbox fires.

use headquarters::{DeskAction, ImageInfo, Mail, Queue, Role};
use rustix::process::Signal;
use testkit::{MailFailure, MailProvider, MailServer};
use tests::desks::Headquarters;
use tests::process::ChildProcess;
use tests::stage::Stage;

use super::mailbox::{mail, wait_for_success, wait_until};
use super::recovered::{run_headquarters, write_file};

/// A token server on this machine that gives every caller the same token.
async fn token_server() -> std::net::SocketAddr {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let _ = stream.read(&mut [0; 4096]).await;
            let body = r#"{"access_token":"a-token"}"#;
            let head = "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length";
            let answer = format!("{head}: {}\r\n\r\n{body}", body.len());
            let _ = stream.write_all(answer.as_bytes()).await;
        }
    });
    address
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mailbox_that_cannot_be_read_is_not_called_read() {
    let stage = Stage::open(4).await.unwrap();
    let headquarters = Headquarters::open(&stage.cluster, &[("Mailbox", Role::Mailbox)]);
    let headquarters = headquarters.await.unwrap();
    let unit = stage.unit_id(0).unwrap().to_string();
    let mails = (0..3).map(|number| mail(&unit, number).into_bytes());
    let server = MailServer::start(MailProvider::Exchange, "a-token", mails).unwrap();
    let secrets = stage.folder();
    let tokens = format!(
        "token_url = \"http://{}/token\"\nclient_id = \"tally\"\nclient_secret = \"secret\"\n",
        token_server().await
    );
    std::fs::write(secrets.join("tokens"), tokens).unwrap();
    std::fs::write(secrets.join("card"), headquarters.cards[0].code.to_string()).unwrap();
    let fetch_mail = |words: &[&str]| {
        let tally = stage
            .cluster
            .tally()
            .args(["headquarters", "mailbox"])
            .args(words)
            .arg(format!("imap://sheets@127.0.0.1:{}", server.port))
            .arg("--password-file")
            .arg(secrets.join("tokens"))
            .arg("--card-file")
            .arg(secrets.join("card"));
        ChildProcess::spawn(tally.into_command().into(), &secrets.join("brought")).unwrap()
    };

    server.fail("UID SEARCH", MailFailure::Refusal("Server Unavailable. 15"));
    let mut refused = fetch_mail(&["--once"]);
    assert!(!wait_for_success(&mut refused).await, "it reports no error");
    let output = refused.printed().unwrap();
    assert!(output.contains("Server Unavailable. 15"), "{output}");
    // The alert uses this value. It increases until a mailbox has been read.
    let silent_seconds = async || {
        headquarters
            .desks
            .desk(None)
            .await
            .unwrap()
            .mailbox_silent_seconds
    };
    wait_until(async || silent_seconds().await.is_some()).await;

    // The service retries without intervention.
    let service = fetch_mail(&[]);
    let is_search = |command: &&String| *command == "UID SEARCH ALL";
    wait_until(async || server.received_commands().iter().filter(is_search).count() == 2).await;
    server.stop_failing();
    wait_until(async || server.message_count("Tally taken") == Some(3)).await;
    service.signal(Signal::INT).unwrap();
    assert_eq!(headquarters.queues().await.unwrap()[1].waiting, 3);

    let mut second_run = fetch_mail(&["--once"]);
    assert!(
        wait_for_success(&mut second_run).await,
        "{}",
        second_run.printed().unwrap()
    );
    assert_eq!(headquarters.queues().await.unwrap()[1].waiting, 3);
}

/// An item with announced photographs of these sizes that are never uploaded. Announced photographs count towards the
/// limits.
fn mail_announcing(number: u8, sizes: &[u64]) -> DeskAction {
    let images = (0_u8..).zip(sizes).map(|(index, bytes)| ImageInfo {
        bytes: *bytes,
        ..ImageInfo::of("image/jpeg", &[number, index])
    });
    DeskAction::Mail(Mail {
        hash: ImageInfo::of("", &[number]).hash,
        sender: "chair0@example.org".to_owned(),
        subject: String::new(),
        text: String::new(),
        unit: None,
        images: images.collect(),
        remarks: Vec::new(),
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_mail_beyond_the_limits_is_an_item_that_says_so() {
    const MIB: u64 = 1 << 20;
    let stage = Stage::open(2).await.unwrap();
    let people = [
        ("Mailbox", Role::Mailbox),
        ("Second mailbox", Role::Mailbox),
        ("Ana", Role::Operator),
    ];
    let headquarters = Headquarters::open(&stage.cluster, &people).await.unwrap();
    // 256 MiB are accepted from one sender. After these items less than 1 KiB is left.
    let second = headquarters.sign_in(2, "mailbox").await.unwrap();
    second
        .act(mail_announcing(0, &[12 * MIB; 16]))
        .await
        .unwrap();
    let other_sizes = [
        12 * MIB,
        12 * MIB,
        12 * MIB,
        12 * MIB,
        12 * MIB,
        4 * MIB - 1_000,
    ];
    second.act(mail_announcing(1, &other_sizes)).await.unwrap();

    let unit = stage.unit_id(0).unwrap();
    let mails = [mail(unit.as_str(), 0).into_bytes()];
    let server = MailServer::start(MailProvider::Gmail, "secret", mails).unwrap();
    let mailbox = format!("imap://sheets@127.0.0.1:{}", server.port);
    let card = write_file(
        stage.folder(),
        "card",
        &headquarters.cards[0].code.to_string(),
    );
    let password = write_file(stage.folder(), "password", "secret");
    let secrets = ["--password-file", &password, "--card-file", &card];
    let fetch_mail = [&["mailbox", "--once", &mailbox][..], &secrets].concat();
    run_headquarters(&stage, &stage.cluster.connections, &fetch_mail).await;

    let ana = headquarters.sign_in(3, "desk 1").await.unwrap();
    let item = ana.next_item(Queue::Photos).await.unwrap().item.unwrap();
    let remarks: Vec<&str> = item.remarks.iter().map(|remark| &*remark.text).collect();
    let remarks = remarks.join("\n");
    assert!(
        remarks.contains("cannot accept more photographs from this sender"),
        "{remarks}"
    );
    assert!(remarks.contains("open it in the mailbox"), "{remarks}");
    assert_eq!(server.message_count("INBOX"), Some(1));
}
