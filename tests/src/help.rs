//! Reads commands, flags, exit codes and variables from the help texts of the programs.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use anyhow::ensure;

use crate::programs;

#[derive(Debug)]
pub struct Help(String);

impl Help {
    /// The whole help of a command. For `tally` itself that is `tally help`, because its `--help` is one screen.
    pub fn of(program: &str, words: &[&str]) -> anyhow::Result<Self> {
        let mut command = Command::new(programs::path(program)?);
        let is_short = program == "tally" && words.is_empty();
        let request = if is_short { "help" } else { "--help" };
        let output = command.args(words).arg(request).output()?;
        ensure!(
            output.status.success(),
            "`{program}` has no help for {words:?}"
        );
        Ok(Self(String::from_utf8(output.stdout)?))
    }

    pub fn into_text(self) -> String {
        self.0
    }

    /// The first words of the rows below a heading, such as `Commands` or `Exit codes`.
    pub fn names_below(&self, heading: &str) -> BTreeSet<String> {
        let section = self.0.split_once(&format!("\n{heading}:\n"));
        let lines = section.map_or("", |(_, rest)| rest).lines();
        lines
            .take_while(|line| line.is_empty() || line.starts_with(' '))
            .filter_map(|line| line.strip_prefix("  ")?.split(' ').next())
            .filter(|name| !name.is_empty())
            .map(str::to_owned)
            .collect()
    }

    /// The long and short flags. A flag that only a description or an example names does not count.
    fn flags(&self) -> BTreeSet<String> {
        let is_option = |line: &&str| line.starts_with("  -") || line.starts_with("      --");
        let rows = self.0.lines().filter(is_option);
        rows.flat_map(|row| {
            let words = row.split_whitespace();
            words.take_while(|word| word.starts_with('-'))
        })
        .map(|flag| flag.trim_end_matches([',', '.']))
        .map(|flag| flag.split(['=', '[']).next().unwrap_or(flag).to_owned())
        .collect()
    }
}

/// The flags of a command and of all its subcommands, by command. `tally .` is the program without a subcommand.
pub fn flags_by_command(
    program: &str,
    words: &[&str],
) -> anyhow::Result<BTreeMap<String, BTreeSet<String>>> {
    let help = Help::of(program, words)?;
    let name = if words.is_empty() {
        format!("{program} .")
    } else {
        format!("{program} {}", words.join(" "))
    };
    let mut found = BTreeMap::from([(name, help.flags())]);
    for subcommand in help.names_below("Commands") {
        if subcommand != "help" {
            let words = [words, &[&subcommand]].concat();
            found.extend(flags_by_command(program, &words)?);
        }
    }
    Ok(found)
}
