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
use async_imap::{Authenticator, Client, Session};
use client_core::cause::said;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::time::timeout;

use super::{MailboxError, SignIn};

/// How long the server may take for anything except a message.
pub(super) const ANSWER: Duration = Duration::from_secs(30);

/// A stream to the server, encrypted or not.
pub(super) trait Wire: AsyncRead + AsyncWrite + Unpin + Send + std::fmt::Debug {}
impl<W: AsyncRead + AsyncWrite + Unpin + Send + std::fmt::Debug> Wire for W {}

/// A connection to a mailbox.
#[derive(Debug)]
pub(super) struct Connection {
    session: Session<Box<dyn Wire>>,
}

/// What a server reports before it has completed a command.
#[derive(Debug, Default)]
pub(super) struct Answers {
    /// The numbers that a search has found.
    pub(super) found: Vec<u32>,
    /// The reports about messages.
    pub(super) messages: Vec<MessageEvent>,
    /// The flags that the folder can store, if the server names them.
    pub(super) permanent_flags: Option<Vec<String>>,
    /// The number for this state of the folder.
    pub(super) validity: Option<u32>,
}

/// A report about a message.
#[derive(Debug, Default)]
pub(super) struct MessageEvent {
    /// Its number.
    pub(super) number: Option<u32>,
    pub(super) flags: Vec<String>,
    /// The whole message.
    pub(super) body: Option<Vec<u8>>,
}

impl Connection {
    /// Signs in.
    pub(super) async fn open(
        wire: Box<dyn Wire>,
        user: &str,
        sign_in: &SignIn,
    ) -> Result<Self, MailboxError> {
        let mut client = Client::new(wire);
        let greeting = in_time(ANSWER, async {
            Ok(client.read_response().await.map_err(Error::Io)?)
        })
        .await?;
        let greeting = greeting.ok_or_else(|| MailboxError::Closed(String::new()))?;
        match greeting.parsed() {
            Response::Data {
                status: Status::Ok, ..
            } => {}
            Response::Data { outcome, .. } => return Err(MailboxError::Closed(text_of(outcome))),
            _ => return Err(MailboxError::Closed("no greeting".to_owned())),
        }
        let signing_in = async {
            let session = match sign_in {
                SignIn::Password(password) if user.is_ascii() && password.is_ascii() => {
                    client.login(user, password).await
                }
                SignIn::Password(password) => {
                    let answer = Answer::once(format!("\0{user}\0{password}"));
                    client.authenticate("PLAIN", answer).await
                }
                SignIn::Token(token) => {
                    let words = format!("user={user}\x01auth=Bearer {token}\x01\x01");
                    client.authenticate("XOAUTH2", Answer::once(words)).await
                }
            };
            session.map_err(|(error, _)| match error {
                Error::No(why) | Error::Bad(why) => MailboxError::SignIn(said(words_in(&why))),
                Error::ConnectionLost => MailboxError::Closed(String::new()),
                other => other.into(),
            })
        };
        let session = in_time(ANSWER, signing_in).await?;
        Ok(Self { session })
    }

    /// Sends a command. Returns an error unless the server confirms that it was carried out.
    pub(super) async fn ask(&mut self, command: &str) -> Result<Answers, MailboxError> {
        self.ask_within(ANSWER, command).await
    }

    /// The same for commands that take longer.
    pub(super) async fn ask_within(
        &mut self,
        most: Duration,
        command: &str,
    ) -> Result<Answers, MailboxError> {
        in_time(most, self.exchange(command)).await
    }

    async fn exchange(&mut self, command: &str) -> Result<Answers, MailboxError> {
        let own = self.session.run_command(command).await?;
        let (mut answers, mut farewell) = (Answers::default(), String::new());
        while let Some(answer) = self.session.read_response().await.map_err(Error::Io)? {
            match answer.parsed() {
                Response::Done {
                    tag,
                    status,
                    outcome,
                } if *tag == own => {
                    return match status {
                        Status::Ok => Ok(answers),
                        Status::No | Status::Bad | Status::PreAuth | Status::Bye => {
                            Err(MailboxError::Refused {
                                command: command.to_owned(),
                                said: text_of(outcome),
                            })
                        }
                    };
                }
                Response::Data {
                    status: Status::Bye,
                    outcome,
                } => farewell = text_of(outcome),
                other => answers.add(other),
            }
        }
        Err(MailboxError::Closed(farewell))
    }
}

impl Answers {
    fn add(&mut self, answer: &Response<'_>) {
        match answer {
            Response::MailboxData(MailboxDatum::Search(numbers)) => self.found.extend(numbers),
            Response::Fetch(_, parts) => self.messages.push(MessageEvent::of(parts)),
            Response::Data { outcome, .. } => match &outcome.code {
                Some(ResponseCode::PermanentFlags(flags)) => {
                    self.permanent_flags = Some(owned(flags));
                }
                Some(ResponseCode::UidValidity(validity)) => self.validity = Some(*validity),
                _ => {}
            },
            _ => {}
        }
    }
}

impl MessageEvent {
    fn of(parts: &[AttributeValue<'_>]) -> Self {
        let mut told = Self::default();
        for part in parts {
            match part {
                AttributeValue::Uid(number) => told.number = Some(*number),
                AttributeValue::Flags(flags) => told.flags = owned(flags),
                AttributeValue::BodySection {
                    section: None,
                    data,
                    ..
                } => told.body = Some(data.as_deref().unwrap_or_default().to_vec()),
                _ => {}
            }
        }
        told
    }
}

fn owned(flags: &[Cow<'_, str>]) -> Vec<String> {
    flags.iter().map(ToString::to_string).collect()
}

/// The client's answer in the exchange that signs it in.
struct Answer(Option<String>);

impl Answer {
    const fn once(text: String) -> Self {
        Self(Some(text))
    }
}

impl Authenticator for Answer {
    type Response = String;

    /// A server that refuses a token explains why, and refuses only after an empty line.
    fn process(&mut self, _challenge: &[u8]) -> String {
        self.0.take().unwrap_or_default()
    }
}

/// The server's text in the library's description of a refusal: `code: …, info: Some("…")`.
fn words_in(account: &str) -> &str {
    let words = account.split_once("info: Some(\"");
    words.map_or(account, |(_, words)| words.trim_end_matches("\")"))
}

/// The server's text, made safe to show.
fn text_of(outcome: &Outcome<'_>) -> String {
    said(outcome.information.as_deref().unwrap_or_default())
}

pub(super) async fn in_time<T>(
    most: Duration,
    work: impl Future<Output = Result<T, MailboxError>>,
) -> Result<T, MailboxError> {
    timeout(most, work)
        .await
        .unwrap_or(Err(MailboxError::TimedOut))
}
