//! Helps people to find a command: `tally --help` in groups, and suggestions for a word that is no command.

use std::ffi::OsString;

use clap::Command;
use clap::error::{ContextKind, ContextValue};

/// The commands, by when they are needed.
const SECTIONS: [(&str, &str); 8] = [
    ("Start here", "rehearse election"),
    (
        "Before the night",
        "drill key headquarters hotline node cert cluster pages",
    ),
    (
        "On the night: report",
        "sheet submit correct attest outbox receipt",
    ),
    (
        "On the night: review and publish",
        "publish hold results watch outlook trace review scan sign",
    ),
    (
        "On the night: watch the nodes",
        "status doctor top canary backup",
    ),
    (
        "Afterwards",
        "close canvass certify statement export log compare dispute answer recanvass recount",
    ),
    (
        "If something goes wrong",
        "roster void enrol revoke activate recover debug",
    ),
    (
        "For analysts and programs",
        "feed check-export audit import completions",
    ),
];

/// Words that people try, and the command for each.
const SYNONYMS: [(&str, &str); 3] = [
    ("report", "submit"),
    ("card", "key cards"),
    ("withhold", "hold"),
];

/// The same command line, with a help text that lists the commands in groups. clap has only one heading for them.
pub(super) fn with_grouped_help(tally: Command) -> Command {
    let bold = *tally.get_styles().get_header();
    // Scripts read the commands as the lines below `Commands:` that begin with two spaces, so headings have one.
    let sections = SECTIONS
        .map(|(heading, names)| format!(" {bold}{heading}{bold:#}\n{}", rows(&tally, names)));
    tally.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{bold}Commands:{bold:#}\n{}\n\
         {bold}Options:{bold:#}\n{{options}}{{after-help}}",
        sections.join("\n")
    ))
}

/// The rows of these commands, wrapped by clap. The names are padded, so that all groups have the same columns.
fn rows(tally: &Command, names: &str) -> String {
    let widths = tally.get_subcommands().map(|it| it.get_name().len());
    let width = widths.max().unwrap_or_default();
    let rows = names.split(' ').filter_map(|name| {
        let about = tally.find_subcommand(name)?.get_about()?.clone();
        Some(Command::new(format!("{name:width$}")).about(about))
    });
    let mut section = Command::new("")
        .subcommands(rows)
        .disable_help_subcommand(true)
        .max_term_width(super::HELP_WIDTH)
        .help_template("{subcommands}");
    section.render_help().ansi().to_string()
}

/// If the first word is no command, suggests commands with its meaning instead of those with a similar spelling.
pub(super) fn suggest(tally: &Command, arguments: &[OsString], error: &mut clap::Error) {
    let mut words = arguments.iter().skip(1).filter_map(|word| word.to_str());
    let first_word = words.find(|word| !word.starts_with('-'));
    let Some(word) = first_word.filter(|word| tally.find_subcommand(word).is_none()) else {
        return;
    };
    let synonyms = SYNONYMS.iter().filter(|(synonym, _)| *synonym == word);
    let parents = tally
        .get_subcommands()
        .filter(|it| it.find_subcommand(word).is_some());
    let suggestions: Vec<String> = synonyms
        .map(|(_, command)| (*command).to_owned())
        .chain(parents.map(|parent| format!("{parent} {word}")))
        .collect();
    if !suggestions.is_empty() {
        error.insert(
            ContextKind::SuggestedSubcommand,
            ContextValue::Strings(suggestions),
        );
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::cli::{Cli, parse};

    #[test]
    fn groups_list_every_command_once() {
        for command in Cli::command().get_subcommands() {
            let listed = SECTIONS.iter().flat_map(|(_, names)| names.split(' '));
            let times = listed.filter(|name| *name == command.get_name()).count();
            assert_eq!(times, 1, "{command}");
        }
    }

    #[test]
    fn suggest_names_commands_by_meaning() {
        for (line, expected) in [
            ("tally cards", "'key cards', 'headquarters cards'"),
            ("tally -q report sheet.toml", "'submit'"),
            ("tally publsh", "'publish'"),
            ("tally key card", "'cards'"),
        ] {
            let arguments: Vec<OsString> = line.split(' ').map(OsString::from).collect();
            let message = parse(&arguments).unwrap_err().to_string();
            assert!(message.contains(expected), "{line}: {message}");
        }
    }
}
