//! Reads a night with one or several contests on a sheet.
//!
//! ```text
//! contests.csv    contest, name, candidate, [seats], [needs], [delegates]   in the order of the paper
//! precincts.csv   county, precinct_id, precinct, [voters], [contests]
//! votes.csv       precinct_id, contest, candidate, votes
//! turnout.csv     precinct_id, contest, ballots, rejected      optional; `ballots` is the same in a precinct's rows
//! ```
//!
//! `needs` is such as `more than half of ballots`. `contests` has ids with spaces between them; if it is empty, the precinct has all.
//! A precinct without rows has not reported. Any other missing figure is 0.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::Path;

use caucus::{
    Cell, ColumnId, ContestId, ContestRules, County, CountyId, CountyWorth, DelegateRule,
    ElectionRules, GroupId, Method, RequiredShare, Roster, SheetId, TOKEN_MAX, Unit, UnitId,
    UnitKind, Worksheet,
};
use files::text;
use spreadsheet::past_results::{CountSnapshot, NightCount};
use spreadsheet::{FieldError, Row, Table, TableError, table_path};

/// Whether a folder contains files of this kind.
pub(crate) fn has_contests(folder: &Path) -> bool {
    table_path(folder, "contests").exists()
}

/// Reads a folder with contests. The count has one state.
pub(crate) fn read(folder: &Path) -> Result<NightCount, TableError> {
    let read_table = |name, columns: &[&str]| Table::read(&table_path(folder, name), columns);
    let contests = parse_contests(&read_table("contests", &["contest", "name", "candidate"])?)?;
    let precincts = read_table("precincts", &["county", "precinct_id", "precinct"])?;
    let (roster, sheets) = parse_roster(&precincts, &contests)?;
    let turnout = table_path(folder, "turnout").exists();
    let turnout = turnout
        .then(|| {
            read_table(
                "turnout",
                &["precinct_id", "contest", "ballots", "rejected"],
            )
        })
        .transpose()?;
    let rules = build_rules(&contests, &sheets, turnout.is_some())?;
    let mut figures = Figures {
        rules: &rules,
        roster: &roster,
        first_contest: contests.first().map(|it| it.id),
        units: BTreeMap::new(),
    };
    let votes = read_table("votes", &["precinct_id", "contest", "candidate", "votes"])?;
    votes.rows().try_for_each(|row| figures.add_votes(row))?;
    for row in turnout.iter().flat_map(Table::rows) {
        figures.add_turnout(row)?;
    }
    let snapshot = CountSnapshot {
        name: "votes".to_owned(),
        sheets: figures.into_sheets(),
        warnings: Vec::new(),
    };
    Ok(NightCount {
        rules,
        roster,
        snapshots: vec![snapshot],
        skipped_files: Vec::new(),
    })
}

struct ListedContest {
    id: ContestId,
    name: String,
    method: Method,
    delegation: Option<DelegateRule>,
    /// The candidates' names by their ids.
    groups: BTreeMap<String, String>,
}

fn parse_contests(table: &Table) -> Result<Vec<ListedContest>, TableError> {
    let mut contests: Vec<ListedContest> = Vec::new();
    for row in table.rows() {
        let id = row.parse("contest", ContestId::parse, FieldError::NotAContest)?;
        if contests.iter().all(|contest| contest.id != id) {
            let name = row.name("name")?;
            let groups = BTreeMap::new();
            let method = parse_method(row)?;
            contests.push(ListedContest {
                id,
                name,
                method,
                delegation: parse_delegation(row)?,
                groups,
            });
        }
        let candidate = row.name("candidate")?;
        for contest in contests.iter_mut().filter(|contest| contest.id == id) {
            if contest
                .groups
                .values()
                .any(|known_name| *known_name == candidate)
            {
                return Err(row.error("candidate", FieldError::DuplicateId(candidate)));
            }
            let max_length = TOKEN_MAX.saturating_sub(id.as_str().len() + 1);
            let group = new_id(&candidate, max_length, |id| contest.groups.contains_key(id));
            contest.groups.insert(group, candidate.clone());
        }
    }
    Ok(contests)
}

fn parse_method(row: Row<'_>) -> Result<Method, TableError> {
    let line_error =
        |what: &str| build_error(format!("line {} of the contests: {what}", row.line()));
    let seats = match row.text("seats") {
        "" => 1,
        _ => u8::try_from(row.count("seats")?).unwrap_or(u8::MAX),
    };
    let threshold = match row.text("needs") {
        "" => None,
        text => Some(
            RequiredShare::read(text)
                .ok_or_else(|| line_error("`needs` is not such as `2/3 of ballots`"))?,
        ),
    };
    Method::new(seats, seats, threshold).map_err(line_error)
}

