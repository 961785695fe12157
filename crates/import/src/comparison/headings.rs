//! Recognises the names that people give to candidates and columns: `Warren 1st`, `Final: Joe Biden`, `Attendance`.

use std::collections::BTreeMap;
use std::path::Path;

use crate::election::{ColumnChoice, ColumnKind, Columns};
use caucus::{Cell, Column, ColumnId, ContestId, ElectionRules, Group, GroupId, SheetRules};
use files::text;
use spreadsheet::{HeaderMatch, Table, TableError};

use super::contest_name::{loose_key, loose_keys};
use super::names::Name;

pub const PLACE_KINDS: &[ColumnKind] = &[ColumnKind::Id, ColumnKind::County, ColumnKind::Name];

/// What a heading says about the cells below it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Heading {
    /// They are figures of this cell of the sheet.
    Cell(Cell),
    /// They are figures of this candidate.
    Group(GroupId),
    /// They are figures of this column, for the row's candidate.
    Column(ColumnId),
    /// They are figures, and the row says of what.
    UnnamedFigure,
    /// They name the row's candidate.
    GroupNames,
    /// They name the row's column.
    ColumnNames,
    /// They name the row's contest.
    ContestNames,
}

impl Heading {
    /// Whether it belongs to one candidate or contest.
    const fn is_row_specific(&self) -> bool {
        matches!(
            self,
            Self::Group(_) | Self::Cell(Cell { group: Some(_), .. })
        )
    }
}

/// The headings of one election. A name with two meanings, such as a shared last name, has none.
#[derive(Debug, Default)]
pub struct Headings {
    names: BTreeMap<String, Option<Heading>>,
    candidates: Vec<Candidate>,
    contests: Vec<Contest>,
    pub(super) election_rules: Option<ElectionRules>,
}

#[derive(Debug, Clone)]
struct Candidate {
    /// Its id in reports, and within its contest.
    qualified_id: GroupId,
    id: GroupId,
    name: Name,
}

#[derive(Debug)]
struct Contest {
    /// The keys of its id and its name.
    keys: [String; 2],
    loose_keys: [String; 2],
    headings: Headings,
}

/// The headings of a column that names the row's contest.
const CONTEST_NAMES: [&str; 5] = ["contest", "contest id", "race", "office", "contienda"];

/// The headings of tables with one row for each candidate or figure.
const LONG_TABLE_HEADINGS: [(&str, Heading); 3] = [
    (
        "candidate, candidate name, group, preference group, choice, candidato",
        Heading::GroupNames,
    ),
    ("set, column, round, alignment", Heading::ColumnNames),
    ("figure, count, value, votes", Heading::UnnamedFigure),
];

impl Headings {
    /// The headings for these rules. Ids and whole names go before last names.
    pub fn of(rules: &ElectionRules) -> Self {
        Self::with_default_contest(rules, None)
    }

    /// As [`Self::of`]. A name that several contests have, such as `Yes`, means that of the `default_contest` contest.
    pub fn with_default_contest(rules: &ElectionRules, default_contest: Option<ContestId>) -> Self {
        if !rules.has_contests() {
            return Self::for_single_count(rules);
        }
        let mut headings = Self::default();
        let mut contests = Vec::new();
        let in_order = rules.contests_in_order();
        for (contest_rules, contest) in in_order.filter_map(|it| Some((it, it.contest_heading()?)))
        {
            let keys = [heading_key(contest.id.as_str()), heading_key(&contest.name)];
            let contest_headings = Self::for_contest(contest_rules, &keys);
            if default_contest == Some(contest.id) {
                headings.names.clone_from(&contest_headings.names);
            }
            // Other contests may have the same short ids.
            let candidates = contest_headings.candidates.iter().map(|it| Candidate {
                id: it.qualified_id.clone(),
                ..it.clone()
            });
            headings.candidates.extend(candidates);
            contests.push(Contest {
                keys,
                loose_keys: loose_keys(&contest.name),
                headings: contest_headings,
            });
        }
        headings.add_meanings(contests.iter().flat_map(|it| it.headings.names.clone()));
        let contest_keys = CONTEST_NAMES.into_iter().map(heading_key);
        headings.add(contest_keys.map(|key| (key, Heading::ContestNames)));
        Self {
            contests,
            election_rules: Some(rules.clone()),
            ..headings
        }
    }

