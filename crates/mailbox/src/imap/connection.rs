//! An IMAP connection that reports every refusal. Most methods of `async-imap` read until the tagged
//! answer and return what came before it, even if the answer was `NO` or `BAD`, or the connection was
//! closed. So this module sends commands and reads answers itself. It uses the library for its parser and
//! for signing in.

#![expect(
    clippy::wildcard_enum_match_arm,
    reason = "the library's types grow with every extension of IMAP"
)]

use std::borrow::Cow;
use std::time::Duration;

use async_imap::error::Error;
use async_imap::imap_proto::{
    AttributeValue, MailboxDatum, Outcome, Response, ResponseCode, Status,
};
use async_imap::types::NameAttribute;
use async_imap::{Authenticator, Client, Session};
use cluster_client::cause::sanitise;
use tlog::b64;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::timeout;

use super::{MailboxError, SignIn};

/// How long the server may take for anything except a message.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// A stream to the server, encrypted or not.
pub(super) trait Transport: AsyncRead + AsyncWrite + Unpin + Send + std::fmt::Debug {}
impl<W: AsyncRead + AsyncWrite + Unpin + Send + std::fmt::Debug> Transport for W {}

#[derive(Debug)]
pub(super) struct Connection {
    session: Session<Box<dyn Transport>>,
}

/// What a server reports before it has completed a command.
#[derive(Debug, Default)]
pub(super) struct Responses {
    /// The numbers that a search has found.
    pub(super) uids: Vec<u32>,
    pub(super) messages: Vec<FetchedMessage>,
    /// The folders that a list has named, as the server writes them, each with whether it is marked as junk.
    pub(super) folders: Vec<(String, bool)>,
    /// The flags that the folder can store, if the server names them.
    pub(super) permanent_flags: Option<Vec<String>>,
    /// The number for this state of the folder.
    pub(super) uid_validity: Option<u32>,
}

#[derive(Debug, Default)]
pub(super) struct FetchedMessage {
    pub(super) uid: Option<u32>,
    pub(super) flags: Vec<String>,
    pub(super) body: Option<Vec<u8>>,
}

impl Connection {
    pub(super) async fn open(
        transport: Box<dyn Transport>,
        user: &str,
        sign_in: &SignIn,
    ) -> Result<Self, MailboxError> {
        let mut client = Client::new(transport);
        let greeting = async { Ok(client.read_response().await.map_err(Error::Io)?) };
        let greeting = with_timeout(RESPONSE_TIMEOUT, greeting).await?;
        let greeting = greeting.ok_or_else(|| MailboxError::Closed(String::new()))?;
        match greeting.parsed() {
            Response::Data {
                status: Status::Ok, ..
            } => {}
            Response::Data { outcome, .. } => return Err(MailboxError::Closed(text_of(outcome))),
            _ => return Err(MailboxError::Closed("no greeting".to_owned())),
        }
        let sign_in_future = async {
            let session = match sign_in {
                SignIn::Password(password) if user.is_ascii() && password.is_ascii() => {
                    client.login(user, password).await
                }
                SignIn::Password(password) => {
                    let answer = SaslResponse(Some(format!("\0{user}\0{password}")));
                    client.authenticate("PLAIN", answer).await
                }
                SignIn::Token(token) => {
                    let credentials = format!("user={user}\x01auth=Bearer {token}\x01\x01");
                    let answer = SaslResponse(Some(credentials));
                    client.authenticate("XOAUTH2", answer).await
                }
            };
            session.map_err(|(error, _)| match error {
                Error::No(why) | Error::Bad(why) => {
                    MailboxError::SignIn(sanitise(server_text_in(&why)))
                }
                Error::ConnectionLost => MailboxError::Closed(String::new()),
                other => other.into(),
            })
        };
        let session = with_timeout(RESPONSE_TIMEOUT, sign_in_future).await?;
        Ok(Self { session })
    }

    /// Sends a command. Returns an error unless the server confirms that it was carried out.
    pub(super) async fn run(&mut self, command: &str) -> Result<Responses, MailboxError> {
        self.run_within(RESPONSE_TIMEOUT, command).await
    }

    /// The same for commands that take longer.
    pub(super) async fn run_within(
        &mut self,
        time_limit: Duration,
        command: &str,
    ) -> Result<Responses, MailboxError> {
        with_timeout(time_limit, self.exchange(command)).await
    }

