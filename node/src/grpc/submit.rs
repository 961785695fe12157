//! `Submissions`: accepts a note and answers with its outcome. The answer contains the receipt, or says that there is
//! none yet.

use std::time::Duration;

use proto::v1::submissions_server::Submissions;
use proto::v1::{SubmitRequest, SubmitResponse};
use tonic::{Request, Response};

use super::{Reply, Service};
use crate::front::Caller;
use crate::submission::{self, DEFAULT_WAIT, LONGEST_WAIT};

#[tonic::async_trait]
impl Submissions for Service {
    async fn submit(&self, request: Request<SubmitRequest>) -> Reply<SubmitResponse> {
        let caller = Caller::from_extensions(request.extensions());
        let SubmitRequest { note, wait_ms } = request.into_inner();
        let max_wait = match wait_ms {
            0 => DEFAULT_WAIT,
            millis => Duration::from_millis(millis.into()).min(LONGEST_WAIT),
        };
        let answer = submission::submit(&self.core, &caller, note, max_wait).await?;
        Ok(Response::new(answer.into()))
    }
}
