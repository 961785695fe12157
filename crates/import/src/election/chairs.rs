//! Reads a list of chairs: whom headquarters can call about which precinct, and when its caucus should
//! have ended.

use std::collections::{BTreeMap, BTreeSet};

use caucus::Roster;
use headquarters::{ChairContact, ListedChair};
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use spreadsheet::{Row, Table};

use super::precinct_reader::PrecinctReader;
use super::row_kinds::classify_rows;
use super::unit_index::UnitIndex;
use super::{ColumnKind, Columns, NamedLine, Problem, phone, sums};

#[derive(Debug, Clone)]
pub struct EndTimeReader {
    pub zone: TimeZone,
    /// A time without a date is the first one after this.
    pub opens: Timestamp,
    pub closes: Timestamp,
    /// Whether a later time is refused. A rehearsal may use the list of the real night.
    pub refuses_late_times: bool,
    /// When caucuses end if the list has no time for them.
    pub default_end: Option<String>,
}

/// A list of chairs, and the lines that a person should know about.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ParsedChairs {
    pub chairs: Vec<ListedChair>,
    /// People without a number, who were left out. The text is their precinct's id, because their names are private.
    pub without_phone: Vec<NamedLine>,
    pub left_out_lines: Vec<u64>,
}

/// Reads every row. Several rows for one precinct are several people. A row without a number means that no chair can be
/// called. Rows of totals, headings and notes are skipped.
pub fn read_chairs(
    table: &Table,
    columns: &Columns,
    roster: &Roster,
    time_reader: &EndTimeReader,
) -> Result<ParsedChairs, Vec<Problem>> {
    let unit_index = UnitIndex::new(roster);
    let other_phones = columns.unused_of_kind(ColumnKind::Phone, table.header());
    let mut chairs = BTreeMap::new();
    let mut problems = Vec::new();
    let mut parsed = ParsedChairs::default();
    let reader = PrecinctReader::new(table, columns);
    let classified_rows = classify_rows(table, columns);
    let precincts = classified_rows.iter().map(|it| reader.read_classified(it));
    let precincts: Vec<_> = precincts.collect();
    let (sums, _) = sums::split_off_sums(&precincts);
    let sums: BTreeSet<u64> = sums.iter().map(|sum| sum.line).collect();
    for (classified_row, precinct) in classified_rows.iter().zip(&precincts) {
        let row = classified_row.row;
        let line = row.line();
        let unit = unit_index.find(precinct);
        let unit = unit.map_err(|why| reader.find_mangled_cell(row).unwrap_or(why));
        if unit.is_err() && classified_row.is_left_out() {
            parsed.left_out_lines.push(line);
            continue;
        }
        let people = read_contacts(row, columns, &other_phones, time_reader);
        let has_value = |kind| !columns.cell(row, kind).is_empty();
        let has_person = has_value(ColumnKind::Chair) || has_value(ColumnKind::Surname);
        let has_no_number = people.as_ref().is_ok_and(|(all, _)| all.is_empty());
        let is_unnamed_sum =
            precinct.name.is_empty() && precinct.code.is_empty() && has_no_number && !has_person;
        if unit.is_err() && (is_unnamed_sum || sums.contains(&line)) {
            continue;
        }
        match unit.and_then(|unit| Ok((unit, people?))) {
            Ok((unit, (contacts, ends))) => {
                if has_no_number && (has_person || has_value(ColumnKind::Phone)) {
                    let text = unit.to_string();
                    parsed.without_phone.push(NamedLine { line, text });
                }
                let chair = chairs.entry(unit.clone()).or_insert_with(|| ListedChair {
                    unit: unit.to_string(),
                    people: Vec::new(),
                    ends,
                });
                chair.people.extend(contacts);
                chair.ends = chair.ends.max(ends);
            }
            Err(what) => problems.push(Problem::new(line, what)),
        }
    }
    parsed.chairs = chairs.into_values().collect();
    problems.is_empty().then_some(parsed).ok_or(problems)
}

