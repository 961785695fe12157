//! The checks of published figures, each with a case that has a finding and one that has none.

#![expect(
    clippy::unwrap_used,
    reason = "a test fails by panicking, in its helpers too"
)]

use caucus::{
    County, ElectionRules, FindingCode, GroupId, People, PublishedFigure, PublishedRow,
    RoundedScore, SiteExplanation, changed_after_publication, empty_row_finding, explain_precinct,
    explain_site, pool_total_finding,
};

fn people(count: u64) -> People {
    People::new(count).unwrap()
}

fn row(cells: &[(&str, u64, u64, &str)]) -> PublishedRow {
    let cell = |(group, first, last, sde): &(&str, u64, u64, &str)| {
        let figure = PublishedFigure {
            first: people(*first),
            last: people(*last),
            sde: RoundedScore::parse(sde).unwrap(),
        };
        (GroupId::parse(group).unwrap(), figure)
    };
    cells.iter().map(cell).collect()
}

#[test]
fn a_published_decimal_is_read_exactly_and_written_with_four_places() {
    for (text, ten_thousandths, expected_text) in [
        ("0", 0, "0.0000"),
        ("0.24", 2400, "0.2400"),
        ("12.0693", 120_693, "12.0693"),
        ("2152.8894", 21_528_894, "2152.8894"),
    ] {
        let sde = RoundedScore::parse(text).unwrap();
        assert_eq!(sde.ten_thousandths(), ten_thousandths);
        assert_eq!(sde.to_string(), expected_text);
    }
    for bad in [
        "", ".5", "1.", "1.23456", "-1", "01", "1e-5", "1.2.3", "0.+1",
    ] {
        assert_eq!(RoundedScore::parse(bad), None, "{bad:?}");
    }
}

#[test]
fn a_row_of_nothing_is_named() {
    let empty_row = row(&[("biden", 0, 0, "0"), ("sanders", 0, 0, "0")]);
    assert_eq!(
        empty_row_finding(&empty_row).unwrap().for_headquarters(),
        "E_empty_row: published as reported, and every figure is 0"
    );
    assert_eq!(empty_row_finding(&row(&[("biden", 1, 0, "0")])), None);
}

/// 4/51 is 0.0784. One and three delegates are worth 0.0784 and 0.2353, and no number of delegates is worth 0.1.
#[test]
fn a_precinct_s_worth_is_a_whole_number_of_delegates() {
    let county = County::parse_line("county 19001 51 4 3 Adair").unwrap();
    let valid_row = row(&[("biden", 9, 9, "0.0784"), ("sanders", 9, 9, "0.2353")]);
    let delegates = explain_precinct(&county, &valid_row).unwrap();
    let counts: Vec<u64> = delegates.iter().map(|(_, count)| count.get()).collect();
    assert_eq!(counts, [1, 3]);
    let wrong_row = row(&[("biden", 9, 9, "0.0784"), ("sanders", 9, 9, "0.1")]);
    let finding = explain_precinct(&county, &wrong_row).unwrap_err();
    assert_eq!(
        finding.for_headquarters(),
        "E_sde_not_multiple [sanders]: sanders 0.1000; one delegate is worth 4/51"
    );
    let worthless = County::parse_line("county 19001 51 0 3 Adair").unwrap();
    assert!(explain_precinct(&worthless, &valid_row).is_err());
}

/// A site of 16 in a pool of 1,187 worth 4 elects four, each worth 4*16/(1187*4) = 0.0135.
#[test]
fn a_site_s_worth_follows_from_its_head_count_and_its_pool_s() {
    let rules = ElectionRules::iowa_2020();
    let pool = rules.pools().last().unwrap();
    let site = |cells: &[(&str, u64, u64, &str)]| {
        explain_site(&rules, pool, people(1187), &[people(1100)], &row(cells))
    };
    let counted = site(&[("biden", 12, 12, "0.0404"), ("sanders", 4, 4, "0.0135")]);
    let counts: Vec<u64> = counted
        .delegates()
        .unwrap()
        .iter()
        .map(|(_, n)| n.get())
        .collect();
    assert_eq!((counts, counted.finding()), (vec![3, 1], None));
    // As of 1,100 in the pool: 4*16/(1100*4) = 0.0145.
    let stale = site(&[("biden", 12, 12, "0.0436"), ("sanders", 4, 4, "0.0145")]);
    assert!(
        matches!(stale, SiteExplanation::EarlierPoolAttendance { .. }),
        "{stale:?}"
    );
    assert_eq!(
        stale.finding().unwrap().for_headquarters(),
        "E_stale_pool_share: as of 1100 people in the pool, there are 1187"
    );
    // As of 18 people: 4*18/(1187*4) = 0.0152.
    let other = site(&[("biden", 12, 12, "0.0455"), ("sanders", 4, 4, "0.0152")]);
    assert_eq!(
        other.finding().unwrap().for_headquarters(),
        "E_sat_attendance_vs_sde: worth as of 18 people, first 16"
    );
    let none = site(&[("biden", 12, 12, "0.0001"), ("sanders", 4, 4, "9.0000")]);
    let finding = none.finding().unwrap();
    assert_eq!(
        (none.delegates(), finding.code),
        (None, FindingCode::SdeNotMultiple)
    );
}

#[test]
fn a_pool_s_sites_add_up_to_what_it_is_worth() {
    let rules = ElectionRules::iowa_2020();
    let pool = rules.pools().last().unwrap();
    let sites = |sde| {
        [
            row(&[("biden", 9, 9, "2.0001")]),
            row(&[("warren", 9, 9, sde)]),
        ]
    };
    assert_eq!(pool_total_finding(pool, &sites("1.9999")), None);
    assert_eq!(
        pool_total_finding(pool, &sites("2.0000")),
        None,
        "rounded twice"
    );
    assert_eq!(
        pool_total_finding(pool, &sites("2.0419"))
            .unwrap()
            .for_headquarters(),
        "E_pool_total_differs: the sites of OOS add up to 4.0420, the pool is worth 4"
    );
    assert_eq!(
        pool_total_finding(pool, &[row(&[("biden", 0, 0, "0")])]),
        None
    );
}

#[test]
fn a_figure_that_changes_between_releases_is_named() {
    let earlier = row(&[("biden", 5, 6, "0.0784"), ("sanders", 7, 0, "0")]);
    assert_eq!(changed_after_publication(&earlier, &earlier), None);
    let later = row(&[("biden", 5, 8, "0.0784"), ("sanders", 7, 0, "0.1")]);
    assert_eq!(
        changed_after_publication(&earlier, &later)
            .unwrap()
            .for_headquarters(),
        "I_changed_after_publication [biden, sanders]: biden final: 6, now 8; \
         sanders sde: 0.0000, now 0.1000"
    );
}
