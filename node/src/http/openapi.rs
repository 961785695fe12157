//! `GET /v1/openapi.json` describes every route for programs. The document combines the descriptions next to the
//! handlers, the comments of the `.proto` files, and `schemas.json` for types that only HTTP uses.

use std::sync::LazyLock;

use axum::handler::Handler;
use axum::http::StatusCode;
use axum::response::Response;
use axum::routing::{self, MethodRouter};
use serde_json::{Map, Value, json};
use tower_http::CompressionLevel;
use tower_http::compression::CompressionLayer;

use super::{Shared, routes};
use crate::front::answer;
use crate::front::policy::Policy;

/// A route for programs: its admission rules, its handler and its description.
#[derive(Debug, Clone)]
pub(super) struct Route {
    pub(super) path: &'static str,
    pub(super) policy: Policy,
    pub(super) handler: MethodRouter<Shared>,
    method: &'static str,
    summary: &'static str,
    query: Vec<(&'static str, &'static str)>,
    answer: ResponseBody,
}

/// The type of the response.
#[derive(Debug, Clone, Copy)]
enum ResponseBody {
    /// JSON that matches a schema of the document.
    Schema(&'static str),
    /// A list of such values.
    List(&'static str),
    /// Another media type.
    Other(&'static str),
}

impl Route {
    pub(super) fn get<T: 'static>(
        path: &'static str,
        policy: Policy,
        handler: impl Handler<T, Shared>,
    ) -> Self {
        Self::new("get", path, policy, routing::get(handler))
    }

    pub(super) fn post<T: 'static>(
        path: &'static str,
        policy: Policy,
        handler: impl Handler<T, Shared>,
    ) -> Self {
        Self::new("post", path, policy, routing::post(handler))
    }

    fn new(
        method: &'static str,
        path: &'static str,
        policy: Policy,
        handler: MethodRouter<Shared>,
    ) -> Self {
        Self {
            path,
            policy,
            handler,
            method,
            summary: "",
            query: Vec::new(),
            answer: ResponseBody::Other("text/plain"),
        }
    }

    /// Sets the summary of the route.
    pub(super) fn says(self, summary: &'static str) -> Self {
        Self { summary, ..self }
    }

    /// Compresses responses for callers that accept it. Notes shrink to a third, hashes not at all.
    pub(super) fn compressed(self) -> Self {
        let layer = CompressionLayer::new().quality(CompressionLevel::Fastest);
        let handler = self.handler.layer(layer);
        Self { handler, ..self }
    }

    /// Adds an optional query parameter.
    pub(super) fn query(mut self, name: &'static str, what: &'static str) -> Self {
        self.query.push((name, what));
        self
    }

    pub(super) fn json(self, schema: &'static str) -> Self {
        self.answered(ResponseBody::Schema(schema))
    }

    pub(super) fn list(self, schema: &'static str) -> Self {
        self.answered(ResponseBody::List(schema))
    }

    pub(super) fn media(self, kind: &'static str) -> Self {
        self.answered(ResponseBody::Other(kind))
    }

    fn answered(self, answer: ResponseBody) -> Self {
        Self { answer, ..self }
    }

    fn to_json(&self) -> Value {
        let parameter = |place: &str, name: &str, what: &str| {
            json!({
                "name": name, "in": place, "required": place == "path", "description": what,
                "schema": { "type": "string" },
            })
        };
        let in_path = parts(self.path).map(|name| parameter("path", name, part(name)));
        let in_query = self.query.iter();
        let in_query = in_query.map(|(name, what)| parameter("query", name, what));
        let parameters: Vec<Value> = in_path.chain(in_query).collect();
        let reference = |name: &str| json!({ "$ref": format!("#/components/schemas/{name}") });
        let (kind, schema) = match self.answer {
            ResponseBody::Schema(name) => ("application/json", reference(name)),
            ResponseBody::List(name) => {
                let list = json!({ "type": "array", "items": reference(name) });
                ("application/json", list)
            }
            ResponseBody::Other(kind) => (kind, json!({ "type": "string" })),
        };
        let mut operation = json!({
            "summary": self.summary,
            "parameters": parameters,
            "responses": {
                "200": { "description": "It", "content": { kind: { "schema": schema } } },
                "default": {
                    "description": "A sentence with the problem and what to do",
                    "content": { "text/plain": { "schema": { "type": "string" } } },
                },
            },
        });
        if let (Some(operation), "post") = (operation.as_object_mut(), self.method) {
            let body = json!({
                "required": true,
                "content": { "text/plain": { "schema": { "type": "string" } } },
            });
            operation.insert("requestBody".into(), body);
        }
        json!({ self.method: operation })
    }
}

/// The names in braces in a route.
fn parts(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter_map(|part| {
        let name = part.strip_prefix('{')?.strip_suffix('}')?;
        Some(name.trim_start_matches('*'))
    })
}

/// The description of a name in braces.
fn part(name: &str) -> &'static str {
    match name {
        "unit" => "The id of a unit in the roster",
        "key" => "The public half of a card's key, in hexadecimal digits",
        "handle" => "A leaf hash of 64 hexadecimal digits, or the code of a receipt",
        "hash" => "The SHA-256 of a file, in hexadecimal digits",
        "image" => "The SHA-256 of an image, in hexadecimal digits",
        "at" => "The offset of this part, in bytes",
        "version" => "The number of a manifest, from 1",
        "format" => "csv, csv-wide, json or nist",
        "path" => "The path of a tile, as in c2sp.org/tlog-tiles",
        _ => "",
    }
}

