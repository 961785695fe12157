//! The command line: its verbs, and the modules that run them.
//!
//! Results go to standard output, messages to standard error. With `--json` the result is one line of JSON with a
//! versioned `schema`. Exit codes are in `shared/exit.rs`. Errors say what happened, why, and what to do next.

mod administrator;
mod auditor;
mod authority;
mod campaign;
mod chair;
mod completions;
mod guided;
mod headquarters;
mod help;
mod shared;

use std::ffi::OsString;
use std::io::Write as _;
use std::process::ExitCode;

use clap::{CommandFactory as _, Parser, Subcommand};

use administrator::debug::DebugCommand;
use administrator::pages::PagesCommand;
use shared::{Exit, Failure, OrFail, Outcome, Output, SignedAct};

/// Send and verify reports, read results, and run the cluster of a caucus night.
#[derive(Debug, Parser)]
#[command(
    name = "tally",
    version = client_core::VERSION,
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
    verb: TallyCommand,
}

/// The longest line of a help text.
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
  An election's folder has them in the file tally.env. Source it in your shell.
  TALLY_READ_KEY     under an embargo: the secret key that reads figures; not in tally.env

Exit codes:
  0    done
  1    failed; the message says why
  2    the command line, a file or the sheet is wrong; nothing was sent
  3    no node reached, or no receipt in time; the report stays in the outbox
  4    refused by the cluster, with the reason
  5    the cluster answers but is not healthy
  6    recorded, but a report with other figures counts for the unit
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
    Election(guided::SetupOrStep),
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
    Correct(chair::correct::Correct),
    #[command(subcommand)]
    Outbox(chair::outbox::OutboxCommand),
    #[command(subcommand)]
    Receipt(chair::receipt::ReceiptCommand),
    Results(auditor::results::Results),
    Watch(auditor::watch::Watch),
    Outlook(auditor::outlook::Outlook),
    Canvass(auditor::canvass::ShowCanvass),
    Statement(auditor::statement::Statement),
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
    Attest(SignedAct<headquarters::attest::Attest>),
    Review(SignedAct<headquarters::review::Review>),
    Void(SignedAct<headquarters::void::Void>),
    Compare(Box<campaign::Compare>),
    Dispute(SignedAct<headquarters::dispute::Dispute>),
    Answer(SignedAct<headquarters::dispute::AnswerDispute>),
    Recanvass(SignedAct<headquarters::recount::Recanvass>),
    Recount(SignedAct<headquarters::recount::Recount>),
    Publish(SignedAct<headquarters::publish::Publish>),
    Hold(SignedAct<headquarters::publish::Hold>),
    Scan(Box<headquarters::scan::Scan>),
    #[command(subcommand)]
    Roster(headquarters::roster::RosterCommand),
    Enrol(SignedAct<headquarters::enrol::Enrol>),
    Revoke(SignedAct<headquarters::revoke::Revoke>),
    Close(SignedAct<headquarters::close::Close>),
    Certify(SignedAct<headquarters::certify::Certify>),
    Audit(auditor::audit::Audit),
    Import(auditor::import::ImportReleases),
    Activate(SignedAct<administrator::activate::Activate>),
    Sign(headquarters::sign::SignNote),
    Completions(completions::Completions),
}

/// Runs the command line `tally` was started with.
pub fn run(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    let cli = match parse(&arguments) {
        Ok(cli) => cli,
        Err(error) => return usage(&error, arguments.iter().any(|word| word == "--json")),
    };
    let output = Output {
        json: cli.json,
        quiet: cli.quiet,
        is_step: false,
    };
    match dispatch(cli.verb, output) {
        Ok(exit) => exit.into(),
        Err(failure) => {
            output.failure(&failure);
            failure.exit.into()
        }
    }
}

/// Parses the command line. The grouped help is laid out only if clap has something to print.
fn parse(arguments: &[OsString]) -> Result<Cli, clap::Error> {
    Cli::try_parse_from(arguments).map_err(|plain| {
        let grouped = help::grouped(Cli::command()).try_get_matches_from(arguments);
        let mut error = grouped.err().unwrap_or(plain);
        help::suggest(&Cli::command(), arguments, &mut error);
        error
    })
}

