//! Tests with mock servers that answer as Exchange Online and Gmail do.

use std::sync::Mutex;

use axum::Router;
use axum::routing::post;
use testkit::{MailFailure, MailProvider, MailServer};
use tokio::net::TcpListener;

use super::*;

const TOKEN: &str = "a-token";

fn tls() -> Arc<rustls::ClientConfig> {
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let builder = rustls::ClientConfig::builder_with_provider(provider);
    let builder = builder.with_safe_default_protocol_versions().unwrap();
    let no_roots = rustls::RootCertStore::empty();
    Arc::new(
        builder
            .with_root_certificates(no_roots)
            .with_no_client_auth(),
    )
}

fn mails(count: u32) -> impl Iterator<Item = Vec<u8>> {
    (1..=count).map(|number| format!("Subject: sheet {number}\r\n\r\nhello").into_bytes())
}

async fn open(
    server: &MailServer,
    marks: TakenMarks,
    secret: &SignIn,
) -> Result<Mailbox, MailboxError> {
    let address = format!("imap://sheets@example.org@127.0.0.1:{}", server.port);
    Mailbox::open_for(marks, &Address::parse(&address)?, secret, tls()).await
}

/// Takes every message, as the program does, and returns how many there were.
async fn take_all(
    server: &MailServer,
    marks: TakenMarks,
    secret: &SignIn,
) -> Result<usize, MailboxError> {
    let mut mailbox = open(server, marks, secret).await?;
    let untaken = mailbox.untaken_uids().await?;
    for uid in &untaken {
        let message = mailbox.message(*uid).await?.unwrap();
        assert!(message.starts_with(b"Subject: sheet "));
        mailbox.mark_taken(*uid).await?;
    }
    assert!(mailbox.untaken_uids().await?.is_empty());
    Ok(untaken.len())
}

#[tokio::test]
async fn pause_is_the_time_that_exchange_suggests() {
    let server = MailServer::start(MailProvider::Exchange, TOKEN, mails(1)).unwrap();
    let token = SignIn::Token(TOKEN.to_owned());
    for (refusal_text, seconds) in [
        (
            "Request is throttled. Suggested Backoff Time: 299910 milliseconds",
            Some(299),
        ),
        ("Request is throttled.", Some(60)),
        ("The requested message could not be converted", None),
    ] {
        server.fail("UID FETCH", MailFailure::Refusal(refusal_text));
        let error = take_all(&server, TakenMarks::default(), &token)
            .await
            .unwrap_err();
        assert_eq!(
            error.backoff().map(|pause| pause.as_secs()),
            seconds,
            "{refusal_text}"
        );
    }
}

#[tokio::test]
async fn rescue_junk_brings_junk_to_the_inbox_and_leaves_other_folders() {
    let token = SignIn::Token(TOKEN.to_owned());
    for (provider, junk) in [
        (MailProvider::Exchange, "Junk Email"),
        (MailProvider::Gmail, "[Gmail]/Ind&AOk-sirables"),
        (MailProvider::Gmail, "INBOX.spam"),
    ] {
        let server = MailServer::start(provider, TOKEN, mails(1)).unwrap();
        for (folder, mail) in [junk, "Sent", "Sheets"].into_iter().zip(mails(3)) {
            server.receive_in(folder, mail);
        }
        let address = format!("imap://sheets@127.0.0.1:{}/Sheets", server.port);
        let address = Address::parse(&address).unwrap();
        let sheets_mailbox =
            Mailbox::open_for(TakenMarks::default(), &address, &token, tls()).await;
        sheets_mailbox.unwrap().move_junk_to_inbox().await.unwrap();
        assert_eq!(server.message_count(junk), Some(1));

        let mut mailbox = open(&server, TakenMarks::default(), &token).await.unwrap();
        server.fail("UID MOVE", MailFailure::Refusal("no"));
        mailbox.move_junk_to_inbox().await.unwrap_err();
        assert_eq!(mailbox.untaken_uids().await.unwrap(), [1]);
        server.stop_failing();
        mailbox.move_junk_to_inbox().await.unwrap();
        assert_eq!(mailbox.untaken_uids().await.unwrap().len(), 2, "{junk}");
        assert_eq!(server.message_count("Sent"), Some(1));
    }
}

