//! The date of caucuses that open in the evening, when it is already the next day in UTC.

use crate::tally;

/// 3 February 2020, 19:00 in Iowa.
const OPENS: &str = "1580778000";

#[test]
fn nodes_are_told_the_day_and_the_time_zone_of_the_caucuses() {
    for (zone, day) in [
        (Some("America/Chicago"), Some("2020-02-03")),
        (Some("UTC"), Some("2020-02-04")),
        (None, None),
    ] {
        let folder = tempfile::tempdir().unwrap();
        tally()
            .arg_line("election new --development night --units 3")
            .args(["--opens", OPENS])
            .args(zone.iter().flat_map(|zone| ["--time-zone", zone]))
            .folder(&folder)
            .run()
            .exits(0);
        for node in ["n1", "n2", "n3"] {
            let config = folder
                .path()
                .join("night/nodes")
                .join(node)
                .join("node.toml");
            let config: toml::Table = std::fs::read_to_string(config).unwrap().parse().unwrap();
            let written = |field| {
                let publisher = config.get("publisher");
                publisher.and_then(|publisher| publisher[field].as_str())
            };
            assert_eq!((written("day"), written("time_zone")), (day, zone));
        }
    }
}
