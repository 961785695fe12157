//! A correct trace, and one trace for each violation.

use super::{Checker, Line, check};

const VALID_TRACE: &str = r#"
{"at":1,"node":1,"incarnation":1,"event":"started"}
{"at":2,"node":2,"incarnation":1,"event":"started"}
{"at":3,"node":3,"incarnation":1,"event":"started"}
{"at":4,"node":1,"incarnation":1,"event":"voted","term":1,"for":1,"committed":0}
{"at":5,"node":2,"incarnation":1,"event":"voted","term":1,"for":1,"committed":0}
{"at":6,"node":1,"incarnation":1,"event":"leads","term":1}
{"at":7,"node":1,"incarnation":1,"event":"appended","index":3,"term":1}
{"at":8,"node":2,"incarnation":1,"event":"appended","index":3,"term":1}
{"at":9,"node":1,"incarnation":1,"event":"flushed","index":3,"term":1}
{"at":10,"node":2,"incarnation":1,"event":"flushed","index":3,"term":1}
{"at":11,"node":1,"incarnation":1,"event":"committed","index":3,"term":1}
{"at":12,"node":1,"incarnation":1,"event":"applied","index":3,"size":2}
{"at":13,"node":1,"incarnation":1,"event":"answered","index":3}
{"at":14,"node":1,"incarnation":1,"event":"cosigned","size":2,"root":77,"durable":2}
{"at":15,"node":1,"incarnation":1,"event":"snapshot","index":3}
{"at":16,"node":1,"incarnation":1,"event":"purged","index":2}
{"at":17,"node":2,"incarnation":2,"event":"started","last":3}
"#;

fn lines(text: &str) -> Vec<Line> {
    let lines = text.lines().filter(|line| !line.is_empty());
    lines.map(|line| Line::parse(line).unwrap()).collect()
}

#[test]
fn a_trace_that_keeps_the_rules_is_right() {
    let checked = check(lines(VALID_TRACE), 3).unwrap();
    assert_eq!(checked.lines, 17);
    assert!(checked.evaluations > 12);
    assert_eq!(checked.events.get("flushed"), Some(&2));
}

/// The violated rule, a part of the correct trace, and its replacement.
const VIOLATIONS: [(&str, &str, &str); 12] = [
    (
        "an answer follows a flush on a majority",
        r#""at":10,"#,
        r#""at":99,"#,
    ),
    (
        "a restarted node has all flushed entries",
        r#""event":"started","last":3"#,
        r#""event":"started","last":2"#,
    ),
    (
        "a leader has the votes of a majority",
        r#""event":"snapshot","index":3"#,
        r#""event":"leads","term":2"#,
    ),
    (
        "a vote never falls",
        r#""event":"snapshot","index":3"#,
        r#""event":"voted","term":1,"for":0,"committed":0"#,
    ),
    (
        "a vote never falls",
        r#""event":"snapshot","index":3"#,
        r#""event":"voted","term":0,"for":3,"committed":0"#,
    ),
    (
        "applied ≤ committed",
        r#""event":"applied","index":3"#,
        r#""event":"applied","index":4"#,
    ),
    (
        "answered ≤ applied",
        r#""event":"answered","index":3"#,
        r#""event":"answered","index":4"#,
    ),
    (
        "purged ≤ snapshot",
        r#""event":"purged","index":2"#,
        r#""event":"purged","index":9"#,
    ),
    (
        "committed entries are not truncated",
        r#""event":"purged","index":2"#,
        r#""event":"truncated","index":2"#,
    ),
    (
        "a node signs only leaves on its own disk",
        r#""durable":2"#,
        r#""durable":1"#,
    ),
    (
        "one root for a size",
        r#""event":"snapshot","index":3"#,
        r#""event":"cosigned","size":2,"root":78,"durable":2"#,
    ),
    (
        "a node signs no smaller tree",
        r#""event":"snapshot","index":3"#,
        r#""event":"cosigned","size":1,"root":5,"durable":2"#,
    ),
];

#[test]
fn each_rule_is_broken_by_a_trace_that_breaks_it() {
    for (rule, part, replacement) in VIOLATIONS {
        let text = VALID_TRACE.replacen(part, replacement, 1);
        assert_ne!(text, VALID_TRACE, "{rule}");
        let violation = check(lines(&text), 3).unwrap_err();
        assert_eq!(violation.rule, rule, "{violation}");
    }
}

#[test]
fn tear_excuses_only_the_entries_that_were_torn_off() {
    let restarts_with = |last: u64| {
        let mut lines = lines(VALID_TRACE);
        let mut restart = lines.pop().unwrap();
        restart.numbers.insert("last".to_owned(), last);
        let mut checker = Checker::new(3);
        for line in &lines {
            checker.check_line(line).unwrap();
        }
        checker.record_tear(2, Some(2), Some((1, 1)));
        checker.check_line(&restart).is_ok()
    };
    assert!(restarts_with(2));
    assert!(!restarts_with(1));
}

#[test]
fn line_parse_refuses_incomplete_json() {
    for text in ["", "{}", r#"{"at":1,"node":1,"incarnation":1}"#] {
        assert!(Line::parse(text).is_err(), "{text}");
    }
}
