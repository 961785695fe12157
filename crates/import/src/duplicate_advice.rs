//! Advises on a list in which names or codes repeat. Every option is tried on the list before it is printed.

use caucus::{Roster, Unit, counted};
use cluster_client::shell;

use crate::election::{self, ColumnChoice, Columns, JoinRows, Precinct, Separation};
use crate::names;
use crate::precinct_file::PrecinctFile;

/// The advice if no column tells the lines apart.
const ADD_IDS_ADVICE: &str = "if these lines are different precincts, give each its own name, or its own code in a column `id`";

impl PrecinctFile<'_> {
    /// The further options with which the list can be read, one on each line. `None` if there are none.
    pub(crate) fn duplicate_advice(
        &self,
        join: Option<JoinRows>,
        precincts: &[Precinct],
    ) -> Option<String> {
        if self.columns.repeat_count(&self.table) == 0 {
            return None;
        }
        let separations = election::separations(&self.table, &self.columns, precincts);
        let separation_advice = separations
            .iter()
            .find_map(|it| Some((self.separation_advice(it, join)?, it.is_certain)));
        let join_advice = || join.map_or_else(|| self.join_advice(), |_| Vec::new());
        let (first_line, join_advice) = match separation_advice {
            Some((line, true)) => return Some(line),
            Some((line, false)) => (line, join_advice()),
            None => (
                ADD_IDS_ADVICE.to_owned(),
                Some(join_advice()).filter(|lines| !lines.is_empty())?,
            ),
        };
        let mut lines = vec![first_line];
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
            shell::word(&header)
        ))
    }

    fn separation_advice(
        &self,
        separation: &Separation,
        given_join: Option<JoinRows>,
    ) -> Option<String> {
        let kind = separation.kind;
        let header = &separation.column_names;
        let choice = ColumnChoice::new(kind, header);
        // The precincts that are now apart may still have several lines each.
        let (roster, join) = [given_join, Some(JoinRows::Once), Some(JoinRows::Add)]
            .into_iter()
            .find_map(|join| Some((self.roster(Some(&choice), join)?, join)))?;
        let join = join.filter(|_| join != given_join);
        let join = join.map_or_else(String::new, |mode| format!(" --join-rows {mode}"));
        Some(format!(
            "if these lines are different precincts, add --column {kind}={}{join}; that gives {}, such as `{}`",
            shell::word(header),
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

    fn roster(
        &self,
        extra_choice: Option<&ColumnChoice>,
        join: Option<JoinRows>,
    ) -> Option<Roster> {
        let choices: Vec<ColumnChoice> = self.choices.iter().chain(extra_choice).cloned().collect();
        let columns = Columns::guess(&self.table, self.night_kind, &choices).ok()?;
        let parsed = election::read_precincts(
            &self.table,
            &columns,
            self.night_kind,
            join,
            names::find_fault,
        );
        election::roster(&parsed.ok()?.precincts, self.night_kind, None).ok()
    }

    /// `6 precincts with 1200 voters`.
    fn describe(&self, roster: &Roster) -> String {
        let precincts = counted(roster.unit_count(), "precinct");
        let has_delegates = self.night_kind.elects_delegates();
        let noun = if has_delegates { "delegate" } else { "voter" };
        let sizes = roster.units().filter_map(Unit::size);
        match sizes.reduce(u64::saturating_add) {
            Some(size) => format!("{precincts} with {}", counted(size, noun)),
            None => precincts,
        }
    }
}