fn parse_delegation(row: Row<'_>) -> Result<Option<DelegateRule>, TableError> {
    let text = Some(row.text("delegates")).filter(|it| !it.is_empty());
    let plain_number = text.and_then(text::without_exponent);
    let parsed = plain_number
        .as_deref()
        .or(text)
        .map(|it| DelegateRule::default().with_parsed_seats(it, &[]));
    parsed
        .transpose()
        .map_err(|what| build_error(format!("line {} of the contests: {what}", row.line())))
}

/// An id of at most `max_length` bytes for a name. It ends in a number if the name alone gives none that is free.
fn new_id(name: &str, max_length: usize, is_taken: impl Fn(&str) -> bool) -> String {
    let slug = text::words(name).join("-");
    let with_ending = |ending: String| -> String {
        let letters = slug.chars().filter(char::is_ascii);
        let letters = letters.take(max_length.saturating_sub(ending.len()));
        letters.chain(ending.chars()).collect()
    };
    let numbers = (2..=u16::MAX).map(|number| format!("_{number}"));
    let mut ids = std::iter::once(String::new())
        .chain(numbers)
        .map(with_ending);
    ids.find(|id| !id.is_empty() && !is_taken(id))
        .unwrap_or_default()
}

/// Each kind of sheet, by the places of its contests on the paper.
type SheetIds = BTreeMap<BTreeSet<usize>, SheetId>;

fn parse_roster(
    table: &Table,
    contests: &[ListedContest],
) -> Result<(Roster, SheetIds), TableError> {
    let indexes = table.rows().map(|row| contests_of(row, contests));
    let indexes: Vec<BTreeSet<usize>> = indexes.collect::<Result<_, _>>()?;
    let mut sheets = SheetIds::new();
    if indexes.iter().any(|indexes| indexes.len() < contests.len()) {
        for (indexes, number) in indexes.iter().collect::<BTreeSet<_>>().into_iter().zip(1..) {
            let id =
                SheetId::parse(&format!("s{number}")).map_err(|it| build_error(it.to_string()))?;
            sheets.insert(indexes.clone(), id);
        }
    }
    let mut counties: BTreeMap<String, CountyId> = BTreeMap::new();
    let mut units = BTreeMap::new();
    for (row, indexes) in table.rows().zip(&indexes) {
        let county = row.name("county")?;
        let is_taken = |id: &str| counties.values().any(|known_id| known_id.as_str() == id);
        let id = counties.get(&county).cloned();
        let id = id.or_else(|| CountyId::parse(&new_id(&county, TOKEN_MAX, is_taken)).ok());
        let id = row.parse("county", |_| id, FieldError::NotAName)?;
        counties.insert(county, id.clone());
        let unit = Unit {
            id: row.parse("precinct_id", UnitId::parse, FieldError::NotAnId)?,
            kind: UnitKind::Precinct {
                county: id,
                size: (!row.text("voters").is_empty())
                    .then(|| row.count("voters"))
                    .transpose()?,
                sheet: sheets.get(indexes).cloned(),
            },
            name: row.name("precinct")?,
        };
        if let Some(earlier) = units.insert(unit.id.clone(), unit) {
            return Err(row.error(
                "precinct_id",
                FieldError::DuplicateId(earlier.id.to_string()),
            ));
        }
    }
    let counties = counties.into_iter().map(|(name, id)| County {
        id,
        worth: CountyWorth::Votes,
        district: None,
        name,
    });
    let roster = Roster::new(counties, units.into_values()).map_err(build_error)?;
    Ok((roster, sheets))
}

fn contests_of(row: Row<'_>, contests: &[ListedContest]) -> Result<BTreeSet<usize>, TableError> {
    let contest_ids = row.text("contests");
    if contest_ids.is_empty() {
        return Ok((0..contests.len()).collect());
    }
    let index = |id: &str| {
        let index = contests.iter().position(|it| it.id.as_str() == id);
        index.ok_or_else(|| row.error("contests", FieldError::NotAContest(id.to_owned())))
    };
    contest_ids.split_whitespace().map(index).collect()
}

