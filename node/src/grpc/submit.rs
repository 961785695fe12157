//! `Submissions`: accepts a note and answers with its outcome. The answer contains the receipt, or says that there is
//! none yet.

use std::time::Duration;

use proto::v1::submissions_server::Submissions;
use proto::v1::{SubmitRequest, SubmitResponse};
use tonic::{Request, Response, Status};

use super::Service;
use crate::front::Caller;
use crate::submission::{self, DEFAULT_WAIT, LONGEST_WAIT};

#[tonic::async_trait]
impl Submissions for Service {
    async fn submit(
        &self,
        request: Request<SubmitRequest>,
    ) -> Result<Response<SubmitResponse>, Status> {
        let caller = Caller::from_extensions(request.extensions());
        let SubmitRequest { note, wait_ms } = request.into_inner();
        let answer = submission::submit(&self.core, &caller, note, max_wait(wait_ms)).await?;
        Ok(Response::new(answer.into()))
    }
}

fn max_wait(wait_ms: u32) -> Duration {
    match wait_ms {
        0 => DEFAULT_WAIT,
        millis => Duration::from_millis(millis.into()).min(LONGEST_WAIT),
    }
}