    /// The names of one contest, with the ids of reports: alone, and behind each of the contest's `keys`.
    fn for_contest(rules: &SheetRules, keys: &[String; 2]) -> Self {
        let mut headings = Self::for_single_count(rules);
        for heading in headings.names.values_mut().flatten() {
            if let Heading::Cell(cell) = heading {
                *cell = rules.cell_in_report(cell);
            } else if let Heading::Group(group) = heading {
                *group = rules.group_in_report(group);
            }
        }
        for candidate in &mut headings.candidates {
            candidate.qualified_id = rules.group_in_report(&candidate.id);
        }
        let names = headings.names.clone().into_iter();
        let names = names
            .filter_map(|(name, meaning)| Some((name, meaning.filter(Heading::is_row_specific)?)));
        headings.add(names.flat_map(|(name, heading)| {
            keys.iter()
                .map(move |key| (format!("{key}{name}"), heading.clone()))
        }));
        headings
    }

    fn for_single_count(rules: &SheetRules) -> Self {
        let mut headings = Self::default();
        let form = rules.form();
        let cell_heading =
            |cell: Cell| (heading_key(&cell_name(rules, &cell)), Heading::Cell(cell));
        headings.add(rules.cells().map(cell_heading));
        let room = form.room_columns().iter();
        let room = room.map(|it| (it, Heading::Cell(Cell::total(it.id))));
        let columns = form.group_columns().iter();
        let columns = room.chain(columns.map(|it| (it, Heading::Column(it.id))));
        headings.add(columns.flat_map(|(column, heading)| {
            column_keys(column).map(move |key| (key, heading.clone()))
        }));
        let groups = || rules.groups().iter();
        headings.add(groups().flat_map(|it| group_headings(rules, it, &heading_key(&it.name))));
        let short_names: Vec<(&Group, Vec<String>)> =
            groups().map(|it| (it, short_keys(it))).collect();
        // The id `ruiz` must not take the last name of another Ruiz.
        let is_shared = |group: &Group, id: &String| {
            let mut other_groups = short_names.iter().filter(|(other, _)| other.id != group.id);
            other_groups.any(|(_, keys)| keys.contains(id))
        };
        let ids = groups().map(|group| (group, heading_key(group.id.as_str())));
        let ids = ids.filter(|(group, id)| !is_shared(group, id));
        headings.add(ids.flat_map(|(group, id)| group_headings(rules, group, &id)));
        headings.add(LONG_TABLE_HEADINGS.iter().flat_map(|(names, heading)| {
            let keys = names.split(", ").map(heading_key);
            keys.map(|key| (key, heading.clone()))
        }));
        headings.add(short_names.iter().flat_map(|(group, keys)| {
            keys.iter()
                .flat_map(move |key| group_headings(rules, group, key))
        }));
        let candidates = groups().map(|group| Candidate {
            qualified_id: group.id.clone(),
            id: group.id.clone(),
            name: Name::parse(&group.name),
        });
        headings.candidates = candidates.collect();
        headings
    }

    /// Adds the names that have no meaning yet.
    fn add(&mut self, names: impl Iterator<Item = (String, Heading)>) {
        self.add_meanings(names.map(|(key, heading)| (key, Some(heading))));
    }

