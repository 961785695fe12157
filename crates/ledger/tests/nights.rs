//! Night scripts, each a file under `nights/`: one command a line, its outcome at the end.

#[cfg(test)]
mod tests {
    use std::path::Path;

    use caucus::Refusal;

    use crate::common::script;

    /// Every script has the outcomes that it states, and all invariants are checked after every line.
    #[test]
    fn every_night_plays_out_as_written() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/nights");
        let mut script_count = 0;
        let mut failed_scripts = Vec::new();
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            println!("{}", path.display());
            let script = std::fs::read_to_string(&path).unwrap();
            if std::panic::catch_unwind(|| script::run(&script)).is_err() {
                failed_scripts.push(path);
            }
            script_count += 1;
        }
        assert!(failed_scripts.is_empty(), "{failed_scripts:?}");
        assert!(script_count >= 8, "only {script_count} scripts were found");
    }

    /// Every refusal code occurs in a script or in one of these tests.
    #[test]
    fn every_refusal_is_reached() {
        let tests = concat!(
            include_str!("refusals.rs"),
            include_str!("embargo.rs"),
            include_str!("reasons.rs"),
            include_str!("amendments.rs"),
            include_str!("contests.rs"),
            include_str!("corrections.rs"),
            include_str!("../src/assess/sums.rs")
        );
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/nights");
        let mut scripts = String::new();
        for entry in std::fs::read_dir(folder).unwrap() {
            scripts.push_str(&std::fs::read_to_string(entry.unwrap().path()).unwrap());
        }
        let unreached: Vec<&str> = Refusal::ALL_CODES
            .into_iter()
            .filter(|code| {
                !tests.contains(&format!("\"{code}\""))
                    && !tests.contains(&format!("Refusal::{}", camel(code)))
                    && !scripts.contains(&format!("refused {code}"))
            })
            .collect();
        assert!(unreached.is_empty(), "{unreached:?}");
    }

    fn camel(code: &str) -> String {
        code.split('_')
            .map(|word| {
                let (first, rest) = word.split_at(1);
                first.to_uppercase() + rest
            })
            .collect()
    }
}
