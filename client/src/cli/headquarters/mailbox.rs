//! `tally headquarters mailbox`: puts photographs from a mailbox into headquarters' queue.

mod poll;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use admin::certificate::platform_config;
use admin::desks::DeskError;
use clap::Args;
use headquarters::DeskAction;
use mailbox::heic_problem;
use mailbox::imap::{Address, Mailbox, SignIn, TakenMarks, TokenFile};

use super::desk_failure;
use super::uploader::Uploader;
use crate::cli::shared::args::NetworkAndBundleFlags;
use crate::cli::shared::{CliResult, Exit, OrFail, Output, ReadKeyFlag, causes, secrets, warn};
use poll::{PollError, Poller};

const POLL_INTERVAL: Duration = Duration::from_secs(10);

/// Bring photographs from a mailbox to headquarters: one item for each message.
#[derive(Debug, Args)]
#[command(after_help = "\
The program signs in with a card of the role `mailbox`; --card-file has the card's code on one
line. When a majority of the nodes has a message's photographs, the program marks the message with
the keyword $TallyTaken. If the server has no keywords, such as Exchange, it moves the message to
the folder `Tally taken` instead. It does not matter whether people have read the message. You can
stop and restart the program at any time: it loses no message and brings none twice.
If it reads the inbox, it first moves the messages of the junk folder there.

Exchange Online accepts no passwords, and Gmail only app passwords. To use access tokens, write
these lines into --password-file instead of a password:

  token_url = \"https://login.microsoftonline.com/TENANT/oauth2/v2.0/token\"
  client_id = \"...\"
  client_secret = \"...\"
  scope = \"https://outlook.office365.com/.default\"

Add a `refresh_token` if a person must agree, as for Gmail.

Example:
  tally headquarters mailbox imaps://sheets@mail.example.org --password-file mail.secret \\
      --card-file mailbox.card")]
pub(crate) struct PollMailbox {
    /// The mailbox as `imaps://user@host/FOLDER`; without a folder, the inbox.
    #[arg(value_name = "MAILBOX", value_parser = Address::parse)]
    mailbox: Address,
    /// A file with the password in its first line, or with the data to request access tokens.
    #[arg(long, value_name = "FILE")]
    password_file: PathBuf,
    /// A file with the code of the program's card in its first line.
    #[arg(long, value_name = "FILE")]
    card_file: PathBuf,
    /// Stop when all current messages were brought.
    #[arg(long)]
    once: bool,
    #[command(flatten)]
    remote: NetworkAndBundleFlags,
    #[command(flatten)]
    reader: ReadKeyFlag,
}

enum Credentials {
    Password(String),
    Tokens(TokenFile),
}

impl PollMailbox {
    pub(super) async fn run(self: Box<Self>, output: Output) -> CliResult {
        let credentials = self.credentials()?;
        let connections = self.reader.connect(output, &self.remote.network)?;
        let uploader = Uploader::open(&self.card_file, &self.remote, connections).await?;
        let outcome = tokio::select! {
            outcome = self.poll_forever(&uploader, &credentials, output) => outcome,
            _ = tokio::signal::ctrl_c() => Ok(Exit::Done),
        };
        // Sign out, so that the nodes raise no alert for an unread mailbox.
        if outcome.is_ok() {
            let _ = uploader.send_action(DeskAction::SignOut).await;
        }
        outcome
    }

    fn credentials(&self) -> CliResult<Credentials> {
        let text = secrets::read_text(&self.password_file)?;
        if !TokenFile::is_token_file(&text) {
            let password = text.lines().next().unwrap_or_default();
            return Ok(Credentials::Password(password.trim().to_owned()));
        }
        let what = format!("cannot use `{}`", self.password_file.display());
        let file = TokenFile::parse(&text).or_fail(Exit::Usage, what)?;
        Ok(Credentials::Tokens(file))
    }

    async fn poll_forever(
        &self,
        uploader: &Uploader,
        credentials: &Credentials,
        output: Output,
    ) -> CliResult {
        let tls =
            platform_config(&[]).or_fail(Exit::Failed, "cannot set up an encrypted connection");
        let tls = Arc::new(tls?);
        let mut poller = Poller::new(&self.mailbox.host);
        if let Some(problem) = heic_problem() {
            warn(&problem);
        }
        loop {
            let mut pause = POLL_INTERVAL;
            let poll_future = async {
                let sign_in = credentials.sign_in().await?;
                let marks = TakenMarks::of(&uploader.election);
                let tls = Arc::clone(&tls);
                let mut mailbox = Mailbox::open_for(marks, &self.mailbox, &sign_in, tls).await?;
                loop {
                    poller.poll(&mut mailbox, uploader).await?;
                    if self.once {
                        return Ok(());
                    }
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            };
            match poll_future.await {
                Ok(()) => {
                    let counts = &poller.counts;
                    return output.print_result("tally.mailbox/v1", counts, || {
                        format!(
                            "{} messages with {} photographs are at headquarters",
                            counts.messages, counts.photographs
                        )
                    });
                }
                Err(PollError::Desk(error))
                    if self.once || matches!(error, DeskError::Refused { .. }) =>
                {
                    let what = "headquarters did not accept the messages";
                    return Err(desk_failure(what, &error));
                }
                Err(PollError::Mail(error)) if self.once => {
                    return Err(error).or_fail(Exit::Failed, "cannot read the mailbox");
                }
                // Errors of the mail server are often short, and only messages that headquarters has were marked.
                Err(PollError::Mail(error)) => {
                    let why = causes(&error).join(": ");
                    pause = pause.max(error.backoff().unwrap_or_default());
                    let seconds = pause.as_secs();
                    warn(&format!(
                        "cannot read the mailbox: {why}; trying again in {seconds} s"
                    ));
                }
                Err(PollError::Desk(error)) => warn(&format!("{error}; trying again")),
            }
            tokio::time::sleep(pause).await;
        }
    }
}

impl Credentials {
    /// The credentials for one sign-in. An access token is valid for about an hour, which is enough.
    async fn sign_in(&self) -> Result<SignIn, PollError> {
        match self {
            Self::Password(password) => Ok(SignIn::Password(password.clone())),
            Self::Tokens(file) => match file.request_token().await {
                Ok(token) => Ok(SignIn::Token(token)),
                Err(error) => Err(PollError::Mail(error.into())),
            },
        }
    }
}
