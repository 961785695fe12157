//! Does what a browser does, on every machine behind an address: loads the chairs' page, reads the age of the readers'
//! results, and downloads files so that they can be compared with a release.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use cluster_client::cause;
use cluster_client::clock::{Clock as _, SystemClock};
use futures::future::join_all;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use parking_lot::Mutex;
use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use reqwest::{Certificate, Client, ClientBuilder, Response, StatusCode, Url};
use tokio::time::timeout;

use crate::certificate::platform_config;
use crate::health::observation::{MachineProbe, SiteProbe};
use crate::health::wording;
use crate::members::View;
use crate::members::phones::{certificate_expiry, machines_behind};

const PAGE_TIMEOUT: Duration = Duration::from_secs(4);

/// The address of a web site, such as `https://report.example`.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
#[display("{}", _0.as_str().trim_end_matches('/'))]
pub struct WebSite(Url);

impl FromStr for WebSite {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let site = parse_address(text, "https://").map(Self);
        site.ok_or("give an address such as `https://report.example`")
    }
}

/// Parses a web address, which may lack its scheme.
pub(super) fn parse_address(text: &str, default_scheme: &str) -> Option<Url> {
    let has_scheme = text.contains("://");
    let scheme = if has_scheme { "" } else { default_scheme };
    let address = Url::parse(&format!("{scheme}{text}")).ok();
    address.filter(|it| matches!(it.scheme(), "http" | "https"))
}

/// A browser without a cache, which opens a new connection each time.
#[derive(Debug)]
pub(crate) struct Browser {
    /// Trusted beside this machine's authorities.
    ca_certificates: Vec<Certificate>,
    /// For reading certificates; `None` if this machine has no list of authorities.
    tls_config: Option<Arc<rustls::ClientConfig>>,
    /// By the name and the machine that they call. Making one reads all authorities from the disk.
    clients: Mutex<BTreeMap<(String, SocketAddr), Client>>,
    /// The node that last answered on each machine.
    nodes: Mutex<BTreeMap<SocketAddr, String>>,
    /// The election that the pages must belong to, in base64, once the nodes have named it.
    genesis: Option<String>,
}

impl Browser {
    pub(crate) fn new(ca_pem: &[u8]) -> Self {
        Self {
            ca_certificates: Certificate::from_pem_bundle(ca_pem).unwrap_or_default(),
            tls_config: platform_config(ca_pem).ok().map(Arc::new),
            clients: Mutex::default(),
            nodes: Mutex::default(),
            genesis: None,
        }
    }

    /// From now on it refuses the pages of other elections. In a live election it also refuses the nodes' private
    /// certificates, as phones do.
    pub(crate) fn expect_election_of(&mut self, view: &View) {
        let is_live = view.statuses().any(|it| it.tree_size > 0 && !it.rehearsal);
        if is_live && !std::mem::take(&mut self.ca_certificates).is_empty() {
            self.clients = Mutex::default();
        }
        if let Some(genesis) = view.genesis() {
            self.genesis = Some(tlog::b64::encode(&genesis));
        }
    }

    pub(crate) async fn probe_site(&self, site: &WebSite) -> SiteProbe {
        probe_each(site, |address| self.probe_machine(site, address)).await
    }

    /// Reads only the certificates of the machines behind an address.
    pub(crate) async fn certificates_at(&self, site: &WebSite) -> SiteProbe {
        let probe = async |address| MachineProbe {
            address,
            node: None,
            fault: None,
            certificate_expiry: self.expiry_at(site, address).await,
        };
        probe_each(site, probe).await
    }

    async fn expiry_at(&self, site: &WebSite, address: SocketAddr) -> Option<u64> {
        let host = site.0.host_str().filter(|_| site.0.scheme() == "https")?;
        let expiry = certificate_expiry(host, address, self.tls_config.clone()?).await?;
        Some(expiry.get())
    }

    async fn probe_machine(&self, site: &WebSite, address: SocketAddr) -> MachineProbe {
        let page = with_retry(|| self.load_page(site, address));
        let expiry = self.expiry_at(site, address);
        let (load_result, node, expiry) =
            futures::join!(page, with_retry(|| self.node_at(site, address)), expiry);
        let mut nodes = self.nodes.lock();
        nodes.extend(node.map(|node| (address, node)));
        MachineProbe {
            address,
            node: nodes.get(&address).cloned(),
            fault: load_result.err(),
            certificate_expiry: expiry,
        }
    }

    async fn load_page(&self, site: &WebSite, machine: SocketAddr) -> Result<(), String> {
        let page = self.get(site, machine, "/report").await?;
        if let Some(served_genesis) = page.headers().get("tally-genesis")
            && let Some(own_genesis) = &self.genesis
            && served_genesis != own_genesis
        {
            return Err(crate::members::view::OTHER_ELECTION.to_owned());
        }
        let html = page.text().await.map_err(describe_error)?;
        let script = between(&html, "<script type=\"module\" src=\"", '"');
        let script = script.ok_or("it serves another page than the chairs'")?;
        let answer = self.get(site, machine, script).await?;
        answer.text().await.map(drop).map_err(describe_error)
    }

