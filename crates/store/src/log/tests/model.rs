//! Compares the log with a plain list of entries: after any steps, both must have the same entries.

use proptest::prelude::*;

use super::*;

#[derive(Debug, Clone)]
enum Step {
    Append(u64),
    Truncate(u64),
    Purge(u64),
    Reopen,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        4 => (1..6_u64).prop_map(Step::Append),
        2 => (0..20_u64).prop_map(Step::Truncate),
        1 => (0..24_u64).prop_map(Step::Purge),
        1 => Just(Step::Reopen),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]

    /// The log has the entries that a list would have after the same steps, closed or killed in between.
    #[test]
    fn the_log_holds_what_a_list_would(steps in prop::collection::vec(step(), 1..14)) {
        let mut test_dir = TestDir::new();
        let mut log = Some(test_dir.open().unwrap());
        let (mut first, mut list): (u64, Vec<Entry>) = (0, Vec::new());
        let mut term = 1;
        for step in steps {
            let open_log = log.as_ref().unwrap();
            let end = first + u64::try_from(list.len()).unwrap();
            term += 1;
            match step {
                Step::Append(count) => {
                    let new = entries(end..end + count, term);
                    list.extend(new.clone());
                    open_log.append(new, Box::new(|result| result.unwrap()));
                }
                Step::Truncate(after) => {
                    list.retain(|entry| entry.index <= after);
                    open_log.truncate_after(Some(after), Box::new(|result| result.unwrap()));
                }
                Step::Purge(index) => {
                    let known = list.iter().find(|entry| entry.index == index);
                    let upto = Position { index, term: known.map_or(term, |entry| entry.term) };
                    open_log.purge_to(upto, Bytes::new(), Box::new(|result| result.unwrap()));
                    list.retain(|entry| entry.index > index);
                    first = first.max(index + 1);
                }
                Step::Reopen => {
                    wait(|done| open_log.save_meta("vote", Bytes::new(), done)).unwrap();
                    let copy = test_dir.copy_as_if_killed();
                    drop(log.take());
                    test_dir = copy;
                    log = Some(test_dir.open().unwrap());
                }
            }
            let open_log = log.as_ref().unwrap();
            prop_assert_eq!(open_log.read(0..u64::MAX, usize::MAX).unwrap(), list.clone());
            let last = list.last().map(Entry::position);
            if !list.is_empty() {
                prop_assert_eq!(open_log.bounds().unwrap().last, last);
            }
        }
        drop(log.take());
        let log = test_dir.open().unwrap();
        prop_assert_eq!(log.read(0..u64::MAX, usize::MAX).unwrap(), list);
    }
}
