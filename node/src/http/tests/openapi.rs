//! This crate's part of the API description: the routes, the schemas of the `.proto` files, and those of its own
//! types. `xtask::openapi` explains how it is made.

use std::collections::BTreeSet;

use headquarters::readiness::Findings;
use headquarters::{
    CallQuestion, ChairList, ChairMessage, ChairRequest, DeskKey, Forget, NewSession, ScanRelease,
    SessionAct, Signable, Staff,
};
use serde_json::{Map, Value, json};
use xtask::openapi::{Schemas, compare, reference, request_schemas, response_schemas};

use super::description::{Description, Parameter, Schema, TEXT};
use super::descriptions;
use crate::figures::timeline::TimelineJson;
use crate::figures::unit::UnitRow;
use crate::front::claim::NoteJson;
use crate::front::policy::Disclosure;
use crate::headquarters::http::{acts, images, preview, sheets, sign_in};
use crate::http::{election, node_status, receipts, submit, units};

#[test]
fn openapi_file_describes_the_routes() {
    let comparison = compare(|document, schemas| {
        *document = document_without_schemas();
        schemas.extend(own_schemas());
        let used = used_schemas(document, schemas);
        schemas.retain(|name, _| used.contains(name));
    });
    comparison.unwrap();
}

#[test]
fn openapi_file_has_every_schema_that_it_names() {
    let document: Value = serde_json::from_str(crate::http::OPENAPI).unwrap();
    let schemas = document["components"]["schemas"].as_object().unwrap();
    let mut missing = used_schemas(&document, schemas);
    missing.retain(|name| !schemas.contains_key(name));
    assert_eq!(missing, BTreeSet::new());
}

fn document_without_schemas() -> Value {
    let mut paths: Map<String, Value> = descriptions::all()
        .map(|route| {
            (
                route.path.replace('*', ""),
                json!({ route.method: operation(&route) }),
            )
        })
        .collect();
    // Generated clients read a path's answer in one way, so the formats that are not JSON get paths of their own.
    for (format, summary) in [
        (
            "press",
            "The results as CSV for people: names, precincts, counties and the total",
        ),
        ("csv", "The results as CSV, one number in each row"),
        ("csv-wide", "The results as CSV, one unit in each row"),
    ] {
        let mut file = paths["/v1/exports/{format}"].clone();
        let operation = &mut file["get"];
        operation["operationId"] = format!("get_exports_{}", format.replace('-', "_")).into();
        operation["summary"] = summary.into();
        let parameters = operation["parameters"].as_array_mut().unwrap();
        parameters.retain(|parameter| parameter["in"] == "query");
        operation["responses"]["200"]["content"] =
            json!({ "text/csv": { "schema": schema(Schema::Text) } });
        paths.insert(format!("/v1/exports/{format}"), file);
    }
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Tally",
            "version": "1",
            "description": "Results and receipts of a caucus night. Every response can be verified: receipts and the log \
                against the election's fingerprint. The text of a signed note for headquarters has two lines, its \
                kind and one line of JSON in ASCII. `x-signed-notes` has the schema for each kind.",
        },
        "paths": paths,
        "x-signed-notes": signed_notes(),
        "components": {
            "schemas": {},
            "securitySchemes": {
                "session": { "type": "http", "scheme": "bearer", "description": "The session of a sign-in" },
                "chair": {
                    "type": "apiKey", "in": "header", "name": "authorization",
                    "description": "`Note`, a space, and the base64 of a `CallQuestion` that the chair has signed",
                },
                "registrar": {
                    "type": "apiKey", "in": "header", "name": "authorization",
                    "description": "`Note`, a space, and the base64 of a request to read that a registrar has signed",
                },
            },
        },
    })
}

/// The schema of each kind of signed note, by its first line.
fn signed_notes() -> Map<String, Value> {
    let signed = [
        (Staff::FIRST_LINE, "Staff"),
        (ChairList::FIRST_LINE, "ChairList"),
        (Forget::FIRST_LINE, "Forget"),
        (ScanRelease::FIRST_LINE, "ScanRelease"),
        (ChairRequest::FIRST_LINE, "ChairRequest"),
        (CallQuestion::FIRST_LINE, "CallQuestion"),
        (NewSession::FIRST_LINE, "NewSession"),
        (SessionAct::FIRST_LINE, "SessionAct"),
        (DeskKey::FIRST_LINE, "DeskKey"),
        (ChairMessage::FIRST_LINE, "SignedMessage"),
        (Findings::FIRST_LINE, "ReadinessFindings"),
    ];
    let signed =
        signed.map(|(first_line, name)| (first_line.trim_end().to_owned(), reference(name)));
    Map::from_iter(signed)
}

