//! What publishers see before they sign: the state with a release or hold that is not signed yet.

#[cfg(test)]
mod tests {
    use caucus::CountyId;
    use ledger::{Effect, Release, View, as_if_gates_set};
    use receipt::Leaf;
    use receipt::leaf::{Gate, Scope, StatedReason};

    use crate::common::CheckedNight;
    use crate::common::election::{Election, note_command};

    #[test]
    fn a_tried_hold_withholds_without_a_leaf_and_changes_nothing() {
        let election = Election::new("night");
        let mut night = CheckedNight::of(&election);
        night.apply(&note_command(&election.report("a", "P-1", &[50, 30, 20])));
        night.apply(&note_command(&election.report("b", "P-4", &[40, 40, 20])));
        let publish = Gate {
            header: election.header("publish"),
            scope: Scope::All,
            reason: StatedReason::parse("all counties agreed").unwrap(),
        };
        let publish = election.sign(&Leaf::Publish(publish), &["publisher1", "publisher2"]);
        let outcome = night.apply(&note_command(&publish));
        assert!(outcome.effect() == Some(Effect::Applied), "{outcome:?}");

        let signed_view = View::new(&night.state);
        let [adair, polk] = ["C1", "C2"].map(|id| Scope::County(CountyId::parse(id).unwrap()));
        let preview = as_if_gates_set(&night.state, [&adair], Release::Withheld).unwrap();
        let view = View::new(&preview);

        assert_eq!(view.gate(&adair).unwrap().release, Release::Withheld);
        assert_eq!(view.gate(&polk).unwrap().release, Release::Released);
        let hold_leaf = view.gate(&adair).unwrap().leaf.unwrap();
        assert_eq!(
            view.reason_of(hold_leaf).unwrap(),
            None,
            "no leaf gives a reason yet"
        );
        let publish_leaf = view.gate(&polk).unwrap().leaf.unwrap();
        let reason = view.reason_of(publish_leaf).unwrap().unwrap();
        assert_eq!(reason.as_str(), "all counties agreed");

        assert_eq!(signed_view.gate(&adair).unwrap().release, Release::Released);
    }
}
