//! The districts that divide national delegates, as the statement and the results page print them.

use caucus::{NationalDelegates, with_commas};
use serde::Serialize;

use crate::decimal::SDE_DECIMALS;
use crate::summary::Summary;

/// A district with its own national delegates.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "PageDistrict"))]
pub struct District {
    /// Its id.
    pub id: String,
    /// How many delegates it has.
    pub seats: u64,
    /// The groups, the best first.
    pub lines: Vec<DistrictLine>,
}

/// One group in a district.
#[derive(Debug, Clone, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "PageDistrictLine"))]
pub struct DistrictLine {
    /// Its name.
    pub name: String,
    /// Its votes or state delegate equivalents, as they are printed.
    pub total: String,
    /// Its share in percent. Null for abstentions, and without a vote.
    pub share: Option<String>,
    /// Its delegates. Null while sheets that cannot be right decide them.
    pub delegates: Option<u64>,
}

impl District {
    /// Empty if the contest has no delegates by district, and where the summary has no ranking.
    pub fn all(summary: &Summary) -> Vec<Self> {
        let Some(rules) = summary.contest_rules() else {
            return Vec::new();
        };
        let national = summary.national_delegates();
        let decimals = rules.award().map_or(0, |_| SDE_DECIMALS);
        let mut allocations = national.iter().flat_map(NationalDelegates::allocations);
        let districts = rules.national_rule().map_or_default(|it| it.districts);
        let districts = districts.into_iter().filter_map(|(id, seats)| {
            let allocation = allocations.next();
            let ranking = (!id.is_statewide()).then(|| summary.district_ranking(&id))??;
            let lines = ranking.lines().iter().map(|line| DistrictLine {
                name: line.name.clone(),
                total: with_commas(&line.total.decimal(decimals)),
                share: ranking.share_of(&line.group),
                delegates: allocation.map(|it| it.seats_of(&line.group).get()),
            });
            Some(Self {
                id: id.to_string(),
                seats: seats.get(),
                lines: lines.collect(),
            })
        });
        districts.collect()
    }
}
