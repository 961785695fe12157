//! A ranking's sentences in page documents.

use caucus::{Ranking, Rules};
use serde::Serialize;

use super::outcome::Outcome;

/// Who leads in an area.
#[derive(Debug, Clone, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct Headline {
    /// Who leads, in sentences. Empty while nothing is published.
    #[serde(rename = "headline")]
    sentences: Vec<Sentence>,
    /// The precincts under review whose figures cannot be right, if the seats differ without them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    being_checked: Vec<NamedUnit>,
    /// In a whole contest with several seats or a threshold: who has them.
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<Outcome>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageSentence"))]
struct Sentence {
    /// Which sentence it is, for translations. More kinds may come.
    kind: &'static str,
    /// The ids of the groups that it names, in its order.
    groups: Vec<String>,
    /// Its number as it is printed; empty if it has none.
    number: String,
    /// In a sentence about a threshold: the base, the percentage and the votes needed, as they are printed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    further: Vec<String>,
    /// In English, without the last full stop.
    text: String,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageNamedUnit"))]
struct NamedUnit {
    id: String,
    name: String,
}

impl Headline {
    pub(super) fn of(part: &Rules, ranking: &Ranking) -> Self {
        let sentences = ranking.headline().into_iter().map(|it| Sentence {
            kind: it.kind,
            groups: it.groups.iter().map(ToString::to_string).collect(),
            text: it.to_string(),
            number: it.number,
            further: it.further,
        });
        let units = ranking.being_checked().iter().map(|unit| NamedUnit {
            id: unit.id.to_string(),
            name: unit.name.clone(),
        });
        Self {
            sentences: sentences.collect(),
            being_checked: units.collect(),
            outcome: Outcome::of(part, ranking),
        }
    }
}
