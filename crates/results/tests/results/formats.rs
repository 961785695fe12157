//! Tests each format with consistent publications.

use caucus::{County, NO_COUNTY, Roster, Standing, Unit};
use results::{
    Difference, Download, Format, Moment, OfficialStatus, Publication, PublishState, check_file,
    write_checked,
};
use testkit::Night;

use crate::common::{UnitStage, all_confirmed, mixed_stages, publication};
use crate::poll::Poll;

/// A generated night in which the precincts of one county have no county.
fn night_without_a_county(units: u64) -> Night {
    let mut night = Night::small(units);
    let section = night.roster.units().find_map(Unit::section).unwrap();
    let mut counties: Vec<County> = night.roster.sections().cloned().collect();
    let county = counties.iter_mut().find(|it| it.id == *section).unwrap();
    NO_COUNTY.1.clone_into(&mut county.name);
    night.roster = Roster::new(counties, night.roster.units().cloned()).unwrap();
    night
}

#[test]
fn every_format_says_what_was_published_and_always_in_the_same_bytes() {
    let nights = [1, 5, 80].map(Night::small).into_iter();
    for night in nights.chain([1, 20].map(night_without_a_county)) {
        for publication in [
            mixed_stages(&night),
            all_confirmed(&night),
            publication(&night, |_| UnitStage::NotReported),
        ] {
            Download::Press.write_checked(&publication).unwrap();
            for format in Format::ALL {
                let bytes = write_checked(format, &publication).unwrap();
                assert_eq!(
                    write_checked(format, &publication).unwrap(),
                    bytes,
                    "{format}"
                );
            }
        }
    }
}

/// Each format has its own word for this. The common data format defines its words.
#[test]
fn files_say_whether_the_results_are_certified() {
    let mut publication = all_confirmed(&Night::small(5));
    let unofficial = publication.clone();
    publication.certified_at = Some(Moment::parse("2030-02-09T18:00:00Z").unwrap());
    for (official, own_word, nist_word) in [
        (
            OfficialStatus::Certified,
            "certified",
            "\"Status\":\"certified\"",
        ),
        (
            OfficialStatus::Corrected,
            "corrected",
            "\"Status\":\"correction\"",
        ),
    ] {
        publication.official = official;
        for format in Format::ALL {
            let bytes = write_checked(format, &publication).unwrap();
            let text = String::from_utf8(bytes.clone()).unwrap();
            let word = if format == Format::Nist {
                nist_word
            } else {
                own_word
            };
            assert!(
                text.contains(word) && text.contains("2030-02-09T18:00:00Z"),
                "{format}: {text}"
            );
            let read = check_file(format, &unofficial, &bytes);
            assert!(read.is_err() || format == Format::Nist, "{format}");
        }
    }
}

