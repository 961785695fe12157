//! The rule file: what an election counts, and everything about its arithmetic that it may choose. `docs/formats.md` has
//! the grammar.
//!
//! ```text
//! ElectionRules   the file: its contests, its kinds of sheets, the embargo and the safeguards
//! ContestRules    one contest: how it is won, and how it divides delegates. Only these rank groups.
//! SheetRules      what both have: the cells of a sheet, and the award of a caucus
//! ```
//!
//! With several contests, the election's sheet has the group `governor.ash`, and the contest's own has `ash`.
//!
//! The two rounds, the minimum of one delegate for a viable group and the order of R4 to R7 are code, not data.

mod award;
mod contest;
mod delegate_rule;
mod edit;
mod election;
mod method;
mod outline;
mod parse;
mod sheet;
mod write;

use alloc::string::String;

use crate::id::GroupId;
pub use award::{
    AwardInputs, AwardRules, AwardVariant, HalfRounding, Pool, Rounding, SatelliteStep, Share,
    ViabilityRule, ViabilityStep,
};
pub use contest::{ContestHeading, ContestRules};
pub use delegate_rule::{DelegateRounding, DelegateRule};
pub use election::ElectionRules;
pub use method::{Base, Method, RequiredShare};
pub(crate) use parse::parse_district;
pub use sheet::SheetRules;

/// The most groups a contest may have. A sheet writes three lines for each within the 512 lines
/// and 8,192 bytes of one note.
pub const MAX_GROUPS: usize = 64;

pub const MAX_CONTESTS: usize = 128;

/// The most groups of all contests together. A totals leaf has a line for each.
pub const MAX_ALL_GROUPS: usize = 512;

/// The most kinds of sheets. Every program that reads the rules keeps the groups of each in memory.
pub const MAX_SHEETS: usize = 4_096;

const HEADING: &str = "precinct-tally/rules/v1";

