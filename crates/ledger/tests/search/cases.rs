//! Paths whose outcome no guarantee fixes: what stays allowed, and where the limits are.

use ledger::{MAX_RIVALS, PaperState};

use super::acts::SearchAct::{
    self, AcceptWithOneKey, AcceptWithTwoKeys, CallAgrees, Certify, ChairCorrects, Close,
    OtherOperatorsPaperAgrees, PaperAgrees, PaperDiffers, Recanvass, Rename, SecretaryDiffers,
    TakeWithOneKey, TakeWithTwoKeys,
};
use super::stage::{IdScheme, SearchStage};
use super::{SAFEGUARDS, Search};

fn stage(ids: IdScheme) -> SearchStage {
    SearchStage::new(SAFEGUARDS, false, ids)
}

/// Whether a fresh act is recorded after these.
fn is_recorded(before: &[SearchAct], act: SearchAct) -> bool {
    Search::after(&stage(IdScheme::NameLeaves), before).step(act, before.len())
}

#[test]
fn mistyped_paper_agrees_only_if_reviewers_saw_the_second_entry() {
    let paper = |last: [SearchAct; 2]| {
        let stage = stage(IdScheme::NameLeaves);
        let search = Search::after(&stage, &[[ChairCorrects, PaperDiffers], last].concat());
        let state = &search.points[4].state;
        state
            .view()
            .paper_check(&state.unit("A").unit)
            .unwrap()
            .state
    };
    assert_eq!(
        paper([OtherOperatorsPaperAgrees, AcceptWithTwoKeys]),
        PaperState::Agrees
    );
    assert_eq!(
        paper([AcceptWithTwoKeys, OtherOperatorsPaperAgrees]),
        PaperState::Overruled
    );
}

#[test]
fn operator_sends_at_most_sixteen_entries_for_a_precinct() {
    let mut before = vec![ChairCorrects];
    before.extend([PaperAgrees; MAX_RIVALS]);
    assert!(!is_recorded(&before, CallAgrees));
    assert!(is_recorded(&before, OtherOperatorsPaperAgrees));
}

#[test]
fn operator_types_again_once_her_paper_was_taken() {
    assert!(is_recorded(
        &[ChairCorrects, PaperDiffers, TakeWithTwoKeys],
        PaperAgrees
    ));
}

#[test]
fn one_reviewer_decides_only_between_two_people_before_the_close() {
    let differing = [ChairCorrects, PaperDiffers];
    for act in [TakeWithOneKey, AcceptWithOneKey] {
        assert!(is_recorded(&differing, act));
        for third in [Close, SecretaryDiffers, Recanvass] {
            assert!(
                !is_recorded(&[&differing[..], &[third]].concat(), act),
                "{third:?}"
            );
        }
    }
}

#[test]
fn act_without_a_named_leaf_passes_a_barrier_of_its_own_second() {
    let stage = stage(IdScheme::Random);
    let search = Search::after(&stage, &[ChairCorrects, Close, Certify]);
    // An act that waits is signed one second before the act of its step.
    for (sending_step, is_accepted) in [(2, true), (3, false)] {
        let mut state = search.points[3].state.clone();
        let signed = Rename.sign(&stage, &state, 2, sending_step).unwrap();
        assert_eq!(
            stage.send(&mut state, &signed).leaf().is_some(),
            is_accepted
        );
    }
}

#[test]
fn certification_may_have_the_second_of_its_close() {
    let stage = stage(IdScheme::Random);
    let search = Search::after(&stage, &[ChairCorrects, Close]);
    for (sending_step, is_accepted) in [(1, true), (2, false)] {
        let mut state = search.points[2].state.clone();
        let signed = Certify.sign(&stage, &state, 1, sending_step).unwrap();
        assert_eq!(
            stage.send(&mut state, &signed).leaf().is_some(),
            is_accepted
        );
    }
}
