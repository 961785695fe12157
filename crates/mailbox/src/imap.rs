//! The mailbox to which chairs send photographs, over IMAP. Each message becomes one item. It is marked
//! in the mailbox after all of it was stored safely. If the program ends in between, the message is
//! recognized by its hash.
//!
//! Servers mark messages in two ways. Most store keywords, and the message stays where it is. Exchange
//! stores none, so a message that was taken is moved to a folder. No search uses a keyword: Exchange
//! refuses it, and Gmail finds nothing.

mod connection;
mod marks;
#[cfg(test)]
mod tests;
mod token;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use rustls_pki_types::ServerName;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use connection::{
    Connection, RESPONSE_TIMEOUT, Responses, Transport, quoted_folder_name, with_timeout,
};
pub use marks::TakenMarks;
pub use token::{TokenError, TokenFile};

/// How long the server may take for a message with a dozen photographs over a slow line.
const MESSAGE_TIMEOUT: Duration = Duration::from_mins(5);

/// How many messages' flags are requested in one command, which stays below 8,000 bytes.
const FLAGS_BATCH_SIZE: usize = 500;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Address {
    pub host: String,
    pub port: u16,
    pub user: String,
    pub folder: String,
    /// Whether the connection is encrypted. An unencrypted connection must stay on this machine.
    pub uses_tls: bool,
}

/// The secret with which a user signs in.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
pub enum SignIn {
    #[debug("Password")]
    Password(String),
    /// An access token of OAuth 2.0.
    #[debug("Token")]
    Token(String),
}

