//! This crate's part of the API description. `xtask::openapi` explains how it is made.

use serde_json::json;
use xtask::openapi::{Schemas, compare_schemas, reference, request_schemas, response_schemas};

use crate::readiness::{Findings, Readiness};
use crate::{
    ActRefusal, CallQuestion, CallStatus, ChairList, ChairMessage, ChairRequest, ChairsOverview,
    CodeLookup, Desk, DeskKey, DeskRequest, Forget, ItemOfUnit, NewSession, Overview, ScanList,
    ScanRelease, SessionAct, SheetNotes, Staff,
};

/// The variants of `Matter`: the field, the derived name and the released name.
const CONTENT_VARIANTS: [(&str, &str, &str); 4] = [
    ("call", "MatterCall", "WantedCall"),
    ("listen", "MatterListen", "Listening"),
    ("photo", "MatterPhoto", "Photographs"),
    ("review", "MatterReview", "Reviewing"),
];

#[test]
fn openapi_file_describes_headquarters() {
    let mut schemas = request_schemas(|generator| {
        generator.subschema_for::<(DeskRequest, NewSession, SessionAct, DeskKey, ChairMessage)>();
        generator.subschema_for::<(
            Staff,
            ChairList,
            Forget,
            ScanRelease,
            ChairRequest,
            CallQuestion,
            Findings,
        )>();
    });
    let responses = response_schemas(|generator| {
        generator.subschema_for::<(
            Desk,
            ItemOfUnit,
            ChairsOverview,
            Overview,
            ScanList,
            SheetNotes,
        )>();
        generator.subschema_for::<crate::Photograph>();
        generator.subschema_for::<(CallStatus, CodeLookup, ActRefusal<'_>, Readiness)>();
    });
    for (name, schema) in responses {
        let request = schemas.insert(name.clone(), schema);
        assert!(
            request.is_none_or(|request| request == schemas[&name]),
            "`{name}` has two forms"
        );
    }
    matter_as_released(&mut schemas);
    compare_schemas(schemas).unwrap();
}

/// `Matter` was released as an object with one of four fields, each with a named schema.
fn matter_as_released(schemas: &mut Schemas) {
    let mut content_schema = json!({ "type": "object", "minProperties": 1, "maxProperties": 1 });
    content_schema["description"] = schemas["Matter"]["description"].take();
    assert_eq!(
        schemas["Matter"]["oneOf"].as_array().unwrap().len(),
        CONTENT_VARIANTS.len()
    );
    for (field, variant, name) in CONTENT_VARIANTS {
        let mut fields = schemas.remove(&format!("{variant}Fields")).unwrap();
        fields["description"] = schemas.remove(variant).unwrap()["description"].take();
        schemas.insert(name.into(), fields);
        content_schema["properties"][field] = reference(name);
    }
    schemas["Matter"] = content_schema;
}
