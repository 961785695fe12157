//! `tally headquarters`: cards for the people there, their signing keys, and the mailbox.

mod admit;
pub(crate) mod attest;
pub(crate) mod cards;
pub(crate) mod certify;
mod chairs;
mod checked_log;
pub(crate) mod dispute;
pub(crate) mod enrol;
mod forget;
pub(crate) mod hotline;
pub(crate) mod key;
mod mailbox;
mod photographs;
pub(crate) mod publish;
pub(crate) mod recount;
pub(crate) mod restore;
pub(crate) mod review;
pub(crate) mod revoke;
pub(crate) mod roster;
pub(crate) mod scan;
pub(crate) mod sign;
mod uploader;

use std::path::Path;

use ::mailbox::subprocess;
use admin::desks::desk_failure;
use clap::Subcommand;
use cluster_client::shell;
use headquarters::{Signable, parse_signed_text, text_to_sign};
use receipt::Election;
use tlog::{SignatureLine, SignedNote};

use super::block_on;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, SigningSession, file_io};

/// Prepare headquarters: cards to sign in with, signing keys for the night, photographs from a mailbox.
#[derive(Debug, Subcommand)]
pub(crate) enum HeadquartersCommand {
    Cards(Box<cards::StaffCards>),
    Admit(Box<admit::Admit>),
    Chairs(Box<chairs::SendChairList>),
    Mailbox(Box<mailbox::PollMailbox>),
    Forget(Box<forget::Forget>),
    Restore(Box<restore::RestoreData>),
    /// Parse a message from standard input and write it to standard output, for `mailbox`.
    #[command(hide = true)]
    ReadMessage,
}

impl HeadquartersCommand {
    pub(crate) fn run(self, output: Output) -> CliResult {
        match self {
            HeadquartersCommand::Cards(cards) => block_on(cards.run(output)),
            HeadquartersCommand::Chairs(chairs) => block_on(chairs.run(output)),
            HeadquartersCommand::Admit(admit) => block_on(admit.run(output)),
            HeadquartersCommand::Mailbox(mailbox) => block_on(mailbox.run(output)),
            HeadquartersCommand::Forget(forget) => block_on(forget.run(output)),
            HeadquartersCommand::Restore(restore) => block_on(restore.run(output)),
            HeadquartersCommand::ReadMessage => {
                subprocess::serve(std::io::stdin().lock(), std::io::stdout().lock())
                    .or_fail(Exit::Failed, "the message was not read")?;
                Ok(Exit::Done)
            }
        }
    }
}

/// Reads a request that another person signed with `--sign-only`. Returns it with the signatures.
fn read_half_signed<S: Signable>(
    file: &Path,
    election: &Election,
    genesis_of: fn(&S) -> &String,
) -> CliResult<(S, Vec<SignatureLine>)> {
    let invalid_request = || {
        let what = format!("`{}` is not a request of this kind", file.display());
        CliError::usage(what)
            .advise("take the file that the same command wrote with --sign-only for this election")
    };
    let note = SignedNote::parse(&file_io::read(file)?).map_err(|_| invalid_request())?;
    let request = parse_signed_text::<S>(note.text()).ok_or_else(invalid_request)?;
    let is_of_election = *genesis_of(&request) == tlog::b64::encode_hash(election.genesis());
    // Only the exact text that this program would write may be signed.
    if !is_of_election || text_to_sign(&request) != note.text() {
        return Err(invalid_request());
    }
    Ok((request, note.signatures().to_vec()))
}

/// Asks `question`, then signs the request. Returns nothing if the request is not sent now: in a dry run, or if the
/// note is saved for a second person, who runs the command `next_command` with that file.
fn sign_or_save(
    session: &SigningSession,
    question: &str,
    request: &impl Signable,
    earlier_signatures: Vec<SignatureLine>,
    next_command: impl FnOnce(&str) -> String,
) -> CliResult<Option<SignedNote>> {
    let output = session.output;
    session.confirm(question)?;
    if session.options.dry_run {
        output.say("nothing was signed and nothing was sent");
        return Ok(None);
    }
    let text = &text_to_sign(request);
    let signatures = [earlier_signatures, session.sign_text(text)?].concat();
    let note =
        SignedNote::assemble(text, signatures).or_fail(Exit::Usage, "this cannot be signed")?;
    let Some(file) = &session.options.sign_only else {
        return Ok(Some(note));
    };
    file_io::write_new(file, note.bytes())?;
    let next_command = next_command(&shell::quote_path(file));
    output.say(&format!("signed; the other person runs `{next_command}`"));
    Ok(None)
}
