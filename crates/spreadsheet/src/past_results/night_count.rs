//! Reads a night that was a simple count, from files that others have kept. Each snapshot of the count
//! is a file of votes, and possibly one of turnout.
//!
//! ```text
//! votes-<state>.csv     county, [precinct_id], precinct, [office], candidate, votes
//! turnout-<state>.csv   county, [precinct_id or precinct], attended or voters, [registered], [rejected]
//! ```
//!
//! The name of a snapshot contains its day, such as `20191020-1940`. The columns of the turnout files determine the
//! form of the sheet. If a snapshot has no attendance for a precinct, it is the number of votes and rejected ballots.

mod sums;
mod turnout;
mod votes;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use caucus::{
    Cell, County, CountyId, CountyWorth, ElectionRules, GroupId, Roster, SheetRules, TOKEN_MAX,
    Unit, UnitId, UnitKind, Worksheet,
};

use super::{paths_in, stem_of};
use crate::{FieldError, Table, TableError, is_table};
use votes::{ListedPrecinct, Turnout, VOTE_COLUMNS, VotesFile, name_key};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NightCount {
    pub rules: ElectionRules,
    /// Every precinct that is in any snapshot.
    pub roster: Roster,
    /// The snapshots, in the order of their days.
    pub snapshots: Vec<CountSnapshot>,
    /// Names of files from another vote on the same night, which were left out.
    pub skipped_files: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CountSnapshot {
    /// The name of its file of votes.
    pub name: String,
    /// The sheets by precinct. A missing precinct has not reported yet, or has disappeared.
    pub sheets: BTreeMap<UnitId, Worksheet>,
    /// The rows and files that were left out or could not be matched.
    pub warnings: Vec<String>,
}

/// One precinct in one snapshot, as read from the files.
struct PrecinctCount {
    votes: BTreeMap<GroupId, u64>,
    turnout: Turnout,
}

type PrecinctCounts = BTreeMap<UnitId, PrecinctCount>;

pub fn has_vote_files(folder: &Path) -> bool {
    snapshot_paths(folder, "votes-").is_ok_and(|files| !files.is_empty())
}

/// Whether a file of any name has the columns that mark a file of votes.
pub fn is_vote_file(file: &Path) -> bool {
    Table::read(file, &["candidate", "votes"]).is_ok()
}

impl NightCount {
    /// Reads the first vote of a folder.
    pub fn read(folder: &Path) -> Result<Self, TableError> {
        Self::from_files(folder, &snapshot_paths(folder, "votes-")?, None)
    }

    /// Reads the count of a file in `folder`: all snapshots if it is named as one, or else the file alone. `office`
    /// chooses among several contests in one file.
    pub fn of_file(folder: &Path, file: &Path, office: Option<&str>) -> Result<Self, TableError> {
        let mut snapshots = snapshot_paths(folder, "votes-")?;
        // The same snapshot may also be there in another format.
        let is_file = |snapshot: &Path| snapshot.file_name() == file.file_name();
        snapshots.retain(|snapshot| is_file(snapshot) || stem_of(snapshot) != stem_of(file));
        if snapshots.iter().any(|snapshot| is_file(snapshot)) {
            Self::from_files(folder, &snapshots, office)
        } else {
            Self::from_files(folder, &[file], office)
        }
    }

    fn from_files(
        folder: &Path,
        paths: &[impl AsRef<Path>],
        office: Option<&str>,
    ) -> Result<Self, TableError> {
        let paths = || paths.iter().map(AsRef::as_ref);
        let tables = paths().map(|path| Table::read(path, &VOTE_COLUMNS));
        let tables: Vec<Table> = tables.collect::<Result<_, _>>()?;
        let files = paths().zip(&tables);
        let vote_files = files.map(|(path, table)| VotesFile::read(path, table, office));
        let mut vote_files: Vec<VotesFile<'_>> = vote_files.collect::<Result<_, _>>()?;
        vote_files.iter_mut().for_each(sums::remove_sum_rows);
        let mut registry = NameRegistry {
            ids_repeat: vote_files.iter().any(VotesFile::repeats_ids),
            ..NameRegistry::default()
        };
        let turnouts = snapshot_paths(folder, "turnout-")?;
        let mut snapshots = Vec::new();
        let mut skipped_files = Vec::new();
        for mut votes in vote_files {
            if !registry.is_same_contest(&votes) {
                skipped_files.push(votes.name);
                continue;
            }
            match turnout_of(&votes.name, &turnouts) {
                Some(file) => turnout::add_turnout(file, &mut votes)?,
                None if turnouts.is_empty() => {}
                None => votes.warnings.push(format!(
                    "no file of turnout belongs to `{}`, so no turnout was checked; name the two files `votes-STATE` and \
                     `turnout-STATE`",
                    votes.name
                )),
            }
            snapshots.push((registry.parse_snapshot(&votes)?, votes));
        }
        if snapshots.is_empty() {
            let folder = folder.display().to_string();
            return Err(TableError::NoSnapshot { folder });
        }
        registry.into_count(snapshots, skipped_files)
    }
}

/// Counties, precincts and candidates as the files name them.
#[derive(Default)]
struct NameRegistry {
    counties: BTreeMap<CountyId, String>,
    precincts: BTreeMap<UnitId, (CountyId, String)>,
    groups: BTreeMap<GroupId, String>,
    /// Whether counties number their precincts anew, so that an id needs its county.
    ids_repeat: bool,
    /// The ids of names that cannot be ids themselves.
    short_ids: BTreeMap<String, String>,
}

impl NameRegistry {
    /// Whether a file belongs to the same contest as those before it: it shares a candidate with them.
    fn is_same_contest(&self, votes: &VotesFile<'_>) -> bool {
        let known_names: BTreeSet<String> =
            self.groups.values().map(|name| name_key(name)).collect();
        let mut candidates = votes.precincts.iter().flat_map(|it| it.votes.keys());
        known_names.is_empty() || candidates.any(|candidate| known_names.contains(candidate))
    }

    fn parse_snapshot(&mut self, file: &VotesFile<'_>) -> Result<PrecinctCounts, TableError> {
        let mut precincts = BTreeMap::new();
        for listed_precinct in &file.precincts {
            let mut votes = BTreeMap::new();
            for (candidate, (row, count)) in &listed_precinct.votes {
                let id = GroupId::parse(&self.make_id(candidate));
                let group = row.parse("candidate", |_| id, FieldError::NotAName)?;
                let name = row.name("candidate")?;
                self.groups.entry(group.clone()).or_insert(name);
                votes.insert(group, *count);
            }
            let unit = self.add_unit(listed_precinct)?;
            let turnout = listed_precinct.turnout.unwrap_or_default();
            let count = PrecinctCount { votes, turnout };
            if precincts.insert(unit.clone(), count).is_some() {
                let error = FieldError::DuplicateId(unit.to_string());
                return Err(listed_precinct.row.error("precinct", error));
            }
        }
        Ok(precincts)
    }

    fn add_unit(&mut self, listed_precinct: &ListedPrecinct<'_>) -> Result<UnitId, TableError> {
        let row = listed_precinct.row;
        let county = CountyId::parse(&self.make_id(&listed_precinct.county));
        let county = row.parse("county", |_| county, FieldError::NotAName)?;
        let id = match listed_precinct.id() {
            "" => format!("{}-{}", listed_precinct.county, listed_precinct.name),
            id if self.ids_repeat => format!("{}-{id}", listed_precinct.county),
            id => id.to_owned(),
        };
        let unit = UnitId::parse(&self.make_id(&id));
        let unit = row.parse("precinct_id", |_| unit, FieldError::NotAnId)?;
        let county_name = row.name("county")?;
        let name = row.name("precinct")?;
        self.counties.entry(county.clone()).or_insert(county_name);
        self.precincts.entry(unit.clone()).or_insert((county, name));
        Ok(unit)
    }

    /// The text itself if it can be an id. Otherwise its beginning, with a number that keeps it apart from others.
    fn make_id(&mut self, text: &str) -> String {
        if text.is_empty() || UnitId::parse(text).is_ok() {
            return text.to_owned();
        }
        let number = format!("_{}", self.short_ids.len().saturating_add(1));
        let id = self.short_ids.entry(text.to_owned()).or_insert_with(|| {
            let mut start: String = name_key(text).chars().filter(char::is_ascii).collect();
            start.truncate(TOKEN_MAX.saturating_sub(number.len()));
            start + &number
        });
        id.clone()
    }

    fn into_count(
        self,
        snapshots: Vec<(PrecinctCounts, VotesFile<'_>)>,
        skipped_files: Vec<String>,
    ) -> Result<NightCount, TableError> {
        let precincts = || snapshots.iter().flat_map(|(counts, _)| counts);
        let has_figure = |field: fn(&Turnout) -> Option<u64>| {
            precincts().any(|(_, precinct)| field(&precinct.turnout).is_some())
        };
        let registered_voters: BTreeMap<&UnitId, u64> = precincts()
            .filter_map(|(unit, precinct)| Some((unit, precinct.turnout.registered?)))
            .collect();
        let has_attended = has_figure(|it| it.attended);
        let has_rejected = has_figure(|it| it.rejected);
        let rules = build_rules(&self.groups, has_attended, has_rejected)?;
        let counties = self.counties.into_iter().map(|(id, name)| County {
            id,
            worth: CountyWorth::Votes,
            district: None,
            name,
        });
        let units = self.precincts.into_iter().map(|(id, (county, name))| {
            let kind = UnitKind::Precinct {
                county,
                size: registered_voters.get(&id).copied(),
                sheet: None,
            };
            Unit { id, kind, name }
        });
        let roster = Roster::new(counties, units).map_err(election_error)?;
        let sheet = |(unit, count): (UnitId, PrecinctCount)| (unit, count.sheet(&rules));
        let to_snapshot = |(counts, file): (PrecinctCounts, VotesFile<'_>)| CountSnapshot {
            name: file.name,
            warnings: file.warnings,
            sheets: counts.into_iter().map(sheet).collect(),
        };
        Ok(NightCount {
            snapshots: snapshots.into_iter().map(to_snapshot).collect(),
            rules,
            roster,
            skipped_files,
        })
    }
}

impl PrecinctCount {
    fn sheet(&self, rules: &SheetRules) -> Worksheet {
        let votes: u64 = self.votes.values().sum();
        let rejected_ballots = self.turnout.rejected.unwrap_or_default();
        let attendance = self.turnout.attended;
        let attendance = attendance.unwrap_or_else(|| votes.saturating_add(rejected_ballots));
        let number = |cell: &Cell| match (&cell.group, cell.column.as_str()) {
            (Some(group), _) => self.votes.get(group).copied().unwrap_or_default(),
            (None, "rejected") => rejected_ballots,
            (None, _) => attendance,
        };
        let cells = rules.cells().map(|cell| (cell.clone(), number(&cell)));
        Worksheet::new(cells, Vec::new())
    }
}

/// The rules of a night with these candidates. If attendance was counted, there must not be more votes than people. If
/// rejected ballots were also counted, votes and rejected ballots must add up to the attendance.
fn build_rules(
    groups: &BTreeMap<GroupId, String>,
    has_attended: bool,
    has_rejected: bool,
) -> Result<ElectionRules, TableError> {
    let (turnout_lines, checks) = match (has_attended, has_rejected) {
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
    let line = |(id, name): (&GroupId, &String)| format!("group {id} {name}\n");
    let groups: String = groups.iter().map(line).collect();
    let header = "precinct-tally/rules/v1\ntitle A night that was counted before\n";
    let text = format!("{header}{turnout_lines}column votes Votes\nresult votes\n{checks}{groups}");
    ElectionRules::parse(&text).map_err(|error| election_error(error.to_string()))
}

fn election_error(what: String) -> TableError {
    TableError::InvalidElection { what }
}

/// The tables whose names begin with `prefix`, in the order of their days.
fn snapshot_paths(folder: &Path, prefix: &str) -> Result<Vec<PathBuf>, TableError> {
    let mut paths = paths_in(folder)?;
    paths.retain(|path| stem_of(path).starts_with(prefix) && is_table(path));
    paths.sort_by_cached_key(|path| (day_of(&stem_of(path)), path.clone()));
    Ok(paths)
}

/// The day, and perhaps the time, in the name of a snapshot: `20191020-1940`.
fn day_of(name: &str) -> String {
    let parts = name.split('-');
    let digits = parts.filter(|part| part.len() >= 4 && part.bytes().all(|it| it.is_ascii_digit()));
    digits.collect::<Vec<_>>().join("-")
}

/// The turnout of the same snapshot. Failing that, the only one of the same day whose name does not contradict:
/// `votes-first-20200222` has `turnout-20200222`, but `votes-final` does not have `turnout-early`.
fn turnout_of<'a>(votes: &str, turnouts: &'a [PathBuf]) -> Option<&'a PathBuf> {
    let name_words =
        |name: &str| -> BTreeSet<String> { name.split('-').skip(1).map(str::to_owned).collect() };
    let votes_words = votes.starts_with("votes-").then(|| name_words(votes))?;
    let is_exact = |file: &&PathBuf| name_words(&stem_of(file)) == votes_words;
    let mut near_matches = turnouts.iter().filter(|file| {
        let name = stem_of(file);
        let other = name_words(&name);
        day_of(&name) == day_of(votes)
            && (other.is_subset(&votes_words) || votes_words.is_subset(&other))
    });
    let only_near_match = || near_matches.next().filter(|_| near_matches.count() == 0);
    turnouts.iter().find(is_exact).or_else(only_near_match)
}