    fn add_meanings(&mut self, names: impl Iterator<Item = (String, Option<Heading>)>) {
        let mut new_names = BTreeMap::new();
        for (key, meaning) in names.filter(|(key, _)| !key.is_empty()) {
            let known_meaning = new_names.entry(key).or_insert_with(|| meaning.clone());
            known_meaning.take_if(|known_meaning| Some(&*known_meaning) != meaning.as_ref());
        }
        new_names.append(&mut self.names);
        self.names = new_names;
    }

    pub(super) fn find(&self, name: &str) -> Option<&Heading> {
        self.names.get(&heading_key(name))?.as_ref()
    }

    /// The one candidate that a value names. Unlike a heading, it may have more words than the candidate's name.
    pub(super) fn find_group(&self, name: &str) -> Option<&GroupId> {
        let meaning = self.names.get(&heading_key(name));
        if let Some(Some(Heading::Group(group))) = meaning {
            return Some(group);
        }
        let all = || self.candidates.iter();
        let parsed_name = Name::parse(name);
        let has_id = |it: &&Candidate| it.id.as_str() == name || it.qualified_id.as_str() == name;
        let is_shared = matches!(meaning, Some(None));
        let candidate = only_item(all().filter(has_id)).or_else(|| {
            only_item(all().filter(|it| !is_shared && parsed_name.is_compatible(&it.name)))
        });
        candidate.map(|it| &it.qualified_id)
    }

    /// The line for write-ins, if there is just one.
    pub(super) fn write_ins(&self) -> Option<&GroupId> {
        let lines = self.candidates.iter().filter(|it| it.id.is_write_ins());
        only_item(lines).map(|it| &it.qualified_id)
    }

    /// What a name means in the first contest that has it.
    pub(super) fn find_in_any_contest(&self, name: &str) -> Option<&Heading> {
        let name = heading_key(name);
        let mut contests = self.contests.iter();
        contests.find_map(|it| it.headings.names.get(&name)?.as_ref())
    }

    /// The headings within the one contest that has this id or name. The district may be the rest of its name.
    pub(super) fn for_named_contest(&self, office: &str, district: Option<&str>) -> Option<&Self> {
        let all = || self.contests.iter();
        let find_loosely = |name: &str| {
            let name = loose_key(name);
            only_item(all().filter(|it| it.loose_keys.first() == Some(&name)))
                .or_else(|| only_item(all().filter(|it| it.loose_keys.contains(&name))))
        };
        let exact_key = heading_key(office);
        district
            .and_then(|district| find_loosely(&format!("{office} {district}")))
            .or_else(|| only_item(all().filter(|it| it.keys.contains(&exact_key))))
            .or_else(|| find_loosely(office))
            .map(|it| &it.headings)
    }

    /// Reads a table of figures. Its header may have two rows: candidates above columns, or columns above candidates.
    pub fn read_table(
        &self,
        file: &Path,
        tab: Option<&str>,
        choices: &[ColumnChoice],
    ) -> Result<Table, TableError> {
        let table = Table::read_any(file, tab, |cell| match self.find(cell) {
            Some(_) => Some(HeaderMatch::Exact),
            None => Columns::header_match(PLACE_KINDS, cell, choices),
        })?;
        if self.has_figure_headings(&table) {
            return Ok(table);
        }
        let upper_rows: [fn(&Heading) -> bool; 2] = [
            |heading| matches!(heading, Heading::Group(_)),
            |heading| matches!(heading, Heading::Column(_)),
        ];
        let mut two_row_tables = upper_rows.into_iter().filter_map(|is_upper| {
            let likeness = |cell: &str| is_upper(self.find(cell)?).then_some(HeaderMatch::Exact);
            let table = Table::read_any(file, tab, likeness).ok()?;
            Some(table.with_two_header_rows())
        });
        let two_row_table = two_row_tables.find(|it| self.has_figure_headings(it));
        Ok(two_row_table.unwrap_or(table))
    }