    /// A web server with exported pages has no status.
    async fn node_at(&self, site: &WebSite, machine: SocketAddr) -> Result<String, String> {
        let answer = self.get(site, machine, "/v1/status").await?;
        let status = answer.text().await.map_err(describe_error)?;
        let node = between(&status, "\"node\":\"", '"').ok_or("no node")?;
        Ok(node.to_owned())
    }

    /// The age of the oldest results. A reader may meet any machine behind the address, and some browsers try no other.
    pub(crate) async fn results_age(&self, site: &WebSite) -> Result<u64, String> {
        let machines = resolve(site).await?;
        let ages = join_all(machines.iter().map(|it| self.results_age_at(site, *it))).await;
        let mut oldest = 0;
        for (machine, age) in machines.iter().zip(ages) {
            oldest = oldest.max(age.map_err(|cause| format!("at {}, {cause}", machine.ip()))?);
        }
        Ok(oldest)
    }

    /// A cache keeps the header with the time at which a leader last confirmed the results.
    async fn results_age_at(&self, site: &WebSite, machine: SocketAddr) -> Result<u64, String> {
        let answer = with_retry(|| self.get(site, machine, "/v1/page/totals")).await?;
        let as_of = answer.headers().get("tally-as-of");
        let as_of = as_of.and_then(|it| it.to_str().ok()?.parse().ok());
        let as_of = as_of.ok_or("the answer lacks the header `tally-as-of`")?;
        Ok(SystemClock::start().unix().get().saturating_sub(as_of))
    }

    async fn get(
        &self,
        site: &WebSite,
        machine: SocketAddr,
        path: &str,
    ) -> Result<Response, String> {
        let request = self.client(site, machine)?.get(format!("{site}{path}"));
        let answer = request.send().await.map_err(describe_error)?;
        if answer.status().is_success() {
            return Ok(answer);
        }
        Err(format!("it answers {}", answer.status()))
    }

    fn client(&self, site: &WebSite, machine: SocketAddr) -> Result<Client, String> {
        let host = site.0.host_str().unwrap_or_default();
        let mut clients = self.clients.lock();
        let key = (host.to_owned(), machine);
        if let Some(client) = clients.get(&key) {
            return Ok(client.clone());
        }
        let builder = self.builder(site, machine).pool_max_idle_per_host(0);
        let client = builder.build().map_err(describe_error)?;
        Ok(clients.entry(key).or_insert(client).clone())
    }

    /// The settings for one machine behind a site.
    fn builder(&self, site: &WebSite, machine: SocketAddr) -> ClientBuilder {
        let host = site.0.host_str().unwrap_or_default();
        // A node that is empty or behind redirects only a visitor, so it cannot pass for the node that it names.
        let mode = HeaderValue::from_static("no-cors");
        let headers = HeaderMap::from_iter([(HeaderName::from_static("sec-fetch-mode"), mode)]);
        let builder = Client::builder().no_proxy().resolve(host, machine);
        let builder = builder.default_headers(headers);
        match site.0.scheme() {
            "http" => builder.tls_certs_only([]),
            _ => builder.tls_certs_merge(self.ca_certificates.clone()),
        }
    }
}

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
        let requests = paths.iter().map(|path| named_file(&client, site, path));
        let requests: Vec<_> = requests.collect();
        let files = stream::iter(requests).buffered(PARALLEL_REQUESTS);
        downloads.push((machine, files.try_collect().await));
    }
    Ok(downloads)
}

async fn named_file(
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

async fn probe_each<F>(site: &WebSite, probe: impl Fn(SocketAddr) -> F) -> SiteProbe
where
    F: Future<Output = MachineProbe>,
{
    let machines = match resolve(site).await {
        Ok(addresses) => Ok(join_all(addresses.into_iter().map(probe)).await),
        Err(cause) => Err(cause),
    };
    let site = site.clone();
    SiteProbe { site, machines }
}

async fn resolve(site: &WebSite) -> Result<Vec<SocketAddr>, String> {
    let host = site.0.host_str().unwrap_or_default();
    let port = site.0.port_or_known_default().unwrap_or_default();
    let machines = machines_behind(&format!("{host}:{port}")).await;
    if machines.is_empty() {
        return Err(format!("the DNS gives no machine for {host}"));
    }
    Ok(machines)
}

/// Repeats a failed request once, as browsers do. A proxy ends its connections when it turns to another node.
async fn with_retry<T, F>(request: impl Fn() -> F) -> Result<T, String>
where
    F: Future<Output = Result<T, String>>,
{
    let tries = async {
        match request().await {
            Err(_) => request().await,
            answer => answer,
        }
    };
    let answer = timeout(PAGE_TIMEOUT, tries).await;
    answer.map_err(|_| "it does not answer in time")?
}

fn describe_error(error: reqwest::Error) -> String {
    wording::plain_cause(&cause::root_cause(&error.without_url()))
}

fn between<'t>(text: &'t str, start: &str, end: char) -> Option<&'t str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}