/// `GET /v1/openapi.json`
pub(super) async fn openapi() -> Response {
    answer::json(StatusCode::OK, &*DOCUMENT)
}

static DOCUMENT: LazyLock<Value> = LazyLock::new(document);

fn document() -> Value {
    let operations = routes().map(|route| (route.path.replace('*', ""), route.to_json()));
    let paths: Map<String, Value> = operations.collect();
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Tally",
            "version": "1",
            "description": "Results and receipts of a caucus night. Every response can be verified: \
                            receipts and the log against the election's fingerprint.",
        },
        "paths": paths,
        "components": { "schemas": schemas() },
    })
}

/// The schemas of the messages, and those of types that only HTTP uses.
fn schemas() -> Map<String, Value> {
    let read = |text| serde_json::from_str::<Map<String, Value>>(text).unwrap_or_default();
    let mut schemas = read(proto::JSON_SCHEMAS);
    let mut own = read(include_str!("schemas.json"));
    // The results over HTTP are shared by all callers, so values of a single response are in its headers.
    if let Some(results) = schemas.get_mut("ResultsSnapshot") {
        without(results, &["confirmed_by_majority", "leader_heard_ms_ago"]);
    }
    // The HTTP response adds the unit's figures to its trace.
    if let (Some(trace), Some(unit)) = (schemas.remove("UnitTrace"), own.get_mut("Unit")) {
        join(unit, trace);
    }
    schemas.extend(own);
    schemas
}

/// Merges another schema into `schema`, including nested objects and lists.
fn join(schema: &mut Value, other: Value) {
    match (schema, other) {
        (Value::Object(schema), Value::Object(other)) => {
            for (name, value) in other {
                join(schema.entry(name).or_insert(Value::Null), value);
            }
        }
        (Value::Array(schema), Value::Array(other)) => schema.extend(other),
        (schema @ Value::Null, other) => *schema = other,
        (_, _) => {}
    }
}

fn without(schema: &mut Value, names: &[&str]) {
    if let Some(properties) = schema
        .pointer_mut("/properties")
        .and_then(Value::as_object_mut)
    {
        properties.retain(|name, _| !names.contains(&name.as_str()));
    }
    if let Some(required) = schema
        .pointer_mut("/required")
        .and_then(Value::as_array_mut)
    {
        required.retain(|name| !names.iter().any(|gone| name == gone));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The types for the pages are generated from a copy of this document, so that building the pages needs no node.
    #[test]
    fn the_pages_know_the_same_document() {
        let kept = concat!(env!("CARGO_MANIFEST_DIR"), "/../client/web/openapi.json");
        let mut made = serde_json::to_string_pretty(&document()).unwrap();
        made.push('\n');
        if std::env::var_os("UPDATE_GEN").is_some() {
            std::fs::write(kept, &made).unwrap();
        }
        let kept = std::fs::read_to_string(kept).unwrap();
        assert_eq!(made, kept, "run: UPDATE_GEN=1 cargo test -p node");
    }

    #[test]
    fn every_schema_that_is_named_is_there() {
        let document = document();
        let mut missing = Vec::new();
        let mut open = vec![&document];
        while let Some(value) = open.pop() {
            if let Some(name) = value.get("$ref").and_then(Value::as_str) {
                let pointer = name.trim_start_matches('#');
                missing.extend(document.pointer(pointer).is_none().then_some(name));
            }
            open.extend(value.as_object().into_iter().flat_map(Map::values));
            open.extend(value.as_array().into_iter().flatten());
        }
        assert_eq!(missing, Vec::<&str>::new());
    }

    #[test]
    fn every_name_in_a_route_is_explained() {
        for Route { path, .. } in routes() {
            for name in parts(path).filter(|_| path.starts_with("/v1/")) {
                assert_ne!(part(name), "", "{path}");
            }
        }
    }
}