/// Whom a row names, and when the caucus ends. A cell without a digit, such as `TBD`, has no number.
fn read_contacts(
    row: Row<'_>,
    columns: &Columns,
    other_phones: &[usize],
    time_reader: &EndTimeReader,
) -> Result<(Vec<ChairContact>, Option<u64>), String> {
    let cell_text = |kind| columns.cell(row, kind).trim();
    let [first_name, last_name] =
        [ColumnKind::Chair, ColumnKind::Surname].map(|kind| columns.text(row, kind));
    let name = if first_name.ends_with(&format!(" {last_name}")) {
        first_name
    } else {
        format!("{first_name} {last_name}").trim().to_owned()
    };
    let cell = cell_text(ColumnKind::Phone);
    let numbers = if cell.contains(char::is_numeric) {
        phone::parse_numbers(cell)?
    } else {
        let mut others = other_phones.iter().map(|index| row.cell(*index).trim());
        let numbers = others.find_map(|cell| phone::parse_numbers(cell).ok());
        numbers.unwrap_or_default()
    };
    let contact = |phone| ChairContact {
        name: name.clone(),
        phone,
    };
    let contacts = numbers.into_iter().map(contact).collect();
    let row_end = Some(cell_text(ColumnKind::Ends)).filter(|it| !it.is_empty());
    let ends = row_end.or(time_reader.default_end.as_deref());
    let ends = ends.map(|it| time_reader.parse_millis(it)).transpose()?;
    Ok((contacts, ends))
}

impl EndTimeReader {
    /// A time as people write it, in Unix milliseconds: `8:10 p.m.`, `20:10`, `2028-01-31 20:10`.
    fn parse_millis(&self, text: &str) -> Result<u64, String> {
        let format_error =
            || format!("`{text}` is not a time; write it as 20:10, 8:10 PM or 2028-01-31 20:10");
        let normalized = text.to_lowercase().replace(['.', '\u{a0}', '\u{202f}'], "");
        let normalized = normalized.replace(" am", "am").replace(" pm", "pm");
        let parse_time = |text: &str| {
            let formats = ["%H:%M", "%H:%M:%S", "%I:%M%p", "%I%p", "%I:%M:%S%p"];
            let mut attempts = formats.iter().map(|pattern| Time::strptime(pattern, text));
            attempts.find_map(Result::ok)
        };
        let moment = if let Some((day, time)) = normalized.trim().split_once([' ', 't']) {
            let formats = ["%Y-%m-%d", "%m/%d/%Y"];
            let mut attempts = formats.iter().map(|pattern| Date::strptime(pattern, day));
            let day = attempts.find_map(Result::ok).ok_or_else(format_error)?;
            let time = day.to_datetime(parse_time(time).ok_or_else(format_error)?);
            self.timestamp(time).ok_or_else(format_error)?
        } else {
            let time = parse_time(normalized.trim()).ok_or_else(format_error)?;
            let moment = self.resolve_time(time, is_ambiguous(normalized.trim(), time));
            let what = "may be morning or evening; write it as 8:00 PM or 20:00";
            moment.ok_or_else(|| format!("`{text}` {what}"))?
        };
        if self.refuses_late_times && moment > self.closes {
            let time_text = self.format_time(moment);
            let closes = self.format_time(self.closes);
            return Err(format!(
                "`{text}` is {time_text}, after the election closes at {closes}; correct it, or give --time-zone"
            ));
        }
        u64::try_from(moment.as_millisecond()).map_err(|_| format_error())
    }

    /// The first such time after the opening. If it may be morning or evening, it is the one before the election closes.
    fn resolve_time(&self, time: Time, is_ambiguous: bool) -> Option<Timestamp> {
        let first_day = self.opens.to_zoned_datetime(self.zone.clone()).date();
        let after_opening = |time| {
            let days = first_day.series(1.day()).take(2);
            let mut moments = days.filter_map(|day| self.timestamp(day.to_datetime(time)));
            moments.find(|moment| *moment >= self.opens)
        };
        if !is_ambiguous {
            return after_opening(time);
        }
        let am_and_pm = [time, time.wrapping_add(12.hours())].into_iter();
        let mut am_and_pm = am_and_pm.filter_map(after_opening);
        am_and_pm.find(|moment| *moment <= self.closes)
    }

    pub fn format_time(&self, moment: Timestamp) -> String {
        let local_time = moment.to_zoned_datetime(self.zone.clone());
        local_time.strftime("%Y-%m-%d %H:%M %Z").to_string()
    }

    fn timestamp(&self, time: DateTime) -> Option<Timestamp> {
        let local_time = time.to_zoned_datetime(self.zone.clone()).ok()?;
        Some(local_time.timestamp())
    }
}