    /// Whether the header tells both the candidates and the columns apart.
    fn has_figure_headings(&self, table: &Table) -> bool {
        let mut headings = table.header().iter().filter_map(|name| self.find(name));
        headings.any(|heading| {
            matches!(
                heading,
                Heading::Cell(Cell { group: Some(_), .. })
                    | Heading::GroupNames
                    | Heading::ColumnNames
                    | Heading::ContestNames
            )
        })
    }
}

pub(super) fn is_contest_heading(name: &str) -> bool {
    CONTEST_NAMES.map(heading_key).contains(&heading_key(name))
}

fn only_item<T>(mut all: impl Iterator<Item = T>) -> Option<T> {
    all.next().filter(|_| all.next().is_none())
}

/// A cell's name for people, as in the file for the press: `Joe Biden, final alignment`.
pub fn cell_name(rules: &SheetRules, cell: &Cell) -> String {
    let group = cell.group.as_ref().and_then(|id| rules.row_name(id));
    let column = rules.form().column(cell.column).map(|it| it.name.as_str());
    text::joined(group.into_iter().chain(column), ", ")
}

/// One name of a candidate: alone, before each column and after it.
fn group_headings(rules: &SheetRules, group: &Group, name: &str) -> Vec<(String, Heading)> {
    let mut names = vec![(name.to_owned(), Heading::Group(group.id.clone()))];
    for column in rules.form().group_columns() {
        let combined_keys =
            column_keys(column).flat_map(|key| [format!("{name}{key}"), format!("{key}{name}")]);
        names.extend(combined_keys.map(|key| (key, Heading::Cell(Cell::of(column.id, &group.id)))));
    }
    names
}

fn column_keys(column: &Column) -> impl Iterator<Item = String> {
    // Other names of the columns of the built-in nights.
    let synonyms = match column.id.as_str() {
        "attendees" => "attendance, total attendance, total attendees, turnout, asistentes",
        "first" => "round 1, alignment 1, primera",
        "final" => "second, 2nd, round 2, alignment 2, realignment",
        "delegates" => "del, dels, county delegates, delegates won, delegados",
        "votes" => "vote, votos",
        "ballots" => {
            "total ballots, ballots cast, total ballots cast, ballots cast total, boletas, papeletas"
        }
        "registered" => "registered voters, registered voters total, inscritos",
        "rejected" => "nulos, votos nulos",
        _ => "",
    };
    let synonyms = synonyms.split_terminator(", ");
    let names = [column.id.as_str(), &column.name].map(heading_key);
    names.into_iter().chain(synonyms.map(heading_key))
}

/// `Biden` and `Biden, Joe` for `Joe Biden (I)`, and `ruiz` for the id `01-ruiz`. A number alone is no name.
fn short_keys(group: &Group) -> Vec<String> {
    let words = text::words(&group.name);
    let halves = (1..words.len()).filter_map(|index| words.split_at_checked(index));
    let names = halves.flat_map(|(first, last)| [last.concat(), [last, first].concat().concat()]);
    let id = heading_key(group.id.as_str().trim_start_matches(char::is_numeric));
    names
        .chain(Name::parse(&group.name).short_forms())
        .chain([id])
        .chain(group.id.is_write_ins().then(|| heading_key("write-in")))
        .filter(|name| name.contains(char::is_alphabetic))
        .collect()
}

/// A name without case, accents, punctuation and words that tell nothing apart. `Biden %` stays different from `Biden`.
fn heading_key(name: &str) -> String {
    let words = text::words(&name.replace('%', " percent "));
    let is_one_word = words.len() == 1;
    let has_number = words.iter().any(|word| word == "1" || word == "2");
    let normalized = words.iter().map(|word| match word.as_str() {
        "1st" => "first",
        "alignment" | "align" | "alineacion" | "round" if is_one_word || has_number => "round",
        "alignment" | "align" | "alineacion" | "round" | "withdrawn" => "",
        word => word,
    });
    normalized.collect()
}