fn build_rules(
    contests: &[ListedContest],
    sheets: &SheetIds,
    has_turnout: bool,
) -> Result<ElectionRules, TableError> {
    let has_several = contests.len() > 1;
    let (turnout_lines, check) = if has_turnout {
        let keyword = if has_several { "each" } else { "room" };
        (
            format!("room ballots Ballots cast\n{keyword} rejected Blank or rejected\n"),
            "must votes + rejected = ballots\n",
        )
    } else {
        (String::new(), "")
    };
    let preamble = "precinct-tally/rules/v1\ntitle A night that was counted before\n";
    let mut text = format!("{preamble}{turnout_lines}column votes Votes\nresult votes\n{check}");
    for contest in contests {
        if has_several {
            let _ = writeln!(text, "contest {} {}", contest.id, contest.name);
        }
        text.push_str(&contest.method.to_string());
        text.extend(contest.delegation.iter().map(ToString::to_string));
        for (id, name) in &contest.groups {
            let _ = writeln!(text, "group {id} {name}");
        }
    }
    let by_id: BTreeMap<_, _> = sheets
        .iter()
        .map(|(sheet_contests, id)| (id, sheet_contests))
        .collect();
    for (id, sheet_contests) in by_id {
        let sheet_contests = sheet_contests
            .iter()
            .filter_map(|index| contests.get(*index));
        let sheet_contests: Vec<&str> = sheet_contests.map(|contest| contest.id.as_str()).collect();
        let _ = writeln!(text, "sheet {id} {}", sheet_contests.join(" "));
    }
    ElectionRules::parse(&text).map_err(|error| build_error(error.to_string()))
}

/// The cells that the files have given so far.
struct Figures<'a> {
    rules: &'a ElectionRules,
    roster: &'a Roster,
    /// Rules with only this contest do not have its id.
    first_contest: Option<ContestId>,
    units: BTreeMap<&'a UnitId, BTreeMap<Cell, u64>>,
}

impl<'a> Figures<'a> {
    fn add_votes(&mut self, row: Row<'_>) -> Result<(), TableError> {
        let (unit, part) = self.unit_and_contest(row)?;
        let candidate = row.name("candidate")?;
        let group = part.groups().iter().find(|group| group.name == candidate);
        let group = row.parse("candidate", |_| group, FieldError::UnknownGroup)?;
        match self.store_figure(row, (unit, part), "votes", Some(&group.id))? {
            Some(_) => Err(row.error("candidate", FieldError::GroupTwice(candidate))),
            None => Ok(()),
        }
    }

    fn add_turnout(&mut self, row: Row<'_>) -> Result<(), TableError> {
        let subject = self.unit_and_contest(row)?;
        if self.store_figure(row, subject, "rejected", None)?.is_some() {
            let contest = row.text("contest").to_owned();
            return Err(row.error("contest", FieldError::GroupTwice(contest)));
        }
        let row_value = row.count("ballots")?;
        match self.store_figure(row, subject, "ballots", None)? {
            Some(before) if before != row_value => {
                let row_value = row_value.to_string();
                let before = before.to_string();
                Err(row.error(
                    "ballots",
                    FieldError::AttendanceDiffers { row_value, before },
                ))
            }
            Some(_) | None => Ok(()),
        }
    }

    fn unit_and_contest(&self, row: Row<'_>) -> Result<(&'a UnitId, &'a ContestRules), TableError> {
        let unit = |id| self.roster.unit(&UnitId::parse(id).ok()?);
        let unit = row.parse("precinct_id", unit, FieldError::UnknownUnit)?;
        let sheet = self.rules.of_unit(unit);
        let part = |id| match ContestId::parse(id)? {
            id if sheet.has_contests() => sheet.contest_rules(id).map(AsRef::as_ref),
            id => (Some(id) == self.first_contest).then(|| sheet.first_contest()),
        };
        Ok((
            &unit.id,
            row.parse("contest", part, FieldError::NotOnSheet)?,
        ))
    }

    /// Stores the figure of a field in the column of the same name. Returns the cell's earlier figure.
    fn store_figure(
        &mut self,
        row: Row<'_>,
        (unit, part): (&'a UnitId, &ContestRules),
        field: &str,
        group: Option<&GroupId>,
    ) -> Result<Option<u64>, TableError> {
        let column = row.parse(field, |_| ColumnId::parse(field), FieldError::NotAnId)?;
        let group = group.cloned();
        let cell = part.cell_in_report(&Cell { column, group });
        let cells = self.units.entry(unit).or_default();
        Ok(cells.insert(cell, row.count(field)?))
    }

    fn into_sheets(mut self) -> BTreeMap<UnitId, Worksheet> {
        let sheets = self.roster.units().filter_map(|unit| {
            let stated_cells = self.units.remove(&unit.id)?;
            let zeros = self.rules.of_unit(unit).cells().map(|cell| (cell, 0));
            let sheet = Worksheet::new(zeros, Vec::new()).with(stated_cells);
            Some((unit.id.clone(), sheet))
        });
        sheets.collect()
    }
}

fn build_error(what: String) -> TableError {
    TableError::InvalidElection { what }
}
