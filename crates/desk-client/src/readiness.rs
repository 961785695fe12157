//! The checklist before the night, as each node has it.

use futures::future::join_all;
use headquarters::readiness::{Findings, Readiness};
use note::{NoteError, SignerKey};

use crate::{Desks, NotDone, parse_answer, send_request, sign_note};

impl Desks {
    /// Each node's own checks, in the order of the nodes.
    pub async fn readiness(&self) -> Vec<Result<Readiness, NotDone>> {
        let calls = self.nodes.iter().map(|node| {
            let request = self.client.get(format!("{node}/v1/headquarters/readiness"));
            async move { parse_answer(&send_request(request).await?) }
        });
        join_all(calls).await
    }

    /// Sends an administrator's findings to every node. Each answers with the list that supervisors now see.
    pub async fn share_findings(
        &self,
        findings: &Findings,
        key: &SignerKey,
    ) -> Result<Vec<Result<Readiness, NotDone>>, NoteError> {
        let note = sign_note(findings, key)?;
        let calls = self.nodes.iter().map(|node| {
            let request = self.client.post(format!("{node}/v1/headquarters/findings"));
            let request = request.body(note.clone());
            async move { parse_answer(&send_request(request).await?) }
        });
        Ok(join_all(calls).await)
    }
}
