//! Reads a document of any shape in one pass and collects its ids, its references and its `Other…` fields.
//!
//! The official schema names the classes that a reference may point to, but validators do not check them.
//! They also do not check whether the id exists, whether it is used twice, and whether a field that says
//! `other` is explained.

use std::borrow::Cow;
use std::collections::HashMap;
use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};

use super::check::is_xml_id;
use super::{Problem, ProblemKind};

#[derive(Default)]
pub(super) struct DocumentIndex<'a> {
    /// The class of each id; the last one if an id is repeated.
    pub(super) classes: HashMap<Cow<'a, str>, Cow<'a, str>>,
    /// Without those that were right when they were read. Every count has one, so they would be most of the memory.
    pub(super) references: Vec<Reference<'a>>,
    /// Wrong ids, repeated names, and objects whose `Other…` field does not match.
    pub(super) problems: Vec<Problem>,
}

pub(super) struct Reference<'a> {
    /// The class of the object that contains it.
    pub(super) class: Cow<'a, str>,
    pub(super) field: Cow<'a, str>,
    pub(super) target: Cow<'a, str>,
}

fn short_class(class: &str) -> &str {
    class.strip_prefix("ElectionResults.").unwrap_or(class)
}

/// No count has more fields, and counts are most of a file.
const USUAL_FIELDS: usize = 8;

/// The fields that an `Other…` field can explain.
const OTHER_FIELDS: [(&str, &str); 2] = [
    ("Type", "OtherType"),
    ("VoteVariation", "OtherVoteVariation"),
];

/// The classes to which a field of this name refers. `None` if it is not a reference.
pub(super) fn target_classes(field: &str) -> Option<&'static [&'static str]> {
    Some(match field {
        "ComposingGpUnitIds" | "GpUnitId" | "GpUnitIds" | "PartyScopeGpUnitIds" => {
            &["ReportingUnit", "ReportingDevice"]
        }
        "ElectionDistrictId" | "ElectionScopeId" => &["ReportingUnit"],
        "CandidateId" | "CandidateIds" => &["Candidate"],
        "ContestId" | "ContestIds" => &[
            "CandidateContest",
            "PartyContest",
            "BallotMeasureContest",
            "RetentionContest",
        ],
        "OrderedContestSelectionIds" => &[
            "CandidateSelection",
            "PartySelection",
            "BallotMeasureSelection",
        ],
        "EndorsementPartyIds" | "PartyId" | "PartyIds" | "PrimaryPartyIds" => {
            &["Party", "Coalition"]
        }
        "AuthorityIds"
        | "ElectionOfficialPersonIds"
        | "LeaderPersonIds"
        | "OfficeHolderPersonIds"
        | "PersonId" => &["Person"],
        "OfficeId" | "OfficeIds" => &["Office"],
        "HeaderId" => &["Header"],
        _ => return None,
    })
}

pub(super) fn index_document(bytes: &[u8]) -> Result<DocumentIndex<'_>, serde_json::Error> {
    let mut index = DocumentIndex::default();
    let mut document = serde_json::Deserializer::from_slice(bytes);
    ValueVisitor(&mut index).deserialize(&mut document)?;
    document.end()?;
    Ok(index)
}

