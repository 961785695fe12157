//! The election whose nodes a command may ask. Every command with `--nodes` takes `--fingerprint`, and its connections
//! refuse the nodes of any other election.

use clap::{Arg, ArgMatches, Args, Command, FromArgMatches};
use receipt::Fingerprint;

const FINGERPRINT_ARG: &str = "fingerprint";

/// The value of a command's `--fingerprint`. Many commands define that flag themselves, so this only reads it. It must
/// come before their own field, which takes the value away.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ExpectedElection(pub(crate) Option<Fingerprint>);

/// Adds the flag to each command that has `--nodes` and lacks it.
pub(crate) fn add_fingerprint_flag(command: Command) -> Command {
    let has_argument = |id: &str| command.get_arguments().any(|it| it.get_id() == id);
    if !has_argument("nodes") || !has_argument("ca") || has_argument(FINGERPRINT_ARG) {
        return command.mut_subcommands(add_fingerprint_flag);
    }
    let flag = Arg::new(FINGERPRINT_ARG)
        .long(FINGERPRINT_ARG)
        .env("TALLY_FINGERPRINT")
        .value_name("CODE")
        .value_parser(Fingerprint::parse)
        .help_heading("Cluster")
        .help("The election's fingerprint as published. Nodes of another election are refused");
    command.arg(flag)
}

impl FromArgMatches for ExpectedElection {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let fingerprint = matches.try_get_one(FINGERPRINT_ARG).ok().flatten();
        Ok(Self(fingerprint.copied()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|new| *self = new)
    }
}

impl Args for ExpectedElection {
    fn augment_args(command: Command) -> Command {
        command
    }

    fn augment_args_for_update(command: Command) -> Command {
        command
    }
}
