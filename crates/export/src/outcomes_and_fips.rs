//! What files say beside the figures of a publication: the outcomes, and the counties' FIPS codes.

use caucus::{CountyId, GroupId, Rules};
use ledger::{Fault, Tables, View};

use crate::announcement::Announcement;
use crate::map::Map;
use crate::night::Shown;
use crate::place::{Level, PlaceId};

/// The outcomes and the map of a [`Publication`](crate::Publication). The default has neither.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OutcomesAndFips {
    outcomes: Vec<Announcement>,
    map: Option<Map>,
}

impl OutcomesAndFips {
    /// Reads it from the same view as the publication. Under an embargo it has no outcome.
    pub fn read<T: Tables>(view: &View<'_, T>) -> Result<Self, Fault> {
        let roster = view.of_contest(None).shared_roster()?;
        Ok(Self {
            outcomes: Announcement::of_contests(view, Shown::Released)?,
            map: roster.and_then(|it| Map::of(&it).ok()),
        })
    }

    pub(crate) fn outcome(&self, rules: &Rules) -> Option<&Announcement> {
        let contest = rules.contest().map(|it| it.id);
        self.outcomes.iter().find(|it| it.contest == contest)
    }

    /// The cells of a table about the outcome: its words, the elected, whether it has passed, and whether it is final.
    pub(crate) fn outcome_cells(&self, rules: &Rules) -> [String; 4] {
        self.outcome(rules).map_or_else(Default::default, |it| {
            let passed = it.passed.map(|passed| passed.to_string());
            [
                it.text(),
                it.elected_names.join("; "),
                passed.unwrap_or_default(),
                it.is_final.to_string(),
            ]
        })
    }

    /// The ids that a contest's elected have in `rules`, if the certified outcome stands.
    pub(crate) fn certified_winners(&self, rules: &Rules, contest_rules: &Rules) -> Vec<GroupId> {
        let outcome = self.outcome(contest_rules);
        let ids = outcome.iter().flat_map(|it| &it.elected);
        let ids = ids.filter_map(|id| GroupId::parse(id).ok());
        ids.map(|id| {
            if rules.has_contests() {
                contest_rules.whole_group(&id)
            } else {
                id
            }
        })
        .collect()
    }

    pub(crate) fn fips(&self, place: PlaceId<'_>) -> Option<&'static str> {
        let county = CountyId::parse(place.id)
            .ok()
            .filter(|_| place.level == Level::County)?;
        self.map.as_ref()?.outline(&county)
    }
}
