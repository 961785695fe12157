//! The checklist before the night, as each node has it.

use headquarters::readiness::{Findings, Readiness};
use reqwest::Method;
use tlog::{NoteError, SignerKey};

use crate::desks::{DeskClient, DeskError, sign_note};

impl DeskClient {
    /// Each node's own checks, in the order of the nodes.
    pub async fn readiness(&self) -> Vec<Result<Readiness, DeskError>> {
        let path = "/v1/headquarters/readiness";
        self.ask_all(Method::GET, path, |it| it).await
    }

    /// Sends an administrator's findings to every node. Each answers with the list that supervisors now see.
    pub async fn share_checks(
        &self,
        findings: &Findings,
        key: &SignerKey,
    ) -> Result<Vec<Result<Readiness, DeskError>>, NoteError> {
        let note = sign_note(findings, key)?;
        let path = "/v1/headquarters/findings";
        let answers = self.ask_all(Method::POST, path, |it| it.body(note.clone()));
        Ok(answers.await)
    }
}
