//! Reads a list of precincts as a roster.

use std::path::Path;

use caucus::{Roster, Unit, count_with_noun};
use cluster_client::{CliError, CliResult, shell};
use files::text::{self, joined};
use spreadsheet::Table;

use crate::contest_file::{ContestFile, ContestsAndSheets};
use crate::election::{
    self, ColumnChoice, ColumnDoubt, ColumnKind, Columns, ContestAssignment, JoinRows,
    NightTemplate, ParsedPrecincts, Precinct, Problem,
};
use crate::table::{
    GuessedColumns, describe_columns, problems_error, read_list, with_tabs_as_counties,
};
use crate::{Warn, names};

const MAX_LISTED: usize = 8;

#[derive(Debug)]
pub struct PrecinctFile<'a> {
    file: &'a Path,
    table: Table,
    night_kind: NightTemplate,
    choices: Vec<ColumnChoice>,
    columns: Columns,
    contests: Option<(&'a ContestFile<'a>, ContestAssignment)>,
}

impl<'a> PrecinctFile<'a> {
    /// Guesses the columns that are not `overrides`. No column with contests is left out without a word.
    pub fn open(
        file: &'a Path,
        (tab, overrides): (Option<&str>, &[ColumnChoice]),
        night_kind: NightTemplate,
        contests: Option<&'a ContestFile<'a>>,
        warn: Warn,
    ) -> CliResult<Self> {
        let kinds = ("precincts", ColumnKind::OF_PRECINCTS);
        let table = read_list(file, tab, kinds, overrides, warn)?;
        let choices = with_tabs_as_counties(&table, tab, overrides);
        let mut columns = guess_columns(&table, night_kind, &choices)?;
        let contests = contests
            .map(|it| CliResult::Ok((it, it.find_assignment(&table, &mut columns, overrides)?)));
        let contests = contests.transpose()?;
        if contests.is_none()
            && let Some(index) = columns.remove(ColumnKind::Contests).first()
        {
            warn(&format!(
                "the column `{}` is not used, so every precinct gets the same candidates; to use it, give --contests FILE",
                Columns::label(&table, *index)
            ));
        }
        Ok(Self {
            file,
            table,
            night_kind,
            choices,
            columns,
            contests,
        })
    }

    /// A guess that would change an outcome if it were wrong. [`Self::choose_column`] ends it.
    pub fn column_doubt(&self) -> Option<ColumnDoubt> {
        use ColumnKind::{Convention, Delegates, StateDelegates, Voters};
        let kinds = [Voters, StateDelegates, Convention, Delegates].into_iter();
        kinds
            .filter(|kind| !self.is_chosen(*kind))
            .find_map(|kind| self.columns.doubt(&self.table, self.night_kind, kind))
    }

    /// Reads this kind from the column that a person has chosen, or from none.
    pub fn choose_column(&mut self, kind: ColumnKind, index: Option<usize>) {
        self.columns.set(kind, Vec::from_iter(index));
        let header = index.map_or_default(|index| Columns::label(&self.table, index));
        self.choices.push(ColumnChoice::new(kind, &header));
    }

    fn is_chosen(&self, kind: ColumnKind) -> bool {
        self.choices.iter().any(|it| it.kind == kind)
    }

    /// Finds the congressional districts under a heading such as `CONGDIST`. They divide counties, so they are read only
    /// if `are_needed`; otherwise the column's name is returned.
    pub fn find_districts(&mut self, are_needed: bool) -> Option<String> {
        let is_chosen = self.is_chosen(ColumnKind::District);
        let index = Columns::congressional_column(&self.table).filter(|_| !is_chosen)?;
        if are_needed {
            self.columns.set(ColumnKind::District, vec![index]);
        }
        (!self.columns.uses(index)).then(|| Columns::label(&self.table, index))
    }

    pub fn guessed_columns(&self) -> GuessedColumns {
        let mut kinds = self.night_kind.column_kinds().to_vec();
        kinds.extend(self.contests.as_ref().map(|_| ColumnKind::Contests));
        GuessedColumns::new(&self.table, &self.columns, &kinds)
    }

