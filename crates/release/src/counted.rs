//! Reads a night that was a simple count, from files that others have kept. The count went through several states. Each
//! state is a file of votes, and possibly one of turnout.
//!
//! ```text
//! votes-<state>.csv     county, precinct_id, precinct, candidate, votes
//! turnout-<state>.csv   county or precinct_id, attended or voters, [registered], [rejected]
//! ```
//!
//! The name of a state contains its day, such as `20191020-1940`. The columns of the turnout files determine the form
//! of the sheet. If a state has no attendance for a precinct, it is the number of votes and rejected ballots.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use caucus::{
    Cell, County, CountyId, CountyWorth, GroupId, Kind, Roster, Rules, Unit, UnitId, Worksheet,
};
use text::words;

use crate::error::{ReleaseError, Wrong};
use crate::series::paths_in;
use crate::table::{Row, Table};

/// The count of a night.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NightCount {
    /// The rules, derived from the files.
    pub rules: Rules,
    /// Every precinct that is in any state.
    pub roster: Roster,
    /// The states, in the order of their days.
    pub states: Vec<State>,
    /// Names of files from another vote on the same night, which were left out.
    pub others: Vec<String>,
}

/// The sheets of one state of the count.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct State {
    /// The name of its file of votes.
    pub name: String,
    /// The sheets by precinct. A missing precinct has not reported yet, or has disappeared.
    pub sheets: BTreeMap<UnitId, Worksheet>,
}

/// A precinct's row in a file of turnout.
#[derive(Debug, Clone, Copy, Default)]
struct Turnout {
    registered: Option<u64>,
    attended: Option<u64>,
    rejected: Option<u64>,
}

/// One precinct in one state, as read from the files.
#[derive(Debug, Default)]
struct Precinct {
    votes: BTreeMap<GroupId, u64>,
    turnout: Turnout,
}

/// One state, as read from the files.
struct CountFiles {
    name: String,
    precincts: BTreeMap<UnitId, Precinct>,
}

/// Whether a folder contains files of this kind.
pub fn is_counted(folder: &Path) -> bool {
    files(folder, "votes-").is_ok_and(|files| !files.is_empty())
}

impl NightCount {
    /// Reads the first vote of a folder.
    pub fn read(folder: &Path) -> Result<Self, ReleaseError> {
        let mut places = PlaceNames::default();
        let (mut states, mut others) = (Vec::new(), Vec::new());
        let turnouts = files(folder, "turnout-")?;
        for file in files(folder, "votes-")? {
            let votes = Table::read(&file, &VOTES)?;
            let name = name_of(&file);
            if !places.is_same_vote(&votes)? {
                others.push(name);
                continue;
            }
            let day = day_of(&name);
            let turnout = turnouts
                .iter()
                .find(|turnout| day_of(&name_of(turnout)) == day);
            let precincts = places.state(&votes, turnout.map(PathBuf::as_path))?;
            states.push(CountFiles { name, precincts });
        }
        if states.is_empty() {
            let folder = folder.display().to_string();
            return Err(ReleaseError::NoSnapshot { folder });
        }
        places.put_together(states, others)
    }
}

const VOTES: [&str; 5] = ["county", "precinct_id", "precinct", "candidate", "votes"];

/// Counties, precincts and candidates as the files name them.
#[derive(Default)]
struct PlaceNames {
    counties: BTreeMap<CountyId, String>,
    precincts: BTreeMap<UnitId, (CountyId, String)>,
    groups: BTreeMap<GroupId, String>,
}

impl PlaceNames {
    /// Whether a file belongs to the same vote as those before it: it shares a candidate with them.
    fn is_same_vote(&self, votes: &Table) -> Result<bool, ReleaseError> {
        let mut shares = self.groups.is_empty();
        for row in votes.rows() {
            shares |= self.groups.contains_key(&group(row)?);
        }
        Ok(shares)
    }

    fn state(
        &mut self,
        votes: &Table,
        turnout: Option<&Path>,
    ) -> Result<BTreeMap<UnitId, Precinct>, ReleaseError> {
        let mut precincts: BTreeMap<UnitId, Precinct> = BTreeMap::new();
        for row in votes.rows() {
            let unit = row.parse(
                "precinct_id",
                |text| UnitId::parse(text).ok(),
                Wrong::NotAnId,
            )?;
            let county = row.parse("county", county, Wrong::NotAName)?;
            let group = group(row)?;
            self.counties
                .entry(county.clone())
                .or_insert_with(|| row.text("county").to_owned());
            let named = || (county, row.text("precinct").to_owned());
            self.precincts.entry(unit.clone()).or_insert_with(named);
            self.groups
                .entry(group.clone())
                .or_insert_with(|| row.text("candidate").to_owned());
            let votes = &mut precincts.entry(unit).or_default().votes;
            if votes.insert(group, row.count("votes")?).is_some() {
                let twice = Wrong::GroupTwice(row.text("candidate").to_owned());
                return Err(row.wrong("candidate", twice));
            }
        }
        if let Some(file) = turnout {
            self.add_turnout(&Table::read(file, &["county"])?, &mut precincts)?;
        }
        Ok(precincts)
    }

