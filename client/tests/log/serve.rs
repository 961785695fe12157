//! A web server for the files of a folder.

use std::path::PathBuf;

use admin::auditor::log::source::{LogLocation, WebSource};
use axum::Router;
use axum::http::{HeaderMap, StatusCode, Uri};
use proto::embargo::EmbargoNotice;

/// While the folder has a file of this name, its tiles are refused as under an embargo.
pub(crate) const EMBARGO_FILE: &str = "embargo";

/// If the folder has a file of this name, it is the answer for every path that has no file.
pub(crate) const START_PAGE_FILE: &str = "start.html";

/// While the folder has a file of this name, the request for the time zone fails.
pub(crate) const ZONE_FAULT_FILE: &str = "zone-fault";

/// Serves a folder on the loopback address until it is dropped.
pub(crate) struct FolderServer {
    pub(crate) url: String,
    task: tokio::task::JoinHandle<()>,
}

impl Drop for FolderServer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

pub(crate) async fn serve(folder: impl Into<PathBuf>) -> FolderServer {
    let folder: PathBuf = folder.into();
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let file = move |uri: Uri| {
        // A file with the query in its name comes first.
        let file = Some(folder.join(uri.to_string().trim_start_matches('/')))
            .filter(|file| file.exists())
            .unwrap_or_else(|| folder.join(uri.path().trim_start_matches('/')));
        let is_closed = uri.path().starts_with("/tile/") && folder.join(EMBARGO_FILE).exists();
        std::future::ready(if is_closed {
            Err((StatusCode::FORBIDDEN, notice().to_headers()))
        } else if uri.path() == "/time-zone" && folder.join(ZONE_FAULT_FILE).exists() {
            Err((StatusCode::SERVICE_UNAVAILABLE, HeaderMap::new()))
        } else {
            std::fs::read(file)
                .or_else(|_| std::fs::read(folder.join(START_PAGE_FILE)))
                .map_err(|_| (StatusCode::NOT_FOUND, HeaderMap::new()))
        })
    };
    let task = tokio::spawn(async move {
        axum::serve(listener, Router::new().fallback(file))
            .await
            .unwrap();
    });
    FolderServer { url, task }
}

fn notice() -> EmbargoNotice {
    EmbargoNotice {
        figures_expected_at: caucus::LocalTime::parse("2028-01-31T21:00-06:00"),
        election: "caucus".to_owned(),
        genesis: tlog::sha256(b""),
        node_time: tlog::UnixSeconds::new(0),
        requested_leaf: None,
    }
}

impl FolderServer {
    pub(crate) fn web(&self) -> WebSource {
        WebSource::open(&self.url, None).unwrap()
    }

    pub(crate) fn source(&self) -> LogLocation {
        LogLocation::Web(self.web())
    }
}