#[test]
fn files_and_feed_have_no_test_line_and_reach_100_percent() {
    let mut poll = Poll::new();
    poll.report("p2", 3, [1, 1, 1]);
    let assert_lacks_test_line = |text: &str| {
        assert!(
            !text.contains("canary") && !text.contains("Test line"),
            "{text}"
        );
    };
    for format in Format::ALL {
        let text = poll.file(Download::Data(format));
        assert_lacks_test_line(&text);
        let has_all_four = match format {
            Format::CsvTidy => {
                let state = text.lines().nth(1).unwrap();
                state.contains(",4,4,0,reported,") && state.contains(",4,4,0,100.00,")
            }
            Format::CsvWide => text.lines().skip(1).count() == 4,
            Format::Json => {
                let (state, _counties) = text.split_once(r#""level":"county""#).unwrap();
                state.contains(r#""units":4,"reported":4,"#)
                    && state.contains(r#""percent_reporting":100.00,"#)
            }
            Format::Nist => text.contains(r#""Status":"unofficial-complete""#),
        };
        assert!(has_all_four, "{format}: {text}");
    }
    let press = poll.file(Download::Press);
    assert_lacks_test_line(&press);
    let total = press.lines().nth(1).unwrap();
    assert!(
        total.starts_with("Total,,,,4,4,") && total.contains(",100.00,"),
        "{total}"
    );
    let feed = poll.feed();
    assert_lacks_test_line(&feed);
    assert_eq!(feed.matches(r#""kind":"report""#).count(), 4, "{feed}");
}

/// Rows of the tidy table of one unit, as `set` and `figure`.
fn tidy_rows(publication: &Publication, unit: &str) -> Vec<(String, String)> {
    let bytes = write_checked(Format::CsvTidy, publication).unwrap();
    let mut table = csv::Reader::from_reader(bytes.as_slice());
    let records = table.records().map(Result::unwrap);
    records
        .filter(|record| &record[4] == unit)
        .map(|record| (record[19].to_owned(), record[20].to_owned()))
        .collect()
}

/// RFC 4180 requires CRLF. Programs that read either kind of line end read the same as before.
#[test]
fn tables_end_their_lines_in_crlf() {
    let publication = mixed_stages(&Night::small(12));
    for format in [Format::CsvTidy, Format::CsvWide] {
        let text = String::from_utf8(write_checked(format, &publication).unwrap()).unwrap();
        assert!(text.ends_with("\r\n") && !text.replace("\r\n", "").contains(['\r', '\n']));
        let records = |text: &str| -> Vec<csv::StringRecord> {
            let mut table = csv::Reader::from_reader(text.as_bytes());
            table.records().map(Result::unwrap).collect()
        };
        assert_eq!(records(&text), records(&text.replace("\r\n", "\n")));
    }
}

#[test]
fn a_withheld_unit_carries_no_figure_and_says_so() {
    let publication = mixed_stages(&Night::small(40));
    let withheld = publication
        .units
        .iter()
        .find(|row| row.report.publish_state() == PublishState::Withheld)
        .unwrap();
    let none = (String::new(), String::new());
    assert_eq!(tidy_rows(&publication, withheld.unit.as_str()), [none]);
    let json = write_checked(Format::Json, &publication).unwrap();
    let json: serde_json::Value = serde_json::from_slice(&json).unwrap();
    let rows = json["units"].as_array().unwrap();
    let row = rows
        .iter()
        .find(|row| row["unit"] == withheld.unit.as_str())
        .unwrap();
    assert_eq!(
        (&row["published"], &row["figures"]),
        (&"withheld".into(), &().into())
    );
    let nist = String::from_utf8(write_checked(Format::Nist, &publication).unwrap()).unwrap();
    let cell = format!("\"GpUnitId\":\"gp-unit-{}\"", withheld.unit);
    assert!(!nist.contains(&cell));
    assert!(nist.contains("\"OtherType\":\"withheld\",\"Status\":\"in-process\""));
}

#[test]
fn a_zero_is_written_and_silence_is_not_a_zero() {
    let publication = mixed_stages(&Night::small(40));
    for row in &publication.units {
        let rows = tidy_rows(&publication, row.unit.as_str());
        match row.report.publish_state() {
            PublishState::NotReported | PublishState::Withheld => assert_eq!(rows.len(), 1),
            // Attendance, undecided, and six figures of each group, most of them 0.
            PublishState::Released => {
                assert_eq!(rows.len(), 2 + 6 * publication.rules.groups().len());
                assert!(rows.iter().all(|(_, figure)| !figure.is_empty()));
            }
        }
    }
    let empty_publication = self::publication(&Night::small(5), |_| UnitStage::NotReported);
    let nist = String::from_utf8(write_checked(Format::Nist, &empty_publication).unwrap()).unwrap();
    assert!(!nist.contains("ElectionResults.VoteCounts"));
}

#[test]
fn a_rehearsal_is_never_taken_for_the_night() {
    let mut publication = all_confirmed(&Night::small(3));
    for format in Format::ALL {
        let text = String::from_utf8(write_checked(format, &publication).unwrap()).unwrap();
        assert!(text.contains("rehearsal"), "{format}");
    }
    publication.mode = receipt::ElectionKind::Live;
    for format in Format::ALL {
        let text = String::from_utf8(write_checked(format, &publication).unwrap()).unwrap();
        assert!(!text.to_lowercase().contains("rehearsal"), "{format}");
    }
}

/// No file is written if the results are not the sums of the units shown.
#[test]
fn a_publication_that_contradicts_itself_is_not_written() {
    let night = Night::small(30);
    let consistent = publication(&night, |_| UnitStage::Released(Standing::ReportedOnce));
    let withheld = publication(&night, |position| match position {
        4 => UnitStage::Withheld(Standing::ReportedOnce),
        _ => UnitStage::Released(Standing::ReportedOnce),
    });
    let mut leaking = withheld;
    leaking.results.clone_from(&consistent.results);
    let mut missing = consistent.clone();
    missing.units.remove(3);
    let mut silent = consistent.clone();
    silent.units[2].standing = Standing::NotReported;
    for (what, broken) in [
        ("leaking", leaking),
        ("missing", missing),
        ("silent", silent),
    ] {
        for format in Format::ALL {
            let fault = write_checked(format, &broken).unwrap_err();
            assert!(
                matches!(fault.what, Difference::Inconsistent(_)),
                "{what}: {fault}"
            );
        }
    }
}

#[test]
fn tables_keep_a_name_from_becoming_a_formula() {
    let mut night = Night::small(1);
    let roster = night.roster.to_string();
    let name = &night.unit(&night.reports[0]).name;
    let roster = roster.replace(&format!(" {name}\n"), " =1+1\n");
    night.roster = Roster::parse(&roster).unwrap();
    for format in [Format::CsvTidy, Format::CsvWide] {
        let text =
            String::from_utf8(write_checked(format, &all_confirmed(&night)).unwrap()).unwrap();
        assert!(
            text.contains(",'=1+1,") && !text.contains(",=1+1"),
            "{text}"
        );
    }
}
