//! `Exports`: results as files and as a feed, from `issues.rs`.

use std::pin::Pin;

use bytes::Bytes;
use export::Download;
use futures::Stream;
use proto::v1::exports_server::Exports;
use proto::v1::{ExportChunk, ExportHead, FeedPage, GetExportRequest, GetFeedRequest};
use tonic::{Request, Response, Status};

use super::Service;
use super::results::confirm;
use crate::grpc::status;

/// The number of file bytes in one message.
const CHUNK: usize = 256 * 1024;

#[tonic::async_trait]
impl Exports for Service {
    type GetExportStream =
        Pin<Box<dyn Stream<Item = Result<ExportChunk, Status>> + Send + 'static>>;

    async fn get_export(
        &self,
        request: Request<GetExportRequest>,
    ) -> Result<Response<Self::GetExportStream>, Status> {
        let GetExportRequest { format, local } = request.into_inner();
        let format = Download::parse(&format).ok_or_else(|| status::invalid(Download::CHOICES))?;
        confirm(&self.core, local).await?;
        let issue = self.issues.newest().await?;
        let file = self.issues.file(&issue, format).await?.plain;
        let log = issue.publication.log;
        let head = ExportHead {
            file_name: format.file_name(&issue.publication),
            media_type: format.media_type().to_owned(),
            bytes: u64::try_from(file.len()).unwrap_or(u64::MAX),
            sha256: merkle::sha256(&file).as_bytes().to_vec().into(),
            tree_size: log.size.get(),
            root: log.root.as_bytes().to_vec().into(),
            linearizable: !local,
        };
        let first = ExportChunk {
            data: Bytes::new(),
            head: Some(head),
        };
        let pieces = (0..file.len()).step_by(CHUNK).map(move |from| {
            let to = from.saturating_add(CHUNK).min(file.len());
            ExportChunk {
                data: file.slice(from..to),
                head: None,
            }
        });
        let all = std::iter::once(first).chain(pieces).map(Ok);
        Ok(Response::new(Box::pin(futures::stream::iter(all))))
    }

    async fn get_feed(
        &self,
        request: Request<GetFeedRequest>,
    ) -> Result<Response<FeedPage>, Status> {
        let GetFeedRequest { cursor, limit } = request.into_inner();
        let page = self.issues.page(cursor, limit.into()).await?;
        Ok(Response::new(FeedPage {
            page: page.json,
            cursor: page.next,
            tree_size: page.size,
        }))
    }
}
