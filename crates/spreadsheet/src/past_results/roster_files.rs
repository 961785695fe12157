//! `precincts.csv` and `counties.csv`: the roster, and how a release names its units.

use std::collections::BTreeMap;
use std::path::Path;

use caucus::{
    County, CountyId, CountyWorth, DistrictId, MAX_DELEGATES, PoolId, Roster, SheetRules, Unit,
    UnitId, UnitKind, parse_name,
};

use super::published::parse_batch_time;
use crate::{FieldError, Row, Table, TableError, table_path};

const UNIT_COLUMNS: [&str; 9] = [
    "precinct_id",
    "county",
    "county_fips",
    "congressional_district",
    "kind",
    "code",
    "name",
    "delegates",
    "published_batch_utc",
];
const COUNTY_COLUMNS: [&str; 5] = [
    "county",
    "county_fips",
    "congressional_district",
    "county_convention_delegates",
    "state_delegates",
];

/// The units of a contest, and how its releases name them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RosterFiles {
    pub roster: Roster,
    /// The units by their ids in the party's feed.
    labels: BTreeMap<String, UnitLabel>,
    /// The warnings about skipped lines above the headers of the two files.
    pub skipped_lines: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct UnitLabel {
    pub(crate) unit: UnitId,
    /// The county or, for a satellite, the pool, as the release names it.
    pub(crate) county: String,
    pub(crate) code: String,
    /// When the batch that first showed the unit was published.
    pub(crate) first_published_ms: u64,
}

impl RosterFiles {
    /// Reads `precincts.csv` and `counties.csv` from a folder. The pools of satellites come from `rules`.
    pub fn read(dir: &Path, rules: &SheetRules) -> Result<Self, TableError> {
        let county_table = Table::read(&table_path(dir, "counties"), &COUNTY_COLUMNS)?;
        let counties = parse_counties(&county_table)?;
        let table = Table::read(&table_path(dir, "precincts"), &UNIT_COLUMNS)?;
        let mut units = BTreeMap::new();
        let mut labels = BTreeMap::new();
        for row in table.rows() {
            let unit = parse_unit(row, rules, &counties)?;
            let feed_id = row.text("precinct_id").to_owned();
            let label = UnitLabel {
                unit: unit.id.clone(),
                county: row.text("county").to_owned(),
                code: row.text("code").to_owned(),
                first_published_ms: row.parse(
                    "published_batch_utc",
                    parse_batch_time,
                    FieldError::NotATimestamp,
                )?,
            };
            if labels.insert(feed_id.clone(), label).is_some() {
                return Err(row.error("precinct_id", FieldError::DuplicateId(feed_id)));
            }
            let id = unit.id.clone();
            if units.insert(id.clone(), unit).is_some() {
                return Err(row.error("code", FieldError::DuplicateId(id.to_string())));
            }
        }
        let roster = Roster::new(counties.into_values(), units.into_values());
        // The county of every unit was looked up above, so the only remaining error is an empty table.
        let roster = roster.map_err(|what| TableError::Unreadable {
            path: dir.join("precincts.csv").display().to_string(),
            source: std::io::Error::other(what),
        })?;
        let skipped_lines = [&county_table, &table].map(|it| it.skipped_lines.clone());
        Ok(Self {
            roster,
            labels,
            skipped_lines: skipped_lines.into_iter().flatten().collect(),
        })
    }

    /// Finds a unit by its id in the party's feed. Programs without whole numbers write 11 as 11.0.
    pub(crate) fn label(&self, precinct_id: &str) -> Option<&UnitLabel> {
        let exact_match = self.labels.get(precinct_id);
        exact_match.or_else(|| self.labels.get(precinct_id.strip_suffix(".0")?))
    }
}

fn parse_counties(table: &Table) -> Result<BTreeMap<CountyId, County>, TableError> {
    let mut counties = BTreeMap::new();
    for row in table.rows() {
        let county = County {
            id: row.parse("county_fips", CountyId::parse, FieldError::NotAnId)?,
            worth: CountyWorth::Delegates {
                convention: row.delegates("county_convention_delegates", 1..)?,
                state: row.delegates("state_delegates", 0..)?,
            },
            district: parse_district(row)?,
            name: row.parse("county", parse_name, FieldError::NotAName)?,
        };
        let id = county.id.clone();
        if counties.insert(id.clone(), county).is_some() {
            return Err(row.error("county_fips", FieldError::DuplicateId(id.to_string())));
        }
    }
    Ok(counties)
}

fn parse_unit(
    row: Row<'_>,
    rules: &SheetRules,
    counties: &BTreeMap<CountyId, County>,
) -> Result<Unit, TableError> {
    let satellite = |field: &str, pool: &str| {
        let id = PoolId::parse(pool).ok();
        let known_id = id.filter(|id| rules.pool(id).is_some());
        let kind = known_id.map(|pool| UnitKind::Satellite { pool });
        kind.ok_or_else(|| row.error(field, FieldError::UnknownPlace(pool.to_owned())))
    };
    let kind = match row.text("kind") {
        "precinct" => {
            let county = row.parse("county_fips", CountyId::parse, FieldError::NotAnId)?;
            if !counties.contains_key(&county) {
                return Err(row.error("county_fips", FieldError::UnknownPlace(county.to_string())));
            }
            UnitKind::Precinct {
                county,
                size: Some(row.delegates("delegates", 1..=MAX_DELEGATES)?.get()),
                sheet: None,
            }
        }
        "satellite_in_state" => {
            let field = "congressional_district";
            satellite(field, &format!("CD{}", row.text(field)))?
        }
        "satellite_out_of_state" => satellite("kind", "OOS")?,
        other => return Err(row.error("kind", FieldError::UnknownKind(other.to_owned()))),
    };
    Ok(Unit {
        id: unit_id(row, &kind)?,
        kind,
        name: row.parse("name", parse_name, FieldError::NotAName)?,
    })
}

/// `<county>-<code>` for a precinct, `sat-<id>` for a satellite. Characters that an id cannot contain
/// become `-`.
fn unit_id(row: Row<'_>, kind: &UnitKind) -> Result<UnitId, TableError> {
    let (field, text) = match kind {
        UnitKind::Precinct { county, .. } => ("code", format!("{county}-{}", row.text("code"))),
        UnitKind::Satellite { .. } => ("precinct_id", format!("sat-{}", row.text("precinct_id"))),
    };
    let is_other = |it: char| !it.is_ascii_alphanumeric() && !"._-".contains(it);
    let text = text.replace(is_other, "-");
    UnitId::parse(&text).map_err(|_| row.error(field, FieldError::NotAnId(text)))
}

/// A county's district. The field is empty in a contest without districts.
fn parse_district(row: Row<'_>) -> Result<Option<DistrictId>, TableError> {
    let field = "congressional_district";
    let parse = || row.parse(field, DistrictId::parse, FieldError::NotAnId);
    (!row.text(field).is_empty()).then(parse).transpose()
}
