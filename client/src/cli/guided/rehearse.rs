//! `tally rehearse`: makes a rehearsal from a list of precincts, and runs it on this computer.

mod create;
mod documents;
mod drill;
mod health;
mod nodes;
mod ports;
mod proxy;
mod rehearsal;
mod reset;
mod staff;
mod startup;
mod welcome;

use std::net::Ipv4Addr;
use std::path::PathBuf;

use clap::Args;
use tokio::signal::unix::{SignalKind, signal};

use self::documents::Documents;
use self::nodes::Nodes;
use self::ports::Ports;
use self::proxy::Proxy;
use self::rehearsal::Rehearsal;
use self::welcome::Mode;
use super::folder::Folder;
use crate::cli::authority::import::ImportOptions;
use crate::cli::block_on;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::time::WrittenTime;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, container, page_files, warn};

/// Start here: run a rehearsal on this computer, from your list of precincts or a sample.
#[derive(Debug, Args)]
#[command(after_help = "\
The command makes an election in which nothing counts, starts three nodes, writes cards and guides
as PDF, and prints the addresses of the pages. It runs until you press Ctrl-C. Run it on its folder
to continue. The list is read as by `tally election import`; its --help explains the columns.

All keys lie unencrypted in the folder. For a night that counts, use `tally election setup`.

Examples:
  tally rehearse
  tally rehearse --drill
  tally rehearse --embargo --drill
  tally rehearse precincts.xlsx
  tally rehearse precincts.xlsx --night vote --candidate 'Ana Ruiz' --candidate 'Jo Park' --yes
  tally rehearse precincts.csv --contests contests.csv
  tally rehearse rehearsal --lan
  tally rehearse rehearsal --reset")]
pub(crate) struct Rehearse {
    /// A list of precincts, or the folder of an earlier rehearsal [default: an invented sample].
    #[arg(value_name = "LIST|DIR")]
    source: Option<PathBuf>,
    /// The folder of the rehearsal.
    #[arg(long, value_name = "DIR", default_value = "rehearsal")]
    out: PathBuf,
    /// Delete all reports and decisions first. Printed cards stay valid.
    #[arg(long)]
    reset: bool,
    /// Let scripted chairs report, with some mistakes for you to catch at the desks. The drill publishes the results at
    /// its start; with --embargo it leaves that to you.
    #[arg(long)]
    drill: bool,
    /// How long a new drill lasts.
    #[arg(long, value_name = "NUMBER", default_value_t = 10, requires = "drill", value_parser = clap::value_parser!(u16).range(1..=1440))]
    minutes: u16,
    /// Let phones on the same network take part, without a certificate.
    #[arg(long)]
    lan: bool,
    /// As --lan, with this computer's address in the phones' network.
    #[arg(long, value_name = "ADDRESS")]
    lan_address: Option<Ipv4Addr>,
    /// Listen at this address instead of the printed ones. A container needs 0.0.0.0.
    #[arg(long, env = container::IMAGE_VARIABLE, value_name = "ADDRESS")]
    listen: Option<Ipv4Addr>,
    /// The first of 25 ports. The pages are three higher [default: 7100, or the next free hundred].
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1024..=65_000))]
    base_port: Option<u16>,
    /// When a new rehearsal begins, such as `2028-01-24 7:00 PM` [default: now].
    #[arg(long, value_name = "TIME")]
    opens: Option<WrittenTime>,
    /// The paper size [default: letter].
    #[arg(long, value_enum)]
    paper: Option<PaperSize>,
    #[command(flatten, next_help_heading = "The list")]
    import: ImportOptions,
}

