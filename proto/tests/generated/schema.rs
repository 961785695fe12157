//! Builds JSON Schemas for the messages that are shown as JSON. The descriptions are the comments of the `.proto`
//! files.

use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::{DescriptorProto, FieldDescriptorProto, FileDescriptorProto, FileDescriptorSet};
use serde_json::{Map, Value, json};

/// The field numbers of `message_type` in a file descriptor and of `field` in a message descriptor.
const MESSAGE_TAG: i32 = 4;
const FIELD_TAG: i32 = 2;

/// The schema of every message in `shown_names`, by name. `attributes` has the serde attributes of some fields.
pub(crate) fn for_messages(
    set: &FileDescriptorSet,
    shown_names: &[&str],
    attributes: &[(&str, &str)],
) -> Map<String, Value> {
    let mut schemas = Map::new();
    for file in &set.file {
        for (message_index, message) in (0..).zip(&file.message_type) {
            if shown_names.contains(&message.name()) {
                let schema = message_schema(file, message_index, message, attributes);
                schemas.insert(message.name().to_owned(), schema);
            }
        }
    }
    schemas
}

fn message_schema(
    file: &FileDescriptorProto,
    message_index: i32,
    message: &DescriptorProto,
    attributes: &[(&str, &str)],
) -> Value {
    let mut properties = Map::new();
    let mut required = Vec::new();
    for (field_index, field) in (0..).zip(&message.field) {
        let full = format!("{}.{}", message.name(), field.name());
        let attribute = attributes.iter().find(|(name, _)| *name == full);
        let attribute = attribute.map_or("", |(_, attribute)| *attribute);
        if attribute == "skip" {
            continue;
        }
        let renamed = attribute.strip_prefix("rename = \"");
        let name = renamed.map_or_else(|| field.name(), |name| name.trim_end_matches('"'));
        let mut schema = field_schema(message, field, attribute);
        let comment = comment(file, &[MESSAGE_TAG, message_index, FIELD_TAG, field_index]);
        if let (Some(comment), Some(schema)) = (comment, schema.as_object_mut()) {
            schema.insert("description".into(), comment.into());
        }
        properties.insert(name.to_owned(), schema);
        if !attribute.contains("skip_serializing_if") {
            required.push(name.to_owned());
        }
    }
    let mut schema = json!({ "type": "object", "properties": properties, "required": required });
    let comment = comment(file, &[MESSAGE_TAG, message_index]);
    if let (Some(comment), Some(schema)) = (comment, schema.as_object_mut()) {
        schema.insert("description".into(), comment.into());
    }
    schema
}

fn field_schema(message: &DescriptorProto, field: &FieldDescriptorProto, attribute: &str) -> Value {
    let item_schema = match field.r#type() {
        Type::Bool => json!({ "type": "boolean" }),
        Type::Bytes if attribute.contains("json::hex") => {
            json!({ "type": "string", "pattern": "^([0-9a-f]{64})?$" })
        }
        Type::String | Type::Bytes => json!({ "type": "string" }),
        Type::Message => {
            let name = field.type_name().rsplit('.').next().unwrap_or_default();
            let entry = message
                .nested_type
                .iter()
                .find(|nested| nested.name() == name);
            if let Some(value) = entry.and_then(|entry| entry.field.get(1)) {
                let values = field_schema(message, value, "");
                return json!({ "type": "object", "additionalProperties": values });
            }
            json!({ "$ref": format!("#/components/schemas/{name}") })
        }
        Type::Uint64 | Type::Uint32 => json!({ "type": "integer", "minimum": 0 }),
        // No message that is shown as JSON uses these types yet.
        Type::Double
        | Type::Float
        | Type::Int64
        | Type::Int32
        | Type::Fixed64
        | Type::Fixed32
        | Type::Group
        | Type::Enum
        | Type::Sfixed32
        | Type::Sfixed64
        | Type::Sint32
        | Type::Sint64 => json!({}),
    };
    if field.label() == Label::Repeated {
        json!({ "type": "array", "items": item_schema })
    } else {
        item_schema
    }
}

/// The comment above a message or a field.
fn comment(file: &FileDescriptorProto, path: &[i32]) -> Option<String> {
    let positions = file.source_code_info.as_ref()?.location.iter();
    let mut found = positions.filter(|position| position.path == path);
    let comment = found.next()?.leading_comments.as_deref()?;
    let lines: Vec<&str> = comment.lines().map(str::trim).collect();
    Some(lines.join(" ").trim().to_owned())
}
