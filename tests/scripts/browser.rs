//! One test for each file of browser tests in `client/web/test`. The test `desk_calls` runs `desk-calls.test.mjs`.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use crate::javascript::run_node;

macro_rules! files {
    ($($name:ident)*) => {
        const LISTED: &[&str] = &[$(stringify!($name)),*];

        $(
            #[test]
            #[ignore = "needs Chromium"]
            fn $name() {
                run_file(stringify!($name));
            }
        )*
    };
}

files! {
    address_faults amend arrival board_contests chair chair_contests chair_states check corrections count delegates
    desk desk_calls desk_chairs desk_contests desk_failover desk_paper desk_photos desk_printed desk_publish
    desk_review desk_states disputes elsewhere embargo firefox first_result first_visit health key_holders majority
    manual new_version others pages photographs publish_contests readers rehearsal results safeguards screens seats
    second_address secretary site story trials webkit
}

fn file_name(test: &str) -> String {
    format!("{}.test.mjs", test.replace('_', "-"))
}

fn run_file(test: &str) {
    let file = file_name(test);
    run_node(test, &format!("node client/web/test/run.mjs {file}"));
}

/// The files that neither this module nor the script `rules` of `package.json` runs.
pub(crate) fn unlisted_files() -> Vec<String> {
    let web = Path::new(env!("CARGO_MANIFEST_DIR")).join("../client/web");
    let scripts = fs::read_to_string(web.join("package.json")).unwrap();
    let listed: BTreeSet<String> = LISTED.iter().map(|test| file_name(test)).collect();
    let entries = fs::read_dir(web.join("test")).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let is_run = |name: &String| listed.contains(name) || scripts.contains(&format!("test/{name}"));
    names
        .filter(|name| name.ends_with(".test.mjs") && !is_run(name))
        .collect()
}
