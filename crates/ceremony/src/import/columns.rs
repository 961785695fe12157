//! Finds the meaning of each column of a list. It is guessed from the column's name, in English or
//! Spanish, and people can correct it.

use std::collections::BTreeMap;

use release::Row;
use text::words;

use super::column_kind::ColumnKind;
use super::night::Night;

/// A column that a person has chosen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Choice {
    kind: ColumnKind,
    /// Its name in the header; `None` if no column has it.
    header: Option<String>,
}

/// The places of the columns in the header.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Columns(BTreeMap<ColumnKind, usize>);

/// A cell with more words is a sentence, not the name of a column.
const LONGEST_HEADER: usize = 6;

impl Choice {
    /// Parses `voters=Active Voters`, or `voters=` if no column has it.
    pub fn parse(text: &str) -> Result<Self, String> {
        Self::among(ColumnKind::OF_PRECINCTS, text)
    }

    /// The same for a list with columns of these kinds.
    pub fn among(kinds: &[ColumnKind], text: &str) -> Result<Self, String> {
        let (word, header) = text.split_once('=').unwrap_or((text, ""));
        let known: Vec<String> = kinds.iter().map(ToString::to_string).collect();
        let known = known.join(", ");
        let kind = kinds
            .iter()
            .copied()
            .find(|kind| kind.to_string() == word.trim())
            .filter(|_| text.contains('='))
            .ok_or_else(|| format!("write WHAT=HEADER, with one of {known} for WHAT"))?;
        let header = Some(header.trim().to_owned()).filter(|header| !header.is_empty());
        Ok(Self { kind, header })
    }

    fn names(&self, header: &str) -> bool {
        let own = self.header.as_deref();
        own.is_some_and(|own| own == header || words(own) == words(header))
    }
}

impl Columns {
    /// Whether a cell looks like the name of a column of one of these kinds.
    pub fn is_known(kinds: &[ColumnKind], cell: &str, chosen: &[Choice]) -> bool {
        let header = words(cell);
        chosen.iter().any(|choice| choice.names(cell))
            || header.len() <= LONGEST_HEADER
                && kinds.iter().any(|kind| kind.fit(&header).is_some())
    }

    /// The columns that a person chose, and the likeliest ones for the rest. The error says what is wrong
    /// with a choice.
    pub fn guess(header: &[String], night: Night, chosen: &[Choice]) -> Result<Self, String> {
        let useless = chosen
            .iter()
            .find(|choice| !night.columns().contains(&choice.kind));
        if let Some(choice) = useless {
            let (night, kind) = (night.as_str(), choice.kind);
            return Err(format!(
                "a night of the kind `{night}` has no use for `{kind}`"
            ));
        }
        Self::among(night.columns(), header, chosen)
    }

    /// The same for a list with columns of these kinds.
    pub fn among(
        kinds: &[ColumnKind],
        header: &[String],
        chosen: &[Choice],
    ) -> Result<Self, String> {
        let mut columns = Self::default();
        for choice in chosen {
            if let Some(name) = &choice.header {
                let place = header.iter().position(|header| choice.names(header));
                let place = place.ok_or_else(|| format!("no column is called `{name}`"))?;
                columns.0.insert(choice.kind, place);
            }
        }
        let header: Vec<Vec<String>> = header.iter().map(|name| words(name)).collect();
        let open = |kind: &ColumnKind| chosen.iter().all(|choice| choice.kind != *kind);
        let mut fits: Vec<(usize, usize, ColumnKind)> = Vec::new();
        for kind in kinds.iter().copied().filter(open) {
            let all = header.iter().enumerate();
            fits.extend(all.filter_map(|(place, name)| Some((kind.fit(name)?, place, kind))));
        }
        fits.sort_unstable();
        for (_, place, kind) in fits {
            if !columns.0.contains_key(&kind) && !columns.0.values().any(|taken| *taken == place) {
                columns.0.insert(kind, place);
            }
        }
        Ok(columns)
    }

