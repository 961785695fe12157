//! The checklist before the night, as each node has it.

use headquarters::readiness::{Findings, Readiness};
use note::{NoteError, SignerKey};

use crate::{Desks, NotDone, sign_note};

impl Desks {
    /// Each node's own checks, in the order of the nodes.
    pub async fn readiness(&self) -> Vec<Result<Readiness, NotDone>> {
        let request = |node: &str| self.client.get(format!("{node}/v1/headquarters/readiness"));
        self.ask_all(request).await
    }

    /// Sends an administrator's findings to every node. Each answers with the list that supervisors now see.
    pub async fn share_findings(
        &self,
        findings: &Findings,
        key: &SignerKey,
    ) -> Result<Vec<Result<Readiness, NotDone>>, NoteError> {
        let note = sign_note(findings, key)?;
        let request = |node: &str| {
            let builder = self.client.post(format!("{node}/v1/headquarters/findings"));
            builder.body(note.clone())
        };
        Ok(self.ask_all(request).await)
    }
}
