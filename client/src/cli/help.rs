//! Helps people to find a command: `tally --help` on one screen, `tally help` with all commands in groups,
//! suggestions for a word that is no command, and `tally completions`.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue};
use clap::{Args, Command};
use clap_complete::Shell;

use super::shared::{CliResult, print};

/// The commands of a first night, in its order. With them `tally --help` fits into 24 lines of 80 columns.
const FIRST_NIGHT: &str = "  \
  rehearse   Start here: try a night on this computer, with your precincts
  election   Prepare the live night, step by step: `tally election setup`
  key        Print the chairs' cards, and replace a lost card
  doctor     Check the cluster, and explain how to fix problems
  status     Show whether chairs get receipts, and the state of every node
  review     Decide about a precinct under review
  publish    Show results on the results page and in the feeds
  results    Show every candidate's votes or delegates
  close      Mark all reports from now on as late
  certify    Certify the results
  statement  Print the certified result as a PDF
  log        Archive the log, and verify the whole night from it
  help       List all commands, variables and exit codes: `tally help`
";

/// All commands, by when they are needed.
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

/// The same command line, with the help text that these arguments ask for.
pub(super) fn with_help(tally: Command, arguments: &[OsString]) -> Command {
    let bold = *tally.get_styles().get_header();
    let (commands, after_help) = if first_word(arguments) == Some("help") {
        // clap has only one heading for commands. Scripts read them as the lines below `Commands:` that begin with two
        // spaces, so these headings have one.
        let sections = SECTIONS
            .map(|(heading, names)| format!(" {bold}{heading}{bold:#}\n{}", rows(&tally, names)));
        (sections.join("\n"), "{after-help}")
    } else {
        (FIRST_NIGHT.to_owned(), "")
    };
    tally.help_template(format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{bold}Commands:{bold:#}\n{commands}\n\
         {bold}Options:{bold:#}\n{{options}}{after_help}"
    ))
}

/// The first argument that is no option.
fn first_word(arguments: &[OsString]) -> Option<&str> {
    let mut words = arguments.iter().skip(1).filter_map(|word| word.to_str());
    words.find(|word| !word.starts_with('-'))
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
    let Some(word) = first_word(arguments).filter(|word| tally.find_subcommand(word).is_none())
    else {
        return;
    };
    let synonyms = SYNONYMS.iter().filter(|(synonym, _)| *synonym == word);
    let has_word = |command: &&Command| command.find_subcommand(word).is_some();
    let parents = tally.get_subcommands().filter(has_word);
    let suggestions: Vec<String> = synonyms
        .map(|(_, command)| (*command).to_owned())
        .chain(parents.map(|parent| format!("{parent} {word}")))
        .collect();
    if !suggestions.is_empty() {
        let suggestions = ContextValue::Strings(suggestions);
        error.insert(ContextKind::SuggestedSubcommand, suggestions);
    }
}

/// Print a completion script for a shell.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  tally completions bash > ~/.local/share/bash-completion/completions/tally")]
pub(crate) struct Completions {
    /// Which shell.
    shell: Shell,
}

impl Completions {
    pub(crate) fn run(self) -> CliResult {
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut super::command(), "tally", &mut script);
        print(&String::from_utf8_lossy(&script))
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
            let listed_commands = SECTIONS.iter().flat_map(|(_, names)| names.split(' '));
            let times = listed_commands
                .filter(|name| *name == command.get_name())
                .count();
            assert_eq!(times, 1, "{command}");
        }
    }

    #[test]
    fn with_help_fits_on_one_screen_and_names_only_commands() {
        for line in ["tally", "tally -h", "tally --help", "tally --json --help"] {
            let arguments: Vec<OsString> = line.split(' ').map(OsString::from).collect();
            let text = parse(&arguments).unwrap_err().to_string();
            assert!(text.lines().count() <= 24, "{line}: {text}");
            assert!(text.lines().all(|it| it.len() <= 80), "{line}: {text}");
            assert!(text.contains("`tally help`"), "{line}: {text}");
        }
        let mut tally = Cli::command();
        tally.build();
        for row in FIRST_NIGHT.lines() {
            let name = row.split_whitespace().next().unwrap();
            assert!(tally.find_subcommand(name).is_some(), "{name}");
        }
    }

    /// The commands of chairs, headquarters and campaigns, and those of organisers that need no knowledge of the log.
    const PLAIN_COMMANDS: &str = "sheet, submit, correct, attest, outbox, receipt, results, watch, outlook, canvass, \
        publish, hold, review, void, compare, dispute, answer, recanvass, recount, close, certify, sign, scan, roster, \
        enrol, revoke, headquarters, key new, key cards, key replace, election import, election show, \
        election sheets, election amend";

    fn assert_plain(command: &mut Command) {
        const INTERNAL_WORDS: &str = "unit units group groups leaf leaves note notes cosign cosigns cosigned cosigner cosigners";
        let help = command.render_long_help().to_string();
        let words: Vec<&str> = help.split_whitespace().collect();
        // A party's list may have notes.
        let help = words.join(" ").replace("headings and notes", "");
        for word in help.split(' ') {
            let word = word.trim_matches(['(', ')', '.', ',', ';', ':']);
            let word = word.trim_end_matches("'s");
            // `UNIT` is the value of `--unit`.
            let is_placeholder = word == word.to_uppercase();
            let mut internal_words = INTERNAL_WORDS.split(' ');
            let is_internal = internal_words.any(|it| it.eq_ignore_ascii_case(word));
            assert!(is_placeholder || !is_internal, "`{word}` in: {help}");
        }
        command.get_subcommands_mut().for_each(assert_plain);
    }

    #[test]
    fn help_of_ordinary_commands_has_no_internal_words() {
        let mut tally = crate::cli::command();
        for path in PLAIN_COMMANDS.split(", ") {
            let mut command = &mut tally;
            for name in path.split(' ') {
                command = command.find_subcommand_mut(name).unwrap();
            }
            assert_plain(command);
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