    /// Makes the roster and gives the precincts their sheets. Precincts of an `previous` roster keep their ids.
    pub fn read(
        &self,
        join: Option<JoinRows>,
        previous: Option<&Roster>,
    ) -> CliResult<(ParsedPrecincts, Roster, ContestsAndSheets)> {
        let file = self.file;
        let columns = &self.columns;
        let night_kind = self.night_kind;
        let mut parsed =
            election::read_precincts(&self.table, columns, night_kind, join, names::find_fault)
                .map_err(|problems| lines_error(file, &problems))?;
        if !self.is_chosen(ColumnKind::District) {
            parsed.rival_district_columns = Columns::rival_district_columns(&self.table);
        }
        let sheets = match &self.contests {
            Some((it, marks)) => it.assign_sheets(file, &mut parsed.precincts, columns, marks)?,
            None => ContestsAndSheets::default(),
        };
        let precincts = &parsed.precincts;
        let roster = election::roster(precincts, night_kind, previous)
            .map_err(|problems| self.roster_error(join, precincts, &problems))?;
        // Checks the names as `tally election new` will.
        names::parse_roster(&roster.to_string()).map_err(|error| {
            CliError::usage("cannot make a roster from this list").caused_by(&error)
        })?;
        Ok((parsed, roster, sheets))
    }

    /// The error for precincts that give no roster, with the options that help if names repeat.
    fn roster_error(
        &self,
        join: Option<JoinRows>,
        precincts: &[Precinct],
        problems: &[Problem],
    ) -> CliError {
        let Self { table, columns, .. } = self;
        let failure = if problems.len() > MAX_LISTED && columns.repeats_too_often(table) {
            repeated_key_error(table, columns, problems)
        } else {
            lines_error(self.file, problems)
        };
        match self.duplicate_advice(join, precincts) {
            Some(advice) => failure.advise(advice),
            None => failure,
        }
    }

    /// Whether a column has telephone numbers. They are private, so they are in no roster.
    pub fn has_telephones(&self) -> bool {
        let mut words = self.table.header().iter().flat_map(|it| text::words(it));
        words.any(|word| word.ends_with("phone") || word == "telefono")
    }
}

fn guess_columns(
    table: &Table,
    night_kind: NightTemplate,
    choices: &[ColumnChoice],
) -> CliResult<Columns> {
    let column_error = |what: &str, remedy: &str| {
        let advice = format!("{remedy}; `tally election import --help` lists every WHAT");
        CliError::usage(what)
            .why(describe_columns(table))
            .advise(advice)
    };
    let columns = Columns::guess(table, night_kind, choices)
        .map_err(|what| column_error(&what, "correct --column WHAT=HEADER or leave it out"))?;
    let remedy = if table.tab_name().is_some() {
        "if another sheet has the list, give --sheet NAME; otherwise add the column, or name it with --column WHAT=HEADER"
    } else {
        "add the column to the list, or name it with --column WHAT=HEADER"
    };
    match columns.describe_missing(night_kind) {
        Some(what) => Err(column_error(what, remedy)),
        None => Ok(columns),
    }
}

/// Warns of precincts that only one of the rosters has, or of codes that cannot be ids.
pub fn warn_of_id_changes(
    previous: Option<&Roster>,
    roster: &Roster,
    precincts: &[Precinct],
    warn: Warn,
) {
    if let Some(previous) = previous {
        warn_of_missing(previous, roster, "no longer in the list", warn);
        warn_of_missing(roster, previous, "new in the list", warn);
    } else if let Some(cause) = election::first_unusable_code(precincts) {
        warn(&format!(
            "the codes alone are not used as ids ({cause}); if this list corrects an earlier one, give --keep-ids with \
             that import's folder"
        ));
    }
}

fn warn_of_missing(roster: &Roster, other: &Roster, what: &str, warn: Warn) {
    let mut missing: Vec<_> = roster.real_units().collect();
    missing.retain(|unit| other.unit(&unit.id).is_none());
    let label = |unit: &&Unit| format!("{} (`{}`)", unit.name, unit.id);
    let labels = joined(missing.iter().take(MAX_LISTED).map(label), ", ");
    match missing.len() {
        0 => {}
        1..=MAX_LISTED => warn(&format!("{what}: {labels}")),
        count => warn(&format!("{what}: {count} precincts, such as {labels}")),
    }
}

fn lines_error(file: &Path, problems: &[Problem]) -> CliError {
    problems_error(file, problems, "nothing was written").advise(
        "correct the list and run the command again; if a column was guessed wrongly, name the right one with --column",
    )
}

fn repeated_key_error(table: &Table, columns: &Columns, problems: &[Problem]) -> CliError {
    let key = columns.key_kind();
    let repeats = columns.repeated_row_count(table);
    CliError::usage(format!("{repeats} lines repeat the county and {key} of another line; nothing was written"))
        .why_each(problems.first())
        .why(describe_columns(table))
        .advise("name the columns that tell precincts apart, such as --column county=Town --column id=Ward+Precinct")
}

