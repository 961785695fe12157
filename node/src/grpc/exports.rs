//! `Exports`: results as files and as a feed, from `export_cache.rs`.

use bytes::Bytes;
use futures::stream::BoxStream;
use proto::v1::exports_server::Exports;
use proto::v1::{ExportChunk, ExportHead, FeedPage, GetExportRequest, GetFeedRequest};
use results::Download;
use tonic::{Request, Response, Status};

use super::results::catch_up_unless_local;
use super::{Reply, Service};
use crate::figures::compressed::CompressedBytes;
use crate::figures::contest::{self, ContestNames};
use crate::figures::export_cache::{self, ExportSet};
use crate::grpc::status;

#[tonic::async_trait]
impl Exports for Service {
    type GetExportStream = BoxStream<'static, Result<ExportChunk, Status>>;

    async fn get_export(&self, request: Request<GetExportRequest>) -> Reply<Self::GetExportStream> {
        let core = &self.core;
        let request = request.into_inner();
        let format = Download::parse(&request.format)
            .ok_or_else(|| status::invalid(Download::FORMATS_HINT))?;
        status::check_contest_choice(&request.contest, request.all_contests)?;
        catch_up_unless_local(core, request.local).await?;
        let contest = contest::choose(core, &request.contest)?;
        let exports = if request.all_contests {
            export_cache::all_export_sets(core, format).await?
        } else {
            vec![export_cache::export_set_for(core, format, contest).await?]
        };
        let mut files = Vec::new();
        for export_set in exports {
            let file = export_cache::file(core, &export_set, format).await?;
            let head = export_head(&export_set, format, &file, request.local);
            files.push((head, file));
        }
        let messages = files.into_iter().flat_map(|(head, it)| messages(head, &it));
        Ok(Response::new(Box::pin(futures::stream::iter(messages))))
    }

    async fn get_feed(&self, request: Request<GetFeedRequest>) -> Reply<FeedPage> {
        let request = request.into_inner();
        let contest = contest::choose(&self.core, &request.contest)?;
        let page =
            export_cache::feed_page(&self.core, contest, request.cursor, request.limit.into());
        Ok(Response::new(page.await?))
    }
}

fn export_head(
    export_set: &ExportSet,
    format: Download,
    file: &CompressedBytes,
    local: bool,
) -> ExportHead {
    let log = export_set.publication.log_head;
    let ContestNames { current, others } = export_set.contests.clone();
    ExportHead {
        file_name: format.file_name(&export_set.publication),
        media_type: format.media_type().to_owned(),
        bytes: u64::try_from(file.plain_size).unwrap_or(u64::MAX),
        sha256: file.sha256.as_bytes().to_vec().into(),
        tree_size: log.size.get(),
        root: log.root.as_bytes().to_vec().into(),
        linearizable: !local,
        contest: current.id,
        contest_name: current.name,
        other_contests: others,
    }
}

/// The messages of one file.
fn messages(
    head: ExportHead,
    file: &CompressedBytes,
) -> impl Iterator<Item = Result<ExportChunk, Status>> + use<> {
    let head_chunk = ExportChunk {
        data: Bytes::new(),
        head: Some(head),
    };
    let chunks = file.chunks();
    let data_chunks = chunks.map(|data| {
        Ok(ExportChunk {
            data: data?,
            head: None,
        })
    });
    std::iter::once(Ok(head_chunk)).chain(data_chunks)
}
