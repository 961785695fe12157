//! A ranking's sentences in page documents.

use caucus::{ContestRules, Ranking};
use serde::Serialize;

use super::outcome::PageOutcome;
use crate::announcement::{Announcement, Sentence};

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
    outcome: Option<PageOutcome>,
    /// In a whole contest: the words for this stage of the night. Pages show them instead of `headline`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) announcement: Option<Announcement>,
}

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageNamedUnit"))]
struct NamedUnit {
    id: String,
    name: String,
}

impl Headline {
    pub(super) fn new(rules: &ContestRules, ranking: &Ranking) -> Self {
        let sentences = ranking.headline().into_iter().map(Sentence::from);
        let units = ranking.doubtful_units().iter().map(|unit| NamedUnit {
            id: unit.id.to_string(),
            name: unit.name.clone(),
        });
        Self {
            sentences: sentences.collect(),
            being_checked: units.collect(),
            outcome: PageOutcome::new(rules, ranking),
            announcement: None,
        }
    }
}
