//! A program that was written against the libraries of the first release. It verifies one receipt.
//!
//! Do not adapt it to a change of the libraries: other programs would break in the same way.

use std::error::Error;
use std::path::Path;
use std::process::ExitCode;

use receipt::{
    Bundle, CheckResult, Election, Fingerprint, UnverifiedReceipt, Verdict, Verification,
};

pub(super) fn run(receipt: &Path, folder: &Path, fingerprint: &str) -> ExitCode {
    match verify(receipt, folder, fingerprint) {
        Ok(verification) => {
            print(&verification);
            match verification.verdict {
                Verdict::Recorded(_) | Verdict::RecordedUnread(_) => ExitCode::SUCCESS,
                Verdict::Invalid(_) => ExitCode::from(10),
                Verdict::NotYetWitnessed { .. } | Verdict::NeedsNewerBundle { .. } => {
                    ExitCode::from(11)
                }
            }
        }
        Err(error) => {
            say(&format!("cannot check: {error}"));
            ExitCode::from(11)
        }
    }
}

fn verify(
    receipt: &Path,
    folder: &Path,
    fingerprint: &str,
) -> Result<Verification, Box<dyn Error>> {
    let fingerprint = Fingerprint::parse(fingerprint)?;
    let mut files = Vec::new();
    for file in std::fs::read_dir(folder)? {
        let path = file?.path();
        if path.is_file() {
            files.push(std::fs::read(path)?);
        }
    }
    let election = Election::open(&Bundle::from_files(files), fingerprint)?;
    let receipt = UnverifiedReceipt::parse(&std::fs::read(receipt)?)?;
    Ok(receipt.verify(&election))
}

fn print(verification: &Verification) {
    for check in &verification.checks {
        let mark = match &check.result {
            CheckResult::Passed => "ok     ",
            CheckResult::Failed(_) => "FAILED ",
            CheckResult::NotChecked => "-      ",
        };
        say(&format!("{mark} {}", check.sentence));
    }
    for line in &verification.ignored {
        say(&format!("ignored {line}"));
    }
    say(&verification.summary());
}

fn say(line: &str) {
    println!("{line}");
}
