//! The checklist before the night, as each node has it.

use futures::future::join_all;
use headquarters::readiness::{Findings, Readiness};
use note::{NoteError, SignerKey};

use crate::{Desks, NotDone, answer, read, signed};

impl Desks {
    /// Each node's own checks, in the order of the nodes.
    pub async fn readiness(&self) -> Vec<Result<Readiness, NotDone>> {
        let asked = self.nodes.iter().map(|node| {
            let request = self.client.get(format!("{node}/v1/headquarters/readiness"));
            async move { read(&answer(request).await?) }
        });
        join_all(asked).await
    }

    /// Sends an administrator's findings to every node. Each answers with the list that supervisors now see.
    pub async fn share_findings(
        &self,
        findings: &Findings,
        key: &SignerKey,
    ) -> Result<Vec<Result<Readiness, NotDone>>, NoteError> {
        let note = signed(findings, key)?;
        let asked = self.nodes.iter().map(|node| {
            let request = self.client.post(format!("{node}/v1/headquarters/findings"));
            let request = request.body(note.clone());
            async move { read(&answer(request).await?) }
        });
        Ok(join_all(asked).await)
    }
}
