//! Downloads the same files from every machine behind an address, so that they can be compared with a release.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use reqwest::{Client, StatusCode};

use crate::health::browser::{Browser, describe_error, resolve, with_retry};
use crate::health::site::WebSite;

const PARALLEL_REQUESTS: usize = 8;

/// Reading stops here. The largest script of the pages has a sixth of it.
const MAX_FILE_BYTES: usize = 2 << 20;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FileResponse {
    File(Vec<u8>),
    Missing,
    /// This caller may not have it.
    Forbidden,
}

/// One machine's answers by path, or why it did not answer every request.
pub type Download = Result<BTreeMap<String, FileResponse>, String>;

/// Requests these paths from each machine. It trusts `ca_pem` beside this machine's authorities.
pub async fn download(
    site: &WebSite,
    ca_pem: &[u8],
    paths: &[String],
) -> Result<Vec<(SocketAddr, Download)>, String> {
    let browser = Browser::new(ca_pem);
    let mut downloads = Vec::new();
    for machine in resolve(site).await? {
        let client = browser.builder(site, machine).build();
        let client = client.map_err(describe_error)?;
        let requests = paths.iter().map(|path| get(&client, site, path));
        let requests: Vec<_> = requests.collect();
        let files = stream::iter(requests)
            .buffered(PARALLEL_REQUESTS)
            .try_collect();
        downloads.push((machine, files.await));
    }
    Ok(downloads)
}

async fn get(
    client: &Client,
    site: &WebSite,
    path: &str,
) -> Result<(String, FileResponse), String> {
    let url = format!("{site}{path}");
    let response = with_retry(|| fetch_file(client, &url)).await?;
    Ok((path.to_owned(), response))
}

async fn fetch_file(client: &Client, url: &str) -> Result<FileResponse, String> {
    let mut answer = client.get(url).send().await.map_err(describe_error)?;
    match answer.status() {
        StatusCode::NOT_FOUND => return Ok(FileResponse::Missing),
        StatusCode::FORBIDDEN => return Ok(FileResponse::Forbidden),
        status if !status.is_success() => return Err(format!("it answers {status}")),
        _ => {}
    }
    let mut bytes = Vec::new();
    while bytes.len() < MAX_FILE_BYTES
        && let Some(chunk) = answer.chunk().await.map_err(describe_error)?
    {
        bytes.extend_from_slice(&chunk);
    }
    Ok(FileResponse::File(bytes))
}