/// Prints clap's message: help and version on standard output, anything else as an error.
fn usage(error: &clap::Error, json: bool) -> ExitCode {
    if error.use_stderr() && json {
        let text = error.render().to_string();
        let what = text
            .lines()
            .next()
            .unwrap_or_default()
            .trim_start_matches("error: ");
        let output = Output {
            json,
            quiet: true,
            is_step: false,
        };
        output.failure(&Failure::new(Exit::Usage, what).now("see `tally --help`"));
        Exit::Usage.into()
    } else if error.use_stderr() {
        let _ = write!(anstream::stderr().lock(), "{}", error.render().ansi());
        Exit::Usage.into()
    } else {
        let _ = write!(anstream::stdout().lock(), "{}", error.render().ansi());
        Exit::Done.into()
    }
}

fn dispatch(verb: TallyCommand, output: Output) -> Outcome {
    match verb {
        TallyCommand::Rehearse(verb) => verb.run(output),
        TallyCommand::Drill(verb) => verb.run(output),
        TallyCommand::Election(verb) => verb.run(output),
        TallyCommand::Cert(verb) => verb.run(output),
        TallyCommand::Cluster(verb) => on_network(verb.run(output)),
        TallyCommand::Key(verb) => verb.run(output),
        TallyCommand::Node(verb) => verb.run(output),
        TallyCommand::Sheet(verb) => verb.run(output),
        TallyCommand::Submit(verb) => on_network(verb.run(output)),
        TallyCommand::Correct(verb) => on_network(verb.run(output)),
        TallyCommand::Outbox(verb) => verb.run(output),
        TallyCommand::Receipt(verb) => verb.run(output),
        TallyCommand::Results(verb) => on_network(verb.run(output)),
        TallyCommand::Watch(verb) => on_network(verb.run(output)),
        TallyCommand::Statement(verb) => on_network(verb.run(output)),
        TallyCommand::Outlook(verb) => on_network(verb.run(output)),
        TallyCommand::Canvass(verb) => on_network(verb.run(output)),
        TallyCommand::Trace(verb) => on_network(verb.run(output)),
        TallyCommand::Export(verb) => on_network(verb.run(output)),
        TallyCommand::CheckExport(verb) => verb.run(output),
        TallyCommand::Feed(verb) => on_network(verb.run(output)),
        TallyCommand::Status(verb) => on_network(verb.run(output)),
        TallyCommand::Doctor(verb) => on_network(verb.run(output)),
        TallyCommand::Top(verb) => on_network(verb.run(output)),
        TallyCommand::Canary(verb) => on_network(verb.run(output)),
        TallyCommand::Headquarters(verb) => verb.run(output),
        TallyCommand::Hotline(verb) => verb.run(output),
        TallyCommand::Pages(PagesCommand::Export(export)) => export.run(output),
        TallyCommand::Debug(DebugCommand::Bundle(bundle)) => on_network(bundle.run(output)),
        TallyCommand::Log(verb) => verb.run(output),
        TallyCommand::Backup(verb) => verb.run(output),
        TallyCommand::Recover(verb) => verb.run(output),
        TallyCommand::Attest(verb) => verb.run(output),
        TallyCommand::Review(verb) => verb.run(output),
        TallyCommand::Void(verb) => verb.run(output),
        TallyCommand::Compare(verb) => on_network(verb.run(output)),
        TallyCommand::Dispute(verb) => verb.run(output),
        TallyCommand::Answer(verb) => verb.run(output),
        TallyCommand::Recanvass(verb) => verb.run(output),
        TallyCommand::Recount(verb) => verb.run(output),
        TallyCommand::Publish(verb) => verb.run(output),
        TallyCommand::Hold(verb) => verb.run(output),
        TallyCommand::Scan(verb) => on_network(verb.run(output)),
        TallyCommand::Roster(verb) => verb.run(output),
        TallyCommand::Enrol(verb) => verb.run(output),
        TallyCommand::Revoke(verb) => verb.run(output),
        TallyCommand::Close(verb) => verb.run(output),
        TallyCommand::Certify(verb) => verb.run(output),
        TallyCommand::Audit(verb) => verb.run(output),
        TallyCommand::Import(verb) => verb.run(output),
        TallyCommand::Activate(verb) => verb.run(output),
        TallyCommand::Sign(verb) => on_network(verb.run(output)),
        TallyCommand::Completions(verb) => verb.run(),
    }
}

/// Runs a verb that talks to nodes.
fn on_network<T>(work: impl Future<Output = Outcome<T>>) -> Outcome<T> {
    tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .or_fail(Exit::Failed, "cannot start")?
        .block_on(work)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    #[test]
    fn the_command_line_is_sound() {
        super::Cli::command().debug_assert();
    }
}
