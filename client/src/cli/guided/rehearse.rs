//! `tally rehearse`: makes a rehearsal from a list of precincts, and runs it on this computer.

mod create;
mod documents;
mod drill;
mod welcome;

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};

use clap::Args;
use receipt::ElectionKind;
use rehearsal::local::{Nodes, Ports, Proxy, Rehearsal, SETTINGS_FILE, Settings, lan_address};
use setup::folder::Folder;
use tokio::signal::unix::{SignalKind, signal};

use self::documents::Documents;
use super::cluster::Cluster;
use super::setup::ANSWERS_FILE;
use crate::cli::authority::import::ImportOptions;
use crate::cli::block_on;
use crate::cli::shared::card_addresses::CardAddresses;
use crate::cli::shared::paper_size::PaperSize;
use crate::cli::shared::time::WrittenTime;
use crate::cli::shared::{
    CliError, CliResult, Exit, OrFail, Output, Progress, container, listener, page_files, trust,
};

/// The PDFs of a longer list take seconds, so they are drawn while the pages are open.
const MAX_PRECINCTS_DRAWN_FIRST: usize = 50;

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
        let open_election = || trust::open_at(&folder.path("bundle"), None).map(|it| it.election);
        let mut election = open_election();
        // The log of a live election must never be emptied, or served without TLS.
        let kind = election.as_ref().map(|it| it.kind());
        if folder.has(ANSWERS_FILE) || kind == Ok(ElectionKind::Live) {
            let root = folder.root().display();
            let what = format!("`{root}` has a live election; nothing was changed");
            return Err(CliError::usage(what)
                .advise("rehearse with separate cards: `tally rehearse LIST --out NEW-FOLDER`"));
        }
        let program = setup::find_node_program()?;
        let lan = self.address_for_phones()?;
        let is_new = given_folder.is_none() && !folder.has(SETTINGS_FILE);
        if is_new {
            self.create(output, &folder)?;
            election = open_election();
        }
        let _lock = folder.lock()?;
        let mut rehearsal = Rehearsal {
            settings: Settings::read(&folder)?,
            election: election?,
            folder,
        };
        if !is_new {
            self.expect_same_election(output, &rehearsal)?;
        }
        let ports = self.base_port.map_or(rehearsal.settings.ports, Ports);
        rehearsal.settings.paper = self.paper.map_or(rehearsal.settings.paper, Into::into);
        rehearsal.prepare(output, ports, self.reset)?;
        block_on(self.run_nodes(output, &program, &rehearsal, lan))
    }

    fn address_for_phones(&self) -> CliResult<Option<Ipv4Addr>> {
        match self.lan_address {
            None if self.lan && self.listen.is_some() => {
                Err(CliError::usage("in a container, --lan cannot find the address that phones reach")
                    .advise("give your computer's address with --lan-address ADDRESS, and publish the ports there"))
            }
            None if self.lan => lan_address().map(Some),
            address => Ok(address),
        }
    }

    /// Returns after a signal, or when no node is left.
    async fn run_nodes(
        &self,
        output: Output,
        program: &Path,
        rehearsal: &Rehearsal,
        lan: Option<Ipv4Addr>,
    ) -> CliResult {
        let drill_flag = if self.drill { " --drill" } else { "" };
        let command = rehearsal.resume_command() + drill_flag;
        let stop_request = stop_signal()?;
        let proxy = Proxy::open(rehearsal.settings.ports, lan, self.listen).await?;
        let resume_hint = if welcome::is_temporary(rehearsal, &proxy) {
            "the rehearsal is deleted with its container".to_owned()
        } else {
            format!("continue with `{command}`")
        };
        let [.., readers] = proxy.urls();
        let mut nodes = Nodes::start(program, rehearsal, &readers)?;
        let outcome = tokio::select! {
            // Ctrl-C reaches the nodes too. Their end is then no fault.
            biased;
            () = stop_request => Ok(Exit::Done),
            failure = nodes.watch(output, &command) => Err(failure),
            failure = Box::pin(self.serve(output, rehearsal, proxy)) => failure,
        };
        nodes.stop().await;
        if outcome.is_ok() {
            output.say(&format!("the nodes have stopped; {resume_hint}"));
        }
        outcome
    }

    /// Opens the rehearsal, and then forwards connections to its pages. Returns only on failure.
    async fn serve(&self, output: Output, rehearsal: &Rehearsal, proxy: Proxy) -> CliResult {
        let addresses = card_addresses(&proxy);
        cluster(rehearsal).write_environment(&addresses)?;
        let roster = rehearsal.election.latest_version().roster();
        let precincts = roster.real_units().count();
        let progress = Progress::start(output, "the nodes are loading", precincts, "precincts");
        Box::pin(rehearsal.finish_startup(output)).await?;
        drop(progress);
        let draws_first = precincts <= MAX_PRECINCTS_DRAWN_FIRST;
        let draw = || {
            let addresses = addresses.clone();
            on_thread(rehearsal, move |it| documents::draw(output, it, &addresses))
        };
        if draws_first {
            draw().await?;
        }
        if self.drill {
            let minutes = self.minutes;
            let should_publish = !self.import.protections.embargo;
            let prepare = move |it: &Rehearsal| drill::prepare(output, it, minutes, should_publish);
            on_thread(rehearsal, prepare).await?;
        }
        page_files::warn_if_missing();
        let documents = Documents::of(rehearsal);
        let health_page = rehearsal.watch_health(output, &proxy)?.routes();
        let address = proxy.listen_address(rehearsal.settings.ports.health_address());
        listener::serve(address, health_page.merge(documents.routes())).await?;
        self.welcome(output, rehearsal, &proxy, &documents)?;
        // People may be working at the desks, so a failure from here on does not stop the nodes.
        let draw_future = async {
            if !draws_first {
                match draw().await {
                    Ok(()) => {
                        output.say("the cards, reporting sheets and guides are ready to print");
                    }
                    Err(failure) => output.print_failure(&failure),
                }
            }
        };
        let play_future = async {
            if self.drill
                && let Err(failure) = on_thread(rehearsal, move |it| drill::play(output, it)).await
            {
                output.print_failure(&failure);
            }
        };
        tokio::join!(proxy.forward(), draw_future, play_future);
        Ok(Exit::Done)
    }
}

fn cluster(rehearsal: &Rehearsal) -> Cluster {
    let nodes = rehearsal.settings.ports.node_plans();
    let addresses = nodes.iter().map(|node| node.api_address.to_string());
    Cluster {
        folder: rehearsal.folder.clone(),
        nodes: addresses.collect(),
        ca: rehearsal.folder.path("ca.crt"),
        fingerprint: rehearsal.fingerprint(),
    }
}

fn card_addresses(proxy: &Proxy) -> CardAddresses {
    let [first, second, readers] = proxy.urls();
    CardAddresses {
        first_url: first,
        second_url: Some(second),
        readers_address: Some(readers),
        report_telephone: None,
    }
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
