//! The canvass: which units were checked against their signed paper sheets, and whether the others could change an
//! outcome. The canary is left out.
//!
//! The state of a unit's paper is public, like its standing. Reasons and margins follow [`Visibility`].

mod counts;
mod lead;

use std::collections::BTreeMap;

use caucus::{FindingCode, Roster, SheetRules, Standing, Unit, Worksheet};
use ledger::{Fault, PaperCheck, PaperState, Tables, UnitChange, UnitEvent, View};
use serde::{Deserialize, Serialize};

pub use self::counts::{PaperCounts, PaperStates};
pub use self::lead::{CanvassContest, DistrictOutlook, Lead};
use crate::names::{area_name, csv_name, csv_text};
use crate::{ElectionResult, Visibility};

/// The state of every unit's paper.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Canvass {
    /// The number of leaves that it comes from.
    pub tree_size: u64,
    /// Whether the outlook and the reasons include units that are not published.
    pub unreleased: bool,
    /// Whether a paper record decides the state of any unit.
    pub has_paper: bool,
    /// The counts of the whole election.
    pub counts: PaperCounts,
    /// The counts in sentences.
    pub summary: String,
    /// The outlook of the whole election. With contests it names no leader, and is decided if every contest is.
    #[serde(flatten)]
    pub lead: Lead,
    /// The outlook of each congressional district.
    pub districts: Vec<DistrictOutlook>,
    /// The outlook of each contest, in the order of the paper. Absent in an election without contests.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub contests: Vec<CanvassContest>,
    /// The counties, followed by the pools of satellites.
    pub counties: Vec<CanvassArea>,
    /// Every unit, ascending by id.
    pub units: Vec<CanvassUnit>,
}

/// A county, or a pool of satellites.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CanvassArea {
    /// Its id.
    pub id: String,
    /// Its name.
    pub name: String,
    /// The counts of its units.
    pub counts: PaperCounts,
}

/// One unit of the canvass.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CanvassUnit {
    /// Its id.
    pub unit: String,
    /// Its name.
    pub name: String,
    /// The id of its county or pool.
    pub area: String,
    /// The name of its county or pool.
    pub county: String,
    /// The state of its paper.
    #[serde(with = "state_serde")]
    #[cfg_attr(test, schemars(with = "String", extend("enum" = PaperState::ALL.map(PaperState::as_str))))]
    pub paper: PaperState,
    /// The leaf of the record that gives this state.
    pub entry: Option<u64>,
    /// Why reviewers overruled the paper or keep the unit under review, if the unit's figures may be shown.
    pub reason: Option<String>,
}

/// One unit's current report and the state of its paper.
struct UnitRecords<'r> {
    unit: &'r Unit,
    standing: Standing,
    sheet: Option<Worksheet>,
    paper: PaperCheck,
    is_shown: bool,
}

impl Canvass {
    /// The canvass of a whole election's result. `view` must be the one from which that was read.
    pub fn read<T: Tables>(view: &View<'_, T>, result: &ElectionResult) -> Result<Self, Fault> {
        let roster = &result.roster;
        let rules = &result.rules;
        let mut units = Vec::with_capacity(roster.unit_count());
        for (precinct, sheet) in result.precincts().zip(result.read_sheets(view)?) {
            units.push(UnitRecords {
                unit: precinct.unit,
                standing: precinct.standing,
                paper: view.paper_check(precinct.unit)?,
                is_shown: precinct.is_shown,
                sheet,
            });
        }
        let counts: PaperCounts = units.iter().map(|unit| unit.paper.state).collect();
        let (lead, districts, contests) = if let Some(contest) = result.only_contest() {
            let areas = lead::area_outlooks(view, contest, &units)?;
            (areas.statewide, areas.districts, Vec::new())
        } else {
            let (lead, contests) = lead::contest_outlooks(view, result, &units)?;
            (lead, Vec::new(), contests)
        };
        let mut rows = Vec::with_capacity(units.len());
        for unit in &units {
            rows.push(unit.to_row(view, roster, rules)?);
        }
        Ok(Self {
            tree_size: result.state.log_head.size.get(),
            unreleased: result.state.visibility == Visibility::Everything,
            has_paper: counts.has_paper(),
            counts,
            summary: counts.summary(),
            lead,
            districts,
            contests,
            counties: areas(roster, rules, &units),
            units: rows,
        })
    }

