//! Reads a list of chairs: whom headquarters can call about which precinct, and when its caucus should
//! have ended.

use std::collections::BTreeMap;

use caucus::{Roster, Unit, UnitId};
use headquarters::{ChairContact, ListedChair};
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use release::{Row, Table};
use text::words;

use super::Problem;
use super::column_kind::ColumnKind;
use super::columns::Columns;
use super::ids::{candidates, county_words};
use super::precinct::Precinct;

/// How to read the times in a list.
#[derive(Debug, Clone)]
pub(crate) struct Clock {
    /// The time zone of the caucuses.
    pub(crate) zone: TimeZone,
    /// A time without a date is the first one after this.
    pub(crate) opens: Timestamp,
    /// When caucuses end if the list has no time for them.
    pub(crate) ends: Option<String>,
}

/// Reads every row. Several rows for one precinct are several people. A row without a name and a number
/// means that the precinct has no chair.
pub(crate) fn chairs(
    table: &Table,
    columns: &Columns,
    roster: &Roster,
    clock: &Clock,
) -> Result<Vec<ListedChair>, Vec<Problem>> {
    let places = Places::of(roster);
    let (mut chairs, mut problems) = (BTreeMap::new(), Vec::new());
    for row in table.rows() {
        match chair(row, columns, &places, clock) {
            Ok((unit, contact, ends)) => {
                let chair = chairs.entry(unit.clone()).or_insert_with(|| ListedChair {
                    unit: unit.to_string(),
                    people: Vec::new(),
                    ends,
                });
                chair.people.extend(contact);
                chair.ends = chair.ends.max(ends);
            }
            Err(what) => problems.push(Problem::new(row.line(), what)),
        }
    }
    if problems.is_empty() {
        Ok(chairs.into_values().collect())
    } else {
        Err(problems)
    }
}

fn chair(
    row: Row<'_>,
    columns: &Columns,
    places: &Places<'_>,
    clock: &Clock,
) -> Result<(UnitId, Option<ChairContact>, Option<u64>), String> {
    let text = |kind| columns.cell(row, kind).trim();
    let precinct = Precinct {
        line: row.line(),
        name: text(ColumnKind::Name).to_owned(),
        code: text(ColumnKind::Id).to_owned(),
        county: text(ColumnKind::County).to_owned(),
        ..Precinct::default()
    };
    let unit = places.find(&precinct)?;
    let names = [ColumnKind::Chair, ColumnKind::Surname].map(text);
    let name = names.join(" ").trim().to_owned();
    let phone = text(ColumnKind::Phone).to_owned();
    if phone.is_empty() && !name.is_empty() {
        return Err("this person has no number; write one, or delete the line".to_owned());
    }
    if !phone.is_empty() && !phone.contains(|sign: char| sign.is_ascii_digit()) {
        return Err("the number of this person has no digit".to_owned());
    }
    let contact = (!phone.is_empty()).then_some(ChairContact { name, phone });
    let own = text(ColumnKind::Ends);
    let ends = if own.is_empty() {
        clock.ends.as_deref()
    } else {
        Some(own)
    };
    let ends = ends.map(|ends| clock.read(ends)).transpose()?;
    Ok((unit, contact, ends))
}