fn marks_of_recovered_log() -> TakenMarks {
    let origin = tlog::Origin::parse_election("tally.example/night/r2").unwrap();
    TakenMarks::default().after_recovery(&origin)
}

/// Exchange keeps no keywords and refuses to search for them.
#[tokio::test]
async fn exchange_moves_what_was_taken_and_a_recovered_log_takes_it_again() {
    let server = MailServer::start(MailProvider::Exchange, TOKEN, mails(3)).unwrap();
    let token = SignIn::Token(TOKEN.to_owned());
    for expected in [3, 0] {
        let taken_mails = take_all(&server, TakenMarks::default(), &token).await;
        assert_eq!(taken_mails.unwrap(), expected);
    }
    server.receive(b"Subject: sheet 4\r\n\r\nhello".to_vec());
    assert_eq!(
        take_all(&server, TakenMarks::default(), &token)
            .await
            .unwrap(),
        1
    );
    assert_eq!(server.message_count("INBOX"), Some(0));
    assert_eq!(server.message_count("Tally taken"), Some(4));

    for expected in [4, 0] {
        assert_eq!(
            take_all(&server, marks_of_recovered_log(), &token)
                .await
                .unwrap(),
            expected
        );
    }
    assert_eq!(server.message_count("Tally taken"), Some(0));
    assert_eq!(
        server.message_count(&marks_of_recovered_log().folder),
        Some(4)
    );
}

/// Gmail keeps keywords, and a search for messages without one finds nothing.
#[tokio::test]
async fn gmail_keeps_what_was_taken_and_a_recovered_log_takes_it_again() {
    let password = "contraseña de aplicación";
    let server = MailServer::start(MailProvider::Gmail, password, mails(3)).unwrap();
    let password = SignIn::Password(password.to_owned());
    for (marks, expected) in [
        (TakenMarks::default(), 3),
        (TakenMarks::default(), 0),
        (marks_of_recovered_log(), 3),
        (marks_of_recovered_log(), 0),
    ] {
        assert_eq!(take_all(&server, marks, &password).await.unwrap(), expected);
    }
    assert_eq!(server.message_count("INBOX"), Some(3));
}

/// A wrong secret, a missing folder, and each command refused, interrupted or answered with a farewell.
#[tokio::test]
async fn every_refusal_and_every_closed_connection_is_an_error() {
    let server = MailServer::start(MailProvider::Gmail, TOKEN, mails(2)).unwrap();
    let token = SignIn::Token(TOKEN.to_owned());
    for wrong in [
        SignIn::Token("expired".to_owned()),
        SignIn::Password("wrong".to_owned()),
        SignIn::Password("falsch, ähnlich".to_owned()),
    ] {
        let error = open(&server, TakenMarks::default(), &wrong)
            .await
            .unwrap_err();
        assert!(matches!(error, MailboxError::SignIn(_)), "{error:?}");
        assert!(error.to_string().contains("Invalid credentials"), "{error}");
    }
    let why = "[OVERQUOTA] Account exceeded command or bandwidth limits. (Failure)";
    for command in [
        "AUTHENTICATE",
        "SELECT",
        "NOOP",
        "UID SEARCH",
        "UID FETCH 1,2 (FLAGS)",
        "UID FETCH 1 (BODY",
        "UID STORE",
    ] {
        for trouble in [
            MailFailure::Refusal(why),
            MailFailure::Bye(why),
            MailFailure::Disconnect,
        ] {
            server.fail(command, trouble.clone());
            let error = take_all(&server, TakenMarks::default(), &token).await;
            let message = error.unwrap_err().to_string();
            // The library does not pass on a farewell that comes while it signs in.
            let is_explained = match trouble {
                MailFailure::Bye(_) if command == "AUTHENTICATE" => true,
                MailFailure::Disconnect => true,
                MailFailure::Refusal(_) | MailFailure::Bye(_) => {
                    message.contains("Account exceeded")
                }
            };
            assert!(is_explained, "{command}, {trouble:?}: {message}");
        }
    }
    server.stop_failing();
    assert_eq!(
        take_all(&server, TakenMarks::default(), &token)
            .await
            .unwrap(),
        2
    );
}