    /// The units as a table for spreadsheets, with a byte order mark. Names and reasons stay text there.
    pub fn to_csv(&self) -> std::io::Result<String> {
        let mut table = crate::csv_table();
        table.write_record(["county", "unit", "name", "paper", "entry", "reason"])?;
        for unit in &self.units {
            table.write_record([
                csv_name("County", &unit.county),
                csv_text(&unit.unit),
                csv_name("Precinct", &unit.name),
                unit.paper.to_string(),
                unit.entry.map_or_default(|it| it.to_string()),
                csv_text(unit.reason.as_deref().unwrap_or_default()),
            ])?;
        }
        table.flush()?;
        let text = String::from_utf8_lossy(table.get_ref());
        Ok(format!("\u{feff}{text}"))
    }
}

impl UnitRecords<'_> {
    fn to_row<T: Tables>(
        &self,
        view: &View<'_, T>,
        roster: &Roster,
        rules: &SheetRules,
    ) -> Result<CanvassUnit, Fault> {
        let unit = self.unit;
        Ok(CanvassUnit {
            unit: unit.id.to_string(),
            name: unit.name.clone(),
            area: roster.area_of(unit).to_owned(),
            county: area_name(roster, rules, unit).to_owned(),
            paper: self.paper.state,
            entry: self.paper.record_leaf.map(tlog::LeafIndex::get),
            reason: self.reason(view)?.filter(|_| self.is_shown),
        })
    }

    /// An unsigned sheet is `missing` like a lost one. Only the reviewers' reason tells them apart.
    fn reason<T: Tables>(&self, view: &View<'_, T>) -> Result<Option<String>, Fault> {
        let unit_view = (self.standing == Standing::UnderReview).then(|| view.unit(&self.unit.id));
        let unit_view = unit_view.transpose()?.flatten();
        let codes = unit_view.map_or_default(|it| it.review_codes);
        if !codes.contains(&FindingCode::HeldByReview) || self.paper.overruled_by.is_some() {
            return overrule_reason(view, &self.paper);
        }
        let mut trail = view.trail(&self.unit.id)?.into_iter();
        let is_hold = |change: &UnitChange| change.events.contains(&UnitEvent::HeldByReview);
        let hold = trail.rfind(|leaf| leaf.units.iter().any(is_hold));
        let reason = hold.map(|hold| view.reason_of(hold.leaf.index));
        Ok(reason.transpose()?.flatten().map(|it| it.to_string()))
    }
}

/// The reviewer's reason for overruling the paper. It may contain figures.
pub(crate) fn overrule_reason<T: Tables>(
    view: &View<'_, T>,
    paper: &PaperCheck,
) -> Result<Option<String>, Fault> {
    let reason = paper.overruled_by.map(|review| view.reason_of(review));
    Ok(reason.transpose()?.flatten().map(|it| it.to_string()))
}

fn areas(roster: &Roster, rules: &SheetRules, units: &[UnitRecords<'_>]) -> Vec<CanvassArea> {
    let mut areas = BTreeMap::new();
    for records in units {
        let unit = records.unit;
        let area = areas.entry((unit.kind.as_str(), roster.area_of(unit)));
        let area = area.or_insert_with(|| CanvassArea {
            id: roster.area_of(unit).to_owned(),
            name: area_name(roster, rules, unit).to_owned(),
            counts: PaperCounts::default(),
        });
        area.counts.add(records.paper.state);
    }
    areas.into_values().collect()
}

/// A state in JSON. The ledger does not depend on serde.
mod state_serde {
    use ledger::PaperState;
    use serde::de::Error as _;
    use serde::{Deserialize as _, Deserializer};

    pub(super) use crate::delegates::as_text as serialize;

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<PaperState, D::Error> {
        let word = String::deserialize(deserializer)?;
        PaperState::parse(&word).ok_or_else(|| D::Error::custom(format!("unknown state `{word}`")))
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn openapi_file_describes_the_canvass() {
        let schemas = xtask::openapi::response_schemas(|generator| {
            generator.subschema_for::<super::Canvass>();
        });
        xtask::openapi::compare_schemas(schemas).unwrap();
    }
}