impl Clock {
    /// A time as people write it, in Unix milliseconds: `8:10 p.m.`, `20:10`, `2028-01-31 20:10`.
    fn read(&self, text: &str) -> Result<u64, String> {
        let wrong =
            || format!("`{text}` is not a time; write it as 20:10, 8:10 PM or 2028-01-31 20:10");
        let plain = text.to_lowercase().replace(['.', '\u{a0}', '\u{202f}'], "");
        let plain = plain.replace(" am", "am").replace(" pm", "pm");
        let of_day = |text: &str| {
            let forms = ["%H:%M", "%H:%M:%S", "%I:%M%p", "%I%p", "%I:%M:%S%p"];
            let mut read = forms.iter().map(|form| Time::strptime(form, text));
            read.find_map(Result::ok)
        };
        let moment = if let Some((day, time)) = plain.trim().split_once([' ', 't']) {
            let forms = ["%Y-%m-%d", "%m/%d/%Y"];
            let mut read = forms.iter().map(|form| Date::strptime(form, day));
            let day = read.find_map(Result::ok).ok_or_else(wrong)?;
            self.at(day.to_datetime(of_day(time).ok_or_else(wrong)?))
        } else {
            let time = of_day(plain.trim()).ok_or_else(wrong)?;
            let first = self.opens.to_zoned(self.zone.clone()).date();
            let moment = self.at(first.to_datetime(time));
            match moment {
                Some(moment) if moment < self.opens => first
                    .checked_add(1.day())
                    .ok()
                    .and_then(|next| self.at(next.to_datetime(time))),
                moment => moment,
            }
        };
        let milliseconds = moment.map(|moment| u64::try_from(moment.as_millisecond()));
        milliseconds.and_then(Result::ok).ok_or_else(wrong)
    }

    fn at(&self, time: DateTime) -> Option<Timestamp> {
        let zoned = time.to_zoned(self.zone.clone()).ok()?;
        Some(zoned.timestamp())
    }
}

/// Finds the precincts of an election by any name that a list may use.
struct Places<'a> {
    roster: &'a Roster,
    /// By their ids in lower case.
    ids: BTreeMap<String, &'a Unit>,
    names: BTreeMap<Vec<String>, Vec<&'a Unit>>,
}

impl<'a> Places<'a> {
    fn of(roster: &'a Roster) -> Self {
        let mut names: BTreeMap<Vec<String>, Vec<&Unit>> = BTreeMap::new();
        for unit in roster.units() {
            names.entry(words(&unit.name)).or_default().push(unit);
        }
        let ids = roster
            .units()
            .map(|unit| (unit.id.as_str().to_lowercase(), unit));
        Self {
            roster,
            ids: ids.collect(),
            names,
        }
    }

    fn find(&self, precinct: &Precinct) -> Result<UnitId, String> {
        let by_id = candidates(precinct).find_map(|id| self.ids.get(&id.as_str().to_lowercase()));
        if let Some(unit) = by_id {
            return Ok(unit.id.clone());
        }
        let called = if precinct.name.is_empty() {
            &precinct.code
        } else {
            &precinct.name
        };
        let named = self.names.get(&words(called)).into_iter().flatten();
        let named: Vec<_> = named
            .filter(|unit| self.is_in(unit, &precinct.county))
            .collect();
        match named.as_slice() {
            [unit] => Ok(unit.id.clone()),
            [] => Err(format!(
                "the election has no precinct `{called}`; write its name or id as on its cards"
            )),
            [..] => Err(format!(
                "the election has several precincts `{called}`; add a column with the county, or with the ids"
            )),
        }
    }

    fn is_in(&self, unit: &Unit, county: &str) -> bool {
        let area = unit.kind.area();
        let mut counties = self.roster.counties();
        let name = counties.find(|county| county.id.as_str() == area);
        county.is_empty()
            || area.eq_ignore_ascii_case(county)
            || name.is_some_and(|own| county_words(&own.name) == county_words(county))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROSTER: &str = "\
precinct-tally/roster/v1
county C01 - - - Adair
county C02 - - - Polk
unit P-0001 precinct C01 - Ward 1
unit P-0002 precinct C02 - Ward 1
unit polk-ankeny-2 precinct C02 - Ankeny 2
";

    fn read(text: &str) -> Result<Vec<ListedChair>, Vec<Problem>> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("chairs.csv");
        std::fs::write(&file, text).unwrap();
        let kinds = ColumnKind::OF_CHAIRS;
        let table = Table::read_any(&file, |cell| Columns::is_known(kinds, cell, &[])).unwrap();
        let columns = Columns::among(kinds, table.header(), &[]).unwrap();
        chairs(&table, &columns, &Roster::parse(ROSTER).unwrap(), &clock())
    }

