//! Tests `tally audit` and `tally import` with the published releases of February 2020.

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use testkit::shared_data;

use crate::tally;

fn folder() -> PathBuf {
    shared_data("iowa2020").unwrap()
}

/// Runs a command that must succeed. Returns its line of JSON.
fn run_json(arguments: &[&str], path: &Path) -> Value {
    let tally = tally().arg("--json").args(arguments).arg(path);
    let answer = tally.run().exits(0);
    assert_eq!(answer.stdout.matches('\n').count(), 1, "one line");
    answer.only_json()
}

#[test]
#[ignore = "needs the shared data"]
fn the_last_release_is_audited_to_the_published_counts() {
    let folder = folder();
    let release = folder.join("snapshots/06_2020-02-08_100pct.csv");
    let output = run_json(&["audit", "--release"], &release);
    for (code, units) in [
        ("E_empty_row", 4),
        ("E_final_gt_first", 83),
        ("E_viable_lost_votes", 30),
        ("E_allocation", 111),
        ("E_sat_allocation", 5),
        ("E_duplicate_row", 6),
        ("W_duplicate_half", 14),
        ("E_sat_attendance_vs_sde", 6),
        ("E_pool_total_differs", 2),
        ("E_sde_not_multiple", 0),
        ("E_rival_differs", 0),
        ("I_changed_after_publication", 0),
        ("I_game_of_chance", 143),
    ] {
        assert_eq!(output["findings"][code], json!(units), "{code}");
    }
    assert_eq!(output["any_error"], 222);
    assert_eq!(
        output["reproduction"]["clean"],
        json!({"reproduced": 1364, "of": 1421, "percent": "95.99"})
    );
    assert_eq!(
        output["reproduction"]["all"],
        json!({"reproduced": 1546, "of": 1676, "percent": "92.24"})
    );
    assert_eq!(
        output["sde_exact"],
        json!({"precincts": {"exact": 1677, "of": 1677}, "satellites": {"exact": 83, "of": 83}})
    );
    assert_eq!(
        output["national_delegates"],
        json!({"buttigieg": 14, "sanders": 12, "warren": 8, "biden": 6, "klobuchar": 1})
    );
    let totals = &output["totals"];
    assert_eq!(totals["first_alignment"]["buttigieg"], 37_557);
    assert_eq!(totals["final_alignment"]["sanders"], 45_826);
    assert_eq!(totals["sde"]["buttigieg"], "564.0117");
    assert_eq!(totals["sums"]["first_alignment"], 176_436);
    assert_eq!(totals["sums"]["final_alignment"], 172_521);
}

#[test]
#[ignore = "needs the shared data"]
fn the_first_release_is_audited_with_what_it_shows() {
    let folder = folder();
    let release = folder.join("snapshots/01_2020-02-05_071pct.csv");
    let output = run_json(&["audit", "--release"], &release);
    assert_eq!(
        (&output["units"], &output["units_of"]),
        (&json!(1250), &json!(1765))
    );
    // Another precinct has its duplicate in a later release.
    assert_eq!(output["any_error"], 39);
    assert_eq!(
        output["reproduction"]["clean"],
        json!({"reproduced": 1150, "of": 1154, "percent": "99.65"})
    );
    assert_eq!(
        output["sde_exact"]["precincts"],
        json!({"exact": 1250, "of": 1250})
    );
    assert!(output["not_seen"]["I_changed_after_publication"].is_string());
}

/// Replays six releases in memory. Each must equal the published one, and the generated one must equal its leaves.
#[test]
#[ignore = "needs the shared data"]
fn a_replay_in_memory_equals_every_release_and_its_own_leaves() {
    let folder = folder();
    let output = run_json(&["import", "--offline"], &folder);
    let releases = output["releases"].as_array().unwrap();
    let added: Vec<u64> = releases
        .iter()
        .map(|release| release["added"].as_u64().unwrap())
        .collect();
    assert_eq!(added, [1250, 70, 200, 104, 87, 54]);
    for release in releases {
        assert_eq!(release["equal_to_published"], json!(true), "{release}");
        assert_eq!(release["changed"], 0);
    }
    let generated = &output["generated"];
    assert_eq!(generated["equal_to_recomputed"], json!(true));
    let outcomes: Vec<&str> = generated["acts"]
        .as_array()
        .unwrap()
        .iter()
        .map(|act| act["outcome"].as_str().unwrap())
        .collect();
    for outcome in [
        "recorded",
        "corrected",
        "rival",
        "already_recorded",
        "applied",
    ] {
        assert!(outcomes.contains(&outcome), "nothing was {outcome}");
    }
    for code in ["E_rival_differs", "E_asked", "E_held_by_review"] {
        assert!(generated["held_for"][code].is_u64(), "{code}: {generated}");
    }
}