    async fn exchange(&mut self, command: &str) -> Result<Responses, MailboxError> {
        let own_tag = self.session.run_command(command).await?;
        let mut responses = Responses::default();
        let mut bye_text = String::new();
        while let Some(answer) = self.session.read_response().await.map_err(Error::Io)? {
            match answer.parsed() {
                Response::Done {
                    tag,
                    status,
                    outcome,
                } if *tag == own_tag => {
                    return match status {
                        Status::Ok => Ok(responses),
                        _ => Err(MailboxError::Refused {
                            command: command.to_owned(),
                            server_text: text_of(outcome),
                        }),
                    };
                }
                Response::Data {
                    status: Status::Bye,
                    outcome,
                } => bye_text = text_of(outcome),
                other => responses.add(other),
            }
        }
        Err(MailboxError::Closed(bye_text))
    }
}

impl Responses {
    fn add(&mut self, answer: &Response<'_>) {
        match answer {
            Response::MailboxData(MailboxDatum::Search(uids)) => self.uids.extend(uids),
            Response::MailboxData(MailboxDatum::List(folder)) => {
                let is_junk = folder.name_attributes.contains(&NameAttribute::Junk);
                self.folders.push((folder.name.to_string(), is_junk));
            }
            Response::Fetch(_, attributes) => self.messages.push(FetchedMessage::of(attributes)),
            Response::Data { outcome, .. } => match &outcome.code {
                Some(ResponseCode::PermanentFlags(flags)) => {
                    self.permanent_flags = Some(to_strings(flags));
                }
                Some(ResponseCode::UidValidity(uid_validity)) => {
                    self.uid_validity = Some(*uid_validity);
                }
                _ => {}
            },
            _ => {}
        }
    }
}

impl FetchedMessage {
    fn of(attributes: &[AttributeValue<'_>]) -> Self {
        let mut message = Self::default();
        for attribute in attributes {
            match attribute {
                AttributeValue::Uid(uid) => message.uid = Some(*uid),
                AttributeValue::Flags(flags) => message.flags = to_strings(flags),
                AttributeValue::BodySection {
                    section: None,
                    data,
                    ..
                } => message.body = Some(data.as_deref().unwrap_or_default().to_vec()),
                _ => {}
            }
        }
        message
    }
}

fn to_strings(flags: &[Cow<'_, str>]) -> Vec<String> {
    flags.iter().map(ToString::to_string).collect()
}

/// The client's answer in the exchange that signs it in.
struct SaslResponse(Option<String>);

impl Authenticator for SaslResponse {
    type Response = String;

    /// A server that refuses a token explains why, and refuses only after an empty line.
    fn process(&mut self, _challenge: &[u8]) -> String {
        self.0.take().unwrap_or_default()
    }
}

/// The server's text in the library's description of a refusal: `code: …, info: Some("…")`.
fn server_text_in(description: &str) -> &str {
    let text = description.split_once("info: Some(\"");
    text.map_or(description, |(_, text)| text.trim_end_matches("\")"))
}

/// The server's text, made safe to show.
fn text_of(outcome: &Outcome<'_>) -> String {
    sanitise(outcome.information.as_deref().unwrap_or_default())
}

pub(super) async fn with_timeout<T>(
    time_limit: Duration,
    work: impl Future<Output = Result<T, MailboxError>>,
) -> Result<T, MailboxError> {
    timeout(time_limit, work)
        .await
        .unwrap_or(Err(MailboxError::TimedOut))
}

/// The name of a folder as IMAP writes it: modified UTF-7 (RFC 3501, section 5.1.3).
pub(super) fn quoted_folder_name(name: &str) -> String {
    let escaped = to_utf7(name).replace('\\', r"\\").replace('"', "\\\"");
    format!("\"{escaped}\"")
}

/// Each run of characters that are not printable ASCII becomes base64 of UTF-16 without padding, and with a comma in
/// place of a slash.
fn to_utf7(name: &str) -> String {
    let is_plain = |character: &char| matches!(character, ' '..='~');
    let characters: Vec<char> = name.chars().collect();
    let runs = characters.chunk_by(|one, next| is_plain(one) == is_plain(next));
    let encoded = runs.map(|run| {
        let text = String::from_iter(run);
        if run.iter().all(is_plain) {
            return text.replace('&', "&-");
        }
        let bytes: Vec<u8> = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
        let base64 = b64::encode(bytes).replace('/', ",");
        format!("&{}-", base64.trim_end_matches('='))
    });
    encoded.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_written_as_the_standard_writes_them() {
        for (name, written) in [
            ("INBOX", "\"INBOX\""),
            ("Fotos de hojas", "\"Fotos de hojas\""),
            (
                "~peter/mail/台北/日本語",
                "\"~peter/mail/&U,BTFw-/&ZeVnLIqe-\"",
            ),
            ("Entwürfe", "\"Entw&APw-rfe\""),
            ("R&D", "\"R&-D\""),
            ("a \"b\" \\c", "\"a \\\"b\\\" \\\\c\""),
            ("😀", "\"&2D3eAA-\""),
        ] {
            assert_eq!(quoted_folder_name(name), written);
        }
    }
}
