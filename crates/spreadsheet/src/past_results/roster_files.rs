//! `precincts.csv` and `counties.csv`: the roster, and how a release names its units.

use std::collections::BTreeMap;
use std::path::Path;

use crate::{FieldError, Row, SkippedLines, Table, TableError, table_path};
use caucus::{
    County, CountyId, CountyWorth, DistrictId, MAX_DELEGATES, PoolId, Roster, SheetRules, Unit,
    UnitId, UnitKind, parse_name,
};

use crate::past_results::batch_time::BatchTime;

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
    /// The skipped lines above the headers of the two files.
    pub skipped_lines: Vec<SkippedLines>,
}

/// How a release names a unit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct UnitLabel {
    pub(crate) unit: UnitId,
    /// The county or, for a satellite, the pool, as the release names it.
    pub(crate) county: String,
    pub(crate) code: String,
    /// When the batch that first showed the unit was published.
    pub(crate) first_published_at: BatchTime,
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
                first_published_at: row.parse(
                    "published_batch_utc",
                    BatchTime::parse,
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
        let skipped = [&county_table, &table].into_iter();
        Ok(Self {
            roster,
            labels,
            skipped_lines: skipped.filter_map(|table| table.skipped.clone()).collect(),
        })
    }

    /// Finds a unit by its id in the party's feed. Programs without whole numbers write 11 as 11.0.
    pub(crate) fn label(&self, precinct_id: &str) -> Option<&UnitLabel> {
        let exact = self.labels.get(precinct_id);
        exact.or_else(|| self.labels.get(precinct_id.strip_suffix(".0")?))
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
    let kind = match row.text("kind") {
        "precinct" => parse_precinct(row, counties)?,
        "satellite_in_state" => {
            let field = "congressional_district";
            parse_satellite(row, rules, field, &format!("CD{}", row.text(field)))?
        }
        "satellite_out_of_state" => parse_satellite(row, rules, "kind", "OOS")?,
        other => return Err(row.error("kind", FieldError::UnknownKind(other.to_owned()))),
    };
    Ok(Unit {
        id: unit_id(row, &kind)?,
        kind,
        name: row.parse("name", parse_name, FieldError::NotAName)?,
    })
}

fn parse_precinct(
    row: Row<'_>,
    counties: &BTreeMap<CountyId, County>,
) -> Result<UnitKind, TableError> {
    let county = row.parse("county_fips", CountyId::parse, FieldError::NotAnId)?;
    if !counties.contains_key(&county) {
        return Err(row.error("county_fips", FieldError::UnknownPlace(county.to_string())));
    }
    let size = Some(row.delegates("delegates", 1..=MAX_DELEGATES)?.get());
    Ok(UnitKind::Precinct {
        county,
        size,
        sheet: None,
    })
}

fn parse_satellite(
    row: Row<'_>,
    rules: &SheetRules,
    field: &str,
    pool: &str,
) -> Result<UnitKind, TableError> {
    let unknown = || row.error(field, FieldError::UnknownPlace(pool.to_owned()));
    let pool = PoolId::parse(pool).map_err(|_| unknown())?;
    rules.pool(&pool).ok_or_else(unknown)?;
    Ok(UnitKind::Satellite { pool })
}

/// `<county>-<code>` for a precinct, `sat-<id>` for a satellite. Characters that an id cannot contain
/// become `-`.
fn unit_id(row: Row<'_>, kind: &UnitKind) -> Result<UnitId, TableError> {
    let (field, text) = match kind {
        UnitKind::Precinct { county, .. } => ("code", format!("{county}-{}", row.text("code"))),
        UnitKind::Satellite { .. } => ("precinct_id", format!("sat-{}", row.text("precinct_id"))),
    };
    let sanitise = |character: char| match character {
        'a'..='z' | 'A'..='Z' | '0'..='9' | '.' | '_' | '-' => character,
        _ => '-',
    };
    let text: String = text.chars().map(sanitise).collect();
    UnitId::parse(&text).map_err(|_| row.error(field, FieldError::NotAnId(text)))
}

/// A county's district. The field is empty in a contest without districts.
fn parse_district(row: Row<'_>) -> Result<Option<DistrictId>, TableError> {
    let field = "congressional_district";
    if row.text(field).is_empty() {
        return Ok(None);
    }
    row.parse(field, DistrictId::parse, FieldError::NotAnId)
        .map(Some)
}