/// The content of a value that the object around it needs.
enum ChildContent<'a> {
    Nothing,
    Text(Cow<'a, str>),
    Texts(Vec<Cow<'a, str>>),
}

struct ValueVisitor<'w, 'a>(&'w mut DocumentIndex<'a>);

impl<'a> DeserializeSeed<'a> for ValueVisitor<'_, 'a> {
    type Value = ChildContent<'a>;

    fn deserialize<D: Deserializer<'a>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'a> Visitor<'a> for ValueVisitor<'_, 'a> {
    type Value = ChildContent<'a>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any value")
    }

    fn visit_unit<E>(self) -> Result<ChildContent<'a>, E> {
        Ok(ChildContent::Nothing)
    }

    fn visit_bool<E>(self, _: bool) -> Result<ChildContent<'a>, E> {
        Ok(ChildContent::Nothing)
    }

    fn visit_u64<E>(self, _: u64) -> Result<ChildContent<'a>, E> {
        Ok(ChildContent::Nothing)
    }

    fn visit_i64<E>(self, _: i64) -> Result<ChildContent<'a>, E> {
        Ok(ChildContent::Nothing)
    }

    fn visit_f64<E>(self, _: f64) -> Result<ChildContent<'a>, E> {
        Ok(ChildContent::Nothing)
    }

    fn visit_borrowed_str<E>(self, text: &'a str) -> Result<ChildContent<'a>, E> {
        Ok(ChildContent::Text(Cow::Borrowed(text)))
    }

    fn visit_str<E>(self, text: &str) -> Result<ChildContent<'a>, E> {
        Ok(ChildContent::Text(Cow::Owned(text.to_owned())))
    }

    fn visit_seq<A: SeqAccess<'a>>(self, mut list: A) -> Result<ChildContent<'a>, A::Error> {
        let mut texts = Vec::new();
        while let Some(item) = list.next_element_seed(ValueVisitor(self.0))? {
            if let ChildContent::Text(text) = item {
                texts.push(text);
            }
        }
        Ok(ChildContent::Texts(texts))
    }

    fn visit_map<A: MapAccess<'a>>(self, mut map: A) -> Result<ChildContent<'a>, A::Error> {
        let mut fields: Vec<(Cow<'a, str>, ChildContent<'a>)> = Vec::with_capacity(USUAL_FIELDS);
        while let Some(ChildContent::Text(name)) = map.next_key_seed(ValueVisitor(self.0))? {
            let value = map.next_value_seed(ValueVisitor(self.0))?;
            if fields.iter().any(|(other, _)| *other == name) {
                let what = "is repeated in one object";
                let problem = Problem::new(ProblemKind::DoubleName, &name, what);
                self.0.problems.push(problem);
            }
            fields.push((name, value));
        }
        self.0.add_object(fields);
        Ok(ChildContent::Nothing)
    }
}

impl<'a> DocumentIndex<'a> {
    fn add_object(&mut self, fields: Vec<(Cow<'a, str>, ChildContent<'a>)>) {
        let text = |name: &str| {
            fields.iter().find_map(|(field, value)| match value {
                ChildContent::Text(text) if field == name => Some(text.clone()),
                ChildContent::Text(_) | ChildContent::Nothing | ChildContent::Texts(_) => None,
            })
        };
        let class = match text("@type").unwrap_or_default() {
            Cow::Borrowed(class) => Cow::Borrowed(short_class(class)),
            Cow::Owned(class) => Cow::Owned(short_class(&class).to_owned()),
        };
        for (field, other) in OTHER_FIELDS {
            let explanation = text(other);
            let is_explained = explanation.as_ref().is_some_and(|it| !it.trim().is_empty());
            let (kind, what) = match text(field).as_deref() {
                Some("other") if is_explained => continue,
                Some("other") => (
                    ProblemKind::OtherMissing,
                    "is missing, but its field says `other`",
                ),
                _ if explanation.is_none() => continue,
                _ => (
                    ProblemKind::OtherUnexpected,
                    "is present, but its field does not say `other`",
                ),
            };
            let place = format!("{class}.{other}");
            self.problems.push(Problem::new(kind, place, what));
        }
        if let Some(id) = text("@id") {
            self.add_id(id, class.clone());
        }
        for (field, value) in fields {
            let Some(allowed_classes) = target_classes(&field) else {
                continue;
            };
            let mut targets = match value {
                ChildContent::Nothing => Vec::new(),
                ChildContent::Text(text) => vec![text],
                ChildContent::Texts(texts) => texts,
            };
            let is_allowed = |class: &Cow<'_, str>| allowed_classes.contains(&class.as_ref());
            targets.retain(|target| !self.classes.get(target).is_some_and(is_allowed));
            self.references
                .extend(targets.into_iter().map(|target| Reference {
                    class: class.clone(),
                    field: field.clone(),
                    target,
                }));
        }
    }

    fn add_id(&mut self, id: Cow<'a, str>, class: Cow<'a, str>) {
        if !is_xml_id(&id) {
            let what = format!("`{id}` does not begin with a letter or has a forbidden character");
            self.problems
                .push(Problem::new(ProblemKind::BadId, &class, what));
        }
        if let Some(other) = self.classes.get(&id) {
            let what = format!("is the id of a {other} and of a {class}");
            self.problems
                .push(Problem::new(ProblemKind::DoubleId, &id, what));
        }
        self.classes.insert(id, class);
    }
}