impl Rehearse {
    pub(crate) fn run(self, output: Output) -> CliResult {
        let given_folder = self.source.as_ref().filter(|source| source.is_dir());
        let folder = Folder::at(given_folder.unwrap_or(&self.out));
        rehearsal::refuse_live(&folder)?;
        let program = nodes::find_program()?;
        let lan = match self.lan_address {
            None if self.lan && self.listen.is_some() => {
                return Err(CliError::usage("in a container, --lan cannot find the address that phones reach")
                    .advise("give your computer's address with --lan-address ADDRESS, and publish the ports there"));
            }
            None if self.lan => Some(proxy::lan_address()?),
            address => address,
        };
        let is_new = given_folder.is_none() && !Rehearsal::exists_in(&folder);
        if is_new {
            self.create(output, &folder)?;
        }
        let _lock = folder.lock()?;
        let mut rehearsal = Rehearsal::open(folder)?;
        if !is_new {
            self.expect_same_election(output, &rehearsal)?;
        }
        self.apply_options(output, &mut rehearsal)?;
        let (mode, drill_flag) = if self.drill {
            let mode = Mode::Drill {
                minutes: self.minutes,
                publishes: !self.import.protections.embargo,
            };
            (mode, " --drill")
        } else {
            (Mode::ByHand, "")
        };
        let command = rehearsal.resume_command() + drill_flag;
        block_on(async {
            let stopped = stop_signal()?;
            let proxy = Proxy::open(rehearsal.settings.ports, lan, self.listen).await?;
            let resume_hint = if welcome::is_temporary(&rehearsal, &proxy) {
                "the rehearsal is deleted with its container".to_owned()
            } else {
                format!("continue with `{command}`")
            };
            let readers = proxy
                .addresses_on_cards()
                .readers_address
                .unwrap_or_default();
            let mut nodes = Nodes::start(&program, &rehearsal, &readers, command)?;
            let outcome = tokio::select! {
                // Ctrl-C reaches the nodes too. Their end is then no fault.
                biased;
                () = stopped => Ok(Exit::Done),
                failure = nodes.watch() => Err(failure),
                failure = serve(output, &rehearsal, proxy, mode) => failure,
            };
            nodes.stop().await;
            if outcome.is_ok() {
                output.say(&format!("the nodes have stopped; {resume_hint}"));
            }
            outcome
        })
    }

    /// Applies the options that may differ from the last run.
    fn apply_options(&self, output: Output, rehearsal: &mut Rehearsal) -> CliResult<()> {
        let ports = self.base_port.map_or(rehearsal.settings.ports, Ports::from);
        if ports != rehearsal.settings.ports && rehearsal.has_started() && !self.reset {
            let what = "nodes that have a log cannot move to other ports";
            return Err(CliError::usage(what).advise("leave --base-port out, or add --reset"));
        }
        nodes::expect_none_running(&rehearsal.folder)?;
        ports.expect_free()?;
        if self.reset || !rehearsal.has_started() {
            reset::clear_log(output, rehearsal)?;
        }
        rehearsal.settings.ports = ports;
        rehearsal.settings.paper = self.paper.unwrap_or(rehearsal.settings.paper);
        rehearsal.save()
    }
}

/// Opens the rehearsal, and then forwards connections to its pages. Returns only on failure.
async fn serve(output: Output, rehearsal: &Rehearsal, proxy: Proxy, mode: Mode) -> CliResult {
    let urls = proxy.addresses_on_cards();
    for problem in on_thread(rehearsal, move |it| it.finish_startup(output, &urls)).await? {
        warn(&problem);
    }
    if let Mode::Drill { minutes, publishes } = mode {
        on_thread(rehearsal, move |it| {
            it.prepare_drill(output, minutes, publishes, &welcome::user_unit(it)?.id)
        })
        .await?;
    }
    page_files::warn_if_missing();
    let documents = Documents::of(rehearsal);
    health::serve(rehearsal, &proxy, documents.routes()).await?;
    welcome::show(output, rehearsal, (&proxy, &documents), mode)?;
    let drill = async {
        // People may be working at the desks, so a drill that fails does not stop the nodes.
        if mode != Mode::ByHand
            && let Err(failure) = on_thread(rehearsal, move |it| it.play_drill(output)).await
        {
            output.failure(&failure);
        }
    };
    tokio::join!(proxy.forward(), drill);
    Ok(Exit::Done)
}

/// Steps block, so they get a thread, which a signal does not wait for.
async fn on_thread<T: Send + 'static>(
    rehearsal: &Rehearsal,
    steps: impl FnOnce(&Rehearsal) -> CliResult<T> + Send + 'static,
) -> CliResult<T> {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    let copy = rehearsal.clone();
    std::thread::Builder::new()
        .stack_size(STEP_STACK_BYTES)
        .spawn(move || sender.send(steps(&copy)))
        .or_fail(Exit::Failed, "cannot start")?;
    receiver.await.or_fail(Exit::Failed, "cannot start")?
}

/// As much as a command has on the main thread.
const STEP_STACK_BYTES: usize = 8 << 20;

/// Listens for Ctrl-C, SIGTERM and the end of the terminal from now on.
fn stop_signal() -> CliResult<impl Future<Output = ()>> {
    let listen = |kind| signal(kind).or_fail(Exit::Failed, "cannot listen for signals");
    let mut interrupt = listen(SignalKind::interrupt())?;
    let mut terminate = listen(SignalKind::terminate())?;
    let mut hangup = listen(SignalKind::hangup())?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
            _ = hangup.recv() => {}
        }
    })
}