/// The levels that a rule file can name.
const FIRST_NAMED_LEVEL: u32 = 4;
const NEWEST_LEVEL: u32 = 5;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Group {
    pub id: GroupId,
    pub name: String,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::iowa::IOWA_2020;
    use crate::local_time::LocalTime;
    use crate::quantity::{Delegates, People};
    use crate::telephone::Telephone;
    use alloc::string::ToString;

    fn iowa_with(from: &str, to: &str) -> String {
        assert!(IOWA_2020.contains(from), "{from:?}");
        IOWA_2020.replacen(from, to, 1)
    }

    #[test]
    fn one_set_of_rules_has_one_text() {
        assert_eq!(
            ElectionRules::parse(IOWA_2020).unwrap().to_string(),
            IOWA_2020
        );
        let without_national = IOWA_2020.split("national").next().unwrap();
        let rules = ElectionRules::parse(without_national).unwrap();
        assert!(rules.national_rules().is_none());
        assert_eq!(rules.to_string(), without_national);
    }

    #[test]
    fn a_changed_rule_is_a_changed_file() {
        let rules =
            ElectionRules::parse(&iowa_with("viability 4 15/100", "viability 4 1/10")).unwrap();
        let share = Share::new(1, 10).unwrap();
        let delegates = Delegates::new(9).unwrap();
        assert_eq!(rules.viability(delegates), ViabilityRule::Share(share));
    }

    #[test]
    fn a_satellite_elects_4_to_9_by_attendance() {
        let rules = ElectionRules::iowa_2020();
        for (attendees, delegates) in [
            (0, 0),
            (1, 4),
            (20, 4),
            (21, 5),
            (40, 5),
            (41, 6),
            (60, 6),
            (61, 7),
            (80, 7),
            (81, 8),
            (100, 8),
            (101, 9),
            (5000, 9),
        ] {
            let attendees = People::new(attendees).unwrap();
            assert_eq!(
                rules.satellite_delegates(attendees).get(),
                delegates,
                "{attendees}"
            );
        }
    }

    #[test]
    fn a_file_of_more_lines_of_a_kind_than_64_is_refused_at_the_first_of_them() {
        let many = |kind: &str, count: u32| {
            let line = |n: u32| match kind {
                "group" => alloc::format!("group a{n:03} Group {n}\n"),
                "pool" => alloc::format!("pool A{n:03} 1 - Pool {n}\n"),
                "satellite" => alloc::format!("satellite {} 9\n", 101 + n),
                _ => alloc::format!("viability {} 1/10\n", 4 + n),
            };
            let lines: String = (1..=count).map(line).collect();
            let before = match kind {
                "group" => "group bennet",
                "pool" | "satellite" => "pool CD1",
                _ => "rounding up",
            };
            iowa_with(before, &alloc::format!("{lines}{before}"))
        };
        for (kind, existing, first) in [
            ("viability", 4, 3),
            ("satellite", 6, 9),
            ("pool", 5, 15),
            ("group", 12, 20),
        ] {
            assert_eq!(
                ElectionRules::parse(&many(kind, 64 - existing)).err(),
                None,
                "{kind}"
            );
            let error = ElectionRules::parse(&many(kind, 65 - existing)).unwrap_err();
            let what = alloc::format!("at most 64 `{kind}` lines");
            assert_eq!((error.line, error.what), (first + 64, what));
        }
    }

    #[test]
    fn the_first_results_may_be_expected_at_a_time() {
        let text = iowa_with("2020\n", "2020\nfirst-results 2020-02-03T20:30-06:00\n");
        let time = LocalTime::parse("2020-02-03T20:30-06:00").unwrap();
        let rules_with_line = ElectionRules::parse(&text).unwrap();
        assert_eq!(
            rules_with_line,
            ElectionRules::iowa_2020().with_first_results(time)
        );
        assert_eq!(rules_with_line.to_string(), text);
    }

    #[test]
    fn parse_reads_safeguards_above_the_form() {
        let text = iowa_with("2020\n", "2020\nsafeguards\n");
        let rules_with_line = ElectionRules::parse(&text).unwrap();
        assert_eq!(
            rules_with_line,
            ElectionRules::iowa_2020().with_safeguards()
        );
        assert_eq!(alloc::format!("{rules_with_line}"), text);
        assert!(!rules_with_line.without_safeguards().has_safeguards());
        let error =
            ElectionRules::parse(&iowa_with("2020\n", "2020\nsafeguards yes\n")).unwrap_err();
        assert!(alloc::format!("{error}").contains("write `safeguards` alone"));
    }

    #[test]
    fn parse_reads_embargo_with_and_without_a_time() {
        let expected = "2020\nfirst-results 2020-02-03T20:30-06:00\n";
        let rules_without_line = ElectionRules::parse(&iowa_with("2020\n", expected)).unwrap();
        assert_eq!(rules_without_line.planned_release(), None);
        let text = iowa_with("2020\n", &alloc::format!("{expected}embargo\n"));
        let rules_with_line = ElectionRules::parse(&text).unwrap();
        assert_eq!(
            rules_with_line.planned_release(),
            rules_without_line.first_results_time()
        );
        assert_eq!(rules_with_line.to_string(), text);
        assert_eq!(rules_without_line.with_embargo(), rules_with_line);

        let untimed = ElectionRules::parse(&iowa_with("2020\n", "2020\nembargo\n")).unwrap();
        assert_eq!(untimed, ElectionRules::iowa_2020().with_embargo());
        let error = ElectionRules::parse(&iowa_with("2020\n", "2020\nembargo yes\n")).unwrap_err();
        assert!(error.what.contains("`embargo` alone"), "{error}");
    }

    #[test]
    fn headquarters_may_have_a_telephone_number() {
        let rules_without_line = ElectionRules::iowa_2020();
        assert_eq!(rules_without_line.telephone(), None);
        assert_eq!(
            rules_without_line.to_string(),
            IOWA_2020,
            "files without it stay as they are"
        );
        let text = iowa_with("2020\n", "2020\ntelephone 515-555-0100\n");
        let number = Telephone::parse("515-555-0100").unwrap();
        let rules_with_line = ElectionRules::parse(&text).unwrap();
        assert_eq!(rules_with_line, rules_without_line.with_telephone(number));
        assert_eq!(rules_with_line.to_string(), text);
    }

    #[test]
    fn a_wrong_rule_file_is_refused_with_its_field() {
        for (from, to, error) in [
            (
                "viability 2 1/4",
                "viability 2 5/4",
                "line 4: `viability`: `5/4` is not `whole-room` or a share",
            ),
            (
                "2020\n",
                "2020\ntelephone 515-CAUCUS\n",
                "line 3: `telephone`: `515-CAUCUS` is not a telephone number",
            ),
            (
                "half up",
                "half even",
                "line 8: `half`: `even` is not `up` or `down`",
            ),
            (
                "pool CD1 6 1",
                "pool CD1 6 5",
                "line 15: `pool`: there is no `national district 5` line for its district",
            ),
            (
                "national leaders 5",
                "national leaders",
                "line 37: expected `national leaders …`",
            ),
        ] {
            let text = iowa_with(from, to);
            assert_eq!(ElectionRules::parse(&text).unwrap_err().to_string(), error);
        }
    }

    #[test]
    fn a_wrong_rule_file_is_refused_at_its_line() {
        for (text, line) in [
            (iowa_with("rules/v1", "rules/v2"), 1),
            (iowa_with("title ", "title  "), 2),
            (iowa_with("viability 1 whole-room\n", ""), 3),
            (iowa_with("viability 2 1/4", "viability 2 5/4"), 4),
            (iowa_with("viability 2 1/4", "viability 2 0/4"), 4),
            (iowa_with("viability 3 1/6", "viability 2 1/6"), 5),
            (iowa_with("viability 3 1/6", "viability 03 1/6"), 5),
            (iowa_with("viability 3 1/6", "viability 3 1/6 up"), 5),
            (iowa_with("viability 4 15/100", "viability 10001 15/100"), 6),
            // The whole room elects one delegate.
            (iowa_with("viability 2 1/4\n", ""), 3),
            (iowa_with("viability 2 1/4", "viability 2 whole-room"), 4),
            (iowa_with("rounding up\n", ""), 7),
            (iowa_with("rounding up", "rounding nearest"), 7),
            (iowa_with("half up", "half even"), 8),
            (iowa_with("satellite 1 4", "satellite 1 0"), 9),
            (iowa_with("satellite 21 5", "satellite 21 20000"), 10),
            (iowa_with("satellite 1 4", "satellite 2 4"), 9),
            (iowa_with("satellite 41 6", "satellite 41 4"), 11),
            (iowa_with("satellite 41 6", "satellite 21 6"), 11),
            (iowa_with("pool CD1 6 1", "pool CD1 -6 1"), 15),
            (iowa_with("pool CD1 6 1", "pool CD1 6 5"), 15),
            (iowa_with("pool CD3 18 3", "pool CD3 18 0"), 17),
            (iowa_with("pool CD2", "pool CD1"), 16),
            (iowa_with("group biden Joe Biden\n", ""), 0),
            (iowa_with("group biden", "group bennet"), 21),
            (iowa_with("group biden Joe Biden", "group biden"), 21),
            (
                iowa_with("group biden Joe Biden", "group biden Amy Klobuchar"),
                25,
            ),
            (iowa_with("group bennet", "group ben/net"), 20),
            (iowa_with("national district 2", "national district 1"), 33),
            (iowa_with("national district 4 5\n", ""), 18),
            (iowa_with("national at-large 9\n", ""), 36),
            (
                iowa_with("national at-large 9", "national at-large nine"),
                36,
            ),
            (
                iowa_with("national share 15/100", "national share 115/100"),
                38,
            ),
            (iowa_with("national share 15/100\n", ""), 38),
            (IOWA_2020.split("group").next().unwrap().into(), 20),
            (alloc::format!("{IOWA_2020}more\n"), 39),
        ] {
            let parsed = ElectionRules::parse(&text);
            if line == 0 {
                assert!(parsed.is_ok(), "a contest may leave a group out");
            } else {
                assert_eq!(parsed.unwrap_err().line, line, "{text}");
            }
        }
    }
}