/// Whether a time such as `8:00` lacks the AM or PM that it needs. `08:00` and `20:00` need none.
fn is_ambiguous(text: &str, time: Time) -> bool {
    (1..=12).contains(&time.hour()) && !text.starts_with('0') && !text.ends_with('m')
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::election::tests::table_of;
    use crate::election::{NightTemplate, roster};

    const ROSTER: &str = "\
precinct-tally/roster/v1
county C01 - - - Adair
county C02 - - - Polk
unit P-0001 precinct C01 - Ward 1
unit P-0002 precinct C02 - Ward 1
unit polk-ankeny-2 precinct C02 - Ankeny 2
";

    fn read(text: &str) -> Result<Vec<ListedChair>, Vec<Problem>> {
        let table = table_of(text, ColumnKind::OF_CHAIRS);
        let columns = Columns::guess_among(ColumnKind::OF_CHAIRS, &table, &[]).unwrap();
        read_chairs(
            &table,
            &columns,
            &Roster::parse(ROSTER).unwrap(),
            &time_reader(),
        )
        .map(|it| it.chairs)
    }

    /// Lists in the forms that county parties use, and whom to call about which precinct.
    #[test]
    fn a_list_is_read_whatever_its_columns_are_called() {
        for text in [
            "Precinct,Chair,Phone\np-0001,Ana Ruiz,515 555 0101\nP-0002,Jo Park,(515) 555-0102\n",
            "County,Precinct,Name,Cell\nAdair County,Ward 1,Ana Ruiz,515 555 0101\nPolk,ward 1,Jo Park,(515) 555-0102\n",
            "First Name;Last Name;Phone Number;Email;Precinct ID\nAna;Ruiz;515 555 0101;a@example.org;P-0001\nJo;Park;(515) 555-0102;;P-0002\n",
            "Precinct ID,Name,Surname,Phone\nP-0001,Ana,Ruiz,515 555 0101\nP-0002,Jo,Park,(515) 555-0102\n",
            "Precinct,Full Name,Last Name,Phone\nP-0001,Ana Ruiz,Ruiz,515 555 0101\nP-0002,Jo Park,Park,(515) 555-0102\n",
            "Precinct,Chair,Phone\nADAIR COUNTY,,\nWard 1,Ana Ruiz,515 555 0101\nPOLK COUNTY,,\nWard 1,Jo Park,(515) 555-0102\n",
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
        assert_eq!(
            chairs[0].ends,
            Some(time_reader().parse_millis("20:10").unwrap())
        );
        assert_eq!(chairs[1].ends, None);
    }

    #[test]
    fn a_line_that_cannot_be_used_is_named_and_repeats_no_number() {
        for (row, expected) in [
            ("Ward 9,Ana,5550101", "no precinct `Ward 9`"),
            ("Ward 1,Ana,5550101", "several precincts"),
            ("P-0001,Ana,555", "too few"),
        ] {
            let problems = read(&format!("Precinct,Chair,Phone\n{row}\n")).unwrap_err();
            assert_eq!(problems[0].line, 2, "{row}");
            assert!(problems[0].what.contains(expected), "{}", problems[0]);
            assert!(!problems[0].what.contains("555"), "{}", problems[0]);
        }
    }

    #[test]
    fn chairs_reads_the_list_that_the_roster_was_made_of() {
        for text in [
            "County,Precinct,Voters,Chair,Phone\nA,X,5,Al,5550101\nA,Y,6,Bo,5550102\nA,Total,11,2,\n,,11,,\n",
            "Town,Ward,Precinct,Chair,Phone\nA,1,1,Al,5550101\nA,2,1,Bo,5550102\n",
            "Code,County,Precinct,Chair,Phone\n1,A,X,Al,5550101\n1,A,Y,Bo,5550102\n",
            "County,Id,Precinct,CD,Chair,Phone\nA,1.0,Hall,3,Al,5550101\nA,2.0,Hall,4,Bo,5550102\n",
            "PrecinctName,Chair,Reach at\n\"X\nhall\",Al,515-555-0101\nY,Bo,515-555-0102\n",
        ] {
            let table = table_of(text, ColumnKind::OF_PRECINCTS);
            let columns = Columns::guess(&table, NightTemplate::Vote, &[]).unwrap();
            let list = crate::election::read_precincts(
                &table,
                &columns,
                NightTemplate::Vote,
                None,
                |_| None,
            )
            .unwrap();
            let roster = roster(&list.precincts, NightTemplate::Vote, None).unwrap();
            let columns = Columns::guess_among(ColumnKind::OF_CHAIRS, &table, &[]).unwrap();
            let chairs = read_chairs(&table, &columns, &roster, &time_reader())
                .unwrap()
                .chairs;
            let names: Vec<&str> = chairs
                .iter()
                .map(|chair| chair.people[0].name.as_str())
                .collect();
            assert_eq!(names, ["Al", "Bo"], "{text}");
        }
    }

    fn time_reader() -> EndTimeReader {
        EndTimeReader {
            zone: TimeZone::get("America/Chicago").unwrap(),
            // 6 p.m. in Iowa.
            opens: "2028-02-01T00:00:00Z".parse().unwrap(),
            closes: "2028-02-01T07:00:00Z".parse().unwrap(),
            refuses_late_times: true,
            default_end: None,
        }
    }

    #[test]
    fn chairs_refuses_a_row_whose_id_name_and_county_disagree() {
        let header = "Id,County,Precinct Name,Chair,Phone\n";
        for row in [
            "P-0001,Polk,Ward 1",
            "P-0001,Adair,Ankeny 2",
            "P-0001,,Ward 2",
        ] {
            let problems = read(&format!("{header}{row},Ana,5550101\n")).unwrap_err();
            assert!(problems[0].what.contains("another name or county"), "{row}");
        }
        read(&format!(
            "{header}P-0001,Adair County,ward 1 (school),Ana,5550101\n"
        ))
        .unwrap();
    }

    #[test]
    fn read_chairs_names_people_without_a_number_and_loads_the_others() {
        let text = "Precinct,Chair,Phone\nP-0001,TBD,\nP-0002,Jo,5550102\nAnkeny 2,Al,unknown\n";
        let table = table_of(text, ColumnKind::OF_CHAIRS);
        let columns = Columns::guess_among(ColumnKind::OF_CHAIRS, &table, &[]).unwrap();
        let roster = Roster::parse(ROSTER).unwrap();
        let parsed = read_chairs(&table, &columns, &roster, &time_reader()).unwrap();
        let people: Vec<usize> = parsed.chairs.iter().map(|it| it.people.len()).collect();
        assert_eq!(people, [0, 1, 0]);
        let lines: Vec<u64> = parsed.without_phone.iter().map(|it| it.line).collect();
        assert_eq!(lines, [2, 4]);
    }

    #[test]
    fn chairs_takes_the_home_number_where_the_cell_is_empty() {
        let text = "Precinct,Chair,Cell Phone,Home Phone\nP-0001,Ana,,5550101\nP-0002,Jo,5550102,5550103\n";
        let people = read(text)
            .unwrap()
            .into_iter()
            .flat_map(|chair| chair.people);
        let phones: Vec<String> = people.map(|person| person.phone).collect();
        assert_eq!(phones, ["5550101", "5550102"]);
    }

    #[test]
    fn a_time_is_the_first_one_after_the_opening() {
        for (text, expected) in [
            ("20:10", "2028-02-01T02:10:00Z"),
            ("8:10 PM", "2028-02-01T02:10:00Z"),
            ("8:10 p.m.", "2028-02-01T02:10:00Z"),
            ("8:00", "2028-02-01T02:00:00Z"),
            ("12:30", "2028-02-01T06:30:00Z"),
            ("8pm", "2028-02-01T02:00:00Z"),
            ("0:15", "2028-02-01T06:15:00Z"),
            ("2028-01-31 19:00", "2028-02-01T01:00:00Z"),
            ("1/31/2028 7:00 PM", "2028-02-01T01:00:00Z"),
        ] {
            let expected: Timestamp = expected.parse().unwrap();
            let read = time_reader().parse_millis(text).unwrap();
            assert_eq!(
                i64::try_from(read).unwrap(),
                expected.as_millisecond(),
                "{text}"
            );
        }
        for text in [
            "late",
            "25:10",
            "8",
            "2028-01-31",
            "3:00",
            "8:00 AM",
            "08:00",
        ] {
            assert!(time_reader().parse_millis(text).is_err(), "{text}");
        }
    }
}