#[derive(Debug, thiserror::Error)]
pub enum MailboxError {
    #[error("`{0}` is not a mailbox: write imaps://user@host/FOLDER")]
    Address(String),
    #[error("cannot reach the mail server")]
    Unreachable(#[source] std::io::Error),
    #[error("the mail server does not answer")]
    TimedOut,
    #[error("the mail server closed the connection: {}", if .0.is_empty() { "it gave no reason" } else { .0 })]
    Closed(String),
    #[error("the mail server refuses to sign in: {0}")]
    SignIn(String),
    #[error("no access token for the mail server")]
    Token(#[from] TokenError),
    #[error("the mail server refuses `{command}`: {server_text}")]
    Refused {
        command: String,
        server_text: String,
    },
    #[error("cannot read the mail server's answer")]
    Server(#[from] async_imap::error::Error),
}

/// The longest pause that a server can ask for.
const MAX_PAUSE: Duration = Duration::from_mins(15);

const THROTTLE_PAUSE: Duration = Duration::from_mins(1);

impl MailboxError {
    /// How long to leave the server alone, if it has throttled this program. That is no fault of a message.
    pub fn backoff(&self) -> Option<Duration> {
        let (Self::Refused {
            server_text: text, ..
        }
        | Self::Closed(text)
        | Self::SignIn(text)) = self
        else {
            return None;
        };
        let text = text.to_lowercase();
        // Exchange Online: `Request is throttled. Suggested Backoff Time: 299910 milliseconds`
        let suggested_pause = text.split_once("backoff time:").and_then(|(_, rest)| {
            let milliseconds = rest.split_whitespace().next()?.parse().ok()?;
            Some(Duration::from_millis(milliseconds).min(MAX_PAUSE))
        });
        let phrases = ["throttled", "bandwidth limits", "[overquota]"];
        let is_throttled = phrases.iter().any(|phrase| text.contains(phrase));
        suggested_pause.or_else(|| is_throttled.then_some(THROTTLE_PAUSE))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MarkedBy {
    Keyword,
    Folder,
}

#[derive(Debug)]
pub struct Mailbox {
    connection: Connection,
    marks: TakenMarks,
    marked_by: MarkedBy,
    uid_validity: u32,
    marked_uids: BTreeSet<u32>,
    /// The folder that is read, as it is written in commands.
    folder: String,
}

impl Address {
    /// Reads `imaps://user@host:port/FOLDER`. A user's name may have an `@` of its own.
    pub fn parse(text: &str) -> Result<Self, MailboxError> {
        let address_error = || MailboxError::Address(text.to_owned());
        let (tls, rest) = match text.split_once("://") {
            Some(("imaps", rest)) => (true, rest),
            Some(("imap", rest)) => (false, rest),
            _ => return Err(address_error()),
        };
        let (user_and_host, folder) = rest.split_once('/').unwrap_or((rest, "INBOX"));
        let (user, server) = user_and_host.rsplit_once('@').ok_or_else(address_error)?;
        let (host, port) = match server.rsplit_once(':') {
            Some((host, port)) => (host, port.parse().map_err(|_| address_error())?),
            None => (server, if tls { 993 } else { 143 }),
        };
        // A password is never sent over a network unencrypted.
        let is_loopback = matches!(host, "localhost" | "127.0.0.1" | "[::1]");
        if user.is_empty() || host.is_empty() || !(tls || is_loopback) {
            return Err(address_error());
        }
        Ok(Self {
            host: host.to_owned(),
            port,
            user: user.to_owned(),
            folder: if folder.is_empty() { "INBOX" } else { folder }.to_owned(),
            uses_tls: tls,
        })
    }
}

impl Mailbox {
    /// Opens the folder for the log that these marks belong to.
    pub async fn open_for(
        marks: TakenMarks,
        address: &Address,
        sign_in: &SignIn,
        tls: Arc<rustls::ClientConfig>,
    ) -> Result<Self, MailboxError> {
        let transport = connect(address, tls).await?;
        let mut connection = Connection::open(transport, &address.user, sign_in).await?;
        let folder = quoted_folder_name(&address.folder);
        let select_command = format!("SELECT {folder}");
        let mut select_responses = connection.run(&select_command).await?;
        let marked_by = if keeps_keyword(&select_responses, &marks.keyword) {
            MarkedBy::Keyword
        } else {
            // This log was recovered from the earlier ones, and has none of the photographs that they took.
            if !marks.earlier_folders.is_empty() {
                let earlier = marks
                    .earlier_folders
                    .iter()
                    .map(|name| quoted_folder_name(name));
                move_all(&mut connection, earlier.collect(), &folder).await?;
                select_responses = connection.run(&select_command).await?;
            }
            MarkedBy::Folder
        };
        Ok(Self {
            connection,
            marks,
            marked_by,
            uid_validity: select_responses.uid_validity.unwrap_or_default(),
            marked_uids: BTreeSet::new(),
            folder,
        })
    }

    /// Moves the messages of the junk folders into the inbox, because filters take a photograph without a text for spam.
    /// If another folder is read, the mailbox also has other people's mail, and its junk stays where it is.
    pub async fn move_junk_to_inbox(&mut self) -> Result<(), MailboxError> {
        if !self.folder.eq_ignore_ascii_case("\"INBOX\"") {
            return Ok(());
        }
        let folders = self.connection.run(r#"LIST "" "*""#).await?.folders;
        let junk = folders
            .iter()
            .filter(|(name, is_junk)| *is_junk || has_junk_name(name));
        let junk = junk.map(|(name, _)| format!("\"{name}\""));
        let moved = move_all(&mut self.connection, junk.collect(), &self.folder).await;
        self.connection
            .run(&format!("SELECT {}", self.folder))
            .await?;
        moved
    }

    /// The server's number for this state of the folder: messages keep their numbers as long as it stays the same.
    pub const fn folder_state_id(&self) -> u32 {
        self.uid_validity
    }

    /// The numbers of messages that were not taken yet, the oldest first.
    pub async fn untaken_uids(&mut self) -> Result<Vec<u32>, MailboxError> {
        // This makes the server report new messages.
        self.connection.run("NOOP").await?;
        let mut uids = self.connection.run("UID SEARCH ALL").await?.uids;
        uids.sort_unstable();
        uids.retain(|uid| !self.marked_uids.contains(uid));
        if self.marked_by == MarkedBy::Keyword {
            for batch in uids.chunks(FLAGS_BATCH_SIZE) {
                let batch: Vec<String> = batch.iter().map(u32::to_string).collect();
                let command = format!("UID FETCH {} (FLAGS)", batch.join(","));
                let responses = self.connection.run(&command).await?;
                let messages = responses.messages.iter();
                let marked_messages = messages.filter(|it| self.marks.has_keyword(&it.flags));
                self.marked_uids
                    .extend(marked_messages.filter_map(|it| it.uid));
            }
            uids.retain(|uid| !self.marked_uids.contains(uid));
        }
        Ok(uids)
    }

    /// A whole message; `None` if it was deleted or moved away.
    pub async fn message(&mut self, uid: u32) -> Result<Option<Vec<u8>>, MailboxError> {
        let command = format!("UID FETCH {uid} (BODY.PEEK[])");
        let responses = self.connection.run_within(MESSAGE_TIMEOUT, &command).await;
        match responses?.messages.into_iter().find_map(|it| it.body) {
            Some(body) if body.is_empty() => Err(MailboxError::Refused {
                command,
                server_text: "the message is empty".to_owned(),
            }),
            body => Ok(body),
        }
    }

    pub async fn mark_taken(&mut self, uid: u32) -> Result<(), MailboxError> {
        match self.marked_by {
            MarkedBy::Keyword => {
                let keyword = &self.marks.keyword;
                let store_command = format!("UID STORE {uid} +FLAGS.SILENT ({keyword})");
                self.connection.run(&store_command).await?;
            }
            MarkedBy::Folder => {
                let folder = quoted_folder_name(&self.marks.folder);
                let move_command = format!("UID MOVE {uid} {folder}");
                match self.connection.run(&move_command).await {
                    Err(MailboxError::Refused { .. }) => {
                        // The folder is missing the first time. If something else is wrong, the second
                        // refusal explains it.
                        let _ = self.connection.run(&format!("CREATE {folder}")).await;
                        self.connection.run(&move_command).await?;
                    }
                    answer => drop(answer?),
                }
            }
        }
        self.marked_uids.insert(uid);
        Ok(())
    }
}

async fn connect(
    address: &Address,
    tls: Arc<rustls::ClientConfig>,
) -> Result<Box<dyn Transport>, MailboxError> {
    let connecting = TcpStream::connect((address.host.as_str(), address.port));
    let stream = async { connecting.await.map_err(MailboxError::Unreachable) };
    let stream = with_timeout(RESPONSE_TIMEOUT, stream).await?;
    if !address.uses_tls {
        return Ok(Box::new(stream));
    }
    let name = ServerName::try_from(address.host.clone())
        .map_err(|_| MailboxError::Address(address.host.clone()))?;
    let connecting = TlsConnector::from(tls).connect(name, stream);
    let tls_stream = async { connecting.await.map_err(MailboxError::Unreachable) };
    Ok(Box::new(with_timeout(RESPONSE_TIMEOUT, tls_stream).await?))
}

/// Whether the selected folder stores a keyword. A server that does not name the flags that it stores,
/// stores all.
fn keeps_keyword(select_responses: &Responses, keyword: &str) -> bool {
    let is_kept = |flag: &String| flag == "\\*" || flag.eq_ignore_ascii_case(keyword);
    let flags = select_responses.permanent_flags.as_ref();
    flags.is_none_or(|flags| flags.iter().any(is_kept))
}

/// Whether a folder is named as the junk folders of servers that mark none.
fn has_junk_name(name: &str) -> bool {
    let last_part = name.rsplit(['/', '.']).next().unwrap_or(name);
    ["junk", "junk e-mail", "junk email", "spam"].contains(&last_part.to_lowercase().as_str())
}

/// Moves all messages of those `sources` that exist. All names are quoted. Afterwards another folder is selected.
async fn move_all(
    connection: &mut Connection,
    sources: Vec<String>,
    folder: &str,
) -> Result<(), MailboxError> {
    for source in sources {
        match connection.run(&format!("SELECT {source}")).await {
            Err(MailboxError::Refused { .. }) => continue,
            select_responses => drop(select_responses?),
        }
        if !connection.run("UID SEARCH ALL").await?.uids.is_empty() {
            let command = format!("UID MOVE 1:* {folder}");
            connection.run_within(MESSAGE_TIMEOUT, &command).await?;
        }
    }
    Ok(())
}
