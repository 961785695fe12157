//! The command line: its commands, and the modules that run them.
//!
//! Results go to standard output, messages to standard error. With `--json` the result is one line of JSON with a
//! versioned `schema`. Exit codes are in `cluster_client::Exit`. Errors say what happened, why, and what to do next.

mod administrator;
mod auditor;
mod authority;
mod campaign;
mod chair;
mod guided;
mod headquarters;
mod help;
mod shared;

use std::ffi::OsString;
use std::io::Write as _;
use std::process::ExitCode;

use clap::{ArgMatches, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};

use administrator::debug::DebugCommand;
use administrator::pages::PagesCommand;
use shared::container::IMAGE_VARIABLE;
use shared::{ActCommand, CliError, CliResult, Exit, OrFail, Output, Progress};

/// Send and verify reports, read results, and run the cluster of a caucus night.
#[derive(Debug, Parser)]
#[command(
    name = "tally",
    version = files::VERSION,
    about,
    max_term_width = HELP_WIDTH,
    propagate_version = true
)]
#[command(after_help = HELP_AFTER, subcommand_required = true, arg_required_else_help = true)]
struct Cli {
    /// Print the result as one line of JSON on standard output.
    #[arg(long, global = true)]
    json: bool,
    /// Print only results and errors.
    #[arg(long, short, global = true)]
    quiet: bool,
    #[command(subcommand)]
    command: TallyCommand,
    /// Whether the command has `--local`, and it was not given.
    #[arg(skip)]
    offers_local: bool,
}

const HELP_WIDTH: usize = 100;

const HELP_AFTER: &str = "\
How to:
  try it with your list of precincts  tally rehearse precincts.xlsx
  prepare the live election           tally election setup --help
  replace a lost card                 tally key replace --help
  add a precinct with its cards       tally roster add --help
  replace a publisher who is ill      tally enrol --help

Environment:
  TALLY_NODES        addresses of all nodes, host:port, separated by commas
  TALLY_CA           certificate of the authority that signed the nodes' certificates
  TALLY_BUNDLE       folder of the election bundle
  TALLY_FINGERPRINT  the election's fingerprint, as printed before the night
  TALLY_OUTBOX       folder that keeps signed reports and their receipts
  TALLY_PAGES        address of the pages, printed on cards and guides
  TALLY_SECOND_PAGES their second address, on other machines
  TALLY_STATE        folder in which this computer remembers the log's newest checkpoint
  An election's folder has them in the file tally.env. Source it in your shell.
  TALLY_READ_KEY     under an embargo: the secret key that reads figures; only in setup's tally.env

Exit codes:
  0    done
  1    failed; the message says why
  2    the command line, a file or the sheet is wrong; nothing was sent
  3    no node reached, or no receipt in time; the report stays in the outbox
  4    refused by the cluster, with the reason
  5    the cluster answers but is not healthy
  6    recorded, but a report with other figures counts for the precinct
  10   a receipt, bundle or log is not valid
  11   data to verify it is missing; it may still be valid
  130  stopped at a question
";

