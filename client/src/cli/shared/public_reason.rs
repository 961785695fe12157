//! Stops an act whose reason has private data, before it is signed. The nodes refuse such an act too.

use caucus::Refusal;
use cluster_client::chair;
use proto::v1::GetEffectRequest;
use proto::warning::Code;
use receipt::Leaf;
use tlog::UnixSeconds;

use super::{CliError, CliResult, Exit, OrFail, SessionKey, SigningSession, warnings};

/// A request to read is valid for ten minutes. Dating it back lets this machine's clock be ahead as well as behind.
const BACKDATE_SECONDS: u64 = 240;

impl SigningSession {
    /// Asks the question before an act is signed, unless its reason must not become public.
    pub(crate) async fn confirm_act(&self, question: &str, leaf: &Leaf) -> CliResult<()> {
        self.check_contact_details(leaf)?;
        // The nodes compare names only for a key, and its passphrase is asked for after the question.
        if self.keys.first().is_some_and(SessionKey::is_locked) {
            self.confirm(question)?;
            if self.options.dry_run {
                return Ok(());
            }
            return self.check_listed_names(leaf).await;
        }
        self.check_listed_names(leaf).await?;
        self.confirm(question)
    }

    /// Fails for a telephone number or a mail address. It needs no node.
    pub(crate) fn check_contact_details(&self, leaf: &Leaf) -> CliResult<()> {
        if ledger::has_contact_details(leaf, self.rules(), self.election.latest().roster()) {
            return Err(private_data_error());
        }
        Ok(())
    }

    /// If no node answers now, the nodes compare the names when the act is sent.
    async fn check_listed_names(&self, leaf: &Leaf) -> CliResult<()> {
        let needs_check = leaf.free_text().is_some() && !self.keys.is_empty();
        let Some(connections) = self.reachable_connections().filter(|_| needs_check) else {
            return Ok(());
        };
        let key = self.first_key()?;
        let mut header = self.header();
        header.time = UnixSeconds::new(header.time.get().saturating_sub(BACKDATE_SECONDS));
        let note = chair::sign_read_request(header, key)
            .or_fail(Exit::Failed, "cannot ask the nodes about the reason")?;
        let request = GetEffectRequest {
            text: leaf.text(),
            read_request: String::from_utf8_lossy(note.bytes()).into_owned(),
            ..GetEffectRequest::default()
        };
        let answer = connections
            .clone()
            .reading_with(key)
            .ask_any(&request)
            .await;
        let question = "whether the reason has a listed person's name";
        let answer = answer.inspect_err(|error| super::trust::warn_not_checked(question, error));
        if answer.is_ok_and(|it| it.warnings.iter().any(|it| it.is(Code::PrivateData))) {
            return Err(private_data_error());
        }
        Ok(())
    }
}

fn private_data_error() -> CliError {
    CliError::new(Exit::Refused, warnings::NOT_RECORDABLE)
        .why(Refusal::PrivateData.to_string())
        .advise(Refusal::PrivateData.advice())
}