fn operation(route: &Description) -> Value {
    let in_path = route.path.split('/').filter_map(path_parameter);
    let in_path = in_path.map(|param| parameter("path", param));
    let local = route.policy.needs_current_state().then_some(Parameter {
        name: "local",
        schema: Schema::Flag,
        description: "true: a node that may be behind answers with what it has, instead of 503",
        is_required: false,
    });
    let in_query = route.query.iter().chain(&local);
    let in_query = in_query.map(|param| parameter("query", *param));
    // Without this header a receipt comes as a file, which a generated client would read as JSON.
    let is_receipt =
        |(_, _, body_schema): &(_, _, Schema)| matches!(body_schema, Schema::Named("Receipt"));
    let accept = route.responses.iter().any(is_receipt).then(|| {
        json!({
            "name": "accept", "in": "header", "schema": { "type": "string", "default": "application/json" },
            "description": "application/json for a receipt in JSON; without this header it is a .tlog-proof file",
        })
    });
    let mut operation = json!({
        "operationId": operation_id(route),
        "summary": route.summary,
        "parameters": in_path.chain(in_query).chain(accept).collect::<Value>(),
        "x-under-embargo": match route.policy.disclosure {
            Disclosure::NoFigures => "open",
            Disclosure::Released => "open, with published figures only",
            Disclosure::Files => "open, with published figures only; without `level 5`, for headquarters and readers",
            Disclosure::OneUnit => "for headquarters, readers and the unit's own keys; open once the unit is published",
            Disclosure::Figures => "for headquarters and readers",
        },
        "responses": { "default": {
            "description": "A sentence with the problem and what to do. After 408, 429 or 503, wait as `Retry-After` says",
            "content": { TEXT: { "schema": schema(Schema::Text) } },
        } },
    });
    for (media, body_schema) in &route.request_bodies {
        operation["requestBody"]["required"] = true.into();
        operation["requestBody"]["content"][media]["schema"] = schema(*body_schema);
    }
    for (status, media, body_schema) in &route.responses {
        let response = &mut operation["responses"][status.to_string()];
        response["content"][media]["schema"] = schema(*body_schema);
        response["description"] = match status {
            200 => route.summary,
            202 => "Recorded, but there is no receipt yet: request it by the leaf hash",
            _ => "Refused; the body says why",
        }
        .into();
    }
    assert!(
        operation["responses"].get("200").is_some(),
        "{}",
        route.path
    );
    if !route.security.is_empty() {
        let requirement =
            |scheme: Option<&str>| scheme.map_or_else(|| json!({}), |name| json!({ name: [] }));
        operation["security"] = route.security.iter().copied().map(requirement).collect();
    }
    operation
}

/// The name of the route's function in generated clients. It follows from the path, so it never changes.
fn operation_id(route: &Description) -> String {
    let path = route.path.replace("/v1", "").replace('{', "by/");
    let words = path.split(|character: char| !character.is_ascii_alphanumeric());
    let words = [route.method]
        .into_iter()
        .chain(words.filter(|word| !word.is_empty()));
    words.collect::<Vec<_>>().join("_")
}

fn path_parameter(segment: &'static str) -> Option<Parameter> {
    let name = segment.strip_prefix('{')?.trim_matches(['*', '}']);
    let (schema, description) = match name {
        "unit" => (Schema::Text, "The id of a unit in the roster"),
        "key" => (
            Schema::Pattern("^[0-9a-f]{64}$"),
            "The public half of a card's key, in hexadecimal digits",
        ),
        "handle" => (
            Schema::Text,
            "A leaf hash of 64 hexadecimal digits, or the code of a receipt",
        ),
        "hash" => (
            Schema::Pattern("^[0-9a-f]{64}$"),
            "The SHA-256 of a file in hexadecimal digits; a manifest has it in base64",
        ),
        "image" => (
            Schema::Pattern("^[0-9a-f]{64}$"),
            "The SHA-256 of an image, in hexadecimal digits",
        ),
        "at" => (Schema::Number, "The offset of this part, in bytes"),
        "version" => (Schema::Number, "The number of a manifest, from 1"),
        "format" => (
            Schema::Enum(&["press", "csv", "csv-wide", "json", "nist"]),
            "The format. Generated clients should use the paths for CSV, which name it",
        ),
        "path" => (
            Schema::Text,
            "The path of a tile, as in c2sp.org/tlog-tiles",
        ),
        _ => panic!("describe the parameter `{name}` here"),
    };
    Some(Parameter {
        name,
        schema,
        description,
        is_required: true,
    })
}

