//! Guesses the columns that a person has not chosen: first by their names, then by their values. Last, it revises a
//! guess under which precincts cannot be told apart.

use spreadsheet::Table;

use super::column_kind::ColumnKind::{self, Chair, Contests, County, Id, Name, Phone, Surname};
use super::districts::is_congressional_heading;
use super::profile::ColumnProfile;
use super::{ColumnChoice, Columns, NightTemplate};

impl Columns {
    /// The columns that a person chose, and the likeliest ones for the rest. The error says what is wrong
    /// with a choice.
    pub fn guess(
        table: &Table,
        night_kind: NightTemplate,
        overrides: &[ColumnChoice],
    ) -> Result<Self, String> {
        let kinds = [night_kind.column_kinds(), &[Contests]].concat();
        if let Some(choice) = overrides.iter().find(|it| !kinds.contains(&it.kind)) {
            let kind = choice.kind;
            return Err(format!(
                "a night of the kind `{night_kind}` has no use for `{kind}`"
            ));
        }
        Self::guess_among(&kinds, table, overrides)
    }

    /// The index of a column whose name and values say that it has the congressional districts.
    pub(crate) fn congressional_column(table: &Table) -> Option<usize> {
        let mut columns = table.header().iter().zip(ColumnProfile::all(table));
        columns.find_map(|(name, it)| {
            (is_congressional_heading(name) && it.has_district_numbers()).then_some(it.index)
        })
    }

    /// As [`Self::guess`], for a list with columns of these kinds.
    pub fn guess_among(
        kinds: &[ColumnKind],
        table: &Table,
        overrides: &[ColumnChoice],
    ) -> Result<Self, String> {
        let is_unchosen = |kind: &ColumnKind| overrides.iter().all(|choice| choice.kind != *kind);
        let mut guesser = ColumnGuesser {
            table,
            profiles: &ColumnProfile::all(table),
            unchosen_kinds: kinds.iter().copied().filter(is_unchosen).collect(),
            columns: Self::from_choices(table, overrides)?,
        };
        guesser.reserve_contests();
        guesser.guess_by_headings();
        guesser.guess_first_names();
        guesser.prefer_name_to_ward();
        guesser.guess_by_values();
        guesser.guess_by_fallback_headings();
        guesser.guess_areas_as_precincts();
        // A list of chairs may have several rows for a precinct, so its repeats prove less.
        guesser.resolve_repeats(!kinds.contains(&Phone));
        guesser.guess_fallback_county();
        Ok(guesser.columns)
    }
}

struct ColumnGuesser<'a> {
    table: &'a Table,
    profiles: &'a [ColumnProfile<'a>],
    unchosen_kinds: Vec<ColumnKind>,
    columns: Columns,
}

impl<'a> ColumnGuesser<'a> {
    /// Takes every column with such a name before other kinds can, because a lost one changes what chairs are asked.
    fn reserve_contests(&mut self) {
        let fitting_index = |it: &ColumnProfile<'_>| it.match_rank(Contests).map(|_| it.index);
        let indexes: Vec<usize> = self.unused_columns().filter_map(fitting_index).collect();
        if !indexes.is_empty() && self.may_guess(Contests) {
            self.columns.set(Contests, indexes);
        }
    }

    fn guess_by_headings(&mut self) {
        let mut ranked_columns = Vec::new();
        for kind in &self.unchosen_kinds {
            let profiles = self.profiles.iter();
            ranked_columns
                .extend(profiles.filter_map(|it| Some((it.match_rank(*kind)?, it.index, *kind))));
        }
        ranked_columns.sort_unstable();
        for (_, index, kind) in ranked_columns {
            if self.lacks(kind) && !self.columns.uses(index) {
                self.columns.set(kind, vec![index]);
            }
        }
    }

    /// Beside the chairs' surnames, a column `Name` has their first names, if another column has the precincts.
    fn guess_first_names(&mut self) {
        let may_name_precincts = |it: &ColumnProfile<'_>| it.has_fallback_heading(Name);
        let has_precincts = !self.lacks(Id) || self.unused_columns().any(may_name_precincts);
        if has_precincts
            && self.may_guess(Name)
            && self.may_guess(Chair)
            && self.column_for(Surname).is_some()
            && self.lacks(Chair)
            && let Some(name) = self.column_for(Name)
            && name.header_has_only("name nombre")
        {
            self.columns.reassign(Chair, vec![name.index]);
        }
    }