#[derive(Debug, Subcommand)]
enum TallyCommand {
    Rehearse(Box<guided::Rehearse>),
    #[command(subcommand)]
    Drill(guided::DrillCommand),
    #[command(subcommand)]
    Election(guided::ElectionSubcommand),
    #[command(subcommand)]
    Cert(administrator::cert::CertCommand),
    #[command(subcommand)]
    Cluster(administrator::cluster::ClusterCommand),
    #[command(subcommand)]
    Key(headquarters::key::KeyCommand),
    #[command(subcommand)]
    Node(administrator::node::NodeCommand),
    Sheet(chair::sheet::BlankSheet),
    Submit(chair::submit::Submit),
    Correct(chair::submit::Correct),
    #[command(subcommand)]
    Outbox(chair::outbox::OutboxCommand),
    #[command(subcommand)]
    Receipt(chair::receipt::ReceiptCommand),
    Results(auditor::results::Results),
    Watch(auditor::watch::Watch),
    Outlook(auditor::outlook::Outlook),
    Canvass(auditor::canvass::ShowCanvass),
    Statement(auditor::statement::PrintStatement),
    Trace(auditor::trace::Trace),
    Export(auditor::export::ExportResults),
    CheckExport(auditor::export::CheckExport),
    Feed(auditor::export::Feed),
    Status(administrator::status::ShowStatus),
    Doctor(administrator::doctor::Doctor),
    Top(administrator::top::Top),
    Canary(administrator::canary::Canary),
    #[command(subcommand)]
    Headquarters(headquarters::HeadquartersCommand),
    #[command(subcommand)]
    Hotline(headquarters::hotline::HotlineCommand),
    #[command(subcommand)]
    Pages(PagesCommand),
    #[command(subcommand)]
    Debug(DebugCommand),
    #[command(subcommand)]
    Log(auditor::log::LogCommand),
    #[command(subcommand)]
    Backup(administrator::backup::BackupCommand),
    #[command(subcommand)]
    Recover(administrator::recover::RecoverCommand),
    Attest(ActCommand<headquarters::attest::Attest>),
    Review(ActCommand<headquarters::review::Review>),
    Void(ActCommand<headquarters::review::Void>),
    Compare(Box<campaign::Compare>),
    Dispute(ActCommand<headquarters::dispute::Dispute>),
    Answer(ActCommand<headquarters::dispute::AnswerDispute>),
    Recanvass(ActCommand<headquarters::recount::Recanvass>),
    Recount(ActCommand<headquarters::recount::Recount>),
    Publish(ActCommand<headquarters::publish::Publish>),
    Hold(ActCommand<headquarters::publish::Hold>),
    Scan(Box<headquarters::scan::Scan>),
    #[command(subcommand)]
    Roster(headquarters::roster::RosterCommand),
    Enrol(ActCommand<headquarters::enrol::Enrol>),
    Revoke(ActCommand<headquarters::revoke::Revoke>),
    Close(ActCommand<headquarters::publish::Close>),
    Certify(ActCommand<headquarters::certify::Certify>),
    Audit(auditor::audit::Audit),
    Import(auditor::import::ReplayReleases),
    Activate(ActCommand<administrator::activate::Activate>),
    Sign(headquarters::sign::SignNote),
    Completions(help::Completions),
}

pub fn run(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    let cli = match parse(&arguments) {
        Ok(cli) => cli,
        Err(error) => return print_usage(&error, arguments.iter().any(|word| word == "--json")),
    };
    let output = Output {
        json: cli.json,
        quiet: cli.quiet,
        hides_progress: cli.quiet,
        is_nested_command: false,
    };
    match dispatch(cli.command, output) {
        Ok(exit) => exit.into(),
        Err(mut failure) => {
            if let Some(advice) = &mut failure.advice
                && failure.may_lack_majority
                && cli.offers_local
            {
                advice.push('\n');
                advice.push_str(LOCAL_ADVICE);
            }
            output.print_failure(&failure);
            failure.exit.into()
        }
    }
}

const LOCAL_ADVICE: &str = "if no majority of the nodes answers, add --local to read one node's figures, which may be behind";

fn command() -> clap::Command {
    let command = shared::expected_election::add_fingerprint_flag(Cli::command());
    hide_env_values(command)
}

/// The help names each variable without its value. Only the one that the organiser's image sets shows it.
fn hide_env_values(command: clap::Command) -> clap::Command {
    let hide = |argument: clap::Arg| {
        let is_hidden = argument.get_env().is_some_and(|it| it != IMAGE_VARIABLE);
        argument.hide_env_values(is_hidden)
    };
    command.mut_args(hide).mut_subcommands(hide_env_values)
}

/// Parses the command line. The help is laid out only if clap has something to print.
fn parse(arguments: &[OsString]) -> Result<Cli, clap::Error> {
    let matches = command().try_get_matches_from(arguments);
    matches
        .and_then(|it| from_matches(&it))
        .map_err(|plain_error| {
            let with_help = help::with_help(command(), arguments).try_get_matches_from(arguments);
            let mut error = with_help.err().unwrap_or(plain_error);
            help::suggest(&command(), arguments, &mut error);
            error
        })
}

fn from_matches(matches: &ArgMatches) -> Result<Cli, clap::Error> {
    let mut cli = Cli::from_arg_matches(matches)?;
    if let Some((_, flags)) = matches.subcommand() {
        cli.offers_local = matches!(flags.try_get_one::<bool>("local"), Ok(Some(&false)));
    }
    Ok(cli)
}