    /// Lists in the forms that county parties use, and whom to call about which precinct.
    #[test]
    fn a_list_is_read_whatever_its_columns_are_called() {
        for text in [
            "Precinct,Chair,Phone\np-0001,Ana Ruiz,515 555 0101\nP-0002,Jo Park,(515) 555-0102\n",
            "County,Precinct,Name,Cell\nAdair County,Ward 1,Ana Ruiz,515 555 0101\nPolk,ward 1,Jo Park,(515) 555-0102\n",
            "First Name;Last Name;Phone Number;Email;Precinct ID\nAna;Ruiz;515 555 0101;a@example.org;P-0001\nJo;Park;(515) 555-0102;;P-0002\n",
            "Condado,Recinto,Presidenta,Teléfono\nAdair,Ward 1,Ana Ruiz,515 555 0101\nPolk,Ward 1,Jo Park,(515) 555-0102\n",
        ] {
            let chairs = read(text).unwrap();
            let people = chairs.iter().flat_map(|chair| {
                let people = chair.people.iter();
                people.map(|one| (chair.unit.as_str(), one.name.as_str(), one.phone.as_str()))
            });
            let expected = [
                ("P-0001", "Ana Ruiz", "515 555 0101"),
                ("P-0002", "Jo Park", "(515) 555-0102"),
            ];
            assert_eq!(people.collect::<Vec<_>>(), expected, "{text}");
        }
    }

    #[test]
    fn a_precinct_has_several_people_or_none() {
        let text = "Precinct,Chair,Phone,End time\nP-0001,Ana,5550101,8 PM\nP-0001,Jo,5550102,8:10 PM\nAnkeny 2,,,\n";
        let chairs = read(text).unwrap();
        let people: Vec<usize> = chairs.iter().map(|chair| chair.people.len()).collect();
        assert_eq!(people, [2, 0]);
        assert_eq!(chairs[0].ends, Some(clock().read("20:10").unwrap()));
        assert_eq!(chairs[1].ends, None);
    }

    #[test]
    fn a_line_that_cannot_be_used_is_named_and_repeats_no_number() {
        for (row, words) in [
            ("Ward 9,Ana,5550101", "no precinct `Ward 9`"),
            ("Ward 1,Ana,5550101", "several precincts"),
            ("P-0001,Ana,", "no number"),
            ("P-0001,Ana,unknown", "no digit"),
        ] {
            let problems = read(&format!("Precinct,Chair,Phone\n{row}\n")).unwrap_err();
            assert_eq!(problems[0].line, 2, "{row}");
            assert!(problems[0].what.contains(words), "{}", problems[0]);
            assert!(!problems[0].what.contains("555"), "{}", problems[0]);
        }
    }

    fn clock() -> Clock {
        Clock {
            zone: TimeZone::get("America/Chicago").unwrap(),
            // 6 p.m. in Iowa.
            opens: "2028-02-01T00:00:00Z".parse().unwrap(),
            ends: None,
        }
    }

    #[test]
    fn a_time_is_the_first_one_after_the_opening() {
        for (text, expected) in [
            ("20:10", "2028-02-01T02:10:00Z"),
            ("8:10 PM", "2028-02-01T02:10:00Z"),
            ("8:10 p.m.", "2028-02-01T02:10:00Z"),
            ("8pm", "2028-02-01T02:00:00Z"),
            ("0:15", "2028-02-01T06:15:00Z"),
            ("2028-01-31 19:00", "2028-02-01T01:00:00Z"),
            ("1/31/2028 7:00 PM", "2028-02-01T01:00:00Z"),
        ] {
            let expected: Timestamp = expected.parse().unwrap();
            let read = clock().read(text).unwrap();
            assert_eq!(
                i64::try_from(read).unwrap(),
                expected.as_millisecond(),
                "{text}"
            );
        }
        for text in ["late", "25:10", "8", "2028-01-31"] {
            assert!(clock().read(text).is_err(), "{text}");
        }
    }
}