    /// Says which column this kind of night needs, if the list lacks it.
    pub fn missing(&self, night: Night) -> Option<&'static str> {
        let lacks = |kind| self.place(kind).is_none();
        if lacks(ColumnKind::Name) && lacks(ColumnKind::Id) {
            Some("no column looks like the names of the precincts")
        } else if night.awards() && lacks(ColumnKind::Delegates) {
            Some("no column says how many delegates a precinct elects")
        } else if night == Night::Iowa2020 && lacks(ColumnKind::StateDelegates) {
            Some(
                "no column says how many delegates the precinct's county sends to the state convention",
            )
        } else {
            None
        }
    }

    /// The place of a column in the header, if the list has it.
    pub fn place(&self, kind: ColumnKind) -> Option<usize> {
        self.0.get(&kind).copied()
    }

    /// The places of further columns that look like this kind and have no other use.
    pub(super) fn unused_like(&self, kind: ColumnKind, header: &[String]) -> Vec<usize> {
        let is_unused = |place: &usize| !self.0.values().any(|taken| taken == place);
        let alike = header.iter().enumerate();
        let alike = alike.filter(|(_, name)| kind.fit(&words(name)).is_some());
        alike.map(|(place, _)| place).filter(is_unused).collect()
    }

    /// A row's cell in the column of this kind; empty if there is no such column.
    pub(super) fn cell<'r>(&self, row: Row<'r>, kind: ColumnKind) -> &'r str {
        self.place(kind).map_or("", |place| row.cell(place))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A header, the kind of night, and the columns that are found: `-` for none.
    const HEADERS: &str = "\
County,Precinct,Registered Voters | vote | name=Precinct county=County voters=Registered Voters
COUNTY NAME,PRECINCT NAME,PRECINCT CODE,ACTIVE VOTERS | vote | name=PRECINCT NAME id=PRECINCT CODE county=COUNTY NAME voters=ACTIVE VOTERS
Precinct,Precinct Name,Total | vote | name=Precinct Name id=Precinct voters=Total
Code,County FIPS,County,Polling Place,Registered Democrats | vote | name=Polling Place id=Code county=County voters=Registered Democrats
Municipio,Recinto,Mesa,Inscritos | observers | name=Recinto id=Mesa county=Municipio voters=Inscritos
Código,Nombre,Electores habilitados,Departamento | observers | name=Nombre id=Código county=Departamento voters=Electores habilitados
Number of registered voters (2024),Ward,Votes 2020 | vote | name=Ward voters=Number of registered voters (2024)
Pct No.,County,Delegates,State Delegates,County Convention Delegates,CD | iowa-2020 | id=Pct No. county=County delegates=Delegates convention=County Convention Delegates state-delegates=State Delegates district=CD
County,Precinct,Precinct Delegates | nevada-2020 | name=Precinct county=County delegates=Precinct Delegates
County,Precinct,Precinct Delegates | vote | name=Precinct county=County
County,Precinct No.,Precinct,Active Voters,Polling place | vote | name=Precinct id=Precinct No. county=County voters=Active Voters
A,B | vote |
";

    #[test]
    fn columns_are_found_by_what_people_call_them() {
        for case in HEADERS.lines() {
            let parts: Vec<&str> = case.split('|').map(str::trim).collect();
            let header: Vec<String> = parts[0].split(',').map(str::to_owned).collect();
            let night = Night::ALL
                .into_iter()
                .find(|night| night.as_str() == parts[1]);
            let columns = Columns::guess(&header, night.unwrap(), &[]).unwrap();
            let found = columns
                .0
                .iter()
                .map(|(kind, place)| format!("{kind}={}", header[*place]));
            assert_eq!(found.collect::<Vec<_>>().join(" "), parts[2], "{case}");
        }
    }

    #[test]
    fn a_person_decides() {
        let header = ["County", "Precinct", "Active", "All voters"].map(str::to_owned);
        let choices = ["voters=active", "county="].map(|text| Choice::parse(text).unwrap());
        let columns = Columns::guess(&header, Night::Vote, &choices).unwrap();
        assert_eq!(columns.place(ColumnKind::Voters), Some(2));
        assert_eq!(columns.place(ColumnKind::County), None);
        let wrong = |text| {
            let choice = Choice::parse(text)?;
            Columns::guess(&header, Night::Vote, &[choice]).map(|_| ())
        };
        assert!(wrong("voters=Total").unwrap_err().contains("`Total`"));
        assert!(wrong("delegates=Active").unwrap_err().contains("no use"));
        assert!(wrong("voters").unwrap_err().contains("WHAT=HEADER"));
        assert!(wrong("people=Active").unwrap_err().contains("voters"));
    }
}