/// Prints clap's message: help and version on standard output, anything else as an error.
fn print_usage(error: &clap::Error, json: bool) -> ExitCode {
    if error.use_stderr() && json {
        let text = error.render().to_string();
        let first_line = text.lines().next().unwrap_or_default();
        let what = first_line.trim_start_matches("error: ");
        let output = Output {
            json,
            ..Output::default()
        };
        output.print_failure(&CliError::usage(what).advise("see `tally --help`"));
        Exit::Usage.into()
    } else if error.use_stderr() {
        let _ = write!(anstream::stderr().lock(), "{}", error.render().ansi());
        Exit::Usage.into()
    } else {
        let _ = write!(anstream::stdout().lock(), "{}", error.render().ansi());
        Exit::Done.into()
    }
}

fn dispatch(command: TallyCommand, output: Output) -> CliResult {
    match command {
        TallyCommand::Rehearse(command) => command.run(output),
        TallyCommand::Drill(command) => command.run(output),
        TallyCommand::Election(command) => command.run(output),
        TallyCommand::Cert(command) => command.run(output),
        TallyCommand::Cluster(command) => block_on(command.run(output)),
        TallyCommand::Key(command) => command.run(output),
        TallyCommand::Node(command) => command.run(output),
        TallyCommand::Sheet(command) => command.run(output),
        TallyCommand::Submit(command) => block_on(command.run(output)),
        TallyCommand::Correct(command) => block_on(command.run(output)),
        TallyCommand::Outbox(command) => command.run(output),
        TallyCommand::Receipt(command) => command.run(output),
        TallyCommand::Results(command) => ask_nodes(output, command.run(output)),
        TallyCommand::Watch(command) => block_on(command.run(output)),
        TallyCommand::Statement(command) => block_on(command.run(output)),
        TallyCommand::Outlook(command) => ask_nodes(output, command.run(output)),
        TallyCommand::Canvass(command) => ask_nodes(output, command.run(output)),
        TallyCommand::Trace(command) => ask_nodes(output, command.run(output)),
        TallyCommand::Export(command) => block_on(command.run(output)),
        TallyCommand::CheckExport(command) => command.run(output),
        TallyCommand::Feed(command) => block_on(command.run(output)),
        TallyCommand::Status(command) => ask_nodes(output, command.run(output)),
        TallyCommand::Doctor(command) => ask_nodes(output, command.run(output)),
        TallyCommand::Top(command) => block_on(command.run(output)),
        TallyCommand::Canary(command) => block_on(command.run(output)),
        TallyCommand::Headquarters(command) => command.run(output),
        TallyCommand::Hotline(command) => command.run(output),
        TallyCommand::Pages(PagesCommand::Export(export)) => export.run(output),
        TallyCommand::Debug(DebugCommand::Bundle(bundle)) => block_on(bundle.run(output)),
        TallyCommand::Log(command) => command.run(output),
        TallyCommand::Backup(command) => command.run(output),
        TallyCommand::Recover(command) => command.run(output),
        TallyCommand::Attest(command) => command.run(output),
        TallyCommand::Review(command) => command.run(output),
        TallyCommand::Void(command) => command.run(output),
        TallyCommand::Compare(command) => block_on(command.run(output)),
        TallyCommand::Dispute(command) => command.run(output),
        TallyCommand::Answer(command) => command.run(output),
        TallyCommand::Recanvass(command) => command.run(output),
        TallyCommand::Recount(command) => command.run(output),
        TallyCommand::Publish(command) => command.run(output),
        TallyCommand::Hold(command) => command.run(output),
        TallyCommand::Scan(command) => block_on(command.run(output)),
        TallyCommand::Roster(command) => command.run(output),
        TallyCommand::Enrol(command) => command.run(output),
        TallyCommand::Revoke(command) => command.run(output),
        TallyCommand::Close(command) => command.run(output),
        TallyCommand::Certify(command) => command.run(output),
        TallyCommand::Audit(command) => command.run(output),
        TallyCommand::Import(command) => command.run(output),
        TallyCommand::Activate(command) => command.run(output),
        TallyCommand::Sign(command) => block_on(command.run(output)),
        TallyCommand::Completions(command) => command.run(),
    }
}

/// Runs a command that prints nothing until the nodes have answered.
fn ask_nodes(output: Output, command: impl Future<Output = CliResult>) -> CliResult {
    block_on(Progress::while_waiting(output, command))
}

/// Runs a command that talks to nodes, in a new runtime.
fn block_on<T>(work: impl Future<Output = CliResult<T>>) -> CliResult<T> {
    // Without the box, Tokio's scheduler would be compiled again for each command.
    tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .or_fail(Exit::Failed, "cannot start")?
        .block_on(futures::FutureExt::boxed_local(work))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_command_line_is_sound() {
        super::command().debug_assert();
    }
}