fn parameter(location: &str, parameter: Parameter) -> Value {
    json!({
        "name": parameter.name, "in": location, "required": parameter.is_required,
        "description": parameter.description, "schema": schema(parameter.schema),
    })
}

fn schema(body_schema: Schema) -> Value {
    match body_schema {
        Schema::Text => json!({ "type": "string" }),
        Schema::Bytes => json!({ "type": "string", "format": "binary" }),
        Schema::Flag => json!({ "type": "boolean" }),
        Schema::Number => json!({ "type": "integer", "minimum": 0 }),
        Schema::Pattern(pattern) => json!({ "type": "string", "pattern": pattern }),
        Schema::Enum(words) => json!({ "type": "string", "enum": words }),
        Schema::OpaqueJson => json!({ "type": "object" }),
        Schema::Named(name) => reference(name),
        Schema::List(name) => json!({ "type": "array", "items": reference(name) }),
        Schema::AnyOf(names) => {
            json!({ "anyOf": names.iter().copied().map(reference).collect::<Value>() })
        }
    }
}

fn own_schemas() -> Schemas {
    let mut messages: Schemas = serde_json::from_str(proto::JSON_SCHEMAS).unwrap();
    let mut schemas = response_schemas(|generator| {
        generator.subschema_for::<(
            election::ManifestVersion,
            node_status::NodeJson,
            TimelineJson,
        )>();
        generator.subschema_for::<(UnitRow, units::UnitJson, units::SheetJson, units::CardOwner)>();
        generator.subschema_for::<(
            receipts::CurrentReport,
            receipts::Pending,
            submit::NoteRefusal,
        )>();
        generator.subschema_for::<(
            acts::KeyChallenge,
            sign_in::KnownCard,
            images::UploadProgress,
        )>();
        generator.subschema_for::<(preview::Totals, sheets::SheetRow)>();
    });
    schemas.extend(request_schemas(|generator| {
        generator.subschema_for::<NoteJson>();
    }));
    // Fields with the types of messages are skipped above, because their schemas come from the `.proto` files.
    let trace = messages.remove("UnitTrace").unwrap();
    for (name, field) in trace["properties"].as_object().unwrap() {
        let is_required = trace["required"].as_array().unwrap().contains(&json!(name));
        add_field(&mut schemas["Unit"], name, field.clone(), is_required);
    }
    let changes = schema(Schema::List("Change"));
    add_field(&mut schemas["Timeline"], "changes", changes, true);
    add_field(
        &mut schemas["Unit"],
        "result",
        reference("UnitResult"),
        true,
    );
    add_field(
        &mut schemas["Standing"],
        "beside",
        schema(Schema::List("Beside")),
        true,
    );
    // The results over HTTP are shared by all callers, so values of a single response are in its headers.
    let results = &mut messages["ResultsSnapshot"];
    for name in ["confirmed_by_majority", "leader_heard_ms_ago"] {
        results["properties"].as_object_mut().unwrap().remove(name);
        results["required"]
            .as_array_mut()
            .unwrap()
            .retain(|required_name| required_name != name);
    }
    schemas.extend(messages);
    schemas
}

fn add_field(object: &mut Value, name: &str, field: Value, is_required: bool) {
    object["properties"][name] = field;
    if is_required {
        object["required"].as_array_mut().unwrap().push(name.into());
    }
}

/// The names of the schemas that the document refers to, also through other schemas.
fn used_schemas(document: &Value, schemas: &Schemas) -> BTreeSet<String> {
    let mut used = BTreeSet::new();
    let mut pending = vec![document];
    while let Some(value) = pending.pop() {
        let target = value.get("$ref").and_then(Value::as_str);
        if let Some((_, name)) = target.and_then(|target| target.rsplit_once('/'))
            && used.insert(name.to_owned())
        {
            pending.extend(schemas.get(name));
        }
        pending.extend(value.as_object().into_iter().flat_map(Map::values));
        pending.extend(value.as_array().into_iter().flatten());
    }
    used
}
