//! Which lists of counties get a map.

use caucus::Roster;
use results::page::CountyMap;

/// The state and the outlines, or the reason for no map. Counties are separated by commas.
fn describe_map(counties: &str) -> String {
    let names = || counties.split(", ").enumerate();
    let lines = names().map(|(at, name)| format!("county c{at} - - {at} {name}\n"));
    let units = names().map(|(at, _)| format!("unit u{at} precinct c{at} - Hall\n"));
    let lines: String = lines.chain(units).collect();
    let roster = Roster::parse(&format!("precinct-tally/roster/v1\n{lines}")).unwrap();
    match CountyMap::of(&roster) {
        Ok(map) => {
            let fips_codes = roster.counties().map(|it| map.fips_code(&it.id).unwrap());
            format!(
                "{} {}",
                map.state(),
                fips_codes.collect::<Vec<_>>().join(" ")
            )
        }
        Err(why) => why.to_string(),
    }
}

#[test]
fn map_recognises_counties_as_lists_write_them() {
    for (counties, expected) in [
        ("STORY, Polk County, OBrien", "Iowa 19169 19153 19141"),
        ("Dona Ana, De Baca Co.", "New Mexico 35013 35011"),
        ("Saint Tammany Parish, Orleans", "Louisiana 22103 22071"),
        ("Fairfax, Fairfax City", "Virginia 51059 51600"),
        ("Alexandria, City of Richmond", "Virginia 51510 51760"),
        ("James City, Charles City County", "Virginia 51095 51036"),
        (
            "Washoe, Clark (district 1), Clark (district 3)",
            "Nevada 32031 32003",
        ),
        ("Lewis & Clark, Gallatin", "Montana 30049 30031"),
        ("1001, 01003", "Alabama 01001 01003"),
        ("Adair 19001, Union 19175", "Iowa 19001 19175"),
    ] {
        assert_eq!(describe_map(counties), expected);
    }
}

#[test]
fn map_gives_the_reason_if_there_is_none() {
    for (counties, expected) in [
        ("Story", "a map needs at least two counties"),
        ("North, South", "the counties are not those of one US state"),
        ("Story, Polk, Lin", "Iowa has no county called Lin"),
        (
            "Adair, Union",
            "Iowa and Kentucky each have counties of these names",
        ),
        (
            "Clark (district 1), Clark (district 3)",
            "a map needs at least two counties",
        ),
    ] {
        assert_eq!(describe_map(counties), expected);
    }
}
