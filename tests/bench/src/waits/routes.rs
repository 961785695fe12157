//! Times the first answer of each route that reads. The node's own description lists them.

use std::time::Instant;

use anyhow::Context;
use reqwest::header::CONTENT_TYPE;
use serde_json::Value;
use tests::process::ChildProcess;

use super::figures::Wait;
use super::reports::http_client;
use super::timed::Workplace;

pub(super) async fn time_all(
    workplace: &mut Workplace,
    pages: &str,
    unit: &str,
    nodes: &[ChildProcess],
) -> anyhow::Result<()> {
    let client = http_client()?;
    let description = client
        .get(format!("{pages}/v1/openapi.json"))
        .send()
        .await?;
    let description: Value = serde_json::from_slice(&description.bytes().await?)?;
    let paths = description.get("paths").and_then(Value::as_object);
    for (route, methods) in paths.context("the node lists no routes")? {
        if methods.get("get").is_none() {
            continue;
        }
        let wait = match path_of(route, unit) {
            None => Wait::NotTimed("needs a hash or a path".to_owned()),
            Some(path) => {
                let started = Instant::now();
                let request = client.get(format!("{pages}{path}"));
                match read(request.timeout(workplace.limit())).await {
                    Ok(()) => Wait::of_nodes(started.elapsed(), nodes),
                    // Most routes of headquarters need a person who has signed in.
                    Err(error) => match error
                        .status()
                        .filter(|it| (400..429).contains(&it.as_u16()))
                    {
                        Some(status) => Wait::NotTimed(status.to_string()),
                        None => Wait::Failed(error.to_string()),
                    },
                }
            }
        };
        workplace.add(&format!("GET {route}"), wait);
    }
    Ok(())
}

/// The path with an example for each parameter. `None` if there is no example.
fn path_of(route: &str, unit: &str) -> Option<String> {
    let examples = [
        ("{unit}", unit),
        ("{version}", "1"),
        ("{format}", "nist"),
        ("/consistency", "/consistency?from=1"),
    ];
    let replace = |path: String, (parameter, example)| path.replace(parameter, example);
    let path = examples.into_iter().fold(route.to_owned(), replace);
    (!path.contains('{')).then_some(path)
}

/// Reads a whole answer, or the first part of a stream of events.
async fn read(request: reqwest::RequestBuilder) -> reqwest::Result<()> {
    let mut answer = request.send().await?.error_for_status()?;
    let content_type = answer.headers().get(CONTENT_TYPE);
    let is_stream = content_type.is_some_and(|it| it.as_bytes().starts_with(b"text/event-stream"));
    while answer.chunk().await?.is_some() && !is_stream {}
    Ok(())
}
