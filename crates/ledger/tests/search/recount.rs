//! Gives the second verifier the states of the search, each with the results that the nodes would publish.

use std::io::Write as _;

use ledger::RuleLevel;
use results::{Download, Format, Issuer, Moment, Publication, PublicationInfo};
use serde_json::{Value, json};
use tlog::LeafIndex;

use super::Search;
use super::acts::SearchAct;
use super::stage::{IdScheme, RuleChoice, STARTS, SearchStage};

fn state_of(search: &Search<'_>) -> Value {
    let view = search.points.last().unwrap().state.view();
    let generated = Moment::from_unix(0).unwrap();
    let info = PublicationInfo {
        issuer: Issuer {
            name: String::new(),
            abbreviation: String::new(),
            state: String::new(),
        },
        day: generated.utc_day(),
        generated_at: generated,
        build: String::new(),
    };
    let publication = Publication::of(&view, info).unwrap().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    let leaf = |index| text(view.leaf(LeafIndex::new(index)).unwrap().unwrap());
    json!({
        "path": search.in_words(),
        "entries": (0..view.tree_size().unwrap().get()).map(leaf).collect::<Vec<_>>(),
        "results": text(Download::Data(Format::Json).write_checked(&publication).unwrap()),
    })
}

/// A secretary corrects an entry from before the log has opened, and one from after.
const CORRECTED_ENTRIES: [&[SearchAct]; 2] = {
    use SearchAct::{ChairCorrects, PublishAll, SecretaryAgrees, SecretaryDiffers};
    [
        &[ChairCorrects, SecretaryDiffers, PublishAll, SecretaryAgrees],
        &[ChairCorrects, PublishAll, SecretaryDiffers, SecretaryAgrees],
    ]
};

/// Each election with its files and its states.
fn elections() -> Vec<Value> {
    // A later manifest is in a bundle only with its receipt.
    let mut acts = SearchAct::all();
    acts.retain(|act| *act != SearchAct::NextManifest);
    let walks = if super::is_nightly() { 40 } else { 2 };
    let all = [
        super::SAFEGUARDS,
        RuleChoice::Safeguards(RuleLevel::new(2)),
        RuleChoice::NoSafeguards,
    ];
    let starts = all
        .into_iter()
        .flat_map(|rule_choice| STARTS.map(|start| (rule_choice, start)))
        .chain(CORRECTED_ENTRIES.map(|acts| (RuleChoice::NewElection, (true, acts))));
    let election =
        |(number, (rule_choice, (has_embargo, start))): (usize, (_, (_, &[SearchAct])))| {
            let mut stage = SearchStage::new(rule_choice, has_embargo, IdScheme::NameLeaves);
            stage.has_real_signatures = true;
            let mut search = Search::after(&stage, start);
            let mut states = vec![state_of(&search)];
            for path in 0..walks {
                search.random_walk(number * walks + path, &acts, |it| states.push(state_of(it)));
                search.back_to(start.len());
            }
            let files = stage
                .election
                .files
                .values()
                .map(|it| String::from_utf8_lossy(it));
            json!({ "files": files.collect::<Vec<_>>(), "states": states })
        };
    starts.enumerate().map(election).collect()
}

#[test]
fn recount_confirms_every_state_and_refuses_every_changed_one() {
    let mut verifier = crate::common::second_verifier::start("states.mjs");
    let elections = serde_json::to_vec(&elections()).unwrap();
    verifier
        .stdin
        .take()
        .unwrap()
        .write_all(&elections)
        .unwrap();
    assert!(verifier.wait().unwrap().success());
}
