//! Times the first answer of a route. The node's own description lists the routes.

use std::fs;
use std::time::{Duration, Instant};

use admin::desks::{DeskClient, Session, chair_request};
use anyhow::{Context, bail};
use caucus::UnitId;
use cluster_client::chair;
use cluster_client::clock::{Clock, SystemClock};
use cluster_client::connection::NodeAddress;
use cluster_client::random::SystemRandom;
use headquarters::{ChairRequestKind, ImageInfo};
use receipt::{Election, VoucherCode};
use reqwest::RequestBuilder;
use reqwest::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::{Map, Value};

use super::reports::{http_client, open_election, read_key};
use super::timed::Workplace;

/// The routes of the rehearsal's running nodes.
#[derive(Debug)]
pub(super) struct Routes<'w> {
    workplace: &'w Workplace,
    client: reqwest::Client,
    pages: String,
}

impl<'w> Routes<'w> {
    /// Uses the first node's own pages. The address in `tally.env` works only while `tally rehearse` runs.
    pub(super) fn of(workplace: &'w Workplace) -> anyhow::Result<Self> {
        let config = workplace.read("r/nodes/n1/node.toml")?;
        let address = value_after(&config, "[pages]", "listen = ");
        let address = address.context("the first node serves no pages")?;
        Ok(Self {
            workplace,
            client: http_client()?,
            pages: format!("http://{address}"),
        })
    }

    pub(super) fn pages_url(&self) -> &str {
        &self.pages
    }

    /// The name of each route, such as `GET /v1/units/{unit}`.
    pub(super) async fn names(&self) -> anyhow::Result<Vec<String>> {
        let request = self.client.get(format!("{}/v1/openapi.json", self.pages));
        let answer = request.timeout(self.workplace.limit()).send().await?;
        let description: Value = serde_json::from_slice(&answer.bytes().await?)?;
        let paths = description.get("paths").and_then(Value::as_object);
        let mut names = Vec::new();
        for (route, methods) in paths.context("the node lists no routes")? {
            for method in methods.as_object().into_iter().flat_map(Map::keys) {
                names.push(format!("{} {route}", method.to_uppercase()));
            }
        }
        Ok(names)
    }

    /// Reads a route as anybody does, with an example for each parameter.
    pub(super) async fn get_example(&self, name: &str) -> anyhow::Result<Duration> {
        let route = name.strip_prefix("GET ");
        let route = route.context("the route needs a step in steps.txt")?;
        let path = route
            .replace("{unit}", self.workplace.variable("UNIT")?)
            .replace("{version}", "1")
            .replace("{format}", "nist")
            .replace("/consistency", "/consistency?from=1");
        self.get("anybody", &path).await
    }

    pub(super) async fn get(&self, caller: &str, path: &str) -> anyhow::Result<Duration> {
        let request = self.client.get(format!("{}{path}", self.pages));
        let request = match caller {
            "anybody" => request,
            "supervisor" | "publisher" => {
                let (session, _) = self.sign_in(caller).await?;
                request.bearer_auth(session.token())
            }
            role => request.header(AUTHORIZATION, self.signed_authorization(role)?),
        };
        self.time(request).await
    }

    pub(super) async fn post(&self, file: &str, path: &str) -> anyhow::Result<Duration> {
        let request = self.client.post(format!("{}{path}", self.pages));
        self.time(request.body(self.workplace.read(file)?)).await
    }

    /// Signs in with the rehearsal's first card of a role. Also returns the time that this took.
    pub(super) async fn sign_in(&self, role: &str) -> anyhow::Result<(Session, Duration)> {
        let settings = self.workplace.read("r/rehearsal.toml")?;
        let code = value_after(&settings, &format!("role = \"{role}\""), "code = ");
        let code = VoucherCode::parse(code.context("the rehearsal has no such card")?)?;
        let desks = self.desks()?;
        let election = self.election()?;
        let started = Instant::now();
        let session = Session::begin(&desks, &election, &code, "1234", "Desk 1").await?;
        Ok((session, started.elapsed()))
    }

    /// Announces a photograph, and times its upload.
    pub(super) async fn send_photograph(&self) -> anyhow::Result<Duration> {
        let folder = self.workplace.folder();
        let image = fs::read(folder.join("photo.png"))?;
        let images = vec![ImageInfo::of("image/png", &image)];
        let wish = ChairRequestKind::Photo { images };
        let unit = UnitId::parse(self.workplace.variable("UNIT")?)?;
        let key = read_key(&folder.join(format!("r/chairs/{unit}.key")))?;
        let now = SystemClock::start().unix();
        let request = chair_request(&self.election()?, &unit, wish, now, &key)?;
        let desks = self.desks()?;
        desks.ask(None, &request).await?;
        let started = Instant::now();
        desks.send_image(&image).await?;
        Ok(started.elapsed())
    }

    /// A request to read, signed with the first key of a role.
    fn signed_authorization(&self, role: &str) -> anyhow::Result<String> {
        let file = format!("r/keys/{role}/{role}-1.key");
        let key = read_key(&self.workplace.folder().join(file))?;
        let now = SystemClock::start().unix();
        let header = chair::new_header(&self.election()?, &mut SystemRandom, now);
        let note = chair::sign_read_request(header, &key)?;
        Ok(format!("Note {}", tlog::b64::encode(note.bytes())))
    }

    fn election(&self) -> anyhow::Result<Election> {
        open_election(&self.workplace.folder().join("r"))
    }

    fn desks(&self) -> anyhow::Result<DeskClient> {
        let nodes = self.workplace.variable("TALLY_NODES")?.split(',');
        let nodes: Vec<_> = nodes.map(NodeAddress::parse).collect::<Result<_, _>>()?;
        let authority = self.workplace.read("r/ca.crt")?;
        Ok(DeskClient::open(&nodes, authority.as_bytes())?)
    }

    /// Times a whole answer, or the first part of a stream of events.
    async fn time(&self, request: RequestBuilder) -> anyhow::Result<Duration> {
        let started = Instant::now();
        let mut answer = request.timeout(self.workplace.limit()).send().await?;
        let status = answer.status();
        if !status.is_success() {
            bail!("{status}: {}", answer.text().await?);
        }
        let content_type = answer.headers().get(CONTENT_TYPE);
        let is_stream =
            content_type.is_some_and(|it| it.as_bytes().starts_with(b"text/event-stream"));
        while answer.chunk().await?.is_some() && !is_stream {}
        Ok(started.elapsed())
    }
}

/// The value of the first TOML line after `heading` that starts with `prefix`.
fn value_after<'t>(text: &'t str, heading: &str, prefix: &str) -> Option<&'t str> {
    let mut lines = text.lines().skip_while(|line| *line != heading);
    let value = lines.find_map(|line| line.strip_prefix(prefix))?;
    Some(value.trim_matches('"'))
}
