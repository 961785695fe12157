//! Ids, texts and types as the document writes them.

use std::borrow::Cow;

use super::EARLY;
use super::output::{OutputIdentifier, OutputString, OutputText};
use crate::place::PlaceId;

pub(super) const STATE_ID: &str = "gp-state";
pub(super) const PARTY_ID: &str = "party";

pub(super) fn identifier<'a>(kind: &'static str, value: &'a str) -> OutputIdentifier<'a> {
    OutputIdentifier {
        r#type: kind,
        other_type: None,
        value: Cow::Borrowed(value),
    }
}

pub(super) fn text<'a>(content: impl Into<Cow<'a, str>>) -> OutputText<'a> {
    let string = OutputString {
        content: content.into(),
        language: "en",
    };
    OutputText { text: [string] }
}

/// The id of a geopolitical unit (`GpUnit`). It is also valid in the standard's XML, because it begins with a letter.
pub(super) fn gp_id(place: PlaceId<'_>) -> String {
    match place.id {
        "" => STATE_ID.to_owned(),
        id => format!("gp-{}-{id}", place.level),
    }
}

pub(super) fn count_type(name: &str) -> (&'static str, Option<String>) {
    if name == EARLY {
        (EARLY, None)
    } else {
        ("other", Some(name.to_owned()))
    }
}
