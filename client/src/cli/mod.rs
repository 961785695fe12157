//! The command line: its verbs, and the modules that run them.
//!
//! Results go to standard output, messages to standard error. With `--json` the result is one line of JSON with a
//! versioned `schema`. Exit codes are in `shared/exit.rs`. Errors say what happened, why, and what to do next.

mod auditor;
mod authority;
mod chair;
mod completions;
mod headquarters;
mod operator;
mod shared;

use std::ffi::OsString;
use std::io::Write as _;
use std::process::ExitCode;

use clap::{Parser, Subcommand};

use shared::{Exit, Failure, OrFail, Outcome, Output, Signed};

/// Send and verify reports, read results, and run the cluster of a caucus night.
#[derive(Debug, Parser)]
#[command(
    name = "tally",
    version = client_core::VERSION,
    about,
    max_term_width = 100,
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
    verb: Verb,
}

const HELP_AFTER: &str = "\
Environment:
  TALLY_NODES        addresses of all nodes, host:port, separated by commas
  TALLY_CA           certificate of the authority that signed the nodes' certificates
  TALLY_BUNDLE       folder of the election bundle
  TALLY_FINGERPRINT  the election's fingerprint, as printed before the night
  TALLY_OUTBOX       folder that keeps signed reports and their receipts
  `tally election new` writes all five to the file tally.env. Source it in your shell.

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

Try:
  tally election new --development night
  tally sheet P-0001 > sheet.toml
  tally submit sheet.toml --key night/chairs/P-0001.key
  tally receipt verify P-0001.receipt --bundle night/bundle
";

#[derive(Debug, Subcommand)]
enum Verb {
    #[command(subcommand)]
    Election(authority::Verb),
    #[command(subcommand)]
    Cert(operator::cert::Verb),
    #[command(subcommand)]
    Cluster(operator::cluster::Verb),
    #[command(subcommand)]
    Key(headquarters::key::Verb),
    #[command(subcommand)]
    Node(operator::node::Verb),
    Sheet(chair::sheet::Sheet),
    Submit(chair::submit::Submit),
    Correct(chair::correct::Correct),
    #[command(subcommand)]
    Outbox(chair::outbox::Verb),
    #[command(subcommand)]
    Receipt(chair::receipt::Verb),
    Results(auditor::results::Results),
    Watch(auditor::watch::Watch),
    Outlook(auditor::outlook::Outlook),
    Trace(auditor::trace::Trace),
    Export(auditor::export::Export),
    CheckExport(auditor::export::CheckExport),
    Feed(auditor::export::Feed),
    Status(operator::status::Status),
    Doctor(operator::doctor::Doctor),
    Top(operator::top::Top),
    Canary(operator::canary::Canary),
    #[command(subcommand)]
    Headquarters(headquarters::Verb),
    #[command(subcommand)]
    Hotline(headquarters::hotline::Verb),
    #[command(subcommand)]
    Pages(operator::pages::Verb),
    #[command(subcommand)]
    Debug(operator::debug::Verb),
    #[command(subcommand)]
    Log(auditor::log::Verb),
    #[command(subcommand)]
    Backup(operator::backup::Verb),
    #[command(subcommand)]
    Recover(operator::recover::Verb),
    Attest(Signed<headquarters::attest::Attest>),
    Review(Signed<headquarters::review::Review>),
    Void(Signed<headquarters::void::Void>),
    Dispute(Signed<headquarters::dispute::Dispute>),
    Answer(Signed<headquarters::dispute::Answer>),
    Recanvass(Signed<headquarters::recount::Recanvass>),
    Recount(Signed<headquarters::recount::Recount>),
    Publish(Signed<headquarters::publish::Publish>),
    Hold(Signed<headquarters::publish::Hold>),
    Scan(Box<headquarters::scan::Scan>),
    #[command(subcommand)]
    Roster(headquarters::roster::Verb),
    Enrol(Signed<headquarters::enrol::Enrol>),
    Revoke(Signed<headquarters::revoke::Revoke>),
    Close(Signed<headquarters::close::Close>),
    Certify(Signed<headquarters::certify::Certify>),
    Audit(auditor::audit::Audit),
    Import(auditor::import::Import),
    Activate(Signed<operator::activate::Activate>),
    Sign(headquarters::sign::Sign),
    Completions(completions::Completions),
}

