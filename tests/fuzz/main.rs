//! Runs the parser of untrusted bytes that `TALLY_FUZZ_TARGET` names. `run.sh` builds this program with `cargo fuzz`,
//! which then makes the inputs. Any other build reads one input from standard input, to repeat a failure.
#![cfg_attr(fuzzing, no_main)]

mod targets;

use std::sync::LazyLock;

use crate::targets::{TARGETS, Target};

static TARGET: LazyLock<Target> = LazyLock::new(|| {
    let name = std::env::var("TALLY_FUZZ_TARGET").unwrap_or_default();
    let found = TARGETS.iter().find(|(known, _)| *known == name);
    found
        .expect("TALLY_FUZZ_TARGET names a folder of corpus/")
        .1
});

#[cfg(fuzzing)]
libfuzzer_sys::fuzz_target!(|bytes: &[u8]| TARGET(bytes));

#[cfg(not(fuzzing))]
fn main() -> std::io::Result<()> {
    let mut bytes = Vec::new();
    std::io::copy(&mut std::io::stdin(), &mut bytes)?;
    TARGET(&bytes);
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::panic::catch_unwind;
    use std::path::Path;

    use super::TARGETS;

    /// `run.sh` takes the list of targets from the folders, so each target must have exactly one.
    #[test]
    fn corpus_passes_every_target() {
        let corpus = Path::new(env!("CARGO_MANIFEST_DIR")).join("corpus");
        assert_eq!(fs::read_dir(&corpus).unwrap().count(), TARGETS.len());
        for (name, target) in TARGETS {
            for file in fs::read_dir(corpus.join(name)).unwrap() {
                let path = file.unwrap().path();
                let bytes = fs::read(&path).unwrap();
                assert!(
                    catch_unwind(|| target(&bytes)).is_ok(),
                    "{}",
                    path.display()
                );
            }
        }
    }
}