/// Both ways to get a token, and the token server's reason if it refuses.
#[tokio::test]
async fn tokens_come_from_a_token_server() {
    let requests = Arc::new(Mutex::new(Vec::new()));
    let recorded_requests = Arc::clone(&requests);
    let answer = async move |form: String| {
        let is_right = form.contains("client_secret=s%26cret");
        recorded_requests.lock().unwrap().push(form);
        if is_right {
            (
                axum::http::StatusCode::OK,
                r#"{"access_token":"a-token","expires_in":3599}"#,
            )
        } else {
            let refusal = r#"{"error":"invalid_client","error_description":"AADSTS7000215: Invalid client secret"}"#;
            (axum::http::StatusCode::UNAUTHORIZED, refusal)
        }
    };
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/token", listener.local_addr().unwrap());
    let router = Router::new().route("/token", post(answer));
    let _serving = tokio::spawn(async move { axum::serve(listener, router).await });

    let file = format!("token_url = \"{url}\"\nclient_id = \"tally\"\n");
    let exchange = format!("{file}client_secret = \"s&cret\"\nscope = \"https://mail/.default\"\n");
    let gmail = format!("{file}client_secret = \"s&cret\"\nrefresh_token = \"1//x\"\n");
    for text in [&exchange, &gmail] {
        let token = TokenFile::parse(text).unwrap().request_token().await;
        assert_eq!(token.unwrap(), TOKEN);
    }
    let refused = TokenFile::parse(&file)
        .unwrap()
        .request_token()
        .await
        .unwrap_err();
    assert!(refused.to_string().contains("AADSTS7000215"), "{refused}");
    let requests = requests.lock().unwrap();
    assert!(
        requests[0].contains("grant_type=client_credentials"),
        "{}",
        requests[0]
    );
    assert!(
        requests[0].contains("scope=https%3A%2F%2Fmail%2F.default"),
        "{}",
        requests[0]
    );
    assert!(
        requests[1].contains("grant_type=refresh_token"),
        "{}",
        requests[1]
    );
    assert!(
        requests[1].contains("refresh_token=1%2F%2Fx"),
        "{}",
        requests[1]
    );

    let insecure_file = file.replace(&url, "http://mail.example.org/token");
    assert!(matches!(
        TokenFile::parse(&insecure_file),
        Err(TokenError::Insecure)
    ));
}

#[test]
fn an_address_is_read_and_a_password_stays_secret() {
    let address = Address::parse("imaps://sheets@example.org@mail.example.org/Sheets").unwrap();
    assert_eq!(
        (address.user.as_str(), address.host.as_str(), address.port),
        ("sheets@example.org", "mail.example.org", 993)
    );
    assert_eq!(address.folder, "Sheets");
    let local = Address::parse("imap://sheets@localhost:1143").unwrap();
    assert_eq!(
        (local.port, local.folder.as_str(), local.uses_tls),
        (1143, "INBOX", false)
    );
    for wrong in [
        "imap://sheets@mail.example.org",
        "mail.example.org",
        "imaps://mail.example.org",
        "imaps://a@b:port",
        "https://a@b",
    ] {
        assert!(Address::parse(wrong).is_err(), "{wrong}");
    }
}
