//! Keeps `client/web/openapi.json` equal to the types that it describes. Nodes serve that file, and the pages' types
//! are made from it.
//!
//! Types derive `JsonSchema` only in tests, so the programs do not compile `schemars`. One test in each crate with such
//! types compares its schemas with the file; with `UPDATE_GEN=1` it writes them. `node` also writes the routes.

use std::fs::OpenOptions;
use std::io::{Seek as _, Write as _};

use anyhow::{Context, ensure};
use heck::ToUpperCamelCase as _;
use schemars::SchemaGenerator;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value, json};

const OPENAPI_FILE: &str = "client/web/openapi.json";
const SCHEMAS_PATH: &str = "/components/schemas";

pub type Schemas = Map<String, Value>;

/// The schemas of the types that `add` names and of all types in them, as nodes write them.
pub fn response_schemas(add: impl FnOnce(&mut SchemaGenerator)) -> Schemas {
    generate(SchemaSettings::draft2020_12().for_serialize(), add)
}

/// The same as nodes read them: a field with a default may be missing.
pub fn request_schemas(add: impl FnOnce(&mut SchemaGenerator)) -> Schemas {
    generate(SchemaSettings::draft2020_12().for_deserialize(), add)
}

fn generate(mut settings: SchemaSettings, add: impl FnOnce(&mut SchemaGenerator)) -> Schemas {
    settings.definitions_path = SCHEMAS_PATH.into();
    let mut generator = settings.into_generator();
    add(&mut generator);
    let mut schemas = generator.take_definitions(true);
    let mut variants = Schemas::new();
    for (name, schema) in &mut schemas {
        strip_rust_links(schema);
        name_variants(name, schema, &mut variants);
    }
    schemas.extend(variants);
    schemas
}

pub fn reference(name: &str) -> Value {
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

/// Writes an enum as generators of clients read it best. Its plain variants become one `enum`. Each other variant gets
/// a schema in `named_schemas`, such as `ActNext`, and so do its fields: `ActNextFields`.
fn name_variants(name: &str, schema: &mut Value, named_schemas: &mut Schemas) {
    let Some(schema) = schema.as_object_mut() else {
        return;
    };
    let Some(Value::Array(variants)) = schema.remove("oneOf") else {
        return;
    };
    let (unit_variants, mut variants): (Vec<_>, Vec<_>) = variants
        .into_iter()
        .partition(|variant| variant.get("const").is_some());
    let mut extract = |name: String, schema: &mut Value| {
        let schema = std::mem::replace(schema, reference(&name));
        named_schemas.insert(name, schema);
    };
    for variant in &mut variants {
        let key = as_text(variant.pointer("/required/0")).to_owned();
        let name = format!("{name}{}", key.to_upper_camel_case());
        let fields = variant.pointer_mut(&format!("/properties/{key}"));
        if let Some(fields) = fields.filter(|fields| fields.get("properties").is_some()) {
            extract(format!("{name}Fields"), fields);
        }
        extract(name, variant);
    }
    if !unit_variants.is_empty() {
        let values: Vec<_> = unit_variants
            .iter()
            .map(|variant| variant.get("const"))
            .collect();
        let meanings = unit_variants.iter().map(|variant| {
            let meaning = as_text(variant.get("description"));
            let variant = as_text(variant.get("const"));
            format!("\n- `{variant}`: {meaning}")
        });
        let description =
            as_text(schema.get("description")).to_owned() + &meanings.collect::<String>();
        let merged = json!({ "type": "string", "enum": values, "description": description });
        variants.insert(0, merged);
    }
    match variants.as_slice() {
        [Value::Object(only)] if !unit_variants.is_empty() => schema.extend(only.clone()),
        _ => drop(schema.insert("oneOf".into(), variants.into())),
    }
}

fn as_text(value: Option<&Value>) -> &str {
    value.and_then(Value::as_str).unwrap_or_default()
}

/// Takes Rust out of doc comments: a link, ``[`Name`](crate::Name)``, becomes its name, and `None` becomes `null`.
fn strip_rust_links(value: &mut Value) {
    match value {
        Value::String(comment) => {
            while let Some((before, rest)) = comment.split_once("](crate::")
                && let Some(((before, name), (_, after))) =
                    before.rsplit_once('[').zip(rest.split_once(')'))
            {
                *comment = format!("{before}{name}{after}");
            }
            *comment = comment
                .replace("`None`", "`null`")
                .replace(". None ", ". Null ");
        }
        Value::Array(list) => list.iter_mut().for_each(strip_rust_links),
        Value::Object(object) => object.values_mut().for_each(strip_rust_links),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

pub fn compare_schemas(schemas: Schemas) -> anyhow::Result<()> {
    compare(|_, all| all.extend(schemas))
}

/// Checks that `change` would change nothing. It gets the document without its schemas, and the schemas.
pub fn compare(change: impl FnOnce(&mut Value, &mut Schemas)) -> anyhow::Result<()> {
    let is_update = std::env::var_os("UPDATE_GEN").is_some();
    let file = OpenOptions::new()
        .read(true)
        .write(is_update)
        .open(crate::root().join(OPENAPI_FILE));
    let mut file = file.with_context(|| format!("open `{OPENAPI_FILE}`"))?;
    // The tests of several crates run at the same time.
    file.lock()?;
    let current = std::io::read_to_string(&file)?;
    let mut document: Value = serde_json::from_str(&current)?;
    let schemas = document.pointer_mut(SCHEMAS_PATH).context("no schemas")?;
    let mut schemas = serde_json::from_value(schemas.take())?;
    change(&mut document, &mut schemas);
    *document.pointer_mut(SCHEMAS_PATH).context("no schemas")? = schemas.into();
    let expected = format!("{document:#}\n");
    if is_update {
        file.set_len(0)?;
        file.rewind()?;
        return Ok(file.write_all(expected.as_bytes())?);
    }
    ensure!(
        expected == current,
        "`{OPENAPI_FILE}` is out of date: run `UPDATE_GEN=1 cargo nextest run openapi_`"
    );
    Ok(())
}