/// Runs the command line `tally` was started with.
pub fn run(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let arguments: Vec<OsString> = arguments.into_iter().collect();
    let cli = match Cli::try_parse_from(&arguments) {
        Ok(cli) => cli,
        Err(error) => return usage(&error, arguments.iter().any(|word| word == "--json")),
    };
    let output = Output {
        json: cli.json,
        quiet: cli.quiet,
    };
    match dispatch(cli.verb, output) {
        Ok(exit) => exit.into(),
        Err(failure) => {
            output.failure(&failure);
            failure.exit.into()
        }
    }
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
        let output = Output { json, quiet: true };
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

fn dispatch(verb: Verb, output: Output) -> Outcome {
    match verb {
        Verb::Election(verb) => verb.run(output),
        Verb::Cert(verb) => verb.run(output),
        Verb::Cluster(verb) => on_network(verb.run(output)),
        Verb::Key(verb) => verb.run(output),
        Verb::Node(verb) => verb.run(output),
        Verb::Sheet(verb) => verb.run(output),
        Verb::Submit(verb) => on_network(verb.run(output)),
        Verb::Correct(verb) => on_network(verb.run(output)),
        Verb::Outbox(verb) => verb.run(output),
        Verb::Receipt(verb) => verb.run(output),
        Verb::Results(verb) => on_network(verb.run(output)),
        Verb::Watch(verb) => on_network(verb.run(output)),
        Verb::Outlook(verb) => on_network(verb.run(output)),
        Verb::Trace(verb) => on_network(verb.run(output)),
        Verb::Export(verb) => on_network(verb.run(output)),
        Verb::CheckExport(verb) => verb.run(output),
        Verb::Feed(verb) => on_network(verb.run(output)),
        Verb::Status(verb) => on_network(verb.run(output)),
        Verb::Doctor(verb) => on_network(verb.run(output)),
        Verb::Top(verb) => on_network(verb.run(output)),
        Verb::Canary(verb) => on_network(verb.run(output)),
        Verb::Headquarters(verb) => verb.run(output),
        Verb::Hotline(verb) => verb.run(output),
        Verb::Pages(verb) => verb.run(output),
        Verb::Debug(verb) => verb.run(output),
        Verb::Log(verb) => verb.run(output),
        Verb::Backup(verb) => verb.run(output),
        Verb::Recover(verb) => verb.run(output),
        Verb::Attest(verb) => verb.run(output),
        Verb::Review(verb) => verb.run(output),
        Verb::Void(verb) => verb.run(output),
        Verb::Dispute(verb) => verb.run(output),
        Verb::Answer(verb) => verb.run(output),
        Verb::Recanvass(verb) => verb.run(output),
        Verb::Recount(verb) => verb.run(output),
        Verb::Publish(verb) => verb.run(output),
        Verb::Hold(verb) => verb.run(output),
        Verb::Scan(verb) => on_network(verb.run(output)),
        Verb::Roster(verb) => verb.run(output),
        Verb::Enrol(verb) => verb.run(output),
        Verb::Revoke(verb) => verb.run(output),
        Verb::Close(verb) => verb.run(output),
        Verb::Certify(verb) => verb.run(output),
        Verb::Audit(verb) => verb.run(output),
        Verb::Import(verb) => verb.run(output),
        Verb::Activate(verb) => verb.run(output),
        Verb::Sign(verb) => on_network(verb.run(output)),
        Verb::Completions(verb) => verb.run(),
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