    /// Adds a file of turnout. If it has one row for each county, the night's votes are by county too.
    fn add_turnout(
        &self,
        turnout: &Table,
        precincts: &mut BTreeMap<UnitId, Precinct>,
    ) -> Result<(), ReleaseError> {
        for row in turnout.rows() {
            let here = county(row.text("county"));
            let unit = match row.optional("precinct_id") {
                Some(id) => UnitId::parse(id).ok(),
                None => self
                    .precincts
                    .iter()
                    .find(|(_, (county, _))| here.as_ref() == Some(county))
                    .map(|(unit, _)| unit.clone()),
            };
            let Some(precinct) = unit.and_then(|unit| precincts.get_mut(&unit)) else {
                continue;
            };
            let number = |field: &str| match row.optional(field) {
                None | Some("") => Ok(None),
                Some(_) => row.count(field).map(Some),
            };
            precinct.turnout = Turnout {
                registered: number("registered")?,
                attended: number("attended")?.or(number("voters")?),
                rejected: number("rejected")?,
            };
        }
        Ok(())
    }

    fn put_together(
        self,
        states: Vec<CountFiles>,
        others: Vec<String>,
    ) -> Result<NightCount, ReleaseError> {
        let all = || states.iter().flat_map(|state| &state.precincts);
        let has = |field: fn(&Turnout) -> Option<u64>| {
            all().any(|(_, precinct)| field(&precinct.turnout).is_some())
        };
        let (attended, rejected) = (has(|it| it.attended), has(|it| it.rejected));
        let registered: BTreeMap<&UnitId, u64> = all()
            .filter_map(|(unit, precinct)| Some((unit, precinct.turnout.registered?)))
            .collect();
        let rules = rules(&self.groups, attended, rejected)?;
        let counties = self.counties.into_iter().map(|(id, name)| County {
            id,
            worth: CountyWorth::Votes,
            district: None,
            name,
        });
        let units = self.precincts.into_iter().map(|(id, (county, name))| {
            let size = registered.get(&id).copied();
            let kind = Kind::Precinct { county, size };
            Unit { id, kind, name }
        });
        let roster = Roster::new(counties, units).map_err(made)?;
        let sheets = |state: CountFiles| State {
            name: state.name,
            sheets: state
                .precincts
                .iter()
                .map(|(unit, precinct)| (unit.clone(), precinct.sheet(&rules)))
                .collect(),
        };
        Ok(NightCount {
            states: states.into_iter().map(sheets).collect(),
            rules,
            roster,
            others,
        })
    }
}

impl Precinct {
    fn sheet(&self, rules: &Rules) -> Worksheet {
        let votes: u64 = self.votes.values().sum();
        let Turnout {
            attended, rejected, ..
        } = self.turnout;
        let rejected = rejected.unwrap_or_default();
        let attended = attended.unwrap_or_else(|| votes.saturating_add(rejected));
        let number = |cell: &Cell| match (&cell.group, cell.column.as_str()) {
            (Some(group), _) => self.votes.get(group).copied().unwrap_or_default(),
            (None, "rejected") => rejected,
            (None, _) => attended,
        };
        let cells = rules.cells().map(|cell| {
            let number = number(&cell);
            (cell, number)
        });
        Worksheet::new(cells, Vec::new())
    }
}

/// The rules of a night with these candidates. If attendance was counted, there must not be more votes than people. If
/// rejected ballots were also counted, votes and rejected ballots must add up to the attendance.
fn rules(
    groups: &BTreeMap<GroupId, String>,
    attended: bool,
    rejected: bool,
) -> Result<Rules, ReleaseError> {
    let (room, checks) = match (attended, rejected) {
        (false, _) => ("", ""),
        (true, false) => (
            "room attended People who came\n",
            "must votes <= attended\nshould votes = attended\n",
        ),
        (true, true) => (
            "room attended Ballots in the box\nroom rejected Rejected ballots\n",
            "must votes + rejected = attended\n",
        ),
    };
    let groups = groups
        .iter()
        .map(|(id, name)| format!("group {id} {name}\n"));
    let groups: String = groups.collect();
    let head = "precinct-tally/rules/v1\ntitle A night that was counted before\n";
    let text = format!("{head}{room}column votes Votes\nresult votes\n{checks}{groups}");
    Rules::parse(&text).map_err(|error| made(error.to_string()))
}

fn made(what: String) -> ReleaseError {
    ReleaseError::NotMade { what }
}

fn county(name: &str) -> Option<CountyId> {
    CountyId::parse(&words(name).join("-")).ok()
}

fn group(row: Row<'_>) -> Result<GroupId, ReleaseError> {
    let id = |text: &str| GroupId::parse(&words(text).join("-")).ok();
    row.parse("candidate", id, Wrong::NotAName)
}

/// The CSV files whose names begin with `prefix`, in the order of their days.
fn files(folder: &Path, prefix: &str) -> Result<Vec<PathBuf>, ReleaseError> {
    let mut found = BTreeSet::new();
    for path in paths_in(folder)? {
        let name = name_of(&path);
        if name.starts_with(prefix) && path.extension().is_some_and(|ending| ending == "csv") {
            found.insert((day_of(&name), path));
        }
    }
    Ok(found.into_iter().map(|(_, path)| path).collect())
}

fn name_of(file: &Path) -> String {
    let name = file.file_stem().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

/// The day, and perhaps the time, in the name of a state: `20191020-1940`.
fn day_of(name: &str) -> String {
    let parts = name.split('-');
    let digits = parts.filter(|part| part.len() >= 4 && part.bytes().all(|it| it.is_ascii_digit()));
    digits.collect::<Vec<_>>().join("-")
}