    /// A column with the numbers of wards names no precincts if they repeat, and another column has names.
    fn prefer_name_to_ward(&mut self) {
        let is_ward = |it: &ColumnProfile<'_>| {
            it.is_about_area()
                && !it.has_wordlike_values()
                && it.distinct_count < self.table.rows().count()
        };
        if self.column_for(Name).is_some_and(is_ward) && !self.may_guess(Chair) {
            self.assign_first(Name, |it| {
                it.header_has("name nombre")
                    && it.header_has_only("name nombre")
                    && it.has_wordlike_values()
            });
        }
    }

    fn guess_by_values(&mut self) {
        // Without a header the first row may be one with unknown names, so a person must look at it.
        if self.lacks(self.columns.key_kind()) && self.table.has_header() {
            self.assign_first(Name, |column| {
                column.has_wordlike_values() && column.is_about_building()
            });
            self.assign_first(Name, ColumnProfile::has_precincts);
        }
        if self.lacks(Phone) {
            self.assign_first(Phone, ColumnProfile::has_phones);
        }
        let key_column = self.columns.index_of(Name).max(self.columns.index_of(Id));
        let is_before = |column: &ColumnProfile<'_>| Some(column.index) < key_column;
        // A town after the precinct is part of its address.
        let is_postal = |county: &ColumnProfile<'_>| {
            county.header_has("city town ciudad") && !is_before(county)
        };
        if self.column_for(County).is_none_or(is_postal) {
            self.assign_first(County, |column| {
                let is_vague = column.header_has_only("name nombre district co cty");
                column.match_rank(County).is_some()
                    && column.header_has("county locality jurisdiction")
                    && column.has_wordlike_values()
                    || column.has_counties()
                    || is_vague
                        && is_before(column)
                        && column.has_wordlike_values()
                        && column.has_value_blocks()
            });
        }
    }

    fn guess_by_fallback_headings(&mut self) {
        if !self.lacks(self.columns.key_kind()) {
            return;
        }
        self.assign_first(Name, |column| column.has_fallback_heading(Name));
        if self.column_for(Name).is_some() && self.lacks(County) {
            self.assign_first(County, |column| column.has_fallback_heading(County));
        }
    }

    /// In a list without precincts, each town or else each county reports for itself.
    fn guess_areas_as_precincts(&mut self) {
        if !self.lacks(self.columns.key_kind()) || !self.may_guess(Name) {
            return;
        }
        self.assign_first(Name, ColumnProfile::has_one_row_for_each_area);
        if self.lacks(Name)
            && let Some(county) = self.column_for(County)
            && county.has_one_row_for_each_area()
        {
            self.columns.set(Name, vec![county.index]);
            self.columns.set(Id, vec![county.index]);
        }
    }

    /// Takes a column such as `CO` for the county, if that tells precincts apart.
    fn guess_fallback_county(&mut self) {
        let is_county = |it: &&ColumnProfile<'_>| it.has_fallback_heading(County);
        let column = self.unused_columns().find(is_county);
        if self.lacks(County)
            && let Some(columns) = column.and_then(|it| self.try_columns(County, vec![it.index]))
            && columns.repeated_row_count(self.table) < self.columns.repeated_row_count(self.table)
        {
            self.columns = columns;
        }
    }

    /// Takes the first revision that leaves no repeats, or else the one that leaves a few for people to correct.
    fn resolve_repeats(&mut self, has_one_row_each: bool) {
        let repeats = self.columns.repeated_row_count(self.table);
        if repeats == 0 {
            return;
        }
        // Several wards may meet in one building.
        let ward = self.unused_columns().find(|it| {
            it.is_about_area() && it.match_rank(Name).is_some() && it.has_wordlike_values()
        });
        let mut revisions =
            Vec::from_iter(ward.and_then(|ward| self.try_columns(Name, vec![ward.index])));
        revisions.extend(self.with_first_column());
        revisions.extend(self.with_areas());
        revisions.extend(self.without_id());
        if has_one_row_each && self.columns.repeats_too_often(self.table) {
            revisions.extend(self.with_other_columns());
        }
        let revisions = revisions.into_iter();
        let scored = revisions.map(|it| (it.repeated_row_count(self.table), it));
        if let Some((repeats_left, columns)) = scored.min_by_key(|(repeats_left, _)| *repeats_left)
            && (repeats_left.saturating_mul(2) < repeats
                || !has_one_row_each && repeats_left < repeats)
        {
            self.columns = columns;
        }
    }

    /// Results often have the precincts in a first column without a name, and a column `No` that is an answer.
    fn with_first_column(&self) -> Option<Columns> {
        let first_column = self.unused_columns().next();
        let first_column = first_column.filter(|it| it.index == 0 && it.has_wordlike_values())?;
        let is_unnamed = self.table.header().first().is_some_and(String::is_empty);
        let mut columns = self.try_columns(Id, Vec::new())?;
        columns.set(Name, vec![first_column.index]);
        (is_unnamed && self.lacks(Name) && self.may_guess(Name)).then_some(columns)
    }

    /// The precinct with one or two areas in front, such as its town and ward.
    fn with_areas(&self) -> Vec<Columns> {
        let kind = self.columns.key_kind();
        let Some(key_index) = self.columns.index_of(kind) else {
            return Vec::new();
        };
        let areas = self.unused_columns().filter(|it| it.is_about_area());
        let areas = areas.filter(|it| it.index < key_index || it.header_has("ward"));
        // `Ward` passes for the name if the precinct has only a number.
        let name_column = self.column_for(Name);
        let ward = name_column.filter(|it| kind == Id && it.is_about_area());
        let areas = areas.take(MAX_TRIED_COLUMNS).chain(ward);
        let areas: Vec<usize> = areas.map(|area| area.index).collect();
        let mut keys: Vec<Vec<usize>> = areas.iter().map(|area| vec![*area, key_index]).collect();
        for outer in &areas {
            let inner = areas.iter().filter(|inner| *inner > outer);
            keys.extend(inner.map(|inner| vec![*outer, *inner, key_index]));
        }
        keys.into_iter()
            .filter_map(|indexes| self.try_columns(kind, indexes))
            .collect()
    }

    /// A column `Code` that changes only with the county has the county's code.
    fn without_id(&self) -> Option<Columns> {
        let id = self.column_for(Id)?;
        let county = self.column_for(County)?;
        let counties = self.try_columns(Id, vec![county.index])?;
        let is_of_county = !id.header_has("precinct pct")
            && counties.repeated_row_count(self.table)
                == self.columns.repeated_row_count(self.table);
        self.try_columns(Id, Vec::new())
            .filter(|_| is_of_county && self.column_for(Name).is_some())
    }

    /// Other counties, other ids or none, and other names.
    fn with_other_columns(&self) -> Vec<Columns> {
        let counties = self
            .unused_columns()
            .filter(|it| self.lacks(County) && it.has_value_blocks())
            .filter(|it| !it.header_has("candidate choice office contest race"));
        let counties = counties.map(|column| (County, vec![column.index]));
        let no_id = self.column_for(Name).map(|_| (Id, Vec::new()));
        let keys = self.unused_columns().filter(|it| {
            it.match_rank(Id).is_some()
                || it.header_has("precinct pct") && it.match_rank(Name).is_some()
        });
        let keys = keys.filter(|it| !it.header_has("split")).map(|column| {
            let is_name = column.match_rank(Id).is_none() && column.has_wordlike_values();
            (if is_name { Name } else { Id }, vec![column.index])
        });
        let changes = counties.take(MAX_TRIED_COLUMNS);
        let changes = changes.chain(keys.take(MAX_TRIED_COLUMNS)).chain(no_id);
        changes
            .filter_map(|(kind, indexes)| self.try_columns(kind, indexes))
            .collect()
    }

    fn try_columns(&self, kind: ColumnKind, indexes: Vec<usize>) -> Option<Columns> {
        let mut columns = self.columns.clone();
        columns.set(kind, indexes);
        self.may_guess(kind).then_some(columns)
    }

    fn assign_first(&mut self, kind: ColumnKind, is_match: impl Fn(&ColumnProfile<'a>) -> bool) {
        let column = self.unused_columns().find(|column| is_match(column));
        if let Some(columns) = column.and_then(|it| self.try_columns(kind, vec![it.index])) {
            self.columns = columns;
        }
    }

    fn may_guess(&self, kind: ColumnKind) -> bool {
        self.unchosen_kinds.contains(&kind)
    }

    fn lacks(&self, kind: ColumnKind) -> bool {
        self.column_for(kind).is_none()
    }

    fn column_for(&self, kind: ColumnKind) -> Option<&'a ColumnProfile<'a>> {
        self.profiles.get(self.columns.index_of(kind)?)
    }

    fn unused_columns(&self) -> impl Iterator<Item = &'a ColumnProfile<'a>> {
        let profiles = self.profiles.iter();
        profiles.filter(|it| !self.columns.uses(it.index))
    }
}

/// How many columns are tried for one purpose. Each try reads the whole list.
const MAX_TRIED_COLUMNS: usize = 4;