/// The advice if no column tells the lines apart.
const ADD_IDS_ADVICE: &str = "if these lines are different precincts, give each its own name, or its own code in a column `id`";

/// Advice on a list in which names or codes repeat. Every option is tried on the list before it is printed.
impl PrecinctFile<'_> {
    /// The further options with which the list can be read, one on each line. `None` if there are none.
    fn duplicate_advice(&self, join: Option<JoinRows>, precincts: &[Precinct]) -> Option<String> {
        if self.columns.repeated_row_count(&self.table) == 0 {
            return None;
        }
        let separations = election::separating_columns(&self.table, &self.columns, precincts);
        let separation_advice = separations
            .iter()
            .find_map(|it| Some((self.separation_advice(&it.choice, join)?, it.is_certain)));
        let first_line = match separation_advice {
            Some((line, true)) => return Some(line),
            uncertain => uncertain.map(|(line, _)| line),
        };
        let join_advice = join.map_or_else(|| self.join_advice(), |_| Vec::new());
        let add_ids = (!join_advice.is_empty()).then(|| ADD_IDS_ADVICE.to_owned());
        let mut lines = vec![first_line.or(add_ids)?];
        lines.extend(join_advice);
        lines.extend(self.advice_without_area());
        Some(lines.join("\n"))
    }

    /// The guess may have put an area in front of the name that is only the town of a polling place.
    fn advice_without_area(&self) -> Option<String> {
        let kind = self.columns.key_kind();
        let [_, .., key_index] = self.columns.indexes_of(kind) else {
            return None;
        };
        let header = Columns::label(&self.table, *key_index);
        let choice = ColumnChoice::new(kind, &header);
        let summary = self.describe(&self.roster(Some(&choice), Some(JoinRows::Once))?);
        Some(format!(
            "if `{header}` alone names a precinct in its county, add --column {kind}={} --join-rows once; that gives {summary}",
            shell::quote_word(&header)
        ))
    }

    fn separation_advice(
        &self,
        choice: &ColumnChoice,
        requested_join: Option<JoinRows>,
    ) -> Option<String> {
        let ColumnChoice { kind, header } = choice;
        // The precincts that are now apart may still have several lines each.
        let (roster, join) = [requested_join, Some(JoinRows::Once), Some(JoinRows::Add)]
            .into_iter()
            .find_map(|join| Some((self.roster(Some(choice), join)?, join)))?;
        let join = join.filter(|_| join != requested_join);
        let join = join.map_or_default(|mode| format!(" --join-rows {mode}"));
        Some(format!(
            "if these lines are different precincts, add --column {kind}={}{join}; that gives {}, such as `{}`",
            shell::quote_word(header),
            self.describe(&roster),
            roster.units().next()?.name
        ))
    }

    /// The ways to join lines. The second is left out if it gives the same roster.
    fn join_advice(&self) -> Vec<String> {
        let once_roster = self.roster(None, Some(JoinRows::Once));
        let add_roster = self.roster(None, Some(JoinRows::Add));
        let add_roster = add_roster.filter(|add_roster| once_roster.as_ref() != Some(add_roster));
        let options = [
            (once_roster, "repeat one precinct", JoinRows::Once),
            (add_roster, "are parts of one precinct", JoinRows::Add),
        ];
        let lines = options.into_iter().filter_map(|(roster, case, mode)| {
            let summary = self.describe(&roster?);
            Some(format!(
                "if lines with the same name {case}, add --join-rows {mode}; that gives {summary}"
            ))
        });
        lines.collect()
    }

    fn roster(&self, choice: Option<&ColumnChoice>, join: Option<JoinRows>) -> Option<Roster> {
        let choices: Vec<ColumnChoice> = self.choices.iter().chain(choice).cloned().collect();
        let night_kind = self.night_kind;
        let columns = Columns::guess(&self.table, night_kind, &choices).ok()?;
        let parsed =
            election::read_precincts(&self.table, &columns, night_kind, join, names::find_fault);
        election::roster(&parsed.ok()?.precincts, night_kind, None).ok()
    }

    /// `6 precincts with 1200 voters`.
    fn describe(&self, roster: &Roster) -> String {
        let precincts = count_with_noun(roster.unit_count(), "precinct");
        let has_delegates = self.night_kind.elects_delegates();
        let noun = if has_delegates { "delegate" } else { "voter" };
        let sizes = roster.units().filter_map(Unit::delegates_or_voters);
        match sizes.reduce(u64::saturating_add) {
            Some(size) => format!("{precincts} with {}", count_with_noun(size, noun)),
            None => precincts,
        }
    }
}
